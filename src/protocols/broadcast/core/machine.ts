/**
 * One node of an atomic broadcast: a client, proposer, acceptor or learner. This file passes each input to the function
 * that handles it. The table in ../README.md lists these functions.
 */
import type { Effect, Input } from '../../../paxos/effect.js';
import type { StateDump, Machine, MachineOptions } from '../../../paxos/machine-options.js';
import { noBugs } from '../../../paxos/bugs.js';
import {
  handleAccept,
  handleHeartbeat,
  handlePrepare,
  type Acceptor,
  createAcceptor,
  recoverAcceptor,
} from './acceptor.js';
import {
  handleProbe,
  startStatusReports,
  handleReportTimer,
  handleDecisions,
  sendDecisions,
} from './acceptor-reports.js';
import { groupMembersOf } from './configurations.js';
import { recordAnswer, recordBallotProgress } from './patience.js';
import { countVotes, handleCampaignTimer, handleLeaderTimer, handlePromise, proposeNext } from './leader.js';
import {
  startSubmitting,
  type BroadcastClient,
  createBroadcastClient,
  handleBatchTimer,
  handleResendTimer,
  handleSubmitAck,
  submitLines,
} from './client.js';
import { groupOf, type MulticastSettings } from '../../../paxos/settings/groups.js';
import {
  dumpAcceptorState,
  dumpLearnerState,
  dumpProposerState,
  pendingWorkOfAcceptor,
  pendingWorkOfClient,
  pendingWorkOfLearner,
  pendingWorkOfProposer,
} from './state-dump.js';
import {
  startLearning,
  createLearner,
  handleLearnTimer,
  learnDecisions,
  observeAcceptorStatus,
  observeAccept,
  countLearnerVotes,
  type Learner,
} from './learner.js';
import {
  createProposer,
  isFromMember,
  raiseHighestRound,
  type Proposer,
  recoverProposer,
  stepDownIfPreempted,
} from './proposer.js';
import { forwardSubmitAck, handleSubmit } from './submissions.js';
import { startDiscovery, handleProbeTimer, handleAcceptorStatus } from './discovery.js';
import { sizeLimitsFor } from './timing.js';
import { isSameBallot } from '../../../paxos/ballot.js';
import { multicastSettingsOf, logSettingsOf } from '../../../paxos/layout.js';

/** The whole state of a node. It is plain data, and changes only when the node takes a step. */
export type BroadcastNode =
  | { readonly role: 'client'; readonly state: BroadcastClient }
  | { readonly role: 'proposer'; readonly state: Proposer }
  | { readonly role: 'acceptor'; readonly state: Acceptor }
  | { readonly role: 'learner'; readonly state: Learner };

export function createBroadcastMachine(
  options: MachineOptions,
  multicast = multicastSettingsOf(options.configuration),
): Machine {
  const node = createBroadcastNode(options, multicast);
  const step = (input: Input): Effect[] => stepBroadcastNode(node, input);
  const pendingWork = (): readonly string[] => pendingWorkOf(node);
  return node.role === 'client' ? { step, pendingWork } : { step, pendingWork, dumpState: () => dumpNodeState(node) };
}

export function createBroadcastNode(options: MachineOptions, multicast: MulticastSettings): BroadcastNode {
  const { configuration, self, client, bugs = noBugs } = options;
  const logSettings = logSettingsOf(configuration);
  const groupMembers = groupMembersOf(configuration, self);
  const { acceptorsMax } = multicast;
  const sizeLimits = sizeLimitsFor(multicast);
  const its = { self, groupMembers, bugs, acceptorsMax, sizeLimits };
  switch (groupOf(self)) {
    case 'clients': {
      const { batchMax: valuesPerMessageMax } = logSettings;
      return {
        role: 'client',
        state: createBroadcastClient({ self, groupMembers, sizeLimits, valuesPerMessageMax, clientTask: client }),
      };
    }
    case 'proposers':
      return { role: 'proposer', state: createProposer({ ...its, logSettings }) };
    case 'acceptors':
      return { role: 'acceptor', state: createAcceptor(its) };
    case 'learners':
      return { role: 'learner', state: createLearner(its) };
    case null:
      throw new Error(`node ${self} of an atomic broadcast is not a client, proposer, acceptor or learner`);
  }
}

export function stepBroadcastNode(node: BroadcastNode, input: Input): Effect[] {
  const effects: Effect[] = [];
  switch (node.role) {
    case 'client':
      stepClient(node.state, input, effects);
      break;
    case 'proposer':
      stepProposer(node.state, input, effects);
      break;
    case 'acceptor':
      stepAcceptor(node.state, input, effects);
      break;
    case 'learner':
      stepLearner(node.state, input, effects);
      break;
  }
  return effects;
}

function pendingWorkOf({ role, state }: BroadcastNode): readonly string[] {
  switch (role) {
    case 'client':
      return pendingWorkOfClient(state);
    case 'proposer':
      return pendingWorkOfProposer(state);
    case 'acceptor':
      return pendingWorkOfAcceptor(state);
    case 'learner':
      return pendingWorkOfLearner(state);
  }
}

function dumpNodeState(node: Exclude<BroadcastNode, { role: 'client' }>): StateDump {
  if (node.role === 'proposer') return dumpProposerState(node.state);
  return node.role === 'acceptor' ? dumpAcceptorState(node.state) : dumpLearnerState(node.state);
}

function stepClient(client: BroadcastClient, input: Input, effects: Effect[]): void {
  if (input.type === 'boot') startSubmitting(client, input.session, effects);
  else if (input.type === 'propose') submitLines(client, input.value, effects);
  else if (input.type === 'message' && input.message.type === 'submit-ack')
    handleSubmitAck(client, input.message, effects);
  else if (input.type === 'timer' && input.timer.type === 'submit-due') handleBatchTimer(client, effects);
  else if (input.type === 'timer' && input.timer.type === 'submit-resend') {
    handleResendTimer(client, input.timer.attempt, effects);
  }
}

function stepProposer(proposer: Proposer, input: Input, effects: Effect[]): void {
  const { leadership } = proposer;
  if (input.type === 'boot') {
    proposer.session = input.session;
    proposer.disk = input.disk ?? '';
    recoverProposer(proposer, input.recovered);
    startDiscovery(proposer, effects);
  } else if (input.type === 'timer' && input.timer.type === 'acceptor-probe') {
    handleProbeTimer(proposer, effects);
  } else if (input.type === 'timer' && input.timer.type === 'lead') {
    if (leadership === null || !isSameBallot(leadership.ballot, input.timer.ballot)) return;
    if (leadership.type === 'leader') handleLeaderTimer(proposer, leadership, effects);
    else handleCampaignTimer(proposer, leadership, effects);
  } else if (input.type === 'message') {
    handleAsProposer(proposer, input, effects);
  }
}

type MessageInput = Input & { type: 'message' };

function handleAsProposer(proposer: Proposer, { from, disk = '', message }: MessageInput, effects: Effect[]): void {
  const { leadership, patience } = proposer;
  switch (message.type) {
    case 'submit': {
      const leader = handleSubmit(proposer, from, message, effects);
      if (leader !== null) proposeNext(proposer, leader, effects);
      break;
    }
    case 'submit-ack':
      forwardSubmitAck(proposer, message, effects);
      break;
    case 'acceptor-status':
      if (message.hearsLeader) recordAnswer(patience, message.promised);
      handleAcceptorStatus(proposer, from, disk, message, effects);
      break;
    case 'slot-promise':
      recordAnswer(patience, message.ballot);
      if (message.ballot.round === proposer.highestRound) recordBallotProgress(patience);
      handlePromise(proposer, from, disk, message, effects);
      break;
    case 'broadcast-accepted':
      recordAnswer(patience, message.ballot);
      if (message.ballot.round === proposer.highestRound) recordBallotProgress(patience);
      countVotes(proposer, from, disk, message, effects);
      break;
    case 'slot-rejected':
      recordAnswer(patience, message.ballot);
      raiseHighestRound(proposer, from, disk, message.promised);
      if (!isFromMember(proposer, from, disk)) break;
      // Only a rejection of the current ballot matters.
      if (leadership !== null && isSameBallot(leadership.ballot, message.ballot)) {
        stepDownIfPreempted(proposer, message.promised, message.slot, effects);
      }
      break;
    default: // Multicast also delivers messages that this role has no use for.
  }
}

function stepAcceptor(acceptor: Acceptor, input: Input, effects: Effect[]): void {
  if (input.type === 'boot') {
    acceptor.disk = input.disk ?? '';
    recoverAcceptor(acceptor, input.incarnation, input.recovered);
    startStatusReports(acceptor, effects);
  } else if (input.type === 'timer' && input.timer.type === 'acceptor-status') {
    handleReportTimer(acceptor, effects);
  } else if (input.type === 'message') {
    handleAsAcceptor(acceptor, input, effects);
  }
}

function handleAsAcceptor(acceptor: Acceptor, { from, disk = '', message }: MessageInput, effects: Effect[]): void {
  switch (message.type) {
    case 'acceptor-probe':
      handleProbe(acceptor, from, message, effects);
      break;
    case 'slot-prepare':
      handlePrepare(acceptor, from, disk, message, effects);
      break;
    case 'slot-accept':
      handleAccept(acceptor, from, disk, message, effects);
      break;
    case 'heartbeat':
      handleHeartbeat(acceptor, disk, message, effects);
      break;
    case 'catch-up':
      sendDecisions(acceptor, from, message.from, effects);
      break;
    case 'decisions':
      handleDecisions(acceptor, from, disk, message, effects);
      break;
    default: // Multicast also delivers messages that this role has no use for.
  }
}

function stepLearner(learner: Learner, input: Input, effects: Effect[]): void {
  if (input.type === 'boot') startLearning(learner, input.session, effects);
  else if (input.type === 'timer' && input.timer.type === 'learn') handleLearnTimer(learner, effects);
  else if (input.type === 'message') handleAsLearner(learner, input, effects);
}

function handleAsLearner(learner: Learner, { from, disk = '', message }: MessageInput, effects: Effect[]): void {
  switch (message.type) {
    case 'acceptor-status':
      observeAcceptorStatus(learner, from, disk, message, effects);
      break;
    case 'slot-accept':
      observeAccept(learner, message, effects);
      break;
    case 'broadcast-accepted':
      countLearnerVotes(learner, from, disk, message, effects);
      break;
    case 'decisions':
      learnDecisions(learner, from, disk, message, effects);
      break;
    default: // Multicast also delivers messages that this role has no use for.
  }
}
