/** Finds the planned proposals whose client goes down before the answer. No restart sends them again. */
import { toClientInput } from '../../faults/grammar/client-requests.js';
import { parseWithLeader } from '../../faults/grammar/timed-command.js';
import type { NodeId } from '../../paxos/ballot.js';
import { isProposal } from '../../schema/planned-requests.js';
import type { Preset, TimedEvent } from '../../schema/preset.js';
import { takesTypedRequest } from '../../schema/session.js';
import {
  type ActivityCountsRecord,
  isShutdown,
  type NoteRecord,
  type StepRecord,
  type TraceRecord,
} from '../../schema/trace.js';
import { RequestAccount } from '../requests/account.js';
import { forkInto } from '../trace/fork.js';

type OpenProposal = {
  readonly event: TimedEvent;
  /** As the client gets it. */
  readonly value: string;
  /** Those that may have it. A real client can be killed before it reports that it has taken the proposal. */
  readonly clients: readonly NodeId[];
  readonly isTaken: boolean;
  /** Its id in the account; null until it is taken, and if the trace has only counts. */
  readonly requestId: number | null;
  /** Those of `clients` that have gone down since. */
  readonly ended: readonly NodeId[];
};

export class DroppedProposals {
  private readonly account = new RequestAccount();
  /** The proposals that were sent and have no answer, by their index in the plan. */
  private readonly open = new Map<number, OpenProposal>();
  private readonly typedCounts = new Map<NodeId, number>();
  private isShutDown = false;

  constructor(private readonly preset: Preset) {}

  fork(): DroppedProposals {
    return forkInto(new DroppedProposals(this.preset), this);
  }

  /** Returns the entries that this record drops. */
  fold(record: TraceRecord): readonly TimedEvent[] {
    const events = this.account.fold(record);
    this.isShutDown ||= isShutdown(record);
    if (record.kind === 'note') this.#foldNote(record);
    else if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'counts') this.#foldCounts(record);
    for (const event of events)
      if (event.type === 'waited') this.#close(({ requestId }) => requestId === event.request?.id);
    const isExit = record.kind === 'process' && record.event.type === 'exited' && !this.isShutDown;
    return isExit ? this.#dropAt(record.subject) : [];
  }

  /** Leaves out a broadcast's value that a learner has printed after all. */
  list(): readonly TimedEvent[] {
    return [...this.open.values()].filter(({ ended }) => ended.length > 0).map(({ event }) => event);
  }

  #foldNote({ plannedEvent = -1, skipped, leader }: NoteRecord): void {
    const { events, configuration } = this.preset;
    const event = events[plannedEvent];
    this.open.delete(plannedEvent);
    if (event === undefined || !isProposal(event.action) || skipped !== undefined) return;
    const parsed =
      event.action.type === 'with-leader' && leader !== undefined
        ? parseWithLeader(event.action, leader, this.preset)
        : null;
    const action = parsed?.ok === true ? parsed.value[0] : event.action;
    if (action?.type !== 'propose') return;
    const value = toClientInput(configuration, action.value);
    const clients = action.client === null ? configuration.clients : [action.client];
    this.open.set(plannedEvent, { event, value, clients, isTaken: false, requestId: null, ended: [] });
  }

  #foldStep(step: StepRecord): void {
    const { node, input } = step;
    if (input.type !== 'propose') return;
    const found = this.#offeredTo(node).find(([, { value }]) => value === input.value);
    if (found === undefined) return;
    if (takesTypedRequest(step)) this.#take(found, node);
    else this.open.delete(found[0]);
  }

  /** Counts show that a proposal is answered only once the client waits for nothing. */
  #foldCounts({ node, invoked, answered, typed = 0 }: ActivityCountsRecord): void {
    const takenCount = typed - (this.typedCounts.get(node) ?? 0);
    this.typedCounts.set(node, typed);
    for (const found of this.#offeredTo(node).slice(0, takenCount)) this.#take(found, node);
    if (answered >= Math.max(invoked, typed)) this.#close((proposal) => proposal.isTaken && mayBeAt(proposal, node));
  }

  #offeredTo(client: NodeId): readonly (readonly [number, OpenProposal])[] {
    return [...this.open].filter(([, proposal]) => !proposal.isTaken && mayBeAt(proposal, client));
  }

  #take([index, proposal]: readonly [number, OpenProposal], client: NodeId): void {
    const requestId = this.account.newestTyped?.request.id ?? null;
    this.open.set(index, { ...proposal, clients: [client], isTaken: true, requestId, ended: [] });
  }

  #close(isAnswered: (proposal: OpenProposal) => boolean): void {
    for (const [index, proposal] of this.open) if (isAnswered(proposal)) this.open.delete(index);
  }

  #dropAt(client: NodeId): readonly TimedEvent[] {
    this.typedCounts.delete(client);
    const dropped: TimedEvent[] = [];
    for (const [index, proposal] of this.open) {
      if (!mayBeAt(proposal, client)) continue;
      const ended = [...proposal.ended, client];
      this.open.set(index, { ...proposal, ended });
      if (ended.length === proposal.clients.length) dropped.push(proposal.event);
    }
    return dropped;
  }
}

const mayBeAt = ({ clients, ended }: OpenProposal, client: NodeId): boolean =>
  clients.includes(client) && !ended.includes(client);
