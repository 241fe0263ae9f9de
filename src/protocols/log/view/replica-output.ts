/**
 * The output of `paxos-tui replica`: which nodes the replica waits for, who leads, what it executed, and the hash of
 * its history.
 */
import { type Ballot, compareBallots, type NodeId, type Slot } from '../../../paxos/ballot.js';
import type { Effect, Input } from '../../../paxos/effect.js';
import { memberChangeBlockedText, memberChangeIncompleteText, formatList } from '../../../views/words/words.js';
import { noOp } from '../../../paxos/encoding/command.js';
import { formatLogBallot, type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import { batchWords, shortOperation } from '../../../views/words/log-words.js';
import { isPrepareInput } from '../../slots/view/log-sentences.js';
import { printable } from '../../../views/words/printable.js';
import { plainIgnoredReason } from '../../../views/words/recorded-words.js';
import { memberOf } from '../core/membership/membership.js';
import { ignoredReasons } from '../../../paxos/recorded/ignored-reasons.js';
import { storedAsText } from '../../../paxos/encoding/value-bytes.js';

export type ReplicaOutput = {
  /** Returns the lines for one step; most steps have none. */
  formatStep(input: Input, effects: readonly Effect[]): string[];
};

/** Only `news` is printed while a replica recovers its log from its disk. */
type Line =
  | { readonly kind: 'news' | 'progress'; readonly text: string }
  | { readonly kind: 'no-ops'; readonly first: Slot; readonly last: Slot };

/**
 * A replica prints a hash of its executed commands after slots 1, 3, 5 and so on. The hashes show the user that the
 * replicas agree. No hash is printed after a slot that holds a no-op.
 */
const slotsPerHistoryHash = 2;

/** `clientCommand` starts a client of this cluster. */
export function createReplicaOutput(self: NodeId, clientCommand: string): ReplicaOutput {
  /** Values of decided slots that cannot be executed yet, since a lower slot is missing. */
  const decided = new Map<Slot, string>();
  let waitedFor = '';
  /** The ballot of another replica that is trying to become leader. Null if we know of no such election. */
  let candidate: Ballot | null = null;
  /** This replica's disk id; null until it has started. */
  let disk: string | null = null;
  const formatEffect = (effect: Effect, input: Input): string[] => {
    switch (effect.type) {
      case 'blocked': {
        const words = replicaNames(effect.nodes);
        const isNews = words !== waitedFor && effect.nodes.length > 0;
        waitedFor = words;
        if (!isNews) return [];
        const { leaving, change } = effect;
        if (change !== undefined) {
          return [memberChangeBlockedText(shortOperation(change), effect.nodes.map(replicaName))];
        }
        return leaving === undefined
          ? [`waiting for ${words}`]
          : [memberChangeIncompleteText(leaving.map(replicaName), effect.nodes.map(replicaName))];
      }
      case 'ignored':
        if (ignoredReasons.read(effect.reason)?.kind === 'different-log') {
          return [
            `replica ${effect.from} cannot join, ` +
              'because its data comes from a different run of this cluster. ' +
              `Stop replica ${effect.from}, empty its data folder and start it again`,
          ];
        }
        return effect.from === self ? [plainIgnoredReason(effect.reason)] : [];
      case 'configured':
        waitedFor = '';
        return [membersLine(effect.configuration, input.type === 'boot' || !isVotingMember(effect.configuration))];
      case 'scout':
        return [`this replica tries to become the leader, with ballot ${formatLogBallot(effect.ballot)}`];
      case 'adopted':
        return [
          `this replica now leads with ballot ${formatLogBallot(effect.ballot)}, starting at slot ${effect.from}`,
        ];
      case 'leader-changed': {
        if (effect.ballot === null) return ['this replica has lost contact with the leader'];
        const leader = nodeOfMemberId(effect.ballot.node);
        if (leader === self) return [];
        candidate = isPrepareInput(input) ? effect.ballot : null;
        return [candidate === null ? leaderLine(effect.ballot) : candidateLine(candidate)];
      }
      case 'decide':
        decided.set(effect.decree, effect.proposal.value);
        return [];
      default:
        return [];
    }
  };
  /**
   * Announces that the candidate has become leader. We learn this from its first heartbeat or accept message, since
   * only a leader sends those.
   */
  const newLeaderLines = (input: Input): string[] => {
    if (candidate === null || input.type !== 'message') return [];
    const { message } = input;
    if (message.type !== 'heartbeat' && message.type !== 'slot-accept') return [];
    if (compareBallots(message.ballot, candidate) !== 0) return [];
    candidate = null;
    return [leaderLine(message.ballot)];
  };
  const isVotingMember = (configuration: MemberConfiguration): boolean =>
    disk === null || memberOf(configuration, self, disk) !== null;
  const linesOf = (effect: Effect, input: Input): Line[] => {
    if (effect.type === 'applied') return appliedLines(effect);
    if (effect.type === 'print') return [{ kind: 'news', text: printable(effect.text) }];
    if (effect.type !== 'snapshot') return formatEffect(effect, input).map(news);
    const text = `copied another replica's state (a snapshot of all slots below ${effect.decree})`;
    return effect.installed ? [{ kind: 'progress', text }] : [];
  };
  const appliedLines = ({ decree: slot, history }: Effect & { type: 'applied' }): Line[] => {
    const batch = decided.get(slot);
    decided.delete(slot);
    if (batch === noOp) return [{ kind: 'no-ops', first: slot, last: slot }];
    const lines = batch === undefined ? [] : [`slot ${slot}: "${printable(batchWords(batch, storedAsText))}"`];
    if ((slot + 1) % slotsPerHistoryHash === 0) lines.push(historyLine(slot, history));
    return lines.map((text) => ({ kind: 'progress', text }));
  };
  return {
    formatStep(input, effects) {
      const isStart = input.type === 'boot';
      if (isStart) disk = input.disk ?? null;
      const told = mergeNoOpLines(effects.flatMap((effect) => linesOf(effect, input)));
      const lines = [
        ...newLeaderLines(input).map(news),
        ...told,
        ...nonVoterLines(effects, { self, disk, clientCommand }).map(news),
      ];
      return isStart ? summarizeRecovery(effects, lines) : lines.map(lineText);
    },
  };
}

/**
 * Returns the line that lists the members.
 *
 * `isTold` means that this replica has the list only second-hand: from its disk, or as a non-voter. The replica then
 * cannot know who is running, so the line omits "all members are running".
 */
function membersLine({ number, from, members }: MemberConfiguration, isTold: boolean): string {
  const keep = `${replicaNames(members.map(({ node }) => node))} ${members.length === 1 ? 'stores' : 'store'} the log`;
  if (number > 0) return `from slot ${from} on, ${keep}`;
  return isTold ? keep : `all members are running: ${keep}`;
}

/** Explains why this replica does not vote: it is not a member, or it has a new disk and may have lost promises. */
function nonVoterLines(
  effects: readonly Effect[],
  {
    self,
    disk,
    clientCommand,
  }: { readonly self: NodeId; readonly disk: string | null; readonly clientCommand: string },
): string[] {
  const last = effects.findLast((effect) => effect.type === 'configured');
  if (last === undefined || disk === null || memberOf(last.configuration, self, disk) !== null) return [];
  const isKnown = last.configuration.members.some(({ node }) => node === self);
  const advice = isKnown
    ? rejoinAdvice(self, clientCommand)
    : `To add it, start "${clientCommand}" and type "members add ${self}"`;
  const why = isKnown
    ? 'it has a new disk and may have forgotten earlier promises'
    : 'it is not a member of the cluster';
  return [`this replica learns decisions but cannot vote, because ${why}. ${advice}`];
}

/**
 * Shortens the output after a restart. A restarted replica re-executes the commands that it reads from disk, which
 * would print a line for each. This function replaces those lines with a summary.
 */
function summarizeRecovery(effects: readonly Effect[], lines: readonly Line[]): string[] {
  const last = effects.findLast((effect) => effect.type === 'applied' || effect.type === 'snapshot');
  if (last === undefined) return lines.map(lineText);
  const rest = lines.filter(({ kind }) => kind === 'news').map(lineText);
  const end = last.type === 'applied' ? last.decree : ((last.decree - 1) as Slot);
  return [`recovered the log from disk, up to slot ${end}`, historyLine(end, last.history), ...rest];
}

const leaderLine = (ballot: Ballot): string =>
  `the leader is replica ${nodeOfMemberId(ballot.node)}, with ballot ${formatLogBallot(ballot)}`;
const candidateLine = (ballot: Ballot): string =>
  `this replica promises ballot ${formatLogBallot(ballot)} to replica ${nodeOfMemberId(ballot.node)}, ` +
  'which is trying to become the leader';

const news = (text: string): Line => ({ kind: 'news', text });

function lineText(line: Line): string {
  if (line.kind !== 'no-ops') return line.text;
  return line.first === line.last ? `slot ${line.first}: no-op` : `slots ${line.first} to ${line.last}: no-op`;
}

/**
 * Merges consecutive no-op lines into one, such as "slots 4 to 9: no-op". A membership change can cause many no-ops.
 */
function mergeNoOpLines(lines: readonly Line[]): Line[] {
  const merged: Line[] = [];
  for (const line of lines) {
    const before = merged.at(-1);
    if (line.kind === 'no-ops' && before?.kind === 'no-ops') merged[merged.length - 1] = { ...before, last: line.last };
    else merged.push(line);
  }
  return merged;
}

/**
 * Explains the lines that `historyLine` prints. Their format is that of "message log", a third-party chat service (see
 * docs/cluster-files.md).
 */
export const historyLineLegend =
  "the lines below show this replica's progress. SEQ NUM is the number of executed slots, and HASH is a checksum " +
  'of their commands. Replicas with the same SEQ NUM should have the same HASH.';

const historyLine = (slot: Slot, history: number): string =>
  `EXECUTION HISTORY SEQ NUM ${slot + 1} HASH ${history.toString(16).padStart(8, '0')}`;

const replicaName = (node: NodeId): string => `replica ${node}`;

const replicaNames = (nodes: readonly NodeId[]): string =>
  `${nodes.length === 1 ? 'replica' : 'replicas'} ${formatList(nodes.toSorted((a, b) => a - b).map(String))}`;

/** Explains how a member with a new disk becomes a voter again. */
export const rejoinAdvice = (id: number, clientCommand: string): string =>
  `To vote again, replica ${id} must rejoin as a new member. ` +
  `Start "${clientCommand}" and type "members remove ${id} add ${id}"`;
