/** What a log or a broadcast has decided, who leads it, and how far a typed command has come. */
import { type Outcome, labelIn, type TypedOutcome } from '../../../views/cluster/outcome.js';
import { type ShownRun, logViewOf } from '../../../views/cluster/node-cells.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';
import { plainIgnoredReason } from '../../../views/words/recorded-words.js';
import { formatList } from '../../../views/words/words.js';
import { isAlive, pendingConfigurations } from '../../../views/trace/node-view.js';
import { isCutOff, isOldLeader } from './standing.js';
import { decidedWord } from '../../../views/cluster/lacks-rule.js';

/** Who leads, who is cut off, and whether the members change. */
export const leadershipOutcomes = (run: ShownRun): readonly Outcome[] => [
  ...leaderOutcome(run),
  ...cutOffOutcome(run),
  ...membershipOutcome(run),
];

/** Names the nodes that are cut off. One that leads or has led is what the user needs to know first. */
function cutOffOutcome(run: ShownRun): readonly Outcome[] {
  const nodes = [...run.cluster.nodes.values()].filter((node) => isCutOff(node, run));
  // Beside "no leader", nobody is called a leader.
  const rivals = run.cluster.leader === null ? [] : nodes;
  const believer = rivals.find(({ replica }) => replica?.state === 'leading');
  const named = believer ?? rivals.find(isOldLeader);
  const labels = named === undefined ? nodes.map(({ label }) => label) : [named.label];
  if (labels.length === 0) return [];
  const fact = `${formatList(labels)} ${labels.length === 1 ? 'is' : 'are'} cut off`;
  const text = believer ? `${fact}, and believes that it leads` : named ? `the old leader ${fact}` : fact;
  return [{ text, tone: 'warn', cutOff: labels }];
}

function leaderOutcome(run: ShownRun): readonly Outcome[] {
  const { cluster } = run;
  if (cluster.preset?.trace === 'counters') return []; // Counts do not show who leads.
  const leader = cluster.leader === null ? undefined : cluster.nodes.get(cluster.leader);
  if (leader === undefined || !isAlive(leader)) return [{ text: 'no leader', tone: 'warn' }];
  // `cutOffOutcome` tells of this one.
  if (isCutOff(leader, run)) return [];
  const { label, processState } = leader;
  if (processState === 'paused') return [{ text: `${label} leads, paused`, tone: 'warn', leader: label }];
  return [{ text: `${label} leads`, tone: 'plain', leader: label }];
}

function membershipOutcome(run: ShownRun): readonly Outcome[] {
  const [next] = pendingConfigurations(logViewOf(run));
  return next === undefined ? [] : [{ text: `membership changes at slot ${next.from}`, tone: 'warn' }];
}

export function unansweredOutcome(what: string, typed: TypedCommand, run: ShownRun): TypedOutcome | null {
  const { slot, isDecided, refusal, isForgotten } = typed;
  const client = labelIn(run, typed.client);
  if (refusal !== null) return { text: `${client} did not send ${what}: ${plainIgnoredReason(refusal)}`, tone: 'warn' };
  if (isDecided) return { text: `${what} is ${decidedWord(run.cluster.preset)} in slot ${slot}`, slot, tone: 'good' };
  const node = run.cluster.nodes.get(typed.client);
  if (isForgotten || node === undefined || !isAlive(node))
    return { text: `${client} went down before ${what} was answered. It may still be decided`, tone: 'warn' };
  return null;
}
