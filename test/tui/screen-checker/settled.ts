/**
 * What the screen must say about a cluster that has settled: nobody has touched it for longer than any election or
 * retry takes. The truth comes from the raw records alone. It holds only where each link loses all or nothing.
 */
import type { FaultSettings } from '../../../src/faults/settings.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { MemberConfiguration } from '../../../src/paxos/members.js';
import { requestsIn } from './blocked.js';
import { type Figure, type Frame, rule } from './reading.js';
import { recount } from './recount.js';

type World = Pick<FaultSettings, 'rules' | 'groups'> & {
  readonly isDecree: boolean;
  readonly hasFault: boolean;
  readonly running: ReadonlySet<NodeId>;
  /** Those that run, and have the disk that their role needs. */
  readonly voters: readonly NodeId[];
  readonly proposers: readonly NodeId[];
  /** The running nodes that take requests. */
  readonly servers: readonly NodeId[];
  readonly quorum: number;
};

/** One figure for each rule that applies to the frame. */
export function settledFigures(frame: Frame): readonly Figure[] {
  const world = worldOf(frame);
  return [...secondRowFigures(frame, world), ...wallFigures(frame, world)];
}

const obstacleWords = /BLOCKED|WAITING|no quorum|no leader|stuck|interrupting|cannot|delays|silent|behind|cut off/i;
const faultWords = /down|paused|partition|cut|loss|lost|held|hold|silent|started/;

function secondRowFigures(frame: Frame, world: World): readonly Figure[] {
  const { badge } = frame;
  const row = frame.rows[1]?.trim() ?? '';
  const requests = requestsIn(frame);
  if (requests.length === 0)
    return world.hasFault ? [] : [rule('healthy', row, !obstacleWords.test(row), 'no obstacle')];
  // A decree has one decision, and keeps it in the badge.
  if (world.isDecree && badge.text.startsWith('DECIDED')) return [];
  const isBlocked = badge.text.startsWith('BLOCKED');
  const capable = world.servers.filter((node) => hasQuorum(node, world.voters, world));
  const isHopeless = requests.every(
    ({ client }) => client !== null && world.running.has(client) && !capable.some((node) => talk(client, node, world)),
  );
  if (isHopeless) return [rule('hopeless', row, isBlocked, 'BLOCKED')];
  const isWaiting = (world.isDecree ? /^(OPEN|CHOSEN|NO QUORUM)/ : /^WAITING/).test(badge.text);
  return [rule('unanswered', row, isBlocked || (isWaiting && faultWords.test(row)), 'a wait and its faults')];
}

/** The sides stand in the order of the partition, and each wall tells of the side above and the side below it. */
function wallFigures({ rows }: Frame, world: World): readonly Figure[] {
  const { groups, voters, proposers } = world;
  const walls = rows.filter((row) => /═ ▴ \d/.test(row));
  return walls.flatMap((wall, index) =>
    [...wall.matchAll(/([▴▾]) \d+(?: of |\/)\d+(?: voters)?,? quorum/g)].map(([claim, arrow]) => {
      const side = groups[arrow === '▴' ? index : index + 1] ?? [];
      const isThere = (node: NodeId): boolean => side.includes(node) || !groups.flat().includes(node);
      const isTrue = proposers.filter(isThere).some((node) => hasQuorum(node, voters.filter(isThere), world));
      return rule('wall', claim, isTrue, 'no quorum');
    }),
  );
}

const hasQuorum = (node: NodeId, voters: readonly NodeId[], world: World): boolean =>
  voters.filter((voter) => talk(node, voter, world)).length >= world.quorum;

const talk = (one: NodeId, other: NodeId, world: World): boolean =>
  one === other || (arrives(one, other, world) && arrives(other, one, world));

function arrives(from: NodeId, to: NodeId, { groups, rules }: World): boolean {
  if (groups.filter((side) => side.includes(from) || side.includes(to)).length > 1) return false;
  return rules
    .filter((each) => (each.from ?? from) === from && (each.to ?? to) === to && each.types === null)
    .every(({ lossRatio, isHeld }) => lossRatio < 1 && !isHeld);
}

function worldOf({ sorted }: Frame): World {
  const { acceptors, proposers, log, multicast } = recount(sorted).preset.configuration;
  const { rules = [], groups = [] } = sorted.findLast((record) => record.kind === 'faults')?.settings ?? {};
  const running = new Set<NodeId>();
  const disks = new Map<NodeId, string | undefined>();
  const wiped = new Set<NodeId>();
  let newest: MemberConfiguration | undefined;
  for (const record of sorted) {
    if (record.kind === 'process' && ['ready', 'resumed'].includes(record.event.type)) running.add(record.subject);
    if (record.kind === 'process' && ['exited', 'paused'].includes(record.event.type)) running.delete(record.subject);
    if (record.kind !== 'step') continue;
    const { node, input, effects } = record;
    if (input.type === 'boot') {
      if (!input.canVote || (disks.get(node) ?? input.disk) !== input.disk) wiped.add(node);
      disks.set(node, input.disk);
    }
    for (const effect of effects)
      if (effect.type === 'configured' && effect.configuration.number > (newest?.number ?? -1))
        newest = effect.configuration;
  }
  const isDecree = log === undefined;
  const isLog = log !== undefined && multicast === undefined;
  const isWhole = (node: NodeId): boolean => running.has(node) && !(isDecree && wiped.has(node));
  const members = newest?.members.filter(({ node, disk }) => disks.get(node) === disk).map(({ node }) => node);
  const voters = (members ?? log?.members ?? acceptors).filter(isWhole);
  const lacksVoters = voters.length < (multicast?.acceptorsMax ?? newest?.members.length ?? 0);
  return {
    rules,
    groups,
    isDecree,
    hasFault: rules.length + groups.length + wiped.size > 0 || running.size < disks.size || lacksVoters,
    running,
    voters,
    proposers: isLog ? voters : proposers.filter(isWhole),
    servers: (isLog ? [...log.members, ...log.joiners] : proposers).filter(isWhole),
    quorum: (newest ?? log)?.quorums.phase2 ?? Math.floor(acceptors.length / 2) + 1,
  };
}
