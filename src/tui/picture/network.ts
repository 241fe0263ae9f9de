/** What the picture knows of the network at a moment: the messages on it, its faults, and rates. */
import { paces } from '../../faults/pace.js';
import { arePartitioned } from '../../faults/rules.js';
import type { FaultRule } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Message } from '../../paxos/message.js';
import { type Flight, flightOverdueMs, flightProgress, flightStateAgeMs } from '../../views/trace/flights.js';
import { messageKeyText } from '../../views/trace/step.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';

export type ShownMessage = {
  readonly key: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
  readonly state: 'flying' | 'held' | 'lost';
  /** From 0 at the sender to 1 at the receiver. */
  readonly progress: number;
  readonly copies: number;
  /** Whether a partition between its ends stops it. A message that left before the partition may still arrive. */
  readonly stopsAtWall: boolean;
};

export type Network = {
  readonly messages: readonly ShownMessage[];
  /** Whether a rule loses messages on all links. */
  readonly isLossy: boolean;
  /** Whether a rule loses some of the node's messages. */
  hasLoss(node: NodeId): boolean;
  /** The links of the node that lose everything, such as "cut to a2"; null if there are none. */
  cutTextOf(node: NodeId): string | null;
  /** Whether a rule loses or holds all messages between two nodes, in either direction. */
  isSevered(one: NodeId, other: NodeId): boolean;
  /** The node's messages a second, if they are too fast to follow; else 0. */
  rateOf(node: NodeId, direction: 'in' | 'out'): number;
};

export function networkOf(facts: RunFacts): Network {
  const { cluster, elapsedMs, endReason } = facts;
  const isTooFast = paces[cluster.pace].baseDelayMaxMs === 0 || (cluster.preset?.trace ?? 'steps') !== 'steps';
  const showsRates = isTooFast && endReason === null && !cluster.isPaused && facts.viewedEvent === null;
  const runningMs = cluster.runningTime.msAt(elapsedMs);
  return {
    messages: visibleFlights(facts).map((flight) => ({
      key: messageKeyText(flight.key),
      from: flight.key.from,
      to: flight.to,
      message: flight.message,
      state: flight.state,
      progress: Math.min(1, flightProgress(flight, cluster, elapsedMs)),
      stopsAtWall: flight.state === 'lost' || (flight.state === 'flying' && isSentIntoPartition(flight)),
      copies: Math.max(1, flight.copies),
    })),
    ...faultMarksOf(cluster.faultSettings?.rules ?? [], (node) => nodeLabelIn(facts, node)),
    rateOf: (node, direction) =>
      showsRates && cluster.nodes.get(node)?.processState === 'up'
        ? (cluster.activity?.rateOf(node, direction === 'in' ? 'receivedMessages' : 'sentMessages', runningMs) ?? 0)
        : 0,
  };
}

const isSentIntoPartition = ({ sentUnder, key, to }: Flight): boolean =>
  arePartitioned(sentUnder?.groups ?? [], key.from, to);

export function faultMarksOf(
  rules: readonly FaultRule[],
  nameOf: (node: NodeId) => string,
): Pick<Network, 'isLossy' | 'hasLoss' | 'cutTextOf' | 'isSevered'> {
  const lossy = rules.filter((rule) => !isCut(rule) && (rule.lossRatio > 0 || rule.burst !== null));
  const cuts = rules.filter(isCut);
  const stopping = rules.filter(({ types, lossRatio, isHeld }) => types === null && (lossRatio >= 1 || isHeld));
  const isStopped = (from: NodeId, to: NodeId): boolean =>
    stopping.some((rule) => (rule.from ?? from) === from && (rule.to ?? to) === to);
  return {
    isLossy: lossy.some(({ from, to }) => from === null && to === null),
    hasLoss: (node) => lossy.some(({ from, to }) => (from ?? to) === node),
    cutTextOf: (node) => (cuts.length === 0 ? null : cutText(node, cuts, nameOf)),
    isSevered: (one, other) => one !== other && (isStopped(one, other) || isStopped(other, one)),
  };
}

/** Whether the rule loses everything on the links of one node, or on one link. */
const isCut = ({ from, to, types, lossRatio }: FaultRule): boolean =>
  lossRatio >= 1 && types === null && (from !== null || to !== null);

function cutText(node: NodeId, cuts: readonly FaultRule[], nameOf: (node: NodeId) => string): string | null {
  const receivers = cuts.filter(({ from }) => from === node).map(({ to }) => to);
  const isDeaf = cuts.some(({ from, to }) => from === null && to === node);
  if (receivers.includes(null)) return isDeaf ? 'cut off' : 'cut to all';
  const names = receivers.flatMap((to) => (to === null ? [] : [nameOf(to)])).join(' ');
  if (isDeaf) return names === '' ? 'cut from all' : `cut from all, to ${names}`;
  return names === '' ? null : `cut to ${names}`;
}

/** A message that takes less time than this is over within a frame or so. */
const visibleFlightMinMs = 20;
/** A lost message stays for this many flight times, so that it can be read. In a pause, it stays for one step. */
const lostLingerRatio = 3;

/** The messages that the picture shows at the moment `facts.elapsedMs`. */
export function visibleFlights(facts: RunFacts): readonly Flight[] {
  const { cluster, elapsedMs, viewedEvent, endReason, playState, comesLater } = facts;
  if (endReason !== null) return [];
  const isStill = cluster.isPaused || facts.isAtCaption === true || viewedEvent !== null || playState !== null;
  const isVisible = (flight: Flight): boolean => {
    const { state, durationMs, to } = flight;
    if (state === 'held') return true;
    // Until a value is chosen, queries find nothing, and would crowd out the ballots.
    if (flight.message.type === 'query' && cluster.chosenProposal === null && !isStill) return false;
    if (durationMs < visibleFlightMinMs && !isStill) return false;
    const ageMs = flightStateAgeMs(flight, cluster, elapsedMs);
    // In a scenario, a message takes no time, but waits for its command however long. Each command is one instant.
    if (durationMs === 0) return state !== 'lost' || ageMs === 0;
    if (state === 'lost')
      return cluster.isPaused
        ? ageMs <= durationMs / 2
        : ageMs < Math.max(visibleFlightMinMs, durationMs) * lostLingerRatio;
    return (
      ageMs - cluster.pauseLateMs < durationMs + flightOverdueMs || cluster.nodes.get(to)?.processState === 'paused'
    );
  };
  // A message is given up when its receiver ends. But it may outlast a restart, and in a scenario it often does.
  const withHindsight = (flight: Flight): Flight =>
    flight.fate.end === 'no receiver' && comesLater?.(flight.key) ? { ...flight, state: 'flying', copies: 1 } : flight;
  return Array.from(cluster.activity?.flights() ?? [], withHindsight).filter(isVisible);
}
