/** The faults of a network: rules by link and message type, partitions, and the seed of all random decisions. */
import type { NodeId } from '../paxos/ballot.js';
import type { PaxosMessageType } from '../paxos/message.js';

/**
 * Burst loss (Gilbert-Elliott model). Each link is in a good or a bad state, and every message may change the state. In
 * the bad state, `lossRatio` of this object applies instead of the rule's own.
 */
export type BurstLoss = {
  /** Probabilities of changing from the good to the bad state, and back. */
  readonly enterRatio: number;
  readonly leaveRatio: number;
  readonly lossRatio: number;
};

/** A message type of Paxos, or the name that a hosted program gives to its messages. */
export type RuleMessageType = PaxosMessageType | HostedMessageType;
export type HostedMessageType = `json:${string}`;

/** A fault rule. It matches messages by sender, receiver and type. A null field matches anything. */
export type FaultRule = {
  readonly from: NodeId | null;
  readonly to: NodeId | null;
  readonly types: readonly RuleMessageType[] | null;
  /**
   * Probability of loss from 0 to 1. If several rules match a message, each of them may lose it, independently of the
   * others.
   */
  readonly lossRatio: number;
  /** Probability of duplication from 0 to 1. */
  readonly duplicateRatio: number;
  /** Minimum delay at full pace. A slower pace stretches this delay. The delays of all matching rules are added. */
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  /**
   * Whether delays follow an exponential distribution: most are short, and few are long. Their mean is the mean of the
   * two bounds. If false, all delays between the bounds are equally likely.
   */
  readonly isExponential?: boolean;
  /** Probability from 0 to 1 that a message waits until later ones have overtaken it. */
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
   * The groups of a partition. No message passes between two groups. A node in no group reaches all others. An empty
   * list means no partition.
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
