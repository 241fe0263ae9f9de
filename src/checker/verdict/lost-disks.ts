/**
 * Notes when a run leaves the fault model of its protocol by losing disks. The violations that follow are true, but
 * they show no bug, and the user must hear that first.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, singleDecreeQuorums } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { nodeInGroup } from '../../paxos/settings/groups.js';
import type { Preset } from '../../schema/preset.js';
import type { ProcessRecord, TraceRecord } from '../../schema/trace.js';
import { hasEvent } from '../../views/trace/step-events.js';
import { formatList } from '../../views/words/words.js';
import type { Violation } from './verdict.js';

/** The nodes whose disks count, and how many of these may be lost at one time. */
type Voters = { readonly nodes: readonly NodeId[]; readonly lostMax: number };

export class LostDisks {
  readonly #voters: Voters;
  readonly #disks = new Map<NodeId, string>();
  readonly #lying = new Set<NodeId>();
  /** A loss is repaired once the node votes with its new disk. */
  readonly #lost = new Set<NodeId>();
  /** An acceptor of a broadcast that has never voted can found a second cluster, as one without its disk can. */
  readonly #empty: Set<NodeId>;
  #excess: { readonly atMs: number; readonly text: string } | null = null;

  constructor(private readonly preset: Preset) {
    this.#voters = votersOf(preset.configuration);
    this.#empty = new Set(preset.configuration.multicast === undefined ? [] : this.#voters.nodes);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'process') this.#process(record);
    else if (this.#excess !== null) return;
    else if (record.node !== null && (this.#lost.has(record.node) || this.#empty.has(record.node)) && isVote(record)) {
      this.#lost.delete(record.node);
      this.#empty.delete(record.node);
    }
  }

  /** Returns the sentence, unless safety holds, was violated before the loss, or is broken on purpose. */
  causeOf(violations: readonly Violation[]): string | null {
    const excess = this.#excess;
    const first = excess === null ? undefined : violations.find(({ property }) => property !== 'progress');
    if (excess === null || first === undefined || (this.preset.quirks?.length ?? 0) > 0) return null;
    return first.evidence.some(({ atMs }) => atMs >= excess.atMs) ? excess.text : null;
  }

  #process({ subject, event, atMs }: ProcessRecord): void {
    if (event.type === 'disk-lies' && event.lies) this.#lying.add(subject);
    else if (event.type === 'disk-lies') this.#lying.delete(subject);
    else if (event.type === 'exited' && this.#lying.has(subject)) {
      const text = `the disk of ${this.#labels([subject])} lied about its writes, which Paxos does not survive`;
      this.#excess ??= { atMs, text };
    }
    if ((event.type !== 'ready' && event.type !== 'reporting') || !this.#voters.nodes.includes(subject)) return;
    const before = this.#disks.get(subject) ?? event.disk;
    this.#disks.set(subject, event.disk);
    if (before === event.disk) return;
    this.#lost.add(subject);
    this.#empty.delete(subject);
    this.#noteExcess(atMs);
  }

  #noteExcess(atMs: number): void {
    const { nodes, lostMax } = this.#voters;
    if (this.#lost.size + this.#empty.size <= lostMax) return;
    const names = this.#labels(this.#lost);
    const isOne = this.#lost.size === 1;
    const lost = `${names} lost ${isOne ? 'its disk' : 'their disks'}`;
    const empty = this.#lost.size > lostMax ? '' : ` before ${this.#labels(this.#empty)} had voted`;
    const allowed = `${lostMax === 0 ? 'none' : `only ${lostMax}`} of ${nodes.length}`;
    const text =
      this.preset.configuration.guests === undefined
        ? `more disks were lost than Paxos survives: ${lost}${empty}, and ${allowed} may be lost`
        : `the ${isOne ? 'disk' : 'disks'} of ${names} ${isOne ? 'was' : 'were'} lost, ` +
          'which Paxos survives only if such a node stops voting';
    this.#excess = { atMs: this.#excess?.atMs ?? atMs, text };
  }

  #labels(nodes: Iterable<NodeId>): string {
    return formatList([...nodes].sort((a, b) => a - b).map((node) => labelOf(this.preset.configuration, node)));
  }
}

function votersOf(layout: ClusterLayout): Voters {
  const { guests, multicast, log, acceptors } = layout;
  if (guests !== undefined) return { nodes: guests.nodes, lostMax: 0 };
  const nodes =
    multicast === undefined
      ? (log?.members ?? acceptors)
      : Array.from({ length: multicast.acceptorsMax }, (_, index) => nodeInGroup('acceptors', index + 1));
  const { phase1, phase2 } = log?.quorums ?? singleDecreeQuorums(layout);
  return { nodes, lostMax: nodes.length - Math.max(phase1, phase2) };
}

const isVote = (record: TraceRecord): boolean =>
  record.kind === 'step'
    ? hasEvent(record, 'accepted')
    : record.kind === 'facts' && record.facts.some(({ type }) => type === 'accepted');
