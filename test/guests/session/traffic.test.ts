/** Finds programs that flood the others, by comparing their messages with the requests of clients. */
import { expect, test } from 'vitest';
import { TrafficMonitor } from '../../../src/guests/session/advice.js';

type Second = { readonly requests: number; readonly [node: string]: number };

/** Each entry of `seconds` has two kinds of counts for one second: client requests, and messages per node. */
function toldIn(nodes: number, seconds: readonly Second[], type: (index: number) => unknown = () => 'hello') {
  const traffic = new TrafficMonitor(nodes);
  const told = seconds.map(({ requests, ...sent }) => {
    for (let index = 0; index < requests; index++) traffic.countRequest();
    for (const [name, count] of Object.entries(sent)) {
      for (let index = 0; index < count; index++) traffic.count(name, type(index), 100);
    }
    return traffic.trafficWarning(1_000);
  });
  return { told, words: traffic.trafficText() };
}

test('a node that sends in a loop is named in a single warning', () => {
  const second = { requests: 20, n1: 40, n2: 9_000 };
  const text = 'n2 sends 9,000 messages a second, nearly all "hello", while clients send 20 requests a second';
  expect(toldIn(3, [second, second]).told).toEqual([
    `${text}. That is a lot: check for a loop that sends without pausing`,
    null,
  ]);
});

test.each([
  ['a leader that sends each request to four others', 5, { requests: 1_000, n1: 12_000, n2: 3_000 }],
  ['a heartbeat every five milliseconds', 5, { requests: 0, n1: 800, n2: 800 }],
])('%s causes no warning', (_name, nodes, second) => {
  expect(toldIn(nodes, [second]).told).toEqual([null]);
});

test('the traffic summary names the most common message type', () => {
  const second = { requests: 100, n1: 300, n2: 300 };
  expect(toldIn(25, [second], (index) => (index % 4 === 0 ? 'ok' : 'gossip')).words).toBe(
    '600 messages a second, mostly "gossip", while clients send 100 requests a second',
  );
  // No type is named if every message has a different one.
  expect(toldIn(25, [second], (index) => index).words).toBe(
    '600 messages a second, while clients send 100 requests a second',
  );
});

test.each([
  [40, null],
  [90, expect.stringContaining('n1 sends 90 messages (9 MB) a second, nearly all "state". That is a lot')],
])('%i messages of 100 kB in a second', (count, warning) => {
  const traffic = new TrafficMonitor(3);
  for (let sent = 0; sent < count; sent++) traffic.count('n1', 'state', 100_000);
  expect(traffic.trafficWarning(1_000)).toEqual(warning);
});
