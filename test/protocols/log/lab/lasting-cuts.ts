/** Cuts random links of a log for good, each in one direction, and finds the clients that wait without a reason. */
import { createJudge } from '../../../../src/checker/judge.js';
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import { type FaultRule, noFault } from '../../../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import { nodeOfMemberId } from '../../../../src/paxos/members.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { presetOf } from './log-cluster.js';

export type CutsOutcome = {
  readonly faults: readonly string[];
  /** Whether a rule demanded an answer. */
  readonly isOwed: boolean;
};

const patienceMs = 30_000;
const [client, other] = [nodeId(10), nodeId(11)];

export function runLastingCuts(seed: number, createMachine: CreateMachine): CutsOutcome {
  const random = seededRandom(hashNumbers(seed, 0xc075));
  const members = (random.between(0, 3) === 0 ? [1, 2, 3, 4, 5] : [1, 2, 3]).map(nodeId);
  const quorums = majorityQuorums(members.length);
  const percent = random.between(10, 45);
  const cuts = [...members, client].flatMap((from) =>
    [...members, client].flatMap((to): FaultRule[] => {
      if (from === to || random.between(1, 100) > percent) return [];
      const isPhase2Only = from !== client && to !== client && random.between(0, 3) === 0;
      const types = isPhase2Only ? [random.between(0, 1) === 0 ? 'slot-accept' : 'slot-accepted'] : null;
      return [{ ...noFault, from, to, types, lossRatio: 1 } as FaultRule];
    }),
  );
  const passes = (from: NodeId, to: NodeId, type?: string): boolean =>
    !cuts.some((cut) => cut.from === from && cut.to === to && (cut.types === null || cut.types[0] === type));
  const talk = (one: NodeId, two: NodeId): boolean => passes(one, two) && passes(two, one);
  const getsVotes = (leader: NodeId): boolean =>
    members.filter((node) => passes(leader, node, 'slot-accept') && passes(node, leader, 'slot-accepted')).length >=
    quorums.phase2;

  const judge = createJudge(false);
  const leaders = new Set<NodeId>();
  const answered = new Set<string>();
  const onRecord = (record: TraceRecord): void => {
    judge.fold(record);
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'respond') answered.add(`${record.node}.${effect.sequence}`);
      if (effect.type !== 'leader-changed') continue;
      if (effect.ballot !== null && nodeOfMemberId(effect.ballot.node) === record.node) leaders.add(record.node);
      else leaders.delete(record.node);
    }
  };
  const preset = presetOf({ lanes: [[], []], log: { members, quorums } });
  const world = createWorld({ preset, seed, onRecord, createMachine, pace: loopbackPace });
  const run = (ms: number, isDone = (): boolean => false): boolean =>
    world.runUntil(isDone, { atMs: world.nowMs() + ms, events: Number.MAX_SAFE_INTEGER });
  const ask = (from: NodeId, sequence: number, operation: string): (() => boolean) => {
    world.propose(from, operation, null);
    return () => answered.has(`${from}.${sequence}`);
  };
  const faults: string[] = [];
  const outcome = (isOwed: boolean): CutsOutcome => ({
    faults: [...faults, ...judge.verdict().violations.map(({ text }) => text)].map((text) => `seed ${seed}: ${text}`),
    isOwed,
  });

  run(random.between(300, 600));
  world.setRules(cuts);
  // The other client reaches every replica. Its first write settles who leads.
  const canDecide = members.some(getsVotes);
  if (!run(canDecide ? 2 * patienceMs : 2000, ask(other, 1, 'put a 1'))) {
    if (canDecide) faults.push('a replica could get its votes, but nothing is decided');
    return outcome(canDecide);
  }
  run(1500);
  const [isWritten, isRead] = [ask(client, 1, 'put b 1'), ask(client, 2, 'get a')];
  // Writes change the right answer while the read waits.
  for (let sequence = 2; sequence < 12; sequence++) {
    if (run(random.between(0, 600), isRead)) break;
    ask(other, sequence, `put a ${sequence}`);
  }
  run(patienceMs, () => isWritten() && isRead());
  const isReached = [...leaders].some(
    (leader) => getsVotes(leader) && members.some((node) => talk(client, node) && talk(node, leader)),
  );
  if (isReached && !isWritten()) faults.push('the client reaches a working leader, but its write is not answered');
  if (isWritten() && !isRead()) faults.push('a write is answered, but a read is not');
  return outcome(isReached || isWritten());
}
