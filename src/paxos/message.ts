/**
 * All messages between nodes, and what they mean. Names follow Paxos Made Simple and Chang & Roberts. The table in
 * src/schema/wire/messages.ts has each message's encoding, senders and receivers.
 */
import type { Ballot, Decree, NodeId, Proposal, Slot } from './ballot.js';
import type { MemberConfiguration } from './members.js';

// Messages of the replicated log. Names follow Paxos Made Moderately Complex (van Renesse & Altinbuken) and Raft.

/** A proposal that an acceptor accepted in a slot. */
export type Pvalue = { readonly slot: Slot; readonly proposal: Proposal };

export type LogMessage =
  /** Client to replica: one or more commands of one session, encoded as a string (see command.ts). */
  | { readonly type: 'client-request'; readonly session: number; readonly commands: string }
  /**
   * Client to replica: a linearizable read, which needs no slot. Reads and commands are numbered by the same counter.
   */
  | { readonly type: 'read'; readonly session: number; readonly sequence: number; readonly operation: string }
  /** Replica to client: results (see command.ts). */
  | { readonly type: 'client-reply'; readonly session: number; readonly answers: string }
  /** Replica to client: `leader` names the leader, or is null if none is known. A newly elected leader names itself. */
  | { readonly type: 'redirect'; readonly session: number; readonly leader: NodeId | null }
  /**
   * Phase 1a, for slot `from` and all later slots. In an atomic broadcast, only the acceptors in `configuration`
   * answer.
   */
  | {
      readonly type: 'slot-prepare';
      readonly ballot: Ballot;
      readonly from: Slot;
      readonly configuration?: MemberConfiguration;
    }
  /**
   * Phase 1b: lists the acceptor's accepted proposals, starting at slot `from`. Slots below `compactedBelow` are
   * missing, because the acceptor has compacted them.
   *
   * A long promise is split into parts. Only parts with the same `stateVersion` belong together.
   *
   * In an atomic broadcast, all proposers receive each promise. The field `to` names the intended proposer, by disk id.
   */
  | {
      readonly type: 'slot-promise';
      readonly ballot: Ballot;
      readonly from: Slot;
      readonly compactedBelow: Slot;
      readonly stateVersion: number;
      /** Index of this part, from 0. */
      readonly part: number;
      readonly parts: number;
      readonly pvalues: readonly Pvalue[];
      readonly to?: string;
    }
  /**
   * Phase 2a, for consecutive slots from `first` on. The message also announces that all slots below `decided` are
   * decided. If the receiver accepted a value in such a slot at exactly this ballot, that value is the decision.
   */
  | {
      readonly type: 'slot-accept';
      readonly ballot: Ballot;
      readonly first: Slot;
      readonly values: readonly string[];
      readonly decided: Slot;
    }
  /**
   * Phase 2b, to the leader only: at this ballot, the sender has durably accepted `count` slots starting at `first`.
   */
  | { readonly type: 'slot-accepted'; readonly ballot: Ballot; readonly first: Slot; readonly count: number }
  /**
   * Rejects a prepare, accept or heartbeat of `ballot`, because the acceptor has promised a higher ballot. The
   * rejection is meant only for the owner of `ballot`, and never counts as a vote.
   */
  | { readonly type: 'slot-rejected'; readonly ballot: Ballot; readonly promised: Ballot; readonly slot: Slot }
  /**
   * The leader sends this to all replicas, with a new `nonce` each time. A replica echoes the nonce only if it has
   * promised no ballot above `ballot`. The nonce proves that the reply is newer than this heartbeat.
   */
  | { readonly type: 'heartbeat'; readonly ballot: Ballot; readonly nonce: number; readonly decided: Slot }
  /** Reply to a heartbeat. A replica also sends it unasked to announce a new snapshot; `nonce` is then 0. */
  | {
      readonly type: 'replica-status';
      readonly ballot: Ballot;
      readonly nonce: number;
      /** The sender has applied all slots below this one. */
      readonly applied: Slot;
      /**
       * The sender's snapshot on disk covers all slots below `durable`. Once enough members have a slot in their
       * snapshots, acceptors may drop that slot from the log.
       */
      readonly durable: Slot;
      /** One above the highest slot that the sender accepted or learned. */
      readonly endSlot: Slot;
      /**
       * Present only if the sender has just taken or installed a snapshot: the hash of all values that the snapshot
       * covers. Receivers compare it with their own hash to detect divergence.
       */
      readonly history?: number;
    }
  /** Pre-vote: asks whether the receiver still hears from a leader. No node's ballot changes. */
  | { readonly type: 'pre-vote'; readonly nonce: number }
  | {
      readonly type: 'pre-vote-reply';
      readonly nonce: number;
      readonly hearsLeader: boolean;
      readonly promised: Ballot | null;
    }
  /** Asks for decisions from this slot on. The reply is `decisions`, or the first part of a snapshot. */
  | { readonly type: 'catch-up'; readonly from: Slot }
  /**
   * Carries the decisions of consecutive slots, starting at `first`. `endSlot` says how far the sender's whole log
   * extends: one above the highest slot that it accepted or learned.
   */
  | {
      readonly type: 'decisions';
      readonly first: Slot;
      readonly proposals: readonly Proposal[];
      readonly endSlot: Slot;
    }
  /**
   * Asks for one part of the snapshot with this `slot` and `digest`. If `digest` is null, asks for any snapshot that
   * was taken after `slot`.
   */
  | { readonly type: 'snapshot-request'; readonly slot: Slot; readonly digest: number | null; readonly part: number }
  /** A part of a snapshot of all slots below `slot`. Parts of different snapshots are never combined. */
  | {
      readonly type: 'snapshot';
      readonly slot: Slot;
      readonly digest: number;
      readonly part: number;
      readonly parts: number;
      readonly text: string;
    }
  /**
   * Asks who the members are. A joining node sends this message, but does not become a member by doing so. A replica
   * that already knows the members may send it, too: the reply shows whether the peer has the same log (see
   * bootstrap.ts).
   */
  | { readonly type: 'join' }
  /**
   * Asks an initial member whether it already knows a configuration. Before a node creates the cluster, it sends at
   * least two rounds of these probes, to check that all disks are empty (see bootstrap.ts).
   * - `round` counts these rounds from 1. It has nothing to do with ballots.
   * - `start` is a random number drawn at boot. It lets the sender ignore replies from before a restart.
   */
  | { readonly type: 'bootstrap-probe'; readonly start: number; readonly round: number }
  /** Reply to `bootstrap-probe`: "I know no members". A replica that knows the members sends `join-reply` instead. */
  | { readonly type: 'bootstrap-empty'; readonly start: number; readonly round: number }
  /**
   * Reply to `join`: the configurations that the sender knows. A joining node can then follow the log, but votes only
   * once it is a member.
   */
  | { readonly type: 'join-reply'; readonly configurations: readonly MemberConfiguration[]; readonly applied: Slot };

/**
 * An acceptor's `stateVersion` is a counter of its state changes. A proposer combines the parts of a long promise only
 * if their versions are equal.
 *
 * After each restart, the counter starts at a new multiple of this constant. So parts from before and after a restart
 * do not match. A starting value is reused only after 2,048 restarts.
 */
export const stateVersionsPerStart = 1 << 20;

/**
 * Returns the next `stateVersion`. Each start of an acceptor has its own range of `stateVersionsPerStart` versions. The
 * version wraps around within that range, and never enters the range of another start.
 */
export const nextStateVersion = (version: number): number =>
  (version + 1) % stateVersionsPerStart === 0 ? version + 1 - stateVersionsPerStart : version + 1;

// The messages below are used only by the atomic broadcast. The broadcast also uses some messages of the replicated
// log: slot-prepare, slot-promise, slot-accept, slot-rejected, heartbeat, catch-up and decisions.
//
// Nodes do not know each other beforehand, so each message goes to a whole multicast group. Acceptors are told apart by
// their disk ids, which they choose at random at their first start.

export type BroadcastMessage =
  /**
   * Client to proposers: `count` values, numbered consecutively from `first`. Each session numbers its values from 1.
   * The client encodes the values once and resends the same string. A proposer may forward the message to the leader.
   */
  | {
      readonly type: 'submit';
      readonly session: number;
      readonly first: number;
      readonly count: number;
      readonly commands: string;
    }
  /**
   * Tells a client which of its values are decided. The leader also sends it to proposers that forward for the client.
   * `above` lists ranges, as pairs of first and last number. Example: `acknowledgedUpTo` 3 and `above` [5, 7, 9, 9]
   * acknowledge the sequence numbers 1 to 3, 5 to 7, and 9.
   */
  | {
      readonly type: 'submit-ack';
      readonly session: number;
      readonly acknowledgedUpTo: number;
      readonly above: readonly number[];
    }
  /**
   * Proposer or learner to acceptors: asks each acceptor for its status.
   *
   * A proposer also uses this message to set up the voting acceptors:
   * 1. The proposer sends a `configuration`, which the acceptors persist.
   * 2. Once a quorum has persisted the configuration, the proposer sends it again with `isActive`.
   * 3. An acceptor votes only if an active configuration lists its disk.
   */
  | {
      readonly type: 'acceptor-probe';
      readonly nonce: number;
      readonly configuration: MemberConfiguration | null;
      readonly isActive: boolean;
    }
  /**
   * Acceptor to proposers or learners: reply to `acceptor-probe`. Also sent unasked at intervals; `nonce` is then 0.
   */
  | {
      readonly type: 'acceptor-status';
      readonly nonce: number;
      /** Whether the acceptor has recently heard from the leader whose ballot it has promised. */
      readonly hearsLeader: boolean;
      readonly promised: Ballot | null;
      /** All slots below this one are decided, and the acceptor knows the decisions. */
      readonly decidedBelow: Slot;
      /** One above the highest slot that the acceptor accepted or learned. */
      readonly endSlot: Slot;
      /**
       * Normally the active configuration: one that a quorum has persisted. In two cases, the acceptor instead sends
       * the configuration that it last persisted itself:
       * - It knows no active configuration.
       * - The `acceptor-probe` carried a configuration to persist. The reply shows the proposer whether that happened.
       */
      readonly configuration: MemberConfiguration | null;
      readonly isActive: boolean;
    }
  /**
   * Phase 2b, to proposers and learners: votes for consecutive slots, starting at `first`.
   *
   * Each vote includes a digest of its value. The ballot alone is not enough. Acceptors that start over with empty
   * disks form a new cluster, which may reuse a ballot for a different value.
   */
  | {
      readonly type: 'broadcast-accepted';
      readonly ballot: Ballot;
      readonly first: Slot;
      readonly digests: readonly number[];
    };

/**
 * Which nodes have which role, as announced by the winner of the ring election. A node ignores an announcement that
 * differs from the roles in its own cluster layout.
 */
export type RoleLists = {
  readonly proposers: readonly NodeId[];
  readonly acceptors: readonly NodeId[];
  readonly learners: readonly NodeId[];
};

/**
 * Messages of the ring election (Chang and Roberts), which single-decree Paxos runs at start-up. The winner announces
 * the roles and tells all nodes to start. No rule of Paxos depends on this election.
 */
export type ElectionMessage =
  | { readonly type: 'token'; readonly election: number; readonly candidate: NodeId; readonly hops: number }
  | { readonly type: 'token-ack'; readonly election: number; readonly candidate: NodeId }
  | { readonly type: 'role'; readonly election: number; readonly leader: NodeId; readonly roles: RoleLists }
  | { readonly type: 'role-ack'; readonly election: number }
  | { readonly type: 'start'; readonly election: number; readonly leader: NodeId; readonly roles: RoleLists }
  | { readonly type: 'start-ack'; readonly election: number }
  /** Asks for the `start` message again. Sent by a node that missed it. */
  | { readonly type: 'start-query' };

export type SingleDecreeMessage =
  /**
   * Client to proposer. `session` and `sequence` together identify a request, so that a resend can be recognized. A
   * client chooses a new random session each time it starts.
   */
  | {
      readonly type: 'request';
      readonly decree: Decree;
      readonly session: number;
      readonly sequence: number;
      readonly value: string;
    }
  /** Phase 1a. */
  | { readonly type: 'prepare'; readonly decree: Decree; readonly ballot: Ballot }
  /** Phase 1b: promises this ballot. `accepted` is the highest-numbered proposal that the acceptor has accepted. */
  | {
      readonly type: 'promise';
      readonly decree: Decree;
      readonly ballot: Ballot;
      readonly accepted: Proposal | null;
    }
  /** Phase 2a. */
  | { readonly type: 'accept'; readonly decree: Decree; readonly proposal: Proposal }
  /**
   * Phase 2b, to the proposer and all learners: the acceptor has durably accepted this proposal. It is a vote, not a
   * decision.
   */
  | { readonly type: 'accepted'; readonly decree: Decree; readonly proposal: Proposal }
  /**
   * Rejects a prepare or accept of `ballot`, because the acceptor has promised a higher ballot. The rejection goes only
   * to the proposer, and never counts as a vote.
   */
  | { readonly type: 'rejected'; readonly decree: Decree; readonly ballot: Ballot; readonly promised: Ballot }
  /** A decision: the sender knows that a quorum accepted this proposal. */
  | { readonly type: 'decision'; readonly decree: Decree; readonly proposal: Proposal }
  | { readonly type: 'decision-ack'; readonly decree: Decree }
  /** Asks for the decision. Learners and proposers reply with `decision`, acceptors with `accepted`. */
  | { readonly type: 'query'; readonly decree: Decree };

/** Messages of the replicated log and of the atomic broadcast. */
export type SlotMessage = LogMessage | BroadcastMessage;

/** A message of a program that other people wrote. The program defines the fields of the JSON text in `body`. */
export type HostedMessage = { readonly type: 'json'; readonly body: string };

/** The messages of paxos-tui's own protocols. */
type PaxosMessage = ElectionMessage | SingleDecreeMessage | SlotMessage;
export type Message = PaxosMessage | HostedMessage;
export type MessageType = Message['type'];
export type PaxosMessageType = PaxosMessage['type'];

// The next two constants list the types of election messages and of log messages. They duplicate a table in src/schema,
// because src/paxos and src/faults may not import from there (see ARCHITECTURE.md). The compiler checks that each list
// is complete.

const electionMessageTypes: { readonly [Type in ElectionMessage['type']]: true } = {
  token: true,
  'token-ack': true,
  role: true,
  'role-ack': true,
  start: true,
  'start-ack': true,
  'start-query': true,
};

const logMessageTypes: { readonly [Type in LogMessage['type']]: true } = {
  'client-request': true,
  read: true,
  'client-reply': true,
  redirect: true,
  'slot-prepare': true,
  'slot-promise': true,
  'slot-accept': true,
  'slot-accepted': true,
  'slot-rejected': true,
  heartbeat: true,
  'replica-status': true,
  'pre-vote': true,
  'pre-vote-reply': true,
  'catch-up': true,
  decisions: true,
  'snapshot-request': true,
  snapshot: true,
  join: true,
  'join-reply': true,
  'bootstrap-probe': true,
  'bootstrap-empty': true,
};

/** Whether a message of this type belongs to the ring election. */
export const isElectionMessage = (type: string): boolean => Object.hasOwn(electionMessageTypes, type);

export const isLogMessage = (message: Message): message is LogMessage => Object.hasOwn(logMessageTypes, message.type);

/** Returns the message's `ballot`. If it has none, returns its `promised` ballot, or null. */
export function ballotOf(message: Message): Ballot | null {
  if ('ballot' in message) return message.ballot;
  return 'promised' in message ? message.promised : null;
}
