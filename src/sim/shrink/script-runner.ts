/**
 * Replays a script, skipping any command whose message, timer or node does not exist. The result is a script that can
 * be replayed exactly: it has only the commands that ran, with the ballot numbers that actually occurred.
 */
import { createEndRecord, type TraceRecord } from '../../schema/trace.js';
import { type Ballot, formatBallot, isSameBallot, type NodeId } from '../../paxos/ballot.js';
import { allNodes } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { createJudge, type Judge } from '../../checker/judge.js';
import type { PropertyName, Violation } from '../../checker/verdict/verdict.js';
import { unknownDiskId } from '../../schema/wire/datagram.js';
import { diskOf, endNode, isDown, openDecree, restartNode, submitInput } from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import {
  bootstrapCluster,
  completeHeldSync,
  createManualWorld,
  deliverMessage,
  discardOldTimers,
  duplicateMessage,
  expirePendingTimer,
  holdDisk,
  type ManualWorld,
  type PendingTimer,
  skipElection,
} from '../world/manual-world.js';
import { isWordPrefix } from '../scenario/selection.js';
import { formatMessage, formatTimer } from '../scenario/notation/notation.js';
import {
  proposerBallotOf,
  identityRenaming,
  type ManualAction,
  type ManualCommand,
  renameAction,
} from './manual-command.js';
import { byScriptProtocol, presetOfScript, type ShrinkScript } from './script.js';
import type { Timer } from '../../paxos/effect.js';
import { isSlotMessage } from '../../schema/wire/messages.js';

export type PlayedScript = {
  /** The commands that were carried out, up to the one that caused the violation. */
  readonly script: ShrinkScript;
  /** The violation of the requested property. */
  readonly violation: Violation;
  readonly causalIndex: CausalIndex;
};

export type ScriptRunner = {
  /**
   * Plays the script. Returns null if the property is not violated. With `isLoose`, a missing message or timer is
   * replaced by a similar one, with another ballot or sender.
   */
  play(script: ShrinkScript, isLoose?: boolean): PlayedScript | null;
  /** Number of all commands that were replayed so far. */
  readonly playedCommandCount: number;
};

export function createScriptRunner(
  createMachine: (options: MachineOptions) => Machine,
  property: PropertyName,
): ScriptRunner {
  let played = 0;
  const playAll = (script: ShrinkScript, isLoose: boolean): PlayedScript | null => {
    const { commands, judge, causalIndex } = performScript(script, createMachine, isLoose);
    played += commands.length;
    const violation = judge.verdict().violations.find((each) => each.property === property);
    return violation === undefined ? null : { script: { ...script, commands }, violation, causalIndex };
  };
  return {
    play(script, isLoose = false) {
      const whole = playAll(script, isLoose);
      if (whole === null) return null;
      // The checker names two steps that prove the violation. Try to cut the script after the later one.
      const places = whole.violation.evidence.map(
        (each) => whole.causalIndex.commandIndexOfStep.get(stepKey(each)) ?? Infinity,
      );
      const commands = whole.script.commands.slice(0, Math.max(...places) + 1);
      if (commands.length === whole.script.commands.length) return whole;
      return playAll({ ...script, commands }, false) ?? whole;
    },
    get playedCommandCount() {
      return played;
    },
  };
}

function performScript(
  script: ShrinkScript,
  createMachine: (options: MachineOptions) => Machine,
  isLoose: boolean,
): { readonly commands: readonly ManualCommand[]; readonly judge: Judge; readonly causalIndex: CausalIndex } {
  const { hasElection, commands } = script;
  const judge = createJudge();
  let supervisorRecords = 0;
  const done: ManualCommand[] = [];
  const commandIndexOfStep = new Map<string, number>();
  const sendingStepOfCommand: (string | null)[] = [];
  /** The ballots that proposers started during the current command. */
  let opened: Ballot[] = [];
  const onRecord = (record: TraceRecord): void => {
    judge.fold(record);
    if (record.node === null) supervisorRecords++;
    else if (record.kind === 'step') commandIndexOfStep.set(stepKey(record), done.length);
    opened.push(...ballotsOpenedBy(record));
  };
  const preset = presetOfScript(script);
  const world = createManualWorld({ preset, seed: 0, onRecord, createMachine });
  const skipsElection = byScriptProtocol(script, {
    decrees: () => !hasElection,
    log: () => {
      bootstrapCluster(world);
      return false;
    },
    broadcast: () => false,
  });
  if (skipsElection) skipElection(world, allNodes(preset.configuration));
  /**
   * Maps each ballot named in the script to the corresponding ballot of this replay. Ballot numbers can shift when the
   * shrinker removes commands.
   */
  const ballots = new Map<string, Ballot>();
  const names = { ...identityRenaming, ballot: (ballot: Ballot) => ballots.get(formatBallot(ballot)) ?? ballot };
  commandIndexOfStep.clear(); // The steps so far belong to the cluster's startup, not to any command.
  for (const command of commands) {
    opened = [];
    const did = performAction(world, skipsElection, renameAction(command.action, names), isLoose);
    if (did === null) continue;
    discardOldTimers(world);
    const openedBallot = opened.at(-1) ?? null;
    if (openedBallot !== null && command.openedBallot !== null)
      ballots.set(formatBallot(command.openedBallot), openedBallot);
    done.push({ action: did.action, nth: did.nth, openedBallot });
    sendingStepOfCommand.push(did.sendingStep);
  }
  // The end record tells the checker not to wait for missing records.
  judge.fold(createEndRecord('all was played', supervisorRecords, 0));
  return { commands: done, judge, causalIndex: { commandIndexOfStep, sendingStepOfCommand } };
}

export function ballotsOpenedBy(record: TraceRecord): readonly Ballot[] {
  if (record.kind !== 'step') return [];
  return record.effects.flatMap((effect) =>
    effect.type === 'send' && (effect.message.type === 'prepare' || effect.message.type === 'slot-prepare')
      ? [effect.message.ballot]
      : [],
  );
}

type PerformedCommand = Pick<ManualCommand, 'action' | 'nth'> & { readonly sendingStep: string | null };

const performedAsRequested = (action: ManualAction): PerformedCommand => ({ action, nth: 1, sendingStep: null });

/** Carries out an action. Returns null if it is impossible or has no effect. */
function performAction(
  world: ManualWorld,
  skipsElection: boolean,
  wanted: ManualAction,
  isLoose: boolean,
): PerformedCommand | null {
  const { nodes } = world;
  switch (wanted.type) {
    case 'propose': {
      const { client, value, proposer } = wanted;
      if (isDown(nodes, client)) return null;
      submitInput(nodes, client, { type: 'propose', decree: nodes.currentDecree, value, proposer });
      return performedAsRequested(wanted);
    }
    case 'deliver':
    case 'duplicate':
      return deliverOrDuplicate(world, wanted, isLoose);
    case 'timer':
      return expireMatchingTimer(world, wanted, isLoose);
    case 'crash':
      if (isDown(nodes, wanted.node)) return null;
      // Discard any sync that `hold-disk` has blocked, so that the sync cannot complete after the crash. Calling
      // `holdDisk` a second time does the discarding.
      if (world.heldDisks.has(wanted.node)) holdDisk(world, wanted.node);
      endNode(nodes, wanted.node, 'kill', false);
      return performedAsRequested(wanted);
    case 'restart':
      restartNode(nodes, wanted.node, wanted.isWiped, false);
      if (skipsElection) skipElection(world, [wanted.node]);
      return performedAsRequested(wanted);
    case 'hold-disk':
      if (world.heldDisks.has(wanted.node)) return null;
      holdDisk(world, wanted.node);
      return performedAsRequested(wanted);
    case 'sync':
      return completeHeldSync(world, wanted.node) ? performedAsRequested(wanted) : null;
    case 'open-decree':
      if (wanted.decree <= nodes.currentDecree) return null;
      openDecree(nodes, wanted.decree);
      return performedAsRequested(wanted);
  }
}

type DeliveryAction = Extract<ManualAction, { type: 'deliver' | 'duplicate' }>;

function deliverOrDuplicate(world: ManualWorld, wanted: DeliveryAction, isLoose: boolean): PerformedCommand | null {
  if (isDown(world.nodes, wanted.to)) return null;
  // A node whose disk was replaced ignores messages addressed to its old disk. So we pick the message to deliver only
  // from those addressed to its current disk.
  const mail = hasNewDisk(world, wanted.to)
    ? world.inFlight.filter((each) => isForCurrentDisk(world, each))
    : world.inFlight;
  const exact = matchingDatagram(mail, wanted);
  const datagram = exact === null && isLoose ? similarDatagram(mail, wanted) : exact;
  if (datagram === null) return null;
  const { from, to, message } = datagram;
  const words = formatMessage(message);
  const alike = world.inFlight.filter(
    (other) => other.from === from && other.to === to && isWordPrefix(words, formatMessage(other.message)),
  );
  const nth = alike.indexOf(datagram) + 1;
  if (wanted.type === 'deliver') deliverMessage(world, datagram);
  else duplicateMessage(world, datagram);
  const { incarnation, step } = datagram.key;
  return {
    action: { type: wanted.type, from, to, message },
    nth,
    sendingStep: stepKey({ node: from, incarnation, sequence: step }),
  };
}

const hasNewDisk = ({ nodes }: ManualWorld, node: NodeId): boolean =>
  (nodes.byProcessKey.get(node)?.diskFormatCount ?? 0) > 0;

function isForCurrentDisk({ nodes }: ManualWorld, { to, header }: Datagram): boolean {
  return header.toDisk === unknownDiskId || header.toDisk === diskOf(nodes, to).id;
}

function expireMatchingTimer(
  world: ManualWorld,
  wanted: Extract<ManualAction, { type: 'timer' }>,
  isLoose: boolean,
): PerformedCommand | null {
  const own = world.timers.filter(({ node }) => node === wanted.node);
  const pending = matchingTimer(own, wanted.timer, isLoose);
  if (pending === null) return null;
  const words = formatTimer(pending.timer);
  const nth = own.filter(({ timer }) => isWordPrefix(words, formatTimer(timer))).indexOf(pending) + 1;
  expirePendingTimer(world, pending);
  return { action: { type: 'timer', node: wanted.node, timer: pending.timer }, nth, sendingStep: null };
}

// The script was recorded in an earlier run, so the messages and timers of this replay may differ slightly from it. The
// functions below find the closest match for a command.

/**
 * Returns the message in flight that a script command refers to. An exact match is preferred. Otherwise a message with
 * the same type and ballot will do, since this replay may have chosen other values than the original run.
 */
function matchingDatagram(inFlight: readonly Datagram[], { from, to, message }: DeliveryAction): Datagram | null {
  const ballot = proposerBallotOf(message);
  const candidates = inFlight.filter(
    (datagram) =>
      datagram.from === from &&
      datagram.to === to &&
      isSameKind(datagram.message, message) &&
      isSameBallot(proposerBallotOf(datagram.message), ballot),
  );
  if (candidates.length < 2) return candidates[0] ?? null;
  const words = formatMessage(message);
  const isAlike = (datagram: Datagram): boolean => formatMessage(datagram.message) === words;
  // Several messages match. In a replicated log or an atomic broadcast, pick the newest. Nodes there resend their
  // requests, and ignore replies to earlier attempts.
  if (isSlotMessage(message)) return candidates.findLast(isAlike) ?? candidates.at(-1) ?? null;
  return candidates.find(isAlike) ?? candidates[0] ?? null;
}

/**
 * Fuzzy match: returns the latest message of the same kind to the same receiver, whatever its ballot. Prefers a message
 * from the same sender.
 */
function similarDatagram(inFlight: readonly Datagram[], { from, to, message }: DeliveryAction): Datagram | null {
  const candidates = inFlight.filter((datagram) => datagram.to === to && isSameKind(datagram.message, message));
  return candidates.findLast((datagram) => datagram.from === from) ?? candidates.at(-1) ?? null;
}

/** Whether two messages have the same type and concern the same decree, first slot and part number. */
const isSameKind = (one: MessageFields, other: MessageFields): boolean =>
  ['type', 'decree', 'first', 'part'].every((field) => one[field] === other[field]);

type MessageFields = { readonly [field: string]: unknown };

/** Returns the most recently set timer that matches `wanted`. Earlier matches are obsolete. */
function matchingTimer(own: readonly PendingTimer[], wanted: Timer, isLoose: boolean): PendingTimer | null {
  const wish = formatTimer(wanted);
  const exact = own.findLast(({ timer }) => formatTimer(timer) === wish);
  const similar = isLoose ? own.findLast(({ timer }) => timer.type === wanted.type) : undefined;
  return exact ?? similar ?? null;
}

// Finds the script commands in the causal past of a violation. The other commands did not influence the violation, so
// the shrinker can remove them.

/** Records which command caused each step, and which step sent each delivered message. */
type CausalIndex = {
  /** Index of the command that caused a step, by node, incarnation and step number. */
  readonly commandIndexOfStep: ReadonlyMap<string, number>;
  /**
   * For each command that delivers or duplicates a message, the step that sent the message. Null for other commands.
   */
  readonly sendingStepOfCommand: readonly (string | null)[];
};

type StepId = { readonly node: NodeId | null; readonly incarnation: number; readonly sequence: number };

const stepKey = ({ node, incarnation, sequence }: StepId): string => `${node}.${incarnation}.${sequence}`;

/**
 * Returns the commands that happened before the violation, in Lamport's sense. We start from the two steps that prove
 * the violation. A command depends on:
 * - all earlier commands on the same node
 * - the command that sent its message, if it delivers one
 */
export function causalPast(
  commands: readonly ManualCommand[],
  { commandIndexOfStep, sendingStepOfCommand }: CausalIndex,
  { evidence }: Violation,
): readonly ManualCommand[] {
  const needed = new Set<number>();
  for (const each of evidence) {
    const place = commandIndexOfStep.get(stepKey(each));
    if (place !== undefined) needed.add(place);
  }
  /**
   * The nodes that have a command in `needed` so far. We scan the script backwards, and add all earlier commands of
   * these nodes to `needed`.
   */
  const nodes = new Set<NodeId>();
  for (let place = commands.length - 1; place >= 0; place--) {
    const act = commands[place]?.action;
    if (act === undefined) continue;
    const subject = changedNode(act);
    if (subject !== null && !needed.has(place) && !nodes.has(subject)) continue;
    needed.add(place);
    if (subject !== null) nodes.add(subject);
    const sender = commandIndexOfStep.get(sendingStepOfCommand[place] ?? '');
    if (sender !== undefined) needed.add(sender);
  }
  return commands.filter((_, place) => needed.has(place));
}

/** Returns the one node that the action affects. Returns null for 'open-decree', which has no single node. */
function changedNode(action: ManualAction): NodeId | null {
  switch (action.type) {
    case 'propose':
      return action.client;
    case 'deliver':
    case 'duplicate':
      // Duplicating a message affects its receiver too, since a later command may deliver the copy.
      return action.to;
    case 'open-decree':
      return null;
    default:
      return action.node;
  }
}
