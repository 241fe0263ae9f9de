/**
 * What a preset file says between its captions.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { recordedSession } from '../../../src/recording/session.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { testSeeds } from '../../seeds.js';
import { presetFile, watch } from './audience.js';

const planOf = (commands: readonly string[], gapMs = 1_000) =>
  commands.map((command, index) => ({ at: `${(index + 1) * gapMs}ms`, do: command }));
const store = (...commands: readonly string[]) => ({ f: 1, clients: [{}, {}], faults: planOf(commands) });
const decree = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: 'x' }] };

test('a plan says what comes, and an idle cluster fast-forwards to it', async () => {
  const demo = await watch(presetFile(store('propose put B 1', 'kill leader', 'heal all', 'propose get B')));
  await demo.until(() => demo.told().includes('0 of 2 answered · + is faster'));
  await demo.until(() => demo.store.facts.cluster.requests.answered === 1);
  await demo.wait(1_000, () => !demo.told().includes('faster'));
  expect(demo.told()).toMatch(/^Next: kill leader, within 1\d s B plan 1 of 2 answered T hide/);
  await demo.type('B');
  expect(demo.screen().join('\n')).toMatch(/Planned *\n.*kill leader *\n +within 3\d s +heal all *\n.*propose get B/);
  await demo.type('esc');
  await demo.untilEnd();
  expect(demo.told()).toMatch(/^End 2 operations answered/);
  expect(demo.nowMs()).toBeLessThan(35_000);
  await demo.wait(3_000);
  expect(demo.store.facts.clockSpeed).toBe(1);
});

test('a log that is to stay available ends, and names the replica that is cut off', async () => {
  const plan = store('partition r2 | others', 'propose put A 1');
  const demo = await watch(presetFile({ ...plan, expect: { outcome: 'available' } }));
  await demo.untilEnd();
  expect(demo.told()).toMatch(/^End 1 operation answered, while faults keep r2 behind/);
});

test.each([
  ['no work', store('kill r1'), /^This preset plans no request/],
  ['a load', store('load 1 c3'), /^A load goes on: \d+ answered/],
  ['a replica that stays behind', store('pause r2', 'propose put A 1'), /^Not over yet: r2 has not yet applied/],
  ['a decision against its outcome', { ...decree, expect: { outcome: 'undecided' } }, /^Not as expected: x is/],
])('a preset with %s has no end, and says why', async (_, data, reason) => {
  const { wait, told } = await watch(presetFile(data));
  await wait(25_000);
  expect(told()).toMatch(reason);
});

test.each([
  ['a time limit that slow motion misses', { expect: { within: '1ms' } }],
  ['a last entry that changes nothing', { faults: planOf(['kill a1', 'kill a1']) }],
  ['a caption for its last entry', { faults: planOf(['kill a1']), captions: [{ when: 'crashes', say: 'Dead.' }] }],
])('a preset with %s ends', async (_, data) => {
  const { untilEnd, told } = await watch(presetFile({ ...decree, ...data }));
  await untilEnd();
  expect(told()).toMatch(/^End x is decided.* it\.( i read captions)? S again/);
});

test('a simulation in which nothing more happens still reaches its time limit', async () => {
  const faults = [{ at: '0s', do: 'kill p0 a1 a2 a3 l4 c5' }];
  const file = presetFile({ ...decree, pace: 'full', faults, expect: { outcome: 'undecided', within: '20s' } });
  const { wait, told } = await watch(file);
  await wait(15_000);
  expect(told()).toMatch(/^The demo ends in/);
  await wait(10_000);
  expect(told()).toMatch(/^End nothing was decided/);
});

test('the end names a caption whose moment has not come', async () => {
  const captions = ['promises', 'a1 crashes', 'learns'].map((when) => ({ when, say: 'Look.' }));
  const { untilEnd, told } = await watch(presetFile({ ...decree, captions }));
  await untilEnd();
  expect(told()).toContain('Caption 2 has not come yet: "a1 crashes".');
});

test('i has the whole of a long text', async () => {
  const { told, type, screen } = await watch(presetFile({ ...decree, teaches: `${'Grüße '.repeat(30)}zuletzt` }));
  expect(told()).toMatch(/… i more$/);
  await type('i');
  expect(screen().join()).toContain('zuletzt');
});

test('a changed setting hides the captions and what the preset teaches', async () => {
  const { told, type, screen, isStopped } = await watch('failover', { set: ['f=1'] });
  expect([isStopped(), told()]).toEqual([false, expect.stringMatching(/^Next: kill leader/)]);
  await type('i');
  expect(screen().join()).not.toContain('teaches');
});

test('a preset with things to try shows the plan of its user first, in its one row', async () => {
  const { screen, wait } = await watch('run3', { set: ['faults=[{at: 1s, do: propose tea}]'] });
  expect(screen().slice(-3, -1)).toEqual([
    expect.stringMatching(/^[╰│]/),
    expect.stringMatching(/^ Next: propose tea/),
  ]);
  await wait(20_000);
  expect(screen().at(-2)).toMatch(/^ Try \d/);
});

test('after the last caption, the row says so, and offers the next demo', async () => {
  const { until, told, untilCaption, isStopped } = await watch('bank', {
    set: ['captions=[{when: leads, say: Look.}]'],
  });
  await untilCaption(1);
  await until(() => !isStopped());
  expect(told()).toMatch(/^That was the last caption\. S again ] next /);
});

test('a preset without captions frees its rows after a change, as does the replay of a main preset', async () => {
  const mine = await watch(presetFile(store()));
  await mine.type(...'pget A', 'enter');
  expect(mine.store.state.narration).toBeNull();
  const { records } = await watch('replicas');
  const replay = await watch('replicas', { disguise: () => recordedSession(records) });
  expect(replay.store.state.narration).toBeNull();
});

test.each([
  ['run3', 'Demo '],
  ['minority', "T shows this demo's captions."],
])('after T in %s, the next demo is not silent', async (name, text) => {
  const { store, type, screen } = await watch(name, { next: 'adopt' });
  await type('T', ...':sim adopt', 'enter');
  if (store.state.overlay !== null) await type('y');
  expect(screen().join()).toContain(text);
});

const commands = [
  ...['kill', 'stop', 'restart', 'wipe', 'pause', 'resume'].flatMap((verb) => [`${verb} r1`, `${verb} c3`]),
  ...['kill leader', 'restart leader', 'restart all', 'heal all', 'heal', 'loss 10%', 'cut r0 -> r1', 'release all'],
  ...['partition r0 | r1 r2', 'slow-disk r1 20ms', 'slow-disk leader 0', 'propose put A 1', 'load 1', 'load off'],
];

test.each(testSeeds(10))("no entry of a plan is taken for a user's (seed %i)", async (seed) => {
  const random = seededRandom(seed);
  const plan = Array.from({ length: 20 }, () => pick(random, commands));
  const demo = await watch(presetFile({ ...store(), pace: 'fast', faults: planOf(plan, 100) }), { seed });
  await demo.wait(9_000);
  expect(demo.store.facts.narration?.entriesAfter(Number.POSITIVE_INFINITY)).toEqual([]);
  expect(demo.store.facts.narration?.ending?.type, plan.join()).not.toBe('changed');
});
