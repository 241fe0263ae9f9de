/** A file without the mark may use our names for purposes of its own, and what any file prints goes to the log. */
import { expect, test, vi } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';

function run(protocol: object, seeds?: number) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  try {
    const result = simulate({ protocol: { nodes: 2, ...protocol } as Protocol, ...(seeds ? { seeds } : {}) });
    return { ...result, warnings: warn.mock.calls.map(([text]) => String(text)) };
  } finally {
    warn.mockRestore();
  }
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
])("%s is the file's own, unless the file is marked", (_what, protocol) => {
  const passes = ({ verdict, expectation }: ReturnType<typeof run>): boolean => verdict.holds && expectation.holds;
  expect(passes(run(protocol))).toBe(true);
  expect(passes(run({ ...protocol, paxosTuiFormat: 2 }))).toBe(false);
});

test('an invariant that returns null is violated, and the verdict says why', () => {
  const { verdict } = run({ create: doing([]), invariants: { x: () => null } });
  expect(verdict.text).toContain('it returned null, which counts as false');
});

test('what nodes and checks print becomes the log, and does not make a search differ', () => {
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
