/**
 * Ways to falsify one fact of a recording, such as a vote, and the property that each violates. changed-facts.ts
 * applies them.
 *
 * Each property has two tests that must report a violation: one falsifies a fact of a correct run, and one runs a
 * broken cluster.
 */
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import type { Effect } from '../../src/paxos/effect.js';
import { compareBallots } from '../../src/paxos/ballot.js';
import { formatCommand } from '../../src/paxos/encoding/command.js';
import type { MemberConfiguration } from '../../src/paxos/members.js';
import { digestOfText } from '../../src/paxos/encoding/digest.js';
import type { ProtocolEventsRecord, ProtocolEvent } from '../../src/schema/trace.js';
import { effect, type FactChange, held, sent, type StepChange, written } from './changed-facts.js';
import { slot } from '../protocols/log/check/log-script.js';
import { b } from './trace-script.js';

/** A run "in trouble" has random faults. It uses the first seed that produces the fact that the test falsifies. */
export type RunName = PlainRunName | 'decrees in trouble' | 'replicas in trouble' | 'groups in trouble';

export type PlainRunName =
  'decrees' | 'replicas' | 'each vote is needed' | 'each promise is needed' | 'groups' | 'two acceptors';

export type Wrong<Change> = {
  readonly property: PropertyName;
  /** Describes the change, for the title of the test. */
  readonly rule: string;
  readonly run: RunName;
  readonly change: Change;
};

const wrong =
  <Change>(run: RunName) =>
  (property: PropertyName, rule: string, change: Change, of: RunName = run): Wrong<Change> => ({
    property,
    rule,
    run: of,
    change,
  });

/** The snapshot interval of the replicas in these tests. */
export const snapshotEvery = 3;

const [low, high] = [b('0.0'), b('99.1')];
const other = formatCommand({ session: 1, sequence: 1, acknowledgedUpTo: 0, operation: 'put a 9' });
const otherDigest = digestOfText(other);
/** Selects the first slots. If a falsified trace lacked only the last slot, the replica would just seem to lag. */
const isEarly = (at: number): boolean => at < 3;
const withOtherDisk = (configuration: MemberConfiguration): MemberConfiguration => ({
  ...configuration,
  members: configuration.members.map((member, place) => (place === 0 ? { ...member, disk: 'f'.repeat(16) } : member)),
});

const storesSlotVote = (fact: Effect): boolean => fact.type === 'persist' && fact.record.type === 'log-accepted';
const sendsSlotVote = (fact: Effect): boolean =>
  fact.type === 'send' && (fact.message.type === 'slot-accepted' || fact.message.type === 'broadcast-accepted');
const withoutVote: StepChange = {
  step: ({ effects }) =>
    effects.some(storesSlotVote) ? effects.filter((fact) => !storesSlotVote(fact) && !sendsSlotVote(fact)) : null,
};

const decree = wrong<StepChange>('decrees');
export const wrongDecrees: readonly Wrong<StepChange>[] = [
  decree(
    'agreement',
    'a learner decides another value',
    effect('decide', (fact) => [{ ...fact, proposal: { ...fact.proposal, value: 'another' } }]),
  ),
  decree(
    'validity',
    'a value is proposed that nobody submitted',
    effect('propose', (fact) => [{ ...fact, proposal: { ...fact.proposal, value: 'another' } }]),
  ),
  decree(
    'integrity',
    'a node decides twice',
    effect('decide', (fact) => [fact, { ...fact, proposal: { ...fact.proposal, value: 'another' } }]),
  ),
  decree(
    'promise-monotone',
    'a promise is not persisted',
    written('promised', () => []),
  ),
  decree(
    'promise-monotone',
    'a lower promise is persisted after a higher one',
    written('promised', (record) => [record, { ...record, ballot: low }]),
  ),
  decree(
    'accept-respects-promise',
    'a vote is not persisted',
    written('accepted', () => []),
  ),
  decree(
    'accept-respects-promise',
    'a vote has a ballot below the promise',
    written('accepted', (record) => [{ ...record, proposal: { ...record.proposal, ballot: low } }]),
  ),
  decree(
    'one-value-per-ballot',
    'an accept message carries a different value',
    sent('accept', (message) => ({ ...message, proposal: { ...message.proposal, value: 'another' } })),
  ),
  decree(
    'safe-at',
    'a promise omits a vote',
    sent('promise', (message) => (message.accepted === null ? null : { ...message, accepted: null })),
    'decrees in trouble',
  ),
  decree(
    'safe-at',
    'a promise reports a vote that was never cast',
    sent('promise', (message) =>
      message.accepted === null ? { ...message, accepted: { ballot: low, value: 'another' } } : null,
    ),
  ),
  decree(
    'chosen-means-quorum',
    'a proposer counts the votes of another ballot',
    effect('chosen', (fact) => [{ ...fact, proposal: { ...fact.proposal, ballot: high } }]),
  ),
  decree(
    'learned-means-chosen',
    'a learner counts the votes of another ballot',
    effect('decide', (fact) => (fact.counted ? [{ ...fact, proposal: { ...fact.proposal, ballot: high } }] : null)),
  ),
];

/** Falsifications that apply to both replicated logs and atomic broadcasts. */
const wrongSlots = (run: RunName, trouble: RunName): readonly Wrong<StepChange>[] => {
  const log = wrong<StepChange>(run);
  return [
    log(
      'agreement',
      'another value is applied',
      effect('applied', (fact) => [{ ...fact, digest: otherDigest }]),
    ),
    log(
      'total-order',
      'a slot is skipped',
      effect('applied', (fact) => (isEarly(fact.decree) ? [] : null)),
    ),
    log(
      'total-order',
      'a slot is applied twice',
      effect('applied', (fact) => [fact, fact]),
    ),
    log(
      'applied-is-prefix',
      'the history hash is different',
      effect('applied', (fact) => [{ ...fact, history: fact.history ^ 1 }]),
    ),
    log(
      'membership',
      'a member is listed with a different disk',
      effect('configured', (fact) => [{ ...fact, configuration: withOtherDisk(fact.configuration) }]),
    ),
    log(
      'promise-monotone',
      'a promise is not persisted',
      written('log-promised', () => []),
    ),
    log(
      'promise-monotone',
      'a lower promise is persisted after a higher one',
      written('log-promised', (record) => [record, { ...record, ballot: low }]),
    ),
    log(
      'promise-monotone',
      'a disk lost its promise, although its votes have the same ballot',
      held('log-promised', () => []),
    ),
    log(
      'accept-respects-promise',
      'votes are not persisted',
      written('log-accepted', () => []),
    ),
    log(
      'accept-respects-promise',
      'votes have a ballot below the promise',
      written('log-accepted', (record) => [{ ...record, ballot: low }]),
    ),
    log(
      'one-value-per-ballot',
      'another value is accepted',
      written('log-accepted', (record) => [{ ...record, values: record.values.map(() => other) }]),
    ),
    log(
      'one-value-per-ballot',
      'an accept message carries a different value',
      sent('slot-accept', (message) => ({ ...message, values: message.values.map(() => other) })),
    ),
    log(
      'safe-at',
      'a promise omits votes',
      sent('slot-promise', (message) => {
        // The leader already knows the votes of its own ballot, so omitting only those is no violation.
        const isNews = message.pvalues.some(({ proposal }) => compareBallots(proposal.ballot, message.ballot) !== 0);
        return isNews ? { ...message, pvalues: [] } : null;
      }),
      trouble,
    ),
    log(
      'safe-at',
      'a promise reports slots as compacted that are not',
      sent('slot-promise', (message) => ({ ...message, compactedBelow: slot(message.compactedBelow + 50) })),
    ),
    log(
      'safe-at',
      'a promise reports a vote that was never cast',
      sent('slot-promise', (message) => ({
        ...message,
        pvalues: [{ slot: slot(1), proposal: { ballot: low, value: other } }],
      })),
    ),
    log(
      'validity',
      'the client invoked a different command',
      effect('invoke', (fact) => (isCommand(fact) ? [{ ...fact, operation: 'put a 9' }] : null)),
    ),
    log(
      'acknowledged-not-lost',
      'a client gets an answer to a command that is in no slot',
      effect('respond', (fact) => {
        const asked: Effect = { type: 'invoke', session: fact.session, sequence: 900, operation: 'put a 9' };
        return [fact, asked, { ...fact, sequence: 900 }];
      }),
    ),
  ];
};

const isCommand = ({ operation }: { readonly operation: string }): boolean =>
  !/^(get|total|balance|read)\b/.test(operation);

const log = wrong<StepChange>('replicas');
export const wrongLogs: readonly Wrong<StepChange>[] = [
  ...wrongSlots('replicas', 'replicas in trouble'),
  log(
    'votes-kept',
    'a checkpoint omits votes',
    written('checkpoint', (record) => {
      const records = record.records.filter(({ type }) => type !== 'log-accepted' && type !== 'log-snapshot');
      return records.length < record.records.length ? [{ ...record, records }] : null;
    }),
  ),
  log(
    'votes-kept',
    'a disk lost a vote that no snapshot covers',
    held('log-accepted', ({ first }) => (first < snapshotEvery ? null : [])),
  ),
  log(
    'membership',
    'a disk lost its configuration',
    held('log-members', () => []),
    'replicas in trouble',
  ),
  log(
    'learned-means-chosen',
    'a vote that the quorum needs is neither stored nor sent',
    withoutVote,
    'each vote is needed',
  ),
  log(
    'snapshot-keeps-slots',
    'a snapshot has a different state',
    effect('snapshot', (fact) => [{ ...fact, digest: fact.digest ^ 1 }]),
  ),
  log(
    'snapshot-keeps-slots',
    'a snapshot has a different history hash',
    effect('snapshot', (fact) => [{ ...fact, history: fact.history ^ 1 }]),
  ),
  log(
    'snapshot-keeps-slots',
    'slots that no snapshot covers are compacted',
    effect('compacted', (fact) => [{ ...fact, decree: slot(fact.decree + 50) }]),
    'replicas in trouble',
  ),
  log(
    'snapshot-keeps-slots',
    'the snapshot on a disk has a different state',
    held('log-snapshot', (record) => [{ ...record, digest: record.digest ^ 1 }]),
  ),
  log(
    'executed-once',
    'a command is answered with another result',
    effect('respond', (fact) => [{ ...fact, result: `${fact.result}!` }]),
  ),
  log(
    'linearizability',
    'a read is answered with another result',
    effect('respond', (fact) => [{ ...fact, result: `${fact.result}!` }]),
  ),
];

const printed = (change: (lines: readonly string[]) => readonly string[]): StepChange =>
  effect('chat-log', (fact) => (fact.lines.length > 1 ? [{ ...fact, lines: change(fact.lines) }] : null));

const group = wrong<StepChange>('groups');
export const wrongGroups: readonly Wrong<StepChange>[] = [
  ...wrongSlots('groups', 'groups in trouble'),
  group(
    'votes-kept',
    'a disk lost its votes',
    held('log-accepted', () => []),
  ),
  group(
    'membership',
    'a disk lost the record of the active configuration',
    held('log-members', ({ configurations }) => (configurations.length > 1 ? [] : null)),
  ),
  group(
    'learned-means-chosen',
    'a vote that the quorum needs is neither stored nor sent',
    withoutVote,
    'two acceptors',
  ),
  group(
    'executed-once',
    'a learner prints a line twice',
    printed((lines) => [...lines, ...lines.slice(-1)]),
  ),
  group(
    'same-order',
    'a learner prints lines in reverse order',
    printed((lines) => lines.toReversed()),
  ),
  group(
    'only-proposed',
    'a learner prints a value that no client submitted',
    printed((lines) => [...lines.slice(1), 'nobody']),
  ),
  group(
    'all-learned',
    'a learner skips a line',
    printed((lines) => lines.slice(0, -1)),
  ),
];

const ofType =
  <Type extends ProtocolEvent['type']>(
    type: Type,
    change: (fact: ProtocolEvent & { type: Type }, record: ProtocolEventsRecord) => readonly ProtocolEvent[] | null,
  ): FactChange =>
  (fact, record) =>
    fact.type === type ? change(fact as ProtocolEvent & { type: Type }, record) : null;

/** A start record repeats the votes on the disk. At trace level `decisions`, lost votes are not detected. */
const isStart = ({ facts }: ProtocolEventsRecord): boolean => facts.some(({ type }) => type === 'booted');

const wrongSlotFacts = (run: RunName, needsVotes: RunName): readonly Wrong<FactChange>[] => {
  const facts = wrong<FactChange>(run);
  return [
    facts(
      'agreement',
      'another value is applied',
      ofType('applied', (fact) => [{ ...fact, digest: otherDigest }]),
    ),
    facts(
      'total-order',
      'a slot is skipped',
      ofType('applied', (fact) => (isEarly(fact.slot) ? [] : null)),
    ),
    facts(
      'total-order',
      'a slot is applied twice',
      ofType('applied', (fact) => [fact, fact]),
    ),
    facts(
      'applied-is-prefix',
      'the history hash is different',
      ofType('applied', (fact) => [{ ...fact, history: fact.history ^ 1 }]),
    ),
    facts(
      'membership',
      'a member is listed with a different disk',
      ofType('configured', (fact) => [{ ...fact, configuration: withOtherDisk(fact.configuration) }]),
    ),
    facts(
      'promise-monotone',
      'a lower promise follows a higher one',
      ofType('promised', (fact) => [fact, { ...fact, ballot: low }]),
    ),
    facts(
      'promise-monotone',
      'a disk lost its promise',
      ofType('booted', (fact) => (fact.promised === null ? null : [{ ...fact, promised: null }])),
    ),
    facts(
      'accept-respects-promise',
      'votes have a ballot below the promise',
      ofType('accepted', (fact, record) => (isStart(record) ? null : [{ ...fact, ballot: low }])),
    ),
    facts(
      'one-value-per-ballot',
      'another value is accepted',
      ofType('accepted', (fact) => [{ ...fact, digests: fact.digests.map(() => otherDigest) }]),
    ),
    facts(
      'safe-at',
      'a leader counted no promises',
      ofType('adopted', (fact) => [{ ...fact, promises: [] }]),
    ),
    facts(
      'safe-at',
      "a leader's promises cover only later slots",
      ofType('adopted', (fact) => (fact.from === 0 ? [{ ...fact, from: slot(fact.from + 3) }] : null)),
    ),
    facts(
      'learned-means-chosen',
      'a vote that the quorum needs is not reported',
      ofType('accepted', () => []),
      needsVotes,
    ),
  ];
};

const facts = wrong<FactChange>('replicas');
export const wrongLogFacts: readonly Wrong<FactChange>[] = [
  ...wrongSlotFacts('replicas', 'each vote is needed'),
  facts(
    'safe-at',
    'a promise that was counted was never given',
    ofType('promised', () => []),
    'each promise is needed',
  ),
  facts(
    'snapshot-keeps-slots',
    'a snapshot has a different state',
    ofType('snapshot', (fact) => [{ ...fact, digest: fact.digest ^ 1 }]),
  ),
  facts(
    'snapshot-keeps-slots',
    'a snapshot has a different history hash',
    ofType('snapshot', (fact) => [{ ...fact, history: fact.history ^ 1 }]),
  ),
];

export const wrongGroupFacts: readonly Wrong<FactChange>[] = wrongSlotFacts('groups', 'two acceptors');
