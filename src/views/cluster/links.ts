/** Which messages get through under the faults in force, with neither a repair nor luck. */
import { arePartitioned } from '../../faults/rules.js';
import type { FaultRule, RuleMessageType } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { ClusterView } from '../trace/node-view.js';

type Exchange = readonly [question: RuleMessageType, answer: RuleMessageType];

export type Links = {
  runs(node: NodeId): boolean;
  /** Both nodes must run. */
  passes(from: NodeId, to: NodeId, type: RuleMessageType): boolean;
  answers(asker: NodeId, asked: NodeId, exchange: Exchange): boolean;
};

/** From this share of lost messages on, getting through counts as luck. */
const heavyLossRatio = 0.5;

/** A link whose mean delay reaches `delayLimitMs` passes nothing. */
export function linksOf({ nodes, faultSettings }: ClusterView, delayLimitMs = Number.POSITIVE_INFINITY): Links {
  const { rules = [], groups = [] } = faultSettings ?? {};
  const runs = (node: NodeId): boolean => {
    const state = nodes.get(node)?.processState;
    return state === 'up' || state === 'starting';
  };
  const passes: Links['passes'] = (from, to, type) => {
    if (!runs(from) || !runs(to) || arePartitioned(groups, from, to)) return false;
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
  return {
    runs,
    passes,
    answers: (asker, asked, [question, answer]) => passes(asker, asked, question) && passes(asked, asker, answer),
  };
}

function meanLossRatio({ lossRatio, burst }: FaultRule): number {
  if (burst === null || burst.enterRatio === 0) return lossRatio;
  const burstShare = burst.enterRatio / (burst.enterRatio + burst.leaveRatio);
  return burstShare * burst.lossRatio + (1 - burstShare) * lossRatio;
}
