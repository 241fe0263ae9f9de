/**
 * Notices when code reads the real clock or real randomness. The functions go on working as before. Those that are only
 * asynchronous, such as `crypto.subtle`, are left to escaped-work.ts.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import perfHooks from 'node:perf_hooks';
import { types } from 'node:util';
import { replaceProperty, replaceValues } from './replace-property.js';

export type OutsideReadings = {
  /** Returns the latest function that was called since the last time, such as `Math.random()`, or null. */
  take(): string | null;
  close(): void;
};

/** Tells from the arguments of a call whether it was a reading. */
type Reads = (given: readonly unknown[]) => boolean;

/** `names` are functions or getters. A build of Node.js or a test runner may lack one, or its whole owner. */
type Source = readonly [prefix: string, owner: object | undefined, names: string, reads?: Reads];

function sources(): readonly Source[] {
  const { Temporal } = globalThis as { readonly Temporal?: { readonly Now: object } };
  // These are getters that replace themselves when they are first read.
  for (const alias of ['prng', 'pseudoRandomBytes', 'rng']) Reflect.get(crypto, alias);
  return [
    ['Date.', Date, 'now'],
    ['', globalThis, 'Date'],
    ['Temporal.Now.', Temporal?.Now, 'instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO'],
    ['Intl.DateTimeFormat.', Intl.DateTimeFormat.prototype, 'format formatToParts', ([date]) => date === undefined],
    ['performance.', performance, 'now mark measure timeOrigin toJSON eventLoopUtilization timerify'],
    ['performance.nodeTiming.', perfHooks.performance.nodeTiming, 'duration idleTime'],
    ['perf_hooks.', perfHooks, 'eventLoopUtilization timerify monitorEventLoopDelay createSlidingWindowHistogram'],
    ['Histogram.', perfHooks.createHistogram({ highest: 2, figures: 1 }), 'recordDelta'],
    ['PerformanceEntry.', perfHooks.PerformanceEntry.prototype, 'startTime toJSON'],
    ['Event.', globalThis.Event?.prototype, 'timeStamp'],
    ['File.', globalThis.File?.prototype, 'lastModified'],
    ['process.hrtime.', process.hrtime, 'bigint'],
    ['process.', process, 'hrtime uptime cpuUsage threadCpuUsage resourceUsage'],
    ['os.', os, 'uptime'],
    ['Math.', Math, 'random'],
    ['URL.', globalThis.URL, 'createObjectURL'],
    ['crypto.', globalThis.crypto, 'getRandomValues randomUUID'],
    ['crypto.', crypto, 'randomBytes randomInt randomUUID randomUUIDv7 randomFillSync prng pseudoRandomBytes rng'],
    ['crypto.', crypto, 'generateKeySync generateKeyPairSync generatePrimeSync publicEncrypt encapsulate'],
    ['crypto.', crypto, 'createDiffieHellman', ([primeOrLength]) => typeof primeOrLength === 'number'],
    ['crypto.', crypto, 'sign', ([, , key]) => signsAtRandom(key)],
    ['Sign.', crypto.Sign.prototype, 'sign', ([key]) => signsAtRandom(key)],
    ['DiffieHellman.', crypto.DiffieHellman.prototype, 'generateKeys'],
    ['DiffieHellmanGroup.', crypto.DiffieHellmanGroup.prototype, 'generateKeys'],
    ['ECDH.', crypto.ECDH.prototype, 'generateKeys'],
  ];
}

/** Only EdDSA, and RSA without PSS, give the same signature each time. `given` is a key, or options with one. */
function signsAtRandom(given: unknown): boolean {
  const { key = given, padding } = Object(given);
  if (types.isCryptoKey(key)) return !/^(?:Ed|RSASSA)/.test(key.algorithm.name);
  const { asymmetricKeyType: type } = types.isKeyObject(key) ? key : crypto.createPrivateKey(given as string);
  return type === 'rsa' ? padding === crypto.constants.RSA_PKCS1_PSS_PADDING : type !== 'ed25519' && type !== 'ed448';
}

/** Call it before the code is loaded, which may keep such a function in a variable. `counts` is asked at each reading. */
export function watchOutsideReadings(counts = (): boolean => true): OutsideReadings {
  let latest: string | null = null;
  const note = (reading: string): void => {
    if (counts()) latest = reading;
  };
  const restorers = sources().flatMap(([prefix, owner, names, reads = () => true]) =>
    names.split(' ').map((name) => spyOn(owner, name, { label: `${prefix}${name}`, reads, note })),
  );
  restorers.push(replaceValues(Date.prototype, { constructor: Date }));
  syncBuiltinESMExports();
  return {
    take() {
      const reading = latest;
      latest = null;
      return reading;
    },
    close() {
      for (const restore of restorers.toReversed()) restore();
      syncBuiltinESMExports();
    },
  };
}

type Spy = { readonly label: string; readonly reads: Reads; note(reading: string): void };

/** Replaces the property where it is defined, which may be a prototype of `owner`. The result puts it back. */
function spyOn(owner: object | null | undefined, name: string, spy: Spy): () => void {
  if (owner === undefined || owner === null) return () => {};
  const original = Object.getOwnPropertyDescriptor(owner, name);
  if (original === undefined) return spyOn(Object.getPrototypeOf(owner), name, spy);
  if (typeof original.value === 'function') return replaceProperty(owner, name, { value: spied(original.value, spy) });
  return replaceProperty(owner, name, {
    get() {
      const value = original.get === undefined ? original.value : original.get.call(this);
      if (typeof value === 'function') return spied(value, spy);
      spy.note(spy.label);
      return value;
    },
  });
}

const spied = (original: new () => object, { label, reads, note }: Spy): object =>
  new Proxy(original, {
    apply(target, self, given) {
      const result = Reflect.apply(target, self, given);
      if (reads(given)) note(`${label}()`);
      return result;
    },
    construct(target, given, newTarget) {
      if (given.length === 0) note(`new ${label}()`);
      return Reflect.construct(target, given, newTarget);
    },
  });
