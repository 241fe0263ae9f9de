/** Notices when code reads the real clock or real chance. The functions go on working as before. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

export type OutsideReadings = {
  /** Returns the latest function that was called since the last time, such as `Math.random()`, or null. */
  take(): string | null;
  close(): void;
};

const watched: readonly (readonly [prefix: string, owner: object, names: readonly string[]])[] = [
  ['Math.', Math, ['random']],
  ['Date.', Date, ['now']],
  ['', globalThis, ['Date']],
  ['performance.', performance, ['now']],
  ['process.hrtime.', process.hrtime, ['bigint']],
  ['process.', process, ['hrtime', 'uptime']],
  ['crypto.', crypto, ['randomBytes', 'randomInt', 'randomUUID', 'randomFillSync']],
  ['crypto.', globalThis.crypto, ['getRandomValues', 'randomUUID']],
];

/** Call it before the code is loaded, which may keep such a function in a variable. */
export function watchOutsideReadings(): OutsideReadings {
  let latest: string | null = null;
  const originals = watched.flatMap(([prefix, owner, names]) =>
    names.map((name) => ({ owner, name, call: `${prefix}${name}()`, original: Reflect.get(owner, name) })),
  );
  for (const { owner, name, call, original } of originals) {
    const spy: ProxyHandler<new () => object> = {
      apply(target, self, given) {
        latest = call;
        return Reflect.apply(target, self, given);
      },
      construct(target, given, newTarget) {
        if (given.length === 0) latest = `new ${call}`;
        return Reflect.construct(target, given, newTarget);
      },
    };
    Reflect.set(owner, name, new Proxy(original, spy));
  }
  const announce = (): void => {
    Date.prototype.constructor = Date;
    syncBuiltinESMExports();
  };
  announce();
  return {
    take() {
      const call = latest;
      latest = null;
      return call;
    },
    close() {
      for (const { owner, name, original } of originals) Reflect.set(owner, name, original);
      announce();
    },
  };
}
