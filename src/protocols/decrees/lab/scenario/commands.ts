/** The commands that only scenarios of single-decree Paxos have. */
import type { Ballot, Decree, NodeId } from '../../../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../../../schema/trace.js';
import { expireTimer } from '../../../../sim/world/nodes.js';
import {
  describeNewRecords,
  type CommandResult,
  impossibleNow,
  type ScenarioCluster,
  type ScenarioState,
  runWithNode,
} from '../../../../sim/scenario/scenario-world.js';

/** Lets a proposer abandon its current ballot and begin the next one. */
export function ballotCommand(scenario: ScenarioState, cluster: ScenarioCluster, name: string): CommandResult {
  const { world, trace } = cluster;
  return runWithNode(cluster, name, (node) => {
    const seat = world.nodes.byProcessKey.get(node);
    if (seat?.state !== 'up') return impossibleNow(`${name} is ${seat?.state === 'down' ? 'gone' : 'paused'}`);
    const { currentDecree } = world.nodes;
    const boot = trace.findLastIndex((record) => isStepOf(record, node) && record.input.type === 'boot');
    const ballot = trace
      .slice(boot)
      .flatMap((record) => ballotsStartedBy(record, node, currentDecree))
      .at(-1);
    if (ballot === undefined)
      return impossibleNow(`${name} has not started a ballot yet; use "propose ${name} value=VALUE" first`);
    const timer = { type: 'back-off', decree: currentDecree, ballot } as const;
    expireTimer(world.nodes, node, seat.incarnation, timer);
    const isBegun = scenario.newRecords.some((record) => ballotsStartedBy(record, node, currentDecree).length > 0);
    return isBegun
      ? describeNewRecords(scenario, cluster)
      : impossibleNow(`${name} already knows the decision, so it starts no new ballot`);
  });
}

const isStepOf = (record: TraceRecord, node: NodeId): record is StepRecord =>
  record.kind === 'step' && record.node === node;

function ballotsStartedBy(record: TraceRecord, node: NodeId, decree: Decree): readonly Ballot[] {
  if (!isStepOf(record, node)) return [];
  return record.effects.flatMap((effect) => {
    if (effect.type === 'propose') return effect.decree === decree ? [effect.proposal.ballot] : [];
    if (effect.type !== 'send' || effect.message.type !== 'prepare') return [];
    return effect.message.decree === decree ? [effect.message.ballot] : [];
  });
}
