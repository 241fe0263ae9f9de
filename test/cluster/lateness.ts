/**
 * Measures how late the timers of this machine are. Tests with time limits add this delay, since other programs may use
 * the processors. On an idle machine it is almost zero.
 */
const everyMs = 20;

/** Starts measuring. The returned function stops it and returns the total delay of all ticks in milliseconds. */
export function watchLateness(): () => number {
  let lateMs = 0;
  let lastMs = performance.now();
  const look = (): void => {
    const nowMs = performance.now();
    lateMs += Math.max(0, nowMs - lastMs - everyMs);
    lastMs = nowMs;
  };
  const ticks = setInterval(look, everyMs);
  return () => {
    clearInterval(ticks);
    look();
    return lateMs;
  };
}
