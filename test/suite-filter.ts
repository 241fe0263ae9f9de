/**
 * Leaves the tests with the tag `slow` out of `npm test`, and the other tests of their files out of `test:slow`.
 * Vitest's --tags-filter would report them as skipped, and so hide the tests that this machine cannot run.
 *
 * `describe` takes the tag too, and a comment with the module tag marks a whole file. Keep an example of each subject
 * in the quick suite.
 */
import { type RunnerTestSuite, TestRunner } from 'vitest';

const wantsSlow = process.env.PAXOS_TUI_SUITE === 'slow';
const collector = TestRunner.getCurrentSuite();
const { collect } = collector;

collector.collect = async (file) => {
  // The next file in this process has the same collector, and runs this setup again.
  collector.collect = collect;
  return keepWanted(await collect(file));
};

function keepWanted(suite: RunnerTestSuite): RunnerTestSuite {
  suite.tasks = suite.tasks.filter((task) =>
    task.type === 'suite' ? keepWanted(task).tasks.length > 0 : (task.tags ?? []).includes('slow') === wantsSlow,
  );
  return suite;
}
