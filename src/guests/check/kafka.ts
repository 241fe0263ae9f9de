/**
 * Checks the workload `kafka`. Each key has an append-only log, which clients poll from a given offset. A poll may omit
 * the latest messages. So a message counts as lost only if a poll skips over it and returns a higher offset.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { exactIntegerOf } from '../../schema/exact-json.js';
import { shortenedText, evidence, type Violations } from '../../checker/verdict/violations.js';
import { formatQuantity } from '../../views/words/words.js';
import { canonicalJson, type HostedOperation, outcomeOf, type WorkloadChecker } from './operation.js';
import { reportRefusedEffect, RequestedValues } from './refusals.js';
import { type HostedPropertyName, leftoverFilesHint } from './property-sentences.js';
import { getOrAdd } from '../../collections/update.js';
import { firstPlace } from '../../collections/binary-search.js';

/** A message and its offset, taken from the answer to `operation`. An offset may exceed 2^53, as a clock's does. */
type SeenMessage = { readonly offset: bigint; readonly message: string; readonly operation: HostedOperation };

/**
 * A range of offsets that a poll skipped, with both bounds excluded. For example, a poll that returns 4 and then 7 has
 * the gap `{ after: 4, before: 7 }`. For a gap at the start of a poll, the lower bound is the requested offset minus 1.
 */
type Gap = { readonly after: bigint; readonly before: bigint; readonly poll: HostedOperation };

type OffsetAnswer = { readonly offset: bigint; readonly operation: HostedOperation };

class KeyLog {
  readonly messages = new Map<bigint, SeenMessage>();
  /** For each message, the offsets at which it was seen. */
  readonly places = new Map<string, SeenMessage[]>();
  /** Acknowledged messages, sorted by offset. */
  readonly acknowledged: SeenMessage[] = [];
  /** The ranges of offsets that polls skipped, in ascending order. No range contains another. */
  readonly gaps: Gap[] = [];
  /** The highest offset that a poll returned. */
  lastPolled = -1n;
  /** For each client, the offset that the client last committed or read back. */
  readonly committed = new Map<NodeId, bigint>();
  /** The offsets of the commits that have no answer yet. */
  readonly pendingCommits = new Map<HostedOperation, bigint>();
  /** The highest offset of a commit that was answered, but not refused. */
  highestAnsweredCommit = -1n;
  /** The refused commit with the highest offset. */
  refusedCommit: OffsetAnswer | null = null;
  /** The answer that claimed the highest committed offset. */
  highestClaim: OffsetAnswer | null = null;

  constructor(readonly sent: RequestedValues) {}
}

export class KafkaChecker implements WorkloadChecker {
  readonly #logs = new Map<string, KeyLog>();
  /** The violations that were reported, by property and node. Each is reported only once. */
  readonly #reported = new Set<string>();
  #rewindCount = 0;

  constructor(private readonly violations: Violations) {}

  recordCall(operation: HostedOperation): void {
    const { request } = operation;
    if (request.type === 'send') this.#log(String(request.key)).sent.submit(canonicalJson(request.msg));
    if (request.type !== 'commit_offsets') return;
    for (const [key, offset] of offsetsOf(request.offsets)) this.#log(key).pendingCommits.set(operation, offset);
  }

  recordAnswer(operation: HostedOperation): void {
    const { request, completion } = operation;
    const outcome = outcomeOf(operation);
    if (request.type === 'commit_offsets') this.#recordCommit(operation);
    if (request.type === 'send' && outcome === 'failed')
      this.#log(String(request.key)).sent.refuse(canonicalJson(request.msg), operation);
    if (completion === null || outcome !== 'done') return;
    const { answer } = completion;
    if (request.type === 'send') {
      const seen = { offset: offsetOf(answer.offset), message: canonicalJson(request.msg), operation };
      this.#recordAcknowledged(String(request.key), seen);
    } else if (request.type === 'poll') this.#recordPoll(operation, answer.msgs as PolledMessages);
    else if (request.type === 'list_committed_offsets') this.#recordClaims(operation, offsetsOf(answer.offsets));
  }

  finish(): void {
    const logs = [...this.#logs.values()];
    const acknowledged = logs.flatMap((log) => log.acknowledged);
    const unread = logs.flatMap((log) => log.acknowledged.filter(({ offset }) => offset > log.lastPolled));
    const what = `${unread.length} of ${formatQuantity(acknowledged.length, 'confirmed message')}`;
    const occasions = formatQuantity(this.#rewindCount, 'occasion');
    const rewound = `on ${occasions}, a client's saved reading position in a Kafka log moved backwards`;
    this.violations.limits = [
      ...(unread.length === 0
        ? []
        : [
            `${what} ${unread.length === 1 ? 'was' : 'were'} never read by a client, ` +
              `so the checker cannot tell whether ${unread.length === 1 ? 'it was' : 'they were'} lost`,
          ]),
      ...(this.#rewindCount === 0 ? [] : [`${rewound}. This is allowed, but messages may be read twice`]),
    ];
  }

  untestedReason(): string | null {
    const isRead = [...this.#logs.values()].some(({ lastPolled }) => lastPolled >= 0n);
    return isRead ? null : 'no poll returned a message, so the checker cannot tell whether the logs hold anything';
  }

  #log(key: string): KeyLog {
    return getOrAdd(
      this.#logs,
      key,
      () => new KeyLog(new RequestedValues(this.violations, 'nothing-invented', 'returned')),
    );
  }

  #recordAcknowledged(key: string, seen: SeenMessage): void {
    const log = this.#log(key);
    this.#recordMessage(key, seen);
    const place = firstPlace(log.acknowledged, ({ offset }) => offset >= seen.offset);
    log.acknowledged.splice(place, 0, seen);
    const gap = log.gaps[firstPlace(log.gaps, ({ after }) => after >= seen.offset) - 1];
    if (gap !== undefined && gap.before > seen.offset) this.#reportLost(key, seen, gap);
  }

  /** Reports a violation if another message was seen at the same offset, or the same message at another offset. */
  #recordMessage(key: string, seen: SeenMessage): void {
    const { messages } = this.#log(key);
    const first = messages.get(seen.offset);
    if (first === undefined) {
      messages.set(seen.offset, seen);
      this.#recordPlace(key, seen);
      return;
    }
    if (first.message === seen.message) return;
    const [before, now] = [first, seen].map(({ message }) => shortenedText(message));
    const [one, other] = [first, seen].map(({ operation }) => this.#label(operation.node));
    const text =
      `two values got the same position (offset ${seen.offset}) in Kafka log "${key}". ` +
      `First ${one} reported the value ${before} there, then ${other} reported the value ${now}`;
    this.#report('unique-offsets', text, key, first.operation, seen.operation);
  }

  #recordPlace(key: string, seen: SeenMessage): void {
    const { places, sent } = this.#log(key);
    const known = getOrAdd(places, seen.message, () => []);
    const [first] = known;
    known.push(seen);
    if (first === undefined || known.length <= sent.countOf(seen.message)) return;
    const text =
      `the value ${shortenedText(seen.message)} is in Kafka log "${key}" more often than clients had added it: ` +
      `${this.#label(first.operation.node)} reported it at offset ${first.offset}, ` +
      `and ${this.#label(seen.operation.node)} at offset ${seen.offset}`;
    this.#report('nothing-invented', text, key, first.operation, seen.operation);
  }

  #recordPoll(poll: HostedOperation, polled: PolledMessages): void {
    const asked = new Map(offsetsOf(poll.request.offsets));
    for (const [key, messages] of Object.entries(polled)) {
      const log = this.#log(key);
      const from = asked.get(key) ?? 0n;
      const offsets = [from - 1n, ...(messages ?? []).map(([offset]) => offsetOf(offset))];
      const wrong = offsets.findIndex((offset, place) => place > 0 && offset <= (offsets[place - 1] ?? -1n));
      if (wrong > 0) {
        const who = this.#label(poll.node);
        const what =
          wrong === 1
            ? `a client asked for Kafka log "${key}" from offset ${from} on, but the answer of ${who} starts at`
            : `${who} returned Kafka log "${key}" in the wrong order: offset ${offsets[wrong - 1]} came before`;
        const text = `${what} offset ${offsets[wrong]}`;
        this.#report('growing-offsets', text, key, poll, poll);
        continue;
      }
      for (const [place, [, value]] of (messages ?? []).entries()) {
        const after = offsets[place] ?? -1n;
        const offset = offsets[place + 1] ?? -1n;
        const seen = { offset, message: canonicalJson(value), operation: poll };
        if (!log.sent.see(seen.message, poll)) this.#reportInvented(key, seen);
        this.#recordMessage(key, seen);
        log.lastPolled = higher(log.lastPolled, offset);
        if (offset > after + 1n) this.#recordGap(key, { after, before: offset, poll });
      }
    }
  }

  #recordGap(key: string, gap: Gap): void {
    const { acknowledged, gaps } = this.#log(key);
    const lost = acknowledged[firstPlace(acknowledged, ({ offset }) => offset > gap.after)];
    if (lost !== undefined && lost.offset < gap.before) this.#reportLost(key, lost, gap);
    const place = firstPlace(gaps, ({ after }) => after > gap.after);
    if ((gaps[place - 1]?.before ?? -1n) >= gap.before) return;
    let from = place;
    while (gaps[from - 1]?.after === gap.after) from--;
    let until = place;
    while ((gaps[until]?.before ?? Number.POSITIVE_INFINITY) <= gap.before) until++;
    gaps.splice(from, until - from, gap);
  }

  #recordCommit(operation: HostedOperation): void {
    const outcome = outcomeOf(operation);
    for (const [key, offset] of offsetsOf(operation.request.offsets)) {
      const log = this.#log(key);
      log.pendingCommits.delete(operation);
      if (outcome === 'done') log.committed.set(operation.client, offset);
      if (outcome !== 'failed') log.highestAnsweredCommit = higher(log.highestAnsweredCommit, offset);
      else {
        if (offset > (log.refusedCommit?.offset ?? -1n)) log.refusedCommit = { offset, operation };
        if (log.highestClaim !== null) this.#judgeClaim(key, log.highestClaim);
      }
    }
  }

  /** Records the committed offsets that a program returned. */
  #recordClaims(operation: HostedOperation, found: readonly (readonly [string, bigint])[]): void {
    const offsets = new Map(found);
    for (const name of Array.isArray(operation.request.keys) ? operation.request.keys : []) {
      const key = String(name);
      const log = this.#log(key);
      const offset = offsets.get(key) ?? -1n;
      if (offset > (log.highestClaim?.offset ?? -1n)) log.highestClaim = { offset, operation };
      this.#judgeClaim(key, { offset, operation });
      // The client's committed offset may go backwards: the client then just reads some messages again. We count these
      // cases for a note in the verdict.
      if (offset < (log.committed.get(operation.client) ?? -1n)) this.#rewindCount++;
      log.committed.set(operation.client, offset);
    }
  }

  /** A committed offset that is too high is a violation, since a client that resumed there would skip messages. */
  #judgeClaim(key: string, { offset, operation }: OffsetAnswer): void {
    const { pendingCommits, highestAnsweredCommit, refusedCommit } = this.#log(key);
    const highestCommit = [...pendingCommits.values()].reduce(higher, highestAnsweredCommit);
    // Suppose that a client commits offset 5, and then asks for the committed offset. The program may answer 5, or 6
    // (the next offset to read). Before any commit, the program may answer 0.
    if (offset <= highestCommit + 1n) return;
    const claim = `claimed that ${committedOffsetText(key, String(offset))}`;
    if (refusedCommit !== null && offset <= refusedCommit.offset + 1n) {
      if (this.#isFirstReport('committed-offsets', operation.node))
        reportRefusedEffect(this.violations, 'committed-offsets', refusedCommit.operation, operation, claim);
      return;
    }
    const highest = `no client had marked it beyond offset ${highestCommit}`;
    const known = highestCommit < 0n ? 'no client had marked any of it as read' : highest;
    this.#report(
      'committed-offsets',
      `${this.#label(operation.node)} ${claim}. But ${known}`,
      key,
      operation,
      operation,
    );
  }

  #isFirstReport(property: HostedPropertyName, node: NodeId): boolean {
    const { size } = this.#reported;
    return this.#reported.add(`${property} ${node}`).size > size;
  }

  #reportLost(key: string, { offset, message, operation }: SeenMessage, { before, poll }: Gap): void {
    const who = this.#label(operation.node);
    const where = this.#label(poll.node);
    const text =
      `${where} answered a read of Kafka log "${key}" and jumped over offset ${offset} to offset ${before}. ` +
      `But ${who} confirmed that it stored the value ${shortenedText(message)} at the skipped offset`;
    this.#report('nothing-skipped', text, key, operation, poll);
  }

  #reportInvented(key: string, { offset, message, operation }: SeenMessage): void {
    const what = `the value ${shortenedText(message)} at offset ${offset} of Kafka log "${key}"`;
    const unsent = 'no client had added that value to that log in this run';
    const text = `${this.#label(operation.node)} reported ${what}. But ${unsent}`;
    this.#report('nothing-invented', text, key, operation, operation);
  }

  #report(property: HostedPropertyName, text: string, key: string, one: HostedOperation, other: HostedOperation): void {
    if (other.completion === null || !this.#isFirstReport(property, other.node)) return;
    const sentence = `at ${(other.completion.origin.atMs / 1000).toFixed(3)} s, ${text}`;
    const asked = evidence(other.callOrigin, `${this.#label(other.client)} asks ${this.#label(other.node)}`);
    const first =
      one === other || one.completion === null ? asked : evidence(one.completion.origin, this.#told(one, key));
    const last = evidence(other.completion.origin, this.#told(other, key));
    // These two rest on a request that no client made. We report them only if the trace is complete, because an
    // incomplete trace may just lack the request.
    if (property === 'nothing-invented' || property === 'committed-offsets')
      this.violations.addNeverReportedEvent(property, sentence + leftoverFilesHint, first, last);
    else this.violations.addViolation(property, sentence, first, last);
  }

  /** Describes what the program answered about this key. */
  #told({ client, node, request, completion }: HostedOperation, key: string): string {
    const answer = completion?.answer ?? {};
    const part = (field: unknown): string => shortenedText(canonicalJson(Object(field)[key]));
    const message = shortenedText(canonicalJson(request.msg));
    const who = this.#label(client);
    const where = this.#label(node);
    switch (request.type) {
      case 'send':
        return `${where} confirms that it stored the value ${message} from ${who} at offset ${offsetOf(answer.offset)}`;
      case 'poll':
        return (
          `${who} reads Kafka log "${key}", starting at offset ${part(request.offsets)}. ` +
          `Node ${where} returns these [offset, value] pairs: ${part(answer.msgs)}`
        );
      case 'commit_offsets':
        return `${where} confirms to ${who} that ${committedOffsetText(key, part(request.offsets))}`;
      default:
        return `${where} tells ${who} that ${committedOffsetText(key, part(answer.offsets))}`;
    }
  }

  #label(node: NodeId): string {
    return this.violations.label(node);
  }
}

const committedOffsetText = (key: string, offset: string): string =>
  `Kafka log "${key}" is marked as read up to offset ${offset}`;

type PolledMessages = { readonly [key: string]: readonly (readonly [offset: unknown, message: unknown])[] | null };

const offsetOf = (value: unknown): bigint => exactIntegerOf(value) ?? -1n;

const offsetsOf = (offsets: unknown): readonly (readonly [key: string, offset: bigint])[] =>
  Object.entries(offsets ?? {}).flatMap(([key, value]) => {
    const offset = exactIntegerOf(value);
    return offset === null ? [] : [[key, offset] as const];
  });

const higher = (one: bigint, other: bigint): bigint => (one > other ? one : other);
