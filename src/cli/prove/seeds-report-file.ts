/**
 * The report file of `sim --seeds --report`, which holds the results so far. It is also a checkpoint: running the same
 * command again skips the seeds that are already in the file. `sim --merge` combines the reports of several machines.
 */
import { existsSync, renameSync } from 'node:fs';
import * as v from 'valibot';
import { writeWholeLines } from '../../system/line-file.js';
import { describeCoverageGoal } from '../../sim/seeds/coverage-goals.js';
import { formatList, formatQuantity, formatThousands } from '../../views/words/words.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { SeedRange } from '../../system/seed.js';
import { endedEarlyText } from '../../sim/seeds/search.js';
import { addCounts } from '../../sim/seeds/seeds.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { undecodableLineIn, undecodableReason } from '../../system/user-text.js';
import { isNothingChecked, protocolSummary } from '../../protocols/own/commands/protocol-counts.js';

const countSchema = v.pipe(v.number(), v.integer(), v.minValue(0));
const textSchema = v.pipe(v.string(), v.maxLength(10_000));
const textsSchema = v.pipe(v.array(textSchema), v.maxLength(1_000));

const reportFileSchema = v.object({
  format: v.literal('paxos-tui seeds 1'),
  /** Digest of our protocol code, computed by the build. Null if paxos-tui was started from its sources. */
  core: v.nullable(textSchema),
  /** The command line of the run. With `--seed N` added, this command repeats one seed. */
  command: textSchema,
  /** The preset's name, as printed in the summary. */
  name: textSchema,
  /** Only in the report on a user's protocol: a digest of the protocol's file and its imports. */
  fileDigest: v.optional(textSchema),
  /** Only with `--steps`: a digest of the recorded steps. */
  stepsDigest: v.optional(textSchema),
  /** The kinds of run of each seed. Without it, they are `kindsWithoutTurns`, or the one that the command chooses. */
  runKinds: v.exactOptional(v.pipe(textsSchema, v.minLength(1), v.readonly())),
  /** Only if that protocol assumes something, such as "no loss". */
  assumptions: v.exactOptional(v.pipe(textsSchema, v.readonly())),
  /** What the runs with dead nodes test in that protocol. Reports up to 0.9.0 do not tell. */
  deathTest: v.exactOptional(v.picklist(['progress', 'safety', 'untestable', 'none'])),
  slotWord: v.picklist(['decrees', 'slots']),
  /** First seed of the whole range. The range may be split among several machines. */
  first: countSchema,
  last: countSchema,
  /** The seeds that were run, as sorted half-open ranges [first, next). Adjacent ranges are merged. */
  parts: v.pipe(v.array(v.object({ first: countSchema, next: countSchema })), v.maxLength(100_000)),
  seeds: countSchema,
  events: countSchema,
  fewestEvents: v.nullable(countSchema),
  decrees: countSchema,
  repeated: countSchema,
  /** Names of the coverage goals: edge cases of Paxos that at least one seed should reach. */
  sights: textsSchema,
  /** How often each coverage goal was reached, summed over all seeds. */
  sightings: v.record(textSchema, countSchema),
  failed: countSchema,
  /** The failures with the lowest seed numbers, each with the lines to print. */
  failures: v.pipe(v.array(v.object({ seed: countSchema, code: countSchema, lines: textsSchema })), v.maxLength(100)),
  /** Why safety is unknown for a user's protocol, even if no seed has failed. */
  doubt: v.exactOptional(textSchema),
  /** What a dead node did to a protocol that need not survive it, in the lowest seed that tried. */
  survival: v.exactOptional(v.object({ seed: countSchema, text: textSchema })),
});

export type SeedsReportFile = Readonly<v.InferOutput<typeof reportFileSchema>>;
export type ReportedFailure = SeedsReportFile['failures'][number];

/** Number of failures that are shown. With --keep-going there may be thousands, most of them with the same cause. */
export const failuresShownMax = 10;

/**
 * Adds up two reports that have no seed in common. The result's range, `first` to `last`, spans the ranges of both
 * reports.
 */
export function mergeReports(one: SeedsReportFile, other: SeedsReportFile): SeedsReportFile {
  const { sightings, ...counts } = addCounts(one, other);
  const [survival] = [one, other].flatMap((each) => each.survival ?? []).sort((a, b) => a.seed - b.seed);
  return {
    ...one,
    ...(other.deathTest && { deathTest: other.deathTest }),
    ...(survival && { survival }),
    ...(one.doubt === undefined && other.doubt !== undefined && { doubt: other.doubt }),
    first: Math.min(one.first, other.first),
    last: Math.max(one.last, other.last),
    parts: mergeAdjacentRanges([...one.parts, ...other.parts]),
    ...counts,
    sightings: Object.fromEntries(Object.entries(sightings).sort(([a], [b]) => (a < b ? -1 : 1))),
    failed: one.failed + other.failed,
    failures: selectShownFailures([...one.failures, ...other.failures]),
  };
}

/**
 * Selects the failures to show: those with the lowest seeds. The most serious failure determines the exit code, so it
 * is always included.
 */
export function selectShownFailures(failures: readonly ReportedFailure[]): ReportedFailure[] {
  const rising = failures.toSorted((a, b) => a.seed - b.seed);
  const worst = rising.find(({ code }) => code === worstExitCode(rising));
  const shown = rising.slice(0, failuresShownMax);
  if (worst === undefined || shown.includes(worst)) return shown;
  return [...shown.slice(0, -1), worst];
}

function mergeAdjacentRanges(parts: SeedsReportFile['parts']): SeedsReportFile['parts'] {
  const rising = parts.toSorted((a, b) => a.first - b.first);
  const whole: { first: number; next: number }[] = [];
  for (const part of rising) {
    const last = whole.at(-1);
    if (last !== undefined && last.next === part.first) last.next = part.next;
    else if (part.next > part.first) whole.push({ ...part });
  }
  return whole;
}

/** Returns the ranges of seeds that were not run yet. */
export function missingSeeds({
  first,
  last,
  parts,
}: SeedsReportFile): readonly { readonly first: number; readonly last: number }[] {
  const edges = [{ next: first }, ...parts];
  const starts = [...parts.map((part) => part.first), last + 1];
  return edges
    .map(({ next }, index) => ({ first: next, last: (starts[index] ?? last + 1) - 1 }))
    .filter((gap) => gap.first <= gap.last);
}

/** Exit codes, most serious first: a violation, a simulator bug, no decision in time, an unknown verdict. */
const exitCodesBySeverity = [
  exitCodes.propertyViolated,
  exitCodes.fatalError,
  exitCodes.notInTime,
  exitCodes.verdictUnknown,
];

const worstExitCode = (failures: readonly ReportedFailure[]): number =>
  exitCodesBySeverity.find((code) => failures.some((failure) => failure.code === code)) ?? exitCodes.success;

export const reportExitCode = (kept: SeedsReportFile): number =>
  kept.failed === 0 && (kept.doubt !== undefined || isNothingChecked(kept))
    ? exitCodes.verdictUnknown
    : worstExitCode(kept.failures);

export type ReadReportResult =
  { readonly ok: true; readonly report: SeedsReportFile } | { readonly ok: false; readonly reason: string };

export function readReportFile(file: string): ReadReportResult {
  const read = readUserFile(file, fileBytesMax.seedsReport);
  if (!read.ok) return { ok: false, reason: `${file}: ${read.reason}` };
  const { text } = read;
  const parsed = v.safeParse(reportFileSchema, parseJson(text), { abortEarly: true });
  const line = undecodableLineIn(text);
  if (line !== null) return { ok: false, reason: `${file}:${line}: ${undecodableReason}` };
  if (parsed.success) return { ok: true, report: parsed.output };
  const isCut = parseJson(text) === undefined && (text.trim() === '' || reportStartPattern.test(text));
  return { ok: false, reason: isCut ? truncatedReportText(file, text) : notAReportText(file) };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // The text is not JSON, or it is truncated.
  }
}

const reportStartPattern = /^\s*\{\s*"format":\s*"paxos-tui seeds/;

/**
 * Returns the error for a truncated report file. Report files are written atomically, so this one was damaged later.
 */
const truncatedReportText = (file: string, text: string): string =>
  `${file}: ${text.trim() === '' ? 'the file is empty' : 'the end of the report is missing'}; ` +
  'delete the file, and repeat the "sim --seeds" command that wrote it';

const notAReportText = (file: string): string =>
  `${file}: this is not a report written by "sim --seeds A..B --report FILE"`;

/** Reads the report of an earlier run of the same command. Returns null if there is no report yet. */
export function readEarlierReport(file: string, empty: SeedsReportFile): ReadReportResult | null {
  if (!existsSync(file)) return null;
  const read = readReportFile(file);
  if (!read.ok)
    return { ok: false, reason: `--report ${read.reason}. To start a new report, choose another file name` };
  const difference = continueProblem(read.report, empty);
  if (difference === null) return { ok: true, report: { ...empty, ...read.report } };
  const reason = `--report ${file}: this file already holds a report ${difference}`;
  return { ok: false, reason: `${reason}. This run cannot add to that report; choose another file name` };
}

/** Returns why a run cannot resume from an earlier report, such as "for the seeds 1..10, not 1..20", or null. */
function continueProblem(one: SeedsReportFile, other: SeedsReportFile): string | null {
  const difference = mergeProblem(one, other);
  if (difference !== null || (one.first === other.first && one.last === other.last)) return difference;
  return `for the seeds ${one.first}..${one.last}, not ${other.first}..${other.last}`;
}

/** Returns why `one` cannot be merged with `other`, such as "written by another version of paxos-tui", or null. */
export function mergeProblem(one: SeedsReportFile, other: SeedsReportFile): string | null {
  if (one.command !== other.command) return `written by "${one.command}", not "${other.command}"`;
  if (one.fileDigest !== other.fileDigest) return `written for another version of ${one.name}`;
  if (one.stepsDigest !== other.stepsDigest) return 'written for another recording in --steps';
  if (kindsText(one) !== kindsText(other))
    return `written by a search with other kinds of run (${kindsText(one)}, not ${kindsText(other)})`;
  return one.core === other.core ? null : 'written by another version of paxos-tui';
}

const kindsWithoutTurns = ['swarm', 'strokes'];

const kindsText = ({ runKinds = kindsWithoutTurns }: SeedsReportFile): string =>
  formatList(runKinds.map((kind) => `--${kind}`));

/** Writes the file completely or not at all. Returns why it could not be written, or null. */
export function writeReportFile(file: string, kept: SeedsReportFile): string | null {
  const beside = `${file}.${process.pid}.part`;
  const problem = writeWholeLines(beside, {
    lines: [`${JSON.stringify(kept, null, 2)}\n`],
    canOverwrite: true,
    mode: 0o644,
  });
  if (problem !== null) return problem.replace(beside, file);
  renameSync(beside, file);
  return null;
}

/** If a coverage goal is still missed after this many seeds, the summary says that the goal may be unreachable. */
const seedsForFullCoverage = 1_000;
const missingGoalsShownMax = 5;
const unreachableGoalHint = 'some edge cases may be impossible in this cluster; for example, some need two proposers';

export function summaryLines(kept: SeedsReportFile, range: SeedRange = kept): readonly string[] {
  const endedEarly = kept.failed === 0 ? endedEarlyText(kept.seeds, range) : null;
  return [...countLines(kept, range), ...(endedEarly === null ? [] : [`safety is unknown: ${endedEarly}`])];
}

function countLines(kept: SeedsReportFile, { first, last }: SeedRange): readonly string[] {
  const { name, seeds, events, decrees, repeated, failed, sights, sightings, slotWord } = kept;
  if (seeds === 0) return [`${name}, seeds ${first} to ${last}: stopped before any seed had finished`];
  if (kept.fileDigest !== undefined) return protocolSummary(kept, last - first + 1);
  const total = last - first + 1;
  const of = seeds === total ? '' : ` of ${formatThousands(total)}`;
  const runs = `${formatThousands(seeds)}${of} ${total === 1 ? 'run' : 'runs'}`;
  const held = failed === 0 ? 'no property was violated' : `${formatThousands(failed)} FAILED`;
  const unseen = sights.filter((sight) => sightings[sight] === undefined);
  // Whether some goals were missed even after many seeds.
  const isTame = unseen.length > 0 && seeds > seedsForFullCoverage;
  // A short run misses many coverage goals. We then list only a few, so that the result stays on the screen.
  const missing = unseen.slice(0, isTame ? undefined : missingGoalsShownMax).map(describeCoverageGoal);
  const more = unseen.length > missing.length ? [`and ${unseen.length - missing.length} more`] : [];
  return [
    `${name}, seeds ${first} to ${last}: ${runs} finished, ${held}`,
    `in total there were ${formatThousands(events)} events and ${formatThousands(decrees)} ${slotWord}` +
      (slotWord === 'decrees' ? ' (instances of Paxos)' : ''),
    repeatedSeedsText(seeds, repeated),
    `these runs reached ${sights.length - unseen.length} of the ${sights.length} edge cases of Paxos that paxos-tui ` +
      `tracks${unseen.length === 0 ? '' : '. Not reached:'}`,
    ...[...missing, ...more].map((goal) => `  - ${goal}`),
    ...(isTame ? [unreachableGoalHint] : []),
  ];
}

function repeatedSeedsText(seeds: number, repeated: number): string {
  if (repeated === 0) return 'paxos-tui did not check whether the same seed gives the same result twice';
  const which = repeated === seeds ? 'every seed' : `${formatThousands(repeated)} of the seeds`;
  return `paxos-tui simulated ${which} twice, to check that the same seed gives the same run`;
}

/** Names the seeds that were not run yet. */
export function missingSeedLines(kept: SeedsReportFile): readonly string[] {
  const missing = missingSeeds(kept);
  const seeds = missing.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  if (seeds === 0) return [];
  const ranges = missing.slice(0, failuresShownMax).map(({ first, last }) => `${first}..${last}`);
  const more = missing.length > ranges.length ? ` and ${missing.length - ranges.length} more ranges` : '';
  return [`there are no results for ${formatQuantity(seeds, 'seed')} (${ranges.join(', ')}${more})`];
}
