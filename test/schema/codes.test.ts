/**
 * The bytes of each message and disk record as released versions write them, one line for each type code. If a line
 * fails, the program would misread disks or datagrams of other versions: fix the codec, never the line. A new type code
 * needs a new line.
 */
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import type { PersistRecord } from '../../src/paxos/effect.js';
import { isLogMessage, type Message } from '../../src/paxos/message.js';
import { protocolLayouts } from '../../src/protocols/layouts.js';
import { decodeHeader, decodeMessage, encodeDatagram, messageTypeOffset } from '../../src/schema/wire/datagram.js';
import { decodeDiskRecord, diskRecordTable, encodeDiskRecord } from '../../src/schema/wire/disk-records.js';
import { messageTable, messageTraits, messageTypes } from '../../src/schema/wire/messages.js';

const header = {
  cluster: '0123456789abcdef',
  configurationDigest: 0x0a0b0c0d,
  from: nodeId(1),
  incarnation: 2,
  disk: 'fedcba9876543210',
  to: nodeId(3),
  toDisk: '0000000000000000',
  step: 4,
  part: 5,
};
/** The bytes of `header`, up to the code of the message. */
const headerBytes = [
  '5058' + '01' + '0123456789abcdef' + '0a0b0c0d' + '00000001' + '00000002' + 'fedcba9876543210',
  '00000003' + '0000000000000000' + '00000004' + '00000005',
].join('');

const decree = decreeNumber(7);
const slot = decreeNumber(8);
const ballot = { round: 9, node: nodeId(2) };
const proposal = { ballot, value: 'zü' };
const roles = { proposers: [nodeId(0)], acceptors: [nodeId(1), nodeId(2)], learners: [] };
const configuration = {
  number: 1,
  from: slot,
  members: [{ node: nodeId(2), seat: nodeId(102), disk: 'fedcba9876543210' }],
  quorums: { phase1: 1, phase2: 1 },
};

const messages: readonly (readonly [string, Message])[] = [
  ['00000000010000000200000003', { type: 'token', election: 1, candidate: nodeId(2), hops: 3 }],
  ['010000000100000002', { type: 'token-ack', election: 1, candidate: nodeId(2) }],
  ['020000000100000002000100000000000200000001000000020000', { type: 'role', election: 1, leader: nodeId(2), roles }],
  ['0300000001', { type: 'role-ack', election: 1 }],
  ['040000000100000002000100000000000200000001000000020000', { type: 'start', election: 1, leader: nodeId(2), roles }],
  ['0500000001', { type: 'start-ack', election: 1 }],
  ['06', { type: 'start-query' }],
  ['0700000007000000010000000200037ac3bc', { type: 'request', decree, session: 1, sequence: 2, value: 'zü' }],
  ['08000000070000000900000002', { type: 'prepare', decree, ballot }],
  ['0900000007000000090000000201000000090000000200037ac3bc', { type: 'promise', decree, ballot, accepted: proposal }],
  ['0a00000007000000090000000200037ac3bc', { type: 'accept', decree, proposal }],
  ['0b00000007000000090000000200037ac3bc', { type: 'accepted', decree, proposal }],
  [
    '0c0000000700000009000000020000000a00000000',
    { type: 'rejected', decree, ballot, promised: { round: 10, node: nodeId(0) } },
  ],
  ['0d00000007000000090000000200037ac3bc', { type: 'decision', decree, proposal }],
  ['0e00000007', { type: 'decision-ack', decree }],
  ['0f00000007', { type: 'query', decree }],
  ['100000000100037ac3bc', { type: 'client-request', session: 1, commands: 'zü' }],
  ['11000000010000000200037ac3bc', { type: 'read', session: 1, sequence: 2, operation: 'zü' }],
  ['120000000100037ac3bc', { type: 'client-reply', session: 1, answers: 'zü' }],
  ['13000000010100000002', { type: 'redirect', session: 1, leader: nodeId(2) }],
  ['14000000090000000200000008', { type: 'slot-prepare', ballot, from: slot }],
  [
    '15000000090000000200000008000000070000000100000002000100000008000000090000000200037ac3bc',
    {
      type: 'slot-promise',
      ballot,
      from: slot,
      compactedBelow: decree,
      stateVersion: 1,
      part: 0,
      parts: 2,
      pvalues: [{ slot, proposal }],
    },
  ],
  [
    '1600000009000000020000000800000007000200037ac3bc0000',
    { type: 'slot-accept', ballot, first: slot, values: ['zü', ''], decided: decree },
  ],
  ['170000000900000002000000080002', { type: 'slot-accepted', ballot, first: slot, count: 2 }],
  [
    '1800000009000000020000000a0000000000000008',
    { type: 'slot-rejected', ballot, promised: { round: 10, node: nodeId(0) }, slot },
  ],
  ['1900000009000000020000000100000007', { type: 'heartbeat', ballot, nonce: 1, decided: decree }],
  [
    '1a000000090000000200000001000000070000000800000009',
    { type: 'replica-status', ballot, nonce: 1, applied: decree, durable: slot, endSlot: decreeNumber(9) },
  ],
  ['1b00000001', { type: 'pre-vote', nonce: 1 }],
  ['1c0000000101010000000900000002', { type: 'pre-vote-reply', nonce: 1, hearsLeader: true, promised: ballot }],
  ['1d00000008', { type: 'catch-up', from: slot }],
  [
    '1e00000008000000090001000000090000000200037ac3bc',
    { type: 'decisions', first: slot, proposals: [proposal], endSlot: decreeNumber(9) },
  ],
  ['1f0000000800020100000001', { type: 'snapshot-request', slot, digest: 1, part: 2 }],
  ['2000000008000000010000000200037ac3bc', { type: 'snapshot', slot, digest: 1, part: 0, parts: 2, text: 'zü' }],
  ['21', { type: 'join' }],
  [
    '22000000080001000000010000000800010000000200000066fedcba987654321000010001',
    { type: 'join-reply', configurations: [configuration], applied: slot },
  ],
  ['230000000100000002000300037ac3bc', { type: 'submit', session: 1, first: 2, count: 3, commands: 'zü' }],
  ['24000000010000000200020000000400000005', { type: 'submit-ack', session: 1, acknowledgedUpTo: 2, above: [4, 5] }],
  [
    '25000000010001000000010000000800010000000200000066fedcba98765432100001000101',
    { type: 'acceptor-probe', nonce: 1, configuration, isActive: true },
  ],
  [
    '2600000001010100000009000000020000000700000008000000',
    {
      ...{
        type: 'acceptor-status',
        nonce: 1,
        hearsLeader: true,
        promised: ballot,
        decidedBelow: decree,
        endSlot: slot,
      },
      ...{ configuration: null, isActive: false },
    },
  ],
  [
    '2700000009000000020000000800020000000100000002',
    { type: 'broadcast-accepted', ballot, first: slot, digests: [1, 2] },
  ],
  [
    '28000000090000000200000008000000010000000800010000000200000066fedcba987654321000010001',
    { type: 'slot-prepare', ballot, from: slot, configuration },
  ],
  [
    '290000000900000002000000080000000700000001000000020000fedcba9876543210',
    {
      type: 'slot-promise',
      ballot,
      from: slot,
      compactedBelow: decree,
      stateVersion: 1,
      part: 0,
      parts: 2,
      pvalues: [],
      to: 'fedcba9876543210',
    },
  ],
  ['2a0000000100000002', { type: 'bootstrap-probe', start: 1, round: 2 }],
  ['2b0000000100000002', { type: 'bootstrap-empty', start: 1, round: 2 }],
  [
    '2c00000009000000020000000000000007000000080000000900000003',
    { type: 'replica-status', ballot, nonce: 0, applied: decree, durable: slot, endSlot: decreeNumber(9), history: 3 },
  ],
];

const records: readonly (readonly [string, PersistRecord])[] = [
  ['000000000700000009', { type: 'round', decree, round: 9 }],
  ['01000000070000000900000002', { type: 'promised', decree, ballot }],
  ['0200000007000000090000000200037ac3bc', { type: 'accepted', decree, proposal }],
  ['0300000007000000090000000200037ac3bc', { type: 'decided', decree, proposal }],
  ['0400000009', { type: 'log-round', round: 9 }],
  ['050000000900000002', { type: 'log-promised', ballot }],
  ['06000000090000000200000008000200037ac3bc0000', { type: 'log-accepted', ballot, first: slot, values: ['zü', ''] }],
  ['07000000080001000000090000000200037ac3bc', { type: 'log-decided', first: slot, proposals: [proposal] }],
  ['0800000008', { type: 'log-known', decided: slot }],
  [
    '090001000000010000000800010000000200000066fedcba987654321000010001',
    { type: 'log-members', configurations: [configuration] },
  ],
  ['0a0000000800000001000000037ac3bc', { type: 'log-snapshot', slot, digest: 1, text: 'zü' }],
  [
    '0b000000020100000009000000020400000008',
    {
      type: 'checkpoint',
      records: [
        { type: 'log-promised', ballot },
        { type: 'log-known', decided: slot },
      ],
    },
  ],
  ['0c0000000900000002fedcba9876543210', { type: 'log-promised', ballot, to: 'fedcba9876543210' }],
  [
    '0d0000000800000001000000037ac3bc00000007',
    { type: 'log-snapshot', slot, digest: 1, text: 'zü', compactedBelow: decree },
  ],
];

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('messages and disk records keep their released encoding', () => {
  test.each(messages.map(([hex, message], code) => ({ code, hex, message })))(
    'message $code, $message.type',
    ({ code, hex, message }) => {
      const bytes = Buffer.from(headerBytes + hex, 'hex');
      const { type } = message;
      expect(bytes[messageTypeOffset]).toBe(code);
      expect(decodeHeader(bytes)).toEqual({ ok: true, header: { ...header, type } });
      expect(decodeMessage(bytes)).toEqual({ ok: true, message });
      expect(hexOf(encodeDatagram(header, message))).toBe(headerBytes + hex);
    },
  );

  test.each(records.map(([hex, record], code) => ({ code, hex, record })))(
    'record $code, $record.type',
    ({ code, hex, record }) => {
      const bytes = Buffer.from(hex, 'hex');
      expect(bytes[0]).toBe(code);
      expect(decodeDiskRecord(bytes)).toEqual({ ok: true, record });
      expect(hexOf(encodeDiskRecord(record))).toBe(hex);
    },
  );

  test('each message type has a code', () => {
    expect(new Set(messages.map(([, { type }]) => type))).toEqual(new Set(messageTypes));
  });

  test('each message has senders and receivers in its protocol', () => {
    for (const [, message] of messages) {
      const traits = messageTraits(message.type);
      expect(
        Object.keys(traits).some((key) => key in protocolLayouts),
        message.type,
      ).toBe(true);
      expect(traits.log !== undefined, message.type).toBe(isLogMessage(message));
    }
  });

  test.each([
    { table: messageTable, stored: messages },
    { table: diskRecordTable, stored: records },
  ])('no code is left out, and none is used twice', ({ table, stored }) => {
    const codes = Object.values(table).flatMap((row) => Object.keys(row.codes).map(Number));
    expect(codes.sort((a, b) => a - b)).toEqual([...stored.keys()]);
  });
});
