/** The picture of an atomic broadcast: a column for each role, and the newest values of each learner as cells. */
import { ballotText } from '../../../views/cluster/node-cells.js';
import { isAlive, type NodeView } from '../../../views/trace/node-view.js';
import { leaderOfBallot } from '../../../views/trace/slots.js';
import {
  arrowRow,
  type CardContent,
  inEdge,
  minor,
  nodesWithRole,
  nothing,
  progressOf,
  textRow,
  timerRow,
  withTopic,
} from '../../../tui/picture/cards.js';
import { decisionSpan, type Picture, type Span, span } from '../../../tui/picture/model.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import {
  batchText,
  decidedSlotsText,
  diedAsLeader,
  leadOf,
  slotStanding,
  slotMessageLabel,
  slotsUpTo,
} from '../../slots/screen/cards.js';
import { slotQuorums } from '../../slots/view/standing.js';
import { broadcastGroups, checkCaptions, printedValues } from '../../../tui/picture/output-cards.js';

export const broadcastPicture = (facts: RunFacts): Picture => ({
  groups: broadcastGroups(facts, proposerContent, acceptorContent),
  log: printedValues(facts),
  captions: checkCaptions(facts),
  cornerText: decidedSlotsText(facts),
  quorums: { ...slotQuorums(facts), proposers: nodesWithRole(facts, 'proposer').map(({ node }) => node) },
  labelOf: (message) => slotMessageLabel(message, facts),
});

/** The slots that an acceptor knows as decided, or the newest of them if it lacks an earlier one. Empty if none. */
export function acceptorDecidedText({ replica }: NodeView): string {
  const last = replica?.lastDecidedSlot ?? null;
  if (last === null) return '';
  return replica?.decidedBelow === last + 1 ? slotsUpTo(last) : `slot ${last}`;
}

function proposerContent(node: NodeView, facts: RunFacts): CardContent {
  const { ballot, proposal, meter } = leadOf(node, 'value', facts);
  const followed = node.ballot === null ? nothing : span(ballotText(node.ballot, facts));
  const follows = ballot === '' ? textRow(standbyLabel(node), followed) : null;
  const proposes = proposal && arrowRow('proposes', proposal);
  const slot = node.replica?.lastDecidedSlot ?? null;
  const value = slot === null ? null : progressOf(node, facts).entryAt(slot)?.value;
  const batch = value == null ? null : batchText(value, facts);
  // The size of one batch would be read as the number of all decided values.
  const decision: Span =
    batch === null || batch.count > 1
      ? span(slot === null ? '' : `slot ${slot}`, 'good')
      : decisionSpan(batch.text, `slot ${slot}`);
  const decided = textRow('decided', decision);
  const work = follows ?? proposes ?? meter ?? textRow('proposes');
  const wait = meter ?? timerRow(node, facts);
  const known = slot === null ? [] : [span(' ✓', 'dim'), decision];
  return {
    standing: slotStanding(node, facts),
    isStandingRole: true,
    tag: ballot,
    decided: slot === null ? null : decision,
    isLeader: node.isLeader || diedAsLeader(node, facts),
    rows: [work, decided, ...(wait === null || wait === work ? [] : [inEdge('lower', wait)])],
    summary: proposes ?? meter ?? follows ?? decided,
    lines:
      follows === null
        ? [[span(ballot), ...(proposal === null ? known : [span(' '), proposal])]]
        : [[span(`${follows.label} `, 'dim'), followed], [followed]],
    lineWithoutValue: [followed],
    brief: followed,
  };
}

/** A proposer that has died or stepped down may know no newer ballot than its own. */
function standbyLabel(node: NodeView): string {
  if (node.ballot !== null && leaderOfBallot(node.ballot) === node.node) return 'had ballot';
  return isAlive(node) || node.ballot === null ? 'follows' : 'followed';
}

function acceptorContent(node: NodeView, facts: RunFacts): CardContent {
  const slot = node.replica?.lastAcceptedSlot ?? null;
  const ballot = ballotText(node.promisedBallot, facts);
  const promise = ballot === '' ? nothing : withTopic('promise', span(ballot));
  const vote = slot === null ? nothing : withTopic(`slot ${slot}`, span(`slot ${slot}`, 'voted'));
  const voted = textRow('voted', vote);
  const decision = span(acceptorDecidedText(node), 'good');
  const decided = textRow('decided', decision);
  return {
    decided: decision.text === '' ? null : decision,
    rows: [inEdge('upper', textRow('promised', promise)), voted, minor(decided)],
    summary: voted,
    lines:
      slot === null
        ? [[span('promised ', 'dim'), promise], [promise]]
        : [
            [span('promised ', 'dim'), promise, span(' voted ', 'dim'), vote],
            [promise, span(' voted ', 'dim'), vote],
            [promise, span(' '), vote],
          ],
    brief: slot === null ? nothing : span(`(#${slot})`, 'voted'),
  };
}
