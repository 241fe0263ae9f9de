/** Lets time pass in a manual world whose links have delays. */
import { drawDeliveryDelays } from '../../faults/fate.js';
import { paces } from '../../faults/pace.js';
import { deliverMessage, discardOldTimers, expireNextDueTimer, type ManualWorld } from './manual-world.js';
import type { Datagram } from './process.js';

export const hasSlowLinks = ({ settings }: ManualWorld): boolean =>
  settings.rules.some(({ delayMaxMs }) => delayMaxMs > 0);

/**
 * Delivers the next message or fires the next timer, whichever is due first, and advances the clock to that time.
 * Returns false if nothing is due by `untilMs`. A message's delay begins when this function first sees the message.
 */
export function runNextDueEvent(world: ManualWorld, untilMs: number): boolean {
  let next: { readonly datagram: Datagram; readonly atMs: number } | null = null;
  for (const datagram of world.inFlight) {
    const atMs = arrivalOf(world, datagram);
    if (atMs <= untilMs && (next === null || atMs < next.atMs)) next = { datagram, atMs };
  }
  discardOldTimers(world);
  if (expireNextDueTimer(world, next?.atMs ?? untilMs)) return true;
  if (next === null) return false;
  world.clockMs = Math.max(world.clockMs, next.atMs);
  deliverMessage(world, next.datagram);
  return true;
}

function arrivalOf({ arrivals, settings, clockMs }: ManualWorld, datagram: Datagram): number {
  const known = arrivals.get(datagram);
  if (known !== undefined) return known;
  const { key, from, to, message } = datagram;
  const [delayMs = 0] = drawDeliveryDelays(settings, paces.full, { key: { ...key, from }, to, type: message.type });
  arrivals.set(datagram, clockMs + delayMs);
  return clockMs + delayMs;
}
