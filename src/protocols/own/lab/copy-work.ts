/** The runs that a fresh copy of a user's file does. It is in another thread, so they take and give plain data. */
import type { ProtocolRunMode } from '../../../sim/seeds/run-seed.js';
import { outlineOfRun, type RunOutline } from './explore/random-search.js';
import { type FindRecipe, repeatFind } from './explore/replay-find.js';
import { type Life, repeatLives, sampleLives } from './lives.js';
import { noFaults } from './protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runProtocol } from './run-protocol.js';
import { scheduleOf } from './schedule.js';
import { type ProtocolFailure, type ProtocolSeed, runInMode, runTrial } from './search.js';
import { takeSteps } from './take-steps.js';

/**
 * `run` lacks its `states`, which are the user's objects. `hasReadOutside` tells whether the copy has read the real
 * clock or real randomness in a run.
 */
export type CopyRun = { readonly ok: true; readonly run: ProtocolRun; readonly hasReadOutside: boolean };

export type CopyWork = ReturnType<typeof copyWorkOf>;
type RunName = Exclude<keyof CopyWork, 'outlineOfRun'>;

export type NoCopy = { readonly ok: false; readonly reason: string };

/** Does the work as the first of a new copy. */
export type InCopy = <Name extends RunName>(
  name: Name,
  ...given: Parameters<CopyWork[Name]>
) => ReturnType<CopyWork[Name]> | NoCopy;

/** Whether the copy has read the real clock or real randomness. */
type Readings = { readonly whileLoading: boolean; inRuns(): boolean };

export function copyWorkOf(setup: Omit<ProtocolSetup, 'seed'>, readings: Readings) {
  const sent = (run: ProtocolRun): CopyRun => ({
    ok: true,
    run: { ...run, states: [] },
    hasReadOutside: readings.inRuns(),
  });
  return {
    repeatTrial: (found: ProtocolFailure, how: ProtocolSeed): CopyRun =>
      sent(runTrial({ ...setup, seed: found.seed }, found, how).run),
    replayShrunk(
      seed: number,
      { records, faults }: Pick<ProtocolRun, 'records' | 'faults'>,
      isByHand: boolean,
    ): CopyRun {
      const [start] = records;
      const seeded = { ...setup, seed };
      return sent(
        isByHand && start?.kind === 'run'
          ? takeSteps(seeded, scheduleOf(start, records)).run
          : runProtocol(seeded, faults),
      );
    },
    repeatFind: (seed: number, recipe: FindRecipe): CopyRun => sent(repeatFind({ ...setup, seed }, recipe)),
    runInMode: (seed: number, mode: ProtocolRunMode): CopyRun => sent(runInMode({ ...setup, seed }, mode, noFaults)),
    sampleLives: () => ({ ok: true, lives: sampleLives(setup) }) as const,
    repeatLives(lives: readonly Life[]) {
      const difference = repeatLives(setup, lives);
      return { ok: true, difference, hasReadOutside: readings.whileLoading || readings.inRuns() } as const;
    },
    outlineOfRun: (seed: number, mode: ProtocolRunMode): RunOutline => outlineOfRun({ ...setup, seed }, mode),
  };
}
