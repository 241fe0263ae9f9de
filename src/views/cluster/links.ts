/** Which messages get through under the faults in force, with neither a repair nor luck. */
import { drawDeliveryDelays } from '../../faults/fate.js';
import { paces } from '../../faults/pace.js';
import { arePartitioned, isHeldByRule } from '../../faults/rules.js';
import type { FaultRule, RuleMessageType } from '../../faults/settings.js';
import { type Ballot, compareBallots, type NodeId } from '../../paxos/ballot.js';
import { ballotOf, type Message } from '../../paxos/message.js';
import { type Flight, flightOverdueMs, flightStateAgeMs } from '../trace/flights.js';
import { decreeRangeOf } from '../trace/messages.js';
import type { ClusterView } from '../trace/node-view.js';

type Exchange = readonly [question: RuleMessageType, answer: RuleMessageType];

export type Links = {
  runs(node: NodeId): boolean;
  /** Whether or not the nodes run. */
  isOpen(from: NodeId, to: NodeId, type: RuleMessageType): boolean;
  /** Both nodes must run. */
  passes(from: NodeId, to: NodeId, type: RuleMessageType): boolean;
  answers(asker: NodeId, asked: NodeId, exchange: Exchange): boolean;
};

/** From this share of lost messages on, getting through counts as luck. */
export const heavyLossRatio = 0.5;

/** A link whose mean delay reaches `delayLimitMs` passes nothing. */
export function linksOf({ nodes, faultSettings }: ClusterView, delayLimitMs = Number.POSITIVE_INFINITY): Links {
  const { rules = [], groups = [] } = faultSettings ?? {};
  const runs = (node: NodeId): boolean => {
    const state = nodes.get(node)?.processState;
    return state === 'up' || state === 'starting';
  };
  const isOpen: Links['isOpen'] = (from, to, type) => {
    if (arePartitioned(groups, from, to)) return false;
    if (from === to) return true;
    let arrivingRatio = 1;
    let delayMs = 0;
    for (const rule of rules) {
      if ((rule.from ?? from) !== from || (rule.to ?? to) !== to || rule.types?.includes(type) === false) continue;
      arrivingRatio *= rule.isHeld ? 0 : 1 - meanLossRatio(rule);
      delayMs += (rule.delayMinMs + rule.delayMaxMs) / 2;
    }
    return 1 - arrivingRatio < heavyLossRatio && delayMs < delayLimitMs;
  };
  const passes: Links['passes'] = (from, to, type) => runs(from) && runs(to) && isOpen(from, to, type);
  return {
    runs,
    isOpen,
    passes,
    answers: (asker, asked, [question, answer]) => passes(asker, asked, question) && passes(asked, asker, answer),
  };
}

/** A vote or an accept in one ballot, for `count` decrees or slots from `first` on. */
export type SentVote = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly ballot: Ballot;
  readonly first: number;
  readonly count: number;
};

type Moment = { readonly cluster: ClusterView; readonly elapsedMs: number };

/** The messages of these types that will arrive, whatever has become of their senders and links since they left. */
export function arrivingFlights(types: readonly Message['type'][], { cluster, elapsedMs }: Moment): readonly Flight[] {
  const { activity } = cluster;
  return [...(activity?.flights() ?? []), ...(activity?.outlastingFlights() ?? [])].filter(
    (flight) => types.includes(flight.message.type) && willArrive(flight, cluster, elapsedMs),
  );
}

export function onTheirWay(types: readonly Message['type'][], run: Moment): readonly SentVote[] {
  return arrivingFlights(types, run).flatMap(({ key, to, message }) => {
    const range = decreeRangeOf(message);
    const ballot = 'proposal' in message ? message.proposal.ballot : ballotOf(message);
    return range === null || ballot === null ? [] : { ...range, ballot, from: key.from, to };
  });
}

/** An accept on its way to a running voter counts as the vote that it will cause, which goes to the `counters`. */
export function votesOnTheirWay(
  {
    type,
    voters,
    counters,
  }: {
    readonly type: 'accepted' | 'slot-accepted' | 'broadcast-accepted';
    readonly voters: readonly NodeId[];
    counters(leader: NodeId): readonly NodeId[];
  },
  run: Moment,
  links: Links,
): readonly SentVote[] {
  const caused = onTheirWay(['accept', 'slot-accept'], run).flatMap((accept) => {
    const { from: leader, to: voter, ballot } = accept;
    const promised = run.cluster.nodes.get(voter)?.promisedBallot ?? ballot;
    if (!voters.includes(voter) || !links.runs(voter) || compareBallots(ballot, promised) < 0) return [];
    return counters(leader).flatMap((to) => (links.passes(voter, to, type) ? { ...accept, from: voter, to } : []));
  });
  return [...onTheirWay([type], run), ...caused];
}

/**
 * The network decides on loss and delay when a message is sent, but a simulation reports both only on arrival. So this
 * repeats the draw. The trace does not say whether a burst is under way: one is assumed where bursts lose heavily.
 */
function willArrive(flight: Flight, cluster: ClusterView, atMs: number): boolean {
  const { key, to, message, fate, sentUnder, durationMs } = flight;
  const { faultSettings, pace, pauseLateMs } = cluster;
  const copy = { key, to, type: message.type };
  if (fate.flyingCopies === 0 || (faultSettings !== null && isHeldByRule(faultSettings, copy))) return false;
  const heavy = sentUnder?.rules.flatMap((rule, index) => (meanLossRatio(rule) >= heavyLossRatio ? index : []));
  const delaysMs = sentUnder === null ? [0] : drawDeliveryDelays(sentUnder, paces[pace], copy, new Set(heavy));
  const ageMs = flightStateAgeMs(flight, cluster, atMs) - pauseLateMs;
  return delaysMs.some((delayMs) => ageMs < Math.max(delayMs, durationMs) + flightOverdueMs);
}

export function meanLossRatio({ lossRatio, burst }: FaultRule): number {
  if (burst === null || burst.enterRatio === 0) return lossRatio;
  const burstShare = burst.enterRatio / (burst.enterRatio + burst.leaveRatio);
  return burstShare * burst.lossRatio + (1 - burstShare) * lossRatio;
}
