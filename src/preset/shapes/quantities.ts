/**
 * Schemas ("shapes") that validate and convert the simple values in a preset: durations, ratios, ids, client values.
 *
 * `about` is the help text that an editor shows. In `v.pipe(...)`, it must come before any `v.transform`. The JSON
 * Schema generator ignores everything after a transform.
 */
import * as v from 'valibot';
import { paces } from '../../faults/pace.js';
import { quote } from './problem.js';
import { nearestName } from '../../views/words/nearest.js';
import { durationMsOf, durationPattern, parseDelayRange } from '../../faults/grammar/fault-grammar.js';

/** Creates the error text "expected ..., found ...". The location in the file and the key's path are added later. */
export const expectedMessage = (what: string) => (issue: Issue) =>
  `expected ${what}${foundText(issue.input)}${quotesAdvice(issue)}`;

/** `expected` names the types that a shape takes, such as "number" or "(number | Array)". */
type Issue = { readonly input: unknown; readonly expected?: string | null };

/** Quotes make a text of a number, and of true and false. */
export function quotesAdvice({ input, expected }: Issue): string {
  if (typeof input !== 'string') return '';
  const isNumber = /^\d+$/.test(input) && expected?.includes('number');
  const isBoolean = /^(?:true|false)$/.test(input) && expected?.includes('boolean');
  return isNumber || isBoolean ? '. Write it without the quotes, which make it a text' : '';
}

/** Empty for a missing key, which has no value to quote. */
const foundText = (input: unknown): string => (input === undefined ? '' : `, found ${quote(input)}`);

export const durationMaxMs = 3_600_000;
export const clientValueLengthMax = 1_000;

/** A sentence to append to the help text of every duration that slow motion stretches. */
export const slowedDownNote =
  'If the run is slowed down (see the setting "pace"), this time is ' +
  `${paces.fast.timeScale} to ${paces.slow.timeScale} times as long.`;

/** The shape of a duration, such as `500ms`, `2s`, `1.5s` or `1m`. The result is in milliseconds. */
export function durationShape(about: string) {
  const message = expectedMessage('a duration such as 500ms or 2s');
  return v.pipe(
    v.string(message),
    v.description(about),
    v.regex(durationPattern, message),
    v.check((text) => durationMsOf(text) <= durationMaxMs, expectedMessage('a duration of at most an hour')),
    v.transform(durationMsOf),
  );
}

const delayPattern = /^(?:\d+(?:\.\d+)?(?:ms|s|m)?-)?\d+(?:\.\d+)?(?:ms|s|m)$/;

/** The shape of a delay: `90ms`, or `80-120ms` for a random delay in this range for each message. */
export function delayShape(about: string) {
  const message = expectedMessage('a delay such as 90ms or 80-120ms');
  return v.pipe(
    v.string(message),
    v.description(about),
    v.regex(delayPattern, message),
    v.transform(parseDelayRange),
    v.check(
      (range) => range !== null && range.maxMs <= durationMaxMs,
      'expected a delay of at most an hour. In a range, write the shorter time first, as in 80-120ms',
    ),
    v.transform((range) => range ?? { minMs: 0, maxMs: 0 }),
  );
}

const ratioPattern = /^(?:(?:100(?:\.0+)?|\d{1,2}(?:\.\d+)?)%|0(?:\.\d+)?|1(?:\.0+)?)$/;

/**
 * The shape of a ratio from 0 to 1, such as `0.2` or `20%`. A number above 1 without a percent sign is ambiguous, so it
 * is refused.
 */
export function ratioShape(about: string) {
  const message = expectedMessage('a number from 0 to 1 (such as 0.2) or a percentage (such as 20%)');
  return v.pipe(
    v.union(
      [
        v.pipe(v.number(message), v.minValue(0, message), v.maxValue(1, message)),
        v.pipe(v.string(message), v.regex(ratioPattern, message)),
      ],
      message,
    ),
    v.description(about),
    v.transform((given) => {
      if (typeof given === 'number') return given;
      return given.endsWith('%') ? Number(given.slice(0, -1)) / 100 : Number(given);
    }),
  );
}

export function wholeNumberShape(min: number, max: number) {
  const message = expectedMessage(`a whole number from ${min} to ${max}`);
  return v.pipe(v.number(message), v.integer(message), v.minValue(min, message), v.maxValue(max, message));
}

export function singleLineShape(what: string) {
  const message = expectedMessage(what);
  return v.pipe(
    v.string((issue) =>
      typeof issue.input === 'number'
        ? `expected ${what}, found the number ${issue.input}. To use the number as text, put it in quotes`
        : message(issue),
    ),
    v.trim(),
    v.nonEmpty(message),
    v.maxLength(200, message),
    v.regex(/^[^\n]*$/, message),
  );
}

/** The shape of a client's value. A number is kept as text, exactly as the user wrote it. */
export function clientValueShape() {
  const message = expectedMessage(
    `a value of 1 to ${clientValueLengthMax} characters, or null (then you type the value during the run)`,
  );
  return v.nullable(
    v.pipe(
      v.union([v.string(message), v.number(message), v.boolean(message)], message),
      v.transform(String),
      v.nonEmpty(message),
      v.maxLength(clientValueLengthMax, message),
    ),
  );
}

export function oneOfShape<const Names extends readonly string[]>(names: Names) {
  return v.picklist(names, expectedMessage(`one of ${names.join(', ')}`));
}

// The helpers below build the schema of a section of a preset file. A section is a mapping with known keys.

/** Attaches a help text to a key's schema. Editors show this text. */
export const describe = <Schema extends v.GenericSchema>(schema: Schema, text: string) =>
  v.pipe(schema, v.description(text));

type KeyMistake = { readonly kind: 'missing' } | { readonly kind: 'misspelled'; readonly meant: string };

/** An issue of Valibot has only a message, so what `sectionShape` found out about a key is kept beside the issue. */
const keyMistakes = new WeakMap<v.BaseIssue<unknown>, KeyMistake>();

export const keyMistakeOf = (issue: v.BaseIssue<unknown>): KeyMistake | null => keyMistakes.get(issue) ?? null;

const commaAdvice = 'If it is the rest of a text with a comma, put the whole text in quotes';

/**
 * A schema for a mapping. Unknown keys are errors, which `adviceFor` may explain. If a key is missing, the error
 * describes the expected value.
 */
export function sectionShape<const Entries extends v.ObjectEntries>(
  entries: Entries,
  adviceFor?: (key: string, value: unknown) => string | null,
) {
  const names = Object.keys(entries);
  return v.strictObject(entries, (issue) => {
    const mapping = `expected "key: value" pairs (the keys are ${names.join(', ')})`;
    const last = issue.path?.at(-1);
    if (Array.isArray(last?.input)) return mapping + foundText(last.input);
    const key = String(last?.key ?? '');
    if (issue.expected === 'never') {
      const advice = adviceFor?.(key, last?.value) ?? null;
      if (advice !== null) return `unknown key; ${advice}`;
      const section = names.find((name) => hasKey(entries[name], key));
      if (section !== undefined) return `unknown key; did you mean ${section}.${key}?`;
      const meant = nearestName(key, names, Math.round(key.length / 3));
      // YAML reads `{ say: Well, then }` as two keys, of which the second has no value.
      const mayBeText = last?.value === null || key.includes(' ');
      if (meant === null) return `unknown key (known: ${names.join(', ')})${mayBeText ? `. ${commaAdvice}` : ''}`;
      keyMistakes.set(issue, { kind: 'misspelled', meant });
      return `unknown key; did you mean ${meant}?${mayBeText ? ` ${commaAdvice}` : ''}`;
    }
    const entry = entries[key];
    const isMissingKey = issue.input === undefined && entry !== undefined && issue.expected === `"${key}"`;
    if (isMissingKey) {
      keyMistakes.set(issue, { kind: 'missing' });
      return `is missing; ${v.safeParse(entry as v.GenericSchema, undefined).issues?.[0].message}`;
    }
    return mapping + foundText(issue.input);
  });
}

/** Whether the schema, which may be optional, describes a mapping with this key. */
function hasKey(schema: unknown, key: string): boolean {
  const { wrapped, entries = {} } = schema as { readonly wrapped?: unknown; readonly entries?: object };
  return wrapped === undefined ? Object.hasOwn(entries, key) : hasKey(wrapped, key);
}
