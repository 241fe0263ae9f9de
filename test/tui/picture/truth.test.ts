/**
 * The picture is true. At random moments of seeded runs, its cards are compared with the node table, its decisions and
 * votes with the checker's certificates, and its messages and meters with the list of messages.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { decreeNumber, type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { RecordFeed } from '../../../src/timeline/feed.js';
import { whyDecided } from '../../../src/timeline/why-decided.js';
import { networkOf, type ShownMessage } from '../../../src/tui/picture/network.js';
import type { Card, CardRow, Picture } from '../../../src/tui/picture/model.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { protocolScreenOf } from '../../../src/protocols/screens.js';
import { commandsOf, noOp } from '../../../src/paxos/encoding/command.js';
import { decidedBatchAt } from '../../../src/views/trace/slots.js';
import { nodesOf, type RunFacts } from '../../../src/tui/state/facts.js';
import { Activity } from '../../../src/views/trace/activity.js';
import { createClusterView } from '../../../src/views/cluster/cluster-view.js';
import { ballotText } from '../../../src/views/cluster/node-cells.js';
import { isAlive, type NodeView } from '../../../src/views/trace/node-view.js';
import { messageKeyText } from '../../../src/views/trace/step.js';
import { shortOperation, wholeBatchWords } from '../../../src/views/words/log-words.js';
import { isRoutineMessage, messageName } from '../../../src/views/words/message-words.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { feedOf } from '../scene.js';
import { momentOf, recordsOf, shippedScenarios } from './runs.js';
import { decreeCells } from '../../../src/protocols/decrees/view/cells.js';
import { storedAsText } from '../../../src/paxos/encoding/value-bytes.js';

type Drawn = ReturnType<typeof momentOf> & {
  readonly feed: RecordFeed;
  readonly event: number;
  readonly picture: Picture;
  readonly hasForgeries?: boolean;
  readonly shown: readonly ShownMessage[];
};

function drawnAt(feed: RecordFeed, event: number): Drawn {
  const moment = momentOf(feed, event);
  const picture = pictureOf(moment.facts);
  return { ...moment, feed, event, picture, shown: networkOf(moment.facts).messages };
}

const cardsOf = ({ groups }: Picture): readonly Card[] => groups.flatMap(({ cards }) => cards);

/** The text of a card's row; empty if the row is missing or shows a dash. */
function rowText(card: Card, label: string): string {
  const row = card.rows.find((each) => each.label === label);
  return row?.type === 'text'
    ? row.spans
        .map(({ text }) => text)
        .join('')
        .replace(/^–$/, '')
    : '';
}

/** Counts how often each check had something to compare, so that none passes for lack of cases. */
type Check = (kind: string, holds: boolean, about: unknown) => void;

function compareWithTable({ facts, picture }: Drawn, check: Check): void {
  const cards = cardsOf(picture);
  check('cards', cards.length === facts.cluster.nodes.size, cards.length);
  for (const node of nodesOf(facts)) {
    const card = cards.find((each) => each.node === node.node) ?? expect.fail(`${node.label} has no card`);
    const title = picture.groups.find((group) => group.cards.includes(card))?.title;
    check(
      'role',
      title === (node.roles.length > 1 ? 'NODES' : `${node.roles[0]?.toUpperCase()}S`) && card.name === node.label,
      card,
    );
    check('presence', (card.presence === 'dead') === (!isAlive(node) && node.processState !== 'later'), card);
    if (node.roles.includes('acceptor') || node.roles.includes('replica'))
      check('promised', rowText(card, 'promised') === decreeCells.promised[1](node, facts), card);
    if (facts.cluster.protocol !== 'decrees') {
      compareWithRow(node, card, facts, check);
      continue;
    }
    const [ballot, value] = decreeCells.accepted[1](node, facts).split(' = ');
    if (value !== undefined) check('voted', rowText(card, 'voted') === `${value} in ${ballot}`, card);
    const decided = decreeCells.decided[1](node);
    check('decided', rowText(card, 'decided') === decided, card);
    if (decided !== '') check('brief', card.brief.text === decided, card);
  }
}

/** The role, state and decided slots of a node of a log or a broadcast. */
function compareWithRow(node: NodeView, card: Card, facts: RunFacts, check: Check): void {
  const columns = protocolScreenOf(facts).columns(160);
  const cell = (title: string): string => columns.find((each) => each.title === title)?.text(node, facts, 40) ?? '';
  const [role, state, decided] = [cell('role'), cell('state'), cell('decided')];
  const about = { card, role, state, decided };
  const standing = card.standing?.text.toLowerCase();
  if (card.presence === 'dead') {
    check(
      'dead',
      state === card.trouble?.text && [node.roles[0], 'joining', 'removed', 'non-voter'].includes(role),
      about,
    );
  } else if (card.isStandingRole === true && isAlive(node)) {
    // A follower's card has its state in place of its role. The table has one cell for both rows of the card: it
    // prefers a countdown to "catching up", and the awaited nodes to "cut off".
    const awaited = rowText(card, 'awaits');
    const cutOffState = awaited === '' ? 'cut off' : `waits for ${awaited}`;
    const isState = standing === 'catching up' || (standing === 'cut off' && state === cutOffState);
    check(role, standing === role || (isState && ['follower', 'standby'].includes(role)), about);
    check('leader', (role === 'leader') === node.isLeader || ['joining', 'removed', 'non-voter'].includes(role), about);
  }
  if (!card.rows.some(({ label }) => label === 'decided')) return;
  // Beside the log stands `card.decided`.
  const known = card.decided?.text ?? '';
  const slot = Number(/\d+$/.exec(card.decided?.decides ?? known)?.[0] ?? -1);
  const batch = decidedBatchAt(facts.slots, slot);
  const last = commandsOf(batch ?? '')?.at(-1)?.operation;
  const values = [last ?? 'no-op', `${commandsOf(batch ?? '')?.length} commands`].map((each) => shortOperation(each));
  const texts = values.flatMap((value) => [`slot ${slot}: ${value}`, `${slot}: ${value}`]);
  const words = last === undefined && batch !== noOp ? [`slot ${slot}`] : texts;
  const isRight = slot < 0 ? decided === '' : words.includes(decided);
  check(`${node.roles[0]} decided`, isRight && [known, `slot ${slot}`].includes(rowText(card, 'decided')), about);
}

function compareWithChecker({ facts, picture, feed, event, hasForgeries }: Drawn, check: Check): void {
  const chosenIn = (decree: number): readonly string[] =>
    whyDecided(feed.timeline, event, decreeNumber(decree)).certificates.map(({ proposal }) => proposal.value);
  // Once a rule is broken, a node may decide what was never chosen. With `believes-any-run` it decides what another
  // run has chosen, and a forged proposal has no certificate either.
  const isBroken = facts.cluster.preset?.quirks?.includes('believes-any-run') || picture.brokenRule !== undefined;
  const isExcused = isBroken || hasForgeries === true;
  const executesInOrder = facts.cluster.preset?.quirks?.includes('applies-over-holes') !== true;
  const { log } = picture;
  if (log === null) {
    const chosen = chosenIn(facts.cluster.decree);
    for (const card of cardsOf(picture))
      if (rowText(card, 'decided') !== '')
        check('certificate', isExcused || chosen.includes(rowText(card, 'decided')), card);
    return;
  }
  for (let position = Math.max(0, log.end - 3); position < log.end; position++) {
    const cells = log.nodes.map((node) => ({ node, cell: log.cellAt(node, position), position }));
    if (facts.cluster.protocol === 'broadcast') compareLines(cells, feed.timeline.recordsUntil(event), check);
    else {
      const chosen = chosenIn(position).map((value) => wholeBatchWords(value, storedAsText));
      for (const { node, cell } of cells) {
        const lastApplied = facts.cluster.nodes.get(node)?.replica?.lastAppliedSlot ?? -1;
        const isExecuted = position === lastApplied || (position < lastApplied && executesInOrder);
        if (isExecuted) check('executed', cell.state === 'decided' || cell.state === 'snapshot', cell);
        if (cell.state === 'decided') check('certificate', isExcused || chosen.includes(cell.text), cell);
        if (cell.state !== 'voted') continue;
        const vote = facts.slots
          .slotAt(position)
          ?.proposals.findLast(({ voters }) => voters.some((each) => each.node === node));
        check(
          'voted',
          cell.ballot === ballotText(vote?.ballot ?? null, facts) &&
            cell.text === wholeBatchWords(vote?.value ?? '', storedAsText),
          cell,
        );
      }
    }
  }
}

type PlacedCell = { node: NodeId; cell: ReturnType<NonNullable<Picture['log']>['cellAt']>; position: number };

/** A learner's cells are the lines that it has printed since its start. */
function compareLines(cells: readonly PlacedCell[], records: Iterable<TraceRecord>, check: Check): void {
  const printed = new Map<NodeId, readonly string[]>();
  for (const record of records) {
    if (record.kind !== 'step') continue;
    if (record.input.type === 'boot') printed.delete(record.node);
    for (const effect of record.effects)
      if (effect.type === 'chat-log') printed.set(record.node, [...(printed.get(record.node) ?? []), ...effect.lines]);
  }
  for (const { node, cell, position } of cells)
    check('line', (cell.state === 'decided' ? cell.text : undefined) === printed.get(node)?.[position], cell);
}

function compareWithMessages({ facts, picture, shown, messages, hasForgeries }: Drawn, check: Check): void {
  const byKey = new Map(messages.map((each) => [messageKeyText(each.key), each]));
  for (const flight of shown) {
    const listed = byKey.get(flight.key);
    check('ends', flight.from === listed?.key.from && flight.to === listed.to, flight);
    const isLost = ['lost', 'refused', 'no receiver'].includes(listed?.state ?? '');
    if (flight.state === 'lost') check('lost', isLost, { flight, listed });
    else if (flight.state === 'held') check('held', (listed?.fate.heldCopies ?? 0) > 0, { flight, listed });
    else check('in flight', !isLost && (listed?.fate.flyingCopies ?? 0) > 0, { flight, listed });
  }
  for (const listed of messages) {
    if (listed.state !== 'in flight' || isRoutineMessage(listed.message) || facts.elapsedMs - listed.sentAtMs > 400)
      continue;
    if (listed.message.type === 'token' && facts.cluster.leader !== null) continue;
    const text = messageKeyText(listed.key);
    check('drawn once', shown.filter(({ key }) => key === text).length === 1, listed);
  }
  // The list has no entry for a message that a scenario has forged.
  for (const card of hasForgeries ? [] : cardsOf(picture)) {
    for (const row of card.rows) {
      if (row.type !== 'meter' || !row.answers.includes(true)) continue;
      const name = row.label === 'votes' ? 'accepted' : 'promise';
      const senders = messages.filter(
        ({ to, message, endedAtMs, state }) =>
          to === card.node && messageName(message.type) === name && endedAtMs !== null && state !== 'lost',
      );
      // A broadcast may have started without one of its acceptors, which is then no member.
      const voters = picture.quorums?.voters ?? [];
      const isHeard = (node: NodeId): boolean => node === card.node || senders.some(({ key }) => key.from === node);
      check(
        'meter',
        row.answers.every((isCounted, index) => !isCounted || voters.slice(index, index + 1).some(isHeard)),
        card,
      );
    }
  }
}

function untruths(drawn: Drawn, compared = new Set<string>()): readonly unknown[] {
  const found: { kind: string; event: number; about: unknown }[] = [];
  const check: Check = (kind, holds, about) => {
    compared.add(kind);
    if (!holds) found.push({ kind, event: drawn.event, about });
  };
  for (const compare of [compareWithTable, compareWithChecker, compareWithMessages]) compare(drawn, check);
  return found;
}

test.each([
  ['run2', ['voted', 'brief', 'certificate']],
  ['run3', ['voted', 'brief', 'certificate']],
  ['replicas', ['voted', 'executed', 'certificate', 'leader']],
  ['multicast', ['line', 'leader']],
])('the picture of %s agrees with table, checker and messages at random moments', async (preset, kinds) => {
  const compared = new Set<string>();
  for (const seed of testSeeds(2)) {
    const feed = feedOf(await recordsOf(preset, { seed, untilMs: 30_000, requests: 'random' }));
    const random = seededRandom(seed);
    for (let count = 0; count < 20; count++)
      expect(untruths(drawnAt(feed, random.between(1, feed.timeline.total)), compared), `seed ${seed}`).toEqual([]);
  }
  if (!isFuzzing)
    expect([...compared]).toEqual(expect.arrayContaining([...kinds, 'in flight', 'lost', 'drawn once', 'meter']));
});

test.each([
  ['replicas', ['r0', 'r1'], ['follower', 'candidate', 'leader', 'dead', 'replica decided']],
  ['multicast', ['p2', 'a2'], ['standby', 'candidate', 'leader', 'dead', 'proposer decided', 'acceptor decided']],
])(
  'the picture of %s agrees with the table while its leader and another node die and return',
  async (preset, victims, kinds) => {
    const { nodes } = feedOf(await recordsOf(preset, { untilMs: 1 })).cluster;
    const requests = victims.flatMap((victim, index) => {
      const { node } = [...nodes.values()].find((each) => each.label === victim) ?? expect.fail('no node');
      const atMs = 12_000 + 20_000 * index;
      return [
        [atMs, { type: 'kill', node }],
        [atMs + 16_000, { type: 'restart', node, wipe: false }],
      ] as const;
    });
    const feed = feedOf(await recordsOf(preset, { untilMs: 52_000, requests }));
    const compared = new Set<string>();
    const check: Check = (kind, holds, about) => {
      compared.add(kind);
      if (!holds) expect.fail(`${kind}: ${JSON.stringify(about)}`);
    };
    for (let atMs = 11_001; atMs < 52_000; atMs += 500)
      compareWithTable(drawnAt(feed, feed.timeline.eventAtTime(atMs)), check);
    expect([...compared]).toEqual(expect.arrayContaining(kinds));
  },
);

test('the picture of a shipped scenario agrees with table, checker and messages after each command', () => {
  const compared = new Set<string>();
  for (const { file, feed, events, hasForgeries } of shippedScenarios())
    for (const event of events)
      expect.soft(untruths({ ...drawnAt(feed, event), hasForgeries }, compared), file).toEqual([]);
  expect([...compared]).toEqual(expect.arrayContaining(['voted', 'certificate', 'line', 'in flight', 'drawn once']));
});

test.each([
  ['stays held', []],
  ['is held until the next restart', [[2_500, { type: 'restart', node: nodeId(1), wipe: false }]]],
] as const)('a message that outlasts a restart and %s is not drawn as lost on its way', async (_, later) => {
  const requests = [
    [1_000, { type: 'faults', rules: [{ ...noFault, to: nodeId(1), types: ['prepare'], isHeld: true }], groups: [] }],
    [1_500, { type: 'restart', node: nodeId(1), wipe: false }],
    ...later,
  ] as const;
  const feed = feedOf(await recordsOf('run3', { untilMs: 3_000, requests }));
  const toA1At = (atMs: number) =>
    drawnAt(feed, feed.timeline.eventAtTime(atMs)).shown.find(
      ({ to, message }) => to === 1 && message.type === 'prepare',
    );
  expect(toA1At(1_501)?.state).toBe('flying');
  expect(toA1At(2_000)).toMatchObject({ key: toA1At(1_501)?.key, state: 'held' });
});

describe('the comparison rejects', async () => {
  const feed = feedOf(await recordsOf('run3', { untilMs: 3_200 }));
  const drawn = drawnAt(feed, feed.timeline.total);
  const withRow = (row: CardRow): Picture => ({
    ...drawn.picture,
    groups: drawn.picture.groups.map((group) => ({
      ...group,
      cards: group.cards.map((card) => ({ ...card, rows: [row, ...card.rows] })),
    })),
  });
  const earlier = drawnAt(feed, feed.timeline.eventAtTime(1_500));
  test.each<[string, Partial<Drawn>]>([
    ['certificate', { picture: withRow({ type: 'text', label: 'decided', spans: [{ text: '9', look: 'good' }] }) }],
    ['meter', { picture: withRow({ type: 'meter', label: 'votes', answers: [true], needed: 2, look: 'voted' }) }],
    ['in flight', { shown: earlier.shown }],
    ['drawn once', { shown: [] }],
  ])('a picture that is wrong about "%s"', (kind, change) => {
    expect(untruths(drawn)).toEqual([]);
    expect(untruths({ ...drawn, ...change })).toContainEqual(expect.objectContaining({ kind }));
  });
});

test('the same messages are on their way if receivers report before senders', async () => {
  const loss = { type: 'loss', node: null, lossRatio: 0.2 } as const;
  const records = await recordsOf('run2', { untilMs: 4_000, requests: [[1_000, loss]] });
  const flightsOf = (ordered: readonly TraceRecord[]) => {
    const cluster = createClusterView(new Activity());
    for (const record of ordered) cluster.fold(record);
    return new Set(cluster.activity?.flights());
  };
  const byNode = [...records].sort((one, other) => (other.node ?? 1_000) - (one.node ?? 1_000));
  expect(flightsOf(records).size).toBeGreaterThan(0);
  expect(flightsOf(byNode)).toEqual(flightsOf(records));
});
