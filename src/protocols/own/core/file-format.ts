/**
 * The format of a protocol file. A file may use any plain name for a purpose of its own, so a name gets a meaning only
 * in files that export `paxosTuiFormat`. A file without this mark has format 1, and keeps its meaning.
 */
import { noAssumptions } from '../../../paxos/settings/assumptions.js';
import { decisionText } from './user-values.js';

export type FileFormat = 1 | 2;

const latestFormat = 2;
export const formatMark = `export const paxosTuiFormat = ${latestFormat}`;

/** The exports that only marked files have. Each function tells whether a value looks as if it was meant as one. */
const markedExports = {
  assumptions: (value: unknown): boolean => Object.keys(value ?? {}).some((name) => name in noAssumptions),
  nodesNeeded: (value: unknown): boolean => Number.isInteger(value),
  clients: (value: unknown): boolean => Array.isArray(value) && value.length > 0 && value.every(Array.isArray),
  model: (value: unknown): boolean => typeof value === 'object' && value !== null && 'apply' in value,
} as const;

export type MarkedExports = { readonly [Name in keyof typeof markedExports]?: unknown };

type Exports = { readonly paxosTuiFormat?: unknown };

export const formatOf = ({ paxosTuiFormat }: Exports): FileFormat => (paxosTuiFormat === 2 ? 2 : 1);

/** The only way to the exports of format 2. An unmarked file has none of them. */
export const markedExportsOf = (protocol: Exports): MarkedExports =>
  formatOf(protocol) === 1 ? {} : (protocol as MarkedExports);

/** Returns why the mark cannot be read, or null if it can or there is none. */
export function formatProblem({ paxosTuiFormat: mark }: Exports): string | null {
  if (mark === undefined || mark === 1 || mark === latestFormat) return null;
  return Number.isInteger(mark) && Number(mark) > latestFormat
    ? `paxosTuiFormat: the file has format ${mark}, but this paxos-tui reads only 1 and ${latestFormat}; update it`
    : `paxosTuiFormat: expected the number 1 or ${latestFormat}, found ${decisionText(mark)}; write "${formatMark}"`;
}

/** Returns a sentence for each export of an unmarked file that seems to lack only the mark. */
export const unmarkedExportWarnings = (protocol: Exports): readonly string[] =>
  protocol.paxosTuiFormat !== undefined
    ? []
    : Object.entries(markedExports)
        .filter(([name, looksMeant]) => looksMeant((protocol as { readonly [name: string]: unknown })[name]))
        .map(([name]) => `"${name}" has no effect without the mark of the file's format; add "${formatMark}"`);
