/**
 * Validates requests to a running cluster, with the same checks for live and simulated clusters. A check returns an
 * error message, or null if the request is valid.
 */
import type { FaultRule, FaultSettings } from '../settings.js';
import { allNodes, labelOf, rolesOf } from '../../paxos/configuration.js';
import type { ClusterLayout, Role } from '../../paxos/layout.js';
import { protocolOf } from '../../protocols/layouts.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Crash } from '../../paxos/node-runner.js';
import { messageName } from '../../views/words/message-words.js';
import { formatList } from '../../views/words/words.js';
import { isUsedByProtocol, messageTraits, messageTypes } from '../../schema/wire/messages.js';
import type { NetworkFaults } from './fault.js';
import { faultsAfter, type NetworkRequest } from './network-change.js';

type NetworkRequestResult =
  { readonly ok: true; readonly faults: NetworkFaults } | { readonly ok: false; readonly reason: string };

export function applyNetworkRequest(
  request: NetworkRequest,
  now: NetworkFaults,
  configuration: ClusterLayout,
): NetworkRequestResult {
  const stranger = nodesInRequest(request).find((node) => !allNodes(configuration).includes(node));
  if (stranger !== undefined) return { ok: false, reason: unknownNodeText(stranger) };
  const faults = faultsAfter(request, now);
  const problem = problemOfRules(configuration, faults.rules) ?? problemOfGroups(configuration, faults.groups);
  return problem === null ? { ok: true, faults } : { ok: false, reason: problem };
}

function nodesInRequest(request: NetworkRequest) {
  if (request.type === 'cut') return [request.from, request.to];
  return request.type === 'loss' && request.node !== null ? [request.node] : [];
}

// Network faults and planned crashes.

/** The longest allowed network delay: one hour. A much longer delay could overflow a timer in slow motion. */
const delayLimitMs = 3_600_000;

export const unknownNodeText = (node: NodeId): string => `there is no node ${node} in this cluster`;

export function problemOfRules(configuration: ClusterLayout, rules: readonly FaultRule[]): string | null {
  const nodes = allNodes(configuration);
  for (const { from, to, delayMinMs, delayMaxMs } of rules) {
    const stranger = [from, to].find((node) => node !== null && !nodes.includes(node)) ?? null;
    if (stranger !== null) return unknownNodeText(stranger);
    if (delayMinMs > delayMaxMs) {
      return `invalid delay from ${delayMinMs} to ${delayMaxMs} ms: write the smaller number first`;
    }
    if (delayMaxMs > delayLimitMs) return `a delay of ${delayMaxMs} ms is too long: the limit is one hour`;
  }
  return null;
}

export function problemOfGroups(configuration: ClusterLayout, groups: FaultSettings['groups']): string | null {
  const nodes = allNodes(configuration);
  const all = groups.flat();
  const stranger = all.find((node) => !nodes.includes(node));
  if (stranger !== undefined) return unknownNodeText(stranger);
  const twice = all.find((node, index) => all.indexOf(node) < index);
  if (twice !== undefined) return `${labelOf(configuration, twice)} cannot be in two groups of a partition`;
  return groups.length === 1 ? 'a partition needs at least two groups' : null;
}

/**
 * Validates a planned crash. Returns an error message if the crash could never trigger, for example because the node
 * never receives that message type. Otherwise returns null.
 */
export function problemOfCrash(configuration: ClusterLayout, node: NodeId, crash: Crash): string | null {
  const { point, on, nth } = crash;
  if (nth < 1)
    return `the message count must be 1 or more, not ${nth}. Use 1 to crash at the next message of this type`;
  const roles = rolesOf(configuration, node);
  const { from, to } = messageTraits(on)[protocolOf(configuration)] ?? { from: [], to: [] };
  const able = point === 'before-send' ? from : to;
  const label = labelOf(configuration, node);
  const verb = point === 'before-send' ? 'sends' : 'gets';
  if (able.length === 0)
    return `no node in this cluster ${verb} ${messageName(on)} messages, so this crash would never happen`;
  if (!roles.some((role) => able.includes(role))) {
    const others = formatList(able.map((role) => `${role}s`));
    return `${label} never ${verb} ${messageName(on)} messages: only ${others} do`;
  }
  if (point === 'torn-persist' && roles.every((role) => role === 'client')) {
    return `${label} is a client and keeps nothing on disk, so it cannot crash during a disk write`;
  }
  return null;
}

/**
 * Returns the names of the messages that can trigger a planned crash of `node` at this crash point. If `node` is null,
 * returns the names of all messages of the protocol.
 */
export function messageNamesForCrash(
  configuration: ClusterLayout,
  node: NodeId | null,
  point: Crash['point'],
): string[] {
  const types = messageTypes.filter((type) =>
    node === null
      ? isUsedByProtocol(type, protocolOf(configuration))
      : problemOfCrash(configuration, node, { point, on: type, nth: 1 }) === null,
  );
  return types.map(messageName);
}

// Requests to processes.

/** The phase of a process. In the phases 'stopping' and 'killed', the process still runs for a moment. */
export type ProcessPhase = 'down' | 'starting' | 'up' | 'paused' | 'stopping' | 'killed';

type ProcessRequest = 'start' | 'stop' | 'kill' | 'pause' | 'resume' | 'release' | 'plan-crash';

/**
 * Says why a request is refused, for each state of the node's process. The user sees the node's label and then the
 * reason, as in "a3 is not running".
 */
const refusalsByRequest: { readonly [wish in ProcessRequest]: { readonly [life in ProcessPhase]?: string } } = {
  start: {
    starting: 'is running already',
    up: 'is running already',
    paused: 'is running already',
    stopping: 'is running already',
    killed: 'is running already',
  },
  stop: { down: 'is not running', stopping: 'is already stopping', killed: 'is already stopping' },
  // A process that is being stopped can still be killed.
  kill: { down: 'is not running', killed: 'is already being killed' },
  pause: {
    down: 'is not running',
    starting: 'is still starting',
    paused: 'is paused already',
    stopping: 'is stopping',
    killed: 'is stopping',
  },
  resume: {
    down: 'is not running',
    starting: 'is not paused',
    up: 'is not paused',
    stopping: 'is not paused',
    killed: 'is not paused',
  },
  release: {
    down: 'is not running, so it cannot receive the messages that were held back for it',
    paused: 'is paused: resume it first',
  },
  'plan-crash': {
    down: 'is not running',
    starting: 'is still starting',
    stopping: 'is stopping',
    killed: 'is stopping',
  },
};

export function problemOfProcess(label: string, request: ProcessRequest, phase: ProcessPhase): string | null {
  const refusal = refusalsByRequest[request][phase];
  return refusal === undefined ? null : `${label} ${refusal}`;
}

export type ProcessRequestType = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume';

/** Of the processes that were started by hand, a dashboard can only end a replica. Says what to do for the rest. */
export function problemByHand(type: ProcessRequestType, label: string, roles: readonly Role[]): string | null {
  const origin = `${label} was started by hand`;
  if (type === 'start' || type === 'restart') return `${origin}: start it again in its own terminal`;
  if (type === 'pause' || type === 'resume')
    return `${origin}: pause it with kill -STOP PID, resume with kill -CONT PID`;
  return roles.includes('replica') ? null : `${origin}: stop it in its own terminal`;
}
