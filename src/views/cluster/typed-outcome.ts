/** The sentence that says what has become of a typed value or command. */
import type { NodeId } from '../../paxos/ballot.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import { isAlive } from '../trace/node-view.js';
import type { LostReason, TypedCommand, TypedValue } from '../trace/typed-request.js';
import { shortOperation } from '../words/log-words.js';
import { plainResult, withMemberNames } from '../words/recorded-words.js';
import { formatThousands, quotedUnlessNumber } from '../words/words.js';
import { formatBallotIn, type ShownRun } from './node-cells.js';
import type { Outcome } from './outcome.js';

type TypedOutcome = Outcome & { readonly isUnderWay?: true };

/** Returns null if nothing was typed. */
export function typedOutcome(run: ShownRun): TypedOutcome | null {
  const { typedValue, typedCommand, protocol } = run.cluster;
  if (typedValue !== null) return valueOutcome(typedValue, run);
  if (typedCommand === null) return null;
  return protocol === 'broadcast' ? broadcastValueOutcome(typedCommand, run) : operationOutcome(typedCommand, run);
}

const quoted = (text: string): string => quotedUnlessNumber(shortOperation(text));
const labelIn = ({ cluster }: ShownRun, node: NodeId): string => cluster.nodes.get(node)?.label ?? `n${node}`;

function valueOutcome(typed: TypedValue, run: ShownRun): TypedOutcome {
  const { decree, outcome } = typed;
  const value = quoted(typed.value);
  if (outcome === null) {
    const text = `${value} is proposed for decree ${decree}: ${valueProgress(typed, run)}.`;
    return { text, tone: 'warn', isUnderWay: true };
  }
  const { winner, lostReason } = outcome;
  const ballot = formatBallotIn(run, winner.ballot);
  if (lostReason === null)
    return { text: `${value} is decided in decree ${decree}, by ballot ${ballot}.`, tone: 'good' };
  const why = lostReasonText(lostReason, quoted(winner.value), ballot, run);
  return { text: `${value} lost decree ${decree} to ${quoted(winner.value)}: ${why}.`, tone: 'warn' };
}

function valueProgress({ client, proposer }: TypedValue, run: ShownRun): string {
  const node = proposer === null ? undefined : run.cluster.nodes.get(proposer);
  if (node === undefined) return `${labelIn(run, client)} is about to send it`;
  if (!isAlive(node)) return `its proposer ${node.label} is down`;
  if (node.ballot === null) return `${labelIn(run, client)} sends it to ${node.label}`;
  const ballot = `ballot ${formatBallotIn(run, node.ballot)}`;
  if (node.ballotPhase === 'backing off') return `${node.label} backs off, since ${ballot} was pre-empted`;
  return `${node.label} asks for ${node.ballotPhase === 'accepting' ? 'votes' : 'promises'} in ${ballot}`;
}

function lostReasonText(reason: LostReason, winner: string, ballot: string, run: ShownRun): string {
  switch (reason.kind) {
    case 'late':
      return 'it was already decided, and that never changes';
    case 'adopted':
      return `${labelIn(run, reason.proposer)} had to adopt a vote from ballot ${formatBallotIn(run, reason.from)}`;
    case 'kept-first':
      return `${labelIn(run, reason.proposer)} got ${winner} first, and keeps its first value`;
    case 'outrun':
      return `ballot ${ballot} got a quorum first`;
  }
}

function operationOutcome(typed: TypedCommand, run: ShownRun): TypedOutcome {
  const { slot, isDecided, isRead, answer } = typed;
  const operation = quoted(typed.operation);
  if (answer === null) return unansweredOutcome(operation, typed, run);
  const result = `The answer is ${quoted(withMemberNames(plainResult(answer)))}.`;
  if (isDecided) return { text: `${operation} is decided in slot ${slot}. ${result}`, tone: 'good' };
  return { text: `${operation} ${isRead ? 'is a read, and takes no slot' : 'is done'}. ${result}`, tone: 'good' };
}

function broadcastValueOutcome(typed: TypedCommand, run: ShownRun): TypedOutcome {
  const value = quoted(textOfBytes(typed.operation));
  if (typed.place === null) return unansweredOutcome(value, typed, run);
  const place = `number ${formatThousands(typed.place)} in the learners' order`;
  return { text: `${value} is decided in slot ${typed.slot}. It is ${place}.`, tone: 'good' };
}

function unansweredOutcome(what: string, typed: TypedCommand, run: ShownRun): TypedOutcome {
  const { slot, isDecided, refusal, isForgotten } = typed;
  const client = labelIn(run, typed.client);
  if (refusal !== null) return { text: `${client} did not send ${what}: ${refusal}.`, tone: 'warn' };
  if (isDecided) return { text: `${what} is decided in slot ${slot}.`, tone: 'good' };
  const node = run.cluster.nodes.get(typed.client);
  if (isForgotten || node === undefined || !isAlive(node))
    return { text: `${client} went down before ${what} was answered. It may still be decided.`, tone: 'warn' };
  return {
    text: slot === null ? `${client} submits ${what}.` : `${what} is proposed for slot ${slot}.`,
    tone: 'warn',
    isUnderWay: true,
  };
}
