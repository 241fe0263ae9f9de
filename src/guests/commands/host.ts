/**
 * paxos-tui host --bin: turns the options into a `HostedRunPlan`, which says how to run the user's program as a
 * cluster.
 */
import { constants } from 'node:fs';
import { resolve } from 'node:path';
import { noFault } from '../../faults/settings.js';
import { type HostedRunPlan, hostPrograms, startCommandOf } from '../hosted.js';
import type {
  ConsistencyModel,
  HostedWorkloadName,
  LatencyDistribution,
  NemesisName,
  TopologyName,
} from '../../schema/hosted-settings.js';
import type { Installation } from '../../cli/basics/installation.js';
import { isHeadless } from '../../cli/basics/output-mode.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { exitWithUsageError } from '../../cli/basics/say.js';
import { accessRefusal, isFile, lookAt } from '../../system/look-at.js';
import { drawSeed } from '../../system/seed.js';
import { workingFolder } from '../../system/working-folder.js';
import { harderTestLines, oneValueText, type SeenFaults } from './harder-test.js';
import { runHostedCluster } from './run-cluster.js';
import { ownCommand } from '../../system/own-command.js';

export type HostOptions = {
  readonly bin: string | null;
  readonly programArguments: readonly string[];
  readonly workload: HostedWorkloadName;
  readonly nodeCount: number;
  /** Names of the nodes, in place of `nodeCount`. */
  readonly nodes?: readonly string[];
  /** Time limit of the run in seconds. */
  readonly timeLimit?: number;
  readonly rate: number;
  readonly concurrency: Concurrency;
  readonly latency: number;
  readonly latencyDist: LatencyDistribution;
  readonly loss: number;
  readonly nemesis: readonly NemesisName[];
  /** Time between two faults in seconds. */
  readonly nemesisInterval: number;
  readonly topology: TopologyName;
  readonly availability?: number;
  readonly consistencyModels: ConsistencyModel;
  readonly keyCount: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly cwd?: string;
  readonly junit?: string;
};

/** Number of concurrent clients. `count` is per node if `isEach` is true, and the total otherwise. */
export type Concurrency = { readonly count: number; readonly isEach: boolean };

const headlessTimeLimitS = 60;
export const clientCountMax = 100_000;

/** Runs the programs. Resolves to the exit code when all of them have exited. */
export async function runHostCommand(
  own: HostOptions,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const plan = createHostPlan(own, options);
  if (typeof plan === 'string') return exitWithUsageError(plan);
  const { guardPath, version: programVersion } = installation;
  const report = {
    name: `${own.bin} ${own.workload}`,
    junitFile: own.junit,
    harderTestLines: (faults: SeenFaults) => harderTestLines(process.argv.slice(2), plan, faults),
    caveat: own.workload === 'consensus' ? oneValueText(plan.bin, own.programArguments) : undefined,
  };
  return runHostedCluster(() => hostPrograms(plan, { guardPath, programVersion }), report, options, installation);
}

/** Converts the options to a plan. If that is impossible, returns the reason as a sentence. */
export function createHostPlan(own: HostOptions, options: RunOptions): HostedRunPlan | string {
  const { bin, cwd, nodes, concurrency } = own;
  const nodeCount = nodes?.length ?? own.nodeCount;
  if (bin === null) return `missing --bin: give the program to run as a node; see ${ownCommand} host --help`;
  // In a working folder that cannot be entered, the system refuses every name, also that of a command in PATH.
  const isRefused = lookAt(bin).refusal !== null && workingFolder() !== null;
  const isPath = bin.includes('/') || isFile(bin) || isRefused;
  const start = isPath ? startCommandOf(bin) : { command: bin, commandArguments: [], remarks: [] };
  if (typeof start === 'string') return `--bin ${start}`;
  const folder = cwd === undefined ? null : resolve(cwd);
  const folderProblem = folder === null ? null : whyNotEnterable(folder);
  if (folderProblem !== null) return `--cwd ${cwd}: ${folderProblem}`;
  const clients = concurrency.count * (concurrency.isEach ? nodeCount : 1);
  if (clients > clientCountMax)
    return `--concurrency: expected at most ${clientCountMax} clients in all, found ${clients}`;
  const limitS = own.timeLimit ?? (isHeadless(options) ? headlessTimeLimitS : null);
  return {
    bin,
    command: start.command,
    commandArguments: [...start.commandArguments, ...own.programArguments.map(resolveFileArgument)],
    remarks: start.remarks,
    folder,
    workload: own.workload,
    nodes: nodeCount,
    ...(nodes === undefined ? {} : { nodeNames: nodes }),
    clients,
    requestsPerSecond: own.rate,
    timeLimitMs: limitS === null ? null : limitS * 1_000,
    rules: networkFaultRules(own),
    nemesis: own.nemesis,
    nemesisIntervalMs: own.nemesisInterval * 1_000,
    topology: own.topology,
    consistencyModel: own.consistencyModels,
    workloadSizes: {
      keyCount: own.keyCount,
      operationsPerTransactionMax: own.maxTxnLength,
      writesPerKeyMax: own.maxWritesPerKey,
    },
    ...(own.availability === undefined ? {} : { availability: own.availability }),
    seed: options.seed === undefined ? drawSeed() : Number(options.seed),
  };
}

function whyNotEnterable(folder: string): string | null {
  const { stats, refusal } = lookAt(folder);
  return stats?.isDirectory() === true ? accessRefusal(folder, constants.X_OK) : (refusal ?? 'there is no such folder');
}

/** Returns the rules for latency and loss, which apply during the whole run. */
export function networkFaultRules({
  latency,
  latencyDist,
  loss,
}: Pick<HostOptions, 'latency' | 'latencyDist' | 'loss'>) {
  if (latency === 0 && loss === 0) return [];
  const [delayMinMs, delayMaxMs] = latencyDist === 'constant' ? [latency, latency] : [0, 2 * latency];
  const shape = latencyDist === 'exponential' ? { isExponential: true } : {};
  return [{ ...noFault, lossRatio: loss, delayMinMs, delayMaxMs, ...shape }];
}

/**
 * If the argument names an existing file, returns its absolute path, since the nodes run in other working directories.
 */
function resolveFileArgument(argument: string): string {
  return isFile(argument) ? resolve(argument) : argument;
}
