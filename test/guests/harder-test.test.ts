/** The notice after a run of hosted programs that had no faults. */
import { expect, test } from 'vitest';
import { harderTestLines } from '../../src/guests/commands/harder-test.js';
import { noFault } from '../../src/faults/settings.js';

const calm = { nodes: 3, timeLimitMs: 4_000, rules: [], nemesis: [] };
const rules = [{ ...noFault, delayMinMs: 9, delayMaxMs: 9 }];
const seen = { hasNemesisFired: false, hasUsedNetwork: false };

test('a nemesis that never fired is named, and no option is repeated', () => {
  const words = 'host --nemesis pause --nemesis-interval=9 -- --nemesis'.split(' ');
  expect(harderTestLines(words, { ...calm, nemesis: ['pause'] }, seen)).toEqual([
    '--nemesis had no effect: the run ended before the first fault was injected',
    'this run had no faults and no delays. For a harder test, run:',
    '  paxos-tui host --latency 50 --nemesis pause --nemesis-interval 0.5 -- --nemesis',
  ]);
});

test('network faults do not test a single node', () => {
  const words = 'host --latency 9 --nemesis partition'.split(' ');
  expect(harderTestLines(words, { ...calm, nodes: 1, rules, nemesis: ['partition'] }, seen)).toEqual([
    '--nemesis had no effect: you asked for partitions, but a partition needs at least two nodes',
    '--latency and --loss had no effect: they apply only between nodes, and this run had only one node',
    'this run had no faults and no delays. For a harder test, run:',
    '  paxos-tui host --latency 9 --nemesis kill --nemesis-interval 0.5',
    'that test kills and restarts nodes, so your program must save on disk any state that it needs',
  ]);
});

test('a run with faults gets no notice', () => {
  expect(harderTestLines([], { ...calm, rules }, seen)).toEqual([]);
  expect(harderTestLines([], { ...calm, nodes: 1, rules }, { ...seen, hasUsedNetwork: true })).toEqual([]);
  expect(harderTestLines([], { ...calm, nemesis: ['kill'] }, { ...seen, hasNemesisFired: true })).toEqual([]);
});
