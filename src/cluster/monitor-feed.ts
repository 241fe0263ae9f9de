/**
 * Feeds a monitor from the journal of a live cluster. The monitor's time is that of the trace, so a listener that is
 * behind changes nothing that it finds.
 */
import type { CreateRunMonitor, RunMonitor } from '../schema/run-monitor.js';
import type { TraceRecord } from '../schema/trace.js';
import type { Journal } from './run/journal.js';
import type { RecordMerge } from './run/record-merge.js';

type MonitoredRun = { readonly journal: Journal; readonly merge: RecordMerge; cutOff(reason: string): void };

/** How often the monitor learns that time has passed, even if all nodes are silent. */
const tickIntervalMs = 200;
/** A call of the monitor has its cost, so records are collected for this long. */
const batchDelayMs = 20;
/** In a flood, reading keeps this process so busy that no timer fires. The monitor has to see the flood all the same. */
const waitingMax = 500;

export class MonitorFeed {
  readonly #monitor: RunMonitor;
  readonly #tickTimer: NodeJS.Timeout;
  readonly #unsubscribe: () => void;
  readonly #waiting: TraceRecord[] = [];
  #batchTimer: NodeJS.Timeout | undefined;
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
      for (const record of records) this.#waiting.push(record);
      if (records[0]?.kind === 'run' || this.#waiting.length > waitingMax) this.#feed();
      else this.#batchTimer ??= setTimeout(() => this.#feed(), batchDelayMs);
    });
    this.#tickTimer = setInterval(() => merge.inTurn(journal.nowMs(), () => this.#feed()), tickIntervalMs);
  }

  get hasTimeLeft(): boolean {
    return this.#monitor.hasTimeLeft;
  }

  /** Gives the monitor no further records, and no end. */
  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#tickTimer);
    clearTimeout(this.#batchTimer);
    this.#unsubscribe();
  }

  /** Call it when the journal has the exits of all workers. */
  async finish(): Promise<void> {
    await this.run.journal.waitForListeners();
    this.#feed();
    this.stop();
    this.#monitor.finish();
  }

  #feed(): void {
    clearTimeout(this.#batchTimer);
    this.#batchTimer = undefined;
    if (!this.#isStopped) this.#monitor.advance(this.#waiting.splice(0), this.run.merge.passedUntilMs);
  }
}
