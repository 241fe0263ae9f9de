/** The labels on the painted wires: verbs are whole at every size, votes are told, and a load keeps them few. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { decreeNumber, nodeId } from '../../../src/paxos/ballot.js';
import type { Message } from '../../../src/paxos/message.js';
import { decreeLabel } from '../../../src/tui/picture/cards.js';
import { labelText } from '../../../src/tui/picture/label-text.js';
import type { MessageLabel } from '../../../src/tui/picture/model.js';
import type { Route } from '../../../src/tui/picture/routes.js';
import { ValuesInSight } from '../../../src/tui/picture/values.js';
import { nodeLabelIn } from '../../../src/tui/state/facts.js';
import { messageName } from '../../../src/views/words/message-words.js';
import { isFuzzing, isLong, testSeeds } from '../../seeds.js';
import { feedOf } from '../scene.js';
import { type Painted, paintedOf, readMessages, textOf } from './painted.js';
import { load, momentOf, recordsOf } from './runs.js';

type Moment = ReturnType<typeof momentOf>;

const plainVerbs: { readonly [Type in Message['type']]?: string } = {
  'client-request': 'asks',
  read: 'asks',
  'client-reply': 'answer',
  'pre-vote-reply': 'pre-vote',
  'acceptor-probe': 'probe',
};

/** A long name that a narrow wire has no room for. */
const shortVerbs: typeof plainVerbs = {
  'snapshot-request': 'snapshot?',
  'bootstrap-probe': 'probe',
  'bootstrap-empty': 'empty',
  'start-query': 'start?',
  'decision-ack': 'ack',
};

/** The labels whose first word is not the verb of a message to their card. `isNeeded` also finds those that are cut or left out. */
function brokenVerbs(painted: Painted, { facts, messages }: Moment, isNeeded: boolean): readonly string[] {
  return readMessages(painted).flatMap(({ label, words, reached }) => {
    const arriving = messages.filter(({ to }) => reached.length === 0 || reached.includes(nodeLabelIn(facts, to)));
    // A message of an earlier decree says so first, and on a narrow wire only that.
    const verbs = arriving.flatMap(({ message }) =>
      'decree' in message && message.decree < facts.cluster.decree
        ? ['old']
        : [plainVerbs[message.type] ?? messageName(message.type), shortVerbs[message.type]],
    );
    const [verb = ''] = words
      .replace(/×\d+|\+\d+|\bheld\b/g, '')
      .trim()
      .split(/[ ,+]/);
    return verbs.includes(verb) || ((verb === '' || verb.includes('…')) && !isNeeded) ? [] : [label];
  });
}

test.each(['run2', 'run3', 'replicas', 'multicast'])(
  'in %s, each label has a whole verb from 80x24 on, and below that none is cut without an ellipsis',
  async (preset) => {
    let labelCount = 0;
    for (const seed of testSeeds(1)) {
      const feed = feedOf(await recordsOf(preset, { seed, untilMs: 16_000, requests: 'random' }));
      const random = seededRandom(seed);
      for (let count = 0; count < 30; count++) {
        const moment = momentOf(feed, random.between(1, feed.timeline.total));
        for (const [width, height] of [
          [78, 14],
          [random.between(78, 200), random.between(14, 45)],
          [random.between(38, 77), random.between(6, 20)],
        ] as const) {
          const painted = paintedOf(moment.facts, width, height);
          if (painted === null) continue;
          labelCount += readMessages(painted).length;
          expect(brokenVerbs(painted, moment, width >= 78), `seed ${seed}\n${textOf(painted)}\n`).toEqual([]);
        }
      }
    }
    if (!isFuzzing) expect(labelCount).toBeGreaterThan(30);
  },
);

const changed = (painted: Painted, from: string | RegExp, to: string): Painted => ({
  ...painted,
  rows: painted.rows.map((row) => row.replace(from, to)),
});

describe('the reading of verbs rejects', async () => {
  const feed = feedOf(await recordsOf('run3', { untilMs: 1_500 }));
  const moment = momentOf(feed, feed.timeline.total);
  const painted = paintedOf(moment.facts, 118, 23) ?? expect.fail('it does not fit');
  test.each(['pre…are', 'prepar ', '×2     ', 'a value'])('%j for "prepare"', (text) => {
    expect(brokenVerbs(painted, moment, true)).toEqual([]);
    expect(brokenVerbs(changed(painted, 'prepare 1.p0', `${text}     `), moment, true)).not.toEqual([]);
  });
});

/** The cards that have more than three labels, or two that read alike but for their counts and slots. */
function crowdedCards(painted: Painted): readonly string[] {
  const labels = readMessages(painted).filter(({ isLost }) => !isLost);
  return [...new Set(labels.flatMap(({ reached }) => reached))].filter((card) => {
    const own = labels.filter(({ reached }) => reached.includes(card));
    const kinds = own
      .filter(({ senders }) => senders.length > 0)
      .map((each) => `${each.senders} ${each.words.split(' ')[0]}`);
    return own.length > 3 || new Set(kinds).size < kinds.length;
  });
}

describe('under load', async () => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: isLong ? 60_000 : 11_000, requests: [[5_000, load]] }));
  const random = seededRandom(1);
  const pictures = Array.from({ length: isLong ? 1_000 : 30 }, (_, index) => {
    const { facts } = momentOf(feed, random.between(feed.timeline.eventAtTime(7_000), feed.timeline.total));
    const [width, height] = index % 3 === 0 ? [78, 14] : [random.between(78, 200), random.between(14, 45)];
    return paintedOf(facts, width, height) ?? expect.fail('it does not fit');
  });

  test('like messages share a label, and no card has more than three', () => {
    for (const painted of pictures) expect(crowdedCards(painted), textOf(painted)).toEqual([]);
  });

  test.each([
    ['answers as their count', /answer ×\d/],
    ['several slots as a range', /accept(?:ed)? (?:slots |#)\d+-\d+/],
    ['a batch in a cell as its count', /\(×\d+\)/],
    ["the leader's ballot and its batch", /r0 1\.r0 .*LEADER[\s\S]*proposes \d+ commands/],
  ])('the picture shows %s', (_, pattern) => {
    expect(pictures.map(textOf).join('\n')).toMatch(pattern);
  });

  test('the count rejects a label that stands twice', () => {
    const painted = pictures.find(({ rows }) => rows.length > 16 && /◀ r0 answer/.test(rows.join())) ?? expect.fail();
    const y = painted.rows.findIndex((row) => row.includes('◀ r0 answer'));
    expect(crowdedCards({ ...painted, rows: painted.rows.toSpliced(y, 0, painted.rows[y] ?? '') })).not.toEqual([]);
  });
});

const promise: MessageLabel = { name: 'promise', detail: 'tea', note: '2.p1', reportsVote: true, look: 'accent' };
const accept: MessageLabel = { name: 'accept', detail: 'tea', note: 'in 2.p1', look: 'voted' };

test.each<[MessageLabel, number, boolean, string, string]>([
  [accept, 30, false, 'a3 accept tea in 2.p1', ''],
  [accept, 13, false, 'a3 accept tea', ''],
  [accept, 10, false, 'accept tea', ''],
  [accept, 10, true, 'a3 accept', 'tea'],
  [accept, 6, false, 'accept', ''],
  [accept, 3, false, 'a3 …', ''],
  [accept, 2, false, 'a3', ''],
  [{ ...accept, detail: '日本語のテキスト' }, 17, false, 'a3 accept 日本語…', ''],
  [{ ...accept, detail: '', slots: [27, 28] }, 16, false, 'a3 accept #27-28', ''],
  [promise, 30, false, 'a3 promise 2.p1, voted tea', ''],
  [promise, 16, false, 'a3 promise (tea)', ''],
  [promise, 12, false, 'promise (tea)', ''],
  [promise, 11, true, 'a3 promise', 'voted tea'],
  [{ ...promise, detail: 'Oppenheimer' }, 14, false, 'promise (Opp…)', ''],
  [{ ...promise, detail: 'Oppenheimer' }, 11, false, 'promise+vote', ''],
  [{ ...promise, detail: '', slots: [3, 4] }, 17, false, 'a3 promise (#3-4)', ''],
  [decreeLabel({ type: 'start-query' }, String), 7, false, 'start?', ''],
  [decreeLabel({ type: 'decision-ack', decree: decreeNumber(0) }, String), 7, false, 'ack', ''],
  [{ name: 'pre-vote yes', detail: '', look: 'plain' }, 9, true, 'pre-vote', 'yes'],
  [{ name: 'AppendEntriesResponse', detail: '', look: 'plain' }, 19, false, 'AppendEntriesResponse', ''],
  [{ name: 'AppendEntriesResponse', detail: '', look: 'plain' }, 15, true, 'AppendEntries-', 'Response'],
  [{ name: 'AppendEntriesResponse', detail: '', look: 'plain' }, 15, false, 'AppendEn…esponse', ''],
])('%j in %d columns (a row below: %s) reads %j %j', (label, room, hasRowBelow, text, below) => {
  const [from, to] = [nodeId(3), nodeId(1)];
  const message = { type: 'start-query' } as const;
  const route: Route = {
    messages: [{ key: '', from, to, message, state: 'flying', progress: 0, copies: 1, stopsAtWall: false }],
    label,
    count: 1,
    otherCount: 0,
    state: 'flying',
    wire: { nodes: [to], column: 'left', y: 0, portX: 0, rows: [0] },
    wall: null,
    y: 0,
    hasRowBelow,
  };
  const context = { nameOf: (node: number) => `a${node}`, isWireShared: () => false, values: new ValuesInSight([]) };
  expect(labelText(route, room, context)).toEqual({ text, below });
});

/** The leader dies while its first proposal is on its way. */
async function leaderDeath() {
  const records = await recordsOf('replicas', { untilMs: 7_000 });
  const vote = records.find(
    (record) =>
      record.kind === 'step' && record.input.type === 'message' && record.input.message.type === 'slot-accept',
  );
  const atMs = vote?.atMs ?? expect.fail('no vote');
  return [Math.ceil(atMs) + 100, { type: 'kill', node: nodeId(0) }] as const;
}

test.each([
  ['run2', async () => [1_000, { type: 'loss', node: null, lossRatio: 0.3 }] as const],
  ['replicas', leaderDeath],
])('at 80x24, each promise of %s that reports a vote says so', async (preset, fault) => {
  const isReport = ({ message, state }: Moment['messages'][number]): boolean =>
    state === 'in flight' &&
    (message.type === 'promise'
      ? message.accepted !== null
      : message.type === 'slot-promise' && message.pvalues.length > 0);
  const records = await recordsOf(preset, { untilMs: 24_000, requests: [await fault()] });
  const feed = feedOf(records);
  let reportCount = 0;
  for (const { atMs } of records.filter((record) => /"type":"(?:slot-)?promise","/.test(JSON.stringify(record)))) {
    const { facts, messages } = momentOf(feed, feed.timeline.eventAtTime(atMs + 1));
    const painted = paintedOf(facts, 78, 14) ?? expect.fail('it does not fit');
    const telling = readMessages(painted).filter(({ words, below }) => /^promise.*(?:\(|vote)/.test(words + below));
    for (const { to } of messages.filter(isReport)) {
      reportCount++;
      expect(
        telling.flatMap(({ reached }) => reached),
        textOf(painted),
      ).toContain(nodeLabelIn(facts, to));
    }
  }
  expect(reportCount).toBeGreaterThan(0);
});
