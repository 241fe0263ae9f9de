/** How runs of an atomic broadcast are shown. */
import { broadcastProspects } from './prospects.js';
import { slotAwaited } from '../../slots/view/awaited.js';
import { slotNews } from '../../slots/view/news.js';
import { LearnedValuesFold } from '../../../views/trace/learned.js';
import type { ProtocolView } from '../../../views/protocol-view.js';
import { broadcastCellText } from './cells.js';
import { broadcastOutcome, broadcastValueOutcome } from './outcome.js';
import { broadcastSentences } from './broadcast-sentences.js';
import { broadcastTimerWaits } from '../core/timing.js';
import { bytesOfText } from '../../../paxos/encoding/value-bytes.js';
import { createSlotNarrator } from '../../slots/view/narrator.js';
import { createSlotTracker } from '../../slots/view/node-tracker.js';
import { plainDiagramWords } from '../../../views/diagram/diagram-words.js';
import { problemOfOperation } from '../../slots/view/typed-command.js';
import { slotMark, slotMessageAction } from '../../slots/view/diagram-words.js';
import { slotSilence } from '../../slots/view/timers.js';
import { couldStartSecondBroadcast } from './split-brain.js';

export const broadcastView: ProtocolView = {
  news: slotNews({ noun: 'value', hasResults: false }),
  createNarrator: (preset) => createSlotNarrator(preset, broadcastSentences),
  createTracker: (preset) => createSlotTracker(preset, new LearnedValuesFold(preset)),
  shortNodeText: broadcastCellText,
  outcome: broadcastOutcome,
  typedOutcome: (run) => run.cluster.typedCommand && broadcastValueOutcome(run.cluster.typedCommand, run),
  awaited: slotAwaited,
  prospects: broadcastProspects,
  clientRequests: {
    findProblem: problemOfOperation,
    toInput: bytesOfText,
    workloadProblem: 'the load generator is available only for a replicated log; propose single values instead',
  },
  unsafeWipeReason: (cluster, node) =>
    cluster.nodes.get(node)?.roles.includes('acceptor') === true && couldStartSecondBroadcast(cluster, node)
      ? 'together with any other acceptors that have no data, this node could form a quorum and overwrite a decision'
      : null,
  silence: slotSilence(broadcastTimerWaits.lead.maxMs),
  diagramWords: {
    ...plainDiagramWords,
    messageAction: slotMessageAction,
  },
  markOf: slotMark,
};
