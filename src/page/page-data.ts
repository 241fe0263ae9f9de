/** An exported web page embeds its data as lines of JSON. The first line is a `PageData`. */
import type { ScenarioScript } from '../sim/play/script.js';

export type PageData =
  /** A run. Its records follow, one on each line. Events before `fromMs` are not shown. */
  | { readonly type: 'run'; readonly fromMs: number }
  | { readonly type: 'play'; readonly title: string; readonly script: ScenarioScript };
