/** The faults under which a user's protocol runs. */
import { maxOf } from '../../../collections/long-lists.js';
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import { type FaultRule, noFault } from '../../../faults/settings.js';
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import type { NodeAction, Preset, TimedEvent } from '../../../schema/preset.js';
import { drawFaultRules, pick } from '../../../sim/schedules/faults.js';
import { defaultProfile } from '../../../sim/schedules/profile.js';
import type { Assumptions } from '../../../paxos/settings/assumptions.js';
import { assumptionsOf } from '../core/assumptions.js';
import type { UserProtocol } from '../core/user-protocol.js';

export type ProtocolFaults = {
  /** Network faults that apply from the start until the last change to the faults. */
  readonly rules: readonly FaultRule[];
  readonly events: readonly TimedEvent[];
  /** Faults that never end. */
  readonly lasting?: Pick<Preset, 'rules' | 'groups' | 'storage'>;
};

export const noFaults: ProtocolFaults = { rules: [], events: [] };

/** Random faults end at this time. */
const faultsEndMs = 2_000;

/** Returns the time of the last change to the faults. The `rules` end then. */
export const lastFaultMsOf = ({ rules, events }: ProtocolFaults): number =>
  maxOf(
    events.map(({ atMs }) => atMs),
    rules.length === 0 ? 0 : faultsEndMs,
  );

/**
 * Draws random faults: messages are lost, duplicated, delayed and reordered, and nodes are killed, paused and cut off.
 * Each fault ends by itself before `faultsEndMs`, but for a crash that no restart may follow. Together with the `given`
 * events, they keep to the protocol's assumptions: what these rule out becomes a pause.
 */
export function drawProtocolFaults(
  protocol: UserProtocol,
  seed: number,
  given: readonly TimedEvent[] = [],
): ProtocolFaults {
  const random = seededRandom(hashNumbers(seed, 0xfa17));
  const assumptions = assumptionsOf(protocol);
  const ids = Array.from({ length: protocol.nodes }, (_, id) => nodeId(id));
  const crashed = new Set(given.flatMap(({ action }) => crashedBy(action)).filter((node) => ids.includes(node)));
  const mayCrash = (node: NodeId): boolean =>
    (crashed.has(node) || crashed.size < crashedMaxOf(assumptions, protocol.nodes)) && crashed.add(node).has(node);
  const faults = Array.from({ length: random.between(0, 6) }, () =>
    drawFaultWithEnd(random, ids, assumptions, mayCrash),
  );
  const rules = drawFaultRules(random, defaultProfile).map((rule) => ({
    ...rule,
    ...(assumptions.noLoss ? { lossRatio: 0, burst: null } : {}),
    ...(assumptions.noDuplicates ? { duplicateRatio: 0 } : {}),
    ...(assumptions.orderedLinks ? { reorderRatio: 0 } : {}),
  }));
  return { rules, events: faults.flat().toSorted((a, b) => a.atMs - b.atMs) };
}

/** How many nodes a search may take down. If they stay down, one must be left to judge. */
export const crashedMaxOf = ({ nodesDownMax, noRestarts }: Assumptions, nodeCount: number): number =>
  Math.min(nodesDownMax ?? nodeCount, noRestarts ? nodeCount - 1 : nodeCount);

const crashedBy = (action: TimedEvent['action']): readonly NodeId[] =>
  action.type === 'kill' || action.type === 'stop' || action.type === 'restart' ? [action.node] : [];

type FaultWithEnd = readonly [begin: NodeAction, end: NodeAction];

function drawFaultWithEnd(
  random: Random,
  nodes: readonly NodeId[],
  { noLoss, noRestarts }: Assumptions,
  mayCrash: (node: NodeId) => boolean,
): readonly TimedEvent[] {
  const node = pick(random, nodes);
  const other = pick(random, nodes);
  const crash: FaultWithEnd = [
    { type: 'kill', node },
    { type: 'restart', node, wipe: false },
  ];
  const pause: FaultWithEnd = [
    { type: 'pause', node },
    { type: 'resume', node },
  ];
  const cut: FaultWithEnd = [
    { type: 'cut', from: node, to: other, isCut: true },
    { type: 'cut', from: node, to: other, isCut: false },
  ];
  const partition: FaultWithEnd = [
    { type: 'partition', groups: [[node], nodes.filter((each) => each !== node)] },
    { type: 'partition', groups: [] },
  ];
  const drawn = pick(random, [crash, pause, cut, partition]);
  const fault = (drawn === crash ? mayCrash(node) : !noLoss) ? drawn : pause;
  const atMs = random.between(0, faultsEndMs / 2);
  const [begin, end] = [
    { atMs, action: fault[0] },
    { atMs: atMs + random.between(1, faultsEndMs / 2), action: fault[1] },
  ];
  return fault === crash && noRestarts ? [begin] : [begin, end];
}

export function* withOneFaultLess(faults: ProtocolFaults): Generator<ProtocolFaults> {
  const { rules, events } = faults;
  if (rules.length > 0) yield { ...faults, rules: [] };
  for (const [index, rule] of rules.entries()) {
    for (const part of ['lossRatio', 'duplicateRatio', 'delayMaxMs', 'reorderRatio', 'burst'] as const)
      if (rule[part] !== noFault[part])
        yield { ...faults, rules: rules.with(index, { ...rule, [part]: noFault[part] }) };
  }
  for (const index of events.keys()) yield { ...faults, events: events.toSpliced(index, 1) };
}
