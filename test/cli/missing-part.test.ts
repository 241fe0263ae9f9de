/** A protocol need not have a lab. An option that needs a missing part is refused, and the plain run is allowed. */

import { expect, test } from 'vitest';
import { missingPartProblem } from '../../src/cli/prove/missing-part.js';
import type { BugName } from '../../src/paxos/bugs.js';
import { labNamed } from '../../src/protocols/labs.js';
import type { Protocol } from '../../src/protocols/layouts.js';

const withoutLab = labNamed('guests');

test('a protocol without a lab may run with the faults of its preset', () => {
  expect(missingPartProblem('tiny', withoutLab, {}, [])).toBeNull();
});

test.each([
  ['--small', { small: true }],
  ['--strokes', { strokes: true }],
  ['--swarm', { swarm: true }],
  ['--seeds', { seeds: { first: 1, last: 2 } }],
  ['--shrink', { shrink: true }],
] as const)('%s needs a part that the log has', (option, options) => {
  expect(missingPartProblem('tiny', withoutLab, options, [])).toMatch(
    new RegExp(`^${option} .* the protocol "guests"$`),
  );
  expect(missingPartProblem('replicas', labNamed('log'), options, [])).toBeNull();
});

test('the refusal names the protocols that have the part', () => {
  expect(missingPartProblem('run2', labNamed('decrees'), { strokes: true }, [])).toBe(
    '--strokes (testing with random steps) works only for a replicated log or atomic broadcast, but the preset run2 uses single-decree Paxos',
  );
});

test('a bug fits its own protocol, and one that borrows it', () => {
  const fits = (protocol: Protocol, bug: BugName) => missingPartProblem('a', labNamed(protocol), {}, [bug]) === null;
  expect([fits('log', 'counts-refusals'), fits('broadcast', 'counts-refusals')]).toEqual([true, true]);
  expect([fits('decrees', 'counts-refusals'), fits('log', 'founds-alone')]).toEqual([false, false]);
});
