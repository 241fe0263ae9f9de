/** The table of the commands that the user types after `:`. They use the same verbs as the footer and the CLI. */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import { paceNames } from '../../faults/pace.js';
import { clockCommands } from './time-keys.js';
import { exportFormats } from '../../views/diagram/export-formats.js';
import { didYouMean, nearestName } from '../../views/words/nearest.js';
import { parseFaultCommand } from './fault-requests.js';
import { nodesOf, type RunFacts } from '../state/facts.js';
import { expectedNode } from '../state/pending-requests.js';
import {
  type KeyEffect,
  type ParsedCommand,
  parsedCommands,
  parsedEffect,
  type SaveRequest,
  type State,
  transitionTo,
} from '../state/state.js';
import { wipeOutlook } from '../state/lost-disks.js';
import { killNode, pauseNode, restartNode, resumeNode, stopNode } from './node-keys.js';
import { typeText } from './edit-keys.js';
import { parseFileName, typedWords } from './file-name.js';
import { healAll, mayHealAll } from './heal-all.js';
import { openList } from './fault-keys.js';
import { alwaysAllowed, mayControl, perform, requiresOpenRun } from './key-row.js';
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
} from './run-keys.js';
import { parseLoad } from './load-commands.js';
import { faultActionUsage, parseProcessAction } from '../../faults/grammar/fault-command.js';
import { processVerbs } from '../../faults/grammar/process-command.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { type SentenceLevel, sentenceLevels } from '../../views/sentences/sentence.js';
import type { ProtocolScreen } from '../parts/protocol-screen.js';
import { asKey, type CommandRow, isOffered, type TypedCommand, verbOf } from './command-row.js';
import { openCommands, parseBarePreset } from './open-commands.js';
import { nodeFaultVerbs } from '../../faults/grammar/node-fault-kinds.js';
import { offerLeadersName, parseGroupCommand, parseLeaderCommand } from './node-groups.js';
import { parsePauseAt, resumeCluster } from './pause-keys.js';
import { isInBrowser, needsComputerText } from '../../system/platform.js';
import { loadUsage } from '../../faults/grammar/load-command.js';
import { withColumns } from '../state/column-nodes.js';
import { parseNodes, splitNames } from '../../faults/grammar/fault-grammar.js';

const offeredFormats = exportFormats.filter((format) => !isInBrowser || format !== 'html');

/** Faults have a grammar of their own, which presets share. */
const faultRow = (usage: readonly string[]): CommandRow => ({
  usage,
  help: null,
  whyUnavailable: mayControl,
  parse: parseFault,
});

/** In the order of the help. */
const commandRows: readonly CommandRow[] = [
  faultRow(['kill NODE', 'stop NODE', 'restart NODE [wiped]', 'wipe NODE', 'pause NODE']),
  {
    usage: ['pause at TYPE|nothing'],
    names: ['pause at'],
    help:
      '[pauses the cluster](dashboard.md#pause-the-cluster) when the next message of this type is sent. ' +
      '`nothing` cancels that',
    note: 'pauses the cluster when the next such message is on its way',
    whyUnavailable: mayControl,
    parse: ({ words, facts }) => parsePauseAt(words, facts),
  },
  faultRow(['resume NODE', ...faultActionUsage]),
  {
    usage: ['heal all'],
    names: ['heal all'],
    help: null,
    note: 'ends all faults, also those of nodes, as the key H does',
    whyUnavailable: mayHealAll,
    parse: asKey(healAll),
  },
  faultRow(['undo']),
  {
    usage: ['pace slow|normal|fast|full'],
    help: 'sets [the pace](dashboard.md#slow-motion)',
    whyUnavailable: mayControl,
    parse: parsePace,
    complete: () => paceNames,
  },
  {
    usage: ['propose VALUE [PROPOSER]', 'propose OPERATION'],
    help: 'proposes a value in the current decree, or sends a command to a replicated log',
    whyUnavailable: mayControl,
    parse: ({ rest, state, facts }) => protocolScreenOf(facts).parseProposeCommand(rest, state, facts),
    complete: ({ words, facts }) => protocolScreenOf(facts).nextWordCompletions(words, facts),
  },
  {
    usage: ['members [add NODE] [remove NODE] [quorums 2+2]'],
    help: 'changes which replicas vote, and the quorum sizes of phase 1 and phase 2',
    note: 'changes which replicas vote, as in "members remove r2". "quorums 3+2" means 3 for phase 1, 2 for phase 2',
    whyUnavailable: (state, facts) => mayControl(state, facts) ?? reasonsOf(facts).whyNoMembershipChange,
    parse: ({ text, rest, state, facts }) =>
      parseWithLeader(text, state, facts) ??
      protocolScreenOf(facts).parseProposeCommand(`members ${rest}`, state, facts),
    complete: ({ words, facts }) => protocolScreenOf(facts).nextWordCompletions(['members', ...words], facts),
  },
  {
    usage: loadUsage,
    help:
      'starts or stops generating load. This example keeps 100 operations of 64 bytes in flight, ' +
      'of which 20 % are reads',
    whyUnavailable: (state, facts) => mayControl(state, facts) ?? reasonsOf(facts).whyNoLoad,
    parse: ({ rest, facts }) => parseLoad(rest, facts),
  },
  {
    usage: ['slot 42'],
    help: 'shows one slot',
    whyUnavailable: (_state, facts) => reasonsOf(facts).whyNoSlots,
    parse: parseSlot,
  },
  { usage: ['slots'], help: 'shows all slots', whyUnavailable: mayShowSlots, parse: asKey(toggleSlots) },
  {
    usage: ['next decree [VALUE] [PROPOSER]'],
    help: "starts the next decree, for this value alone. Without one, the clients propose the preset's values again",
    whyUnavailable: (state, facts) => mayControl(state, facts) ?? mayOpenNextDecree(state, facts),
    parse: parseNextDecree,
  },
  ...clockCommands,
  {
    usage: ['columns NODE...'],
    help: 'shows the logs of these nodes or roles side by side',
    whyUnavailable: mayShowColumns,
    parse: parseColumns,
  },
  {
    usage: ['filter TEXT'],
    help: 'filters the log',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest }) => ({ ok: true, commands: [], settings: { filter: rest } }),
  },
  {
    usage: ['search TEXT'],
    help: 'searches the log',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest }) => parseSearch(rest),
  },
  {
    usage: ['level debug|info|warning|error'],
    help: 'sets how much the log shows',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest }) => parseLogLevel(rest),
    complete: () => sentenceLevels,
  },
  {
    usage: ['faults'],
    help: 'shows the active faults',
    whyUnavailable: requiresOpenRun,
    parse: asKey(openList('faults')),
  },
  { usage: ['held'], help: 'shows the held messages', whyUnavailable: requiresOpenRun, parse: asKey(openList('held')) },
  ...openCommands,
  { usage: ['save'], help: 'saves the log', whyUnavailable: requiresOpenRun, parse: asKey(perform({ type: 'save' })) },
  {
    usage: ['record [FILE]'],
    help: 'saves the recording',
    whyUnavailable: requiresOpenRun,
    parse: ({ text }) => parseSave('recording', typedWords(text).slice(1)),
  },
  {
    usage: [`export ${offeredFormats.join('|')} [FILE]`],
    help:
      'saves a diagram of the whole run, or of its newest decisions if the run is too long. While the diagram (`5`) ' +
      'is open, it saves the visible rows. `chart` saves [the charts](dashboard.md#see-what-each-fault-cost) as SVG, ' +
      'and so does `svg` while they are open; `csv` saves [their table](recordings.md#get-the-numbers). `html` is ' +
      'always [a page](web-pages.md) of the whole run',
    whyUnavailable: requiresOpenRun,
    parse: parseExport,
  },
  {
    usage: ['save scenario [FILE]'],
    names: ['save scenario'],
    help: 'saves a run of single-decree Paxos as a [scenario](scenarios.md)',
    whyUnavailable: requiresOpenRun,
    parse: ({ text }) => parseSave('scenario', typedWords(text).slice(2)),
  },
  {
    usage: ['save preset [FILE]'],
    names: ['save preset'],
    help: 'saves the preset with [your faults and requests](presets.md#save-what-you-played) at their times',
    whyUnavailable: requiresOpenRun,
    parse: ({ text }) => parseSave('preset', typedWords(text).slice(2)),
  },
  {
    usage: ['copy'],
    help: 'copies the pane',
    whyUnavailable: requiresOpenRun,
    parse: asKey(perform({ type: 'copy' })),
  },
  { usage: ['again'], help: 'starts the run again', whyUnavailable: mayRestartRun, parse: asKey(startAgain) },
  { usage: ['home', 'presets'], help: 'goes to the home screen', whyUnavailable: alwaysAllowed, parse: asKey(goHome) },
  { usage: ['help'], help: 'shows the help', whyUnavailable: alwaysAllowed, parse: asKey(showHelp) },
  { usage: ['quit'], names: ['quit', 'q'], help: 'quits', whyUnavailable: alwaysAllowed, parse: asKey(quitDashboard) },
];

export const offeredCommands: readonly CommandRow[] = commandRows.filter(isOffered);
export const commandUsage: readonly string[] = offeredCommands.flatMap(({ usage }) => usage);
export const commandVerbs: readonly string[] = [...new Set(commandUsage.map(verbOf))];

export const commandNamed = (name: string): CommandRow | undefined =>
  commandRows.find(({ usage, names = usage.map(verbOf) }) => names.includes(name));

export const commandNoteOf = (form: string): string | undefined =>
  commandRows.find(({ usage }) => usage.includes(form))?.note;

/**
 * Returns the usage lines that match the command being typed. If more than three match, returns only their command
 * names. If none matches, returns all command names.
 */
export function commandUsageFor(text: string): string {
  const typed = text.trimStart();
  const [verb = ''] = typed.split(/\s/);
  const forms = commandUsage.filter((form) => (typed === verb ? form.startsWith(verb) : verbOf(form) === verb));
  const withNote = (form: string): string => [form, commandNoteOf(form)].filter(Boolean).join(': ');
  if (forms.length > 0 && forms.length <= 3) return forms.map(withNote).join('; ');
  return (forms.length === 0 ? commandVerbs : forms.map(verbOf)).join(', ');
}

export function parseCommand(text: string, state: State, facts: RunFacts): ParsedCommand {
  const line = text.trim().split(/\s+/);
  const [verb = '', second] = line;
  if (verb === '?') return parsedEffect(listCommands);
  const ofTwoWords = commandNamed(`${verb} ${second}`);
  const row = ofTwoWords ?? commandNamed(verb);
  if (row === undefined) return parseBarePreset(text, state) ?? parseOperation(text, state, facts);
  const refusal = isOffered(row) ? row.whyUnavailable(state, facts) : `${needsComputerText(`"${verb}"`)}.`;
  if (refusal !== null) return requestRejected(refusal);
  const words = line.slice(row === ofTwoWords ? 2 : 1);
  const afterVerb = afterFirstWord(text.trim());
  return row.parse({ text, words, rest: row === ofTwoWords ? afterFirstWord(afterVerb) : afterVerb, state, facts });
}

const afterFirstWord = (text: string): string => text.replace(/^\S+\s*/, '');

/** The commands of a log's app, such as `put`, need no "propose". */
function parseOperation(text: string, state: State, facts: RunFacts): ParsedCommand {
  const [verb = ''] = text.trim().split(/\s+/);
  const { extraCommandVerbs, parseProposeCommand } = protocolScreenOf(facts);
  const verbs = [...commandVerbs, ...extraCommandVerbs(facts)];
  if (!verbs.includes(verb)) {
    // The app has the better advice for a word that is close to one of its own.
    const nearest = nearestName(verb, verbs);
    const ofApp = nearest === null || commandVerbs.includes(nearest) ? null : parseProposeCommand(text, state, facts);
    if (ofApp?.ok === false) return ofApp;
    return requestRejected(`"${verb}" is not a command${didYouMean(verb, verbs) || '; "help" lists them all.'}`);
  }
  const refusal = mayControl(state, facts);
  return refusal === null ? parseProposeCommand(text, state, facts) : requestRejected(refusal);
}

/** Opens the help at its section of commands. */
const listCommands: KeyEffect = (state) => transitionTo(typeText(showHelp(state).state, '(type : first)'));

const reasonsOf = (facts: RunFacts): ProtocolScreen['unavailableReasons'] => protocolScreenOf(facts).unavailableReasons;

const parseWithLeader = (text: string, state: State, facts: RunFacts): ParsedCommand | null =>
  parseLeaderCommand(text, { state, facts }, (named) => parseCommand(named, state, facts));

function parseFault({ text, state, facts }: TypedCommand): ParsedCommand {
  const line = text.trim().split(/\s+/);
  const [verb = ''] = line;
  const isOfOneNode = processVerbs.includes(verb) || nodeFaultVerbs.includes(verb);
  const parseEach = (each: readonly string[]): ParsedCommand => parseCommand(each.join(' '), state, facts);
  return (
    parseWithLeader(text, state, facts) ??
    (isOfOneNode ? parseGroupCommand(line, { state, facts }, parseEach) : null) ??
    parseNodeCommand(line, state, facts) ??
    parseFaultCommand(text, state, facts, null) ??
    requestRejected(`"${verb}" is not a command.`)
  );
}

function parsePace({ rest, state }: TypedCommand): ParsedCommand {
  const pace = paceNames.find((name) => name === rest);
  return pace === undefined
    ? requestRejected(`The pace must be one of ${paceNames.join(', ')}.`)
    : { ok: true, commands: [setPace(pace), ...(state.isStepByStep ? [resumeCluster] : [])] };
}

function parseNextDecree({ words: [noun, ...value], rest, facts }: TypedCommand): ParsedCommand {
  if (noun !== 'decree') return requestRejected('Did you mean "next decree"?');
  if (value.length === 0) return parsedCommands(openNextDecree);
  return (
    protocolScreenOf(facts).parseNextDecreeProposal?.(afterFirstWord(rest), facts) ??
    requestRejected('It takes no value here.')
  );
}

function parseSave(what: SaveRequest['what'], fileWords: readonly string[]): ParsedCommand {
  const saveTo = (file: string | null): ParsedCommand => parsedCommands({ type: 'keep', saveRequest: { what, file } });
  return fileWords.length === 0 ? saveTo(null) : parseFileName(fileWords, saveTo);
}

function parseExport({ text }: TypedCommand): ParsedCommand {
  const [, what, ...fileWords] = typedWords(text);
  if (isInBrowser && what === 'html')
    return requestRejected(
      'A browser cannot export a web page; save the run with ":record", and export that file in a terminal.',
    );
  const format = exportFormats.find((name) => name === what);
  return format === undefined
    ? requestRejected(`Type a format after "export", as in "export svg". The formats are ${offeredFormats.join(', ')}.`)
    : parseSave(format, fileWords);
}

/** The columns stand in the order in which they are named. */
function parseColumns({ text, facts }: TypedCommand): ParsedCommand {
  const nodes = new Set<NodeId>();
  for (const word of splitNames(text).slice(1)) {
    const named = parseNodes([word], nodesOf(facts));
    if (!named.ok) return (word === 'leader' ? offerLeadersName(text, facts) : null) ?? named;
    for (const node of named.value) nodes.add(node);
  }
  if (nodes.size > 0)
    return parsedEffect((now) => transitionTo(withColumns(now, { nodes: [...nodes], isRole: false })));
  const labels = nodesOf(facts).map(({ label }) => label);
  return requestRejected(`Type nodes or a role after "columns", as in "columns ${labels.slice(0, 2).join(' ')}".`);
}

function parseSlot({ rest, facts }: TypedCommand): ParsedCommand {
  if (!/^\d{1,15}$/.test(rest)) return requestRejected('Type a slot number after "slot", as in "slot 42".');
  const { firstSlot, lastSlot } = facts.slots;
  const slot = Number(rest);
  if (lastSlot === null) return requestRejected('Nothing was proposed yet.');
  if (slot < firstSlot || slot > lastSlot)
    return requestRejected(`Slot ${slot} cannot be shown: the list has only slots ${firstSlot} to ${lastSlot}.`);
  return parsedEffect(goToSlot(slot));
}

function parseNodeCommand(words: readonly string[], state: State, facts: RunFacts): ParsedCommand | null {
  const parsed = parseProcessAction(words, nodesOf(facts));
  if (parsed === null || !parsed.ok) return parsed;
  const action = parsed.value;
  const node = expectedNode(state, facts, action.node);
  if (node === null) return null;
  if (action.type === 'restart')
    return parsedCommands(restartNode(node, facts, action.wipe, action.wipe ? wipeOutlook(node, facts) : null));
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
