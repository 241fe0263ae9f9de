/**
 * Checks a run of an atomic broadcast. Its log is checked like the log of a replicated state machine. In addition, the
 * clients' submissions and the learners' output are compared with the log.
 */
import { decreeNumber, type NodeId } from '../../../paxos/ballot.js';
import { groupOf, type MulticastSettings } from '../../../paxos/settings/groups.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import type { Preset } from '../../../schema/preset.js';
import type { NodeRecord, ProcessRecord, StepRecord } from '../../../schema/trace.js';
import type { Violations } from '../../../checker/verdict/violations.js';
import type { LogProperties } from '../../slots/check/log-properties.js';
import { SlotRunChecker } from '../../slots/check/slot-run-checker.js';
import { readProtocolEvents, readStep } from '../../slots/check/step-reader.js';
import { broadcastPropertyNames } from '../../slots/check/property-sentences.js';
import { DeliveredLog } from './delivered.js';
import { LearnerChecker } from './learners.js';
import { StoredDecisions } from './stored-decisions.js';
import { SubmittedValues } from './submissions.js';
import { ConfigurationChecker } from './configurations.js';

const isClient = (node: NodeId): boolean => groupOf(node) === 'clients';
const isLearner = (node: NodeId): boolean => groupOf(node) === 'learners';

export const createBroadcastChecker = (
  violations: Violations,
  preset: Preset,
  log: LogSettings,
  multicast: MulticastSettings,
): SlotRunChecker => new BroadcastChecker(violations, preset, log, multicast).runChecker;

class BroadcastChecker {
  readonly runChecker: SlotRunChecker;
  readonly #logProperties: LogProperties;
  readonly #configurations: ConfigurationChecker;
  readonly #delivered: DeliveredLog;
  readonly #submissions: SubmittedValues;
  readonly #storedDecisions: StoredDecisions;
  readonly #learners: LearnerChecker;
  /** Disk ids of all processes that were started in this run. */
  readonly #disks = new Set<string>();

  constructor(violations: Violations, preset: Preset, logSettings: LogSettings, multicast: MulticastSettings) {
    this.runChecker = new SlotRunChecker({
      violations,
      preset,
      logSettings,
      isBroadcast: true,
      properties: broadcastPropertyNames,
      chosen: (history) => {
        this.#delivered.recordChosenValue(history);
        this.#storedDecisions.recordChosenValue(history);
      },
      protocolChecker: this,
      ignoresEventsBeforeTrace: false,
    });
    this.#logProperties = this.runChecker.logProperties;
    this.#storedDecisions = new StoredDecisions(this.#logProperties);
    this.#configurations = new ConfigurationChecker(violations, this.#logProperties, multicast);
    this.#delivered = new DeliveredLog(this.#logProperties.slots, (placed) =>
      this.#submissions.recordDeliveredValue(placed),
    );
    this.#submissions = new SubmittedValues(violations, (session, sequence) =>
      this.#delivered.isDecided(session, sequence),
    );
    this.#learners = new LearnerChecker(violations, this.#delivered, this.#submissions);
  }

  get unknowns(): SubmittedValues {
    return this.#submissions;
  }

  observeProcess({ event }: ProcessRecord): void {
    if (event.type === 'ready' || event.type === 'reporting') this.#disks.add(event.disk);
  }

  observeKill(node: NodeId): void {
    this.#submissions.recordKill(node);
  }

  observeRecord(record: NodeRecord, senderLost: boolean): void {
    if (record.kind === 'facts') this.#readProtocolEvents(record);
    if (record.kind === 'step') this.#readStep(record, senderLost);
  }

  #readProtocolEvents(record: NodeRecord & { kind: 'facts' }): void {
    readProtocolEvents(this.#logProperties, record);
    for (const fact of record.facts) {
      if (fact.type === 'configured')
        this.#configurations.recordActiveConfiguration(record.node, fact.configuration, record, false);
      if (fact.type === 'booted') this.#logProperties.appliedSlots.recordBoot(record.node, fact.applied, record);
    }
  }

  #readStep(record: StepRecord, senderLost: boolean): void {
    this.runChecker.clocks.recordStep(record);
    const { input, node } = record;
    if (isClient(node)) {
      if (input.type === 'boot') this.#submissions.recordBoot(node, input.session);
      this.#readClientEffects(record, senderLost);
      return;
    }
    // If the client's own trace record is lost, we infer the submission from the received message. We ignore messages
    // that a proposer has forwarded.
    const isHeard = senderLost && input.type === 'message' && isClient(input.from);
    if (isHeard && input.message.type === 'submit') {
      const { session, commands } = input.message;
      this.#submissions.inferSubmissions(input.from, session, commands, record);
    }
    const isOfAnotherRun = senderLost && this.#isFromUnknownDisk(record);
    // Skips the configuration checks if the message came from a process outside this recording, such as one from
    // another run.
    if (!isOfAnotherRun) this.#readConfigurations(record);
    const isProposal = input.type === 'message' && input.message.type === 'slot-accept';
    readStep(this.#logProperties, record, senderLost && !(isOfAnotherRun && isProposal));
    if (groupOf(node) === 'acceptors') this.#storedDecisions.recordStep(record);
    if (!isLearner(node)) return;
    if (input.type === 'boot') {
      // A learner forgets everything at a restart, and learns again from the first slot.
      this.#logProperties.appliedSlots.recordBoot(node, decreeNumber(0), record);
      this.#learners.recordBoot(node, record);
    }
    this.#delivered.deliverDecidedSlots();
    this.#learners.recordStep(record);
  }

  /** Whether the input is a message whose sender has a disk id that we have not seen in this run. */
  #isFromUnknownDisk({ input }: StepRecord): boolean {
    return input.type === 'message' && input.disk !== undefined && !this.#disks.has(input.disk);
  }

  #readConfigurations(record: StepRecord): void {
    for (const effect of record.effects) {
      if (effect.type === 'persist' && effect.record.type === 'log-members') {
        this.#configurations.recordPersistedConfigurations(record.node, effect.record, record);
      }
      if (effect.type === 'configured')
        this.#configurations.recordActiveConfiguration(record.node, effect.configuration, record, true);
    }
  }

  #readClientEffects(record: StepRecord, senderLost: boolean): void {
    for (const effect of record.effects) {
      if (effect.type === 'invoke') {
        const { session, sequence, operation } = effect;
        this.#submissions.recordSubmission(record.node, session, sequence, operation, record);
      } else if (effect.type === 'respond') {
        this.#submissions.recordAnswer(effect.session, effect.sequence, record, senderLost);
      }
    }
  }
}
