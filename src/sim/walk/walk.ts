/** What a protocol's random walk takes and returns, and the choices that all walks make alike. */
import { hashNumbers, type Random } from '../../faults/random.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { type Preset, withoutNarration } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { ManualProcess } from './manual-cluster.js';
import type { ExpectedCombinations } from './message-combinations.js';

export type Walk = {
  /** Sets up a `RandomWalk`, takes random steps, and ends with `finishWalk`. */
  run(options: WalkRunOptions, random: Random): WalkOutcome;
  readonly combinations: ExpectedCombinations;
};

export type WalkRunOptions = {
  readonly preset: Preset;
  readonly seed: number;
  readonly createMachine: (options: MachineOptions) => Machine;
  readonly onRecord: (record: TraceRecord) => void;
  /** Whether the walk ends by stopping all nodes that a quorum does not need. By default, half of the walks do. */
  readonly losesNodes?: boolean;
  /**
   * Maximum number of random steps. After these steps, a walk tests that the cluster recovers. Use a low limit to focus
   * on recovery.
   */
  readonly stepsMax?: number;
};

export type WalkOutcome = {
  readonly eventCount: number;
  readonly slotCount: number;
  readonly stepDescriptions: readonly string[];
  /** Names a node that still had work to do at the end of the walk, and the reason. Null if there is none. */
  readonly pendingWork: string | null;
  /** Number of times that each combination of message and receiver was seen. */
  readonly combinations: { readonly [name: string]: number };
};

export const stepsAfterSituationMax = 20;

/**
 * Whether the walk ends by stopping all nodes that a quorum does not need. Hashes the seed, since a draw from the
 * walk's random generator would change all later draws.
 */
export const shouldLoseNodes = ({ seed, losesNodes: isSaid }: WalkRunOptions): boolean =>
  isSaid ?? hashNumbers(seed, 0x5ba2) % 2 === 0;

/** Whether the walk begins with a rare accident. Hashes the seed, like `shouldLoseNodes`. */
export const beginsWithAccident = (seed: number, walksPerAccident: number): boolean =>
  hashNumbers(seed, 0xacc1) % walksPerAccident === 0;

/** Returns the preset with clients that send nothing until a step asks them to. */
export const withIdleClients = (preset: Preset): Preset => ({
  ...withoutNarration(preset),
  clients: preset.clients.map(({ node }) => ({ node, value: null, proposerIndex: 0, afterMs: 0 })),
  storage: 'disk',
  // A walk always records every step.
  ...(preset.trace === undefined ? {} : { trace: 'steps' }),
  rules: [],
  groups: [],
  crashes: [],
  events: [],
});

export const processesOfNodes = (
  manualProcesses: readonly ManualProcess[],
  nodes: readonly number[],
): readonly ManualProcess[] => manualProcesses.filter(({ node }) => nodes.includes(node));
