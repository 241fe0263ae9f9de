/**
 * Grades student submissions for the course assignment on atomic broadcast. Runs the six tests of the course's own
 * harness, then harder tests that require real consensus. All tests check the properties in src/guests/check/course.
 */
import { noFault } from '../../../faults/settings.js';
import {
  type CoursePlan,
  harnessClusterPlan,
  hostCoursePrograms,
  randomValues,
  readCourseFolder,
} from '../../course/course.js';
import type { Installation } from '../../../cli/basics/installation.js';
import type { Attempt, SubmissionKind } from './attempt.js';

type CourseTest = {
  readonly about: string;
  /** Number of values of each client. */
  readonly values: number;
  readonly planOverrides: Partial<CoursePlan>;
};

const lossRatio = 0.1;
const runningOfThreeAcceptors = (running: number): CoursePlan['acceptors'] => ({ running, max: 3 });
/** A load slow enough that the clients are still submitting values when a program is killed. */
const steadyLoad = { values: 100, rate: 50 };

const courseTests = {
  run: { about: 'each client submits 100 values', values: 100, planOverrides: {} },
  'run-1000': { about: 'each client submits 1,000 values', values: 1_000, planOverrides: {} },
  loss: {
    about: '10% of the messages are lost, and reach no receiver',
    values: 100,
    planOverrides: { sharedLossRatio: lossRatio },
  },
  'catch-up': {
    about: 'one learner starts late and must learn the earlier values',
    values: 100,
    planOverrides: { hasLateLearner: true },
  },
  '2-acceptors': {
    about: 'only two of the three acceptors are started',
    values: 100,
    planOverrides: { acceptors: runningOfThreeAcceptors(2) },
  },
  '1-acceptor': {
    about: 'only one of three acceptors runs: learners must learn nothing',
    values: 100,
    planOverrides: { acceptors: runningOfThreeAcceptors(1), timeLimitMs: 5_000 },
  },
  'own-loss': {
    about: 'each receiver misses 10% of the messages, at random',
    values: 100,
    planOverrides: { rules: [{ ...noFault, lossRatio }] },
  },
  'acceptor-dies': {
    about: 'one acceptor is killed while clients submit values',
    values: steadyLoad.values,
    planOverrides: {
      valuesPerSecond: steadyLoad.rate,
      plannedKills: [{ learnedValueRatio: 0.3, action: 'kill an acceptor' }],
    },
  },
  'leader-dies': {
    about: 'the leader (a proposer) is killed while clients submit values',
    values: steadyLoad.values,
    planOverrides: {
      valuesPerSecond: steadyLoad.rate,
      plannedKills: [{ learnedValueRatio: 0.3, action: 'kill the leading proposer' }],
    },
  },
} as const satisfies { readonly [name: string]: CourseTest };

type CourseTestName = keyof typeof courseTests;

/**
 * Tests that inject no faults. If one of these tests shows signs of two leaders, perhaps the election was just not over
 * yet. So we retry the test, and start the clients later.
 */
const faultFreeTests: readonly string[] = [
  'run',
  'run-1000',
  'catch-up',
  '2-acceptors',
] satisfies readonly CourseTestName[];
/**
 * Violations that typically appear when two proposers lead at once: learners disagree on the order, or print
 * duplicates.
 */
const twoLeaderViolations: readonly Attempt['cause'][] = ['one-order', 'once-each'];

/**
 * Time for the proposers to elect a leader before the clients start: 1 s at first, and 10 s if the test is retried. The
 * course's own test harness waits 10 s.
 */
const startupDelaysMs = [1_000, 10_000];
/**
 * A test ends when no new value has been learned for this long. This is more generous than the original course's test
 * harness, which allows five seconds for the whole test.
 */
const idleTimeoutMs = 10_000;

export type CourseGradingOptions = {
  readonly config: string | null;
  readonly allowsExternalTraffic: boolean;
  readonly seed: number;
};

export function createCourseSubmissionKind(
  { config, allowsExternalTraffic, seed }: CourseGradingOptions,
  installation: Installation,
): SubmissionKind {
  const { guardPath, relayPath, version: programVersion } = installation;
  return {
    tests: Object.entries(courseTests).map(([name, { about }]) => ({ name, about })),
    seed,
    notes: [],
    prepareSubmission(submission) {
      const folder = readCourseFolder(submission, config);
      if (!folder.ok) return folder;
      return {
        ok: true,
        isConclusiveCause: (name, cause) =>
          // A program may also crash because its clients start before there is a leader.
          cause !== 'late' &&
          cause !== 'crash' &&
          !(faultFreeTests.includes(name) && twoLeaderViolations.includes(cause)),
        startTest(name, attempt) {
          const clientStartDelayMs = startupDelaysMs[attempt];
          const { values, planOverrides }: CourseTest = courseTests[name as CourseTestName];
          if (clientStartDelayMs === undefined) return null;
          const plan: CoursePlan = {
            ...folder,
            ...harnessClusterPlan,
            values: randomValues(2, values, seed),
            clientStartDelayMs,
            timeLimitMs: idleTimeoutMs,
            extendsTimeLimit: true,
            allowsExternalTraffic,
            seed,
            ...planOverrides,
          };
          return hostCoursePrograms(plan, { guardPath, relayPath, programVersion });
        },
      };
    },
  };
}
