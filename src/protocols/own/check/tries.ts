/**
 * Tells whether the nodes of a user's protocol keep giving up tries that their links are too slow for. Correct code
 * with fixed timeouts does that for ever, as Raft does with elections. A timer that only resends gives nothing up.
 */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';

/** Two round trips, as in Paxos. After a shorter timeout, a try is given up before it can succeed. */
const delaysPerTry = 4;
/** Half of so many tries fit into a limit, which a delay stretches by 40 times its length. */
const triesKept = 20;
const timersKept = 256;

export class Tries {
  /** The durations of each node's latest timers, by their numbers. */
  private timersMs = new Map<NodeId, number[]>();
  /** What each node has sent when a timer last made it send. */
  private resent = new Map<NodeId, string>();
  /** The timeouts that have ended the latest tries. */
  private timeoutsMs: number[] = [];

  fork(): Tries {
    return forkInto(new Tries(), this);
  }

  fold({ node, input, effects }: StepRecord): void {
    const timersMs = getOrAdd(this.timersMs, node, () => []);
    const lane = input.type === 'timer' && input.timer.type === 'lane-due' ? input.timer.lane : null;
    const timeoutMs = lane === null ? undefined : timersMs[lane % timersKept];
    let isNew = false;
    let sent = '';
    for (const effect of effects) {
      if (effect.type === 'set-timer' && effect.timer.type === 'lane-due')
        timersMs[effect.timer.lane % timersKept] = effect.maxMs;
      else if (effect.type === 'state' || effect.type === 'persist') isNew = true;
      else if (lane !== null && effect.type === 'send' && effect.message.type === 'json') sent ||= effect.message.body;
    }
    if (timeoutMs === undefined) return;
    // A node may keep its state where we cannot see it. Its messages still show a new try.
    isNew ||= sent !== '' && sent !== this.resent.get(node);
    if (sent !== '') this.resent.set(node, sent);
    if (isNew && this.timeoutsMs.push(timeoutMs) > triesKept) this.timeoutsMs.shift();
  }

  /** Call it at a step forward. */
  reset(): void {
    this.timeoutsMs.length = 0;
  }

  areTooShortFor(delayMs: number): boolean {
    return this.timeoutsMs.filter((ms) => ms < delaysPerTry * delayMs).length >= triesKept / 2;
  }
}
