/** What an action does to the faults of the network, and which actions lead from one set of faults to another. */
import type { PlannedAction, RuleAction, TimedAction } from '../../schema/preset.js';
import type { SessionRequest } from '../../schema/session.js';
import type { AffectedLinks, FaultEffect, LinkFault } from '../link-fault.js';
import { withLinkCut, withLossRatio } from '../rules.js';
import type { FaultRule } from '../settings.js';
import {
  faultsFromRules,
  isEqual,
  isLinkCut,
  type NetworkFaults,
  singleEffectRules,
  withFault,
  withoutFault,
} from './fault.js';

export type NetworkRequest = Extract<SessionRequest, { type: 'loss' | 'partition' | 'cut' | 'faults' }>;
type NetworkChange = NetworkRequest | RuleAction;

const changeTypes: readonly string[] = ['loss', 'partition', 'cut', 'faults', 'links', 'mend', 'end-faults'];

export const isNetworkChange = <Action extends TimedAction | SessionRequest>(
  action: Action,
): action is Extract<Action, NetworkChange> => changeTypes.includes(action.type);

/** Returns what the action does to the network, as far as that is known before the run. */
export function networkChangeOf(action: TimedAction | SessionRequest): NetworkChange | null {
  if (action.type === 'heal-all') return { type: 'end-faults', which: 'all' };
  return isNetworkChange(action) ? action : null;
}

export function faultsAfter(change: NetworkChange, { rules, groups }: NetworkFaults): NetworkFaults {
  switch (change.type) {
    case 'loss':
      return { rules: withLossRatio(rules, change.node, change.lossRatio), groups };
    case 'cut':
      return { rules: withLinkCut(rules, change), groups };
    case 'partition':
      return { rules, groups: change.groups };
    case 'faults':
      return { rules: change.rules, groups: change.groups };
    case 'links':
      return { rules: withFault(rules, change), groups };
    case 'mend':
      return { rules: withoutFault(rules, cutOf(change.affectedLinks)), groups };
    case 'end-faults':
      if (change.which === 'all') return { rules: [], groups: [] };
      if (change.which === 'holds') return { rules: holdsIn(rules).reduce(withoutFault, rules), groups };
      return { rules: rules.filter(({ lossRatio, types }) => lossRatio < 1 || types !== null), groups };
  }
}

export const cutOf = (affectedLinks: AffectedLinks): LinkFault => ({
  type: 'links',
  effect: { kind: 'loss', ratio: 1 },
  affectedLinks,
  types: null,
});

const isHold = ({ effect }: LinkFault): boolean => effect.kind === 'hold';
const holdsIn = (rules: readonly FaultRule[]): readonly LinkFault[] => faultsFromRules(rules).filter(isHold);

/** Returns the effects that `rules` have, and `others` lack. */
export function faultsOnlyIn(rules: readonly FaultRule[], others: readonly FaultRule[]): readonly LinkFault[] {
  const known = new Set(singleEffectRules(others).map((rule) => JSON.stringify(rule)));
  return faultsFromRules(singleEffectRules(rules).filter((rule) => !known.has(JSON.stringify(rule))));
}

/** Returns actions that turn the faults `before` into the faults `after`. */
export function changesBetween(before: NetworkFaults, after: NetworkFaults): readonly PlannedAction[] {
  const isHealed = after.rules.length + after.groups.length === 0;
  if (isHealed && before.rules.length + before.groups.length > 0) return [{ type: 'end-faults', which: 'all' }];
  // A new fault replaces an old one of its kind, which then needs no end.
  const overwritten = faultsOnlyIn(after.rules, before.rules).reduce(withFault, before.rules);
  const ended = faultsOnlyIn(overwritten, after.rules);
  const ends = [...new Map(ended.map(endOf).map((end) => [JSON.stringify(end), end])).values()];
  const left = ends.reduce((faults, end) => faultsAfter(end, faults), before);
  const partition = isEqual(before.groups, after.groups) ? [] : [{ type: 'partition', groups: after.groups } as const];
  return [...ends, ...faultsOnlyIn(after.rules, left.rules), ...partition];
}

export function endOf(fault: LinkFault): RuleAction {
  const { effect, affectedLinks } = fault;
  if (effect.kind === 'hold') return { type: 'end-faults', which: 'holds' };
  return isLinkCut(fault) ? { type: 'mend', affectedLinks } : { ...fault, effect: zeroOf(effect) };
}

function zeroOf(effect: Exclude<FaultEffect, { kind: 'hold' }>): FaultEffect {
  if (effect.kind === 'delay') return { kind: 'delay', minMs: 0, maxMs: 0 };
  return effect.kind === 'burst' ? { ...effect, burst: { ...effect.burst, enterRatio: 0 } } : { ...effect, ratio: 0 };
}
