/**
 * Finds the clients' requests to hosted programs in the trace. Decides which outcome a request had, and whether its
 * answer has the right form.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { exactIntegerOf, parseExactJson, stringifyExactJson } from '../../schema/exact-json.js';
import { type EvidenceRecord, shortenedText } from '../../checker/verdict/violations.js';
import type { HostedSettings, MessageBody } from '../../schema/hosted-settings.js';

export type HostedOperation = {
  readonly client: NodeId;
  /** The program that received the request. */
  readonly node: NodeId;
  readonly request: MessageBody;
  /**
   * Whether this is a final read, which is sent after all faults have ended to see whether the acknowledged data is
   * still there.
   */
  readonly isFinal: boolean;
  readonly callOrigin: EvidenceRecord;
  /** Position of the call in the order of all calls and answers. */
  readonly callIndex: number;
  completion: { readonly origin: EvidenceRecord; readonly index: number; readonly answer: MessageBody } | null;
};

/** Judges the requests of one workload. Malformed answers are not passed to it. */
export type WorkloadChecker = {
  recordCall(operation: HostedOperation): void;
  recordAnswer(operation: HostedOperation): void;
  /** Runs the expensive searches for violations. Called a few times a second. */
  judge?(): void;
  /** Whether `finish` would now report a node's latest final read. */
  hasWrongFinalRead?(): boolean;
  /** Finishes the checks at the end of the trace. */
  finish?(): void;
  /**
   * Says why the answers prove nothing, for example because no read showed a stored value. Returns null if they were a
   * test of the properties. Called after `finish`.
   */
  untestedReason?(): string | null;
};

/**
 * The outcome of an operation. 'open' means that it may still take effect at any time, or never. 'failed' means that it
 * had no effect and never will.
 */
export type OperationOutcome = 'done' | 'failed' | 'open';

/**
 * Error codes that guarantee that the operation had no effect. After any other error, or with no answer, the operation
 * may still take effect.
 */
const definiteErrorCodes: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);

export function outcomeOf({ completion }: HostedOperation): OperationOutcome {
  if (completion === null) return 'open';
  const { type, code } = completion.answer;
  if (type !== 'error') return 'done';
  return definiteErrorCodes.has(code) ? 'failed' : 'open';
}

export const errorCodeOf = ({ completion }: HostedOperation): unknown =>
  completion !== null && completion.answer.type === 'error' ? completion.answer.code : null;

/** Converts a value to JSON. Equal values give the same text, even if their fields are in a different order. */
export function canonicalJson(value: unknown): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (typeof value !== 'object' || value === null) return stringifyExactJson(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, each]) => `${JSON.stringify(name)}:${canonicalJson(each)}`).join(',')}}`;
}

export function parseBody(text: string): MessageBody {
  try {
    const value = parseExactJson(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as MessageBody) : {};
  } catch {
    return {}; // This happens only if the recording was edited by hand.
  }
}

/** For each workload and type of request: the field that the answer must have, and the form of this field. */
const expectedAnswerFields: {
  readonly [Name in HostedSettings['workload']]?: { readonly [type: string]: readonly [string, FieldForm] };
} = {
  echo: { echo: ['echo', 'anything'] },
  'unique-ids': { generate: ['id', 'anything'] },
  broadcast: { read: ['messages', 'a list'] },
  'g-set': { read: ['value', 'a list'] },
  'g-counter': { read: ['value', 'a whole number'] },
  'pn-counter': { read: ['value', 'a whole number'] },
  'lin-kv': { read: ['value', 'anything'] },
  kafka: {
    send: ['offset', 'a whole number'],
    poll: ['msgs', 'a list of [offset, message] pairs for each key'],
    list_committed_offsets: ['offsets', 'an object that maps each key to an offset (a whole number)'],
  },
  'txn-list-append': {
    txn: [
      'txn',
      'each requested operation with its result. If a read of key 1 finds the list [5,6], return ["r",1,[5,6]]',
    ],
  },
  'txn-rw-register': {
    txn: ['txn', 'each requested operation with its result. If a read of key 1 finds the value 5, return ["r",1,5]'],
  },
  consensus: { propose: ['value', 'anything'] },
};

type FieldForm = keyof typeof matchesForm;

const isObjectOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && Object.values(value).every(isItem);

const isInteger = (value: unknown): boolean => exactIntegerOf(value) !== null;

/** Null is an empty list: Go encodes one like that, and Maelstrom accepts it. It accepts no null for an object. */
const isList = (value: unknown): value is readonly unknown[] | null => value === null || Array.isArray(value);

const matchesForm = {
  anything: (value) => value !== undefined,
  'a list': isList,
  'a whole number': isInteger,
  'a list of [offset, message] pairs for each key': (value) =>
    isObjectOf(
      value,
      (list) =>
        isList(list) && (list ?? []).every((each) => Array.isArray(each) && each.length === 2 && isInteger(each[0])),
    ),
  'an object that maps each key to an offset (a whole number)': (value) => isObjectOf(value, isInteger),
  'each requested operation with its result. If a read of key 1 finds the value 5, return ["r",1,5]': (
    value,
    { txn },
  ) => matchesTransaction(value, txn, () => true),
  'each requested operation with its result. If a read of key 1 finds the list [5,6], return ["r",1,[5,6]]': (
    value,
    { txn },
  ) => matchesTransaction(value, txn, isList),
} satisfies { readonly [form: string]: (value: unknown, request: MessageBody) => boolean };

/**
 * Whether an answer lists the same operations as the requested transaction, in the same order. Each write must repeat
 * the requested value. Each read must have a result that `isResult` accepts.
 */
const matchesTransaction = (answer: unknown, asked: unknown, isResult: (found: unknown) => boolean): boolean =>
  isList(answer) &&
  Array.isArray(asked) &&
  (answer ?? []).length === asked.length &&
  (answer ?? []).every((each, place) => {
    const [kind, key, value] = asked[place] as readonly unknown[];
    if (!Array.isArray(each) || each[0] !== kind || canonicalJson(each[1]) !== canonicalJson(key)) return false;
    return kind === 'r' ? isResult(each[2] ?? null) : canonicalJson(each[2]) === canonicalJson(value);
  });

/** Returns why the form of an answer is wrong. Returns null if the form is right, or if the answer is an error. */
export function malformedAnswerText(
  workload: HostedSettings['workload'],
  { request, completion }: HostedOperation,
): string | null {
  if (completion === null || completion.answer.type === 'error') return null;
  const { answer } = completion;
  const expected = `${request.type}_ok`;
  if (answer.type !== expected) return `expected "type": "${expected}", found ${canonicalJson(answer.type)}`;
  const [name, form] = expectedAnswerFields[workload]?.[String(request.type)] ?? [null, 'anything'];
  if (name === null || matchesForm[form](answer[name], request)) return null;
  const content = form === 'anything' ? 'a value' : form;
  if (answer[name] === undefined) return `the field "${name}" is missing; it must contain ${content}`;
  return `the field "${name}" contains ${shortenedText(canonicalJson(answer[name]))}, but it must contain ${content}`;
}
