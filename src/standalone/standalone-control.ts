/**
 * Handles the requests of a dashboard to nodes that were started by hand: network faults, speed changes, operations for
 * clients, and stopping a replica. A dashboard cannot restart a replica, since only the user at its terminal can. A
 * dashboard cannot stop a client either, since a user is working with it.
 */
import type { NodeId } from '../paxos/ballot.js';
import { allNodes, labelOf, multicastGroupOf, rolesOf, usesMulticast, consensusNodes } from '../paxos/configuration.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { isNodeFault } from '../schema/node-faults.js';
import {
  isPauseRequest,
  requestAccepted,
  requestRejected,
  type SessionAnswer,
  type SessionRequest,
} from '../schema/session.js';
import { type RequestReceivers, SharedRequests } from '../cluster/shared-requests.js';
import { problemByHand, type ProcessRequestType, unknownNodeText } from '../faults/grammar/request-problems.js';
import type { HeldMessageView } from '../views/trace/message-index.js';
import type { RuntimeSettings } from '../cluster/workers/conditions.js';
import { type GroupName, groupOf } from '../paxos/settings/groups.js';
import type { HubToWorker } from '../schema/control.js';
import type { ProcessEvent } from '../schema/trace.js';
import type { HelloFrame, WorkerLink } from '../cluster/hub/hub.js';
import type { Journal } from '../cluster/run/journal.js';
import { ownCommand } from '../system/own-command.js';
import { shellQuoted } from '../views/words/words.js';
import { foreignClockText } from '../faults/grammar/pause-requests.js';

export class StandaloneControl {
  readonly #nodes: StandaloneNodes;
  readonly #sharedRequests: SharedRequests;

  constructor(options: {
    readonly nodes: StandaloneNodes;
    readonly runtimeSettings: RuntimeSettings;
    readonly heldMessages: HeldMessageView;
  }) {
    this.#nodes = options.nodes;
    this.#sharedRequests = new SharedRequests(options);
  }

  handleRequest(request: SessionRequest): SessionAnswer {
    if (isPauseRequest(request)) return requestRejected(foreignClockText('nodes that were started by hand'));
    if (isNodeFault(request)) return this.#rejectNodeFault(request.node);
    switch (request.type) {
      case 'kill':
      case 'stop':
      case 'start':
      case 'restart':
      case 'pause':
      case 'resume':
        return this.#changeProcess(request.node, request.type);
      case 'next-decree':
        return requestRejected('cannot start a new slot by hand; send a request from a client instead');
      default:
        return this.#sharedRequests.handleRequest(request);
    }
  }

  #changeProcess(node: NodeId, type: ProcessRequestType): SessionAnswer {
    if (!this.#knows(node)) return requestRejected(unknownNodeText(node));
    const problem = problemByHand(type, this.#label(node), rolesOf(this.#nodes.configuration, node));
    if (problem !== null) return requestRejected(problem);
    if (!this.#nodes.isReachable(node)) return requestRejected(notReportingText(this.#nodes.configuration, node));
    this.#nodes.send(node, { type: type === 'kill' ? 'kill' : 'stop' });
    return requestAccepted;
  }

  #rejectNodeFault(node: NodeId): SessionAnswer {
    if (!this.#knows(node)) return requestRejected(unknownNodeText(node));
    return requestRejected(`${this.#label(node)} was started by hand: the dashboard cannot inject this kind of fault`);
  }

  #knows(node: NodeId): boolean {
    return allNodes(this.#nodes.configuration).includes(node);
  }

  #label(node: NodeId): string {
    return labelOf(this.#nodes.configuration, node);
  }
}

const notReportingText = (configuration: ClusterLayout, node: NodeId): string =>
  `${labelOf(configuration, node)} is not connected to this dashboard`;

// A node that a user started and that reports to this dashboard's hub.

type ReportingNode = { readonly incarnation: number; readonly link: WorkerLink };

export class StandaloneNodes implements RequestReceivers {
  /** The nodes that the configuration file lists. Other nodes, such as clients, may connect too. */
  readonly #named: readonly NodeId[];
  readonly #configuration: ClusterLayout;
  readonly #reportingNodes = new Map<NodeId, ReportingNode>();
  #isClosed = false;

  constructor(
    configuration: ClusterLayout,
    private readonly journal: Journal,
    private readonly runtimeSettings: RuntimeSettings,
    private readonly onFound: (node: NodeId, incarnation: number) => void,
  ) {
    this.#configuration = configuration;
    this.#named = usesMulticast(configuration) ? allNodes(configuration) : consensusNodes(configuration);
  }

  /** Reports each node of the configuration file as not yet connected. */
  markAllNotReporting(): void {
    for (const node of this.#named) this.#record(node, 1, { type: 'not-reporting', how: 'not yet' });
  }

  /** Returns the configuration, extended by any connected nodes that the configuration file does not list. */
  get configuration(): ClusterLayout {
    const others = [...this.#reportingNodes.keys()].filter((node) => !this.#named.includes(node)).sort((a, b) => a - b);
    return usesMulticast(this.#configuration) ? this.#withGroups(others) : { ...this.#configuration, clients: others };
  }

  #withGroups(others: readonly NodeId[]): ClusterLayout {
    const all = (group: GroupName): readonly NodeId[] => [
      ...this.#configuration[group],
      ...others.filter((node) => groupOf(node) === group),
    ];
    const clients = all('clients');
    const proposers = all('proposers');
    return { ...this.#configuration, clients, proposers, acceptors: all('acceptors'), learners: all('learners') };
  }

  handleHello({ node, incarnation, port, disk, clock }: HelloFrame, link: WorkerLink): boolean {
    if (this.#isClosed) return false;
    this.#removeNode(node, 'lost'); // The node may have reconnected before the loss of its old connection was noticed.
    this.#reportingNodes.set(node, { incarnation, link });
    void link.closedNormally.then((hasSaidGoodbye) => {
      if (this.#reportingNodes.get(node)?.link === link) this.#removeNode(node, hasSaidGoodbye ? 'left' : 'lost');
    });
    // The `reporting` record must precede the node's own records in the trace. So we add the record before calling
    // `link.send`, which makes the node start reporting.
    this.#record(node, incarnation, { type: 'reporting', port, disk, ...(clock === undefined ? {} : { clock }) });
    // Save the incarnation number, so that the node's next start gets a higher one. Skip clients that pick a random id
    // at each start.
    if (this.#isNumbered(node)) this.onFound(node, incarnation);
    link.send({ type: 'faults', settings: this.runtimeSettings.faultSettings });
    link.send({ type: 'pace', pace: this.runtimeSettings.pace });
    return true;
  }

  get startClientHint(): string {
    if (usesMulticast(this.#configuration)) return '; start one with client.sh';
    // Such a preset is named after its file.
    return `; start one with ${ownCommand} client --config ${shellQuoted([this.runtimeSettings.preset.name])}`;
  }

  isReachable(node: NodeId): boolean {
    return this.#reportingNodes.has(node);
  }

  problemOfRelease(node: NodeId): string | null {
    if (!allNodes(this.configuration).includes(node)) return unknownNodeText(node);
    return this.isReachable(node) ? null : notReportingText(this.configuration, node);
  }

  send(node: NodeId, frame: HubToWorker): void {
    this.#reportingNodes.get(node)?.link.send(frame);
  }

  sendToAll(frame: HubToWorker): void {
    for (const { link } of this.#reportingNodes.values()) link.send(frame);
  }

  /** Forgets the connected nodes and accepts no new ones. The WebSocket hub notifies the nodes of the shutdown. */
  close(): void {
    this.#isClosed = true;
    this.#reportingNodes.clear();
  }

  /** Whether the node keeps its id across restarts. A client of a replicated log picks a random id at each start. */
  #isNumbered(node: NodeId): boolean {
    return multicastGroupOf(this.#configuration, node) !== null || this.#named.includes(node);
  }

  #removeNode(node: NodeId, how: 'left' | 'lost'): void {
    const reportingNode = this.#reportingNodes.get(node);
    if (reportingNode === undefined) return;
    this.#reportingNodes.delete(node);
    reportingNode.link.end();
    this.#record(node, reportingNode.incarnation, { type: 'not-reporting', how });
  }

  #record(subject: NodeId, subjectIncarnation: number, event: ProcessEvent): void {
    this.journal.add({ kind: 'process', subject, subjectIncarnation, event });
  }
}
