/**
 * Stops the screen at the moment of a caption. The run is a little ahead of that moment, so its later records are kept
 * back. Meanwhile a live cluster is held, and a simulation waits as it does for any busy listener.
 */
import { pushAll } from '../../collections/long-lists.js';
import type { RecordListener, Session } from '../../schema/session.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { Remark } from '../../timeline/narration.js';
import { showsNarration } from '../panes/layout.js';
import { readingMsOf } from '../state/narration-state.js';
import { expectedPace, isPauseExpected } from '../state/pending-requests.js';
import type { Store } from '../store.js';
import type { RecordFeed } from '../../timeline/feed.js';

type Stop = { readonly timer: NodeJS.Timeout; readonly over: Promise<void>; end(): void };

export class CaptionStops {
  #stop: Stop | null = null;
  /** `#withheld.length > 0` => `#stop !== null` */
  readonly #withheld: TraceRecord[] = [];
  #isClosed = false;

  constructor(
    private readonly store: Store,
    private readonly run: { readonly session: Session; readonly feed: RecordFeed },
    private readonly pass: RecordListener,
  ) {}

  readonly listener: RecordListener = (records) => {
    if (this.#stop === null) return this.#passUntilCaption(records);
    pushAll(this.#withheld, records);
    // Another dashboard has taken over, or the run has ended.
    if (records.some(({ kind }) => kind === 'pause' || kind === 'end')) this.catchUp();
    return undefined;
  };

  /** Ends the stop. The next one may follow at once. */
  goOn(): void {
    this.#endStop((records) => this.#passUntilCaption(records));
  }

  /** Ends the stop, and shows the present. */
  catchUp(): void {
    this.#endStop(this.pass);
  }

  close(): void {
    this.#isClosed = true;
    this.catchUp();
  }

  #passUntilCaption(records: readonly TraceRecord[]): unknown {
    const { feed, session } = this.run;
    let count = 0;
    for (const record of records) {
      const bringsCaptions = record.kind === 'run' && record.preset.narration?.captions[0] !== undefined;
      if (!bringsCaptions && !(feed.narration?.awaitsCaption === true && this.#mayStop())) break;
      count++;
      this.pass([record]);
      if (feed.pendingRecordCount > 0) {
        feed.flushReorderBuffer();
        this.store.onRecordsFolded();
      }
      const remark = feed.narration?.remarks.at(-1);
      if (remark?.event !== feed.timeline.total) continue;
      pushAll(this.#withheld, records.slice(count));
      const over = this.#beginStop(remark);
      return session.kind === 'simulated' ? over : undefined;
    }
    return this.pass(count === 0 ? records : records.slice(count));
  }

  #mayStop(): boolean {
    const { state, facts } = this.store;
    const { holdUntil, clock } = this.run.session;
    const canWait = !this.#isClosed && (holdUntil !== undefined || clock?.isRunning === true);
    const isWatched = showsNarration(state) && state.overlay === null && state.atEvent === null;
    return canWait && isWatched && expectedPace(state, facts) !== 'full' && !isPauseExpected(state, facts);
  }

  #beginStop(remark: Remark): Promise<void> {
    const { store, run } = this;
    let end = (): void => {};
    const over = new Promise<void>((resolve) => {
      end = () => resolve(this.#stop?.over);
    });
    const timer = setTimeout(() => {
      if (store.state.narration?.stop?.isKept !== true) this.goOn();
    }, readingMsOf(remark.text));
    this.#stop = { timer: timer.unref(), over, end };
    void run.session.holdUntil?.(() => over);
    store.beginCaptionStop();
    return over;
  }

  #endStop(pass: RecordListener): void {
    const stop = this.#stop;
    if (stop === null) return;
    clearTimeout(stop.timer);
    this.#stop = null;
    this.store.endCaptionStop();
    pass(this.#withheld.splice(0));
    stop.end();
  }
}
