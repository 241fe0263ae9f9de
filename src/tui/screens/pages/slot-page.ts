/** The page about one slot: its ballots, the votes in each ballot, and its commands. */
import type { NodeId, Slot } from '../../../paxos/ballot.js';
import { clockText, runningMsBetween } from '../../state/clock.js';
import { type RunFacts, nodeLabelIn } from '../../state/facts.js';
import {
  acceptedBy,
  type SlotProposal,
  type SlotView,
  currentProposal,
  leaderOfBallot,
} from '../../../views/trace/slots.js';
import type { State } from '../../state/state.js';
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import { configurationAtSlot, memberLabels, nodeLabels, slotState } from '../../panes/slot-pane.js';
import { formatBallotIn, wordingIn } from '../../../views/cluster/node-cells.js';
import { formatDigest } from '../../../views/words/log-words.js';
import { formatList } from '../../../views/words/words.js';
import { protocolScreenOf } from '../../../protocols/screens.js';
import { wrapText } from '../../terminal/width.js';
import { formatDuration } from '../../../views/words/figures.js';
import { decidedWord, lacksRule } from '../../../views/cluster/lacks-rule.js';

const nameColumnWidth = 12;

type SlotPage = { readonly title: string; readonly lines: readonly string[] };

export function slotPage(state: State, facts: RunFacts, { slot }: { readonly slot: Slot }): SlotPage {
  const view = facts.slots.slotAt(slot);
  const lines = view === null ? unknownSlotLines(slot, facts) : slotLines(view, facts);
  return { title: `Slot ${slot}`, lines: lines.flatMap((line) => wrapIndented(line, state.columns - 2)) };
}

/** Wraps a line, and indents the continuation rows by the width of the name column. */
function wrapIndented(line: string, width: number): readonly string[] {
  const margin = Math.min(nameColumnWidth, width - 10);
  const [first = '', ...rest] = wrapText(line, width);
  if (rest.length === 0) return [first];
  const more = wrapText(line.slice(first.length).trimStart(), width - margin);
  return [first, ...more.map((text) => ' '.repeat(margin) + text)];
}

const slotPageRow = (name: string, text: string): string => `${name.padEnd(nameColumnWidth)}${text}`;

function unknownSlotLines(slot: Slot, { slots }: RunFacts): readonly string[] {
  if (slot < slots.firstSlot) {
    const where =
      slots.droppedSlots > 0
        ? 'no longer in memory; see the recording of the run'
        : 'unknown: this dashboard connected too late to see this slot';
    return [slotPageRow('state', `${where}`)];
  }
  return [
    slotPageRow('state', 'a gap: later slots are in use, but no node has reported anything about this slot'),
    slotPageRow(
      '',
      'replicas cannot execute later slots until this gap is filled. A leader may fill it with a no-op (a command ' +
        'that does nothing)',
    ),
  ];
}

function slotLines(view: SlotView, facts: RunFacts): readonly string[] {
  const { decision, appliedBy, nodesWithSnapshot } = view;
  const { votersTitle, executedTitles } = protocolScreenOf(facts).slotPane;
  const configuration = configurationAtSlot(view.slot, facts);
  const from = view.configuration === null ? '' : ', from this slot on';
  const standing = currentProposal(view);
  return [
    slotPageRow('state', slotStateText(view, facts)),
    ...(configuration === null
      ? []
      : [
          slotPageRow(
            votersTitle,
            `${memberLabels(configuration, facts)} (configuration ${configuration.number}${from})`,
          ),
          slotPageRow(
            'quorums',
            `${configuration.quorums.phase1} for phase 1 (promises), ${configuration.quorums.phase2} for phase 2 ` +
              '(votes)',
          ),
        ]),
    slotPageRow(executedTitles[0], appliedBy.length === 0 ? 'not yet' : `by ${nodeLabels(appliedBy, facts)}`),
    ...(nodesWithSnapshot.length === 0
      ? []
      : [
          slotPageRow(
            'snapshot',
            'covers the log up to this slot, on ' +
              formatList(nodesWithSnapshot.map((node) => nodeLabelIn(facts, node))),
          ),
        ]),
    ...(decision === null || standing !== null ? [] : ['', slotPageRow('value', unknownValueText(decision.digest))]),
    ...[...view.proposals].reverse().flatMap((proposal) => ['', ...proposalLines(proposal, facts)]),
  ];
}

const unknownValueText = (digest: number): string =>
  `unknown: only a hash of the value (${formatDigest(digest)}) was recorded`;

function slotStateText(view: SlotView, facts: RunFacts): string {
  const { decision, firstSeenAtMs } = view;
  const word = slotState(view, facts);
  if (word === 'chosen') return 'chosen: a quorum has accepted the value, but no node knows that yet';
  if (word === 'claimed') return 'a node takes the value as decided, but no quorum has accepted it';
  if (word === 'proposed') return 'a value is proposed, but no node has accepted it yet';
  if (word === 'accepted') return 'a value is accepted, but not yet by a quorum';
  if (word === 'decided' && decision === null)
    return 'decided before this dashboard connected. A snapshot has replaced the slot, so its details are unknown';
  if (decision === null) return 'a gap: no proposal was reported for this slot';
  const ballot = decision.ballot === null ? '' : ` in ballot ${formatBallotIn(facts, decision.ballot)}`;
  const took = formatDuration(runningMsBetween(facts, firstSeenAtMs, decision.atMs));
  const at = clockText(facts, decision.atMs);
  return `${decidedWord(facts.cluster.preset)}${ballot} at ${at} (${took} after this slot was first seen)`;
}

function proposalLines(proposal: SlotProposal, facts: RunFacts): readonly string[] {
  const { ballot, value, digest, adoptedFrom, voters } = proposal;
  const why = lacksRule(facts.cluster.preset) ? '' : ', because that value may already be chosen';
  const accepted =
    voters.length === 0 ? 'not accepted by any node yet' : `accepted by ${nodeLabels(acceptedBy(proposal), facts)}`;
  return [
    slotPageRow(
      `ballot ${formatBallotIn(facts, ballot)}`,
      `proposed by ${nodeLabelIn(facts, leaderOfBallot(ballot))}, ${accepted}`,
    ),
    ...(adoptedFrom === null
      ? []
      : [slotPageRow('', `reuses the value that was accepted in ballot ${formatBallotIn(facts, adoptedFrom)}${why}`)]),
    ...valueLines(value, digest, facts),
  ];
}

function valueLines(value: string | null, digest: number, facts: RunFacts): readonly string[] {
  if (value === null) return [slotPageRow('value', unknownValueText(digest))];
  if (value === noOp) return [slotPageRow('value', 'a no-op: a command that does nothing, and only fills the slot')];
  const commands = commandsOf(value);
  if (commands === null) return [slotPageRow('value', 'cannot be shown: the value could not be decoded into commands')];
  const [one, several] = protocolScreenOf(facts).slotPane.commandNouns;
  const whose = (client: NodeId | null, session: number): string =>
    client === null ? `session ${session.toString(36)}` : nodeLabelIn(facts, client);
  return commands.map(({ session, sequence, operation }, index) =>
    slotPageRow(
      index === 0 ? (commands.length === 1 ? one : several) : '',
      `${whose(facts.slots.clientOf(session), session)} number ${sequence}: ` + `${wordingIn(facts).textOf(operation)}`,
    ),
  );
}
