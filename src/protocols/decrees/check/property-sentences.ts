/** The properties of single-decree Paxos, in the order in which the output lists them. */
import type { PropertySentences } from '../../../checker/verdict/verdict.js';

export const decreePropertySentences = {
  agreement: 'no two different values were chosen or decided in the same decree',
  validity: 'every proposed or decided value was submitted by a client',
  integrity: 'no node changed its decision, even after a restart',
  'promise-monotone': 'no acceptor lowered or forgot its promised ballot, unless it lost its disk and stopped voting',
  'accept-respects-promise':
    'no acceptor voted in a ballot below its promise, and each vote was on disk before it was sent',
  'one-value-per-ballot': 'no ballot was used for two different values',
  'safe-at':
    'each proposer had a quorum of promises before it proposed. If the promises reported votes, the proposer took ' +
    'the value from the highest ballot',
  'chosen-means-quorum': 'no proposer treated a value as chosen before a quorum had accepted it in one ballot',
  'learned-means-chosen': 'every learned value was chosen',
  progress: 'every running learner and client learned a value',
} as const satisfies PropertySentences;

export const decreePropertyNames = Object.keys(
  decreePropertySentences,
) as readonly (keyof typeof decreePropertySentences)[];
