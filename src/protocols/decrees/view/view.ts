/** How runs of single decrees are shown. */
import { decreeAwaited, decreeProspects } from './prospects.js';
import type { ChosenValue } from '../../../views/trace/turning-points.js';
import { decreeNews } from './news.js';
import { DecreeNarrator } from './narrator.js';
import { type DiagramNames, voterNames } from '../../../views/diagram/diagram-words.js';
import { type ProtocolView, plainView } from '../../../views/protocol-view.js';
import { createDecreeTracker } from './node-steps.js';
import { decreeCellText } from './cells.js';
import { valueOutcome } from './outcome.js';
import { decreeOutcome } from '../../../views/cluster/outcome.js';
import { decreeSilence } from './timers.js';
import { explainEachOf, explainLastOf } from './explain/explain.js';
import { valueWords } from '../../../views/words/words.js';
import { createDecreeSituationReader } from './situations.js';
import { readProposal } from './read-proposal.js';

export const decreesView: ProtocolView = {
  ...plainView,
  news: decreeNews,
  createNarrator: (preset) => new DecreeNarrator(preset),
  createTracker: createDecreeTracker,
  shortNodeText: decreeCellText,
  outcome: decreeOutcome,
  typedOutcome: (run) => run.cluster.typedValue && valueOutcome(run.cluster.typedValue, run),
  clientRequests: { ...plainView.clientRequests, read: readProposal },
  awaited: (_request, run) => decreeAwaited(run),
  prospects: decreeProspects,
  silence: decreeSilence,
  diagramWords: { valueText: (value) => value, leadershipPhrase: 'wins the election', chosenText: chosenDecreeText },
  explanations: { ofLastRecord: explainLastOf, lines: explainEachOf },
  readSituations: createDecreeSituationReader,
};

function chosenDecreeText(
  { decree, proposal, voters, isOneOfSeveral, isDecidedEarly }: ChosenValue,
  diagramNames: DiagramNames,
): string {
  const how = `${voterNames(voters, diagramNames)} accepted it in ballot ${diagramNames.ballotText(proposal.ballot)}`;
  const where = isOneOfSeveral ? ` in decree ${decree}` : '';
  const unknown = isDecidedEarly ? '' : '. No node knows this yet';
  return `${valueWords(proposal.value)} is CHOSEN${where}: ${how}${unknown}`;
}
