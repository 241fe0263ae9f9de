/**
 * Describes a running atomic broadcast node without changing it. The `dump...` functions are for a dashboard that
 * attaches late: they return the disk records and effects from which the dashboard rebuilds the node's state. The
 * `pendingWorkOf...` functions list what a node has not finished yet.
 */
import { compareBallots, type Slot, slotPlus } from '../../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import { type StateDump, trueSentences } from '../../../paxos/machine-options.js';
import type { Acceptor, SlotState } from './acceptor.js';
import type { Learner } from './learner.js';
import type { Proposer } from './proposer.js';
import type { Configuration } from './configurations.js';
import type { BroadcastClient } from './client.js';

const configurationEffects = (configuration: Configuration | null): Effect[] =>
  configuration === null ? [] : [{ type: 'configured', configuration }];

export function dumpAcceptorState(acceptor: Acceptor): StateDump {
  const {
    persistedConfiguration,
    activeConfiguration,
    promised,
    promisedProposerDisk,
    slots,
    endSlot,
    decidedBelow,
    leaderBallot,
  } = acceptor;
  const recovered: PersistRecord[] = [];
  if (persistedConfiguration !== null) {
    recovered.push({
      type: 'log-members',
      configurations:
        activeConfiguration === null ? [persistedConfiguration] : [activeConfiguration, persistedConfiguration],
    });
  }
  if (promised !== null) {
    recovered.push({
      type: 'log-promised',
      ballot: promised,
      ...(promisedProposerDisk === null ? {} : { to: promisedProposerDisk }),
    });
  }
  for (let slot = 0 as Slot; slot < endSlot;) {
    const range = slotRangeFrom(slots, slot);
    if (range.length > 0) recovered.push(persistRecordForRange(slot, range));
    slot = slotPlus(slot, Math.max(1, range.length));
  }
  if (decidedBelow > 0) recovered.push({ type: 'log-known', decided: decidedBelow });
  const effects = configurationEffects(activeConfiguration);
  if (leaderBallot !== null) effects.push({ type: 'leader-changed', ballot: leaderBallot });
  return { recovered, effects };
}

/**
 * Returns consecutive slots, starting at `first`, that fit in one `PersistRecord`. All slots in the range have the same
 * ballot, and this acceptor has voted either in all of them or in none.
 */
function slotRangeFrom(entries: Acceptor['slots'], first: Slot): SlotState[] {
  const range: SlotState[] = [];
  for (let entry = entries.get(first); entry !== undefined; entry = entries.get(slotPlus(first, range.length))) {
    const [head = entry] = range;
    if (head.isAcceptedHere !== entry.isAcceptedHere || compareBallots(head.ballot, entry.ballot) !== 0) break;
    range.push(entry);
  }
  return range;
}

/**
 * Creates the record for a range of slots: `log-accepted` if this acceptor voted in them, or `log-decided` if it only
 * received their decisions from another acceptor.
 */
function persistRecordForRange(first: Slot, range: readonly SlotState[]): PersistRecord {
  const [head] = range;
  if (head?.isAcceptedHere !== true) {
    return { type: 'log-decided', first, proposals: range.map(({ ballot, value }) => ({ ballot, value })) };
  }
  return { type: 'log-accepted', ballot: head.ballot, first, values: range.map(({ value }) => value) };
}

/**
 * Dumps the state of a learner. The dump contains only a hash of the delivered values, because a learner does not keep
 * them.
 */
export function dumpLearnerState({ configuration, appliedBelow, historyHash }: Learner): StateDump {
  const delivered: Effect[] =
    appliedBelow === 0
      ? []
      : [{ type: 'snapshot', decree: appliedBelow, digest: historyHash, history: historyHash, installed: true }];
  return { recovered: [], effects: [...configurationEffects(configuration), ...delivered] };
}

export function dumpProposerState({ configuration, leadership, leaderBallot, highestRoundUsed }: Proposer): StateDump {
  const effects = configurationEffects(configuration);
  if (leadership?.type === 'leader') {
    const { ballot, firstSlot, promisingAcceptors } = leadership;
    effects.push({ type: 'adopted', ballot, from: firstSlot, promises: promisingAcceptors });
  } else if (leadership?.type === 'candidacy') {
    effects.push({ type: 'scout', ballot: leadership.ballot, from: leadership.firstSlot });
  }
  if (leaderBallot !== null) effects.push({ type: 'leader-changed', ballot: leaderBallot });
  return { recovered: highestRoundUsed === 0 ? [] : [{ type: 'log-round', round: highestRoundUsed }], effects };
}

// Descriptions of a node's unfinished work, such as slots in flight. Simulations check that these lists are empty once
// all faults have ended and all requests are answered.

export function pendingWorkOfClient({ inFlight, waitingValues, waitingHead }: BroadcastClient): readonly string[] {
  return trueSentences([
    [inFlight.length > 0, `${inFlight.length} of its messages have not been acknowledged`],
    [waitingValues.length > waitingHead, `${waitingValues.length - waitingHead} values have not been submitted yet`],
  ]);
}

export function pendingWorkOfProposer({ leadership }: Proposer): readonly string[] {
  if (leadership === null) return [];
  if (leadership.type === 'candidacy') return ['it is still trying to become the leader'];
  const { queue, inFlight, decidedAbove, proposalsToAdopt, sessions, nextSlot, decidedBelow } = leadership;
  const open = [...sessions.values()].filter(
    ({ receivedRanges, decidedRanges: done }) => receivedRanges.join(' ') !== done.join(' '),
  );
  return trueSentences([
    [inFlight.size > 0, `it still waits for a decision on ${inFlight.size} of its proposals`],
    [nextSlot > decidedBelow, `it has proposed up to slot ${nextSlot - 1}, but slot ${decidedBelow} is undecided`],
    [nextSlot < decidedBelow, `it would propose in slot ${nextSlot} next, but that slot is already decided`],
    [decidedAbove.size > 0, `${decidedAbove.size} decided slots wait for an earlier slot to be decided`],
    [
      proposalsToAdopt.size > 0,
      `it has yet to propose the values that acceptors reported for ${proposalsToAdopt.size} slots`,
    ],
    [queue.valueCount !== 0, `${queue.valueCount} values are still queued`],
    [queue.characterCount !== 0, `the size of its value queue should be 0, but is ${queue.characterCount}`],
    [
      queue.texts.length > queue.textsHead,
      `${queue.texts.length - queue.textsHead} messages with values from clients are still in its queue`,
    ],
    [open.length > 0, `${open.length} client sessions have submitted values that are not decided yet`],
  ]);
}

/** Names the slots from `first` up to, but not including, `end`. */
const slotsText = (first: number, end: number): string =>
  end === first + 1 ? `slot ${first}` : `slots ${first} to ${end - 1}`;

export function pendingWorkOfAcceptor({
  decidedBelow,
  persistedDecidedBelow,
  leaderDecidedBelow,
}: Acceptor): readonly string[] {
  return trueSentences([
    [
      decidedBelow < leaderDecidedBelow.decided,
      `it has not yet learned what was decided in ${slotsText(decidedBelow, leaderDecidedBelow.decided)}`,
    ],
    [
      persistedDecidedBelow !== decidedBelow,
      `it knows that ${decidedBelow} slots are decided, but has saved this for only ${persistedDecidedBelow}`,
    ],
  ]);
}

export function pendingWorkOfLearner({ appliedBelow, decidedElsewhereBelow, slots }: Learner): readonly string[] {
  const early = [...slots.values()].filter(({ decided }) => decided !== null).length;
  return trueSentences([
    [
      appliedBelow < decidedElsewhereBelow,
      `it has not yet printed the values that were decided in ${slotsText(appliedBelow, decidedElsewhereBelow)}`,
    ],
    [early > 0, `${early} decided slots are waiting for an earlier, missing slot`],
  ]);
}
