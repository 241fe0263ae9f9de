/** What single-decree Paxos gives to the checker. */
import { valueWords } from '../../../views/words/words.js';
import { compactValue } from '../../../checker/verdict/remembered-values.js';
import type { ProtocolChecks } from '../../../checker/protocol-checks.js';
import { DecreeRunChecker } from './decree-checker.js';
import { DecreeBlockedReason } from './decree-blocked-reason.js';
import { DecreeEventsFold } from './decree-events-fold.js';
import { decreePropertySentences } from './property-sentences.js';

export const decreesChecks: ProtocolChecks = {
  properties: decreePropertySentences,
  createChecker: (violations) => new DecreeRunChecker(violations),
  createObstacleFinder: () => new DecreeBlockedReason(),
  certificates: {
    createFold: (latest, layout) => new DecreeEventsFold(latest, layout),
    valueText: (value) => valueWords(compactValue(value)),
  },
};
