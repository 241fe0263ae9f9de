/** The commands that only scenarios of single-decree Paxos have. */
import type { Ballot, Decree, NodeId } from '../../../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../../../schema/trace.js';
import { maxOf } from '../../../../collections/long-lists.js';
import { requestRejected } from '../../../../schema/session.js';
import { type MoveOf, withRoundOption } from '../../../../sim/scenario/move.js';
import { proposeCommand } from '../../../../sim/scenario/node-commands.js';
import { expireTimer, isDown, submitInput } from '../../../../sim/world/nodes.js';
import {
  describeNewRecords,
  type CommandFailure,
  type CommandResult,
  impossibleNow,
  type ScenarioCluster,
  type ScenarioState,
  runWithNode,
} from '../../../../sim/scenario/scenario-world.js';

/** Rounds have 32 bits. The limit leaves room for the ballots that follow. */
export const roundMax = 1_000_000_000;

/** Lets a client submit a value. With `round=`, its proposer first skips to that round. */
export function proposeInRoundCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  typed: MoveOf<'propose'>,
): CommandResult {
  const move = withRoundOption(typed);
  const { client, to, round } = move;
  if (round === undefined) return proposeCommand(scenario, cluster, move);
  const {
    clients,
    configuration: { proposers },
  } = cluster.preset;
  return runWithNode(cluster, client, (node) => {
    const task = clients.find((each) => each.node === node);
    const usual = task === undefined ? undefined : proposers[task.proposerIndex % proposers.length];
    if (usual === undefined) return requestRejected(`${client} is not a client`);
    return runWithNode(
      cluster,
      to ?? cluster.label(usual),
      (proposer) => skipToRound(cluster, proposer, round) ?? proposeCommand(scenario, cluster, move),
    );
  });
}

/** Lets a proposer abandon its current ballot and begin the next one. */
export function ballotCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  { node: name, round }: MoveOf<'ballot'>,
): CommandResult {
  const { world, preset, trace } = cluster;
  return runWithNode(cluster, name, (node) => {
    const seat = world.nodes.byProcessKey.get(node);
    if (seat?.state !== 'up') return impossibleNow(`${name} is ${seat?.state === 'down' ? 'gone' : 'paused'}`);
    if (!preset.configuration.proposers.includes(node)) return impossibleNow(`${name} is not a proposer`);
    const { currentDecree } = world.nodes;
    const steps = stepsSinceBoot(trace, node);
    const ballot = steps.flatMap((record) => ballotsStartedBy(record, node, currentDecree)).at(-1);
    const decided = impossibleNow(`${name} already knows the decision, so it starts no new ballot`);
    if (ballot === undefined) {
      if (steps.some((step) => showsDecision(step, currentDecree))) return decided;
      const when = seat.incarnation > 1 ? 'since its restart' : 'yet';
      return impossibleNow(`${name} has not started a ballot ${when}; propose a value first`);
    }
    const refusal = round === undefined ? null : skipToRound(cluster, node, round);
    if (refusal !== null) return refusal;
    const timer = { type: 'back-off', decree: currentDecree, ballot } as const;
    expireTimer(world.nodes, node, seat.incarnation, timer);
    const isBegun = scenario.newRecords.some((record) => ballotsStartedBy(record, node, currentDecree).length > 0);
    return isBegun ? describeNewRecords(scenario, cluster) : decided;
  });
}

/** Returns null if the proposer's next ballot will be in the round that `text` names. */
function skipToRound(
  { world: { nodes }, preset, trace, label }: ScenarioCluster,
  node: NodeId,
  text: string,
): CommandFailure | null {
  const round = /^\d+$/.test(text) ? Number(text) : 0;
  if (round < 1 || round > roundMax)
    return requestRejected(`expected a whole number from 1 to ${roundMax} after "round=", found "${text}"`);
  if (!preset.configuration.proposers.includes(node)) return requestRejected(`${label(node)} is not a proposer`);
  if (isDown(nodes, node)) return impossibleNow(`${label(node)} is gone`);
  const decree = nodes.currentDecree;
  const highest = maxOf([0, ...stepsSinceBoot(trace, node).flatMap((step) => roundsPassedIn(step, decree))]);
  if (round <= highest)
    return impossibleNow(
      `${label(node)} is past round ${round}, and never goes back; use round=${highest + 1} or higher`,
    );
  submitInput(nodes, node, { type: 'raise-round', decree, round });
  return null;
}

/** The rounds that a proposer uses, is rejected by, or skips in this step. */
function roundsPassedIn(step: StepRecord, decree: Decree): readonly number[] {
  const { input, node } = step;
  if (input.type === 'boot')
    return input.recovered.flatMap((record) =>
      record.type === 'round' && record.decree === decree ? record.round : [],
    );
  if (input.type === 'raise-round' && input.decree === decree) return [input.round - 1];
  if (input.type === 'message' && input.message.type === 'rejected' && input.message.decree === decree)
    return [input.message.promised.round];
  return ballotsStartedBy(step, node, decree).map(({ round }) => round);
}

function stepsSinceBoot(trace: readonly TraceRecord[], node: NodeId): readonly StepRecord[] {
  const steps = trace.filter((record) => isStepOf(record, node));
  return steps.slice(steps.findLastIndex(({ input }) => input.type === 'boot'));
}

const isStepOf = (record: TraceRecord, node: NodeId): record is StepRecord =>
  record.kind === 'step' && record.node === node;

/** Whether the node decides in this step, or reads the decision from its disk. */
const showsDecision = ({ input, effects }: StepRecord, decree: Decree): boolean =>
  [...(input.type === 'boot' ? input.recovered : []), ...effects].some(
    (each) => (each.type === 'decided' || each.type === 'decide') && each.decree === decree,
  );

function ballotsStartedBy(record: TraceRecord, node: NodeId, decree: Decree): readonly Ballot[] {
  if (!isStepOf(record, node)) return [];
  return record.effects.flatMap((effect) => {
    if (effect.type === 'propose') return effect.decree === decree ? [effect.proposal.ballot] : [];
    if (effect.type !== 'send' || effect.message.type !== 'prepare') return [];
    return effect.message.decree === decree ? [effect.message.ballot] : [];
  });
}
