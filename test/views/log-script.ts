/**
 * A hand-written run of a replicated log. r0 leads, leaves out a slot and crashes. r1 takes over, adopts values that
 * may be chosen, and fills the hole. Then a new replica becomes a member, and a snapshot is taken.
 */
import { decreeNumber, type NodeId, nodeId, type Slot } from '../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../src/paxos/layout.js';
import { type Effect, persist, send } from '../../src/paxos/effect.js';
import { formatCommand } from '../../src/paxos/encoding/command.js';
import type { MemberConfiguration } from '../../src/paxos/members.js';
import { digestOfText } from '../../src/paxos/encoding/digest.js';
import type { LogSettings } from '../../src/paxos/settings/log-settings.js';
import type { StepRecord } from '../../src/schema/trace.js';
import { b, presetOf, TraceScript } from '../checker/trace-script.js';

const ids = (...numbers: number[]): NodeId[] => numbers.map(nodeId);
const [r0, r1, r2, r3, c4, c5] = ids(0, 1, 2, 3, 4, 5) as [NodeId, NodeId, NodeId, NodeId, NodeId, NodeId];
export { c4, r0, r1, r2, r3 };
export const slotOf = (slot: number): Slot => decreeNumber(slot);

const settings: LogSettings = {
  members: [r0, r1, r2],
  joiners: [r3],
  quorums: { phase1: 2, phase2: 2 },
  app: 'kv',
  window: 8,
  batchMax: 64,
  snapshotEvery: 100,
  skipSlot: slotOf(3),
};

const logCluster: ClusterLayout = {
  proposers: [],
  acceptors: [],
  learners: [],
  clients: [c4, c5],
  log: settings,
};

const disk = (node: NodeId): string => String(node).repeat(16);
const member = (node: NodeId) => ({ node, seat: node, disk: disk(node) });
const first: MemberConfiguration = {
  number: 0,
  from: slotOf(0),
  members: [r0, r1, r2].map(member),
  quorums: { phase1: 2, phase2: 2 },
};
const second: MemberConfiguration = {
  number: 1,
  from: slotOf(13),
  members: [r1, r2, r3].map(member),
  quorums: { phase1: 2, phase2: 2 },
};

export const batch = (sequence: number, ...operations: readonly string[]): string =>
  operations
    .map((operation, index) =>
      formatCommand({ session: 77, sequence: sequence + index, acknowledgedUpTo: 0, operation }),
    )
    .join('');

const ballot = b;

export class LogScript extends TraceScript {
  constructor() {
    const clients = [c4, c5].map((node) => ({ node, value: null, proposerIndex: 0, afterMs: 0 }));
    super(presetOf(logCluster, { title: 'A log written by hand', clients }));
    for (const node of [r0, r1, r2, r3, c4, c5]) {
      this.process(node, { type: 'spawned', pid: 100 + node });
      this.process(node, { type: 'ready', port: 9_000 + node, disk: disk(node), canVote: true });
      const boot = {
        type: 'boot',
        incarnation: 1,
        canVote: true,
        session: 77,
        recovered: [],
        disk: disk(node),
      } as const;
      this.step(node, boot, [], null);
    }
    this.acts(r0, { type: 'blocked', nodes: [r1, r2] });
    for (const node of [r0, r1, r2]) this.acts(node, { type: 'configured', configuration: first });
  }

  /** Runs phase 1 of the ballot `text` for all slots from `from` on. The leader and one other replica promise. */
  leads(text: string, from: number, ...proposals: readonly Effect[]): void {
    const leader = ballot(text).node;
    const others = [r0, r1, r2].filter((node) => node !== leader);
    const p1a = { type: 'slot-prepare', ballot: ballot(text), from: slotOf(from) } as const;
    const scout = { type: 'scout', ballot: ballot(text), from: slotOf(from) } as const;
    const asked = this.acts(
      leader,
      scout,
      persist({ type: 'log-round', round: ballot(text).round }),
      send(others, p1a),
    );
    const promised = { type: 'log-promised', ballot: ballot(text) } as const;
    const p1b = {
      type: 'slot-promise',
      ballot: ballot(text),
      from: slotOf(from),
      compactedBelow: slotOf(from),
      stateVersion: 0,
      part: 0,
      parts: 1,
      pvalues: [],
    } as const;
    const voter = others.at(-1) ?? leader;
    const answer = this.hears(voter, asked, persist(promised), send([leader], p1b));
    this.hears(
      leader,
      answer,
      persist(promised),
      { type: 'adopted', ballot: ballot(text), from: slotOf(from), promises: [leader, voter] },
      ...proposals,
    );
    this.acts(voter, { type: 'leader-changed', ballot: ballot(text) });
  }

  proposal(text: string, slot: number, value: string, adoptedFrom: string | null = null): Effect {
    return {
      type: 'propose',
      decree: slotOf(slot),
      proposal: { ballot: ballot(text), value },
      adoptedFrom: adoptedFrom === null ? null : ballot(adoptedFrom),
    };
  }

  /** The leader of the ballot `text` proposes its own value for the slot. */
  offers(text: string, slot: number, value: string): StepRecord {
    return this.acts(ballot(text).node, this.proposal(text, slot, value));
  }

  votes(node: NodeId, text: string, slot: number, value: string): StepRecord {
    const record = { type: 'log-accepted', ballot: ballot(text), first: slotOf(slot), values: [value] } as const;
    const vote = { type: 'slot-accepted', ballot: ballot(text), first: slotOf(slot), count: 1 } as const;
    return this.acts(node, persist(record), send([ballot(text).node], vote));
  }

  /**
   * Decides a slot: `voters` accept the value, the leader counts their votes, and the leader and `appliers` apply it.
   */
  decides(text: string, slot: number, value: string, voters: readonly NodeId[], appliers: readonly NodeId[]): void {
    const leader = ballot(text).node;
    const votes = voters.map((voter) => this.votes(voter, text, slot, value));
    const decide = { type: 'decide', decree: slotOf(slot), proposal: { ballot: ballot(text), value } } as const;
    for (const [index, vote] of votes.entries()) {
      const isLast = index === votes.length - 1;
      this.hears(leader, vote, ...(isLast ? [{ ...decide, counted: true }, applied(slot, value)] : []));
    }
    for (const node of appliers) {
      if (node !== leader) this.acts(node, { ...decide, counted: false }, applied(slot, value));
    }
  }

  /** The client c4 sends one operation of the user, and receives its result. */
  asks(sequence: number, operation: string, result: string): void {
    const invoke = { type: 'invoke', session: 77, sequence, operation } as const;
    this.step(c4, { type: 'propose', decree: slotOf(0), value: operation, proposer: null }, [invoke], null);
    this.acts(c4, { type: 'respond', session: 77, sequence, result });
  }

  static whole(): LogScript {
    const script = new LogScript();
    script.leads('1.0', 0);
    script.asks(1, 'put x 1', 'ok');
    script.offers('1.0', 0, batch(1, 'put x 1'));
    script.decides('1.0', 0, batch(1, 'put x 1'), [r0, r2], [r0, r1, r2]);
    script.offers('1.0', 1, batch(2, 'put y 2', 'get x', 'append y 3', 'delete x'));
    script.decides('1.0', 1, batch(2, 'put y 2', 'get x', 'append y 3', 'delete x'), [r0, r1, r2], [r0, r2]);
    script.offers('1.0', 2, batch(6, 'cas y 23 4'));
    script.votes(r2, '1.0', 2, batch(6, 'cas y 23 4'));
    script.offers('1.0', 4, batch(7, 'put z 9'));
    script.votes(r2, '1.0', 4, batch(7, 'put z 9'));
    script.exits(r0);
    script.takesOver();
    return script;
  }

  takesOver(): void {
    const cas = batch(6, 'cas y 23 4');
    const put = batch(7, 'put z 9');
    this.leads(
      '2.1',
      2,
      this.proposal('2.1', 2, cas, '1.0'),
      this.proposal('2.1', 4, put, '1.0'),
      this.proposal('2.1', 3, ''),
    );
    for (const [slot, value] of [cas, '', put].entries()) this.decides('2.1', slot + 2, value, [r1, r2], [r1, r2]);
    this.offers('2.1', 5, batch(8, 'members add 3:3333333333333333 remove 0'));
    this.decides('2.1', 5, batch(8, 'members add 3:3333333333333333 remove 0'), [r1, r2], [r1, r2]);
    for (const node of [r1, r2]) this.acts(node, { type: 'configured', configuration: second });
    this.acts(r1, { type: 'snapshot', decree: slotOf(6), digest: 5, history: 6, installed: false });
  }
}

const applied = (slot: number, value: string): Effect => ({
  type: 'applied',
  decree: slotOf(slot),
  digest: digestOfText(value),
  history: slot + 1,
});
