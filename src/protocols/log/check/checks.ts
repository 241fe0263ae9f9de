/** What the replicated log gives to the checker. */
import { nodeOfMemberId } from '../../../paxos/members.js';
import { formatBatch, shortOperation } from '../../../views/words/log-words.js';
import { compactValue } from '../../../checker/verdict/remembered-values.js';
import type { ProtocolChecks } from '../../../checker/protocol-checks.js';
import { consensusNodes } from '../../../paxos/configuration.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { SlotEventsFold } from '../../slots/check/slot-events.js';
import { allowingForWalks } from '../../slots/check/walk-checker.js';
import { LogAnswerTracker } from './answers.js';
import { createLogChecker } from './log-checker.js';
import { LogWork } from './work.js';
import { LogObstacles } from './obstacles.js';
import { logPropertySentences } from '../../slots/check/property-sentences.js';
import { storedAsText } from '../../../paxos/encoding/value-bytes.js';

export const logChecks: ProtocolChecks = {
  properties: logPropertySentences,
  createChecker(violations, run) {
    const checker = createLogChecker(violations, run.preset, logSettingsOf(run.preset.configuration));
    return allowingForWalks(checker, run, false);
  },
  createWork: ({ preset: { configuration, clients } }) =>
    new LogWork(logSettingsOf(configuration).members, consensusNodes(configuration), clients),
  createObstacleFinder: () => new LogObstacles(),
  createAnswerTracker: () => new LogAnswerTracker(),
  certificates: {
    createFold: (latest, preset) => new SlotEventsFold(latest, preset),
    nodeOf: nodeOfMemberId,
    // Operations are quoted, since they are often several words, as in: r2 accepted "delete A".
    valueText: (value) => formatBatch(value, storedAsText, ({ operation }) => `"${shortOperation(operation)}"`),
    operationText: (operation) => `"${compactValue(operation)}"`,
  },
};
