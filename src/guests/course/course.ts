/**
 * Runs the Paxos programs that students write for a university course (docs/multicast.md). Used by `paxos-tui host
 * --course` and `paxos-tui grade`. Our own solution, `paxos-tui course`, is in src/standalone/commands/course.
 *
 * Suggested reading order:
 * - plan.ts: the settings of a run.
 * - folder.ts, conf.ts: a student's submission.
 * - session.ts: the run.
 * - relay.ts, relay-main.ts: the relay, a process that forwards all datagrams between the programs.
 * - frames.ts: the messages between paxos-tui and the relay.
 */
export { readCourseFolder } from './folder.js';
export { type CoursePlan, harnessClusterPlan, randomValues } from './plan.js';
export { hostCoursePrograms } from './session.js';
