/** Converts the checker's verdict to the form that the library returns. */
import type { Verdict as CheckerVerdict } from '../checker/verdict/verdict.js';
import type { NodeId } from '../paxos/ballot.js';
import type { Verdict } from './paxos-tui.js';

export function toVerdict({ state, violations, unknown }: CheckerVerdict, nameOf: (node: NodeId) => string): Verdict {
  const [first] = violations;
  const text = first === undefined ? 'no property was violated' : `${first.property}: ${first.text}`;
  return {
    holds: state === 'holds',
    text: state === 'unknown' ? `unknown: ${unknown[0]}` : text,
    violations: violations.map(({ evidence, ...violation }) => ({
      ...violation,
      evidence: evidence.map(({ atMs, node, text: shown }) => ({
        atMs,
        node: node === null ? null : nameOf(node),
        text: shown,
      })),
    })),
  };
}
