/** Collects and prints the warnings about the commands of a scenario. */
import { protocolOf } from '../../protocols/layouts.js';
import type { CommandBlock } from '../../sim/scenario/replay.js';
import { moveWarning } from '../../sim/scenario/move-warning.js';
import { printable } from '../../views/words/printable.js';
import { printNotice } from '../basics/say.js';

export function printMoveWarnings(name: string, blocks: readonly CommandBlock[]): void {
  for (const warning of moveWarnings(name, blocks)) printNotice(printable(warning));
}

export function moveWarnings(name: string, blocks: readonly CommandBlock[]): readonly string[] {
  let hasRounds = false;
  return blocks.flatMap(({ move, line }) => {
    if (move.type === 'cluster') hasRounds = protocolOf(move.preset.configuration) === 'decrees';
    const warning = moveWarning(move, hasRounds);
    return warning === null ? [] : `${name}:${line}: ${warning}`;
  });
}
