/** Jest and the vm pools of Vitest run the library in a vm context, whose globals it must leave as they were. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileFunction, createContext, runInContext } from 'node:vm';
import { afterAll, expect, test } from 'vitest';
import type { simulate } from '../../src/library.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const libraryPath = join(import.meta.dirname, '../../dist/library.cjs');

/** As with jsdom, the context lacks `setImmediate`. */
function libraryInContext() {
  const context = createContext();
  const global: typeof globalThis = runInContext('globalThis', context);
  for (const name of Object.getOwnPropertyNames(globalThis))
    if (!(name in global) && !/Storage$|^setImmediate$/.test(name))
      Object.defineProperty(global, name, { value: Reflect.get(globalThis, name), configurable: true, writable: true });
  const module = { exports: {} as { simulate: typeof simulate } };
  const names = ['module', 'exports', 'require', '__filename'];
  const load = compileFunction(readFileSync(libraryPath, 'utf8'), names, { parsingContext: context });
  load(module, module.exports, createRequire(libraryPath), libraryPath);
  return { global, simulate: module.exports.simulate };
}

function expectUnchanged(global: typeof globalThis, work: () => void): void {
  const builtIns = [global.Date, global.Date.prototype, global.Math];
  const owners = [global, ...builtIns, performance, crypto, Object.getPrototypeOf(performance)];
  const properties = (): readonly unknown[] => [
    Object.keys(global).sort(),
    process.exit,
    Object.getOwnPropertyDescriptor(process.stdout, 'write'),
    ...owners.map((owner) =>
      Object.entries(Object.getOwnPropertyDescriptors(owner))
        .map(([name, { value, ...flags }]) => [name, flags, typeof value === 'function' ? value : typeof value])
        .sort(([a], [b]) => String(a).localeCompare(String(b))),
    ),
  ];
  const before = properties();
  work();
  expect(properties()).toEqual(before);
}

test('searches that find a violation leave the globals as they were', () => {
  const protocol = join(folder, 'each-its-own.cjs');
  writeFileSync(protocol, 'exports.nodes = 3; exports.create = (id) => ({ start: () => [{ decide: id }] });');
  const { global, simulate } = libraryInContext();
  for (const seeds of [4, 2])
    expectUnchanged(global, () => expect(simulate({ protocol, seeds }).verdict.text).toContain('agreement'));
});

test('a search that throws leaves the globals as they were', () => {
  const protocol = join(folder, 'throws.cjs');
  writeFileSync(protocol, "throw new Error('no protocol');");
  const { global, simulate } = libraryInContext();
  expectUnchanged(global, () => expect(() => simulate({ protocol, seeds: 4 })).toThrow('no protocol'));
});
