/** Computes the state of every node and of the cluster from the trace. The types are in node-view.ts. */
import type { Decree, NodeId, Proposal } from '../../paxos/ballot.js';
import {
  allNodes,
  selectByProtocol,
  labelOf,
  type Protocol,
  protocolOf,
  type Role,
  rolesOf,
} from '../../paxos/configuration.js';
import { unreachable } from '../../paxos/effect.js';
import type { LogSettings } from '../../paxos/settings/log-settings.js';
import { type PaceName, paces } from '../../faults/pace.js';
import type { FaultRule, FaultSettings } from '../../faults/settings.js';
import { firstDecree, nodesStartedLater, type Preset } from '../../schema/preset.js';
import type {
  ProtocolEventsRecord,
  ProcessEvent,
  ProcessRecord,
  RunStartRecord,
  StepRecord,
  TraceRecord,
} from '../../schema/trace.js';
import {
  addStudentProgramState,
  addHostedState,
  foldStudentProgramStep,
  foldHostedStep,
  applyEvent,
  applyInput,
  applySentAnswer,
  createNodeView,
  resetDecreeState,
  sentCopiesCount,
} from './node-steps.js';
import type { Activity } from '../trace/activity.js';
import { LearnedValuesFold } from '../trace/learned.js';
import { type ClusterView, isAlive, type MutableNode, type NodeView } from '../trace/node-view.js';
import { addReplicaState, applyCounts, LogClusterFold } from '../../protocols/slots/view/replica-steps.js';
import { faultOfEvent, isNodeFaultEvent } from '../../schema/node-faults.js';
import { formatExit, stateAfterExit } from '../sentences/process-sentences.js';
import { faultsAfterExit, withNodeFault } from '../../faults/grammar/node-fault-kinds.js';
import { stretchWaits, waitsAfterStep } from './waits.js';
import { typedCommandAfterStep } from '../../protocols/slots/view/typed-command.js';
import { TypedValueFold } from '../../protocols/decrees/view/typed-value.js';
import type { TypedCommand, TypedValue } from '../trace/typed-request.js';
import { forkInto } from '../trace/fork.js';
import { readEffect, type StepEvent } from '../trace/step-events.js';

export type UpdatableClusterView = ClusterView & {
  fold(record: TraceRecord): void;
  /** Returns an independent copy. */
  fork(): UpdatableClusterView;
};

/** Only views that are drawn as a picture need an `activity`. */
export function createClusterView(activity: Activity | null = null): UpdatableClusterView {
  return Object.assign(new ClusterFold(), { activity });
}

class ClusterFold implements UpdatableClusterView {
  preset: Preset | null = null;
  isManuallyStarted = false;
  protocol: Protocol = 'decrees';
  clusterId = '';
  url: string | null = null;
  decree: Decree = firstDecree;
  nodes = new Map<NodeId, MutableNode>();
  leader: NodeId | null = null;
  pace: PaceName = 'full';
  clockSpeed = 1;
  faultSettings: FaultSettings | null = null;
  lossRatio = 0;
  chosenProposal: Proposal | null = null;
  lastRecordAtMs = 0;
  logView: LogClusterFold | null = null;
  learnedValues: LearnedValuesFold | null = null;
  activity: Activity | null = null;
  endReason: string | null = null;
  typedValue: TypedValue | null = null;
  typedCommand: TypedCommand | null = null;
  private typedValues = new TypedValueFold();
  private election = -1;
  /** The nodes that the supervisor has begun to shut down, each with the method: stop or kill. */
  private readonly announcedEnds = new Map<NodeId, 'stop' | 'kill'>();

  fork(): UpdatableClusterView {
    const fork = forkInto(new ClusterFold(), this);
    for (const [id, node] of this.nodes) fork.nodes.set(id, { ...node });
    return fork;
  }

  get upNodesCount(): number {
    return this.#count((node) => node.processState === 'up');
  }

  get decisionReceiversCount(): number {
    return this.#count(canLearnDecision);
  }

  get decidedNodesCount(): number {
    return this.#count((node) => canLearnDecision(node) && node.decidedProposal !== null);
  }

  fold(record: TraceRecord): void {
    if (record.atMs > this.lastRecordAtMs) this.lastRecordAtMs = record.atMs;
    this.learnedValues?.fold(record);
    this.activity?.fold(record, this);
    switch (record.kind) {
      case 'run':
        this.#foldRun(record);
        break;
      case 'step':
        this.#foldStep(record);
        break;
      case 'facts':
        this.#foldProtocolEvents(record);
        break;
      case 'counts':
        this.#updateNode(record.node, (node) => applyCounts(node, record, this.logView));
        break;
      case 'process':
        this.#foldProcess(record);
        break;
      case 'fate':
        if (record.fate === 'lost') this.#updateNode(record.node, (node) => node.lostMessages++);
        break;
      case 'refused':
        this.#updateNode(record.node, (node) => {
          node.refusedDatagrams += record.datagrams;
        });
        break;
      case 'faults':
        this.#foldFaults(record.settings);
        break;
      case 'pace':
        this.#changePace(record.pace, record.atMs);
        break;
      case 'clock':
        this.#changeClockSpeed(record.speed, record.atMs);
        break;
      case 'decree':
        this.#openDecree(record.decree);
        break;
      case 'end':
        this.endReason = record.reason;
        break;
    }
  }

  #foldRun(record: RunStartRecord): void {
    const { configuration, pace, seed, rules, groups, crashes } = record.preset;
    this.preset = record.preset;
    this.isManuallyStarted = record.byHand === true;
    this.protocol = protocolOf(configuration);
    this.clusterId = record.cluster;
    this.url = record.url;
    this.pace = pace;
    const { logView, learnedValues, addProtocolState } = protocolFoldsOf(record.preset);
    this.logView = logView;
    this.learnedValues = learnedValues;
    for (const id of allNodes(configuration)) {
      this.nodes.set(id, addProtocolState(createNodeView(id, labelOf(configuration, id), rolesOf(configuration, id))));
    }
    for (const late of nodesStartedLater(record.preset))
      this.#updateNode(late, (node) => (node.processState = 'later'));
    for (const { node, point, on, nth } of crashes) {
      const planned = this.nodes.get(node);
      // A node may have several planned crashes. We keep only the first one.
      if (planned !== undefined)
        planned.nodeFaults = { 'plan-crash': { type: 'plan-crash', crash: { point, on, nth } }, ...planned.nodeFaults };
    }
    this.#foldFaults({ seed, rules, groups });
  }

  #foldStep(record: StepRecord): void {
    const node = this.nodes.get(record.node);
    if (node === undefined) return;
    const { input, effects, cause } = record;
    if (input.type === 'open-decree' || input.type === 'plan-value') this.#openDecree(input.decree);
    if (cause !== null && cause.from !== record.node) node.receivedMessages++;
    const foldHosted = hostedStepFoldByProtocol[this.protocol];
    if (foldHosted !== undefined) {
      foldHosted(this.nodes, record);
      return;
    }
    if (this.preset !== null) node.waits = waitsAfterStep(node.waits, record, this.preset.configuration);
    const leader = this.logView?.foldStep(node, record);
    if (leader !== undefined) {
      this.#setLogLeader(leader);
      this.typedCommand = typedCommandAfterStep(this.typedCommand, record);
      return;
    }
    this.typedValue = this.typedValues.foldStep(record, this.decree, this.chosenProposal);
    applyInput(node, record, this.decree);
    for (const effect of effects) this.#foldEvent(node, readEffect(effect));
  }

  #foldEvent(node: MutableNode, event: StepEvent): void {
    switch (event.type) {
      case 'send':
        node.sentMessages += sentCopiesCount(event, node.node);
        applySentAnswer(node, event.message, this.decree);
        break;
      case 'became-leader':
        if (event.ballot === null) this.#setElectedLeader(node.node, event.election);
        break;
      case 'started':
        this.#setElectedLeader(event.leader, event.election);
        break;
      case 'learned':
        if (event.decree === this.decree) this.chosenProposal ??= event.proposal;
        break;
    }
    applyEvent(node, event, this.decree);
  }

  #foldProtocolEvents(record: ProtocolEventsRecord): void {
    const node = this.nodes.get(record.node);
    const leader = node === undefined ? undefined : this.logView?.foldProtocolEvents(node, record);
    if (leader !== undefined) this.#setLogLeader(leader);
  }

  #changePace(pace: PaceName, atMs: number): void {
    const ratio = paces[pace].timeScale / paces[this.pace].timeScale;
    for (const node of this.nodes.values()) node.waits = stretchWaits(node.waits, atMs, ratio);
    this.pace = pace;
  }

  #changeClockSpeed(speed: number, atMs: number): void {
    for (const node of this.nodes.values()) node.waits = stretchWaits(node.waits, atMs, this.clockSpeed / speed);
    this.clockSpeed = speed;
  }

  #setLogLeader(leader: NodeId | null): void {
    if (leader === this.leader) return;
    this.leader = leader;
    for (const node of this.nodes.values()) node.isLeader = node.node === leader;
  }

  /** Sets the leader of the latest election. Older elections are ignored. */
  #setElectedLeader(leader: NodeId, election: number): void {
    if (election < this.election || (election === this.election && this.leader === leader)) return;
    this.election = election;
    this.leader = leader;
    for (const node of this.nodes.values()) node.isLeader = node.node === leader;
  }

  #foldProcess(record: ProcessRecord): void {
    const { subject, event } = record;
    if (event.type === 'reporting' && this.preset !== null && this.logView !== null) {
      Object.assign(this, addClientNode(this.preset, this.logView, this.nodes, subject));
    }
    const node = this.nodes.get(subject);
    if (node === undefined) return;
    if (event.type === 'spawned') this.announcedEnds.delete(subject);
    if (event.type === 'ending') this.announcedEnds.set(subject, event.how);
    applyProcessEvent(node, record, this.announcedEnds.get(subject) ?? null);
    if (event.type === 'exited' || event.type === 'not-reporting') this.logView?.foldExit(node);
    const leader = this.logView?.leader;
    if (leader !== undefined) this.#setLogLeader(leader);
  }

  #foldFaults(settings: FaultSettings): void {
    this.faultSettings = settings;
    this.lossRatio = applyLossRatios(this.nodes.values(), settings.rules);
  }

  #openDecree(decree: Decree): void {
    if (decree <= this.decree) return;
    this.decree = decree;
    this.chosenProposal = null;
    this.typedValue = null;
    this.typedValues.openDecree();
    for (const node of this.nodes.values()) resetDecreeState(node);
  }

  #updateNode(id: NodeId, change: (node: MutableNode) => void): void {
    const node = this.nodes.get(id);
    if (node !== undefined) change(node);
  }

  #count(matches: (node: NodeView) => boolean): number {
    let count = 0;
    for (const node of this.nodes.values()) if (matches(node)) count++;
    return count;
  }
}

/**
 * Users' own programs are black boxes: their steps show only input and output. These functions update the node table
 * from the input and output.
 */
const hostedStepFoldByProtocol: { readonly [Name in Protocol]?: typeof foldHostedStep } = {
  guests: foldHostedStep,
  course: foldStudentProgramStep,
};

/** The protocol-specific parts of the cluster view. `addProtocolState` adds protocol-specific fields to a new node. */
type ProtocolFolds = Pick<ClusterFold, 'logView' | 'learnedValues'> & {
  addProtocolState(node: MutableNode): MutableNode;
};

function protocolFoldsOf(preset: Preset): ProtocolFolds {
  const ofLog = (settings: LogSettings): ProtocolFolds => {
    const logView = new LogClusterFold(settings, preset.clients);
    return { logView, learnedValues: null, addProtocolState: (node) => addReplicaState(node, logView) };
  };
  return selectByProtocol<ProtocolFolds>(preset.configuration, {
    decrees: () => ({ logView: null, learnedValues: null, addProtocolState: (node) => node }),
    log: ofLog,
    broadcast: (settings) => ({ ...ofLog(settings), learnedValues: new LearnedValuesFold(preset) }),
    guests: () => ({ logView: null, learnedValues: null, addProtocolState: addHostedState }),
    course: () => ({
      logView: null,
      learnedValues: new LearnedValuesFold(preset, true),
      addProtocolState: addStudentProgramState,
    }),
  });
}

export const canLearnDecision = (node: NodeView): boolean =>
  isAlive(node) && (node.roles.includes('learner') || node.roles.includes('client'));

// Updates a node's row when its process starts, exits or otherwise changes state.

/**
 * Applies a process event.
 *
 * @param announced How the supervisor said it would end the process. Null if the supervisor has announced nothing.
 */
function applyProcessEvent(
  node: MutableNode,
  { event, subjectIncarnation }: ProcessRecord,
  announced: 'stop' | 'kill' | null,
): void {
  if (isNodeFaultEvent(event)) {
    node.nodeFaults = withNodeFault(node.nodeFaults, faultOfEvent(event));
    return;
  }
  switch (event.type) {
    case 'spawned':
      node.processState = 'starting';
      node.pid = event.pid;
      node.incarnation = subjectIncarnation;
      node.exitReason = null;
      break;
    case 'ready':
      if (node.processState === 'starting') node.processState = 'up';
      node.hasOriginalDisk = event.canVote;
      node.mustAbstain = !event.canVote && mayVoteOrPropose(node.roles);
      break;
    case 'paused':
      node.processState = 'paused';
      break;
    case 'resumed':
      node.processState = 'up';
      break;
    case 'ending':
      break; // The process keeps running until the event 'exited'.
    case 'exited':
      node.processState = stateAfterExit(event, announced);
      node.exitReason = formatExit(event);
      node.nodeFaults = faultsAfterExit(node.nodeFaults);
      node.pid = null;
      node.waits = [];
      break;
    case 'reporting':
      node.processState = 'up';
      node.incarnation = subjectIncarnation;
      node.exitReason = null;
      break;
    case 'not-reporting':
      node.processState = 'unheard';
      node.exitReason = notReportingTexts[event.how];
      break;
    default:
      unreachable(event);
  }
}

const notReportingTexts: { readonly [how in Extract<ProcessEvent, { type: 'not-reporting' }>['how']]: string } = {
  'not yet': 'no report yet',
  left: 'left',
  lost: 'no longer reports',
};

const mayVoteOrPropose = (roles: readonly Role[]): boolean => roles.includes('acceptor') || roles.includes('proposer');

// Computes each node's message loss from the current fault rules.

/**
 * Sets each node's `lossRatio` from the fault rules that target that node. Returns the loss ratio (0 to 1) of the rules
 * that apply to the whole network.
 */
function applyLossRatios(nodes: Iterable<MutableNode>, rules: readonly FaultRule[]): number {
  const wide = rules.filter((rule) => rule.types === null);
  for (const node of nodes) {
    const to = combinedLossRatio(wide.filter((rule) => rule.to === node.node && rule.from === null));
    const from = combinedLossRatio(wide.filter((rule) => rule.from === node.node && rule.to === null));
    node.lossRatio = Math.max(to, from);
  }
  return combinedLossRatio(wide.filter((rule) => rule.from === null && rule.to === null));
}

/** Returns the loss ratio of several rules together. Each rule drops messages independently of the others. */
const combinedLossRatio = (rules: readonly FaultRule[]): number =>
  rules.length === 0 ? 0 : 1 - rules.reduce((kept, rule) => kept * (1 - rule.lossRatio), 1);

// Node table rows for clients that a user starts by hand. The preset does not list these clients.

/** Maximum number of clients that stay in the node table after they have stopped reporting. */
const silentClientRowsMax = 4;

type NodeMap = Map<NodeId, MutableNode>;

/** Adds a row for the client if there is none. */
function addClientNode(
  preset: Preset,
  log: LogClusterFold,
  nodes: NodeMap,
  id: NodeId,
): { readonly preset: Preset; readonly nodes: NodeMap } {
  if (nodes.has(id)) return { preset, nodes };
  const { configuration } = preset;
  const unheard = [...nodes.values()].filter(
    ({ client, processState }) => client !== null && processState === 'unheard',
  );
  const kept = new Map(nodes);
  for (const { node } of unheard.slice(0, Math.max(0, unheard.length - silentClientRowsMax))) kept.delete(node);
  const clients = [...configuration.clients.filter((node) => kept.has(node)), id].sort((a, b) => a - b);
  const node = createNodeView(id, labelOf(configuration, id), rolesOf(configuration, id));
  addReplicaState(node, log);
  return {
    preset: { ...preset, configuration: { ...configuration, clients } },
    nodes: new Map([...kept, [id, node] as const].sort(([a], [b]) => a - b)),
  };
}
