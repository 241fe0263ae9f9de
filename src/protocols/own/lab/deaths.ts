/**
 * Which nodes a search leaves down for good, and from when. Such a run is a plain one with timed kills, so it equals
 * the same seed's run without them up to the first kill. That run thus tells when the nodes are in the middle of work.
 */
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { pick } from '../../../sim/schedules/faults.js';
import type { SeedRange } from '../../../system/seed.js';
import { hasEffect } from '../../../views/trace/step.js';
import { assumptionsOf } from '../core/assumptions.js';
import { requestCountOf, requestListsOf } from '../core/client-requests.js';
import { goalOf, nodeListOf, nodesNeededOf, type UserProtocol } from '../core/user-protocol.js';
import type { ProtocolFaults } from './protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runProtocol } from './run-protocol.js';
import { shuffled } from './walker.js';

export type Death = { readonly node: NodeId; readonly atMs: number };

/** How many such runs a seed has. 'all' includes those of 'some', so a search of one seed repeats its failure. */
export type DeathShare = 'all' | 'some' | 'none';

/** A short search gets many of these runs, and a long one hardly slows down. */
export function deathShareOf(seed: number, { first }: SeedRange): DeathShare {
  const index = seed - first;
  if (index % 500 === 0) return 'all';
  return index < 20 || index % 50 === 0 ? 'some' : 'none';
}

/** Without either, every node has to decide, which a dead one cannot. */
export const hasGoalOrRequests = (protocol: UserProtocol): boolean =>
  goalOf(protocol) !== null || requestCountOf(requestListsOf(protocol)) > 0;

/** How many nodes the file claims to do without. */
export function spareCountOf(protocol: UserProtocol): number {
  const { nodes } = protocol;
  return Math.min(nodes - (nodesNeededOf(protocol) ?? nodes), assumptionsOf(protocol).nodesDownMax ?? nodes);
}

/**
 * What runs with dead nodes test in a file: the progress that `nodesNeeded` claims, or without that export only safety.
 * A claim without a goal or requests is 'untestable'.
 */
export type DeathTest = 'progress' | 'safety' | 'untestable' | 'none';

export function deathTestOf(protocol: UserProtocol): DeathTest {
  if (spareCountOf(protocol) > 0) return hasGoalOrRequests(protocol) ? 'progress' : 'untestable';
  const needsAll =
    nodesNeededOf(protocol) !== null || protocol.nodes === 1 || assumptionsOf(protocol).nodesDownMax === 0;
  return needsAll || !hasGoalOrRequests(protocol) ? 'none' : 'safety';
}

/** Does a run that a search only learns from, and does not count. */
export type Probe = (setup: ProtocolSetup, deaths: readonly Death[]) => ProtocolRun;

export const faultsOfDeaths = (deaths: readonly Death[]): ProtocolFaults => ({
  rules: [],
  events: deaths.map(({ node, atMs }) => ({ atMs, action: { type: 'kill', node } })),
});

/** Yields the deaths of each run of a seed. */
export function* deathsOfSeed(
  setup: ProtocolSetup,
  share: DeathShare,
  probe = runWithDeaths,
): Generator<readonly Death[]> {
  const { protocol, seed } = setup;
  const count = spareCountOf(protocol);
  if (share === 'none' || deathTestOf(protocol) !== 'progress') return;
  const nodes = nodeListOf(protocol).map(nodeId);
  if (share === 'all') for (const group of groupsOf(nodes, count)) yield group.map((node) => ({ node, atMs: 0 }));
  const random = seededRandom(hashNumbers(seed, 0xdead));
  const steps = workStepsOf(protocol, probe(setup, []));
  const victims = busyFirst(nodes, steps, random);
  for (const node of share === 'all' ? victims : victims.slice(0, count === 1 ? 2 : 1)) {
    const first = { node, atMs: drawMomentMs(steps, random) ?? 1 };
    // The others die while the cluster gets over the first death, which may hit a second leader.
    const later =
      count === 1 ? [] : workStepsOf(protocol, probe(setup, [first])).filter(({ atMs }) => atMs >= first.atMs);
    const atMs = drawMomentMs(later, random) ?? first.atMs;
    const others = busyFirst(nodes, later, random).filter((other) => other !== node);
    yield [first, ...others.slice(0, count - 1).map((other) => ({ node: other, atMs }))];
  }
}

/** Up to this many nodes, every group is tried. A larger cluster has too many, and gets those of neighbours. */
const allGroupsNodesMax = 6;

function groupsOf(nodes: readonly NodeId[], count: number): readonly (readonly NodeId[])[] {
  if (nodes.length > allGroupsNodesMax) return nodes.map((_, from) => [...nodes, ...nodes].slice(from, from + count));
  if (count === 0) return [[]];
  return nodes.flatMap((node, index) => groupsOf(nodes.slice(index + 1), count - 1).map((rest) => [node, ...rest]));
}

/** A node's step, as the death that would just prevent it. */
type WorkStep = Death;

/** Ends as soon as the work is done. */
export const runWithDeaths: Probe = (setup, deaths) =>
  runProtocol({ ...setup, skipsStates: true, endsWithWork: true }, faultsOfDeaths(deaths));

/** The steps after the start, up to the last answer or the goal. */
export function workStepsOf(protocol: UserProtocol, { records, history }: ProtocolRun): readonly WorkStep[] {
  const doneMs = records.findLast(isResult)?.atMs ?? 0;
  return history
    .filter(({ kind, node, atMs }) => kind === 'step' && node < protocol.nodes && atMs > 0 && atMs <= doneMs)
    .map(({ node, atMs }) => ({ node, atMs: Math.ceil(atMs) }));
}

const isResult = (record: TraceRecord): boolean =>
  record.kind === 'step'
    ? hasEffect(record, 'respond')
    : record.kind === 'finding' && record.finding.type === 'goal-reached';

const drawMomentMs = (steps: readonly WorkStep[], random: Random): number | null =>
  steps.length === 0 ? null : pick(random, steps).atMs;

/** A random order, in which a node with many steps, such as a leader, tends to come first. */
const busyFirst = (nodes: readonly NodeId[], steps: readonly WorkStep[], random: Random): readonly NodeId[] => [
  ...new Set(shuffled(random, [...nodes, ...steps.map(({ node }) => node)])),
];
