/**
 * The in-process network between hosted programs (the user's programs under test). It loses and delays messages at
 * random, by the same fault rules as the Paxos simulator. The random numbers come from the seed.
 *
 * Client messages are exempt from network-wide fault rules, so that a wrong or missing answer can be blamed on the
 * programs. Only a rule that names the client can affect its messages.
 */
import { createBurstLossTracker, deliveryFaultOf, drawDeliveryDelays } from '../../faults/fate.js';
import { createHeldMessages, type HeldMessages, type ReleaseAction } from '../../faults/held-messages.js';
import { paces } from '../../faults/pace.js';
import { isHeldByRule } from '../../faults/rules.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { NetworkParticipant, TraceReporter } from '../programs/trace-reports.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { formatThousands } from '../../views/words/words.js';

export type HostedEnvelope = {
  readonly key: MessageKey;
  readonly from: NetworkParticipant;
  /**
   * The `src` field of the message. Usually this is the name of the participant `from`. A node that forwards a client's
   * request may put the client's name here instead.
   */
  readonly src: string;
  readonly to: NetworkParticipant;
  /** A program is given the text, so a message for one keeps only the field `type` here. */
  readonly body: MessageBody;
  /** The body as JSON text. The sender's own formatting is kept where possible. */
  readonly text: string;
};

type Envelope = Pick<HostedEnvelope, 'key' | 'from' | 'to'>;

export type NetworkOptions<Mail extends Envelope> = {
  readonly traceReporter: Pick<TraceReporter, 'reportMessageFate'>;
  readonly isClient: (node: NodeId) => boolean;
  readonly deliver: (envelope: Mail) => void;
  /** Returns the message type as the program names it. Fault rules can match on this type. */
  readonly messageTypeOf: (envelope: Mail) => string;
  readonly byteCountOf: (envelope: Mail) => number;
  readonly warn: (text: string) => void;
};

/** Each delayed message costs memory until it arrives. Only a flood under a delay of seconds reaches this number. */
export const delayedMessagesMax = 100_000;
/** The limit on the size of the messages that wait in one place, such as all that are delayed. */
export const inFlightMebibytesMax = 64;
export const inFlightBytesMax = inFlightMebibytesMax * 2 ** 20;

export class HostedNetwork<Mail extends Envelope = HostedEnvelope> {
  readonly #options: NetworkOptions<Mail>;
  readonly #links = createBurstLossTracker();
  readonly #held = new Map<NodeId, HeldMessages<Mail>>();
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #heldBytes = new WeakMap<MessageKey, number>();
  #delayedBytes = 0;
  faultSettings: FaultSettings;
  /** The faults that apply to messages from and to clients. */
  #clientFaults: FaultSettings;
  #isQuiet = true;
  #hasOverflowed = false;

  constructor(settings: FaultSettings, options: NetworkOptions<Mail>) {
    this.#options = options;
    this.faultSettings = settings;
    this.#clientFaults = settings;
    this.setFaults(settings);
  }

  setFaults(settings: FaultSettings): void {
    this.faultSettings = settings;
    const isClient = (node: NodeId | null): boolean => node !== null && this.#options.isClient(node);
    this.#clientFaults = {
      ...settings,
      rules: settings.rules.filter(({ from, to }) => isClient(from) || isClient(to)),
    };
    this.#isQuiet = settings.rules.length === 0 && settings.groups.length === 0;
  }

  send(envelope: Mail): void {
    if (this.#isQuiet) {
      this.#options.deliver(envelope);
      return;
    }
    const { key, from, to } = envelope;
    const { isClient, traceReporter } = this.#options;
    const settings = isClient(from.node) || isClient(to.node) ? this.#clientFaults : this.faultSettings;
    const copy = { key, to: to.node, type: `json:${this.#options.messageTypeOf(envelope)}` as const };
    const bursts = this.#links.updateLinkBursts(this.faultSettings, copy);
    const drawnMs = drawDeliveryDelays(
      settings,
      paces.full,
      copy,
      // Messages to or from a client use `#clientFaults`, and are exempt from bursts of loss.
      settings === this.faultSettings ? bursts : undefined,
    );
    const bytes = this.#options.byteCountOf(envelope);
    const delaysMs = drawnMs.filter((delayMs) => delayMs === 0 || this.#admitDelayed(bytes));
    const fate = deliveryFaultOf(delaysMs, paces.full);
    if (fate !== null) traceReporter.reportMessageFate(to, key, fate.fate, fate.delayMs);
    const isHeld = isHeldByRule(settings, copy);
    for (const delayMs of delaysMs) this.#schedule(delayMs, bytes, () => this.#arrive(envelope, isHeld));
  }

  /**
   * Delivers or drops a message that a fault rule is holding back. Returns false if no such message is held for the
   * node.
   */
  release(node: NodeId, key: MessageKey, how: ReleaseAction): boolean {
    return this.#held.get(node)?.release(key, how) ?? false;
  }

  /** Drops the held messages for a node whose program has exited. */
  dropMessagesFor(node: NodeId): void {
    this.#held.delete(node);
  }

  close(): void {
    for (const timer of this.#timers) clearTimeout(timer);
  }

  /** Whether there is room for another delayed message. Warns the first time that there is none. */
  #admitDelayed(bytes: number): boolean {
    const areMany = this.#timers.size >= delayedMessagesMax;
    if (!areMany && this.#delayedBytes + bytes <= inFlightBytesMax) return true;
    const limit = areMany ? formatThousands(delayedMessagesMax) : `${inFlightMebibytesMax} MiB of`;
    if (!this.#hasOverflowed)
      this.#options.warn(
        `${limit} delayed messages are in flight, which is the limit, ` +
          'so further ones are lost: send fewer messages, or shorten the delay',
      );
    this.#hasOverflowed = true;
    return false;
  }

  #schedule(delayMs: number, bytes: number, act: () => void): void {
    if (delayMs === 0) {
      act();
      return;
    }
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      this.#delayedBytes -= bytes;
      act();
    }, delayMs);
    this.#timers.add(timer);
    this.#delayedBytes += bytes;
  }

  #arrive(envelope: Mail, isHeld: boolean): void {
    const { byteCountOf, deliver, traceReporter } = this.#options;
    if (!isHeld) {
      deliver(envelope);
      return;
    }
    const { to, key } = envelope;
    let held = this.#held.get(to.node);
    if (held === undefined) {
      held = createHeldMessages<Mail>({
        deliver,
        reportHeldOrLost: (each, what) => traceReporter.reportMessageFate(to, each, what, 0),
      });
      this.#held.set(to.node, held);
    }
    this.#heldBytes.set(key, byteCountOf(envelope));
    const bytes = [...held.keys(), key].reduce((sum, each) => sum + (this.#heldBytes.get(each) ?? 0), 0);
    if (bytes > inFlightBytesMax || !held.add(key, envelope)) traceReporter.reportMessageFate(to, key, 'lost', 0);
  }
}
