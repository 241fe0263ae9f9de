/** A recording as a schedule: the steps to take again, and the failure to look for. */
import { createJudge } from '../../../checker/judge.js';
import type { Violation } from '../../../checker/verdict/verdict.js';
import { maxOf } from '../../../collections/long-lists.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { goalWithinMs } from '../../../schema/protocol-finding.js';
import { cutOffReasonOf, isSavedEnd, type RunStartRecord, type TraceRecord } from '../../../schema/trace.js';
import { hasEffect } from '../../../views/trace/step.js';
import { formatQuantity } from '../../../views/words/words.js';
import { OwnProtocolOutcome } from '../check/own-protocol-outcome.js';
import { clientsOf } from '../core/client-requests.js';
import type { ClientWait } from '../core/protocol-client.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { ownLayout } from '../layout.js';
import { historyOf, type RecordedHistory } from './recorded-history.js';
import { type Happening, type Result, type Step, stepsOf } from './steps.js';

/** What a recording shows. If it is `unknown`, a run without a failure proves nothing. */
type RecordedFailure =
  | { readonly kind: 'violation'; readonly violation: Violation }
  | { readonly kind: 'undone' }
  | { readonly kind: 'unknown'; readonly reason: string }
  | { readonly kind: 'none' };

export type Schedule = {
  readonly seed: number;
  readonly configuration: ClusterLayout;
  readonly failure: RecordedFailure;
  /** The names of those that the recorded file had. */
  readonly invariants: readonly string[];
  readonly clientWaits: readonly ClientWait[];
  readonly starts: ReadonlyMap<NodeId, Result>;
  /** These must all be taken. Those of a stall end with its last fault. */
  readonly steps: readonly Step[];
  readonly stepsEndMs: number;
  readonly origins: RecordedHistory['origins'];
  /** The further steps of a stall. They are one way for a sound network to go on, and are followed while they fit. */
  readonly rest: readonly Step[];
  /** The messages whose loss is part of a stall. All others arrive after the steps. */
  readonly lost: ReadonlySet<string>;
  /** The longest timer in a stall. It did not excuse the stall, so it does not excuse it the next time. */
  readonly longestTimerMs: number;
};

/** Without faults, no message or timer is handled later than this: its way, the write before it, and its own write. */
export const onTimeMs = 20;

/** Returns a sentence without a subject if the recording is not one of such a protocol. */
export function readSchedule(records: readonly TraceRecord[], protocol: UserProtocol): Schedule | string {
  const [run] = records;
  if (run?.kind !== 'run') return 'is not a recording of a run';
  const { name, configuration } = run.preset;
  if (!ownLayout.matches(configuration))
    return `is a recording of "${name}", which is no protocol file. Give one that a search of your file has saved`;
  const recorded = sizeText(configuration.guests?.nodes.length ?? 0, configuration.clients.length);
  const present = sizeText(protocol.nodes, clientsOf(protocol).length);
  if (recorded !== present)
    return `has the steps of ${recorded}, but the protocol has ${present}. Change it back, or search again`;
  const setsUnnamedTimer = (record: TraceRecord): boolean =>
    record.kind === 'step' &&
    record.node < protocol.nodes &&
    hasEffect(record, 'set-timer') &&
    !hasEffect(record, 'timer-named');
  if (records.some(setsUnnamedTimer))
    return 'is of an old version, which did not record the names of timers. Search again';
  return scheduleOf(run, records);
}

const sizeText = (nodes: number, clients: number): string =>
  `${formatQuantity(nodes, 'node')} and ${formatQuantity(clients, 'client')}`;

/** `whole` is the history of the run, which has even the steps that its records lack. */
export function scheduleOf(
  run: RunStartRecord,
  records: readonly TraceRecord[],
  whole?: readonly Happening[],
): Schedule {
  const failure = failureOf(run, records);
  const violation = failure.kind === 'violation' ? failure.violation : null;
  const untilMs = violation === null ? Number.POSITIVE_INFINITY : maxOf(violation.evidence.map(({ atMs }) => atMs));
  const ofRecords = historyOf(run, records, untilMs);
  const recorded = { ...ofRecords, history: whole ?? ofRecords.history };
  const { starts, steps } = stepsOf(recorded.history);
  const { seed, configuration } = run.preset;
  return {
    seed,
    configuration,
    failure,
    invariants: records.flatMap((record) =>
      record.kind === 'finding' && record.finding.type === 'checks' ? record.finding.invariants : [],
    ),
    clientWaits: clientWaitsIn(recorded.history, configuration.clients),
    starts,
    origins: recorded.origins,
    ...(isStall(failure)
      ? splitAtLastFault(starts, steps, recorded)
      : { steps, stepsEndMs: 0, rest: [], lost: new Set(), longestTimerMs: 0 }),
  };
}

export const isStall = (failure: RecordedFailure): boolean =>
  failure.kind === 'undone' || (failure.kind === 'violation' && failure.violation.property === 'progress');

/** Returns the record of each step that a schedule of these records has, with its number. */
export function stepNumbersOf(records: readonly TraceRecord[]): ReadonlyMap<TraceRecord, number> {
  const [run] = records;
  if (run?.kind !== 'run') return new Map();
  const { steps, origins } = scheduleOf(run, records);
  return new Map(steps.map(({ happening, number }) => [origins.get(happening) ?? run, number]));
}

function failureOf(run: RunStartRecord, records: readonly TraceRecord[]): RecordedFailure {
  const judge = createJudge(false);
  const outcome = new OwnProtocolOutcome();
  for (const record of records) {
    judge.fold(record);
    outcome.fold(record);
  }
  const { verdict, endRecord } = judge.finish();
  const [violation] = verdict.violations;
  if (violation !== undefined) return { kind: 'violation', violation };
  const cutOff = isSavedEnd(endRecord) ? null : cutOffReasonOf(endRecord);
  if (cutOff !== null) return { kind: 'unknown', reason: `it is cut off (${cutOff})` };
  if (outcome.answerCheck === 'unjudged') return { kind: 'unknown', reason: 'its answers could not be checked' };
  // A run that somebody watches may be ended at any time.
  const wasEndedEarly = (run.url !== null || isSavedEnd(endRecord)) && endRecord.atMs < goalWithinMs;
  if (outcome.state().state !== 'failed' || wasEndedEarly) return { kind: 'none' };
  const { rules = [], groups = [] } = records.findLast((record) => record.kind === 'faults')?.settings ?? {};
  if (rules.length + groups.length === 0) return { kind: 'undone' };
  return { kind: 'unknown', reason: 'its work was left undone under faults of the network that never ended' };
}

/** The last fault is the last step that a sound network would not have had, or whose message it would not have lost. */
function splitAtLastFault(
  starts: ReadonlyMap<NodeId, Result>,
  all: readonly Step[],
  { history, networkChangedMs, endMs }: RecordedHistory,
): Pick<Schedule, 'steps' | 'stepsEndMs' | 'rest' | 'lost' | 'longestTimerMs'> {
  const arrived = new Set<string>();
  const lost = new Set<string>();
  let count = 0;
  for (const step of all) {
    const isOnTime = 'sinceMs' in step && step.atMs - Math.max(step.sinceMs, networkChangedMs) <= onTimeMs;
    const isCopy = step.type === 'message' && arrived.has(step.id);
    if (!isOnTime || isCopy || step.atMs < networkChangedMs) count = step.number;
    if (step.type === 'message') arrived.add(step.id);
  }
  const lastTypes = new Map(all.filter(({ type }) => type !== 'disk').map(({ node, type }) => [node, type]));
  const isGone = (node: NodeId): boolean => lastTypes.get(node) === 'crash' || lastTypes.get(node) === 'pause';
  const firstStarts = [...starts.values()].map(({ sent }) => ({ sent, number: 0, atMs: 0 }));
  for (const { sent, number, atMs } of [...firstStarts, ...all]) {
    // When the time is up, some messages are still on their way.
    if (endMs >= goalWithinMs && endMs - atMs <= onTimeMs) break;
    for (const { id } of sent.filter(({ id, to }) => !arrived.has(id) && !isGone(to))) {
      lost.add(id);
      count = Math.max(count, number);
    }
  }
  const effects = history.flatMap((happening) => (happening.kind === 'step' ? happening.effects : []));
  const timersMs = effects.map((effect) => (effect.type === 'set-timer' ? effect.maxMs : 0));
  const steps = all.slice(0, count);
  const rest = all.slice(count);
  return { steps, stepsEndMs: networkChangedMs, rest, lost, longestTimerMs: maxOf(timersMs, 0) };
}

/** A client that waits before a request sets the only kind of timer that is no retry. */
function clientWaitsIn(history: readonly Happening[], clients: readonly NodeId[]): readonly ClientWait[] {
  return clients.flatMap((client) => {
    const waits: ClientWait[] = [];
    let index = 0;
    for (const happening of history) {
      if (happening.kind !== 'step' || happening.node !== client) continue;
      if (happening.input.type === 'boot') index = 0;
      for (const effect of happening.effects) {
        if (effect.type === 'respond') index++;
        if (effect.type === 'set-timer' && effect.timer.type === 'lane-due')
          waits.push({ client, index, waitMs: effect.minMs });
      }
    }
    return waits;
  });
}
