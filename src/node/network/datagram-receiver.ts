/**
 * Turns incoming datagrams into inputs for the node, and injects network faults on the way. There are three stages:
 * check the header, decide at random whether to lose or delay the message, and decode the message. Errors are reported,
 * never thrown.
 */
import { createBurstLossTracker, deliveryFaultOf, drawDeliveryDelays, oneUndelayedCopy } from '../../faults/fate.js';
import { createHeldMessages, type ReleaseAction } from '../../faults/held-messages.js';
import { isHeldByRule, type MessageCopy } from '../../faults/rules.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { Input } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { GroupSubscription } from './group-subscription.js';
import type { Bugs } from '../../paxos/bugs.js';
import { type DatagramHeader, decodeHeader, decodeMessage, datagramRefusalReason } from '../../schema/wire/datagram.js';
import type { PeerAddress } from '../../schema/control.js';
import type { DatagramRefusalReason, DeliveryFaultRecord, RefusedDatagramRecord } from '../../schema/trace.js';
import type { Scheduler } from '../process/scheduler.js';
import type { ReceivedDatagram } from './udp.js';

export type ReceiverIdentity = {
  readonly node: NodeId;
  readonly disk: string;
  readonly cluster: string;
  readonly configurationDigest: number;
  readonly bugs: Bugs;
  /**
   * Whether to pass the sender's disk id to the protocol with each message, as a replicated log requires. A disk id is
   * a random id that changes when a node loses its storage.
   */
  readonly needsSenderDisk: boolean;
  /** The multicast group of a node in an atomic broadcast; null if the cluster uses unicast. */
  readonly subscription: GroupSubscription | null;
};

/** A datagram that passed all checks. `senderDisk` is the disk id of its sender. */
type AdmittedDatagram = { readonly datagram: ReceivedDatagram; readonly senderDisk: string };

export type DatagramReceiver = {
  receive(arrival: ReceivedDatagram): void;
  /** Delivers or drops one copy of a message that a fault rule is holding back. Does nothing if no copy is held. */
  release(key: MessageKey, how: ReleaseAction): void;
};

export function createDatagramReceiver(options: {
  readonly identity: ReceiverIdentity;
  readonly peers: () => ReadonlyMap<NodeId, PeerAddress>;
  readonly faultSettings: () => FaultSettings;
  readonly scheduler: Scheduler;
  readonly onInput: (input: Input, cause: MessageKey) => void;
  readonly reportMessageFate: (told: Pick<DeliveryFaultRecord, 'kind' | 'message' | 'fate' | 'delayMs'>) => void;
  readonly reportRefusal: (refused: RefusedDatagram) => void;
}): DatagramReceiver {
  const { identity, scheduler } = options;
  const { subscription } = identity;
  const addressee = subscription === null ? identity : { ...identity, group: subscription.groupNodeId };
  const links = createBurstLossTracker();

  const refuse = (
    { bytes, sender }: ReceivedDatagram,
    why: { readonly reason: DatagramRefusalReason; readonly found?: string },
    message: MessageKey | null,
  ): void => {
    const address = `${sender.address}:${sender.port}`;
    const { reason, found } = why;
    const what = found === undefined ? {} : { found };
    options.reportRefusal({ kind: 'refused', reason, ...what, bytes: bytes.length, address, message });
  };

  const deliver = ({ datagram, senderDisk }: AdmittedDatagram, key: MessageKey): void => {
    const decoded = decodeMessage(datagram.bytes);
    const { from } = key;
    if (!decoded.ok) refuse(datagram, decoded, key);
    else if (identity.needsSenderDisk)
      options.onInput({ type: 'message', from, message: decoded.message, disk: senderDisk }, key);
    else options.onInput({ type: 'message', from, message: decoded.message }, key);
  };

  const held = createHeldMessages<AdmittedDatagram>({
    deliver,
    reportHeldOrLost: (message, told) => options.reportMessageFate({ kind: 'fate', message, fate: told, delayMs: 0 }),
  });

  const carry = (admitted: AdmittedDatagram, copy: MessageCopy): void => {
    const { key } = copy;
    const settings = options.faultSettings();
    const bad = links.updateLinkBursts(settings, copy);
    const delaysMs = drawDeliveryDelays(settings, scheduler.pace, copy, bad);
    if (delaysMs === oneUndelayedCopy) {
      deliver(admitted, key);
      return;
    }
    if (delaysMs.length > 0 && isHeldByRule(settings, copy)) {
      const isKept = delaysMs.map(() => held.add(key, admitted)).some(Boolean);
      if (!isKept) options.reportMessageFate({ kind: 'fate', message: key, fate: 'lost', delayMs: 0 });
      return;
    }
    const named = deliveryFaultOf(delaysMs, scheduler.pace);
    if (named !== null) options.reportMessageFate({ kind: 'fate', message: key, ...named });
    for (const [index, delayMs] of delaysMs.entries()) {
      if (delayMs === 0) deliver(admitted, key);
      // If the user changes the speed (`pace`) while the message waits, the scheduler calls this function to get the
      // new delay. `drawDeliveryDelays` reuses the same random numbers, so the second call cannot decide to drop the
      // message.
      else
        scheduler.hold(
          (pace) => drawDeliveryDelays(settings, pace, copy, bad)[index] ?? 0,
          () => deliver(admitted, key),
        );
    }
  };

  return {
    receive(datagram) {
      if (datagram.refusal !== undefined) {
        refuse(datagram, { reason: datagram.refusal }, null);
        return;
      }
      const decoded = decodeHeader(datagram.bytes);
      if (!decoded.ok) {
        refuse(datagram, decoded, null);
        return;
      }
      const { header } = decoded;
      if (subscription !== null && isFromSelf(header, identity)) return;
      const { from, incarnation, step, type } = header;
      const part = subscription === null ? header.part : header.part + subscription.placeAmongReceiversOf(from);
      const key = { from, incarnation, step, part };
      const refusal = datagramRefusalReason(header, addressee, options.peers());
      if (refusal !== null) refuse(datagram, { reason: refusal }, key);
      else carry({ datagram, senderDisk: header.disk }, { key, to: identity.node, type });
    },
    release(key, how) {
      held.release(key, how);
    },
  };
}

/** Whether the datagram is this node's own multicast, looped back to it. */
const isFromSelf = (header: DatagramHeader, me: ReceiverIdentity): boolean =>
  header.from === me.node && header.disk === me.disk;

// Rate-limits the trace records about refused datagrams, so that a flood of invalid datagrams cannot fill the trace. In
// each time window, the first few refusals get a record each. The rest are summed up by reason when the window ends.

export type RefusedDatagram = Omit<RefusedDatagramRecord, 'node' | 'incarnation' | 'sequence' | 'atMs' | 'datagrams'>;
export type RefusalSummary = RefusedDatagram & Pick<RefusedDatagramRecord, 'datagrams'>;

export type RefusalCounter = {
  add(refused: RefusedDatagram): void;
  /** Reports the refusals that have been counted but not yet reported. */
  flush(): void;
};

/** Number of refusals that are reported separately in each time window. Further refusals are counted together. */
export const separateRefusalReportsMax = 20;
const refusalWindowMs = 250;

export function createRefusalCounter(options: {
  readonly report: (refused: RefusalSummary) => void;
  readonly schedule: (delayMs: number, call: () => void) => void;
}): RefusalCounter {
  const bundles = new Map<DatagramRefusalReason, RefusalSummary>();
  let told = 0;
  const flush = (): void => {
    for (const bundle of bundles.values()) options.report(bundle);
    bundles.clear();
  };
  return {
    add(refused) {
      if (told === 0) {
        options.schedule(refusalWindowMs, () => {
          told = 0;
          flush();
        });
      }
      told++;
      if (told <= separateRefusalReportsMax) options.report({ ...refused, datagrams: 1 });
      else bundles.set(refused.reason, { ...refused, datagrams: (bundles.get(refused.reason)?.datagrams ?? 0) + 1 });
    },
    flush,
  };
}
