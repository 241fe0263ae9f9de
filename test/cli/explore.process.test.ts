/**
 * `paxos-tui explore`: it either explores all states within the bounds, or prints the shortest scenario of a violation,
 * which `scenario` can replay.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { exploreProgressText } from '../../src/cli/prove/explore.js';
import { openProgram } from '../terminal/terminal.js';
import { run } from './program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const bounds = 'Any message may be lost\n';

test('a small state space is explored completely, with the same result on one core and on two', async () => {
  const words = ['explore', '--proposers', '1', '--learners', '1', '--crash', '1'];
  const { code, stdout, stderr } = await run(...words, '--cores', '2');
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /^search complete: checked [\d,]+ states, in runs of up to \d+ steps?\. Within the limits listed below, all properties hold\nbounds: /,
  );
  expect(stdout).toContain(
    'bounds: 1 proposer, 3 acceptors and 1 learner. No ballot has a round above 1. ' +
      `Each run has at most 1 crash. No message is resent. The network duplicates no messages. ${bounds}`,
  );
  expect(stderr).toMatch(
    // On a slow machine, progress lines come first.
    new RegExp(
      '(^|\\n)paxos-tui: [\\d,]+ steps in [\\d.]+ s, [\\d,]+ states per second on 2 cores, ' +
        '\\d+ MB of memory for the states\\n$',
    ),
  );
  expect((await run(...words, '--cores', '1')).stdout).toBe(stdout);
});

test('a broken version is reported with the shortest scenario, which replays with the same output', async () => {
  const file = path.join(folder, 'found.txt');
  const words = ['explore', '--quirk', 'forgets-promise', '--crash', '1', '--cores', '2'];
  const { code, stdout } = await run(...words, '--out', file);
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /^the property "promise-monotone" is VIOLATED: a\d restarted and forgot that it had promised ballot \d\.p\d\n/,
  );
  expect(stdout).toContain('the shortest run to this violation has 3 steps');
  expect(stdout).toMatch(/^replaying that run gives this verdict:\n {2}promise-monotone is violated: /m);
  expect(stdout).toContain(`see that run: paxos-tui scenario ${file}\n`);
  const text = readFileSync(file, 'utf8');
  expect(text).toMatch(/^crash a\d$[\s\S]*^restart a\d$[\s\S]*^verdict$/m);
  // The headline names the acceptor that crashes in the scenario, although the search reorders the acceptors.
  expect(stdout).toContain(`VIOLATED: ${/^crash (a\d)$/m.exec(text)?.[1]} restarted`);
  const replayed = await run('scenario', file);
  expect(replayed.code).toBe(0);
  expect(replayed.stdout).toBe(text);
  const printed = await run(...words);
  expect(printed.stdout.endsWith(`\n\n${text}`)).toBe(true);
});

test('--log explores a replicated log, and its scenario replays with the same output', async () => {
  const file = path.join(folder, 'log.txt');
  const words = ['explore', '--log', '--acceptors', '3', '--cores', '1'];
  const { code, stdout } = await run(...words, '--quirk', 'proposes-over-reports', '--out', file);
  expect(code).toBe(1);
  expect(stdout).toMatch(/^replaying that run gives this verdict:\n {2}.* is violated: /m);
  expect(stdout).toContain('bounds: 3 replicas, of which 2 may become leader. ');
  expect(stdout).toMatch(/Each run is limited to 1 slot\b/);
  const replayed = await run('scenario', file);
  expect(replayed).toMatchObject({ code: 0, stdout: readFileSync(file, 'utf8') });
  expect((await run(...words)).stdout).toMatch(
    /^search complete: checked [\d,]+ states, in runs of up to \d+ steps?\. Within the limits listed below, all properties hold/,
  );
});

test('--only checks one property, and --json prints one object', async () => {
  const words = ['explore', '--quirk', 'forgets-promise', '--crash', '1', '--acceptors', '1', '--json'];
  const { code, stdout } = await run(...words, '--only', 'validity');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ end: 'complete', bounds: { acceptors: 1, crashes: 1 }, violation: null });
  const violated = JSON.parse((await run(...words)).stdout) as { readonly violation: { readonly depth: number } };
  expect(violated).toMatchObject({ end: 'violated', violation: { findings: [{ property: 'promise-monotone' }] } });
  expect(violated.violation.depth).toBe(3);
});

test('--states-max stops the search without a verdict, with exit code 4', async () => {
  const { code, stdout } = await run('explore', '--states-max', '1000');
  expect(code).toBe(4);
  expect(stdout).toMatch(
    /^reached the --states-max limit: checked [\d,]+ states, in runs of up to \d+ steps?; no violation so far\n/,
  );
});

test('explore shows its progress, and Ctrl-C stops it and prints how many states it covered', async () => {
  const terminal = openProgram(['explore', '--proposers', '3', '--rounds', '3'], { columns: 90, rows: 12 });
  await terminal.until(/[\d,]+ states, depth [1-9]\d*, [\d,]+ to explore/);
  terminal.press('\u0003');
  expect(await terminal.exited).toBe(130);
  expect(terminal.screen().join('\n')).toMatch(
    /^interrupted: checked [\d,]+ states, in runs of up to \d+ steps?; no violation so far$/m,
  );
  await terminal.close();
});

test('progress is one line', () => {
  const reached = { states: 1_234_567, transitions: 9, depth: 14, frontier: 70_000, bytes: 64_000_000 };
  const line = '1,234,567 states, depth 14, 70,000 to explore, 123,457 states/s, 64 MB';
  expect(exploreProgressText(reached, 10_000)).toBe(line);
});
