/** Writes a table as CSV (RFC 4180), for a spreadsheet. */
import { printable } from './printable.js';

export const csvOf = (rows: readonly (readonly string[])[]): string =>
  rows.map((row) => `${row.map(csvCell).join(',')}\r\n`).join('');

/** A user's text may begin like a formula. It then gets an apostrophe, so that a spreadsheet does not run it. */
function csvCell(text: string): string {
  const plain = printable(text);
  const harmless = /^[=+\-@]/.test(plain) ? `'${plain}` : plain;
  return /[",]/.test(harmless) ? `"${harmless.replaceAll('"', '""')}"` : harmless;
}
