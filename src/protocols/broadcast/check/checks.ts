/** What the atomic broadcast gives to the checker. */
import { textOfBytes, storedAsBytes } from '../../../paxos/encoding/value-bytes.js';
import { nodeOfMemberId } from '../../../paxos/members.js';
import { formatBatch, shortOperation } from '../../../views/words/log-words.js';
import { compactValue } from '../../../checker/verdict/remembered-values.js';
import type { ProtocolChecks } from '../../../checker/protocol-checks.js';
import { logSettingsOf, multicastSettingsOf } from '../../../paxos/layout.js';
import { SlotEventsFold } from '../../slots/check/slot-events.js';
import { allowingForWalks } from '../../slots/check/walk-checker.js';
import { createBroadcastChecker } from './broadcast-checker.js';
import { BroadcastWork } from './work.js';
import { BroadcastObstacles } from './obstacles.js';
import { broadcastPropertySentences } from '../../slots/check/property-sentences.js';

export const broadcastChecks: ProtocolChecks = {
  properties: broadcastPropertySentences,
  createChecker(violations, run) {
    const { preset } = run;
    const log = logSettingsOf(preset.configuration);
    const multicast = multicastSettingsOf(preset.configuration);
    return allowingForWalks(createBroadcastChecker(violations, preset, log, multicast), run, true);
  },
  createWork: ({ preset }) => new BroadcastWork(preset.configuration, preset.clients),
  createObstacleFinder: () => new BroadcastObstacles(),
  certificates: {
    createFold: (latest, preset) => new SlotEventsFold(latest, preset),
    nodeOf: nodeOfMemberId,
    valueText: (value) => formatBatch(value, storedAsBytes, ({ operation }) => `"${shortOperation(operation)}"`),
    operationText: (operation) => `"${compactValue(textOfBytes(operation))}"`,
  },
};
