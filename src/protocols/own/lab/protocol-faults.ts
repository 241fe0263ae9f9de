/** The faults under which a user's protocol runs. */
import { maxOf } from '../../../collections/long-lists.js';
import { faultsAfter, isNetworkChange } from '../../../faults/grammar/network-change.js';
import type { LinkFault } from '../../../faults/link-fault.js';
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import { type FaultRule, noFault } from '../../../faults/settings.js';
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import type { NodeAction, Preset, TimedEvent } from '../../../schema/preset.js';
import { drawFaultRules, pick } from '../../../sim/schedules/faults.js';
import { defaultProfile } from '../../../sim/schedules/profile.js';
import type { Assumptions } from '../../../paxos/settings/assumptions.js';
import { assumptionsOf } from '../core/assumptions.js';
import { clientsOf, requestListsOf } from '../core/client-requests.js';
import type { ClientWait } from '../core/protocol-client.js';
import { modelOf } from '../core/user-model.js';
import type { UserProtocol } from '../core/user-protocol.js';

export type ProtocolFaults = {
  /** Network faults that apply from the start until the last change to the faults. */
  readonly rules: readonly FaultRule[];
  readonly events: readonly TimedEvent[];
  readonly clientWaits?: readonly ClientWait[];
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

/** Whether these faults ever delay a message. */
export const hasDelays = ({ rules, events, lasting }: ProtocolFaults): boolean =>
  [...rules, ...(lasting?.rules ?? [])].some(({ delayMaxMs }) => delayMaxMs > 0) ||
  events
    .map(({ action }) => action)
    .filter(isNetworkChange)
    .some((change) => faultsAfter(change, { rules: [], groups: [] }).rules.some(({ delayMaxMs }) => delayMaxMs > 0));

/**
 * Draws random faults: messages are lost, duplicated, delayed and reordered, and nodes are killed, paused and cut off.
 * Each fault ends by itself by `faultsEndMs`, but for a crash that no restart may follow. Together with the `given`
 * events, they keep to the protocol's assumptions: what these rule out becomes a pause.
 *
 * An old leader gives a stale answer only if it is asked after a new one has answered. By then, clients that never wait
 * have long finished. So if a model checks the answers, odd seeds also let clients wait, and isolate a node.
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
  if (seed % 2 === 0 || modelOf(protocol) === null) return { rules, events: inOrder(faults.flat()) };
  const atMs = random.between(0, faultsEndMs / 2);
  const isolation = ids.length > 1 ? isolationOf(pick(random, ids), ids, atMs, assumptions) : [];
  // The requests before a wait take little time, so it ends during the isolation.
  const clientWaits = clientsOf(protocol).flatMap((client, list) => {
    const count = requestListsOf(protocol)[list]?.length ?? 0;
    return count === 0
      ? []
      : { client, index: random.between(0, count - 1), waitMs: random.between(atMs, faultsEndMs) };
  });
  // Other faults tend to end the isolation, or the lead of the node before it.
  if (seed % 4 === 1) return { rules: [], events: isolation, clientWaits };
  return { rules, events: inOrder([...faults.flat(), ...isolation]), clientWaits };
}

const inOrder = (events: readonly TimedEvent[]): readonly TimedEvent[] => events.toSorted((a, b) => a.atMs - b.atMs);

/** Only the clients still reach the node. If no message may be lost, those of the other nodes are held up instead. */
function isolationOf(
  node: NodeId,
  nodes: readonly NodeId[],
  atMs: number,
  { noLoss }: Assumptions,
): readonly TimedEvent[] {
  const others = nodes.filter((each) => each !== node);
  if (!noLoss)
    return [
      { atMs, action: { type: 'partition', groups: [[node], others] } },
      { atMs: faultsEndMs, action: { type: 'partition', groups: [] } },
    ];
  const delayOf = (from: readonly NodeId[], to: readonly NodeId[], ms: number): LinkFault => ({
    type: 'links',
    effect: { kind: 'delay', minMs: ms, maxMs: ms },
    affectedLinks: { type: 'links', from, to },
    types: null,
  });
  const delaysAt = (fromMs: number): readonly TimedEvent[] => [
    { atMs: fromMs, action: delayOf([node], others, faultsEndMs - fromMs) },
    { atMs: fromMs, action: delayOf(others, [node], faultsEndMs - fromMs) },
  ];
  return [...delaysAt(atMs), ...delaysAt(faultsEndMs)];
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
  const begin = { atMs, action: fault[0] };
  const end = { atMs: atMs + random.between(1, faultsEndMs / 2), action: fault[1] };
  return fault === crash && noRestarts ? [begin] : [begin, end];
}

export const faultCountOf = ({ rules, events, clientWaits = [] }: ProtocolFaults): number =>
  rules.length + events.length + clientWaits.length;

export function* withOneFaultLess(faults: ProtocolFaults): Generator<ProtocolFaults> {
  const { rules, events, clientWaits = [] } = faults;
  if (rules.length > 0) yield { ...faults, rules: [] };
  for (const [index, rule] of rules.entries()) {
    for (const part of ['lossRatio', 'duplicateRatio', 'delayMaxMs', 'reorderRatio', 'burst'] as const)
      if (rule[part] !== noFault[part])
        yield { ...faults, rules: rules.with(index, { ...rule, [part]: noFault[part] }) };
  }
  for (const index of events.keys()) yield { ...faults, events: events.toSpliced(index, 1) };
  for (const index of clientWaits.keys()) yield { ...faults, clientWaits: clientWaits.toSpliced(index, 1) };
}
