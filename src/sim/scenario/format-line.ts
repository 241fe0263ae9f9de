/** The line by which a scenario or a lecture states its format. Files of the first releases have none: format 1. */

const currentFormat = 2;
export const formatLine = `format ${currentFormat}`;

export const isFormatLine = (line: string): boolean => /^\s*format(?:[\s:=]|$)/.test(line);

/** Returns what is wrong with a line that begins with "format", or null. */
export function formatProblem(line: string, isLate: boolean): string | null {
  if (isLate) return `"${formatLine}" must stand once, before the first command`;
  const format = Number(/^\s*format\s+(\d+)\s*$/.exec(line)?.[1]);
  if (format === currentFormat) return null;
  return format > currentFormat
    ? `this file has format ${format}, but this paxos-tui reads only up to ${formatLine}; use a later version`
    : `expected "${formatLine}", found "${line.trim()}"`;
}
