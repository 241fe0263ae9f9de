import { expect, test } from 'vitest';
import { clipboardPrograms } from '../../src/system/clipboard-program.js';
import { posixProblem } from '../../src/system/platform.js';

test('a feature that needs POSIX is refused only on Windows, with the way out', () => {
  expect(posixProblem('the command "host"', 'win32')).toMatch(/^the command "host" does not work on Windows; .*WSL/);
  expect(posixProblem('the command "host"', 'linux')).toBeNull();
  expect(posixProblem('the command "host"', 'darwin')).toBeNull();
});

test.each([
  ['darwin', {}, ['pbcopy']],
  ['darwin', { SSH_CONNECTION: '127.0.0.1 50000 127.0.0.1 22' }, []],
  ['win32', {}, ['powershell.exe', 'clip.exe']],
  ['linux', { WSL_DISTRO_NAME: 'Ubuntu', DISPLAY: ':0' }, ['powershell.exe', 'clip.exe']],
  ['linux', { WAYLAND_DISPLAY: 'wayland-0', DISPLAY: ':0' }, ['wl-copy', 'xclip', 'xsel']],
  ['linux', { DISPLAY: ':0' }, ['xclip', 'xsel']],
  ['linux', {}, []],
] as const)('the clipboard of %s with %o is reached by %j', (platform, environment, names) => {
  expect(clipboardPrograms(environment, platform).map(({ command }) => command[0])).toEqual(names);
});
