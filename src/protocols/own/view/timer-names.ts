/** Follows the steps of a user's protocol, to tell the name of each timer that fires. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord } from '../../../schema/trace.js';

export class TimerNames {
  readonly #namesByNode = new Map<NodeId, Map<number, string>>();

  /** Returns the name of the timer that caused the step. Null for any other step, and for a cancelled timer. */
  fold({ node, input, effects }: Pick<StepRecord, 'node' | 'input' | 'effects'>): string | null {
    if (input.type === 'boot') this.#namesByNode.set(node, new Map());
    const names = this.#namesByNode.get(node);
    if (names === undefined) return null;
    const lane = input.type === 'timer' && input.timer.type === 'lane-due' ? input.timer.lane : -1;
    const fired = names.get(lane) ?? null;
    names.delete(lane);
    for (const effect of effects) {
      if (effect.type === 'timer-named') names.set(effect.lane, effect.name);
      if (effect.type === 'timer-cancelled')
        for (const [each, name] of names) if (name === effect.name) names.delete(each);
    }
    return fired;
  }
}
