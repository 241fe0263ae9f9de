/** Shrinks failing schedules: it removes kills, whole requests and single commands, while the same property fails. */
import { shorterLists } from '../../sim/shrink/shorter-lists.js';
import { type HuntCommand, type HuntStep, isWait, type PlayedCommand, waitStep } from './command.js';
import type { Findings } from './findings.js';
import { compareSizes, type FailedSchedule, hasFailed, type PlayedSchedule } from './played-schedule.js';
import type { Player } from './player.js';

export type Shrinking = {
  /** Ends the removing. The result is still confirmed. */
  readonly isOver: () => boolean;
  readonly onReplay: (shortest: FailedSchedule) => void;
};

const shrunkSchedulesMax = 2;
/** How often the shrinking begins anew, if its result passes a replay. Each replay improves the guess. */
const attemptsMax = 3;
/** With timers, a schedule may fail by luck. So the shortest one is replayed this often, as far as the time allows. */
const lastReplayCount = 5;
const lastReplaysMsMax = 10_000;
/** The numbers of `wait` steps that are put before each request, until the schedule fails in all of these replays. */
const addedWaitCounts = [0, 1, 2, 4, 8, 16, 32];

export class Shrinker {
  readonly #player: Player;
  readonly #findings: Findings;
  readonly #shrinking: Shrinking;

  constructor(player: Player, findings: Findings, shrinking: Shrinking) {
    this.#player = player;
    this.#findings = findings;
    this.#shrinking = shrinking;
  }

  /** Shrinks the first few schedules, which come best first, and passes the best result to the findings. */
  async shrink(failed: readonly FailedSchedule[]): Promise<void> {
    const player = this.#player;
    for (let attempt = 0; attempt < attemptsMax && !player.isClosed; attempt++) {
      const chosen = failed.slice(0, Math.min(shrunkSchedulesMax, player.capacity));
      const shrunk = await Promise.all(chosen.map((each) => this.#shrinkOne(each)));
      const isComplete = !this.#shrinking.isOver();
      for (const each of shrunk.sort(compareSizes)) {
        const steady = await this.#confirmLast(each);
        if (steady !== null) return this.#findings.keepShrunk(steady, isComplete);
        if (!each.isGuess) this.#findings.markUnsteady();
      }
      if (this.#shrinking.isOver() || shrunk.every((each) => failed.includes(each))) break;
      // Either the guess was too early, or a process remembered an earlier schedule.
      player.isReusable &&= attempt === 0;
    }
  }

  async #shrinkOne(first: FailedSchedule): Promise<FailedSchedule> {
    const player = this.#player;
    const { isOver, onReplay } = this.#shrinking;
    let best = first;
    const isSimpler = (result: PlayedSchedule): result is FailedSchedule =>
      result.failure?.property === first.failure.property &&
      result.isLate === first.isLate &&
      compareSizes(result, best) < 0;
    const replaceBy = async (steps: readonly HuntStep[], timing = player.timing): Promise<boolean> => {
      if (player.isClosed || isOver()) return false;
      const tried = await player.playSteps(steps, { isFresh: false, timing, stepsMax: best.played.length - 1, isOver });
      // A guess takes so long to confirm that only the last one is.
      const result = isSimpler(tried) && !tried.isGuess ? await player.confirm(tried) : tried;
      if (player.isClosed) return false;
      const isFailing = isSimpler(result);
      if (isFailing) best = result;
      onReplay(best);
      return isFailing;
    };
    const remove = (isRemoved: (step: PlayedCommand) => boolean): Promise<boolean> =>
      replaceBy(best.played.filter((step) => !isRemoved(step)));
    // A restart takes time, and the bug may need it only because a timer runs out meanwhile.
    const removeKills = async (kills: readonly HuntCommand[]): Promise<void> => {
      const rest = best.played.filter(({ command }) => !kills.includes(command));
      if ((await replaceBy(rest)) || player.timing.hasRetryTimer !== true) return;
      await replaceBy(rest, { ...player.timing, isPatient: true });
    };
    // `read-all` delivers every message anyway. Without these steps, later replays need not wait for timers.
    const isDelivery = (step: PlayedCommand): boolean => isWait(step) || step.command.type === 'deliver';
    if (first.played.at(-1)?.command.type === 'read-all' && first.played.some(isDelivery)) await remove(isDelivery);
    // Tries to remove the kills early. Restarting a killed program is slow, so fewer kills speed up all later replays.
    if (killsOf(best).length > 1) await removeKills(killsOf(best));
    // A request goes together with all messages that it caused. Removing only some of them rarely keeps the bug.
    const requests = shorterLists(requestsOf(best));
    for (let next = requests.next(); next.done !== true;) {
      const kept = new Set(next.value);
      const isRemoved = await remove(({ request }) => request !== undefined && !kept.has(request));
      next = requests.next(isRemoved ? requestsOf(best) : null);
    }
    for (const kill of killsOf(best)) if (killsOf(best).includes(kill)) await removeKills([kill]);
    const steps = shorterLists(best.played);
    for (let next = steps.next(); next.done !== true;)
      next = steps.next((await replaceBy(next.value)) ? best.played : null);
    return best;
  }

  /**
   * Confirms the result of shrinking while nothing else runs, as when the user replays it. On a busy machine, timers
   * run out between the steps. A schedule that has relied on that gets `wait` steps instead.
   */
  async #confirmLast(shrunk: FailedSchedule): Promise<FailedSchedule | null> {
    const player = this.#player;
    const { longestPauseMs, hasRetryTimer } = player.timing;
    const mayBeLuck = (longestPauseMs > 0 || hasRetryTimer === true) && !shrunk.isGuess;
    const untilMs = performance.now() + lastReplaysMsMax;
    const isOver = (): boolean => !mayBeLuck || performance.now() > untilMs;
    for (const count of addedWaitCounts) {
      let result: PlayedSchedule =
        count === 0 ? shrunk : await player.playSteps(withWaits(shrunk.played, count), { isFresh: true, isOver });
      for (let replays = 0; replays < lastReplayCount && hasFailed(result); replays++) {
        result = await player.confirm(result);
        if (isOver()) break;
      }
      if (hasFailed(result) && !player.isClosed) return result;
      if (isOver()) break;
    }
    return null;
  }
}

const killsOf = ({ played }: PlayedSchedule): readonly HuntCommand[] =>
  played.map(({ command }) => command).filter(({ type }) => type === 'kill');

const requestsOf = ({ played }: PlayedSchedule): readonly (number | undefined)[] =>
  played.flatMap(({ command, request }) => (command.type === 'ask' ? [request] : []));

const withWaits = (steps: readonly HuntStep[], count: number): readonly HuntStep[] =>
  steps.flatMap((step) =>
    step.command.type === 'ask' ? [...Array.from({ length: count }, () => waitStep), step] : [step],
  );
