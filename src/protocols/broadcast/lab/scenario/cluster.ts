/** The cluster of an atomic broadcast: "broadcast proposers=2 acceptors=3 learners=1 clients=1". */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';
import { type GroupName, groupNames, idsPerGroup, nodeInGroup } from '../../../../paxos/settings/groups.js';
import type { ParseResult } from '../../../../faults/grammar/fault-grammar.js';
import { invalidSetting } from '../../../../sim/scenario/cluster-usage.js';
import type { ScenarioLayout } from '../../../../sim/scenario/protocol-scenarios.js';

const broadcastClusterUsage =
  'expected proposers=N, acceptors=N, learners=N, clients=N, acceptors-max=N, window=N or batch=N';

/** An address for fields that need one. No datagram is ever sent to it, since commands deliver the messages. */
const unusedAddress = { address: '0.0.0.0', port: 0 };
/** The acceptors of an atomic broadcast never compact their log, so this interval is practically infinite. */
const snapshotEvery = 1_000_000_000;

const defaultBroadcastOptions = {
  proposers: 1,
  acceptors: 3,
  learners: 1,
  clients: 1,
  'acceptors-max': 0,
  window: 4,
  batch: 1,
};
type BroadcastClusterOptions = typeof defaultBroadcastOptions;

/**
 * Parses the cluster of an atomic broadcast. Ids count from 1 in each role, such as c1 p1 p2 a1 a2 a3 l1.
 *
 * The option `acceptors-max` defaults to the number of acceptors, and determines the quorum size. With
 * `acceptors-max=5`, a quorum is 3.
 */
export function parseBroadcastLayout(words: readonly string[]): ParseResult<ScenarioLayout> | null {
  if (!words.includes('broadcast')) return null;
  const draft: BroadcastClusterOptions = { ...defaultBroadcastOptions };
  for (const word of words) {
    if (word === 'broadcast') continue;
    const [name = '', value = ''] = word.split('=');
    if (!isBroadcastOptionName(name)) return invalidSetting(word, broadcastClusterUsage);
    if (!/^[1-9]\d{0,4}$/.test(value))
      return invalidSetting(word, `expected a positive whole number of at most 5 digits, as in "${name}=3"`);
    draft[name] = Number(value);
  }
  const acceptorsMax = draft['acceptors-max'] === 0 ? draft.acceptors : draft['acceptors-max'];
  const isCrowded = groupNames.some((group) => draft[group] >= idsPerGroup) || acceptorsMax >= idsPerGroup;
  if (isCrowded) return invalidSetting(words.join(' '), `each role can have at most ${idsPerGroup - 1} nodes`);
  if (acceptorsMax < draft.acceptors) {
    return invalidSetting(
      words.join(' '),
      `acceptors-max limits the number of acceptors, so it must be at least ${draft.acceptors}`,
    );
  }
  const seats = (group: GroupName): NodeId[] =>
    Array.from({ length: draft[group] }, (_, index) => nodeInGroup(group, index + 1));
  const acceptors = seats('acceptors');
  const layout: ClusterLayout = {
    proposers: seats('proposers'),
    acceptors,
    learners: seats('learners'),
    clients: seats('clients'),
    log: {
      members: acceptors,
      joiners: [],
      quorums: majorityQuorums(acceptorsMax),
      app: 'chat',
      window: draft.window,
      batchMax: draft.batch,
      snapshotEvery,
      skipSlot: null,
    },
    multicast: {
      groups: { clients: unusedAddress, proposers: unusedAddress, acceptors: unusedAddress, learners: unusedAddress },
      interface: '127.0.0.1',
      timeToLive: 0,
      acceptorsMax,
    },
  };
  return { ok: true, value: { layout } };
}

const isBroadcastOptionName = (name: string): name is keyof BroadcastClusterOptions =>
  Object.hasOwn(defaultBroadcastOptions, name);
