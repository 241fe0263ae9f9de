/**
 * A simulated machine with four processors. The clock of hosted programs slows down only when other software takes
 * processor time that they could have used.
 */
import { expect, test } from 'vitest';
import { MachineLoad } from '../../../src/guests/programs/machine-load.js';

/** Simulates one second per argument, with `ours` processors used by hosted programs and `others` by the rest. */
function loadOf(...seconds: { readonly others: number; readonly ours: number }[]) {
  let [nowMs, totalMs, idleMs, ownProcessesMs] = [0, 0, 0, 0];
  const load = new MachineLoad(
    () => ({ totalMs, idleMs, ownProcessesMs }),
    () => nowMs,
  );
  for (const { others, ours } of seconds) {
    nowMs += 1_000;
    totalMs += 4_000;
    idleMs += (4 - others - ours) * 1_000;
    ownProcessesMs += ours * 1_000;
    load.update();
  }
  return { programMs: Math.round(load.loadAdjustedTimeMs()), busyMs: load.busyTime()?.busyMs, shortage: load.shortage };
}

test.each([
  ['the clock runs at full speed if no other software runs', [{ others: 0, ours: 1 }], 1_000, 0, null],
  ['the clock runs at full speed if hosted programs use all processors', [{ others: 0, ours: 4 }], 1_000, 0, 'ours'],
  ['the clock runs at full speed if other software leaves enough idle time', [{ others: 2, ours: 0 }], 1_000, 0, null],
  ['the clock slows down if other software takes needed time', [{ others: 1, ours: 3 }], 750, 0, 'ours'],
  ['the clock never runs below half speed', [{ others: 4, ours: 0 }], 500, 1_000, 'theirs'],
])('%s', (_name, [second], programMs, busyMs, shortage) => {
  const still = second as { readonly others: number; readonly ours: number };
  // The load is measured at the end of each second, and sets how fast the programs' clock runs in the next.
  const [one, two] = [loadOf(still), loadOf(still, still)];
  expect(two.programMs - one.programMs).toBe(programMs);
  expect(two.busyMs).toBe(2 * busyMs);
  expect(two.shortage).toBe(shortage);
});

test('the clock runs at full speed if the system reports no processor times', () => {
  let nowMs = 0;
  const load = new MachineLoad(
    () => null,
    () => nowMs,
  );
  nowMs = 5_000;
  load.update();
  expect(load.loadAdjustedTimeMs()).toBe(5_000);
  expect(load.busyTime()).toBe(null);
});
