/** The situations between two events of a timeline (views/quiz). Going forward, each record is read only once. */
import { pushAll } from '../collections/long-lists.js';
import type { ClusterView } from '../views/trace/node-view.js';
import { createSituationFinder, type FoundSituation } from '../views/quiz/situation-finder.js';
import type { Timeline } from './timeline.js';

type Events = Pick<Timeline, 'discarded' | 'recordAt'>;
type Reading = { event: number; readonly find: ReturnType<typeof createSituationFinder> };

/** As many as a live run keeps. */
const lookBackEventsMax = 200_000;

const readings = new WeakMap<Events, Reading>();

export function situationsBetween(
  events: Events,
  { preset, logView }: ClusterView,
  after: number,
  last: number,
): readonly FoundSituation[] {
  if (preset === null) return [];
  const begin = Math.max(events.discarded, after - lookBackEventsMax);
  let reading = readings.get(events);
  if (reading === undefined || reading.event > after || reading.event < begin) {
    reading = { event: begin, find: createSituationFinder(preset, begin > 0 ? logView?.configurations : []) };
    readings.set(events, reading);
  }
  const found: FoundSituation[] = [];
  while (reading.event < last) {
    const record = events.recordAt(++reading.event);
    const situations = record === null ? [] : reading.find(record, reading.event);
    if (reading.event > after) pushAll(found, situations);
  }
  return found;
}
