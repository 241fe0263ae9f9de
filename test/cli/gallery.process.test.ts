/**
 * `paxos-tui gallery`, and broken versions in simulations and live clusters. The output always names the bug, and the
 * verdict is always a violation.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { bugNames } from '../../src/paxos/bugs.js';
import { run } from './program.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe('the gallery', () => {
  test('is listed with a sentence for each broken version, within a hundred columns', async () => {
    const { code, stdout } = await runHere('gallery');
    const lines = stdout.trimEnd().split('\n');
    expect(code).toBe(0);
    expect(lines.filter((line) => /^[a-z][\w-]+$/.test(line)).sort()).toEqual(bugNames.toSorted());
    expect(stdout).toMatch(/^Broken single-decree Paxos: the classic bugs\n-+\nforgets-promise\n/);
    const [classic, own] = stdout.split('Broken single-decree Paxos: bugs in what paxos-tui adds');
    expect(classic).toContain('\nfills-holes-early\n');
    expect(own).toContain('\nfounds-twice\n');
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(100);
    expect(lines.at(-1)).toBe(`${bugNames.length} broken versions of Paxos; run "paxos-tui gallery NAME" to see one`);
  });

  test('is listed as JSON', async () => {
    const { code, stdout } = await runHere('gallery', '--json');
    const told: { name: string; sentence: string; breaks: string }[] = JSON.parse(stdout);
    expect(code).toBe(0);
    expect(told.map(({ name }) => name)).toEqual(bugNames);
    expect(told[0]).toMatchObject({ breaks: 'promise-monotone', known: null });
  });

  test('plays a scenario, shows both certificates side by side, and exits with code 1', async () => {
    const { code, stdout } = await runHere('gallery', 'adopts-first-report', '--headless');
    expect(code).toBe(1);
    expect(stdout).toContain('VIOLATED agreement: two different values, y and x, are decided in decree 0');
    expect(stdout).toMatch(/^The value y was chosen in decree 0 .* │ The value x was chosen in decree 0/m);
    expect(stdout).toContain('VIOLATED safe-at: p2 proposes x in ballot 1.p2');
  });

  test.each([
    ['counts-old-members', 'A node treated "put a 1" as decided in slot 2'],
    ['fills-holes-early', 'Slot 2 is not decided.'],
    ['snapshot-lowers-promise', 'the highest ballot with a proposal for this slot is 1.r0'],
  ])('explains the slot in which %s violates a property', async (name, text) => {
    const { stdout } = await runHere('gallery', name, '--headless');
    expect(stdout).toContain(text);
    expect(stdout).not.toContain('was chosen in slot 0');
  });

  test('draws no conclusion from a vote that is left over from another cluster', async () => {
    const { stdout } = await runHere('gallery', 'unites-runs', '--json');
    expect(JSON.parse(stdout).certificates[1].chain[0].promises).toContainEqual(
      expect.objectContaining({ isReportUnfounded: true }),
    );
  });

  test("says once that the transcript is the nodes' own account", async () => {
    const { stdout } = await runHere('gallery', 'small-phase-2-quorum', '--headless');
    expect(stdout.match(/their own account/g)).toHaveLength(1);
  });

  test('says why a stalled run is undecided, and how far its ballot got', async () => {
    const { stdout } = await runHere('gallery', 'never-asks-itself', '--headless');
    expect(stdout).toContain('Why: Amy waits for a decision');
    expect(stdout).toContain('Progress: the highest ballot is 1.Amy');
  });

  test('does not blame a change of members for a slot whose proposal is on its way', async () => {
    const { stdout } = await runHere('gallery', 'fills-holes-early', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ decree: 2, state: 'undecided', obstacle: null });
  });

  test('says what the nodes of a verdict are', async () => {
    const { stdout } = await runHere('gallery', 'proposes-over-reports', '--headless');
    expect(stdout.replace(/\s+/g, ' ')).toContain('"nodes=" says whose records are the evidence');
  });

  test('does not deny the ballots of a log that has proposed nothing', async () => {
    const { stdout } = await runHere('gallery', 'founds-alone', '--headless');
    expect(stdout).toContain('Progress: nothing has been proposed for this slot');
  });

  test('prints the result of a scenario as JSON', async () => {
    const { code, stdout } = await runHere('gallery', 'forgets-accepted', '--json');
    const told = JSON.parse(stdout);
    expect(code).toBe(1);
    expect(told.known).toContain('issue 6149');
    expect(told.certificates).toHaveLength(2);
    expect(told.violations.map(({ property }: { property: string }) => property)).toContain('agreement');
  });

  test('refuses an unknown name, and suggests the closest one', async () => {
    expect(await runHere('gallery', 'forgets-promises')).toEqual({
      code: 2,
      stdout: '',
      stderr: 'paxos-tui: there is no broken version named "forgets-promises"; did you mean forgets-promise?\n',
    });
  });
});

describe('a simulation with a quirk', () => {
  test('warns that it is broken, fails, and prints a command that reproduces the failure', async () => {
    const { code, stdout, stderr } = await run('sim', 'duel', '--seeds', '1..40', '--quirk', 'proposes-own-value');
    expect(code).toBe(1);
    expect(stderr).toContain('this Paxos is broken on purpose: proposes-own-value');
    const [, words = ''] = /see it: paxos-tui (.*)\n/.exec(stdout) ?? [];
    expect(words).toContain('--swarm --quirk proposes-own-value');
    const again = await run(...words.split(' '));
    expect(again.code).toBe(1);
    expect(again.stdout).toContain('safety is VIOLATED');
    expect(again.stdout).toContain('--swarm --quirk proposes-own-value)');
  });

  test('is refused for a name that is not in the gallery', async () => {
    const { code, stderr } = await runHere('sim', 'duel', '--quirk', 'adopt-first-report');
    expect(code).toBe(2);
    expect(stderr).toBe(
      'paxos-tui: there is no broken version named "adopt-first-report"; did you mean adopts-first-report?\n',
    );
  });
});

/** Without phase 1, both proposers get their values accepted at once, and each learner receives both. */
const preset = (title: string, quirks: string) => `title: ${title}
teaches: What comes of it.
nodes: {proposers: 2, acceptors: 3, learners: 1}
clients:
  - {value: x, proposer: 0}
  - {value: y, proposer: 1, after: 300ms}
rules: [{types: [decision], loss: 100%}]
quirks: [${quirks}]
expect: {outcome: decided, within: 5s}
`;

function file(name: string, text: string): string {
  const written = path.join(folder, name);
  writeFileSync(written, text);
  return written;
}

describe('a preset with a quirk', () => {
  test('runs broken workers, reports the violation, and exits with code 1', async () => {
    const wrong = file('wrong.yaml', preset('A cluster that skips-prepare', 'skips-prepare'));
    const { code, stdout, stderr } = await run(wrong, '--headless');
    expect(stdout).toContain(
      'safe-at: p0 proposes x in ballot 1.p0. This is unsafe, because p0 does not have a quorum of promises',
    );
    expect(stderr).toContain('this Paxos is broken on purpose: skips-prepare');
    expect(code).toBe(1);
  });

  test('is refused if its title does not name the quirk', async () => {
    const silent = file('silent.yaml', preset('Plain Paxos', 'skips-prepare'));
    const { code, stderr } = await runHere(silent, '--headless');
    expect(code).toBe(2);
    expect(stderr).toContain('title: this preset runs a broken version of Paxos, but its title does not say so');
  });

  test('is refused for a quirk that is not in the gallery, and the closest name is suggested', async () => {
    const unknown = file('unknown.yaml', preset('A cluster that skips-prepares', 'skips-prepares'));
    const { code, stderr } = await runHere(unknown, '--headless');
    expect(code).toBe(2);
    expect(stderr).toContain('found "skips-prepares"; did you mean skips-prepare?');
  });
});
