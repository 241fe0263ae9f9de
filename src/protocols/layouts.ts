/** The registry of layouts. It defines the names of the protocols, by which the other registries are indexed. */
import { courseLayout, guestsLayout } from '../guests/layout.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { broadcastLayout } from './broadcast/layout.js';
import { decreesLayout } from './decrees/layout.js';
import { logLayout } from './log/layout.js';
import { ownLayout } from './own/layout.js';

/** The first entry that matches a layout is its protocol. Single decrees need no settings, so they come last. */
export const protocolLayouts = {
  course: courseLayout,
  own: ownLayout,
  guests: guestsLayout,
  broadcast: broadcastLayout,
  log: logLayout,
  decrees: decreesLayout,
} as const;

export type Protocol = keyof typeof protocolLayouts;

const protocols = Object.keys(protocolLayouts) as readonly Protocol[];
const protocolByLayout = new WeakMap<ClusterLayout, Protocol>();

export function protocolOf(layout: ClusterLayout): Protocol {
  let protocol = protocolByLayout.get(layout);
  if (protocol === undefined) {
    protocol = protocols.find((name) => protocolLayouts[name].matches(layout)) ?? 'decrees';
    protocolByLayout.set(layout, protocol);
  }
  return protocol;
}
