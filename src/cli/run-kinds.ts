/**
 * The kinds of run of each command, and the options that act in them. Every command accepts the program's general
 * options, but few use all. So before a command runs, each given option without an effect gets a line on stderr.
 *
 * A general option is ignored unless a kind lists it, so a new option or command cannot be ignored in silence.
 * test/cli/run-kinds.alone.test.ts tries every option with every kind.
 */
import type { Command } from 'commander';
import { reportIgnoredOptions } from './basics/ignored-options.js';
import { isHeadless } from './basics/output-mode.js';
import { isProtocolFile, type RunOptions } from './basics/run-options.js';

type GeneralOption = keyof RunOptions;

type RunKind = {
  /** Completes the sentence "it has no effect on". */
  readonly name: string;
  /** The general options that act, or that the command refuses itself. */
  readonly uses: readonly GeneralOption[];
  /** The command's own options that do not act. */
  readonly ignores?: readonly string[];
};

/** A parsed command line. `first` is the command's first argument. */
type Call = {
  readonly first: string | undefined;
  readonly own: { readonly [name: string]: unknown };
  readonly general: RunOptions;
};

/** Call this before the action of `command`, which may be the program itself. */
export async function reportOptionsWithoutEffect(program: Command, command: Command): Promise<void> {
  const call = { first: command.args[0], own: command.opts(), general: program.opts<RunOptions>() };
  const kindOf = command === program ? presetKind : kindsByCommand[command.name()];
  const { name, uses, ignores = [] } = (await kindOf?.(call)) ?? { name: `"${command.name()}"`, uses: [] };
  const unused = program.options
    .map((option) => option.attributeName())
    .filter((each) => !uses.includes(each as never));
  const reasons = [...unused, ...ignores].map((each) => [each, `it has no effect on ${name}`]);
  reportIgnoredOptions(command, Object.fromEntries(reasons));
}

const presetOptions = ['set', 'pace', 'app', 'seed', 'record', 'netem'] as const;

const dashboard = (name: string, ...uses: readonly GeneralOption[]): RunKind => ({
  name: `${name} in the dashboard`,
  uses: ['color', 'ascii', ...uses],
});

/** A run that is shown in the dashboard, printed as a log, or printed as JSON. */
function shownRun(name: string, general: RunOptions, ...uses: readonly GeneralOption[]): RunKind {
  if (!isHeadless(general)) return dashboard(name, ...uses);
  if (general.json === true) return { name: `${name} that is printed as JSON`, uses: ['headless', 'json', ...uses] };
  return { name: `${name} without the dashboard`, uses: ['headless', 'logLevel', 'color', ...uses] };
}

/** A recording names its app. Only the code of a user's own state machine has to be given again. */
const ownApp = ({ app }: RunOptions): readonly GeneralOption[] => (app === 'custom' ? ['app'] : []);

function presetKind({ first, general }: Call): RunKind {
  const hasSteps = general.steps !== undefined;
  if (hasSteps && !isHeadless(general)) return dashboard('steps', 'sim', 'paused', 'steps', 'set', 'seed', 'record');
  if (!isHeadless(general)) return dashboard('a cluster', 'sim', 'paused', ...presetOptions);
  if (general.sim !== true && !hasSteps) return shownRun('a cluster', general, 'sim', ...presetOptions);
  const { name, uses } = simKind({ first, general, own: {} });
  return { name, uses: ['sim', 'headless', ...(general.sim === true ? (['netem'] as const) : []), ...uses] };
}

const sweepOptions = ['keepGoing', 'repeatEvery', 'cores', 'shard', 'report'] as const;
const presetSearchOptions = ['strokes', 'small', 'shrink', 'out', 'quirk'] as const;

function simKind({ first = '', own }: Call): RunKind {
  if (own.merge !== undefined) {
    const ignores = ['swarm', 'turns', ...presetSearchOptions, ...sweepOptions.filter((name) => name !== 'report')];
    return { name: 'merging reports', uses: ['json'], ignores };
  }
  if (isProtocolFile(first)) {
    const run = own.seeds === undefined ? 'a simulation' : 'a sweep';
    // A walk has no clock for the faults of --set.
    const isWalk = own.strokes === true || own.turns === true;
    const walk = own.turns === true ? 'turns' : 'random steps';
    const [name, ...set] = isWalk ? ([`${run} with ${walk}`] as const) : ([run, 'set'] as const);
    return {
      name: `${name} of your own protocol`,
      uses: ['json', 'seed', 'record', 'steps', ...set],
      ignores: ['small', 'quirk'],
    };
  }
  // --seeds draws random faults anyway.
  const swarm = own.seeds === undefined ? [] : ['swarm'];
  const name = own.seeds === undefined ? 'a simulation without the dashboard' : 'a sweep over seeds';
  return { name, uses: ['json', 'set', 'app', 'seed', 'record', 'steps'], ignores: swarm };
}

async function attachKind({ own, general }: Call): Promise<RunKind> {
  if (typeof own.config !== 'string') {
    const kind = shownRun('watching a cluster that paxos-tui started', general, ...ownApp(general));
    return { ...kind, ignores: ['key', 'port', 'f', 'acceptors'] };
  }
  const [{ readSmallFile }, { isPaxosConf }] = await Promise.all([
    import('../preset/foreign/user-text.js'),
    import('../preset/foreign/paxos-conf.js'),
  ]);
  const file = await readSmallFile(own.config);
  return file.ok && isPaxosConf(file.text)
    ? { ...shownRun('watching an atomic broadcast', general, 'seed', 'record'), ignores: ['port', 'f'] }
    : { ...shownRun('watching replicas', general, 'seed', 'record', 'app'), ignores: ['acceptors'] };
}

/** Takes the older names of options, and returns those whose newer name is also given. The newer name wins. */
const overridden = ({ own }: Call, newerNames: { readonly [older: string]: string }): readonly string[] =>
  Object.entries(newerNames).flatMap(([older, newer]) => (own[newer] === undefined ? [] : [older]));

const isChat = ({ general }: Call): boolean => (general.app ?? 'chat') === 'chat';

const list = (name: string, ...ignores: readonly string[]): RunKind => ({
  name: `the list of ${name}`,
  uses: ['json'],
  ignores,
});

const paxosExploreOptions = [
  ...['log', 'acceptors', 'proposers', 'learners', 'rounds', 'duplicate'],
  ...['loss', 'slots', 'catchUp', 'only', 'quirk', 'cores'],
];

const kindsByCommand: { readonly [command: string]: (call: Call) => RunKind | Promise<RunKind> } = {
  tour: ({ first }) =>
    first === 'practice'
      ? dashboard('the practice', 'headless', 'json', 'seed')
      : dashboard('the tour', 'headless', 'json', 'paused', ...presetOptions),
  ask: ({ general }) =>
    isHeadless(general)
      ? { name: 'a printed answer', uses: ['headless', 'json'], ignores: ['withoutRule'] }
      : dashboard('a question'),
  lecture: ({ first, own, general }) => {
    if (first === undefined) return list('lectures');
    if (own.figures !== undefined || own.handout !== undefined) return { name: 'the export of a lecture', uses: [] };
    return isHeadless(general) ? { name: 'the text of a lecture', uses: ['headless', 'json'] } : dashboard('a lecture');
  },
  play: ({ first, own, general }) => {
    const printed = own.print === true ? ({ headless: true } as const) : {};
    if (isProtocolFile(first ?? '')) return presetKind({ first, own, general: { ...general, ...printed, sim: true } });
    if (own.as !== undefined) return { name: 'the export of a playground', uses: [], ignores: ['print'] };
    return own.print === true ? { name: 'a printed scenario', uses: [] } : dashboard('the playground');
  },
  gallery: ({ first, general }) => {
    if (first === undefined) return list('broken versions');
    return isHeadless(general)
      ? { name: 'a printed broken version', uses: ['headless', 'json'] }
      : dashboard('a broken version');
  },
  scenario: ({ first }) =>
    first === undefined ? list('scenarios', 'write', 'quiet') : { name: 'the replay of a scenario', uses: [] },
  presets: () => list('presets'),
  attach: attachKind,
  replay: ({ general }) => ({
    ...shownRun('a recording', general, ...ownApp(general)),
    ignores: isHeadless(general) ? ['evidence'] : [],
  }),
  check: ({ own, general }) =>
    own.course === undefined
      ? { name: 'the check of a recording', uses: ['json', ...ownApp(general)] }
      : { name: "the check of a course project's files", uses: ['json'] },
  why: ({ general }) => ({ name: '"why"', uses: ['json', ...ownApp(general)] }),
  export: ({ own }) => ({
    name: `an export as ${String(own.as)}`,
    uses: own.as === 'text' ? ['ascii', 'logLevel'] : [],
  }),
  sim: simKind,
  explore: ({ first }) =>
    first === undefined
      ? { name: '"explore"', uses: ['json'], ignores: ['timeLimit'] }
      : { name: 'the exploration of a file', uses: ['json', 'record'], ignores: paxosExploreOptions },
  replica: (call) => ({
    name: 'this replica',
    uses: ['seed', 'app'],
    ignores: [
      ...overridden(call, { replica_id: 'id', config_path: 'config', log_dir: 'logDir' }),
      ...overridden(call, { skip_slot: 'skipSlot', msg_loss: 'loss' }),
      // Without --storage, the disk lies beside the log folder.
      ...(isChat(call) || call.own.storage === undefined ? [] : ['logDir', 'log_dir']),
    ],
  }),
  client: (call) => ({
    name: 'this client',
    uses: ['seed', 'app', 'color'],
    ignores: [
      ...['ip', ...(call.own.skip_slot === undefined ? [] : ['skip_slot'])],
      ...overridden(call, { client_id: 'id', config_path: 'config', id: 'name' }),
      ...(isChat(call) ? [] : ['name', 'id', 'client_id']),
    ],
  }),
  hosts: () => ({ name: '"hosts"', uses: ['app'] }),
  host: ({ general }) => shownRun('a hosted program', general, 'seed', 'record'),
  hunt: () => ({ name: '"hunt"', uses: ['json', 'seed', 'record'] }),
  grade: () => ({ name: '"grade"', uses: ['seed'] }),
  course: () => ({ name: '"course"', uses: ['logLevel', 'seed'] }),
};
