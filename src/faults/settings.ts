/** Settings for injecting network faults: fault rules (loss, delay and so on), partitions, and the random seed. */
import type { NodeId } from '../paxos/ballot.js';
import type { PaxosMessageType } from '../paxos/message.js';

/**
 * Burst loss (Gilbert-Elliott model). Each link is in a good or a bad state, and may switch with each message. The good
 * state uses `FaultRule.lossRatio`, and the bad state uses `BurstLoss.lossRatio`.
 */
export type BurstLoss = {
  /** The probability, per message, that a burst begins (`enterRatio`) or ends (`leaveRatio`). */
  readonly enterRatio: number;
  readonly leaveRatio: number;
  readonly lossRatio: number;
};

/**
 * A message type that a fault rule can match: a Paxos message type, or a type defined by a hosted program (the user's
 * own program).
 */
export type RuleMessageType = PaxosMessageType | HostedMessageType;
export type HostedMessageType = `json:${string}`;

/** A fault rule. It matches messages by sender, receiver and type. A null field matches anything. */
export type FaultRule = {
  readonly from: NodeId | null;
  readonly to: NodeId | null;
  readonly types: readonly RuleMessageType[] | null;
  /**
   * Probability of loss, from 0 to 1. If several rules match a message, each rule gets an independent chance to drop
   * the message.
   */
  readonly lossRatio: number;
  /** Probability of duplication from 0 to 1. */
  readonly duplicateRatio: number;
  /** Minimum delay at full speed; slow motion stretches it. If several rules match a message, their delays add up. */
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /**
   * If true, delays are exponentially distributed, with mean `(delayMinMs + delayMaxMs) / 2`. If false, they are
   * uniform between the two bounds.
   */
  readonly isExponential?: boolean;
  /** Probability, from 0 to 1, that a message is delayed so that later messages overtake it. */
  readonly reorderRatio: number;
  /** Burst loss. If it is null, messages are lost independently of each other. */
  readonly burst: BurstLoss | null;
  /** Whether messages wait at the receiver until a user delivers, drops or duplicates them. */
  readonly isHeld: boolean;
};

export type FaultSettings = {
  /** The seed of all random decisions, an unsigned 32-bit number. */
  readonly seed: number;
  readonly rules: readonly FaultRule[];
  /**
   * The groups into which the network is partitioned; empty if there is no partition. Messages between different groups
   * are lost. A node that is in no group can reach everyone.
   */
  readonly groups: readonly (readonly NodeId[])[];
};

/** A rule without effect. Spread it into a new rule and set the fields that you need. */
export const noFault: FaultRule = {
  from: null,
  to: null,
  types: null,
  lossRatio: 0,
  duplicateRatio: 0,
  delayMinMs: 0,
  delayMaxMs: 0,
  reorderRatio: 0,
  burst: null,
  isHeld: false,
};
