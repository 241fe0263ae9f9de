/**
 * A session over a simulated cluster whose clock the test controls. It has the records of the real protocol, without
 * processes.
 */
import { createMachine } from '../../src/protocols/machines.js';
import { paces } from '../../src/faults/pace.js';
import type { Preset } from '../../src/schema/preset.js';
import { isPauseRequest, type Session, type SessionAnswer, type SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { answerRequest } from '../../src/sim/simulated-session.js';
import { createWorld } from '../../src/sim/world/world.js';
import { asMerged } from './as-merged.js';

export type WorldSession = Session & {
  /** Lets virtual time pass. */
  advanceTo(atMs: number): void;
  readonly requests: readonly SessionRequest[];
};

export function createWorldSession(preset: Preset, mayControl = true): WorldSession {
  const records: TraceRecord[] = [];
  const listeners = new Set<(records: readonly TraceRecord[]) => void>();
  const requests: SessionRequest[] = [];
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
    for (const listener of listeners) listener([record]);
  };
  const world = createWorld({ preset, seed: 7, pace: paces.normal, onRecord, createMachine });
  const request = (request: SessionRequest): SessionAnswer => {
    requests.push(request);
    if (!mayControl) return { ok: false, reason: 'Only the control token may change this run.' };
    if (request.type === 'pace') return { ok: false, reason: 'A simulated run has one pace.' };
    if (request.type === 'step-cluster') return { ok: false, reason: 'The test moves the clock.' };
    if (request.type === 'next-decree' || request.type === 'propose' || isPauseRequest(request))
      return answerRequest(world, preset, request);
    if (request.type === 'faults') world.setFaults(request.rules, request.groups);
    else if (request.type === 'held') {
      const isThere = world.release(request.node, request.message, request.how);
      if (!isThere) return { ok: false, reason: 'No such message is held there.' };
    } else if (request.type === 'load') return { ok: false, reason: 'No load here.' };
    else world.act(request);
    return { ok: true };
  };
  return {
    kind: 'live',
    mayControl,
    requests,
    subscribe(listener) {
      listener(asMerged(records));
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    request: async (wish) => request(wish),
    ended: new Promise(() => {}),
    close: async () => {},
    advanceTo: (atMs) => void world.runUntil(() => false, { atMs, events: 1_000_000 }),
  };
}
