/** A run as a list of moves, which can be played again with some of them left out. */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { diskWriteOf } from '../../../paxos/effect.js';
import type { TraceRecord } from '../../../schema/trace.js';
import type { Datagram } from '../../../sim/world/process.js';
import type { ManualStage } from './manual-stage.js';
import { bodyOf, firstStart, type Happening, stepsOf, type TakenStep } from './steps.js';

/** A move keeps its `id` when others are left out. It happens no earlier than `atMs`. */
export type Move = { readonly id: number; readonly node: NodeId; readonly atMs: number } & (
  | { readonly type: 'crash'; readonly staysDown: boolean }
  | { readonly type: 'timer'; readonly didSend: boolean }
  /** `sentBy` is the id of the move in which the message was sent. */
  | { readonly type: 'message'; readonly from: NodeId; readonly body: string; readonly sentBy: number }
);

/** A crash takes its move at the restart, or at the exit if the node stays down. */
export function movesOf(history: readonly Happening[], records: readonly TraceRecord[]): readonly Move[] {
  const { steps } = stepsOf(lastingHistoryOf(history, records));
  const restarts = new Map(steps.flatMap(({ type, node, number }) => (type === 'restart' ? [[node, number]] : [])));
  return steps.flatMap((step): Move | [] => {
    const { number: id, node, atMs } = step;
    if (step.type === 'message')
      return { id, node, atMs, type: 'message', from: step.from, body: step.body, sentBy: step.sentBy };
    if (step.type === 'timer') return { id, node, atMs, type: 'timer', didSend: step.sent.length > 0 };
    const staysDown = step.type === 'crash' && id > (restarts.get(node) ?? 0);
    return staysDown || step.type === 'restart' ? { id, node, atMs, type: 'crash', staysDown } : [];
  });
}

/**
 * Leaves out the steps that a kill has cut, and whose write the restart did not find. Nothing is left of them, and on a
 * manual stage, every write is finished.
 */
export function lastingHistoryOf(history: readonly Happening[], records: readonly TraceRecord[]): readonly Happening[] {
  const recorded = new Set(records.flatMap((record) => (record.kind === 'step' ? [record.effects] : [])));
  const cutByNode = new Map<NodeId, TakenStep[]>();
  const undone = new Set<Happening>();
  for (const step of history.filter((happening) => happening.kind === 'step')) {
    const cut = getOrAdd(cutByNode, step.node, () => []);
    if (step.input.type === 'boot') {
      const batch = cut.flatMap(({ effects }) =>
        effects.flatMap((each) => (each.type === 'persist' ? each.record : [])),
      );
      if (diskWriteOf(batch).records.at(-1) !== step.input.recovered.at(-1)) for (const each of cut) undone.add(each);
      cut.length = 0;
    }
    if (!recorded.has(step.effects)) cut.push(step);
  }
  return history.filter((happening) => !undone.has(happening));
}

type SentMessage = { readonly datagram: Datagram; readonly sentBy: number; isDelivered: boolean };

/** Plays the moves that are still possible, and adds each of them to `played`. */
export function* playMoves(stage: ManualStage, moves: readonly Move[], played: Move[]): Generator<void, void> {
  const sentTo = new Map<NodeId, SentMessage[]>();
  const collect = (sentBy: number): void => {
    for (const datagram of stage.sent.splice(0)) {
      const messages = sentTo.get(datagram.to) ?? [];
      messages.push({ datagram, sentBy, isDelivered: false });
      sentTo.set(datagram.to, messages);
    }
  };
  collect(firstStart);
  for (const move of moves) {
    if (move.type === 'message') {
      const ofLink = sentTo.get(move.node)?.filter(({ datagram }) => datagram.from === move.from) ?? [];
      const found = closestMessage(ofLink, move, ({ datagram }) => stage.arrivalsUpTo(datagram).length === 1);
      if (found === undefined) continue;
      found.isDelivered = true;
      played.push({ ...move, sentBy: found.sentBy, body: bodyOf(found.datagram.message) });
      stage.waitUntil(move.atMs - 1);
      yield stage.deliver(found.datagram);
    } else if (move.type === 'timer' || stage.mayCrash(move.node)) {
      played.push(move);
      stage.waitUntil(move.atMs - 1);
      if (move.type === 'timer') yield* stage.fireTimers(move.node, move.didSend);
      else yield stage.crash(move.node, move.staysDown);
    }
    collect(move.id);
  }
}

/**
 * Leaving out a move changes the numbers in later messages, and some are never sent. So a message is known by the move
 * that sent it. Failing that, the latest one of the same kind takes its place.
 */
function closestMessage(
  messages: readonly SentMessage[],
  move: Move & { type: 'message' },
  canArrive: (message: SentMessage) => boolean,
): SentMessage | undefined {
  const kind = kindOf(move.body);
  const ofMove = messages.filter((message) => message.sentBy === move.sentBy && canArrive(message));
  const isAlike = ({ datagram }: SentMessage): boolean => kindOf(bodyOf(datagram.message)) === kind;
  return (
    ofMove.find(({ datagram }) => bodyOf(datagram.message) === move.body) ??
    ofMove.find(isAlike) ??
    messages.findLast((message) => !message.isDelivered && isAlike(message) && canArrive(message)) ??
    ofMove[0]
  );
}

/** The first string among the values of a message, as in `{"type":"vote"}` or `["vote"]`, tells its kind. */
export const kindOf = (json: string): string => /(?:^|[:[])"([^"]*)"/.exec(json)?.[1] ?? '';
