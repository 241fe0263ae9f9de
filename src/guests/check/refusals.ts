/** A definite refusal promises that the request had no effect, and never will. These checks hold a node to that. */
import type { NodeId } from '../../paxos/ballot.js';
import { getOrAdd } from '../../collections/update.js';
import type { StepRecord } from '../../schema/trace.js';
import type { HostedPropertyName } from './property-sentences.js';
import type { Evidence } from '../../checker/verdict/verdict.js';
import { evidence, shortenedText, type Violations } from '../../checker/verdict/violations.js';
import { canonicalJson, errorCodeOf, type HostedOperation, parseBody } from './operation.js';

export const refusalAdvice = 'promises that the request has no effect; if it may have one, use error 13';

/** Reports that `witness` saw the effect of the request `refused`. `effect` completes "but n1 ...". */
export function reportRefusedEffect(
  violations: Violations,
  property: HostedPropertyName,
  refused: HostedOperation,
  witness: Pick<HostedOperation, 'node' | 'callOrigin'> & Partial<Pick<HostedOperation, 'completion'>>,
  effect: string,
  more: readonly Evidence[] = [],
): void {
  const refusal = refusalEvidence(violations, refused);
  const seen = `${violations.label(witness.node)} ${effect}`;
  // In an incomplete trace, a request that we never saw could explain the effect.
  violations.addNeverReportedEvent(
    property,
    `${refusal.text}, but ${seen}. That error ${refusalAdvice}`,
    refusal,
    evidence(witness.completion?.origin ?? witness.callOrigin, seen, { nodes: [witness.node] }),
    more,
  );
}

export function refusalEvidence(violations: Violations, refused: HostedOperation): Evidence {
  const request = shortenedText(canonicalJson(refused.request));
  const text = `${violations.label(refused.node)} refused ${request} with error ${errorCodeOf(refused)}`;
  return evidence(refused.completion?.origin ?? refused.callOrigin, text, { nodes: [refused.node] });
}

/** Follows a violation's sentence, if a refused request is only one of its possible causes. */
export const refusalHint = (refusal: Evidence): string =>
  `. The value fits if refused requests took effect: ${refusal.text}. That error ${refusalAdvice}`;

/** A client records error 1 by itself if the program is not running. Such a request is no suspect. */
export const mayBeUndelivered = (refused: HostedOperation): boolean => errorCodeOf(refused) === 1;

type Submission = {
  /** Number of requests with this value that were not refused. */
  count: number;
  refusal: HostedOperation | null;
  /** The first operation whose answer showed the value. */
  witness: HostedOperation | null;
};

/**
 * The values that clients asked to store. Reports a value that an answer shows although every request for it was
 * refused, whether the answer comes before the refusal or after it. Reports each refusing node once.
 */
export class RequestedValues {
  readonly #submissions = new Map<string, Submission>();
  readonly #reported = new Set<NodeId>();

  constructor(
    private readonly violations: Violations,
    private readonly property: HostedPropertyName,
    /** What a node does when it shows a value, such as "returned". */
    private readonly verb: string,
  ) {}

  submit(value: string): void {
    getOrAdd(this.#submissions, value, () => ({ count: 0, refusal: null, witness: null })).count++;
  }

  refuse(value: string, refusal: HostedOperation): void {
    const submission = this.#submissions.get(value);
    if (submission === undefined) return;
    submission.count--;
    submission.refusal = refusal;
    this.#judge(value, submission);
  }

  /** Notes that an answer shows the value. Returns false if no client has asked to store it. */
  see(value: string, witness: HostedOperation): boolean {
    const submission = this.#submissions.get(value);
    if (submission === undefined) return false;
    submission.witness ??= witness;
    this.#judge(value, submission);
    return true;
  }

  /** Returns how many requests may have stored the value. */
  countOf(value: string): number {
    return this.#submissions.get(value)?.count ?? 0;
  }

  #judge(value: string, { count, refusal, witness }: Submission): void {
    if (count > 0 || refusal === null || witness === null || this.#reported.has(refusal.node)) return;
    this.#reported.add(refusal.node);
    const effect = `${this.verb} the value ${shortenedText(value)}`;
    reportRefusedEffect(this.violations, this.property, refusal, witness, effect);
  }
}

/** A second answer follows the first closely, so we keep only this many refusals of each client in full. */
const rememberedRefusalsMax = 100;

/**
 * Finds a request that is refused and then confirmed. A client takes only the first answer, so no workload's checker
 * sees the second one.
 */
export class SecondAnswers {
  /** For each client, its refused requests by `msg_id`. */
  readonly #refused = new Map<NodeId, Map<unknown, HostedOperation>>();
  readonly #olderIds = new Map<NodeId, Set<unknown>>();
  readonly #reported = new Set<NodeId>();

  constructor(private readonly violations: Violations) {}

  /** `record` is the client's step that took the refusal. */
  recordRefusal(operation: HostedOperation, { input }: StepRecord): void {
    if (input.type !== 'message' || input.message.type !== 'json' || isQuery(operation)) return;
    const id = parseBody(input.message.body).in_reply_to;
    if (id === undefined) return;
    const refused = getOrAdd(this.#refused, operation.client, () => new Map());
    refused.set(id, operation);
    if (refused.size <= rememberedRefusalsMax) return;
    const [oldest] = refused.keys();
    refused.delete(oldest);
    getOrAdd(this.#olderIds, operation.client, () => new Set()).add(oldest);
  }

  /** `record` is a step that had no effect, such as one in which a client ignored a message. */
  recordIgnored(record: StepRecord): void {
    const { input, node } = record;
    const refusals = this.#refused.get(node);
    if (refusals === undefined || input.type !== 'message' || input.message.type !== 'json') return;
    const { type, in_reply_to: id } = parseBody(input.message.body);
    const refused = refusals.get(id);
    if (type !== 'error' && this.#olderIds.get(node)?.has(id) === true) {
      const what = `${this.violations.label(input.from)} answered a refused request again`;
      this.violations.addSkippedCheck(`${what}, so late that the checker had forgotten the request`);
    }
    if (refused === undefined || type !== `${refused.request.type}_ok` || this.#reported.has(refused.node)) return;
    this.#reported.add(refused.node);
    const witness = { node: input.from, callOrigin: record };
    reportRefusedEffect(this.violations, 'well-formed', refused, witness, `then answered it with "${type}"`);
  }
}

const queryTypes: ReadonlySet<unknown> = new Set(['read', 'poll', 'list_committed_offsets', 'topology']);

/** Whether the request stores nothing, so that carrying it out after a refusal does no harm. */
const isQuery = ({ request: { type, txn } }: HostedOperation): boolean =>
  queryTypes.has(type) || (Array.isArray(txn) && txn.every((step) => Array.isArray(step) && step[0] === 'r'));
