/** Copies text with the programs that know whether they succeeded: the system's own, and tmux. */
import { tryStart } from './start-process.js';
import { childProcessFolder } from './working-folder.js';

type CopyProgram = { readonly command: readonly [string, ...string[]]; readonly encoding?: 'utf16le' };

const setClipboardScript =
  '$reader = New-Object IO.StreamReader([Console]::OpenStandardInput(), [Text.Encoding]::UTF8); ' +
  'Set-Clipboard -Value $reader.ReadToEnd() -ErrorAction Stop';

/**
 * PowerShell is told the encoding. clip.exe comes second: without a byte-order mark it guesses the encoding, and with
 * one it copies the mark too, which spoils a pasted command.
 */
const windowsPrograms: readonly CopyProgram[] = [
  { command: ['powershell.exe', '-NoProfile', '-NonInteractive', '-Command', setClipboardScript] },
  { command: ['clip.exe'], encoding: 'utf16le' },
];

/** Copies the text, and returns a sentence that claims no more than is known. `askTerminal` sends OSC 52. */
export async function copyText(text: string, description: string, askTerminal: () => void): Promise<string> {
  const [isInClipboard, isInTmux] = await Promise.all([copyToSystemClipboard(text), copyToTmux(text)]);
  if (isInClipboard) return `Copied ${description} to the clipboard${isInTmux ? " and to tmux's buffer" : ''}.`;
  if (isInTmux) return `Copied ${description} to tmux's buffer. Your terminal may not take it to the clipboard.`;
  askTerminal();
  return `Asked your terminal to copy ${description}. If pasting fails, select the text with the mouse.`;
}

export type CopyText = typeof copyText;

/** Resolves to false if the system has no clipboard that we can reach. */
const copyToSystemClipboard = (text: string): Promise<boolean> => copyWithFirst(clipboardPrograms(), text);

/** Returns the programs to try, best first. */
export function clipboardPrograms(
  { SSH_CONNECTION, WSL_DISTRO_NAME, WAYLAND_DISPLAY, DISPLAY }: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
): readonly CopyProgram[] {
  // The user sits at another machine, whose clipboard only the terminal can reach.
  if (SSH_CONNECTION) return [];
  if (platform === 'darwin') return [{ command: ['pbcopy'] }];
  if (platform === 'win32' || WSL_DISTRO_NAME) return windowsPrograms;
  const x11: readonly CopyProgram[] = [
    { command: ['xclip', '-selection', 'clipboard'] },
    { command: ['xsel', '--clipboard', '--input'] },
  ];
  return [...(WAYLAND_DISPLAY ? [{ command: ['wl-copy'] } as const] : []), ...(DISPLAY ? x11 : [])];
}

/**
 * Copies the text to tmux's buffer. Resolves to false outside tmux. By default, tmux blocks a program's request to the
 * terminal (OSC 52); with -w, which older versions lack, it makes that request itself.
 */
async function copyToTmux(text: string, { TMUX = '' } = process.env): Promise<boolean> {
  if (TMUX === '') return false;
  return copyWithFirst(
    [{ command: ['tmux', 'load-buffer', '-w', '-'] }, { command: ['tmux', 'load-buffer', '-'] }],
    text,
  );
}

async function copyWithFirst(programs: readonly CopyProgram[], text: string): Promise<boolean> {
  for (const { command, encoding } of programs) {
    const [program, ...words] = command;
    const { execa } = await import('execa'); // Loaded here, since the first screen does not need it.
    const { child } = tryStart(() =>
      execa(program, words, {
        cwd: childProcessFolder(),
        input: Buffer.from(text, encoding),
        // pbcopy takes the encoding from the locale.
        env: program === 'pbcopy' ? { LC_ALL: 'en_US.UTF-8' } : {},
        // On Linux, a child of the program stays to serve the clipboard, and would hold a pipe open.
        stdout: 'ignore',
        stderr: 'ignore',
        timeout: 5_000,
        reject: false,
      }),
    );
    if (child !== null && !(await child).failed) return true;
  }
  return false;
}
