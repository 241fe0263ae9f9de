/** Parts from which the protocols make the examples of the faults panel. */
import type { FaultExample } from '../state/faults-in-force.js';
import type { NodeView } from '../../views/trace/node-view.js';
import type { Role } from '../../paxos/layout.js';

export const peerLabelOf = (node: NodeView, nodes: readonly NodeView[], role: Role): string =>
  nodes.find((other) => other !== node && other.roles.includes(role))?.label ?? 'all';

/**
 * Returns an example partition, such as "p0 a3 | p1 p2 a4 a5". The left side is the smallest group that contains
 * `node`, a proposer and an acceptor.
 */
export function partitionAround(node: NodeView, nodes: readonly NodeView[]): string {
  const proposers = nodes.filter(({ roles }) => roles.includes('proposer'));
  const acceptors = nodes.filter(({ roles }) => roles.includes('acceptor') && !roles.includes('proposer'));
  const one = (seats: readonly NodeView[]): NodeView | undefined => (seats.includes(node) ? node : seats[0]);
  const nearSide = new Set([one(proposers), one(acceptors), node].filter((seat) => seat !== undefined));
  const rivals = [...proposers, ...acceptors].filter((seat) => !nearSide.has(seat));
  const farSide = rivals.length > 0 ? rivals : nodes.filter((seat) => !nearSide.has(seat));
  return `${[...nearSide].map(({ label }) => label).join(' ')} | ${farSide.map(({ label }) => label).join(' ')}`;
}

/** Examples that name no type of message, and no crash point such as "before-persist". */
export function plainFaultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample {
  const programs = nodes.filter(({ roles }) => !roles.includes('client') && !roles.includes('service'));
  const others = programs.filter((other) => other !== node).map((other) => other.label);
  return faultExampleAmong(node.label, others, others[0] ?? 'all');
}

/** Plain examples whose link leads to `peer`, and whose partition splits `others` in half. */
export function faultExampleAmong(nodeLabel: string, others: readonly string[], peer: string): FaultExample {
  const half = Math.floor(others.length / 2);
  const partitionSides = `${[nodeLabel, ...others.slice(0, half)].join(' ')} | ${others.slice(half).join(' ')}`;
  return {
    nodeLabel,
    linkText: `${nodeLabel} -> ${peer}`,
    replyText: `${peer} -> ${nodeLabel}`,
    crashArguments: nodeLabel,
    tornWriteArguments: nodeLabel,
    partitionSides,
  };
}
