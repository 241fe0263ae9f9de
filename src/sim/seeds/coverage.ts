/**
 * Coverage goals ("sometimes" assertions): events that random runs must cause now and then. If an event never happens,
 * no run has tested the code for it. The names of goals must not change, since they are keys in JSON reports.
 */
import type { TraceRecord } from '../../schema/trace.js';

export type Coverage = {
  /** All goals of the protocol, the common ones too, in the order of the report. */
  readonly goals: readonly string[];
  /** A clearer text for the printed report, by the name of a goal that is not common. */
  readonly descriptions: { readonly [goal: string]: string };
  /** Returns an observer of one run, which reports each event of these goals. */
  observe(markCovered: (goal: string) => void): { fold(record: TraceRecord): void };
};

/** The goals that coverage-goals.ts counts for every protocol. It also counts "a value adopted". */
export const commonCoverageGoals = [
  'a message lost',
  'a message duplicated',
  'a message delayed',
  'a message reordered',
  'a burst of losses',
  'a link cut one way',
  'a partition',
  'a pause',
  'a kill',
  'a crash before-persist',
  'a crash torn-persist',
  'a crash after-persist',
  'a crash before-send',
  'a restart from disk',
  'a disk wiped',
  'a datagram refused by a new disk',
  'a pre-emption',
] as const;

export type CommonGoal = (typeof commonCoverageGoals)[number] | 'a value adopted';

export const commonGoalDescriptions: { readonly [goal in CommonGoal]: string } = {
  'a message lost': 'a lost message',
  'a message duplicated': 'a duplicated message',
  'a message delayed': 'a delayed message',
  'a message reordered': 'two messages that arrived out of order',
  'a burst of losses': 'several lost messages in a row on one link',
  'a link cut one way': 'a link that was cut in one direction only',
  'a partition': 'a network partition',
  'a pause': 'a paused node',
  'a kill': 'a killed node',
  'a crash before-persist': 'a crash just before a disk write',
  'a crash torn-persist': 'a crash in the middle of a disk write',
  'a crash after-persist': 'a crash just after a disk write',
  'a crash before-send': 'a crash just before sending a message',
  'a restart from disk': 'a node that restarted with data on its disk',
  'a disk wiped': 'a node that restarted after losing its disk',
  'a datagram refused by a new disk': 'a message refused because its receiver had lost its disk and become a new node',
  'a pre-emption': 'a proposer that gave up its ballot because of a higher ballot',
  'a value adopted': 'a proposer that had to propose a value reported in a promise',
};
