/** The cluster of single-decree Paxos: "proposers=2 acceptors=3 learners=1 clients=1". */
import { parsedValue, type ParseResult } from '../../../../faults/grammar/fault-grammar.js';
import { nodeId, type NodeId } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { clusterUsage, invalidSetting, tooManyNodes } from '../../../../sim/scenario/cluster-usage.js';
import type { ScenarioLayout } from '../../../../sim/scenario/protocol-scenarios.js';
import { formatQuantity } from '../../../../views/words/words.js';

const roleNames = ['proposers', 'acceptors', 'learners', 'clients'] as const;

type RoleCounts = { [seat in (typeof roleNames)[number]]?: number };

export const namedNodesMax = 20;
export const scenarioNodesPerRoleMax = 99;

/** The allowed node names. The pattern keeps a name from being confused with other words of a scenario command. */
const nodeNamePattern = /^\p{L}[\p{L}\p{M}\d_-]{0,11}$/u;

/**
 * - "proposers=2 acceptors=3 learners=1 clients=1": ids ascend in this order: p0 p1 a2 a3 a4 l5 c6.
 * - "friends=Amy,Ben,Cal": nodes with these names, each in all four roles. With "acceptors=2", only the first two are
 *   acceptors.
 * - "quorum=1": the size of a quorum, instead of a majority.
 */
export function parseDecreeLayout(words: readonly string[]): ParseResult<ScenarioLayout> {
  const counts: RoleCounts = {};
  let names: readonly string[] | null = null;
  let quorum: number | null = null;
  for (const word of words) {
    const [name = '', value = ''] = word.split('=');
    const seat = roleNames.find((each) => each === name);
    const isCount = /^[1-9]\d*$/.test(value);
    if (seat !== undefined && isCount && Number(value) > scenarioNodesPerRoleMax)
      return tooManyNodes(word, seat, scenarioNodesPerRoleMax);
    if (seat !== undefined && isCount) counts[seat] = Number(value);
    else if (name === 'friends' && value !== '') names = value.split(',');
    else if (name === 'quorum' && isCount) quorum = Number(value);
    else return invalidSetting(word, clusterUsage);
  }
  const seated = names === null ? parsedValue(layoutWithSeparateRoles(counts)) : layoutWithNamedNodes(names, counts);
  if (!seated.ok) return seated;
  const { acceptors } = seated.value;
  if (quorum === null) return parsedValue({ layout: seated.value });
  if (quorum <= acceptors.length) return parsedValue({ layout: { ...seated.value, quorum } });
  return {
    ok: false,
    reason: `quorum=${quorum} is too large: the cluster has only ${formatQuantity(acceptors.length, 'acceptor')}`,
  };
}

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
  const proposers = first('proposers');
  const acceptors = first('acceptors');
  return { ok: true, value: { proposers, acceptors, learners: first('learners'), clients: first('clients'), names } };
}

const isSameName = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase();
