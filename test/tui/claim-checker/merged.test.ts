/** Where several events share a line or a label, the raw records must bear it out for each of them. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { commandsOf } from '../../../src/paxos/encoding/command.js';
import type { Message } from '../../../src/paxos/message.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { diagramNamesOf, rowSentence } from '../../../src/views/diagram/row-text.js';
import { DiagramRows } from '../../../src/views/diagram/rows.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { newestStepOf, newsPhrase } from '../../../src/views/sentences/news-phrases.js';
import { MergedLines } from '../../../src/views/sentences/repeats.js';
import type { EventLogLine } from '../../../src/views/sentences/sentence.js';
import { readEffect } from '../../../src/views/trace/step-events.js';
import { messageKeyText, sentCopiesOf } from '../../../src/views/trace/step.js';
import { messageName } from '../../../src/views/words/message-words.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { paintedOf, readMessages, textOf } from '../picture/painted.js';
import { recordsOf } from '../picture/runs.js';
import { factsOf, feedOf, presetNamed, steppedTo } from '../scene.js';

/** Many messages are lost, clients send as fast as they can, and two nodes crash and restart. */
async function troubledRun(preset: string, seed: number) {
  const random = seededRandom(seed);
  const layout = (await presetNamed(preset)).configuration;
  const nodes = allNodes(layout).filter((node) => !layout.clients.includes(node));
  const workload = { type: 'load', operations: null, outstanding: 16, bytes: 16, readsPercent: 0 } as const;
  const crashes = [20_000, 30_000].flatMap((atMs) => {
    const node = nodes[random.between(0, nodes.length - 1)] ?? expect.fail('no node');
    return [
      [atMs, { type: 'kill', node }],
      [atMs + 2_000, { type: 'restart', node, wipe: false }],
    ] as const;
  });
  const records = await recordsOf(preset, {
    seed,
    untilMs: 40_000,
    overrides: preset === 'multicast' ? ['broadcast.batch=3'] : [],
    requests: [
      [6_000, { type: 'loss', node: null, lossRatio: 0.3 }],
      ...(preset === 'replicas' ? ([[6_000, { type: 'load', client: null, workload }]] as const) : []),
      ...crashes,
    ],
  });
  const name = (node: number): string => labelOf(layout, nodeId(node));
  const sent = new Map(
    records.flatMap((record, index) =>
      (record.kind === 'step' ? sentCopiesOf(record) : []).map(({ key, to, message }) => [
        messageKeyText(key),
        { key, event: index + 1, from: name(key.from), to: name(to), message },
      ]),
    ),
  );
  return { records, layout, name, sent };
}

const range = (first: number, count: number): number[] => Array.from({ length: count }, (_, index) => first + index);

/** Reads "3-5, 8". */
const slotsIn = (text: string): readonly number[] =>
  text.split(', ').flatMap((part) => {
    const [first = 0, last = first] = part.split('-').map(Number);
    return range(first, last - first + 1);
  });

const namesIn = (text: string): readonly string[] => text.match(/\b[a-z]\d+\b/g) ?? [];

function slotsOf(message: Message): readonly number[] {
  if (message.type === 'slot-accept') return range(message.first, message.values.length);
  if (message.type === 'slot-accepted') return range(message.first, message.count);
  if (message.type === 'broadcast-accepted') return range(message.first, message.digests.length);
  if (message.type === 'decisions') return range(message.first, message.proposals.length);
  return message.type === 'slot-promise' ? message.pvalues.map(({ slot }) => slot) : [];
}

/** What a resend keeps. It may acknowledge more than the original, and a read may be sent again as a command. */
function subjectOf(message: Message): string {
  if (message.type !== 'read' && !('commands' in message))
    return JSON.stringify([message.type, slotsOf(message), Reflect.get(message, 'answers')]);
  const requests = message.type === 'read' ? [message] : (commandsOf(message.commands) ?? []);
  return JSON.stringify(requests.map(({ session, sequence, operation }) => [session, sequence, operation]));
}

function expectSome(count: number): void {
  if (!isFuzzing) expect(count).toBeGreaterThan(0);
}

describe.each(['replicas', 'multicast'])('in %s under loss and crashes', (preset) => {
  test.each(testSeeds(2))('a line of losses is true of each that it names or counts (seed %i)', async (seed) => {
    const { records, sent } = await troubledRun(preset, seed);
    const log = createEventLog(Number.POSITIVE_INFINITY);
    for (const record of records) log.fold(record);
    const losses = log.lines.filter(({ isLoss }) => isLoss);
    const merged = new MergedLines();
    for (const line of losses) merged.add(line);
    const lostAt = ({ event }: EventLogLine) => {
      const record = records[event - 1];
      return (record?.kind === 'fate' && sent.get(messageKeyText(record.message))) || expect.fail('no loss');
    };
    for (const line of merged.items) {
      const [, sender, receivers = '', count = '0', noun] =
        /^(\w+)'s .* to (.+?) is lost(?:, and (\d+) more (like it|loss|losses) .*)?$/.exec(line.text) ??
        expect.fail(line.text);
      const first = lostAt(line);
      const group = losses.filter((each) => each.group === line.group).map(lostAt);
      const named = namesIn(receivers).map(
        (to) => group.find((each) => each.to === to && each.event === first.event) ?? expect.fail(line.text),
      );
      expect(group, line.text).toHaveLength(named.length + Number(count));
      for (const { from, to, message } of noun === 'like it' ? group : named) {
        expect([from, subjectOf(message)], line.text).toEqual([sender, subjectOf(first.message)]);
        expect(namesIn(receivers), line.text).toContain(to);
      }
      // A loss on another link never hides in the count.
      for (const { from, to } of group)
        expect([from, namesIn(receivers).includes(to)], line.text).toEqual([sender, true]);
    }
    const countOf = (end: string): number => merged.items.filter(({ text }) => text.includes(end)).length;
    expectSome(countOf('more like it'));
    if (preset === 'multicast') expectSome(countOf('more losses'));
  });

  test.each(testSeeds(1))('a label and the second row are true of each node in them (seed %i)', async (seed) => {
    const { records, name, sent } = await troubledRun(preset, seed);
    const feed = feedOf([]);
    const arrived = new Set<string>();
    let sharedCount = 0;
    for (let event = stride; event <= records.length; event += stride) {
      const added = records.slice(event - stride, event);
      for (const record of added)
        if (record.kind === 'step' && record.cause !== null) arrived.add(messageKeyText(record.cause));
      feed.addRecords(added);
      feed.flushReorderBuffer();
      const facts = steppedTo(factsOf(feed));
      const open = [...sent].flatMap(([key, each]) => (each.event <= event && !arrived.has(key) ? [each] : []));
      const painted = (event % 2 === 0 ? paintedOf(facts, 78, 14) : paintedOf(facts, 158, 30)) ?? expect.fail();
      for (const { label, words, below, senders, namedReceivers, reached } of readMessages(painted)) {
        const [, verb, slots] = /^(\w+).*?(?:#|slots? )(\d[-\d]*(?:, \d[-\d]*)*)/.exec(`${words} ${below}`) ?? [];
        if (senders.length > 1) sharedCount++;
        if (slots === undefined) continue;
        const carries = (from: string, to: string): boolean => {
          const onLink = open.filter((each) => each.from === from && each.to === to);
          const carried = onLink.flatMap(({ message }) => (messageName(message.type) === verb ? slotsOf(message) : []));
          return slotsIn(slots).every((slot) => carried.includes(slot));
        };
        // A narrow label leaves out which of the nodes on its wire are meant.
        const isTrue = (from: string): boolean =>
          namedReceivers?.every((to) => carries(from, to)) ?? reached.some((to) => carries(from, to));
        if (!senders.every(isTrue)) expect.fail(`"${label}" at event ${event}\n${textOf(painted)}`);
      }

      const step = newestStepOf(facts);
      const [sentence] = newsPhrase(step, facts);
      if (step[0]?.change.type !== 'receives' || typeof sentence !== 'string') continue;
      const [, receivers = '', senders = ''] = /^(.+?) (?:get|receive|learn) .*?from (.+)/.exec(sentence) ?? [];
      const links = step.map((item) => linkOf(records[item.event - 1], name));
      for (const to of namesIn(receivers))
        for (const from of namesIn(senders.replace(/ that .*/, ''))) expect(links, sentence).toContain(`${from} ${to}`);
    }
    if (preset === 'multicast') expectSome(sharedCount);
  });

  test.each(testSeeds(1))('a row of the diagram is true of each node and slot in it (seed %i)', async (seed) => {
    const { records, layout, name } = await troubledRun(preset, seed);
    const feed = feedOf([]);
    const diagram = new DiagramRows(records.length, false);
    const linesByEvent = new Map<number, readonly EventLogLine[]>();
    const votes = new Set<string>();
    for (let event = 0; event < records.length; event += 100) {
      feed.addRecords(records.slice(event, event + 100));
      feed.flushReorderBuffer();
      diagram.addNewRows({ log: feed.eventLog, messages: feed.messages, turningPoints: feed.turns });
      const fresh = feed.eventLog.lines.filter((line) => line.event > event);
      for (const [each, lines] of Map.groupBy(fresh, (line) => line.event)) linesByEvent.set(each, lines);
    }
    let countedEvent = 0;
    for (const row of diagram.rows) {
      const sentence = rowSentence(row, diagramNamesOf(layout));
      const told = row.lines.filter(({ text }) => sentence.includes(text)).map(({ text }) => text);
      for (const event of row.mergedEvents)
        expect(linesByEvent.get(event)?.map(({ text }) => text)).toEqual(expect.arrayContaining(told));
      for (const [, type, receivers = ''] of sentence.matchAll(/the (\S+) message is lost on the way to ([^;]+)/g))
        for (const to of namesIn(receivers)) {
          const alike = row.messages.filter((each) => name(each.to) === to && messageName(each.message.type) === type);
          expect(alike, sentence).toHaveLength(1);
        }
      for (const record of records.slice(countedEvent, row.event))
        for (const vote of votesIn(record, name)) votes.add(vote);
      countedEvent = row.event;
      const [, slots, voters = ''] = /^slots (\S+) are CHOSEN: (.+) accepted them/.exec(sentence) ?? [];
      for (const slot of slots === undefined ? [] : slotsIn(slots))
        for (const voter of namesIn(voters)) expect(votes.has(`${voter} ${slot}`), sentence).toBe(true);
    }
  });
});

/** Every so many events, the screen is read. An odd number, so that the sizes take turns. */
const stride = 11;

const linkOf = (record: TraceRecord | undefined, name: (node: number) => string): string =>
  record?.kind === 'step' && record.input.type === 'message' ? `${name(record.input.from)} ${name(record.node)}` : '';

function votesIn(record: TraceRecord, name: (node: number) => string): readonly string[] {
  if (record.kind !== 'step') return [];
  return record.effects
    .map(readEffect)
    .flatMap((event) => (event.type === 'accepted' ? range(event.first, event.values.length) : []))
    .map((slot) => `${name(record.node)} ${slot}`);
}
