/** Judges the run of a scenario so far. The sentences here are for screens; files get notation/findings.ts. */
import { createEndRecord } from '../../schema/trace.js';
import { createJudge } from '../../checker/judge.js';
import type { Verdict, Violation } from '../../checker/verdict/verdict.js';
import { BlockedReason } from '../../checker/blocked/blocked-reason.js';
import { obstacleText } from '../../checker/blocked/obstacle-text.js';
import { labelInView } from '../../checker/blocked/obstacles.js';
import type { NodeId } from '../../paxos/ballot.js';
import { lacksQuorum, type Obstacle, type UnavailableNode } from '../../checker/verdict/obstacle.js';
import type { Move } from './move.js';
import type { RunEndRecord, TraceRecord } from '../../schema/trace.js';

/** Returns one sentence, or one for each violated property. */
export function verdictSentences(trace: readonly TraceRecord[]): readonly string[] {
  const { violations, violationCount, unknown, checked, lostDisks } = judgeEndedTrace(trace);
  const sentences = checked.flatMap((name) => {
    const first = violations.find(({ property }) => property === name);
    return first === undefined ? [] : [`${name} is violated: ${first.text}`];
  });
  const unseen = violationCount - violations.length;
  const more = unseen > 0 ? [`and ${unseen} more violations`] : [];
  const gaps = unknown.slice(0, 1).map((reason) => `the check is incomplete, because ${reason}`);
  const lines = [...(lostDisks === undefined ? [] : [lostDisks]), ...sentences, ...more, ...gaps];
  return lines.length === 0 ? ['all properties hold so far'] : lines;
}

/**
 * Returns what keeps the cluster from deciding, or null. The trace does not show that nodes wait for a held disk. They
 * are as silent as paused nodes, so they are to blame if the cluster would lack them in a pause.
 */
export function obstacleIn(trace: readonly TraceRecord[], awaitingDisk: readonly NodeId[]): Obstacle | null {
  const blockedReason = new BlockedReason();
  for (const record of trace) blockedReason.fold(record);
  const inTrace = blockedReason.obstacle();
  if (lacksQuorum(inTrace)) return inTrace;
  for (const node of awaitingDisk) {
    const latest = trace.findLast((record) => record.kind === 'process' && record.subject === node);
    if (latest?.kind === 'process') blockedReason.fold({ ...latest, event: { type: 'paused' } });
  }
  const labels = awaitingDisk.map((node) => labelInView(blockedReason.view, node));
  return blameHeldDisks(blockedReason.obstacle(), labels) ?? inTrace;
}

/** Returns null if the obstacle does not list one of these nodes as unavailable. */
function blameHeldDisks(obstacle: Obstacle | null, labels: readonly string[]): Obstacle | null {
  if (obstacle?.kind === 'chosen-unlearned') {
    const cause = blameHeldDisks(obstacle.cause, labels);
    return cause === null ? null : { ...obstacle, cause };
  }
  if (obstacle === null || !('unavailable' in obstacle)) return null;
  const unavailable = obstacle.unavailable.map(
    (node): UnavailableNode => (labels.includes(node.label) ? { ...node, why: 'disk-held' } : node),
  );
  return unavailable.some(({ why }) => why === 'disk-held') ? { ...obstacle, unavailable } : null;
}

/** Returns the obstacle in the words of the dashboard. */
function obstacleSentence(obstacle: Obstacle | null): string {
  return obstacle === null ? 'nothing prevents the cluster from deciding' : obstacleText(obstacle);
}

/** Returns the sentences that a screen shows for the commands `verdict` and `obstacle`. Null for other commands. */
export function findingSentences(
  { type }: Move,
  trace: readonly TraceRecord[],
  awaitingDisk: readonly NodeId[],
): readonly string[] | null {
  if (type === 'obstacle') return [obstacleSentence(obstacleIn(trace, awaitingDisk))];
  return type === 'verdict' ? verdictSentences(trace) : null;
}

/** Checks the trace as a finished run. Without the end record, the checker might wait for more records. */
export function judgeEndedTrace(trace: readonly TraceRecord[]): Verdict {
  const judge = createJudge();
  for (const record of trace) judge.fold(record);
  judge.fold(endRecordOf(trace));
  return judge.verdict();
}

/** Creates an end record for a trace that has none. */
export function endRecordOf(trace: readonly TraceRecord[]): RunEndRecord {
  const last = trace.at(-1)?.atMs ?? 0;
  const sequence = trace.filter(({ node }) => node === null).length;
  return createEndRecord('the scenario is over', sequence, last);
}

export const isEvidenceRecord = (
  record: TraceRecord,
  { node, incarnation, sequence }: Violation['evidence'][number],
): boolean => record.node === node && record.incarnation === incarnation && record.sequence === sequence;
