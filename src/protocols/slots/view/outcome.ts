/** What a log or a broadcast has decided, who leads it, and how far a typed command has come. */
import { type DecidingRun, type Outcome, labelIn, type TypedOutcome } from '../../../views/cluster/outcome.js';
import { type ShownRun, ballotText, logViewOf } from '../../../views/cluster/node-cells.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';
import { plainIgnoredReason } from '../../../views/words/recorded-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { isAlive, pendingConfigurations } from '../../../views/trace/node-view.js';

/** Returns the leader, and the number of decided slots. */
export function slotOutcome(run: DecidingRun, isShort: boolean): readonly Outcome[] {
  const { lastDecidedSlot } = logViewOf(run);
  const slots =
    lastDecidedSlot === null
      ? run.chosenProposal === null
        ? 'no slot decided yet'
        : 'slot 0 chosen, not yet learned'
      : `${formatThousands(lastDecidedSlot + 1)} ${lastDecidedSlot === 0 ? 'slot' : 'slots'} decided`;
  return [leaderOutcome(run, isShort), { text: slots, tone: lastDecidedSlot === null ? 'dim' : 'good' }];
}

function leaderOutcome(run: ShownRun, isShort: boolean): Outcome {
  const { cluster } = run;
  const leader = cluster.leader === null ? undefined : cluster.nodes.get(cluster.leader);
  if (leader === undefined || !isAlive(leader)) return { text: 'no leader', tone: 'warn' };
  const ballot = ballotText(leader.ballot, run);
  const text = `${leader.label} leads ${isShort ? `(${ballot})` : `with ballot ${ballot}`}`;
  return leader.processState === 'paused' ? { text: `${text}, paused`, tone: 'warn' } : { text, tone: 'plain' };
}

export function membershipOutcome(run: ShownRun): readonly Outcome[] {
  const [next] = pendingConfigurations(logViewOf(run));
  return next === undefined ? [] : [{ text: `membership changes at slot ${next.from}`, tone: 'warn' }];
}

export function unansweredOutcome(what: string, typed: TypedCommand, run: ShownRun): TypedOutcome {
  const { slot, isDecided, refusal, isForgotten } = typed;
  const client = labelIn(run, typed.client);
  if (refusal !== null)
    return { text: `${client} did not send ${what}: ${plainIgnoredReason(refusal)}.`, tone: 'warn' };
  if (isDecided) return { text: `${what} is decided in slot ${slot}.`, tone: 'good' };
  const node = run.cluster.nodes.get(typed.client);
  if (isForgotten || node === undefined || !isAlive(node))
    return { text: `${client} went down before ${what} was answered. It may still be decided.`, tone: 'warn' };
  return {
    text: slot === null ? `${client} submits ${what}.` : `${what} is proposed for slot ${slot}.`,
    tone: 'warn',
    isUnderWay: true,
  };
}
