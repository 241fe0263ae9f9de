/** Kills and restarts nodes of a session, and measures on the user's clock how long the cluster takes to recover. */
import type { NodeId } from '../src/paxos/ballot.js';
import { isElectionMessage, type Message } from '../src/paxos/message.js';
import type { Session, SessionRequest } from '../src/schema/session.js';
import type { StepRecord } from '../src/schema/trace.js';
import { createClusterView } from '../src/views/cluster/cluster-view.js';
import { canLearnDecision } from '../src/views/cluster/cluster-fold.js';

/** A session, and the clock of its user. */
export type WatchedSession = {
  readonly session: Session;
  nowMs(): number;
  /** Lets time pass until `isDone` holds. */
  until(isDone: () => boolean): Promise<void>;
};

/** Milliseconds after the kill or the restart. */
export type Recovery = { readonly leader?: number; readonly answer?: number; readonly restart: number };

/** Waits for the preset's own work, and then kills and restarts its leader, or the seed's choice of node in single decrees. */
export async function measureRecovery({ session, nowMs, until }: WatchedSession): Promise<Recovery> {
  const cluster = createClusterView();
  const steps: StepRecord[] = [];
  let learnedAtMs: number | null = null;
  session.subscribe((records) => {
    for (const record of records) {
      cluster.fold(record);
      if (record.kind !== 'step') continue;
      steps.push(record);
      if (record.effects.some(({ type }) => type === 'decide' || type === 'respond')) learnedAtMs = nowMs();
    }
  });
  const request = async (wanted: SessionRequest): Promise<number> => {
    const atMs = nowMs();
    steps.length = 0;
    const answer = await session.request(wanted);
    if (!answer.ok) throw new Error(answer.reason);
    return atMs;
  };
  const knowsDecision = (id: NodeId): boolean => {
    const node = cluster.nodes.get(id);
    return (
      cluster.protocol !== 'decrees' || node === undefined || !canLearnDecision(node) || node.decidedProposal !== null
    );
  };
  const restart = async (node: NodeId): Promise<number> => {
    await until(() => cluster.nodes.get(node)?.processState === 'killed');
    const atMs = await request({ type: 'start', node });
    // A node takes part once it has heard from another node, has spoken itself, and knows what was decided. While a
    // decree is open, hearing who won the ring election is not enough.
    const has = (is: (step: StepRecord) => boolean): boolean => steps.some((step) => step.node === node && is(step));
    const isNews = ({ type }: Message): boolean => cluster.chosenProposal !== null || !isElectionMessage(type);
    await until(
      () =>
        knowsDecision(node) &&
        has(({ input }) => input.type === 'message' && input.from !== node && isNews(input.message)) &&
        has(({ effects }) => effects.some(({ type }) => type === 'send')),
    );
    return nowMs() - atMs;
  };

  await until(() => learnedAtMs !== null && nowMs() - learnedAtMs > 2_500);
  const { leader, preset, protocol } = cluster;
  const node = protocol === 'decrees' ? [...cluster.nodes.keys()][(preset?.seed ?? 0) % cluster.nodes.size] : leader;
  if (preset === null || node === undefined || node === null) throw new Error('the cluster has no node to kill');
  const killedAtMs = await request({ type: 'kill', node });
  if (protocol === 'decrees') {
    // A new decree gives the node something to take part in. Its retries grow longer while the node is down.
    await request({ type: 'next-decree' });
    await until(() => nowMs() - killedAtMs > 1_000 * (1 + (preset.seed % 7)));
    return { restart: await restart(node) };
  }

  const { clients, learners } = preset.configuration;
  const answeredNodes = protocol === 'log' ? clients : learners;
  const isAnswer = ({ node: at, effects }: StepRecord): boolean =>
    answeredNodes.includes(at) && effects.some(({ type }) => type === 'respond' || type === 'decide');
  await request({ type: 'propose', value: protocol === 'log' ? 'put B 1' : '99', proposer: null, client: null });
  await until(() => cluster.leader !== null && cluster.leader !== node);
  const leaderMs = nowMs() - killedAtMs;
  await until(() => steps.some(isAnswer));
  return { leader: leaderMs, answer: nowMs() - killedAtMs, restart: await restart(node) };
}
