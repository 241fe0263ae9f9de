/** Fault rules in the network between hosted programs and their clients. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { delayedMessagesMax, HostedNetwork } from '../../../src/guests/clients/network.js';
import type { NetworkParticipant } from '../../../src/guests/programs/trace-reports.js';
import { nodeId } from '../../../src/paxos/ballot.js';

test('a rule for a message type applies only to messages of exactly that type', () => {
  const seat = (node: number): NetworkParticipant => ({
    node: nodeId(node),
    name: `n${node + 1}`,
    incarnation: 1,
    sequence: 0,
  });
  const [from, to] = [seat(0), seat(1)];
  const arrived: string[] = [];
  const rule = { ...noFault, types: ['json:vote'] as const, lossRatio: 1 };
  const network = new HostedNetwork<{
    from: NetworkParticipant;
    to: NetworkParticipant;
    key: ReturnType<typeof keyOf>;
    name: string;
  }>(
    { seed: 1, rules: [rule], groups: [] },
    {
      traceReporter: { reportMessageFate: () => {} },
      isClient: () => false,
      deliver: ({ name }) => arrived.push(name),
      messageTypeOf: ({ name }) => name,
      byteCountOf: () => 1,
      warn: () => {},
    },
  );
  const keyOf = (step: number) => ({ from: from.node, incarnation: 1, step, part: 0 });
  for (const [step, name] of ['vote', 'append', 'vote', 'votes'].entries()) {
    network.send({ from, to, key: keyOf(step), name });
  }
  expect(arrived).toEqual(['append', 'votes']);
});

/** Creates a network of nodes 0 and 1 and client 2. `arrived` lists the receivers in the order of delivery. */
function networkWith(rules: readonly object[], messageBytes = 1) {
  const seats = [0, 1, 2].map((node) => ({ node: nodeId(node), name: `n${node}`, incarnation: 1, sequence: 0 }));
  const arrived: number[] = [];
  const warnings: string[] = [];
  const network = new HostedNetwork(
    { seed: 1, rules: rules.map((rule) => ({ ...noFault, ...rule })), groups: [] },
    {
      traceReporter: { reportMessageFate: () => {} },
      isClient: (node) => node === 2,
      deliver: ({ to }: { to: NetworkParticipant }) => arrived.push(to.node),
      messageTypeOf: () => 'x',
      byteCountOf: () => messageBytes,
      warn: (text) => warnings.push(text),
    },
  );
  let step = 0;
  return {
    network,
    arrived,
    warnings,
    send(from: number, to: number) {
      const key = { from: nodeId(from), incarnation: 1, step: step++, part: 0 };
      network.send({ key, from: seats[from] as NetworkParticipant, to: seats[to] as NetworkParticipant });
      return key;
    },
  };
}

test('messages to and from clients are lost only if a rule names the client', () => {
  const everywhere = networkWith([{ lossRatio: 1 }]);
  const links = [
    [0, 1],
    [0, 2],
    [2, 0],
  ] as const;
  for (const [from, to] of links) everywhere.send(from, to);
  expect(everywhere.arrived).toEqual([2, 0]);
  const named = networkWith([{ lossRatio: 1, to: nodeId(2) }]);
  for (const [from, to] of links) named.send(from, to);
  expect(named.arrived).toEqual([1, 0]);
  const fromNode = networkWith([
    { lossRatio: 1, from: nodeId(0) },
    { lossRatio: 1, to: nodeId(0) },
  ]);
  for (const [from, to] of links) fromNode.send(from, to);
  expect(fromNode.arrived).toEqual([2, 0]);
});

test('a held message can be released, but not after its receiver has exited', () => {
  const { network, arrived, send } = networkWith([{ isHeld: true }]);
  const [first, second] = [send(0, 1), send(0, 1)];
  expect(arrived).toEqual([]);
  expect(network.release(nodeId(1), first, 'deliver')).toBe(true);
  expect(arrived).toEqual([1]);
  network.dropMessagesFor(nodeId(1));
  expect(network.release(nodeId(1), second, 'deliver')).toBe(false);
});

test('delayed messages beyond the limit are lost, with one warning, and clients still get through', {
  tags: 'slow',
}, () => {
  const timers: (() => void)[] = [];
  const spy = vi.spyOn(globalThis, 'setTimeout').mockImplementation((act) => timers.push(act) as never);
  onTestFinished(() => spy.mockRestore());
  const { arrived, warnings, send } = networkWith([{ delayMinMs: 5_000, delayMaxMs: 5_000 }]);
  for (let count = 0; count < delayedMessagesMax + 2; count++) send(0, 1);
  send(0, 2);
  expect([timers.length, arrived]).toEqual([delayedMessagesMax, [2]]);
  timers[0]?.();
  send(0, 1);
  expect(timers.length).toBe(delayedMessagesMax + 1);
  expect(warnings).toEqual([expect.stringContaining('100,000 delayed messages are in flight')]);
});

test('delayed messages beyond 64 MiB are lost, and an arrival makes room', () => {
  const timers: (() => void)[] = [];
  const spy = vi.spyOn(globalThis, 'setTimeout').mockImplementation((act) => timers.push(act) as never);
  onTestFinished(() => spy.mockRestore());
  const { warnings, send } = networkWith([{ delayMinMs: 5_000, delayMaxMs: 5_000 }], 2 ** 20);
  for (let count = 0; count < 70; count++) send(0, 1);
  expect(timers.length).toBe(64);
  timers[0]?.();
  for (let count = 0; count < 2; count++) send(0, 1);
  expect([timers.length, warnings]).toEqual([65, [expect.stringContaining('64 MiB of delayed messages')]]);
});

test('held messages beyond 64 MiB are lost', () => {
  const { network, send } = networkWith([{ isHeld: true }], 2 ** 20);
  const keys = Array.from({ length: 70 }, () => send(0, 1));
  expect(keys.filter((key) => network.release(nodeId(1), key, 'drop'))).toEqual(keys.slice(0, 64));
});
