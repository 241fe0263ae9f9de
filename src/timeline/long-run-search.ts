/** Finds moments in a run that is too long to read as a whole. */
import { decreeNumber } from '../paxos/ballot.js';
import { findMoment } from '../views/diagram/moments.js';
import type { Timeline } from './timeline.js';

type SearchedTimeline = Pick<
  Timeline,
  'total' | 'discarded' | 'timeOf' | 'eventOf' | 'recordsUntil' | 'recordsOfDecree' | 'clusterStateRecords'
>;

/** Normally, a slot is decided within this number of events. */
const slotEventsMax = 25_000;

/**
 * Returns the event that a text such as "slot 7", "1.r0" or "crashed" refers to, or null.
 *
 * For a slot, it searches only the events around that slot. For other text, it first searches the changes of the
 * cluster's state, starting after `event` and wrapping around. If that fails, it searches the oldest `eventsMax` events
 * that are still kept.
 */
export function findMomentOfLongRun(
  timeline: SearchedTimeline,
  moment: string,
  event: number,
  eventsMax: number,
): number | null {
  const [, slot] = /^slot (\d{1,9})$/.exec(moment) ?? [];
  const records = [
    ...(slot === undefined
      ? timeline.clusterStateRecords()
      : timeline.recordsOfDecree(decreeNumber(Number(slot)), timeline.total, 1, slotEventsMax).records),
  ];
  const now = timeline.timeOf(event);
  const later = records.findIndex(({ atMs }) => atMs > now);
  const found = (later === -1 ? null : findMoment(records, moment, later)) ?? findMoment(records, moment);
  const record = found === null ? undefined : records[found - 1];
  if (record !== undefined) return timeline.eventOf(record);
  const early = slot === undefined ? findMoment(timeline.recordsUntil(timeline.discarded + eventsMax), moment) : null;
  return early === null ? null : early + timeline.discarded;
}
