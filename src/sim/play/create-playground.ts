/** Opens the playground of the protocol that a script starts. */
import { protocolOf } from '../../protocols/layouts.js';
import { playgrounds } from '../../protocols/playgrounds.js';
import type { Playground } from '../../schema/playground.js';
import type { Move } from '../scenario/move.js';
import { playedMove } from '../scenario/parse-move.js';
import type { PlaygroundOptions } from './script.js';

export function createPlayground(options: PlaygroundOptions): Playground {
  const first = playedMove(options.script.steps[0]?.command ?? '');
  const create = first.type === 'cluster' ? playgrounds[protocolOf(first.preset.configuration)] : undefined;
  if (create === undefined) throw new Error('the scenario does not begin with a cluster that has a playground');
  return create(options);
}

/** Whether a user can play the move by hand. That is false only for a cluster whose protocol has no playground. */
export const isPlayableMove = (move: Move): boolean =>
  move.type !== 'cluster' || playgrounds[protocolOf(move.preset.configuration)] !== undefined;
