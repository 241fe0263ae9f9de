/** The state of a node of a log or a broadcast, in a word or two. */
import { type CurrentWait, currentWaits } from '../../../views/cluster/waits.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { type RunFacts, nodeLabelIn } from '../../../tui/state/facts.js';
import { isCatchingUp, isCutOff } from '../view/standing.js';

/** Returns the text of the state column, such as "up" or "catching up". */
export function slotStateText(node: NodeView, facts: RunFacts, width = 0): string {
  const { replica, processState } = node;
  if (processState !== 'up' || replica === null) return processState;
  const awaited = replica.nodesBlockingStart.map((other) => nodeLabelIn(facts, other));
  if (awaited.length > 0) {
    const texts = [`waits for ${awaited.join(', ')}`, `waits for ${awaited.length} more`];
    return texts.find(({ length }) => length < width) ?? 'waiting';
  }
  if (isCutOff(node, facts)) return 'cut off';
  // The countdown of the election timer takes priority over "catching up". `stateColumn` shows the countdown in place
  // of "up".
  return isCatchingUp(node, facts) && electionWaits(node, facts).length === 0 ? 'catching up' : 'up';
}

const electionWaits = (node: NodeView, facts: RunFacts): readonly CurrentWait[] =>
  currentWaits(node, facts).filter(({ timer }) => timer.type === 'election-timeout');
