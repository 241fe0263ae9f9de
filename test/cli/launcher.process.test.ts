/** What the built program owes to its launcher: suggested commands that can be pasted, and stacks that name src. */
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { mainPath } from './program.js';

test('a suggested command runs as it is printed', async () => {
  const env = { PAXOS_TUI_COMMAND: undefined, npm_command: undefined };
  const { stderr } = await execa(process.execPath, [mainPath, 'sim'], { env, reject: false });
  const [, command = ''] = /run "(.*)"/.exec(stderr) ?? [];
  expect((await execa(command, { shell: true })).stdout).toMatch(/^run2 /m);
});

test.each([
  [undefined, /^paxos-tui: internal error: broken \(set PAXOS_TUI_STACK=1 to see where\)$/],
  ['1', /src\/cli\/run\/presets\.ts:\d+/],
])('a crash with PAXOS_TUI_STACK=%s', async (PAXOS_TUI_STACK, output) => {
  const breaks = 'data:text/javascript,process.stdout.write = () => { throw new Error("broken"); }';
  const options = { env: { PAXOS_TUI_STACK }, reject: false };
  const { exitCode, stderr } = await execa(process.execPath, ['--import', breaks, mainPath, 'presets'], options);
  expect({ exitCode, stderr }).toEqual({ exitCode: 70, stderr: expect.stringMatching(output) });
});
