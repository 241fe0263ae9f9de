/** paxos-tui host --course: turns the options into a `CoursePlan`, which says how to run a course submission. */
import {
  type CoursePlan,
  harnessClusterPlan,
  hostCoursePrograms,
  randomValues,
  readCourseFolder,
} from '../course/course.js';
import { isHeadless } from '../../cli/basics/output-mode.js';
import type { Installation } from '../../cli/basics/installation.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { exitWithUsageError } from '../../cli/basics/say.js';
import { drawSeed } from '../../system/seed.js';
import { type HostOptions, networkFaultRules } from './host.js';
import { runHostedCluster } from './run-cluster.js';

export type HostCourseOptions = {
  readonly course: string;
  readonly config?: string;
  /** Number of values that each client submits. */
  readonly values: number;
  readonly acceptors: CoursePlan['acceptors'];
  /** Time in seconds for the proposers to agree on a leader. */
  readonly settle: number;
  readonly mayLeave?: true;
  /** Values that each client submits in a second. Null: all at once. */
  readonly rate: number | null;
} & Pick<HostOptions, 'timeLimit' | 'latency' | 'latencyDist' | 'loss' | 'nemesis' | 'nemesisInterval' | 'junit'>;

const headlessTimeLimitS = 30;

/** Runs the programs. Resolves to the exit code when all of them have exited. */
export async function hostCourseFolder(
  own: HostCourseOptions,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const folder = readCourseFolder(own.course, own.config ?? null);
  if (!folder.ok) return exitWithUsageError(folder.reason);
  const hasNoDashboard = isHeadless(options);
  const seed = options.seed === undefined ? drawSeed() : Number(options.seed);
  const limitS = own.timeLimit ?? (hasNoDashboard ? headlessTimeLimitS : null);
  const plan: CoursePlan = {
    ...folder,
    ...harnessClusterPlan,
    acceptors: own.acceptors,
    values: randomValues(2, own.values, seed),
    valuesPerSecond: own.rate,
    clientStartDelayMs: own.settle * 1_000,
    timeLimitMs: limitS === null ? null : limitS * 1_000,
    acceptsMoreValues: !hasNoDashboard,
    rules: networkFaultRules(own),
    nemesis: own.nemesis,
    nemesisIntervalMs: own.nemesisInterval * 1_000,
    allowsExternalTraffic: own.mayLeave === true,
    seed,
  };
  const { guardPath, relayPath, version: programVersion } = installation;
  const report = { name: folder.name, junitFile: own.junit };
  return runHostedCluster(
    () => hostCoursePrograms(plan, { guardPath, relayPath, programVersion }),
    report,
    options,
    installation,
  );
}
