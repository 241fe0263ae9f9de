/** The lines in which `sim` prints a run of a user's protocol, and what it leaves out of a long one. */
import { createTrafficFormatter } from '../../../cli/prove/traffic-lines.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';
import { printable } from '../../../views/words/printable.js';
import { formatThousands } from '../../../views/words/words.js';
import { faultCountOf } from '../lab/protocol-faults.js';
import type { ProtocolRun } from '../lab/run-protocol.js';
import { type Sending, sendingsOf } from '../lab/sendings.js';
import { isStalled } from '../lab/stall.js';
import { OwnTrafficWords, type Shrinking } from '../lab/traffic-words.js';
import { foldedLines, type StepFacts, stepFactsOf } from './folded-steps.js';
import { lastChangesOf, labelsText } from './stall-lines.js';

/** Of a long run that a sweep found, or that was shrunk or cut off, only the beginning and the end are printed. */
const linesAtEachEndMax = 40;
/** The steps and the faults of a long stall get this many lines, so that its whole report has about 60. */
const stallLinesMax = 28;
/** Fewer lines than this around the beginning of a stall would tell nothing. */
const contextLinesMin = 6;
/** If no state has changed for this long, the steps that lead to the last change are shown. */
const quietMinMs = 2_000;
/** Those steps get at least this many lines. */
const lastChangeLinesMin = 12;
/** An end with fewer steps than this is not folded. */
const foldedStepsMin = 12;
/** After the work is done, a change that comes this often is routine, such as the count of a ticking timer. */
const routineCountMin = 5;

type Printed = { readonly record: TraceRecord; readonly lines: readonly string[] };

/** `numbers` has the number of each step that can be taken again. */
type RunToPrint = {
  readonly run: ProtocolRun;
  readonly shrunk: Shrinking;
  readonly numbers?: ReadonlyMap<TraceRecord, number>;
  readonly remarks?: ReadonlyMap<TraceRecord, string>;
};

export function stepLines(toPrint: RunToPrint, isAskedFor: boolean): readonly string[] {
  const { run, numbers } = toPrint;
  // Steps that are taken again are printed as the search printed them.
  const shrunk = toPrint.shrunk ?? (numbers === undefined ? null : { isByHand: true });
  const facts = stepFactsOf(run.records);
  const sendings = sendingsOf(run.records);
  const all = printedOf({ ...toPrint, shrunk }, sendings);
  // The steps of a shrunk run are what the failure needs, so none of them is left out.
  const byHand = shrunk?.isByHand === true ? all.findLastIndex(({ record }) => record.atMs <= run.lastFaultMs) + 1 : 0;
  const needed = all.slice(0, byHand);
  const rest = all.slice(byHand);
  const calmNote = byHand > 0 ? ['from here on, the network has no faults:'] : [];
  const folded = (end: readonly Printed[]): readonly string[] => {
    if (end.filter(({ record, lines }) => record.node !== null && lines.length > 0).length < foldedStepsMin)
      return linesOf(end);
    const steps = end.flatMap(({ record }) => (record.kind === 'step' ? record : []));
    const ownRemarks = end.filter(({ record }) => record.node === null);
    return [...foldedLines(steps, facts, sendings, run.configuration), ...linesOf(ownRemarks)];
  };
  const busyCount = busyCountOf(run, rest, facts);
  const busy = linesOf(rest.slice(0, busyCount));
  if (isStalled(run) && busy.length > 2 * linesAtEachEndMax) {
    // The nodes' first states and requests come again in the summary of the stall.
    const steps = linesOf(needed.filter(({ record }) => !isOpening(record) || toPrint.remarks?.has(record)));
    const room = stallLinesMax - steps.length - faultCountOf(run.faults);
    const quietMs = (rest.at(-1)?.record.atMs ?? 0) - (rest[busyCount - 1]?.record.atMs ?? 0);
    const [from, to] =
      quietMs >= quietMinMs
        ? [firstWithin(rest, busyCount, Math.max(room, lastChangeLinesMin)), busyCount]
        : aroundLastProgress(rest, room);
    const leftOut = linesOf(rest.slice(0, from)).length;
    return [
      ...steps,
      ...calmNote,
      ...(leftOut === 0 ? [] : [`(${formatThousands(leftOut)} lines are left out; --json prints every step)`]),
      ...linesOf(rest.slice(from, to)),
      ...folded(rest.slice(to)),
    ];
  }
  const isWhole = isAskedFor && shrunk === null && !run.isCutOff;
  return [
    ...linesOf(needed),
    ...(busy.length > 0 ? calmNote : []),
    ...(isWhole ? busy : endsOf(busy)),
    ...folded(rest.slice(busyCount)),
  ];
}

function printedOf({ run, shrunk, numbers, remarks }: RunToPrint, sendings: readonly Sending[]): readonly Printed[] {
  const traffic = createTrafficFormatter(new OwnTrafficWords(run, shrunk, numbers));
  const width = numbers === undefined ? 0 : `${numbers.size}.`.length + 1;
  const lastChanges = new Set<TraceRecord>(isStalled(run) ? lastChangesOf(run.records).values() : []);
  const losses = isStalled(run) && shrunk?.isByHand === true ? lossesOf(run, sendings) : null;
  return run.records.map((record): Printed => {
    const texts = [...traffic.formatRecord(record)];
    const number = numbers?.get(record);
    const lost = number === undefined ? undefined : losses?.get(record);
    if (lost !== undefined && texts.length > 0) texts.push(`${texts.pop()}  (${lost})`);
    if (lastChanges.has(record) && texts.length > 0) texts.push(`${texts.pop()}  <- its last change`);
    if (remarks?.has(record) && texts.length > 0) texts[0] += `  <- ${remarks.get(record)}`;
    const marks = [number === undefined ? '' : `${number}.`];
    return { record, lines: texts.map((text, index) => `${(marks[index] ?? '').padStart(width)}${text}`) };
  });
}

/** A stall often comes from a message that is sent only once. So its steps say which of their messages are lost. */
function lossesOf(run: ProtocolRun, sendings: readonly Sending[]): ReadonlyMap<TraceRecord, string> {
  const byStep = new Map<TraceRecord, Map<string, readonly NodeId[]>>();
  for (const { step, body, missed } of sendings) {
    if (missed.length === 0 || step.atMs > run.lastFaultMs) continue;
    const byType = getOrAdd(byStep, step, () => new Map());
    const type = hostedMessageParts(body).type || 'a message';
    byType.set(type, [...(byType.get(type) ?? []), ...missed]);
  }
  const textOf = (byType: ReadonlyMap<string, readonly NodeId[]>): string =>
    [...byType].map(([type, to]) => `${type} to ${labelsText(to, run.configuration)}`).join(', ');
  return new Map([...byStep].map(([step, byType]) => [step, printable(`sent and lost: ${textOf(byType)}`)]));
}

const linesOf = (printed: readonly Printed[]): readonly string[] => printed.flatMap(({ lines }) => lines);

function endsOf(lines: readonly string[]): readonly string[] {
  const leftOut = lines.length - 2 * linesAtEachEndMax;
  if (leftOut <= 1) return lines;
  return lines.toSpliced(linesAtEachEndMax, leftOut, `(${formatThousands(leftOut)} lines are left out)`);
}

const isOpening = (record: TraceRecord): boolean =>
  record.kind === 'run' || (record.kind === 'step' && record.input.type === 'boot' && record.input.incarnation === 1);

const isFaultOr =
  (types: readonly Effect['type'][]) =>
  ({ record }: Printed): boolean =>
    record.kind === 'step'
      ? record.effects.some(({ type }) => types.includes(type))
      : record.kind === 'process' || record.kind === 'faults';

/** Returns how many records come before the end that may be folded. */
function busyCountOf(run: ProtocolRun, all: readonly Printed[], facts: ReadonlyMap<TraceRecord, StepFacts>): number {
  if (isStalled(run)) return all.findLastIndex(isFaultOr(['state', 'decide', 'invoke', 'respond'])) + 1;
  if (run.verdict.state === 'violated' || run.isCutOff) return all.length;
  const isGoal = ({ record }: Printed): boolean => record.kind === 'finding' && record.finding.type === 'goal-reached';
  const isWork = isFaultOr(['decide', 'invoke', 'respond']);
  const afterWork = all.findLastIndex((each) => isWork(each) || isGoal(each)) + 1;
  // If only invariants say what the protocol is for, any change may be its work.
  const hasWork = run.hasDecision || run.answers !== 'no-answers' || all.some(isGoal);
  const kinds = all.slice(afterWork).map(({ record }) => {
    if (record.kind !== 'step') return null;
    const { input = '', changed = [] } = facts.get(record) ?? {};
    const printed = record.effects.flatMap((effect) => (effect.type === 'print' ? effect.text : []));
    const saves = record.effects.some(({ type }) => type === 'persist');
    if (changed.length + printed.length === 0 && !saves) return null;
    return JSON.stringify([record.node, input, changed, printed, hasWork || changed.length === 0 || record.sequence]);
  });
  const counts = new Map<string | null, number>();
  for (const kind of kinds) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return afterWork + kinds.findLastIndex((kind) => kind !== null && (counts.get(kind) ?? 0) < routineCountMin) + 1;
}

/** Returns the range of whole steps, with at most `room` lines, in whose middle the last answer or fault is. */
function aroundLastProgress(all: readonly Printed[], room: number): readonly [from: number, to: number] {
  let to = all.findLastIndex(isFaultOr(['invoke', 'respond'])) + 1;
  if (room < contextLinesMin) return [to, to];
  const from = firstWithin(all, to, room / 2);
  let left = room - linesOf(all.slice(from, to)).length;
  while (lineCountAt(all, to) <= left) left -= lineCountAt(all, to++);
  return [from, to];
}

/** Returns where the steps begin that end before `end`, and have at most `room` lines. */
function firstWithin(all: readonly Printed[], end: number, room: number): number {
  let first = end;
  let left = room;
  while (lineCountAt(all, first - 1) <= left) left -= lineCountAt(all, --first);
  return first;
}

const lineCountAt = (all: readonly Printed[], index: number): number =>
  all[index]?.lines.length ?? Number.POSITIVE_INFINITY;
