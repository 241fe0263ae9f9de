/** A schedule after it was played, and the order of failing ones from best to worst. */
import type { PlayedCommand } from './command.js';
import type { Failure, ScheduleEnd } from './hunted-cluster.js';

export type PlayedSchedule = ScheduleEnd & {
  readonly played: readonly PlayedCommand[];
  /** Whether the schedule was played on new processes, which cannot remember an earlier schedule. */
  readonly isFresh: boolean;
  /** Whether no other cluster was allowed to run beside it. */
  readonly isAlone: boolean;
  /** Whether exactly these steps were played, as `--replay` plays them, and the last replays have agreed. */
  readonly isReplayed: boolean;
};
export type FailedSchedule = PlayedSchedule & { readonly failure: Failure };

export const hasFailed = (result: PlayedSchedule): result is FailedSchedule => result.failure !== null;

export const countKills = ({ played }: PlayedSchedule): number =>
  played.filter(({ command }) => command.type === 'kill').length;

/** A violation has rank 0, an exit 1, and a late node 2. */
export const rankOf = ({ failure, isLate }: FailedSchedule): number =>
  Number(failure.property === 'crash') + Number(isLate);

/** A kill sends the reader to look at the disk, so a schedule with fewer kills is simpler, even if it is longer. */
export const compareSizes = (one: PlayedSchedule, other: PlayedSchedule): number =>
  countKills(one) - countKills(other) || one.played.length - other.played.length;

/** Within a rank, a schedule that a replay has repeated comes first, and then a simpler one. */
export const compareFailures = (one: FailedSchedule, other: FailedSchedule): number =>
  rankOf(one) - rankOf(other) || Number(other.isReplayed) - Number(one.isReplayed) || compareSizes(one, other);
