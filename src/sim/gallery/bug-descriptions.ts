/** Describes each bug: what is wrong, which property it violates first, and which real system or paper had it. */
import type { PropertyName } from '../../checker/verdict/verdict.js';
import type { BroadcastBugName, SingleDecreeBugName, LogBugName } from '../../paxos/bugs.js';

export type BugDescription = {
  /** Describes the bug in a few short sentences. */
  readonly sentence: string;
  /**
   * The first property that the bug violates. If the bug violates a more specific property before it breaks agreement,
   * this field names the more specific one.
   */
  readonly breaks: PropertyName;
  /** A real system that had this bug, or a paper that describes it. Null if we know of none for certain. */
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
    'The database ScyllaDB let its stored Paxos state expire, including the accepted value (issue 6149, 2020).',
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
    'When an acceptor accepts a proposal, it does not raise its promise to that ballot. So a proposal with a ' +
      'lower ballot can still overwrite the accepted value.',
    'The database ScyllaDB had this bug in its Paxos-based transactions. A node could accept a lower ballot after ' +
      'accepting a higher one (issue 6139, 2020).',
  ),
  'promise-omits-accepted': describeBug(
    'safe-at',
    'A promise does not report what its acceptor accepted, so the next proposer ' +
      'believes that it may propose its own value.',
  ),
  'keeps-first-accepted': describeBug(
    'safe-at',
    'An acceptor remembers and reports the first proposal that it accepted, not the one with the highest ballot.',
  ),
  'reports-promised-ballot': describeBug(
    'safe-at',
    'In a promise, an acceptor labels its accepted value with the wrong ballot: the one that it last promised. ' +
      'So an old value may look like the newest.',
  ),
  'votes-while-refusing': describeBug(
    'accept-respects-promise',
    'An acceptor replies "accepted" to a proposal that it rejected, so a proposer counts a quorum that does not exist.',
  ),
  'ballots-without-node': describeBug(
    'promise-monotone',
    'Acceptors compare only the rounds of ballots, and ignore the node ids. So an acceptor that has promised 1.p1 ' +
      'still accepts the lower ballot 1.p0.',
  ),
  'answers-before-sync': describeBug(
    'promise-monotone',
    'A node answers before its disk is synced, so a crash at that moment breaks a promise.',
  ),
  'wiped-disk-votes': describeBug(
    'promise-monotone',
    'A node that lost its disk continues to vote, as if it had never promised anything.',
    'Paxos Made Live (2007), section 5.1, describes this problem: a replica that has lost its disk must not vote ' +
      'until it has watched a new instance of Paxos from start to finish.',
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
    'A proposer must adopt the accepted value with the highest ballot. Here, it compares ballots by node id ' +
      'first, not by round. So it may adopt an old value instead of the newest one.',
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
    'A proposer counts promise messages, not their senders, so a duplicated promise can complete a quorum.',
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
    'A proposer changes its proposed value when a late promise arrives. If it then resends its accept message, ' +
      'one ballot has two values.',
  ),
  'reuses-ballot': describeBug(
    'one-value-per-ballot',
    'A proposer does not store which ballot it uses, and after a restart uses it again for another value.',
    'Paxos Made Simple (2001), section 2.5, warns of this bug: a proposer must keep the highest number it tried ' +
      'in stable storage.',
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
    'The Raft paper (2014), section 5.4.2 and figure 8, warns of a similar bug: a leader treats an entry of an ' +
      'earlier leader as decided, just because a majority has a copy of it.',
  ),
  'answers-with-a-vote': describeBug(
    'learned-means-chosen',
    'When asked for the decision, a learner answers with a value for which it has only seen a vote.',
  ),
  'never-asks-itself': describeBug(
    'progress',
    'A node is both learner and acceptor. It asks the other nodes for their votes, but leaves out its own vote, ' +
      'so it may never find a quorum.',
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
    'A prepare asks about a range of slots, but the promise leaves out the first of them. So the new leader ' +
      'believes that this slot is empty.',
  ),
  'forgets-mark': describeLogBug(
    'safe-at',
    'An acceptor discards old slots after a snapshot, but does not say so in its promise. So a new leader ' +
      'believes that these slots are empty.',
  ),
  'one-part-is-a-promise': describeLogBug(
    'safe-at',
    'A long promise is split into several messages. The leader reads only the first message and ignores the rest.',
  ),
  'joiner-votes': describeLogBug(
    'membership',
    'A joining replica starts to vote before it is a member, and leaders count its votes.',
  ),
  'wiped-member-votes': describeLogBug(
    'membership',
    'A replica loses its disk, and so forgets its promises. It should no longer vote, but the other replicas still ' +
      'count its votes.',
  ),
  'snapshot-lowers-promise': describeLogBug(
    'promise-monotone',
    'Installing a snapshot also resets the acceptor, which forgets what it had promised.',
  ),
  'raises-mark-at-restart': describeLogBug(
    'progress',
    'A restarted replica wrongly reports that it has replaced some votes with a snapshot. So a new leader waits ' +
      'for that snapshot. If the replica goes down before sending it, the leader may wait forever.',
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
    'A leader proposes commands or no-ops too early, before it has a quorum of promises for their slots.',
  ),
  'recomputes-batch': describeLogBug(
    'one-value-per-ballot',
    'When a leader resends an accept message, it adds new commands to the proposed batch, so one ballot has two ' +
      'values.',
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
    'An old leader proposes x for a slot, then learns that y won under a new leader. It should step down, but ' +
      'instead tells its followers "this slot is decided". A follower that accepted x assumes that x won.',
  ),
  'leads-after-snapshot': describeLogBug(
    'agreement',
    'An old leader proposes x for a slot, then installs a snapshot in which y won that slot. It should step down, ' +
      'but instead tells its followers "this slot is decided". A follower that accepted x assumes that x won.',
  ),
  'proposes-over-decision': describeLogBug(
    'agreement',
    'A candidate learns that a slot is decided, but still becomes leader and proposes a different value for it.',
  ),
  'decides-across-ballots': describeLogBug(
    'applied-is-prefix',
    'When a slot is decided, a replica applies whichever value it has accepted there, even from a ballot that ' +
      'lost.',
  ),
  'applies-over-holes': describeLogBug(
    'total-order',
    'A replica skips a missing slot instead of waiting for it, and applies the next decided slot.',
  ),
  'remembers-last-sequence': describeLogBug(
    'executed-once',
    'Replicas remember only the highest command number of each client. If command 2 arrives before command 1, ' +
      'they take command 1 for a duplicate and never execute it.',
  ),
  'executes-again': describeLogBug(
    'executed-once',
    'A command that is decided a second time is executed a second time.',
  ),
  'reads-below-decided': describeLogBug(
    'linearizability',
    'A new leader answers a read before it has finished the slots that it took over. So the read may miss a ' +
      'write that the previous leader had completed.',
  ),
  'reads-unconfirmed': describeLogBug(
    'linearizability',
    'A leader answers reads without waiting for a quorum to confirm that it still leads. So a leader that was ' +
      'replaced returns outdated values.',
  ),
  'snapshot-without-clients': describeLogBug(
    'executed-once',
    'Snapshots do not record which commands were executed, so a resent command is executed again.',
  ),
  'answers-end-once': describeLogBug(
    'progress',
    'A client asks to end its session, and the answer is lost. The client asks again, but the replicas wrongly ' +
      'ignore the repeated request. So the client waits forever.',
  ),
  'counts-old-members': describeLogBug(
    'membership',
    'Votes of a removed member still count, even in slots that come after its removal.',
  ),
  'changes-at-once': describeLogBug(
    'membership',
    'A membership change takes effect too early, in the very next slot. The old members may already be voting on ' +
      'that slot.',
  ),
  'founds-twice': describeLogBug(
    'membership',
    'A replica that lost its disk forms a new cluster, although the other replicas still have the old one.',
  ),
  'believes-any-run': describeLogBug(
    'agreement',
    'The members of a cluster lose their disks and start a new log. One other replica still has the old log. The ' +
      'members trust this replica just because it has the same cluster id. So they copy its old decisions into the ' +
      'new log.',
  ),
};

// Bugs of an atomic broadcast.

export const broadcastBugDescriptions: { readonly [name in BroadcastBugName]: BugDescription } = {
  'founds-alone': {
    breaks: 'membership',
    sentence:
      'A quorum must store a new list of acceptors (a configuration) before anyone uses it. Here, proposers and ' +
      'learners use the list as soon as one acceptor has stored it.',
    known: null,
  },
  'believes-any-table': {
    breaks: 'membership',
    sentence:
      'A learner asks for the list of acceptors. A delayed list from an old cluster arrives, and the learner ' +
      'wrongly trusts it. So the learner ignores the votes of the real acceptors.',
    known: null,
  },
  'unites-runs': {
    breaks: 'agreement',
    sentence:
      'Proposers maintain the list of acceptors. Here, a proposer adds an acceptor that still has votes from an old ' +
      'cluster. An old vote can then replace a value that the new cluster has chosen.',
    known: null,
  },
  'forgets-table-in-force': {
    breaks: 'progress',
    sentence:
      'A proposer tries to change the list of acceptors, but fails. After a restart, one acceptor wrongly believes ' +
      'that the change succeeded. It then refuses valid prepare messages, so the cluster may be unable to elect a ' +
      'leader.',
    known: null,
  },
  'heeds-unseated-proposers': {
    breaks: 'agreement',
    sentence:
      'Acceptors must ignore a proposer that is left over from an old cluster. Here, they give it promises. So the ' +
      'old proposer can overwrite a value that the new cluster has chosen.',
    known: null,
  },
  'tells-unwritten-knowledge': {
    breaks: 'all-learned',
    sentence:
      'Acceptors report a slot as decided before they save the decision to disk. So a new leader skips that slot. ' +
      'If the acceptors then restart, they forget the decision, and the learners may never get the value.',
    known: null,
  },
  'counts-twins-promises': {
    breaks: 'agreement',
    sentence:
      'Two proposer processes were started with the same id. Each also counts the promises given to the other, so ' +
      'both lead with the same ballot.',
    known: null,
  },
  'reuses-round-of-unseated': {
    breaks: 'agreement',
    sentence:
      'A restarted proposer asks the acceptors which ballots were already used. It wrongly ignores the answer of a ' +
      'newly added acceptor. So it may use the same ballot twice.',
    known: null,
  },
  'counts-votes-without-digest': {
    breaks: 'agreement',
    sentence:
      'Values and votes reach a learner in separate messages. The learner does not check which value a vote is for. ' +
      'So it may count votes for x as votes for y.',
    known: null,
  },
  'tells-each-value-once': {
    breaks: 'all-learned',
    sentence:
      'A value that is submitted twice must be printed twice. But if both copies are batched into one slot, a ' +
      'learner prints only one.',
    known: null,
  },
};
