/**
 * Turns key presses and commands into requests that change the faults. A request replaces all fault rules and
 * partitions at once. So each request repeats the active faults, including those that other users have set.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { isNodeFault, type NodeFaultRequest } from '../../schema/node-faults.js';
import {
  type Fault,
  hasNoEffect,
  coversAllLinks,
  allLinks,
  type NetworkFaults,
  withoutFault,
  isEqual,
  singleEffectRules,
} from '../../faults/grammar/fault.js';
import { faultSentence, listNetworkFaults, currentNodeFault } from '../state/faults-in-force.js';
import { type RunFacts, nodeLabelIn, nodeOf, nodesOf } from '../state/facts.js';
import { expectedNetworkFaults, expectedNode } from '../state/pending-requests.js';
import { isAlive } from '../../views/trace/node-view.js';
import {
  formatRatio,
  hasHostedNodes,
  type NamedNodes,
  sentTypesOf,
  splitFaultWords,
} from '../../faults/grammar/fault-grammar.js';
import {
  endsWithProcess,
  inactiveFaultOf,
  isActiveFault,
  nodeFaultStateText,
  paceNoteOf,
} from '../../faults/grammar/node-fault-kinds.js';
import {
  askQuestion,
  type RequestCommand,
  type ScreenCommand,
  type SingleChange,
  type State,
  type Transition,
  transitionTo,
  type UndoableChange,
  withFooterNotice,
  type ParsedCommand,
  parsedCommands,
  parsedEffect,
} from '../state/state.js';
import { deliverHeldMessages } from '../screens/fault-panel.js';
import { asSentence, faultActionUsage, parseFaultAction } from '../../faults/grammar/fault-command.js';
import { cutOf, faultsAfter } from '../../faults/grammar/network-change.js';
import { outlastingFaultText } from '../../faults/grammar/outlasting-fault.js';
import type { LinkFault } from '../../faults/link-fault.js';
import type { RuleAction } from '../../schema/preset.js';
import { requestRejected } from '../../schema/session.js';
import { mayControl, type Permission } from './key-row.js';
import { restartDanger } from './node-keys.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { didYouMean } from '../../views/words/nearest.js';
import { formatList, formatNodes } from '../../views/words/words.js';
import { faultCommandText } from '../../faults/grammar/parse-fault.js';
import { ruleTypeName } from '../../views/words/message-words.js';

/**
 * Compares only the fault rules and the partition groups. The arguments may also contain a random seed, which is
 * ignored.
 */
const areSameNetworkFaults = (one: NetworkFaults, other: NetworkFaults): boolean =>
  isEqual([one.rules, one.groups], [other.rules, other.groups]);

/** The loss that the keys `l` and `L` set: around one node, or on all links. */
function lossFaultOf(node: NodeId | null, ratio: number): LinkFault {
  const links = node === null ? allLinks : ({ type: 'around', nodes: [node] } as const);
  return { ...cutOf(links), effect: { kind: 'loss', ratio } };
}

/** Whether a loss is in force that `setLossRatio` would end. */
export function hasLossRatio(state: State, facts: RunFacts, node: NodeId | null): boolean {
  const before = expectedNetworkFaults(state, facts);
  return !areSameNetworkFaults(before, faultsAfter(lossFaultOf(node, 0), before));
}

export function setLossRatio(state: State, facts: RunFacts, node: NodeId | null, lossRatio: number): ScreenCommand {
  const where = node === null ? 'all links' : `the links of ${nodeLabelIn(facts, node)}`;
  const text =
    lossRatio === 0 ? `no loss on ${where}` : `${formatRatio(lossRatio)} of the messages are lost on ${where}`;
  const before = expectedNetworkFaults(state, facts);
  const fault = lossFaultOf(node, lossRatio);
  const after = faultsAfter(fault, before);
  // The narrow request cannot undo what another user has just done. But it leaves a rule with several effects alone.
  const narrow = { type: 'loss', node, lossRatio } as const;
  return {
    type: 'request',
    request: areSameNetworkFaults(faultsAfter(narrow, before), after) ? narrow : { type: 'faults', ...after },
    doneText: outlastingNotice(fault, before, after, facts) ?? asSentence(text),
    ...(areSameNetworkFaults(before, after) ? {} : { undoableChange: { type: 'network', text, before, after } }),
  };
}

/**
 * Returns the command that adds `fault`.
 *
 * @param replaced The fault that the user is editing, or null. If `fault` and `replaced` are both network faults, the
 *   command removes `replaced`. Otherwise `replaced` is not removed.
 */
function addFault(state: State, facts: RunFacts, fault: Fault, replaced: Fault | null): ScreenCommand {
  if (isNodeFault(fault)) return setNodeFault(state, facts, fault);
  const sentence = faultSentence(fault, nodesOf(facts), facts.cluster.pace);
  const done = unsentTypeNotice(fault, nodesOf(facts)) ?? `Fault added: ${sentence}.`;
  const before = expectedNetworkFaults(state, facts);
  const kept = replaced === null ? before : withoutNetworkFault(before, replaced);
  const simple = replaced === null && fault.type === 'links' ? lossSettingOf(fault) : null;
  if (simple !== null) return setLossRatio(state, facts, simple.node, simple.ratio);
  const after = faultsAfter(fault, kept);
  const isOver = fault.type === 'links' && hasNoEffect(fault.effect);
  if (!isOver) return setNetworkFaults(before, after, done, sentence);
  const plain = areSameNetworkFaults(before, after) ? 'No such fault is in force.' : 'This fault has ended.';
  return setNetworkFaults(before, after, outlastingNotice(fault, before, after, facts) ?? plain, sentence);
}

/** What to say if `action` was meant to end a fault, and another one of its kind acts on the same links. */
function outlastingNotice(
  action: RuleAction,
  before: NetworkFaults,
  after: NetworkFaults,
  facts: RunFacts,
): string | null {
  const text = outlastingFaultText(action, after, nodesOf(facts));
  if (text === null) return null;
  return areSameNetworkFaults(before, after) ? `Nothing has changed: ${text}.` : `This fault has ended, but ${text}.`;
}

/** A type that a user's nodes have not sent so far may be a typing error, or may be yet to come. */
function unsentTypeNotice(fault: Fault, names: NamedNodes): string | null {
  if (fault.type !== 'links' || !hasHostedNodes(names)) return null;
  const sent = sentTypesOf(names);
  const unsent = fault.types?.map(ruleTypeName).find((type) => !sent.includes(type));
  if (unsent === undefined) return null;
  return `Fault added, but no node has sent a message of type "${unsent}" so far${didYouMean(unsent, sent) || '.'}`;
}

export function removeFault(state: State, facts: RunFacts, fault: Fault): RequestCommand {
  if (isNodeFault(fault)) return setNodeFault(state, facts, { ...inactiveFaultOf(fault.type), node: fault.node });
  const sentence = faultSentence(fault, nodesOf(facts), facts.cluster.pace);
  const before = expectedNetworkFaults(state, facts);
  const done = `Removed the fault "${faultCommandText(fault, nodesOf(facts))}".`;
  return setNetworkFaults(before, withoutNetworkFault(before, fault), done, `removing ${sentence}`);
}

/** Begins or ends a fault within a node. */
function setNodeFault(state: State, facts: RunFacts, request: NodeFaultRequest): RequestCommand {
  const { node, ...after } = request;
  const text = `${nodeLabelIn(facts, node)} ${nodeFaultStateText(after)}${paceNoteOf(after, facts.cluster.pace)}`;
  const view = expectedNode(state, facts, node);
  const before = view === null ? inactiveFaultOf(after.type) : currentNodeFault(after.type, view);
  const doneText = isActiveFault(after) ? `Fault added: ${text}.` : `${text}.`;
  return { type: 'request', request, doneText, undoableChange: { type: 'within', text, node, before, after } };
}

export function healNetwork(state: State, facts: RunFacts): RequestCommand {
  const waiting = facts.heldMessages.length === 0 ? '' : ' Some messages are still held: press h to see them.';
  const done = `All network faults have ended.${waiting}`;
  return setNetworkFaults(
    expectedNetworkFaults(state, facts),
    { rules: [], groups: [] },
    done,
    'end all network faults',
  );
}

/** Why a change stays. */
type UndoObstacle = 'final' | 'changed' | 'by hand' | 'running';

/** Returns the command that reverts a change, or the reason why there is none. */
function undoFaultChange(state: State, facts: RunFacts, deed: SingleChange): RequestCommand | UndoObstacle {
  if (deed.type === 'final') return 'final';
  if (deed.type === 'network') {
    const now = expectedNetworkFaults(state, facts);
    const after = undoNetworkFaults(now, deed);
    if (after === null) return 'changed';
    const doneText = undoneText(networkFaultsOnlyIn(now, after), networkFaultsOnlyIn(after, now), facts);
    return { type: 'request', request: { type: 'faults', ...after }, doneText };
  }
  const node = expectedNode(state, facts, deed.node);
  if (node === null) return 'changed';
  if (deed.type === 'within') {
    if (!isEqual(currentNodeFault(deed.after.type, node), deed.after)) return 'changed';
    const ended = { ...deed.after, node: deed.node };
    const request = { ...deed.before, node: deed.node };
    const doneText = undoneText([ended].filter(isActiveFault), [request].filter(isActiveFault), facts);
    return { type: 'request', request, doneText };
  }
  const doneText = deed.undoneText;
  if (deed.type === 'end') {
    if (facts.cluster.isManuallyStarted) return 'by hand';
    return isAlive(node)
      ? 'running'
      : { type: 'request', request: { type: 'restart', node: deed.node, wipe: false }, doneText };
  }
  return node.processState === 'paused'
    ? { type: 'request', request: { type: 'resume', node: deed.node }, doneText }
    : 'changed';
}

/** Says why the changes in `stuck`, which are parts of `deed`, stay. */
function obstacleText(
  obstacle: UndoObstacle,
  { deed, stuck }: { readonly deed: UndoableChange; readonly stuck: readonly SingleChange[] },
  facts: RunFacts,
): string {
  const nodes = stuck.flatMap((each) => ('node' in each ? (each.node ?? []) : []));
  const whom = formatNodes(nodes, (node) => nodeLabelIn(facts, node));
  const isOne = stuck.length === 1;
  const { text } = stuck[0] ?? deed;
  const cannotUndo = (one: string): string => `Cannot undo ${isOne ? one : `"${deed.text}" for ${whom}`}.`;
  switch (obstacle) {
    case 'final':
      return `${cannotUndo(text)} Press u again to undo the change before it.`;
    case 'changed':
      return `${cannotUndo(`"${text}"`)} Something else has changed the faults since you did that.`;
    case 'by hand':
      return `${cannotUndo(text)} Start ${isOne ? 'it' : 'each'} again in its own terminal.`;
    case 'running':
      return `Nothing to undo: ${whom} ${isOne ? 'is' : 'are'} already running again.`;
  }
}

const networkFaultsOnlyIn = (one: NetworkFaults, other: NetworkFaults): readonly Fault[] =>
  listNetworkFaults({
    rules: withoutEqualItems(singleEffectRules(one.rules), singleEffectRules(other.rules)),
    groups: isEqual(one.groups, other.groups) ? [] : one.groups,
  });

/** Says what holds after an undo. A fault's own sentence would read as if the fault still held. */
function undoneText(ended: readonly Fault[], restored: readonly Fault[], facts: RunFacts): string {
  const clause = (faults: readonly Fault[], ofOne: string, ofSeveral: string): readonly string[] => {
    if (faults.length === 0) return [];
    return [`${namedFaultsText(faults, facts)} ${faults.length === 1 ? ofOne : ofSeveral}`];
  };
  const clauses = [
    ...clause(ended, 'has ended', 'have ended'),
    ...clause(restored, 'is in force again', 'are in force again'),
  ];
  return `Undone: ${clauses.join(', and ') || 'the faults are the same as before'}.`;
}

/** Names one or two faults by their commands, and counts more. */
export const namedFaultsText = (faults: readonly Fault[], facts: RunFacts): string =>
  faults.length > 2
    ? `${faults.length} faults`
    : formatList(faults.map((fault) => `"${faultCommandText(fault, nodesOf(facts))}"`));

/** Requests these network faults. A request that changes nothing is not added to the undo history. */
function setNetworkFaults(before: NetworkFaults, after: NetworkFaults, doneText: string, text: string): RequestCommand {
  const { rules, groups } = after;
  const undoableChange: SingleChange = { type: 'network', text, before, after };
  const request = { type: 'faults', rules, groups } as const;
  return {
    type: 'request',
    request,
    doneText,
    ...(areSameNetworkFaults(before, after) ? {} : { undoableChange }),
  };
}

function withoutNetworkFault(network: NetworkFaults, fault: Fault): NetworkFaults {
  if (fault.type === 'links') return { ...network, rules: withoutFault(network.rules, fault) };
  return fault.type === 'partition' && isEqual(network.groups, fault.groups) ? { ...network, groups: [] } : network;
}

/**
 * Recognizes the faults that the keys `l` and `L` set: loss of all message types, at one node or on all links (`node:
 * null`). Returns null for any other fault.
 */
function lossSettingOf({
  effect,
  affectedLinks,
  types,
}: LinkFault): { readonly node: NodeId | null; readonly ratio: number } | null {
  if (effect.kind !== 'loss' || types !== null) return null;
  if (coversAllLinks(affectedLinks)) return { node: null, ratio: effect.ratio };
  const [node] = affectedLinks.type === 'around' ? affectedLinks.nodes : [];
  return node === undefined || (affectedLinks.type === 'around' && affectedLinks.nodes.length > 1)
    ? null
    : { node, ratio: effect.ratio };
}

/**
 * Undoes a change of network faults: removes the faults that the change added, and restores the faults that it removed.
 */
function undoNetworkFaults(
  now: NetworkFaults,
  { before, after }: { readonly before: NetworkFaults; readonly after: NetworkFaults },
) {
  const came = withoutEqualItems(after.rules, before.rules);
  const went = withoutEqualItems(before.rules, after.rules);
  const rulesHold = came.length > 0 ? came.some((rule) => includesEqual(now.rules, rule)) : went.length > 0;
  const groupsHold = !isEqual(before.groups, after.groups) && isEqual(now.groups, after.groups);
  if (!rulesHold && !groupsHold) return null;
  const rules = rulesHold ? [...withoutEqualItems(now.rules, came), ...withoutEqualItems(went, now.rules)] : now.rules;
  return { rules, groups: groupsHold ? before.groups : now.groups };
}

const includesEqual = <Item>(items: readonly Item[], wanted: Item): boolean =>
  items.some((item) => isEqual(item, wanted));
const withoutEqualItems = <Item>(items: readonly Item[], others: readonly Item[]): readonly Item[] =>
  items.filter((item) => !includesEqual(others, item));

export const mayUndoChange: Permission = (state, facts) =>
  mayControl(state, facts) ??
  (state.undoableChanges.length === 0
    ? 'There is nothing to undo. You can undo only changes made in this dashboard.'
    : null);

/**
 * Undoes as much of the last change as can be undone. The footer says why a part of it stays. Like the key r, it asks
 * before an unsafe restart.
 */
export function undoLastChange(state: State, facts: RunFacts): Transition {
  const deed = state.undoableChanges.at(-1);
  if (deed === undefined) return transitionTo(state);
  const left = { ...state, undoableChanges: state.undoableChanges.slice(0, -1) };
  const changes = deed.type === 'group' ? deed.changes : [deed];
  const results = changes.map((each) => undoFaultChange(state, facts, each));
  const commands = results.filter((each) => typeof each !== 'string');
  const obstacle = results.find((each) => typeof each === 'string');
  const stuck = changes.filter((_, index) => results[index] === obstacle);
  const reason = obstacle === undefined ? '' : obstacleText(obstacle, { deed, stuck }, facts);
  if (commands.length === 0) return transitionTo(withFooterNotice(left, reason, 'warning'));
  const requests = commands.map(({ request }) => request);
  const forgetful =
    facts.cluster.preset?.storage === 'memory' ? requests.filter((each) => each.type === 'restart') : [];
  if (deed.type !== 'group' && forgetful.length === 0) return transitionTo(left, ...commands);
  const whom = subjectsText(commands, facts);
  const done = forgetful.length === 0 ? `Undone for ${whom}: ${deed.text}` : `Restarted ${whom} without memory`;
  const command = { type: 'requests', requests, doneText: `${done}. ${reason}`.trimEnd() } as const;
  const danger = forgetful.map(({ node }) => restartDanger(node, facts, false)).find((text) => text !== null);
  return danger === undefined
    ? transitionTo(left, command)
    : transitionTo(askQuestion(left, `Restart ${whom} without memory? ${danger}`, [command]));
}

/** Joins the commands that do the same to several nodes, so that one `u` undoes them. `text` is such as "kill". */
export function groupCommand(commands: readonly RequestCommand[], text: string, facts: RunFacts): ScreenCommand {
  const [first] = commands;
  if (first !== undefined && commands.length === 1) return first;
  const paceNote = first && isNodeFault(first.request) ? paceNoteOf(first.request, facts.cluster.pace) : '';
  const changes = commands.flatMap(({ undoableChange }) => undoableChange ?? []);
  return {
    type: 'requests',
    requests: commands.map(({ request }) => request),
    doneText: `Done for ${subjectsText(commands, facts)}: ${text}${paceNote}.`,
    ...(changes.length > 0 && { undoableChange: { type: 'group', text, changes } }),
  };
}

const subjectsText = (commands: readonly RequestCommand[], facts: RunFacts): string =>
  formatNodes(
    commands.flatMap(({ request }) => ('node' in request ? (request.node ?? []) : [])),
    (node) => nodeLabelIn(facts, node),
  );

// Commands about faults. The user types them after `:` or in the faults panel.

/**
 * Parses a command about faults, or returns null for any other command. If the user is editing a fault, `replaced` is
 * the old version.
 */
export function parseFaultCommand(
  text: string,
  state: State,
  facts: RunFacts,
  replaced: Fault | null,
): ParsedCommand | null {
  const [verb = '', ...words] = splitFaultWords(text);
  if (verb !== 'undo' && !faultActionUsage.some((form) => form.split(' ')[0] === verb)) return null;
  // The command line handles "heal all", which is about processes too.
  if (verb === 'heal' && words.join(' ') === 'all') return null;
  if (verb === 'undo') {
    const reason = words.length > 0 ? `"${words.join(' ')}" is not understood.` : mayUndoChange(state, facts);
    return reason === null ? parsedEffect(undoLastChange) : requestRejected(reason);
  }
  const names = nodesOf(facts);
  const crashExampleOf = (id: NodeId): string => {
    const node = nodeOf(facts, id);
    return node === null ? '' : protocolScreenOf(facts).faultExample(node, names).crashArguments;
  };
  const parsed = parseFaultAction(text, { names, protocol: facts.cluster.protocol, crashExampleOf });
  if (!parsed.ok)
    return verb === 'release' ? requestRejected(`${parsed.reason} To release just one, press Esc, then h.`) : parsed;
  const action = parsed.value;
  switch (action.type) {
    case 'release':
      return facts.heldMessages.length === 0
        ? requestRejected('Nothing is held.')
        : parsedCommands(deliverHeldMessages(state, facts));
    case 'mend':
    case 'end-faults':
      return endNetworkFaults(action, state, facts);
    default:
      return changeFault(action, state, facts, replaced);
  }
}

function endNetworkFaults(action: Exclude<RuleAction, LinkFault>, state: State, facts: RunFacts): ParsedCommand {
  const before = expectedNetworkFaults(state, facts);
  const after = faultsAfter(action, before);
  const isUnchanged = areSameNetworkFaults(before, after);
  if (action.type === 'mend') {
    const notice = outlastingNotice(action, before, after, facts);
    if (isUnchanged) return requestRejected(notice ?? 'That link is not cut.');
    const command = removeFault(state, facts, cutOf(action.affectedLinks));
    return parsedCommands({ ...command, doneText: notice ?? command.doneText });
  }
  switch (action.which) {
    case 'all':
      return parsedCommands(healNetwork(state, facts));
    case 'cuts':
      return isUnchanged
        ? requestRejected(`No link is cut.${before.groups.length > 0 ? ' To end the partition, type "heal".' : ''}`)
        : parsedCommands(setNetworkFaults(before, after, 'All cut links are repaired.', 'repairing all links'));
    case 'holds':
      return isUnchanged
        ? requestRejected('No fault holds messages.')
        : parsedCommands(setNetworkFaults(before, after, 'New messages are no longer held.', 'ending all holds'));
  }
}

/** Begins or ends one fault. */
function changeFault(fault: Fault, state: State, facts: RunFacts, replaced: Fault | null): ParsedCommand {
  if (isNodeFault(fault)) {
    const node = expectedNode(state, facts, fault.node);
    if (!isActiveFault(fault))
      return node?.nodeFaults[fault.type] === undefined
        ? requestRejected(`${nodeLabelIn(facts, fault.node)} ${nodeFaultStateText(fault)}.`)
        : parsedCommands(setNodeFault(state, facts, fault));
    if (endsWithProcess(fault.type) && node !== null && !isAlive(node))
      return requestRejected(`${node.label} is not running: restart it first.`);
  }
  const command = addFault(state, facts, fault, replaced);
  return replaced === null || isReplacedInPlace(replaced, fault)
    ? parsedCommands(command)
    : parsedCommands(removeFault(state, facts, replaced), command);
}

/** Whether a single request can replace `old` with `fresh`. If not, `old` must be removed by a separate request. */
function isReplacedInPlace(old: Fault, fresh: Fault): boolean {
  const areOfNetwork = 'node' in old === false && 'node' in fresh === false;
  return areOfNetwork || ('node' in old && 'node' in fresh && old.type === fresh.type && old.node === fresh.node);
}
