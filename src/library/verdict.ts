/** Converts the checker's verdict to the form that the library returns. */
import { assumedLines, type Verdict as CheckerVerdict, unclaimedFaults } from '../checker/verdict/verdict.js';
import type { NodeId } from '../paxos/ballot.js';
import type { Verdict } from './paxos-tui.js';

export function toVerdict(verdict: CheckerVerdict, nameOf: (node: NodeId) => string): Verdict {
  const { state, violations, unknown, assumptions, leftAssumptions } = verdict;
  const [first] = violations;
  const causes = unclaimedFaults(verdict).join('; ');
  const cause = causes === '' ? '' : `${causes}. ${first === undefined ? 'Apart from that, ' : 'So the run violates '}`;
  const found = first === undefined ? 'no property was violated' : `${first.property}: ${first.text}`;
  const assumed = assumedLines(verdict).map((line) => ` (${line})`);
  return {
    holds: state === 'holds',
    text: `${cause}${state === 'unknown' ? `unknown: ${unknown[0]}` : found}${assumed.join('')}`,
    progress: progressOf(verdict),
    ...(assumptions === undefined ? {} : { assumptions }),
    ...(leftAssumptions === undefined ? {} : { leftAssumptions }),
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

function progressOf({ violations, progress, unknown }: CheckerVerdict): Verdict['progress'] {
  const stall = violations.find(({ property }) => property === 'progress');
  if (stall !== undefined) return { state: 'violated', text: stall.text };
  if (progress !== undefined && progress.state !== 'holds') return progress;
  if (progress !== undefined && unknown.length === 0)
    return { state: 'holds', text: 'all that was asked for was done' };
  return { state: 'not judged', text: unknown[0] ?? 'the run has no goal, or its trace has too little detail' };
}
