/** Finds each planned "next decree VALUE" whose client goes down. A restart within that decree sends the value again. */
import type { Decree, NodeId } from '../../paxos/ballot.js';
import type { Preset, TimedEvent } from '../../schema/preset.js';
import { isShutdown, type StepRecord, type TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';

type OpenValue = {
  readonly event: TimedEvent;
  readonly value: string;
  /** Those that may have it. A real client can be killed before it reports that it has taken the value. */
  readonly clients: readonly NodeId[];
  readonly isDropped: boolean;
};

export class DroppedValues {
  private readonly open = new Map<Decree, OpenValue>();
  /** The entry that is being carried out. Its note comes before the record of its decree. */
  private due: TimedEvent | undefined;
  private isShutDown = false;

  constructor(private readonly preset: Preset) {}

  fork(): DroppedValues {
    return forkInto(new DroppedValues(this.preset), this);
  }

  fold(record: TraceRecord): void {
    this.isShutDown ||= isShutdown(record);
    if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'decree') this.#begin(record.decree);
    else if (record.kind === 'note' && record.plannedEvent !== undefined)
      this.due = record.skipped === undefined ? this.preset.events[record.plannedEvent] : undefined;
    else if (record.kind === 'process' && record.event.type === 'exited' && !this.isShutDown)
      for (const [decree, open] of this.open)
        if (open.clients.includes(record.subject)) this.open.set(decree, { ...open, isDropped: true });
  }

  list(): readonly TimedEvent[] {
    return [...this.open.values()].filter(({ isDropped }) => isDropped).map(({ event }) => event);
  }

  #begin(decree: Decree): void {
    const event = this.due;
    this.due = undefined;
    if (event?.action.type !== 'next-decree' || event.action.only === undefined) return;
    const { value, client = null } = event.action.only;
    const clients = client === null ? this.preset.configuration.clients : [client];
    this.open.set(decree, { event, value, clients, isDropped: false });
  }

  #foldStep({ node, input, effects }: StepRecord): void {
    if (input.type === 'plan-value' && input.value !== null) {
      const open = this.open.get(input.decree);
      if (open !== undefined) this.open.set(input.decree, { ...open, clients: [node], isDropped: false });
    }
    for (const effect of effects) {
      if (effect.type !== 'decide') continue;
      const open = this.open.get(effect.decree);
      const isAnswer = open?.isDropped === false && open.clients.includes(node);
      if (isAnswer || open?.value === effect.proposal.value) this.open.delete(effect.decree);
    }
  }
}
