/** Random schedules of an atomic broadcast find those bugs that need no rare event. */
// @module-tag slow
import { expect, test } from 'vitest';
import { brokenBroadcastVersions } from '../../../../src/protocols/broadcast/lab/broken-versions.js';
import { hardlyShown } from './broadcast-swarms.js';
import { killOf, runExhibit } from '../../../sim/gallery/kills.js';

const seedsMax = 40;

test.each(brokenBroadcastVersions.filter(({ name }) => !hardlyShown.has(name)))('catch $name: $breaks', (exhibit) => {
  const { inner } = killOf(exhibit, 1, seedsMax);
  expect(inner).not.toBeNull();
  const { verdict, outcome } = runExhibit(exhibit, inner ?? 1, false);
  expect({ state: verdict.state, outcome: outcome.state }).toEqual({ state: 'holds', outcome: 'held' });
});
