/** paxos-tui attach [URL]: opens a dashboard for a running cluster, or prints its events. */
import { attachSession } from '../../cluster/attached-session.js';
import { findRunningClusters } from '../../cluster/run/run-folder.js';
import { isHeadless, reportHeadlessFallback } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import type { Session } from '../../schema/session.js';
import { reportInterruption, watchForInterruption } from '../basics/interruption.js';
import { exitCodeOf, printResult } from '../output/verdict-lines.js';
import { type SessionWatch, type WatchContext, watchSession } from '../output/watch.js';
import { ownCommand } from '../../system/own-command.js';

/**
 * Attaches to the cluster that this user has started. If several are running, opens the home screen, which lists them.
 */
export async function attachToOwnCluster(options: RunOptions, installation: Installation): Promise<number> {
  const clusters = await findRunningClusters();
  const [only] = clusters;
  if (only === undefined)
    return exitWithUsageError(`you have no running cluster; start one with "${ownCommand} PRESET"`);
  if (clusters.length === 1) return attachToUrl(only.url, options, installation);
  if (isHeadless(options)) {
    return exitWithUsageError(
      `you have ${clusters.length} running clusters; run "${ownCommand} attach" with one of these addresses: ` +
        clusters.map(({ url }) => url).join(' '),
    );
  }
  const { showHome } = await import('../dashboard/dashboard.js');
  return showHome('running now', options, installation);
}

export async function attachToUrl(url: string, options: RunOptions, installation: Installation): Promise<number> {
  const headless = isHeadless(options);
  const attachment = await attachSession(url, () => printNotice('still waiting for the cluster: this machine is busy'));
  if (!attachment.ok) return exitWithUsageError(attachment.reason);
  const { session } = attachment;
  if (headless) {
    return followSession(session, options, { isCutShort: false });
  }
  if (!session.mayControl)
    printNotice('you attached with a read-only URL: you can watch the cluster, but not change it');
  const { showSession } = await import('../dashboard/dashboard.js');
  return showSession(session, options, installation);
}

/** Prints a cluster's events until the cluster stops, then the verdict. Resolves to the exit code. */
export async function followSession(
  session: Session,
  options: RunOptions,
  watchContext: WatchContext,
): Promise<number> {
  reportHeadlessFallback(options);
  const interruption = watchForInterruption();
  const watch = watchSession(session, options, watchContext, () => {});
  const endReason = await Promise.race([session.ended, interruption.firstSignal]);
  await session.close();
  watch.flush();
  const signal = interruption.receivedSignal();
  if (signal !== null) return reportInterruption(signal);
  if (watch.preset() === null) return exitWithUsageError(`there is no verdict: ${endReason}`);
  return reportResult(watch, options);
}

/** Prints the verdict of a finished run, and returns the exit code. */
export function reportResult(watch: SessionWatch, options: RunOptions): number {
  const preset = watch.preset();
  if (preset === null) return exitWithUsageError('no events of the run were received, so there is no verdict');
  const result = watch.result(null);
  const reason = 'the connection to the cluster was lost before its last events arrived';
  const verdict = watch.finish({ kind: 'cut-off', reason });
  printResult(verdict, result, String(preset.seed), options);
  return exitCodeOf(verdict, result);
}
