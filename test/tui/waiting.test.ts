/** The screen shows what each waiting node waits for, and for how long at the current pace. */
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { stylePattern } from '../../src/tui/terminal/width.js';
import { delayTexts } from '../../src/faults/grammar/fault-grammar.js';
import { factsOf, feedAt, screenOf, stateAt } from './scene.js';

async function textAt(preset: string, atMs: number, act: Parameters<typeof feedAt>[2] = [], columns = 80) {
  const feed = await feedAt(preset, atMs, act);
  const rows = screenOf(stateAt(columns, 24), feed, factsOf(feed, { elapsedMs: atMs }));
  return rows.join('\n').replace(stylePattern, '');
}

test('replicas say for whom they wait at the start', async () => {
  expect(await textAt('replicas', 300)).toMatch(/r0 +follower +waits for r1, r2/);
});

test('followers of a dead leader do not catch up, and hold an election', { tags: 'slow' }, async () => {
  const kill = [{ atMs: 11_000, request: { type: 'kill', node: nodeId(0) } }] as const;
  const texts = [];
  for (let atMs = 12_000; atMs < 30_000; atMs += 1_000) texts.push(await textAt('replicas', atMs, kill, 200));
  const leaderless = texts.filter((text) => /(?:^|·) no leader/m.test(text));
  for (const text of leaderless) expect(text).not.toMatch(/follower +catching up/);
  expect(leaderless.at(-1)).toMatch(/hears? no leader|wants to lead|asks? for promises|promises? \d|\d of 2 promises/);
});

test('the table shows the tokens of the ring election, and then the retries of clients', async () => {
  expect(await textAt('run2', 900)).toMatch(/a3 +acceptor\? +sent token \d+[\s\S]*l6 +token \d+/);
  expect(await textAt('run2', 3_000)).toMatch(/c11 +retry \ds asks 55/);
});

test.each([72, 80, 100, 132])(
  'at %i columns, the request of a client is not shown as accepted',
  { tags: 'slow' },
  async (columns) => {
    const rows = (await textAt('run3', 20_000, [], columns)).split('\n');
    const titles = rows.find((row) => row.includes('promised accepted')) ?? '';
    const client = rows.find((row) => row.includes('c5   client')) ?? '';
    expect(client.indexOf('wants "55" to be chosen')).toBe(titles.indexOf('ballot'));
    expect(client.slice(titles.indexOf('decided'))).toMatch(/^\d/);
  },
);

test.each([
  ['replicas', 11_600, /c3 +client +up +1 pending, last answer "ok, 3 characters"$/m],
  ['reconfigure', 90_000, /c6 +client +up +answer "members 0, 1, 3 from slot \d+ on"$/m],
  ['skip-slot', 3_300, /r0 +candidate +up will crash +1\.r0/],
])('at 80 columns, the table of %s shows whole answers and faults', { tags: 'slow' }, async (preset, atMs, row) => {
  expect(await textAt(preset, atMs)).toMatch(row);
});

test('small cells label their numbers', async () => {
  const text = await textAt('multicast', 1_000);
  expect(text).toMatch(/LEARNED 0 of 200[\s\S]*c1 .* 0\/80 done[\s\S]*l1 +up +0 learned/);
  expect(await textAt('multicast', 8_000, [], 132)).toContain('output OK so far');
  expect(await textAt('replicas', 300, [], 40)).toMatch(/c3 .* 0\/1 done/);
});

test('a delay is shown scaled by the pace', () => {
  expect(delayTexts(300, 300, 'normal')).toEqual(['300 ms', ' (slowed down to 6 s)']);
  expect(delayTexts(10, 20, 'fast')).toEqual(['10 to 20 ms', ' (slowed down to 40 to 80 ms)']);
  expect(delayTexts(0, 1_500, 'full')).toEqual(['0 to 1500 ms', '']);
});
