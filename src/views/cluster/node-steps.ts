/**
 * Creates and updates the rows of the node table, for single-decree Paxos and for users' own programs. Rows show only
 * the current decree (Paxos instance). Events of older decrees are ignored.
 */
import { type Decree, type NodeId, compareBallots, higherBallot } from '../../paxos/ballot.js';
import type { Role } from '../../paxos/configuration.js';
import type { SendEffect } from '../../paxos/effect.js';
import type { Message } from '../../paxos/message.js';
import type { StepRecord } from '../../schema/trace.js';
import { type MutableNode, emptyClientView, type HostedNodeView } from '../trace/node-view.js';
import { hostedMessageWords } from '../../guests/view/hosted-words.js';
import { askedProgram } from '../trace/step.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import { readDisk, type StepEvent } from '../trace/step-events.js';

/** Creates the row of a node that has not reported yet. */
export const createNodeView = (node: NodeId, label: string, roles: readonly Role[]): MutableNode => ({
  node,
  label,
  roles,
  hasAssignedRole: false,
  passedToken: null,
  isLeader: false,
  processState: 'starting',
  pid: null,
  incarnation: 0,
  hasOriginalDisk: true,
  ballot: null,
  ballotPhase: '',
  promisedBallot: null,
  acceptedProposal: null,
  decidedProposal: null,
  submittedValue: null,
  isPresetValueWithheld: false,
  sentMessages: 0,
  receivedMessages: 0,
  lostMessages: 0,
  refusedDatagrams: 0,
  lossRatio: 0,
  exitReason: null,
  mustAbstain: false,
  nodeFaults: {},
  replica: null,
  client: null,
  hostedNode: null,
  waits: [],
});

export function resetDecreeState(node: MutableNode): void {
  node.ballot = null;
  node.ballotPhase = '';
  node.promisedBallot = null;
  node.acceptedProposal = null;
  node.decidedProposal = null;
  node.submittedValue = null;
  node.isPresetValueWithheld = false;
}

export function applyInput(node: MutableNode, { input, effects }: StepRecord, decree: Decree): void {
  if (input.type === 'message' && input.message.type === 'role') {
    if (!effects.some((effect) => effect.type === 'ignored')) node.hasAssignedRole = true;
  }
  if (input.type === 'plan-value' && input.decree === decree) node.isPresetValueWithheld = true;
  if (input.type === 'boot') node.passedToken = null;
  for (const effect of effects)
    if (effect.type === 'send' && effect.message.type === 'token') node.passedToken = effect.message.candidate;
  if (input.type !== 'boot') return;
  node.incarnation = input.incarnation;
  node.hasOriginalDisk = input.canVote;
  node.hasAssignedRole = false;
  // After a restart, the node knows only what its disk contains.
  resetDecreeState(node);
  for (const event of readDisk(input.recovered)) applyEvent(node, event, decree);
  // The disk contains the node's last ballot, but a restarted node never resumes it.
  node.ballot = null;
  node.ballotPhase = '';
}

export function applyEvent(node: MutableNode, event: StepEvent, decree: Decree): void {
  if (event.type === 'started') node.hasAssignedRole = true;
  if (!('decree' in event) || event.decree !== decree) return;
  switch (event.type) {
    case 'submit':
      node.submittedValue = event.value;
      break;
    case 'began-round':
      node.ballot = { round: event.round, node: node.node };
      node.ballotPhase = 'preparing';
      break;
    case 'promised':
      node.promisedBallot = event.ballot;
      break;
    case 'propose':
      node.ballot = event.proposal.ballot;
      node.ballotPhase = 'accepting';
      break;
    case 'accepted':
      node.acceptedProposal = event.proposal;
      node.promisedBallot = higherBallot(node.promisedBallot, event.ballot);
      break;
    case 'preempted':
      node.ballotPhase = 'backing off';
      break;
    case 'learned':
      node.decidedProposal = event.proposal;
      if (event.asProposer) node.ballotPhase = 'chosen';
      if (node.ballot === null || node.ballotPhase === '' || node.ballotPhase === 'chosen') break;
      node.ballotPhase = compareBallots(node.ballot, event.proposal.ballot) === 0 ? 'chosen' : 'given up';
      break;
    case 'saved-decisions':
      node.decidedProposal = event.proposal;
      break;
  }
}

/**
 * Updates the node's promised ballot and accepted proposal when the node sends a `promise` or `accepted` message.
 *
 * Normally the disk write before the message has already updated both fields. But a deliberately broken node may skip
 * that write.
 */
export function applySentAnswer(node: MutableNode, message: Message, decree: Decree): void {
  if ((message.type !== 'promise' && message.type !== 'accepted') || message.decree !== decree) return;
  const ballot = message.type === 'promise' ? message.ballot : message.proposal.ballot;
  // A broken node may promise ballot 5 and later answer ballot 3. Ignore the answer to the lower ballot.
  if (node.promisedBallot !== null && compareBallots(ballot, node.promisedBallot) < 0) return;
  node.promisedBallot = ballot;
  if (message.type === 'accepted') node.acceptedProposal = message.proposal;
}

/** Returns the number of receivers of a message, not counting the sender itself. */
export const sentCopiesCount = ({ to }: SendEffect, self: NodeId): number =>
  to.includes(self) ? to.length - 1 : to.length;

// Row updates for hosted programs (a user's own programs that run as nodes) and for their clients.

const emptyHostedNode: HostedNodeView = { requestCount: 0, answeredCount: 0, lastPrintedLine: '', lastAskedNode: null };

/** Initializes the fields of `node` for a run of hosted programs. */
export function addHostedState(node: MutableNode): MutableNode {
  if (node.roles.includes('guest')) node.hostedNode = emptyHostedNode;
  if (node.roles.includes('client')) node.client = emptyClientView;
  return node;
}

export function foldHostedStep(nodes: ReadonlyMap<NodeId, MutableNode>, record: StepRecord): void {
  const node = nodes.get(record.node);
  if (node === undefined) return;
  const { input, effects } = record;
  for (const effect of effects) {
    if (effect.type === 'send') node.sentMessages += sentCopiesCount(effect, node.node);
    else if (effect.type === 'print') updateHostedNode(node, { lastPrintedLine: effect.text });
    else if (effect.type === 'invoke') {
      const { client = emptyClientView } = node;
      const lastOperation = hostedMessageWords(effect.operation);
      node.client = {
        ...(client ?? emptyClientView),
        invokedOperations: (client?.invokedOperations ?? 0) + 1,
        lastOperation,
        lastResult: '',
      };
      const asked = askedProgram(record);
      const target = asked === null ? undefined : nodes.get(asked);
      if (target === undefined) continue;
      updateHostedNode(target, { requestCount: (target.hostedNode?.requestCount ?? 0) + 1 });
      updateHostedNode(node, { lastAskedNode: target.node });
    } else if (effect.type === 'respond') {
      const isAnswer = input.type === 'message';
      const client = node.client ?? emptyClientView;
      const answeredOperations = client.answeredOperations + (isAnswer ? 1 : 0);
      node.client = { ...client, answeredOperations, lastResult: hostedMessageWords(effect.result) };
      const asked = node.hostedNode?.lastAskedNode ?? null;
      const program = isAnswer && asked !== null ? nodes.get(asked) : undefined;
      if (program !== undefined)
        updateHostedNode(program, { answeredCount: (program.hostedNode?.answeredCount ?? 0) + 1 });
    }
  }
}

function updateHostedNode(node: MutableNode, news: Partial<HostedNodeView>): void {
  node.hostedNode = { ...(node.hostedNode ?? emptyHostedNode), ...news };
}

// Row updates for nodes that run a student's implementation of atomic broadcast.

/** Initializes the fields of `node` for a run of students' programs. */
export function addStudentProgramState(node: MutableNode): MutableNode {
  node.hostedNode = emptyHostedNode;
  if (node.roles.includes('client')) node.client = emptyClientView;
  return node;
}

export function foldStudentProgramStep(nodes: ReadonlyMap<NodeId, MutableNode>, record: StepRecord): void {
  const node = nodes.get(record.node);
  if (node === undefined) return;
  for (const effect of record.effects) {
    if (effect.type === 'send') node.sentMessages += sentCopiesCount(effect, node.node);
    else if (effect.type === 'print')
      node.hostedNode = { ...(node.hostedNode ?? emptyHostedNode), lastPrintedLine: effect.text };
    else if (effect.type === 'invoke') {
      const client = node.client ?? emptyClientView;
      node.client = {
        ...client,
        invokedOperations: client.invokedOperations + 1,
        lastOperation: textOfBytes(effect.operation),
      };
    }
  }
}
