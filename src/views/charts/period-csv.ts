/** The charts' table as CSV, with what its numbers cannot say. */
import { isEqual } from '../../faults/grammar/fault.js';
import { csvOf } from '../words/csv.js';
import { formatCount } from '../words/words.js';
import { plainTable } from './period-table.js';
import type { Period } from './period.js';
import type { Series } from './series.js';

type PeriodCsv = { readonly text: string; readonly warnings: readonly string[] };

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
    warnings.push(
      `in ${formatCount(mixed, 'row')}, a network fault both begins and ends; ` +
        'for a row each, make changes after the first answer, and more than 1 s apart',
    );
  if (changes.pace !== 'full') warnings.push('slow motion: costs compare only at --pace full');
  return { text: csvOf(plainTable(periods, { configuration: preset.configuration, isCounted })), warnings };
}

function hasReplacedFault({ changes }: Period): boolean {
  const ofNetwork = changes.filter((change) => change.type === 'network');
  const last = ofNetwork.at(-1)?.all ?? [];
  return ofNetwork.some(({ begun }) => begun.some((fault) => !last.some((each) => isEqual(each, fault))));
}
