/** Room goes by rank: the painted cards are compared with what the trace says about their nodes. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { compareBallots, type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { currentLayout } from '../../../src/tui/panes/layout.js';
import { nodesOf, type RunFacts } from '../../../src/tui/state/facts.js';
import { asciiRow } from '../../../src/tui/terminal/screen.js';
import { ballotText } from '../../../src/views/cluster/node-cells.js';
import type { NodeView } from '../../../src/views/trace/node-view.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { factsOf, feedOf, stateAt } from '../scene.js';
import { type Painted, paintedOf, textOf } from './painted.js';
import { momentOf, recordsOf } from './runs.js';

/** What 80x24, 120x36 and 160x48 leave to the picture. */
const sizes = [
  [78, 14],
  [118, 24],
  [158, 34],
] as const;

function cardText({ rows, arrangement }: Painted, node: NodeId): string {
  const { x, y, width, height } = arrangement.cards.get(node) ?? expect.fail(`node ${node} has no card`);
  return rows
    .slice(y, y + height)
    .map((row) => row.slice(x, x + width))
    .join('\n');
}

/** The value that a tick in a cell stands for. */
function titleValue(painted: Painted, node: NodeId): string {
  const { form, wire } = painted.arrangement.cards.get(node) ?? expect.fail(`node ${node} has no card`);
  if (form !== 'cell' || !cardText(painted, node).includes('✓')) return '';
  const title = wire.column === 'left' ? /CLIENTS[a-z ]* ✓( \S+(?: \S+)*)/ : /LEARNERS[a-z ]* ✓( .*)/;
  return title.exec(textOf(painted))?.[1] ?? '';
}

type Fact = readonly [name: string, pattern: string];

const literal = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/** A value of more than three characters may be cut. */
const valuePattern = (value: string): string => (value.length > 3 ? `(?:${literal(value)}|.*[…#].*)` : literal(value));

/** What a proposer was first asked for since its start, and what it has asked the acceptors for in its ballot. */
function proposerValues({ node, ballot }: NodeView, decree: number, records: readonly TraceRecord[]) {
  let [asked, sent]: (string | undefined)[] = [];
  for (const record of records) {
    if (record.kind !== 'step' || record.node !== node) continue;
    const { input, effects } = record;
    if (input.type === 'boot') asked = undefined;
    const isHeard = input.type === 'message' && effects.every(({ type }) => type !== 'ignored');
    if (isHeard && input.message.type === 'request' && input.message.decree === decree) asked ??= input.message.value;
    for (const effect of effects) {
      if (effect.type !== 'send' || effect.message.type !== 'accept' || effect.message.decree !== decree) continue;
      const { proposal } = effect.message;
      if (ballot !== null && compareBallots(proposal.ballot, ballot) === 0) sent = proposal.value;
    }
  }
  return { asked, sent };
}

/** The facts of ranks 1 and 2 about a node. */
function* factsAbout(node: NodeView, facts: RunFacts, records: readonly TraceRecord[]): Iterable<Fact> {
  const { roles, processState, ballot, promisedBallot, acceptedProposal: vote, decidedProposal } = node;
  const isUp = processState === 'up';
  if (processState === 'killed') yield ['dead', 'killed|dead'];
  // A replica with a ballot of its own shows that, and promises it to itself.
  const hasOwnBallot = node.replica?.state === 'scouting' || node.replica?.state === 'leading';
  if (promisedBallot !== null && !hasOwnBallot && (roles.includes('acceptor') || roles.includes('replica')))
    yield ['promise', literal(ballotText(promisedBallot, facts))];
  if (facts.cluster.protocol !== 'decrees') {
    if (isUp && node.isLeader) yield ['leader', 'LEADER'];
    if (isUp && hasOwnBallot) yield ['ballot', literal(ballotText(ballot, facts))];
    return;
  }
  if (isUp && decidedProposal !== null) yield ['decided', valuePattern(decidedProposal.value)];
  if (vote !== null) yield ['vote', valuePattern(vote.value)];
  if (vote !== null) yield ['ballot of the vote', literal(ballotText(vote.ballot, facts))];
  if (ballot === null) return;
  yield ['ballot', literal(ballotText(ballot, facts))];
  const { asked, sent } = proposerValues(node, facts.cluster.decree, records);
  const value = sent ?? asked;
  if (value !== undefined) yield ['value', valuePattern(value)];
  if (asked !== undefined && sent !== undefined && asked !== sent)
    yield ['adoption', `${valuePattern(asked)} → ${valuePattern(sent)}`];
}

/** The limit in docs/dashboard.md: what a proposer may lack if a partition makes it share its row with another. */
function excusedFacts({ arrangement: { cards } }: Painted, facts: RunFacts, { node }: NodeView): readonly string[] {
  const inRow = nodesOf(facts).filter(
    (each) => each.roles.includes('proposer') && cards.get(each.node)?.y === cards.get(node)?.y,
  );
  const sharesRow = inRow.length > 1 && inRow.some((each) => each.node === node);
  const isPartitioned = (facts.cluster.faultSettings?.groups.length ?? 0) > 0;
  return sharesRow && isPartitioned ? ['ballot', 'value', 'adoption', 'decided'] : [];
}

/** The other limit there: on a card of one line, a fault and a whole decision may leave no room for the promise. */
function isPromiseCrowdedOut(painted: Painted, facts: RunFacts, { node, promisedBallot }: NodeView): boolean {
  const text = cardText(painted, node);
  const card = pictureOf(facts)
    .groups.flatMap(({ cards }) => cards)
    .find((each) => each.node === node);
  const isFull = `${text.trimEnd()} ${ballotText(promisedBallot, facts)}`.length > text.length;
  return card?.trouble != null && !text.includes('\n') && text.includes('✓') && isFull;
}

/** From 80x24 on no other card lacks such a fact, whatever else is shown. `seen` collects the kinds looked for. */
function lacks(painted: Painted, facts: RunFacts, records: readonly TraceRecord[], seen = new Set<string>()): string[] {
  return nodesOf(facts).flatMap((node) => {
    const text = cardText(painted, node.node).replace(node.label, '') + titleValue(painted, node.node);
    const excused = excusedFacts(painted, facts, node);
    return [...factsAbout(node, facts, records)].flatMap(([name, pattern]) => {
      if (excused.includes(name) || (name === 'promise' && isPromiseCrowdedOut(painted, facts, node))) return [];
      seen.add(name);
      return new RegExp(pattern).test(text) ? [] : [`${node.label} lacks its ${name}`];
    });
  });
}

const ofDecrees = ['dead', 'promise', 'vote', 'ballot', 'value', 'decided'];

test.each([
  ['run', ofDecrees],
  ['run2', [...ofDecrees, 'adoption']],
  ['run3', ofDecrees],
  ['multicast', ['dead', 'promise', 'leader', 'ballot']],
  ['replicas', ['dead', 'promise', 'leader', 'ballot']],
])('no card of %s lacks a fact of rank 1 or 2, live or in the past', async (preset, kinds) => {
  const seen = new Set<string>();
  for (const seed of testSeeds(4)) {
    const records = await recordsOf(preset, { seed, untilMs: 24_000, requests: 'random' });
    const feed = feedOf(records);
    const random = seededRandom(seed);
    const past = Array.from({ length: 8 }, () => random.between(1, records.length));
    const moments = past.map((event) => [momentOf(feed, event).facts, records.slice(0, event)] as const);
    for (const [facts, until] of [...moments, [factsOf(feed), records] as const])
      for (const [width, height] of sizes) {
        const painted = paintedOf(facts, width, height) ?? expect.fail(`seed ${seed} does not fit`);
        expect.soft(lacks(painted, facts, until, seen), `seed ${seed}\n${textOf(painted)}\n`).toEqual([]);
      }
  }
  if (!isFuzzing) expect([...seen]).toEqual(expect.arrayContaining(kinds));
});

test('no card moves while a run goes on', async () => {
  const feed = feedOf(
    await recordsOf('run2', { untilMs: 6_000, requests: [[2_500, { type: 'kill', node: nodeId(2) }]] }),
  );
  const { total } = feed.timeline;
  const moments = [0.1, 0.3, 0.5, 0.7, 1].map((share) => momentOf(feed, Math.floor(share * total)).facts);
  for (const [width, height] of sizes) {
    const [first, ...later] = moments.map((facts) => paintedOf(facts, width, height)?.arrangement.cards);
    for (const places of later) expect(places).toEqual(first);
  }
});

/** p0 gets a vote for its value and dies. Then p1 is asked for another, and its accepts are on their way. */
async function adoptionOf(first: string, second: string) {
  const [p0, p1] = [nodeId(0), nodeId(1)];
  const hold = (from: NodeId, type: 'accept' | 'accepted') => ({ ...noFault, from, types: [type], isHeld: true });
  const rules = [hold(p1, 'accept'), ...[3, 4, 5].map((id) => hold(nodeId(id), 'accepted'))];
  const records = await recordsOf('run2', {
    untilMs: 13_000,
    overrides: [`clients=[${Array(8).fill('{ value: null }')}]`],
    requests: [
      [3_000, { type: 'faults', rules, groups: [] }],
      [3_000, { type: 'propose', value: first, proposer: p0, client: nodeId(11) }],
      [6_000, { type: 'kill', node: p0 }],
      [6_000, { type: 'kill', node: nodeId(11) }],
      [6_000, { type: 'propose', value: second, proposer: p1, client: nodeId(12) }],
    ],
  });
  const adoption = records.findIndex(
    (each) => each.kind === 'step' && each.node === p1 && each.effects.some(({ type }) => type === 'propose'),
  );
  const until = records.slice(0, adoption + 1);
  const facts = factsOf(feedOf(until));
  return { facts, until, painted: paintedOf(facts, 78, 14) ?? expect.fail('it does not fit') };
}

describe('when a promise forces tea on a proposer that wants milk', async () => {
  const { facts, until, painted } = await adoptionOf('tea', 'milk');

  test('its card says so at 80x24', () => {
    expect(cardText(painted, nodeId(1))).toMatch(/^╭ p1 \d\.p1 ─+ phase 2 ╮\n│ milk → tea +○ ○ ○ │/);
  });

  test('its card says so in ASCII', () => {
    expect(asciiRow(cardText(painted, nodeId(1)))).toContain('milk > tea');
  });

  test.each<[string, string | RegExp, string]>([
    ['p1 lacks its adoption', 'milk → tea', 'tea       '],
    ['p0 lacks its ballot', 'p0 1.p0', 'p0 ────'],
    ['p0 lacks its dead', 'killed', '──────'],
    ['a3 lacks its promise', /promised \d\.p1/, '─────────────'],
    ['a3 lacks its vote', 'voted tea', 'voted –  '],
  ])('the comparison rejects that %s', (complaint, shown, instead) => {
    expect(lacks(painted, facts, until)).toEqual([]);
    const rows = textOf(painted).replace(shown, instead).split('\n');
    expect(lacks({ ...painted, rows }, facts, until)).toContain(complaint);
  });

  test('a taller screen never has a smaller card', () => {
    for (const columns of [80, 120, 160]) {
      const areasAt = (rows: number): readonly number[] => {
        const { picture } = currentLayout(stateAt(columns, rows, { nodeView: 'picture' }), facts);
        return nodesOf(facts).map(({ node }) => {
          const { width = 0, height = 0 } = picture?.cards.get(node) ?? {};
          return width * height;
        });
      };
      for (let rows = 24; rows < 70; rows++) {
        const before = areasAt(rows);
        const shrunk = areasAt(rows + 1).filter((area, index) => area < (before[index] ?? 0));
        expect(shrunk, `${columns}x${rows + 1}`).toEqual([]);
      }
    }
  });
});

test('long values leave room for the arrow, and for the ballot of a vote', async () => {
  const text = textOf((await adoptionOf('thé vert à la menthe', '牛乳とコーヒーと砂糖')).painted);
  expect(text).toMatch(/│ 牛乳.*… → thé.*… +│/);
  expect(text).toMatch(/│ voted thé.*… 1\.p0 │/);
});
