/** The deliberately broken versions of the replicated log. */
import { type LogBugName, logBugNames } from '../../../paxos/bugs.js';
import { brokenVersionsOf, type BugDescription, describeBug, type Gallery } from '../../../sim/gallery/gallery.js';

const logBugDescriptions: { readonly [name in LogBugName]: BugDescription } = {
  'omits-slots-from-promise': describeBug(
    'safe-at',
    'A new leader asks the acceptors what they accepted in a range of slots. Bug: their promises leave out the ' +
      'first slot of the range. So the leader believes that this slot is empty.',
  ),
  'forgets-mark': describeBug(
    'safe-at',
    'An acceptor deletes old slots to save space. Bug: it does not tell a new leader about this. So the leader ' +
      'believes that these slots were never used.',
  ),
  'one-part-is-a-promise': describeBug(
    'safe-at',
    'A promise that reports many accepted values is split into several messages. Bug: the leader reads only the ' +
      'first message, and misses the accepted values in the remaining messages.',
  ),
  'joiner-votes': describeBug(
    'membership',
    'Bug: a new replica votes before it has become a member of the cluster, and leaders count its votes.',
  ),
  'wiped-member-votes': describeBug(
    'membership',
    'A replica loses its disk, and with it all its promises, so it must no longer vote. Bug: the other replicas ' +
      'still count its votes.',
  ),
  'snapshot-lowers-promise': describeBug(
    'promise-monotone',
    "Bug: when a replica loads a snapshot (a copy of another replica's state), it forgets what it had promised.",
  ),
  'raises-mark-at-restart': describeBug(
    'progress',
    "Bug: a restarted replica claims that it has deleted a slot, although nobody else has that slot's decision. So " +
      'the new leader waits for a copy from this replica. If the replica crashes for good, the leader waits forever.',
  ),
  'adopts-lowest-pvalue': describeBug(
    'safe-at',
    'Bug: if promises report several accepted values for a slot, a new leader takes the one with the lowest ' +
      'ballot. It should take the one with the highest ballot.',
  ),
  'proposes-over-reports': describeBug(
    'safe-at',
    'A promise reports that a command was accepted in a slot. Bug: the new leader ignores this report, and ' +
      'proposes a no-op (an empty command) for that slot.',
  ),
  'fills-holes-early': describeBug(
    'safe-at',
    'Bug: a leader proposes values for slots before it has a quorum of promises for these slots.',
  ),
  'recomputes-batch': describeBug(
    'one-value-per-ballot',
    'Bug: when a leader resends an accept message, it adds new commands to the proposed value. So one ballot has ' +
      'two values for the same slot.',
  ),
  'counts-refusals': describeBug(
    'learned-means-chosen',
    'Bug: a leader counts any answer to its accept message as a vote, even a rejection.',
  ),
  'counts-votes-of-other-ballots': describeBug(
    'learned-means-chosen',
    'A replica leads for a second time, with a new ballot. Bug: it counts votes for its old ballot as votes ' +
      'for the new one.',
  ),
  'claims-above-its-ballot': describeBug(
    'agreement',
    'A leader proposes x for a slot, but learns that y was chosen under a newer leader. Bug: the old leader keeps ' +
      'leading, and sends its followers the news "this slot is decided". They have voted for x, so they assume that ' +
      'x won.',
  ),
  'leads-after-snapshot': describeBug(
    'agreement',
    'A leader proposes x for a slot, but y is chosen under a newer leader. The old leader loads a snapshot, and so ' +
      'skips the slot without seeing that y won. Bug: the old leader keeps leading, and tells its followers that the ' +
      'slot is decided. They have voted for x, so they assume that x won.',
  ),
  'proposes-over-decision': describeBug(
    'agreement',
    'A replica is trying to become leader. It learns that y was chosen for a slot, in a ballot higher than its ' +
      'own. Bug: the replica becomes leader anyway, proposes x for that slot, and then tells its followers that the ' +
      'slot is decided. A follower that has voted for x assumes that x won.',
  ),
  'decides-across-ballots': describeBug(
    'applied-is-prefix',
    'A replica accepts command x for a slot, but command y is chosen instead. Bug: when the replica ' +
      'hears that the slot is decided, it executes x.',
  ),
  'applies-over-holes': describeBug(
    'total-order',
    'Bug: a replica that lacks the decision for a slot does not wait for it. The replica skips that slot and ' +
      'executes the next one.',
  ),
  'remembers-last-sequence': describeBug(
    'executed-once',
    "Each client numbers its commands. Bug: replicas remember only a client's highest number. If command 2 " +
      'arrives before command 1, they mistake command 1 for a duplicate and never execute it.',
  ),
  'executes-again': describeBug(
    'executed-once',
    'A resent command can be chosen in two slots. Bug: the replicas then execute it twice instead of once.',
  ),
  'reads-below-decided': describeBug(
    'linearizability',
    'Bug: a new leader answers a read before it has executed all commands decided under the previous leader. So ' +
      'the read may miss a completed write.',
  ),
  'reads-unconfirmed': describeBug(
    'linearizability',
    'Bug: a leader answers reads without waiting for a quorum to confirm that it is still the leader. So a leader ' +
      'that was replaced returns outdated values.',
  ),
  'follower-answers-reads': describeBug(
    'linearizability',
    'A client cannot reach the leader, and keeps asking a follower. Bug: the follower answers a read from its own ' +
      'data, although the read did not go through the log. So the answer may miss a completed write.',
  ),
  'snapshot-without-clients': describeBug(
    'executed-once',
    'To detect duplicates, replicas keep a list of the commands that they have executed. Bug: snapshots leave out ' +
      'this list. After loading a snapshot, a replica executes a resent command a second time.',
  ),
  'gives-up-too-soon': describeBug(
    'progress',
    'On slow links, a promise takes several seconds to come back. Bug: a candidate always gives up after ten ' +
      'prepares, however slow the links are. So no leader is ever elected.',
  ),
  'trusts-its-session-id': describeBug(
    'acknowledged-not-lost',
    'A new client happens to pick the session id of an earlier client. Bug: it does not ask whether the id is ' +
      "taken. Its command looks like a repetition, gets the earlier client's answer, and is never executed.",
  ),
  'answers-end-once': describeBug(
    'progress',
    'A client asks to end its session, but the answer is lost, so the client asks again. Bug: the replicas ignore ' +
      'the repeated request, and the client waits forever.',
  ),
  'counts-old-members': describeBug(
    'membership',
    'Bug: after a replica is removed from the cluster, its votes still count in later slots.',
  ),
  'changes-at-once': describeBug(
    'membership',
    'A command in slot 0 removes a replica. But that replica may already have voted in slot 1, so it must stay a ' +
      'member for a few more slots. Bug: the removal applies right away. The old members and the new members ' +
      'can then decide two different values in slot 1.',
  ),
  'founds-twice': describeBug(
    'membership',
    'Bug: a replica that lost its disk forms a new cluster, although the other replicas still have the old one.',
  ),
  'founds-on-timeout': describeBug(
    'membership',
    'The only first member loses its disk while it is cut off from the members that joined later. Bug: it takes ' +
      'their silence to mean that no cluster exists, and forms a second one.',
  ),
  'believes-any-run': describeBug(
    'agreement',
    'All members of a cluster lose their disks and start a new log. A replica that is not a member still has a ' +
      'copy of the old log. Bug: a member copies old decisions from that replica into the new log.',
  ),
};

export const brokenLogVersions = brokenVersionsOf(logBugNames, logBugDescriptions);

export const logGallery: Gallery = {
  heading: 'Broken replicated logs',
  versions: brokenLogVersions,
  classicBugs: [
    'omits-slots-from-promise',
    'adopts-lowest-pvalue',
    'proposes-over-reports',
    'fills-holes-early',
    'recomputes-batch',
    'counts-refusals',
    'counts-votes-of-other-ballots',
    'decides-across-ballots',
    'applies-over-holes',
    'executes-again',
    'reads-below-decided',
    'reads-unconfirmed',
    'follower-answers-reads',
    'counts-old-members',
    'changes-at-once',
  ],
};
