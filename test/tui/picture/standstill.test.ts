/** BLOCKED and NO QUORUM: when the second row shows them, and what stays in sight beside them. */
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { allNodes } from '../../../src/paxos/configuration.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import type { Session, SessionRequest } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { headlineOf, headlineSpans } from '../../../src/tui/picture/headline.js';
import { repeatTest } from '../../repeats.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { factsOf, feedOf, headerRows, headline, presetNamed, stateAt } from '../scene.js';
import { openDashboard } from '../simulated-dashboard.js';
import { load, momentOf, recordsOf } from './runs.js';

const presets = ['run', 'run2', 'run3', 'replicas', 'multicast'];
const kill = (node: number) => ({ type: 'kill', node: nodeId(node) }) as const;
const propose = (value: string) => ({ type: 'propose', value, proposer: null, client: null }) as const;
const votersOf = ({ log, acceptors }: ClusterLayout): readonly NodeId[] => log?.members ?? acceptors;

type Plan = Parameters<typeof recordsOf>[1];
const rowAtEnd = async (preset: string, plan: Plan, width = 79): Promise<string> =>
  headline(factsOf(feedOf(await recordsOf(preset, plan))), width);

describe('a log that has lost two of three replicas', () => {
  const kills = [0, 1].map((node) => [60_000, kill(node)] as const);

  test('has no quorum while nothing waits', async () => {
    expect(await rowAtEnd('replicas', { untilMs: 61_000, requests: kills })).toMatch(
      /^NO QUORUM {2}r0 and r1 are down · no leader · last decided: \S.* in slot \d/,
    );
  });

  test('blocks a write, is still safe, and was not blocked before the kills', async () => {
    const requests = [...kills, [61_000, propose('put D 四')] as const];
    const records = await recordsOf('replicas', { untilMs: 62_000, requests });
    const feed = feedOf(records);
    const [first, second] = headerRows(stateAt(80, 24), factsOf(feed), 2);
    expect(first).toMatch(/^ {2}SAFE /);
    expect(second).toMatch(/^ {2}BLOCKED put D 四 {2}no quorum: r0 and r1 are down · no leader/);
    const wordAt = (atMs: number): string =>
      headlineOf(momentOf(feed, records.findLastIndex((each) => each.atMs <= atMs) + 1).facts).state.word;
    expect([59_000, 60_000, 61_500].map(wordAt)).toEqual(['DECIDED', 'NO QUORUM', 'BLOCKED']);
  });

  test('keeps its reason beside a long request', async () => {
    const requests = [...kills, [61_000, propose(`put note ${'grün '.repeat(40)}tea`)] as const];
    expect(await rowAtEnd('replicas', { untilMs: 62_000, requests })).toMatch(
      /^BLOCKED put .*….* {2}no quorum: r0 and r1 are down/,
    );
  });

  repeatTest(['steps', 'decisions'])('counts the requests of a load at the trace level %s', async (level) => {
    const requests = [[59_000, load] as const, ...kills];
    expect(await rowAtEnd('replicas', { untilMs: 65_000, requests, overrides: [`trace=${level}`] })).toMatch(
      /^BLOCKED \d+ requests .*no quorum/,
    );
  });
});

test.each([
  [
    'trace=decisions',
    'partition leader c3 c4 | others; propose put B 1',
    /^BLOCKED 1 request .*the partition separates c3/,
  ],
  ['trace=decisions', 'cut clients; propose put B 1', /^BLOCKED 1 request .*cut links separate c3/],
  ['trace=decisions nodes.joiners=1', 'kill r2 r3; members add r3', /^WAITING 1 request .*r2 and r3 are down ·/],
  ['f=2 quorums=4+2', 'kill r3 r4; propose put B 1', /^DECIDED put B 1(?!.*quorum)/],
  ['f=2 quorums=4+2', 'partition r3 r4 | others; propose put B 1', /^DECIDED put B 1(?!.*quorum)/],
  ['f=2 quorums=4+2', 'kill leader r4', /^NO QUORUM/],
])('with %s, after "%s", the row is %s', { tags: 'slow' }, async (settings, plan, wanted) => {
  const faults = JSON.stringify(plan.split('; ').map((command) => ({ at: '1s', do: command })));
  const overrides = [...settings.split(' '), `faults=${faults}`];
  expect(await rowAtEnd('replicas', { untilMs: 70_000, overrides }, 150)).toMatch(wanted);
});

test('a broadcast names a blocked value as it was typed', async () => {
  const { configuration } = await presetNamed('multicast');
  const kills = configuration.acceptors.slice(1).map((node) => [90_000, kill(node)] as const);
  const requests = [...kills, [91_000, propose('Zürich')] as const];
  expect(await rowAtEnd('multicast', { untilMs: 90_500, requests: kills })).toMatch(
    /^NO QUORUM {2}a2 and a3 are down · learned 200 of 200/,
  );
  expect(await rowAtEnd('multicast', { untilMs: 92_000, requests })).toMatch(/^BLOCKED Zürich {2}no quorum/);
});

test('a broadcast without a proposer is not green', async () => {
  const { configuration } = await presetNamed('multicast');
  const requests = configuration.proposers.map((node) => [90_000, kill(node)] as const);
  const [chip] = headlineSpans(factsOf(feedOf(await recordsOf('multicast', { untilMs: 91_000, requests }))), 79);
  expect(chip).toMatchObject({ text: ' LEARNED 200 of 200 ', look: 'warnChip' });
});

test('a decided decree stays decided without a quorum', async () => {
  const requests = [1, 2].map((node) => [20_000, kill(node)] as const);
  expect(await rowAtEnd('run3', { untilMs: 25_000, requests })).toMatch(/^DECIDED /);
});

test('a dead learner does not make the row deny what the clients know', async () => {
  const requests = [
    [10_000, kill(4)],
    [10_001, { type: 'next-decree' }],
  ] as const;
  expect(await rowAtEnd('run3', { untilMs: 60_000, requests })).toMatch(
    /^DECIDED \d+ {2}not all can learn it: l4 is down · 4 of 5/,
  );
});

repeatTest(presets)('%s does not call its start blocked because messages are lost', async (preset) => {
  const requests = [[0, { type: 'loss', node: null, lossRatio: 0.2 }]] as const;
  const feed = feedOf([]);
  for (const record of await recordsOf(preset, { untilMs: 4_000, requests })) {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    expect(headline(factsOf(feed))).not.toMatch(/^BLOCKED|^NO QUORUM/);
  }
});

/** Whether no majority of the voters runs on one side of the network, by the raw records. */
function isQuorumMissing(records: readonly TraceRecord[], voters: readonly NodeId[]): boolean {
  const out = new Set<NodeId>();
  let sides: readonly (readonly NodeId[])[] = [];
  for (const record of records) {
    if (record.kind === 'faults') sides = record.settings.groups;
    if (record.kind !== 'process') continue;
    if (['exited', 'paused'].includes(record.event.type)) out.add(record.subject);
    if (['spawned', 'resumed'].includes(record.event.type)) out.delete(record.subject);
  }
  const running = voters.filter((node) => !out.has(node));
  const counts = sides.map((side) => running.filter((node) => side.includes(node)).length);
  return 2 * Math.max(...(counts.length === 0 ? [running.length] : counts)) <= voters.length;
}

async function openWithSession(preset: string, seed: number) {
  const sessions: Session[] = [];
  const dashboard = await openDashboard(preset, seed, false, (each) => sessions[sessions.push(each) - 1] ?? each);
  const { configuration } = await presetNamed(preset);
  return { ...dashboard, configuration, ask: (request: SessionRequest) => sessions[0]?.request(request) };
}

describe.each(presets)('through the store, in %s', { tags: 'slow' }, (preset) => {
  const seeds = testSeeds(2);

  test('the badge is amber whenever a quorum has been missing for 1.5 s', async () => {
    let samples = 0;
    for (const seed of seeds) {
      const { store, records, configuration, ask, pass } = await openWithSession(preset, seed);
      const random = seededRandom(seed);
      const [nodes, voters] = [allNodes(configuration), votersOf(configuration)];
      const isDecree = configuration.log === undefined;
      const split = () => {
        const side = nodes.filter(() => random.between(0, 1) === 0);
        return [side, nodes.filter((node) => !side.includes(node))].filter(({ length }) => length > 0);
      };
      const deeds: readonly (() => SessionRequest)[] = [
        () => kill(pick(random, voters)),
        () => kill(pick(random, voters)),
        () => kill(pick(random, nodes)),
        () => ({ type: 'pause', node: pick(random, voters) }),
        () => ({ type: 'restart', node: pick(random, voters), wipe: false }),
        () => ({ type: 'faults', rules: [], groups: split() }),
        () => ({ type: 'faults', rules: [{ ...noFault, lossRatio: pick(random, [0.3, 1]) }], groups: [] }),
        () => (isDecree ? { type: 'next-decree', only: { value: 'tea', proposer: null } } : propose('put a 1')),
      ];
      let missingMs = 0;
      for (let tick = 0; tick < 120; tick++) {
        if (tick > (seed % 40) * 3 && random.between(0, 3) === 0) await ask(pick(random, deeds)());
        await pass(300);
        missingMs = isQuorumMissing(records, voters) ? missingMs + 300 : 0;
        const { cluster } = store.facts;
        if (missingMs <= 1_500 || (isDecree && cluster.chosenProposal !== null)) continue;
        samples++;
        const [chip] = headlineSpans(store.facts, 79);
        expect(chip?.look, `seed ${seed}: ${headline(store.facts)}`).toBe('warnChip');
      }
    }
    if (!isFuzzing) expect(samples).toBeGreaterThan(0);
  });

  test('a run without faults is never blocked', async () => {
    for (const seed of seeds) {
      const { store, configuration, ask, pass } = await openWithSession(preset, seed);
      for (let tick = 1; tick <= 300; tick++) {
        if (tick % 60 === 0) await ask(configuration.log === undefined ? { type: 'next-decree' } : propose('put a 1'));
        await pass(100);
        expect(headline(store.facts), `seed ${seed}`).not.toMatch(/^BLOCKED|^NO QUORUM/);
      }
    }
  });
});

test.each([
  [[], 1, 3, 2],
  [['nodes.acceptors=2', 'broadcast.acceptors-max=5'], 2, 5, 3],
])('a broadcast that starts too few acceptors is blocked: %j', async (overrides, started, total, needed) => {
  const feed = feedOf(await recordsOf('multicast-1-acceptor', { untilMs: 8_000, overrides }));
  const [first, second] = headerRows(stateAt(100, 24), factsOf(feed), 2);
  expect(first).toContain(`${started} of ${total} acceptors up`);
  expect(second).toContain(
    `BLOCKED 160 requests  no quorum: only ${started} of ${total} acceptors started, ${needed} needed`,
  );
});
