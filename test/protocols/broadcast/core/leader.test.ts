/** The campaigns and the leadership of one proposer of a broadcast. The test plays the acceptors. */
import { describe, expect, test } from 'vitest';
import { type Ballot, decreeNumber, type NodeId } from '../../../../src/paxos/ballot.js';
import type { Effect, Input, PersistRecord } from '../../../../src/paxos/effect.js';
import { formatCommand, noOp } from '../../../../src/paxos/encoding/command.js';
import { digestOfText } from '../../../../src/paxos/encoding/digest.js';
import type { LogMessage, Message, Pvalue } from '../../../../src/paxos/message.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { stepBroadcastNode } from '../../../../src/protocols/broadcast/core/machine.js';
import { recordAbandonedBallot } from '../../../../src/protocols/broadcast/core/patience.js';
import { createProposer, type Proposer } from '../../../../src/protocols/broadcast/core/proposer.js';
import {
  backOffProbes,
  campaignTicksMax,
  checkQuorumTicks,
  reportedSlotsMax,
} from '../../../../src/protocols/broadcast/core/timing.js';

const self = nodeInGroup('proposers', 2);
const rival = nodeInGroup('proposers', 1);
const a1 = nodeInGroup('acceptors', 1);
const a2 = nodeInGroup('acceptors', 2);
const acceptors = [a1, a2, nodeInGroup('acceptors', 3)];
const quorums = majorityQuorums(3);
const zero = decreeNumber(0);
const members = acceptors.map((node) => ({ node, seat: node, disk: `disk${node}` }));
const configuration = { number: 0, from: zero, members, quorums };
const own = (round: number): Ballot => ({ round, node: self });

const commandOf = (sequence: number): string =>
  formatCommand({ session: 7, sequence, acknowledgedUpTo: 0, operation: `v${sequence}` });

/** A report of a vote for the rival. */
const voteIn = (slot: number, round = 1): Pvalue => ({
  slot: decreeNumber(slot),
  proposal: { ballot: { round, node: rival }, value: commandOf(slot + 1) },
});

/** A proposer that knows its acceptors. Its methods return the effects of their last input. */
class ProposerStand {
  readonly #proposer: Proposer = createProposer({
    self,
    groupMembers: { clients: [], proposers: [], acceptors, learners: [] },
    bugs: new Set(),
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
    logSettings: {
      members: acceptors,
      joiners: [],
      quorums,
      app: 'chat',
      window: 8,
      batchMax: 1,
      snapshotEvery: 1e9,
      skipSlot: null,
    },
  });

  constructor(recovered: readonly PersistRecord[] = []) {
    this.#step({ type: 'boot', incarnation: 1, canVote: true, session: 0, recovered, disk: 'own' });
    this.#proposer.configuration = configuration;
  }

  hear(from: NodeId, message: Message): readonly Effect[] {
    return this.#step({ type: 'message', from, disk: `disk${from}`, message });
  }

  /** Sends a probe, and answers it. Returns the ballot of the campaign that this starts, or null. */
  probe(decidedBelowAtFirst = 0): Ballot | null {
    this.#step({ type: 'timer', timer: { type: 'acceptor-probe', attempt: 0 } });
    return this.answerProbe(decidedBelowAtFirst);
  }

  /** The first two acceptors say that they hear no leader, and report no promise. */
  answerProbe(decidedBelowAtFirst = 0): Ballot | null {
    const effects = [a1, a2].flatMap((from) => {
      const decidedBelow = decreeNumber(from === a1 ? decidedBelowAtFirst : 0);
      return this.hear(from, {
        type: 'acceptor-status',
        nonce: this.#proposer.probeCount,
        hearsLeader: false,
        promised: null,
        decidedBelow,
        endSlot: decidedBelow,
        configuration,
        isActive: true,
      });
    });
    return effects.find((effect) => effect.type === 'scout')?.ballot ?? null;
  }

  /** By default, the promise is for round 1, has one part, and reports no vote. */
  promise(from: NodeId, given: Partial<LogMessage & { type: 'slot-promise' }> = {}): readonly Effect[] {
    const empty = { from: zero, compactedBelow: zero, stateVersion: 0, part: 0, parts: 1, pvalues: [] };
    return this.hear(from, { type: 'slot-promise', ballot: own(1), to: 'own', ...empty, ...given });
  }

  /** Fires the `lead` timer of round 1. Returns whether the proposer still campaigns or leads afterwards. */
  outlasts(ticks: number): boolean {
    const tick = () => this.#step({ type: 'timer', timer: { type: 'lead', ballot: own(1), attempt: 0 } });
    return Array.from({ length: ticks }, tick).every((effects) => effects.some(({ type }) => type === 'set-timer'));
  }

  /** Makes every new ballot get a grace period of two seconds, and lets that of the current ballot run out. */
  learnThatAnswersAreSlow(): void {
    const { patience } = this.#proposer;
    for (const round of [-1, 0]) recordAbandonedBallot(patience, own(round));
    patience.latenessMs = 1_000;
    patience.nowMs += 5_000;
  }

  #step(input: Input): readonly Effect[] {
    return stepBroadcastNode({ role: 'proposer', state: this.#proposer }, input);
  }
}

function createCandidate(): ProposerStand {
  const stand = new ProposerStand();
  expect(stand.probe()).toEqual(own(1));
  return stand;
}

const proposedIn = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap((effect) => (effect.type === 'propose' ? effect.proposal.value : []));

describe('a campaign', () => {
  test('without answers ends, and the next one has a higher ballot', () => {
    const stand = createCandidate();
    expect([stand.outlasts(campaignTicksMax - 1), stand.outlasts(1)]).toEqual([true, false]);
    expect(stand.probe()).toEqual(own(2));
  });

  test('goes on while the parts of a long promise arrive', () => {
    const stand = createCandidate();
    for (const part of [0, 1, 2]) {
      expect(stand.outlasts(campaignTicksMax / 2)).toBe(true);
      stand.promise(a1, { part, parts: 4 });
    }
  });

  test('has a higher round than any on the proposer’s disk, even if no acceptor reports one', () => {
    expect(new ProposerStand([{ type: 'log-round', round: 4 }]).probe()).toEqual(own(5));
  });

  test('has a higher round than a promise that the proposer has overheard', () => {
    const stand = new ProposerStand();
    stand.promise(a1, { ballot: own(4), to: 'a lost disk' });
    expect(stand.probe()).toEqual(own(5));
  });

  test('ends if a promise reports a higher ballot; the next one waits, and is higher still', () => {
    const stand = createCandidate();
    expect(stand.promise(a1, { pvalues: [voteIn(0, 4)] })).toMatchObject([{ type: 'preempted', by: { round: 4 } }]);
    for (let probe = 1; probe < backOffProbes; probe++) expect(stand.probe()).toBeNull();
    expect(stand.probe()).toEqual(own(5));
  });

  test('waits for acceptors that are far behind, until a whole probe interval shows no progress', () => {
    const stand = new ProposerStand();
    const ahead = reportedSlotsMax + 1;
    expect([stand.probe(ahead), stand.answerProbe(ahead), stand.probe(ahead)]).toEqual([null, null, own(1)]);
  });
});

describe('a leader', () => {
  test.each([
    ['first', 2, 0],
    ['last', 0, 2],
  ])('fills the gaps below the highest reported slot, if the %s promise reports it', (_, first, last) => {
    const stand = createCandidate();
    stand.promise(a1, { pvalues: [voteIn(first)] });
    expect(proposedIn(stand.promise(a2, { pvalues: [voteIn(last)] }))).toEqual([commandOf(1), noOp, commandOf(3)]);
  });

  test('passes one check-quorum with the votes of a quorum, and steps down at the next without them', () => {
    const stand = createCandidate();
    for (const from of [a1, a2]) stand.promise(from, { pvalues: [voteIn(0)] });
    const digests = [digestOfText(commandOf(1))];
    for (const from of [a1, a2]) stand.hear(from, { type: 'broadcast-accepted', ballot: own(1), first: zero, digests });
    expect([stand.outlasts(checkQuorumTicks), stand.outlasts(checkQuorumTicks)]).toEqual([true, false]);
  });
});

describe('after slow answers, a grace period begins', () => {
  test('with the proposer’s own campaign, which then outlasts its timeout', () => {
    const stand = new ProposerStand();
    stand.learnThatAnswersAreSlow();
    expect(stand.probe()).toEqual(own(1));
    expect(stand.outlasts(2 * campaignTicksMax)).toBe(true);
  });

  test('with its leadership, which then outlasts a check-quorum without answers', () => {
    const stand = createCandidate();
    stand.learnThatAnswersAreSlow();
    for (const from of [a1, a2]) stand.promise(from);
    expect(stand.outlasts(2 * checkQuorumTicks)).toBe(true);
  });

  test('with the ballot of a rival, which the proposer then leaves alone', () => {
    const stand = new ProposerStand();
    stand.learnThatAnswersAreSlow();
    stand.promise(a1, { ballot: { round: 1, node: rival }, to: 'the rival' });
    expect(stand.probe()).toBeNull();
  });
});
