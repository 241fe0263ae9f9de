/**
 * Formats input errors. Each is one line with the file and line number, the setting (such as `faults[0].at`), the
 * expected value, and the value that was found.
 */

export type DataPath = readonly (string | number)[];

/**
 * A mistake in a preset. `text` is the last part of the error message, for example:
 * `expected a duration such as 500ms or 2s, found "soon"`.
 */
export type Problem = {
  readonly path: DataPath;
  readonly text: string;
  /** Set if the key is missing. `text` then continues the key's name, without a colon. */
  readonly isMissing?: true;
};

/**
 * A mistake in a file that is read line by line. Lines count from 1. `lineNumber` is null if no single line is wrong.
 */
export type Mistake = { readonly lineNumber: number | null; readonly reason: string };

/** Maximum number of mistakes that are printed. */
const shownMistakesMax = 12;

/** Joins error messages, one per line. A long list is cut off with "and N more errors". */
export function joinSentences(sentences: readonly string[]): string {
  const rest = sentences.length - shownMistakesMax;
  const shown = rest <= 1 ? sentences : [...sentences.slice(0, shownMistakesMax), `and ${rest} more errors`];
  return shown.join('\n');
}

export const formatMistakes = (file: string, mistakes: readonly Mistake[]): string =>
  joinSentences(mistakes.map(({ lineNumber, reason }) => `${fileAndLine(file, lineNumber)}: ${reason}`));

export const fileAndLine = (file: string, lineNumber: number | null): string =>
  lineNumber === null ? file : `${file}:${lineNumber}`;

/** Formats a path as --set accepts it, such as `faults[0].at`. */
export function formatPath(path: DataPath): string {
  return path.map((part, index) => (typeof part === 'number' ? `[${part}]` : index === 0 ? part : `.${part}`)).join('');
}

/** Formats a value of the input for an error message, shortened to one line. */
export function quote(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return `a list of ${value.length} ${value.length === 1 ? 'item' : 'items'}`;
  if (typeof value === 'object') return 'a mapping (key: value)';
  const text = JSON.stringify(typeof value === 'string' ? value.toWellFormed() : value) ?? String(value);
  return text.length > 60 ? `${text.slice(0, 56)}..."` : text;
}

// A preset that is parsed but not yet validated. It knows the line of each setting, for error messages.

export type UncheckedPreset = {
  readonly data: unknown;
  /**
   * Returns where a setting is written, such as `mine.yaml:7`, for an error message. If the line is unknown, returns
   * only the file.
   */
  locationOf(path: DataPath): string;
};

export type UncheckedPresetResult =
  /** `warnings` has a line for each part of the file that the preset does not follow. */
  | {
      readonly ok: true;
      readonly uncheckedPreset: UncheckedPreset;
      readonly warnings?: string;
      readonly isClusterFile?: true;
    }
  /** `reason` is one sentence that begins with the error's location, such as `mine.yaml:7`. */
  | { readonly ok: false; readonly reason: string };

export const valueAtPath = (data: unknown, path: DataPath): unknown =>
  path.reduce<unknown>(
    (part, key) => (typeof part === 'object' && part !== null ? Reflect.get(part, key) : undefined),
    data,
  );
