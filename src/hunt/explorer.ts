/**
 * Chooses the next schedule. Half of the schedules are completely random. The other half build on an earlier schedule
 * in which a node showed a new behaviour. They repeat the beginning of that schedule, and then continue at random. The
 * repeated part has a random length, and ends at the new behaviour at the latest.
 */
import { hashNumbers, seededRandom } from '../faults/random.js';
import type { HostedRunPlan } from '../hosted/plan.js';
import { createWorkload } from '../hosted/workloads.js';
import type { HostedWorkloadName } from '../paxos/hosted.js';
import { formatHuntCommand, type PlayedCommand } from './command.js';
import type { HuntFault, SchedulePlan } from './random-schedule.js';

type ExplorerOptions = Pick<HostedRunPlan, 'seed' | 'workload' | 'workloadSizes'> & {
  readonly faults: readonly HuntFault[];
};

type KnownBeginning = Pick<SchedulePlan, 'requestSeed' | 'beginning'> & { readonly schedule: number };

/**
 * Number of schedules that can run in parallel. A schedule never reuses commands of the 15 schedules just before it,
 * since they may still be running. So a seed gives the same search on every machine, whichever schedule finishes first.
 */
export const scheduleDistance = 16;

/**
 * Maximum number of requests in a schedule. A few proposals are enough to violate agreement, but logs and transactions
 * show a bug only after many requests.
 */
const requestsMaxOf = (workload: HostedWorkloadName): number => (workload === 'consensus' ? 5 : 128);

export class Explorer {
  readonly #options: ExplorerOptions;
  /** The behaviours seen so far. A behaviour is a pair of successive reactions of one node. */
  readonly #behaviours = new Set<string>();
  readonly #beginnings: KnownBeginning[] = [];

  constructor(options: ExplorerOptions) {
    this.#options = options;
  }

  get behaviourCount(): number {
    return this.#behaviours.size;
  }

  /**
   * Returns the plan for the schedule with this number. The plan may build on the schedules up to number
   * `schedule - scheduleDistance`, so `learn` must already have been called for all of them.
   */
  plan(schedule: number): SchedulePlan {
    const { seed, workload, workloadSizes, faults } = this.#options;
    const random = seededRandom(hashNumbers(seed, schedule));
    const known = this.#beginnings.filter((each) => each.schedule <= schedule - scheduleDistance);
    const isNew = known.length === 0 || random.between(0, 1) === 0;
    const base = isNew ? undefined : known[random.between(0, known.length - 1)];
    const beginning = base?.beginning.slice(0, random.between(1, base.beginning.length)) ?? [];
    const requestSeed = base?.requestSeed ?? schedule;
    return {
      ...{ random, faults, beginning, requestSeed, requestsMax: requestsMaxOf(workload) },
      workload: createWorkload(workload, seededRandom(hashNumbers(seed, requestSeed, 0)), workloadSizes),
    };
  }

  /**
   * Learns from a finished schedule. If it revealed new behaviours, saves its commands up to the last one that revealed
   * something new. Later schedules may begin with the saved commands.
   */
  learn(schedule: number, played: readonly PlayedCommand[]): void {
    const before = new Map<string, string>();
    let last = -1;
    for (const [place, { command, answer }] of played.entries()) {
      const node = 'to' in command ? command.to : 'node' in command ? command.node : '';
      const now = behaviourOf(formatHuntCommand(command), answer);
      const behaviour = `${before.get(node)}\n${now}`;
      before.set(node, now);
      if (this.#behaviours.has(behaviour)) continue;
      this.#behaviours.add(behaviour);
      last = place;
    }
    const { requestSeed } = this.plan(schedule);
    const beginning = played.slice(0, last + 1).map(({ command }) => command);
    if (last >= 0) this.#beginnings.push({ schedule, requestSeed, beginning });
  }
}

/**
 * Returns a command and the programs' reactions with all names, numbers and strings blanked out. Only the types and
 * shapes of the messages remain.
 */
const behaviourOf = (command: string, answer: readonly string[]): string =>
  [command, ...answer]
    .join('\n')
    .replaceAll(/"(?:[^"\\]|\\.)*"(?!:)/g, '""')
    .replaceAll(/\d+/g, '0')
    .replaceAll(/([^,[]+)(?:,\1)+/g, '$1');
