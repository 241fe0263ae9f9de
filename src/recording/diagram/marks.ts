/**
 * Marks are the short texts on a node's lifeline in a diagram. They show promises, accepted values, decisions, crashes
 * and restarts.
 */
import { pushAll } from '../../collections/long-lists.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { ProcessRecord, StepRecord } from '../../schema/trace.js';
import { stateAfterExit } from '../../views/sentences/process-sentences.js';
import { readEffect } from '../../views/trace/step-events.js';
import type { Mark } from '../../views/diagram/event-marks.js';
import { protocolViews } from '../../protocols/views.js';
import type { Wording } from '../../paxos/configuration.js';

export function marksOfStep({ input, effects }: StepRecord, protocol: Protocol, wording: Wording): readonly Mark[] {
  const marks = abbreviateMarks(
    effects.flatMap((effect) => protocolViews[protocol].markOf(readEffect(effect), wording) ?? []),
  );
  if (input.type !== 'boot' || input.incarnation === 1) return marks;
  return [{ type: 'restart', text: input.canVote ? 'restarted' : 'restarted without disk' }, ...marks];
}

/**
 * Maximum number of marks (notes beside a step in the diagram) of one type. Without a limit, a client that sends
 * hundreds of requests in one step would get a mark for each.
 */
const sameTypeMarksMax = 3;

function abbreviateMarks(marks: readonly Mark[]): readonly Mark[] {
  const brief: Mark[] = [];
  for (let at = 0; at < marks.length;) {
    const type = marks[at]?.type;
    let end = at + 1;
    while (marks[end]?.type === type) end++;
    const isBrief = end - at > sameTypeMarksMax;
    pushAll(brief, marks.slice(at, isBrief ? at + sameTypeMarksMax - 1 : end));
    if (isBrief && type !== undefined)
      brief.push({ type, text: `and ${end - at - sameTypeMarksMax + 1} more like this` });
    at = end;
  }
  return brief;
}

export function markOfProcess({ event }: ProcessRecord): Mark | null {
  switch (event.type) {
    case 'paused':
      return { type: 'pause', text: 'paused' };
    case 'resumed':
      return { type: 'resume', text: 'resumed' };
    case 'exited':
      if (event.crashPoint !== null) return { type: 'crash', text: `crash ${event.crashPoint}` };
      return { type: 'crash', text: stateAfterExit(event, null) };
    default:
      return null; // A restart gets its mark from the node's boot step, in `marksOfStep`.
  }
}
