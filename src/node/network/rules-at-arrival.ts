/**
 * Finds the fault rules under which a datagram reached the socket. A node that is paused, or in a slow step, reads it
 * only later. So at each change of the rules, the supervisor puts a mark into such a node's socket, and sends the new
 * rules with the same serial number on the link.
 *
 * The two arrive in any order, and a full socket drops the mark. So when either arrives, we first read the whole
 * socket, and then pass on each datagram with all the rules that were in force between the marks around it.
 */
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { decodeRuleMark } from '../../schema/wire/rule-mark.js';

type RulesAtArrivalOptions<Datagram> = {
  readonly cluster: string;
  readonly node: NodeId;
  drain(drained: () => void): void;
  /** `candidates` has one entry, unless a mark is lost. It has none if the datagram came before the first rules. */
  pass(datagram: Datagram, candidates: readonly FaultSettings[]): void;
};

/** A mark counts as lost after so many drains. One reads some thousand datagrams at most, and a socket holds more. */
const drainsMax = 16;

export class RulesAtArrival<Datagram extends { readonly bytes: Uint8Array }> {
  /** The rules that an unread datagram may have met. The oldest come first, and the last are in force. */
  #history: { readonly serial: number; readonly settings: FaultSettings }[] = [];
  /** What we have read, divided at the marks. Empty <=> we are not reading the whole socket. */
  #sections: { readonly serial: number; readonly datagrams: Datagram[] }[] = [];
  /** That of the latest mark that was read, or given up. */
  #readSerial = 0;
  #drainsLeft = 0;
  #waitingCalls: { readonly serial: number; call(): void }[] = [];

  constructor(private readonly options: RulesAtArrivalOptions<Datagram>) {}

  get knowsRules(): boolean {
    return this.#history.length > 0;
  }

  /** Without `serial`, the rules have no mark, and apply to all that is unread. */
  change(settings: FaultSettings, serial: number | undefined): void {
    if (serial === undefined) {
      this.#history = [{ serial: this.#history.at(-1)?.serial ?? 0, settings }];
      return;
    }
    this.#history.push({ serial, settings });
    this.#readSocket();
  }

  /** Returns false if the caller is to handle the datagram, under the present rules. */
  take(datagram: Datagram): boolean {
    const mark = decodeRuleMark(this.options.cluster, datagram.bytes);
    if (mark === null) {
      this.#sections.at(-1)?.datagrams.push(datagram);
      return this.#sections.length > 0;
    }
    if (mark.node === this.options.node && mark.serial > this.#readSerial) {
      this.#readSocket();
      this.#readSerial = mark.serial;
      this.#sections.push({ serial: mark.serial, datagrams: [] });
    }
    return true;
  }

  /** Makes the call once no datagram waits here, or none that is ahead of the mark `serial`. */
  afterPassing(call: () => void, serial = Number.POSITIVE_INFINITY): void {
    if (this.#sections.length === 0) call();
    else this.#waitingCalls.push({ serial, call });
  }

  #readSocket(): void {
    this.#drainsLeft = drainsMax;
    if (this.#sections.length > 0) return;
    this.#sections.push({ serial: this.#readSerial, datagrams: [] });
    const onDrained = (): void => {
      if (this.#readSerial === this.#history.at(-1)?.serial || --this.#drainsLeft === 0) this.#passAll();
      else this.options.drain(onDrained);
    };
    this.options.drain(onDrained);
  }

  #passAll(): void {
    const sections = this.#sections.splice(0);
    for (const [index, { serial, datagrams }] of sections.entries()) {
      this.#callUpTo(serial);
      const candidates = this.#rulesBetween(serial, sections[index + 1]?.serial ?? Number.POSITIVE_INFINITY);
      for (const datagram of datagrams) this.options.pass(datagram, candidates);
    }
    this.#history = this.#history.slice(-1);
    this.#readSerial = Math.max(this.#readSerial, this.#history[0]?.serial ?? 0);
    this.#callUpTo(Number.POSITIVE_INFINITY);
  }

  #callUpTo(serial: number): void {
    const due = this.#waitingCalls.filter((each) => each.serial <= serial);
    this.#waitingCalls = this.#waitingCalls.filter((each) => each.serial > serial);
    for (const { call } of due) call();
  }

  #rulesBetween(fromSerial: number, toSerial: number): readonly FaultSettings[] {
    const first = this.#history.findLastIndex(({ serial }) => serial <= fromSerial);
    return this.#history
      .filter(({ serial }, index) => index >= first && serial < toSerial)
      .map(({ settings }) => settings);
  }
}
