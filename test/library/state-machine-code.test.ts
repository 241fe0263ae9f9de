/** A state machine is loaded and called as a protocol file is: it can neither write to the terminal nor end the program. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import { registerCustomApp } from '../../src/protocols/log/core/apps/custom.js';
import { runHere } from '../cli/run-here.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => registerCustomApp(null));

function appFile(name: string, inApply: string, atLoad = ''): string {
  const file = join(folder, `${name}.cjs`);
  const apply = `apply(state, command) { ${inApply}; return ++state.count; }`;
  writeFileSync(file, `${atLoad}; module.exports = { create: () => ({ count: 0 }), ${apply}, commands: ['add'] };`);
  return file;
}

const quiet = appFile('quiet', '');
const prints = appFile('prints', 'console.log("Grüße", command, Math.random())', 'console.log("loading")');

test('what a state machine prints becomes lines of the replicas, and the JSON stays whole', async () => {
  const { code, stdout, stderr } = await runHere('sim', 'replicas', '--app', prints, '--json');
  const records = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const printing = records.filter((record) => JSON.stringify(record.effects ?? []).includes('Grüße add'));
  expect(code).toBe(0);
  expect(new Set(printing.map(({ node }) => node))).toEqual(new Set([0, 1, 2]));
  expect(stderr).toContain(`${prints}: loading\n`);
});

test('printed lines make no other run: the hash stays, and a recording is repeated without a difference', async () => {
  const recording = join(folder, 'run.ndjson');
  const hashOf = async (app: string) =>
    /trace hash \w+/.exec((await runHere('sim', 'replicas', '--app', app, '--record', recording)).stdout)?.[0];
  expect(await hashOf(quiet)).toBe((await hashOf(prints)) ?? 'a hash');
  expect((await runHere('check', recording, '--app', prints)).stdout).toContain('and got the same results');
});

test('the library returns the lines of a replica, and none of the checker, for the commands of two clients', () => {
  const app = {
    create: () => ({}),
    apply: (_: unknown, command: string) => process.stdout.write(command),
    commands: ['add'],
  };
  const { log = [] } = simulate({ app });
  expect(log.filter((line) => line.startsWith('r0'))).toEqual(['r0: add', 'r0: add']);
});

test('process.exit() in a state machine is refused with its place', async () => {
  const { code, stderr } = await runHere('sim', 'replicas', '--app', appFile('exits', 'process.exit(0)'));
  expect(code).toBe(2);
  expect(stderr).toContain(
    'process.exit() would end paxos-tui; throw an error instead (at exits.cjs:1, given the command "add")',
  );
});
