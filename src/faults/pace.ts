/**
 * The pace of a run. It stretches message delays and timers together, so that the user can follow a protocol that
 * otherwise takes milliseconds.
 */

export const paceNames = ['slow', 'normal', 'fast', 'full'] as const;
export type PaceName = (typeof paceNames)[number];

/**
 * A pace. Each message is delayed by `baseDelayMinMs` to `baseDelayMaxMs`. `timeScale` multiplies timers and the delays
 * of fault rules.
 */
export type Pace = {
  readonly baseDelayMinMs: number;
  readonly baseDelayMaxMs: number;
  readonly timeScale: number;
  /**
   * Factor that shortens the delay of ring election messages. A token passes a dozen nodes before anything is proposed.
   * At the normal delay, the user would wait too long.
   */
  readonly electionDelayRatio?: number;
};

export const paces: { readonly [name in PaceName]: Pace } = {
  slow: { baseDelayMinMs: 850, baseDelayMaxMs: 950, timeScale: 40, electionDelayRatio: 0.25 },
  normal: { baseDelayMinMs: 400, baseDelayMaxMs: 450, timeScale: 20, electionDelayRatio: 0.25 },
  fast: { baseDelayMinMs: 85, baseDelayMaxMs: 95, timeScale: 4, electionDelayRatio: 0.25 },
  full: { baseDelayMinMs: 0, baseDelayMaxMs: 0, timeScale: 1 },
};
