/** The newest slot of a log that is chosen or decided. A broken node's decision counts only if it has its votes. */
import { storedAsText } from '../../../paxos/encoding/value-bytes.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import {
  chosenState,
  conflictState,
  type DecidingRun,
  decidedState,
  type Outcome,
  type RunOutcome,
  rateOutcome,
  undecidedState,
} from '../../../views/cluster/outcome.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import {
  currentProposal,
  shortageOfDecision,
  type SlotProposal,
  type SlotView,
  type VoteShortage,
  voteShortage,
} from '../../../views/trace/slots.js';
import { briefBatchWords, voteShortageText } from '../../../views/words/log-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { leadershipOutcomes } from '../../slots/view/outcome.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';

const nobodyKnows: Outcome = { text: 'nobody knows yet', tone: 'plain', isFleeting: true };

export function logOutcome(run: DecidingRun, seesAllVotes: boolean): RunOutcome {
  const { slots } = run;
  const last = slots.lastSlot ?? -1;
  const isDoubted = seesAllVotes && lacksRule(run.cluster.preset);
  let shortage: readonly Outcome[] = [];
  const notesAbove = (slot: number): readonly Outcome[] => [
    ...shortage,
    ...leadershipOutcomes(run),
    openSlotsOutcome(last - slot),
    rateOutcome(run),
  ];
  for (let slot = last; slot >= slots.firstSlot; slot--) {
    const view = slots.slotAt(slot);
    if (view === null) continue;
    const configuration = logViewOf(run).configurationAt(slot);
    const decided = view.decision === null ? [] : valuesOf(currentProposal(view));
    const missing = isDoubted ? shortageOfDecision(view, configuration) : null;
    if (view.decision !== null && missing === null)
      return { state: decidedState(decided), slot, notes: notesAbove(slot) };
    const [chosen] = seesAllVotes ? valuesOf(chosenProposal(view, configuration)) : [];
    if (chosen !== undefined && missing !== null)
      return { state: conflictState([chosen, ...decided]), slot, notes: [] };
    if (chosen !== undefined) return { state: chosenState(chosen), slot, notes: [nobodyKnows, ...notesAbove(slot)] };
    if (missing !== null && shortage.length === 0) shortage = [shortageOutcome(slot, missing)];
  }
  return { state: undecidedState(seesAllVotes), notes: [...shortage, ...leadershipOutcomes(run), rateOutcome(run)] };
}

/** A summary trace has only digests. */
const valuesOf = (proposal: SlotProposal | null): readonly string[] =>
  proposal?.value == null ? [] : [briefBatchWords(proposal.value, storedAsText, 'command')];

const chosenProposal = ({ proposals }: SlotView, configuration?: MemberConfiguration): SlotProposal | null =>
  (configuration && proposals.find(({ voters }) => voteShortage(voters, configuration) === null)) ?? null;

const shortageOutcome = (slot: number, shortage: VoteShortage): Outcome => ({
  text: `the decision in slot ${slot} has ${voteShortageText(shortage)}`,
  tightText: `only ${shortage.voters.length} of ${shortage.needed} votes`,
  tone: 'warn',
});

const openSlotsOutcome = (count: number): Outcome => ({
  text: count === 0 ? '' : count === 1 ? '1 slot is open' : `${formatThousands(count)} slots are open`,
  tone: 'plain',
  isFleeting: true,
});
