/** A bug is switched on or off in the `cluster` command alone. */

import { expect, test } from 'vitest';
import { withBugSwitched } from '../../../src/sim/scenario/cluster-bugs.js';

test.each([
  ['cluster acceptors=3', true, 'cluster acceptors=3 quirk=skips-prepare'],
  ['cluster quirk=skips-prepare', true, 'cluster quirk=skips-prepare'],
  ['cluster quirk=skips-prepare quirk=reuses-ballot', false, 'cluster quirk=reuses-ballot'],
  ['# cluster quirk=skips-prepare', false, '# cluster quirk=skips-prepare'],
  ['propose c5 value=x', true, 'propose c5 value=x'],
])('%s, switched to %s', (line, isOn, expected) => {
  expect(withBugSwitched(line, 'skips-prepare', isOn)).toBe(expected);
});
