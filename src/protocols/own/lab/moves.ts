/** A run as a list of moves, which can be played again with some of them left out. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { Datagram } from '../../../sim/world/process.js';
import { TimerNames } from '../view/timer-names.js';
import type { ManualStage } from './manual-stage.js';

/** A move keeps its `id` when others are left out. It happens no earlier than `atMs`. */
export type Move = { readonly id: number; readonly node: NodeId; readonly atMs: number } & (
  | { readonly type: 'crash' }
  | { readonly type: 'timer'; readonly didSend: boolean }
  /** `sentBy` is the id of the move in which the message was sent. */
  | { readonly type: 'message'; readonly from: NodeId; readonly body: string; readonly sentBy: number }
);

/** Stands for the first start of all nodes. */
const firstStart = -1;

/** A crash takes its move at the restart, or with `staysDown` at the exit. */
export function movesOf(records: readonly TraceRecord[], staysDown: boolean): readonly Move[] {
  const idsByStep = new Map<string, number>();
  const timers = new TimerNames();
  const moves: Move[] = [];
  for (const record of records) {
    if (staysDown && record.kind === 'process' && record.event.type === 'exited')
      moves.push({ id: moves.length, node: record.subject, atMs: record.atMs, type: 'crash' });
    if (record.kind !== 'step') continue;
    // A cancelled timer takes no move.
    if (timers.fold(record) === null && record.input.type === 'timer' && record.effects.length === 0) continue;
    const move = moveOf(record, moves.length, idsByStep);
    idsByStep.set(`${record.node} ${record.incarnation} ${record.sequence}`, move?.id ?? firstStart);
    if (move !== null) moves.push(move);
  }
  return moves;
}

function moveOf(record: StepRecord, id: number, idsByStep: ReadonlyMap<string, number>): Move | null {
  const { node, atMs, input, effects, cause } = record;
  if (input.type === 'boot') return record.incarnation === 1 ? null : { id, node, atMs, type: 'crash' };
  if (input.type !== 'message' || cause === null)
    return { id, node, atMs, type: 'timer', didSend: effects.some(({ type }) => type === 'send') };
  const sentBy = idsByStep.get(`${cause.from} ${cause.incarnation} ${cause.step}`) ?? firstStart;
  return { id, node, atMs, type: 'message', from: input.from, body: bodyOf(input.message), sentBy };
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
      else yield stage.crash(move.node);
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

export const bodyOf = (message: Message): string => (message.type === 'json' ? message.body : '');

/** The first string among the values of a message, as in `{"type":"vote"}` or `["vote"]`, tells its kind. */
export const kindOf = (json: string): string => /(?:^|[:[])"([^"]*)"/.exec(json)?.[1] ?? '';
