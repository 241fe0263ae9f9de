/**
 * Replays the decided log inside the checker, to compute the answers that clients should have received. Like a replica,
 * the replay keeps client sessions, so that a command decided twice is executed only once. To check a read, the replay
 * can also recompute the app's state as of a recent slot.
 */
import type { NodeId, Slot } from '../../../paxos/ballot.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { type RunningApp, startApp } from '../core/state-machine.js';
import { type Command, commandsOf } from '../../../paxos/encoding/command.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import { emptyHistoryHash, extendHistoryHash } from '../../../paxos/encoding/digest.js';
import { changeMembers, createMembership, isMembersOperation, type Membership } from '../core/membership/membership.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import { type AppliedState, type Snapshot, takeSnapshot } from '../core/snapshots/snapshot-transfer.js';
import { noBugs } from '../../../paxos/bugs.js';
import type { EvidenceRecord } from '../../../checker/verdict/violations.js';
import { type SlotLedger, valueTextOf } from '../../slots/check/slots.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';

/** An executed command. If a command was decided several times, only the first time counts. */
export type ReplayedCommand = {
  readonly slot: number;
  readonly command: Command;
  readonly result: string;
  /**
   * Whether a replica reported applying this slot or a later one. False for a slot that was chosen but not yet applied
   * when the trace ended.
   */
  readonly isReported: boolean;
  /** The replica that first applied the slot. `origin` is the trace record of that step. */
  readonly node: NodeId;
  readonly origin: EvidenceRecord;
};

/** A decided slot with a known value. */
type ExecutableSlot = Pick<ReplayedCommand, 'slot' | 'isReported' | 'node' | 'origin'> & {
  readonly digest: number;
  readonly batch: string;
};

/** Functions that the replay calls, in the order of the log. */
export type ReplayListener = {
  onExecuted(executed: ReplayedCommand): void;
  /** Called after the last command of each slot. Reads are checked here, since they never see half of a slot. */
  onSlotExecuted(): void;
  /** Called if the slot's value cannot be parsed as a batch of commands. Replicas execute nothing for such a slot. */
  onMalformedSlot(slot: number, origin: EvidenceRecord): void;
  /** Called if the command reuses the sequence number of a different, earlier operation (`before`). */
  onReusedNumber(slot: number, command: Command, before: string, origin: EvidenceRecord): void;
  /** Called with the checker's own snapshot, at each point of the log where the replicas take theirs. */
  onSnapshot(snapshot: Snapshot, origin: EvidenceRecord): void;
};

/** The session of a client, computed independently of the replicas. */
type ReplayedSession = {
  acknowledgedUpTo: number;
  /** Results of operations that the client has not acknowledged yet. */
  readonly results: Map<number, string>;
  /** The latest operations by sequence number, including acknowledged ones. */
  readonly operations: Map<number, string>;
};

/** Each session remembers at least so many operations, to detect a sequence number reused for another one. */
const operationsPerSessionMin = 1_024;

/** We can recompute the app's past state for at least this many of the latest slots. */
const replayableSlotsMin = 256;
const endSessionOperation = 'end-session';
const sessionEndedResult = 'session ended';

const changesMembers = (batch: string): boolean =>
  commandsOf(batch)?.some(({ operation }) => isMembersOperation(operation)) === true;

export class LogReplay {
  readonly #appName: AppName;
  readonly #window: number;
  readonly #snapshotEvery: number;
  #app: RunningApp;
  readonly #sessions = new Map<number, ReplayedSession>();
  readonly #ended = new Set<number>();
  #membership: Membership | null = null;
  #isOver = false;
  /** Configurations that the executed commands created. */
  readonly createdConfigurations: MemberConfiguration[] = [];
  /** For the bank app: the sum of all balances before the first command. */
  initialBankTotal: string;
  /** Slots below this one are executed. */
  nextSlot = 0;
  /** A running hash of the values of all executed slots. */
  #history = emptyHistoryHash;
  /**
   * Lets us recompute the app's state at a recent slot: load a snapshot (`savedState`), then replay the `operations`
   * that followed it. Holds at most two snapshots, the older one first.
   */
  #pastStates: { readonly slot: number; readonly savedState: string; readonly operations: (readonly string[])[] }[];
  /** The past state that was read last. Reads come nearly in the order of slots, so the next one goes on from here. */
  #lastRead: { readonly slot: number; readonly app: RunningApp } | null = null;

  constructor(
    private readonly slots: SlotLedger,
    { app, window, snapshotEvery }: Pick<LogSettings, 'app' | 'window' | 'snapshotEvery'>,
    readonly highestAppliedSlot: () => number,
    private readonly listener: ReplayListener,
  ) {
    this.#appName = app;
    this.#window = window;
    this.#snapshotEvery = snapshotEvery;
    this.#app = startApp(app, null);
    this.initialBankTotal = this.bankTotal();
    this.#pastStates = [{ slot: 0, savedState: this.#app.save(), operations: [] }];
  }

  /** Sets the first configuration. All later ones follow from the log. */
  setFirstConfiguration(configuration: MemberConfiguration): void {
    this.#membership ??= createMembership(this.#window, [configuration]);
  }

  /**
   * Makes the replay jump ahead to a replica's state. This is needed if the dashboard attached in the middle of the
   * run, since the values of earlier slots are then unknown.
   */
  resumeFrom({ slot, historyHash, executor, membership }: AppliedState): void {
    this.executeDecidedSlots();
    if (slot <= this.nextSlot) return;
    this.nextSlot = slot;
    this.#history = historyHash;
    this.#app = executor.app;
    this.#membership = membership;
    this.#sessions.clear();
    for (const [id, { acknowledgedUpTo, results }] of executor.sessions) {
      this.#sessions.set(id, { acknowledgedUpTo, results: new Map(results), operations: new Map() });
    }
    for (const id of executor.endedSessions) this.#ended.add(id);
    this.initialBankTotal = this.bankTotal();
    this.#pastStates = [{ slot, savedState: this.#app.save(), operations: [] }];
  }

  /** Executes the log as far as its values are known. */
  executeDecidedSlots(): void {
    for (let ready = this.#nextExecutableSlot(); ready !== null; ready = this.#nextExecutableSlot())
      this.#execute(ready);
  }

  /**
   * Call this when the trace ends. The replay then executes the remaining chosen slots without waiting for a replica to
   * apply them.
   */
  endTrace(): void {
    this.#isOver = true;
    this.executeDecidedSlots();
  }

  /** Whether the replay lags behind the replicas. It lags when the checker lacks the value of an applied slot. */
  lacksValues(): boolean {
    return this.nextSlot <= this.highestAppliedSlot();
  }

  /**
   * Whether this request successfully "ended" a session that had already ended. Replicas answer such a request
   * directly, so it is not in the log. These requests occur in recordings of version 0.1.0.
   */
  isRepeatedEnd(session: number, operation: string, result: string): boolean {
    return operation === endSessionOperation && result === sessionEndedResult && this.#ended.has(session);
  }

  isReadOperation(operation: string): boolean {
    return this.#app.isRead(operation);
  }

  /**
   * Executes a read on the state that the app had just before `slot`, and returns the result. Returns null if that
   * state is not known yet, or no longer stored.
   */
  readStateBelow(slot: number, operation: string): string | null {
    return this.#appBelow(slot)?.read(operation) ?? null;
  }

  /** The result is only for reading, and only until the next call. */
  #appBelow(slot: number): RunningApp | null {
    if (slot > this.nextSlot) return null;
    if (slot === this.nextSlot) return this.#app;
    const base = this.#pastStates.findLast((each) => each.slot <= slot);
    if (base === undefined) return null;
    const last = this.#lastRead;
    const { slot: from, app } =
      last !== null && last.slot >= base.slot && last.slot <= slot
        ? last
        : { slot: base.slot, app: startApp(this.#appName, base.savedState) };
    for (const operations of base.operations.slice(from - base.slot, slot - base.slot)) {
      for (const each of operations) app.execute(each);
    }
    this.#lastRead = { slot, app };
    return app;
  }

  /**
   * Whether this read could have returned `result`. We try the app's state just before slot `from`, and every later
   * state. Returns null if we no longer have states that old.
   */
  couldReadReturn(from: number, operation: string, result: string): boolean | null {
    if (this.#app.read(operation) === result) return true;
    if (from >= this.nextSlot) return false;
    if (this.#appBelow(from) === null) return null;
    return this.firstSlotThatReturns(from, operation, result) !== null;
  }

  /** Returns the first slot, from `from` on, before which the read gives `result`. Null if no such slot is known. */
  firstSlotThatReturns(from: number, operation: string, result: string): number | null {
    const [base] = this.#pastStates;
    const first = this.#appBelow(from);
    if (base === undefined || first === null) return null;
    if (first.read(operation) === result) return from;
    const app = startApp(this.#appName, first.save());
    for (const [index, operations] of base.operations.slice(from - base.slot).entries()) {
      for (const each of operations) app.execute(each);
      if (app.read(operation) === result) return from + index + 1;
    }
    return null;
  }

  /** The lowest slot whose preceding state can still be computed. */
  get oldestStateSlot(): number {
    return this.#pastStates[0]?.slot ?? this.nextSlot;
  }

  bankTotal(): string {
    return this.#app.read('total');
  }

  /** Returns the next slot to execute; null if its value is not known yet. */
  #nextExecutableSlot(): ExecutableSlot | null {
    const history = this.slots.findHistory(this.nextSlot);
    if (history === null) return null;
    const { slot, firstAppliedBy, chosen } = history;
    // Whether we may execute a chosen slot that no replica has reported applying. A killed replica's report may never
    // come. So we stop waiting once a later slot is applied, or the trace has ended.
    const mayPass = this.#isOver || slot < this.highestAppliedSlot();
    const isPassed = firstAppliedBy === null && chosen !== null && mayPass;
    const decided = isPassed ? { ...chosen, node: nodeOfMemberId(chosen.ballot.node) } : firstAppliedBy;
    if (decided === null) return null;
    const batch = valueTextOf(history, decided.digest);
    const isReported = !isPassed || slot < this.highestAppliedSlot();
    // Without the first configuration, a membership command has no known result.
    return batch === null || (this.#membership === null && changesMembers(batch))
      ? null
      : { slot, digest: decided.digest, batch, isReported, node: decided.node, origin: decided.origin };
  }

  #execute({ slot, digest, batch, isReported, node, origin }: ExecutableSlot): void {
    this.slots.recordExecuted(slot, batch.length);
    const operations: string[] = [];
    this.nextSlot = slot + 1;
    this.#history = extendHistoryHash(this.#history, digest);
    const commands = commandsOf(batch);
    if (commands === null) this.listener.onMalformedSlot(slot, origin);
    for (const command of commands ?? []) {
      const session = this.#sessionOf(command);
      if (session === null) continue;
      const { sequence, operation } = command;
      const before = session.operations.get(sequence);
      if (before !== undefined && before !== operation) this.listener.onReusedNumber(slot, command, before, origin);
      if (sequence <= session.acknowledgedUpTo) continue;
      if (!session.results.has(sequence)) {
        const result = this.#executeOperation(slot, operation, operations);
        this.#recordResult(session, command, result);
        this.listener.onExecuted({ slot, command, result, isReported, node, origin });
      }
      this.#acknowledge(session, command);
    }
    this.#recordOperations(slot, operations);
    this.listener.onSlotExecuted();
    if (this.nextSlot % this.#snapshotEvery === 0) this.#takeSnapshot(origin);
  }

  /** Returns the session of a command, and creates it if necessary. Returns null for a session that has ended. */
  #sessionOf({ session: id }: Command): ReplayedSession | null {
    if (this.#ended.has(id)) return null;
    return getOrAdd(this.#sessions, id, () => ({ acknowledgedUpTo: 0, results: new Map(), operations: new Map() }));
  }

  #recordResult(
    { results, operations }: ReplayedSession,
    { session: id, sequence, operation }: Command,
    result: string,
  ): void {
    results.set(sequence, result);
    operations.set(sequence, operation);
    if (operations.size >= 2 * operationsPerSessionMin) keepNewest(operations, operationsPerSessionMin);
    if (operation !== endSessionOperation) return;
    this.#sessions.delete(id);
    this.#ended.add(id);
  }

  #acknowledge(session: ReplayedSession, { acknowledgedUpTo }: Command): void {
    if (acknowledgedUpTo <= session.acknowledgedUpTo) return;
    session.acknowledgedUpTo = acknowledgedUpTo;
    for (const each of session.results.keys()) if (each <= acknowledgedUpTo) session.results.delete(each);
  }

  #executeOperation(slot: number, operation: string, operations: string[]): string {
    if (operation === endSessionOperation) return sessionEndedResult;
    if (!operation.startsWith('members ')) {
      operations.push(operation);
      return this.#app.execute(operation);
    }
    if (this.#membership === null) return '';
    const { result, configuration } = changeMembers(this.#membership, slot as Slot, operation);
    if (configuration !== null) this.createdConfigurations.push(configuration);
    return result;
  }

  #takeSnapshot(origin: EvidenceRecord): void {
    if (this.#membership === null) return;
    const executor = { app: this.#app, sessions: this.#sessions, endedSessions: this.#ended, bugs: noBugs };
    const state = { slot: this.nextSlot as Slot, historyHash: this.#history, executor, membership: this.#membership };
    this.listener.onSnapshot(takeSnapshot(state), origin);
  }

  #recordOperations(slot: number, operations: readonly string[]): void {
    for (const base of this.#pastStates) base.operations[slot - base.slot] = operations;
    const [, newer] = this.#pastStates;
    const latest = newer ?? this.#pastStates[0];
    if (latest === undefined || this.nextSlot - latest.slot < replayableSlotsMin) return;
    this.#pastStates = [latest, { slot: this.nextSlot, savedState: this.#app.save(), operations: [] }];
  }
}
