/** A second count of the table under the plots, from the rules in docs/limits.md. */
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { answered, hasSteps, onClock, percentile, type Recount } from './recount.js';

type Span = { readonly fromMs: number; readonly toMs: number };
type Change = { readonly atMs: number; readonly kind: 'fault' | 'repair' | 'setting' };

export type TableRow = {
  readonly fromMs: number;
  readonly answerCount: number;
  readonly lacksAnswers: boolean;
  readonly answersPerSecond: number | undefined;
  readonly medianWaitMs: number | undefined;
  readonly longestPause: { readonly ms: number; readonly isGrowing: boolean } | undefined;
  readonly lostCount: number;
  readonly arrivedCount: number;
};

export function recountTable(raw: readonly TraceRecord[], recount: Recount, endMs: number): readonly TableRow[] {
  const records = onClock(raw).toSorted((one, other) => one.atMs - other.atMs);
  const answersMs = answered(recount.requests)
    .map(({ answeredAtMs = 0 }) => answeredAtMs)
    .sort((one, other) => one - other);
  const rows = rowsOf(records, answersMs[0] ?? Number.POSITIVE_INFINITY);
  const busy = busySpans(recount, endMs);
  const pauses = busy.flatMap((span) => cutAt(span, answersMs));
  const messages = messagesOf(records);
  const reports = reportsOf(records);
  return rows.map((row) => {
    if (!hasSteps(recount.preset)) return reportedRow(row, rows, reports);
    const isInRow = (atMs: number): boolean => rowAt(rows, atMs) === row;
    const answerCount = answersMs.filter(isInRow).length;
    const own = busy.filter(({ fromMs, toMs }) => fromMs < row.toMs && toMs > row.fromMs);
    const busyMs = Math.min(row.toMs, own.at(-1)?.toMs ?? 0) - Math.max(row.fromMs, own[0]?.fromMs ?? 0);
    const waits = recount.waits.filter(({ atMs }) => isInRow(atMs));
    const meanWaitMs = waits.reduce((sum, { waitMs }) => sum + waitMs, 0) / Math.max(1, waits.length);
    const isShort = answerCount >= 10 && busyMs < Math.min(2_000, Math.max(10, 2 * meanWaitMs));
    const pause = pauses
      .map(({ fromMs, toMs }) => ({ fromMs: Math.max(fromMs, row.fromMs), toMs: Math.min(toMs, row.toMs) }))
      .filter((span) => lengthMs(span) > 0)
      .sort((one, other) => lengthMs(one) - lengthMs(other))
      .at(-1);
    const reachesEnd = row === rows.at(-1) && pause?.toMs === endMs;
    const isGrowing = reachesEnd && !answersMs.includes(endMs) && isWaitingAtEnd(recount);
    const ownMessages = messages.filter(({ atMs }) => isInRow(atMs));
    return {
      fromMs: row.fromMs,
      answerCount,
      lacksAnswers: false,
      answersPerSecond: busyMs > 0 && !isShort ? (1_000 * answerCount) / busyMs : undefined,
      medianWaitMs: percentile(
        waits.map(({ waitMs }) => waitMs),
        0.5,
      ),
      longestPause: pause && { ms: lengthMs(pause), isGrowing },
      lostCount: ownMessages.reduce((sum, { lost }) => sum + lost, 0),
      arrivedCount: ownMessages.reduce((sum, { arrived }) => sum + arrived, 0),
    };
  });
}

type Report = Span & {
  readonly answerCount: number;
  readonly mayHaveAnswers: boolean;
  readonly waitsMs: readonly number[];
  readonly lost: number;
  readonly arrived: number;
};

function reportedRow(row: Span, rows: readonly Span[], reports: readonly Report[]): TableRow {
  const isInside = ({ fromMs, toMs }: Span): boolean =>
    fromMs === toMs ? rowAt(rows, toMs) === row : row.fromMs <= fromMs && toMs <= row.toMs;
  const overlaps = ({ fromMs, toMs }: Span): boolean => Math.max(fromMs, row.fromMs) < Math.min(toMs, row.toMs);
  const own = reports.filter(isInside);
  return {
    fromMs: row.fromMs,
    answerCount: own.reduce((sum, { answerCount }) => sum + answerCount, 0),
    lacksAnswers: reports
      .filter(overlaps)
      .some((each) => each.mayHaveAnswers || (each.answerCount > 0 && !isInside(each))),
    answersPerSecond: undefined,
    medianWaitMs: percentile(
      own.flatMap(({ waitsMs }) => waitsMs),
      0.5,
    ),
    longestPause: undefined,
    lostCount: own.reduce((sum, { lost }) => sum + lost, 0),
    arrivedCount: own.reduce((sum, { arrived }) => sum + arrived, 0),
  };
}

/** The reports of counts, and those that killed or paused clients owe. */
function reportsOf(records: readonly TraceRecord[]): readonly Report[] {
  const none = { atMs: 0, invoked: 0, answered: 0, lost: 0, received: 0 };
  const latest = new Map<NodeId, typeof none & { readonly pausedAtMs?: number }>();
  return records.flatMap((record): readonly Report[] => {
    if (record.kind !== 'counts' && record.kind !== 'process') return [];
    const { atMs } = record;
    const node = record.kind === 'counts' ? record.node : record.subject;
    const before = latest.get(node) ?? { ...none, pausedAtMs: atMs };
    const span = { fromMs: Math.max(before.atMs, (before.pausedAtMs ?? atMs) - 500), toMs: atMs };
    if (record.kind === 'process') {
      if (record.event.type === 'spawned') latest.set(node, { ...none, atMs });
      if (record.event.type === 'paused') latest.set(node, { pausedAtMs: atMs, ...before });
      const mayHaveAnswers = ['exited', 'paused'].includes(record.event.type) && before.invoked > before.answered;
      return [{ ...span, mayHaveAnswers, answerCount: 0, waitsMs: [], lost: 0, arrived: 0 }];
    }
    latest.set(node, record);
    return [
      {
        ...span,
        mayHaveAnswers: false,
        answerCount: record.answered - before.answered,
        waitsMs: record.latencies.flatMap(({ us, count }) => Array<number>(count).fill(us / 1_000)),
        lost: record.lost - before.lost,
        arrived: record.received - before.received,
      },
    ];
  });
}

const lengthMs = ({ fromMs, toMs }: Span): number => toMs - fromMs;

const isWaitingAtEnd = ({ requests }: Recount): boolean =>
  requests.some(({ answeredAtMs, givenUpAtMs }) => answeredAtMs === undefined && givenUpAtMs === undefined);

function rowsOf(records: readonly TraceRecord[], firstAnswerMs: number): readonly Span[] {
  const groups: Change[] = [];
  for (const change of changesOf(records).filter(({ atMs }) => atMs > firstAnswerMs)) {
    const last = groups.at(-1);
    if (last?.kind !== change.kind || change.atMs - last.atMs > 1_000) groups.push(change);
  }
  const beginningsMs = [0, firstAnswerMs, ...groups.map(({ atMs }) => atMs)].filter(Number.isFinite);
  return beginningsMs.map((fromMs, index) => ({ fromMs, toMs: beginningsMs[index + 1] ?? Number.POSITIVE_INFINITY }));
}

/** Knows the changes that the random users make. */
function changesOf(records: readonly TraceRecord[]): readonly Change[] {
  const changes: Change[] = [];
  const loads = new Map<string, unknown>();
  let rules: readonly unknown[] = [];
  let pace = '';
  for (const record of records) {
    const note = (kind: Change['kind']): void => void changes.push({ atMs: record.atMs, kind });
    const noteLoad = (workload: unknown): void => {
      const process = `${record.node} ${record.incarnation}`;
      if (!isDeepStrictEqual(loads.get(process), workload)) note('setting');
      loads.set(process, workload);
    };
    if (record.kind === 'run') pace = record.preset.pace;
    else if (record.kind === 'pace' && record.pace !== pace) {
      pace = record.pace;
      note('setting');
    } else if (record.kind === 'step' && record.input.type === 'load') noteLoad(record.input.workload);
    else if (record.kind === 'counts') noteLoad(record.workload);
    else if (record.kind === 'faults' && !isDeepStrictEqual(record.settings.rules, rules)) {
      note(
        record.settings.rules.every((rule) => rules.some((old) => isDeepStrictEqual(old, rule))) ? 'repair' : 'fault',
      );
      rules = record.settings.rules;
    } else if (record.kind === 'process') {
      const { event, subjectIncarnation } = record;
      const isFault = event.type === 'ending' || event.type === 'paused';
      if (isFault || event.type === 'resumed' || (event.type === 'spawned' && subjectIncarnation > 1))
        note(isFault ? 'fault' : 'repair');
    }
  }
  return changes;
}

/** The start includes its last moment. Every other row includes its first. */
function rowAt(rows: readonly Span[], atMs: number): Span | undefined {
  const [start] = rows;
  return start !== undefined && atMs <= start.toMs ? start : rows.findLast(({ fromMs }) => fromMs <= atMs);
}

/** The stretches of time in which some request waited. */
function busySpans({ requests }: Recount, endMs: number): readonly Span[] {
  const spans: Span[] = [];
  for (const request of requests.toSorted((one, other) => one.askedAtMs - other.askedAtMs)) {
    const { askedAtMs, answeredAtMs = endMs, givenUpAtMs = endMs } = request;
    const toMs = Math.min(answeredAtMs, givenUpAtMs);
    const last = spans.at(-1);
    if (last === undefined || askedAtMs > last.toMs) spans.push({ fromMs: askedAtMs, toMs });
    else spans[spans.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, toMs) };
  }
  return spans.filter((span) => lengthMs(span) > 0);
}

function cutAt({ fromMs, toMs }: Span, timesMs: readonly number[]): readonly Span[] {
  const ends = [...new Set(timesMs.filter((atMs) => fromMs < atMs && atMs < toMs)), toMs];
  return ends.map((endMs, index) => ({ fromMs: ends[index - 1] ?? fromMs, toMs: endMs }));
}

/** The random users duplicate no messages. */
function messagesOf(records: readonly TraceRecord[]) {
  return records.flatMap((record) => {
    const { atMs, node } = record;
    if (record.kind === 'fate' && record.fate === 'lost') return { atMs, lost: 1, arrived: 0 };
    if (record.kind === 'step' && record.input.type === 'message' && record.input.from !== node)
      return { atMs, lost: 0, arrived: 1 };
    return [];
  });
}
