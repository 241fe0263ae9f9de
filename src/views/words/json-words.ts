/**
 * Summarises `json` messages, which users' own programs and protocols send. The body may be any JSON or plain text, of
 * any length.
 */
import type { RuleMessageType } from '../../faults/settings.js';
import type { Message } from '../../paxos/message.js';
import { parseExactJson, stringifyExactJson } from '../../schema/exact-json.js';
import { truncateText } from './printable.js';

type HostedMessageParts = {
  /** The type of the message; empty if it has none. */
  readonly type: string;
  /** The rest of the body, without message ids. */
  readonly otherFields: string;
};

/** Writes the value of one field. */
type ValueText = (value: unknown) => string | undefined;

/** Longer than any name that a person would give, so that two types stay apart. */
const typeLengthMax = 160;
/** A message's words cut its fields to this length. Filters and the message's page read the body itself. */
export const fieldsLengthMax = 300;
/**
 * Maximum length of a message's label in a diagram, about two lines. The user can press Enter to see the full message.
 */
const shortTextLengthMax = 90;

/** Returns a text such as "write key 3, value 4". */
export function hostedMessageWords(body: string, valueText: ValueText = stringifyExactJson): string {
  const { type, otherFields } = hostedMessageParts(body, valueText);
  return [type, otherFields].filter((part) => part !== '').join(' ');
}

/** Returns a text such as `"accepted" message (slot 5)`. A type alone may be any part of speech. */
export function hostedMessageNoun(body: string, valueText: ValueText = stringifyExactJson): string {
  const { type, otherFields } = hostedMessageParts(body, valueText);
  return `${type === '' ? '' : `"${type}" `}message${otherFields === '' ? '' : ` (${otherFields})`}`;
}

/**
 * Like `hostedMessageWords`, but truncated to `shortTextLengthMax`. Messages can be very long, since programs often
 * send their complete state.
 */
export function shortHostedMessageWords(body: string): string {
  const words = hostedMessageWords(body);
  return words.length <= shortTextLengthMax ? words : `${words.slice(0, shortTextLengthMax - 3)}...`;
}

/** An empty answer is an answer, and must not look like none. */
export const answerWords = (answer: string): string => (answer === '' ? '""' : answer);

export function hostedMessageParts(body: string, valueText: ValueText = stringifyExactJson): HostedMessageParts {
  // A parse that fails is slow, and many programs never send JSON.
  const value = /^\s*[[{]/.test(body) ? parseJsonOrUndefined(body) : undefined;
  if (Array.isArray(value)) return listMessageParts(value, valueText);
  if (typeof value !== 'object' || value === null) return textMessageParts(body);
  const { msg_id: _, in_reply_to: __, ...fields } = value as { readonly [name: string]: unknown };
  const name = typeFieldNames.find((each) => typeof fields[each] === 'string');
  const others = Object.entries(fields).filter(([each]) => each !== name);
  const type = name === undefined ? '' : truncateText(String(fields[name]), typeLengthMax);
  // Omit a field's name if it equals the message type: {"type": "echo", "echo": "hi"} becomes `echo "hi"`.
  const rest = others.map(([each, content]) => (each === type ? valueText(content) : `${each} ${valueText(content)}`));
  return { type, otherFields: truncateFields(rest.join(', ')) };
}

/** Fields that programs use for the type of a message, the most common first. */
const typeFieldNames = ['type', 'phase', 'kind', 'msg_type', 'message_type', 'msg', 'action', 'op', 'cmd'];

function listMessageParts(list: readonly unknown[], valueText: ValueText): HostedMessageParts {
  const [first, ...others] = list;
  if (typeof first !== 'string') return { type: '', otherFields: truncateFields(valueText(list) ?? '') };
  return {
    type: truncateText(first, typeLengthMax),
    otherFields: truncateFields(others.map((each) => valueText(each)).join(', ')),
  };
}

/** Splits a text such as "PREPARE 1 2" into type and fields. Text with escaped bytes gets the type 'bytes'. */
function textMessageParts(text: string): HostedMessageParts {
  if (/\\x[0-9a-f]{2}/.test(text)) return { type: 'bytes', otherFields: truncateFields(text) };
  const [, type = '', rest = text] = /^([A-Za-z][\w-]{0,39})[\s,:;|]+(.*)$/s.exec(text) ?? [];
  return { type, otherFields: truncateFields(rest) };
}

const truncateFields = (text: string): string => truncateText(text, fieldsLengthMax);

function parseJsonOrUndefined(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined; // The text is not JSON, so it is shown as it stands.
  }
}

/** The type by which a fault rule knows the message. */
export const ruleMessageTypeOf = (message: Message): RuleMessageType =>
  message.type === 'json' ? `json:${hostedMessageParts(message.body).type}` : message.type;

/** The type in a fault rule for a name that the user typed. */
export const hostedRuleType = (name: string): RuleMessageType => `json:${truncateText(name, typeLengthMax)}`;
