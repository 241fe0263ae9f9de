/**
 * Holds what a node of a broken log or broadcast concludes against the votes, promises and replies in the trace. A
 * correct run needs no judge, and does not pay for one.
 */
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import { type Ballot, compareBallots, isSameBallot, type NodeId, type Proposal } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { type MemberConfiguration, nodesOfMemberIds } from '../../../paxos/members.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import type { Report } from '../../../views/trace/judgement.js';
import { MemberLists } from '../../../views/trace/member-lists.js';
import { acceptedBy, createSlotsView, type VoteShortage, voteShortage } from '../../../views/trace/slots.js';

type EffectOf<Type extends Effect['type']> = Extract<Effect, { type: Type }>;

/** Older slots and reads get no judgement. */
const slotsMax = 1_000;
const readsMax = 1_000;

export class StepJudge {
  private slots = createSlotsView(slotsMax);
  private readonly nodes = new Map<NodeId, NodeInbox>();
  private readonly memberLists: MemberLists;

  constructor(private readonly window: number) {
    this.memberLists = new MemberLists(true, window);
  }

  fork(): StepJudge {
    return forkInto(new StepJudge(this.window), this);
  }

  /** Call it before the step is judged. */
  fold(record: StepRecord): void {
    const { node, input } = record;
    this.slots.fold(record);
    this.memberLists.fold(record);
    if (input.type === 'boot') this.nodes.delete(node);
    this.#inboxOf(node).fold(record);
  }

  /**
   * Compares a decision with the votes of `heard`, whose answers in its ballot have reached the node. `voters` leaves
   * out those that voted for another value. `shortage` counts the slot's members among them. It is null
   * if the votes that were cast are a quorum. `listed` has the members' nodes.
   */
  judgeCount(
    { decree, proposal }: Pick<EffectOf<'decide'>, 'decree' | 'proposal'>,
    heard: readonly NodeId[],
  ): {
    readonly voters: readonly NodeId[];
    readonly shortage: VoteShortage | null;
    readonly listed: readonly NodeId[];
  } {
    const view = this.slots.slotAt(decree);
    const digest = digestOfText(proposal.value);
    const inBallot = view?.proposals.filter(({ ballot }) => isSameBallot(ballot, proposal.ballot)) ?? [];
    const cast = inBallot.find((each) => each.digest === digest)?.voters ?? [];
    const votes = heard.flatMap((node) => {
      const own = cast.filter((voter) => voter.node === node);
      return own.length > 0 || inBallot.some((each) => acceptedBy(each).includes(node)) ? own : [{ node }];
    });
    const voters = [...new Set(votes.map(({ node }) => node))];
    const configuration = this.memberLists.at(decree);
    // Without the proposal, the trace may have missed votes too.
    if (configuration === undefined || inBallot.length === 0) return { voters, shortage: null, listed: [] };
    const shortage = voteShortage([...cast, ...votes], configuration) && voteShortage(votes, configuration);
    return { voters, shortage, listed: configuration.members.map(({ node }) => node) };
  }

  /** The highest vote that the leader's promises have reported for the slot, if it proposes another value there. */
  overlookedReport(node: NodeId, { decree, proposal, adoptedFrom }: EffectOf<'propose'>): Report | null {
    const report = this.#inboxOf(node).highestReportAt(decree);
    if (report === null || report.vote.value === proposal.value) return null;
    return adoptedFrom === null || compareBallots(report.vote.ballot, adoptedFrom) >= 0 ? report : null;
  }

  /** Whether no other replica has answered a heartbeat of the node since this read reached it. */
  isReadUnconfirmed(node: NodeId, read: EffectOf<'read-served'>): boolean {
    const { readSteps, replyStep, configurations } = this.#inboxOf(node);
    // If an election needs all members, no other can have won one, and the leader needs no answer.
    if (configurations.some(({ members, quorums }) => quorums.phase1 === members.length)) return false;
    return replyStep < (readSteps.get(readKey(read)) ?? -1);
  }

  #inboxOf(node: NodeId): NodeInbox {
    return getOrAdd(this.nodes, node, () => new NodeInbox());
  }
}

const readKey = ({ session, sequence }: { readonly session: number; readonly sequence: number }): string =>
  `${session} ${sequence}`;

/** What has reached one node since it started. */
class NodeInbox {
  configurations: readonly MemberConfiguration[] = [];
  /** The step at which each read first arrived, and that of the newest answer to a heartbeat from another node. */
  readonly readSteps = new Map<string, number>();
  replyStep = -1;
  /** The node's own newest ballot. The fields below are about it. */
  private ballot: Ballot | null = null;
  /** The promises with which the node began to lead. It need not heed later ones. */
  private promisers: readonly NodeId[] = [];
  private readonly reportsBySlot = new Map<number, readonly Report[]>();

  fork(): NodeInbox {
    return forkInto(new NodeInbox(), this);
  }

  fold(record: StepRecord): void {
    const { input, effects } = record;
    if (input.type === 'message') this.#receive(input.message, input.from, record);
    for (const effect of effects) {
      if (effect.type === 'configured') this.configurations = [...this.configurations, effect.configuration];
      else if (effect.type === 'adopted') this.promisers = nodesOfMemberIds(effect.promises);
      else if (effect.type === 'scout') {
        this.ballot = effect.ballot;
        this.promisers = [];
        this.reportsBySlot.clear();
      }
    }
  }

  highestReportAt(slot: number): Report | null {
    const reports = this.reportsBySlot.get(slot)?.filter(({ from }) => this.promisers.includes(from)) ?? [];
    return reports.toSorted((one, other) => compareBallots(one.vote.ballot, other.vote.ballot)).at(-1) ?? null;
  }

  #receive(message: Message, from: NodeId, { node, sequence }: StepRecord): void {
    if (message.type === 'read') {
      getOrAdd(this.readSteps, readKey(message), () => sequence);
      keepNewest(this.readSteps, readsMax);
    } else if (message.type === 'replica-status' && from !== node) this.replyStep = sequence;
    else if (message.type === 'slot-promise' && isSameBallot(this.ballot, message.ballot))
      for (const { slot, proposal } of message.pvalues) this.#report(slot, from, proposal);
  }

  #report(slot: number, from: NodeId, vote: Proposal): void {
    const others = this.reportsBySlot.get(slot)?.filter((report) => report.from !== from) ?? [];
    this.reportsBySlot.set(slot, [...others, { from, vote }]);
  }
}
