/**
 * The pace is the slow-motion setting of a run. It stretches message delays and timers together, so that the user can
 * follow a protocol that normally takes milliseconds.
 */

export const paceNames = ['slow', 'normal', 'fast', 'full'] as const;
export type PaceName = (typeof paceNames)[number];

/**
 * A slow-motion setting. Each message gets a random delay between `baseDelayMinMs` and `baseDelayMaxMs`. Timers and the
 * delays from fault rules are multiplied by `timeScale`.
 */
export type Pace = {
  readonly baseDelayMinMs: number;
  readonly baseDelayMaxMs: number;
  readonly timeScale: number;
  /**
   * Messages of the ring election get only this fraction of the base delay. The election token makes a dozen hops
   * before anything is proposed, which would be a long wait at the full base delay.
   */
  readonly electionDelayRatio?: number;
};

export const paces: { readonly [name in PaceName]: Pace } = {
  slow: { baseDelayMinMs: 850, baseDelayMaxMs: 950, timeScale: 40, electionDelayRatio: 0.25 },
  normal: { baseDelayMinMs: 400, baseDelayMaxMs: 450, timeScale: 20, electionDelayRatio: 0.25 },
  fast: { baseDelayMinMs: 85, baseDelayMaxMs: 95, timeScale: 4, electionDelayRatio: 0.25 },
  full: { baseDelayMinMs: 0, baseDelayMaxMs: 0, timeScale: 1 },
};
