/**
 * Whether the program ignores SIGHUP. It depends on environment variables set by shells and start scripts, and on
 * whether there is a terminal.
 */
import { expect, test } from 'vitest';
import { ignoresHangUp } from '../../../src/node/process/nohup.js';

test.each([
  [{ _: '/usr/bin/nohup' }, true],
  [{ _: 'nohup' }, true],
  [{ _: '/usr/bin/node', PAXOS_TUI_NOHUP: '1' }, true],
  [{ _: '/usr/bin/node' }, false],
  [{ _: '/home/nohup/paxos-tui' }, false],
  [{}, false],
])('with a terminal and the environment %o, SIGHUP is ignored: %s', (environment, isIgnored) => {
  expect(ignoresHangUp(environment, () => true)).toBe(isIgnored);
});

test.each([
  [0, false],
  [1, false],
  [2, false],
  [null, true], // No terminal at all, as under `nohup`.
])('with a terminal only on file descriptor %s, SIGHUP is ignored: %s', (terminal, isIgnored) => {
  expect(ignoresHangUp({}, (file) => file === terminal)).toBe(isIgnored);
});
