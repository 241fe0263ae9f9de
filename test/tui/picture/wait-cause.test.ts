/** The first two rows say who can vote, and what a request waits for. */
// @module-tag slow
import { headlineOf } from '../../../src/tui/picture/headline.js';
import { lostDiskAdvice } from '../../../src/tui/state/lost-disks.js';
import { describe, expect, test } from 'vitest';
import multiPaxos from '../../../examples/multi-paxos.mjs';
import { nodeId } from '../../../src/paxos/ballot.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { nodesUp } from '../../../src/tui/panes/nodes-up.js';
import { factsOf, feedOf, headerRows, headline, stateAt, steppedTo } from '../scene.js';
import { openDashboard } from '../simulated-dashboard.js';

/** A cluster at rest gets the faults, and then the requests. */
async function runWith(preset: string, faults: readonly string[], requests: readonly string[] = []) {
  const run = await openDashboard(preset);
  const seconds = async (count: number): Promise<void> => {
    for (let tick = 0; tick < 4 * count; tick++) await run.pass(250);
  };
  await seconds(25);
  for (const fault of faults) await run.type(':', ...fault, 'enter');
  for (const request of requests) await run.type('p', ...request, 'enter');
  await seconds(0.25);
  return { ...run, seconds, row: (width = 200) => headline(run.store.facts, width) };
}

const slowFollowers = ['slow-disk r1 2s', 'slow-disk r2 2s'];

describe('the cause follows the request', () => {
  test.each([
    ['replicas', ['kill r0'], 0, 'no leader: r0 is down'],
    ['replicas', ['pause r0'], 0, 'awaits the leader r0; r0 is paused'],
    ['replicas', slowFollowers, 2, '1 of 2 votes; r1 and r2 are syncing slow disks'],
    ['replicas', ['kill r2', 'slow-disk r1 2s'], 2, '1 of 2 votes; r1 is syncing a slow disk; r2 is down'],
    ['replicas', ['wipe r2', 'slow-disk r1 2s'], 2, '1 of 2 votes; r1 is syncing a slow disk; r2 has lost its disk'],
    [
      'replicas',
      ['loss 100% of accepted', 'loss 5% of promise'],
      2,
      'chosen · r0 has yet to get the votes; loss 100 % of accepted messages on all links',
    ],
    [
      'replicas',
      ['delay 2s all -> clients'],
      2,
      'decided, but no answer yet; delay of 2000 ms (slowed down to 40 s) to clients',
    ],
    ['multicast', ['kill learners'], 3, 'decided, but no learner has it; l1 and l2 are down'],
  ])('in %s after %j', async (preset, faults, wait, cause) => {
    const run = await runWith(preset, faults, ['put B é']);
    await run.seconds(wait);
    expect(
      /^WAITING put B é {2}for \d+ s · (.*?)(?: · (?:r2 lost its disk|last decided|learned).*)?$/.exec(run.row())?.[1],
    ).toBe(cause);
  });

  test('several requests wait for the first open slot', async () => {
    const run = await runWith('replicas', slowFollowers, ['put B 1', 'put C 2']);
    await run.seconds(2);
    expect(run.row(79)).toMatch(/^WAITING 2 requests .*slot 4: 1 of 2 votes; r1 and r2 are syncing slow disks/);
  });

  test('a single decree names the disks too', async () => {
    const run = await runWith('run3', ['slow-disk a1 2s', 'slow-disk a2 2s'], ['tea']);
    await run.seconds(3);
    expect(run.row(79)).toMatch(/^OPEN {2}a1 and a2 are syncing slow disks/);
  });

  test("of a user's protocol, only the faults are known", () => {
    const { records } = runProtocol(
      { protocol: multiPaxos as unknown as UserProtocol, name: 'a.mjs', seed: 1, watchdog },
      noFaults,
    );
    const end = records.findLastIndex(
      (each) => each.kind === 'step' && each.effects.some(({ type }) => type === 'invoke'),
    );
    const facts = factsOf(feedOf(records.slice(0, end + 1)), { elapsedMs: 60_000 });
    expect(headline(facts)).toMatch(/^WAITING .* · no answer yet; no fault is in its way · last decided: /);
    for (const id of [0, 1]) Object.assign(facts.cluster.nodes.get(nodeId(id)) ?? {}, { processState: 'killed' });
    expect(headline(facts)).toMatch(/^WAITING [^·]* · n0 and n1 are down · last decided: [^·]*$/);
    expect(nodesUp(facts.cluster).text).toBe('1 of 3 nodes up');
  });
});

async function causesUntilAnswered(faults: readonly string[]): Promise<string> {
  const run = await runWith('replicas', faults, ['put B 1']);
  const causes = new Set<string | undefined>();
  for (let tick = 0; tick < 1_000 && run.row().startsWith('WAITING'); tick++) {
    causes.add(run.row().split(' · ')[1]);
    await run.pass(50);
  }
  expect(run.row()).toMatch(/^DECIDED put B 1/);
  return [...causes].join('\n');
}

test('the log says how long a slow sync takes at this pace', async () => {
  const { records } = await runWith('replicas', ['slow-disk r1 2s']);
  expect(JSON.stringify(feedOf(records).eventLog.lines)).toContain('2000 ms longer (slowed down to 40 s)');
});

test('a fault that the quorum can do without is never the cause', async () => {
  const causes = await causesUntilAnswered(['kill r2', 'loss 50% r2', 'duplicate 1%']);
  expect(causes).toMatch(/^awaits the leader r0\n.*1 of 2 votes\n.*decided, but no answer yet$/s);
  expect(causes).not.toMatch(/r2|%/);
});

test('the cause follows an election', async () => {
  expect(await causesUntilAnswered(['kill r0'])).toMatch(
    /no leader: r0 is down; (r[12]) has 1 of 2 promises\n.*awaits the leader \1.*1 of 2 votes\n/s,
  );
});

test('the last decision yields first, and the cause last, also in a pause', async () => {
  const run = await runWith('replicas', ['kill r0'], ['put B 1']);
  expect([100, 79, 60, 42].map((width) => run.row(width).replace(/\d+ s/, 'N s'))).toEqual([
    'WAITING put B 1  for N s · no leader: r0 is down · last decided: delete A in slot 3',
    'WAITING put B 1  for N s · no leader: r0 is down · last decided: delete A',
    'WAITING put B 1  for N s · no leader: r0 is down',
    'WAITING put B 1  no leader: r0 is down',
  ]);
  expect(headline(steppedTo(run.store.facts), 100)).toMatch(/no leader: r0 is down · c3 /);
});

test.each([
  ['run3', ['kill a1', 'kill a2'], '1 of 3 acceptors up · '],
  ['run3', ['kill p0', 'kill l4'], '3 of 3 acceptors up · p0 and l4 down · '],
  ['run2', ['kill learners'], '3 of 3 acceptors up · 5 others down · '],
  ['replicas', ['kill r0'], '2 of 3 replicas up · '],
])('the first row of %s counts those who vote after %j', async (preset, faults, text) => {
  const { store } = await runWith(preset, faults);
  expect(headerRows(stateAt(120, 24), store.facts, 2)[0]).toMatch(new RegExp(`${text}\\d+x`));
  expect(headerRows(stateAt(80, 24), store.facts, 2)[0]).toContain(text.split(' · ')[0]);
});

describe('BLOCKED needs a repair', () => {
  test.each([
    ['replicas', 'partition r0 c3 | r1 r2 c4', /^WAITING .* awaits an election: the leader r0 is cut off/],
    ['replicas', 'hold r0', /^WAITING /],
    ['replicas', 'hold r2', /^WAITING /],
    ['multicast', 'hold a3', /^WAITING /],
    ['run3', 'hold a3', /^OPEN /],
  ])('%s gets around "%s"', async (preset, fault, first) => {
    const run = await runWith(preset, [fault], ['put B 1']);
    expect(run.row()).toMatch(first);
    for (let tick = 0; tick < 400 && run.store.facts.cluster.requests.waiting > 0; tick++) {
      expect(run.row()).not.toMatch(/^BLOCKED/);
      await run.seconds(0.25);
    }
    expect(run.row()).toMatch(/^DECIDED put B 1|^LEARNED 201/);
  });

  test.each(['replicas', 'multicast', 'run3'])('%s cannot get around held accepts', async (preset) => {
    const run = await runWith(preset, ['hold accept'], ['put B 1']);
    await run.seconds(4);
    expect(run.row()).toMatch(/^BLOCKED put B 1 .* held back/);
  });
});

test.each([
  ['multicast', 'cut l2', /^LEARNED 201 of 201 .* l2 is left behind/, 'open'],
  ['multicast', 'pause l2', /^LEARNED 201 of 201 .* l2 is paused and behind/, 'open'],
  ['multicast', 'delay 2s l2', /^LEARNED 201 of 201 .* l2 is left behind/, 'open'],
  ['replicas', 'cut r2', /^DECIDED .* r2 is cut off/, 'decided'],
  ['replicas', 'hold r2', /^DECIDED .* r2 is left behind/, 'decided'],
  ['run3', 'hold l4', /^DECIDED .* l4 is left behind/, 'decided'],
  ['run3', 'cut l4', /^DECIDED .* l4 is cut off(?!.*l4)/, 'decided'],
])('%s names who lacks the decision after "%s", in 80 columns', async (preset, fault, row, kind) => {
  const run = await runWith(preset, [fault], ['put B 1']);
  await run.seconds(4);
  expect(run.row(79)).toMatch(row);
  expect(headlineOf(run.store.facts).state.kind).toBe(kind);
});

test.each([
  ['delay 2s', /^OPEN {2}delay of 2000 ms \(slowed down to 40 s\) on all links/],
  ['loss 80%', /^OPEN {2}loss 80 % on all links/],
  ['delay 2s a1', /^OPEN {2}(?!delay)/],
])('a single decree names "%s" only if it is in the way', async (fault, row) => {
  expect((await runWith('run3', [fault], ['tea'])).row(79)).toMatch(row);
});

test('a fault that the requests can do without is not denied', async () => {
  const run = await openDashboard('multicast');
  await run.type(':', ...'kill p1', 'enter');
  const rows = new Set<string>();
  for (let tick = 0; tick < 150; tick++) {
    await run.pass(100);
    rows.add(headline(run.store.facts, 200));
  }
  expect([...rows].join('\n')).toContain('p1 is down, but the others suffice');
  expect([...rows].join('\n')).not.toContain('no fault');
});

test('a value that is typed during the startup is not followed by a start of Paxos', async () => {
  const run = await openDashboard('run3');
  await run.type(':', ...'kill a1', 'enter', 'p', '9', 'enter');
  for (let tick = 0; tick < 120; tick++) await run.pass(250);
  const log = JSON.stringify(feedOf(run.records).eventLog.lines);
  expect(log).toContain('ends the startup election');
  expect(log).not.toContain('nodes to start Paxos');
});

test.each([
  ['run3', 'Type a value, such as 99."'],
  ['run2', 'To send it to proposer p2'],
])('an empty proposal in %s offers only proposers that exist', async (preset, hint) => {
  const run = await openDashboard(preset);
  await run.type('p', 'enter');
  expect(JSON.stringify(run.store.state)).toContain(hint);
});

describe('the advice after a lost disk', () => {
  test.each([
    ['run3', ['wipe a1', 'wipe a2'], 'H cannot bring back the disks of a1 and a2. Press S to start the run again.'],
    ['run3', ['wipe p0'], 'H cannot bring back the disk of p0. Press S to start the run again.'],
    ['run3', ['wipe a1'], 'H cannot bring back the disk of a1. The others suffice; S starts again.'],
    ['run3', ['wipe l4'], null],
    ['multicast', ['wipe a1'], 'H cannot bring back the disk of a1. The others suffice; S starts again.'],
    ['replicas', ['wipe r1', 'wipe r2'], 'H cannot bring back the disks of r1 and r2. Press S to start the run again.'],
  ])('in %s after %j', async (preset, faults, advice) => {
    const { facts } = (await runWith(preset, faults)).store;
    expect(lostDiskAdvice(facts)).toBe(advice);
    // An attached dashboard cannot start the run again.
    expect(lostDiskAdvice({ ...facts, kind: 'live', ownsProcesses: false }) ?? '').not.toContain(' S ');
  });
});

test('no learner is left behind because a later slot is decided first', async () => {
  const { records, pass } = await openDashboard('multicast');
  await pass(15_000);
  const feed = feedOf([]);
  for (const record of records) {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    expect(headline(factsOf(feed), 200)).not.toContain('left behind');
  }
  expect(feed.cluster.requests.answered).toBe(200);
});
