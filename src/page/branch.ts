/** A run with the reader's changes, and the words for them. */
import { isSameMessageKey } from '../faults/held-messages.js';
import type { TraceRecord } from '../schema/trace.js';
import { messageWords } from '../views/words/message-words.js';
import { formatList } from '../views/words/words.js';
import { type Change, changeNames } from './changes.js';
import { type RunStory, runStoryOf } from './run-story.js';
import type { MadeChange, Replay, WhatIf } from './what-if.js';

export type Branch = {
  readonly story: RunStory;
  readonly replay: Replay;
  /** Up to this event, the branch is the original run. */
  readonly sinceEvent: number;
  /** Each change with the row that shows it, and what that row says if the trace cannot tell who made the change. */
  readonly changes: readonly ShownChange[];
  /** The row of the last change. */
  readonly row: number;
  /** What the reader must know about the last change. */
  readonly notice: string;
};

type ShownChange = {
  readonly change: Change;
  readonly row: number;
  /** Such as "p2 killed". */
  readonly name: string;
  readonly sentence: string | null;
};

type Branched = { readonly ok: true; readonly branch: Branch } | { readonly ok: false; readonly reason: string };

export function branchOf(whatIf: WhatIf, wanted: readonly Change[]): Branched {
  const changed = whatIf.replayWith(wanted);
  if (!changed.ok) return changed;
  const { replay } = changed;
  replay.runToEnd(whatIf.recordedEndMs);
  const { records, made } = replay;
  const sinceEvent = made[0]?.recordCount ?? records.length;
  const events = made.map((each) => eventShowing(each, records));
  const story = runStoryOf(records, { changedAtEvent: sinceEvent, pinnedEvents: events });
  const { label } = story.diagramNames;
  const changes = made.map(({ change }, index): ShownChange => {
    const sender = 'message' in change ? `${label(change.message.from)}'s message to ` : '';
    return {
      change,
      row: story.rowAt(events[index] ?? 0),
      name: `${sender}${label(change.node)} ${changeNames[change.verb]}`,
      sentence: changeSentence(change, story),
    };
  });
  const last = made.at(-1);
  const notice =
    last?.isBeforeArrival === true
      ? `${label(last.change.node)} already had this message, so your change is made just before it arrived, after ` +
        `event ${last.recordCount}. From there on, the run is simulated again.`
      : 'From this event on, the run is simulated with your change.';
  const row = changes.at(-1)?.row ?? 0;
  return { ok: true, branch: { story, replay, sinceEvent, changes, row, notice } };
}

/** Such as "p2 killed and a3 cut off". */
export const summaryOf = (changes: readonly ShownChange[]): string => formatList(changes.map(({ name }) => name));

/** The changes that the reader sees made at this row. A further change replaces the others. */
export const changesUpTo = ({ changes }: Branch, row: number): readonly Change[] =>
  changes.slice(0, changes.findLastIndex((each) => each.row <= row) + 1).map(({ change }) => change);

/**
 * Returns the event whose record reports the change. A node reports its start, or the fate of a message, once its disk
 * write is done. If it dies before that, this is the event at which the change was made.
 */
function eventShowing({ change, recordCount }: MadeChange, records: readonly TraceRecord[]): number {
  const isReport = (record: TraceRecord): boolean => {
    if (!('message' in change))
      return change.verb !== 'restart' || (record.kind === 'step' && record.node === change.node);
    if (record.kind !== 'fate' || !isSameMessageKey(record.message, change.message)) return false;
    return change.verb === 'drop' ? record.fate === 'lost' : record.fate === 'duplicated' || record.fate === 'held';
  };
  const later = records.slice(recordCount);
  // Each copy of a dropped message has a record.
  return recordCount + 1 + (change.verb === 'drop' ? later.findLastIndex(isReport) : later.findIndex(isReport));
}

function changeSentence(change: Change, { feed, diagramNames }: RunStory): string | null {
  const { label } = diagramNames;
  // The trace's sentence lists all faults of the network, and not what has changed.
  if (change.verb === 'cut-off') return `You cut ${label(change.node)} off from the network.`;
  if (change.verb === 'heal') return `You connected ${label(change.node)} to the network again.`;
  if (!('message' in change)) return null;
  const sent = feed.messages.messages.find(({ key }) => isSameMessageKey(key, change.message));
  const verb = change.verb === 'drop' ? 'dropped' : 'duplicated';
  const words = sent === undefined ? '' : `: ${messageWords(sent.message, diagramNames)}`;
  return `You ${verb} ${label(change.message.from)}'s message to ${label(change.node)}${words}.`;
}
