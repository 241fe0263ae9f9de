/** Validates the data of a preset file against the schema. Returns the preset, or an error message for each mistake. */
import * as v from 'valibot';
import type { Preset } from '../schema/preset.js';
import { ownCommand } from '../system/own-command.js';
import { presetKindOf } from './kind.js';
import type { ProtocolPresets } from './protocol-presets.js';
import {
  type DataPath,
  formatPath,
  joinSentences,
  type UncheckedPreset,
  type Problem,
  quote,
  valueAtPath,
} from './shapes/problem.js';
import { keyMistakeOf } from './shapes/quantities.js';

export type PresetResult =
  | { readonly ok: true; readonly preset: Preset }
  /** `reason` has one error message per line. Each message says where in the file the mistake is. */
  | { readonly ok: false; readonly reason: string };

/** Validates the parsed data and builds a `Preset` from it. `seed` is used if the data has no seed. */
export function checkPreset(source: UncheckedPreset, name: string, seed: number): PresetResult {
  const kind = presetKindOf(source.data);
  if (!kind.ok) return invalidPreset(source, [kind.problem]);
  const checked = checkPresetAs(kind.kind, source, name, seed);
  const foreign = checked.ok ? null : foreignDataProblem(kind.kind.shape, source.data);
  return foreign === null ? checked : invalidPreset(source, [foreign]);
}

/** Data with an unknown key, and with neither `title` nor `teaches`, is meant for another program. */
function foreignDataProblem(shape: v.GenericSchema, data: unknown): Problem | null {
  if (Array.isArray(data) || ['title', 'teaches'].some((key) => valueAtPath(data, [key]) !== undefined)) return null;
  const unknown = v
    .safeParse(shape, data)
    .issues?.find((issue) => issue.expected === 'never' && issue.path?.length === 1);
  if (unknown === undefined) return null;
  const text =
    'expected a preset of paxos-tui, with keys such as title, teaches and clients, ' +
    `found the key ${quote(unknown.input)} and no title; for the built-in presets, run "${ownCommand} presets"`;
  return { path: [], text };
}

/** Like `checkPreset`, for data whose protocol is known. */
export function checkPresetAs<Shape extends v.GenericSchema>(
  kind: Pick<ProtocolPresets<Shape>, 'shape' | 'presetOf'>,
  source: UncheckedPreset,
  name: string,
  seed: number,
): PresetResult {
  const checked = v.safeParse(kind.shape, source.data);
  if (!checked.success) return invalidPreset(source, problemsOfIssues(checked.issues));
  const conversion = kind.presetOf(checked.output, { name, seed, data: source.data });
  return conversion.ok ? conversion : invalidPreset(source, conversion.problems);
}

/**
 * Converts Valibot's issues to problems, at most one per path. A misspelled key is reported only as unknown, not also
 * as a missing key.
 */
function problemsOfIssues(issues: readonly v.BaseIssue<unknown>[]): readonly Problem[] {
  const problems = issues.map((issue): Problem => {
    const problem = { path: issuePathOf(issue), text: issue.message };
    return keyMistakeOf(issue)?.kind === 'missing' ? { ...problem, isMissing: true } : problem;
  });
  const meant = issues.flatMap((issue) => {
    const mistake = keyMistakeOf(issue);
    return mistake?.kind === 'misspelled' ? [formatPath([...issuePathOf(issue).slice(0, -1), mistake.meant])] : [];
  });
  return problems.filter(
    ({ path, isMissing }, index) =>
      !(isMissing && meant.includes(formatPath(path))) &&
      problems.findIndex((other) => formatPath(other.path) === formatPath(path)) === index,
  );
}

/**
 * Returns the path of the invalid setting. Special case: the user wrote a list instead of a mapping. Valibot then
 * reports a missing key inside the list, but we return the path of the list itself.
 */
function issuePathOf(issue: v.BaseIssue<unknown>): DataPath {
  const path: readonly v.IssuePathItem[] = issue.path ?? [];
  const isListForMapping = path.at(-1)?.type === 'object' && Array.isArray(path.at(-1)?.input);
  const items = isListForMapping ? path.slice(0, -1) : path;
  return items.map(({ key }) => (typeof key === 'number' ? key : String(key)));
}

export function invalidPreset(source: UncheckedPreset, problems: readonly Problem[]): PresetResult {
  const sentences = problems.map(({ path, text, isMissing }) => {
    const location = source.locationOf(path);
    const key = formatPath(path);
    const isKeyNamed = path.length === 0 || location.startsWith(`--set ${key}=`);
    const where = isKeyNamed ? '' : `${key}${isMissing ? '' : ':'} `;
    return `${location}: ${where}${text}`;
  });
  return { ok: false, reason: joinSentences(sentences) };
}
