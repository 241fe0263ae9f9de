/** Keeps a run without a clock to what the protocol assumes of its links. */
import { linkKey } from '../../../checker/progress/link-conditions.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Assumptions } from '../../../paxos/settings/assumptions.js';
import type { Datagram } from '../../../sim/world/process.js';

/** A crash at either end may lose a message, as it breaks a TCP connection. */
type Crashes = { ofSender: boolean; ofReceiver: boolean };

type Link = {
  /** The messages that can still arrive for the first time, in the order of their sending. */
  readonly waiting: Map<Datagram, Crashes>;
  latest: Datagram | null;
  lastDueAtMs: number;
};

export class AssumedLinks {
  readonly #links = new Map<number, Link>();

  constructor(private readonly assumptions: Assumptions) {}

  noteSent(datagram: Datagram): void {
    this.#linkOf(datagram).waiting.set(datagram, { ofSender: false, ofReceiver: false });
  }

  /** Returns the messages that must arrive before this one, and then this one. Empty if it can arrive no more. */
  arrivalsUpTo(datagram: Datagram): readonly Datagram[] {
    const { orderedLinks, noLoss, noDuplicates } = this.assumptions;
    const { waiting, latest } = this.#linkOf(datagram);
    if (!waiting.has(datagram)) return noDuplicates || (orderedLinks && latest !== datagram) ? [] : [datagram];
    const before: Datagram[] = [];
    for (const [earlier, { ofReceiver }] of orderedLinks && noLoss ? waiting : []) {
      if (earlier === datagram) break;
      const mayBeLost = ofReceiver || earlier.key.incarnation < datagram.key.incarnation;
      if (!mayBeLost) before.push(earlier);
    }
    return [...before, datagram];
  }

  noteDelivered(datagram: Datagram): void {
    const link = this.#linkOf(datagram);
    const crashes = link.waiting.get(datagram);
    link.latest = datagram;
    if (crashes === undefined) return;
    for (const earlier of this.assumptions.orderedLinks ? link.waiting.keys() : [datagram]) {
      link.waiting.delete(earlier);
      if (earlier === datagram) break;
    }
    // The receiver's new connection has begun, and has no gaps.
    if (crashes.ofReceiver) for (const later of link.waiting.values()) later.ofReceiver = false;
  }

  noteCrash(node: NodeId): void {
    for (const { waiting } of this.#links.values())
      for (const [{ from, to }, crashes] of waiting) {
        crashes.ofSender ||= from === node;
        crashes.ofReceiver ||= to === node;
      }
  }

  /** Returns the messages that must still arrive, those of each link in their order. */
  owed(): readonly Datagram[] {
    const all = this.assumptions.noLoss ? [...this.#links.values()].flatMap(({ waiting }) => [...waiting]) : [];
    return all.flatMap(([datagram, { ofSender, ofReceiver }]) => (ofSender || ofReceiver ? [] : datagram));
  }

  /** Once messages come on time: returns when this one arrives, if it is not held up before `atMs`. */
  dueAtMs(datagram: Datagram, atMs: number): number {
    const link = this.#linkOf(datagram);
    link.lastDueAtMs = this.assumptions.orderedLinks ? Math.max(link.lastDueAtMs, atMs) : atMs;
    return link.lastDueAtMs;
  }

  /** Swaps the messages of each ordered link among their places in the list, so that none overtakes another. */
  inOrder(datagrams: readonly Datagram[]): readonly Datagram[] {
    if (!this.assumptions.orderedLinks) return datagrams;
    const newestFirst = datagrams.toSorted(
      ({ key: a }, { key: b }) => b.incarnation - a.incarnation || b.step - a.step || b.part - a.part,
    );
    const byLink = new Map<Link, Datagram[]>();
    for (const datagram of newestFirst) getOrAdd(byLink, this.#linkOf(datagram), () => []).push(datagram);
    return datagrams.map((datagram) => byLink.get(this.#linkOf(datagram))?.pop() ?? datagram);
  }

  #linkOf({ from, to }: Datagram): Link {
    return getOrAdd(this.#links, linkKey(from, to), () => ({ waiting: new Map(), latest: null, lastDueAtMs: 0 }));
  }
}
