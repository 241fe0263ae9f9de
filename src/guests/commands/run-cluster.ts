/**
 * Runs a cluster of the user's own programs, either in the dashboard or headless. A headless run ends when there is a
 * verdict.
 */
import { writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { RunCost } from '../../schema/run-cost.js';
import { isFault, RunCostFold, runCostLines } from '../../views/trace/run-cost.js';
import type { HostedCluster } from '../hosted.js';
import { writeErrorReason } from '../../system/line-file.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import type { Installation } from '../../cli/basics/installation.js';
import { reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';
import { isHeadless, reportHeadlessFallback } from '../../cli/basics/output-mode.js';
import { propertyFindings } from '../../checker/property-findings.js';
import { checkReportJunit } from '../../cli/output/check-report.js';
import { reportRecording } from '../../cli/output/record-file.js';
import { whyNotWritable } from '../../system/writable.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { shellQuoted } from '../../views/words/words.js';
import { exitCodeOf, liveSeedText, printLines, printResult } from '../../cli/output/verdict-lines.js';
import { type SessionWatch, watchSession } from '../../cli/output/watch.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import type { SeenFaults } from './harder-test.js';
import { protocolOf } from '../../protocols/layouts.js';
import { ownCommand } from '../../system/own-command.js';

/** We stop waiting for the checker once it has received no new record for this long. */
const judgeIdleTimeoutMs = 2_000;

/** `name` is the title of the JUnit report. `junitFile` is undefined if the user wants no report. */
type JunitTarget = { readonly name: string; readonly junitFile: string | undefined };

type HostedRunReport = JunitTarget & {
  /** Returns lines that suggest a harder test, if the run passed without facing any faults. */
  readonly harderTestLines?: (faults: SeenFaults) => readonly string[];
  /** A sentence about what the run cannot show. It is printed unless a violation was found. */
  readonly caveat?: string | undefined;
};

/** All runs of a repeated test share one watch, so that a signal between two runs is not lost. */
let signalWatch: ReturnType<typeof watchForInterruption> | null = null;

/** Runs the programs. Resolves to the exit code when all of them have exited. */
export async function runHostedCluster(
  open: () => Promise<HostedCluster>,
  report: HostedRunReport,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const problem = outputFileProblem(report.junitFile, options);
  if (problem !== null) return exitWithUsageError(problem);
  if (isHeadless(options)) signalWatch ??= watchForInterruption();
  const interruption = signalWatch;
  const cluster = await open();
  if (options.record !== undefined) cluster.keepTrace(options.record);
  try {
    if (interruption === null) return await showCluster(cluster, report, options, installation);
    return reportRecording(cluster, await judgeCluster(cluster, report, options, interruption));
  } finally {
    await cluster.close();
  }
}

async function showCluster(
  cluster: HostedCluster,
  { caveat }: HostedRunReport,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const { showOwnedSession } = await import('../../cli/dashboard/dashboard.js');
  let keptPath: string | null = null;
  const keep = (): void => {
    keptPath = options.record ?? cluster.keepTrace(null);
  };
  const code = await showOwnedSession(cluster, keep, options, installation);
  if (keptPath !== null) printNotice(violationNotice(keptPath));
  else if (caveat !== undefined && code === exitCodes.success) printNotice(caveat);
  return reportRecording(cluster, code);
}

const violationNotice = (path: string): string =>
  `a property was violated; to see the recording, run: ${ownCommand} replay ${shellQuoted([path])}`;

async function judgeCluster(
  cluster: HostedCluster,
  report: HostedRunReport,
  options: RunOptions,
  interruption: ReturnType<typeof watchForInterruption>,
): Promise<number> {
  reportHeadlessFallback(options);
  let keptPath: string | null = null;
  const watchContext = { isCutShort: false };
  const watch = watchSession(cluster, options, watchContext, (now) => {
    if (now.verdict().state === 'violated') keptPath ??= options.record ?? cluster.keepTrace(null);
  });
  let cost: RunCost | null = null;
  const costFold = new RunCostFold();
  let hasNemesisFired = false;
  cluster.subscribe((records) => {
    for (const record of records) {
      if (record.kind === 'note') cost = record.cost ?? cost;
      costFold.fold(record);
      hasNemesisFired ||= record.kind === 'faults' ? record.settings.groups.length > 0 : isFault(record);
    }
  });
  const start = await Promise.race([cluster.ready, interruption.firstSignal]);
  const isStarted = typeof start !== 'string' && start.ok;
  const end = isStarted ? await Promise.race([cluster.finishedAtMs, cluster.ended, interruption.firstSignal]) : null;
  // Let the checker finish before we close the cluster. Closing may delete the recording, and we want to keep the
  // recording if the checker finds a violation.
  if (typeof end === 'number')
    await waitForJudge(watch, () => watch.lastRecordMs() >= end || interruption.receivedSignal() !== null);
  await cluster.close();
  await waitForJudge(watch, () => watch.isOver() || interruption.receivedSignal() !== null);
  watch.flush();
  const signal = interruption.receivedSignal();
  if (signal !== null) {
    writeJunitReport(report, watch, `the run was ended by ${signal}`);
    return reportInterruption(signal);
  }
  if (typeof start !== 'string' && !start.ok) {
    writeJunitReport(report, watch, start.reason.replaceAll('\n', '; '));
    printNotice(start.reason);
    return start.problem === 'no such program' ? exitCodes.badInput : exitCodes.notInTime;
  }
  const verdict = watch.verdict();
  const result = watch.result(null);
  const seed = watch.preset()?.seed ?? 0;
  if (cost !== null) printLines(runCostLines(cost, costFold.spreadingCount), options);
  printResult(verdict, result, liveSeedText(seed), options);
  const faults = { hasNemesisFired, hasUsedNetwork: costFold.cost()?.messagesPerRequest !== 0 };
  const harder = verdict.state === 'holds' ? (report.harderTestLines?.(faults) ?? []) : [];
  if (harder.length > 0) printLines(harder, options);
  if (verdict.state === 'holds' && report.caveat !== undefined) printLines([report.caveat], options);
  if (keptPath !== null) printNotice(violationNotice(keptPath));
  writeJunitReport(report, watch, null, cost);
  if (watch.isOver() || verdict.state === 'violated') return exitCodeOf(verdict, result);
  printNotice(
    'the result is unknown: the programs sent too many messages to record, so the last ones were not checked',
  );
  return exitCodes.verdictUnknown;
}

/**
 * Writes the JUnit report. If the run proved nothing (for example, it was interrupted), `problem` says why. We report
 * that as a JUnit error, since an empty report would look like a success.
 */
function writeJunitReport(
  { junitFile, name }: JunitTarget,
  watch: SessionWatch,
  problem: string | null,
  cost: RunCost | null = null,
): void {
  if (junitFile === undefined) return;
  const verdict = watch.verdict();
  const preset = watch.preset();
  const findings = preset === null ? [] : propertyFindings(verdict, protocolOf(preset.configuration));
  const isOpen = problem !== null && verdict.state !== 'violated';
  const report = {
    file: name,
    properties: isOpen ? findings.map((finding) => ({ ...finding, state: 'unknown' as const })) : findings,
    unknown: isOpen ? [problem] : verdict.unknown,
    core: null,
  };
  writeFileSync(junitFile, checkReportJunit(report, 'host', cost));
}

/** Waits until all records are checked, since programs may send faster than the checker works. */
export async function waitForJudge(watch: SessionWatch, isDone: () => boolean): Promise<void> {
  let lastMs = watch.lastRecordMs();
  let sinceMs = performance.now();
  while (!isDone() && performance.now() - sinceMs < judgeIdleTimeoutMs) {
    await delay(20);
    if (watch.lastRecordMs() !== lastMs) {
      lastMs = watch.lastRecordMs();
      sinceMs = performance.now();
    }
  }
}

/** Checks the paths of all output files before the run starts. Returns the problem, or null. */
function outputFileProblem(junit: string | undefined, options: RunOptions): string | null {
  const { record } = options;
  const problem = whyNotWritable('--record', record);
  if (junit !== undefined && !isHeadless(options)) return '--junit does not work with the dashboard: add --headless';
  return problem ?? (junit === undefined ? null : junitFileProblem(junit));
}

function junitFileProblem(junit: string): string | null {
  try {
    writeFileSync(junit, '');
    return null;
  } catch (error) {
    return `--junit ${junit}: ${writeErrorReason(error)}`;
  }
}
