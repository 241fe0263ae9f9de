/** Parses the first command of a scenario, `cluster`, which lists the nodes and options of the cluster. */
import { nodeId, type NodeId } from '../../paxos/ballot.js';
import {
  allNodes,
  type ClusterLayout,
  labelOf,
  labelsDifferFromIds,
  paxosProtocolOf,
} from '../../paxos/configuration.js';
import { crashPoints } from '../../paxos/node-runner.js';
import { parseMessageType } from '../../views/words/message-words.js';
import { formatQuantity } from '../../views/words/words.js';
import { type BugName, bugNames } from '../../paxos/bugs.js';
import type { CrashPlan, Preset } from '../../schema/preset.js';
import { crashPointByWord } from '../../faults/grammar/node-fault-kinds.js';
import { isBroadcastCluster, parseBroadcastLayout } from '../../protocols/broadcast/lab/scenario/cluster.js';
import { isLogCluster, logClusterUsage, parseLogLayout } from '../../protocols/log/lab/scenario/cluster.js';

const roleNames = ['proposers', 'acceptors', 'learners', 'clients'] as const;
type RoleCounts = { [seat in (typeof roleNames)[number]]?: number };

const clusterUsage =
  'expected proposers=N, acceptors=N, learners=N or clients=N. For a replicated log, write "cluster ' +
  'replicas=3". For an atomic broadcast, write "cluster broadcast". See docs/scenarios.md for more options';
const crashUsage =
  'expected crash=NODE:WHEN:MESSAGE-TYPE:COUNT. For example, "crash=a2:before-send:promise:1" crashes a2 ' +
  `just before it sends its first promise. WHEN is one of ${crashPoints.join(', ')} ("persist" is a write to disk)`;
const invalidSettingReason = (text: string, usage: string): string => `"${text}" is not valid; ${usage}`;
const namedNodesMax = 20;
/** The allowed node names. The pattern keeps a name from being confused with other words of a scenario command. */
const nodeNamePattern = /^\p{L}[\p{L}\p{M}\d_-]{0,11}$/u;

type ParseError = { readonly ok: false; readonly reason: string };
type ParseResult<Value> = { readonly ok: true; readonly value: Value } | ParseError;

export type ParsedCluster = {
  readonly preset: Preset;
  /** Whether to simulate replicas that users start by hand, each in its own terminal (see `WorldOptions`). */
  readonly isStandalone: boolean;
};

/**
 * Parses the words after `cluster`.
 * - "proposers=2 acceptors=3 learners=1 clients=1": ids ascend in this order: p0 p1 a2 a3 a4 l5 c6.
 * - "friends=Amy,Ben,Cal": nodes with these names, each in all four roles. With "acceptors=2", only the first two are
 *   acceptors.
 * - "storage=memory": nodes without disks.
 * - "crash=a2:before-send:promise:1": a2 crashes just before it sends its first promise; see `parseCrash`.
 * - "quirk=forgets-promise": turns on this deliberate bug in every node. The option may be repeated.
 * - "late=a3,l5": nodes that stay down until a command starts them.
 * - "quorum=1": the size of a quorum, instead of a majority.
 * - "replicas=3": a replicated log; see `parseLogLayout`. With "by-hand", the replicas have no supervisor, as if users
 *   had started each in a terminal.
 * - "broadcast": an atomic broadcast; see `parseBroadcastLayout`.
 */
export function parseCluster(words: readonly string[]): ({ readonly ok: true } & ParsedCluster) | ParseError {
  const isStandalone = isLogCluster(words) && words.includes('by-hand');
  const read = parseClusterOptions(words.filter(isCommonOption));
  if (!read.ok) return read;
  const { crashPlanTexts, quirks, storage, lateNodeNames } = read.value;
  const seated = parseClusterLayout(
    words.filter((word) => !isCommonOption(word) && !(isStandalone && word === 'by-hand')),
  );
  if (!seated.ok) return seated;
  const plans = crashPlanTexts.map((text) => parseCrash(text, seated.value));
  const odd = plans.indexOf(null);
  if (odd >= 0) return { ok: false, reason: invalidSettingReason(`crash=${crashPlanTexts[odd]}`, crashUsage) };
  const known = plans.filter((plan): plan is CrashPlan => plan !== null);
  const preset = clusterPreset(seated.value, storage, known, quirks);
  const nodes = new Map(allNodes(seated.value).map((node) => [labelOf(seated.value, node), node]));
  const stranger = lateNodeNames.find((name) => !nodes.has(name));
  if (stranger !== undefined) {
    return {
      ok: false,
      reason: `unknown node "${stranger}" in "late="; expected one of ${[...nodes.keys()].join(', ')}`,
    };
  }
  const events = lateNodeNames.flatMap((name) => nodes.get(name) ?? []).map(lateStartEventOf);
  return { ok: true, preset: { ...preset, events }, isStandalone };
}

/**
 * Marks a node as starting late, by giving it a `start` event in the preset. Scenarios ignore `atMs`: the node stays
 * down until a command starts it.
 */
const lateStartEventOf = (node: NodeId): Preset['events'][number] => ({ atMs: 0, action: { type: 'start', node } });

function parseClusterLayout(words: readonly string[]): ParseResult<ClusterLayout> {
  if (isBroadcastCluster(words)) return parseBroadcastLayout(words);
  if (isLogCluster(words)) return parseReplicas(words);
  const read = parseClusterOptions(words);
  if (!read.ok) return read;
  const { nodeNames, counts, quorum } = read.value;
  const seated = layoutFromRoleCounts(nodeNames, counts);
  if (!seated.ok || quorum === null) return seated;
  const { acceptors } = seated.value;
  if (quorum <= acceptors.length) return { ok: true, value: { ...seated.value, quorum } };
  return {
    ok: false,
    reason: `quorum=${quorum} is too large: the cluster has only ${formatQuantity(acceptors.length, 'acceptor')}`,
  };
}

/** Whether the word is an option that the `cluster` command accepts for every protocol. */
const isCommonOption = (word: string): boolean => /^(storage|crash|quirk|late)=/.test(word);

type ClusterOptions = {
  readonly counts: RoleCounts;
  readonly crashPlanTexts: readonly string[];
  readonly quirks: readonly BugName[];
  readonly storage: Preset['storage'];
  readonly nodeNames: readonly string[] | null;
  readonly lateNodeNames: readonly string[];
  readonly quorum: number | null;
};

function parseClusterOptions(words: readonly string[]): ParseResult<ClusterOptions> {
  const counts: RoleCounts = {};
  const crashPlanTexts: string[] = [];
  const quirks: BugName[] = [];
  let storage: Preset['storage'] = 'disk';
  let nodeNames: readonly string[] | null = null;
  let lateNodeNames: readonly string[] = [];
  let quorum: number | null = null;
  for (const word of words) {
    const [name = '', value = ''] = word.split('=');
    const quirk = name === 'quirk' ? bugNames.find((known) => known === value) : undefined;
    const seat = roleNames.find((each) => each === name);
    if (seat !== undefined && /^[1-9]\d?$/.test(value)) counts[seat] = Number(value);
    else if (name === 'storage' && (value === 'memory' || value === 'disk')) storage = value;
    else if (name === 'friends' && value !== '') nodeNames = value.split(',');
    else if (name === 'crash' && value !== '') crashPlanTexts.push(value);
    else if (name === 'quorum' && /^[1-9]\d?$/.test(value)) quorum = Number(value);
    else if (name === 'late' && value !== '') lateNodeNames = value.split(',');
    else if (quirk !== undefined) quirks.push(quirk);
    else if (name === 'quirk')
      return {
        ok: false,
        reason:
          `quirk=${value}: there is no broken version of Paxos with this name. To list the names, run "paxos-tui ` +
          'gallery"',
      };
    else return { ok: false, reason: invalidSettingReason(word, clusterUsage) };
  }
  return { ok: true, value: { counts, crashPlanTexts, quirks, storage, nodeNames, lateNodeNames, quorum } };
}

function parseReplicas(words: readonly string[]): ParseResult<ClusterLayout> {
  const configuration = parseLogLayout(words);
  if (configuration === null) return { ok: false, reason: invalidSettingReason(words.join(' '), logClusterUsage) };
  return { ok: true, value: configuration };
}

const layoutFromRoleCounts = (friends: readonly string[] | null, counts: RoleCounts): ParseResult<ClusterLayout> =>
  friends === null ? { ok: true, value: layoutWithSeparateRoles(counts) } : layoutWithNamedNodes(friends, counts);

/** Creates a cluster in which each node has one role. */
export function layoutWithSeparateRoles({
  proposers = 1,
  acceptors = 3,
  learners = 1,
  clients = 1,
}: RoleCounts): ClusterLayout {
  let next = 0;
  const take = (count: number): readonly NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  return { proposers: take(proposers), acceptors: take(acceptors), learners: take(learners), clients: take(clients) };
}

function layoutWithNamedNodes(names: readonly string[], counts: RoleCounts): ParseResult<ClusterLayout> {
  const odd = names.find((name) => !nodeNamePattern.test(name));
  if (odd !== undefined) {
    return {
      ok: false,
      reason:
        `the name "${odd}" in "friends=" is not valid. ` +
        'Use up to 12 letters, digits, "-" or "_", and start with a letter',
    };
  }
  const twice = names.find((name, place) => names.findIndex((other) => isSameName(other, name)) < place);
  if (twice !== undefined) return { ok: false, reason: `the name "${twice}" appears twice in "friends="` };
  if (names.length > namedNodesMax) {
    return { ok: false, reason: `"friends=" lists ${names.length} node names, but the limit is ${namedNodesMax}` };
  }
  for (const seat of roleNames) {
    const count = counts[seat] ?? 0;
    if (count > names.length)
      return {
        ok: false,
        reason: `${seat}=${count} needs ${count} names, but "friends=" lists only ${names.length}`,
      };
  }
  const first = (seat: keyof RoleCounts): readonly NodeId[] =>
    names.slice(0, counts[seat] ?? names.length).map((_, id) => nodeId(id));
  const [proposers, acceptors] = [first('proposers'), first('acceptors')];
  return { ok: true, value: { proposers, acceptors, learners: first('learners'), clients: first('clients'), names } };
}

const isSameName = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase();

/** Creates the preset of the cluster. The n-th client sends its values to the n-th proposer. */
export function clusterPreset(
  configuration: ClusterLayout,
  storage: Preset['storage'],
  crashes: readonly CrashPlan[],
  quirks: readonly BugName[],
): Preset {
  return {
    name: quirks.length === 0 ? 'scenario' : quirks.join('+'),
    title: quirks.length === 0 ? 'A scenario' : `Broken Paxos: ${quirks.join(' and ')}`,
    teaches: 'Messages arrive only when you or the scenario deliver them.',
    configuration,
    clients: configuration.clients.map((node, index) => ({ node, value: null, proposerIndex: index, afterMs: 0 })),
    ports: [],
    storage,
    pace: 'full',
    seed: 0,
    rules: [],
    groups: [],
    crashes,
    events: [],
    expect: { outcome: 'decided', withinMs: 0 },
    ...(quirks.length === 0 ? {} : { quirks }),
  };
}

/**
 * Parses a planned crash. For example, "a2:before-send:promise:1" crashes node a2 just before it sends its first
 * promise.
 */
function parseCrash(text: string, configuration: ClusterLayout): CrashPlan | null {
  const [label = '', point = '', on = '', nth = '1'] = text.split(':');
  const [, digits] = /^[a-z](\d+)$/.exec(label) ?? [];
  const isByLabel = labelsDifferFromIds(configuration);
  const named = allNodes(configuration).find((node) => labelOf(configuration, node) === label);
  // In most clusters, the number in a label is the node id. There we ignore the letter: "a2" and "x2" are both node 2.
  const id = isByLabel ? (named ?? -1) : Number(digits ?? -1);
  const knownPoint = crashPointByWord.get(point);
  const knownType = parseMessageType(on, paxosProtocolOf(configuration));
  if (id < 0 || knownPoint === undefined || knownType === null || !/^[1-9]\d*$/.test(nth)) return null;
  return { node: nodeId(id), point: knownPoint, on: knownType, nth: Number(nth) };
}
