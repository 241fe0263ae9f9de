/** Finds out which message was lost, duplicated, delayed or held. The record of such a fault has only its key. */
import { keepNewest } from '../../collections/update.js';
import { heldMessagesMax } from '../../faults/held-messages.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Message } from '../../paxos/message.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { DeliveryFaultRecord, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { hasEffect, messageKeyText, sentCopiesOf } from '../trace/step.js';
import { isRoutineMessage } from '../words/message-words.js';

type Sent = { readonly message: Message; readonly sending: StepRecord };

export type DroppedMessage = {
  readonly key: MessageKey;
  /** Null if it was sent too long ago, or if the sender's record is late. */
  readonly sent: Sent | null;
  /** Whether the user could see it waiting, in a pause or held by a rule, and so may have done this by hand. */
  readonly wasInSight: boolean;
  /** Whether it is known to be a heartbeat or an acknowledgement, or its receiver is down. */
  readonly isRoutine: boolean;
};

/** A message is looked up in this many steps. */
const sendingStepsMax = 200;
/** A paused node loses its messages only when it resumes, so theirs are kept longer. */
const backlogStepsMax = 1_000;

const sendsNewsTo = (node: NodeId, { effects }: StepRecord): boolean =>
  effects.some((effect) => effect.type === 'send' && effect.to.includes(node) && !isRoutineMessage(effect.message));

export class DroppedMessages {
  #isPaused = false;
  #sendingSteps: StepRecord[] = [];
  /** For each node, the steps that sent it more than routine messages during its latest pause. */
  #backlogs = new Map<NodeId, StepRecord[]>();
  #pausedNodes = new Set<NodeId>();
  #downNodes = new Set<NodeId>();
  /** Each node's newest step that sent something. */
  #newestSteps = new Map<NodeId, StepRecord>();
  /** For each full backlog, `#newestSteps` at the moment when it filled up. */
  #backlogEnds = new Map<NodeId, ReadonlyMap<NodeId, StepRecord>>();
  #held = new Map<string, Sent | null>();

  fork(): DroppedMessages {
    const fork = new DroppedMessages();
    fork.#isPaused = this.#isPaused;
    fork.#sendingSteps = [...this.#sendingSteps];
    fork.#held = new Map(this.#held);
    fork.#backlogs = new Map([...this.#backlogs].map(([node, steps]) => [node, [...steps]]));
    fork.#backlogEnds = new Map(this.#backlogEnds);
    fork.#pausedNodes = new Set(this.#pausedNodes);
    fork.#downNodes = new Set(this.#downNodes);
    fork.#newestSteps = new Map(this.#newestSteps);
    return fork;
  }

  isDown(node: NodeId): boolean {
    return this.#downNodes.has(node);
  }

  /** Takes the next record. Returns the message if the record reports a fault in its delivery. */
  fold(record: TraceRecord): DroppedMessage | null {
    if (record.kind === 'pause') this.#isPaused = record.change !== 'resumed';
    if (record.kind === 'process') this.#foldProcess(record);
    if (record.kind === 'step' && hasEffect(record, 'send')) this.#remember(record);
    if (record.kind !== 'fate') return null;
    const key = record.message;
    const held = this.#held.size === 0 ? undefined : this.#held.get(messageKeyText(key));
    const sent = held ?? this.#sentMessage(record);
    if (record.fate === 'held') keepNewest(this.#held.set(messageKeyText(key), sent), heldMessagesMax);
    const isRoutine = sent === null ? this.#isLeftOutOfBacklog(record) : isRoutineMessage(sent.message);
    const mayBeByHand = record.fate === 'lost' || record.fate === 'duplicated';
    const wasInSight = held !== undefined || (mayBeByHand && this.#isPaused && (sent === null || !isRoutine));
    return { key, sent, wasInSight, isRoutine: isRoutine || this.isDown(record.node) };
  }

  /** Up to its end, a backlog lacks only routine messages, and those whose sender's record is yet to come. */
  #isLeftOutOfBacklog({ node, message: { from, incarnation, step } }: DeliveryFaultRecord): boolean {
    const newest = (this.#backlogEnds.get(node) ?? this.#newestSteps).get(from);
    if (!this.#backlogs.has(node) || newest === undefined) return false;
    return newest.incarnation === incarnation ? newest.sequence >= step : newest.incarnation > incarnation;
  }

  #foldProcess({ subject, event: { type } }: ProcessRecord): void {
    if (type === 'exited') this.#downNodes.add(subject);
    if (type === 'spawned' || type === 'ready') this.#downNodes.delete(subject);
    if (type === 'resumed' || type === 'exited') this.#pausedNodes.delete(subject);
    if (type === 'exited') this.#backlogs.delete(subject);
    if (type !== 'paused' || this.#pausedNodes.has(subject)) return;
    this.#pausedNodes.add(subject);
    this.#backlogEnds.delete(subject);
    this.#backlogs.set(
      subject,
      this.#sendingSteps.filter((step) => sendsNewsTo(subject, step)),
    );
  }

  #remember(step: StepRecord): void {
    this.#newestSteps.set(step.node, step);
    this.#downNodes.delete(step.node);
    if (this.#sendingSteps.push(step) > 1.25 * sendingStepsMax)
      this.#sendingSteps = this.#sendingSteps.slice(-sendingStepsMax);
    for (const node of this.#pausedNodes) {
      const backlog = this.#backlogs.get(node) ?? [];
      if (backlog.length === backlogStepsMax || !sendsNewsTo(node, step)) continue;
      if (backlog.push(step) === backlogStepsMax) this.#backlogEnds.set(node, new Map(this.#newestSteps));
    }
  }

  #sentMessage({ node, message: { from, incarnation, step, part } }: DeliveryFaultRecord): Sent | null {
    const isSender = (each: StepRecord): boolean =>
      each.node === from && each.incarnation === incarnation && each.sequence === step;
    const sending = this.#sendingSteps.findLast(isSender) ?? this.#backlogs.get(node)?.find(isSender);
    const message = sending && sentCopiesOf(sending)[part]?.message;
    return sending && message ? { message, sending } : null;
  }
}
