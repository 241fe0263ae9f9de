/**
 * The work of single-decree Paxos: learners and clients wait for the decision of the current decree. They need a node
 * that knows it, or else a proposer and a quorum of acceptors. Proposers may duel for ever.
 */
import type { NodeConditions } from '../../../checker/progress/node-conditions.js';
import { type Conditions, longLimitMs, type OpenWait, type Unfinished } from '../../../checker/progress/work.js';
import type { EvidenceRecord } from '../../../checker/verdict/violations.js';
import { formatBallot, type NodeId, type Proposal } from '../../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import type { Effect } from '../../../paxos/effect.js';
import { firstDecree, nodesStartedLater } from '../../../schema/preset.js';
import type { RunStartRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';

/** One or two pre-emptions are normal. */
const duelPreemptionsMin = 4;
/** A duel is over once nobody has been pre-empted for this long, or for the latest back-off if that is longer. */
const duelEndsAfterMs = 5_000;

export class DecreeWork {
  private decree: number = firstDecree;
  private isElected = false;
  /** The clients and proposers that hold a value to be decided. A node forgets that value when it exits. */
  holders = new Set<NodeId>();
  private knowing = new Set<NodeId>();
  private isLearned = false;
  /** The acceptors that have stored a vote, for each ballot and value. */
  private votes = new Map<string, Set<NodeId>>();
  /** The first value with a quorum of such votes. It is chosen, even if no node has counted them. */
  chosenValue: string | null = null;
  ballots = 0;
  rivals = new Set<NodeId>();
  private preemptions = 0;
  private preemptedMs = 0;
  private backOffMs = 0;
  private nowMs = 0;
  private movedMs = 0;
  private origin: EvidenceRecord;
  /** The learners and clients, in the order of their ids. */
  private readonly listeners: readonly NodeId[];
  /** A decree may be over before these nodes start. */
  private unstarted: Set<NodeId>;

  constructor(private readonly run: RunStartRecord) {
    const { learners, clients } = run.preset.configuration;
    this.listeners = [...new Set([...learners, ...clients])].sort((a, b) => a - b);
    this.unstarted = new Set(nodesStartedLater(run.preset));
    this.origin = run;
  }

  fork(): DecreeWork {
    return forkInto(new DecreeWork(this.run), this);
  }

  get isUndone(): boolean {
    return !this.isLearned;
  }

  get isDuelling(): boolean {
    return this.#isDuelling(duelEndsAfterMs);
  }

  unfinished(): readonly Unfinished[] {
    const lacking = this.listeners.filter((node) => !this.knowing.has(node) && !this.unstarted.has(node));
    return lacking.map((node) => ({ node, awaited: 'decision' }));
  }

  fold(record: TraceRecord, nowMs: number): void {
    this.nowMs = nowMs;
    if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'decree') this.#openDecree(record.decree, record);
    else if (record.kind === 'process' && record.event.type === 'exited') this.holders.delete(record.subject);
    else if (record.kind === 'process' && record.event.type === 'spawned') this.unstarted.delete(record.subject);
  }

  waits({ nodes, links }: Conditions): readonly OpenWait[] {
    const waiting = this.listeners.filter((node) => !this.knowing.has(node) && nodes.runs(node));
    if (waiting.length === 0) return [];
    const hasValue = this.chosenValue !== null || this.isLearned || [...this.holders].some((node) => nodes.runs(node));
    if (this.isElected && !hasValue && this.#hasNodes(nodes)) return [];
    const isDuelling = !this.isLearned && this.#isDuelling(links.stretched(duelEndsAfterMs));
    const wait: OpenWait = {
      id: 'decision',
      waiting,
      awaited: 'decision',
      sinceMs: this.movedMs,
      origin: this.origin,
      limitMs: longLimitMs,
      isServable: this.isElected && !isDuelling && this.#hasNodes(nodes),
      hindrances: isDuelling ? [{ kind: 'duel' }] : [],
    };
    return [wait];
  }

  #hasNodes(nodes: NodeConditions): boolean {
    const { configuration } = this.run.preset;
    const { proposers, acceptors, learners } = configuration;
    if (learners.some((node) => this.knowing.has(node) && nodes.runs(node))) return true;
    const { phase1, phase2 } = singleDecreeQuorums(configuration);
    return (
      acceptors.filter((node) => nodes.runsWithDisk(node)).length >= Math.max(phase1, phase2) &&
      proposers.some((node) => nodes.runsWithDisk(node))
    );
  }

  #isDuelling(calmMaxMs: number): boolean {
    return (
      this.preemptions >= duelPreemptionsMin && this.nowMs - this.preemptedMs <= Math.max(calmMaxMs, this.backOffMs)
    );
  }

  #foldStep(record: StepRecord): void {
    const { node, input, effects } = record;
    if (input.type === 'message') {
      const { message } = input;
      if (message.type === 'request' && message.decree === this.decree && !effects.some(isIgnored))
        this.holders.add(node);
    } else if (input.type === 'open-decree' || input.type === 'plan-value') this.#openDecree(input.decree, record);
    else if (input.type === 'boot') {
      this.holders.delete(node);
      if (input.recovered.some((each) => each.type === 'decided' && each.decree === this.decree))
        this.knowing.add(node);
      else this.knowing.delete(node);
    }
    for (const effect of effects) this.#foldEffect(effect, record);
  }

  #foldEffect(effect: Effect, record: StepRecord): void {
    switch (effect.type) {
      case 'started':
        this.isElected = true;
        this.#move(record);
        break;
      case 'submit':
        if (effect.decree !== this.decree) break;
        this.holders.add(record.node);
        this.#move(record);
        break;
      case 'chosen':
      case 'decide':
        if (effect.decree !== this.decree || this.knowing.has(record.node)) break;
        this.knowing.add(record.node);
        this.isLearned = true;
        this.#move(record);
        break;
      case 'persist': {
        const saved = effect.record;
        if (saved.type === 'round' && saved.decree === this.decree) this.ballots++;
        if (saved.type === 'accepted' && saved.decree === this.decree) this.#countVote(record.node, saved.proposal);
        break;
      }
      case 'set-timer':
        if (effect.timer.type === 'back-off' && effect.timer.decree === this.decree) this.backOffMs = effect.maxMs;
        break;
      case 'preempted':
        if (effect.decree !== this.decree) break;
        this.preemptions++;
        this.preemptedMs = this.nowMs;
        this.rivals.add(record.node).add(effect.by.node);
        break;
    }
  }

  #countVote(node: NodeId, { ballot, value }: Proposal): void {
    if (this.chosenValue !== null) return;
    const key = `${formatBallot(ballot)} ${value}`;
    const voters = (this.votes.get(key) ?? new Set()).add(node);
    this.votes.set(key, voters);
    if (voters.size >= singleDecreeQuorums(this.run.preset.configuration).phase2) this.chosenValue = value;
  }

  #openDecree(decree: number, record: TraceRecord): void {
    if (decree <= this.decree) return;
    this.decree = decree;
    this.ballots = 0;
    this.preemptions = 0;
    for (const collection of [this.rivals, this.holders, this.knowing, this.votes]) collection.clear();
    this.chosenValue = null;
    this.isLearned = false;
    this.#move(record);
  }

  #move(record: TraceRecord): void {
    this.movedMs = this.nowMs;
    this.origin = record;
  }
}

const isIgnored = ({ type }: Effect): boolean => type === 'ignored';
