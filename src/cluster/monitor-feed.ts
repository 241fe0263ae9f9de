/**
 * Passes the journal's records to the monitor, which checks a user's protocol. The monitor takes its time from the
 * trace and not from the real clock, so its findings are the same however late it gets the records.
 */
import type { CreateRunMonitor, RunMonitor } from '../schema/run-monitor.js';
import type { TraceRecord } from '../schema/trace.js';
import type { Journal } from './run/journal.js';
import type { RecordMerge } from './run/record-merge.js';

type MonitoredRun = { readonly journal: Journal; readonly merge: RecordMerge; cutOff(reason: string): void };

/** How often the monitor learns that time has passed, even if all nodes are silent. */
const tickIntervalMs = 200;
/**
 * How long the monitor may work before it yields to the event loop. A user's checks may be slow, and must not hold up
 * sockets and planned faults.
 */
const sliceMs = 8;
/** Each call of the monitor has a cost of its own. So while a slice has time left, the next call gets more records. */
const chunkRecords = { first: 8, growth: 3 };
/** With more waiting records, this listener is full. */
const waitingMax = 500;

export class MonitorFeed {
  readonly #monitor: RunMonitor;
  readonly #tickTimer: NodeJS.Timeout;
  readonly #unsubscribe: () => void;
  /**
   * The records that the monitor has yet to judge, and callbacks, which run once the records before them are judged.
   */
  readonly #waiting: (TraceRecord | (() => void))[] = [];
  #nextSlice: NodeJS.Immediate | null = null;
  #judgedUntilMs = 0;
  #isStopped = false;

  constructor(
    createMonitor: CreateRunMonitor,
    private readonly run: MonitoredRun,
  ) {
    const { journal, merge, cutOff } = run;
    this.#monitor = createMonitor({
      report: (finding) => journal.insert({ kind: 'finding', finding }),
      warn: (text) => journal.insert({ kind: 'note', level: 'warning', text }),
      print: (text) => journal.insert({ kind: 'note', level: 'info', text }),
      cutOff,
    });
    this.#unsubscribe = journal.subscribe((batch) => {
      const records = batch.records();
      for (const record of records) this.#add(record);
      if (records[0]?.kind === 'run') this.#work();
      return this.#waiting.length > waitingMax ? this.whenJudged() : undefined;
    });
    this.#tickTimer = setInterval(() => merge.inTurn(journal.nowMs(), () => this.#addTick()), tickIntervalMs);
  }

  get hasTimeLeft(): boolean {
    return this.#monitor.hasTimeLeft;
  }

  /** The time of the next record to be judged, if one waits. */
  get waitingFromMs(): number | undefined {
    return this.#waiting.find((entry) => typeof entry !== 'function')?.atMs;
  }

  /** Resolves when the journal has the findings about its records so far. */
  whenJudged(): Promise<void> {
    return new Promise<void>((resolve) => this.#add(resolve));
  }

  /** Stops passing records to the monitor, without calling its `finish`. */
  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#tickTimer);
    this.#unsubscribe();
  }

  /** Call it when the journal has the exits of all workers. */
  async finish(): Promise<void> {
    clearInterval(this.#tickTimer);
    await this.run.journal.waitForListeners();
    this.#addTick();
    await this.whenJudged();
    if (!this.#isStopped) this.#monitor.finish();
    this.stop();
  }

  #addTick(): void {
    const { passedUntilMs } = this.run.merge;
    this.#add(() => this.#judge([], passedUntilMs));
  }

  #add(entry: TraceRecord | (() => void)): void {
    this.#waiting.push(entry);
    this.#planSlice();
  }

  #planSlice(): void {
    this.#nextSlice ??= setImmediate(() => {
      this.#nextSlice = null;
      this.#work();
    });
  }

  #work(): void {
    const untilMs = performance.now() + sliceMs;
    let count = chunkRecords.first;
    do {
      const records: TraceRecord[] = [];
      for (const entry of this.#waiting.splice(0, count)) {
        if (typeof entry !== 'function') records.push(entry);
        else {
          this.#judge(records.splice(0));
          entry();
        }
      }
      this.#judge(records);
      count *= chunkRecords.growth;
    } while (this.#waiting.length > 0 && performance.now() < untilMs);
    if (this.#waiting.length > 0) this.#planSlice();
  }

  #judge(records: readonly TraceRecord[], untilMs = records.at(-1)?.atMs): void {
    if (untilMs === undefined || this.#isStopped) return;
    this.#judgedUntilMs = Math.max(this.#judgedUntilMs, untilMs);
    this.#monitor.advance(records, this.#judgedUntilMs);
  }
}
