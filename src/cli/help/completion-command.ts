/**
 * The command `completion`: prints a script that teaches a shell to complete our command lines. The script knows no
 * command. At each Tab it asks the program (completion.ts), so it stays right after an upgrade.
 */
import { Argument, type Command } from 'commander';

/** The first word of a shell's request. The other words are the command line, up to the word at the cursor. */
export const completionRequest = '__complete';

const scripts = {
  // Bash splits a word at "=" and ":", so the words are taken from the line itself.
  bash: `_paxos_tui() {
  local line=\${COMP_LINE:0:COMP_POINT} words offer rest
  read -a words <<< "$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  local typed=\${words[\${#words[@]}-1]}
  local kept=\${typed%"\${typed##*[=:]}"}
  COMPREPLY=()
  while IFS=$'\\t' read -r offer rest; do
    if [[ $offer == :files ]]; then
      compopt -o filenames 2>/dev/null
      while IFS= read -r offer; do COMPREPLY+=("$offer"); done < <(compgen -f -- "\${typed#"$kept"}")
    else
      COMPREPLY+=("\${offer#"$kept"}")
    fi
  done < <(paxos-tui ${completionRequest} "\${words[@]:1}" 2>/dev/null)
}
complete -F _paxos_tui paxos-tui
`,
  zsh: `#compdef paxos-tui
_paxos_tui() {
  local line wants_files=0 result=1
  local -a offers
  for line in "\${(@f)$(paxos-tui ${completionRequest} "\${(@Q)words[2,CURRENT]}" 2>/dev/null)}"; do
    if [[ $line == :files ]]; then wants_files=1
    elif [[ -n $line ]]; then offers+=("\${\${line//:/\\\\:}/$'\\t'/:}")
    fi
  done
  _describe paxos-tui offers && result=0
  if (( wants_files )); then
    compset -P '--*='
    _files && result=0
  fi
  return result
}
if [[ $funcstack[1] == _paxos-tui ]]; then _paxos_tui; else compdef _paxos_tui paxos-tui; fi
`,
  // For an unknown command, fish completes file names, also after "~/" and "--option=", and with escaped spaces.
  fish: `function __paxos_tui
  set -l words (commandline -opc)
  set -e words[1]
  set -l typed (commandline -ct)
  for line in (paxos-tui ${completionRequest} $words "$typed" 2>/dev/null)
    if test "$line" = :files
      complete -C "__paxos_tui_files $typed"
    else
      printf '%s\\n' $line
    end
  end
end
complete -c paxos-tui -f -a '(__paxos_tui)'
`,
} as const;

const helpText = `
Add one of these lines to the start-up file of your shell:
  ~/.bashrc                    eval "$(paxos-tui completion bash)"
  ~/.zshrc, after compinit     eval "$(paxos-tui completion zsh)"
  ~/.config/fish/config.fish   paxos-tui completion fish | source
`;

export function addCompletionCommand(program: Command): void {
  program
    .command('completion')
    .description('print a script with which Tab completes commands in your shell')
    .addArgument(new Argument('<shell>', 'your shell').choices(Object.keys(scripts)))
    .addHelpText('after', helpText)
    .action((shell: keyof typeof scripts) => void process.stdout.write(scripts[shell]));
}
