/**
 * The properties of a replicated log, each with a one-sentence statement. `isChecked` tells whether a trace level
 * suffices for a property. docs/checker.md maps them to the invariants of "Paxos Made Moderately Complex".
 */
import type { AppName } from '../../../paxos/settings/app.js';
import type { TraceLevel } from '../../../schema/preset.js';
import type { PropertyName } from '../../../checker/verdict/verdict.js';

type PropertyDescription = {
  readonly sentence: string;
  /** True if trace level `decisions` is enough to check the property; false if the check needs level `steps`. */
  readonly needsOnlyDecisions: boolean;
  /** Set if the check has to execute the app. A recording does not include the code of a user-written app. */
  readonly needsAppCode?: true;
  /** The apps for which the property is checked. Absent if it is checked for all. */
  readonly apps?: readonly AppName[];
  /**
   * The wording for an atomic broadcast, if it differs from `sentence`. Null if the property does not apply to
   * broadcasts.
   */
  readonly broadcastSentence?: string | null;
  /** Set if only atomic broadcasts have the property. */
  readonly isBroadcastOnly?: true;
};

/** All properties, in the order in which the output lists them. */
const properties = {
  agreement: {
    sentence: 'at most one value was chosen per slot, and all nodes applied the same value',
    needsOnlyDecisions: true,
  },
  'total-order': {
    sentence: 'each replica applied all slots in order, without a gap',
    needsOnlyDecisions: true,
    broadcastSentence: 'each learner learned the slots in order, without a gap (after a restart, it may start over)',
  },
  'applied-is-prefix': {
    sentence: 'all replicas applied the same commands in the same order, though some may lag behind',
    needsOnlyDecisions: true,
    broadcastSentence: 'all learners learned the same values in the same order, though some may lag behind',
  },
  membership: {
    sentence: 'each decision had a quorum of votes, all from members of the cluster',
    needsOnlyDecisions: true,
    broadcastSentence: 'each quorum consisted of members of this cluster that had not lost their disks',
  },
  'promise-monotone': {
    sentence: 'no acceptor lowered or forgot its promised ballot, unless it lost its disk',
    needsOnlyDecisions: true,
  },
  'accept-respects-promise': {
    sentence: 'no acceptor voted in a ballot below its promise, and each vote was on disk before it was sent',
    needsOnlyDecisions: true,
  },
  'votes-kept': {
    sentence: 'each acceptor kept its votes on disk, until a snapshot replaced them or it lost its disk',
    needsOnlyDecisions: false,
    broadcastSentence: 'no acceptor forgot a value that it had accepted, unless it lost its disk',
  },
  'one-value-per-ballot': {
    sentence: 'no ballot was used for two different values in one slot',
    needsOnlyDecisions: true,
  },
  'safe-at': {
    sentence:
      'each proposer had a quorum of promises before it proposed. If the promises reported votes, the proposer ' +
      'took the value from the highest ballot',
    needsOnlyDecisions: true,
  },
  'learned-means-chosen': {
    sentence: 'replicas learned and applied only values that were chosen',
    needsOnlyDecisions: true,
    broadcastSentence: 'every learned value was chosen',
  },
  'snapshot-keeps-slots': {
    sentence: 'every snapshot was correct, and a replica deleted a slot only after saving its result in a snapshot',
    needsOnlyDecisions: true,
    broadcastSentence: null,
  },
  validity: {
    sentence: 'each decided command really came from a client',
    needsOnlyDecisions: false,
    broadcastSentence: 'each decided value really came from a client',
  },
  'executed-once': {
    sentence: 'each command was executed once, and its client got the correct result',
    needsOnlyDecisions: false,
    needsAppCode: true,
    broadcastSentence: 'each learner learned each value exactly once per submission',
  },
  'acknowledged-not-lost': {
    sentence: 'if a client was told that its command is done, the command is in the log',
    needsOnlyDecisions: false,
    broadcastSentence: 'if a client was told that its value is decided, the value really is decided',
  },
  linearizability: {
    sentence: 'each operation seemed to take effect at a single moment, between its request and its answer',
    needsOnlyDecisions: false,
    broadcastSentence: null,
  },
  'bank-total': {
    sentence: 'the total of all bank accounts never changed',
    needsOnlyDecisions: false,
    apps: ['bank'],
    broadcastSentence: null,
  },
  progress: {
    sentence: 'every client got an answer',
    needsOnlyDecisions: false,
    broadcastSentence: 'every client got an answer, and every running learner caught up',
  },
  'same-order': {
    sentence: 'no two learners learned different values at the same position',
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
  'only-proposed': {
    sentence: 'every learned value was submitted by a client',
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
  'all-learned': {
    sentence: 'no learner skipped a value',
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
} as const satisfies { readonly [Name in PropertyName]?: PropertyDescription };

export type LogPropertyName = keyof typeof properties;

const allPropertyNames = Object.keys(properties) as readonly LogPropertyName[];

const propertyOf = (name: LogPropertyName): PropertyDescription => properties[name];

export const logPropertyNames = allPropertyNames.filter((name) => propertyOf(name).isBroadcastOnly !== true);
/**
 * The properties that are checked in an atomic broadcast. A broadcast executes nothing, so properties about state
 * machines are left out.
 */
export const broadcastPropertyNames = allPropertyNames.filter((name) => propertyOf(name).broadcastSentence !== null);

/** Maps the name of each property to the sentence that `wordsOf` picks for the property. */
const createPropertySentences = (wordsOf: (property: PropertyDescription) => string) =>
  Object.fromEntries(allPropertyNames.map((name) => [name, wordsOf(propertyOf(name))])) as {
    readonly [name in LogPropertyName]: string;
  };

export const logPropertySentences = createPropertySentences(({ sentence }) => sentence);
export const broadcastPropertySentences = createPropertySentences(
  ({ sentence, broadcastSentence }) => broadcastSentence ?? sentence,
);

export function isChecked(name: LogPropertyName, level: TraceLevel, app: AppName, hasAppCode = true): boolean {
  const { needsOnlyDecisions, needsAppCode = false, apps } = propertyOf(name);
  if (needsAppCode && !hasAppCode) return false;
  if (level === 'counters' || (level === 'decisions' && !needsOnlyDecisions)) return false;
  return apps === undefined || apps.includes(app);
}
