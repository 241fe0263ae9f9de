/** What the trace tells about a run whose work is left undone: who waits, who is up, and which slots are missing. */
import { maxOf } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { goalWithinMs } from '../../../schema/protocol-finding.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { ProtocolRun } from './run-protocol.js';
import { onTimeMs } from './schedule.js';
import { messageFieldsOf, type Sending, sendingsOf } from './sendings.js';

export type SlotRange = { readonly first: number; readonly last: number };

type WaitingRequest = { readonly client: NodeId; readonly request: string; readonly sinceMs: number };

export type StalledNode = {
  readonly node: NodeId;
  readonly status: 'up' | 'paused' | 'down';
  /** A node that has decided nothing may not be meant to, such as an acceptor. It lacks no slot. */
  readonly hasDecided: boolean;
  /** The slots that it has never decided, up to the highest that any node has. */
  readonly missing: readonly SlotRange[];
  /** The slots that it has decided only before its last restart. It may have forgotten them. */
  readonly beforeRestart: readonly SlotRange[];
};

export type Stall = {
  readonly waiting: readonly WaitingRequest[];
  readonly lastAnswerMs: number | null;
  readonly nodes: readonly StalledNode[];
  /** -1 if nothing was decided. */
  readonly highestSlot: number;
  /**
   * The lowest slot that a running node lacks. If messages have a field for the slot, also the last one about it, and
   * the last one that such a node has missed.
   */
  readonly lowestGap: {
    readonly slot: number;
    readonly last: Sending | undefined;
    readonly lastLost: Sending | undefined;
  } | null;
};

export const isStalled = ({ verdict, outcome }: Pick<ProtocolRun, 'verdict' | 'outcome'>): boolean =>
  verdict.state === 'violated' ? verdict.violations[0]?.property === 'progress' : outcome.state === 'failed';

export function stallOf({ records, configuration }: Pick<ProtocolRun, 'records' | 'configuration'>): Stall {
  const steps = records.filter((record) => record.kind === 'step');
  const waiting = new Map<NodeId, WaitingRequest>();
  let lastAnswerMs: number | null = null;
  for (const { node, atMs, effects } of steps)
    for (const effect of effects) {
      if (effect.type === 'invoke') waiting.set(node, { client: node, request: effect.operation, sinceMs: atMs });
      if (effect.type !== 'respond') continue;
      waiting.delete(node);
      lastAnswerMs = atMs;
    }
  const decided = steps.flatMap(slotsDecidedIn);
  const highestSlot = maxOf(decided, -1);
  const field = slotFieldOf(steps);
  const sendings = sendingsOf(records);
  const about = (slot: number): readonly Sending[] =>
    field === null ? [] : sendings.filter(({ body }) => messageFieldsOf(body).get(field) === slot);
  // Many logs begin with slot 1.
  const first = decided.includes(0) || about(0).length > 0 ? 0 : 1;
  // The news of the very last decisions is still on its way when the time is up.
  const settledMs = (records.at(-1)?.atMs ?? 0) - onTimeMs;
  const isBusyAtEnd = settledMs >= goalWithinMs - onTimeMs;
  const settled = isBusyAtEnd ? steps.filter(({ atMs }) => atMs <= settledMs).flatMap(slotsDecidedIn) : decided;
  const used = { first, last: highestSlot };
  const lastSettled = maxOf(settled, -1);
  const nodes = (configuration.guests?.nodes ?? []).map((node) => stalledNodeOf(node, records, used, lastSettled));
  const [slot] = nodes
    .flatMap(({ status, missing }) => (status === 'up' ? (missing[0]?.first ?? []) : []))
    .sort((a, b) => a - b);
  const mentions = slot === undefined ? [] : about(slot);
  const lacking = nodes.filter(({ missing }) => missing[0]?.first === slot).map(({ node }) => node);
  const sending = mentions.findLast(({ missed }) => missed.some((node) => lacking.includes(node)));
  return {
    waiting: [...waiting.values()].sort((a, b) => a.client - b.client),
    lastAnswerMs,
    nodes,
    highestSlot,
    lowestGap: slot === undefined ? null : { slot, last: mentions.at(-1), lastLost: sending },
  };
}

export const slotsDecidedIn = ({ effects }: StepRecord): readonly number[] =>
  effects.flatMap((effect) => (effect.type === 'decide' ? effect.decree : []));

function stalledNodeOf(
  node: NodeId,
  records: readonly TraceRecord[],
  used: SlotRange,
  lastSettled: number,
): StalledNode {
  let status: StalledNode['status'] = 'up';
  const ever = new Set<number>();
  const sinceStart = new Set<number>();
  for (const record of records) {
    if (record.kind === 'process' && record.subject === node) status = statusAfter[record.event.type] ?? status;
    if (record.kind !== 'step' || record.node !== node) continue;
    if (record.input.type === 'boot') sinceStart.clear();
    for (const slot of slotsDecidedIn(record)) {
      ever.add(slot);
      sinceStart.add(slot);
    }
  }
  const hasDecided = ever.size > 0;
  // A protocol that decides one value has no gaps.
  if (used.last < 1 || !hasDecided) return { node, status, hasDecided, missing: [], beforeRestart: [] };
  const beforeRestart = rangesOf([...ever].filter((slot) => !sinceStart.has(slot)));
  const missing = gapsIn(rangesOf([...ever]), used).filter(({ first }) => first <= lastSettled);
  return { node, status, hasDecided, missing, beforeRestart };
}

const statusAfter: { readonly [event: string]: StalledNode['status'] } = {
  spawned: 'up',
  resumed: 'up',
  paused: 'paused',
  exited: 'down',
};

export function rangesOf(slots: readonly number[]): readonly SlotRange[] {
  const ranges: { first: number; last: number }[] = [];
  for (const slot of slots.toSorted((a, b) => a - b)) {
    const open = ranges.at(-1);
    if (open !== undefined && slot <= open.last + 1) open.last = slot;
    else ranges.push({ first: slot, last: slot });
  }
  return ranges;
}

function gapsIn(ranges: readonly SlotRange[], { first, last }: SlotRange): readonly SlotRange[] {
  const starts = [first, ...ranges.map((range) => range.last + 1)];
  return starts
    .map((start, index) => ({ first: start, last: (ranges[index]?.first ?? last + 1) - 1 }))
    .filter((gap) => gap.first <= gap.last);
}

/** The field that held the decided slot in every message that had it and led to a decision, for two slots or more. */
function slotFieldOf(steps: readonly StepRecord[]): string | null {
  const matched = new Map<string, Set<unknown>>();
  const mismatched = new Set<string>();
  for (const step of steps) {
    const slots = slotsDecidedIn(step);
    const { input } = step;
    if (slots.length === 0 || input.type !== 'message' || input.message.type !== 'json') continue;
    for (const [name, value] of messageFieldsOf(input.message.body)) {
      if (slots.some((slot) => slot === value)) getOrAdd(matched, name, () => new Set()).add(value);
      else mismatched.add(name);
    }
  }
  return [...matched].find(([name, slots]) => slots.size > 1 && !mismatched.has(name))?.[0] ?? null;
}
