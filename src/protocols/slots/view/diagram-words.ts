/** How diagrams tell the messages and events of a log or a broadcast: in slots and batches of commands. */
import type { NodeId } from '../../../paxos/ballot.js';
import { type DiagramNames, plainMessageAction } from '../../../views/diagram/diagram-words.js';
import { type Mark, decisionMark, plainMark, proposalMark } from '../../../views/diagram/event-marks.js';
import type { Message } from '../../../paxos/message.js';
import type { StepEvent } from '../../../views/trace/step-events.js';
import { batchWords, shortOperation, slotWords } from '../../../views/words/log-words.js';
import { slotMessageParts } from '../../../views/words/message-words.js';
import type { Wording } from '../../../paxos/configuration.js';

/** Describes a sent message as an action of the sender, such as "promises 1.r0". */
export function slotMessageAction(message: Message, from: NodeId, names: DiagramNames): string | null {
  const { label, ballotText, textOf, isClient } = names;
  switch (message.type) {
    case 'client-request':
      return `${isClient(from) ? 'submits' : 'forwards'} "${batchWords(message.commands, textOf)}"`;
    case 'read':
      return `${isClient(from) ? 'submits' : 'forwards'} "${shortOperation(message.operation)}"`;
    case 'submit':
      return `${isClient(from) ? 'submits' : 'forwards'} ${batchWords(message.commands, textOf)}`;
    case 'client-reply':
      return `answers "${slotMessageParts(message, names).value}"`;
    case 'redirect':
      if (message.leader === null) return 'knows no leader';
      return message.leader === from ? 'says that it leads' : `sends the client on to ${label(message.leader)}`;
    case 'slot-prepare':
      return `prepares ballot ${ballotText(message.ballot)} for all slots from ${message.from} on`;
    case 'slot-promise':
      return `promises ballot ${ballotText(message.ballot)}`;
    case 'slot-accept': {
      const { first, values } = message;
      const what = values.length === 1 ? `"${batchWords(values[0] ?? '', textOf)}"` : 'values';
      return `proposes ${what} for ${slotWords(first, values.length)} in ballot ${ballotText(message.ballot)}`;
    }
    case 'slot-accepted':
    case 'broadcast-accepted':
      return null; // Only the log's line knows whether the vote is new or repeated.
    case 'slot-rejected':
      return (
        `rejects ballot ${ballotText(message.ballot)}: it promised the higher ballot ` +
        `${ballotText(message.promised)}`
      );
    case 'decisions':
      if (message.proposals.length === 0) return `cannot supply the decision for slot ${message.first}`;
      return `sends the decisions for ${slotWords(message.first, message.proposals.length)}`;
    case 'catch-up':
      return `asks for missed decisions, starting at slot ${message.from}`;
    case 'pre-vote':
      return 'wants to lead, but first asks if a leader is alive';
    case 'pre-vote-reply':
      return `replies that it ${message.hearsLeader ? 'still hears' : 'does not hear'} from a leader`;
    case 'bootstrap-probe':
      return 'asks if a cluster already exists';
    case 'bootstrap-empty':
      return 'replies that its disk is empty';
    default:
      return plainMessageAction(message, from, names);
  }
}

export function slotMark(event: StepEvent, wording: Wording): Mark | null {
  if (event.type !== 'propose' && event.type !== 'learned') return plainMark(event, wording);
  const what = `slot ${event.decree}: ${batchWords(event.proposal.value, wording.textOf)}`;
  return event.type === 'propose'
    ? proposalMark(event, `${what} in ${wording.ballotText(event.proposal.ballot)}`)
    : decisionMark(event, what);
}
