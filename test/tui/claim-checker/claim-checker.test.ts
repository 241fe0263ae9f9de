/**
 * Holds what the program says about votes, promises and decisions against a recount of the raw records, in runs of the
 * broken versions. `reader.ts` collects the texts, `claims.ts` has the claims, and `recount.ts` the facts.
 */
import { describe, expect, test } from 'vitest';
import { bugNames } from '../../../src/paxos/bugs.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { allBrokenVersions, brokenVersionOf } from '../../../src/sim/gallery/broken-versions.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { isOfDecrees } from '../../sim/gallery/kills.js';
import { claimKinds } from './claims.js';
import { allForms, readClaims } from './read-claims.js';
import { places, readRun } from './reader.js';
import { rivalsOf, storyOf, troubledRunOf } from './runs.js';

/** The false claims of some runs, and the kinds, forms and places of all their claims. */
class Findings {
  readonly falseClaims = new Set<string>();
  readonly #met = new Set<string>();

  read(name: string, records: readonly TraceRecord[]): void {
    readRun(records, ({ place, text, subject }, recount) => {
      for (const { kind, form, words, isTrue } of readClaims(text, subject, recount)) {
        this.#met.add(kind).add(form).add(place);
        if (!isTrue) this.falseClaims.add(`${name}, ${place}: "${words}" wrongly claims that ${kind}`);
      }
    });
  }

  unmet = (expected: readonly string[]): readonly string[] => expected.filter((each) => !this.#met.has(each));
}

describe('every claim is true', () => {
  test.each(['adopts-lowest-report', 'small-phase-2-quorum', 'reuses-ballot', 'counts-refusals'] as const)(
    'in the story of %s',
    async (name) => {
      const findings = new Findings();
      findings.read(name, await storyOf(name));
      expect([...findings.falseClaims]).toEqual([]);
      expect(findings.unmet(['log', 'second row', 'diagram', 'y'])).toEqual([]);
    },
  );

  test('when nodes have learned different values', async () => {
    const findings = new Findings();
    findings.read('run2', await rivalsOf(['skips-prepare'], 11));
    expect([...findings.falseClaims]).toEqual([]);
    expect(findings.unmet(['closing lines', 'these nodes have decided a value'])).toEqual([]);
  });

  test.each([
    ['a value is chosen after a node has decided it', 'small-phase-2-quorum', 2],
    ['a leader counts a former member before it has heard a vote', 'counts-old-members', 1],
    ['a replica votes with a new disk before it is added again', 'joiner-votes', 6038],
    ['a learner has lost a vote in a restart', 'votes-while-refusing', 3009],
    ['a violation of an earlier decree is in doubt', 'takes-rejection-for-vote', 2026],
  ] as const)('when %s', { tags: 'slow' }, (_, name, seed) => {
    const findings = new Findings();
    findings.read(name, troubledRunOf(brokenVersionOf(name), [name], seed));
    expect([...findings.falseClaims]).toEqual([]);
    expect(findings.unmet(['a node has decided with so few votes'])).toEqual([]);
  });

  test('when a repeated promise reports a newer vote', { tags: 'slow' }, () => {
    const name = 'accepts-below-promise';
    const findings = new Findings();
    findings.read(name, troubledRunOf(brokenVersionOf(name), [name], 83028235));
    expect([...findings.falseClaims]).toEqual([]);
    expect(findings.unmet(['a node must propose a value'])).toEqual([]);
  });

  test('when a restarted replica knows a decision from its disk alone', { tags: 'slow' }, () => {
    const name = 'applies-over-holes';
    const findings = new Findings();
    findings.read(name, troubledRunOf(brokenVersionOf(name), [name], 500053));
    expect([...findings.falseClaims]).toEqual([]);
    expect(findings.unmet(['a value is decided'])).toEqual([]);
  });

  test('in all stories, which have each form of each claim', { tags: 'slow' }, async () => {
    const findings = new Findings();
    for (const name of bugNames) findings.read(name, await storyOf(name));
    // No story goes on until all have learned a value, or different values.
    findings.read('run2', await rivalsOf([], 1));
    findings.read('run2 with skips-prepare', await rivalsOf(['skips-prepare'], 11));
    // The sentences of a correct log or broadcast claim more than those of a broken one.
    for (const name of ['adopts-lowest-pvalue', 'counts-votes-without-digest'] as const)
      findings.read(`without ${name}`, troubledRunOf(brokenVersionOf(name), [], 1));
    expect([...findings.falseClaims]).toEqual([]);
    expect(findings.unmet([...places, ...allForms])).toEqual([]);
  });

  test.each(testSeeds(1))('in a seeded run of each quirk (seeds from %i)', { tags: 'slow' }, async (first) => {
    const findings = new Findings();
    for (const [index, version] of allBrokenVersions.entries()) {
      const { name } = version;
      const seed = first + index;
      findings.read(`${name}, seed ${seed}`, troubledRunOf(version, [name], seed));
      if (isOfDecrees(version)) findings.read(`run2 with ${name}, seed ${seed}`, await rivalsOf([name], seed));
    }
    expect([...findings.falseClaims]).toEqual([]);
    if (!isFuzzing) expect(findings.unmet([...places, ...Object.keys(claimKinds)])).toEqual([]);
  });
});
