/** How runs of a replicated log are shown. */
import { isMembersOperation } from '../core/membership/membership.js';
import { logProspects } from './prospects.js';
import { logAwaited } from './awaited.js';
import { slotNews } from '../../slots/view/news.js';
import { quotedValue, type TypedOutcome } from '../../../views/cluster/outcome.js';
import type { ProtocolView } from '../../../views/protocol-view.js';
import { logViewOf, type ShownRun } from '../../../views/cluster/node-cells.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';
import { createSlotNarrator } from '../../slots/view/narrator.js';
import { createSlotTracker } from '../../slots/view/node-tracker.js';
import { logCellText } from './cells.js';
import { logTimerWaits } from '../core/timing.js';
import { logOutcome } from './outcome.js';
import { unansweredOutcome } from '../../slots/view/outcome.js';
import { plainDiagramWords } from '../../../views/diagram/diagram-words.js';
import { resultText } from './request-sentences.js';
import { problemOfOperation } from '../../slots/view/typed-command.js';
import { replicaSentences } from './replica-sentences.js';
import { slotMark, slotMessageAction } from '../../slots/view/diagram-words.js';
import { slotSilence } from '../../slots/view/timers.js';
import { createLogSituationReader } from './situations.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { readOperation } from './read-operation.js';

export const replicatedLogView: ProtocolView = {
  news: slotNews({ noun: 'command', hasResults: true }),
  createNarrator: (preset) => createSlotNarrator(preset, replicaSentences),
  createTracker: createSlotTracker,
  shortNodeText: logCellText,
  outcome: logOutcome,
  typedOutcome: (run) => run.cluster.typedCommand && operationOutcome(run.cluster.typedCommand, run),
  awaited: logAwaited,
  clientRequests: {
    read: (text, layout) => readOperation(text, logSettingsOf(layout), { prefix: 'propose ' }),
    findProblem: problemOfOperation,
    toInput: (typed) => typed,
    workloadProblem: null,
  },
  prospects: logProspects,
  silence: slotSilence(logTimerWaits.heartbeat.maxMs),
  diagramWords: { ...plainDiagramWords, messageAction: slotMessageAction },
  markOf: slotMark,
  readSituations: (_layout, known) => createLogSituationReader(known),
};

function operationOutcome(typed: TypedCommand, run: ShownRun): TypedOutcome | null {
  const { slot, isDecided, isRead, answer } = typed;
  const operation = quotedValue(typed.operation);
  if (answer === null) return unansweredOutcome(operation, typed, run);
  const words = resultText(typed.operation, answer, logViewOf(run).settings.app);
  // The answer to a membership change says what it is about, and needs the room.
  if (isMembersOperation(typed.operation)) return { text: words, slot: isDecided ? slot : null, tone: 'good' };
  const result = `is answered: ${quotedValue(words)}`;
  const where = isDecided ? `, in slot ${slot}` : isRead ? '. A read takes no slot' : '';
  const besideDecision = { value: typed.operation, slot, text: `it ${result}` };
  return { text: `${operation} ${result}${where}`, slot: isDecided ? slot : null, besideDecision, tone: 'good' };
}
