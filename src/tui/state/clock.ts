/** The one clock of the screen: running time, in which pauses do not count. Each `atMs` is a time of the trace. */
import { formatExactClock } from '../../views/words/words.js';
import type { RunFacts } from './facts.js';

type Timed = { readonly events: Pick<RunFacts['events'], 'timeMarks'> };

export const clockColumnWidth = 8;

const runningMsAt = ({ events }: Timed, atMs: number): number => events.timeMarks.runningTime.msAt(atMs);

export const clockText = (facts: Timed, atMs: number): string => formatExactClock(runningMsAt(facts, atMs));

/** The time for a column. From ten minutes on, the last digits give way: "12:07.25". */
export const clockCell = (facts: Timed, atMs: number): string =>
  clockText(facts, atMs).slice(0, clockColumnWidth).replace(/\.$/, '').padStart(clockColumnWidth);

export const runningMsBetween = (facts: Timed, fromMs: number, toMs: number): number =>
  runningMsAt(facts, toMs) - runningMsAt(facts, fromMs);

/** The event at "1:07.25", as the screen writes a time, or at "67.25s" or "250ms". Null for other text. */
export function eventAtTypedTime({ events }: RunFacts, text: string): number | null {
  const [, minutes, number, unit] = /^(?:(\d{1,5}):)?(\d{1,7}(?:\.\d{1,6})?)(ms|s)?$/.exec(text) ?? [];
  if (number === undefined || (minutes !== undefined && unit !== undefined)) return null;
  const typedMs = Number(minutes ?? 0) * 60_000 + Number(number) * (unit === 'ms' ? 1 : 1_000);
  // The screen rounds, and a time that is copied from a line must reach the event of that line.
  const runningMs = minutes === undefined ? typedMs : typedMs + 0.499;
  return events.eventAtTime(events.timeMarks.runningTime.lastMomentAt(runningMs));
}
