/**
 * Runs other people's programs as the nodes of a cluster, and gives them a network, clients and faults. The programs
 * exchange lines of JSON, as in Maelstrom. The commands `host`, `hunt` and `grade` use this feature.
 *
 * Read session/plan.ts (the settings of a run) first, then session/hosted-session.ts (the run). The run is built from
 * programs/ (the processes) and clients/ (network, clients and services). Read hunt/hunt.ts last. The names that the
 * options accept are in src/schema/hosted-settings.ts.
 */

// For the commands `host` and `grade`, which run the user's programs.
export { type BusyTime, createProcessorReader, MachineLoad, measureOtherLoad } from './programs/machine-load.js';
export { startCommandOf, subfolderHint } from './programs/program-file.js';
export type { HostedCluster } from './session/hosted-cluster.js';
export { hostPrograms } from './session/hosted-session.js';
export type { HostedRunPlan } from './session/plan.js';

// For the command `hunt`, which searches for a sequence of events that makes the user's programs fail.
export { leftoverTestValues } from './check/single-answers.js';
export { inFlightMebibytesMax } from './clients/network.js';
export { type Flood, inFlightMax, scheduleMebibytesMax } from './hunt/cluster-state.js';
export type { Doubt, FailedOutcome, HuntOutcome } from './hunt/findings.js';
export { type Habits, Hunt } from './hunt/hunt.js';
export type { PlayedSchedule } from './hunt/played-schedule.js';
export { timerMsMax } from './hunt/timing.js';
export {
  type ReadSchedule,
  readSchedule,
  scheduleJson,
  scheduleText,
  unknownNameProblems,
} from './hunt/schedule-file.js';

// The exports below are for src/guests/course. Its programs exchange UDP datagrams instead of JSON lines.
export { HostedNetwork } from './clients/network.js';
export {
  createProgramNode,
  HostedPrograms,
  type ProgramNode,
  type StartFailure,
  summarizeFailures,
} from './programs/hosted-programs.js';
export { HostedRun, type HostedRunOptions } from './programs/hosted-run.js';
export { exitText, type Program } from './programs/program.js';
export { firstLineProblem, isExecutable, notExecutableWarning } from './programs/program-file.js';
export { lastErrorText } from './programs/program-output.js';
export { createHostedCluster } from './session/hosted-cluster.js';
export { createNemesis, runNemesis } from './session/nemesis.js';
