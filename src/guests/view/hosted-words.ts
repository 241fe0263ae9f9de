/**
 * Summarises the messages of hosted programs (users' own node implementations), and parses the requests that users type
 * for these programs. A message may be any JSON or plain text, of any length.
 */
import { stringifyExactJson, parseExactJson } from '../../schema/exact-json.js';
import { requestRejected } from '../../schema/session.js';
import type { HostedSettings } from '../../schema/hosted-settings.js';
import { didYouMean } from '../../views/words/nearest.js';

type HostedMessageParts = {
  /** The type of the message; empty if it has none. */
  readonly type: string;
  /** The rest of the body, without message ids. */
  readonly otherFields: string;
};

const typeLengthMax = 40;
/** A message's fields are cut to this length. No screen needs more. */
const fieldsLengthMax = 300;
/**
 * Maximum length of a message's label in a diagram, about two lines. The user can press Enter to see the full message.
 */
const shortTextLengthMax = 90;

/** Returns a text such as "write key 3, value 4". */
export function hostedMessageWords(body: string): string {
  const { type, otherFields } = hostedMessageParts(body);
  return [type, otherFields].filter((part) => part !== '').join(' ');
}

/**
 * Like `hostedMessageWords`, but truncated to `shortTextLengthMax`. Messages can be very long, since programs often
 * send their complete state.
 */
export function shortHostedMessageWords(body: string): string {
  const words = hostedMessageWords(body);
  return words.length <= shortTextLengthMax ? words : `${words.slice(0, shortTextLengthMax - 3)}...`;
}

export function hostedMessageParts(body: string): HostedMessageParts {
  const value = parseJsonOrUndefined(body);
  if (Array.isArray(value)) return listMessageParts(value);
  if (typeof value !== 'object' || value === null) return textMessageParts(body);
  const { msg_id: _, in_reply_to: __, ...fields } = value as { readonly [name: string]: unknown };
  const name = typeFieldNames.find((each) => typeof fields[each] === 'string');
  const others = Object.entries(fields).filter(([each]) => each !== name);
  const type = name === undefined ? '' : String(fields[name]).slice(0, typeLengthMax);
  // Omit a field's name if it equals the message type: {"type": "echo", "echo": "hi"} becomes `echo "hi"`.
  const rest = others.map(([each, content]) =>
    each === type ? stringifyExactJson(content) : `${each} ${stringifyExactJson(content)}`,
  );
  return { type, otherFields: truncateFields(rest.join(', ')) };
}

/** Fields that programs use for the type of a message, the most common first. */
const typeFieldNames = ['type', 'phase', 'kind', 'msg_type', 'message_type', 'msg', 'action', 'op', 'cmd'];

function listMessageParts(list: readonly unknown[]): HostedMessageParts {
  const [first, ...others] = list;
  if (typeof first !== 'string') return { type: '', otherFields: truncateFields(stringifyExactJson(list) ?? '') };
  return {
    type: first.slice(0, typeLengthMax),
    otherFields: truncateFields(others.map((each) => stringifyExactJson(each)).join(', ')),
  };
}

/** Splits a text such as "PREPARE 1 2" into type and fields. Text with escaped bytes gets the type 'bytes'. */
function textMessageParts(text: string): HostedMessageParts {
  if (/\\x[0-9a-f]{2}/.test(text)) return { type: 'bytes', otherFields: truncateFields(text) };
  const [, type = '', rest = text] = /^([A-Za-z][\w-]{0,39})[\s,:;|]+(.*)$/s.exec(text) ?? [];
  return { type, otherFields: truncateFields(rest) };
}

const truncateFields = (text: string): string =>
  text.length <= fieldsLengthMax ? text : `${text.slice(0, fieldsLengthMax)}...`;

function parseJsonOrUndefined(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined; // The text is not JSON, so it is shown as it stands.
  }
}

// Shorthand that the user types for requests: "write 3 hello" means {"type": "write", "key": 3, "value": "hello"}.

/** The fields of each request, in the order in which the user enters them. */
const fieldsByRequest: {
  readonly [Name in HostedSettings['workload']]: { readonly [type: string]: readonly string[] };
} = {
  echo: { echo: ['echo'] },
  'unique-ids': { generate: [] },
  broadcast: { broadcast: ['message'], read: [] },
  'g-set': { add: ['element'], read: [] },
  'g-counter': { add: ['delta'], read: [] },
  'pn-counter': { add: ['delta'], read: [] },
  'lin-kv': { read: ['key'], write: ['key', 'value'], cas: ['key', 'from', 'to'] },
  kafka: {
    send: ['key', 'msg'],
    poll: ['offsets'],
    commit_offsets: ['offsets'],
    list_committed_offsets: ['keys'],
  },
  'txn-list-append': { txn: ['txn'] },
  'txn-rw-register': { txn: ['txn'] },
  consensus: { propose: ['value'] },
  protocol: {},
};

/** Returns the syntax of each request, such as "read KEY" or "write KEY VALUE". */
export const requestSyntax = (workload: HostedSettings['workload']): readonly string[] =>
  Object.entries(fieldsByRequest[workload]).map(([type, names]) =>
    [type, ...names.map((name) => name.toUpperCase())].join(' '),
  );

type ParsedRequest =
  | { readonly ok: true; readonly body: { readonly [name: string]: unknown } }
  | { readonly ok: false; readonly reason: string };

/**
 * Parses a request that the user typed: either shorthand such as "write 3 hello", or a JSON object with a "type" field.
 */
export function parseRequest(workload: HostedSettings['workload'], text: string): ParsedRequest {
  const typed = parseJsonOrText(text);
  if (typeof typed === 'object' && typed !== null && !Array.isArray(typed)) {
    if ('type' in typed && typeof typed.type === 'string') return { ok: true, body: { ...typed } };
    return requestRejected('A request in JSON needs a "type" field, as in {"type": "read"}.');
  }
  const forms =
    requestSyntax(workload)
      .map((form) => `"${form}"`)
      .join(' or ') || 'JSON with a "type" field';
  const [type = '', ...words] = text.trim().split(/\s+/);
  const names = fieldsByRequest[workload][type];
  if (type === '') return requestRejected(`The request is empty. Write ${forms}.`);
  if (names === undefined) {
    return requestRejected(
      `"${type}" is not a request of the ${workload} workload` +
        (didYouMean(type, Object.keys(fieldsByRequest[workload])) || `. Write ${forms}.`),
    );
  }
  // The last field takes the rest of the line, including spaces.
  const values = [
    ...words.slice(0, names.length - 1),
    ...(names.length > 0 ? [words.slice(names.length - 1).join(' ')] : []),
  ];
  if (words.length < names.length || (names.length === 0 && words.length > 0)) {
    return requestRejected(
      `Write the request like this: ${[type, ...names.map((name) => name.toUpperCase())].join(' ')}.`,
    );
  }
  return {
    ok: true,
    body: { type, ...Object.fromEntries(names.map((name, place) => [name, parseJsonOrText(values[place] ?? '')])) },
  };
}

/** Parses JSON. Invalid JSON is returned as text. */
function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
