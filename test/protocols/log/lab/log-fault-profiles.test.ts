/**
 * Random schedules of a replicated log reveal each bug through the property that it breaks. Bugs that need a
 * handwritten scenario are skipped. The correct protocol code passes the same seeds.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { brokenLogVersions } from '../../../../src/protocols/log/lab/broken-versions.js';
import { killOf, runExhibit } from '../../../sim/gallery/kills.js';
import { isLong } from '../../../seeds.js';
import { shownByHandAlone } from './log-swarm-preset.js';

/** Returns where each search starts. Outside `test:long`, that is the first seed that reveals the bug. */
const beginningsOf = (name: string): readonly number[] => (isLong ? [1, 10_001, 20_001] : [shownBy[name] ?? 1]);
const shownBy: Readonly<Record<string, number>> = {
  'forgets-mark': 19,
  'one-part-is-a-promise': 14,
  'snapshot-lowers-promise': 19,
  'adopts-lowest-pvalue': 51,
  'counts-refusals': 10_099,
  'counts-votes-of-other-ballots': 129,
  'decides-across-ballots': 71,
  'reads-below-decided': 27,
  'reads-unconfirmed': 69,
};
const seedsMax = isLong ? 1000 : 400;
/** Maximum number of these seeds that are also run without the bug. */
const soundSeedsMax = isLong ? 100 : 5;

describe('random schedules of a log', () => {
  test.each(brokenLogVersions.filter(({ name }) => !shownByHandAlone.has(name)))('catch $name: $breaks', (exhibit) => {
    for (const first of beginningsOf(exhibit.name)) {
      const { inner } = killOf(exhibit, first, seedsMax);
      expect({ first, inner: inner !== null }).toEqual({ first, inner: true });
      const last = first + Math.min(inner ?? 1, soundSeedsMax) - 1;
      for (let seed = first; seed <= last; seed++) {
        const { verdict, outcome } = runExhibit(exhibit, seed, false);
        const { state, violations } = verdict;
        const told = { seed, state, violations, outcome: outcome.state };
        expect(told).toEqual({ seed, state: 'holds', violations: [], outcome: 'held' });
      }
    }
  });
});
