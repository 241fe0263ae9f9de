/** Notices a protocol that floods the network, before the flood has filled the memory or the disk. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { formatThousands } from '../../../views/words/words.js';

/** The rate tells a flood on a fast computer, where the nodes keep up with it. */
const scheduledMax = 100_000;
const windowSeconds = 5;
/** The backlog tells a flood on a slow computer and in slow motion. It has room for 64 nodes that all talk to all. */
const backlogMax = 20_000;
/** A few nodes would take long to reach `backlogMax`, since each has to take thousands of steps for it. */
const backlogPerNodeMax = 1_000;

const advice = 'Use fewer nodes, or let them send less';

export class FloodGauge {
  /** The messages and timers of each recent second of the trace. */
  readonly #counts = new Map<number, number>();
  /**
   * The nodes' messages on their way to each receiver. Those to one that is down or paused are nobody's fault, and the
   * repeated requests of our clients are not the protocol's.
   */
  readonly #backlogs = new Map<NodeId, number>();
  readonly #absent = new Set<NodeId>();
  readonly #backlogMax: number;

  constructor(private readonly nodeCount: number) {
    this.#backlogMax = Math.min(backlogMax, nodeCount * backlogPerNodeMax);
  }

  /** Returns a sentence if a limit is passed, else null. */
  fold(record: TraceRecord): string | null {
    if (record.kind === 'step') return this.#foldStep(record);
    if (record.kind === 'fate' && (record.fate === 'lost' || record.fate === 'held'))
      this.#change(record.message.from, record.node, -1);
    if (record.kind !== 'process') return null;
    const { subject, event } = record;
    if (event.type === 'exited' || event.type === 'paused') this.#absent.add(subject);
    if (event.type === 'ready' || event.type === 'resumed') this.#absent.delete(subject);
    if (event.type === 'exited') this.#backlogs.delete(subject);
    return null;
  }

  #foldStep({ node, input, effects, atMs }: StepRecord): string | null {
    if (input.type === 'message') this.#change(input.from, node, -1);
    const second = Math.floor(atMs / 1000);
    let count = this.#counts.get(second) ?? 0;
    for (const effect of effects) {
      if (effect.type === 'set-timer') count++;
      if (effect.type !== 'send') continue;
      count += effect.to.length;
      for (const to of effect.to) if (!this.#absent.has(to)) this.#change(node, to, 1);
    }
    this.#counts.set(second, count);
    for (const each of this.#counts.keys()) if (each <= second - windowSeconds) this.#counts.delete(each);
    if (sum(this.#backlogs.values()) > this.#backlogMax)
      return `over ${formatThousands(this.#backlogMax)} messages were on their way at once. ${advice}`;
    if (sum(this.#counts.values()) <= scheduledMax) return null;
    return `there were over ${formatThousands(scheduledMax)} messages and timers within ${windowSeconds} s. ${advice}`;
  }

  #change(from: NodeId, to: NodeId, by: number): void {
    if (from < this.nodeCount) this.#backlogs.set(to, (this.#backlogs.get(to) ?? 0) + by);
  }
}

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, each) => total + each, 0);
