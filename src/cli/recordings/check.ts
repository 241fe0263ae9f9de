/** paxos-tui check FILE: checks all properties on a recording, and replays its steps. */
import { createJudge } from '../../checker/judge.js';
import { allNodes, wordingOf } from '../../paxos/configuration.js';
import { notationOf } from '../../protocols/scenarios.js';
import { protocolCodeDigest } from '../../schema/core-name.js';
import { intendedEffects } from '../../paxos/cut-step.js';
import type { Effect } from '../../paxos/effect.js';
import { canRepeatSteps, createMachine } from '../../protocols/machines.js';
import type { RunStartRecord, TraceRecord } from '../../schema/trace.js';
import { type ReplayCheckResult, ReplayChecker } from '../../sim/retrace.js';
import { describeEffect } from '../../sim/scenario/notation/notation.js';
import {
  type CheckReport,
  type ReplayFinding,
  hasReplayMismatch,
  checkReportJunit,
  checkReportLines,
} from '../output/check-report.js';
import { propertyFindings } from '../../checker/property-findings.js';
import { RunCostFold } from '../../views/trace/run-cost.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { Verdict } from '../../checker/verdict/verdict.js';
import { exitCodeOfVerdict } from '../output/verdict-lines.js';
import { readWithProgress } from '../output/read-with-progress.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';
import { protocolOf } from '../../protocols/layouts.js';
import { storedAsText, type TextOf } from '../../paxos/encoding/value-bytes.js';

/** Checks a recording. Resolves to the exit code. */
export async function checkRecording(file: string, options: RunOptions & { readonly junit?: true }): Promise<number> {
  if (options.junit === true && options.json === true) return exitWithUsageError('give --json or --junit, not both');
  const recordingCheck = new RecordingCheck();
  const summary = await readWithProgress(file, (record) => {
    recordingCheck.fold(record);
    return null;
  });
  if (!summary.ok) return exitWithUsageError(summary.reason);
  if (summary.missingEndRecord !== null) recordingCheck.fold(summary.missingEndRecord);
  const verdict = recordingCheck.finish();
  const report = recordingCheck.report(verdict, file, summary.recordCount, summary.missingEndRecord !== null);
  process.stdout.write(formatReport(report, recordingCheck.textOf, options));
  if (report.state !== 'violated' && hasReplayMismatch(report.core)) return exitCodes.coreMismatch;
  return exitCodeOfVerdict(verdict);
}

function formatReport(report: CheckReport, textOf: TextOf, options: RunOptions & { readonly junit?: true }): string {
  if (options.json === true) return `${JSON.stringify(report)}\n`;
  return options.junit === true
    ? checkReportJunit(report, 'check', report.cost)
    : `${checkReportLines(report, textOf).join('\n')}\n`;
}

/** Checks a recording, one record at a time. Records are not kept, so a file may be larger than the memory. */
class RecordingCheck {
  textOf = storedAsText;
  readonly #judge = createJudge();
  readonly #cost = new RunCostFold();
  readonly #decided = new Map<number, readonly string[]>();
  #run: RunStartRecord | null = null;
  /** Re-executes each step and compares its effects with the recorded ones. Null if the run cannot be replayed. */
  #retracer: ReplayChecker | null = null;

  fold(record: TraceRecord): void {
    if (record.kind === 'run') {
      this.#run = record;
      this.textOf = wordingOf(record.preset.configuration).textOf;
      if (canRepeatSteps(record.preset.configuration)) this.#retracer = new ReplayChecker(record.preset, createMachine);
    }
    this.#judge.fold(record);
    this.#cost.fold(record);
    this.#retracer?.fold(record);
    recordDecisions(this.#decided, record);
  }

  finish(): Verdict {
    return this.#judge.finish().verdict;
  }

  report(verdict: Verdict, file: string, records: number, cutShort: boolean): CheckReport {
    const run = this.#run;
    if (run === null) throw new Error('the recording lacks its first line, which describes the run');
    return {
      file,
      preset: run.preset.name,
      seed: run.preset.seed,
      state: verdict.state,
      records,
      nodes: allNodes(run.preset.configuration).length,
      trace: run.preset.trace ?? 'steps',
      cutShort,
      decided: [...this.#decided].sort(([one], [other]) => one - other).map(([decree, values]) => ({ decree, values })),
      violationCount: verdict.violationCount,
      unknown: verdict.unknown,
      ...(verdict.limits === undefined ? {} : { limits: verdict.limits }),
      ...(verdict.lostDisks === undefined ? {} : { lostDisks: verdict.lostDisks }),
      ...(verdict.assumptions === undefined ? {} : { assumptions: verdict.assumptions }),
      ...(verdict.leftAssumptions === undefined ? {} : { leftAssumptions: verdict.leftAssumptions }),
      properties: propertyFindings(verdict, protocolOf(run.preset.configuration)),
      cost: this.#cost.cost(),
      core: this.#retracer === null ? null : replayFindingOf(run, this.#retracer.result),
    };
  }
}

function replayFindingOf({ core, preset: { configuration } }: RunStartRecord, found: ReplayCheckResult): ReplayFinding {
  const { comparedSteps, skippedSteps, difference } = found;
  const isSame = core !== undefined && core === protocolCodeDigest;
  if (difference === null) return { isSame, steps: comparedSteps, skipped: skippedSteps, difference };
  const { node, incarnation, sequence, atMs } = difference.record;
  const names = notationOf(configuration);
  const words = (effects: readonly Effect[]): readonly string[] =>
    effects.length === 0 ? ['(nothing)'] : effects.map((effect) => describeEffect(node, effect, names));
  const now = difference.effects === null ? null : words(difference.effects);
  const where = { node: names.label(node), incarnation, sequence, atMs };
  return {
    isSame,
    steps: comparedSteps,
    skipped: skippedSteps,
    difference: { ...where, recorded: words(intendedEffects(difference.record)), now },
  };
}

function recordDecisions(decided: Map<number, readonly string[]>, record: TraceRecord): void {
  if (record.kind !== 'step') return;
  for (const effect of record.effects) {
    if (effect.type !== 'decide') continue;
    const { decree, proposal } = effect;
    const values = decided.get(decree) ?? [];
    if (!values.includes(proposal.value)) decided.set(decree, [...values, proposal.value]);
  }
}
