/**
 * Membership: the configurations (sets of members) that the log's commands have created, and which configuration votes
 * on which slots. The membership is part of the replicated state, so it is equal at all replicas that have applied the
 * same slots.
 */
import { nodeId, type NodeId, type Slot } from '../../../../paxos/ballot.js';
import { majorityQuorums, type QuorumSizes } from '../../../../paxos/quorum.js';
import { type Member, type MemberConfiguration, nodeOfMemberId, memberIdStride } from '../../../../paxos/members.js';
import { snapshotError } from '../../../../paxos/recorded/ignored-reasons.js';
import { results, type MembershipProblem, membershipProblems } from '../../../../paxos/recorded/results.js';

export type Membership = {
  /** A membership change that is decided in slot s takes effect at slot s + `slotWindow` (Lamport's alpha). */
  readonly slotWindow: number;
  /** Quorum sizes of the first configuration, or null while they are unknown. */
  readonly initialQuorums: QuorumSizes | null;
  /**
   * The known configurations, sorted by `from`. The first is the oldest that is still needed, and the last may not be
   * active yet. The array is never changed in place, because outgoing messages share it.
   *
   * The array is empty while a joining node has neither configuration 0 nor a snapshot (see `hasMembers`).
   */
  configurations: readonly MemberConfiguration[];
  /** Number of times that each node was added. Each addition gives the node a new member id. */
  readonly additionCountByNode: Map<NodeId, number>;
};

type ChangeOutcome = { readonly result: string; readonly configuration: MemberConfiguration | null };

/**
 * Returns the membership as it is at slot 0. Only configuration 0 is used, because replaying the log recreates the
 * later configurations.
 */
export function createMembership(slotWindow: number, configurations: readonly MemberConfiguration[]): Membership {
  const first = configurations.filter(({ number }) => number === 0);
  const additionCountByNode = new Map(first.flatMap(({ members }) => members.map(({ node }) => [node, 1] as const)));
  return { slotWindow, initialQuorums: first[0]?.quorums ?? null, configurations: first, additionCountByNode };
}

/**
 * Returns the configuration that votes on `slot`, or null if it is unknown. Old configurations are dropped. Future ones
 * are known only for the first `slotWindow` unapplied slots. `applied` is the number of applied slots.
 */
export function configurationAt(
  { slotWindow, configurations }: Membership,
  slot: Slot,
  applied: Slot,
): MemberConfiguration | null {
  if (slot >= applied + slotWindow) return null;
  return configurations.findLast(({ from }) => from <= slot) ?? null;
}

/** Returns the member with this node and disk, or null. Only members vote. */
export const memberOf = ({ members }: MemberConfiguration, node: NodeId, disk: string): Member | null =>
  members.find((member) => member.node === node && member.disk === disk) ?? null;

/**
 * Returns the latest configuration, even if it is not active yet. Null only at a joining node that waits for a
 * snapshot.
 */
export const newestConfiguration = ({ configurations }: Membership): MemberConfiguration | null =>
  configurations.at(-1) ?? null;

/**
 * Executes the command `members ...` that was decided in `slot`. If the change is invalid, the result says why. Each
 * change builds on the newest configuration, even one that is not active yet, so that no earlier change is lost.
 */
export function changeMembers(membership: Membership, slot: Slot, operation: string): ChangeOutcome {
  const parsed = parseMembershipChange(operation);
  if (!parsed.ok) return unchanged(parsed.reason);
  const base = newestConfiguration(membership);
  // `base` is never null here, because a replica needs a configuration to apply slots.
  if (base === null)
    throw new Error(`cannot apply the membership change in slot ${slot}: the current members are unknown`);
  const reason = invalidChangeReason(base, parsed.change);
  if (reason !== null) return unchanged(reason);
  const configuration = nextConfiguration(membership, base, slot, parsed.change);
  for (const { node } of parsed.change.add)
    membership.additionCountByNode.set(node, additionCountOf(membership, node) + 1);
  membership.configurations = [...membership.configurations, configuration];
  const nodes = configuration.members.map(({ node }) => node).join(', ');
  return { result: results.textOf({ kind: 'members-changed', nodes, from: configuration.from }), configuration };
}

const unchanged = (problem: MembershipProblem): ChangeOutcome => ({
  result: results.textOf({ kind: 'members-unchanged', problem: membershipProblems.textOf(problem) }),
  configuration: null,
});

/** Returns the slot from which the new members vote, or null if `result` reports a failed change. */
export function firstSlotOfChange(result: string): Slot | null {
  const change = results.read(result);
  return change?.kind === 'members-changed' ? (change.from as Slot) : null;
}

/** Returns the configuration that this operation would lead to, or null if the change is invalid. */
export function configurationAfterChange(membership: Membership, operation: string): MemberConfiguration | null {
  const parsed = parseMembershipChange(operation);
  const base = newestConfiguration(membership);
  if (!parsed.ok || base === null || invalidChangeReason(base, parsed.change) !== null) return null;
  return nextConfiguration(membership, base, base.from, parsed.change);
}

/** Drops the configurations that apply only to slots below `slot`. Those slots must already be compacted. */
export function dropOldConfigurations(membership: Membership, slot: Slot): void {
  membership.configurations = configurationsFrom(membership, slot);
}

/** Returns the configuration that is in effect at `slot`, and all later configurations. */
export function configurationsFrom({ configurations }: Membership, slot: Slot): MemberConfiguration[] {
  const first = configurations.findLastIndex(({ from }) => from <= slot);
  return configurations.slice(Math.max(first, 0));
}

/**
 * Returns why a change is invalid, or null if it is valid. All replicas must get the same result. So this function may
 * use only the newest configuration, `base`: some replicas have already dropped the older ones.
 */
function invalidChangeReason(
  base: MemberConfiguration,
  { add, remove, quorums }: MembershipChange,
): MembershipProblem | null {
  const isMember = (node: NodeId): boolean => base.members.some((member) => member.node === node);
  const unknown = remove.find((node) => !isMember(node));
  if (unknown !== undefined) return { kind: 'not-a-member', node: unknown };
  for (const { node, disk } of add) {
    if (disk === null) return { kind: 'has-not-asked', node };
    if (memberOf(base, node, disk) !== null) return { kind: 'member-already', node };
    if (isMember(node) && !remove.includes(node)) return { kind: 'member-with-other-disk', node };
  }
  const size = base.members.length - remove.length + add.length;
  if (size === 0) return { kind: 'nobody-left' };
  if (quorums === null) return null;
  const { phase1, phase2 } = quorums;
  if (phase1 > size || phase2 > size) return { kind: 'quorums-too-large', phase1, phase2, size };
  return phase1 + phase2 > size ? null : { kind: 'quorums-disjoint', phase1, phase2, size };
}

function nextConfiguration(
  membership: Membership,
  base: MemberConfiguration,
  slot: Slot,
  { add, remove, quorums }: MembershipChange,
): MemberConfiguration {
  const remaining = base.members.filter(({ node }) => !remove.includes(node));
  const added = add.flatMap(({ node, disk }) =>
    disk === null ? [] : [{ node, seat: nodeId(node + memberIdStride * additionCountOf(membership, node)), disk }],
  );
  const members = [...remaining, ...added].sort((a, b) => a.seat - b.seat);
  return {
    number: base.number + 1,
    from: (slot + membership.slotWindow) as Slot,
    members,
    quorums: quorums ?? quorumsFor(membership, base, members.length),
  };
}

/**
 * Returns the quorum sizes for a new configuration with `size` members. The first rule that applies wins:
 * 1. If the number of members is unchanged, keep the quorums of `base`.
 * 2. Use the cluster's initial quorums if they add up to `size + 1`, which is just enough to make them overlap. For
 *    example, a cluster that began with quorums of 4 and 2 uses them again when it returns to 5 members.
 * 3. Use majorities.
 */
function quorumsFor({ initialQuorums }: Membership, base: MemberConfiguration, size: number): QuorumSizes {
  if (base.members.length === size) return base.quorums;
  const fits = initialQuorums !== null && initialQuorums.phase1 + initialQuorums.phase2 === size + 1;
  return fits ? initialQuorums : majorityQuorums(size);
}

const additionCountOf = ({ additionCountByNode }: Membership, node: NodeId): number =>
  additionCountByNode.get(node) ?? 0;

// Text format for snapshots: a header, then a line for each configuration. The header `64;2+2;0*1,1*1,2*3` means: the
// window is 64, and the initial quorums are 2 and 2. Nodes 0 and 1 were added once, and node 2 three times.

/**
 * Serializes the membership for a snapshot at `slot`. Configurations that ended before `slot` are left out: some
 * replicas have already dropped them, and a snapshot must be identical at all replicas.
 */
export function saveMembership(membership: Membership, slot: Slot): string {
  const { slotWindow, initialQuorums, additionCountByNode } = membership;
  const additions = [...additionCountByNode].sort(([a], [b]) => a - b).map(([node, times]) => `${node}*${times}`);
  const head = `${slotWindow};${initialQuorums === null ? '' : formatQuorums(initialQuorums)};${additions.join(',')}`;
  return [head, ...configurationsFrom(membership, slot).map(formatConfiguration)].join('\n');
}

/** Restores a saved membership. Throws an Error if `text` is not in the format of `saveMembership`. */
export function loadMembership(text: string): Membership {
  const [head = '', ...lines] = text.split('\n');
  const [window = '', quorums = '', additions = ''] = head.split(';');
  const timesAdded = additions.split(',').map((addition) => {
    const [node, times] = addition.split('*').map(Number);
    return [nodeId(node ?? Number.NaN), times ?? Number.NaN] as const;
  });
  const membership: Membership = {
    slotWindow: Number(window),
    initialQuorums: quorums === '' ? null : parseQuorums(quorums),
    configurations: lines.map(parseConfiguration),
    additionCountByNode: new Map(timesAdded),
  };
  // Validates the text by a round trip: serializing the parsed membership must give the same text.
  const first = membership.configurations[0];
  if (first === undefined || saveMembership(membership, first.from) !== text) {
    throw snapshotError({ kind: 'no-membership', found: text.slice(0, 60) });
  }
  return membership;
}

const formatQuorums = ({ phase1, phase2 }: QuorumSizes): string => `${phase1}+${phase2}`;

function parseQuorums(text: string): QuorumSizes {
  const [phase1 = Number.NaN, phase2 = Number.NaN] = text.split('+').map(Number);
  return { phase1, phase2 };
}

function formatConfiguration({ number, from, members, quorums }: MemberConfiguration): string {
  const memberTexts = members.map(({ seat, disk }) => `${seat}=${disk}`);
  return `${number}@${from};${formatQuorums(quorums)};${memberTexts.join(',')}`;
}

function parseConfiguration(line: string): MemberConfiguration {
  const [place = '', quorums = '', memberTexts = ''] = line.split(';');
  const [number = Number.NaN, from = Number.NaN] = place.split('@').map(Number);
  const members = memberTexts.split(',').map((text) => {
    const [id = '', disk = ''] = text.split('=');
    const seat = nodeId(Number(id));
    return { node: nodeOfMemberId(seat), seat, disk };
  });
  return { number, from: from as Slot, members, quorums: parseQuorums(quorums) };
}

// The operation that changes the members of a log: `members add 3:DISK remove 2 quorums 2+2`, with its parts in any
// order.

type MembershipChange = {
  /** The nodes to add, each with its disk. `disk` is null until the leader fills it in (`addDiskIds`). */
  readonly add: readonly { readonly node: NodeId; readonly disk: string | null }[];
  readonly remove: readonly NodeId[];
  /** The new quorum sizes. Null if the command gives none; `quorumsFor` then chooses them. */
  readonly quorums: QuorumSizes | null;
};

type ParsedChange =
  { readonly ok: true; readonly change: MembershipChange } | { readonly ok: false; readonly reason: MembershipProblem };

const usage: MembershipProblem = { kind: 'usage' };

export const isMembersOperation = (operation: string): boolean => isMembersOperationIn(operation, 0, operation.length);

/** Same as `isMembersOperation(text.slice(start, end))`, without creating the substring. */
export function isMembersOperationIn(text: string, start: number, end: number): boolean {
  // Compares the first letter before anything else, for speed: this function runs for every command.
  if (
    text.charCodeAt(start) !== letterMCode ||
    end - start < operationName.length ||
    !text.startsWith(operationName, start)
  )
    return false;
  return end - start === operationName.length || /\s/.test(text.charAt(start + operationName.length));
}

const operationName = 'members';
export const letterMCode = 109;

/** Parses a membership change. Users type these operations, so bad input returns a `reason` and never throws. */
export function parseMembershipChange(operation: string): ParsedChange {
  const [command, ...words] = operation.trim().split(/\s+/);
  if (command !== 'members' || words.length === 0 || words.length % 2 !== 0) return { ok: false, reason: usage };
  const change: DraftChange = { add: [], remove: [], quorums: null };
  for (let at = 0; at < words.length; at += 2) {
    const reason = parseChangePart(change, words[at] ?? '', words[at + 1] ?? '');
    if (reason !== null) return { ok: false, reason };
  }
  if (hasDuplicates(change.add.map(({ node }) => node)) || hasDuplicates(change.remove)) {
    return { ok: false, reason: { kind: 'named-twice' } };
  }
  if (change.add.length + change.remove.length === 0 && change.quorums === null) return { ok: false, reason: usage };
  return { ok: true, change };
}

/**
 * Replaces node names by numbers in a membership change: `members add r3` becomes `members add 3`. Other operations are
 * unchanged.
 *
 * The client does this before it sends the command. Older versions of paxos-tui reject names, and all replicas must
 * execute a command identically. So replicas cannot do the replacement.
 */
export function withNodeNumbers(operation: string): string {
  if (!isMembersOperation(operation)) return operation;
  const numbered = operation.replace(/\b(add|remove)\s+r(?=\d)/g, '$1 ');
  return parseMembershipChange(numbered).ok ? numbered : operation;
}

export function nodesRemovedBy(operation: string): readonly NodeId[] {
  const parsed = parseMembershipChange(operation);
  return parsed.ok ? [...parsed.change.remove].sort((a, b) => a - b) : [];
}

type DraftChange = { add: { node: NodeId; disk: string | null }[]; remove: NodeId[]; quorums: QuorumSizes | null };

/** Parses one clause of a membership change, such as `remove 2`, into `change`. Returns the error, or null. */
function parseChangePart(change: DraftChange, verb: string, object: string): MembershipProblem | null {
  if (verb === 'add') {
    const [, id, disk] = /^(\d{1,2})(?::([0-9a-f]{16}))?$/.exec(object) ?? [];
    if (id === undefined) return { kind: 'no-node-to-add', found: object, limit: memberIdStride };
    change.add.push({ node: nodeId(Number(id)), disk: disk ?? null });
    return null;
  }
  if (verb === 'remove') {
    if (!/^\d{1,2}$/.test(object)) return { kind: 'no-node-to-remove', found: object, limit: memberIdStride };
    change.remove.push(nodeId(Number(object)));
    return null;
  }
  if (verb !== 'quorums' || change.quorums !== null) return usage;
  const [, phase1, phase2] = /^([1-9]\d?)\+([1-9]\d?)$/.exec(object) ?? [];
  change.quorums = { phase1: Number(phase1), phase2: Number(phase2) };
  return phase2 === undefined ? { kind: 'no-quorums', found: object } : null;
}

/**
 * Fills in the disk ids of the added nodes: `add 3` becomes `add 3:DISK`. The leader does this before it proposes the
 * command, because all replicas must execute the same text.
 */
export function addDiskIds(operation: string, diskByNode: ReadonlyMap<NodeId, string>): string {
  return operation.replace(/\badd\s+(\d{1,2})(?=\s|$)/g, (words, id: string) => {
    const disk = diskByNode.get(nodeId(Number(id)));
    // Without a disk id, the command will fail when executed. The leader still proposes it, to make the failure final:
    // replicas execute each command only once. Otherwise a delayed copy of the request could add the node after the
    // client has seen an error.
    return disk === undefined ? words : `add ${id}:${disk}`;
  });
}

const hasDuplicates = (nodes: readonly NodeId[]): boolean => new Set(nodes).size < nodes.length;
