/** `paxos-tui play` without a terminal: it prints a scenario as text, or refuses the request. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  const written = path.join(folder, name);
  writeFileSync(written, text);
  return written;
}

describe('the walk through a scenario is printed', () => {
  test.each(['case-1', 'case-2', 'case-3'])('%s', async (name) => {
    const { code, stdout, stderr } = await runHere('play', name, '--print');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    await expect(stdout).toMatchFileSnapshot(`golden/play-${name}.txt`);
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(100);
  });

  test('without --print, too, where there is no terminal', async () => {
    const { code, stdout } = await runHere('play', 'case-1');
    expect(code).toBe(0);
    expect(stdout).toBe(readFileSync(new URL('golden/play-case-1.txt', import.meta.url), 'utf8'));
  });

  test('for a scenario with ordinary nodes instead of friends', async () => {
    const scenario = path.join(import.meta.dirname, '../../scenarios/basics/one-value-is-chosen.txt');
    const { code, stdout } = await runHere('play', scenario);
    expect(await runHere('play', 'one-value-is-chosen')).toMatchObject({ code, stdout });
    expect(code).toBe(0);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /A quorum \([^)]+\) has accepted \S+ in the same ballot. From this moment, x is CHOSEN forever/,
    );
    expect(stdout).toMatch(/Safety holds: no property was violated\.\n$/);
  });

  test('for a replicated log, as each command followed by an explanation', async () => {
    const log = file('log.txt', '# A log.\ncluster replicas=3 clients=1\n\nlead r0\n');
    const { code, stdout } = await runHere('play', log);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^A log\.\n\n {2}1\. cluster replicas=3 clients=1\n {5}r0, r1, r2 and c3 start\. /);
    expect(stdout).toContain(' start. The cluster consists of r0, r1 and r2.\n');
    expect(stdout).toContain('\n  2. lead r0\n     r0 prepares ballot 1.r0 for slots from 0 on');
    expect(stdout).toContain('\n     r1 promises ballot 1.r0, and reports no votes.\n');
    expect(stdout).not.toContain('----');
  });

  test('for a replicated log, with the output of a command that causes no events', async () => {
    const log = file('verdict.txt', 'cluster replicas=3 clients=1\n\nlead r0\n\nverdict\n');
    const { code, stdout } = await runHere('play', log, '--print');
    expect(code).toBe(0);
    expect(stdout).toMatch(/\n {2}3\. verdict\n {5}all properties hold so far\.\n+$/);
  });

  test.each([
    ['a-doubled-vote-counts-once', 'broadcast'],
    ['a-new-leader-fills-holes-with-no-ops', 'log'],
  ])('for the shipped scenario %s, beginning with its comment', async (name, topic) => {
    const scenario = readFileSync(new URL(`../../scenarios/${topic}/${name}.txt`, import.meta.url), 'utf8');
    const { code, stdout } = await runHere('play', name);
    expect(code).toBe(0);
    expect(`# ${stdout.slice(0, 30)}`).toBe(scenario.slice(0, 32));
    expect(stdout).toContain('\n  1. cluster ');
  });

  test('safety is reported as unknown after a forged message', async () => {
    const forged = ['cluster friends=Amy,Ben', 'inject Amy->Ben decision 1.Amy = Jaws', 'deliver Amy->Ben decision'];
    const { code, stdout } = await runHere('play', file('forged.txt', `${forged.join('\n\n')}\n`));
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /Safety is unknown\. The "learned-means-chosen" check found .* be the cause, so this does not prove a bug\.\n$/,
    );
  });
});
