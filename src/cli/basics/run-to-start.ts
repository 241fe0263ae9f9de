/** A run that is loaded and checked, and can be started on real processes or in the simulator. */
import type { LiveUserProtocol } from '../../cluster/live-session.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { CreateUserCode } from '../../sim/monitored-world.js';
import type { Opening } from '../../sim/world/opening.js';

export type RunToStart = {
  readonly preset: Preset;
  /** Absent if the nodes run one of our own protocols. */
  readonly userProtocol?: LiveUserProtocol & { readonly createUserCode: CreateUserCode };
  /** Set with `--steps`. */
  readonly takenSteps?: ShownSteps;
  /** Set if a thread runs the user's code. After this call, the run cannot go on. */
  readonly endThread?: () => void;
};

/** `recordCount` is the number of records up to its end. */
export type ShownMoment = { readonly number: number | null; readonly recordCount: number; readonly text: string };

/** The run in which a user's protocol has taken the steps of a recording, as `sim --steps` prints it. */
export type ShownSteps = {
  readonly recording: string;
  readonly records: readonly TraceRecord[];
  /** The number of records before the first step. */
  readonly startCount: number;
  /** The steps that were taken, and then the changes of state on the sound network, which have no number. */
  readonly moments: readonly ShownMoment[];
  /** The number of steps in the recording. */
  readonly total: number;
  /** A sentence about the first step that differs from the recording; null if none does. */
  readonly firstChange: string | null;
  readonly ending: { readonly word: string; readonly text: string };
  userCodeAfter(opening: Opening): CreateUserCode;
};

export type LoadedRun = ({ readonly ok: true } & RunToStart) | { readonly ok: false; readonly reason: string };
