/**
 * The settings for running a course submission (a student's Paxos implementation). This file also converts the settings
 * to a preset, which is stored in the recording.
 */
import type { FaultRule } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { type GroupName, nodeInGroup } from '../../paxos/settings/groups.js';
import type { Preset } from '../../schema/preset.js';
import type { NemesisName } from '../../schema/hosted-settings.js';
import type { ProgramConventions } from './conf.js';
import { seededRandom } from '../../faults/random.js';

export type PlannedKill = {
  /** The kill happens once this fraction of all values has been learned. */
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
   * Warnings about the submission, such as a script that is not executable. Such a script still runs, since we make it
   * executable in our copy of the folder.
   */
  readonly remarks: readonly string[];
  readonly acceptors: { readonly running: number; readonly max: number };
  readonly proposers: number;
  readonly learners: number;
  /** Whether the last learner joins late, after the first client has started. */
  readonly hasLateLearner: boolean;
  /** For each client, the values that it receives on standard input. */
  readonly values: readonly (readonly string[])[];
  /** Rate at which each client is fed values. Null means all at once, as the course's test harness does it. */
  readonly valuesPerSecond: number | null;
  /** Time between the start of the proposers and that of the clients. */
  readonly clientStartDelayMs: number;
  /** Time limit, counted from the start of the clients. If it is null, the run continues until the user ends it. */
  readonly timeLimitMs: number | null;
  /** Whether the time limit starts over each time a value is learned. */
  readonly extendsTimeLimit: boolean;
  readonly plannedKills: readonly PlannedKill[];
  /** Whether the user may type more values during the run. Each typed value is submitted by a new client process. */
  readonly acceptsMoreValues: boolean;
  readonly rules: readonly FaultRule[];
  /** Probability that a multicast datagram is lost for all its receivers at once, as in the course's harness. */
  readonly sharedLossRatio: number;
  readonly nemesis: readonly NemesisName[];
  readonly nemesisIntervalMs: number;
  /**
   * Whether the programs' datagrams may leave this machine (--may-leave). Irrelevant if we can isolate the programs in
   * a network namespace.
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

/** The largest value that the course's harness uses. */
const valueMax = 32_767;

/** Chooses random values for each client in the same way as the course's harness. A value may appear twice. */
export function randomValues(clients: number, count: number, seed: number): readonly (readonly string[])[] {
  const random = seededRandom(seed);
  return Array.from({ length: clients }, () =>
    Array.from({ length: count }, () => String(random.between(0, valueMax))),
  );
}

/**
 * Returns the id of the extra client that submits the values typed by the user. Returns null if the run accepts no
 * typed values.
 */
export const manualClientId = ({ values, acceptsMoreValues }: CoursePlan): NodeId | null =>
  acceptsMoreValues ? nodeInGroup('clients', values.length + 1) : null;

/**
 * Returns the id of the learner that joins late, after the first client has started. Returns null if there is no late
 * learner.
 */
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
    title: `your Paxos programs, with ${acceptors.running} of ${acceptors.max} acceptors`,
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
