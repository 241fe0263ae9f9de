/** Reads and changes the bugs that a `cluster` command switches on. */
import type { BugName } from '../../paxos/bugs.js';
import { formatMove, type MoveOf } from './move.js';
import { parseMove } from './parse-move.js';

/** Returns null for a line that is no valid `cluster` command. */
export function clusterMoveOf(line: string): MoveOf<'cluster'> | null {
  const parsed = parseMove(line);
  return parsed.ok && parsed.value.type === 'cluster' ? parsed.value : null;
}

/** Returns the `cluster` command with the bug switched on or off. Any other line stays as it is. */
export function withBugSwitched(line: string, bug: BugName, isOn: boolean): string {
  const move = clusterMoveOf(line);
  if (move === null) return line;
  const others = move.options.filter((option) => option !== `quirk=${bug}`);
  return formatMove({ ...move, options: isOn ? [...others, `quirk=${bug}`] : others });
}
