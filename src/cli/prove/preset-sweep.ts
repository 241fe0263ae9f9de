/** What `sim --seeds` runs and prints for a preset. */
import { pushAll } from '../../collections/long-lists.js';
import { noReasonFoundText } from '../../checker/expectation.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import { labOf } from '../../protocols/labs.js';
import { customApp } from '../../protocols/log/core/apps/custom.js';
import type { Preset } from '../../schema/preset.js';
import { bugTitleSuffix } from '../../sim/gallery/broken-versions.js';
import { repetitionOf } from '../../sim/seeds/search.js';
import type { SeedRange } from '../../system/seed.js';
import type { SeedFailure, SeedsReport } from '../../sim/seeds/seeds.js';
import { combinationNamesOf } from '../../sim/walk/message-combinations.js';
import { shellQuoted } from '../../views/words/words.js';
import { exitCodes } from '../basics/exit-codes.js';
import { reportBugs } from '../basics/quirk-words.js';
import { appArguments, type RunOptions, type SimOptions } from '../basics/run-options.js';
import { isSafetyViolated } from '../output/verdict-lines.js';
import type { Sweep } from './seeds.js';
import type { SeedTask } from './seeds-core.js';
import { failuresShownMax } from './seeds-report-file.js';
import { ownCommand } from '../../system/own-command.js';
import { actingBugsOf } from '../../preset/kind.js';
import { idleFaultWarnings } from '../../views/trace/idle-faults.js';
import { printNotice } from '../basics/say.js';

type Options = RunOptions & SimOptions;

export function presetSweep(preset: Preset, range: SeedRange, options: Options): Sweep<SeedFailure> {
  const quirks = actingBugsOf(preset);
  return {
    subject: {
      command: simCommandOf(preset, null, options),
      name: quirks.length === 0 ? preset.name : `${preset.name} ${bugTitleSuffix(quirks)}`,
      slotWord: decisionUnitOf(preset.configuration) === 'decree' ? 'decrees' : 'slots',
      sights: [...coverageGoalNames(preset, options)],
    },
    begin: () => reportBugs(quirks),
    taskOf: (seed) =>
      presetTaskOf(preset, seed, repetitionOf(seed, range, options.repeatEvery) !== 'none', options.strokes === true),
    reportedFailureOf: (failure) => ({
      seed: failure.seed,
      code: exitCodeOfSeeds({ failures: [failure] }),
      lines: [...failureLines(failure, simCommandOf(preset, failure.seed, options))],
    }),
    print({ report, endedEarly, printReport }) {
      if (options.json === true) printReportJson(preset, report, endedEarly === null, options);
      else printReport();
      // A violation hides whether the faults of its run have acted.
      if (report.failures.every(({ trial }) => trial.idleFaults !== undefined))
        for (const warning of idleFaultWarnings(report.idleFaults ?? [])) printNotice(warning);
      return null;
    },
  };
}

export const presetTaskOf = (preset: Preset, seed: number, isRepeated: boolean, isInStrokes = false): SeedTask => ({
  preset,
  seed,
  isRepeated,
  isInStrokes,
  appFile: customApp()?.file ?? null,
});

/**
 * Returns the exit code for the most serious failure. A non-null `otherHash` means a simulator bug: two runs of the
 * same seed differed.
 */
export function exitCodeOfSeeds({ failures }: Pick<SeedsReport, 'failures'>): number {
  if (failures.some(({ trial }) => trial.verdict.state === 'violated')) return exitCodes.propertyViolated;
  if (failures.some(({ otherHash }) => otherHash !== null)) return exitCodes.fatalError;
  if (failures.some(({ trial }) => trial.outcome.state === 'failed')) return exitCodes.notInTime;
  return failures.length > 0 ? exitCodes.verdictUnknown : exitCodes.success;
}

/** Returns the coverage goals: situations that at least one of the many seeds should reach. */
function coverageGoalNames({ configuration }: Preset, { strokes }: Options): readonly string[] {
  const { walk, coverage } = labOf(configuration);
  return strokes === true ? combinationNamesOf(walk?.combinations ?? {}) : (coverage?.goals ?? []);
}

function printReportJson(preset: Preset, report: SeedsReport, isComplete: boolean, options: Options): void {
  const { failures } = report;
  const shown = options.keepGoing === true ? failures.slice(0, failuresShownMax) : failures.slice(0, 1);
  const told = shown.map((failure) => ({
    ...failure,
    trial: withoutIdleFaults(failure.trial),
    command: simCommandOf(preset, failure.seed, options),
  }));
  process.stdout.write(
    `${JSON.stringify({ ...withoutIdleFaults(report), failures: told, failed: failures.length, isComplete })}\n`,
  );
}

/** They are warnings, which belong on stderr. */
const withoutIdleFaults = ({ idleFaults: _, ...others }: Pick<SeedsReport, 'idleFaults'>): object => others;

function failureLines({ seed, trial, otherHash }: SeedFailure, command: string): readonly string[] {
  const { verdict, outcome, stuck, hash } = trial;
  const [violation] = verdict.violations;
  const lines = verdict.lostDisks === undefined ? [] : [`  ${verdict.lostDisks}`];
  if (violation !== undefined) {
    lines.push(`  ${violation.property} is VIOLATED: ${violation.text}`);
    pushAll(
      lines,
      violation.evidence.map(({ atMs, text }) => `    ${(atMs / 1000).toFixed(3)} s: ${text}`),
    );
  }
  if (otherHash !== null)
    lines.push(`  this seed gave two different runs, which must never happen (hashes ${hash} and ${otherHash})`);
  if (outcome.state === 'failed') {
    const blocked = verdict.progress?.state === 'blocked' ? verdict.progress.text : null;
    lines.push(`  ${outcome.text}`, `  why: ${stuck ?? blocked ?? noReasonFoundText}`);
  }
  if (verdict.state === 'unknown') lines.push(`  safety is unknown: ${verdict.unknown[0]}`);
  // Suggests --shrink only for a safety violation. A failure to decide has no single cause that shrinking could
  // isolate.
  const shrink = isSafetyViolated(verdict.violations) ? [`  shrink it: ${command} --shrink`] : [];
  return [`seed ${seed} FAILED`, ...lines, `  see it: ${command}`, ...shrink];
}

/** Returns the command line that runs this preset with `seed`. If `seed` is null, leaves out --seed and --swarm. */
function simCommandOf(preset: Preset, seed: number | null, options: Options): string {
  const { set, quirk, small, strokes } = options;
  const overrides = set.flatMap((override) => ['--set', override]);
  const quirks = (quirk ?? []).flatMap((name) => ['--quirk', name]);
  const size = small === true ? ['--small'] : [];
  const words = [
    'sim',
    preset.name,
    ...(seed === null ? [] : ['--seed', String(seed)]),
    ...(strokes === true ? ['--strokes'] : seed === null ? [] : ['--swarm']),
    ...size,
    ...appArguments(options),
    ...overrides,
    ...quirks,
  ];
  return `${ownCommand} ${shellQuoted(words)}`;
}
