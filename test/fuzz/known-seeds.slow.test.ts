/** Repeats each failure that the fuzzer has added to known-seeds.json. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { repeatCommand } from '../../scripts/fuzz-turn.mjs';

test('the seeds with which the fuzzer found failures pass', async () => {
  const failures = JSON.parse(readFileSync(new URL('known-seeds.json', import.meta.url), 'utf8'));
  for (const command of failures.map(repeatCommand)) {
    const env = { PAXOS_TUI_SUITE: undefined, FORCE_COLOR: undefined, NO_COLOR: '1' };
    const { exitCode, all } = await execa('sh', ['-c', command], { env, all: true, reject: false });
    expect.soft(exitCode, `${command}\n${all}`).toBe(0);
    if (exitCode === 0)
      expect.soft(all, `${command} ran no test; correct its name in known-seeds.json`).toMatch(/Tests +\d+ passed/);
  }
});
