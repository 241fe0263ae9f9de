/** Repeats each failure that the fuzzer has added to known-seeds.json. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { repeatCommand } from '../../scripts/fuzz-turn.mjs';

const failures = JSON.parse(readFileSync(new URL('known-seeds.json', import.meta.url), 'utf8'));

// Each seed is a test of its own, so that the list can grow without reaching the time limit of one test.
test.each<string>(failures.map(repeatCommand))(
  'a seed with which the fuzzer found a failure passes: %s',
  async (command) => {
    const env = { PAXOS_TUI_SUITE: undefined, FORCE_COLOR: undefined, NO_COLOR: '1' };
    const { exitCode, all } = await execa('sh', ['-c', command], { env, all: true, reject: false });
    expect(exitCode, all).toBe(0);
    expect(all, 'the command ran no test; correct its name in known-seeds.json').toMatch(/Tests +\d+ passed/);
  },
);
