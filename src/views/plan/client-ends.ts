/** What a plan does to a client's process. A client that only a user ends is no matter for the plan's warnings. */
import { possibleLeadersIn } from '../../faults/grammar/leader.js';
import { parseWithLeader } from '../../faults/grammar/timed-command.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Preset, TimedAction } from '../../schema/preset.js';

export type ClientEnds = {
  /** Kills, stops, crashes and restarts. */
  readonly actions: readonly TimedAction[];
  readonly lastIncarnation: number;
};

export function plannedEndsOf(client: NodeId, preset: Preset): ClientEnds {
  const actions: TimedAction[] = [];
  let lastIncarnation = 1;
  let isDown = false;
  for (const action of actionsIn(preset)) {
    if ('node' in action && action.node !== client) continue;
    const { type } = action;
    const ends = type === 'kill' || type === 'stop' || (type === 'plan-crash' && action.crash !== null);
    if (ends || type === 'restart') actions.push(action);
    if (ends) isDown = true;
    else if (type === 'restart' || (type === 'heal-all' && isDown)) {
      isDown = false;
      lastIncarnation++;
    }
  }
  return { actions, lastIncarnation };
}

/** "kill leader c3" does the same to the client, whoever leads. */
function actionsIn(preset: Preset): readonly TimedAction[] {
  const timed = preset.events.flatMap(({ action }): readonly TimedAction[] => {
    if (action.type !== 'with-leader') return [action];
    const [leader] = possibleLeadersIn(preset.configuration);
    const parsed = leader === undefined ? null : parseWithLeader(action, leader, preset);
    return parsed?.ok === true ? parsed.value : [];
  });
  return [...preset.crashes.map(({ node, ...crash }) => ({ type: 'plan-crash', node, crash }) as const), ...timed];
}
