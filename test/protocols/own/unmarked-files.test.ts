/** A file without the mark may use our names for purposes of its own, and what any file prints goes to the log. */
import assert from 'node:assert';
import { expect, test, vi } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { NodeHost, Protocol } from '../../../src/library/paxos-tui.js';
import { noFaults, readProtocol, runOneSeed } from '../../../src/protocols/own/lab/service.js';
import { runUserCode } from '../../../src/system/user-code.js';

function run(protocol: object, seeds?: number) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  try {
    const result = simulate({ protocol: { nodes: 2, ...protocol } as Protocol, ...(seeds ? { seeds } : {}) });
    return { ...result, warnings: warn.mock.calls.map(([text]) => String(text)) };
  } finally {
    warn.mockRestore();
  }
}

const passes = ({ verdict, expectation }: ReturnType<typeof run>): boolean => verdict.holds && expectation.holds;

/** The library gives each warning only once, so these come from the run itself. */
function warningsOf(given: object): readonly string[] {
  const protocol = readProtocol({ main: { nodes: 2, ...given } }, runUserCode);
  return [...runOneSeed({ protocol, name: 'protocol', seed: 1, watchdog: runUserCode }, 'plain', noFaults).warnings];
}

const doing = (effects: readonly object[]) => () => ({ start: () => [...effects, { decide: 2 }] });
const deciding = (value: unknown) => ({ start: () => [{ decide: 2 }, { decide: value }] });

test.each<[string, object]>([
  ['a list of requests', { create: doing([]), requests: ['a'] }],
  ['a helper named goal', { create: doing([]), goal: (a: unknown, b: unknown) => a === b }],
  ['a saved date', { create: doing([{ save: { at: new Date(0) } }]) }],
  ['a field named slot', { create: doing([{ decide: 2, slot: 'first' }]) }],
  ['a timer that never fires', { create: doing([{ timer: 't', afterMs: Number.POSITIVE_INFINITY }]) }],
  ['two default values', { create: (_a: 0, _b: 0, _disk = {}, quorum = 2) => deciding(quorum) }],
  ['a parameter with a fallback', { create: (_a: 0, _b: 0, _c: 0, quorum?: number) => deciding(quorum ?? 2) }],
  [
    'a helper named describe',
    {
      create: () => ({
        start: () => [{ decide: 2 }],
        notes: [] as string[],
        describe(note: string) {
          this.notes.push(note);
        },
      }),
      invariants: { quiet: (nodes: { notes: string[] }[]) => nodes.every(({ notes }) => notes.length === 0) },
    },
  ],
])("%s is the file's own, with a warning, unless the file is marked", (what, protocol) => {
  expect(passes(run(protocol))).toBe(true);
  expect(warningsOf(protocol), what).toEqual([expect.stringContaining('add "export const paxosTuiFormat = 2"')]);
  expect(passes(run({ ...protocol, paxosTuiFormat: 2 }))).toBe(false);
});

const drawing = (env: NodeHost) => deciding(env.random() < 1 ? 2 : 3);

test.each<[string, string, readonly unknown[]]>([
  ['at once', 'if (!env) throw new Error("no env"); return drawing(env)', []],
  ['in a later step', 'return { start() { if (env === undefined) { throw 1 } return drawing(env).start() } }', []],
  ['in another way', 'assert(typeof env === "object"); return drawing(env)', ['no host', 'got one after all']],
])('a create() that insists on its fourth parameter %s gets the host', (_when, body, warned) => {
  const create: unknown = new Function('drawing', 'assert', `return (id, all, disk, env) => { ${body} }`)(
    drawing,
    assert,
  );
  expect(passes(run({ create }))).toBe(true);
  expect(warningsOf({ create })).toEqual(warned.map((text) => expect.stringContaining(String(text))));
});

test('a create() that throws with and without a host reports its own error', () => {
  const create = (_a: 0, _b: 0, _c: 0, quorum?: number) => assert.fail('the quorum is '.concat(String(quorum ?? 2)));
  expect(run({ create }).verdict.text).toContain('the quorum is 2');
});

test('a file without names of its own gets no warning', () => {
  expect(warningsOf({ create: (_a: 0, _b: 0, _c: 0) => deciding(2), goal: (_nodes: 0) => true })).toEqual([]);
});

test('an invariant that returns null is violated, and the verdict says why', () => {
  const { verdict } = run({ create: doing([]), invariants: { x: () => null } });
  expect(verdict.text).toContain('it returned null, which counts as false');
});

test('what nodes and checks print becomes the log, and does not make a search differ', { tags: 'slow' }, () => {
  let count = 0;
  const print = (method: 'log' | 'error', text: string, ...numbers: number[]): boolean => {
    Reflect.apply(Reflect.get(console, method), console, [text, ...numbers]);
    return true;
  };
  const start = () => {
    print('log', 'line %d\nof two', ++count);
    process.stdout.write('raw');
    return [{ decide: 1 }];
  };
  const protocol = { nodes: 1, create: () => ({ start }), goal: () => print('error', 'goal') };
  expect(run(protocol).log).toEqual(expect.arrayContaining(['n0: line 1', 'n0: of two', 'goal']));
  expect(run({ ...protocol, goal: undefined }).log).toContain('n0: raw');
  expect(run(protocol, 50).warnings).toEqual([]);
});
