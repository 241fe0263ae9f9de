/** Follows a command that was typed into the dashboard to its slot, its answer, and its place in a broadcast. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { commandsOf, operationLengthMax } from '../../../paxos/encoding/command.js';
import { typedRequestId } from '../../../schema/session.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';

/** Under more load than this covers, a command may be shown with its answer but without its slot. */
const recentStepsMax = 64;

const tellsOutcome = ({ type }: Effect): boolean => type === 'decide' || type === 'read-served' || type === 'chat-log';

export class TypedCommandFold {
  typed: TypedCommand | null = null;
  /** Each node sends its records in batches, so a decision may be heard of before the client's request for it. */
  private recentSteps: StepRecord[] = [];

  fork(): TypedCommandFold {
    return forkInto(new TypedCommandFold(), this);
  }

  foldStep(record: StepRecord): void {
    const idBefore = this.typed?.id;
    this.typed = afterStep(this.typed, record);
    if (this.typed?.id != null && this.typed.id !== idBefore)
      this.typed = this.recentSteps.reduce(afterEffects, this.typed);
    if (record.effects.some(tellsOutcome) && this.recentSteps.push(record) > recentStepsMax) this.recentSteps.shift();
  }
}

function afterStep(before: TypedCommand | null, record: StepRecord): TypedCommand | null {
  const { node, input, effects } = record;
  const isTyped = input.type === 'propose' && input.requestId === typedRequestId;
  let typed = isTyped ? newCommand(node, input.value, effects) : before;
  if (typed === null) return null;
  if (input.type === 'boot' && node === typed.client && typed.answer === null) typed = { ...typed, isForgotten: true };
  return afterEffects(typed, record);
}

const afterEffects = (typed: TypedCommand, record: StepRecord): TypedCommand =>
  record.effects.reduce((before, effect) => afterEffect(before, effect, record), typed);

function newCommand(client: NodeId, operation: string, effects: readonly Effect[]): TypedCommand {
  return {
    client,
    operation,
    id: null,
    slot: null,
    isDecided: false,
    isRead: false,
    answer: null,
    refusal: effects.find((effect) => effect.type === 'ignored')?.reason ?? null,
    isForgotten: false,
    place: null,
  };
}

function afterEffect(typed: TypedCommand, effect: Effect, { node, effects }: StepRecord): TypedCommand {
  const { id, slot, isDecided } = typed;
  const isOurs = (command: NonNullable<TypedCommand['id']>): boolean =>
    command.session === id?.session && command.sequence === id.sequence;
  switch (effect.type) {
    case 'invoke': {
      const { session, sequence, operation } = effect;
      const isSent = id === null && !typed.isForgotten && node === typed.client && operation === typed.operation;
      return isSent ? { ...typed, id: { session, sequence } } : typed;
    }
    case 'propose':
    case 'decide':
      if (id === null || isDecided || typed.isRead) return typed;
      if (commandsOf(effect.proposal.value)?.some(isOurs) !== true) return typed;
      return { ...typed, slot: effect.decree, isDecided: effect.type === 'decide' };
    case 'read-served':
      return isOurs(effect) ? { ...typed, isRead: true } : typed;
    case 'respond':
      return isOurs(effect) ? { ...typed, answer: effect.result } : typed;
    case 'chat-log': {
      if (typed.place !== null || slot === null || !isDecided) return typed;
      // Only a learner that has reached the slot prints our value. Before that, an equal line is somebody else's.
      const hasReachedSlot = effects.some((each) => each.type === 'applied' && each.decree >= slot);
      const index = hasReachedSlot ? effect.lines.lastIndexOf(typed.operation) : -1;
      return index === -1 ? typed : { ...typed, place: effect.from + index + 1 };
    }
    default:
      return typed;
  }
}

export function problemOfOperation(operation: string): string | null {
  if (operation === '') return 'an empty operation cannot be proposed';
  if (/[\n\r]/.test(operation)) return 'an operation must be a single line';
  const { length } = operation;
  if (length <= operationLengthMax) return null;
  return `the operation is too long: ${length} characters, the limit is ${operationLengthMax}`;
}
