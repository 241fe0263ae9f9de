/** What the screen remembers of a preset's narration, beside what the trace says (timeline/narration.ts). */
import type { Narration } from '../../timeline/narration.js';
import { widthOf } from '../terminal/width.js';
import type { Home } from './menu.js';
import { tryPlanOf } from './tries.js';

export type NarrationState = {
  /** A preset with things to try has one row, also while it shows none. */
  readonly rows: 1 | 2;
  /** How many remarks were told, and when the newest one came on the screen. */
  readonly toldCount: number;
  readonly toldAtMs: number;
  /** Set while the run waits at the newest remark. One that `isKept` outlasts the reading time. */
  readonly stop: { readonly isKept: boolean } | null;
  /** Whether the run has waited at the newest remark, and has gone on. */
  readonly isRead: boolean;
};

/** About 220 words a minute, and a look at the picture. */
export const readingMsOf = (text: string): number => 1_500 + 45 * widthOf(text);

/** Returns `state.narration` itself if nothing new was told. */
export function updateNarration(
  { narration: known, home }: { readonly narration: NarrationState | null; readonly home: Home },
  { remarks, captions, preset }: Narration,
  nowMs: number,
): NarrationState {
  if (known?.toldCount === remarks.length) return known;
  const rows = captions.length === 0 && tryPlanOf(preset, home.entries) !== undefined ? 1 : 2;
  return { rows: known?.rows ?? rows, toldCount: remarks.length, toldAtMs: nowMs, stop: null, isRead: false };
}
