/** What a request without an answer waits for. A protocol says whom it needs, and the screen adds what hinders them. */
import type { Role } from '../../paxos/layout.js';
import type { Links } from './links.js';
import type { DecidingRun } from './outcome.js';
import type { RuleMessageType } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { ClientRequest } from '../requests/request.js';
import type { TypedCommand } from '../trace/typed-request.js';
import type { ShownRun } from './node-cells.js';

export type Awaited = {
  /** How far the request has come, such as "1 of 2 votes". Empty if the protocol does not tell. */
  readonly stage: string;
  /** Set if the stage is itself a failure, such as "no leader", of which the faults are the reasons. */
  readonly isFailure?: boolean;
  readonly needs: readonly Need[];
  /** Set if `needs` may be incomplete, as for a change of members, which also needs a quorum of the new ones. */
  readonly mayNeedOthers?: boolean;
  /** What the nodes do meanwhile. It follows the faults. */
  readonly remark?: string;
};

/** `count` of `nodes` must run, and exchange messages with `peers`. */
export type Need = {
  readonly nodes: readonly NodeId[];
  readonly count: number;
  readonly peers: readonly NodeId[];
  /** The types of these messages, if they are known. */
  readonly types?: readonly RuleMessageType[];
};

/** What can still happen if the faults stay as they are. */
export type Prospects = {
  /**
   * For `request`, or without one, for any that waits. In doubt it is true, since BLOCKED relies on a false. Of the
   * messages that are already on their way, only votes, accepts and answers count.
   */
  mayAnswer(request: ClientRequest | null, run: DecidingRun, links: Links): boolean;
  /** The learners or replicas that lack a decision, and cannot fetch it. */
  leftBehind(run: DecidingRun, links: Links): readonly NodeId[];
};

export const nodesAs = (role: Role, { cluster }: ShownRun): readonly NodeId[] =>
  [...cluster.nodes.values()].filter(({ roles }) => roles.includes(role)).map(({ node }) => node);

export const needOfAll = (nodes: readonly NodeId[], peers = nodes): Need => ({ nodes, count: nodes.length, peers });

/** Of an unknown protocol, any node may be needed. */
export function plainAwaited(request: ClientRequest | null, run: ShownRun): Awaited {
  const servers = [...run.cluster.nodes.values()].filter(({ roles }) => !roles.includes('client'));
  return { stage: '', needs: [needOfAll([...servers.map(({ node }) => node), ...waitingClients(request, run)])] };
}

/** The client of `request`, or without one, all that wait. A broadcast's client may have ended, and is then not needed. */
export function waitingClients(request: ClientRequest | null, { cluster }: ShownRun): readonly NodeId[] {
  return [...cluster.nodes.values()]
    .filter(({ processState }) => processState === 'up' || processState === 'paused')
    .map(({ node }) => node)
    .filter((node) => (request === null ? cluster.requests.countsOf(node).waiting > 0 : node === request.client));
}

/** Only the newest typed request is followed through the cluster. Returns null for any other. */
export function typedCommandOf(request: ClientRequest | null, { cluster }: ShownRun): TypedCommand | null {
  const { typedCommand, requests } = cluster;
  if (request === null || typedCommand === null || request.id !== requests.typedWaiting.at(-1)?.id) return null;
  return typedCommand.client === request.client && typedCommand.operation === request.text ? typedCommand : null;
}
