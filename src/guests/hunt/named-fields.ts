/** Compares the words of a step, such as `accept value 2, ballot 10`, with a message whose fields have another order. */
import { punctuationOf, parseExactJson, stringifyExactJson } from '../../schema/exact-json.js';
import { canonicalJson, parseBody } from '../check/operation.js';
import type { InFlight } from './cluster-state.js';

/** Ends the words of a long message. */
const cutMark = '...';

/** Whether the message has the type and all top-level fields that `words` names. It may have further fields. */
export function hasNamedFields(message: InFlight, words: string): boolean {
  const { type, envelope } = message;
  if (message.words === words) return true;
  if (type !== '' && !`${words} `.startsWith(`${type} `)) return false;
  const named = splitFields(words.slice(type.length));
  if (named.length === 0) return type === words;
  const fields = Object.entries(parseBody(envelope.text));
  return named.every((text) =>
    fields.some(([name, value]) => {
      // The words leave out the name of a field that is called like the type.
      const label = name === type ? '' : `${name} `;
      if (text.endsWith(cutMark))
        return `${label}${stringifyExactJson(value)}`.startsWith(text.slice(0, -cutMark.length));
      return text.startsWith(label) && canonicalText(text.slice(label.length)) === canonicalJson(value);
    }),
  );
}

/** Splits at the commas that are outside all strings, lists and objects. */
function splitFields(text: string): readonly string[] {
  const fields: string[] = [];
  let from = 0;
  for (const { character, at, depth } of punctuationOf(text)) {
    if (character !== ',' || depth > 0) continue;
    fields.push(text.slice(from, at));
    from = at + 1;
  }
  return [...fields, text.slice(from)].map((field) => field.trim()).filter((field) => field !== '');
}

function canonicalText(json: string): string | null {
  try {
    return canonicalJson(parseExactJson(json));
  } catch {
    return null; // A text that is no JSON equals no value.
  }
}
