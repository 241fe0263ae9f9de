/** The charts' table as CSV, with what its numbers cannot say. */
import { type Fault, isEqual, withFault } from '../../faults/grammar/fault.js';
import { protocolLayouts, protocolOf } from '../../protocols/layouts.js';
import type { Preset } from '../../schema/preset.js';
import { csvOf } from '../words/csv.js';
import { formatCount, formatList } from '../words/words.js';
import { plainTable } from './period-table.js';
import type { Period } from './period.js';
import type { Series } from './series.js';

type PeriodCsv = { readonly text: string; readonly warnings: readonly string[] };

const namedRowsMax = 12;
const rowEachAdvice = 'for a row each, make changes after the first answer, and more than 1 s apart';

/** The table up to `atMs`, however few requests there were; null if the run has not begun. */
export function periodCsvOf(series: Series, atMs: number): PeriodCsv | null {
  const { preset, isCounted, changes } = series;
  if (preset === null) return null;
  const { periods, droppedPeriods } = series.periodsUntil(series.endMsAt(atMs));
  const warnings: string[] = [];
  if (droppedPeriods > 0)
    warnings.push(`the table lacks ${formatCount(droppedPeriods, 'earlier row')}; an export of the recording has all`);
  const mixed = periods.filter(hasReplacedFault).length;
  if (mixed > 0)
    warnings.push(`in ${formatCount(mixed, 'row')}, a network fault both begins and ends; ${rowEachAdvice}`);
  const mixedLoads = periods.filter(({ hasMixedLoads }) => hasMixedLoads);
  if (mixedLoads.length > 0) warnings.push(`several loads share ${rowsText(mixedLoads)}; ${rowEachAdvice}`);
  const limits = isCounted ? limitsOfCounts(periods, preset, series) : [];
  if (limits.length > 0) warnings.push(`${limits.join('; ')}; for exact figures, run with --set trace=steps`);
  if (changes.pace !== 'full') warnings.push('slow motion: costs compare only at --pace full');
  return { text: csvOf(plainTable(periods, { configuration: preset.configuration, isCounted })), warnings };
}

/** How this table differs from the one at the trace level `steps`. */
function limitsOfCounts(periods: readonly Period[], preset: Preset, series: Series): readonly string[] {
  const limits: string[] = [];
  const inexact = inexactPeriods(periods, series);
  if (inexact.length > 0)
    limits.push(`the nodes report counts only four times a second, which blurs ${rowsText(inexact)}`);
  if (series.changes.hadDuplicates) limits.push('duplicates count as messages');
  if (protocolLayouts[protocolOf(preset.configuration)].answersByLearning === true)
    limits.push('a value counts when it is acknowledged, not when it is printed');
  return limits;
}

/**
 * The periods that begin or end between two reports of counts, or when a client resumes. That client gets its answers
 * in the very millisecond, so their long waits may count on either side.
 */
export function inexactPeriods(periods: readonly Period[], { requests }: Series): readonly Period[] {
  const resumesClient = ({ changes }: Period): boolean =>
    changes.some((each) => each.type === 'up' && each.how === 'resumed' && requests.countsOf(each.node).asked > 0);
  return periods.filter(({ kind, lacksAnswers, leftOut }, index) => {
    const touchesFirstAnswer = kind === 'start' ? periods.length > 1 : periods[index - 1]?.kind === 'start';
    const awaitsReport = index === periods.length - 1 && requests.waiting > 0;
    const touchesResumption = periods.slice(index, index + 2).some(resumesClient);
    return (
      touchesFirstAnswer || touchesResumption || awaitsReport || lacksAnswers || leftOut.lost + leftOut.arrived > 0
    );
  });
}

function rowsText(periods: readonly Period[]): string {
  if (periods.length > namedRowsMax) return formatCount(periods.length, 'row');
  const times = new Set(periods.map(({ fromMs }) => String(Number((fromMs / 1_000).toFixed(3)))));
  return `the ${periods.length === 1 ? 'row' : 'rows'} from ${formatList([...times])} s`;
}

function hasReplacedFault({ changes }: Period): boolean {
  const ofNetwork = changes.filter((change) => change.type === 'network');
  const lasting = (ofNetwork.at(-1)?.all ?? []).flatMap(partsOf);
  return ofNetwork.some(({ begun }) =>
    begun.flatMap(partsOf).some((part) => !lasting.some((each) => isEqual(each, part))),
  );
}

/** One part for each link, since like faults on several links merge into one. */
const partsOf = (fault: Fault): readonly object[] => (fault.type === 'links' ? withFault([], fault) : [fault]);
