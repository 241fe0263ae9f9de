/** Finds an event, such as a slot's decision or a crash, in a very long run without reading the whole run. */
import { decreeNumber } from '../paxos/ballot.js';
import { findMoment } from '../views/diagram/moments.js';
import type { Timeline } from './timeline.js';

type SearchedTimeline = Pick<
  Timeline,
  'total' | 'discarded' | 'timeOf' | 'eventOf' | 'recordsUntil' | 'recordsOfDecree' | 'clusterStateRecords'
>;

/** A slot is normally decided within this many events. Used to limit how far a search such as "slot 7" reads. */
const slotEventsMax = 25_000;

/**
 * Returns the event that matches a search text such as "slot 7", "1.r0" or "crashed", or null.
 *
 * Only part of the run is searched. For "slot 7", we search the period in which slot 7 was proposed. For other text, we
 * try:
 * 1. Events that changed the cluster's state, such as crashes.
 * 2. The first `eventsMax` events of the timeline.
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
  const found = findMoment(records, moment, Math.max(0, later), true);
  const record = found === null ? undefined : records[found - 1];
  if (record !== undefined) return timeline.eventOf(record);
  const early = slot === undefined ? findMoment(timeline.recordsUntil(timeline.discarded + eventsMax), moment) : null;
  return early === null ? null : early + timeline.discarded;
}
