/**
 * The program stores V8's code cache in the user's cache folder and uses it at the next start. It also works without
 * the cache.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import stringWidth from 'string-width';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { mainPath } from './program.js';

let home = '';
let caches = '';
beforeEach(() => {
  home = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  caches = path.join(home, 'caches', 'paxos-tui');
});
afterEach(() => rmSync(home, { recursive: true }));

const run = (cacheHome = path.dirname(caches)): string =>
  execFileSync(process.execPath, [mainPath, 'presets'], {
    encoding: 'utf8',
    env: { ...process.env, HOME: home, XDG_CACHE_HOME: cacheHome },
  });
const keptAtMs = () => readdirSync(caches).map((name) => statSync(path.join(caches, name)).mtimeMs);

test('the first start writes the cache, and the second one reads it and leaves it as it is', () => {
  const presets = run();
  expect(presets).toMatch(/^run /);
  const before = keptAtMs();
  expect(before).not.toEqual([]);
  for (const name of readdirSync(caches)) expect(name).toContain(`-${process.version}-${process.platform}-`);
  expect(run()).toBe(presets);
  expect(keptAtMs()).toEqual(before);
});

test('a cache that V8 rejects is rewritten', () => {
  const presets = run();
  const sizes = () => readdirSync(caches).map((name) => statSync(path.join(caches, name)).size);
  const whole = sizes();
  for (const name of readdirSync(caches)) writeFileSync(path.join(caches, name), 'something else');
  expect(run()).toBe(presets);
  expect(Math.min(...sizes())).toBeGreaterThan(Math.min(...whole) / 2);
});

test('a long run that needs much more code than the cache has rewrites it, and a short run does not', () => {
  run();
  const before = keptAtMs();
  const env = { ...process.env, XDG_CACHE_HOME: path.dirname(caches) };
  const words = [mainPath, 'sim', 'replicas', '--seed', '1'];
  execFileSync(process.execPath, words, { env });
  expect(keptAtMs()).toEqual(before);
  const tenSecondsPassAtTheEnd = path.join(home, 'clock.cjs');
  writeFileSync(
    tenSecondsPassAtTheEnd,
    `const start = setTimeout;
    globalThis.setTimeout = (work, ms, ...rest) =>
      ms === 10_000 ? { unref: () => process.on('exit', work) } : start(work, ms, ...rest);`,
  );
  execFileSync(process.execPath, ['--require', tenSecondsPassAtTheEnd, ...words], { env });
  expect(keptAtMs()).not.toEqual(before);
});

test.each([
  ['a headless run', ['run', '--sim', '--headless']],
  ['a start without arguments', []],
])('%s gets a cache of its own, whichever command came first', (_, words) => {
  run();
  const env = { ...process.env, XDG_CACHE_HOME: path.dirname(caches) };
  spawnSync(process.execPath, [mainPath, ...words], { env });
  expect(readdirSync(caches).filter((name) => name.startsWith('program-'))).toHaveLength(2);
});

test('a cache folder that other users can write to is not used', () => {
  mkdirSync(caches, { recursive: true });
  chmodSync(caches, 0o777);
  expect(run()).toMatch(/^run /);
  expect(readdirSync(caches)).toEqual([]);
});

test.each(['/dev/null', '/proc/nowhere'])(
  'the program still works if the cache folder cannot be created (%s)',
  (folder) => {
    expect(run(folder)).toMatch(/^run /);
  },
);

test('without XDG_CACHE_HOME the cache is in the home folder', () => {
  run('');
  expect(readdirSync(home)).toEqual([process.platform === 'darwin' ? 'Library' : '.cache']);
});

test('old files are removed, the oldest first', () => {
  mkdirSync(caches, { recursive: true, mode: 0o700 });
  for (let day = 1; day <= 60; day += 1) {
    const file = path.join(caches, `day ${day}`);
    writeFileSync(file, '');
    utimesSync(file, day * 86_400, day * 86_400);
  }
  run();
  const left = readdirSync(caches);
  expect(left.length).toBeLessThan(30);
  expect(left).toContain('day 60');
  expect(left).not.toContain('day 1');
});

test('the characters that the build assumes to be one column wide are one column wide', () => {
  const points = [0xb7, 0x2013, 0x2026, 0x203a, 0x2715, 0xe000, ...range(0x2190, 0x21ff), ...range(0x2500, 0x25fc)];
  expect(points.filter((point) => stringWidth(String.fromCodePoint(point)) !== 1)).toEqual([]);
  expect(stringWidth('\u25fd')).toBe(2);
});

const range = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
