/**
 * The subset of bash that we follow exactly, as docs/cluster-files.md lists it. Each pattern says what is inside. For
 * all else the interpreter does its best, and warns. A wider pattern needs its cases in the test against real bash.
 */

/** Reports text of the script that is outside the subset. */
export type OnOutside = (text: string) => void;

export const outsideReason = (text: string): string =>
  `${shown(text)} is outside the subset of bash that paxos-tui follows, so the run may differ; ` +
  'see docs/cluster-files.md';

/** Quotes a part of a script for a sentence. */
export const shown = (text: string): string => `"${text.replaceAll('\0', '...').replaceAll('\n', ' ').slice(0, 60)}"`;

const whole = (source: string): RegExp => new RegExp(`^(?:${source})$`, 's');

const name = '[A-Za-z_]\\w*';
const integer = '(?:0|-?[1-9]\\d{0,14})';
const bracket = '\\[!?(?:\\d-\\d|a-z|A-Z|\\w)+\\]';

/** The forms of the syntax. */
export const listed = {
  firstLine: whole('(?!#!).*|#! ?(?:\\S*/(?:env )?)(?:ba)?sh(?: -x)? *'),
  name: whole(name),
  /** The operator, and what follows `>&`. */
  redirection: whole('[12&]?>>?|2>&1|1?>&2|<|<<-?|<<<'),
  /** A file to write. A part of its folder may be unknown, but not its end. */
  fileName: whole('[^\\s*?[{]*[^\\s*?[{\\0/]'),
  /** What stands in `${...}`, with `i` for an index and a blank for a word. */
  parameter: whole(
    `[@*#?!-]|(?:\\d+|${name}(?:\\[i\\])?)(?::?[-+] ?)?|${name}:?= ?|#${name}(?:\\[i\\])?|[#!]?${name}\\[[@*]\\]`,
  ),
  /** An unquoted character that begins no expansion, and the one after it. */
  character: whole('[^~$\\\\].?|\\$[\\s/.,:;)]?'),
  /** The same within double quotes. */
  quotedCharacter: whole('[^$].?|\\$[^[$]?'),
  /** Unquoted text, after its braces were expanded. */
  unbraced: whole('(?:[^{}]|\\{\\w*\\})*'),
  braceRange: whole(`(?:${integer}\\.\\.${integer}|\\d{1,15}\\.\\.\\d{1,15})(?:\\.\\.${integer})?`),
  /** Text in which `$'...'`, `echo -e` or `printf` replace escapes. */
  escapes: whole('(?:[^\\\\]|\\\\[nt\\\\])*'),
  format: whole('(?!-)(?:[^%]|%%|%-?(?:[1-9]\\d?)?[sd]|%0[1-9]d)*'),
  pattern: whole(`(?:[^[\\]\\\\()|]|${bracket})*`),
  /** Where bash counts characters, others depend on the locale. */
  countable: whole('[\\0 -~]*'),
};

/** Variables that bash sets or obeys. Those whose value is unknown to us may be read, and `IFS` is for `read` alone. */
export const isOwnOfBash = (variable: string): boolean => ownOfBash.test(variable);

const ownOfBash = whole(
  '_|BASH\\w*|COMP\\w*|HIST\\w*|LC_\\w+|PS\\d|OPT(?:ARG|ERR|IND)|EPOCH\\w+|(?:EXEC|GLOB)IGNORE|(?:HOST|MACH|OS)TYPE|' +
    'CDPATH|COPROC|DIRSTACK|E?UID|FUNCNAME|FUNCNEST|GROUPS|IFS|LANG|LINENO|MAPFILE|OLDPWD|PATH|PIPESTATUS|PPID|' +
    'POSIXLY_CORRECT|PWD|S?RANDOM|REPLY|SECONDS|SHELLOPTS|SHLVL|TERM|TMOUT',
);

/** Programs that change neither a cluster nor its timing, with their arguments. What they print is unknown. */
export const idlePrograms: ReadonlyMap<string, string> = new Map([
  ...(
    'clear date ls pwd which type whoami hostname uname id dirname basename realpath readlink mktemp ps netstat ss ' +
    'sync tput grep egrep head tail wc cut tr diff cmp'
  )
    .split(' ')
    .map((program) => [program, '(?: .*)?'] as const),
  ['sort', '(?: -[nru]+)*'],
  ['uniq', '(?: -c)?'],
  ['awk', ' \\{␣?print␣\\$\\d␣?\\}'],
  ['chmod', ' [ua]?\\+x .*'],
]);

const file = '[^-\\s]\\S*';
const signal = '(?:9|15|18|19|(?:SIG)?(?:KILL|TERM|STOP|CONT))';
/** It names the drivers or Python, and so neither the script nor a `sleep`. */
const processPattern =
  '(?=[^[(]*(?:py|driver))\\^?(?:[\\w␣/]|\\.\\*?|\\\\\\.|\\[(?:\\d-\\d|\\w)+\\]|\\(\\w+(?:\\|\\w+)*\\))+\\$?';
const python = '(?:\\S*/)?(?:python[\\d.]*|pypy3?|py)';
const driver = `(?:${python}(?: -[uBO]+)* \\S*|\\S*/)(?:con|cli)driver\\.py(?: .*)?`;
const launch = `(?:nohup |nice |stdbuf -oL |env (?:${name}=\\S* )*)?(?:timeout [\\d.]+[smhd]? )?${driver}`;
const kill = `kill(?: -0| -${signal}| -s ${signal})?(?: [^-\\s]\\S*)*`;

const commands = whole(
  [
    launch,
    kill,
    `xargs(?: -r)? ${kill}`,
    `pkill(?: -${signal})?(?: -f)? ${processPattern}`,
    `pgrep(?: -f)? ${processPattern}`,
    `(?:killall(?: -${signal})?|pidof) python[\\d.]*`,
    'fuser -k \\d+/udp|lsof .*|jobs -p',
    'sleep .+|wait(?: \\d+)*',
    '(?::|true|false|echo|eval|let|test)(?: .*)?|\\[ (?:.* )?\\]|printf (?!-).+',
    `seq(?: ${integer}){1,3}|expr ${integer}(?: [-+*/%] ${integer})*`,
    `(?:export|local|declare)(?: -a)?(?: ${name})*|unset(?: ${name})+`,
    `read(?: -r)?(?: -r?p \\S+)?(?: -r)?(?: ${name})*`,
    '(?:break|continue|shift)(?: [1-9])?|return(?: [01])?|exit(?: \\d{1,2})?',
    'set [-+]x|set --(?: .*)?',
    'trap \\S+(?: (?:EXIT|0|2|15|(?:SIG)?(?:INT|TERM|HUP)))+',
    `cat(?: ${file})*|tee(?: -a)?(?: ${file})*|touch(?: ${file})+`,
    `rm(?: -[rf]+)*(?: ${file})+|(?:cp|mv) ${file} ${file}`,
    `cd ${file}|mkdir(?: -p)?(?: ${file})+`,
    'command -v \\S+|(?:source|\\.) \\S*/activate',
    ...[...idlePrograms].map(([program, rest]) => program + rest),
  ].join('|'),
);

/** Takes the expanded words. The patterns see `␣` for a blank within a word, and for an empty word. */
export const isListedCommand = (words: readonly string[]): boolean =>
  commands.test(words.map((word) => word.replaceAll(/\s|^$/g, '␣')).join(' '));

const term = '(?:! )?(?:w|-[znefd] w|w (?:==?|!=|-eq|-ne|-l[te]|-g[te]) w)';
const tests = {
  // With few words, `test` reads `!` by their count, and not by its rank.
  single: whole(`|-[zn]|(?!! w -[ao] w$)${term}(?: -[ao] ${term})*`),
  double: whole(`${term}(?: (?:&&|\\|\\|) ${term})*`),
};

/** Takes the words between `[` and `]`, or between `[[` and `]]`. */
export const isListedTest = (words: readonly string[], brackets: keyof typeof tests): boolean =>
  tests[brackets].test(words.map((word) => (/^(?:-\D|[!=<>()&|]+$|=~$)/.test(word) ? word : 'w')).join(' '));
