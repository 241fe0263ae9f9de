/** The linearizability search for one key: example histories of a register, and a comparison with brute force. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  type LinearizabilityResult,
  type HistoryEvent,
  LinearizabilitySearch,
  type SequentialModel,
} from '../../../../src/checker/verdict/linearizability-search.js';

/** A register: `w3` writes, `r` reads. */
const register: SequentialModel = {
  initialState: '0',
  apply: (state, operation) =>
    operation === 'r' ? { state, result: state } : { state: operation.slice(1), result: 'ok' },
};

/** Parses a history such as "1:w3 1=ok 2:r 2=3". A colon marks a call, and an equals sign marks an answer. */
function eventsOf(text: string): readonly HistoryEvent[] {
  return text.split(' ').map((word): HistoryEvent => {
    const [id, operation] = word.split(':');
    if (operation !== undefined) return { type: 'call', id: Number(id), operation };
    const [answered, result = ''] = word.split('=');
    return { type: 'answer', id: Number(answered), result };
  });
}

function searched(events: readonly HistoryEvent[], budget = 10_000): LinearizabilitySearch {
  const search = new LinearizabilitySearch(register, budget);
  for (const event of events) search.addEvent(event);
  return search;
}

describe('histories of one register', () => {
  const histories: readonly (readonly [string, string, LinearizabilityResult])[] = [
    ['a read after a write sees the new value', '1:w3 1=ok 2:r 2=3', 'linearizable'],
    ['a read after a write sees the old value', '1:w3 1=ok 2:r 2=0', 'violated'],
    ['a read concurrent with a write may see either value', '1:w3 2:r 2=0 3:r 3=3 1=ok', 'linearizable'],
    [
      'during a write, one read sees the new value and a later read sees the old one',
      '1:w3 2:r 2=3 3:r 3=0 1=ok',
      'violated',
    ],
    ['an unanswered write may have taken effect', '1:w3 2:r 2=3', 'linearizable'],
    ['an unanswered write may have had no effect', '1:w3 2:r 2=0', 'linearizable'],
    ['an unanswered write may take effect later', '1:w3 2:r 2=0 3:r 3=3', 'linearizable'],
    ['an unanswered write cannot take effect twice', '1:w3 2:r 2=3 3:w4 3=ok 4:r 4=3', 'violated'],
  ];
  test.each(histories)('%s', (_, text, finding) => {
    expect(searched(eventsOf(text)).finding).toBe(finding);
  });

  test('of two overlapping operations, one that is marked as `after` the other must take effect later', () => {
    const told = eventsOf('1:w3 2:r 1=ok 2=0');
    expect(searched(told).finding).toBe('linearizable');
    const ordered = told.map((event) => (event.type === 'call' && event.id === 2 ? { ...event, after: [1] } : event));
    expect(searched(ordered).finding).toBe('violated');
  });

  test('the search keeps all possible states when no operation is pending', () => {
    const search = searched(eventsOf('1:w3 2:w4 1=ok 2=ok'));
    expect([...search.states].sort()).toEqual(['3', '4']);
    for (const event of eventsOf('3:r 3=3 4:r 4=4')) search.addEvent(event);
    expect(search.finding).toBe('violated');
  });

  test('the result is unknown, not violated, when the budget runs out', () => {
    const calls = Array.from({ length: 12 }, (_, id): HistoryEvent => ({ type: 'call', id, operation: `w${id}` }));
    expect(searched([...calls, { type: 'answer', id: 0, result: 'ok' }], 50).finding).toBe('unknown');
  });
});

/**
 * Brute force: can the operations be ordered so that real-time order and all results are respected? Unanswered
 * operations may be left out.
 */
function fitsSomeOrder(events: readonly HistoryEvent[]): boolean {
  const operations = events.flatMap((event, at) => {
    if (event.type !== 'call') return [];
    const end = events.findIndex((other) => other.type === 'answer' && other.id === event.id);
    const answer = events[end];
    const result = answer?.type === 'answer' ? answer.result : null;
    return [{ operation: event.operation, at, end: end < 0 ? Number.POSITIVE_INFINITY : end, result }];
  });
  const fits = (state: string, left: typeof operations): boolean => {
    if (left.every(({ result }) => result === null)) return true;
    const earliestEnd = Math.min(...left.map(({ end }) => end));
    return left.some((each) => {
      if (each.at > earliestEnd) return false;
      const next = register.apply(state, each.operation);
      if (each.result !== null && each.result !== next.result) return false;
      return fits(
        next.state,
        left.filter((other) => other !== each),
      );
    });
  };
  return fits(register.initialState, operations);
}

test('agrees with trying every order, on small random histories', async () => {
  const step = fc.record({ client: fc.nat(2), write: fc.boolean(), value: fc.nat(2) });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const events: HistoryEvent[] = [];
      const open = new Map<number, { id: number; write: boolean }>();
      for (const [id, { client, write, value }] of steps.entries()) {
        const pending = open.get(client);
        if (pending === undefined) {
          open.set(client, { id, write });
          events.push({ type: 'call', id, operation: write ? `w${value}` : 'r' });
        } else {
          open.delete(client);
          events.push({ type: 'answer', id: pending.id, result: pending.write ? 'ok' : String(value) });
        }
      }
      expect(searched(events).finding).toBe(fitsSomeOrder(events) ? 'linearizable' : 'violated');
    }),
    { numRuns: 400 },
  );
});
