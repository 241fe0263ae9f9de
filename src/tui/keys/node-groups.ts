/** Carries out a command about one node for a group of nodes, as in "restart all" or "kill acceptors". */
import { isGroupWord, parseProcessGroup } from '../../faults/grammar/fault-grammar.js';
import { requestRejected } from '../../schema/session.js';
import { isAlive, type NodeView } from '../../views/trace/node-view.js';
import { formatNodes } from '../../views/words/words.js';
import { nodeLabelIn, nodesOf, type RunFacts } from '../state/facts.js';
import { type ParsedCommand, parsedCommands, type State } from '../state/state.js';
import { isNodeFault } from '../../schema/node-faults.js';
import { paceNoteOf } from '../../faults/grammar/node-fault-kinds.js';
import { expectedNodes } from '../state/pending-requests.js';

const running = { state: 'running', fits: isAlive };
/** The nodes of a group that a verb leaves alone: "kill all" does not fail because one is dead already. */
const conditions: { readonly [verb: string]: { readonly state: string; fits(node: NodeView): boolean } } = {
  kill: running,
  crash: running,
  stop: running,
  pause: { state: 'running', fits: ({ processState }) => processState === 'up' },
  resume: { state: 'paused', fits: ({ processState }) => processState === 'paused' },
};

/** Returns null unless the second word names a group. `parse` gets the command for each node of the group. */
export function parseGroupCommand(
  [verb = '', group = '', ...rest]: readonly string[],
  { state, facts }: { readonly state: State; readonly facts: RunFacts },
  parse: (words: readonly string[]) => ParsedCommand,
): ParsedCommand | null {
  if (!isGroupWord(group, nodesOf(facts))) return null;
  const named = parseProcessGroup(group, nodesOf(facts));
  if (!named.ok) return named;
  const condition = conditions[verb];
  const members = expectedNodes(state, facts).filter(
    (node) => named.value.includes(node.node) && (condition?.fits(node) ?? true),
  );
  const results = members.map(({ node, label }) => ({ node, parsed: parse([verb, label, ...rest]) }));
  const taken = results.flatMap(({ node, parsed }) =>
    parsed.ok ? parsed.commands.flatMap((command) => (command.type === 'request' ? [{ node, command }] : [])) : [],
  );
  const [first] = taken;
  if (first === undefined)
    return (
      results[0]?.parsed ??
      requestRejected(`${group === 'all' ? 'No node' : `None of the ${group}`} is ${condition?.state ?? 'known'}.`)
    );
  if (taken.length === 1) return parsedCommands(first.command);
  const whom = formatNodes(
    taken.map(({ node }) => node),
    (node) => nodeLabelIn(facts, node),
  );
  const { request } = first.command;
  const paceNote = isNodeFault(request) ? paceNoteOf(request, facts.cluster.pace) : '';
  return parsedCommands({
    type: 'requests',
    requests: taken.map(({ command }) => command.request),
    doneText: `Done for ${whom}: ${[verb, ...rest].join(' ')}${paceNote}.`,
  });
}
