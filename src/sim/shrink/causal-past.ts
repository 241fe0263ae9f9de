/** Finds the commands in the causal past of a violation. The others did not influence it, and can be removed. */
import type { NodeId } from '../../paxos/ballot.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Violation } from '../../checker/verdict/verdict.js';
import type { ManualAction, ManualCommand } from './manual-command.js';

/** Records which command caused each step, and which step sent each delivered message. */
export type CausalIndex = {
  /** Index of the command that caused a step, by node, incarnation and step number. */
  readonly commandIndexOfStep: ReadonlyMap<string, number>;
  /**
   * For each command that delivers or duplicates a message, the step that sent the message. Null for other commands.
   */
  readonly sendingStepOfCommand: readonly (string | null)[];
};

type StepId = { readonly node: NodeId | null; readonly incarnation: number; readonly sequence: number };

export const stepKey = ({ node, incarnation, sequence }: StepId): string => `${node}.${incarnation}.${sequence}`;

export const sendingStepOf = ({ from, incarnation, step }: MessageKey): string =>
  stepKey({ node: from, incarnation, sequence: step });

/**
 * Returns the commands that happened before the violation, in Lamport's sense. We start from the two steps that prove
 * the violation. A command depends on:
 * - all earlier commands on the same node
 * - the command that sent its message, if it delivers one
 */
export function causalPast(
  commands: readonly ManualCommand[],
  { commandIndexOfStep, sendingStepOfCommand }: CausalIndex,
  { evidence }: Violation,
): readonly ManualCommand[] {
  const needed = new Set<number>();
  for (const each of evidence) {
    const place = commandIndexOfStep.get(stepKey(each));
    if (place !== undefined) needed.add(place);
  }
  /**
   * The nodes that have a command in `needed` so far. We scan the script backwards, and add all earlier commands of
   * these nodes to `needed`.
   */
  const nodes = new Set<NodeId>();
  for (let place = commands.length - 1; place >= 0; place--) {
    const act = commands[place]?.action;
    if (act === undefined) continue;
    const subject = changedNode(act);
    if (subject !== null && !needed.has(place) && !nodes.has(subject)) continue;
    needed.add(place);
    if (subject !== null) nodes.add(subject);
    const sender = commandIndexOfStep.get(sendingStepOfCommand[place] ?? '');
    if (sender !== undefined) needed.add(sender);
  }
  return commands.filter((_, place) => needed.has(place));
}

/** Returns the one node that the action affects. Returns null for 'open-decree', which has no single node. */
function changedNode(action: ManualAction): NodeId | null {
  switch (action.type) {
    case 'propose':
      return action.client;
    case 'deliver':
    case 'duplicate':
      // Duplicating a message affects its receiver too, since a later command may deliver the copy.
      return action.to;
    case 'open-decree':
      return null;
    default:
      return action.node;
  }
}
