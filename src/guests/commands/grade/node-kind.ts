/** Grades submissions in which every node runs the same program. Each test injects one kind of fault. */
import { join } from 'node:path';
import { noFault } from '../../../faults/settings.js';
import { type HostedRunPlan, hostPrograms, startCommandOf, subfolderHint } from '../../hosted.js';
import {
  type ConsistencyModel,
  type HostedWorkloadName,
  type HuntFault,
  outageLimitMs,
  searchLimitS,
} from '../../../schema/hosted-settings.js';
import type { Installation } from '../../../cli/basics/installation.js';
import { isFile, lookAt } from '../../../system/look-at.js';
import { ownCommand } from '../../../system/own-command.js';
import { formatQuantity } from '../../../views/words/words.js';
import type { Attempt, GradeTest, SubmissionKind, TestLimits } from './attempt.js';
import { leftoversReason, runHuntTest, unreportedFailure } from './hunt-test.js';

type NodeTest = { readonly about: string; readonly planOverrides: Partial<HostedRunPlan> };

const nodeTests = {
  calm: { about: 'no faults', planOverrides: {} },
  delay: {
    about: 'messages take up to 100 ms, and may arrive out of order',
    planOverrides: { rules: [{ ...noFault, delayMinMs: 0, delayMaxMs: 100 }] },
  },
  loss: { about: '5% of messages are lost', planOverrides: { rules: [{ ...noFault, lossRatio: 0.05 }] } },
  partition: {
    about: 'the network is repeatedly split into groups that cannot reach each other',
    planOverrides: { nemesis: ['partition'] },
  },
  pause: { about: 'nodes are paused for a while', planOverrides: { nemesis: ['pause'] } },
  kill: { about: 'nodes are killed, and restart with their files intact', planOverrides: { nemesis: ['kill'] } },
} as const satisfies { readonly [name: string]: NodeTest };

const timeLimitMs = 15_000;
/**
 * Failures that even a correct program can show if it is slow: a timeout (`late`), or a wrong final state on a node
 * that has not caught up yet.
 */
const slownessViolations: readonly Attempt['cause'][] = ['late', 'nothing-lost', 'right-sum'];

export type NodeGradingOptions = {
  /** The program's path in each submission's folder. Null if the submissions are the programs. */
  readonly binInFolder: string | null;
  readonly workload: HostedWorkloadName;
  readonly nodes: number;
  readonly consistencyModel: ConsistencyModel;
  readonly seed: number;
  /** Fewer than `nodes`. Null leaves out the test `survive`. */
  readonly nodesNeeded: number | null;
  /** The test `hunt`, which only the workload `consensus` has. Null if --only leaves it out. */
  readonly search: Search | null;
};

type Search = { readonly nodeCount: number; readonly faults: readonly HuntFault[]; readonly schedulesMin: number };

const huntTest: GradeTest = {
  name: 'hunt',
  about: 'searches for an order of deliveries and faults that violates a property',
  usesTimeLeft: true,
};

export function createNodeSubmissionKind(
  { binInFolder, workload, nodes, consistencyModel, seed, nodesNeeded, search }: NodeGradingOptions,
  installation: Installation,
): SubmissionKind {
  const { guardPath, version: programVersion } = installation;
  const survive = nodesNeeded === null ? null : survivalTest(nodes, nodesNeeded);
  const tests: { readonly [name: string]: NodeTest } = { ...nodeTests, ...(survive && { survive }) };
  const isConsensus = workload === 'consensus';
  return {
    seed,
    notes: [
      survive === null ? untestedText(nodes) : `in the test "survive", ${survive.about}`,
      ...(isConsensus ? [searchText(search)] : []),
    ],
    tests: [...Object.entries(tests).map(([name, { about }]) => ({ name, about })), ...(isConsensus ? [huntTest] : [])],
    prepareSubmission(submission) {
      const bin = binInFolder === null ? submission : join(submission, binInFolder);
      const start = startCommandOf(bin);
      if (typeof start === 'string') {
        const hint = binInFolder === null || isFile(bin) ? '' : subfolderHint(submission, [binInFolder]);
        return { ok: false, reason: `${start}${hint}` };
      }
      const program = {
        bin,
        programArguments: [],
        workload,
        nodeCount: search?.nodeCount ?? nodes,
        consistencyModels: consistencyModel,
      };
      const hunted = { program, faults: [], schedulesMin: 0, ...search, seed, remarks: start.remarks };
      return {
        ok: true,
        ...(isConsensus && { whyUntestable: (limits: TestLimits) => leftoversReason(hunted, limits, installation) }),
        unreportedFailure: (limits) => unreportedFailure(hunted, limits),
        isConclusiveCause: (_name, cause) => !slownessViolations.includes(cause),
        startTest(name, attempt, limits) {
          if (attempt > 0) return null;
          if (name === huntTest.name) return runHuntTest(hunted, limits, installation);
          const plan: HostedRunPlan = {
            bin,
            ...start,
            folder: null,
            workload,
            consistencyModel,
            nodes,
            clients: 2 * nodes,
            requestsPerSecond: 50,
            timeLimitMs,
            rules: [],
            nemesis: [],
            nemesisIntervalMs: 2_000,
            topology: 'grid',
            seed,
            ...tests[name]?.planOverrides,
          };
          return hostPrograms(plan, { guardPath, programVersion });
        },
      };
    },
  };
}

const survivalTest = (nodes: number, nodesNeeded: number): NodeTest => ({
  about:
    `each node is down for a while, ${nodes - nodesNeeded} at a time, ` +
    `and the other ${nodesNeeded} must answer within ${outageLimitMs / 1_000} s`,
  planOverrides: { nodesNeeded },
});

function searchText(search: Search | null): string {
  if (search === null)
    return (
      'these tests decide only one value, usually before any fault, so a wrong Paxos can pass them; ' +
      'add "hunt" to --only'
    );
  const nodes = formatQuantity(search.nodeCount, 'node');
  const mayKill = search.faults.includes('kill');
  const options = `--node-count ${search.nodeCount}${mayKill ? '' : ' --faults loss'} --time-limit ${searchLimitS}`;
  return (
    `the test "hunt" runs ${nodes}${mayKill ? '' : ' and kills none'}. A search that finds nothing is no proof; ` +
    `to search longer, use ${ownCommand} hunt --bin PROGRAM ${options}`
  );
}

function untestedText(nodes: number): string {
  // A majority of fewer than three nodes is all of them.
  const options = nodes < 3 ? '--node-count 3 --nodes-needed 2' : `--nodes-needed ${Math.floor(nodes / 2) + 1}`;
  return `not tested: whether the other nodes answer while some are down. To test that, use ${options}`;
}

/** Returns all submissions, and where their programs are. `bin` is the value of --bin. */
export function locatePrograms(
  bin: string | undefined,
  submissions: readonly string[],
): { readonly paths: readonly string[]; readonly binInFolder: string | null } {
  if (bin === undefined) return { paths: submissions, binInFolder: null };
  const areFolders = submissions.length > 0 && submissions.every(isFolder);
  // There are two ways to use --bin:
  // - `--bin node.py alice/ bob/`: the submissions are folders, and each contains a program node.py.
  // - `--bin *.py`, which the shell expands to `--bin a.py b.py c.py`. Then `bin` is a.py, `submissions` has b.py and
  //   c.py, and all three are programs to grade.
  return areFolders ? { paths: submissions, binInFolder: bin } : { paths: [bin, ...submissions], binInFolder: null };
}

const isFolder = (path: string): boolean => lookAt(path).stats?.isDirectory() === true;
