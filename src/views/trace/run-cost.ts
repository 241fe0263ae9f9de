/**
 * Measures the performance of hosted programs (users' own node implementations), since exercises ask for these figures:
 * - the number of messages between nodes
 * - the time until a client gets its answer
 * - the time until a new value is visible on every node
 */
import type { NodeId } from '../../paxos/ballot.js';
import { asHostedSettings, type HostedSettings } from '../../schema/hosted-settings.js';
import type { RunCost, TimeDistribution } from '../../schema/run-cost.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { LatencyHistogram } from './latency-histogram.js';
import { formatQuantity, formatThousands } from '../words/words.js';
import { askedProgram } from './step.js';
import { forkInto } from './fork.js';
import { RequestAccount } from '../requests/account.js';
import type { ClientRequest } from '../requests/request.js';

/**
 * The JSON fields that hold the values of each workload.
 * - `added`: the field of a request that holds the value to add.
 * - `read`: the field of a read's reply that holds all values.
 */
const valueFields: {
  readonly [Name in HostedSettings['workload']]?: { readonly added: string; readonly read: string };
} = {
  broadcast: { added: 'message', read: 'messages' },
  'g-set': { added: 'element', read: 'value' },
};

/**
 * Histogram precision: 128 buckets per power of two keep the error below 1 %. Users need this precision to compare the
 * measured latencies with a target.
 */
const subBucketBits = 7;

class TimeSamples {
  private histogram = new LatencyHistogram(subBucketBits);
  private maxMs = 0;

  record(ms: number): void {
    this.histogram.record(ms * 1_000);
    this.maxMs = Math.max(this.maxMs, ms);
  }

  distribution(): TimeDistribution | null {
    const maxMs = Math.round(this.maxMs * 10) / 10;
    const at = (percent: number): number =>
      Math.min(maxMs, Math.round((this.histogram.percentile(percent) ?? 0) / 100) / 10);
    if (this.histogram.total === 0) return null;
    return { medianMs: at(50), p95Ms: at(95), p99Ms: at(99), maxMs };
  }

  fork(): TimeSamples {
    return forkInto(new TimeSamples(), this);
  }
}

/** A value that was acknowledged to its client, but has not yet been read from every node. */
type SpreadingValue = {
  readonly acknowledgedAtMs: number;
  /** The start time of the latest read that did not return the value. Initially `acknowledgedAtMs`. */
  lackedAtMs: number;
  readonly shownBy: Set<NodeId>;
};

/**
 * Whether the record shows an injected fault: a network fault, a pause or a restart. A kill is not counted by itself,
 * because every run ends by killing all programs.
 */
export const isFault = (record: TraceRecord): boolean =>
  (record.kind === 'faults' && record.settings.rules.length + record.settings.groups.length > 0) ||
  (record.kind === 'process' &&
    (record.event.type === 'paused' || (record.event.type === 'spawned' && record.subjectIncarnation > 1)));

export class RunCostFold {
  /** Whether any fault was injected. A program that passes a run without faults has proved little. */
  hadFaults = false;
  private settings: HostedSettings | null = null;
  /** The nodes and services that receive requests. */
  private servers: ReadonlySet<NodeId> = new Set();
  private messageCount = 0;
  private requestCount = 0;
  /** A workload ends with reads marked `"final":true`. Once these begin, we set this flag and stop measuring. */
  private isOver = false;
  private answerTimes = new TimeSamples();
  private spreadTimes = new TimeSamples();
  private readonly requests = new RequestAccount();
  /** The node that each client has asked last. */
  private readonly askedNodes = new Map<NodeId, NodeId | null>();
  private spreading = new Map<string, SpreadingValue>();

  fold(record: TraceRecord): void {
    this.hadFaults ||= isFault(record);
    if (record.kind === 'run') {
      const { guests = null } = record.preset.configuration;
      this.settings = guests === null ? null : asHostedSettings(guests);
      this.servers = new Set([...(guests?.nodes ?? []), ...(guests?.services ?? [])]);
    }
    if (this.settings === null) return;
    for (const event of this.requests.fold(record))
      if (event.type === 'waited' && event.request !== null && record.kind === 'step')
        this.#answer(event.request, record, this.settings);
    if (record.kind === 'step') this.#step(record);
  }

  /** Returns the cost. Returns null before the first answer, and for runs without hosted programs. */
  cost(): RunCost | null {
    const answers = this.answerTimes.distribution();
    if (answers === null) return null;
    const messagesPerRequest = Math.round((10 * this.messageCount) / Math.max(1, this.requestCount)) / 10;
    return { messagesPerRequest, answers, shownByAll: this.spreadTimes.distribution() };
  }

  /** Number of acknowledged values that have not yet been read from every node. */
  get spreadingCount(): number {
    return this.spreading.size;
  }

  fork(): RunCostFold {
    const fork = forkInto(new RunCostFold(), this);
    for (const [value, each] of this.spreading) fork.spreading.set(value, { ...each, shownBy: new Set(each.shownBy) });
    return fork;
  }

  #step({ node, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type === 'send' && this.servers.has(node) && !this.isOver)
        for (const to of effect.to) if (this.servers.has(to)) this.messageCount++;
      if (effect.type !== 'invoke') continue;
      this.isOver ||= effect.operation.includes('"final":true');
      if (!this.isOver) this.requestCount = this.requests.asked;
      this.askedNodes.set(node, askedProgram({ effects }));
    }
  }

  #answer({ client, text, askedAtMs }: ClientRequest, { atMs, effects }: StepRecord, settings: HostedSettings): void {
    if (!this.isOver) this.answerTimes.record(atMs - askedAtMs);
    const fields = valueFields[settings.workload];
    const askedNode = this.askedNodes.get(client) ?? null;
    if (fields === undefined || askedNode === null) return;
    const { [fields.added]: added } = parseObject(text);
    const result = effects.find((effect) => effect.type === 'respond')?.result ?? '';
    const { type, [fields.read]: values } = parseObject(result);
    if (type === 'error') return;
    if (added !== undefined)
      this.spreading.set(JSON.stringify(added), { acknowledgedAtMs: atMs, lackedAtMs: atMs, shownBy: new Set() });
    else if (values === null || Array.isArray(values))
      this.#read(askedNode, askedAtMs, values ?? [], settings.nodes.length);
  }

  #read(node: NodeId, askedAtMs: number, values: readonly unknown[], nodeCount: number): void {
    if (this.spreading.size === 0) return;
    const shown = new Set(values.map((value) => JSON.stringify(value)));
    for (const [value, each] of this.spreading) {
      if (!shown.has(value)) {
        each.shownBy.delete(node);
        each.lackedAtMs = Math.max(each.lackedAtMs, askedAtMs);
        continue;
      }
      each.shownBy.add(node);
      if (each.shownBy.size < nodeCount) continue;
      // Record how long the value took to reach all nodes. The result is a lower bound, because we measure only up to
      // the last read that missed the value.
      this.spreadTimes.record(each.lackedAtMs - each.acknowledgedAtMs);
      this.spreading.delete(value);
    }
  }
}

function parseObject(text: string): { readonly [name: string]: unknown } {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {}; // The JSON can be invalid only if someone edited the recording by hand.
  }
}

const titleWidth = 35;
const columnWidth = 11;

/** Formats a table of the run's latencies. `missingCount` is the number of writes that never reached all nodes. */
export function runCostLines(
  { messagesPerRequest, answers, shownByAll }: RunCost,
  missingCount: number,
): readonly string[] {
  const row = (title: string, cells: readonly string[]): string =>
    `${title.padEnd(titleWidth)}${cells.map((cell) => cell.padStart(columnWidth)).join('')}`;
  const times = ({ medianMs, p95Ms, p99Ms, maxMs }: TimeDistribution): readonly string[] =>
    [medianMs, p95Ms, p99Ms, maxMs].map((ms) => `${formatThousands(ms < 10 ? ms : Math.round(ms))} ms`);
  return [
    row('', ['median', '95 %', '99 %', 'longest']),
    row('time to answer a request', times(answers)),
    ...(shownByAll === null ? [] : [row('time for a write to reach all nodes', times(shownByAll))]),
    ...(missingCount === 0
      ? []
      : [`  ${formatQuantity(missingCount, 'write')} had not been seen on all nodes when the run ended`]),
    `messages between nodes per request: ${messagesPerRequest}`,
  ];
}

/** Describes the cost in one line, with the median and longest times. */
export function runCostSentence({ messagesPerRequest, answers, shownByAll }: RunCost): string {
  const time = ({ medianMs, maxMs }: TimeDistribution): string => `a median of ${medianMs} ms (longest: ${maxMs} ms)`;
  const spread = shownByAll === null ? '' : `. Copying a write to all nodes then took ${time(shownByAll)}`;
  return (
    `answering a request took ${time(answers)}${spread}. ` +
    `Nodes exchanged ${messagesPerRequest} messages per request`
  );
}
