/**
 * Parses the commands that kill, stop, restart, wipe, pause and resume a node. They occur at the `:` prompt, in
 * scenarios, and in the fault schedules of `hunt`. The caller looks up the node and carries out the action.
 */
import { requestRejected } from '../../schema/session.js';
import { didYouMean } from '../../views/words/nearest.js';
import { parsedValue, type ParseResult } from './fault-grammar.js';
import { crashPointByWord } from './node-fault-kinds.js';

type ProcessAction = 'kill' | 'kill-written' | 'stop' | 'restart' | 'wipe' | 'pause' | 'resume';

/** The forms "VERB NODE" and "VERB NODE OPTION", and what they mean. */
const forms: readonly (readonly [verb: string, option: string, action: ProcessAction])[] = [
  ['crash', '', 'kill'],
  ['crash', 'written', 'kill-written'],
  ['kill', '', 'kill'],
  ['kill', 'written', 'kill-written'],
  ['stop', '', 'stop'],
  ['pause', '', 'pause'],
  ['resume', '', 'resume'],
  ['restart', '', 'restart'],
  ['restart', 'wiped', 'wipe'],
  ['wipe', '', 'wipe'],
];

export const processVerbs: readonly string[] = [...new Set(forms.map(([verb]) => verb))];

/**
 * Parses a command that controls a node's process, such as "kill a2" or "restart a2 wiped". Returns null for any other
 * command, including a planned crash such as "crash a2 torn accept". Words after a valid option ("wiped") are ignored.
 *
 * @param actions The actions that the caller supports.
 * @param limit Completes the error message for any other action: "... does not work here: LIMIT".
 * @returns The action, or an error message without a leading capital or a full stop.
 */
export function parseProcessCommand<Action extends ProcessAction>(
  [verb, name, option = '', ...more]: readonly string[],
  actions: readonly Action[],
  limit: string,
): ParseResult<{ readonly action: Action; readonly name: string }> | null {
  const ofVerb = forms.filter((form) => form[0] === verb);
  const meant = ofVerb.find((form) => form[1] === option) ?? ofVerb[0];
  if (meant === undefined) return null;
  const isKnownForm = meant[1] === option;
  if (verb === 'crash' && !isKnownForm && (more.length > 0 || didYouMean(option, [...crashPointByWord.keys()]) !== ''))
    return null;
  const textOf = (word: string): string => `"${`${verb} ${name ?? 'NODE'} ${word}`.trimEnd()}"`;
  const action = actions.find((known) => known === meant[2]);
  if (action === undefined) return requestRejected(`${textOf(meant[1])} does not work here: ${limit}`);
  if (isKnownForm && name !== undefined) return parsedValue({ action, name });
  const possible = ofVerb.filter((form) => actions.some((known) => known === form[2]));
  const found = option === '' ? '' : `, found ${textOf(option)}`;
  return requestRejected(`expected ${possible.map((form) => textOf(form[1])).join(' or ')}${found}`);
}
