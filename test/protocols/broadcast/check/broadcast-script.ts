/**
 * Writes traces of an atomic broadcast for tests, with clients c1 c2, proposers p1 p2, acceptors a1 a2 a3 and learners
 * l1 l2. Each step is that of a correct node unless the test changes it.
 */
import { decreeNumber, type NodeId, type Slot } from '../../../../src/paxos/ballot.js';
import { type GroupName, type MulticastSettings, nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import type { ClusterLayout } from '../../../../src/paxos/layout.js';
import { type Effect, type PersistRecord, persist } from '../../../../src/paxos/effect.js';
import type { Message, Pvalue } from '../../../../src/paxos/message.js';
import { commandsOf, formatCommand } from '../../../../src/paxos/encoding/command.js';
import type { MemberConfiguration } from '../../../../src/paxos/members.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import type { StepRecord, TraceRecord } from '../../../../src/schema/trace.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { withLastReports, factsIn } from '../../log/check/log-script.js';
import { b, presetOf, TraceScript } from '../../../checker/trace-script.js';

export const [c1, c2] = [nodeInGroup('clients', 1), nodeInGroup('clients', 2)] as const;
export const [p1, p2] = [nodeInGroup('proposers', 1), nodeInGroup('proposers', 2)] as const;
export const [a1, a2, a3] = [
  nodeInGroup('acceptors', 1),
  nodeInGroup('acceptors', 2),
  nodeInGroup('acceptors', 3),
] as const;
export const [l1, l2] = [nodeInGroup('learners', 1), nodeInGroup('learners', 2)] as const;
const groups: { readonly [Name in GroupName]: readonly NodeId[] } = {
  clients: [c1, c2],
  proposers: [p1, p2],
  acceptors: [a1, a2, a3],
  learners: [l1, l2],
};

const group = { address: '239.0.0.1', port: 5000 };
const multicast: MulticastSettings = {
  groups: { clients: group, proposers: group, acceptors: group, learners: group },
  interface: '127.0.0.1',
  timeToLive: 0,
  acceptorsMax: 3,
};

const configuration: ClusterLayout = {
  ...groups,
  multicast,
  log: {
    members: groups.acceptors,
    joiners: [],
    quorums: { phase1: 2, phase2: 2 },
    app: 'chat',
    window: 64,
    batchMax: 10,
    snapshotEvery: 1_000_000,
    skipSlot: null,
  },
};

export const slot = (number: number): Slot => decreeNumber(number);
export const diskOf = (node: NodeId, nth = 0): string => `${node}`.padStart(16, `${nth}`);
export const sessionOf = (client: NodeId): number => 100 + client;

/** The batch text of one value of a client. */
export const value = (client: NodeId, sequence: number, operation: string): string =>
  formatCommand({ session: sessionOf(client), sequence, acknowledgedUpTo: 0, operation });

/** Returns a configuration of these members, each with its first disk. */
export const tableOf = (
  members: readonly NodeId[],
  change: Partial<MemberConfiguration> = {},
): MemberConfiguration => ({
  number: 0,
  from: slot(0),
  members: members.map((node) => ({ node, seat: node, disk: diskOf(node) })),
  quorums: { phase1: 2, phase2: 2 },
  ...change,
});
export const founded = tableOf([a1, a2, a3]);

export class BroadcastScript extends TraceScript {
  /** The value that was first learned in each slot. Correct history hashes are computed from these. */
  readonly decided: string[] = [];
  readonly #printed = new Map<NodeId, number>();
  readonly #starts = new Map<NodeId, number>();

  constructor() {
    super(presetOf(configuration));
    for (const nodes of Object.values(groups)) for (const node of nodes) this.boots(node);
    this.founds(founded);
    for (const node of [...groups.learners, p2]) this.acts(node, { type: 'configured', configuration: founded });
  }

  /** Starts the node. By default it has a new, empty disk at each start. */
  boots(node: NodeId, recovered: readonly PersistRecord[] = [], ownDisk: string | null = null): StepRecord {
    const incarnation = (this.#starts.get(node) ?? 0) + 1;
    this.#starts.set(node, incarnation);
    this.#printed.set(node, 0);
    const disk = ownDisk ?? diskOf(node, incarnation - 1);
    const boot = { type: 'boot', incarnation, canVote: true, session: sessionOf(node), recovered, disk } as const;
    if (incarnation === 1) return this.step(node, boot, [], null);
    const record = { ...this.restarts(node, recovered), input: boot };
    this.records[this.records.length - 1] = record;
    return record;
  }

  /** p1 asks `writers` (by default all members) to persist the configuration, and then declares it active. */
  founds(table: MemberConfiguration, writers: readonly NodeId[] = table.members.map(({ node }) => node)): void {
    const probe = { configuration: table, nonce: 1 } as const;
    const asked = this.acts(p1, toGroup('acceptors', p1, { type: 'acceptor-probe', ...probe, isActive: false }));
    const written = persist({ type: 'log-members', configurations: [table] });
    for (const node of writers) this.hears(p1, this.hears(node, asked, written, present(node, table)));
    const configured: Effect = { type: 'configured', configuration: table };
    const told = this.acts(
      p1,
      configured,
      toGroup('acceptors', p1, { type: 'acceptor-probe', ...probe, isActive: true }),
    );
    for (const node of writers) this.hears(node, told, configured);
  }

  submits(client: NodeId, sequence: number, operation: string): StepRecord {
    const session = sessionOf(client);
    const commands = value(client, sequence, operation);
    const message = { type: 'submit', session, first: sequence, count: 1, commands } as const;
    const invoke: Effect = { type: 'invoke', session, sequence, operation };
    return this.acts(client, invoke, toGroup('proposers', client, message));
  }

  /** Runs phase 1. `promises` lists the acceptors that promise, each with the votes that it reports. */
  leads(ballot: string, promises: readonly (readonly [NodeId, readonly Pvalue[]])[]): void {
    const leader = b(ballot).node;
    const from = slot(0);
    const asked = this.acts(leader, toGroup('acceptors', leader, { type: 'slot-prepare', ballot: b(ballot), from }));
    const seats = promises.map(([node]) => node);
    const adopted: Effect = { type: 'adopted', ballot: b(ballot), from, promises: seats };
    for (const [index, [node, pvalues]] of promises.entries()) {
      const rest = { compactedBelow: slot(0), stateVersion: 1, part: 0, parts: 1, pvalues };
      const answer = toGroup('proposers', node, { type: 'slot-promise', ballot: b(ballot), from, ...rest });
      const promised = this.hears(node, asked, persist({ type: 'log-promised', ballot: b(ballot) }), answer);
      this.hears(leader, promised, ...(index === promises.length - 1 ? [adopted] : []));
    }
  }

  proposesIn(ballot: string, first: number, ...values: readonly string[]): StepRecord {
    const leader = b(ballot).node;
    const p2a: Message = { type: 'slot-accept', ballot: b(ballot), first: slot(first), values, decided: slot(0) };
    return this.acts(leader, toGroup('acceptors', leader, p2a), toGroup('learners', leader, p2a));
  }

  /** The acceptor persists its vote and sends it to the proposers and learners. */
  votes(node: NodeId, proposed: StepRecord): StepRecord {
    const sent = proposed.effects.find((effect) => effect.type === 'send' && effect.message.type === 'slot-accept');
    if (sent?.type !== 'send' || sent.message.type !== 'slot-accept') throw new RangeError('no p2a');
    const { ballot, first, values } = sent.message;
    const voted: Message = { type: 'broadcast-accepted', ballot, first, digests: values.map(digestOfText) };
    const written = persist({ type: 'log-accepted', ballot, first, values });
    return this.hears(node, proposed, written, toGroup('proposers', node, voted), toGroup('learners', node, voted));
  }

  /** Returns the effects of a learner that applies the slot. A test can pass other `lines` for it to print. */
  learned(node: NodeId, number: number, batch: string, lines: readonly string[] = linesOf(batch)): readonly Effect[] {
    this.decided[number] ??= batch;
    let history = emptyHistoryHash;
    for (const each of this.decided.slice(0, number)) history = extendHistoryHash(history, digestOfText(each));
    const digest = digestOfText(batch);
    const from = this.#printed.get(node) ?? 0;
    this.#printed.set(node, from + lines.length);
    const applied = {
      type: 'applied',
      decree: slot(number),
      digest,
      history: extendHistoryHash(history, digest),
    } as const;
    return [applied, ...(lines.length === 0 ? [] : [{ type: 'chat-log', from, lines } as const])];
  }

  /** The batch is proposed (by default in ballot 1.p1) and accepted by a1 and a2. `learners` learn it. */
  decides(number: number, batch: string, learners: readonly NodeId[] = groups.learners, ballot = '1.21'): StepRecord {
    const proposed = this.proposesIn(ballot, number, batch);
    const votes = [this.votes(a1, proposed), this.votes(a2, proposed)] as const;
    for (const each of votes) this.hears(b(ballot).node, each);
    for (const node of learners) {
      this.hears(node, votes[0]);
      this.hears(node, votes[1], ...this.learned(node, number, batch));
    }
    return proposed;
  }

  /** The leader acknowledges all values of the client up to `sequence`. */
  acknowledges(client: NodeId, sequence: number): StepRecord {
    const session = sessionOf(client);
    const sent = this.acts(
      p1,
      toGroup('clients', p1, { type: 'submit-ack', session, acknowledgedUpTo: sequence, above: [] }),
    );
    return this.hears(client, sent, { type: 'respond', session, sequence, result: '' });
  }

  /** Adds a step whose record is lost, as when the node is killed. Call it before `exits`. */
  untold(node: NodeId, ...effects: Effect[]): StepRecord {
    const record = this.acts(node, ...effects);
    this.records.pop();
    return record;
  }

  /** Both clients submit 7. The values are decided in slots 0 and 1, learned by both learners, and acknowledged. */
  static served(): BroadcastScript {
    const script = new BroadcastScript();
    script.leads('1.21', [
      [a1, []],
      [a2, []],
    ]);
    for (const [number, client] of [c1, c2].entries()) {
      script.submits(client, 1, '7');
      script.decides(number, value(client, 1, '7'));
      script.acknowledges(client, 1);
    }
    return script;
  }

  /** Returns the records at the given trace level, followed by an end record. */
  told(level: TraceLevel = 'steps'): readonly TraceRecord[] {
    const sequence = this.records.filter(({ node }) => node === null).length;
    const atMs = (this.records.at(-1)?.atMs ?? 0) + 1;
    const records = [
      ...this.records,
      { kind: 'end', node: null, incarnation: 1, sequence, atMs, reason: 'over' } as const,
    ];
    return withLastReports(level === 'steps' ? records : factsIn(records));
  }
}

export function toGroup(name: GroupName, from: NodeId, message: Message): Effect {
  return { type: 'send', to: groups[name].filter((node) => node !== from), message, group: name };
}

const linesOf = (batch: string): readonly string[] => (commandsOf(batch) ?? []).map(({ operation }) => operation);

function present(node: NodeId, seats: MemberConfiguration): Effect {
  const nothing = { promised: null, decidedBelow: slot(0), endSlot: slot(0) };
  const answer = {
    type: 'acceptor-status',
    nonce: 1,
    hearsLeader: false,
    ...nothing,
    configuration: seats,
    isActive: false,
  } as const;
  return toGroup('proposers', node, answer);
}
