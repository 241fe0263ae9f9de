/** The command `grade`, which runs the same tests on many submissions. */
import { type Command, Option } from 'commander';
import {
  type ConsistencyModel,
  type HostedWorkloadName,
  hostedWorkloads,
  huntFaults,
  outageLimitMs,
  schedulesWanted,
  searchLimitS,
} from '../../../schema/hosted-settings.js';
import { createConsistencyOption, parseNodeCount, workloadsHelpText } from '../host-command.js';
import { reportIgnoredOptions, unlessWorkload } from '../../../cli/basics/ignored-options.js';
import type { Installation } from '../../../cli/basics/installation.js';
import { parseSeconds } from '../../../cli/basics/option-parsers.js';
import type { RunOptions } from '../../../cli/basics/run-options.js';
import { exitWithUsageError } from '../../../cli/basics/say.js';
import { lookAt } from '../../../system/look-at.js';
import { drawSeed } from '../../../system/seed.js';
import { huntNodeCount } from '../hunt-command.js';
import type { GradeOptions } from './grade.js';
import type { NodeGradingOptions } from './node-kind.js';

const defaultLimitS = 600;
/** A pass needs only this many schedules if the teacher has chosen a time limit below the default. */
const hurriedSchedulesMin = 30;

const helpText = `
How to grade an atomic broadcast (the default):

Each submission is a folder with acceptor.sh, proposer.sh, learner.sh and
client.sh. Each test runs in a copy of the folder, on an isolated network.
The tests are:

  run            each of two clients sends 100 values
  run-1000       each of two clients sends 1,000 values
  loss           10% of the messages are lost, and reach no receiver
  own-loss       each receiver misses 10% of the messages, at random
  catch-up       one learner starts late and must learn the earlier values
  2-acceptors    only two of the three acceptors are started
  1-acceptor     only one of three acceptors runs: learners must learn nothing
  acceptor-dies  one acceptor is killed while clients send values
  leader-dies    the leader (a proposer) is killed while clients send values

Grading single programs (-w):

Each submission is one program, which is started once per node (see
"paxos-tui host --help"). Use -w to choose the workload: the kind of requests
that clients send. List the program files on the command line. If you list
folders instead, use --bin to say which file to run in each folder.

The test "calm" injects no faults. The tests "delay", "loss", "partition",
"pause" and "kill" each inject the fault that they are named after.

With -w consensus, the last test is "hunt". It searches as "paxos-tui hunt"
does, for a minute and until it has tried ${schedulesWanted} schedules, on three nodes unless
you give --node-count. If --only names other tests but not "kill", the search
kills no node. If the time limit ends the search sooner, the result is
"unknown". With a --time-limit below ${searchLimitS}, ${hurriedSchedulesMin} schedules are enough for "ok".

--nodes-needed N adds the test "survive". It kills all but N nodes, which then
have ${outageLimitMs / 1_000} s to answer requests again. The dead restart with their files intact,
and others are killed, until each node has been down.

${workloadsHelpText}

Reading the table of results:

  FAILED    the test failed, but no safety violation was found; for example,
            values were not learned in time, or requests got no answer
  WRONG     safety was violated; for example, learners disagree on the order,
            or a learner learned the same value twice
  unknown   the answers prove nothing; for example, no read showed a write
  too busy  the result does not count, because other software was
            slowing this machine down
  no start  the nodes did not answer "init", or the scripts did not start
  -         the test was not run; the lines below the table say why

Examples:
  # Grade all submissions, and save the results:
  paxos-tui grade ./submissions/* --csv grades.csv
  # Run two tests on one submission:
  paxos-tui grade ./MyPaxos --only loss,leader-dies
  # Grade programs that implement a key-value store:
  paxos-tui grade -w lin-kv ./submissions/*/node
  # Grade the broadcast program node.py in each folder:
  paxos-tui grade ./submissions/* -w broadcast --bin node.py

Exit codes:
  0  all submissions passed all tests
  1  a test failed (FAILED or WRONG in the table)
  2  bad usage or input
  4  no test failed, but some have no verdict ("unknown" or "too busy")
`;

const generalOptionsText = `
General options that also apply:
  --seed <number>  seed for the faults and requests, which are the same for all
                   submissions (default: a new one)`;

type GradeCommandOptions = Omit<GradeOptions, 'timeLimit'> & {
  readonly timeLimit?: number;
  readonly config?: string;
  readonly mayLeave?: true;
  readonly workload?: HostedWorkloadName;
  readonly bin?: string;
  readonly nodeCount: number;
  readonly nodesNeeded?: number;
  readonly consistencyModels: ConsistencyModel;
};

export function addGradeCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('grade')
    .description("test each student's submission, and print a table of the results")
    .argument('[submissions...]', 'the folders or program files to grade (see below)')
    .addOption(
      new Option('-w, --workload <name>', 'the kind of requests that clients send (see "Workloads" below)').choices(
        hostedWorkloads,
      ),
    )
    .option('--bin <file>', 'with -w: which file to run, if the submissions are folders')
    .option('--node-count <n>', 'with -w: number of nodes', parseNodeCount, 5)
    .option('--nodes-needed <n>', 'with -w: test that this many nodes answer while the others are down', parseNodeCount)
    .addOption(createConsistencyOption())
    .option('--only <tests>', 'run only these tests, such as loss,catch-up', (text) => text.split(','))
    .option('--csv <file>', 'write the results as CSV to this file')
    .option('--junit <file>', 'write a JUnit report to this file')
    .option('--recordings <folder>', 'keep the recordings of failed tests in this folder')
    .option(
      '--time-limit <seconds>',
      `time limit for all tests of one submission (default: ${defaultLimitS}, or ${searchLimitS} with -w consensus)`,
      parseSeconds,
    )
    .option(
      '--config <file>',
      "config file with the multicast addresses (default: paxos.conf in the submission's folder, or in its parent)",
    )
    .option('--may-leave', 'run even if multicast messages might leave this machine and reach other computers')
    .addHelpText('after', generalOptionsText)
    .addHelpText('after', helpText)
    .action(async (submissions: readonly string[], own: GradeCommandOptions, command: Command) => {
      const { config, mayLeave, workload, bin, nodeCount: nodes, consistencyModels: consistencyModel, ...rest } = own;
      const words = { ...rest, timeLimit: own.timeLimit ?? (workload === 'consensus' ? searchLimitS : defaultLimitS) };
      const { gradeSubmissions } = await import('./grade.js');
      const { seed: seedText } = program.opts<RunOptions>();
      const seed = seedText === undefined ? drawSeed() : Number(seedText);
      const isCourse = workload === undefined && bin === undefined;
      const courseOnly = !isCourse && 'it applies only to the course, not with -w or --bin';
      const programsOnly = isCourse && 'it applies only with -w or --bin';
      const isLeftOut = own.only?.includes('survive') === false;
      reportIgnoredOptions(command, {
        nodesNeeded: programsOnly || (isLeftOut && '--only leaves out the test "survive"'),
        config: courseOnly,
        mayLeave: courseOnly,
        nodeCount: programsOnly,
        consistencyModels: unlessWorkload(workload ?? '', 'txn-*'),
      });
      if (!isCourse) {
        const problem = nodesNeededProblem(own);
        if (problem !== null) return setExitCode(exitWithUsageError(problem));
        const nodesNeeded = isLeftOut ? null : (own.nodesNeeded ?? null);
        const { createNodeSubmissionKind, locatePrograms } = await import('./node-kind.js');
        const search = searchOf(own, command.getOptionValueSource('nodeCount') !== 'default');
        const options = { workload: workload ?? 'lin-kv', nodes, consistencyModel, seed, nodesNeeded, search } as const;
        const { paths, binInFolder } = locatePrograms(bin, submissions);
        const kind = createNodeSubmissionKind({ ...options, binInFolder }, installation);
        setExitCode(refuseOddPath(paths) ?? (await gradeSubmissions(paths, kind, words)));
        return;
      }
      const { createCourseSubmissionKind } = await import('./course-kind.js');
      const courseOptions = { config: config ?? null, allowsExternalTraffic: mayLeave === true, seed };
      const kind = createCourseSubmissionKind(courseOptions, installation);
      const given = config === undefined ? submissions : [...submissions, config];
      setExitCode(refuseOddPath(given) ?? (await gradeSubmissions(submissions, kind, words)));
    });
}

/** Returns the settings of the test `hunt`, or null if --only leaves it out. */
function searchOf(own: GradeCommandOptions, hasNodeCount: boolean): NodeGradingOptions['search'] {
  const { only, nodeCount, timeLimit = searchLimitS } = own;
  if (only?.includes('hunt') === false) return null;
  // A teacher who picks tests and leaves out "kill" does not expect the programs to keep their state on disk.
  const mayKill = only === undefined || only.includes('kill') || only.every((name) => name === 'hunt');
  return {
    nodeCount: hasNodeCount ? nodeCount : huntNodeCount,
    faults: mayKill ? huntFaults : ['loss'],
    schedulesMin: timeLimit < searchLimitS ? hurriedSchedulesMin : schedulesWanted,
  };
}

/** Reports the first path that the system cannot look at, and returns the exit code. Returns null if there is none. */
function refuseOddPath(paths: readonly string[]): number | null {
  for (const path of paths) {
    const { refusal } = lookAt(path);
    if (refusal !== null) return exitWithUsageError(`${path}: ${refusal}`);
  }
  return null;
}

function nodesNeededProblem({ nodesNeeded, nodeCount, only }: GradeCommandOptions): string | null {
  if (nodesNeeded === undefined)
    return only?.includes('survive') ? '--only survive: add --nodes-needed N, to say how many nodes stay up' : null;
  if (nodesNeeded < nodeCount) return null;
  return (
    `--nodes-needed: expected less than the number of nodes (${nodeCount}), so that some can be down, ` +
    `found ${nodesNeeded}; lower it, or raise --node-count`
  );
}
