/** The coverage goals of protocols with a leader and slots, and how a trace shows them. */
import { type Ballot, compareBallots, type NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import { memberIdStride } from '../../../paxos/members.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { CommonGoal, Coverage } from '../../../sim/seeds/coverage.js';
import { hasEvent, readDisk } from '../../../views/trace/step-events.js';

/** The goals, in the order of the report. */
export const slotCoverageGoals = [
  'a leader that took over',
  'a leader of another round after a restart',
  'two leaders at once',
  'slots in flight at a change of leaders',
  'a hole filled with a no-op',
  'a promise in several parts',
  'a promise of some slots only',
  'a decision told with a heartbeat',
  'a missed decision fetched',
  'a snapshot taken',
  'a snapshot installed',
  'slots forgotten',
  'a restart from a snapshot',
  'a command decided twice',
  'a client sent on to the leader',
  'a read confirmed by a quorum',
  'a change of the members',
  'two changes of the members at once',
  'a joiner that caught up',
  'a wiped member with a new seat',
  'a pre-vote that found a leader',
  'votes of several steps in one message',
] as const;

export type SlotGoal = (typeof slotCoverageGoals)[number];

const descriptions: { readonly [goal in SlotGoal]?: string } = {
  'a leader that took over': 'a change of leader',
  'a leader of another round after a restart': 'a leader that restarted and was elected again',
  'two leaders at once': 'an old leader that still sent heartbeats after a new one was elected',
  'slots in flight at a change of leaders': 'a change of leader before all proposed commands were executed',
  'a hole filled with a no-op': 'a leader that filled an empty slot with a no-op (a command that does nothing)',
  'a promise in several parts': 'a promise that did not fit into one message',
  'a promise of some slots only': 'a prepare message for slots that the acceptor had already deleted',
  'a decision told with a heartbeat': 'a heartbeat that told a node about a newly decided slot',
  'a missed decision fetched': 'a node that missed a decision and fetched it later',
  'a snapshot taken': 'a replica that took a snapshot',
  'a snapshot installed': 'a replica that loaded a snapshot',
  'slots forgotten': 'a replica that deleted old log slots because a snapshot covered them',
  'a command decided twice': 'a command that was decided in two slots',
  'a client sent on to the leader': 'a client that was redirected to the leader',
  'a read confirmed by a quorum': 'a read that was answered once a quorum had confirmed the leader',
  'a change of the members': 'a membership change',
  'two changes of the members at once': 'two membership changes in progress at the same time',
  'a joiner that caught up': 'a new replica that caught up on the log before it became a member',
  'a wiped member with a new seat': 'a replica that lost its disk and rejoined as a new member',
  'a pre-vote that found a leader': 'a replica that objected to an election because it still heard from the leader',
  'votes of several steps in one message': 'an acceptor that answered several accept messages with one reply',
};

export const slotCoverage = (goals: readonly (CommonGoal | SlotGoal)[]): Coverage => ({
  goals,
  descriptions,
  observe: (markCovered) => new SlotCoverageObserver(markCovered),
});

/**
 * Whether the node learns a new decision in this step. Acceptors of an atomic broadcast report this as
 * 'saved-decisions'.
 */
const hasNewDecision = (step: StepRecord): boolean => hasEvent(step, 'learned') || hasEvent(step, 'saved-decisions');

const acceptsMoreSlotsThan =
  (slots: number) =>
  (effect: Effect): boolean =>
    effect.type === 'send' && effect.message.type === 'slot-accepted' && effect.message.count > slots;

class SlotCoverageObserver {
  #ballot: Ballot | null = null;
  /** Slots below `#proposedTo` have been proposed, and slots below `#appliedTo` have been applied by some replica. */
  #proposedTo = 0;
  #appliedTo = 0;
  /** The slot in which a command was decided, by session and sequence number. */
  readonly #slotOf = new Map<string, number>();
  readonly #members = new Set<string>();
  readonly #disks = new Map<NodeId, string>();
  #changeFrom = 0;

  constructor(private readonly markCovered: (name: SlotGoal) => void) {}

  fold(step: TraceRecord): void {
    if (step.kind !== 'step') return;
    const { node, input, effects, incarnation } = step;
    if (input.type === 'boot') {
      this.#disks.set(node, input.disk ?? '');
      if (readDisk(input.recovered).some(({ type }) => type === 'saved-snapshot')) {
        this.markCovered('a restart from a snapshot');
      }
    }
    if (input.type === 'message') {
      this.#message(input.message);
      if (input.message.type === 'heartbeat' && hasNewDecision(step))
        this.markCovered('a decision told with a heartbeat');
      if (input.message.type === 'slot-accept' && effects.some(acceptsMoreSlotsThan(input.message.values.length))) {
        this.markCovered('votes of several steps in one message');
      }
    }
    for (const effect of effects) this.#effect(node, incarnation, effect);
  }

  #message(message: Message): void {
    switch (message.type) {
      case 'slot-promise':
        if (message.parts > 1) this.markCovered('a promise in several parts');
        if (message.compactedBelow > message.from) this.markCovered('a promise of some slots only');
        break;
      case 'decisions':
        if (message.proposals.length > 0) this.markCovered('a missed decision fetched');
        break;
      case 'redirect':
        if (message.leader !== null) this.markCovered('a client sent on to the leader');
        break;
      case 'pre-vote-reply':
        if (message.hearsLeader) this.markCovered('a pre-vote that found a leader');
        break;
    }
  }

  #effect(node: NodeId, incarnation: number, effect: Effect): void {
    switch (effect.type) {
      case 'adopted':
        this.#adopted(incarnation, effect.ballot);
        break;
      case 'send':
        if (effect.message.type === 'heartbeat') this.#beats(effect.message.ballot);
        break;
      case 'propose':
        this.#proposedTo = Math.max(this.#proposedTo, effect.decree + 1);
        if (effect.proposal.value === noOp && effect.adoptedFrom === null)
          this.markCovered('a hole filled with a no-op');
        break;
      case 'decide':
        this.#decided(effect.decree, effect.proposal.value);
        break;
      case 'applied':
        this.#appliedTo = Math.max(this.#appliedTo, effect.decree + 1);
        if (!this.#members.has(this.#disks.get(node) ?? '')) this.markCovered('a joiner that caught up');
        break;
      case 'snapshot':
        this.markCovered(effect.installed ? 'a snapshot installed' : 'a snapshot taken');
        break;
      case 'compacted':
        this.markCovered('slots forgotten');
        break;
      case 'read-served':
        this.markCovered('a read confirmed by a quorum');
        break;
      case 'configured': {
        const { number, from, members } = effect.configuration;
        for (const { disk } of members) this.#members.add(disk);
        if (number === 0) break;
        this.markCovered('a change of the members');
        if (from > this.#changeFrom && this.#changeFrom > this.#appliedTo)
          this.markCovered('two changes of the members at once');
        this.#changeFrom = Math.max(this.#changeFrom, from);
        if (members.some(({ seat }) => seat >= memberIdStride)) this.markCovered('a wiped member with a new seat');
        break;
      }
    }
  }

  #adopted(incarnation: number, ballot: Ballot): void {
    if (this.#ballot !== null && compareBallots(ballot, this.#ballot) > 0) {
      if (this.#ballot.node !== ballot.node) this.markCovered('a leader that took over');
      else if (incarnation > 1) this.markCovered('a leader of another round after a restart');
      if (this.#proposedTo > this.#appliedTo) this.markCovered('slots in flight at a change of leaders');
    }
    this.#ballot = ballot;
  }

  /** Detects two leaders at once: an old leader sends a heartbeat after a leader with a higher ballot was elected. */
  #beats(ballot: Ballot): void {
    if (this.#ballot !== null && compareBallots(ballot, this.#ballot) < 0) this.markCovered('two leaders at once');
  }

  #decided(slot: number, value: string): void {
    for (const { session, sequence } of commandsOf(value) ?? []) {
      const key = `${session}.${sequence}`;
      const known = this.#slotOf.get(key);
      if (known === undefined) this.#slotOf.set(key, slot);
      else if (known !== slot) this.markCovered('a command decided twice');
    }
  }
}
