/** What the screen remembers of a preset's narration, beside what the trace says (timeline/narration.ts). */
import type { PaceName } from '../../faults/pace.js';
import type { Narration, Remark } from '../../timeline/narration.js';
import { widthOf } from '../terminal/width.js';
import type { Home } from './menu.js';
import { tryPlanOf } from './tries.js';

export type CaptionStop = {
  readonly remark: Remark;
  /**
   * - 'countdown': it began in sight, and the user has pressed no key at any caption. It ends after the reading time.
   * - 'kept': it waits for Space.
   * - 'paused': the same after Z, but a fault or a request leaves the cluster paused.
   */
  readonly wait: 'countdown' | 'kept' | 'paused';
  /** The pace of a live cluster, if it has changed since the event on the screen. */
  readonly pace: PaceName | null;
};

export type NarrationState = {
  /** A preset with things to try has one row, also while it shows none. */
  readonly rows: 1 | 2;
  /** How many remarks were told, and when the newest one came on the screen. */
  readonly toldCount: number;
  readonly toldAtMs: number;
  /** Set while the run waits at a remark of its newest event. */
  readonly stop: CaptionStop | null;
  /** The remark at which a playback waits. */
  readonly played: Remark | null;
  /** Whether the run has waited at the newest remark, and has gone on. */
  readonly isRead: boolean;
  /** Whether the user has pressed a key at a caption of this run, or Space between two. All later ones then wait. */
  readonly isSelfPaced: boolean;
};

/** 150 words a minute. */
const wordMs = 400;
/** Long words, and scripts without spaces, count as one word for so many columns. */
const wordColumns = 5;
const lookAtPictureMs = 3_000;

/** The time to read a text and then look at the picture, in whole seconds. */
export function readingMsOf(text: string): number {
  const words = Math.max(text.split(' ').length, widthOf(text) / wordColumns);
  return Math.ceil((words * wordMs + lookAtPictureMs) / 1_000) * 1_000;
}

/** Returns `state.narration` itself if nothing new was told, and null if the preset needs no rows. */
export function updateNarration(
  { narration: known, home }: { readonly narration: NarrationState | null; readonly home: Home },
  { remarks, captions, preset, isPlanOver, ending }: Narration,
  { nowMs, mayControl }: { readonly nowMs: number; readonly mayControl: boolean },
): NarrationState | null {
  const hasTries = captions.length === 0 && tryPlanOf(preset, home.entries) !== undefined;
  const isPlain = captions.length === 0 && isPlanOver;
  if (isPlain && (ending?.type === 'changed' || (hasTries && !mayControl))) return null;
  if (known?.toldCount === remarks.length) return known;
  const fresh = { rows: hasTries ? 1 : 2, stop: null, played: null, isSelfPaced: false } as const;
  return { ...(known ?? fresh), toldCount: remarks.length, toldAtMs: nowMs, isRead: false };
}

export const withStopChanged = (
  narration: NarrationState | null,
  change: Partial<CaptionStop>,
): NarrationState | null =>
  narration?.stop == null ? narration : { ...narration, stop: { ...narration.stop, ...change } };
