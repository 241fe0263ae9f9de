/**
 * Chooses the next schedule (sequence of commands) to test, as a coverage-guided fuzzer does. Half of the schedules are
 * completely random. The others replay a prefix of an earlier schedule, and then continue at random. The prefix is cut
 * at a random point, at or before the last command that found new coverage.
 */
import { hashNumbers, seededRandom } from '../../faults/random.js';
import type { HostedRunPlan } from '../session/plan.js';
import { createWorkload } from '../clients/workloads.js';
import type { HostedWorkloadName, HuntFault } from '../../schema/hosted-settings.js';
import { formatHuntCommand, type PlayedCommand } from './command.js';
import type { SchedulePlan } from './random-schedule.js';

type ExplorerOptions = Pick<HostedRunPlan, 'seed' | 'workload' | 'workloadSizes'> & {
  readonly faults: readonly HuntFault[];
};

type KnownBeginning = Pick<SchedulePlan, 'requestSeed' | 'beginning'> & { readonly schedule: number };

/**
 * A new schedule may reuse a prefix of an earlier one, but not of a very recent one. With a distance of 16, schedule 20
 * may build only on schedules up to number 4.
 *
 * Schedules 5 to 19 may still be running in parallel, and finish in any order. If schedule 20 depended on them, the
 * same seed would not always give the same search.
 */
export const scheduleDistance = 16;

/**
 * Maximum number of client requests in a schedule. A few requests are enough to expose a bug in consensus on one value.
 * Bugs in logs and transactions take many more requests.
 */
const requestsMaxOf = (workload: HostedWorkloadName): number => (workload === 'consensus' ? 5 : 128);

export class Explorer {
  readonly #options: ExplorerOptions;
  /**
   * All behaviours seen so far. The search uses this set to tell whether a schedule found something new. A behaviour is
   * two consecutive events at one node, with the node's reaction to each. For example, the node gets a prepare and then
   * an accept. Numbers and string values are blanked out (see `behaviourOf`).
   */
  readonly #behaviours = new Set<string>();
  readonly #beginnings: KnownBeginning[] = [];

  constructor(options: ExplorerOptions) {
    this.#options = options;
  }

  get behaviourCount(): number {
    return this.#behaviours.size;
  }

  /**
   * Plans one schedule, given its number. The plan may build on schedules that are at least `scheduleDistance` older,
   * so pass all their results to `learn` first.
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
   * Adds a finished schedule to the coverage (`#behaviours`). If the schedule showed new behaviours, we save its
   * commands up to the last new behaviour. Later schedules can begin with these commands.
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
 * Reduces a command and the programs' reactions to their shape, by blanking out numbers and string values. For example,
 * "prepare ballot 3" and "prepare ballot 7" then count as the same behaviour.
 */
const behaviourOf = (command: string, answer: readonly string[]): string =>
  [command, ...answer]
    .join('\n')
    .replaceAll(/"(?:[^"\\]|\\.)*"(?!:)/g, '""')
    .replaceAll(/\d+/g, '0')
    .replaceAll(/([^,[]+)(?:,\1)+/g, '$1');
