/**
 * Marks are the short texts on a node's lifeline in a diagram. They show promises, accepted values, decisions, crashes
 * and restarts.
 */
import type { BallotFormatter } from '../../paxos/ballot.js';
import { textOfBytes } from '../../paxos/broadcast/value-bytes.js';
import type { Protocol } from '../../paxos/configuration.js';
import type { Effect, PersistRecord } from '../../paxos/effect.js';
import type { ProcessRecord, StepRecord } from '../../schema/trace.js';
import { shortHostedMessageWords } from '../../views/words/hosted-words.js';
import { batchWords, shortOperation, slotWords } from '../../views/words/log-words.js';
import { proposalWords } from '../../views/words/words.js';

export type MarkType =
  | 'submit'
  | 'propose'
  | 'promise'
  | 'accept'
  | 'preempted'
  | 'decide'
  | 'crash'
  | 'restart'
  | 'pause'
  | 'resume'
  | 'lead'
  | 'keep';

export type Mark = { readonly type: MarkType; readonly text: string };

export function marksOfStep(
  { input, effects }: StepRecord,
  protocol: Protocol,
  ballotText: BallotFormatter,
): readonly Mark[] {
  const marks = abbreviateMarks(effects.flatMap((effect) => markByProtocol[protocol](effect, ballotText) ?? []));
  if (input.type !== 'boot' || input.incarnation === 1) return marks;
  return [{ type: 'restart', text: input.canVote ? 'restarted' : 'restarted, no vote' }, ...marks];
}

/**
 * Maximum number of marks (notes beside a step in the diagram) of one type. Without a limit, a client that sends
 * hundreds of requests in one step would get a mark for each.
 */
const sameTypeMarksMax = 3;

function abbreviateMarks(marks: readonly Mark[]): readonly Mark[] {
  const brief: Mark[] = [];
  for (let at = 0; at < marks.length; ) {
    const type = marks[at]?.type;
    let end = at + 1;
    while (marks[end]?.type === type) end++;
    const isBrief = end - at > sameTypeMarksMax;
    brief.push(...marks.slice(at, isBrief ? at + sameTypeMarksMax - 1 : end));
    if (isBrief && type !== undefined)
      brief.push({ type, text: `and ${end - at - sameTypeMarksMax + 1} more like this` });
    at = end;
  }
  return brief;
}

/**
 * Returns a function that turns an effect into a mark, a short text on the node's lifeline. `isLog` selects the
 * wording: a slot of a replicated log holds a batch of commands, while a single decree holds one value.
 */
const paxosMark =
  (isLog: boolean) =>
  (effect: Effect, ballotText: BallotFormatter): Mark | null => {
    switch (effect.type) {
      case 'submit':
        return { type: 'submit', text: `wants ${effect.value}` };
      case 'invoke':
        return { type: 'submit', text: `wants ${shortOperation(effect.operation)}` };
      case 'respond':
        return { type: 'submit', text: `gets ${shortOperation(effect.result)}` };
      case 'persist':
        return persistRecordMark(effect.record, ballotText);
      case 'propose': {
        const { decree, proposal, adoptedFrom } = effect;
        const { ballot, value } = proposal;
        const what = isLog
          ? `slot ${decree}: ${batchWords(value)} in ${ballotText(ballot)}`
          : proposalWords(proposal, ballotText);
        return { type: 'propose', text: `${adoptedFrom === null ? 'proposes' : 'adopts'} ${what}` };
      }
      case 'preempted':
        return { type: 'preempted', text: `pre-empted by ${ballotText(effect.by)}` };
      case 'elected':
        return { type: 'lead', text: 'wins the election' };
      case 'adopted':
        return { type: 'lead', text: `leads with ballot ${ballotText(effect.ballot)}` };
      case 'chosen':
        return { type: 'decide', text: `chosen ${effect.proposal.value}` };
      case 'decide': {
        const { decree, proposal, counted } = effect;
        const what = isLog ? `slot ${decree}: ${batchWords(proposal.value)}` : proposal.value;
        return { type: 'decide', text: `${counted ? 'learns' : 'told'} ${what}` };
      }
      case 'snapshot':
        return {
          type: 'keep',
          text: `${effect.installed ? 'installs' : 'takes'} a snapshot of the slots below ${effect.decree}`,
        };
      default:
        return null; // Everything else gets no mark.
    }
  };

function persistRecordMark(record: PersistRecord, ballotText: BallotFormatter): Mark | null {
  switch (record.type) {
    case 'promised':
    case 'log-promised':
      return { type: 'promise', text: `promised ${ballotText(record.ballot)}` };
    case 'accepted':
      return { type: 'accept', text: `accepted ${proposalWords(record.proposal, ballotText)}` };
    case 'log-accepted': {
      const { ballot, first, values } = record;
      const what = values.length === 1 ? `: ${batchWords(values[0] ?? '')}` : '';
      return { type: 'accept', text: `accepted ${ballotText(ballot)} ${slotWords(first, values.length)}${what}` };
    }
    default:
      return null;
  }
}

const markByProtocol: { readonly [Name in Protocol]: (effect: Effect, ballotText: BallotFormatter) => Mark | null } = {
  decrees: paxosMark(false),
  log: paxosMark(true),
  broadcast: paxosMark(true),
  guests: hostedProgramMark,
  course: studentProgramMark,
};

function hostedProgramMark(effect: Effect): Mark | null {
  if (effect.type === 'decide') return { type: 'decide', text: `decides ${effect.proposal.value}` };
  if (effect.type === 'invoke') return { type: 'submit', text: `wants ${shortHostedMessageWords(effect.operation)}` };
  return effect.type === 'respond' ? { type: 'submit', text: `gets ${shortHostedMessageWords(effect.result)}` } : null;
}

function studentProgramMark(effect: Effect): Mark | null {
  if (effect.type === 'invoke') return { type: 'submit', text: `submits ${textOfBytes(effect.operation)}` };
  if (effect.type !== 'chat-log' || effect.lines.length === 0) return null;
  return { type: 'decide', text: `learns ${effect.lines.map(textOfBytes).join(', ')}` };
}

export function markOfProcess({ event }: ProcessRecord): Mark | null {
  switch (event.type) {
    case 'paused':
      return { type: 'pause', text: 'paused' };
    case 'resumed':
      return { type: 'resume', text: 'resumed' };
    case 'exited':
      if (event.crashPoint !== null) return { type: 'crash', text: `crash ${event.crashPoint}` };
      if (!event.expected) return { type: 'crash', text: 'crashed' };
      return { type: 'crash', text: event.signal === 'SIGKILL' ? 'killed' : 'stopped' };
    default:
      return null; // A restart gets its mark from the node's boot step, in `marksOfStep`.
  }
}
