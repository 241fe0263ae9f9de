/** Advice for the usual mistakes in a preset's timed command. The parser has accepted each correction that it gives. */
import { isNodeFault } from '../../schema/node-faults.js';
import type { TimedAction } from '../../schema/preset.js';
import { nearestName } from '../../views/words/nearest.js';
import { hasLabelForm, type ParseResult } from './fault-grammar.js';
import { endOf } from './network-change.js';
import { inactiveFaultOf } from './node-fault-kinds.js';

type PlanGrammar = {
  readonly verbs: readonly string[];
  /** Whether "propose" takes only certain operations. Otherwise, any text is a valid value. */
  readonly hasOperations: boolean;
  parse(command: string): ParseResult<readonly TimedAction[]>;
  textOf(action: TimedAction): string;
};

/** Whether the word belongs to an English sentence, such as "kill the leader and replica 1", but not to a command. */
const isFiller = (word: string, next = ''): boolean =>
  ['the', 'and'].includes(word) || (['node', 'nodes', 'replica'].includes(word) && hasLabelForm(next));

/** `command` has been refused. Returns null if there is nothing better to say than the parser's reason. */
export function planAdvice(command: string, grammar: PlanGrammar): string | null {
  const [verb = '', ...words] = command.trim().split(/\s+/);
  if (!grammar.verbs.includes(verb)) return verbAdvice(verb, command.trim(), grammar);
  // What follows these is the user's value.
  if (verb === 'propose' || verb === 'next') return null;
  if (verb === 'heal' && words.some((word) => word !== 'all'))
    return `Expected "heal" (for the network) or "heal all" (for the nodes too), found "${command.trim()}".`;
  const timeAt = words.findIndex((word) => word === 'for' || word === 'until');
  const kept = (timeAt === -1 ? words : words.slice(0, timeAt)).filter((word, at) => !isFiller(word, words[at + 1]));
  const meant = [verb, ...kept].join(' ');
  const parsed = grammar.parse(meant);
  if (!parsed.ok) return null;
  if (timeAt === -1) return `Expected "${meant}", found "${command.trim()}".`;
  // As in "loss 30% for r1", where no time follows.
  if (!/^\d/.test(words[timeAt + 1] ?? '')) return null;
  const ends = parsed.value.flatMap((action) => endingOf(action) ?? []).map((end) => `"${grammar.textOf(end)}"`);
  const ending = ends.length === 0 ? '' : `, and plan ${[...new Set(ends)].join(' and ')} for a later time`;
  return `An entry has no duration. Write "${meant}"${ending}.`;
}

function verbAdvice(verb: string, command: string, { verbs, hasOperations, parse }: PlanGrammar): string {
  const start = `"${verb}" is not a fault or a request`;
  if (hasOperations && parse(`propose ${command}`).ok) return `${start}. To send it, write "propose ${command}".`;
  const near = nearestName(verb, verbs);
  return near !== null && parse(near + command.slice(verb.length)).ok
    ? `${start}; did you mean ${near}?`
    : `${start}. It must begin with one of: ${verbs.join(', ')}.`;
}

/** Null if the action does not last. */
function endingOf(action: TimedAction): TimedAction | null {
  if (isNodeFault(action)) return { ...inactiveFaultOf(action.type), node: action.node };
  switch (action.type) {
    case 'links':
      return endOf(action);
    case 'partition':
      return { type: 'end-faults', which: 'all' };
    case 'pause':
      return { type: 'resume', node: action.node };
    case 'kill':
    case 'stop':
      return { type: 'restart', node: action.node, wipe: false };
    case 'load':
      return { ...action, workload: null };
    case 'with-leader':
      // By then, another node may lead.
      return { type: 'heal-all' };
    default:
      return null;
  }
}
