/** Describes each bug: what is wrong, which property it violates first, and which real system or paper had it. */
import type { PropertyName } from '../../checker/verdict/verdict.js';
import type { BroadcastBugName, SingleDecreeBugName, LogBugName } from '../../paxos/bugs.js';

export type BugDescription = {
  /** Describes the bug in a few short sentences. */
  readonly sentence: string;
  /** The first property that the bug violates. The bug may go on to violate others, such as agreement. */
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
    'Bug: an acceptor does not save its promise to disk. After a restart, it accepts ballots that it had promised ' +
      'to reject.',
  ),
  'forgets-accepted': describeBug(
    'accept-respects-promise',
    'Bug: an acceptor does not save its accepted value to disk, so a restart can erase a chosen value.',
    'The database ScyllaDB had a similar bug: a node could delete an accepted value after a time limit (issue ' +
      '6149, 2020).',
  ),
  'accepts-below-promise': describeBug(
    'accept-respects-promise',
    'Bug: an acceptor accepts a proposal even if it has promised a higher ballot.',
  ),
  'promises-any-ballot': describeBug(
    'promise-monotone',
    'Bug: an acceptor promises a lower ballot after a higher one, and forgets its promise for the higher ballot.',
  ),
  'accept-keeps-promise': describeBug(
    'accept-respects-promise',
    'Bug: an acceptor that has voted in a ballot does not reject lower ballots. So an older proposal can overwrite ' +
      'its vote.',
    'The database ScyllaDB had this bug in its Paxos-based transactions. A node could accept a lower ballot after ' +
      'accepting a higher one (issue 6139, 2020).',
  ),
  'promise-omits-accepted': describeBug(
    'safe-at',
    'Bug: an acceptor leaves its accepted value out of its promise. So the next proposer believes that any value ' +
      'may be proposed.',
  ),
  'keeps-first-accepted': describeBug(
    'safe-at',
    'Bug: an acceptor remembers and reports the first proposal that it accepted, not the one with the highest ' +
      'ballot.',
  ),
  'reports-promised-ballot': describeBug(
    'safe-at',
    'An acceptor votes in one ballot, and later promises a higher one. Bug: it then reports its vote as if it were ' +
      'cast in the higher ballot. So an old vote can look like the newest.',
  ),
  'votes-while-refusing': describeBug(
    'accept-respects-promise',
    'Bug: an acceptor rejects a proposal, but still replies "accepted". So the proposer counts a quorum that does ' +
      'not exist.',
  ),
  'ballots-without-node': describeBug(
    'promise-monotone',
    'A ballot is a round number plus a proposer id that breaks ties: 1.p0 is lower than 1.p1. Bug: acceptors ' +
      'compare only the round numbers. So an acceptor that has promised 1.p1 still accepts 1.p0.',
  ),
  'answers-before-sync': describeBug(
    'promise-monotone',
    'Bug: a node sends its promise or vote before saving it to disk. If the node crashes between the two steps, ' +
      'it forgets what it sent.',
  ),
  'wiped-disk-votes': describeBug(
    'promise-monotone',
    'Bug: a node that lost its disk continues to vote, as if it had never promised anything.',
    'In Paxos Made Live (2007), section 5.1, a replica that lost its disk waits until the others have started and ' +
      'decided a new slot. It votes only after that, so that it cannot break a forgotten promise for an older slot.',
  ),
  'half-is-a-quorum': describeBug(
    'safe-at',
    'Bug: a quorum needs only half of the acceptors, instead of more than half. So two quorums may have no ' +
      'acceptor in common.',
  ),
  'small-phase-1-quorum': describeBug(
    'safe-at',
    'Bug: a proposer starts phase 2 with one promise too few. So it may miss the acceptor that would have ' +
      'reported the chosen value.',
  ),
  'small-phase-2-quorum': describeBug(
    'chosen-means-quorum',
    'Bug: a value is treated as chosen although it is one vote short of a quorum. So a later ballot may choose a ' +
      'different value.',
  ),
  'skips-prepare': describeBug(
    'safe-at',
    'Bug: a proposer skips phase 1 (prepare and promise), so it never finds out whether a value may already be ' +
      'chosen.',
  ),
  'proposes-again-unprepared': describeBug(
    'safe-at',
    'Bug: after a rejection, a proposer proposes its value again with a higher ballot, without first collecting ' +
      'promises for that ballot.',
  ),
  'proposes-own-value': describeBug(
    'safe-at',
    'Bug: a proposer proposes its own value, even if a promise reports that another value was already accepted.',
  ),
  'adopts-first-report': describeBug(
    'safe-at',
    'Bug: if promises report several accepted values, a proposer takes the one that arrives first. It should take ' +
      'the one with the highest ballot.',
  ),
  'adopts-lowest-report': describeBug(
    'safe-at',
    'Bug: if promises report several accepted values, a proposer takes the one with the lowest ballot. It should ' +
      'take the one with the highest ballot.',
  ),
  'compares-node-first': describeBug(
    'safe-at',
    'If promises report several votes, a proposer must adopt the value with the highest ballot. Bug: it compares ' +
      'ballots by node id first, instead of by round. So it may adopt an outdated value.',
  ),
  'takes-report-for-decision': describeBug(
    'chosen-means-quorum',
    'Bug: a proposer treats a value as chosen just because one promise reports it as accepted.',
  ),
  'counts-late-promises': describeBug(
    'safe-at',
    'A proposer starts a new ballot. Then promises for its old ballot arrive late. Bug: it counts them for the new ' +
      'ballot.',
  ),
  'counts-promises-by-message': describeBug(
    'safe-at',
    'Bug: if the network duplicates a promise, a proposer counts it twice. So it may see a quorum where there is ' +
      'none.',
  ),
  'takes-rejection-for-promise': describeBug(
    'safe-at',
    'Bug: a proposer counts any answer to its prepare message as a promise, even a rejection.',
  ),
  'takes-rejection-for-vote': describeBug(
    'chosen-means-quorum',
    'Bug: a proposer counts any answer to its accept message as a vote, even a rejection.',
  ),
  'keeps-old-votes': describeBug(
    'chosen-means-quorum',
    'Bug: a proposer counts the votes for its previous ballot together with the votes for its new ballot.',
  ),
  'recomputes-value': describeBug(
    'one-value-per-ballot',
    'Bug: a proposer changes its proposed value when a late promise arrives. If it then resends its accept ' +
      'message, it proposes two different values in the same ballot.',
  ),
  'reuses-ballot': describeBug(
    'one-value-per-ballot',
    'Bug: a proposer does not save its ballot to disk. After a restart, it uses the same ballot again for another ' +
      'value.',
    'Paxos Made Simple (2001), section 2.5, requires a proposer to keep its highest ballot on disk.',
  ),
  'believes-one-vote': describeBug(
    'learned-means-chosen',
    'Bug: a learner treats a value as chosen after a single vote, without waiting for a quorum.',
  ),
  'counts-votes-by-message': describeBug(
    'learned-means-chosen',
    'Bug: if the network duplicates a vote, a learner counts it twice. So it may see a quorum where there is none.',
  ),
  'counts-across-ballots': describeBug(
    'learned-means-chosen',
    'Bug: a learner adds up votes from different ballots. So it may treat a value as chosen although no ballot ' +
      'has a quorum of votes.',
    'The Raft paper (2014), section 5.4.2 and figure 8, shows a similar trap: a log entry from an earlier term ' +
      '(ballot) can be overwritten even after a majority has stored it.',
  ),
  'answers-with-a-vote': describeBug(
    'learned-means-chosen',
    'A learner is asked which value is chosen. Bug: it names a value, although it has not seen a quorum of votes ' +
      'for it.',
  ),
  'never-asks-itself': describeBug(
    'progress',
    'A node is both learner and acceptor. To learn the chosen value, it asks the other acceptors for their votes. ' +
      'Bug: it does not count its own vote. So it may never see a quorum.',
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
    'A new leader asks the acceptors what they accepted in a range of slots. Bug: their promises leave out the ' +
      'first slot of the range. So the leader believes that this slot is empty.',
  ),
  'forgets-mark': describeLogBug(
    'safe-at',
    'An acceptor deletes old slots to save space. Bug: it does not tell a new leader about this. So the leader ' +
      'believes that these slots were never used.',
  ),
  'one-part-is-a-promise': describeLogBug(
    'safe-at',
    'A promise that reports many accepted values is split into several messages. Bug: the leader reads only the ' +
      'first message, and misses the accepted values in the remaining messages.',
  ),
  'joiner-votes': describeLogBug(
    'membership',
    'Bug: a new replica votes before it has become a member of the cluster, and leaders count its votes.',
  ),
  'wiped-member-votes': describeLogBug(
    'membership',
    'A replica loses its disk, and with it all its promises, so it must no longer vote. Bug: the other replicas ' +
      'still count its votes.',
  ),
  'snapshot-lowers-promise': describeLogBug(
    'promise-monotone',
    "Bug: when a replica loads a snapshot (a copy of another replica's state), it forgets what it had promised.",
  ),
  'raises-mark-at-restart': describeLogBug(
    'progress',
    "Bug: a restarted replica claims that it has deleted a slot, although nobody else has that slot's decision. So " +
      'the new leader waits for a copy from this replica. If the replica crashes for good, the leader waits forever.',
  ),
  'adopts-lowest-pvalue': describeLogBug(
    'safe-at',
    'Bug: if promises report several accepted values for a slot, a new leader takes the one with the lowest ' +
      'ballot. It should take the one with the highest ballot.',
  ),
  'proposes-over-reports': describeLogBug(
    'safe-at',
    'A promise reports that a command was accepted in a slot. Bug: the new leader ignores this report, and ' +
      'proposes a no-op (an empty command) for that slot.',
  ),
  'fills-holes-early': describeLogBug(
    'safe-at',
    'Bug: a leader proposes values for slots before it has a quorum of promises for these slots.',
  ),
  'recomputes-batch': describeLogBug(
    'one-value-per-ballot',
    'Bug: when a leader resends an accept message, it adds new commands to the proposed value. So one ballot has ' +
      'two values for the same slot.',
  ),
  'counts-refusals': describeLogBug(
    'learned-means-chosen',
    'Bug: a leader counts any answer to its accept message as a vote, even a rejection.',
  ),
  'counts-votes-of-other-ballots': describeLogBug(
    'learned-means-chosen',
    'A replica leads for a second time, with a new ballot. Bug: it counts votes for its old ballot as votes ' +
      'for the new one.',
  ),
  'claims-above-its-ballot': describeLogBug(
    'agreement',
    'A leader proposes x for a slot, but learns that y was chosen under a newer leader. Bug: the old leader keeps ' +
      'leading, and sends its followers the news "this slot is decided". They have voted for x, so they assume that ' +
      'x won.',
  ),
  'leads-after-snapshot': describeLogBug(
    'agreement',
    'A leader proposes x for a slot, but y is chosen under a newer leader. The old leader loads a snapshot, and so ' +
      'skips the slot without seeing that y won. Bug: the old leader keeps leading, and tells its followers that the ' +
      'slot is decided. They have voted for x, so they assume that x won.',
  ),
  'proposes-over-decision': describeLogBug(
    'agreement',
    'A replica is trying to become leader. It learns that y was chosen for a slot, in a ballot higher than its ' +
      'own. Bug: the replica becomes leader anyway, and proposes another value for that slot.',
  ),
  'decides-across-ballots': describeLogBug(
    'applied-is-prefix',
    'A replica accepts command x for a slot, but command y is chosen instead. Bug: when the replica ' +
      'hears that the slot is decided, it executes x.',
  ),
  'applies-over-holes': describeLogBug(
    'total-order',
    'Bug: a replica that lacks the decision for a slot does not wait for it. The replica skips that slot and ' +
      'executes the next one.',
  ),
  'remembers-last-sequence': describeLogBug(
    'executed-once',
    "Each client numbers its commands. Bug: replicas remember only a client's highest number. If command 2 " +
      'arrives before command 1, they mistake command 1 for a duplicate and never execute it.',
  ),
  'executes-again': describeLogBug(
    'executed-once',
    'A resent command can be chosen in two slots. Bug: the replicas then execute it twice instead of once.',
  ),
  'reads-below-decided': describeLogBug(
    'linearizability',
    'Bug: a new leader answers a read before it has executed all commands decided under the previous leader. So ' +
      'the read may miss a completed write.',
  ),
  'reads-unconfirmed': describeLogBug(
    'linearizability',
    'Bug: a leader answers reads without waiting for a quorum to confirm that it is still the leader. So a leader ' +
      'that was replaced returns outdated values.',
  ),
  'snapshot-without-clients': describeLogBug(
    'executed-once',
    'To detect duplicates, replicas keep a list of the commands that they have executed. Bug: snapshots leave out ' +
      'this list. After loading a snapshot, a replica executes a resent command a second time.',
  ),
  'gives-up-too-soon': describeLogBug(
    'progress',
    'On slow links, a promise takes several seconds to come back. Bug: a candidate always gives up after ten ' +
      'prepares, however slow the links are. So no leader is ever elected.',
  ),
  'trusts-its-session-id': describeLogBug(
    'acknowledged-not-lost',
    'A new client happens to pick the session id of an earlier client. Bug: it does not ask whether the id is ' +
      "taken. Its command looks like a repetition, gets the earlier client's answer, and is never executed.",
  ),
  'answers-end-once': describeLogBug(
    'progress',
    'A client asks to end its session, but the answer is lost, so the client asks again. Bug: the replicas ignore ' +
      'the repeated request, and the client waits forever.',
  ),
  'counts-old-members': describeLogBug(
    'membership',
    'Bug: after a replica is removed from the cluster, its votes still count in later slots.',
  ),
  'changes-at-once': describeLogBug(
    'membership',
    'A command in slot 5 removes a replica. But that replica may already have voted in slot 6, so it must stay a ' +
      'member for a few more slots. Bug: the removal applies right away. The quorum for slot 6 then includes a ' +
      'non-member.',
  ),
  'founds-twice': describeLogBug(
    'membership',
    'Bug: a replica that lost its disk forms a new cluster, although the other replicas still have the old one.',
  ),
  'founds-on-timeout': describeLogBug(
    'membership',
    'The only first member loses its disk while it is cut off from the members that joined later. Bug: it takes ' +
      'their silence to mean that no cluster exists, and forms a second one.',
  ),
  'believes-any-run': describeLogBug(
    'agreement',
    'All members of a cluster lose their disks and start a new log. A replica that is not a member still has a ' +
      'copy of the old log. Bug: a member copies old decisions from that replica into the new log.',
  ),
};

// Bugs of an atomic broadcast.

export const broadcastBugDescriptions: { readonly [name in BroadcastBugName]: BugDescription } = {
  'founds-alone': {
    breaks: 'membership',
    sentence:
      'A new cluster may start only when a quorum of acceptors has agreed on who its members are. Bug: one acceptor ' +
      'is enough. So the other acceptors could start a second cluster.',
    known: null,
  },
  'believes-any-table': {
    breaks: 'membership',
    sentence:
      'The cluster was set up again from scratch, but an old message is still in the network. It lists the old ' +
      'acceptors. Bug: a learner believes that list, and ignores the votes of the new acceptors.',
    known: null,
  },
  'unites-runs': {
    breaks: 'agreement',
    sentence:
      'A cluster is set up again from scratch, but one acceptor still has its old votes. Bug: the new cluster lets ' +
      'this acceptor in. A leader mistakes an old vote for a current one, and overwrites a value that the new ' +
      'cluster has decided.',
    known: null,
  },
  'forgets-table-in-force': {
    breaks: 'progress',
    sentence:
      'A new list of members counts only after a quorum has saved it. Bug: after a restart, an acceptor uses a ' +
      'list that too few acceptors have saved. It rejects every proposer that uses the real list. If a quorum ' +
      'needs this acceptor, no leader can be elected.',
    known: null,
  },
  'heeds-unseated-proposers': {
    breaks: 'agreement',
    sentence:
      'The cluster was set up again from scratch, but one old proposer is still running. Bug: the new acceptors ' +
      'obey this proposer. So the old proposer can overwrite a value that the new cluster has chosen.',
    known: null,
  },
  'tells-unwritten-knowledge': {
    breaks: 'all-learned',
    sentence:
      'The acceptors tell a new leader that a slot is already decided, so the leader leaves that slot alone. Bug: ' +
      'the acceptors have not saved the decision to disk. After they restart, no node knows the decision, so the ' +
      'learners never get the value.',
    known: null,
  },
  'counts-twins-promises': {
    breaks: 'agreement',
    sentence:
      'Two proposers were started with the same id, so they can pick the same ballot. Bug: each one also counts ' +
      'the promises that were meant for the other. So both become leader with the same ballot.',
    known: null,
  },
  'reuses-round-of-unseated': {
    breaks: 'agreement',
    sentence:
      'A restarted proposer asks the acceptors which ballots are already used. Bug: the proposer ignores the ' +
      'answer of one acceptor, which it wrongly takes for a non-member. So the proposer may use the same ballot ' +
      'again, for a different value.',
    known: null,
  },
  'counts-votes-without-digest': {
    breaks: 'agreement',
    sentence:
      'Each vote contains a checksum of the value that it is for. Bug: a learner ignores the checksum. So the ' +
      'learner may count votes for one value as votes for another.',
    known: null,
  },
  'tells-each-value-once': {
    breaks: 'all-learned',
    sentence:
      'If clients submit two equal values, a learner must print both. Bug: if both copies are decided together in ' +
      'one slot, the learner prints only one.',
    known: null,
  },
  'keeps-losing-table': {
    breaks: 'progress',
    sentence:
      'A learner adopts a list of acceptors that was saved but never came into force. Bug: it keeps this list, and ' +
      'ignores the list that won. Once the acceptors of the old list are gone, it prints nothing more.',
    known: null,
  },
};
