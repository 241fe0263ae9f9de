/** Says what a message of a log or a broadcast means to its receiver, where it causes no promise, vote or decision. */
import type { NodeId } from '../../../paxos/ballot.js';
import { formatBallotIn, type ShownRun } from '../../../views/cluster/node-cells.js';
import { labelIn } from '../../../views/cluster/outcome.js';
import type { Arrival } from '../../../views/trace/news.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';

type Parties = {
  readonly receivers: readonly NodeId[];
  readonly senderCount: number;
  /** The names of the receivers and of the senders. */
  readonly names: string;
  readonly from: string;
  /** " in slot 3", or nothing if the row names that slot already. */
  readonly inSlot: (slot: number) => string;
};

/** Returns null for a message whose name says it all. */
export function arrivalText({ message, sent }: Arrival, parties: Parties, run: ShownRun): string | null {
  const { receivers, senderCount, names, from, inSlot } = parties;
  const { leader, preset } = run.cluster;
  const form = (one: string, several: string): string => (receivers.length === 1 ? one : several);
  /** A regular verb in the number of the receivers. */
  const verb = (stem: string): string => form(`${stem}s`, stem);
  const doesNotLead = `${names} ${form('does', 'do')} not lead`;
  switch (message.type) {
    case 'client-request':
    case 'read':
    case 'submit': {
      const what = { 'client-request': 'a command', read: 'a read', submit: 'values' }[message.type];
      const gets = `${names} ${verb('get')} ${what} from ${from}`;
      if (sent?.type === 'redirect')
        return sent.leader === null
          ? `${names} ${verb('know')} no leader, and ${verb('turn')} ${from} away`
          : `${doesNotLead}, and ${verb('refer')} ${from} to ${labelIn(run, sent.leader)}`;
      if (sent?.type === message.type) return `${doesNotLead}, and ${verb('forward')} ${what} from ${from}`;
      if (sent?.type === 'client-reply' || sent?.type === 'submit-ack')
        return `${names} ${verb('answer')} ${from} at once, without a new slot`;
      if (message.type === 'read' && sent?.type === 'heartbeat' && !lacksRule(preset))
        return `${names} must check that it still leads, for ${from}'s read`;
      return `${gets}, and ${form('has', 'have')} no answer yet`;
    }
    case 'redirect':
      if (message.leader !== null && message.leader !== leader)
        return `${names} ${form('is', 'are')} referred to ${labelIn(run, message.leader)} by ${from}`;
      return message.leader === null
        ? `${names} must ask again: ${from} ${senderCount === 1 ? 'knows' : 'know'} no leader`
        : `${names} ${verb('hear')} from ${from} that ${labelIn(run, message.leader)} leads`;
    case 'client-reply':
      return `${names} ${verb('get')} a late answer from ${from}`;
    case 'submit-ack':
      return `${names} ${verb(lacksRule(preset) ? 'hear' : 'learn')} from ${from} which values are decided`;
    case 'pre-vote':
      if (sent?.type !== 'pre-vote-reply')
        return `${from} ${senderCount === 1 ? 'asks' : 'ask'} for a leader, and ${names} ${verb('stay')} silent`;
      return sent.hearsLeader
        ? `${names} still ${verb('count')} on a leader, and ${verb('tell')} ${from}`
        : `${names} ${verb('hear')} no leader either, and ${verb('tell')} ${from}`;
    case 'pre-vote-reply': {
      const ending = senderCount === 1 ? 's' : '';
      const opinion = message.hearsLeader ? `still count${ending} on a leader` : `hear${ending} no leader either`;
      return `${names} ${verb('learn')} that ${from} ${opinion}`;
    }
    case 'join-reply':
      return `${names} ${verb('hear')} from ${from} who the members are`;
    case 'slot-prepare': {
      const ballot = formatBallotIn(run, message.ballot);
      return sent?.type === 'slot-promise'
        ? `${names} ${verb('repeat')} the promise for ${ballot}`
        : `${names} ${verb('give')} no promise for ${ballot}`;
    }
    case 'slot-promise': {
      const { ballot } = message;
      const hears = `${names} ${verb('hear')} that ${from} promised ${formatBallotIn(run, ballot)}`;
      return receivers.length === 1 && receivers[0] === leader && ballot.node === leader
        ? `${hears}, but already leads`
        : hears;
    }
    case 'slot-accept':
      return sent?.type === 'slot-accepted' || sent?.type === 'broadcast-accepted'
        ? `${names} ${verb('repeat')} the vote${inSlot(message.first)} for ${from}`
        : `${names} ${verb('hear')} what ${from} proposes${inSlot(message.first)}`;
    case 'slot-accepted':
    case 'broadcast-accepted':
      return `${names} ${verb('get')} a vote${inSlot(message.first)}, which decides nothing new`;
    case 'slot-rejected': {
      const [ballot, promised] = [message.ballot, message.promised].map((each) => formatBallotIn(run, each));
      return `${names} ${verb('hear')} that ${from} rejected ${ballot} for ${promised}`;
    }
    case 'decisions':
      return `${names} ${verb('learn')} nothing new from the decisions of ${from}`;
    case 'snapshot-request':
      return `${from} must catch up, and so ${names} ${form('is', 'are')} asked for a snapshot`;
    case 'snapshot':
      return `${names} ${verb('get')} part ${message.part + 1} of ${message.parts} of a snapshot, to catch up`;
    default:
      return null;
  }
}
