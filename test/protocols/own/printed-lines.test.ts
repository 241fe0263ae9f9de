/**
 * What a protocol file prints goes to the log.
 *
 * @module-tag slow
 */
import { expect, test, vi } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';

function run(protocol: object, seeds?: number) {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  try {
    const result = simulate({ protocol: protocol as Protocol, ...(seeds ? { seeds } : {}) });
    return { ...result, warnings: warn.mock.calls.map(([text]) => String(text)) };
  } finally {
    warn.mockRestore();
  }
}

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
