/** The command `host`, which runs and judges programs that implement a distributed algorithm. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  defaultWorkloadSizes,
  hostedWorkloads,
  latencyDistributions,
  type NemesisName,
  nemesisNames,
  nodeCountMax,
  topologyNames,
} from '../../schema/hosted-settings.js';
import type { Concurrency, HostOptions } from './host.js';
import type { HostCourseOptions } from './host-course.js';
import { reportIgnoredOptions, unlessWorkload } from '../../cli/basics/ignored-options.js';
import {
  addMaelstromOptions,
  addServeCommand,
  type MaelstromOptions,
  parseConsistencyModels,
  parseNodeNames,
  testCountMax,
} from './maelstrom-options.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import { isHeadless } from '../../cli/basics/output-mode.js';
import type { Installation } from '../../cli/basics/installation.js';
import { parseAcceptors, parseRatio, parseSeconds, wholeNumberParser } from '../../cli/basics/option-parsers.js';
import { parseRatioText } from '../../cli/basics/ratio.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { drawSeed } from '../../system/seed.js';

/** Explains the values of -w and --consistency-models. The help of `hunt` and `grade` includes it too. */
export const workloadsHelpText = `Workloads (-w), and what your nodes must do in each:
  echo             send each request's content back
  unique-ids       hand out ids, never the same one twice
  broadcast        spread each message to all nodes
  g-set            keep a shared set that only grows
  g-counter        keep a shared counter that only grows
  pn-counter       keep a shared counter that goes up and down
  lin-kv           keep a key-value store in which reads see the latest write
  kafka            keep append-only logs, and give each entry a position
  txn-list-append  run transactions that read lists and append to them
  txn-rw-register  run transactions that read and write single values
  consensus        agree on one of the values that clients propose

Consistency models for the txn workloads, from weakest to strongest:
  read-uncommitted     all keys see the transactions' writes in the same order
  read-committed       also, reads never see aborted or half-finished work
  snapshot-isolation   also, each transaction sees the data of a single moment
  serializable         transactions behave as if they ran one at a time
  strict-serializable  also, a transaction sees all that finished before it`;

const helpText = `
Writing a program:
  Each node runs one copy of your program. The program reads messages from
  standard input and writes messages to standard output. Each message is one
  line of JSON. For example, client c1 sends this request to node n1:

  {"src": "c1", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": 2}}

  - Flush the output after each line.
  - Print debug output on standard error, never on standard output.
  - The first message that your program receives has this body:
      {"type": "init", "node_id": "n1", "node_ids": [...]}
    Answer it with a message of type "init_ok".

Services that your program can send requests to:
  lin-kv   a linearizable key-value store: reads see the latest write
  seq-kv   a sequentially consistent key-value store: reads may be out of date
  lww-kv   a key-value store in which the last write wins
  lin-tso  a service that hands out increasing timestamps

${workloadsHelpText}

Faults:
  --nemesis chooses the faults to inject, such as partition or kill.
  --latency and --loss affect only messages between nodes, not client messages.
  A killed node loses its memory, but keeps the files in its working folder.
  Each node has its own working folder.

Output without a dashboard:
  Only warnings and the verdict are printed. To see what the nodes print on
  standard error, add "--log-level info". A recording (--record) always includes
  what they print there.

Testing a course project (--course):
  The project's folder must contain acceptor.sh, proposer.sh, learner.sh and
  client.sh. Each script is started like this: "./acceptor.sh ID CONFIG".
  A Python project may have a single file src/main.py instead. That file is
  started like this: "python3 src/main.py -r ROLE -p ID".
  Network faults affect the clients too.

Examples:
  # Test a course project:
  paxos-tui host --course ./MyPaxos
  # Test an echo server for 5 seconds, without a dashboard:
  paxos-tui host --bin ./echo.py -w echo --headless --time-limit 5
  # Test a key-value store of 5 nodes under network partitions:
  paxos-tui host --bin ./raft -w lin-kv --node-count 5 --nemesis partition
  # Test the JavaScript program my-node.js, with a message delay of 100 ms:
  paxos-tui host --bin node -w broadcast --latency 100 -- my-node.js

Exit codes:
  0  all properties hold, and the nodes answer
  1  a property is violated
  2  bad usage, or the program does not exist
  3  a node did not start, exited by itself or stopped answering
  4  the verdict is unknown; for example, no read ever showed a write
`;

type HostCommandOptions = Omit<HostOptions, 'bin' | 'programArguments'> &
  Omit<HostCourseOptions, 'course' | 'rate'> &
  LogOptions &
  MaelstromOptions & { readonly bin?: string; readonly course?: string };

/** The global options that apply to `host`. They are listed in `host --help`. */
const generalOptions = ['headless', 'json', 'seed', 'record', 'logLevel', 'color', 'ascii'];

/** Adapts a global option for `host --help`: --log-level has a different default here (see `logLevelOf`). */
function adaptedOption(option: Option): Option {
  const name = option.attributeName();
  if (name === 'headless') return new Option(option.flags, 'no dashboard: print warnings and a verdict');
  if (name !== 'logLevel') return option;
  return new Option(option.flags, option.description).choices(option.argChoices ?? []).default('warning');
}

/** Maelstrom's logging flags. We accept them, and map each one to a log level. */
type LogOptions = { readonly logStderr?: true; readonly logNetSend?: true; readonly logNetRecv?: true };

/** Options that are valid only with --bin. */
const binOnlyOptions = [
  ...['bin', 'workload', 'nodeCount', 'nodes', 'node', 'nodesFile', 'concurrency', 'topology', 'availability', 'cwd'],
  ...['consistencyModels', 'keyCount', 'maxTxnLength', 'maxWritesPerKey'],
];
const courseOnlyOptions = ['config', 'values', 'acceptors', 'settle', 'mayLeave'];

export function addHostCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  addServeCommand(program, setExitCode);
  const hostCommand = program
    .command('host')
    .alias('test')
    .description('run your own implementation (in any language), inject faults and check the results')
    .configureHelp({
      ...program.configureHelp(),
      showGlobalOptions: true,
      visibleGlobalOptions: () =>
        program.options.filter((option) => generalOptions.includes(option.attributeName())).map(adaptedOption),
    })
    .argument('[words...]', 'arguments to pass to your program; put "--" before them')
    .option('--bin <file>', 'your program: a file, or a command in PATH')
    .addOption(
      new Option('-w, --workload <name>', 'which requests clients send, and which properties are checked (see below)')
        .choices(hostedWorkloads)
        .default('lin-kv'),
    )
    .option('--node-count <n>', 'number of nodes', parseNodeCount, 5)
    .option('--nodes <names>', 'names of the nodes, such as n1,n2,n3 (replaces --node-count)', parseNodeNames)
    .option('--time-limit <seconds>', 'how long clients send requests (default with --headless: 60 s)', parseSeconds)
    .option('--rate <n>', 'requests per second, summed over all clients', parseRate, 5)
    .addOption(
      new Option('--concurrency <n>', 'number of clients. "10" means ten in total, and "4n" means four per node')
        .argParser(parseConcurrency)
        .default({ count: 1, isEach: true }, '1n'),
    )
    .option('--latency <ms>', 'delay of each message between nodes', wholeNumberParser(0, 999_999), 0)
    .addOption(
      new Option(
        '--latency-dist <name>',
        'how message delays vary. With "uniform", they range from 0 to twice the --latency. With "exponential", ' +
          'most are short and a few are long',
      )
        .choices(latencyDistributions)
        .default('constant'),
    )
    .option('--loss <ratio>', 'fraction of messages between nodes to drop, such as 5%', parseRatio, 0)
    .addOption(
      new Option(
        '--nemesis <faults>',
        `faults to inject at random times: one or more of ${nemesisNames.join(', ')}, separated by commas`,
      )
        .argParser(parseNemesis)
        .default([], 'none'),
    )
    .option(
      '--nemesis-interval <seconds>',
      'how long a fault lasts on average; the gap between faults is about as long',
      parseSeconds,
      10,
    )
    .addOption(
      new Option(
        '--topology <name>',
        'with -w broadcast: which nodes are neighbours. Nodes learn this from a "topology" message',
      )
        .choices(topologyNames)
        .default('grid'),
    )
    .option(
      '--availability <share>',
      'fraction of requests that must succeed (such as 0.95), or the word "total" if all must succeed',
      parseAvailability,
    )
    .addOption(createConsistencyOption())
    .option(
      '--key-count <n>',
      'for the kafka and txn workloads: how many keys the clients use at a time',
      parseCount,
      defaultWorkloadSizes.keyCount,
    )
    .option(
      '--max-txn-length <n>',
      'for the txn workloads: maximum number of operations in a transaction',
      parseCount,
      defaultWorkloadSizes.operationsPerTransactionMax,
    )
    .option(
      '--max-writes-per-key <n>',
      'for the txn workloads: number of writes to a key before clients move on to a new key',
      wholeNumberParser(1, 9_999_999_999),
      defaultWorkloadSizes.writesPerKeyMax,
    )
    .option('--log-stderr', 'with --headless: show what the nodes print on standard error (like --log-level info)')
    .option('--log-net-send', 'with --headless: also print all messages (like --log-level debug)')
    .option('--log-net-recv', 'same as --log-net-send')
    .option('--cwd <folder>', 'run all nodes in the given folder, instead of one folder per node')
    .option('--junit <file>', 'write a JUnit report to this file')
    .option(
      '--course <folder>',
      'test a course project: a university assignment in which students build atomic broadcast with Paxos ' +
        '(no --bin is needed)',
    )
    .option(
      '--config <file>',
      'with --course: file with the multicast addresses (default: paxos.conf in the project folder or its parent)',
    )
    .option(
      '--values <n>',
      'with --course: how many values each of the two clients submits',
      wholeNumberParser(0, 100_000),
      100,
    )
    .addOption(
      new Option(
        '--acceptors <n>',
        'with --course: how many acceptors to start. Examples: "2" starts 2 of 3 acceptors, "4/5" starts 4 of 5',
      )
        .argParser(parseAcceptors)
        .default({ running: 3, max: 3 }, '3'),
    )
    .option(
      '--settle <seconds>',
      'with --course: once the other programs are ready, wait this long before starting the clients',
      parseSeconds,
      2,
    )
    .option(
      '--may-leave',
      'with --course: run even if multicast messages might leave this machine and reach other computers',
    )
    .addHelpText('after', helpText)
    .action(async (programArguments: readonly string[], own: HostCommandOptions, command: Command) => {
      const isGiven = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
      const flagOf = (name: string) => command.options.find((option) => option.attributeName() === name)?.long;
      const misplaced = (own.course === undefined ? courseOnlyOptions : binOnlyOptions).find(isGiven);
      if (misplaced !== undefined) {
        const flag = flagOf(misplaced);
        setExitCode(exitWithUsageError(`${flag} works only with ${own.course === undefined ? '--course' : '--bin'}`));
        return;
      }
      const options = { ...program.opts<RunOptions>(), ...logLevelOf(own, program) };
      const named = [...(own.nodesFile ?? []), ...(own.nodes ?? []), ...(own.node ?? [])];
      const nodes = named.length === 0 ? {} : { nodes: [...new Set(named)] };
      const testCount = /^\d+$/.test(own.testCount ?? '') ? Number(own.testCount) : 0;
      if (testCount > testCountMax || named.length > nodeCountMax) {
        const limit =
          testCount > testCountMax
            ? `--test-count: expected at most ${testCountMax} runs`
            : `expected at most ${nodeCountMax} names of nodes`;
        setExitCode(exitWithUsageError(limit));
        return;
      }
      const logReason = isHeadless(options)
        ? program.getOptionValueSource('logLevel') === 'cli' && '--log-level takes precedence'
        : 'the dashboard shows logs and messages anyway; to print them, add --headless';
      reportIgnoredOptions(command, {
        topology: unlessWorkload(own.workload, 'broadcast'),
        consistencyModels: unlessWorkload(own.workload, 'txn-*'),
        keyCount: unlessWorkload(own.workload, 'kafka', 'txn-*'),
        maxTxnLength: unlessWorkload(own.workload, 'txn-*'),
        maxWritesPerKey: unlessWorkload(own.workload, 'txn-*'),
        nodeCount: named.length > 0 && 'the names of the nodes determine their number',
        latencyDist: own.latency === 0 && 'it applies only with --latency',
        nemesisInterval: own.nemesis.length === 0 && 'it applies only with --nemesis',
        testCount:
          (testCount === 0 && `expected a whole number from 1 to ${testCountMax}`) ||
          (testCount > 1 && !isHeadless(options) && 'the dashboard shows one run; to repeat the test, add --headless'),
        logStderr: logReason,
        logNetSend: logReason,
        logNetRecv: logReason,
      });
      const runCount = isHeadless(options) ? Math.max(1, testCount) : 1;
      if (own.course !== undefined) {
        const { hostCourseFolder } = await import('./host-course.js');
        const course = { ...own, course: own.course, rate: isGiven('rate') ? own.rate : null };
        if (programArguments.length > 0) printNotice('the words after "--" are ignored: they apply only with --bin');
        setExitCode(await repeatTest(runCount, options, (each) => hostCourseFolder(course, each, installation)));
        return;
      }
      const { runHostCommand } = await import('./host.js');
      const host = { ...own, ...nodes, bin: own.bin ?? null, programArguments };
      setExitCode(await repeatTest(runCount, options, (each) => runHostCommand(host, each, installation)));
    });
  addMaelstromOptions(hostCommand);
}

/** Runs the test until a run does not pass. Each further run takes the next seed. */
async function repeatTest(
  count: number,
  options: RunOptions,
  run: (options: RunOptions) => Promise<number>,
): Promise<number> {
  const firstSeed = options.seed === undefined ? drawSeed() : Number(options.seed);
  for (let done = 0; done < count; done++) {
    if (count > 1) printNotice(`run ${done + 1} of ${count}`);
    const code = await run({ ...options, seed: String((firstSeed + done) % 2 ** 32) });
    if (code !== exitCodes.success) return code;
  }
  return exitCodes.success;
}

/**
 * Returns the log level for `host`. The default is `warning`, so that a run without a dashboard prints only warnings
 * and the verdict.
 */
function logLevelOf({ logStderr, logNetSend, logNetRecv }: LogOptions, program: Command): Partial<RunOptions> {
  if (program.getOptionValueSource('logLevel') === 'cli') return {};
  if (logNetSend === true || logNetRecv === true) return { logLevel: 'debug' };
  return { logLevel: logStderr === true ? 'info' : 'warning' };
}

const parseCount = wholeNumberParser(1, 1_000_000);

export const createConsistencyOption = (): Option =>
  new Option(
    '--consistency-models <names>',
    'for the txn workloads: how strictly transactions are checked (see "Consistency models" below)',
  )
    .argParser(parseConsistencyModels)
    .default('strict-serializable');

/** Parses --node-count of `host` and `grade`. */
export const parseNodeCount = wholeNumberParser(1, nodeCountMax);

function parseRate(text: string): number {
  if (/^\d{1,6}(?:\.\d{1,3})?$/.test(text)) return Number(text);
  throw new InvalidArgumentError('expected a number of requests per second from 0 to 999999, such as 100');
}

function parseConcurrency(text: string): Concurrency {
  const [, digits, each] = /^(\d{1,6})(n?)$/.exec(text) ?? [];
  if (digits !== undefined && Number(digits) > 0) return { count: Number(digits), isEach: each === 'n' };
  throw new InvalidArgumentError('expected a number such as 10, or "4n" for four clients per node');
}

function parseAvailability(text: string): number {
  const share = text === 'total' ? 1 : parseRatioText(text);
  if (share !== null) return share;
  throw new InvalidArgumentError(
    'expected the fraction of requests that must succeed, such as 0.95, or the word "total" for all requests',
  );
}

function parseNemesis(text: string): readonly NemesisName[] {
  const names = text.split(',').map((name) => name.trim());
  const known = names.flatMap((name) => nemesisNames.find((each) => each === name) ?? []);
  if (known.length === names.length) return known;
  throw new InvalidArgumentError(`expected one or more of ${nemesisNames.join(', ')}, separated by commas`);
}
