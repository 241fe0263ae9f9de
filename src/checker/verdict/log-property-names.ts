/**
 * The properties of a replicated log. Each has a one-sentence statement, and a label from the paper "Paxos Made
 * Moderately Complex" (van Renesse & Altinbuken). `isChecked` tells whether a trace level suffices for a property.
 */
import type { AppName } from '../../paxos/settings/app.js';
import { hasCodeOf } from '../../paxos/log/state-machine.js';
import type { TraceLevel } from '../../schema/preset.js';

type PropertyDescription = {
  readonly sentence: string;
  /**
   * The label in "Paxos Made Moderately Complex" (R: replicas, A: acceptors, C: commanders). Null if the paper has no
   * name for the property.
   */
  readonly paperLabel: string | null;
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
    paperLabel: 'R1',
    needsOnlyDecisions: true,
  },
  'total-order': {
    sentence: 'each replica applied all slots in order, without a gap',
    paperLabel: 'R2, R4',
    needsOnlyDecisions: true,
    broadcastSentence: 'each learner learned the slots in order, without a gap (after a restart, it may start over)',
  },
  'applied-is-prefix': {
    sentence: 'all replicas applied the same log, although some may be behind',
    paperLabel: 'R3',
    needsOnlyDecisions: true,
    broadcastSentence: 'all learners learned the same log, although some may be behind',
  },
  membership: {
    sentence: 'each decision had a quorum of votes, all from members of the cluster',
    paperLabel: 'R5',
    needsOnlyDecisions: true,
    broadcastSentence: 'each quorum consisted of members of this cluster that had not lost their disks',
  },
  'promise-monotone': {
    sentence: 'no acceptor lowered or forgot its promised ballot, even after a restart',
    paperLabel: 'A1',
    needsOnlyDecisions: true,
  },
  'accept-respects-promise': {
    sentence: 'no acceptor broke a promise by accepting a value in a lower ballot, or sent a vote before storing it',
    paperLabel: 'A2',
    needsOnlyDecisions: true,
  },
  'votes-kept': {
    sentence: 'each acceptor kept its vote for a slot until that slot was saved in a snapshot',
    paperLabel: 'A3',
    needsOnlyDecisions: false,
    broadcastSentence: 'no acceptor forgot a value that it had accepted, even after a restart',
  },
  'one-value-per-ballot': {
    sentence: 'no ballot was used for two different values in one slot',
    paperLabel: 'C1, A4',
    needsOnlyDecisions: true,
  },
  'safe-at': {
    sentence:
      'each proposal was safe: the proposer had a quorum of promises. ' +
      'If they reported votes, it reused the value with the highest ballot',
    paperLabel: 'C2, A5',
    needsOnlyDecisions: true,
  },
  'learned-means-chosen': {
    sentence: 'replicas learned and applied only values that were chosen',
    paperLabel: null,
    needsOnlyDecisions: true,
    broadcastSentence: 'every learned value was chosen',
  },
  'snapshot-keeps-slots': {
    sentence: 'every snapshot was correct, and replicas deleted only slots that a snapshot covered',
    paperLabel: null,
    needsOnlyDecisions: true,
    broadcastSentence: null,
  },
  validity: {
    sentence: 'each decided command really came from a client',
    paperLabel: null,
    needsOnlyDecisions: false,
    broadcastSentence: 'each decided value really came from a client',
  },
  'executed-once': {
    sentence: 'each command was executed once, and its client got the correct result',
    paperLabel: null,
    needsOnlyDecisions: false,
    needsAppCode: true,
    broadcastSentence: 'each learner learned each value exactly once per submission',
  },
  'acknowledged-not-lost': {
    sentence: 'if a client was told that its command is done, the command is in the log',
    paperLabel: null,
    needsOnlyDecisions: false,
    broadcastSentence: 'if a client was told that its value is decided, the value really is decided',
  },
  linearizability: {
    sentence: 'each operation seemed to take effect at a single moment, between its request and its answer',
    paperLabel: null,
    needsOnlyDecisions: false,
    broadcastSentence: null,
  },
  'bank-total': {
    sentence: 'the total of all bank accounts never changed',
    paperLabel: null,
    needsOnlyDecisions: false,
    apps: ['bank'],
    broadcastSentence: null,
  },
  progress: {
    sentence: 'given enough time without faults, every client got an answer',
    paperLabel: null,
    needsOnlyDecisions: false,
    broadcastSentence: 'given enough time without faults, every client got an answer',
  },
  'same-order': {
    sentence: 'no two learners learned different values at the same position',
    paperLabel: null,
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
  'only-proposed': {
    sentence: 'every learned value was submitted by a client',
    paperLabel: null,
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
  'all-learned': {
    sentence: 'no learner skipped a value, and all learners caught up when given enough time without faults',
    paperLabel: null,
    needsOnlyDecisions: false,
    isBroadcastOnly: true,
  },
} as const satisfies { readonly [name: string]: PropertyDescription };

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

/** Returns a sentence to append, which cites the property's `paperLabel`. Empty if there is no label. */
export function paperLabelText(name: string): string {
  const { paperLabel = null } = (properties as { readonly [name: string]: PropertyDescription })[name] ?? {};
  if (paperLabel === null) return '';
  const rules = paperLabel.includes(', ') ? `rules ${paperLabel.replace(', ', ' and ')}` : `rule ${paperLabel}`;
  return ` (${rules} in "Paxos Made Moderately Complex")`;
}

export function isChecked(name: LogPropertyName, level: TraceLevel, app: AppName): boolean {
  const { needsOnlyDecisions, needsAppCode = false, apps } = propertyOf(name);
  if (needsAppCode && !hasCodeOf(app)) return false;
  if (level === 'counters' || (level === 'decisions' && !needsOnlyDecisions)) return false;
  return apps === undefined || apps.includes(app);
}
