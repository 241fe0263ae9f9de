/** The shortest run to a violation, and how its steps are found again after a search. */
import type { Finding, Fingerprint, StateSpace } from './search.js';

export type Counterexample = {
  readonly findings: readonly Finding[];
  /** Number of steps from the initial state. */
  readonly depth: number;
  /** The whole scenario including the output of its commands. */
  readonly text: string;
  /** The verdict of the full checker at the end. */
  readonly verdict: readonly string[];
};

/**
 * Finds the steps that lead through the states of `trail`, from the initial state to the violation. `expand` lists the
 * successors of a state, each with the step that leads to it.
 */
export function stepsAlongTrail<Step>(
  space: StateSpace,
  trail: readonly Fingerprint[],
  expand: (
    state: Int32Array,
    reach: (next: Int32Array, findings: readonly Finding[], step: () => Step) => void,
  ) => void,
): readonly Step[] {
  const steps: Step[] = [];
  let state = space.initialState();
  for (const [index, [a, b]] of trail.entries()) {
    if (index === 0) continue;
    const found: { readonly step: Step; readonly next: Int32Array }[] = [];
    const isLast = index === trail.length - 1;
    expand(state, (next, findings, step) => {
      if (found.length > 0 || (isLast && findings.length === 0)) return;
      const sorted = next.slice();
      space.canonicalize(sorted);
      space.fingerprint(sorted);
      if (space.lastFingerprint[0] === a && space.lastFingerprint[1] === b)
        found.push({ step: step(), next: next.slice() });
    });
    const [taken] = found;
    if (taken === undefined)
      throw new Error(
        `bug in "explore": cannot rebuild the run that was found, because a step is missing (hash ${a} ${b})`,
      );
    steps.push(taken.step);
    state = taken.next;
  }
  return steps;
}
