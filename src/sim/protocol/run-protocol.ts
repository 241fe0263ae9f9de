/** Runs a user's protocol in virtual time under given or random faults, and finds the fewest faults that break it. */
import { createJudge } from '../../checker/judge.js';
import { decidedNodesState } from '../../checker/hosted/answered.js';
import type { ExpectationState, Verdict } from '../../checker/verdict/verdict.js';
import { hashNumbers, type Random, seededRandom } from '../../faults/random.js';
import { noFault, type FaultRule } from '../../faults/settings.js';
import { type NodeId, nodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/configuration.js';
import type { NodeAction, Preset, TimedEvent } from '../../schema/preset.js';
import { createEndRecord, type TraceRecord } from '../../schema/trace.js';
import { drawFaultRules, pick } from '../schedules/faults.js';
import { isUp } from '../world/nodes.js';
import { defaultProfile } from '../schedules/profile.js';
import { createWorld, loopbackPace, type World } from '../world/world.js';
import { brokenRule, createProtocolMachine, type UserNode, type UserProtocol } from './protocol-machine.js';
import type { HostedSettings } from '../../schema/hosted-settings.js';

/**
 * The faults of one run. `rules` are network faults that apply from the start, and `events` are faults at given times.
 * All faults end before the run does.
 */
export type ProtocolFaults = { readonly rules: readonly FaultRule[]; readonly events: readonly TimedEvent[] };

export type ProtocolRun = {
  readonly verdict: Verdict;
  readonly outcome: ExpectationState;
  readonly configuration: ClusterLayout;
  readonly records: readonly TraceRecord[];
};

export const noFaults: ProtocolFaults = { rules: [], events: [] };

/** Random faults end at this time. */
const faultsEndMs = 2_000;
/** If there is no decision, the run ends this long after the last fault. */
const quietMs = 10_000;
/** Maximum number of events in a run, since some protocols never stop sending. */
const eventsMax = 100_000;

/**
 * Returns the preset (the description of the cluster and its faults) to store in the recording. It contains none of the
 * user's code.
 */
function presetOf(protocol: UserProtocol, name: string, seed: number, { rules, events }: ProtocolFaults): Preset {
  const nodes = Array.from({ length: protocol.nodes }, (_, id) => nodeId(id));
  const guests: HostedSettings = { workload: 'protocol', nodes, services: [] };
  return {
    ...{
      name,
      title: 'a protocol of your own',
      teaches: 'This run shows how your protocol behaves under the chosen faults.',
      seed,
      rules,
      events,
    },
    configuration: {
      ...{ proposers: [], acceptors: [], learners: [], clients: [], guests },
      names: nodes.map((node) => `n${node}`),
    },
    ...{ clients: [], ports: [], storage: 'disk', pace: 'normal', groups: [], crashes: [] },
    expect: { outcome: 'answered', withinMs: quietMs },
  };
}

/** Runs until the first violation, or until all nodes have decided and all faults are over. */
export function runProtocol(protocol: UserProtocol, name: string, seed: number, faults: ProtocolFaults): ProtocolRun {
  const records: TraceRecord[] = [];
  const judge = createJudge(false);
  const live = new Map<NodeId, UserNode>();
  const decided = new Set<NodeId>();
  let world: World | null = null;
  const onRecord = (record: TraceRecord): void => {
    const judged = record.kind === 'step' ? withBrokenInvariants(protocol, record, runningNodes(live, world)) : record;
    if (judged.kind === 'step' && judged.effects.some(({ type }) => type === 'decide')) decided.add(judged.node);
    records.push(judged);
    judge.fold(judged);
  };
  const preset = presetOf(protocol, name, seed, faults);
  world = createWorld({
    preset,
    seed,
    onRecord,
    pace: loopbackPace,
    // A node may send a message to itself. We pass that message through the network too, so that it is delayed like any
    // other. Otherwise an endless chain of such messages would freeze virtual time.
    isSentToSelf: () => true,
    createMachine: ({ self }) => createProtocolMachine(protocol, self, (node) => live.set(self, node)),
  });
  const lastFaultMs = Math.max(0, ...faults.events.map(({ atMs }) => atMs));
  const healMs = faults.rules.length === 0 ? lastFaultMs : Math.max(lastFaultMs, faultsEndMs);
  if (faults.rules.length > 0) world.schedule(healMs, () => world?.setFaults([], []));
  const now = (): number => world?.nowMs() ?? 0;
  const isOver = (): boolean => judge.verdictVersion() !== 0 || (now() >= healMs && decided.size === protocol.nodes);
  world.runUntil(isOver, { atMs: healMs + quietMs, events: eventsMax });
  const supervisorRecords = records.filter(({ node }) => node === null).length;
  onRecord(createEndRecord('the simulation is over', supervisorRecords, now()));
  const outcome = decidedNodesState(decided.size, protocol.nodes);
  return { verdict: judge.verdict(), outcome, configuration: preset.configuration, records };
}

const runningNodes = (live: ReadonlyMap<NodeId, UserNode>, world: World | null): readonly UserNode[] =>
  [...live].flatMap(([id, node]) => (world === null || isUp(world.nodes, id) ? [node] : []));

function withBrokenInvariants(
  { invariants = {} }: UserProtocol,
  record: TraceRecord & { kind: 'step' },
  nodes: readonly UserNode[],
): TraceRecord & { kind: 'step' } {
  const broken = Object.entries(invariants).filter(([, holds]) => holds(nodes) === false);
  if (broken.length === 0) return record;
  return { ...record, effects: [...record.effects, ...broken.map(([sentence]) => brokenRule(sentence))] };
}

// Random faults: messages are lost, duplicated, delayed and reordered, and nodes are killed, paused and cut off. Each
// fault ends by itself before `faultsEndMs`.

export function drawProtocolFaults({ nodes }: UserProtocol, seed: number): ProtocolFaults {
  const random = seededRandom(hashNumbers(seed, 0xfa17));
  const ids = Array.from({ length: nodes }, (_, id) => nodeId(id));
  const events = Array.from({ length: random.between(0, 6) }, () => drawFaultWithEnd(random, ids)).flat();
  return { rules: drawFaultRules(random, defaultProfile), events: events.toSorted((a, b) => a.atMs - b.atMs) };
}

function drawFaultWithEnd(random: Random, nodes: readonly NodeId[]): readonly TimedEvent[] {
  const node = pick(random, nodes);
  const other = pick(random, nodes);
  const choices: readonly (readonly [begin: NodeAction, end: NodeAction])[] = [
    [
      { type: 'kill', node },
      { type: 'restart', node, wipe: false },
    ],
    [
      { type: 'pause', node },
      { type: 'resume', node },
    ],
    [
      { type: 'cut', from: node, to: other, isCut: true },
      { type: 'cut', from: node, to: other, isCut: false },
    ],
    [
      { type: 'partition', groups: [[node], nodes.filter((each) => each !== node)] },
      { type: 'partition', groups: [] },
    ],
  ];
  const [begin, end] = pick(random, choices);
  const atMs = random.between(0, faultsEndMs / 2);
  return [
    { atMs, action: begin },
    { atMs: atMs + random.between(1, faultsEndMs / 2), action: end },
  ];
}

/**
 * Removes one fault after the other, as long as the protocol still violates the same property. Returns the run with the
 * fewest faults.
 */
export function shrinkFaults(
  protocol: UserProtocol,
  name: string,
  seed: number,
  given: ProtocolFaults,
): { readonly faults: ProtocolFaults; readonly run: ProtocolRun } {
  let faults = given;
  let run = runProtocol(protocol, name, seed, faults);
  const property = run.verdict.violations[0]?.property;
  for (let isSmaller = true; isSmaller; ) {
    isSmaller = false;
    for (const fewer of withOneFaultLess(faults)) {
      const tried = runProtocol(protocol, name, seed, fewer);
      if (tried.verdict.violations[0]?.property !== property) continue;
      [faults, run, isSmaller] = [fewer, tried, true];
      break;
    }
  }
  return { faults, run };
}

function* withOneFaultLess({ rules, events }: ProtocolFaults): Generator<ProtocolFaults> {
  if (rules.length > 0) yield { rules: [], events };
  for (const [index, rule] of rules.entries()) {
    for (const part of ['lossRatio', 'duplicateRatio', 'delayMaxMs', 'reorderRatio', 'burst'] as const)
      if (rule[part] !== noFault[part]) yield { rules: rules.with(index, { ...rule, [part]: noFault[part] }), events };
  }
  for (const index of events.keys()) yield { rules, events: events.toSpliced(index, 1) };
}
