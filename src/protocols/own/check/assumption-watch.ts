/**
 * Notes when a run leaves the assumptions of its protocol. The violations that follow are true, but they show no bug,
 * and the user must hear that first.
 */
import { linkKey } from '../../../checker/progress/link-conditions.js';
import type { Verdict, Violation } from '../../../checker/verdict/verdict.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import { type Assumptions, noAssumptions } from '../../../paxos/settings/assumptions.js';
import { nodesStartedLater } from '../../../schema/preset.js';
import {
  isShutdown,
  type PauseRecord,
  type ProcessRecord,
  type RunStartRecord,
  type StepRecord,
  type TraceRecord,
} from '../../../schema/trace.js';
import { formatNodes } from '../../../views/words/words.js';
import { assumptionNames, assumptionWords } from '../view/own-protocol-words.js';
import { LinkHistory } from './link-history.js';
import { RunningTime } from '../../../views/trace/running-time.js';

type Link = { readonly from: NodeId; readonly to: NodeId; readonly history: LinkHistory };

/** The findings about the file come within the first records. A recording of an early release has none. */
const earlyRecordsMax = 10_000;
/** A real datagram that has not arrived after this time was dropped by the system, as when a socket is full. */
const vanishedAfterMs = 5_000;

export class AssumptionWatch {
  #assumptions = noAssumptions;
  #left: { readonly atMs: number; readonly text: string } | null = null;
  /** The records that came before it was known what the file assumes. Null from then on. */
  #early: TraceRecord[] | null = [];
  readonly #links = new Map<string, Link>();
  readonly #down = new Set<NodeId>();
  #isShuttingDown = false;
  /** The nodes that were ever down or paused before the end, and so may have missed messages. */
  readonly #disturbed: Set<NodeId>;
  #leaveCount = 0;
  readonly #runningTime = new RunningTime();
  /** These two are about a user's pause, in which messages can be kept waiting by hand. */
  #isPaused = false;
  #unpausedSinceMs = 0;

  constructor(private readonly run: RunStartRecord) {
    this.#disturbed = new Set(nodesStartedLater(run.preset));
  }

  get version(): number {
    return this.#assumptions === noAssumptions ? 0 : 1 + this.#leaveCount;
  }

  /** A violation that came before the run left the assumptions shows a bug, and is not put off. */
  report([first]: readonly Violation[]): Pick<Verdict, 'assumptions' | 'leftAssumptions'> {
    if (this.#assumptions === noAssumptions) return {};
    const left = this.#left;
    const isLeft = left !== null && (first?.evidence.some(({ atMs }) => atMs >= left.atMs) ?? true);
    return { assumptions: assumptionNames(this.#assumptions), ...(isLeft ? { leftAssumptions: left.text } : {}) };
  }

  fold(record: TraceRecord): void {
    if (this.#early !== null) this.#foldEarly(record, this.#early);
    else if (this.#assumptions === noAssumptions || record.atMs >= (this.#left?.atMs ?? Infinity)) return;
    else if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'process') this.#foldProcess(record);
    else if (record.kind === 'pause') this.#foldPause(record);
    else if (record.kind === 'hold') this.#runningTime.fold(record);
    else if (record.kind === 'end') this.#lookForVanished(record.atMs);
    else if (record.kind === 'fate' && this.#assumptions.noLoss) {
      const link = this.#link(record.message, record.node);
      if (record.fate === 'lost') this.#leave(['noLoss'], record.atMs, `${this.#messageText(link)} was lost`);
      else link.history.noteWaiting(record.message);
    }
  }

  #foldEarly(record: TraceRecord, early: TraceRecord[]): void {
    const finding = record.kind === 'finding' ? record.finding : null;
    if (finding?.type === 'assumptions') this.#assumptions = finding.assumptions;
    if (early.push(record) < earlyRecordsMax && finding?.type !== 'checks') return;
    this.#early = null;
    for (const each of early) this.fold(each);
  }

  #foldPause(record: PauseRecord): void {
    this.#runningTime.fold(record);
    this.#isPaused = record.change !== 'resumed';
    this.#unpausedSinceMs = record.atMs;
  }

  #foldStep({ node, incarnation, sequence: step, atMs, cause, effects }: StepRecord): void {
    const { orderedLinks, noLoss, noDuplicates } = this.#assumptions;
    if (!orderedLinks && !noLoss && !noDuplicates) return;
    if (cause !== null) {
      const link = this.#link(cause, node);
      const { isCopy, isOvertaken } = link.history.noteArrival(cause, incarnation, atMs);
      if (orderedLinks && isOvertaken)
        this.#leave(['orderedLinks'], link.history.newestAtMs, `${this.#messageText(link)} overtook an earlier one`);
      if (noDuplicates && isCopy) this.#leave(['noDuplicates'], atMs, `${this.#messageText(link)} arrived twice`);
      this.#lookForGap(link);
    }
    const receivers = effects.flatMap((effect) => (effect.type === 'send' ? effect.to : []));
    for (const [part, to] of receivers.entries()) {
      const link = this.#link({ from: node, incarnation }, to);
      link.history.noteSent({ step, part }, atMs);
      this.#lookForGap(link);
    }
  }

  /** The run may end with a violation before the trace shows whether the missing message is lost or late. */
  #lookForGap(link: Link): void {
    const { orderedLinks, noLoss } = this.#assumptions;
    if (!orderedLinks || !noLoss || !link.history.hasGap()) return;
    const what = `${this.#messageText(link)} arrived before an earlier one had`;
    this.#leave(['orderedLinks', 'noLoss'], link.history.newestAtMs, what);
  }

  #lookForVanished(endMs: number): void {
    if (!this.#assumptions.noLoss || this.run.url === null || this.#isPaused) return;
    for (const link of this.#links.values()) {
      if (this.#disturbed.has(link.from) || this.#disturbed.has(link.to)) continue;
      const sentMs = link.history.firstVanishedMs();
      const sinceMs = this.#runningTime.msAt(Math.max(sentMs, this.#unpausedSinceMs));
      if (sinceMs + vanishedAfterMs < this.#runningTime.msAt(endMs))
        this.#leave(['noLoss'], sentMs, `${this.#messageText(link)} never arrived`);
    }
  }

  #foldProcess(record: ProcessRecord): void {
    this.#isShuttingDown ||= isShutdown(record);
    if (this.#isShuttingDown) return;
    const { subject, subjectIncarnation, event, atMs } = record;
    const servers = this.run.preset.configuration.guests?.nodes ?? [];
    const isRestart = event.type === 'spawned' && subjectIncarnation > 1;
    if (isRestart || event.type === 'paused' || event.type === 'exited') this.#disturbed.add(subject);
    if (event.type === 'exited' && servers.includes(subject)) this.#down.add(subject);
    const { nodesDownMax, noRestarts } = this.#assumptions;
    const isCounted = isRestart || event.type === 'exited';
    if (isCounted && nodesDownMax !== null && this.#down.size > nodesDownMax) {
      const names = formatNodes(this.#down, (node) => this.#label(node));
      this.#leave(['nodesDownMax'], atMs, `${names} ${this.#down.size === 1 ? 'was' : 'were'} down`);
    }
    if (isRestart && this.#down.delete(subject) && noRestarts)
      this.#leave(['noRestarts'], atMs, `${this.#label(subject)} restarted`);
  }

  #link({ from, incarnation }: { readonly from: NodeId; readonly incarnation: number }, to: NodeId): Link {
    return getOrAdd(this.#links, `${linkKey(from, to)} ${incarnation}`, () => ({
      from,
      to,
      history: new LinkHistory(nodesStartedLater(this.run.preset).has(to)),
    }));
  }

  /** The earliest departure counts. The records of real processes do not come in the order of their times. */
  #leave(names: readonly (keyof Assumptions)[], atMs: number, what: string): void {
    const assumed = names.map((name) => assumptionWords(name, this.#assumptions)).join(' with ');
    if (atMs >= (this.#left?.atMs ?? Infinity)) return;
    this.#leaveCount++;
    const seconds = (this.#runningTime.msAt(atMs) / 1000).toFixed(3);
    this.#left = { atMs, text: `the run left the assumption of ${assumed} at ${seconds} s: ${what}` };
  }

  #messageText({ from, to }: Link): string {
    return `a message from ${this.#label(from)} to ${this.#label(to)}`;
  }

  #label(node: NodeId): string {
    return labelOf(this.run.preset.configuration, node);
  }
}
