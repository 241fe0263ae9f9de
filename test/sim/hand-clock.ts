/** A fake wall clock that only the test advances. */
export function createHandClock() {
  let nowMs = 0;
  let alarms: { readonly atMs: number; readonly call: () => void }[] = [];
  return {
    nowMs: () => nowMs,
    after(ms: number, call: () => void) {
      const alarm = { atMs: nowMs + ms, call };
      alarms.push(alarm);
      return () => {
        alarms = alarms.filter((each) => each !== alarm);
      };
    },
    /** Advances the time, and calls the due callbacks in order. */
    pass(ms: number) {
      const untilMs = nowMs + ms;
      for (;;) {
        const next = alarms.filter(({ atMs }) => atMs <= untilMs).sort((a, b) => a.atMs - b.atMs)[0];
        if (next === undefined) break;
        alarms = alarms.filter((each) => each !== next);
        nowMs = Math.max(nowMs, next.atMs);
        next.call();
      }
      nowMs = untilMs;
    },
    get waits() {
      return alarms.length;
    },
    /** Advances the time without calling any callback, as if the process had been suspended. */
    skip(ms: number) {
      nowMs += ms;
    },
  };
}
