/** Checks a run of a replicated log: the decisions, what the replicas execute, and the answers to clients. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { type LogSettings, replicasOf } from '../../../paxos/settings/log-settings.js';
import type { Preset } from '../../../schema/preset.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
import type { Violations } from '../../../checker/verdict/violations.js';
import type { LogProperties } from '../../slots/check/log-properties.js';
import { ClientChecker } from './clients.js';
import { readProtocolEvents, readStep } from '../../slots/check/step-reader.js';
import { KeyHistories } from './key-histories.js';
import { logPropertyNames } from '../../slots/check/property-sentences.js';
import { LogReplay } from './replay.js';
import { SlotRunChecker } from '../../slots/check/slot-run-checker.js';
import { type AppliedState, readSnapshot, takeSnapshot } from '../core/snapshots/snapshot-transfer.js';
import type { PersistRecord } from '../../../paxos/effect.js';
import { hasCodeOf } from '../core/apps/custom.js';

export const createLogChecker = (violations: Violations, preset: Preset, log: LogSettings): SlotRunChecker =>
  new ReplicaLogChecker(violations, preset, log).runChecker;

class ReplicaLogChecker {
  readonly runChecker: SlotRunChecker;
  readonly #logProperties: LogProperties;
  readonly #replay: LogReplay;
  readonly #clients: ClientChecker;
  readonly #histories: KeyHistories;
  /**
   * Ids of all replicas. Any other node is treated as a client. We cannot list the clients instead, since users may
   * start clients that the preset does not name.
   */
  readonly #replicaNodes: ReadonlySet<NodeId>;
  readonly #app: AppName;
  readonly #window: number;
  #configurationsCompared = 0;
  readonly #booted = new Set<NodeId>();

  constructor(violations: Violations, preset: Preset, logSettings: LogSettings) {
    this.#app = logSettings.app;
    this.#window = logSettings.window;
    this.#replicaNodes = new Set(replicasOf(logSettings));
    this.runChecker = new SlotRunChecker({
      violations,
      preset,
      logSettings,
      isBroadcast: false,
      hasAppCode: hasCodeOf(this.#app),
      recomputeDigest: (text) => takeSnapshot(readSnapshot(this.#app, text)).digest,
      properties: logPropertyNames,
      protocolChecker: this,
      ignoresEventsBeforeTrace: true,
    });
    const { logProperties, clocks } = this.runChecker;
    const { slots, appliedSlots } = logProperties;
    this.#logProperties = logProperties;
    this.#replay = new LogReplay(slots, logSettings, () => appliedSlots.highestAppliedSlot, {
      onExecuted: (executed) => this.#clients.recordExecutedCommand(executed),
      onSlotExecuted: () => this.#clients.judgeWaitingReads(),
      onMalformedSlot: (slot, origin) => this.#clients.reportMalformedSlot(slot, origin),
      onReusedNumber: (slot, command, before, origin) =>
        this.#clients.reportReusedSequence(slot, command, before, origin),
      onSnapshot(snapshot, origin) {
        if (hasCodeOf(logSettings.app)) appliedSlots.recordReplayedState(snapshot, origin);
      },
    });
    this.#histories = new KeyHistories(
      violations,
      clocks,
      logSettings.app,
      (atMs) => !this.#replay.lacksValues() && !this.runChecker.holdsBackRecordUpTo(atMs),
    );
    this.#clients = new ClientChecker(violations, this.#replay, clocks, logSettings.app, (operation) =>
      this.#histories.stopJudgingKey(operation),
    );
  }

  get unknowns(): ClientChecker {
    return this.#clients;
  }

  endTrace(): void {
    this.#replay.endTrace();
    this.#clients.endTrace();
    this.#histories.endTrace();
  }

  observeKill(node: NodeId): void {
    this.#clients.recordKill(node);
  }

  observeNotReporting(): void {
    this.#histories.stopJudging();
  }

  observeRecord(record: NodeRecord, senderLost: boolean): void {
    if (record.kind === 'facts') readProtocolEvents(this.#logProperties, record);
    if (record.kind === 'step') this.#step(record, senderLost);
  }

  #step(record: StepRecord, senderLost: boolean): void {
    this.runChecker.clocks.recordStep(record);
    const { input, node } = record;
    if (!this.#replicaNodes.has(node)) {
      if (input.type === 'boot') this.#clients.recordBoot(node, input.session);
      this.#clientEffects(record);
      this.#clients.judgeCommandsWithoutCall(node, record);
      return;
    }
    // If the client's own trace record is lost, we infer the request from the received message. We ignore messages that
    // another replica has forwarded.
    const isHeard = senderLost && input.type === 'message' && !this.#replicaNodes.has(input.from);
    if (isHeard && input.message.type === 'client-request') {
      this.#clients.inferCalls(input.from, input.message.session, input.message.commands, record);
    }
    if (input.type === 'boot') {
      // This replica has executed commands from before the dashboard attached, and they may have changed any key. We
      // turn off the per-key linearizability check, since it could raise false alarms.
      if (this.runChecker.isByHand && !this.#booted.has(node) && input.recovered.length > 0) {
        this.#histories.stopJudging();
        const state = latestSnapshotState(input.recovered, this.#app);
        if (state !== null) this.#replay.resumeFrom(state);
      }
      this.#booted.add(node);
    }
    const before = this.#logProperties.appliedSlots.appliedSlotCount;
    const lists = record.effects.filter((effect) => effect.type === 'configured');
    for (const { configuration } of lists)
      if (configuration.number === 0) this.#replay.setFirstConfiguration(configuration);
    // A new list of members is compared with the log before the votes of the step's later slots are judged by it.
    readStep(this.#logProperties, record, senderLost, lists.length > 0 ? () => this.#advance(record) : undefined);
    if (this.#logProperties.appliedSlots.appliedSlotCount !== before) this.#advance(record);
    this.#reads(record);
  }

  #advance(record: StepRecord): void {
    this.#replay.executeDecidedSlots();
    const { createdConfigurations } = this.#replay;
    for (; this.#configurationsCompared < createdConfigurations.length; this.#configurationsCompared++) {
      const configuration = createdConfigurations[this.#configurationsCompared];
      if (configuration === undefined) continue;
      this.#logProperties.recordConfiguration(null, configuration, record);
      this.#logProperties.configurations.confirmConfiguration(configuration.number);
    }
    this.#logProperties.configurations.judgeUnconfirmedConfigurations(this.#replay.nextSlot + this.#window);
  }

  #clientEffects(record: StepRecord): void {
    const { node } = record;
    for (const effect of record.effects) {
      if (effect.type === 'invoke') {
        const { session, sequence, operation } = effect;
        this.#clients.recordCall(node, session, sequence, operation, record);
        this.#histories.recordCall(node, session, sequence, operation, record);
      } else if (effect.type === 'respond') {
        const { session, sequence, result } = effect;
        this.#clients.recordAnswer(session, sequence, result, record);
        this.#histories.recordAnswer(node, session, sequence, result, record);
      }
    }
  }

  #reads({ node, incarnation, sequence, atMs, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type !== 'read-served') continue;
      this.#clients.recordServedRead(effect.session, effect.sequence, effect.index, {
        node,
        incarnation,
        sequence,
        atMs,
      });
    }
  }
}

/** Returns the state of the latest snapshot; null if there is no readable one. */
function latestSnapshotState(written: readonly PersistRecord[], app: AppName): AppliedState | null {
  const plain = written.flatMap<PersistRecord>((record) => (record.type === 'checkpoint' ? record.records : [record]));
  const snapshot = plain.findLast((record) => record.type === 'log-snapshot');
  if (snapshot?.type !== 'log-snapshot') return null;
  try {
    return readSnapshot(app, snapshot.text);
  } catch {
    return null; // The snapshot cannot be read, so the state is unknown.
  }
}
