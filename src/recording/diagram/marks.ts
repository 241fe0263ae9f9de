/**
 * Marks are the short texts on a node's lifeline in a diagram. They show promises, accepted values, decisions, crashes
 * and restarts.
 */
import type { BallotFormatter } from '../../paxos/ballot.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import type { Protocol } from '../../paxos/configuration.js';
import type { ProcessRecord, StepRecord } from '../../schema/trace.js';
import { shortHostedMessageWords } from '../../guests/view/hosted-words.js';
import { batchWords, shortOperation, slotWords } from '../../views/words/log-words.js';
import { proposalWords } from '../../views/words/words.js';
import { readEffect, type StepEvent } from '../../views/trace/step-events.js';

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

type MarkOfEvent = (event: StepEvent, ballotText: BallotFormatter) => Mark | null;

export function marksOfStep(
  { input, effects }: StepRecord,
  protocol: Protocol,
  ballotText: BallotFormatter,
): readonly Mark[] {
  const marks = abbreviateMarks(
    effects.flatMap((effect) => markByProtocol[protocol](readEffect(effect), ballotText) ?? []),
  );
  if (input.type !== 'boot' || input.incarnation === 1) return marks;
  return [{ type: 'restart', text: input.canVote ? 'restarted' : 'restarted without disk' }, ...marks];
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
 * Returns a function that turns an event into a short text for the node's lifeline. With `isLog`, the texts speak of
 * slots and batches of commands instead of single values.
 */
const paxosMark =
  (isLog: boolean): MarkOfEvent =>
  (event, ballotText) => {
    switch (event.type) {
      case 'submit':
        return { type: 'submit', text: `wants ${event.value}` };
      case 'invoke':
        return { type: 'submit', text: `wants ${shortOperation(event.operation)}` };
      case 'respond':
        return { type: 'submit', text: `gets ${shortOperation(event.result)}` };
      case 'promised':
        return { type: 'promise', text: `promised ${ballotText(event.ballot)}` };
      case 'accepted': {
        if (event.decree !== null)
          return { type: 'accept', text: `accepted ${proposalWords(event.proposal, ballotText)}` };
        const { ballot, first, values } = event;
        const what = values.length === 1 ? `: ${batchWords(values[0] ?? '')}` : '';
        return { type: 'accept', text: `accepted ${ballotText(ballot)} ${slotWords(first, values.length)}${what}` };
      }
      case 'propose': {
        const { decree, proposal, adoptedFrom } = event;
        const { ballot, value } = proposal;
        const what = isLog
          ? `slot ${decree}: ${batchWords(value)} in ${ballotText(ballot)}`
          : proposalWords(proposal, ballotText);
        return { type: 'propose', text: `${adoptedFrom === null ? 'proposes' : 'adopts'} ${what}` };
      }
      case 'preempted':
        return { type: 'preempted', text: `pre-empted by ${ballotText(event.by)}` };
      case 'became-leader':
        if (event.ballot === null) return { type: 'lead', text: 'wins the election' };
        return { type: 'lead', text: `leads with ballot ${ballotText(event.ballot)}` };
      case 'learned': {
        const { decree, proposal, counted, asProposer } = event;
        const what = isLog ? `slot ${decree}: ${batchWords(proposal.value)}` : proposal.value;
        return { type: 'decide', text: `${asProposer ? 'chosen' : counted ? 'learns' : 'told'} ${what}` };
      }
      case 'snapshot':
        return {
          type: 'keep',
          text: `${event.installed ? 'installs' : 'takes'} a snapshot of the slots below ${event.decree}`,
        };
      default:
        return null; // Everything else gets no mark.
    }
  };

const markByProtocol: { readonly [Name in Protocol]: MarkOfEvent } = {
  decrees: paxosMark(false),
  log: paxosMark(true),
  broadcast: paxosMark(true),
  guests: hostedProgramMark,
  course: studentProgramMark,
};

function hostedProgramMark(event: StepEvent): Mark | null {
  if (event.type === 'learned') return { type: 'decide', text: `decides ${event.proposal.value}` };
  if (event.type === 'invoke') return { type: 'submit', text: `wants ${shortHostedMessageWords(event.operation)}` };
  return event.type === 'respond' ? { type: 'submit', text: `gets ${shortHostedMessageWords(event.result)}` } : null;
}

function studentProgramMark(event: StepEvent): Mark | null {
  if (event.type === 'invoke') return { type: 'submit', text: `submits ${textOfBytes(event.operation)}` };
  if (event.type !== 'chat-log' || event.lines.length === 0) return null;
  return { type: 'decide', text: `learns ${event.lines.map(textOfBytes).join(', ')}` };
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
