/**
 * Ends the timers that a test file leaves behind. The next file shares the process, and if it fakes the clock, what
 * such a timer starts would count among its own timers.
 */
import { afterAll } from 'vitest';

const real = { setTimeout, setInterval };
const started = new Set<NodeJS.Timeout>();

for (const name of ['setTimeout', 'setInterval'] as const) {
  const noting = new Proxy(real[name], {
    apply(start, self, parameters) {
      const timer: NodeJS.Timeout = Reflect.apply(start, self, parameters);
      started.add(timer);
      return timer;
    },
  });
  Object.assign(globalThis, { [name]: noting });
}

afterAll(() => {
  // A timer that does not keep the process alive belongs to a module, which the next file may use.
  for (const timer of started) if (timer.hasRef()) clearTimeout(timer);
  Object.assign(globalThis, real);
});
