/**
 * What a protocol offers to `sim`. A protocol has its `Lab` in the file `lab/lab.ts` of its folder, and a line in
 * src/protocols/labs.ts. Without one, it still runs in `sim`, with the faults of its preset.
 */
import type { BallotFormatter } from '../paxos/ballot.js';
import type { BugName } from '../paxos/bugs.js';
import type { Effect } from '../paxos/effect.js';
import type { Preset } from '../schema/preset.js';
import type { NodeLabel } from './scenario/notation/terms.js';
import type { RandomSchedule } from './schedules/rounds.js';
import type { Coverage } from './seeds/coverage.js';
import type { Shrinker } from './shrink/shrinker.js';
import type { Walk } from './walk/walk.js';
import type { SettingRemark } from '../schema/setting-remark.js';

export type Lab = {
  /** The protocol's name in a sentence: "an atomic broadcast", and `bare` "atomic broadcast". */
  readonly name: { readonly withArticle: string; readonly bare: string };
  /** The random faults of `--swarm` and `--seeds`. A bug of this protocol may choose faults that expose it quickly. */
  scheduleFor?(bug: BugName | null): RandomSchedule;
  /** The rare events that these faults must cause, besides the common ones. */
  readonly coverage?: Coverage;
  /** The random walks of `--strokes`. */
  readonly walk?: Walk;
  /** The settings that random faults or a walk draw for themselves. */
  drawnSettingsOf?(preset: Preset, mode: 'swarm' | 'strokes'): readonly SettingRemark[];
  /** The preset of `--small`. */
  smallPresetOf?(preset: Preset): Preset;
  /** The settings that `--small` lowers. */
  loweredSettingsOf?(preset: Preset): readonly SettingRemark[];
  /** How `--shrink` turns a failing run into a short scenario. */
  readonly shrinker?: Shrinker;
  /** Bugs of another protocol that `--quirk` accepts here. Those that do not act (`actingBugsOf`) get a warning. */
  readonly borrowedBugs?: readonly BugName[];
  /** How `sim` prints an effect, where it does not use the notation of scenarios. Null uses the notation. */
  effectWords?(effect: Effect, label: NodeLabel, ballotText: BallotFormatter): string | null;
};
