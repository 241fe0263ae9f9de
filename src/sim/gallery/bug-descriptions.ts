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
    'An acceptor does not store what it accepted, so after a restart nobody may know a chosen value.',
    'ScyllaDB kept the Paxos state of a row for a limited time, and with it what was accepted (issue 6149, 2020).',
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
    'Accepting does not raise the promise, so an older proposal still replaces the one that was accepted.',
    'ScyllaDB had it in its lightweight transactions: a node accepted without regard to what it had accepted before ' +
      '(issue 6139, 2020).',
  ),
  'promise-omits-accepted': describeBug(
    'safe-at',
    'A promise does not report what its acceptor accepted, so the next proposer ' +
      'believes that it may propose its own value.',
  ),
  'keeps-first-accepted': describeBug(
    'safe-at',
    'An acceptor remembers and reports the first proposal that it accepted, not the highest.',
  ),
  'reports-promised-ballot': describeBug(
    'safe-at',
    'An acceptor reports its value with the ballot that it promised last, so an old value may replace a chosen one.',
  ),
  'votes-while-refusing': describeBug(
    'accept-respects-promise',
    'An acceptor rejects an accept but answers with a vote, so a proposer counts a quorum that does not exist.',
  ),
  'ballots-without-node': describeBug(
    'promise-monotone',
    'Acceptors compare only rounds, so two proposers can share a ballot and neither stops the other.',
  ),
  'answers-before-sync': describeBug(
    'promise-monotone',
    'A node answers before its disk is synced, so a crash at that moment breaks a promise.',
  ),
  'wiped-disk-votes': describeBug(
    'promise-monotone',
    'A node that lost its disk continues to vote, as if it had never promised anything.',
    'Paxos Made Live (2007), section 5.1, describes it, and lets such a replica watch for a while without a vote.',
  ),
  'half-is-a-quorum': describeBug(
    'safe-at',
    'Each node is content with half of the acceptors, but two halves need not overlap.',
  ),
  'small-phase-1-quorum': describeBug(
    'safe-at',
    'A proposer continues with one promise too few, so it may miss the acceptor that knows the chosen value.',
  ),
  'small-phase-2-quorum': describeBug(
    'chosen-means-quorum',
    'One vote too few counts as a quorum, so the next proposer may reach none of the voters.',
  ),
  'skips-prepare': describeBug(
    'safe-at',
    'A proposer begins with phase 2: it asks nobody what may have been chosen before.',
  ),
  'proposes-again-unprepared': describeBug(
    'safe-at',
    'A rejected proposer sends its proposal again with a higher ballot, without new promises.',
  ),
  'proposes-own-value': describeBug(
    'safe-at',
    'A proposer proposes the value of its client, whatever the promises report.',
  ),
  'adopts-first-report': describeBug(
    'safe-at',
    'A proposer adopts the report that arrives first instead of the one with the highest ballot.',
  ),
  'adopts-lowest-report': describeBug(
    'safe-at',
    'A proposer adopts the report with the lowest ballot instead of the highest.',
  ),
  'compares-node-first': describeBug(
    'safe-at',
    'A proposer compares the ballots of reports by node first and by round ' +
      'second, so an old one may outrank a new one.',
  ),
  'takes-report-for-decision': describeBug(
    'chosen-means-quorum',
    'A proposer treats a value that one acceptor has accepted as decided.',
  ),
  'counts-late-promises': describeBug(
    'safe-at',
    'A proposer counts promises for its older ballot, which say nothing about the new one.',
  ),
  'counts-promises-by-message': describeBug(
    'safe-at',
    'A proposer counts promises, not acceptors, so one that arrives twice is a quorum.',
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
    'A proposer keeps the votes for its last ballot when it begins the next, and counts them together.',
  ),
  'recomputes-value': describeBug(
    'one-value-per-ballot',
    'A late promise changes the value of the current ballot, so that resent accepts have another value.',
  ),
  'reuses-ballot': describeBug(
    'one-value-per-ballot',
    'A proposer does not store which ballot it uses, and after a restart uses it again for another value.',
    'Paxos Made Simple (2001), section 2.5, warns of it: a proposer keeps the ' +
      'highest number it tried in stable storage.',
  ),
  'believes-one-vote': describeBug(
    'learned-means-chosen',
    'A learner treats the first vote that it receives as a decision.',
  ),
  'counts-votes-by-message': describeBug(
    'learned-means-chosen',
    'A learner counts votes, not voters, so one that arrives twice is a quorum.',
  ),
  'counts-across-ballots': describeBug(
    'learned-means-chosen',
    'A learner adds up votes of different ballots, although no single ballot may have a quorum.',
    'The Raft paper (2014), section 5.4.2 and figure 8, warns of its counterpart: counting copies of an older term.',
  ),
  'answers-with-a-vote': describeBug(
    'learned-means-chosen',
    'A learner that is asked for the decision answers with a vote that it heard.',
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
    'A promise omits the first slot that it was asked for, so the next leader believes that this slot is empty.',
  ),
  'forgets-mark': describeLogBug(
    'safe-at',
    'A promise does not say which slots its acceptor has compacted, so a leader believes that they are empty.',
  ),
  'one-part-is-a-promise': describeLogBug(
    'safe-at',
    'A leader counts a promise of several parts after its first part, and ignores what the others report.',
  ),
  'joiner-votes': describeLogBug(
    'membership',
    'A replica that joins votes at once, and leaders count its votes, although the log has not made it a member yet.',
  ),
  'wiped-member-votes': describeLogBug(
    'membership',
    'A member is recognised by its number and not by its disk, so it still votes after its disk was emptied.',
  ),
  'snapshot-lowers-promise': describeLogBug(
    'promise-monotone',
    'Installing a snapshot also resets the acceptor, which forgets what it had promised.',
  ),
  'raises-mark-at-restart': describeLogBug(
    'progress',
    'A restarted acceptor claims that it compacted all slots of its snapshot, so a leader that needs ' +
      'them waits forever.',
  ),
  'adopts-lowest-pvalue': describeLogBug(
    'safe-at',
    'Of the proposals reported for a slot, a leader adopts the one with the lowest ballot, not the highest.',
  ),
  'proposes-over-reports': describeLogBug(
    'safe-at',
    'A new leader puts no-ops into slots for which promises report commands.',
  ),
  'fills-holes-early': describeLogBug(
    'safe-at',
    'A leader proposes in slots for which it has no full quorum of promises yet, and first fills gaps with no-ops.',
  ),
  'recomputes-batch': describeLogBug(
    'one-value-per-ballot',
    'A leader that resends a slot adds commands that have arrived since, so one ballot has two values.',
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
    'A leader that learns a decision of a higher ballot keeps leading, and claims the decision for its own ballot.',
  ),
  'leads-after-snapshot': describeLogBug(
    'agreement',
    'A leader keeps leading after a snapshot has replaced its own proposals, and reports these proposals as decided.',
  ),
  'proposes-over-decision': describeLogBug(
    'agreement',
    'A candidate that learns a decision still becomes leader, and proposes another value in the decided slot.',
  ),
  'decides-across-ballots': describeLogBug(
    'applied-is-prefix',
    'A replica that hears that a slot is decided assumes the value it accepted there, whatever its ballot was.',
  ),
  'applies-over-holes': describeLogBug(
    'total-order',
    'A replica that misses a slot skips it and continues with the next one that it knows.',
  ),
  'remembers-last-sequence': describeLogBug(
    'executed-once',
    'Of each client only the last sequence number is remembered, so a command that was overtaken is never executed.',
  ),
  'executes-again': describeLogBug(
    'executed-once',
    'A command that is decided a second time is executed a second time.',
  ),
  'reads-below-decided': describeLogBug(
    'linearizability',
    'A read waits for the slots that its leader knows to be decided, but others may be decided, too.',
  ),
  'reads-unconfirmed': describeLogBug(
    'linearizability',
    'A leader does not wait for answers to its heartbeats, so an isolated one answers reads from old state.',
  ),
  'snapshot-without-clients': describeLogBug(
    'executed-once',
    'Snapshots contain the state but not which commands were executed, so a resent one is executed again.',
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
    'A membership change takes effect in the next slot, although later slots are already in flight.',
  ),
  'founds-twice': describeLogBug(
    'membership',
    'A replica that lost its disk bootstraps the cluster again, although the others remember that it exists.',
  ),
  'believes-any-run': describeLogBug(
    'agreement',
    'A replica accepts messages of every sender with its cluster id, even if the sender keeps an older log.',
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
    sentence: 'A learner uses the first configuration that it receives, although this may be one of an earlier run.',
    known: null,
  },
  'unites-runs': {
    breaks: 'agreement',
    sentence:
      'After a restart of all nodes, a proposer counts acceptors of two runs, so old proposals replace decisions.',
    known: null,
  },
  'forgets-table-in-force': {
    breaks: 'progress',
    sentence:
      'A restarted acceptor does not know which configuration is active, and uses one that never became active.',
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
      'If a proposer runs as two processes, each counts the promises to the other, and both lead in the same ballot.',
    known: null,
  },
  'reuses-round-of-unseated': {
    breaks: 'agreement',
    sentence: 'A proposer ignores the rounds that acceptors without a vote report, and uses a ballot a second time.',
    known: null,
  },
  'counts-votes-without-digest': {
    breaks: 'agreement',
    sentence: 'A learner counts all votes of a ballot, even if their digest does not belong to the value.',
    known: null,
  },
  'tells-each-value-once': {
    breaks: 'all-learned',
    sentence: 'A learner prints equal values of a slot once, though each of them was submitted.',
    known: null,
  },
};
