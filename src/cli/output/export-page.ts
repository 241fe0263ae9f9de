/** Writes a run as one web page that opens without a network: `--as html` and `:export html`. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { endRecordAfter } from '../../recording/session.js';
import type { PageData, PageLecture } from '../../page/page-data.js';
import type { TraceRecord } from '../../schema/trace.js';
import { formatThousands } from '../../views/words/words.js';
import type { Installation } from '../basics/installation.js';

/** Maximum number of records on a page. With more records, a browser takes too long to open the page. */
export const pageRecordsMax = 50_000;

type PageInstallation = Pick<Installation, 'pagePath'>;

/**
 * Inserts the data into the HTML template that ships with paxos-tui. The data is gzipped and base64-encoded, so it
 * needs no HTML escaping.
 */
export function pageText(data: PageData, records: readonly TraceRecord[], { pagePath }: PageInstallation): string {
  const lines = [data, ...records].map((line) => JSON.stringify(line)).join('\n');
  const packed = gzipSync(lines, { level: 9 }).toString('base64');
  return readFileSync(pagePath, 'utf8').replace('/*DATA*/', () => packed);
}

/** Returns an error if the HTML would be printed to a terminal, or null if it goes to a file or a pipe. */
export const pageOutputProblem = (out: string | undefined): string | null =>
  out === undefined && process.stdout.isTTY ? '--as html needs an output file: add --out FILE' : null;

/** The page, or an error if the run is too large. `fittingPart` suggests a shorter time range, such as "--to 900ms". */
type PageResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly reason: string; readonly isTooLarge: true; readonly fittingPart: string };

export function runPageText(
  records: readonly TraceRecord[],
  { fromMs, toMs, lecture }: { readonly fromMs: number; readonly toMs: number; readonly lecture?: PageLecture },
  installation: PageInstallation,
): PageResult {
  const shown = records.filter(({ atMs, kind }) => atMs <= toMs || kind === 'run');
  if (shown.length > pageRecordsMax) {
    // Suggest a time at which to cut the run. Records are only roughly sorted by time, so the cut may keep a few more
    // records than we expect. Leave a margin of 2%.
    const fitting = shown[Math.floor(0.98 * pageRecordsMax)];
    const limit = `a web page can hold at most ${formatThousands(pageRecordsMax)} records, and this run has more`;
    const window = `${fromMs > 0 ? `--from ${Math.floor(fromMs)}ms ` : ''}--to ${Math.floor(fitting?.atMs ?? toMs)}ms`;
    const reason = `${limit}; choose a part of the run, for example with ${window}`;
    return { ok: false, isTooLarge: true, reason, fittingPart: window };
  }
  const last = shown.at(-1);
  const end =
    last === undefined || last.kind === 'end' ? [] : [endRecordAfter(shown, last, 'the run is shown only up to here')];
  return { ok: true, text: pageText({ type: 'run', fromMs, lecture }, [...shown, ...end], installation) };
}
