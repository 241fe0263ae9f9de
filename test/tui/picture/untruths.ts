/** Finds the painted messages that the list of messages contradicts. */
import { arePartitioned } from '../../../src/faults/rules.js';
import { nodeLabelIn } from '../../../src/tui/state/facts.js';
import { copiesOf } from '../../../src/views/trace/message-fate.js';
import { isRoutineMessage } from '../../../src/views/words/message-words.js';
import { type Painted, type ReadMessage, readMessages } from './painted.js';
import type { momentOf } from './runs.js';

type Moment = ReturnType<typeof momentOf>;

/** Compares what is read with the list of messages. `seen` collects the kinds of labels that were compared. */
export function untruths(painted: Painted, { facts, messages }: Moment, seen = new Set<string>()): readonly string[] {
  const listed = messages
    .filter(({ message }) => !isRoutineMessage(message))
    .map((each) => ({
      ...each,
      from: nodeLabelIn(facts, each.key.from),
      to: nodeLabelIn(facts, each.to),
      isWalledOff:
        copiesOf(each.fate) > 0 && arePartitioned(facts.cluster.faultSettings?.groups ?? [], each.key.from, each.to),
      isLost: ['lost', 'refused', 'no receiver'].includes(each.state),
    }));
  const found: string[] = [];
  const read = readMessages(painted);
  for (const { label, senders, namedReceivers, reached, joined, isLost } of read) {
    const receivers = namedReceivers ?? reached;
    seen.add(isLost ? (reached.length === 0 ? 'at a wall' : 'lost') : senders.length > 1 ? 'several' : 'one');
    if (!isLost && !receivers.every((each) => reached.includes(each))) found.push(`misses its receiver: ${label}`);
    const isSentBy = (sender: string): boolean =>
      listed.some(
        (each) =>
          each.from === sender &&
          (isLost ? each.isLost || each.isWalledOff : copiesOf(each.fate) > 0) &&
          // A label at a wall may lack the room for its receivers.
          (receivers.includes(each.to) || (isLost && receivers.length === 0)),
      );
    if (senders.length === 0 && !joined.some(isSentBy)) found.push(`was not sent: ${label}`);
    for (const sender of senders) {
      if (!joined.includes(sender)) found.push(`does not leave ${sender}: ${label}`);
      if (!isSentBy(sender)) found.push(`was not sent: ${label}`);
    }
  }
  for (const { from, to, state, sentAtMs, message, isWalledOff } of listed) {
    if (state !== 'in flight' || isWalledOff || facts.elapsedMs - sentAtMs > 400 || message.type === 'token') continue;
    const isFrom = ({ senders, hasUnnamed, joined }: ReadMessage) =>
      senders.includes(from) || (hasUnnamed && joined.includes(from));
    if (!read.some((each) => isFrom(each) && each.reached.includes(to)))
      found.push(`is not drawn: ${message.type} from ${from} to ${to}`);
  }
  return found;
}
