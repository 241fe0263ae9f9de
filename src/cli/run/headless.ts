/**
 * Runs a live cluster without a dashboard. Prints either the log and a verdict, or the raw trace. The run ends as soon
 * as we know whether the preset's expected outcome, such as a decision, was reached.
 */
import { type OwnedClusterSession, startCluster } from '../../cluster/live-session.js';
import { type PaceName, paces } from '../../faults/pace.js';
import type { Preset } from '../../schema/preset.js';
import { isShutdown } from '../../schema/trace.js';
import type { IdleFault } from '../../views/trace/idle-faults.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { EndingSignal } from '../../system/signal-codes.js';
import { reportHeadlessFallback } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import { type Interruption, reportInterruption, watchForInterruption } from '../basics/interruption.js';
import { reportBugs } from '../basics/quirk-words.js';
import type { RunResult } from '../output/watch.js';
import { reportRecording } from '../output/record-file.js';
import { whyNotWritable } from '../../system/writable.js';
import { overridesOf, type RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { formatList } from '../../views/words/words.js';
import { loadRun } from '../basics/load-run.js';
import type { RunToStart } from '../basics/run-to-start.js';
import { missingWorkloadOf, actingBugsOf } from '../../preset/kind.js';
import { fewerRecordsAdvice } from '../../views/words/missed-records.js';
import { timeLimitMsOf, withLoadEnded } from '../../schema/planned-requests.js';
import { loadSettingWarnings } from '../basics/set-warnings.js';
import { headlessWay } from '../../preset/setting-warnings.js';

/** Runs the cluster. Resolves to the exit code after all processes of the cluster have exited. */
async function runHeadless(
  { preset, userProtocol }: RunToStart,
  pace: PaceName,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const interruption = watchForInterruption();
  const started = await startCluster(preset, {
    workerPath: installation.workerPath,
    guardPath: installation.guardPath,
    programVersion: installation.version,
    pace,
    isKernelLossWanted: options.netem === 'kernel',
    userProtocol,
  });
  if (!started.ok) return exitWithUsageError(started.reason);
  reportHeadlessFallback(options);
  reportBugs(actingBugsOf(preset));
  const { cluster } = started;
  if (options.record !== undefined) cluster.keepTrace(options.record);
  try {
    const watchesOn = userProtocol !== undefined;
    const code = await judgeCluster(cluster, { preset, pace, options, installation, interruption, watchesOn });
    return reportRecording(cluster, code);
  } finally {
    await cluster.close();
  }
}

type HeadlessRun = {
  readonly preset: Preset;
  readonly pace: PaceName;
  readonly options: RunOptions;
  readonly installation: Installation;
  readonly interruption: Interruption;
  /** Whether the run goes on after its outcome is known: through its planned faults, and for `afterWorkMs` more. */
  readonly watchesOn: boolean;
};

/** A node that a user wrote may still change its mind after it has done its work. */
const afterWorkMs = 1_000;
/** Nodes that decide slot after slot may never reach their goal. */
const overtimeMaxMs = 600_000;

async function judgeCluster(
  cluster: OwnedClusterSession,
  { preset, pace, options, installation, interruption, watchesOn }: HeadlessRun,
): Promise<number> {
  // Import these modules only now, so that loading them overlaps with the workers' start-up.
  const [
    { watchSession },
    { exitCodeOf, liveSeedText, printExpectation, printResult },
    { IdleFaults, idleFaultWarnings },
    captions,
  ] = await Promise.all([
    import('../output/watch.js'),
    import('../output/verdict-lines.js'),
    import('../../views/trace/idle-faults.js'),
    import('../output/caption-check.js').then(({ captionCheckOf }) => captionCheckOf(preset, installation)),
  ]);
  const idle = new IdleFaults();
  let idleFaults: readonly IdleFault[] | undefined;
  cluster.subscribe((records) => {
    for (const record of records) {
      // The trace may be far behind when the run ends, so the list is taken where the trace shows that end.
      if (isShutdown(record)) idleFaults ??= idle.list();
      idle.fold(record);
      captions?.fold(record);
    }
  });
  const { timeScale } = paces[pace];
  let readyAtMs: number | null = null;
  const withinMs = timeLimitMsOf(preset);
  let overtimeMs = 0;
  /** The time limit stays ahead of a user's protocol as long as that moves forward. */
  const elapsedMs = (): number => {
    const ms = readyAtMs === null ? 0 : (cluster.runningMs() - readyAtMs) / timeScale;
    const wantedMs = Math.min(ms + afterWorkMs - withinMs, overtimeMaxMs);
    if (watchesOn && wantedMs > overtimeMs && cluster.hasTimeLeft()) overtimeMs = wantedMs;
    return ms - overtimeMs;
  };
  let keptPath: string | null = null;
  const { promise: over, resolve: settle } = Promise.withResolvers<void>();
  let cancelLastWatch: (() => void) | null = null;
  const watchContext: { isCutShort: false; shutdownMs?: number } = { isCutShort: false };
  const watch = watchSession(cluster, options, watchContext, (watch) => {
    const isViolated = watch.verdict().state === 'violated';
    if (isViolated) keptPath ??= options.record ?? cluster.keepTrace(null);
    const isOpen = !isViolated && (cluster.isRestarting() || watch.result(elapsedMs()).expectation.state === 'open');
    if (watch.fatalError()?.exitCode === exitCodes.badInput) settle();
    else if (isOpen) {
      cancelLastWatch?.();
      cancelLastWatch = null;
    } else if (isViolated || !watchesOn) settle();
    else {
      const untilLastFaultMs = Math.max(0, (preset.events.at(-1)?.atMs ?? 0) - elapsedMs());
      cancelLastWatch ??= afterTraceOf(cluster, (untilLastFaultMs + afterWorkMs) * timeScale, settle);
    }
  });

  const start = await Promise.race([cluster.ready, interruption.firstSignal]);
  if (hasClusterStarted(start)) {
    readyAtMs = cluster.runningMs();
    // An outcome that came in time may still wait for its turn, as behind a node that hangs.
    const onLimit = (): void => (cluster.isBehind() ? settle() : void cluster.whenComplete().then(settle));
    const cancelLimit = afterRunningFor(() => elapsedMs() * timeScale, withinMs * timeScale + 1, onLimit);
    await Promise.race([over, cluster.ended, interruption.firstSignal]);
    cancelLimit();
  }
  const endMs = elapsedMs();
  const atEnd = watch.result(endMs);
  const isStale = atEnd.expectation.state === 'held' && endMs >= withinMs && cluster.isBehind();
  const isUnsettled = isStale || (atEnd.expectation.state !== 'held' && endMs >= withinMs);
  // The outcome may have come in time, in records that are still unread. At time 0, no deadline has passed.
  const isUnread = atEnd.expectation.state === 'failed' && cluster.isBehind();
  const judgedMs = isUnread ? 0 : endMs;
  watchContext.shutdownMs = judgedMs;
  const closingResult = (): RunResult => {
    const last = watch.result(judgedMs);
    // Nor has a protocol run out of time that shows nothing to wait for.
    return (watchesOn || isUnread) && last.expectation.state === 'open' ? asUnknown(last) : last;
  };
  let result = closingResult();
  const isJudged = hasClusterStarted(start) && interruption.receivedSignal() === null;
  const isViolated = watch.verdict().state === 'violated';
  const printsExpectation = isJudged && options.json !== true && !isViolated;
  watch.flush();
  if (printsExpectation && !isUnsettled) printExpectation(result);
  // An interrupted run gets no verdict, so it need not wait for a checker that is behind.
  void interruption.firstSignal.then(() => {
    if (!cluster.isBehind()) return;
    watch.stop();
    cluster.skipMonitor();
  });
  if (isJudged && cluster.isBehind()) printNotice('checking the remaining events; ctrl-c leaves without a verdict');
  await cluster.close();

  watch.flush();
  const verdict = watch.finish();
  // The records that were on their way may have brought the outcome, or undone it.
  if (isUnsettled || isViolated) result = closingResult();
  if (isStale && result.expectation.state !== 'held') result = asUnknown(result);
  if (keptPath !== null) {
    const names = new Set(verdict.violations.map(({ property }) => property));
    printNotice(
      `this run violated ${formatList([...names].map((name) => `"${name}"`))}; its recording is saved in ${keptPath}`,
    );
  }
  const signal = interruption.receivedSignal();
  if (signal !== null) return reportInterruption(signal);
  if (typeof start !== 'string' && !start.ok) {
    printNotice(start.reason);
    return exitCodes.fatalError;
  }
  if (printsExpectation && isUnsettled) printExpectation(result);
  if (isUnread && result.expectation.state === 'unknown') {
    const advice = fewerRecordsAdvice({ preset, url: cluster.url });
    printNotice(`the time is up, but the checker or the reader of the output has not kept up with the nodes${advice}`);
  }
  printResult(verdict, result, liveSeedText(preset.seed), options);
  if (verdict.state !== 'violated')
    for (const warning of idleFaultWarnings(idleFaults ?? idle.list())) printNotice(warning);
  const captionWarning = captions?.warning() ?? null;
  if (captionWarning !== null) printNotice(captionWarning);
  const ownFault = watch.fatalError();
  if (ownFault !== null && verdict.state !== 'violated') {
    printNotice(ownFault.sentence);
    return ownFault.exitCode;
  }
  return exitCodeOf(verdict, result);
}

const asUnknown = (result: RunResult): RunResult => ({
  ...result,
  expectation: { ...result.expectation, state: 'unknown' },
});

/** Looking more often whether a paused cluster has gone on would be a waste. */
const pausedCheckIntervalMs = 50;

/** A timer that follows `runningMs`, which stands still in a pause or a freeze. Returns a function that cancels it. */
function afterRunningFor(runningMs: () => number, ms: number, call: () => void): () => void {
  const dueAtMs = runningMs() + ms;
  const check = (): void => {
    const leftMs = dueAtMs - runningMs();
    if (leftMs <= 0) call();
    else timer = setTimeout(check, Math.max(leftMs, pausedCheckIntervalMs)).unref();
  };
  let timer = setTimeout(check, ms).unref();
  return () => clearTimeout(timer);
}

/** Like `afterRunningFor`, but it also waits for the records up to then, which may give a reason to cancel it. */
function afterTraceOf(cluster: OwnedClusterSession, ms: number, call: () => void): () => void {
  let isCancelled = false;
  const callInTurn = async (): Promise<void> => {
    // A cluster that ran on meanwhile would leave ever more to check.
    await (cluster.isBehind() ? cluster.holdUntil?.(async () => {}) : cluster.whenComplete());
    if (!isCancelled) call();
  };
  const cancel = afterRunningFor(() => cluster.runningMs(), ms, callInTurn);
  return () => {
    isCancelled = true;
    cancel();
  };
}

const hasClusterStarted = (start: Awaited<OwnedClusterSession['ready']> | EndingSignal): boolean =>
  typeof start !== 'string' && start.ok;

/** Loads a preset and runs it. Resolves to the exit code. */
export async function runPresetHeadless(
  nameOrPath: string,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const recordProblem = whyNotWritable('--record', options.record);
  if (recordProblem !== null) return exitWithUsageError(recordProblem);
  const overrides = overridesOf(options);
  const loaded = await loadRun(nameOrPath, { overrides, isNamed: true, warn: printNotice }, installation);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const missing = missingWorkloadOf(loaded.preset);
  if (missing !== null) return exitWithUsageError(`the preset "${nameOrPath}" ${missing.reason}; ${missing.advice}`);
  const isPaced = overrides.some((override) => override.startsWith('pace='));
  for (const warning of await loadSettingWarnings(loaded.preset, options.set, headlessWay(isPaced)))
    printNotice(warning);
  const { pace, headlessPace = 'full' } = loaded.preset;
  return runHeadless(
    { ...loaded, preset: withLoadEnded(loaded.preset) },
    isPaced ? pace : headlessPace,
    options,
    installation,
  );
}
