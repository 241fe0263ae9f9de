/** The words that a protocol supplies for the rows of a diagram, and plain ones that fit any protocol. */
import type { NodeId } from '../../paxos/ballot.js';
import type { ChosenValue } from '../trace/turning-points.js';
import type { Message } from '../../paxos/message.js';
import { slotWords, batchWords } from '../words/log-words.js';
import { formatList } from '../words/words.js';
import { messageWords } from '../words/message-words.js';
import { shortHostedMessageWords } from '../words/json-words.js';
import type { Wording } from '../../paxos/configuration.js';
import type { TextOf } from '../../paxos/encoding/value-bytes.js';

export type DiagramWords = {
  valueText(value: string, textOf: TextOf): string;
  /** The words that follow the new leader's name, such as "leads from now on" or "wins the election". */
  readonly leadershipPhrase: string;
  /** Describes a value that a quorum has accepted. */
  chosenText(chosen: ChosenValue, diagramNames: DiagramNames): string;
  /**
   * Describes a sent message as an action of the sender, such as "promises 1.r0". Absent if the event log already tells
   * every message, and null if it tells this one.
   */
  messageAction?(message: Message, from: NodeId, diagramNames: DiagramNames): string | null;
};

/** Formats a run's nodes, ballots and values for the diagram. */
export type DiagramNames = DiagramWords &
  Wording & {
    readonly label: (node: NodeId) => string;
    /**
     * Whether the node is a client. The diagram says that a client "requests" an operation, but that any other node
     * "forwards" it.
     */
    readonly isClient: (node: NodeId) => boolean;
  };

export const plainDiagramWords: DiagramWords = {
  valueText: batchWords,
  leadershipPhrase: 'leads from now on',
  chosenText: chosenSlotsText,
  messageAction: plainMessageAction,
};

export function plainMessageAction(message: Message, _from: NodeId, names: DiagramNames): string {
  return `sends ${message.type === 'json' ? shortHostedMessageWords(message.body) : messageWords(message, names)}`;
}

export const voterNames = (voters: ChosenValue['voters'], { label }: DiagramNames): string =>
  formatList([...voters].sort((a, b) => a - b).map(label));

function chosenSlotsText({ decree, count, proposal, voters }: ChosenValue, diagramNames: DiagramNames): string {
  const { ballotText, textOf, valueText } = diagramNames;
  const who = voterNames(voters, diagramNames);
  const where = ballotText(proposal.ballot);
  if (count > 1) return `${slotWords(decree, count)} are CHOSEN: ${who} accepted them in ballot ${where}`;
  return `${slotWords(decree, 1)} is CHOSEN: ${who} accepted "${valueText(proposal.value, textOf)}" in ballot ${where}`;
}
