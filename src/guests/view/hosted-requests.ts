/**
 * Parses the requests that users type for hosted programs. The shorthand "write 3 hello" means
 * {"type": "write", "key": 3, "value": "hello"}.
 */
import { requestRejected } from '../../schema/session.js';
import { type HostedSettings, type MessageBody, uncheckableRequestReason } from '../../schema/hosted-settings.js';
import { didYouMean } from '../../views/words/nearest.js';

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
};

/** Requests that may be repeated. A workload whose checker needs each written value to be unique has only a read. */
export const suggestedRequests: { readonly [Name in HostedSettings['workload']]: readonly string[] } = {
  echo: ['echo hello'],
  'unique-ids': ['generate'],
  broadcast: ['read'],
  'g-set': ['read'],
  'g-counter': ['add 1', 'read'],
  'pn-counter': ['add 1', 'add -1', 'read'],
  'lin-kv': ['write 0 1', 'read 0', 'cas 0 1 2'],
  kafka: ['poll {"0":0}'],
  'txn-list-append': ['txn [["r",0,null]]'],
  'txn-rw-register': ['txn [["r",0,null]]'],
  consensus: ['propose 99'],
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
    if (!('type' in typed) || typeof typed.type !== 'string')
      return requestRejected('A request in JSON needs a "type" field, as in {"type": "read"}.');
    return checkedRequest(workload, { ...typed });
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
  const fields = Object.fromEntries(names.map((name, place) => [name, parseJsonOrText(values[place] ?? '')]));
  return checkedRequest(workload, { type, ...fields });
}

function checkedRequest(workload: HostedSettings['workload'], body: MessageBody): ParsedRequest {
  const reason = uncheckableRequestReason(workload, body);
  return reason === null ? { ok: true, body } : requestRejected(`The request was not sent: ${reason}.`);
}

/** Parses JSON. Invalid JSON is returned as text. */
function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
