/** A run that is loaded and checked, and can be started on real processes or in the simulator. */
import type { LiveUserProtocol } from '../../cluster/live-session.js';
import type { Preset } from '../../schema/preset.js';
import type { CreateUserCode } from '../../sim/monitored-world.js';

export type RunToStart = {
  readonly preset: Preset;
  /** Absent if the nodes run one of our own protocols. */
  readonly userProtocol?: LiveUserProtocol & { readonly createUserCode: CreateUserCode };
};

export type LoadedRun = ({ readonly ok: true } & RunToStart) | { readonly ok: false; readonly reason: string };
