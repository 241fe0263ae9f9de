/** The grammar of faults. Every written fault can be parsed again, and each mistake has an error message. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { AffectedLinks, FaultEffect, LinkFault } from '../../src/faults/link-fault.js';
import { faultSentence } from '../../src/tui/state/faults-in-force.js';
import { faultCommandText, parseFault } from '../../src/faults/grammar/parse-fault.js';
import { replaceMessageNames } from '../../src/views/words/message-words.js';
import { fault, names } from './fault-arbitraries.js';
import { emptyHostedNode } from '../../src/views/cluster/plain-tracker.js';

test('the command text of a fault parses to the same fault', async () => {
  await fc.assert(
    fc.property(fault, (known) => {
      expect(parseFault(faultCommandText(known, names), names, crashOf)).toEqual({ ok: true, value: known });
    }),
    { numRuns: 500 },
  );
});

test.each(['log', 'broadcast'] as const)(
  'messages of a %s are printed and parsed with the names from the papers',
  (protocol) => {
    const vote = protocol === 'log' ? 'slot-accepted' : 'broadcast-accepted';
    const hold: LinkFault = {
      type: 'links',
      effect: { kind: 'hold' },
      affectedLinks: { type: 'links', from: null, to: null },
      types: ['slot-prepare', vote],
    };
    expect(faultCommandText(hold, names)).toBe('hold prepare accepted');
    expect(faultSentence(hold, names, 'full')).toBe('prepare and accepted messages on all links are held');
    expect(parseFault(replaceMessageNames(faultCommandText(hold, names), protocol), names, crashOf)).toEqual({
      ok: true,
      value: hold,
    });
  },
);

test('different faults have different sentences', async () => {
  await fc.assert(
    fc.property(fault, fault, (one, other) => {
      const differs = faultCommandText(one, names) !== faultCommandText(other, names);
      expect(faultSentence(one, names, 'normal') !== faultSentence(other, names, 'normal')).toBe(differs);
    }),
  );
});

test('parseFault never throws, and every error is a sentence', async () => {
  const verbs = fc.constantFrom('loss', 'burst', 'delay', 'cut', 'hold', 'partition', 'crash', 'lie', 'reorder', '');
  const word = fc.constantFrom('p0', 'a3', '->', '|', 'of', 'promise', '20%', 'all', 'leave', '2', 'torn', 'x', '-1');
  await fc.assert(
    fc.property(verbs, fc.array(word, { maxLength: 8 }), (verb, words) => {
      const read = parseFault([verb, ...words].join(' '), names, crashOf);
      if (!read.ok) expect(read.reason).toMatch(/^\S.*[.?]$/);
    }),
    { numRuns: 500 },
  );
});

const [p0, p1, a2, a3, a4] = [0, 1, 2, 3, 4].map(nodeId);

const crashOf = (): string => 'a3 before-persist accept';

describe('valid fault commands', () => {
  const links = (what: FaultEffect, place: AffectedLinks, kinds: LinkFault['types'] = null) => ({
    type: 'links',
    effect: what,
    affectedLinks: place,
    types: kinds,
  });
  const link = (from: unknown, to: unknown) => ({ type: 'links', from, to }) as AffectedLinks;
  test.each([
    ['loss 20%', links({ kind: 'loss', ratio: 0.2 }, link(null, null))],
    ['loss a4 20%', links({ kind: 'loss', ratio: 0.2 }, { type: 'around', nodes: [a4 ?? nodeId(4)] })],
    ['loss 0.2 p0->a3', links({ kind: 'loss', ratio: 0.2 }, link([p0], [a3]))],
    ['loss 20% all → a3', links({ kind: 'loss', ratio: 0.2 }, link(null, [a3]))],
    [
      'delay 80-120ms acceptors -> proposers of accepted, promise',
      links({ kind: 'delay', minMs: 80, maxMs: 120 }, link([a2, a3, a4], [p0, p1]), ['promise', 'accepted']),
    ],
    ['delay 2s', links({ kind: 'delay', minMs: 2_000, maxMs: 2_000 }, link(null, null))],
    ['delay 1-2s', links({ kind: 'delay', minMs: 1_000, maxMs: 2_000 }, link(null, null))],
    ['delay 500ms-2s', links({ kind: 'delay', minMs: 500, maxMs: 2_000 }, link(null, null))],
    ['delay 80', links({ kind: 'delay', minMs: 80, maxMs: 80 }, link(null, null))],
    [
      'burst 5%',
      links({ kind: 'burst', burst: { enterRatio: 0.05, leaveRatio: 0.25, lossRatio: 1 } }, link(null, null)),
    ],
    ['cut 0 -> 3', links({ kind: 'loss', ratio: 1 }, link([p0], [a3]))],
    ['hold promises a3 -> p0', links({ kind: 'hold' }, link([a3], [p0]), ['promise'])],
    ['hold a3 -> p0 of promise', links({ kind: 'hold' }, link([a3], [p0]), ['promise'])],
    ['hold', links({ kind: 'hold' }, link(null, null))],
    [
      'crash a3 torn-persist accept 2',
      { type: 'plan-crash', node: a3, crash: { point: 'torn-persist', on: 'accept', nth: 2 } },
    ],
    [
      'partition p0,a3|p1 a4',
      {
        type: 'partition',
        groups: [
          [p0, a3],
          [p1, a4],
        ],
      },
    ],
  ])('%s', (text, value) => {
    expect(parseFault(text, names, crashOf)).toEqual({ ok: true, value });
  });
});

describe('an invalid fault command has an error message', () => {
  test.each([
    ['loss 2,5', '"2,5" is not a number. Write it without a comma, as in 2.5 or 1000.'],
    ['delay 1,5s', '"1,5s" is not a number. Write it without a comma, as in 2.5 or 1000.'],
    ['burst 5% leave 0,5', '"0,5" is not a number. Write it without a comma, as in 2.5 or 1000.'],
    ['loss 200', 'A loss must be from 0 to 100%, such as 20% or 0.2.'],
    [
      'loss a9 20%',
      'There is no node a9. Valid names: p0 to p1, a2 to a4, l5, c6, proposers, acceptors, learners, clients.',
    ],
    ['loss 20% acceptor -> p0', 'There is no node acceptor; did you mean acceptors?'],
    ['loss 20% -> a3', 'Name a sender before "->", or write "all" for every node.'],
    ['loss 20% p0 ->', 'Name a receiver after "->", or write "all" for every node.'],
    ['loss 20% p0 -> a3 -> a4', 'Expected a node, found "->".'],
    ['loss 20% of promis', 'There is no message type "promis"; did you mean promise?'],
    ['loss 20% of', 'Expected a message type after "of", such as promise.'],
    ['burst 5% leave', 'The number after "leave" must be from 0 to 100%, such as 20% or 0.2.'],
    ['delay 120-80ms', 'Write a delay as 100ms or 80-120ms; the longest allowed is 60000ms.'],
    ['delay soon', 'Write a delay as 100ms or 80-120ms; the longest allowed is 60000ms.'],
    ['cut', 'Cut what? Write "cut FROM -> TO", or "cut NODE".'],
    [
      'cut p0 -> a3 of promise',
      '"cut" stops messages of all types. To stop only one type, write "loss 100% FROM -> TO of TYPE".',
    ],
    ['hold promis a3 -> p0', 'There is no message type "promis"; did you mean promise?'],
    ['partition p0 a3', 'Separate two or more groups with |, as in "partition p0 | others".'],
    ['partition p0 a3 | a3 p1', 'a3 is in two groups, but a node can be in only one.'],
    [
      'crash a3',
      'Crash at which point? Choose from ' +
        'before-persist (before a disk write), torn (during the write), after-persist (after the write) or ' +
        'before-send (before sending a message).',
    ],
    ['crash a3 befor-persist accept', '"befor-persist" is not a crash point; did you mean before-persist?'],
    [
      'crash a3 torn',
      'At which message should the node crash? Add its type at the end, as in "crash a3 before-persist accept".',
    ],
    [
      'crash a3 torn accept 0',
      'Expected one positive number after the message type, found "0". ' +
        'For example, "accept 2" crashes the node at the 2nd accept message from now.',
    ],
    ['lie', 'Which node? Write "lie p0".'],
    ['lie a3 a4', '"a4" is not understood.'],
  ])('%s', (text, reason) => {
    expect(parseFault(text, names, crashOf)).toEqual({ ok: false, reason });
  });
});

describe('fault commands accept the message types that hosted programs define', () => {
  const guest = { lastAskedNode: null, sentTypes: [], requestCount: 0, answeredCount: 0, lastPrintedLine: '' };
  const hosted = ['n1', 'n2', 'n3'].map((label, index) => ({
    node: nodeId(index),
    label,
    roles: ['guest'] as const,
    hostedNode: guest,
  }));
  test.each([
    ['hold vote n2 -> n1', 'hold vote n2 -> n1', 'vote messages from n2 to n1 are held'],
    ['loss 20% of append vote', 'loss 20% of append vote', 'loss 20 % of append and vote messages'],
    ['hold n2', 'hold n2', 'messages from and to n2 are held'],
  ])('%s', (text, words, sentence) => {
    const read = parseFault(text, hosted, crashOf);
    if (!read.ok) throw new Error(read.reason);
    expect(faultCommandText(read.value, hosted)).toBe(words);
    expect(parseFault(words, hosted, crashOf)).toEqual(read);
    expect(faultSentence(read.value, hosted, 'full')).toContain(sentence);
  });
});

test.each([
  ['hold n7', 'There is no node n7. Valid names: n0.'],
  ['loss 100% of Append', 'No node has sent a message of type "Append"; did you mean append?'],
  ['hold appends', 'No node has sent a message of type "appends"; did you mean append?'],
  [
    'crash n0 torn append',
    'Only the built-in protocols can crash at a message. Write "kill n0" to crash the node at once.',
  ],
])('among nodes with their own message types, "%s" is refused', (text, reason) => {
  const hostedNode = { ...emptyHostedNode, sentTypes: ['append'] };
  const names = [{ node: nodeId(0), label: 'n0', roles: ['guest'] as const, hostedNode }];
  expect(parseFault(text, names, () => '')).toEqual({ ok: false, reason });
});
