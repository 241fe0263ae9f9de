/** The situations between two events of a timeline (views/quiz). Going forward, each record is read only once. */
import { pushAll } from '../collections/long-lists.js';
import type { Preset } from '../schema/preset.js';
import { createSituationFinder, type FoundSituation } from '../views/quiz/situation-finder.js';
import type { Timeline } from './timeline.js';

type Events = Pick<Timeline, 'discarded' | 'recordAt' | 'clusterStateRecords'>;
type Reading = { event: number; readonly find: ReturnType<typeof createSituationFinder> };

/** As many as a live run keeps. */
const lookBackEventsMax = 200_000;

const readings = new WeakMap<Events, Reading>();

export function situationsBetween(
  events: Events,
  preset: Preset,
  after: number,
  last: number,
): readonly FoundSituation[] {
  const begin = Math.max(events.discarded, after - lookBackEventsMax);
  let reading = readings.get(events);
  if (reading === undefined || reading.event > after || reading.event < begin) {
    reading = { event: begin, find: createSituationFinder(preset) };
    readings.set(events, reading);
    for (const record of events.clusterStateRecords(begin)) reading.find(record, 0);
  }
  const found: FoundSituation[] = [];
  while (reading.event < last) {
    const record = events.recordAt(++reading.event);
    const situations = record === null ? [] : reading.find(record, reading.event);
    if (reading.event > after) pushAll(found, situations);
  }
  return found;
}
