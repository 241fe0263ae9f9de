/**
 * Tests and grades the Paxos programs that students write for the multicast course (docs/multicast.md). The commands
 * `paxos-tui host --course` and `paxos-tui grade` use this folder. For `paxos-tui course`, which runs our own nodes
 * instead of a student's, see src/cli/course.
 *
 * Read plan.ts (the settings of a run) first, then folder.ts and conf.ts (a submission), then session.ts (the run). All
 * datagrams pass through a relay process: relay.ts starts it, relay-main.ts is its program, and frames.ts is the format
 * between the two.
 */
export { readCourseFolder } from './folder.js';
export { type CoursePlan, harnessClusterPlan, randomValues } from './plan.js';
export { hostCoursePrograms } from './session.js';
