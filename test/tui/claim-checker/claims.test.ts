/** Each kind of claim, as a true and as a false sentence about the end of a story. */
import { expect, test } from 'vitest';
import type { BugName } from '../../../src/paxos/bugs.js';
import { type KindName, readClaims } from './read-claims.js';
import { Recount } from './recount.js';
import { rivalsOf, storyOf } from './runs.js';

/** `{true|false}` marks where the two sentences differ. */
const cases: { readonly [kind in KindName]: readonly [story: BugName | 'run2', sentences: string] } = {
  'a value is chosen': ['answers-with-a-vote', 'p1 sees that {y|x} is chosen'],
  'two values are chosen': ['reuses-ballot', 'Why x and {y|z} were both chosen'],
  'a value is decided': ['reuses-ballot', 'DECIDED {x|z}  '],
  'two values are decided': ['reuses-ballot', 'two different values, x and {y|z}, are decided in decree 0'],
  'these votes have chosen a value': ['reuses-ballot', 'y is CHOSEN: a3 and {a4|a2} accepted it in ballot 1.p0'],
  'these nodes have voted for a value': ['reuses-ballot', 'a2 accepts x in ballot {1.p0|2.p0}'],
  'these nodes have not voted for a value': ['reuses-ballot', '{a4|a2} rejects x in ballot 1.p0, and yet replies'],
  'a value has so many votes': ['reuses-ballot', 'a4 votes for y, which has {2|3} of the 2 votes'],
  'a node has decided with so few votes': [
    'counts-refusals',
    'r0 takes "put a 1" as decided, with {1|2} of the 2 votes',
  ],
  'a value had so few votes when a node decided': [
    'forgets-accepted',
    'p0 treats x as chosen in ballot 1.p0, but {2|0} acceptors accepted it',
  ],
  'a value has no vote': ['reuses-ballot', 'No acceptor is known to have voted for this value in ballot {2.p0|1.p0}'],
  'a value is not chosen': ['reuses-ballot', 'c8 takes {z|x} as chosen, but no quorum has voted for it'],
  'a node has proposed with so few promises': ['skips-prepare', 'p0 proposes x, with {none|1} of the 2 promises'],
  'a node has counted a quorum of votes': ['reuses-ballot', '{p1|p0} counts a quorum of votes'],
  'these nodes have promised a ballot': ['counts-refusals', 'r1 leads with ballot 2.r1; promises: r1 and {r2|r0}'],
  'a node has a quorum of promises': [
    'reuses-ballot',
    'p1 has a quorum of promises for ballot 1.p1 (from {a2 and |}a3)',
  ],
  'a node must propose a value': ['adopts-lowest-report', 'p2 must propose {y|x}'],
  'no promise has reported a vote': ['reuses-ballot', '{p0|p1} proposes x: no promise has reported a vote'],
  'a promise has reported a vote': ['reuses-ballot', 'a3 reports a vote for {y|x} in ballot 1.p0'],
  'nobody knows the value': ['reuses-ballot', 'CHOSEN {z|x}  nobody knows yet'],
  'only these nodes know the value': ['reuses-ballot', 'DECIDED x  only {p1|p0} knows'],
  'these nodes have decided a value': ['reuses-ballot', 'p0 has y, but p1 has {x|y}'],
  'these nodes have learned the value': ['reuses-ballot', '{p1|l5} learned the value'],
  'all learners and clients know the value': [
    'run2',
    '{57|58} is decided, and all 13 running learners and clients have learned it',
  ],
  'so many learners and clients know the value': ['run2', 'DECIDED 57  {13|12} of 13 learners and clients know'],
};

test.for(Object.entries(cases))(
  'the recount accepts and rejects a claim that %s',
  async ([kind, [story, sentences]]) => {
    const trace = await (story === 'run2' ? rivalsOf([], 1) : storyOf(story));
    const recount = new Recount(trace);
    for (const record of trace) recount.fold(record);
    const isTrue = (choice: string): boolean | undefined =>
      readClaims(sentences.replace(/\{(.*)\|(.*)\}/, choice), {}, recount).findLast((claim) => claim.kind === kind)
        ?.isTrue;
    expect([isTrue('$1'), isTrue('$2')]).toEqual([true, false]);
  },
);
