/** The settings for running a course submission, and the preset that describes them in the recording. */
import type { FaultRule } from '../faults/settings.js';
import type { NodeId } from '../paxos/ballot.js';
import { type GroupName, nodeInGroup } from '../paxos/groups.js';
import type { Preset } from '../schema/preset.js';
import type { NemesisName } from '../hosted/nemesis.js';
import type { ProgramConventions } from './conf.js';

export type PlannedKill = {
  /** Share of all values that must be learned before the kill. */
  readonly learnedValueRatio: number;
  readonly action: 'kill an acceptor' | 'kill the leading proposer';
};

export type CoursePlan = {
  /** Name of the folder, for messages to the user. */
  readonly name: string;
  /** Absolute path of the folder. The programs run in a copy of it. */
  readonly folder: string;
  readonly conventions: ProgramConventions;
  /**
   * Warnings about the submission, such as a script that is not executable. The programs run in a copy of the
   * submission's folder, where we fix these problems.
   */
  readonly remarks: readonly string[];
  readonly acceptors: { readonly running: number; readonly max: number };
  readonly proposers: number;
  readonly learners: number;
  /** Whether the last learner starts after the first client. */
  readonly hasLateLearner: boolean;
  /** For each client, the values that it receives on standard input. */
  readonly values: readonly (readonly string[])[];
  /** Rate at which each client is fed values. Null means all at once, as the course's test harness does it. */
  readonly valuesPerSecond: number | null;
  /** Time between the start of the proposers and that of the clients. */
  readonly clientStartDelayMs: number;
  /** Time limit, counted from the start of the clients. If it is null, the run continues until the user ends it. */
  readonly timeLimitMs: number | null;
  /** Whether each learned value extends the time limit. */
  readonly extendsTimeLimit: boolean;
  readonly plannedKills: readonly PlannedKill[];
  /** Whether the user may type more values during the run. An extra client is started for each. */
  readonly acceptsMoreValues: boolean;
  readonly rules: readonly FaultRule[];
  /** Probability that a multicast datagram is lost for all its receivers at once, as in the course's harness. */
  readonly sharedLossRatio: number;
  readonly nemesis: readonly NemesisName[];
  readonly nemesisIntervalMs: number;
  /**
   * Whether the programs may run even if their datagrams would leave this machine (--may-leave). This matters only if
   * no separate network namespace can be created.
   */
  readonly allowsExternalTraffic: boolean;
  /** The seed, an unsigned 32-bit number. */
  readonly seed: number;
};

/** The cluster that the course's harness starts, without faults. */
export const harnessClusterPlan = {
  acceptors: { running: 3, max: 3 },
  proposers: 2,
  learners: 2,
  hasLateLearner: false,
  valuesPerSecond: null,
  extendsTimeLimit: false,
  plannedKills: [],
  acceptsMoreValues: false,
  rules: [],
  sharedLossRatio: 0,
  nemesis: [],
  nemesisIntervalMs: 0,
  allowsExternalTraffic: false,
} satisfies Partial<CoursePlan>;

/** Returns the extra client for values that the user types, or null if the run accepts none. */
export const manualClientId = ({ values, acceptsMoreValues }: CoursePlan): NodeId | null =>
  acceptsMoreValues ? nodeInGroup('clients', values.length + 1) : null;

/** Returns the learner that is started only after the first client has been started, or null. */
export const lateLearnerId = ({ learners, hasLateLearner }: CoursePlan): NodeId | null =>
  hasLateLearner ? nodeInGroup('learners', learners) : null;

export function presetOfCoursePlan(plan: CoursePlan): Preset {
  const { name, acceptors, values, timeLimitMs, seed, rules } = plan;
  const ids = (group: GroupName, count: number): readonly NodeId[] =>
    Array.from({ length: count }, (_, index) => nodeInGroup(group, index + 1));
  const clients = ids('clients', values.length);
  const late = [manualClientId(plan), lateLearnerId(plan)].flatMap((node) => node ?? []);
  const isDecidable = acceptors.running > acceptors.max / 2;
  return {
    name,
    title: `your Paxos programs, ${acceptors.running} of ${acceptors.max} acceptors started`,
    teaches: '',
    configuration: {
      clients: ids('clients', values.length + (plan.acceptsMoreValues ? 1 : 0)),
      proposers: ids('proposers', plan.proposers),
      acceptors: ids('acceptors', acceptors.running),
      learners: ids('learners', plan.learners),
      course: { acceptorsMax: acceptors.max },
    },
    clients: clients.map((node, index) => ({
      node,
      value: null,
      proposerIndex: 0,
      afterMs: 0,
      values: { given: values[index] ?? [], count: 0, seed: 0 },
    })),
    ports: [],
    storage: 'memory',
    pace: 'full',
    seed,
    rules,
    groups: [],
    crashes: [],
    events: late.map((node) => ({ atMs: 0, action: { type: 'start', node } })),
    expect: { outcome: isDecidable ? 'learned' : 'undecided', withinMs: timeLimitMs ?? 0 },
  };
}
