/** What a verdict says of each property. `check` and the exported pages list these findings. */
import { propertySentenceOf } from '../protocols/checkers.js';
import type { Protocol } from '../protocols/layouts.js';
import type { Progress } from './verdict/progress.js';
import type { PropertyName, Verdict, Violation } from './verdict/verdict.js';

export type PropertyFinding = {
  readonly property: PropertyName;
  readonly state: Verdict['state'] | 'not checked' | Progress['state'];
  /** One sentence about the property. If progress is blocked or not judged, it says who waits, and why. */
  readonly text: string;
  readonly violations: readonly Violation[];
};

export function propertyFindings(verdict: Verdict, protocol: Protocol): readonly PropertyFinding[] {
  const { checked, notChecked, progress = { state: 'not judged', text: 'the run has not ended yet' } } = verdict;
  // The state of each property that has no entry in `verdict.violations`. That list is capped, but it always keeps the
  // first violation of every property. So no violated property is overlooked.
  const stateOfOthers = verdict.unknown.length > 0 ? 'unknown' : 'holds';
  const sentenceOf = (property: PropertyName): string => propertySentenceOf(protocol, property);
  const judged = checked.map((property): PropertyFinding => {
    const violations = verdict.violations.filter((violation) => violation.property === property);
    const state = violations.length > 0 ? 'violated' : stateOfOthers;
    if (property === 'progress' && state === 'holds' && progress.state !== 'holds')
      return { property, ...progress, violations };
    return { property, state, text: sentenceOf(property), violations };
  });
  const others = notChecked.map(
    (property): PropertyFinding => ({ property, state: 'not checked', text: sentenceOf(property), violations: [] }),
  );
  return [...judged, ...others];
}
