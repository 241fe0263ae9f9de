/** paxos-tui export FILE --as chart or csv: what each fault cost. The recording is streamed, so it may have any length. */
import { chartSvgOf } from '../../recording/chart-svg.js';
import { cutOffReasonOf, isSavedEnd } from '../../schema/trace.js';
import { ReorderBuffer } from '../../timeline/reorder-buffer.js';
import { periodCsvOf } from '../../views/charts/period-csv.js';
import { Series } from '../../views/charts/series.js';
import { printable } from '../../views/words/printable.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { readWithProgress } from '../output/read-with-progress.js';
import { writeOutput } from '../output/record-file.js';

type ChartOptions = { readonly format: 'chart' | 'csv'; readonly toMs: number; readonly out: string | undefined };

export async function exportChart(file: string, { format, toMs, out }: ChartOptions): Promise<number> {
  const series = new Series({ keepsAllPeriods: format === 'csv' });
  const reorder = new ReorderBuffer();
  let lastAtMs = 0;
  let cutOffReason = null as string | null;
  const foldReady = (everything: boolean): void => {
    for (const record of reorder.takeReady(everything)) if (record.atMs <= toMs) series.fold(record);
  };
  const read = await readWithProgress(file, (record) => {
    lastAtMs = Math.max(lastAtMs, record.atMs);
    if (record.kind === 'end' && !isSavedEnd(record)) cutOffReason = cutOffReasonOf(record);
    reorder.add(record);
    foldReady(record.kind === 'run');
    return null;
  });
  if (!read.ok) return exitWithUsageError(read.reason);
  foldReady(true);
  const atMs = Math.min(toMs, lastAtMs);
  const made = format === 'csv' ? periodCsvOf(series, atMs) : { text: chartSvgOf(series, atMs), warnings: [] };
  if (made === null || made.text === null) return exitWithUsageError(`${file}: the recording is empty`);
  if (read.missingEndRecord !== null) printNotice(`${file}: the end of the recording is missing`);
  if (cutOffReason !== null) printNotice(`${file}: the run was cut off: ${printable(cutOffReason)}`);
  for (const warning of made.warnings) printNotice(`${file}: ${warning}`);
  return writeOutput(made.text, out);
}
