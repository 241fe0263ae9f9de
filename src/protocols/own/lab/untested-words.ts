/** What a search that passes has not tested. */
import type { DeathTest } from './deaths.js';

/**
 * Says that the runs with dead nodes are missing.
 * `test` is undefined if an old report does not tell. `reason` says why, and is null if they were done.
 */
export function untestedLines(
  test: DeathTest | undefined,
  reason: string | null,
  hasSomeDeaths = false,
): readonly string[] {
  if (test === 'untestable') return ['nodesNeeded was not tested. To test it, export a goal or requests.'];
  if (test === 'none' || reason === null) return [];
  return [`${subjects[test ?? 'unknown']} was not tested${hasSomeDeaths ? ' in full' : ''}: ${reason}`];
}

const subjects = {
  progress: 'nodesNeeded',
  safety: 'Safety with a dead node',
  unknown: 'If the file exports nodesNeeded, that',
};

export const oneClockText =
  'The file reads host.now(), and all nodes shared one clock. Clocks that differ or drift were not tested.';
