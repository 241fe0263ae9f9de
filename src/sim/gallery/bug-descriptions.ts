/** Describes each bug: what is wrong, which property shows it first, and which real system or paper had it. */
import type { PropertyName } from '../../checker/verdict.js';
import type { BroadcastBugName, SingleDecreeBugName, LogBugName } from '../../paxos/bugs.js';

export type BugDescription = {
  /** Describes the bug in a whole sentence. */
  readonly sentence: string;
  /** The first property other than agreement that the bug violates. */
  readonly breaks: PropertyName;
  /** A system or paper that shipped or describes the bug; null if none is known for certain. */
  readonly known: string | null;
};

const noKnownIncident = null;

const describeBug = (
  breaks: PropertyName,
  sentence: string,
  known: string | null = noKnownIncident,
): BugDescription => ({
  sentence,
  breaks,
  known,
});

export const singleDecreeBugDescriptions: { readonly [name in SingleDecreeBugName]: BugDescription } = {
  'forgets-promise': describeBug(
    'promise-monotone',
    'An acceptor does not store its promise, so after a restart it accepts what it had promised to reject.',
  ),
  'forgets-accepted': describeBug(
    'accept-respects-promise',
    'An acceptor does not store what it accepted, so a chosen value can be lost in a restart.',
    'ScyllaDB let the Paxos state of a row expire, including the accepted value (issue 6149, 2020).',
  ),
  'accepts-below-promise': describeBug(
    'accept-respects-promise',
    'An acceptor accepts any ballot, even below its promise.',
  ),
  'promises-any-ballot': describeBug(
    'promise-monotone',
    'An acceptor promises a lower ballot after a higher one, and forgets the higher one.',
  ),
  'accept-keeps-promise': describeBug(
    'accept-respects-promise',
    'An acceptor does not raise its promise when it accepts, so an older proposal can overwrite the accepted one.',
    'ScyllaDB had this bug in its lightweight transactions: a node accepted a proposal regardless of earlier ones ' +
      '(issue 6139, 2020).',
  ),
  'promise-omits-accepted': describeBug(
    'safe-at',
    'A promise does not report what its acceptor accepted, so the next proposer ' +
      'believes that it may propose its own value.',
  ),
  'keeps-first-accepted': describeBug(
    'safe-at',
    'An acceptor remembers and reports the first proposal that it accepted instead of the highest.',
  ),
  'reports-promised-ballot': describeBug(
    'safe-at',
    'An acceptor reports its value with the promised ballot instead of the accepted one, so an old value may win.',
  ),
  'votes-while-refusing': describeBug(
    'accept-respects-promise',
    'An acceptor replies "accepted" to a proposal that it rejected, so a proposer counts a quorum that does not exist.',
  ),
  'ballots-without-node': describeBug(
    'promise-monotone',
    'Acceptors compare ballots by round only, so two proposers in the same round do not pre-empt each other.',
  ),
  'answers-before-sync': describeBug(
    'promise-monotone',
    'A node answers before its disk is synced, so a crash at that moment breaks a promise.',
  ),
  'wiped-disk-votes': describeBug(
    'promise-monotone',
    'A node that lost its disk continues to vote, as if it had never promised anything.',
    'Paxos Made Live (2007), section 5.1, describes this problem: such a replica must not vote for a while.',
  ),
  'half-is-a-quorum': describeBug(
    'safe-at',
    'Nodes treat half of the acceptors as a quorum instead of a majority, so two quorums might not overlap.',
  ),
  'small-phase-1-quorum': describeBug(
    'safe-at',
    'A proposer continues with one promise too few, so it may miss the acceptor that knows the chosen value.',
  ),
  'small-phase-2-quorum': describeBug(
    'chosen-means-quorum',
    'The phase-2 quorum is one vote too small, so the next proposer may miss every acceptor that voted.',
  ),
  'skips-prepare': describeBug(
    'safe-at',
    'A proposer skips phase 1, so it never finds out whether a value may already be chosen.',
  ),
  'proposes-again-unprepared': describeBug(
    'safe-at',
    'A rejected proposer sends its proposal again with a higher ballot, without new promises.',
  ),
  'proposes-own-value': describeBug(
    'safe-at',
    'A proposer proposes the value of its own client, even if a promise reports an accepted value.',
  ),
  'adopts-first-report': describeBug(
    'safe-at',
    'A proposer adopts the first value reported in a promise instead of the value with the highest ballot.',
  ),
  'adopts-lowest-report': describeBug(
    'safe-at',
    'A proposer adopts the accepted value with the lowest ballot instead of the highest.',
  ),
  'compares-node-first': describeBug(
    'safe-at',
    'A proposer compares the ballots of accepted values by node first instead of by ' +
      'round, so an old value may outrank a newer one.',
  ),
  'takes-report-for-decision': describeBug(
    'chosen-means-quorum',
    'A proposer treats a value as decided even if only one acceptor has accepted it.',
  ),
  'counts-late-promises': describeBug(
    'safe-at',
    'A proposer counts late promises for its earlier ballot as promises for its new ballot.',
  ),
  'counts-promises-by-message': describeBug(
    'safe-at',
    'A proposer counts promises instead of acceptors, so a duplicated promise can complete a quorum.',
  ),
  'takes-rejection-for-promise': describeBug(
    'safe-at',
    'A proposer counts any answer to its prepare as a promise, even a rejection.',
  ),
  'takes-rejection-for-vote': describeBug(
    'chosen-means-quorum',
    'A proposer counts any answer to its accept as a vote, even a rejection.',
  ),
  'keeps-old-votes': describeBug(
    'chosen-means-quorum',
    'A proposer counts the votes for its previous ballot together with the votes for its new ballot.',
  ),
  'recomputes-value': describeBug(
    'one-value-per-ballot',
    'A late promise changes the value of the current ballot, so resent accepts carry a different value.',
  ),
  'reuses-ballot': describeBug(
    'one-value-per-ballot',
    'A proposer does not store which ballot it uses, and after a restart uses it again for another value.',
    'Paxos Made Simple (2001), section 2.5, warns of this: a proposer must keep the ' +
      'highest number it tried in stable storage.',
  ),
  'believes-one-vote': describeBug(
    'learned-means-chosen',
    'A learner treats the first vote that it receives as a decision.',
  ),
  'counts-votes-by-message': describeBug(
    'learned-means-chosen',
    'A learner counts votes instead of voters, so a duplicated vote can complete a quorum.',
  ),
  'counts-across-ballots': describeBug(
    'learned-means-chosen',
    'A learner adds up votes from different ballots, so it may decide although no ballot has a quorum.',
    'The Raft paper (2014), section 5.4.2 and figure 8, warns of a similar bug: counting copies of old-term entries.',
  ),
  'answers-with-a-vote': describeBug(
    'learned-means-chosen',
    'When asked for the decision, a learner answers with a value for which it has only seen a vote.',
  ),
  'never-asks-itself': describeBug(
    'progress',
    'A learner asks all other nodes for their votes, but not its own acceptor, so it may never find a quorum.',
  ),
};

// Bugs of a replicated log.

const describeLogBug = (breaks: PropertyName, sentence: string, known: string | null = null): BugDescription => ({
  sentence,
  breaks,
  known,
});

export const logBugDescriptions: { readonly [name in LogBugName]: BugDescription } = {
  'omits-slots-from-promise': describeLogBug(
    'safe-at',
    'A promise omits the first slot that the prepare asked about, so the new leader believes that this slot is empty.',
  ),
  'forgets-mark': describeLogBug(
    'safe-at',
    'A promise does not say which slots its acceptor has compacted, so a leader believes that they are empty.',
  ),
  'one-part-is-a-promise': describeLogBug(
    'safe-at',
    'When a promise arrives in several parts, a leader reads only the first part and ignores the rest.',
  ),
  'joiner-votes': describeLogBug(
    'membership',
    'A joining replica starts to vote before it is a member, and leaders count its votes.',
  ),
  'wiped-member-votes': describeLogBug(
    'membership',
    'A member is identified only by its number, not by its disk, so it still votes after its disk is wiped.',
  ),
  'snapshot-lowers-promise': describeLogBug(
    'promise-monotone',
    'Installing a snapshot also resets the acceptor, which forgets what it had promised.',
  ),
  'raises-mark-at-restart': describeLogBug(
    'progress',
    'A restarted acceptor wrongly reports all slots in its snapshot as compacted, so a leader that needs ' +
      'them waits forever.',
  ),
  'adopts-lowest-pvalue': describeLogBug(
    'safe-at',
    'For each slot, a new leader adopts the accepted value with the lowest ballot instead of the highest.',
  ),
  'proposes-over-reports': describeLogBug(
    'safe-at',
    'A new leader proposes no-ops instead of the accepted commands that the promises report.',
  ),
  'fills-holes-early': describeLogBug(
    'safe-at',
    'A leader proposes in slots, and fills gaps with no-ops, before it has a quorum of promises for these slots.',
  ),
  'recomputes-batch': describeLogBug(
    'one-value-per-ballot',
    'When a leader resends an accept, it adds newly arrived commands, so one ballot has two values.',
  ),
  'counts-refusals': describeLogBug(
    'learned-means-chosen',
    'A leader counts any answer to its accept as a vote, even a rejection.',
  ),
  'counts-votes-of-other-ballots': describeLogBug(
    'learned-means-chosen',
    'A leader that is elected again counts votes for its earlier ballot as votes for its new one.',
  ),
  'claims-above-its-ballot': describeLogBug(
    'agreement',
    'A leader keeps leading after a higher ballot has decided a slot, and reports it as decided in its own ballot.',
  ),
  'leads-after-snapshot': describeLogBug(
    'agreement',
    'A leader keeps leading after a snapshot has replaced its own proposals, and reports these proposals as decided.',
  ),
  'proposes-over-decision': describeLogBug(
    'agreement',
    'A candidate learns that a slot is decided, but still becomes leader and proposes a different value for it.',
  ),
  'decides-across-ballots': describeLogBug(
    'applied-is-prefix',
    'When a slot is decided, a replica applies the value that it accepted, even if that value is from another ballot.',
  ),
  'applies-over-holes': describeLogBug(
    'total-order',
    'A replica skips a missing slot instead of waiting for it, and applies the next decided slot.',
  ),
  'remembers-last-sequence': describeLogBug(
    'executed-once',
    'Replicas remember only the last sequence number of a client, so a command that is overtaken is never executed.',
  ),
  'executes-again': describeLogBug(
    'executed-once',
    'A command that is decided a second time is executed a second time.',
  ),
  'reads-below-decided': describeLogBug(
    'linearizability',
    'A read waits only for the slots that the leader knows are decided, so it may miss a completed write.',
  ),
  'reads-unconfirmed': describeLogBug(
    'linearizability',
    'A leader does not wait for answers to its heartbeats, so an isolated leader serves stale reads.',
  ),
  'snapshot-without-clients': describeLogBug(
    'executed-once',
    'Snapshots do not record which commands were executed, so a resent command is executed again.',
  ),
  'answers-end-once': describeLogBug(
    'progress',
    'The command that ends a session is answered only once. If the answer is lost, the client waits forever.',
  ),
  'counts-old-members': describeLogBug(
    'membership',
    'Votes of former members still count, even in slots of later configurations.',
  ),
  'changes-at-once': describeLogBug(
    'membership',
    'A membership change takes effect in the very next slot, even if later slots are already in flight.',
  ),
  'founds-twice': describeLogBug(
    'membership',
    'A replica that lost its disk forms a new cluster, although the other replicas still have the old one.',
  ),
  'believes-any-run': describeLogBug(
    'agreement',
    'A replica checks only the cluster id of a sender, so it trusts replicas that have the log of an earlier run.',
  ),
};

// Bugs of an atomic broadcast.

export const broadcastBugDescriptions: { readonly [name in BroadcastBugName]: BugDescription } = {
  'founds-alone': {
    breaks: 'membership',
    sentence: 'A proposer or learner treats a configuration as active as soon as a single acceptor has persisted it.',
    known: null,
  },
  'believes-any-table': {
    breaks: 'membership',
    sentence: 'A learner uses the first configuration that it receives, even if it comes from an earlier run.',
    known: null,
  },
  'unites-runs': {
    breaks: 'agreement',
    sentence:
      'After the cluster restarts, a proposer mixes acceptors of the old and new run, so old values replace decisions.',
    known: null,
  },
  'forgets-table-in-force': {
    breaks: 'progress',
    sentence: 'A restarted acceptor forgets which configuration is active, and uses one that never took effect.',
    known: null,
  },
  'heeds-unseated-proposers': {
    breaks: 'agreement',
    sentence:
      'An acceptor gives promises to every proposer, even if the proposer uses the configuration of an earlier run.',
    known: null,
  },
  'tells-unwritten-knowledge': {
    breaks: 'all-learned',
    sentence:
      'An acceptor reports a decision before the decision is on its disk, so the next leader may miss this decision.',
    known: null,
  },
  'counts-twins-promises': {
    breaks: 'agreement',
    sentence:
      'If a proposer runs as two processes, each counts promises meant for the other, so both lead in one ballot.',
    known: null,
  },
  'reuses-round-of-unseated': {
    breaks: 'agreement',
    sentence: 'A proposer ignores the rounds reported by non-voting acceptors, so it uses the same ballot twice.',
    known: null,
  },
  'counts-votes-without-digest': {
    breaks: 'agreement',
    sentence: 'A learner counts every vote in a ballot, even a vote whose digest (hash) is that of a different value.',
    known: null,
  },
  'tells-each-value-once': {
    breaks: 'all-learned',
    sentence: 'If the same value was submitted twice and both copies are in one slot, a learner prints it only once.',
    known: null,
  },
};
