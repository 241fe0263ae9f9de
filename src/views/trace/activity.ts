/** What the dashboard's picture needs beyond the node table: messages on their way, quorums, recent slots and rates. */
import { paces } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import { getOrAdd } from '../../collections/update.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { DecreeHistory } from './decree-history.js';
import { DecreeReferee } from './decree-referee.js';
import { forkInto } from './fork.js';
import { type Flight, FlightsFold } from './flights.js';
import { News, type NewsCluster, type NewsNode, type NewsRules } from './news.js';
import { NodeProgress } from './node-progress.js';
import { ValueWidths } from './value-widths.js';

/** Numbers of messages of one node, including heartbeats. */
type MessageCounts = {
  readonly receivedMessages: number;
  readonly sentMessages: number;
  readonly lostMessages: number;
};

type LoadFacts = { readonly client: { readonly isAfterLoad?: boolean } | null };

type Cluster = Omit<NewsCluster, 'nodes'> & {
  readonly protocol: Protocol;
  readonly preset: Preset | null;
  readonly nodes: ReadonlyMap<NodeId, MessageCounts & NewsNode & LoadFacts>;
};

type Sample = { readonly atMs: number; readonly counts: ReadonlyMap<NodeId, MessageCounts> };

const sampleSpacingMs = 1_000;
const noHistory = new DecreeHistory();
const noProgress = new NodeProgress();

const sendsTo = (record: TraceRecord, node: NodeId): boolean =>
  record.kind === 'step' && record.effects.some((effect) => effect.type === 'send' && effect.to.includes(node));

export class Activity {
  /** Only a run of single decrees has one. */
  referee: DecreeReferee | null = null;
  readonly news = new News();
  readonly valueWidths = new ValueWidths();
  private readonly wire = new FlightsFold();
  private readonly progress = new Map<NodeId, NodeProgress>();
  /** For each node with a slow disk: the time of its newest record, and of the first message to it since then. */
  private readonly silences = new Map<NodeId, { readonly sinceMs: number; readonly askedAtMs: number | null }>();
  /** The counters of all nodes at the two latest sampling times. */
  private older: Sample | null = null;
  private newer: Sample | null = null;

  fork(): Activity {
    return forkInto(new Activity(), this);
  }

  get decrees(): DecreeHistory {
    return this.referee?.history ?? noHistory;
  }

  /** Takes a record with its running time, and the cluster before the record. */
  fold(record: TraceRecord, cluster: Cluster, newsRules: NewsRules): void {
    const { pace, nodes, protocol, faultSettings, preset } = cluster;
    if (record.kind === 'step' && protocol === 'decrees' && preset !== null) {
      this.referee ??= new DecreeReferee(preset);
      this.referee.fold(record);
    }
    this.news.fold(record, cluster, newsRules);
    this.wire.fold(record, paces[pace], faultSettings);
    if (record.kind === 'step' || record.kind === 'facts')
      getOrAdd(this.progress, record.node, () => new NodeProgress()).fold(record);
    this.#foldValueWidths(record, nodes);
    this.#foldSilence(record);
    if (this.newer !== null && record.atMs < this.newer.atMs + sampleSpacingMs) return;
    const counts = new Map<NodeId, MessageCounts>();
    for (const [node, { receivedMessages, sentMessages, lostMessages }] of nodes)
      counts.set(node, { receivedMessages, sentMessages, lostMessages });
    this.older = this.newer;
    this.newer = { atMs: record.atMs, counts };
  }

  #foldValueWidths(record: TraceRecord, nodes: Cluster['nodes']): void {
    if (record.kind === 'run') this.valueWidths.foldPlans(record.preset.clients);
    if (record.kind !== 'step') return;
    const client = nodes.get(record.node)?.client;
    this.valueWidths.foldStep(record, client?.workload?.type === 'load' || client?.isAfterLoad === true);
  }

  #foldSilence(record: TraceRecord): void {
    const { node, atMs } = record;
    if (record.kind === 'process' && record.event.type === 'slow-disk') {
      if (record.event.delayMs === 0) this.silences.delete(record.subject);
      else this.silences.set(record.subject, { sinceMs: atMs, askedAtMs: null });
    }
    for (const [silent, { sinceMs, askedAtMs }] of this.silences) {
      if (silent === node) this.silences.set(silent, { sinceMs: atMs, askedAtMs: null });
      else if (askedAtMs === null && atMs >= sinceMs && sendsTo(record, silent))
        this.silences.set(silent, { sinceMs, askedAtMs: atMs });
    }
  }

  /** When a node with a slow disk was first sent something, a heartbeat too, after its newest record; null if never. */
  askedAtMsOf(node: NodeId): number | null {
    return this.silences.get(node)?.askedAtMs ?? null;
  }

  flights(): Iterable<Flight> {
    return this.wire.flights.values();
  }

  outlastingFlights(): readonly Flight[] {
    return this.wire.outlastingFlights();
  }

  progressOf(node: NodeId): NodeProgress {
    return this.progress.get(node) ?? noProgress;
  }

  /** Messages a second, between the two latest samples. It is 0 after a silence. `atMs` is running time. */
  rateOf(node: NodeId, counter: keyof MessageCounts, atMs: number): number {
    const { older, newer } = this;
    if (older === null || newer === null || atMs > newer.atMs + 2 * sampleSpacingMs) return 0;
    const count = (newer.counts.get(node)?.[counter] ?? 0) - (older.counts.get(node)?.[counter] ?? 0);
    return (Math.max(0, count) * 1_000) / (newer.atMs - older.atMs);
  }
}
