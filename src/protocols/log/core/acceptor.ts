/**
 * Acceptor of a replicated log: phases 1b and 2b (Paxos Made Moderately Complex, section 2.2). One promise covers all
 * slots.
 */
import {
  type Ballot,
  compareBallots,
  decreeNumber,
  formatBallot,
  maxSlot,
  type NodeId,
  slotPlus,
  type Slot,
} from '../../../paxos/ballot.js';
import { type Effect, persist, send } from '../../../paxos/effect.js';
import { type LogMessage, nextStateVersion, type Pvalue } from '../../../paxos/message.js';
import { ignoreMessage, ownsBallot, ownMember, type Replica, type Acceptor } from './state.js';
import { countFittingBatches } from '../../../paxos/encoding/command.js';

/**
 * Phase 1b. Returns true if the replica answers with a promise, new or repeated. The caller must then end the replica's
 * own campaign or leadership at any lower ballot.
 */
export function handlePrepare(
  replica: Replica,
  from: NodeId,
  disk: string,
  message: LogMessage & { type: 'slot-prepare' },
  effects: Effect[],
): boolean {
  const { acceptor } = replica;
  const { ballot } = message;
  if (ownMember(replica) === null) return false; // This node is not a member, so it does not vote.
  if (!ownsBallot(replica, from, disk, ballot)) {
    ignoreMessage(effects, from, { kind: 'ballot-of-other-node', type: 'prepare', ballot: formatBallot(ballot) });
    return false;
  }
  const order = acceptor.promised === null ? 1 : compareBallots(ballot, acceptor.promised);
  if (order < 0) {
    sendRejection(acceptor, from, ballot, message.from, effects);
    return false;
  }
  if (order > 0) {
    acceptor.promised = ballot;
    effects.push(persist({ type: 'log-promised', ballot }));
  }
  sendPromise(replica, from, message, effects);
  return true;
}

/**
 * Sends a promise, split into parts that fit in a datagram. It reports the accepted proposals of all slots >= `from`.
 */
function sendPromise(
  { acceptor, bugs }: Replica,
  to: NodeId,
  { ballot, from }: LogMessage & { type: 'slot-prepare' },
  effects: Effect[],
): void {
  const { accepted, stateVersion } = acceptor;
  const compactedBelow = bugs.has('forgets-mark') ? decreeNumber(0) : acceptor.compactedBelow;
  const pvalues: Pvalue[] = [];
  for (const [slot, proposal] of accepted) {
    if (slot === from && bugs.has('omits-slots-from-promise')) continue;
    if (slot >= from) pvalues.push({ slot, proposal });
  }
  const parts: Pvalue[][] = [];
  const textAt = (index: number): string => pvalues[index]?.proposal.value ?? '';
  for (let at = 0; at < pvalues.length; at += parts.at(-1)?.length ?? 1) {
    parts.push(pvalues.slice(at, at + countFittingBatches(textAt, at, pvalues.length)));
  }
  if (parts.length === 0) parts.push([]);
  for (const [part, partPvalues] of parts.entries()) {
    effects.push(
      send([to], {
        type: 'slot-promise',
        ballot,
        from,
        compactedBelow,
        stateVersion,
        part,
        parts: parts.length,
        pvalues: partPvalues,
      }),
    );
  }
}

/**
 * Phase 2b. Accepts the message's values unless a higher ballot is promised. Accepting also promises the message's
 * ballot, so the acceptor need not have received the prepare.
 *
 * Compacted slots are skipped, because they are already decided. Returns 'compacted' if every slot was skipped.
 */
export function acceptProposal(
  replica: Replica,
  from: NodeId,
  disk: string,
  message: LogMessage & { type: 'slot-accept' },
  effects: Effect[],
): 'accepted' | 'refused' | 'compacted' {
  const { acceptor } = replica;
  const { ballot } = message;
  if (ownMember(replica) === null) return 'refused'; // This node is not a member, so it does not vote.
  if (!ownsBallot(replica, from, disk, ballot)) {
    ignoreMessage(effects, from, { kind: 'ballot-of-other-node', type: 'accept', ballot: formatBallot(ballot) });
    return 'refused';
  }
  if (acceptor.promised !== null && compareBallots(ballot, acceptor.promised) < 0) {
    sendRejection(acceptor, from, ballot, message.first, effects);
    return 'refused';
  }
  const first = maxSlot(message.first, acceptor.compactedBelow);
  const values = first === message.first ? message.values : message.values.slice(first - message.first);
  if (values.length === 0) return 'compacted';
  const isNew = hasNewValues(acceptor, from, { ballot, first, values }, effects);
  if (isNew === null) return 'refused';
  if (isNew) {
    acceptor.promised = ballot;
    acceptor.stateVersion = nextStateVersion(acceptor.stateVersion);
    for (const [index, value] of values.entries()) acceptor.accepted.set(slotPlus(first, index), { ballot, value });
    if (acceptor.endSlot < first + values.length) acceptor.endSlot = slotPlus(first, values.length);
    effects.push(persist({ type: 'log-accepted', ballot, first, values }));
  }
  effects.push(send([from], { type: 'slot-accepted', ballot, first, count: values.length }));
  return 'accepted';
}

/**
 * Whether at least one of these values is not yet accepted at this ballot. Returns null on a conflict: a slot holds a
 * different value at the same ballot, which only a faulty leader can cause.
 */
function hasNewValues(
  acceptor: Acceptor,
  from: NodeId,
  { ballot, first, values }: Pick<LogMessage & { type: 'slot-accept' }, 'ballot' | 'first' | 'values'>,
  effects: Effect[],
): boolean | null {
  let isNew = false;
  for (let index = 0; index < values.length; index++) {
    const known = acceptor.accepted.get(slotPlus(first, index));
    if (known === undefined || compareBallots(known.ballot, ballot) !== 0) {
      isNew = true;
    } else if (known.value !== values[index]) {
      ignoreMessage(effects, from, {
        kind: 'second-value-in-slot',
        type: 'accept',
        ballot: formatBallot(ballot),
        slot: first + index,
      });
      return null;
    }
  }
  return isNew;
}

/**
 * Sends a rejection to the ballot's leader. A rejection has its own message type, so it can never be counted as a vote.
 */
export function sendRejection(acceptor: Acceptor, to: NodeId, ballot: Ballot, slot: Slot, effects: Effect[]): void {
  const { promised } = acceptor;
  if (promised === null)
    throw new Error(
      `cannot reject ballot ${formatBallot(ballot)}: a rejection must name the promised ballot, but there is none`,
    );
  effects.push(send([to], { type: 'slot-rejected', ballot, promised, slot }));
}
