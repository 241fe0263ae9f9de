/** What a search concludes from the ends of its schedules. The programs and their schedules are stand-ins. */
import { expect, test, vi } from 'vitest';
import { runHuntCommand } from '../../../src/guests/commands/hunt.js';

const ends = vi.hoisted(() => ({ count: 0, givenUpAt: 0 }));

vi.mock('../../../src/cluster/recorded-run.js', () => ({
  RecordedRun: class {
    tokens = { viewToken: '' };
    guard = { addEnvironmentMarker: () => {} };
    folder = { path: '' };
  },
}));
vi.mock('../../../src/cli/basics/interruption.js', () => ({
  reportInterruption: () => 130,
  watchForInterruption: () => ({ firstSignal: new Promise(() => {}), receivedSignal: () => null }),
}));
vi.mock('../../../src/guests/hunt/random-schedule.js', () => ({
  playRandomSchedule: async (_: unknown, { workload }: { workload: { observeAnswer(...parts: unknown[]): void } }) => {
    workload.observeAnswer({}, { type: 'propose_ok' }, 1);
    return [];
  },
}));
vi.mock('../../../src/guests/hunt/hunted-cluster.js', () => ({
  HuntedCluster: class {
    failure = null;
    firstStartMs = 100;
    start = async () => null;
    close = async () => {};
    finish() {
      const hasGivenUp = ++ends.count === ends.givenUpAt;
      return { failure: null, unjudged: hasGivenUp ? ['it was too much'] : [], hasGivenUp, recording: [] };
    }
  },
}));

test.each([
  [0, 0, 'no property was violated: tried'],
  [20, 4, 'safety is unknown: in at least one schedule, it was too much; tried'],
])('if the check of schedule %i gives up, the search exits with %i', async (givenUpAt, code, outcome) => {
  Object.assign(ends, { count: 0, givenUpAt });
  // Each schedule takes one second.
  vi.spyOn(performance, 'now').mockImplementation(() => ends.count * 1_000);
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const own = { bin: process.execPath, programArguments: [], workload: 'consensus', nodeCount: 1, timeLimit: 50 };
  const exitCode = await runHuntCommand({ ...own, faults: [] } as never, {} as never, {} as never);
  const printed = write.mock.calls.join('');
  vi.restoreAllMocks();
  expect(printed).toContain(outcome);
  expect(exitCode).toBe(code);
});
