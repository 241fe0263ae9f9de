/** Effects, disk records and facts are read as the same events in all protocols. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { type Effect, type NonCheckpointRecord, persist } from '../../src/paxos/effect.js';
import type { ProtocolEvent } from '../../src/schema/trace.js';
import {
  hasEvent,
  readDisk,
  readEffect,
  readFact,
  type ReportedEvent,
  type StepEvent,
} from '../../src/views/trace/step-events.js';

const [decree, next, afterNext] = [decreeNumber(4), decreeNumber(5), decreeNumber(6)];
const ballot = { round: 2, node: nodeId(1) };
const proposal = { ballot, value: 'x' };
const adopted = { type: 'adopted', ballot, from: decree, promises: [nodeId(1)] } as const;
const promise: NonCheckpointRecord = { type: 'log-promised', ballot };
const snapshot: NonCheckpointRecord = { type: 'log-snapshot', slot: decree, digest: 7, text: '' };

test.each<[Effect, StepEvent]>([
  [persist({ type: 'round', decree, round: 2 }), { type: 'began-round', decree, round: 2 }],
  [persist({ type: 'log-round', round: 2 }), { type: 'began-round', decree: null, round: 2 }],
  [persist({ type: 'promised', decree, ballot }), { type: 'promised', decree, ballot }],
  [persist(promise), { type: 'promised', decree: null, ballot }],
  [
    persist({ type: 'accepted', decree, proposal }),
    { type: 'accepted', decree, proposal, ballot, first: decree, values: ['x'] },
  ],
  [
    persist({ type: 'log-accepted', ballot, first: decree, values: ['x', 'y'] }),
    { type: 'accepted', decree: null, ballot, first: decree, values: ['x', 'y'] },
  ],
  [persist({ type: 'decided', decree, proposal }), { type: 'saved-decisions', decree, proposal, end: next }],
  [
    persist({ type: 'log-decided', first: decree, proposals: [proposal, proposal] }),
    { type: 'saved-decisions', decree: null, end: afterNext },
  ],
  [persist({ type: 'log-known', decided: next }), { type: 'saved-decisions', decree: null, end: next, isWhole: true }],
  [persist({ type: 'log-members', configurations: [] }), { type: 'saved-members', configurations: [] }],
  [persist(snapshot), { type: 'saved-snapshot', end: decree }],
  [persist({ type: 'checkpoint', records: [promise] }), { type: 'checkpoint', records: [promise] }],
  [
    { type: 'elected', election: 3 },
    { type: 'became-leader', ballot: null, election: 3 },
  ],
  [adopted, { type: 'became-leader', ballot }],
  [
    { type: 'chosen', decree, proposal },
    { type: 'learned', decree, proposal, counted: true, asProposer: true },
  ],
  [
    { type: 'decide', decree, proposal, counted: true },
    { type: 'learned', decree, proposal, counted: true, asProposer: false },
  ],
  [
    { type: 'decide', decree, proposal, counted: false },
    { type: 'learned', decree, proposal, counted: false, asProposer: false },
  ],
])('the effect %j is read as its event', (effect, event) => {
  expect(readEffect(effect)).toEqual(event);
});

test('an effect with one form only is its own event', () => {
  const effect: Effect = { type: 'propose', decree, proposal, adoptedFrom: null };
  expect(readEffect(effect)).toBe(effect);
});

test.each<[ProtocolEvent, ReportedEvent]>([
  [
    { type: 'promised', ballot },
    { type: 'promised', decree: null, ballot },
  ],
  [adopted, { type: 'became-leader', ballot }],
  [
    { type: 'accepted', ballot, first: decree, digests: [7] },
    { type: 'accepted', ballot, first: decree, digests: [7] },
  ],
  [
    { type: 'applied', slot: decree, digest: 7, history: 8 },
    { type: 'applied', decree, digest: 7, history: 8 },
  ],
  [
    { type: 'snapshot', slot: decree, digest: 7, history: 8, installed: true },
    { type: 'snapshot', decree, digest: 7, history: 8, installed: true },
  ],
])('the fact %j is read as its event', (fact, event) => {
  expect(readFact(fact)).toMatchObject(event);
});

test('the events of a disk include those in its checkpoint, in order', () => {
  const disk = readDisk([
    { type: 'checkpoint', records: [snapshot, promise] },
    { type: 'log-known', decided: next },
  ]);
  expect(disk.map(({ type }) => type)).toEqual(['saved-snapshot', 'promised', 'saved-decisions']);
});

test('a step that writes a checkpoint does not make the promises in it again', () => {
  expect(hasEvent({ effects: [persist(promise)] }, 'promised')).toBe(true);
  expect(hasEvent({ effects: [persist({ type: 'checkpoint', records: [promise] })] }, 'promised')).toBe(false);
});
