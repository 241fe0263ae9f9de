/**
 * Random users of the five presets read the log. What it must tell is worked out from the raw records, and compared
 * with what a reader finds in the lines and on their pages.
 */
// @module-tag slow
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { getOrAdd } from '../../../src/collections/update.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import { wordingOf } from '../../../src/paxos/configuration.js';
import { answersOf, commandsOf } from '../../../src/paxos/encoding/command.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import type { Message } from '../../../src/paxos/message.js';
import type { StepRecord, TraceRecord } from '../../../src/schema/trace.js';
import { entriesOf } from '../../../src/views/sentences/contents.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { lineMatcher } from '../../../src/views/sentences/line-filter.js';
import type { EventLogLine } from '../../../src/views/sentences/sentence.js';
import { targets, visit } from '../../sim/random-user.js';
import { isFuzzing, testSeed } from '../../seeds.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-stories-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The verb by which a reader knows each kind of event. A group names the ballot. */
const verbs = {
  request: /^submits /,
  promise: /^promises (?:its own )?ballot ([^\s,]+)/,
  refusal: /^rejects .*?ballot (\S+):/,
  redirect: /^cannot take /,
  vote: /^accepts .* in (?:ballot )?(\S+)$/,
  decision: /^(?:decides |learns (?:and executes|and skips|the decision|.* for slot|that .* is decided.* in ballot))/,
  'answer sent': /^(?:answers|forwards the answer|acknowledges|tells .* is decided$)/,
  'answer received': /^(?:gets (?:the|an) answer|learns after|learns that .* (?:is|are) decided$)/,
};
type Kind = keyof typeof verbs;

/** `event` is the number of its record. */
type Deed = { event: number; node: NodeId | null; kind: string; ballot: string; value: string };

/** A resend has the identity of an earlier message. */
function deedsInTrace(records: readonly TraceRecord[], layout: ClusterLayout): readonly Deed[] {
  const { ballotText, textOf } = wordingOf(layout);
  const deeds: Deed[] = [];
  const identities = new Map<NodeId, Set<string>>();
  const operations = new Map<string, string>();
  const valuesOf = (value: string): readonly string[] => (value === '' ? [''] : operationsIn(value, layout));

  const read = ({ node, incarnation, input, effects }: StepRecord, event: number): void => {
    if (input.type === 'boot' && input.recovered.length === 0) identities.delete(node);
    const known = getOrAdd(identities, node, () => new Set());
    const isNew = (...identity: unknown[]): boolean => known.size < known.add(JSON.stringify(identity)).size;
    const add = (kind: Kind, values: readonly string[], ballot = ''): void => {
      for (const value of values) deeds.push({ event, node, kind, ballot, value });
    };
    const cause = input.type === 'message' ? input.message : null;
    for (const effect of effects) {
      if (effect.type === 'submit') add('request', [effect.value]);
      if (effect.type === 'invoke') {
        operations.set(`${effect.session} ${effect.sequence}`, textOf(effect.operation));
        add('request', [textOf(effect.operation)]);
      }
      if (effect.type === 'respond')
        add('answer received', [operations.get(`${effect.session} ${effect.sequence}`) ?? '?']);
      if (effect.type === 'decide') add('decision', valuesOf(effect.proposal.value));
      if (effect.type !== 'send') continue;
      const { message, to } = effect;
      switch (message.type) {
        case 'promise':
        case 'slot-promise':
          if (isNew('promise', 'decree' in message && message.decree, message.ballot))
            add('promise', [''], ballotText(message.ballot));
          break;
        case 'rejected':
        case 'slot-rejected': {
          const { ballot, promised } = message;
          const subjects =
            cause?.type === 'slot-accept'
              ? cause.values.map((_, index) => cause.first + index)
              : ['decree' in message && [message.decree, cause?.type]];
          const fresh = subjects.filter((subject) => isNew('refusal', incarnation, ballot, promised, subject));
          const values = valuesIn(cause, layout);
          if (fresh.length > 0) add('refusal', values.length > 0 ? values : [''], ballotText(ballot));
          break;
        }
        case 'redirect': {
          const asked =
            cause?.type === 'read'
              ? [cause]
              : cause?.type === 'client-request'
                ? (commandsOf(cause.commands) ?? [])
                : [];
          // A follower that names another replica has a line only at the level debug.
          for (const { session, sequence, operation } of message.leader === null ? asked : [])
            if (isNew('redirect', incarnation, session, sequence, message.leader)) add('redirect', [operation]);
          break;
        }
        case 'accepted':
          if (isNew('vote', message.decree, message.proposal.ballot))
            add('vote', [message.proposal.value], ballotText(message.proposal.ballot));
          break;
        case 'slot-accepted':
        case 'broadcast-accepted':
          if (cause?.type !== 'slot-accept') throw new Error(`the vote of event ${event} answers no accept`);
          for (const [index, value] of cause.values.entries())
            if (cause.first + index >= message.first && isNew('vote', cause.first + index, message.ballot))
              add('vote', valuesOf(value), ballotText(message.ballot));
          break;
        case 'decision':
          if (to.filter((each) => layout.clients.includes(each) && isNew(incarnation, message.decree, each)).length > 0)
            add('answer sent', [message.proposal.value]);
          break;
        case 'client-reply':
          for (const { sequence } of answersOf(message.answers) ?? [])
            if (isNew('answer', message.session, sequence))
              add('answer sent', [operations.get(`${message.session} ${sequence}`) ?? '?']);
          break;
        case 'submit-ack':
          for (const { proposal } of effect.group === 'clients' ? effects.filter((each) => each.type === 'decide') : [])
            for (const { session, operation } of commandsOf(proposal.value) ?? [])
              if (session === message.session) add('answer sent', [textOf(operation)]);
      }
    }
  };
  for (const [index, record] of records.entries()) if (record.kind === 'step') read(record, index + 1);
  return deeds;
}

const operationsIn = (value: string, layout: ClusterLayout): readonly string[] =>
  layout.log === undefined
    ? [value]
    : (commandsOf(value) ?? []).map(({ operation }) => wordingOf(layout).textOf(operation));

function valuesIn(message: Message | null | undefined, layout: ClusterLayout): readonly string[] {
  if (message == null) return [];
  if (message.type === 'read') return [message.operation];
  const stored = [
    ...('value' in message ? [message.value] : []),
    ...('values' in message ? message.values : []),
    ...('commands' in message ? [message.commands] : []),
    ...('proposal' in message ? [message.proposal.value] : []),
    ...('proposals' in message ? message.proposals.map(({ value }) => value) : []),
    ...('pvalues' in message ? message.pvalues.map(({ proposal }) => proposal.value) : []),
  ];
  return stored.flatMap((value) => operationsIn(value, layout));
}

function deedsInLine(line: EventLogLine, linesOfEvent: readonly EventLogLine[]): readonly Deed[] {
  const { event, node } = line;
  // "catches up" tells of several slots at once. The line of each then leaves out that it was learned.
  const isCaughtUp = linesOfEvent.some(({ text }) => text.startsWith('catches up'));
  const text = /^(?:executes|skips) /.test(line.text) && isCaughtUp ? `learns and ${line.text}` : line.text;
  if (node === null || !lineMatcher({ filter: '', level: 'info', node })(line)) return [];
  return Object.entries(verbs).flatMap(([kind, verb]) => {
    const [found, ballot = ''] = verb.exec(text.replace(/ \(decree \d+\)$/, '')) ?? [];
    if (found === undefined) return [];
    return (kind === 'promise' ? [''] : valuesInLine(line)).map((value) => ({ event, node, kind, ballot, value }));
  });
}

function valuesInLine({ text, values, contents }: EventLogLine): readonly string[] {
  if (contents !== undefined) return entriesOf({ values: contents.values, isBytes: contents.isBytes });
  const [, first, last] = /no-ops.*slots (\d+)-(\d+)/.exec(text) ?? [];
  if (first !== undefined) return Array<string>(Number(last) - Number(first) + 1).fill('');
  return [(values?.[0]?.text ?? '').replace(/^"|"$|^a no-op$/g, '')];
}

function lossesInTrace(records: readonly TraceRecord[], layout: ClusterLayout): readonly Deed[] {
  const steps = new Map<string, StepRecord>();
  return records.flatMap((record, index) => {
    if (record.kind === 'step') steps.set(`${record.node} ${record.incarnation} ${record.sequence}`, record);
    if (record.kind !== 'fate' || record.fate !== 'lost') return [];
    const { from, incarnation, step, part } = record.message;
    const copies = steps
      .get(`${from} ${incarnation} ${step}`)
      ?.effects.flatMap((effect) => (effect.type === 'send' ? effect.to.map(() => effect.message) : []));
    return valuesIn(copies?.[part], layout).map((value) => ({
      event: index + 1,
      node: record.node,
      kind: 'loss',
      ballot: '',
      value,
    }));
  });
}

const deedText = ({ event, node, kind, ballot, value }: Deed): string =>
  `event ${event}, node ${node}: ${kind} ${ballot} ${value}`;

function problemsOf(records: readonly TraceRecord[], kinds: Set<string>): readonly string[] {
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('the trace has no start');
  const layout = run.preset.configuration;
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of records) log.fold(record);
  const linesOfEvents = new Map<number, EventLogLine[]>();
  for (const line of log.lines) getOrAdd(linesOfEvents, line.event, () => []).push(line);
  const deeds = deedsInTrace(records, layout);
  const told = [...linesOfEvents.values()].flatMap((lines) => lines.flatMap((line) => deedsInLine(line, lines)));
  const surplus = new Map<string, number>();
  for (const text of told.map(deedText)) surplus.set(text, (surplus.get(text) ?? 0) + 1);
  for (const text of deeds.map(deedText)) surplus.set(text, (surplus.get(text) ?? 0) - 1);
  const problems = [...surplus].flatMap(([text, count]) =>
    count === 0 ? [] : `${text} is ${count < 0 ? 'missing' : 'one too many'}`,
  );

  for (const line of log.lines) {
    if (line.isLate) problems.push(`"${line.text}" is late in a simulation`);
    if (line.values?.some(({ at, text }) => !line.text.startsWith(text, at)))
      problems.push(`"${line.text}" misplaces a value`);
  }
  const matchers = new Map<string, (line: EventLogLine) => boolean>();
  for (const deed of [...deeds, ...lossesInTrace(records, layout)]) {
    const { event, node, kind, value: filter } = deed;
    kinds.add(kind);
    if (filter === '') continue;
    const matches = getOrAdd(matchers, filter, () => lineMatcher({ filter, level: 'info', node: null }));
    if (!linesOfEvents.get(event)?.some((line) => line.node === node && matches(line)))
      problems.push(`the filter misses ${deedText(deed)}`);
  }
  return problems;
}

test.each([[testSeed(), testSeed(16)]])(
  "users %i..%i find each event once in its node's log, and with a filter for its value",
  async (first, last) => {
    const kinds = new Set<string>();
    const problems: string[] = [];
    for (let seed = first; seed <= last; seed++) {
      if (targets[seed % targets.length]?.startsWith('examples/')) continue;
      const records: TraceRecord[] = [];
      const { target } = await visit(seed, folder, [], (record) => records.push(record));
      for (const problem of problemsOf(records, kinds).slice(0, 3))
        problems.push(`user ${seed} of ${target}: ${problem}`);
    }
    expect(problems).toEqual([]);
    if (!isFuzzing) expect([...kinds].sort()).toEqual([...Object.keys(verbs), 'loss'].sort());
  },
);
