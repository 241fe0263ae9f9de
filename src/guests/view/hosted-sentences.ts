/** The event log's sentences about hosted programs (users' own node implementations) and their clients. */
import type { Effect } from '../../paxos/effect.js';
import type { TraceRecord } from '../../schema/trace.js';
import { type Sentence, warning, type Naming } from '../../views/sentences/sentence.js';
import { plainEffectSentence, plainStepSentences } from '../../views/sentences/plain-sentences.js';

export function hostedSentences(record: TraceRecord, naming: Naming): readonly Sentence[] | null {
  return record.kind === 'step' ? plainStepSentences(record, naming, effectSentence) : null;
}

/** Converts "PROBLEM: LINE", as found in older recordings, to "PROBLEM. The line was: LINE". */
const problemAndLine = (text: string): string =>
  text.includes('. The line was: ') ? text : text.replace(': ', '. The line was: ');

function effectSentence(effect: Effect, naming: Naming): Sentence | null {
  if (effect.type === 'print' && effect.isStray)
    return warning(`prints a line on standard output that is not a valid message: ${problemAndLine(effect.text)}`);
  return plainEffectSentence(effect, naming);
}
