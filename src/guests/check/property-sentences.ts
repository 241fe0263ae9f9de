/** The properties that other people's programs must have. */
import type { PropertySentences } from '../../checker/verdict/verdict.js';
import { consistencyModels, type HostedSettings } from '../../schema/hosted-settings.js';

/**
 * The properties required of student programs in the multicast course (docs/multicast.md), each as a sentence without a
 * full stop.
 */
export const coursePropertySentences = {
  'one-order': 'no two learners printed different values at the same line number',
  'only-submitted': 'learners printed only what a client had submitted',
  'once-each': 'no learner printed a value more often than it was submitted',
  'needs-quorum': 'no value was learned without a quorum of running acceptors',
} as const satisfies PropertySentences;

type CoursePropertyName = keyof typeof coursePropertySentences;

export const coursePropertyNames = Object.keys(coursePropertySentences) as readonly CoursePropertyName[];

/**
 * The properties required of hosted programs (docs/hosting.md), as sentences without a full stop. For the multicast
 * course, see `coursePropertySentences`.
 */
export const hostedPropertySentences = {
  'well-formed': 'the programs wrote only valid messages to standard output, and each answer had the required format',
  'same-payload': 'each answer echoed what the client had sent',
  'unique-ids': 'no id was handed out twice',
  'nothing-invented': 'each read returned only data that came from a client',
  'nothing-lost': 'at the end of the run, every node had every value that a client had successfully stored',
  'right-sum': 'at the end of the run, the counter at each node was the sum of the amounts that clients had added',
  linearizability: 'each operation seemed to take effect at a single moment, between its request and its answer',
  'unique-offsets': 'no two entries of a Kafka log got the same offset (position)',
  'nothing-skipped': 'no read of a Kafka log skipped over a successfully appended entry',
  'growing-offsets': 'each read of a Kafka log returned ascending offsets, none below the requested one',
  'committed-offsets': 'no node overstated how far clients had marked a Kafka log as read',
  'read-uncommitted': 'all writes took effect in one consistent order (reads may see uncommitted data)',
  'read-committed': 'no transaction saw the writes of an aborted or half-finished transaction',
  'snapshot-isolation': 'each transaction saw all data as of a single moment, and no write was lost',
  serializable: 'the transactions behaved as if they ran one at a time',
  'strict-serializable':
    'each transaction seemed to take effect at a single moment, between its request and its answer',
  agreement: 'no two nodes decided different values',
  validity: 'the decided value was one that a client had proposed',
} as const satisfies PropertySentences;

export type HostedPropertyName = keyof typeof hostedPropertySentences;

const propertiesOfWorkload: { readonly [Name in HostedSettings['workload']]: readonly HostedPropertyName[] } = {
  echo: ['well-formed', 'same-payload'],
  'unique-ids': ['well-formed', 'unique-ids'],
  broadcast: ['well-formed', 'nothing-invented', 'nothing-lost'],
  'g-set': ['well-formed', 'nothing-invented', 'nothing-lost'],
  'g-counter': ['well-formed', 'nothing-invented', 'right-sum'],
  'pn-counter': ['well-formed', 'nothing-invented', 'right-sum'],
  'lin-kv': ['well-formed', 'linearizability'],
  kafka: [
    'well-formed',
    'nothing-invented',
    'unique-offsets',
    'nothing-skipped',
    'growing-offsets',
    'committed-offsets',
  ],
  'txn-list-append': ['well-formed', 'nothing-invented'],
  'txn-rw-register': ['well-formed', 'nothing-invented'],
  consensus: ['well-formed', 'agreement', 'validity'],
};

/**
 * Returns the checked properties. For transactions they include the requested consistency model and all weaker ones.
 */
export function checkedProperties({
  workload,
  consistencyModel = 'strict-serializable',
}: HostedSettings): readonly HostedPropertyName[] {
  const models = consistencyModels.slice(0, consistencyModels.indexOf(consistencyModel) + 1);
  return [...propertiesOfWorkload[workload], ...(workload.startsWith('txn') ? models : [])];
}

/** Follows the report of a value that no client has sent. A program may keep files outside its node's new folder. */
export const leftoverFilesHint = '. Files left by an earlier run are one possible cause';
