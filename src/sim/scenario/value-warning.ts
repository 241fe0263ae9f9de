/** Warns of a value that is probably not what its author meant. It stays valid, since a value may be any text. */
import { type Move, withRoundOption } from './move.js';

/** `hasRounds` says whether the cluster has the option `round=`. Returns null if there is nothing to warn of. */
export function valueWarning(move: Move, hasRounds: boolean): string | null {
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
