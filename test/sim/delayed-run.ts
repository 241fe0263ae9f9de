/** Runs a preset in virtual time, with one message type or one link delayed by seconds, and with the checker on. */
import { createJudge } from '../../src/checker/judge.js';
import { type FaultRule, noFault, type RuleMessageType } from '../../src/faults/settings.js';
import { decreeNumber, type NodeId } from '../../src/paxos/ballot.js';
import { allNodes } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import { firstDecree, type Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace, type World } from '../../src/sim/world/world.js';
import { LeftWork } from './left-work.js';

export type Delayed = Partial<Pick<FaultRule, 'from' | 'to' | 'types'>>;

const decreeTypes: readonly RuleMessageType[] = [
  ...(['token', 'token-ack', 'role', 'role-ack', 'start', 'start-ack', 'start-query', 'request'] as const),
  ...(['prepare', 'promise', 'accept', 'accepted', 'rejected', 'decision', 'decision-ack', 'query'] as const),
];
const broadcastTypes: readonly RuleMessageType[] = [
  ...(['submit', 'submit-ack', 'acceptor-probe', 'acceptor-status', 'slot-prepare', 'slot-promise'] as const),
  ...(['slot-accept', 'broadcast-accepted', 'slot-rejected', 'heartbeat', 'catch-up', 'decisions'] as const),
];

export const eachType = ({ configuration }: Preset): readonly Delayed[] =>
  (configuration.multicast === undefined ? decreeTypes : broadcastTypes).map((type) => ({ types: [type] }));

/** Each link in one direction, and all links from or to one node. */
export function eachLink({ configuration }: Preset): readonly Delayed[] {
  const ends = [null, ...allNodes(configuration)];
  return ends.flatMap((from) => ends.filter((to) => to !== from).map((to) => ({ from, to })));
}

export class DelayedRun {
  readonly world: World;
  readonly judge = createJudge(false);
  leader: NodeId | null = null;
  /** When the latest campaign began, or a node changed its mind about the leader. */
  #unrestMs = 0;
  #decree: number = firstDecree;
  readonly #leftWork: LeftWork;

  constructor(
    private readonly preset: Preset,
    seed: number,
    machines = createMachine,
  ) {
    this.#leftWork = new LeftWork(preset.configuration);
    const onRecord = (record: TraceRecord): void => this.#fold(record);
    this.world = createWorld({
      preset: { ...preset, pace: 'full' },
      seed,
      createMachine: machines,
      pace: loopbackPace,
      onRecord,
    });
  }

  delay(delayed: Delayed, ms: number): void {
    this.world.setRules([...this.preset.rules, { ...noFault, ...delayed, delayMinMs: ms, delayMaxMs: ms }]);
  }

  addWork(): void {
    const { log, clients } = this.preset.configuration;
    if (log === undefined) this.world.openDecree(decreeNumber(++this.#decree));
    else for (const client of clients) this.world.propose(client, 'put a 1', null);
  }

  /** Returns the time until every client has its answers and every learner its decisions, or Infinity. */
  finishWork(withinMs: number): number {
    return this.#timeUntil(() => this.#leftWork.example() === null, withinMs);
  }

  /** Returns the time until the leadership has not changed for `calmMs`, or Infinity. */
  settle(calmMs: number, withinMs: number): number {
    return this.#timeUntil(() => this.world.nowMs() - this.#unrestMs >= calmMs, withinMs);
  }

  pass(ms: number): void {
    const atMs = this.world.nowMs() + ms;
    this.world.schedule(atMs, () => {});
    this.world.runUntil(() => this.world.nowMs() >= atMs, { atMs: atMs + 1, events: Number.MAX_SAFE_INTEGER });
  }

  #timeUntil(isDone: () => boolean, withinMs: number): number {
    for (let ms = 100; ms <= withinMs; ms += 100) {
      this.pass(100);
      if (isDone()) return ms;
    }
    return Infinity;
  }

  #fold(record: TraceRecord): void {
    this.judge.fold(record);
    this.#leftWork.fold(record);
    if (record.kind !== 'step') return;
    for (const { type } of record.effects) {
      if (type === 'adopted') this.leader = record.node;
      if (type === 'scout' || type === 'leader-changed') this.#unrestMs = record.atMs;
    }
  }
}
