/**
 * Writes traces of a replicated log for tests, with replicas r0, r1, r2 and client c3. Each step is that of a correct
 * node unless the test changes it. `factsIn` reduces the trace to the level `decisions`.
 */
import { decreeNumber, type NodeId, nodeId, type Slot } from '../../../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../../../src/paxos/layout.js';
import { type Effect, type PersistRecord, persist, send } from '../../../../src/paxos/effect.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import type { MemberConfiguration } from '../../../../src/paxos/members.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import type { Pvalue } from '../../../../src/paxos/message.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { factsOf } from '../../../schema/facts-of.js';
import type { NodeRecord, StepRecord, TraceRecord } from '../../../../src/schema/trace.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { b, presetOf, TraceScript } from '../../../checker/trace-script.js';

export const [r0, r1, r2, c3, r4] = [0, 1, 2, 3, 4].map(nodeId) as [NodeId, NodeId, NodeId, NodeId, NodeId];
const members = [r0, r1, r2] as const;
export const diskOf = (node: NodeId, nth = 0): string => `${node}`.padStart(16, `${nth}`);
const session = 7;

export const log: LogSettings = {
  members,
  joiners: [],
  quorums: { phase1: 2, phase2: 2 },
  app: 'kv',
  window: 8,
  batchMax: 10,
  snapshotEvery: 100,
  skipSlot: null,
};

const configuration = (change: Partial<LogSettings>): ClusterLayout => ({
  proposers: [],
  acceptors: [],
  learners: [],
  clients: [c3],
  log: { ...log, ...change },
});

export const founded: MemberConfiguration = {
  number: 0,
  from: decreeNumber(0),
  members: members.map((node) => ({ node, seat: node, disk: diskOf(node) })),
  quorums: log.quorums,
};

/** Encodes a batch with a single command from c3. */
export const command = (sequence: number, operation: string): string =>
  formatCommand({ session, sequence, acknowledgedUpTo: 0, operation });

export const slot = (number: number): Slot => decreeNumber(number);

export class LogScript extends TraceScript {
  #starts = new Map<NodeId, number>();
  /** The value that was first applied in each slot. Correct history hashes are computed from these. */
  readonly decided: string[] = [];

  constructor(change: Partial<LogSettings> = {}) {
    super(presetOf(configuration(change)));
    for (const node of members) this.boots(node);
    this.boots(c3);
    const { quorums } = { ...log, ...change };
    for (const node of members) this.acts(node, { type: 'configured', configuration: { ...founded, quorums } });
  }

  boots(node: NodeId, recovered: readonly PersistRecord[] = [], disk = diskOf(node)): StepRecord {
    const start = (this.#starts.get(node) ?? 0) + 1;
    this.#starts.set(node, start);
    const boot = { type: 'boot', incarnation: start, canVote: true, session, recovered, disk } as const;
    if (start === 1) return this.step(node, boot, [], null);
    return this.restartsWith(node, boot);
  }

  invokes(sequence: number, operation: string): StepRecord {
    const message = { type: 'client-request', session, commands: command(sequence, operation) } as const;
    return this.acts(c3, { type: 'invoke', session, sequence, operation }, send([r0], message));
  }

  /** Runs phase 1 from slot `from` on. `promises` lists the replicas that promise, each with its reported votes. */
  leads(ballot: string, promises: readonly (readonly [NodeId, readonly Pvalue[]])[], from = 0): void {
    const leader = nodeId(b(ballot).node % 100);
    const scout: Effect = send(members, { type: 'slot-prepare', ballot: b(ballot), from: slot(from) });
    const round = persist({ type: 'log-round', round: b(ballot).round });
    const asked = this.acts(leader, round, scout);
    const seats = promises.map(([node]) => node);
    const adopted: Effect = { type: 'adopted', ballot: b(ballot), from: slot(from), promises: seats };
    for (const [index, [node, pvalues]] of promises.entries()) {
      const promised = this.promisesLog(node, asked, ballot, pvalues, from);
      this.hears(leader, promised, ...(index === promises.length - 1 ? [adopted] : []));
    }
  }

  promisesLog(
    node: NodeId,
    asked: StepRecord,
    ballot: string,
    pvalues: readonly Pvalue[],
    from = 0,
    written: readonly Effect[] = [persist({ type: 'log-promised', ballot: b(ballot) })],
  ): StepRecord {
    const rest = { compactedBelow: slot(0), stateVersion: 1, part: 0, parts: 1, pvalues };
    const answer: Effect = send([asked.node], { type: 'slot-promise', ballot: b(ballot), from: slot(from), ...rest });
    return this.hears(node, asked, ...written, answer);
  }

  /** The leader proposes `values` from slot `first` on, and sends its `slot-accept`. */
  proposesLog(ballot: string, first: number, values: readonly string[], adoptedFrom: string | null = null): StepRecord {
    const leader = nodeId(b(ballot).node % 100);
    const proposed = values.map(
      (value, index): Effect => ({
        type: 'propose',
        decree: slot(first + index),
        proposal: { ballot: b(ballot), value },
        adoptedFrom: adoptedFrom === null ? null : b(adoptedFrom),
      }),
    );
    const p2a = { type: 'slot-accept', ballot: b(ballot), first: slot(first), values, decided: slot(0) } as const;
    return this.acts(leader, ...proposed, send(members, p2a));
  }

  acceptsLog(node: NodeId, proposed: StepRecord, ...change: Effect[]): StepRecord {
    const sent = proposed.effects.find((effect) => effect.type === 'send' && effect.message.type === 'slot-accept');
    if (sent?.type !== 'send' || sent.message.type !== 'slot-accept') throw new RangeError('no p2a');
    const { ballot, first, values } = sent.message;
    const written: Effect[] = [persist({ type: 'log-accepted', ballot, first, values })];
    const vote: Effect = send([proposed.node], { type: 'slot-accepted', ballot, first, count: values.length });
    return this.hears(node, proposed, ...(change.length === 0 ? [...written, vote] : change));
  }

  /** Returns the effect that a correct replica reports when it applies `value` in the slot. */
  applied(number: number, value: string): Effect & { type: 'applied' } {
    this.decided[number] ??= value;
    let history = emptyHistoryHash;
    for (const each of this.decided.slice(0, number)) history = extendHistoryHash(history, digestOfText(each));
    const digest = digestOfText(value);
    return { type: 'applied', decree: slot(number), digest, history: extendHistoryHash(history, digest) };
  }

  /** The ballot's leader proposes `value`, r0 and r1 accept it, and the leader applies it at the second vote. */
  decides(ballot: string, number: number, value: string): StepRecord {
    const proposed = this.proposesLog(ballot, number, [value]);
    const votes = [this.acceptsLog(r0, proposed), this.acceptsLog(r1, proposed)] as const;
    this.hears(proposed.node, votes[0]);
    return this.hears(proposed.node, votes[1], this.applied(number, value));
  }

  /** The replica `at` sends the answer in a separate step, and c3 receives it. */
  answers(sequence: number, result: string, at: NodeId = r0): StepRecord {
    const sent = this.acts(at, send([c3], { type: 'client-reply', session, answers: '' }));
    return this.hears(c3, sent, { type: 'respond', session, sequence, result });
  }

  /** Adds a step whose record is lost, as when the node is killed. Call it before `exits`. */
  untold(node: NodeId, ...effects: Effect[]): StepRecord {
    const record = this.acts(node, ...effects);
    this.records.pop();
    return record;
  }

  /** r0 leads in ballot 1.0, and c3's `put a 1` is decided in slot 0 and answered. */
  static served(change: Partial<LogSettings> = {}): LogScript {
    const script = new LogScript(change);
    script.leads('1.0', [
      [r0, []],
      [r1, []],
    ]);
    script.invokes(1, 'put a 1');
    script.decides('1.0', 0, command(1, 'put a 1'));
    script.answers(1, 'ok');
    return script;
  }

  /** Returns the records at the given trace level, followed by an end record. */
  told(level: TraceLevel = 'steps'): readonly TraceRecord[] {
    const end = this.records.filter(({ node }) => node === null).length;
    const last = this.records.at(-1)?.atMs ?? 0;
    const closing = { kind: 'end', node: null, incarnation: 1, sequence: end, atMs: last + 1, reason: 'over' } as const;
    const records = [...this.records, closing];
    return withLastReports(level === 'steps' ? records : factsIn(records));
  }

  private restartsWith(node: NodeId, boot: Parameters<TraceScript['step']>[1] & { type: 'boot' }): StepRecord {
    const record = this.restarts(node, boot.recovered);
    const withDisk = { ...record, input: boot };
    this.records[this.records.length - 1] = withDisk;
    return withDisk;
  }
}

/** Lets each running node report once more before the end record, to show that none of its records is missing. */
export function withLastReports(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const latest = new Map<NodeId, NodeRecord>();
  for (const record of records) {
    if (record.node !== null) latest.set(record.node, record);
    else if (record.kind === 'process' && record.event.type === 'exited') latest.delete(record.subject);
  }
  const atMs = records.at(-1)?.atMs ?? 0;
  const last = [...latest.values()].map(
    ({ node, incarnation, sequence }): TraceRecord => ({
      kind: 'facts',
      node,
      incarnation,
      sequence: sequence + 1,
      atMs,
      facts: [],
    }),
  );
  return records.toSpliced(-1, 0, ...last);
}

/** Reduces a trace of level `steps` to level `decisions`. */
export function factsIn(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const next = new Map<string, number>();
  const arrived = new Map<string, number>();
  const told: TraceRecord[] = [];
  for (const record of records) {
    if (record.kind === 'run') told.push({ ...record, preset: { ...record.preset, trace: 'decisions' } });
    else if (record.kind === 'process' && 'recordCount' in record.event) {
      // The exit still counts the records that are missing.
      const key = `${record.subject} ${record.subjectIncarnation}`;
      const recordCount = (next.get(key) ?? 0) + (record.event.recordCount ?? 0) - (arrived.get(key) ?? 0);
      told.push({ ...record, event: { ...record.event, recordCount } });
    } else if (record.node === null) told.push(record);
    else arrived.set(`${record.node} ${record.incarnation}`, record.sequence + 1);
    if (record.kind !== 'step') continue;
    const { node, incarnation, atMs, input, effects, cutOff } = record;
    const facts = factsOf(input, effects, cutOff);
    if (facts.length === 0) continue;
    const key = `${node} ${incarnation}`;
    const sequence = next.get(key) ?? 0;
    next.set(key, sequence + 1);
    told.push({ kind: 'facts', node, incarnation, sequence, atMs, facts });
  }
  return told;
}
