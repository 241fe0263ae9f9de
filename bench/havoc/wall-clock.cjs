/**
 * Makes the wall clock jump in programs that load this file with `--require`. Every 10 ms the clock gets a new offset
 * of up to PAXOS_TUI_CLOCK_STEPS milliseconds, forwards or back, which is the same in all processes. The monotonic
 * clock is not changed.
 */
const stepMaxMs = Number(process.env.PAXOS_TUI_CLOCK_STEPS ?? 0);
const settingMs = 10;

const TrueDate = Date;
const wrongNow = (trueMs) => trueMs + ((Math.floor(trueMs / settingMs) * 7_919) % (2 * stepMaxMs + 1)) - stepMaxMs;

Object.defineProperty(performance, 'timeOrigin', { value: wrongNow(performance.timeOrigin) });
globalThis.Date = new Proxy(TrueDate, {
  construct: (target, given, caller) =>
    Reflect.construct(target, given.length === 0 ? [wrongNow(TrueDate.now())] : given, caller),
  get: (target, name) => (name === 'now' ? () => wrongNow(TrueDate.now()) : Reflect.get(target, name)),
});
