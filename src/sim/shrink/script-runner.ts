/**
 * Replays a script, skipping any command whose message, timer or node does not exist. The result is a script that can
 * be replayed exactly: it has only the commands that ran, with the ballot numbers that actually occurred.
 */
import { maxOf, pushAll } from '../../collections/long-lists.js';
import { labOf } from '../../protocols/labs.js';
import { scenarioWordsOf } from '../../protocols/scenarios.js';
import { createEndRecord, type TraceRecord } from '../../schema/trace.js';
import { type Ballot, formatBallot, type NodeId } from '../../paxos/ballot.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { createJudge, type Judge } from '../../checker/judge.js';
import type { PropertyName, Violation } from '../../checker/verdict/verdict.js';
import { unknownDiskId } from '../../schema/wire/datagram.js';
import { diskOf, endNode, isDown, openDecree, restartNode, submitInput } from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import {
  completeHeldSync,
  createManualWorld,
  deliverMessage,
  discardOldTimers,
  duplicateMessage,
  expirePendingTimer,
  holdDisk,
  type ManualWorld,
} from '../world/manual-world.js';
import { isWordPrefix } from '../scenario/selection.js';
import { formatMessage, formatTimer, type MessageNotation } from '../scenario/notation/notation.js';
import {
  ballotsOpenedBy,
  identityRenaming,
  type ManualAction,
  type ManualCommand,
  renameAction,
} from './manual-command.js';
import { type CausalIndex, sendingStepOf, stepKey } from './causal-past.js';
import { type DeliveryAction, matchingDatagram, matchingTimer, similarDatagram } from './closest-match.js';
import { presetOfScript, type ShrinkScript } from './script.js';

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
      const commands = whole.script.commands.slice(0, maxOf(places) + 1);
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
  const originOfStep = (step: string | null): string | undefined =>
    done[commandIndexOfStep.get(step ?? '') ?? -1]?.origin;
  /** The ballots that proposers started during the current command. */
  let opened: Ballot[] = [];
  const onRecord = (record: TraceRecord): void => {
    judge.fold(record);
    if (record.node === null) supervisorRecords++;
    else if (record.kind === 'step') commandIndexOfStep.set(stepKey(record), done.length);
    pushAll(opened, ballotsOpenedBy(record));
  };
  const preset = presetOfScript(script);
  const world = createManualWorld({ preset, seed: 0, onRecord, createMachine });
  const shrinker = hasElection ? undefined : labOf(preset.configuration).shrinker;
  shrinker?.skipStartup?.(world);
  const stage: Stage = {
    world,
    isLoose,
    names: { notation: scenarioWordsOf(preset.configuration).notation, ballotText: formatBallot },
    originOfStep,
    afterRestart: (node) => shrinker?.skipStartupOf?.(world, node),
  };
  /**
   * Maps each ballot named in the script to the corresponding ballot of this replay. Ballot numbers can shift when the
   * shrinker removes commands.
   */
  const ballots = new Map<string, Ballot>();
  const names = { ...identityRenaming, ballot: (ballot: Ballot) => ballots.get(formatBallot(ballot)) ?? ballot };
  commandIndexOfStep.clear(); // The steps so far belong to the cluster's startup, not to any command.
  for (const command of commands) {
    opened = [];
    const did = performAction(stage, renameAction(command.action, names), command.senderOrigin);
    if (did === null) continue;
    discardOldTimers(world);
    const openedBallot = opened.at(-1) ?? null;
    if (openedBallot !== null && command.openedBallot !== null)
      ballots.set(formatBallot(command.openedBallot), openedBallot);
    const { action, nth, sendingStep } = did;
    done.push({ action, nth, openedBallot, origin: command.origin, senderOrigin: originOfStep(sendingStep) });
    sendingStepOfCommand.push(sendingStep);
  }
  // The end record tells the checker not to wait for missing records.
  judge.fold(createEndRecord('all was played', supervisorRecords, 0));
  return { commands: done, judge, causalIndex: { commandIndexOfStep, sendingStepOfCommand } };
}

type Stage = {
  readonly world: ManualWorld;
  readonly isLoose: boolean;
  readonly names: MessageNotation;
  /** Returns the `origin` of the command that caused a step of this replay. */
  originOfStep(step: string): string | undefined;
  afterRestart(node: NodeId): void;
};

type PerformedCommand = Pick<ManualCommand, 'action' | 'nth'> & { readonly sendingStep: string | null };

const performedAsRequested = (action: ManualAction): PerformedCommand => ({ action, nth: 1, sendingStep: null });

/** Carries out an action. Returns null if it is impossible or has no effect. */
function performAction(stage: Stage, wanted: ManualAction, senderOrigin: string | undefined): PerformedCommand | null {
  const { world } = stage;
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
      return deliverOrDuplicate(stage, wanted, senderOrigin);
    case 'timer':
      return expireMatchingTimer(stage, wanted);
    case 'crash':
      if (isDown(nodes, wanted.node)) return null;
      // Discard any sync that `hold-disk` has blocked, so that the sync cannot complete after the crash. Calling
      // `holdDisk` a second time does the discarding.
      if (world.heldDisks.has(wanted.node)) holdDisk(world, wanted.node);
      endNode(nodes, wanted.node, 'kill', false);
      return performedAsRequested(wanted);
    case 'restart':
      restartNode(nodes, wanted.node, wanted.isWiped, false);
      stage.afterRestart(wanted.node);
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

function deliverOrDuplicate(
  { world, isLoose, names, originOfStep }: Stage,
  wanted: DeliveryAction,
  senderOrigin: string | undefined,
): PerformedCommand | null {
  if (isDown(world.nodes, wanted.to)) return null;
  // A node whose disk was replaced ignores messages addressed to its old disk. So we pick the message to deliver only
  // from those addressed to its current disk.
  const mail = hasNewDisk(world, wanted.to)
    ? world.inFlight.filter((each) => isForCurrentDisk(world, each))
    : world.inFlight;
  const hasSameSender = (each: Datagram): boolean =>
    !isLoose && senderOrigin !== undefined && originOfStep(sendingStepOf(each.key)) === senderOrigin;
  const exact = matchingDatagram(mail, wanted, names, hasSameSender);
  const datagram = exact === null && isLoose ? similarDatagram(mail, wanted) : exact;
  if (datagram === null) return null;
  const { from, to, message } = datagram;
  const words = formatMessage(message, names);
  const alike = world.inFlight.filter(
    (other) => other.from === from && other.to === to && isWordPrefix(words, formatMessage(other.message, names)),
  );
  const nth = alike.indexOf(datagram) + 1;
  if (wanted.type === 'deliver') deliverMessage(world, datagram);
  else duplicateMessage(world, datagram);
  return { action: { type: wanted.type, from, to, message }, nth, sendingStep: sendingStepOf(datagram.key) };
}

const hasNewDisk = ({ nodes }: ManualWorld, node: NodeId): boolean =>
  (nodes.byProcessKey.get(node)?.diskFormatCount ?? 0) > 0;

function isForCurrentDisk({ nodes }: ManualWorld, { to, header }: Datagram): boolean {
  return header.toDisk === unknownDiskId || header.toDisk === diskOf(nodes, to).id;
}

function expireMatchingTimer(
  { world, isLoose, names }: Stage,
  wanted: Extract<ManualAction, { type: 'timer' }>,
): PerformedCommand | null {
  const own = world.timers.filter(({ node }) => node === wanted.node);
  const pending = matchingTimer(own, wanted.timer, isLoose, names);
  if (pending === null) return null;
  const words = formatTimer(pending.timer, names);
  const nth = own.filter(({ timer }) => isWordPrefix(words, formatTimer(timer, names))).indexOf(pending) + 1;
  expirePendingTimer(world, pending);
  return { action: { type: 'timer', node: wanted.node, timer: pending.timer }, nth, sendingStep: null };
}
