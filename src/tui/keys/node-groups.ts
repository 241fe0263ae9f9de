/** Carries out a command for the nodes that it describes, as in "kill acceptors", "kill c5 c6" or "kill leader". */
import { parseProcessGroup, splitAtGroup } from '../../faults/grammar/fault-grammar.js';
import { requestRejected } from '../../schema/session.js';
import { isAlive, type NodeView } from '../../views/trace/node-view.js';
import { nodesOf, type RunFacts } from '../state/facts.js';
import { type ParsedCommand, parsedCommands, type State } from '../state/state.js';
import { groupCommand } from './fault-requests.js';
import { expectedNode, expectedNodes } from '../state/pending-requests.js';
import {
  namesLeader,
  noLeaderReason,
  problemOfLeader,
  withLeader,
  workingLeaderOf,
} from '../../faults/grammar/leader.js';

const running = { state: 'running', fits: isAlive };
/** The nodes of a group that a verb leaves alone: "kill all" does not fail because one is dead already. */
const conditions: { readonly [verb: string]: { readonly state: string; fits(node: NodeView): boolean } } = {
  kill: running,
  crash: running,
  stop: running,
  pause: { state: 'running', fits: ({ processState }) => processState === 'up' },
  resume: { state: 'paused', fits: ({ processState }) => processState === 'paused' },
};

function noneText(group: readonly string[]): string {
  if (group.length > 1) return 'None of these nodes';
  return group[0] === 'all' ? 'No node' : `None of the ${group[0]}`;
}

/** Returns null unless a role or several nodes follow the verb. `parse` gets the command for each node of the group. */
export function parseGroupCommand(
  [verb = '', ...words]: readonly string[],
  { state, facts }: { readonly state: State; readonly facts: RunFacts },
  parse: (words: readonly string[]) => ParsedCommand,
): ParsedCommand | null {
  const split = splitAtGroup([verb, ...words], nodesOf(facts));
  if (split === null) return null;
  const { group, rest } = split;
  const named = parseProcessGroup(group, nodesOf(facts));
  if (!named.ok) return named;
  const condition = conditions[verb];
  const members = expectedNodes(state, facts).filter(
    (node) => named.value.includes(node.node) && (condition?.fits(node) ?? true),
  );
  const results = members.map(({ label }) => parse([verb, label, ...rest]));
  const taken = results
    .flatMap((parsed) => (parsed.ok ? parsed.commands : []))
    .filter((each) => each.type === 'request');
  if (taken.length === 0) return results[0] ?? requestRejected(`${noneText(group)} is ${condition?.state ?? 'known'}.`);
  return parsedCommands(groupCommand(taken, [verb, ...rest].join(' '), facts));
}

/** Returns null unless the command says "leader". `parse` gets it with the node's name in that place. */
export function parseLeaderCommand(
  text: string,
  { state, facts }: { readonly state: State; readonly facts: RunFacts },
  parse: (text: string) => ParsedCommand,
): ParsedCommand | null {
  const { preset } = facts.cluster;
  if (preset === null || !namesLeader(text, preset.configuration)) return null;
  const problem = problemOfLeader(text, preset);
  if (problem !== null) return requestRejected(problem);
  const leader = workingLeaderOf(facts.cluster);
  return leader !== null && expectedNode(state, facts, leader.node)?.processState === 'up'
    ? parse(withLeader(text, leader.label))
    : requestRejected(`Nothing was done, since ${noLeaderReason}. Wait for the election, or name a node.`);
}

/** Refuses "leader" in a command that takes only names. Returns null if no node leads. */
export function offerLeadersName(text: string, { cluster }: RunFacts): ParsedCommand | null {
  const leader = workingLeaderOf(cluster);
  return (
    leader && requestRejected(`This command needs the leader's name. Try: ${withLeader(text.trim(), leader.label)}`)
  );
}

export function leaderCompletions(verb: string, { cluster: { preset } }: RunFacts): readonly string[] {
  const command = `${verb} leader`;
  const isNamed = preset !== null && namesLeader(command, preset.configuration);
  return isNamed && problemOfLeader(command, preset) === null ? ['leader'] : [];
}
