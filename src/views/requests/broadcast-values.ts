/**
 * Matches the lines that a broadcast's learners print with the values that its clients sent. A line names no request,
 * values may be equal, and a learner's record may come before that of the client, or after that of a slower learner.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { minOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import type { StepRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import type { Ledger, NewRequest } from './ledger.js';
import type { ClientRequest } from './request.js';

/** Only the values of clients that send no records, or that die again and again, add up to this. */
export const unmatchedMax = 20_000;
/** So many first prints are kept for a learner that is late, or down. */
const firstPrintsMax = 5_000;

/** `id` is the number of the line. */
type Print = { readonly id: number; readonly text: string; readonly atMs: number };
/** With the request that it answered, if that is known. */
type FirstPrint = Print & { readonly request: ClientRequest | null };

export class BroadcastValues {
  private readonly waiting = new ByText<ClientRequest>(Number.POSITIVE_INFINITY);
  /** A dead client's value may still be printed. */
  private readonly givenUp = new ByText<ClientRequest>(unmatchedMax);
  /** The first prints that no waiting request was known for. Its client may yet report one. */
  private readonly earlyPrints = new ByText<FirstPrint>(unmatchedMax);
  /**
   * Those of the newest lines, as long as another learner may yet report an earlier one:
   * firstPrints[i].id = lineCount - firstPrints.length + i.
   */
  private readonly firstPrints: FirstPrint[] = [];
  /** How many lines the foremost learner has printed, and each learner. */
  private lineCount = 0;
  private readonly lineCounts: Map<NodeId, number>;

  constructor(learners: readonly NodeId[]) {
    this.lineCounts = new Map(learners.map((learner) => [learner, 0]));
  }

  fork(): BroadcastValues {
    return forkInto(new BroadcastValues([]), this);
  }

  begin(fields: NewRequest, ledger: Ledger): ClientRequest {
    const print = this.#takeEarlyPrint(fields, ledger);
    if (print === null) {
      const request = ledger.begin(fields);
      (request.state === 'waiting' ? this.waiting : this.givenUp).add(request);
      return request;
    }
    const request = ledger.claimAnswer(fields, print.atMs);
    this.#revise({ ...print, request });
    return request;
  }

  noteGivenUp(request: ClientRequest): void {
    if (this.waiting.delete(request)) this.givenUp.add(request);
  }

  print({ from, lines }: Effect & { type: 'chat-log' }, { node, atMs }: StepRecord, ledger: Ledger): void {
    const { firstPrints, lineCounts, lineCount } = this;
    if (from > lineCount) firstPrints.length = 0;
    for (const [index, text] of lines.entries()) {
      const print = { id: from + index, text, atMs };
      if (print.id < lineCount) this.#printAgain(print, ledger);
      else firstPrints.push(this.#printFirst(print, ledger));
    }
    ledger.sortReopened();
    // Learners print in order, so the newest line is the last answer. A late learner may have moved it back.
    ledger.lastAnswerAtMs = firstPrints.at(-1)?.atMs ?? ledger.lastAnswerAtMs;
    this.lineCount = Math.max(lineCount, from + lines.length);
    lineCounts.set(node, from + lines.length);
    const printedByAll = this.#indexOfLine(minOf(lineCounts.values()));
    const unneeded = Math.max(printedByAll, firstPrints.length - firstPrintsMax);
    // Removing them moves all others, so it waits until there are many.
    if (unneeded >= firstPrints.length / 4) firstPrints.splice(0, unneeded);
  }

  /** Of equal values, the oldest that still waited at the time of the print gets the answer. */
  #printFirst({ id, text, atMs }: Print, ledger: Ledger): FirstPrint {
    const wasAsked = ({ askedAtMs }: ClientRequest): boolean => askedAtMs <= atMs;
    const wasWaiting = (request: ClientRequest): boolean => wasAsked(request) && atMs <= (request.endedAtMs ?? atMs);
    // A simulated client can end, and submit its values again, at the very time of the print.
    const waiting =
      this.waiting.take(text, ({ askedAtMs }) => askedAtMs < atMs) ??
      this.givenUp.take(text, wasWaiting) ??
      this.waiting.take(text, wasAsked);
    const request = waiting ?? this.givenUp.take(text, wasAsked);
    if (request === null) ledger.answerUnknown(null, atMs);
    else ledger.answer(request, atMs);
    const print = { id, text, atMs, request };
    if (waiting === null) this.earlyPrints.add(print);
    return print;
  }

  /** A learner whose record is late may have been the first after all. Then the answer moves to its time. */
  #printAgain({ id, atMs }: Print, ledger: Ledger): void {
    const index = this.#indexOfLine(id);
    const first = index >= 0 ? this.firstPrints[index] : undefined;
    if (first === undefined || first.atMs <= atMs) return;
    if (first.request !== null && atMs <= first.request.askedAtMs) {
      this.#answerOlderRequest(first, atMs, ledger);
      return;
    }
    const moved = { ...first, atMs };
    this.firstPrints[index] = moved;
    if (this.earlyPrints.delete(first)) this.earlyPrints.add(moved);
    ledger.moveAnswer(first.request, first.atMs, atMs);
  }

  /** Finds a line that is printed already for this request, and leaves its answer without a client. */
  #takeEarlyPrint({ text, askedAtMs }: NewRequest, ledger: Ledger): FirstPrint | null {
    const early = this.earlyPrints.listOf(text);
    const print = early[firstPlace(early, ({ atMs }) => atMs >= askedAtMs)];
    if (print === undefined) return null;
    this.earlyPrints.delete(print);
    // A client that restarts submits its values again. The print was for the new request.
    if (print.request !== null) {
      const hasSparePrints = ledger.unreported > 0;
      ledger.disownAnswer(print.request, print.atMs);
      this.givenUp.add(print.request);
      if (hasSparePrints) this.#matchSparePrint(print.request, ledger);
    }
    return print;
  }

  /** A request that has lost its answer to a newer one may have been printed too. */
  #matchSparePrint({ text, askedAtMs }: ClientRequest, ledger: Ledger): void {
    const spare = this.earlyPrints.take(text, ({ request, atMs }) => request === null && atMs >= askedAtMs);
    if (spare !== null) this.#matchAgain(spare, ledger);
  }

  /** The line was printed at `atMs`, too early for its request. So it was for an equal value that was given up. */
  #answerOlderRequest(first: FirstPrint, atMs: number, ledger: Ledger): void {
    const { id, text, request } = first;
    const hasOlder = this.givenUp.listOf(text).some(({ askedAtMs }) => askedAtMs <= atMs);
    if (request === null || !hasOlder || !ledger.isLive(request)) return;
    this.waiting.add(ledger.reopen(request, first.atMs));
    this.#revise(this.#printFirst({ id, text, atMs }, ledger));
    const later = this.#takeEarlyPrint(request, ledger);
    if (later !== null) this.#matchAgain(later, ledger);
  }

  /** For a line whose answer has no client. */
  #matchAgain(print: Print, ledger: Ledger): void {
    ledger.takeUnknownAnswerBack(print.atMs);
    this.#revise(this.#printFirst(print, ledger));
  }

  #revise(print: FirstPrint): void {
    const index = this.#indexOfLine(print.id);
    if (index >= 0) this.firstPrints[index] = print;
  }

  /** In `firstPrints`; negative if the line is older. */
  #indexOfLine(line: number): number {
    return line - (this.firstPrints[0]?.id ?? Number.POSITIVE_INFINITY);
  }
}

/** Items with equal texts are listed by their ids. At `sizeMax`, the quarter with the lowest ids is forgotten. */
class ByText<Item extends { readonly id: number; readonly text: string }> {
  private readonly lists = new Map<string, Item[]>();
  private size = 0;

  constructor(private readonly sizeMax: number) {}

  fork(): ByText<Item> {
    return forkInto(new ByText<Item>(this.sizeMax), this);
  }

  listOf(text: string): readonly Item[] {
    return this.lists.get(text) ?? [];
  }

  add(item: Item): void {
    if (this.size >= this.sizeMax) this.#forgetOldest();
    const list = this.lists.get(item.text);
    if (list === undefined) this.lists.set(item.text, [item]);
    else list.splice(placeOf(list, item.id), 0, item);
    this.size++;
  }

  /** Returns whether there was an item with this text and id. */
  delete({ id, text }: Item): boolean {
    const list = this.lists.get(text) ?? [];
    const place = placeOf(list, id);
    if (list[place]?.id !== id) return false;
    if (list.length === 1) this.lists.delete(text);
    else list.splice(place, 1);
    this.size--;
    return true;
  }

  /** Removes the first item that matches. */
  take(text: string, matches: (item: Item) => boolean): Item | null {
    const item = this.listOf(text).find(matches) ?? null;
    if (item !== null) this.delete(item);
    return item;
  }

  #forgetOldest(): void {
    const items = [...this.lists.values()].flat().sort((one, other) => one.id - other.id);
    this.lists.clear();
    this.size = 0;
    for (const item of items.slice(items.length / 4)) this.add(item);
  }
}

const placeOf = (list: readonly { readonly id: number }[], id: number): number =>
  firstPlace(list, (each) => each.id >= id);
