/** What a command line of Maelstrom may contain beyond our own options, so that it works with our name in its place. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type ConsistencyModel, consistencyModels, nodeCountMax } from '../../schema/hosted-settings.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { undecodableLineIn, undecodableReason } from '../../system/user-text.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { ownCommand } from '../../system/own-command.js';

const noLogin = 'all nodes run on this machine, so there is no login';

/** Options that we accept only to say why they do nothing. */
const idleOptions: readonly (readonly [flags: string, reason: string])[] = [
  [
    '--leave-db-running',
    'the nodes always end with the run. To keep their files, use --cwd; to watch them, use the dashboard',
  ],
  ['--logging-json', 'to get each event as a line of JSON, use --json'],
  ['--no-ssh', noLogin],
  ['--username <name>', noLogin],
  ['--password <text>', noLogin],
  ['--ssh-private-key <file>', noLogin],
  ['--strict-host-key-checking', noLogin],
];

export type MaelstromOptions = {
  readonly node?: readonly string[];
  readonly nodesFile?: readonly string[];
  readonly testCount?: string;
};

export const testCountMax = 10_000;

export function addMaelstromOptions(host: Command): void {
  host
    .option(
      '--test-count <n>',
      'with --headless: repeat the test this often, and stop at the first run that does not pass',
    )
    .addOption(
      new Option('-n, --node <name>')
        .argParser((name, before: readonly string[] = []) => parseNodeNames([...before, name].join(',')))
        .hideHelp(),
    )
    .addOption(new Option('--nodes-file <file>').argParser(readNodesFile).hideHelp());
  for (const [flags, reason] of idleOptions) {
    const option = new Option(flags).hideHelp();
    host.addOption(option).on(`option:${option.name()}`, () => printNotice(`${option.long} is ignored: ${reason}`));
  }
}

/** Maelstrom shows its results in a browser with `serve`. Ours says which of our commands do that. */
export function addServeCommand(program: Command, setExitCode: (code: number) => void): void {
  program
    .command('serve', { hidden: true })
    .allowUnknownOption()
    .allowExcessArguments()
    .action(() => {
      const advice =
        'there is no server of results: add "--record run.ndjson" to the test, and then open the run with ' +
        `"${ownCommand} replay run.ndjson", or make a web page with "${ownCommand} export run.ndjson --as html"`;
      setExitCode(exitWithUsageError(advice));
    });
}

const reservedName = /^(?:c\d+|lin-kv|seq-kv|lww-kv|lin-tso)$/;

export function parseNodeNames(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.length > nodeCountMax) throw new InvalidArgumentError(`expected at most ${nodeCountMax} names`);
  const isValid = names.every((name) => /^[a-z][\w.-]{0,39}$/i.test(name) && !reservedName.test(name));
  if (isValid && new Set(names).size === names.length) return names;
  throw new InvalidArgumentError(
    'expected distinct names such as n1,n2,n3; the names c1, c2, ... and those of the services are reserved',
  );
}

function readNodesFile(file: string): readonly string[] {
  const read = readUserFile(file, fileBytesMax.nodeNames);
  const line = read.ok ? undecodableLineIn(read.text) : null;
  if (line !== null) throw new InvalidArgumentError(`line ${line}: ${undecodableReason}`);
  const text = read.ok ? read.text.trim() : '';
  if (text !== '') return parseNodeNames(text.split(/\s+/).join(','));
  const found = read.ok ? 'is empty' : read.reason;
  throw new InvalidArgumentError(`${found}; expected a file with up to ${nodeCountMax} names, one on each line`);
}

/** Other names for our models. Without predicate reads, repeatable read forbids the same as serializability. */
const sameModels: { readonly [Model in ConsistencyModel]: readonly string[] } = {
  'read-uncommitted': ['PL-1'],
  'read-committed': ['PL-2'],
  'snapshot-isolation': ['PL-SI'],
  serializable: ['repeatable-read', 'conflict-serializable', 'PL-2.99', 'PL-3'],
  'strict-serializable': ['strong-serializable', 'strict-1SR', 'PL-SS'],
};

/** Models that we cannot check in full. Each is listed under the strongest of ours that it includes. */
const strongerModels: { readonly [Model in ConsistencyModel]: readonly string[] } = {
  'read-uncommitted': ['strong-read-uncommitted', 'strong-session-read-uncommitted'],
  'read-committed': [
    ...['cursor-stability', 'monotonic-view', 'monotonic-atomic-view', 'monotonic-snapshot-read', 'read-atomic'],
    ...['consistent-view', 'forward-consistent-view', 'update-serializable', 'update-atomic', 'causal-cerone'],
    ...['prefix', 'parallel-snapshot-isolation', 'strong-read-committed', 'strong-session-read-committed'],
  ],
  'snapshot-isolation': ['strong-snapshot-isolation', 'strong-session-snapshot-isolation'],
  serializable: ['strong-session-serializable'],
  'strict-serializable': [],
};

/** Parses a list of consistency models. The strongest one is returned, since it includes the others. */
export function parseConsistencyModels(text: string): ConsistencyModel {
  const asked = text.split(',').map((word) => {
    const name = word.trim();
    const same = consistencyModels.find((model) => model === name || sameModels[model].includes(name));
    const model = same ?? consistencyModels.find((each) => strongerModels[each].includes(name));
    if (model !== undefined) return { name, model, isPartial: same === undefined };
    throw new InvalidArgumentError(`expected one or more of ${consistencyModels.join(', ')}, separated by commas`);
  });
  const strongest =
    consistencyModels.findLast((each) => asked.some(({ model }) => model === each)) ?? 'strict-serializable';
  for (const { name, isPartial } of strongest === 'strict-serializable' ? [] : asked)
    if (isPartial) printNotice(`--consistency-models ${name} is not checked in full: the checker uses ${strongest}`);
  return strongest;
}
