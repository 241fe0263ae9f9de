/** Counts how often each coverage goal (see coverage.ts) happened in a trace. */
import { type NodeId, nodeIdLimit } from '../../paxos/ballot.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { FaultRule, FaultSettings } from '../../faults/settings.js';
import { allLabs, labOf } from '../../protocols/labs.js';
import type { DeliveryFaultRecord, ProcessEvent, StepRecord, TraceRecord } from '../../schema/trace.js';
import { describeCombination } from '../walk/message-combinations.js';
import { getOrAdd } from '../../collections/update.js';
import { commonCoverageGoals, type CommonGoal, commonGoalDescriptions, type Coverage } from './coverage.js';

/** Minimum number of successive losses on a link that count as a burst. */
const burstLossesMin = 4;

/** Returns the text for a goal or a combination in the printed report: its description, or else its name. */
export function describeCoverageGoal(name: string): string {
  const described = [commonGoalDescriptions, ...allLabs.map(({ coverage }) => coverage?.descriptions ?? {})];
  const [, text] = described.flatMap((texts) => Object.entries(texts)).find(([goal]) => goal === name) ?? [];
  const tables = allLabs.flatMap(({ walk }) => walk?.combinations ?? []);
  return text ?? describeCombination(name, tables) ?? name;
}

type CoverageCounts = { readonly [name: string]: number };

export type CoverageCounter = { fold(record: TraceRecord): void; counts(): CoverageCounts };

export function createCoverageCounter(): CoverageCounter {
  return new TraceCoverageCounter();
}

const linkKeyOf = ({ from }: MessageKey, to: NodeId): number => from * nodeIdLimit + to;

class TraceCoverageCounter implements CoverageCounter {
  readonly #counts = new Map<string, { count: number }>();
  /**
   * Whether to look for bursts of lost messages. True while a fault rule causes bursts. False during a partition, whose
   * losses would look like a burst.
   */
  #isBursty = false;
  /** Losses since the last message that arrived, by sender and receiver. */
  readonly #lossesInARow = new Map<number, number>();
  /**
   * Detects reordered messages. Each message carries its sender's step number. For each receiver and sender
   * incarnation, we store the highest number received. A lower number means that the message was overtaken.
   */
  readonly #latestSteps = new Map<NodeId, Map<number, { step: number }>>();

  /** Counts the protocol's own goals. */
  #observer: ReturnType<Coverage['observe']> | undefined;

  counts(): CoverageCounts {
    return Object.fromEntries([...this.#counts].map(([name, { count }]) => [name, count]));
  }

  fold(record: TraceRecord): void {
    switch (record.kind) {
      case 'fate':
        this.#fate(record);
        break;
      case 'refused':
        if (record.reason === 'not for this disk') this.#markCovered('a datagram refused by a new disk');
        break;
      case 'faults':
        this.#faults(record.settings);
        break;
      case 'process':
        this.#process(record.event);
        break;
      case 'run':
        this.#observer = labOf(record.preset.configuration).coverage?.observe((name) => this.#count(name));
        break;
      case 'step':
        this.#step(record);
        break;
    }
    this.#observer?.fold(record);
  }

  #markCovered(name: CommonGoal): void {
    this.#count(name);
  }

  #count(name: string): void {
    const seen = this.#counts.get(name);
    if (seen === undefined) this.#counts.set(name, { count: 1 });
    else seen.count++;
  }

  #faults({ rules, groups }: FaultSettings): void {
    this.#isBursty = groups.length === 0 && rules.some(({ burst }) => burst !== null);
    if (this.#lossesInARow.size > 0) this.#lossesInARow.clear();
    const cuts = rules.filter(({ from, to, lossRatio }) => from !== null && to !== null && lossRatio === 1);
    const isBothWays = (cut: FaultRule): boolean => cuts.some(({ from, to }) => from === cut.to && to === cut.from);
    if (cuts.some((cut) => !isBothWays(cut))) this.#markCovered('a link cut one way');
    if (groups.length > 0 || cuts.some((cut) => cut.from !== cut.to && isBothWays(cut)))
      this.#markCovered('a partition');
  }

  #fate({ fate, message, node }: DeliveryFaultRecord): void {
    if (fate === 'lost') {
      this.#markCovered('a message lost');
      if (this.#isBursty) this.#countLoss(linkKeyOf(message, node));
    } else if (fate === 'duplicated') this.#markCovered('a message duplicated');
    else if (fate === 'delayed') this.#markCovered('a message delayed');
  }

  #countLoss(link: number): void {
    const inARow = (this.#lossesInARow.get(link) ?? 0) + 1;
    this.#lossesInARow.set(link, inARow);
    if (inARow === burstLossesMin) this.#markCovered('a burst of losses');
  }

  #process(event: ProcessEvent): void {
    if (event.type === 'paused') this.#markCovered('a pause');
    if (event.type === 'ready' && !event.canVote) this.#markCovered('a disk wiped');
    if (event.type !== 'exited') return;
    if (event.crashPoint === null) this.#markCovered('a kill');
    else {
      const name = commonCoverageGoals.find((each) => each === `a crash ${event.crashPoint}`);
      if (name !== undefined) this.#markCovered(name);
    }
  }

  #step({ node, input, cause, effects }: StepRecord): void {
    if (input.type === 'boot' && input.recovered.length > 0) this.#markCovered('a restart from disk');
    if (input.type === 'message' && cause !== null) {
      if (this.#lossesInARow.size > 0) this.#lossesInARow.delete(linkKeyOf(cause, node));
      this.#checkOrder(node, cause);
    }
    for (const effect of effects) {
      if (effect.type === 'preempted') this.#markCovered('a pre-emption');
      else if (effect.type === 'propose' && effect.adoptedFrom !== null) this.#markCovered('a value adopted');
    }
  }

  #checkOrder(node: NodeId, { from, incarnation, step }: MessageKey): void {
    const sender = incarnation * nodeIdLimit + from;
    const senders = getOrAdd(this.#latestSteps, node, () => new Map());
    const latest = senders.get(sender);
    if (latest === undefined) senders.set(sender, { step });
    else if (step < latest.step) this.#markCovered('a message reordered');
    else latest.step = step;
  }
}
