/** Plays the home screen's selected preset in the simulator: a few rounds, and then it rests on the last frame. */
import { createExpectation, type ExpectationFold } from '../../checker/expectation.js';
import type { Session } from '../../schema/session.js';
import { feedOptionsByKind, RecordFeed } from '../../timeline/feed.js';
import { activeViewOf, footerRowsFor } from '../panes/layout.js';
import type { RunFacts } from '../state/facts.js';
import type { HomeEntry } from '../state/menu.js';
import { initialState, type State } from '../state/state.js';
import { Store } from '../store.js';
import { playedEntryOf } from './home.js';

/** An entry that the selection only passes is not played. */
const startDelayMs = 150;
/** A round goes on for this long after the outcome that its preset expects. */
const lingerMs = 3_000;
const roundsMax = 3;
/** Ends a run that is long, or never decided. */
const playMaxMs = 60_000;
const watchIntervalMs = 250;

type Round = { readonly session: Session; readonly feed: RecordFeed; readonly store: Store };

/** The entry whose preview is in sight and can be played, or null. */
export const entryToPlay = (state: State): HomeEntry | null =>
  activeViewOf(state) === 'home'
    ? playedEntryOf(state.home, { columns: state.columns, rows: state.rows - footerRowsFor(state) })
    : null;

export class HomePlayer {
  #entry: HomeEntry | null = null;
  /** Is aborted when the selection moves on. */
  #playing = new AbortController();
  #round: Round | null = null;
  #restingFacts: RunFacts | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly options: {
      readonly now: () => number;
      readonly paint: () => void;
      readonly onError: (error: unknown) => void;
    },
  ) {}

  /** The run of this entry at this moment; null until it has begun. */
  factsOf(entry: HomeEntry): RunFacts | null {
    if (!this.#isFollowing(entry)) return null;
    const store = this.#round?.store;
    return store === undefined ? this.#restingFacts : { ...store.facts, elapsedMs: store.momentMs };
  }

  /** Plays this entry, unless it is the one that is played or rests. Null stops the player. */
  follow(entry: HomeEntry | null): void {
    if (this.#isFollowing(entry)) return;
    this.#playing.abort();
    this.#playing = new AbortController();
    clearTimeout(this.#timer);
    this.#endRound();
    this.#restingFacts = null;
    this.#entry = entry;
    if (entry !== null) this.#play(entry, this.#playing.signal).catch(this.options.onError);
  }

  /** Entries are made anew whenever the list is loaded, and a preset may be listed twice. */
  #isFollowing(entry: HomeEntry | null): boolean {
    return entry?.name === this.#entry?.name;
  }

  async #play({ simulate }: HomeEntry, signal: AbortSignal): Promise<void> {
    const { now } = this.options;
    await this.#sleep(startDelayMs);
    const endMs = now() + playMaxMs;
    // A further round begins only if it has as much time as the last one took.
    for (let count = 0, tookMs = 0; simulate !== undefined && count < roundsMax && now() + tookMs < endMs; count++) {
      const session = await simulate();
      if (signal.aborted) return session.close();
      const beganAtMs = now();
      const expectation = this.#beginRound(session);
      while (now() < endMs && expectation.state(0).state !== 'held') await this.#sleep(watchIntervalMs);
      await this.#sleep(Math.min(lingerMs, Math.max(0, endMs - now())));
      tookMs = now() - beganAtMs;
      this.#endRound();
    }
  }

  /** A store of its own makes the facts and times the frames, exactly as for a run that fills the screen. */
  #beginRound(session: Session): ExpectationFold {
    const { now, paint, onError } = this.options;
    const state = initialState({ entries: [], columns: 80, rows: 24, nowMs: now() });
    const store = new Store({ initialState: { ...state, screen: 'run' }, now, runCommand: () => {}, paint, onError });
    const feed = new RecordFeed(store.onRecordsFolded, onError, feedOptionsByKind.simulated);
    const expectation = createExpectation();
    session.subscribe((records) => {
      for (const record of records) expectation.fold(record);
      return feed.addRecords(records);
    });
    this.#round = { session, feed, store };
    store.subscribe(paint);
    store.showRun(feed, { kind: 'simulated', mayControl: false, ownsProcesses: false, endReason: null }, session.clock);
    return expectation;
  }

  #endRound(): void {
    if (this.#round === null || this.#entry === null) return;
    const { session, feed, store } = this.#round;
    this.#restingFacts = this.factsOf(this.#entry);
    this.#round = null;
    // The feed ends first, so that the last frame does not tell of the session's end.
    feed.finish();
    store.close();
    void session.close();
  }

  /** Never resolves if the selection moves on meanwhile. */
  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#timer = setTimeout(resolve, ms);
    });
  }
}
