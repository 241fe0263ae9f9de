/** The picture of an atomic broadcast: a column for each role, and the newest values of each learner as cells. */
import { ballotText, wordingIn } from '../../../views/cluster/node-cells.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { wholeBatchWords } from '../../../views/words/log-words.js';
import {
  type CardContent,
  minor,
  nothing,
  progressOf,
  textRow,
  timerRow,
  withTopic,
} from '../../../tui/picture/cards.js';
import { decisionSpan, type Picture, span } from '../../../tui/picture/model.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import {
  decidedSlotsText,
  diedAsLeader,
  isLeading,
  lacksLeader,
  leadingRow,
  leadingStanding,
  slotMessageLabel,
  slotQuorums,
} from '../../slots/screen/cards.js';
import { broadcastGroups, checkCaptions, printedValues } from '../../../tui/picture/output-cards.js';

export const broadcastPicture = (facts: RunFacts): Picture => ({
  groups: broadcastGroups(facts, proposerContent, acceptorContent),
  log: printedValues(facts),
  captions: checkCaptions(facts),
  cornerText: decidedSlotsText(facts),
  lacksLeader: lacksLeader(facts),
  quorums: slotQuorums(facts),
  labelOf: (message) => slotMessageLabel(message, facts),
});

const slotsBelow = (end: number | null | undefined): string => (end == null || end === 0 ? '' : `0..${end - 1}`);

function proposerContent(node: NodeView, facts: RunFacts): CardContent {
  const ballot = textRow(isLeading(node) ? 'ballot' : 'follows', span(ballotText(node.ballot, facts)));
  const busy = leadingRow(node, facts) ?? timerRow(node, facts);
  const slot = node.replica?.lastDecidedSlot ?? null;
  const value = slot === null ? null : progressOf(node, facts).entryAt(slot)?.value;
  const decided = textRow(
    'decided',
    value == null
      ? span(`slot ${slot}`, 'good')
      : decisionSpan(wholeBatchWords(value, wordingIn(facts).textOf), `slot ${slot}`),
  );
  return {
    standing: leadingStanding(node, facts) ?? span('standby', 'dim'),
    isLeader: node.isLeader || diedAsLeader(node, facts),
    rows: [minor(ballot), ...(busy === null ? [] : [busy]), ...(slot === null ? [] : [decided])],
    summary: busy ?? (slot === null ? ballot : decided),
    brief: node.ballot === null ? nothing : span(ballotText(node.ballot, facts)),
  };
}

function acceptorContent(node: NodeView, facts: RunFacts): CardContent {
  const slot = node.replica?.lastAcceptedSlot ?? null;
  const promised = textRow('promised', withTopic('promise', span(ballotText(node.promisedBallot, facts))));
  const voted = textRow('voted', withTopic(`slot ${slot}`, span(slot === null ? '' : `slot ${slot}`, 'voted')));
  return {
    rows: [promised, voted, minor(textRow('decided', span(slotsBelow(node.replica?.decidedBelow), 'good')))],
    summary: slot === null ? promised : voted,
    brief: slot === null ? nothing : span(`(${slot})`, 'voted'),
  };
}
