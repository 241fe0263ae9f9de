/** Warns of a valid command that probably does not do what its author meant. */
import { formatMove, type Move, withRoundOption } from './move.js';

/** `hasRounds` says whether the cluster has the option `round=`. Returns null if there is nothing to warn of. */
export function moveWarning(move: Move, hasRounds: boolean): string | null {
  const ignored = move.ignoredWords?.join(' ') ?? '';
  if (ignored !== '') return `"${ignored}" is ignored, so this command means "${formatMove(move)}"`;
  if (move.isSplitAtComma === true) return `the comma separates two words, so this command means "${formatMove(move)}"`;
  if (move.type === 'partition' && move.savedWords !== undefined)
    return `no "|" separates the groups, so this command means "${formatMove(move)}"`;
  if ((move.type === 'release' || move.type === 'discard' || move.type === 'copy') && move.messages.to.length > 1)
    return `"${move.type}" takes only the first message that matches; write one command for each receiver`;
  if (move.type !== 'propose' && move.type !== 'submit') return null;
  const { value } = hasRounds ? withRoundOption(move) : move;
  // A shell would remove quotes around a value, but a scenario keeps them.
  const [, , inner] = /^(["'])(.+)\1$/.exec(value) ?? [];
  if (inner !== undefined)
    return `the quotes are part of the value ${value}; if you do not want them, write value=${inner}`;
  const [, option] = / ([a-z][a-z-]*=\S*)/i.exec(value) ?? [];
  if (option === undefined) return null;
  const advice = hasRounds ? '; to choose the ballot, end the line with round=NUMBER' : '';
  return `"${option}" is not an option here, so it is part of the value "${value}"${advice}`;
}
