/** The event log of a replicated log or a broadcast says what really happens in a scenario. */
// @module-tag slow
import { expect, test } from 'vitest';
import { runHere } from '../../../cli/run-here.js';

/** Each row has a scenario, a text that must appear, and perhaps one that must not. */
const rows: readonly (readonly [string, string, string?])[] = [
  [
    'a-leader-asks-who-is-running-before-a-change',
    'fills slots 2-4 with no-ops, to reach the slot at which the new members start',
    'found no vote',
  ],
  [
    'old-members-decide-the-slots-before-a-change',
    'fills slots 1-3 with no-ops, to reach the slot at which the new members start',
    'found no vote',
  ],
  ['a-new-leader-fills-holes-with-no-ops', 'so that later slots can be executed', 'The new members start'],
  ['a-new-leader-fills-holes-with-no-ops', 'decides no-ops for slots 0-1', 'and 1 more'],
  ['a-promise-in-parts-counts-when-it-is-complete', 'slots 0-2 for 3 commands. The promise is sent in 2 parts'],
  ['a-leader-proposes-nothing-in-compacted-slots', 'reports that it has deleted the slots below 2', 'below 0, which'],
  ['a-leader-steps-down-if-a-snapshot-covers-its-proposals', 'r0 steps down as leader: a snapshot covers its open'],
  ['a-leader-without-votes-gives-way', 'r0 steps down as leader: too few votes arrive for slot 0'],
  ['a-leader-needs-promises-from-the-current-members', 'steps down as leader: no promise from'],
  ['decisions-excuse-one-check-without-replies', 'r0 steps down as leader: no answer from r1 and r2, so no quorum'],
  ['a-leader-without-a-quorum-steps-down', 'p1 steps down as leader: too few acceptors answer it', 'a2 steps down'],
  [
    'a-leader-resumes-if-nobody-else-can-win',
    'leads again with its old ballot',
    'has promises from r0, r1, r2, r3 and r4',
  ],
  ['a-joining-replica-executes-earlier-decisions', 'r1 tells r3 which replicas are members', 'r1 lets r3 copy'],
  ['a-new-leader-finishes-a-membership-change', 'If r3 is a member, remove it', 'To let it vote again'],
  [
    'no-new-log-while-a-member-remembers-the-old-one',
    'r0 learns from r1 that the cluster already exists',
    'hears from r1.',
  ],
  ['a-change-is-done-when-enough-new-members-have-the-log', 'r0 cannot join the cluster', 'hears from r1.'],
  ['a-change-is-done-when-enough-new-members-have-the-log', 'bytes) from r0:', '127.0.0.1'],
  ['another-replica-forwards-requests-to-the-leader', 'the read "get a" from c3', '"get a" from r1'],
  ['a-resent-command-is-executed-once', 'so it asks all replicas', 'asks r1 instead'],
  ['a-late-acceptor-becomes-a-member', 'to save a new list of acceptors', 'new cluster, and asks a1, a2 and a3'],
  ['a-vote-counts-even-if-its-disk-is-lost', 'must not vote any more', 'no longer count'],
  ['a-proposer-never-uses-a-reported-round', 'p1 restarts without its original disk', 'p1 restarts.'],
  ['a-read-waits-for-adopted-proposals', 'votes: r1, r2. r1 reads its state', 'still leads. r1 learns'],
];

test.for(rows)('%s says: %s', async ([scenario, wanted, unwanted]) => {
  const text = (await runHere('play', scenario, '--print')).stdout.replace(/\s+/g, ' ');
  expect(text).toContain(wanted);
  if (unwanted !== undefined) expect(text).not.toContain(unwanted);
});
