/** Traces that violate a rule of every replicated log. Each breaks one rule. */
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { persist } from '../../../../src/paxos/effect.js';
import { b } from '../../../checker/trace-script.js';
import {
  a1,
  a2,
  a3,
  type BroadcastScript,
  c1,
  c2,
  diskOf,
  founded,
  l1,
  l2,
  p1,
  slot,
  tableOf,
  toGroup,
  value,
} from './broadcast-script.js';
import { both, type Case, report, seven, steps, x, y } from './violation.js';

/** Makes a2 and a3 accept the batch in ballot 2.p2, after promises that report no votes. */
function chosenElsewhere(script: BroadcastScript, number: number, batch: string): void {
  script.leads('2.22', [
    [a2, []],
    [a3, []],
  ]);
  const proposed = script.proposesIn('2.22', number, batch);
  for (const node of [a2, a3]) script.votes(node, proposed);
}

export const logViolations: readonly Case[] = [
  {
    property: 'agreement',
    rule: 'two quorums choose two values in one slot',
    levels: both,
    text: 'two different values are chosen in slot 0: ',
    breaks: (script) => chosenElsewhere(script, 0, x),
  },
  {
    property: 'agreement',
    rule: 'a learner learns a value other than the chosen one',
    levels: both,
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.exits(l2);
      script.boots(l2);
      script.acts(l2, ...script.learned(l2, 0, x));
    },
  },
  {
    property: 'total-order',
    rule: 'a learner skips a slot',
    levels: both,
    text: 'l1 applies slot 3 out of order: its next slot should be slot 2',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.decides(2, '', []);
      script.decided[2] = '';
      script.decides(3, x, [l1]);
    },
  },
  {
    property: 'total-order',
    rule: 'a learner that restarts does not begin with the first slot',
    levels: steps,
    text: 'l2 applies slot 1 out of order: its next slot should be slot 0',
    breaks: (script) => {
      script.exits(l2);
      script.boots(l2);
      script.acts(l2, ...script.learned(l2, 1, value(c2, 1, '7')));
    },
  },
  {
    property: 'applied-is-prefix',
    rule: 'a learner reports a different history hash',
    levels: both,
    breaks: (script) => {
      const [applied] = script.learned(l2, 1, value(c2, 1, '7'));
      if (applied?.type === 'applied') script.acts(l2, { ...applied, history: 1 });
    },
  },
  {
    property: 'membership',
    rule: 'a wiped acceptor votes, although its new disk is not a member',
    levels: both,
    text:
      ' for slot 2 in ballot 1.p1, but is not a member of the cluster. ' +
      'Only members may vote, and a node that loses its disk is no longer a member',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.exits(a2);
      script.boots(a2);
      script.votes(a2, script.proposesIn('1.21', 2, x));
    },
  },
  {
    property: 'membership',
    rule: 'a learner reports two different configurations with the same number',
    levels: both,
    breaks: (script) =>
      script.acts(
        l2,
        { type: 'configured', configuration: tableOf([a1, a2, a3].map((node) => node)) },
        {
          type: 'configured',
          configuration: { ...founded, members: founded.members.slice(1) },
        },
      ),
  },
  {
    property: 'membership',
    rule: 'a configuration is used before a quorum of its members has persisted it',
    levels: steps,
    text:
      'a new list of acceptors (configuration 1) was used too early. ' +
      'A quorum of them must first save the list to disk, but a1, a2 and a3 had not',
    breaks: (script) => script.acts(p1, { type: 'configured', configuration: { ...founded, number: 1 } }),
  },
  {
    property: 'membership',
    rule: 'a new configuration drops a member',
    levels: both,
    text:
      'the list of acceptors (configuration 1) is invalid. It drops or replaces a3, listed in configuration 0. ' +
      'In an atomic broadcast, acceptors may only be added',
    breaks: (script) => script.founds(tableOf([a1, a2], { number: 1 }), [a1, a2, a3]),
  },
  {
    property: 'membership',
    rule: 'a new configuration lists a member with a different disk',
    levels: both,
    text:
      'the list of acceptors (configuration 1) is invalid. It drops or replaces a3, listed in configuration 0. ' +
      'In an atomic broadcast, acceptors may only be added',
    breaks: (script) => {
      const members = founded.members.map((each) => (each.node === a3 ? { ...each, disk: diskOf(a3, 1) } : each));
      script.founds({ ...founded, number: 1, members }, [a1, a2]);
    },
  },
  {
    property: 'membership',
    rule: 'the quorums of a configuration are smaller than a majority',
    levels: both,
    text:
      'It allows a decision with only 1 promise and 1 vote. ' +
      'The cluster can grow to 3 acceptors, so each quorum needs at least 2 to overlap with every other',
    breaks: (script) => script.founds(tableOf([a1, a2, a3], { number: 1, quorums: { phase1: 1, phase2: 1 } })),
  },
  {
    property: 'membership',
    rule: 'a configuration lists a learner',
    levels: both,
    text: 'It includes l2, but only acceptors may be listed',
    breaks: (script) => script.founds(tableOf([a1, a2, l2], { number: 1 }), [a1, a2]),
  },
  {
    property: 'membership',
    rule: 'a configuration lists an acceptor twice',
    levels: both,
    text: 'One acceptor appears twice',
    breaks: (script) => script.founds(tableOf([a1, a2, a2], { number: 1 }), [a1, a2]),
  },
  {
    property: 'membership',
    rule: 'a configuration has too many acceptors',
    levels: both,
    text: 'It has 4 acceptors, but the setting acceptors-max is only 3',
    breaks: (script) => script.founds(tableOf([a1, a2, a3, nodeInGroup('acceptors', 4)], { number: 1 }), [a1, a2]),
  },
  {
    property: 'membership',
    rule: 'a configuration does not begin at the first slot',
    levels: both,
    text: 'Its acceptors vote only from slot 5 on',
    breaks: (script) => script.founds({ ...founded, number: 1, from: slot(5) }, [a1, a2]),
  },
  {
    property: 'membership',
    rule: 'two configurations with one number are each used by a quorum',
    levels: both,
    text: 'Two different lists are in use under this number, and only one includes a3',
    breaks: (script) => {
      const members = founded.members.map((each) => (each.node === a3 ? { ...each, disk: diskOf(a3, 1) } : each));
      script.founds({ ...founded, members }, [a1, a2]);
    },
  },
  {
    property: 'membership',
    rule: 'an acceptor persists a configuration that lacks earlier members',
    levels: steps,
    text:
      'a1 changes its list of acceptors from configuration 0 to configuration 1. ' +
      'The new list leaves out a2 and a3',
    breaks: (script) => {
      const other = tableOf([a1], { number: 1 });
      script.acts(a1, persist({ type: 'log-members', configurations: [other] }));
    },
  },
  {
    property: 'promise-monotone',
    rule: 'an acceptor persists a lower promise after a higher one',
    levels: both,
    breaks: (script) => {
      script.acts(a3, persist({ type: 'log-promised', ballot: b('5.21') }));
      script.acts(a3, persist({ type: 'log-promised', ballot: b('4.22') }));
    },
  },
  {
    property: 'accept-respects-promise',
    rule: 'an acceptor accepts below its promise',
    levels: both,
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.acts(a3, persist({ type: 'log-promised', ballot: b('5.22') }));
      script.votes(a3, script.proposesIn('1.21', 2, x));
    },
  },
  {
    property: 'accept-respects-promise',
    rule: 'an acceptor sends a vote that it did not persist',
    levels: steps,
    text: 'a3 announces that it accepted a value for slot 2 in ballot 1.p1, but has not stored this vote on its disk',
    breaks: (script) => {
      const digests = [1];
      script.acts(
        a3,
        toGroup('learners', a3, { type: 'broadcast-accepted', ballot: b('1.21'), first: slot(2), digests }),
      );
    },
  },
  {
    property: 'accept-respects-promise',
    rule: 'an acceptor sends a vote for a value other than the one it persisted',
    levels: steps,
    breaks: (script) => {
      const vote = { type: 'broadcast-accepted', ballot: b('1.21'), first: slot(0), digests: [1] } as const;
      script.acts(a1, toGroup('learners', a1, vote));
    },
  },
  {
    property: 'votes-kept',
    rule: 'an acceptor restarts with the same disk, but without its vote',
    levels: steps,
    text: 'a1 restarted and forgot that it accepted "7" for slot 0 in ballot 1.p1',
    breaks: (script) => {
      script.exits(a1);
      script.boots(a1, [{ type: 'log-promised', ballot: b('1.21') }], diskOf(a1));
    },
  },
  {
    property: 'one-value-per-ballot',
    rule: 'a leader proposes a different value when it resends',
    levels: both,
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.submits(c2, 2, 'y');
      for (const batch of [x, y]) script.votes(a1, script.proposesIn('1.21', 2, batch));
    },
  },
  {
    property: 'safe-at',
    rule: 'a leader ignores the votes that promises report',
    levels: steps,
    text:
      'p2 proposes "x" for slot 0 in ballot 2.p2, but a promise reported a vote for a different value. ' +
      'p2 must reuse the reported value with the highest ballot',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.leads('2.22', [
        [a2, [{ slot: slot(0), proposal: { ballot: b('1.21'), value: seven } }, report(1, value(c2, 1, '7'))]],
        [a3, []],
      ]);
      script.proposesIn('2.22', 0, x);
    },
  },
  {
    property: 'safe-at',
    rule: 'a promise omits a vote of its acceptor',
    levels: steps,
    text: 'a2 omits an earlier vote from its promise for ballot 2.p2. It had accepted "7" for slot 0 in ballot 1.p1',
    breaks: (script) =>
      script.leads('2.22', [
        [a2, []],
        [a3, []],
      ]),
  },
  {
    property: 'safe-at',
    rule: 'a leader treats one promise as a quorum',
    levels: both,
    text:
      'p2 becomes leader for slots 0 and higher in ballot 2.p2. ' +
      'This is unsafe: it has only 1 promise, but a quorum needs 2',
    breaks: (script) => script.leads('2.22', [[a3, []]]),
  },
  {
    property: 'learned-means-chosen',
    rule: 'a learner learns a value that only one acceptor accepted',
    levels: both,
    text: ' in slot 2, but only 1 member accepted that value in ballot 1.p1, and a quorum needs 2',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      const vote = script.votes(a1, script.proposesIn('1.21', 2, x));
      script.hears(l1, vote, ...script.learned(l1, 2, x));
    },
  },
];
