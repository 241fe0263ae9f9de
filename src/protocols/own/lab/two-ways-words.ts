/** The sentence for a node whose step has come out differently the second time. */
import type { NodeId } from '../../../paxos/ballot.js';

export type NamedInput =
  | { readonly type: 'start' }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'message'; readonly body: string };

export const twoWaysText = (node: NodeId, input: NamedInput): string =>
  `n${node} reacts in two ways to the same inputs (the last was ${inputText(input)}). ` +
  'Keep all state in the node, not in variables of the module, and use host.random() for randomness';

export function inputText(input: NamedInput): string {
  if (input.type === 'start') return 'its start';
  if (input.type === 'timer') return `the timer "${input.name}"`;
  return `the message ${input.body.length <= 100 ? input.body : `${input.body.slice(0, 100)}...`}`;
}
