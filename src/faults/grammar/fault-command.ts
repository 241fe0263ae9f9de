/**
 * Reads a whole command about faults as the actions that it stands for, and writes an action as a command. The `:`
 * prompt and the timed faults of presets share this language.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Protocol } from '../../protocols/layouts.js';
import { isNodeFault } from '../../schema/node-faults.js';
import type { PlannedAction, RuleAction } from '../../schema/preset.js';
import { requestRejected } from '../../schema/session.js';
import { replaceMessageNames } from '../../views/words/message-words.js';
import { allLinks, type Fault } from './fault.js';
import {
  findNamedNode,
  linksText,
  type NamedNodes,
  nodesText,
  noSuchNodeText,
  parsedValue,
  parseOneNode,
  parseProcessGroup,
  type ParseResult,
  splitAtGroup,
  splitFaultWords,
} from './fault-grammar.js';
import { cutOf } from './network-change.js';
import { endFaultUsage, nodeFaultVerbs } from './node-fault-kinds.js';
import { faultCommandText, faultUsage, parseFault } from './parse-fault.js';
import { parseProcessCommand, processVerbs } from './process-command.js';

/** The cluster whose nodes and messages a command names. */
export type CommandScene = {
  readonly names: NamedNodes;
  readonly protocol: Protocol;
  /** Returns valid arguments of "crash" for this node, as an example in an error message. */
  crashExampleOf(node: NodeId): string;
};

/** The syntax of the commands that `parseFaultAction` reads. */
export const faultActionUsage: readonly string[] = [
  ...faultUsage,
  'hold nothing',
  'mend FROM -> TO, or mend NODE, or mend all',
  ...endFaultUsage,
  'release all',
  'heal',
];

export const plannedVerbs: readonly string[] = [
  ...new Set(['start', ...processVerbs, ...faultActionUsage.map((form) => form.split(' ')[0] ?? '')]),
];

/** Parses any fault. A command about a process or a disk may name several nodes, and then has an action for each. */
export function parsePlannedActions(text: string, scene: CommandScene): ParseResult<readonly PlannedAction[]> {
  const [verb = '', ...typed] = text.trim().split(/\s+/);
  const isOfOneNode = verb === 'start' || processVerbs.includes(verb) || nodeFaultVerbs.includes(verb);
  const split = isOfOneNode ? splitAtGroup([verb, ...typed], scene.names) : null;
  const group = split && parseProcessGroup(split.group, scene.names);
  const rest = split?.rest ?? [];
  if (group?.ok === false) return group;
  const texts = group?.value.map((node) => [verb, nodesText([node], scene.names), ...rest].join(' ')) ?? [text];
  const actions: PlannedAction[] = [];
  for (const each of texts) {
    const words = each.trim().split(/\s+/);
    const action =
      verb === 'start'
        ? parseStart(words, scene.names)
        : (parseProcessAction(words, scene.names) ?? parseFaultAction(each, scene));
    if (!action.ok) return action;
    actions.push(action.value);
  }
  return parsedValue(actions);
}

/** Only a preset has "start": the node is down until then. */
function parseStart(words: readonly string[], names: NamedNodes): ParseResult<PlannedAction> {
  const node = parseOneNode('start', words.slice(1), names);
  return node.ok ? parsedValue({ type: 'start', node: node.value }) : node;
}

type ProcessAction = Extract<PlannedAction, { type: 'kill' | 'stop' | 'pause' | 'resume' | 'restart' }>;

/** Parses a command about one node's process, such as "kill a2". Returns null for any other command. */
export function parseProcessAction(words: readonly string[], names: NamedNodes): ParseResult<ProcessAction> | null {
  const limit =
    'the option "written" (finish all disk writes first) is only for scenarios and the playground. Leave it out';
  const command = parseProcessCommand(words, ['kill', 'stop', 'pause', 'resume', 'restart', 'wipe'], limit);
  if (command === null) return null;
  // The user may have mistyped a planned crash. Leave the command to `parseFaultAction`, whose error lists the crash
  // points. "crash a2 written" is no typo: it is a scenario command, and the next line rejects it.
  if (!command.ok && words[0] === 'crash' && words[2] !== 'written') return null;
  if (!command.ok) {
    const [, name] = words;
    const isStranger = name !== undefined && findNamedNode(names, name) === undefined;
    return requestRejected(isStranger ? noSuchNodeText(name, names) : asSentence(command.reason));
  }
  const { action, name } = command.value;
  const found = parseOneNode(action, [name], names);
  if (!found.ok) return found;
  const node = found.value;
  const isRestart = action === 'restart' || action === 'wipe';
  return parsedValue(isRestart ? { type: 'restart', node, wipe: action === 'wipe' } : { type: action, node });
}

export const asSentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

export type FaultAction = Fault | RuleAction | { readonly type: 'release' };

const fixedCommands: ReadonlyMap<string, FaultAction> = new Map<string, FaultAction>([
  ['heal', { type: 'end-faults', which: 'all' }],
  ['mend all', { type: 'end-faults', which: 'cuts' }],
  ['hold nothing', { type: 'end-faults', which: 'holds' }],
  ['cut all', cutOf(allLinks)],
  ['release all', { type: 'release' }],
]);

/** Parses a command that begins or ends faults of the network, or a fault within one node. */
export function parseFaultAction(text: string, scene: CommandScene): ParseResult<FaultAction> {
  const [verb = '', ...words] = splitFaultWords(text);
  const fixed = fixedCommands.get([verb, ...words].join(' '));
  if (fixed !== undefined) return parsedValue(fixed);
  if (verb === 'heal') return requestRejected(`"${words.join(' ')}" is not understood. Try: heal all`);
  if (verb === 'release') return requestRejected('Type "release all" to release all held messages.');
  const fault = parseFault(replaceMessageNames(text, scene.protocol), scene.names, scene.crashExampleOf);
  return fault.ok && fault.value.type === 'links' && verb === 'mend'
    ? parsedValue({ type: 'mend', affectedLinks: fault.value.affectedLinks })
    : fault;
}

/** Writes an action as the user would type it. The end of a partition has no command of its own, and reads "heal". */
export function actionCommandText(action: PlannedAction, names: NamedNodes): string {
  const label = (node: NodeId): string => nodesText([node], names);
  if (isNodeFault(action)) return faultCommandText(action, names);
  switch (action.type) {
    case 'restart':
      return `${action.wipe ? 'wipe' : 'restart'} ${label(action.node)}`;
    case 'loss': {
      const affectedLinks = action.node === null ? allLinks : ({ type: 'around', nodes: [action.node] } as const);
      return faultCommandText({ ...cutOf(affectedLinks), effect: { kind: 'loss', ratio: action.lossRatio } }, names);
    }
    case 'cut':
      return `${action.isCut ? 'cut' : 'mend'} ${label(action.from)} -> ${label(action.to)}`;
    case 'partition':
      return action.groups.length === 0 ? 'heal' : faultCommandText(action, names);
    case 'links':
      return faultCommandText(action, names);
    case 'mend':
      return `mend ${linksText(action.affectedLinks, names)}`;
    case 'end-faults':
      return { all: 'heal', cuts: 'mend all', holds: 'hold nothing' }[action.which];
    case 'release':
      return 'release all';
    default:
      return `${action.type} ${label(action.node)}`;
  }
}
