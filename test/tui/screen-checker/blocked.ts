/**
 * The oracle for the second row's claims about the future. It lets the run go on untouched, and reads the raw records.
 * It holds only where no partial loss is in force, and no repair is planned.
 */
import { labelOf } from '../../../src/paxos/configuration.js';
import { namedRequest } from './figures.js';
import type { Frame } from './reading.js';
import { type Request, recount, waiting } from './recount.js';

export type Watch = {
  frame(): Frame;
  /** In simulated time, without slow motion. */
  wait(ms: number): Promise<void>;
};

/** At full speed, a simulated message without a fault takes less than this. */
const baseFlightMs = 6;
const patienceMs = 30_000;

const isBlocked = ({ badge }: Frame): boolean => badge.text.startsWith('BLOCKED');

/** Returns the blocked requests that were answered all the same, or null if BLOCKED does not show. */
export async function answeredThoughBlocked({ frame, wait }: Watch): Promise<readonly Request[] | null> {
  const first = frame();
  if (!isBlocked(first)) return null;
  const rules = first.sorted.flatMap((record) => (record.kind === 'faults' ? record.settings.rules : []));
  const flightMs = baseFlightMs + Math.max(0, ...rules.map(({ delayMaxMs }) => delayMaxMs));
  // A prepare or a request that left before the fault still arrives, and its answer takes a second flight.
  await wait(2 * flightMs);
  const later = frame();
  const settled = hasOutrunFault(first, later) ? later : first;
  if (!isBlocked(settled)) return null;
  const blocked = requestsIn(settled);
  await wait(patienceMs);
  return recount(frame().sorted).requests.filter(
    (each) => each.answeredAtMs !== undefined && blocked.some((request) => isSame(request, each)),
  );
}

const countedTypes = ['accept', 'slot-accept', 'accepted', 'slot-accepted', 'broadcast-accepted', 'client-reply'];

/** Whether a message other than those left before the newest fault of `first`, and arrived after that frame. */
function hasOutrunFault(first: Frame, later: Frame): boolean {
  const faultAt = first.sorted.findLastIndex(({ kind }) => kind === 'faults' || kind === 'process');
  const earlySteps = new Set(
    first.sorted
      .slice(0, faultAt + 1)
      .flatMap((record) => (record.kind === 'step' ? `${record.node} ${record.incarnation} ${record.sequence}` : [])),
  );
  return later.sorted.slice(first.sorted.length).some((record) => {
    if (record.kind !== 'step' || record.input.type !== 'message' || record.cause === null) return false;
    const { from, incarnation, step } = record.cause;
    return !countedTypes.includes(record.input.message.type) && earlySteps.has(`${from} ${incarnation} ${step}`);
  });
}

export function requestsIn({ sorted }: Frame): readonly Request[] {
  const { requests, preset } = recount(sorted);
  if (preset.configuration.log === undefined) {
    const decree = sorted.findLast((record) => record.kind === 'decree')?.decree ?? 0;
    return waiting(requests).filter(({ number }) => number === decree);
  }
  const named = namedRequest({ requests });
  return named === undefined ? waiting(requests) : [named];
}

const isSame = (one: Request, later: Request): boolean =>
  one.client === later.client &&
  one.askedAtMs === later.askedAtMs &&
  one.text === later.text &&
  (one.number === null || one.number === later.number);

/** In a run that has come to rest: the running learners and replicas that know less than another, and are not named. */
export function unnamedLaggards({ sorted, rows: [, row = ''] }: Frame): readonly string[] {
  const { configuration } = recount(sorted).preset;
  const { learners, log } = configuration;
  const decree = sorted.findLast((record) => record.kind === 'decree')?.decree ?? 0;
  const known = new Map<number, number>();
  const running = new Set<number>();
  for (const record of sorted) {
    if (record.kind === 'process' && ['ready', 'resumed'].includes(record.event.type)) running.add(record.subject);
    if (record.kind === 'process' && ['exited', 'paused'].includes(record.event.type)) running.delete(record.subject);
    if (record.kind !== 'step') continue;
    for (const effect of record.effects) {
      if (effect.type === 'applied') known.set(record.node, effect.decree + 1);
      if (effect.type === 'snapshot') known.set(record.node, Math.max(known.get(record.node) ?? 0, effect.decree));
      if (log === undefined && effect.type === 'decide' && effect.decree === decree) known.set(record.node, 1);
    }
  }
  const most = Math.max(0, ...[...running].map((node) => known.get(node) ?? 0));
  // Many nodes are counted, and a reason for a wait may take all the room.
  if (/\d more are|\(i\)/.test(row)) return [];
  return (learners.length > 0 ? learners : (log?.members ?? []))
    .filter((node) => running.has(node) && (known.get(node) ?? 0) < most)
    .map((node) => labelOf(configuration, node))
    .filter((label) => !new RegExp(`\\b${label}\\b`).test(row));
}
