/**
 * Converts a trace to a script: a list of commands that reproduces the run in `ManualWorld`. Most faults need no
 * command of their own. A lost message is simply never delivered, a slow message is delivered later, and a paused or
 * isolated node takes no step. The only faults with commands are crashes, restarts, duplicated messages, and a crash's
 * effect on the disk.
 */
import type { Ballot, Decree, NodeId } from '../../paxos/ballot.js';
import { multicastGroupOf } from '../../paxos/configuration.js';
import { intendedEffects } from '../../paxos/cut-step.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import {
  type Effect,
  isBroadcastTimer,
  isSingleDecreeRecord,
  isLogTimer,
  type PersistRecord,
  type Timer,
} from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Message } from '../../paxos/message.js';
import { firstDecree } from '../../schema/preset.js';
import type { ProcessEvent, StepRecord, TraceRecord } from '../../schema/trace.js';
import { sendingStepOf, stepKey } from './causal-past.js';
import {
  ballotsOpenedBy,
  identityRenaming,
  type ManualAction,
  type ManualCommand,
  renameAction,
} from './manual-command.js';
import { messageKeyText } from '../../views/trace/step.js';

/** The part of a trace that is converted. */
export type TraceSelection = {
  /** If set, the script contains only this decree, renumbered as the first decree. Null keeps all decrees. */
  readonly decree: Decree | null;
  /** Whether to keep steps that belong to no decree: the election, or messages that cover several slots. */
  readonly includesElection: boolean;
};

export const wholeTrace: TraceSelection = { decree: null, includesElection: true };

/** A record that a node reported as persisted, and the index of the command that caused the write. */
type WrittenRecord = { readonly record: PersistRecord; readonly commandIndex: number };

export function commandsFromTrace(
  trace: readonly TraceRecord[],
  configuration: ClusterLayout,
  focus: TraceSelection,
  guessCauses: GuessCauses,
): readonly ManualCommand[] {
  const commands = new TraceReader(configuration, focus, guessCauses, countDeliveries(trace)).readCommands(trace);
  if (focus.decree === null) return commands;
  const names = { ...identityRenaming, decree: () => firstDecree };
  return commands.map((command) => ({ ...command, action: renameAction(command.action, names) }));
}

class TraceReader {
  readonly #commands: ManualCommand[] = [];
  /** Commands to insert into `#commands` once the conversion is done, keyed by the index to insert before. */
  readonly #insertions = new Map<number, ManualCommand[]>();
  /** The records that each node has written since its disk was formatted. */
  readonly #written = new Map<NodeId, WrittenRecord[]>();
  readonly #disks = new Map<NodeId, string>();
  /** For each node, the position in `#commands` of its latest crash. */
  readonly #crashes = new Map<NodeId, number>();
  readonly #requests: ClientRequest[] = [];
  /** The `origin` of each step. A step that handles a node's message to itself belongs to the step that sent it. */
  readonly #origins = new Map<string, string>();

  constructor(
    private readonly configuration: ClusterLayout,
    private readonly selection: TraceSelection,
    private readonly guessCauses: GuessCauses,
    /** Number of times that each message was received. */
    private readonly copies: Map<string, number>,
  ) {}

  readCommands(trace: readonly TraceRecord[]): readonly ManualCommand[] {
    for (const record of trace) {
      if (record.kind === 'process') this.#process(record.subject, record.event);
      // A script has only whole steps. What a crash has cut off is then simply never delivered.
      if (record.kind === 'step') this.#stepWithOrigin({ ...record, effects: intendedEffects(record) });
      if (record.kind === 'decree' && this.selection.decree === null) {
        this.#addCommand({ type: 'open-decree', decree: record.decree }, null);
      }
    }
    const all = [...this.#commands, null].flatMap((command, place) => [
      ...(this.#insertions.get(place) ?? []),
      ...(command === null ? [] : [command]),
    ]);
    return withHeldDiskSyncs(all);
  }

  #process(node: NodeId, event: ProcessEvent): void {
    if (event.type === 'exited') {
      this.#crashes.set(node, this.#commands.length);
      this.#addCommand({ type: 'crash', node }, null);
    }
    if (event.type !== 'ready') return;
    const before = this.#disks.get(node);
    this.#disks.set(node, event.disk);
    if (before === undefined) return;
    const isWiped = before !== event.disk;
    if (isWiped) this.#written.delete(node);
    this.#addCommand({ type: 'restart', node, isWiped }, null);
  }

  #stepWithOrigin(record: StepRecord): void {
    const { node, cause } = record;
    const senderOrigin = cause === null ? undefined : this.#origins.get(sendingStepOf(cause));
    const origin = (cause?.from === node ? senderOrigin : undefined) ?? stepKey(record);
    this.#origins.set(stepKey(record), origin);
    const first = this.#commands.length;
    this.#step(record);
    for (const command of this.#commands.splice(first)) this.#commands.push({ ...command, origin, senderOrigin });
  }

  #step(record: StepRecord): void {
    const { node, input, effects } = record;
    if (input.type === 'boot') this.#recover(node, input.recovered);
    const place = this.#commands.length;
    for (const effect of effects) if (effect.type === 'persist') this.#write(node, effect.record, place);
    const opens = ballotsOpenedBy(record).at(-1) ?? null;
    if (input.type === 'message') this.#delivery(record, input.from, input.message, opens);
    const isTimer = input.type === 'timer' && this.#isTimerNeeded(input.timer, effects);
    // Whether a broadcast client sends its buffered values in this step. A client buffers values until its `submit-due`
    // timer fires. To reproduce the step, we add a `propose` command for each value, and then fire the timer.
    const isGathered =
      multicastGroupOf(this.configuration, node) !== null && effects.some(({ type }) => type === 'invoke');
    if (isTimer && !isGathered) this.#addCommand({ type: 'timer', node, timer: input.timer }, opens);
    for (const effect of effects) {
      if (effect.type === 'invoke') {
        // A user's request may name its proposer. Otherwise `proposer` is null, and the client picks one.
        const proposer = input.type === 'propose' ? input.proposer : null;
        this.#addCommand({ type: 'propose', client: node, value: effect.operation, proposer }, null);
      }
    }
    if (isGathered) this.#addCommand({ type: 'timer', node, timer: { type: 'submit-due' } }, null);
    const submit = effects.find((effect) => effect.type === 'submit');
    if (submit !== undefined && this.#isSelected(submit.decree)) this.#propose(node, submit);
  }

  #write(node: NodeId, record: PersistRecord, commandIndex: number): void {
    const written = this.#written.get(node) ?? [];
    if (record.type === 'checkpoint') {
      this.#written.set(
        node,
        record.records.map((each) => ({ record: each, commandIndex: commandIndex })),
      );
    } else if (written.length === 0) this.#written.set(node, [{ record, commandIndex }]);
    else written.push({ record, commandIndex });
  }

  /**
   * Whether the script needs a command for this timer. In a log or broadcast, we skip timers that had no effect. We
   * also skip 'lane-due', which makes a client send its next request: the script uses `propose` for that.
   */
  #isTimerNeeded(timer: Timer, effects: readonly Effect[]): boolean {
    if (isLogTimer(timer) || isBroadcastTimer(timer)) return timer.type !== 'lane-due' && effects.length > 0;
    return this.#isSelected('decree' in timer ? timer.decree : null);
  }

  /** Adds a `propose` command, since a client in a replay submits no value by itself. */
  #propose(client: NodeId, { decree, value, proposer }: Extract<Effect, { type: 'submit' }>): void {
    const message = { type: 'request', decree, session: 0, sequence: 0, value } as const;
    this.#requests.push({ from: client, to: proposer, message });
    this.#addCommand({ type: 'propose', client, value, proposer }, null);
  }

  #delivery({ node: to, cause }: StepRecord, from: NodeId, message: Message, opens: Ballot | null): void {
    // A node's message to itself bypasses the network, so it needs no command.
    if (from === to || cause === null) return;
    if (!this.#isSelected('decree' in message ? message.decree : null)) return;
    const key = deliveryKey(cause, to);
    const copies = this.copies.get(key) ?? 1;
    // A message that arrived n times needs n - 1 copies. Make them only once.
    this.copies.delete(key);
    for (let copy = 1; copy < copies; copy++) this.#addCommand({ type: 'duplicate', from, to, message }, null);
    this.#addCommand({ type: 'deliver', from, to, message }, opens);
  }

  /**
   * Adds commands so that, in the replay, the node restarts with the same disk content as in the trace (`recovered`).
   * After a crash, the disk may hold more records than the node had reported as written, or fewer.
   */
  #recover(node: NodeId, recovered: readonly PersistRecord[]): void {
    const written = this.#written.get(node) ?? [];
    const crashedAt = this.#crashes.get(node);
    this.#written.set(
      node,
      recovered.map((record, index) => ({
        record,
        commandIndex: written[index]?.commandIndex ?? this.#commands.length,
      })),
    );
    if (crashedAt === undefined) return;
    // The disk may hold records that the trace does not show, if the node crashed right after writing them. We do not
    // know which input caused each write. So we add every possible input to the script, just before the crash.
    const causes = recovered.slice(written.length).flatMap((record) => this.#causesOf(node, record, recovered));
    if (causes.length > 0) this.#insert(crashedAt, causes);
    // The crash may have lost writes that the trace shows, but that were not synced yet. To reproduce that loss, insert
    // a `hold-disk` command before the first lost write. The command blocks all further syncs.
    const lost = written
      .slice(recovered.length)
      .find(({ record }) => this.#isSelected(isSingleDecreeRecord(record) ? record.decree : null));
    if (lost !== undefined) this.#insert(lost.commandIndex, [manualCommand({ type: 'hold-disk', node }, null)]);
  }

  #causesOf(node: NodeId, record: PersistRecord, recovered: readonly PersistRecord[]): readonly ManualCommand[] {
    if (isSingleDecreeRecord(record) && !this.#isSelected(record.decree)) return [];
    return this.guessCauses({ node, record, recovered, layout: this.configuration, requests: this.#requests });
  }

  #insert(place: number, commands: readonly ManualCommand[]): void {
    this.#insertions.set(place, [...(this.#insertions.get(place) ?? []), ...commands]);
  }

  #addCommand(action: ManualAction, opens: Ballot | null): void {
    this.#commands.push(manualCommand(action, opens));
  }

  /**
   * Whether the script includes the steps of this decree (in a log: this slot). Pass null for a step that belongs to no
   * single decree, such as an election step.
   */
  #isSelected(decree: Decree | null): boolean {
    if (decree === null) return this.selection.includesElection;
    return this.selection.decree === null || decree === this.selection.decree;
  }
}

/**
 * Adds the `sync` commands that a restarted node needs.
 *
 * After a `hold-disk` command, a node's writes become durable only through `sync` commands. This lets a crash lose the
 * last writes. The hold continues after the restart. So we add a `sync` after each message or timer that the restarted
 * node handles.
 */
function withHeldDiskSyncs(commands: readonly ManualCommand[]): readonly ManualCommand[] {
  const held = new Map<NodeId, 'until its crash' | 'by hand'>();
  return commands.flatMap((command) => {
    const { action } = command;
    if (action.type === 'hold-disk') held.set(action.node, 'until its crash');
    if (action.type === 'crash' && held.has(action.node)) held.set(action.node, 'by hand');
    const subject = action.type === 'deliver' ? action.to : action.type === 'timer' ? action.node : null;
    const isByHand = subject !== null && held.get(subject) === 'by hand';
    return isByHand ? [command, manualCommand({ type: 'sync', node: subject }, null)] : [command];
  });
}

const manualCommand = (action: ManualAction, openedBallot: Ballot | null): ManualCommand => ({
  action,
  openedBallot,
  nth: 1,
});

const deliveryKey = (key: MessageKey, to: NodeId): string => `${messageKeyText(key)} ${to}`;

function countDeliveries(trace: readonly TraceRecord[]): Map<string, number> {
  const copies = new Map<string, number>();
  for (const record of trace) {
    if (record.kind !== 'step' || record.cause === null) continue;
    const key = deliveryKey(record.cause, record.node);
    copies.set(key, (copies.get(key) ?? 0) + 1);
  }
  return copies;
}

/**
 * Guesses which message or timer made the node write `record`, and returns commands for all guesses.
 *
 * The node crashed right after writing `record`. So the record is on disk, but the trace does not show its cause.
 *
 * Wrong guesses are harmless:
 * - The replay skips a command whose message or timer does not exist.
 * - The crash erases any change to the node's memory.
 * - We deliver copies of messages, so the originals stay in flight.
 */
export type GuessCauses = (write: UnreportedWrite) => readonly ManualCommand[];

export type UnreportedWrite = {
  readonly node: NodeId;
  readonly record: PersistRecord;
  /** All that the node found on its disk. */
  readonly recovered: readonly PersistRecord[];
  readonly layout: ClusterLayout;
  readonly requests: readonly ClientRequest[];
};

/** The request of a client to a proposer. */
type ClientRequest = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Extract<Message, { type: 'request' }>;
};

export function duplicateAndDeliver(
  from: NodeId,
  to: NodeId,
  message: Message,
  openedBallot: Ballot | null,
): readonly ManualCommand[] {
  return [
    { action: { type: 'duplicate', from, to, message }, openedBallot: null, nth: 1 },
    { action: { type: 'deliver', from, to, message }, openedBallot, nth: 1 },
  ];
}
