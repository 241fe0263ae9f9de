/**
 * Tells routine records from news. A routine record moves only clocks and counts of messages, and adds only what the
 * level debug shows. So it needs no frame of its own.
 */
import type { Effect } from '../paxos/effect.js';
import type { TraceRecord } from '../schema/trace.js';
import { currentWaits } from '../views/cluster/waits.js';
import { lineMatcher } from '../views/sentences/line-filter.js';
import type { EventLogLine } from '../views/sentences/sentence.js';
import type { ClusterView, NodeView } from '../views/trace/node-view.js';
import { isRoutineMessage } from '../views/words/message-words.js';

/**
 * Whether the record is a timer, a heartbeat or an acknowledgement that leads only to more of them. Ask both before and
 * after `cluster` takes it, since it may end a countdown or start one. Its lines in the log may still be news.
 */
export function isRoutine(record: TraceRecord, cluster: ClusterView): boolean {
  if (record.kind !== 'step') return false;
  const { input, effects, atMs } = record;
  const node = cluster.nodes.get(record.node);
  return (
    node !== undefined &&
    (input.type === 'timer' || (input.type === 'message' && isRoutineMessage(input.message))) &&
    effects.every((effect) => isRoutineEffect(effect, node)) &&
    currentWaits(node, { cluster, elapsedMs: atMs, endReason: null }).length === 0
  );
}

function isRoutineEffect(effect: Effect, { replica }: NodeView): boolean {
  if (effect.type !== 'send') return effect.type === 'set-timer';
  const { message } = effect;
  if (message.type !== 'acceptor-status') return isRoutineMessage(message);
  // An acceptor's card shows what its newest status says.
  return message.decidedBelow === replica?.decidedBelow && message.endSlot === replica.endSlot;
}

const isUsualLine = lineMatcher({ filter: '', level: 'info', node: null });

/** Whether the level info shows one of the last `count` lines. */
export const endsWithNews = (lines: readonly EventLogLine[], count: number): boolean =>
  count > 0 && lines.slice(-count).some(isUsualLine);
