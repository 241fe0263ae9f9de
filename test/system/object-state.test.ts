/** The shortcuts with which the state of a node is read must not hide a change. */
import { expect, test } from 'vitest';
import { assignedNamesOf, mayCaptureThis, lacksReturn } from '../../src/system/object-state/function-text.js';
import { sharedObjectsOf } from '../../src/system/object-state/shared-objects.js';
import { StateWriter } from '../../src/system/object-state/state-writer.js';

test.each([
  'x = 1',
  '(x) ??= 1',
  'x >>>= 1',
  'x++',
  '-- (x)',
  'x /* why */ = 1',
  '[a, ...x] = b',
  '({ a: { x } } = b)',
  "[x, a = ']'] = b",
  'for (x of a);',
  'for ([x] of a);',
  'a = () => { x = 1 }',
  'a = /[/*]/; x = 1',
  '\\u0078 = 1',
])('%s may assign to x', (text) => {
  for (const head of ['() =>', 'function ()', 'async *f()', 'get a()', '#f()'])
    expect(assignedNamesOf(`${head} { ${text} }`)).toContain('x');
});

test.each(['() => eval(a)', 'function () { arguments[0] = 1 }', '() => %'])('%s may assign to anything', (text) =>
  expect(assignedNamesOf(text)).toBeNull(),
);

test.each([
  'x === 1',
  'x <= 1',
  'a.x = x',
  'this.a[x] = 1',
  '[this.x, this.a] = [x, 1]',
  'x => x + 1',
  'ax = 1',
  '"x = 1"',
  '({ x: a = x } = b)',
  'this.#x = super.x ?? new.target ?? import.meta',
])('%s does not assign to x', (text) => expect(assignedNamesOf(`() => { ${text} }`) ?? ['x']).not.toContain('x'));

test.each([
  ['() => this.a', true],
  ['a => f(this)', true],
  ['() => this instanceof A', true],
  ['größe => this', true],
  ['() => /"/.test(this.a + "")', true],
  ['() => ({ a() { return this; } })', false],
  ['function () { [native code] }', false],
  ['a() { return this.a; }', false],
  ['() => { /* not this. */ return "this"; }', false],
])('%s captures this: %s', (text, captures) => expect(mayCaptureThis(text)).toBe(captures));

test.each([
  ['(all) => { all.length > 0; }', true],
  ['(all) => { all.every((n) => { return n.expected; }); }', true],
  ['(all) => all.forEach((n) => { if (n.bad) return false; })', true],
  ['"one leader"(all) { /* return */ all.length > 0; }', true],
  ['(all) => { for (const n of all) if (n.bad) return false; }', false],
  ['(all) => all.forEach((n) => assert.ok(n))', false],
  ['(all) => { if (all.bad) throw new Error(); }', false],
  ['(all) => check(all)', false],
  ['(all) => { check(all); }', false],
  ['(all) => { rules.check(all.length > 0); }', false],
  ['(all) => all.forEach(check)', false],
  ['(all) => { all.length > 0 || fail(); }', false],
  ['(all) => { const seen = new Set(); seen.add(all); !all || seen.size < 2; }', true],
])('%s lacks its return: %s', (text, isMute) => expect(lacksReturn(text)).toBe(isMute));

/** Returns a writer that has left its first, thorough writings behind. */
function seasonedWriter(create: () => object): StateWriter {
  const writer = new StateWriter(sharedObjectsOf([create], 1));
  for (let writing = 0; writing < 60; writing++) writer.write(create(), [], false);
  return writer;
}

function createCounter() {
  let count = 0;
  return { read: () => count, raise: () => ++count };
}

test('a variable that only a later method changes is still seen', () => {
  const writer = seasonedWriter(createCounter);
  const counter = createCounter();
  writer.noteStart(counter, [], 'start');
  const before = writer.write(counter, [], false);
  expect(writer.write(createCounter(), [], true)).toEqual(before);
  counter.raise();
  expect(writer.write(counter, [], false)).not.toEqual(before);
});

test('methods that only seemed to share their variables are refused', () => {
  const create = () => ({ read: createCounter().read, raise: createCounter().raise });
  const writer = seasonedWriter(create);
  const mixed = create();
  mixed.raise();
  expect(writer.write(mixed, [], true)).toEqual({ unreadable: expect.stringContaining('only at times') });
});

const createReader = (list: number[] = []) => ({ read: () => list });

test('a constant that differs between two starts is seen', () => {
  const writer = seasonedWriter(createReader);
  const texts = [[1], [2]].map((list) => {
    const node = createReader(list);
    writer.noteStart(node, [list], 'start');
    return writer.write(node, [], false);
  });
  expect(texts[0]).not.toEqual(texts[1]);
});

function createRoles() {
  const follower = (): string => 'follows';
  const leader = (): string => 'leads';
  let role = follower;
  return {
    toggle() {
      role = role === follower ? leader : follower;
    },
  };
}

test('functions that take turns in a variable are read the same with and without shortcuts', () => {
  const writer = seasonedWriter(createRoles);
  const node = createRoles();
  node.toggle();
  const quick = writer.write(node, [], false);
  expect(quick).toHaveProperty('text');
  expect(writer.write(node, [], true)).toEqual(quick);
});
