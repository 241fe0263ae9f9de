/** What stands under the picture at each step of `--steps`: the step's input, and what the node did with it. */
import type { ShownMoment } from '../../../cli/basics/run-to-start.js';
import { pushAll } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf, plainWording } from '../../../paxos/configuration.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { Naming } from '../../../views/sentences/sentence.js';
import { hostedMessageParts, hostedMessageWords } from '../../../views/words/json-words.js';
import { formatNodes } from '../../../views/words/words.js';
import type { ProtocolRun } from '../lab/run-protocol.js';
import { type Step, stepWords } from '../lab/steps.js';
import { OwnTrafficWords } from '../lab/traffic-words.js';

/** `recordCounts` has the number of records before each step, and after the last one. */
export function momentsOf(run: ProtocolRun, steps: readonly Step[], recordCounts: readonly number[]): ShownMoment[] {
  const { records, configuration } = run;
  const naming: Naming = { ...plainWording, label: (node) => labelOf(configuration, node) };
  const words = new OwnTrafficWords(run, null);
  /** The number of the step that each record belongs to, by its node, incarnation and sequence number. */
  const numbers = new Map<string, number>();

  const causeText = ({ input, cause }: StepRecord, ofOthers: string | null): string | null => {
    if (input.type !== 'message' || input.message.type !== 'json' || cause === null)
      return input.type === 'timer' && ofOthers !== null ? `wakes on ${ofOthers}` : ofOthers;
    const sentIn = numbers.get(`${cause.from} ${cause.incarnation} ${cause.step}`);
    const sent = sentIn === undefined ? '' : sentIn === 0 ? ' (sent at the start)' : ` (sent in step ${sentIn})`;
    return `receives ${hostedMessageWords(input.message.body)} from ${naming.label(input.from)}${sent}`;
  };

  const sentencesOf = (record: TraceRecord, number: number | null): readonly string[] => {
    if (record.kind === 'process') {
      const texts = words.ofProcess(record) ?? [processWords[record.event.type] ?? []].flat();
      return texts.map((text) => `${naming.label(record.subject)} ${text}.`);
    }
    if (record.kind !== 'step') return [];
    if (number !== null) numbers.set(`${record.node} ${record.incarnation} ${record.sequence}`, number);
    const { cause, effects } = words.ofStep(record);
    // The header tells of a broken rule.
    const told = record.effects.flatMap((effect, index) =>
      effect.type === 'print' && effect.isStray ? [] : (effects[index] ?? []),
    );
    const done = [...sendTexts(record, naming), ...told];
    const input = causeText(record, cause) ?? (done.length === 0 ? null : otherCauseText(record));
    if (input === null) return [];
    return [
      `${naming.label(record.node)} ${input}${done.length === 0 ? ', and nothing changes' : `; ${done.join('; ')}`}.`,
    ];
  };

  const texts = recordCounts.map((count, number) =>
    records.slice(recordCounts[number - 1] ?? 0, count).flatMap((record) => sentencesOf(record, number)),
  );
  const taken = steps.slice(0, texts.length - 1).map((step) => ({
    number: step.number,
    recordCount: recordCounts[step.number] ?? 0,
    text: texts[step.number]?.join(' ') || `${stepWords(step, configuration.names)}.`,
  }));
  const stepsEnd = recordCounts.at(-1) ?? 0;
  const [first, ...later] = records.slice(stepsEnd).flatMap((record, index) => {
    const text = sentencesOf(record, null).join(' ');
    return isChange(record) ? { number: null, recordCount: stepsEnd + index + 1, text } : [];
  });
  return first === undefined ? taken : [...taken, { ...first, text: `${soundNetworkText} ${first.text}` }, ...later];
}

const soundNetworkText = 'From here on, the network has no faults, and Right goes to each change.';

const isChange = (record: TraceRecord): boolean =>
  record.kind === 'step' &&
  record.effects.some(
    (effect) => ['state', 'decide', 'respond'].includes(effect.type) || (effect.type === 'print' && effect.isStray),
  );

const otherCauseText = ({ input }: StepRecord): string =>
  input.type === 'timer' ? 'wakes on its timer' : 'is given a request';

/** Only the types: the messages themselves are on the picture. */
function sendTexts({ effects }: StepRecord, { label }: Naming): readonly string[] {
  const receivers = new Map<string, NodeId[]>();
  for (const effect of effects) {
    if (effect.type !== 'send' || effect.message.type !== 'json' || effect.to.length === 0) continue;
    const type = hostedMessageParts(effect.message.body).type || 'a message';
    pushAll(
      getOrAdd(receivers, type, () => []),
      effect.to,
    );
  }
  return [...receivers].map(([type, to]) => `sends ${type} to ${formatNodes([...new Set(to)], label)}`);
}

const processWords: { readonly [type: string]: string } = { paused: 'is paused', resumed: 'resumes' };
