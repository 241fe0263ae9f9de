/** Converts the times of a trace to those of a preset's timed faults. */
import { maxOf } from '../../collections/long-lists.js';
import { type PaceName, paces } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import { nodesStartedLater, type Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { RunningTime } from './running-time.js';

export type PresetClock = {
  /**
   * Converts a record's timestamp to a value for a preset's `at` field. Time 0 is when all nodes were ready. Slow
   * motion is factored out: 10 s at a tenth of the speed become 1 s.
   */
  toPresetMs(atMs: number): number;
  paceAt(atMs: number): PaceName;
};

/** A part of the run with one pace and speed. It begins at the timestamp `fromMs`, which is `presetMs` of the plan. */
type Stretch = { readonly fromMs: number; readonly presetMs: number; readonly pace: PaceName; readonly speed: number };

export function createPresetClock(
  records: readonly TraceRecord[],
  preset: Preset,
  runningTime: Pick<RunningTime, 'msAt'>,
): PresetClock {
  const readyMs = nodesReadyAtMs(records, preset);
  const changes = records.filter((record) => record.kind === 'pace' || record.kind === 'clock');
  const presetMsIn = ({ fromMs, presetMs, pace, speed }: Stretch, atMs: number): number =>
    presetMs + ((runningTime.msAt(atMs) - runningTime.msAt(fromMs)) * speed) / paces[pace].timeScale;
  let first: Stretch = { fromMs: readyMs, presetMs: 0, pace: preset.pace, speed: 1 };
  const later: Stretch[] = [];
  for (const change of changes) {
    const before = later.at(-1) ?? first;
    const changed = change.kind === 'pace' ? { ...before, pace: change.pace } : { ...before, speed: change.speed };
    if (change.atMs <= readyMs) first = changed;
    else later.push({ ...changed, fromMs: change.atMs, presetMs: presetMsIn(before, change.atMs) });
  }
  const stretchAt = (atMs: number): Stretch => later.findLast(({ fromMs }) => fromMs <= atMs) ?? first;
  return { paceAt: (atMs) => stretchAt(atMs).pace, toPresetMs: (atMs) => presetMsIn(stretchAt(atMs), atMs) };
}

/** Returns the time at which all of the cluster's initial nodes were ready. Restarts do not count. */
function nodesReadyAtMs(records: readonly TraceRecord[], preset: Preset): number {
  const late = nodesStartedLater(preset);
  const firsts = new Map<NodeId, number>();
  for (const record of records) {
    if (record.kind !== 'process' || record.event.type !== 'ready' || late.has(record.subject)) continue;
    if (!firsts.has(record.subject)) firsts.set(record.subject, record.atMs);
  }
  return maxOf(firsts.values(), 0);
}
