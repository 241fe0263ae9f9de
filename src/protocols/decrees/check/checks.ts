/** What single-decree Paxos gives to the checker. */
import { valueWords } from '../../../views/words/words.js';
import { compactValue } from '../../../checker/verdict/remembered-values.js';
import type { ProtocolChecks } from '../../../checker/protocol-checks.js';
import { DecreeRunChecker } from './decree-checker.js';
import { DecreeWork } from './work.js';
import { decreeObstacles } from './decree-blocked-reason.js';
import { DecreeEventsFold } from './decree-events-fold.js';
import { decreePropertySentences } from './property-sentences.js';

export const decreesChecks: ProtocolChecks = {
  properties: decreePropertySentences,
  createChecker: (violations) => new DecreeRunChecker(violations),
  createWork: (run) => new DecreeWork(run),
  createObstacleFinder: () => decreeObstacles,
  certificates: {
    createFold: (latest, { configuration }) => new DecreeEventsFold(latest, configuration),
    valueText: (value) => valueWords(compactValue(value)),
  },
};
