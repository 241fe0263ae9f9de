/** Validates requests to clients, for live and simulated clusters. A check returns an error message, or null. */
import { allNodes, decisionUnitOf, labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { SessionRequest } from '../../schema/session.js';
import { protocolViewOf } from '../../protocols/views.js';
import { unknownNodeText } from './request-problems.js';

type ProposeRequest = Extract<SessionRequest, { type: 'propose' }>;

type LoadRequest = Extract<SessionRequest, { type: 'load' }>;

export function problemOfProposal(
  configuration: ClusterLayout,
  { value, proposer, client }: ProposeRequest,
): string | null {
  const problem = protocolViewOf(configuration).clientRequests.findProblem(value);
  if (problem !== null) return problem;
  const { proposers, clients } = configuration;
  return (
    problemOfRole(configuration, proposer, proposers, 'proposer') ??
    problemOfRole(configuration, client, clients, 'client')
  );
}

/** Checks the value for which a decree is to be opened. */
export function problemOfSoleValue(
  configuration: ClusterLayout,
  only: Pick<ProposeRequest, 'value' | 'proposer'> & Partial<Pick<ProposeRequest, 'client'>>,
): string | null {
  if (decisionUnitOf(configuration) !== 'decree') return 'this cluster has slots, so no decree can be opened in it';
  return problemOfProposal(configuration, { type: 'propose', client: null, ...only });
}

export function problemOfLoad(configuration: ClusterLayout, { client, workload }: LoadRequest): string | null {
  const { workloadProblem } = protocolViewOf(configuration).clientRequests;
  if (workloadProblem !== null) return workloadProblem;
  if (workload?.type === 'load' && workload.outstanding < 1)
    return '"outstanding" (the number of pending operations per client) must be 1 or more';
  return problemOfRole(configuration, client, configuration.clients, 'client');
}

/** Converts the typed text to the form that the state machine of the client expects. */
export const toClientInput = (configuration: ClusterLayout, typed: string): string =>
  protocolViewOf(configuration).clientRequests.toInput(typed);

/**
 * Returns the error message for a request that needs a running client and finds none. `client` is null if the request
 * does not name a particular client.
 */
export const clientDownText = (configuration: ClusterLayout, client: NodeId | null): string =>
  client === null ? 'no client is running' : `${labelOf(configuration, client)} is not running`;

function problemOfRole(
  configuration: ClusterLayout,
  node: NodeId | null,
  seats: readonly NodeId[],
  role: string,
): string | null {
  if (node === null || seats.includes(node)) return null;
  return allNodes(configuration).includes(node)
    ? `${labelOf(configuration, node)} is not a ${role}`
    : unknownNodeText(node);
}
