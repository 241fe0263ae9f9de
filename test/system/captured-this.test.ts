/** Instrumented code behaves as before, and each of its arrow functions tells its `this`. */
import { runInThisContext } from 'node:vm';
import { afterAll, expect, test } from 'vitest';
import { capturedThisOf, withThisReported } from '../../src/system/object-state/captured-this.js';

afterAll(() => void Reflect.deleteProperty(globalThis, 'paxosTuiNoteThis'));

/** Each class body makes a function `f` that returns its `this`. */
test.each([
  'f = () => this',
  '"f" = (() => this);',
  '#g = () => this; f = this.#g',
  'f = () => { return this }\n *items() {}',
  'f = () => { return this } // a comment\n ["g"]() {}',
  'f = { ask: () => this, other: 1 }.ask',
  'f = { ["a" + 1]: (() => this) }.a1',
  'f = { [Symbol.iterator]: () => this }[Symbol.iterator]',
  'f = new Map([["größe 😀", () => this]]).get("größe 😀")',
  'g = () => () => this\n f = this.g()',
  'g = () => ({ h: () => () => this }); f = this.g().h()',
  'f = (self = this) => self',
  'f = () => super.valueOf()',
  'f = () => eval("this")',
  'static g = () => this; f = this.constructor.g',
  'get f() { return()=>this }',
  'get f() { const { g = () => this } = {}; return g }',
  'get f() { let g; g ??= () => { return this }\n (0); return g }',
  'g(h = () => this) { return h } f = this.g.call("other")',
  'constructor() { const early = () => this; super(); this.f = early }',
])('%j', (body) => {
  const source = `new (class extends Object { ${body} })().f`;
  const instrumented = withThisReported(source);
  const [plain, arrow] = [source, instrumented].map((code) => runInThisContext(code));
  expect(capturedThisOf(plain)).toBeNull();
  expect(capturedThisOf(arrow)?.value).toBe(arrow());
  expect([arrow.name, arrow.length]).toEqual([plain.name, plain.length]);
  expect(instrumented.split('\n')).toHaveLength(source.split('\n').length);
});

test.each(['const f = () => function () { return this; };', 'const f = () => this +;', 'const f = "() => this";'])(
  '%s stays as it is',
  (source) => expect(withThisReported(source)).toBe(source),
);
