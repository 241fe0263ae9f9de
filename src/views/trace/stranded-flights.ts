/**
 * The accepts and votes whose receiver has died. A real one ends with the process, but a running simulation keeps it
 * until it is due, so a new process may still get it. The trace does not say whether it was due earlier.
 */
import { keepNewest } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import { usesMulticast } from '../../paxos/configuration.js';
import type { Message } from '../../paxos/message.js';
import { isSimulatedRun } from '../../schema/run-origin.js';
import type { TraceRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { fateOfSent, type MessageFate } from './message-fate.js';

const strandedFlightsMax = 1_000;
const keptTypes: readonly Message['type'][] = [
  'accept',
  'slot-accept',
  'accepted',
  'slot-accepted',
  'broadcast-accepted',
];

type Strandable = {
  readonly to: NodeId;
  readonly message: Message;
  readonly sentAtMs: number;
  readonly sinceMs: number;
  readonly fate: MessageFate;
};

export class StrandedFlights<Flight extends Strandable> {
  private readonly flights = new Map<string, Flight>();
  private readonly disks = new Map<NodeId, string>();
  private isSimulated = false;
  /** Whether a message is addressed to a disk, so that a wiped receiver refuses it. */
  private namesDisk = false;
  private isPaused = false;

  fork(): StrandedFlights<Flight> {
    return forkInto(new StrandedFlights<Flight>(), this);
  }

  /** Returns them as if their receivers had never died. */
  values(): Iterable<Flight> {
    return this.flights.values();
  }

  /** Takes a flight after each change. */
  note(text: string, flight: Flight): void {
    if (!this.isSimulated || !keptTypes.includes(flight.message.type)) return;
    if (flight.fate.end !== 'no receiver') this.flights.delete(text);
    else this.flights.set(text, { ...flight, fate: fateOfSent(false), sinceMs: flight.sentAtMs });
    keepNewest(this.flights, strandedFlightsMax);
  }

  delete(text: string): void {
    this.flights.delete(text);
  }

  fold(record: TraceRecord, exitedNodes: ReadonlySet<NodeId>): void {
    if (record.kind === 'run') {
      this.isSimulated = isSimulatedRun(record);
      this.namesDisk = !usesMulticast(record.preset.configuration);
    } else if (record.kind === 'pause') {
      // A paused simulation drops what is sent to a node that is down.
      this.isPaused = record.change !== 'resumed';
      for (const node of exitedNodes) this.#forget(node);
    } else if (record.kind === 'process') {
      const { subject, event } = record;
      if (event.type === 'spawned' && this.isPaused) this.#forget(subject);
      if (event.type !== 'ready') return;
      if (this.namesDisk && event.disk !== this.disks.get(subject)) this.#forget(subject);
      this.disks.set(subject, event.disk);
    }
  }

  #forget(receiver: NodeId): void {
    for (const [text, { to }] of this.flights) if (to === receiver) this.flights.delete(text);
  }
}
