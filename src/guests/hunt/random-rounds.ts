/**
 * A contest in which every choice is random, for the mistakes that no script has foreseen. Most rounds leave a ballot
 * half done, since rare bugs need several ballots that each got a minority of the votes. Between the rounds come stray
 * steps, so no order of deliveries and restarts is impossible.
 *
 * The percentages were tuned on test/guests/hunt/fixtures/model-node.ts, for finds per time rather than per schedule.
 * They stay away from 0 and 100, because other programs have other bugs.
 */
import type { Group, Groups, RoundSteps } from './round-steps.js';

const percents = {
  /** The rounds restart nodes. Otherwise only stray steps do, and retries that nothing else brings about. */
  hasRestarts: 50,
  /** A second rival is asked before the first round, and so has not yet seen the first ballot. */
  earlyRival: 40,
  /** A stuck rival gets the replies that were held back, before it has to try again. */
  heldReplies: 85,
  /** It tries again because it is restarted, and not on its timer. */
  retryByRestart: 80,
  /** A wave reaches the groups in any order. Otherwise it begins with the rival's own. */
  anyOrder: 15,
  /** It reaches the previous rival before the third one. */
  previousFirst: 15,
  /** One more request arrives that a wave has left out. */
  lateRequest: 25,
  /** One more message arrives that a node has sent to a third one. */
  aside: 45,
  /** One more stray step comes before a round. */
  strayStep: 15,
  /** A stray step is a restart, or else a client's request. All others are deliveries. */
  strayRestart: 10,
  strayAsk: 10,
  /** The next turn goes to the third rival, and not back to the previous one. */
  thirdRival: 75,
  /** One more round is played, though a rival has decided. */
  roundAfterDecision: 10,
  /** After the contest, the announcements of the decision arrive. */
  announcements: 20,
};

/** The percentages that depend on which phase of its ballot a rival is presumably in. */
type Phase = {
  /** The replies to earlier waves arrive before this one. */
  readonly lateReplies: number;
  /** The wave reaches all nodes, or else a majority. Otherwise it reaches one group. */
  readonly everybody: number;
  readonly majority: number;
  /** Its replies arrive in this round. */
  readonly replies: number;
  /** They go on arriving after the rival has reacted. */
  readonly surplusReplies: number;
  /** After the wave, the rival is restarted. Its next requests may still arrive, late. */
  readonly restartRival: number;
  /** Drawn for each other rival. Its next ballot then needs no timer, and has a new value. */
  readonly restartOther: number;
  /** The next round is another rival's. */
  readonly handOver: number;
};

const firstPhase: Phase = {
  lateReplies: 45,
  everybody: 90,
  majority: 90,
  replies: 85,
  surplusReplies: 20,
  restartRival: 80,
  restartOther: 10,
  handOver: 10,
};

const secondPhase: Phase = {
  lateReplies: 85,
  everybody: 10,
  majority: 25,
  replies: 90,
  surplusReplies: 35,
  restartRival: 30,
  restartOther: 80,
  handOver: 90,
};

const roundsMax = 16;

export class RandomRounds {
  readonly #steps: RoundSteps;
  readonly #hasRestarts: boolean;
  /** In the order of their latest turns. */
  #groups: readonly [current: Group, previous: Group, third: Group];
  /** The rivals whose latest wave was a first phase. */
  readonly #prepared = new Set<string>();

  constructor(steps: RoundSteps, groups: Groups) {
    this.#steps = steps;
    this.#groups = groups;
    this.#hasRestarts = steps.chance(percents.hasRestarts);
  }

  async play(): Promise<void> {
    const steps = this.#steps;
    const [, [secondRival]] = this.#groups;
    if (steps.chance(percents.earlyRival)) await steps.ask(secondRival);
    for (let round = 0; round < roundsMax; round++) {
      while (steps.chance(percents.strayStep)) await this.#playStrayStep();
      await this.#playRound();
      const isDecided = this.#groups.some(([rival]) => steps.hasDecided(rival));
      if (isDecided && !steps.chance(percents.roundAfterDecision)) break;
    }
    if (steps.chance(percents.announcements)) await steps.deliverAll(steps.inFlight('announcement'));
  }

  async #playStrayStep(): Promise<void> {
    const steps = this.#steps;
    const [node = ''] = steps.shuffled(this.#groups.flat());
    if (steps.chance(percents.strayRestart)) await steps.restart(node);
    else if (steps.chance(percents.strayAsk)) await steps.ask(node);
    else await steps.deliverAny(steps.inFlight());
  }

  async #playRound(): Promise<void> {
    const steps = this.#steps;
    const [[rival]] = this.#groups;
    const phase = await this.#beginPhase(rival);
    if (steps.isAsked(rival)) await this.#playPhase(rival, phase);
    if (this.#hasRestarts) await this.#restartSome(phase);
    while (steps.chance(percents.lateRequest)) await steps.deliverAny(steps.inFlight('left-out'));
    while (steps.chance(percents.aside)) await steps.deliverAny(steps.inFlight('aside'));
    if (steps.hasDecided(rival) || steps.chance(phase.handOver)) this.#handOver();
  }

  /** Gets the rival to send. Its requests count as a second phase if they follow a first one without a retry. */
  async #beginPhase(rival: string): Promise<Phase> {
    const steps = this.#steps;
    if (steps.isStuck(rival) && steps.chance(percents.heldReplies)) await steps.deliverReplies(rival);
    if (steps.isStuck(rival) && this.#hasRestarts && steps.chance(percents.retryByRestart)) await steps.restart(rival);
    const isSecond = this.#prepared.has(rival) && steps.isAsked(rival) && !steps.isStuck(rival);
    if (isSecond) this.#prepared.delete(rival);
    else this.#prepared.add(rival);
    await steps.makeSend(rival);
    return isSecond ? secondPhase : firstPhase;
  }

  async #playPhase(rival: string, phase: Phase): Promise<void> {
    const steps = this.#steps;
    if (steps.chance(phase.lateReplies)) await steps.deliverReplies(rival);
    const late = new Set(steps.repliesTo(rival));
    await steps.playWave(rival, this.#chooseReceivers(phase));
    if (!steps.chance(phase.replies)) return;
    const replies = steps.repliesTo(rival).filter((each) => !late.has(each));
    if (steps.chance(phase.surplusReplies)) await steps.deliverAll(replies);
    else await steps.deliverUntilReaction(replies);
  }

  #chooseReceivers(phase: Phase): readonly string[] {
    const steps = this.#steps;
    const [current, previous, third] = this.#groups;
    const usualOrder = steps.chance(percents.previousFirst) ? [current, previous, third] : [current, third, previous];
    const groups = steps.chance(percents.anyOrder) ? steps.shuffled(usualOrder) : usualOrder;
    if (steps.chance(phase.everybody)) return groups.flat();
    return steps.chance(phase.majority) ? steps.majorityOf(groups) : groups.slice(0, 1).flat();
  }

  async #restartSome(phase: Phase): Promise<void> {
    const steps = this.#steps;
    const [[rival], ...others] = this.#groups;
    if (steps.chance(phase.restartRival)) await steps.restart(rival);
    for (const [other] of others) if (steps.chance(phase.restartOther)) await steps.restart(other);
  }

  #handOver(): void {
    const [current, previous, third] = this.#groups;
    const isThirdNext = this.#steps.hasDecided(previous[0]) || this.#steps.chance(percents.thirdRival);
    this.#groups = isThirdNext ? [third, current, previous] : [previous, current, third];
  }
}
