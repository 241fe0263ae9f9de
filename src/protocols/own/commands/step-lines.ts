/** The lines in which `sim` prints a run of a user's protocol, and what it leaves out of a long one. */
import { createTrafficFormatter } from '../../../cli/prove/traffic-lines.js';
import type { Effect } from '../../../paxos/effect.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { secondsOf } from '../../../sim/traffic-words.js';
import { hasEffect } from '../../../views/trace/step.js';
import { formatQuantity, formatThousands } from '../../../views/words/words.js';
import type { ProtocolRun } from '../lab/run-protocol.js';
import { OwnTrafficWords, type Shrinking } from '../lab/traffic-words.js';
import { stateWords } from '../view/own-protocol-words.js';

/** Of a long run that a sweep found, or that was shrunk or cut off, only the beginning and the end are printed. */
const linesAtEachEndMax = 40;
/** Of what goes on after the last change of a stall, so many different steps are shown. */
const idleStepsMax = 20;
const statesShownMax = 9;

/** `lines` are the `texts` after the column of numbers. */
type Printed = { readonly record: TraceRecord; readonly texts: readonly string[]; readonly lines: readonly string[] };

const isStalled = ({ verdict, outcome }: ProtocolRun): boolean =>
  verdict.state === 'violated' ? verdict.violations[0]?.property === 'progress' : outcome.state === 'failed';

/** `numbers` has the number of each step that can be taken again. */
type RunToPrint = {
  readonly run: ProtocolRun;
  readonly shrunk: Shrinking;
  readonly numbers?: ReadonlyMap<TraceRecord, number>;
  readonly remarks?: ReadonlyMap<TraceRecord, string>;
};

export function stepLines(
  { run, shrunk: given, numbers, remarks }: RunToPrint,
  isAskedFor: boolean,
): readonly string[] {
  // Steps that are taken again are printed as the search printed them.
  const shrunk = given ?? (numbers === undefined ? null : { isByHand: true });
  const traffic = createTrafficFormatter(new OwnTrafficWords(run, shrunk, numbers));
  const width = numbers === undefined ? 0 : `${numbers.size}.`.length + 1;
  const lastChanges = new Set<TraceRecord>(isStalled(run) ? lastChangesOf(run.records).values() : []);
  const all = run.records.map((record): Printed => {
    const [texts, number] = [[...traffic.formatRecord(record)], numbers?.get(record)];
    if (lastChanges.has(record) && texts.length > 0) texts.push(`${texts.pop()}  <- its last change`);
    if (remarks?.has(record) && texts.length > 0) texts[0] += `  <- ${remarks.get(record)}`;
    const marks = [number === undefined ? '' : `${number}.`];
    return { record, texts, lines: texts.map((text, index) => `${(marks[index] ?? '').padStart(width)}${text}`) };
  });
  // The steps of a shrunk run are what the failure needs, so none of them is left out.
  const byHand = shrunk?.isByHand === true ? all.findLastIndex(({ record }) => record.atMs <= run.lastFaultMs) + 1 : 0;
  const endsIdle = isStalled(run) || (numbers !== undefined && run.verdict.state === 'holds');
  const idleFrom = endsIdle ? Math.max(byHand, all.findLastIndex(({ record }) => isChange(record)) + 1) : all.length;
  const busy = linesOf(all.slice(byHand, idleFrom));
  const isWhole = isAskedFor && shrunk === null && !run.isCutOff;
  return [
    ...linesOf(all.slice(0, byHand)),
    ...(byHand > 0 && busy.length > 0 ? ['from here on, the network has no faults:'] : []),
    ...(isWhole ? busy : endsOf(busy)),
    ...idleLines(all.slice(idleFrom)),
  ];
}

const linesOf = (printed: readonly Printed[]): readonly string[] => printed.flatMap(({ lines }) => lines);

function endsOf(lines: readonly string[]): readonly string[] {
  const leftOut = lines.length - 2 * linesAtEachEndMax;
  if (leftOut <= 1) return lines;
  return lines.toSpliced(linesAtEachEndMax, leftOut, `(${formatThousands(leftOut)} lines are left out)`);
}

const changingEffects: readonly Effect['type'][] = ['state', 'decide', 'invoke', 'respond'];

const isChange = (record: TraceRecord): boolean =>
  record.kind === 'step'
    ? record.effects.some(({ type }) => changingEffects.includes(type))
    : record.kind === 'process' || record.kind === 'faults';

/** The steps that change no state: each once, with how often it happens. The run's own remarks follow. */
function idleLines(printed: readonly Printed[]): readonly string[] {
  const steps = printed.filter(({ record, lines }) => record.node !== null && lines.length > 0);
  const kinds = new Map<string, { readonly lines: readonly string[]; count: number }>();
  for (const { record, texts, lines } of steps) {
    const key = keyOf(record, texts);
    const kind = kinds.get(key) ?? { lines, count: 0 };
    kind.count++;
    kinds.set(key, kind);
  }
  if (kinds.size === steps.length && steps.length <= idleStepsMax) return linesOf(printed);
  const shown = [...kinds.values()]
    .slice(0, idleStepsMax)
    .flatMap(({ lines: [first = '', ...more], count }) => [
      count === 1 ? first : `${first}  (${formatThousands(count)} times)`,
      ...more,
    ]);
  const until = secondsOf(steps.at(-1)?.record.atMs ?? 0);
  return [
    `after this, no node changes its state. Until ${until} s, only these steps repeat:`,
    ...shown,
    ...(kinds.size > idleStepsMax ? [`(and ${formatQuantity(kinds.size - idleStepsMax, 'other step')})`] : []),
    ...linesOf(printed.filter(({ record }) => record.node === null)),
  ];
}

/** Equal for steps that take the same message, and for others that read alike but for their time. */
function keyOf(record: TraceRecord, lines: readonly string[]): string {
  if (record.kind === 'step' && record.input.type === 'message') return JSON.stringify([record.node, record.input]);
  return lines.map((line) => line.trimStart().slice(secondsOf(record.atMs).length)).join();
}

/** For each node, the last step that changed its state. */
const lastChangesOf = (records: readonly TraceRecord[]): ReadonlyMap<number, StepRecord> =>
  new Map(records.flatMap((each) => (each.kind === 'step' && hasEffect(each, 'state') ? [[each.node, each]] : [])));

/** Each node's state at the end of a stall, and when it last changed. */
export function stateLines({ states, records }: ProtocolRun): readonly string[] {
  const lastChanges = lastChangesOf(records);
  const words = states.slice(0, statesShownMax).map((state, node) => {
    const step = lastChanges.get(node);
    const text = step?.effects.find((effect) => effect.type === 'state')?.text ?? '{}';
    return state === null ? 'down' : step === undefined ? '' : `${stateWords(text)}  (since ${secondsOf(step.atMs)})`;
  });
  if (words.every((each) => each === '')) return [];
  const more = states.length > words.length ? [`  and ${states.length - words.length} more`] : [];
  return ['the nodes at the end:', ...words.map((each, node) => `  n${node}: ${each}`), ...more];
}
