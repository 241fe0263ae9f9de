/**
 * Random schedules reveal every bug. Each bug must violate the property listed for it, and also agreement. A bug that
 * only blocks progress needs to violate just progress. The correct protocol code passes the same seeds.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { brokenSingleDecreeVersions } from '../../../../src/protocols/decrees/lab/broken-versions.js';
import { breaksAgreement, killOf, runExhibit } from '../../../sim/gallery/kills.js';
import { isLong } from '../../../seeds.js';

/**
 * Returns the first seed of each search. Outside `test:long`, that is a seed known to violate both the bug's
 * listed property and agreement.
 */
const beginningsOf = (name: string): readonly number[] =>
  isLong ? [1, 10_001, 20_001, 30_001, 40_001] : [shownBy[name] ?? 1];
const shownBy: Readonly<Record<string, number>> = {
  'reports-promised-ballot': 64,
  'adopts-first-report': 54,
  'adopts-lowest-report': 36,
  'takes-rejection-for-promise': 83,
  'keeps-old-votes': 15,
  'counts-across-ballots': 59,
  'answers-with-a-vote': 11,
  'never-asks-itself': 41,
};
/** Few bugs need more than forty seeds; bench/gallery.md has the figures. */
const seedsMax = isLong ? 4000 : 1000;
/** Maximum number of seeds to rerun without the bug. Other tests run many more on the correct code. */
const soundSeedsMax = isLong ? 4000 : 5;

describe('random schedules', () => {
  test.each(brokenSingleDecreeVersions)('catch $name: $breaks', (exhibit) => {
    for (const first of beginningsOf(exhibit.name)) {
      const { inner, agreement } = killOf(exhibit, first, seedsMax);
      const told = { first, inner: inner !== null, agreement: agreement !== null };
      expect(told).toEqual({ first, inner: true, agreement: breaksAgreement(exhibit) });
      const seeds = Math.min(soundSeedsMax, Math.max(inner ?? 0, agreement ?? 0));
      for (let seed = first; seed < first + seeds; seed++) {
        const { verdict, outcome } = runExhibit(exhibit, seed, false);
        const { state, violations } = verdict;
        expect({ seed, state, violations, outcome: outcome.state }).toEqual({
          seed,
          state: 'holds',
          violations: [],
          outcome: 'held',
        });
      }
    }
  });
});
