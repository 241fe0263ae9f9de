/** What the shrinker needs from a protocol. The protocol must have scenarios, too. */
import type { Violation } from '../../checker/verdict/verdict.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { ManualWorld } from '../world/manual-world.js';
import type { ShrinkScript } from './script.js';

export type Shrinker = {
  /** Yields scripts that may reproduce the violation, the shortest first. */
  scriptsOf(run: FailedRun): Iterable<{ readonly script: ShrinkScript; readonly keptPart: KeptTracePart }>;
  /** Returns a script of all steps of a run. Absent if such a script cannot repeat a run of real processes. */
  wholeScriptOf?(trace: readonly TraceRecord[], preset: Preset): ShrinkScript;
  /** Yields scripts for slightly smaller clusters, the most promising first. The caller tests if they still fail. */
  smallerClusters(script: ShrinkScript): Iterable<ShrinkScript>;
  /** The search budget, counted in replayed commands. A time limit would give different results on different machines. */
  readonly commandBudget: number;
  /** The nodes execute the values, so these cannot be replaced by short ones. */
  readonly executesValues?: true;
  /** Takes the nodes through their startup, as the command `cluster` does. */
  skipStartup?(world: ManualWorld): void;
  /** Does the same for a node that has restarted. */
  skipStartupOf?(world: ManualWorld, node: NodeId): void;
};

/** `preset` is the one that the run was asked for. Its schedule may have drawn other settings. */
export type FailedRun = {
  readonly trace: readonly TraceRecord[];
  readonly preset: Preset;
  readonly violation: Violation;
};

/**
 * The part of the trace that is needed to reproduce the violation:
 * - 'decree': one decree
 * - 'decrees': all decrees
 * - 'election': all decrees, plus the leader election
 */
export type KeptTracePart = 'decree' | 'decrees' | 'election';
