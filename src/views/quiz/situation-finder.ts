/** Finds the situations of a run, about which a user can be asked. */
import type { NodeId } from '../../paxos/ballot.js';
import { protocolViewOf } from '../../protocols/views.js';
import type { Preset } from '../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { Situation, SituationReader } from './situation.js';
import type { MemberConfiguration } from '../../paxos/members.js';

export type FoundSituation = { readonly event: number; readonly step: StepRecord; readonly situation: Situation };

/** Says why a run has no questions; null if it has. */
export function whyNoQuestions({ configuration, quirks = [], trace = 'steps' }: Preset): string | null {
  if (protocolViewOf(configuration).readSituations === undefined)
    return 'Questions cover only our single decrees and replicated logs. Open run2, or type ":tour practice".';
  if (quirks.length > 0)
    return 'These nodes run a broken version of Paxos, so their moves cannot judge your answers. Open a correct run.';
  return trace === 'steps'
    ? null
    : 'Questions need each step of the nodes, which this run does not record. Start it with "--set trace=steps".';
}

/** Returns a function that takes the records of a run in order. If they begin in its middle, pass its `members`. */
export function createSituationFinder(
  { configuration }: Preset,
  members: readonly MemberConfiguration[] = [],
): (record: TraceRecord, event: number) => readonly FoundSituation[] {
  const createReader = protocolViewOf(configuration).readSituations;
  const processes = new Map<NodeId, { incarnation: number; sequence: number; read: SituationReader }>();
  return (record, event) => {
    const { node, incarnation, sequence } = record;
    if (node === null || createReader === undefined) return [];
    const known = processes.get(node);
    // After a missing record, what the node knows would be a guess.
    const isNext = known?.incarnation === incarnation && sequence === known.sequence + 1;
    const read = isNext ? known.read : createReader(configuration, known === undefined ? members : []);
    processes.set(node, { incarnation, sequence, read });
    // A step that a crash has cut shows only a part of the node's move.
    if (record.kind !== 'step' || record.cutOff !== undefined) return [];
    return read(record).map((situation) => ({ event, step: record, situation }));
  };
}

/** Grows with the values or ballots that the node must weigh. The richer situation is the better question. */
export function richnessOf(situation: Situation): number {
  switch (situation.rule) {
    case 'promise':
      return Math.min(2, new Set(situation.votes.map(({ proposal }) => proposal.value)).size);
    case 'vote':
      return situation.earlier === null || situation.earlier.value === situation.proposal.value ? 0 : 1;
    case 'propose':
    case 'fill': {
      const { own, slot, reports } = situation;
      const hasMore = slot === null ? reports.every(({ vote }) => vote?.value !== own) : slot > 0;
      return 2 * reportedValueCount(situation) + Number(hasMore);
    }
    case 'learn': {
      const { earlier, newest } = situation;
      return earlier.some(({ from, vote }) => from !== newest.from && vote.value === newest.vote.value) ? 1 : 0;
    }
    case 'execute':
      return Math.min(1, situation.executedBelow);
  }
}

export const reportedValueCount = (situation: Situation): number =>
  'reports' in situation ? new Set(situation.reports.flatMap(({ vote }) => vote?.value ?? [])).size : 0;
