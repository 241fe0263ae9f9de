/**
 * In a lecture that states no format, `until` quotes the event log of the release that it was written with. This table
 * gives the facts behind those words, so that they work however the log is worded. It is complete: later lectures name
 * facts.
 */
import type { TraceRecord } from '../../schema/trace.js';
import { isSlotMessage } from '../../schema/wire/messages.js';
import { hasEffect } from '../../views/trace/step.js';
import { type FactPattern, parseFactPattern } from '../../views/trace/named-facts.js';

/** Single decrees still have these words, and are searched for them. */
const slotIsDecided = '(?:is|are) decided';

/** The words may begin with a node. In a fact, $1 stands for that node, and $2 for the pattern's own group. */
const factsByWords: readonly (readonly [words: string, ...facts: string[]])[] = [
  ['submits', '$1 submits'],
  ['prepares(?: ballot(?: (\\S+))?)?', '$1 prepares $2'],
  ['promises ballot(?: (\\S+))?', '$1 promises $2'],
  ['has a quorum of promises', '$1 proposes'],
  ['must propose', '$1 adopts'],
  ['rejects', '$1 rejects'],
  ['(\\d+\\.\\S+) is pre-empted', '$1 preempted $2'],
  ['(slot \\d+|"[^"]*"|\\S+) is chosen', 'chosen $2', 'learns $2'],
  ['(?:learns that )?(slot \\d+) is decided', '$1 learns $2'],
  [slotIsDecided, '$1 learns'],
  ['requests(?: ("[^"]*"))?', '$1 submits $2'],
  ['rejects (?:the \\w+ message for )?ballot (\\S+)', '$1 rejects $2'],
  ['sees that the promises report earlier votes', '$1 adopts'],
  ['learns', '$1 learns'],
  ['leads(?: with ballot(?: (\\S+))?)?', '$1 leads $2'],
  ['gets the answer(?: ("[^"]*"))?', '$1 gets-answer $2'],
  ['answers a read', '$1 answers-read'],
  ['(?:gets an )?already executed command', '$1 answers-again'],
  ['has not heard from a leader(?: for a while)?', '$1 sends pre-vote'],
  ['has ended', '$1 crashes'],
  ['restarts', '$1 restarts'],
];

/** Returns the facts that released words stand for. The list is empty if the table lacks the words. */
export function factsOfReleasedWords(text: string): readonly FactPattern[] {
  for (const [words, ...facts] of factsByWords) {
    const pattern = new RegExp(`^(?:(\\S+) )??${words}$`, 'i');
    if (!pattern.test(text)) continue;
    return facts
      .flatMap((fact) => parseFactPattern(text.replace(pattern, fact).replace('$2', '').trim()) ?? [])
      .map((fact) => ({
        ...fact,
        isMeant: (record) => !hadOtherWords(fact, record) && (words !== slotIsDecided || handlesSlots(record)),
      }));
  }
  return [];
}

const handlesSlots = (record: TraceRecord): boolean =>
  record.kind === 'step' && record.input.type === 'message' && isSlotMessage(record.input.message);

/** Whether the event log of those releases described this case of a fact in other words than those of the table. */
function hadOtherWords({ verb, detail }: FactPattern, record: TraceRecord): boolean {
  if (record.kind === 'process') return record.event.type === 'exited' && record.event.crashPoint !== null;
  if (record.kind !== 'step') return false;
  const { node, input } = record;
  if (verb === 'promises') return input.type === 'message' && input.from === node && input.message.type !== 'prepare';
  if (verb === 'learns') return detail === null && !hasEffect(record, 'decide');
  if (verb === 'gets-answer') return !hasEffect(record, 'respond');
  return verb === 'sends' && !hasEffect(record, 'leader-changed');
}
