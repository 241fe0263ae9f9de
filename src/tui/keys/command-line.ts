/** Parses the commands that the user types after `:`. They use the same verbs as the footer and the CLI. */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import { paceNames } from '../../faults/pace.js';
import { clockCommandUsage, parseClockCommand } from './time-keys.js';
import { exportFormats } from '../../views/diagram/export-formats.js';
import { didYouMean } from '../../views/words/nearest.js';
import { faultCommandUsage, parseFaultCommand } from './fault-requests.js';
import { nodeOf, nodesOf, type RunFacts } from '../state/facts.js';
import {
  type KeyEffect,
  type ParsedCommand,
  parsedCommands,
  parsedEffect,
  type SaveRequest,
  type State,
  transitionTo,
} from '../state/state.js';
import { killNode, pauseNode, restartNode, resumeNode, stopNode } from './node-keys.js';
import { typeText } from './edit-keys.js';
import { parseFileName, typedName, typedWords } from './file-name.js';
import { healAll, mayHealAll } from './heal-all.js';
import { openList } from './fault-keys.js';
import { alwaysAllowed, mayControl, perform, type Permission, requiresOpenRun } from './key-row.js';
import { findNextMatch, goToSlot, mayShowSlots, toggleSlots, mayShowColumns } from './list-keys.js';
import { showHelp } from './program-keys.js';
import {
  goHome,
  mayOpenNextDecree,
  mayRestartRun,
  openNextDecree,
  quitDashboard,
  setPace,
  startAgain,
  switchToTarget,
} from './run-keys.js';
import { parseLoad } from './load-commands.js';
import { parseProcessAction } from '../../faults/grammar/fault-command.js';
import { processVerbs } from '../../faults/grammar/process-command.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { type SentenceLevel, sentenceLevels } from '../../views/sentences/sentence.js';
import { tourNames } from '../state/tour.js';
import type { HomeTarget } from '../state/menu.js';
import { nodeFaultVerbs } from '../../faults/grammar/node-fault-kinds.js';
import { parseGroupCommand, parseLeaderCommand } from './node-groups.js';
import { parsePauseAt, pauseAtUsage, resumeCluster } from './pause-keys.js';
import { isInBrowser, needsComputerText } from '../../system/platform.js';
import { loadUsage } from '../../faults/grammar/load-command.js';
import { withColumns } from '../state/column-nodes.js';
import { parseNodes, splitFaultWords } from '../../faults/grammar/fault-grammar.js';

// The commands `record`, `export` and `save`, which write files.

const offeredFormats = exportFormats.filter((format) => !isInBrowser || format !== 'html');

const saveUsage: readonly string[] = [
  'record [FILE]',
  `export ${offeredFormats.join('|')} [FILE]`,
  'save scenario [FILE]',
  'save preset [FILE]',
];

/** Parses `record`, `export` and `save`. Returns null for other verbs. */
function parseSaveCommand([verb, ...words]: readonly string[]): ParsedCommand | null {
  const keep = (what: SaveRequest['what'], rest: readonly string[]): ParsedCommand => {
    const saveTo = (file: string | null): ParsedCommand =>
      parsedCommands({ type: 'keep', saveRequest: { what, file } });
    return rest.length === 0 ? saveTo(null) : parseFileName(rest, saveTo);
  };
  if (verb === 'record') return keep('recording', words);
  const [what, ...rest] = words;
  if (verb === 'export') {
    if (isInBrowser && what === 'html')
      return requestRejected(
        'A browser cannot export a web page; save the run with ":record", and export that file in a terminal.',
      );
    const format = exportFormats.find((name) => name === what);
    return format === undefined
      ? requestRejected(
          `Type a format after "export", as in "export svg". The formats are ${offeredFormats.join(', ')}.`,
        )
      : keep(format, rest);
  }
  return verb === 'save' && (what === 'scenario' || what === 'preset') ? keep(what, rest) : null;
}

// `:` commands that open another run. They are named after the subcommands of `paxos-tui`.

export const openRunUsage: readonly string[] = [
  'start PRESET [--sim] [--seed 6] [--set loss=20%]',
  'sim PRESET [--seed 6]',
  'play [SCENARIO]',
  'scenario NAME',
  'gallery QUIRK',
  'tour [TASK]',
  ...(isInBrowser ? [] : ['replay FILE', 'attach ADDRESS']),
];

/**
 * Parses a command that opens another run. Returns null for other verbs. Typing just a preset's name starts the preset,
 * like a program's name in a shell.
 */
function parseOpenCommand([verb = '', ...words]: readonly string[], { home }: State): ParsedCommand | null {
  const rest = words.join(' ');
  const go = (to: HomeTarget): ParsedCommand =>
    parsedEffect((before, facts) => {
      const { state, commands } = switchToTarget(before, facts, to);
      return state.overlay?.type === 'question' ? transitionTo(state, { type: 'check', to }) : { state, commands };
    });
  const named = (what: string, to: (name: string) => HomeTarget): ParsedCommand =>
    rest === ''
      ? requestRejected(`The name of the ${what} is missing. The home screen (key P) lists the names.`)
      : parseFileName(words, (name) => go(to(name)));
  if (isInBrowser && (verb === 'replay' || verb === 'attach'))
    return requestRejected(`${needsComputerText(`"${verb}"`)}.`);
  switch (verb) {
    case 'start':
    case 'sim':
      return rest === ''
        ? requestRejected('The name of the preset is missing. The home screen (key P) lists the names.')
        : parsePresetCommand(words, verb === 'sim', go);
    case 'play':
    case 'scenario':
      if (verb === 'play' && rest === '') return go({ type: 'play', scenario: null });
      return named('scenario', (scenario) => ({ type: 'play', scenario }));
    case 'gallery':
      return named('broken version', (name) => ({ type: 'exhibit', name }));
    case 'tour':
      return go({ type: 'step', name: rest === '' ? '1' : rest });
    case 'replay':
      return named('recording', (file) => ({ type: 'recording', file }));
    case 'attach':
      return rest === '' ? attachToOwnCluster(home, go) : named('cluster', (url) => ({ type: 'cluster', url }));
    default: {
      const isPreset = home.entries.some(({ target }) => target.type === 'preset' && target.name === verb);
      const isPath = /[./]/.test(verb);
      const isWhole = rest === '' || rest.startsWith('--');
      return (isPreset || isPath) && isWhole ? parsePresetCommand([verb, ...words], false, go) : null;
    }
  }
}

/**
 * Parses a preset's name and its options. Accepts only the options that affect the run itself: --sim, --paused,
 * --seed, --pace and --set.
 */
function parsePresetCommand(
  words: readonly string[],
  isSimulation: boolean,
  go: (to: HomeTarget) => ParsedCommand,
): ParsedCommand {
  const end = words.findIndex((word, at) => at > 0 && word.startsWith('--'));
  const options =
    end === -1
      ? []
      : words
          .slice(end)
          .join(' ')
          .split(/ (?=--)/);
  const set: string[] = [];
  let isSimulated = isSimulation;
  let isPaused = false;
  for (const option of options) {
    const [word = '', value = ''] = option.split(/[ =](.*)/);
    if (word === '--sim' && value === '') isSimulated = true;
    else if (word === '--paused' && value === '') isPaused = true;
    else if (word === '--seed' && /^\d{1,10}$/.test(value)) set.push(`seed=${value}`);
    else if (word === '--pace' && paceNames.some((pace) => pace === value)) set.push(`pace=${value}`);
    else if (word === '--set' && /^[\w.-]+=./.test(value)) set.push(value);
    else
      return requestRejected(
        `The option "${option}" is not understood. Options look like this: "--sim", "--seed 6", "--pace fast", ` +
          '"--set loss=20%".',
      );
  }
  return parseFileName(end === -1 ? words : words.slice(0, end), (name) =>
    go({ type: 'preset', name, isSimulated, ...(isPaused ? { isPaused } : {}), ...(set.length === 0 ? {} : { set }) }),
  );
}

/** Attaches to the user's running cluster. Rejects the command if there is none, or more than one. */
function attachToOwnCluster(
  { entries, isLoaded }: State['home'],
  go: (to: HomeTarget) => ParsedCommand,
): ParsedCommand {
  const running = entries.filter(({ target }) => target.type === 'cluster');
  const [first, ...others] = running;
  if (first === undefined) {
    return requestRejected(
      isLoaded
        ? 'You have no other cluster running.'
        : 'Which cluster? The home screen (key P) lists your running clusters.',
    );
  }
  if (others.length > 0)
    return requestRejected(
      `${running.length} clusters are running. Choose one on the home screen, under "Running now".`,
    );
  return go(first.target);
}

/** Returns the possible next words, for Tab completion. Null unless the command is one that opens a run. */
export function openCommandCompletions(
  [verb, ...others]: readonly string[],
  { home }: State,
): readonly string[] | null {
  const namesOf = (type: HomeTarget['type']): readonly string[] => [
    ...new Set(
      home.entries.flatMap(({ target }) => (target.type === type ? (targetArgument(target) ?? []) : [])).map(typedName),
    ),
  ];
  const isPreset = verb === 'start' || verb === 'sim';
  if (isPreset && others.length > 0)
    return ['--seed', '--pace', '--paused', '--set', ...(verb === 'sim' ? [] : ['--sim'])];
  if (isPreset) return namesOf('preset');
  if (verb === 'play' || verb === 'scenario') return namesOf('play');
  if (verb === 'gallery') return namesOf('exhibit');
  if (verb === 'replay') return namesOf('recording');
  if (verb === 'tour') return tourNames;
  return null;
}

/**
 * Returns the argument of the `:` command that opens this target, such as the name of a preset. Returns null for a
 * target without a name, such as free play.
 */
function targetArgument(to: HomeTarget): string | null {
  switch (to.type) {
    case 'preset':
    case 'exhibit':
    case 'step':
      return to.name;
    case 'play':
      return to.scenario;
    case 'votes':
      return null;
    case 'recording':
    case 'lecture':
      return to.file;
    case 'question':
      return String(to.number);
    case 'cluster':
      return to.url;
  }
}

const membersUsage = 'members [add NODE] [remove NODE] [quorums 2+2]';

/** Extra help text for commands whose syntax is not self-explanatory, keyed by the syntax. */
export const commandNotes: ReadonlyMap<string, string> = new Map([
  ['heal all', 'ends all faults, also those of nodes, as the key H does'],
  [pauseAtUsage, 'pauses the cluster when the next such message is on its way'],
  [
    membersUsage,
    'changes which replicas vote, as in "members add r3". With "quorums 3+2", phase 1 needs 3 replicas and ' +
      'phase 2 needs 2',
  ],
]);

/** The syntax of each command, for the hint below the input line. */
export const commandUsage: readonly string[] = [
  'kill NODE',
  'stop NODE',
  'restart NODE [wiped]',
  'wipe NODE',
  'pause NODE',
  pauseAtUsage,
  'resume NODE',
  ...faultCommandUsage,
  'pace slow|normal|fast|full',
  'propose VALUE [PROPOSER]',
  'propose OPERATION',
  membersUsage,
  ...loadUsage,
  'slot 42',
  'slots',
  'next decree [VALUE] [PROPOSER]',
  ...clockCommandUsage,
  'columns NODE...',
  'filter TEXT',
  'search TEXT',
  'level debug|info|warning|error',
  'faults',
  'held',
  ...openRunUsage,
  'save',
  ...saveUsage,
  'copy',
  'again',
  'home',
  'presets',
  'help',
  'quit',
];

export const commandVerbs: readonly string[] = [...new Set(commandUsage.map((form) => form.split(' ')[0] ?? ''))];

/**
 * Returns the usage lines that match the command being typed. If more than three match, returns only their command
 * names. If none matches, returns all command names.
 */
export function commandUsageFor(text: string): string {
  const typed = text.trimStart();
  const [verb = ''] = typed.split(/\s/);
  const forms = commandUsage.filter((form) => (typed === verb ? form.startsWith(verb) : form.split(' ')[0] === verb));
  const withNote = (form: string): string => (commandNotes.has(form) ? `${form}: ${commandNotes.get(form)}` : form);
  if (forms.length > 0 && forms.length <= 3) return forms.map(withNote).join('; ');
  return (forms.length === 0 ? commandVerbs : forms.map((form) => form.split(' ')[0])).join(', ');
}

/**
 * The `:` commands that do the same as a key. Each entry holds the key's handler, and a check whether the command is
 * available now.
 */
const commandEffects: ReadonlyMap<string, readonly [KeyEffect, Permission]> = new Map([
  ['faults', [openList('faults'), requiresOpenRun]],
  ['held', [openList('held'), requiresOpenRun]],
  ['slots', [toggleSlots, mayShowSlots]],
  ['save', [perform({ type: 'save' }), requiresOpenRun]],
  ['copy', [perform({ type: 'copy' }), requiresOpenRun]],
  ['again', [startAgain, mayRestartRun]],
  ['home', [goHome, alwaysAllowed]],
  ['presets', [goHome, alwaysAllowed]],
  ['help', [showHelp, alwaysAllowed]],
  ['quit', [quitDashboard, alwaysAllowed]],
  ['q', [quitDashboard, alwaysAllowed]],
]);

export function parseCommand(text: string, state: State, facts: RunFacts): ParsedCommand {
  const [verb = '', ...words] = text.trim().split(/\s+/);
  const rest = words.join(' ');
  if (verb === '?') return parsedEffect(listCommands);
  if (verb === 'filter') return { ok: true, commands: [], settings: { filter: rest } };
  if (verb === 'search') return parseSearch(rest);
  if (verb === 'columns') return parseColumns(text, state, facts);
  if (verb === 'level') return parseLogLevel(rest);
  const clock = parseClockCommand(verb, words, state, facts);
  if (clock !== null) return clock;
  const kept = parseSaveCommand(typedWords(text));
  if (kept !== null) return facts.kind === null ? requestRejected('No run is open.') : kept;
  const known = commandEffects.get(verb);
  if (known !== undefined) {
    const [effect, permission] = known;
    const reason = rest === '' ? permission(state, facts) : `"${rest}" is not understood.`;
    return reason === null ? parsedEffect(effect) : requestRejected(reason);
  }
  const away = parseOpenCommand(typedWords(text), state);
  if (away !== null) return away;
  if (verb === 'slot') return parseSlotCommand(rest, facts);
  const { extraCommandVerbs, parseProposeCommand } = protocolScreenOf(facts);
  const ofApp = extraCommandVerbs(facts);
  const isOperation = ofApp.includes(verb);
  const verbs = [...commandVerbs, ...ofApp];
  if (!verbs.includes(verb)) {
    return requestRejected(`"${verb}" is not a command${didYouMean(verb, verbs) || '; "help" lists them all.'}`);
  }
  const refusal = mayControl(state, facts);
  if (refusal !== null) return requestRejected(refusal);
  if (verb === 'heal' && rest === 'all') {
    const reason = mayHealAll(state, facts);
    return reason === null ? parsedEffect(healAll) : requestRejected(reason);
  }
  if (verb === 'pause' && words[0] === 'at') return parsePauseAt(words.slice(1), facts);
  if (isOperation && !commandVerbs.includes(verb)) return parseProposeCommand(text, state, facts);
  const ofLeader = parseLeaderCommand(text, { state, facts }, (named) => parseCommand(named, state, facts));
  if (ofLeader !== null) return ofLeader;
  const isOfOneNode = processVerbs.includes(verb) || nodeFaultVerbs.includes(verb);
  return (
    (isOfOneNode
      ? parseGroupCommand([verb, ...words], { state, facts }, (each) => parseCommand(each.join(' '), state, facts))
      : null) ??
    parseNodeCommand([verb, ...words], facts) ??
    parseFaultCommand(text, state, facts, null) ??
    parseRunCommand(verb, words, state, facts)
  );
}

/** Opens the help at its section of commands. */
const listCommands: KeyEffect = (state) => transitionTo(typeText(showHelp(state).state, '(type : first)'));

function parseRunCommand(verb: string, words: readonly string[], state: State, facts: RunFacts): ParsedCommand {
  const rest = words.join(' ');
  const { parseProposeCommand, parseNextDecreeProposal, unavailableReasons } = protocolScreenOf(facts);
  switch (verb) {
    case 'pace': {
      const pace = paceNames.find((name) => name === rest);
      return pace === undefined
        ? requestRejected(`The pace must be one of ${paceNames.join(', ')}.`)
        : { ok: true, commands: [setPace(pace), ...(state.isStepByStep ? [resumeCluster] : [])] };
    }
    case 'propose':
      return parseProposeCommand(rest, state, facts);
    case 'members':
      return unavailableReasons.whyNoMembershipChange === null
        ? parseProposeCommand(`members ${rest}`, state, facts)
        : requestRejected(unavailableReasons.whyNoMembershipChange);
    case 'load':
      return unavailableReasons.whyNoLoad === null
        ? parseLoad(rest, facts)
        : requestRejected(unavailableReasons.whyNoLoad);
    case 'next': {
      if (words[0] !== 'decree') return requestRejected('Did you mean "next decree"?');
      const refusal = mayOpenNextDecree(state, facts);
      if (refusal !== null) return requestRejected(refusal);
      if (words.length === 1) return parsedCommands(openNextDecree);
      return parseNextDecreeProposal?.(words.slice(1).join(' '), facts) ?? requestRejected('It takes no value here.');
    }
    default:
      return requestRejected(`"${verb}" is not a command.`);
  }
}

/** The columns stand in the order in which they are named. */
function parseColumns(text: string, state: State, facts: RunFacts): ParsedCommand {
  const refusal = mayShowColumns(state, facts);
  if (refusal !== null) return requestRejected(refusal);
  const nodes = new Set<NodeId>();
  for (const word of splitFaultWords(text).slice(1)) {
    const named = parseNodes([word], nodesOf(facts));
    if (!named.ok) return named;
    for (const node of named.value) nodes.add(node);
  }
  if (nodes.size > 0)
    return parsedEffect((now) => transitionTo(withColumns(now, { nodes: [...nodes], isRole: false })));
  const labels = nodesOf(facts).map(({ label }) => label);
  return requestRejected(`Type nodes or a role after "columns", as in "columns ${labels.slice(0, 2).join(' ')}".`);
}

function parseSlotCommand(text: string, facts: RunFacts): ParsedCommand {
  const refusal = protocolScreenOf(facts).unavailableReasons.whyNoSlots;
  if (refusal !== null) return requestRejected(refusal);
  if (!/^\d{1,15}$/.test(text)) return requestRejected('Type a slot number after "slot", as in "slot 42".');
  const { firstSlot, lastSlot } = facts.slots;
  const slot = Number(text);
  if (lastSlot === null) return requestRejected('Nothing was proposed yet.');
  if (slot < firstSlot || slot > lastSlot)
    return requestRejected(`Slot ${slot} cannot be shown: the list has only slots ${firstSlot} to ${lastSlot}.`);
  return parsedEffect(goToSlot(slot));
}

function parseNodeCommand(words: readonly string[], facts: RunFacts): ParsedCommand | null {
  const parsed = parseProcessAction(words, nodesOf(facts));
  if (parsed === null || !parsed.ok) return parsed;
  const action = parsed.value;
  const node = nodeOf(facts, action.node);
  if (node === null) return null;
  if (action.type === 'restart') return parsedCommands(restartNode(node, action.wipe));
  return parsedCommands({ kill: killNode, stop: stopNode, pause: pauseNode, resume: resumeNode }[action.type](node));
}

/** Returns a command that sets the search text and goes to the newest match. An empty text ends the search. */
export function parseSearch(text: string): ParsedCommand {
  const search = text.trim();
  const parsed = { ok: true, commands: [], settings: { search } } as const;
  return search === '' ? parsed : { ...parsed, effect: findNextMatch(-1) };
}

function parseLogLevel(text: string): ParsedCommand {
  const level: SentenceLevel | undefined = sentenceLevels.find((name) => name === text);
  return level === undefined
    ? requestRejected(`The level must be one of ${sentenceLevels.join(', ')}.`)
    : { ok: true, commands: [], settings: { level } };
}
