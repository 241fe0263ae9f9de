/**
 * Parses a line that a hosted program printed on standard output. The result is a message, or the reason why the line
 * is invalid. Also formats the lines for its standard input.
 */
import { parseExactJson, punctuationOf, stringifyExactJson } from '../../schema/exact-json.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { truncateText } from '../../views/words/printable.js';
import { formatThousands } from '../../views/words/words.js';

export type ParsedLine =
  | {
      readonly ok: true;
      /** The sender's name. A program that forwards a client's request may write the name of the client here. */
      readonly src: string;
      readonly dest: string;
      readonly body: MessageBody;
      /** The body as JSON text, in the program's own formatting where possible (see `bodyTextOf`). */
      readonly text: string;
    }
  | { readonly ok: false; readonly problem: string };

/** A deeper value would overflow the stack of the functions that compare and write it. */
export const lineNestingMax = 1_000;
const quoteLengthMax = 200;
/** Matches all JSON, and little else. A line that begins like a message may be several, so its end does not count. */
const jsonOutline = /^(?:\{\s*["}]|\[.*\]$|".*"$|-?\d[\d.eE+-]*$|(?:true|false|null)$)/s;

/** A part of a string keeps the whole string in memory. This copy does not. */
const copyOf = (part: string): string => Buffer.from(part).toString();

/** Returns as much of a program's output as a sentence quotes. */
export const quoteOf = (text: string): string => copyOf(truncateText(text, quoteLengthMax));

/**
 * Formats a message for a program's standard input. The names need no JSON escaping, since the command line restricts
 * them to letters, digits, "_", "." and "-". Maelstrom numbers all messages with `id`, and some programs require it.
 */
export const messageLine = (id: number, src: string, dest: string, bodyText: string): string =>
  `{"id":${id},"src":"${src}","dest":"${dest}","body":${bodyText}}\n`;

/** Describes an invalid line. The result completes a sentence that begins like "n1 prints ...". */
export const invalidLineText = (quote: string, problem: string): string =>
  `the line "${quote}", which is not a valid message (${problem})`;

/** Says what is wrong with an invalid line, and then quotes the line. */
export const invalidLineReport = (quote: string, problem: string): string => `${problem}. The line was: ${quote}`;

export function parseProgramLine(text: string, isParticipant: (name: string) => boolean): ParsedLine {
  // A parse that fails is slow, and a loop can print millions of lines.
  if (!jsonOutline.test(text.trim())) return invalidLine('not JSON');
  if (isTooDeep(text)) return invalidLine(`nested more than ${formatThousands(lineNestingMax)} deep`);
  let value: unknown;
  try {
    value = parseExactJson(text);
  } catch {
    const [first, second] = text.split(/(?<=\})(?=\{")/, 2);
    // `}{"` suggests two messages on one line, but could also occur inside a string. So we also check that the first
    // part is valid JSON.
    if (second !== undefined && isJson(first)) {
      return invalidLine('two messages in one line, perhaps because two threads printed at the same time');
    }
    return invalidLine('not JSON');
  }
  if (!isObject(value)) return invalidLine('not a JSON object');
  const { src, dest, body } = value;
  if (typeof dest !== 'string') return invalidLine('no "dest"');
  if (!isObject(body)) return invalidLine('the field "body" is not a JSON object');
  if (typeof src !== 'string') return invalidLine('no "src"');
  if (!isParticipant(src))
    return invalidLine(`the field "src" is ${JSON.stringify(quoteOf(src))}, but no node or client has that name`);
  return { ok: true, src, dest, body, text: bodyTextOf(text, value) };
}

/**
 * Returns the message body as JSON text. Most programs put the body last, so we can slice it out of the line. Otherwise
 * we serialize the parsed body.
 */
function bodyTextOf(text: string, message: MessageBody): string {
  const at = text.indexOf('"body"');
  const isLast = Object.keys(message).at(-1) === 'body' && text.lastIndexOf('"body"') === at;
  if (!isLast) return stringifyExactJson(message.body) ?? '{}';
  return copyOf(text.slice(text.indexOf(':', at) + 1, text.lastIndexOf('}')).trim());
}

function isTooDeep(text: string): boolean {
  if (text.length <= lineNestingMax) return false;
  for (const { depth } of punctuationOf(text)) if (depth > lineNestingMax) return true;
  return false;
}

function isJson(text = ''): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const invalidLine = (problem: string): ParsedLine => ({ ok: false, problem });

const isObject = (value: unknown): value is MessageBody =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
