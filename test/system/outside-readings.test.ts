/** Each function of Node.js that reads the real clock or real randomness is noticed, and no other. */
import crypto from 'node:crypto';
import os from 'node:os';
import perfHooks from 'node:perf_hooks';
import { expect, test } from 'vitest';
import { watchOutsideReadings } from '../../src/system/outside-readings.js';

const { Temporal } = globalThis as { readonly Temporal?: { readonly Now: { readonly [name: string]: () => unknown } } };
const untyped = crypto as unknown as { readonly [name in 'randomUUIDv7' | 'pseudoRandomBytes']: (size?: 1) => unknown };

const data = Buffer.from('vote');
const edwards = crypto.generateKeyPairSync('ed25519').privateKey;
const curve = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const rsa = crypto.generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey;
const pss = { key: rsa, padding: crypto.constants.RSA_PKCS1_PSS_PADDING };

function readingOf(code: () => unknown): string | null {
  const readings = watchOutsideReadings();
  try {
    code();
    return readings.take();
  } finally {
    readings.close();
  }
}

test.each<[string, () => unknown]>([
  ['Date.now()', () => Date.now()],
  ['Date()', () => Date()],
  ['new Date()', () => new Date()],
  ['new Date()', () => new (new Date(0).constructor as DateConstructor)()],
  ['Intl.DateTimeFormat.format()', () => new Intl.DateTimeFormat('en').format()],
  ['Intl.DateTimeFormat.formatToParts()', () => new Intl.DateTimeFormat('en').formatToParts()],
  ['performance.now()', () => perfHooks.performance.now()],
  ['performance.timeOrigin', () => performance.timeOrigin],
  ['performance.mark()', () => performance.clearMarks(performance.mark('reading').name)],
  ['performance.nodeTiming.duration', () => perfHooks.performance.nodeTiming.duration],
  ['performance.eventLoopUtilization()', () => perfHooks.performance.eventLoopUtilization()],
  ['PerformanceEntry.startTime', () => new PerformanceMark('reading').startTime],
  ['Histogram.recordDelta()', () => perfHooks.createHistogram().recordDelta()],
  ['Event.timeStamp', () => new Event('reading').timeStamp],
  ['File.lastModified', () => new File([], 'reading').lastModified],
  ['process.hrtime()', () => process.hrtime()],
  ['process.hrtime.bigint()', () => process.hrtime.bigint()],
  ['process.cpuUsage()', () => process.cpuUsage()],
  ['os.uptime()', () => os.uptime()],
  ['URL.createObjectURL()', () => URL.revokeObjectURL(URL.createObjectURL(new Blob([])))],
  ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.randomUUID()', () => globalThis.crypto.randomUUID()],
  ['crypto.randomUUIDv7()', () => untyped.randomUUIDv7()],
  ['crypto.pseudoRandomBytes()', () => untyped.pseudoRandomBytes(1)],
  ['crypto.generateKeySync()', () => crypto.generateKeySync('hmac', { length: 64 })],
  ['crypto.generateKeyPairSync()', () => crypto.generateKeyPairSync('ed25519')],
  ['crypto.generatePrimeSync()', () => crypto.generatePrimeSync(16)],
  ['crypto.publicEncrypt()', () => crypto.publicEncrypt(rsa, data)],
  ['crypto.sign()', () => crypto.sign('sha256', data, curve)],
  ['crypto.sign()', () => crypto.sign('sha256', data, pss)],
  ['Sign.sign()', () => crypto.createSign('sha256').update(data).sign(curve)],
  ['ECDH.generateKeys()', () => crypto.createECDH('prime256v1').generateKeys()],
  ['DiffieHellmanGroup.generateKeys()', () => crypto.getDiffieHellman('modp14').generateKeys()],
])('%s is a reading', (reading, code) => {
  expect(readingOf(code)).toBe(reading);
});

test.skipIf(Temporal === undefined)('each function of Temporal.Now that tells the time is a reading', () => {
  const names = Object.getOwnPropertyNames(Temporal?.Now).filter((name) => name !== 'timeZoneId');
  expect(names).toContain('instant');
  for (const name of names) expect(readingOf(() => Temporal?.Now[name]?.())).toBe(`Temporal.Now.${name}()`);
});

test.each<[string, () => unknown]>([
  ['a given date', () => new Intl.DateTimeFormat('en').format(new Date(0))],
  ['a hash', () => crypto.hash('sha256', data)],
  ['an Ed25519 signature', () => crypto.sign(null, data, edwards)],
  ['a signature with a key as text', () => crypto.sign(null, data, edwards.export({ type: 'pkcs8', format: 'pem' }))],
  ['an RSA signature', () => crypto.sign('sha256', data, { key: rsa })],
])('%s is no reading', (_name, code) => {
  expect(readingOf(code)).toBeNull();
});
