/** Folds the repeating end of a run into a line for each timer and each type of message. */
import { maxOf } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { secondsOf } from '../../../sim/traffic-words.js';
import { hostedMessageParts, hostedMessageWords } from '../../../views/words/json-words.js';
import { printable, truncateText } from '../../../views/words/printable.js';
import { formatCount, formatQuantity } from '../../../views/words/words.js';
import { onTimeMs } from '../lab/schedule.js';
import { messageFieldsOf, type Sending } from '../lab/sendings.js';
import { rangesOf, slotsDecidedIn } from '../lab/stall.js';
import { fieldsOf } from '../view/own-protocol-words.js';
import { TimerNames } from '../view/timer-names.js';
import { labelsText, slotsText } from './stall-lines.js';

/** `input` is the name of a timer or the type of a message. `changed` are the fields of the state that it changed. */
export type StepFacts = { readonly input: string; readonly timer: string | null; readonly changed: readonly string[] };

/** Steps or lost messages of one kind. `bodies` is empty unless they are messages. */
type Row = {
  readonly words: string;
  readonly from: Set<NodeId>;
  readonly to: Set<NodeId>;
  readonly bodies: Set<string>;
  readonly note: string;
  count: number;
};

const rowsMax = 14;
const wordsLengthMax = 130;
/** A field with more different values than this is summed up. */
const valuesShownMax = 3;

export function stepFactsOf(records: readonly TraceRecord[]): ReadonlyMap<TraceRecord, StepFacts> {
  const timerNames = new TimerNames();
  const states = new Map<NodeId, ReadonlyMap<string, string>>();
  const facts = new Map<TraceRecord, StepFacts>();
  for (const step of records.filter((record) => record.kind === 'step')) {
    const timer = timerNames.fold(step);
    const { node, input, effects } = step;
    const text = effects.find((effect) => effect.type === 'state')?.text;
    const before = states.get(node) ?? new Map<string, string>();
    const now = text === undefined ? before : (fieldsOf(text) ?? new Map([['the state', text]]));
    states.set(node, now);
    const changed = [...new Set([...now.keys(), ...before.keys()])].filter(
      (name) => now.get(name) !== before.get(name),
    );
    const type = input.type === 'message' && input.message.type === 'json' ? typeOf(input.message.body) : input.type;
    facts.set(step, { input: timer ?? type, timer, changed });
  }
  return facts;
}

/** A message without a type, such as `"hello"`, is a type of its own. Objects are told apart by their fields. */
const typeOf = (body: string): string =>
  hostedMessageParts(body).type || [...messageFieldsOf(body).keys()].join() || body;

/** `sendings` are those of the whole run. */
export function foldedLines(
  steps: readonly StepRecord[],
  facts: ReadonlyMap<TraceRecord, StepFacts>,
  sendings: readonly Sending[],
  layout: ClusterLayout,
): readonly string[] {
  const rows = rowsOf(steps, facts, sendings);
  const shown = rows.slice(0, rowsMax).map(({ words, from, to, bodies, note, count }) => ({
    times: formatCount(count, 'time'),
    route: [from, to].flatMap((nodes) => (nodes.size === 0 ? [] : labelsText(nodes, layout))).join(' -> '),
    text: truncateText(bodies.size === 0 ? words : messagesText([...bodies]), wordsLengthMax) + note,
  }));
  const [timesWidth = 0, routeWidth = 0] = (['times', 'route'] as const).map((column) =>
    maxOf(shown.map((row) => row[column].length)),
  );
  const [from, until] = [steps[0], steps.at(-1)].map((step) => secondsOf(step?.atMs ?? 0));
  const changes = changesText(steps, facts);
  return [
    changes === null
      ? `after this, no node changes its state. Until ${until} s, only these steps repeat:`
      : `from ${from} to ${until} s, most of these steps ${changes}:`,
    ...shown.map(({ times, route, text }) => `  ${times.padStart(timesWidth)}  ${route.padStart(routeWidth)}  ${text}`),
    ...(rows.length > rowsMax ? [`  (and ${formatQuantity(rows.length - rowsMax, 'other kind')} of step)`] : []),
  ].map(printable);
}

function rowsOf(
  steps: readonly StepRecord[],
  facts: ReadonlyMap<TraceRecord, StepFacts>,
  sendings: readonly Sending[],
): readonly Row[] {
  const rows = new Map<string, Row>();
  const count = (words: string, from: NodeId, note = ''): Row => {
    const row = getOrAdd(rows, words + note, (): Row => {
      return { words, note, from: new Set(), to: new Set(), bodies: new Set(), count: 0 };
    });
    row.count++;
    row.from.add(from);
    return row;
  };
  const countMessage = (body: string, from: NodeId, to: NodeId, note = ''): void => {
    const row = count(`message ${typeOf(body)}`, from, note);
    row.to.add(to);
    row.bodies.add(body);
  };
  for (const step of steps) {
    const timer = facts.get(step)?.timer ?? null;
    const { node, input, effects } = step;
    if (timer !== null) count(`timer "${timer}"`, node);
    if (input.type === 'message' && input.message.type === 'json') countMessage(input.message.body, input.from, node);
    for (const effect of effects) if (effect.type === 'print') count(effect.text, node);
  }
  // The last messages are still on their way when the run ends.
  const senders = new Set(steps.filter(({ atMs }) => atMs < (steps.at(-1)?.atMs ?? 0) - onTimeMs));
  for (const { step, body, missed } of sendings)
    if (senders.has(step)) for (const to of missed) countMessage(body, step.node, to, ', never arrives');
  // What a node logs may be new each time, and must not push out the steps.
  const isRare = ({ count: times }: Row): number => Number(times === 1);
  return [...rows.values()].sort((a, b) => isRare(a) - isRare(b));
}

/** Messages of one type as one: `accept ballot 32, slot 2..115, command …`. */
function messagesText(bodies: readonly string[]): string {
  const first = bodies[0] ?? '';
  const all = bodies.map(messageFieldsOf);
  const { type } = hostedMessageParts(first);
  if (bodies.length === 1) return hostedMessageWords(first);
  if (!first.startsWith('{')) return `${type} ...`;
  const fields = [...new Set(all.flatMap((each) => [...each.keys()]))].flatMap((name) => {
    const values = all.filter((each) => each.has(name)).map((each) => each.get(name));
    return values.every((value) => value === type) ? [] : `${name} ${valuesText(values)}`;
  });
  return `${type} ${fields.join(', ')}`.trim();
}

function valuesText(values: readonly unknown[]): string {
  const texts = [...new Set(values.map((value) => JSON.stringify(value)))];
  const hasParts = values.some((value) => typeof value === 'object' && value !== null);
  if (texts.length <= (hasParts ? 1 : valuesShownMax)) return texts.join(' or ');
  if (!values.every((value) => typeof value === 'number')) return `(${formatQuantity(texts.length, 'value')})`;
  const sorted = values.toSorted((a, b) => a - b);
  return `${sorted[0]}..${sorted.at(-1)}`;
}

/** Returns null if the steps change no state, and decide nothing. */
function changesText(steps: readonly StepRecord[], facts: ReadonlyMap<TraceRecord, StepFacts>): string | null {
  const changed = [...new Set(steps.flatMap((step) => facts.get(step)?.changed ?? []))];
  const slots = rangesOf(steps.flatMap(slotsDecidedIn));
  const deeds = [
    ...(changed.length === 0 ? [] : [`change ${truncateText(changed.join(', '), wordsLengthMax)}`]),
    ...(slots.length === 0 ? [] : [`decide ${slotsText(slots)}`]),
  ];
  return deeds.length === 0 ? null : `repeat. They ${deeds.join(', and ')}`;
}
