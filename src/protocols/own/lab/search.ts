/** The search for bugs in a user's protocol: which runs a seed stands for, and which of them count as failures. */
import type { ExpectationState, Verdict } from '../../../checker/verdict/verdict.js';
import type { TraceRecord } from '../../../schema/trace.js';
import type { ProtocolRunMode } from '../../../sim/seeds/run-seed.js';
import { type Repetition, type SeedRun, type SeedsReport, type TriedDeath, trySeed } from '../../../sim/seeds/seeds.js';
import { assumptionsOf } from '../core/assumptions.js';
import { isPrinted } from '../../../paxos/printed-lines.js';
import { clientsOf } from '../core/client-requests.js';
import {
  type Death,
  type DeathShare,
  deathsOfSeed,
  deathTestOf,
  faultsOfDeaths,
  hasGoalOrRequests,
  type Probe,
  runWithDeaths,
  spareCountOf,
} from './deaths.js';
import { worstDeathOf } from './worst-death.js';
import { isStalled, stallOf } from './stall.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { drawProtocolFaults, type ProtocolFaults } from './protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runInTurns, runProtocol, walkProtocol } from './run-protocol.js';
import { lastingHistoryOf } from './moves.js';
import { isStall, type Schedule, scheduleOf } from './schedule.js';
import { runSchedule, takeSteps } from './take-steps.js';
import { finishShrinking, shrinkFaults, type Attempts, ShrinkProgress, shrinkSteps, withRandomsOf } from './shrink.js';
import { type IdleFault, IdleFaults } from '../../../views/trace/idle-faults.js';

/** `given` are the faults that the user asked for. A walk has no clock, and so cannot have them. */
export function runInMode(setup: ProtocolSetup, mode: ProtocolRunMode, given: ProtocolFaults): ProtocolRun {
  if (mode === 'strokes') return walkProtocol(setup);
  if (mode === 'turns') return runInTurns(setup);
  if (mode === 'plain') return runProtocol(setup, given);
  const drawn = drawProtocolFaults(setup.protocol, setup.seed, given.events);
  const all = [...given.events, ...drawn.events].toSorted((a, b) => a.atMs - b.atMs);
  return runProtocol(setup, { ...given, ...drawn, events: all });
}

/** Like `runInMode`, but a violation keeps only those of its random faults that it needs. */
export function runOneSeed(setup: ProtocolSetup, mode: ProtocolRunMode, given: ProtocolFaults): ProtocolRun {
  const run = runInMode(setup, mode, given);
  if (mode !== 'swarm' || run.verdict.state !== 'violated') return run;
  return finishShrinking(shrinkFaults(setup, run, new ShrinkProgress()));
}

/**
 * Random faults find stalls and mistakes of timing. Random steps find rare orders of events, and turns find what takes
 * rival leaders.
 */
export const searchModes: readonly ProtocolRunMode[] = ['swarm', 'strokes', 'turns'];

const isWalk = (mode: ProtocolRunMode): boolean => mode === 'strokes' || mode === 'turns';

/**
 * A run in which nothing is decided does not fail. After a walk, only a goal and requests are owed, and
 * likewise after crashes that the assumptions allow, and that the nodes need not get over.
 */
export function isFailure({ protocol }: ProtocolSetup, mode: ProtocolRunMode, run: ProtocolRun): boolean {
  if (run.verdict.state === 'violated' || run.isCutOff || run.answers === 'unjudged') return true;
  const hasCrashes =
    run.obstacles.some(({ kind }) => kind === 'recovering') ||
    (assumptionsOf(protocol).noRestarts && run.states.includes(null));
  const isWorkOwed =
    mode === 'plain' ||
    (mode === 'swarm' && !hasCrashes) ||
    (clientsOf(protocol).length > 0 && run.obstacles.length === 0);
  return isWorkOwed && run.outcome.state === 'failed';
}

/** Returns those of the user's faults that never acted. A run that ends with a violation does not tell. */
export function idleFaultsOf(run: ProtocolRun, { events, lasting }: ProtocolFaults): readonly IdleFault[] | undefined {
  if (run.verdict.state === 'violated' || (events.length === 0 && lasting === undefined)) return undefined;
  const idle = new IdleFaults({ plan: { rules: [], groups: [], ...lasting, crashes: [], events }, pace: 'full' });
  for (const record of run.records) idle.fold(record);
  return idle.list();
}

/** `isByHand` means that `run` has only the steps that the violation needs, and that all other messages were lost. */
export type ShrunkRun = { readonly run: ProtocolRun; readonly isByHand: boolean };

/** The nodes that are down in a stall, if the file claims to do without them. */
export function spareNodesOfStall(protocol: UserProtocol, run: ProtocolRun): readonly NodeId[] {
  const isOwed = spareCountOf(protocol) > 0 && hasGoalOrRequests(protocol) && run.obstacles.length === 0;
  if (!isOwed || !isStalled(run)) return [];
  return stallOf(run).nodes.flatMap(({ node, status }) => (status === 'down' ? node : []));
}

/** Whether the run violates a property, or leaves work undone that a search would ask for. */
export const isShrinkable = (setup: ProtocolSetup, mode: ProtocolRunMode, run: ProtocolRun): boolean =>
  run.verdict.violations.length > 0 ||
  (mode === 'plain' && spareNodesOfStall(setup.protocol, run).length > 0) ||
  (run.outcome.state === 'failed' && (mode === 'swarm' || (isWalk(mode) && isFailure(setup, mode, run))));

/** Returns null unless the run `isShrinkable`. */
export function* shrinkFailure(
  setup: ProtocolSetup,
  mode: ProtocolRunMode,
  run: ProtocolRun,
  progress = new ShrinkProgress(),
): Attempts<ShrunkRun | null> {
  if (!isShrinkable(setup, mode, run)) return null;
  const [violation] = run.verdict.violations;
  const fewerFaults = isWalk(mode) ? run : yield* shrinkFaults(setup, run, progress);
  // The faults that block a cluster tell more than the messages that arrived in spite of them.
  const isBlocked = violation === undefined && fewerFaults.obstacles.length > 0;
  const fewerSteps = isBlocked ? null : yield* shrinkSteps(setup, fewerFaults, progress);
  const byHand = fewerSteps ?? withUnrecordedSteps(setup, fewerFaults);
  return { run: byHand ?? fewerFaults, isByHand: byHand !== null || isWalk(mode) };
}

/**
 * A step is not recorded if its node is killed during the write. If the failure needs such a step, returns a run that
 * has it, so that the recording can be taken again. Otherwise returns null.
 */
function withUnrecordedSteps(setup: ProtocolSetup, { records, history }: ProtocolRun): ProtocolRun | null {
  const [start] = records;
  const lasting = lastingHistoryOf(history, records);
  const isStep = ({ kind }: { readonly kind: string }): boolean => kind === 'step';
  if (start?.kind !== 'run' || lasting.filter(isStep).length === records.filter(isStep).length) return null;
  if (takeSteps({ ...setup, skipsStates: true }, scheduleOf(start, records)).ending === 'still there') return null;
  const { ending, run } = takeSteps(setup, scheduleOf(start, records, lasting));
  return ending === 'still there' ? run : null;
}

export type ProtocolSeed = {
  readonly modes: readonly ProtocolRunMode[];
  readonly given: ProtocolFaults;
  readonly repetition: Repetition;
  /** The runs in which nodes stay down. They come after those of `modes`. */
  readonly deathShare: DeathShare;
  /** A recording to replay before the seed's own runs. That run has the mode 'plain', so `modes` must not. */
  readonly replay?: Schedule | null;
};

export type Shrink = (progress: ShrinkProgress) => Attempts<ShrunkRun | null>;

/** One run of a search. */
export type Trial = {
  readonly run: ProtocolRun;
  readonly isFailed: boolean;
  readonly counts: Partial<RunCounts>;
  /** Null for a run that is shown as it is. */
  readonly shrink: Shrink | null;
};

/** One of the runs of a seed. With `deaths`, its mode is 'plain'. */
type TrialPlan = { readonly mode: ProtocolRunMode; readonly deaths?: readonly Death[] };

/** `seen` is an uncounted run of this plan that has violated safety. */
type DueTrial = TrialPlan & { readonly seen?: ProtocolRun };

const isUnsafe = ({ verdict }: ProtocolRun): boolean =>
  verdict.violations.some(({ property }) => property !== 'progress');

function* dueTrialsOf(
  setup: ProtocolSetup,
  { replay, modes, deathShare }: ProtocolSeed,
  onWorstDeath: (worst: TriedDeath) => void,
): Generator<DueTrial> {
  if (replay) yield { mode: 'plain' };
  for (const mode of modes) yield { mode };
  const unsafe: DueTrial[] = [];
  const probe: Probe = (probed, deaths) => {
    const seen = runWithDeaths(probed, deaths);
    if (isUnsafe(seen)) unsafe.push({ mode: 'plain', deaths, seen });
    return seen;
  };
  for (const deaths of deathsOfSeed(setup, deathShare, probe)) yield unsafe.shift() ?? { mode: 'plain', deaths };
  if (deathShare !== 'all' || deathTestOf(setup.protocol) !== 'safety') return;
  const worst = worstDeathOf(setup, probe);
  if (unsafe.length === 0) onWorstDeath(worst);
  yield* unsafe;
}

export function runTrial(setup: ProtocolSetup, { mode, deaths }: TrialPlan, { given, replay }: ProtocolSeed): Trial {
  if (deaths !== undefined) return runDeathTrial(setup, deaths);
  if (replay && mode === 'plain') return runReplay(setup, replay);
  const run = runInMode(setup, mode, given);
  const counts = { swarm: Number(!isWalk(mode)), strokes: Number(mode === 'strokes'), turns: Number(mode === 'turns') };
  return {
    run,
    counts,
    isFailed: isFailure(setup, mode, run),
    shrink: (progress) => shrinkFailure(setup, mode, run, progress),
  };
}

function runDeathTrial(setup: ProtocolSetup, deaths: readonly Death[]): Trial {
  const run = runProtocol({ ...setup, endsWithWork: true }, faultsOfDeaths(deaths));
  return {
    run,
    counts: { deaths: 1 },
    isFailed: deathTestOf(setup.protocol) === 'progress' ? isFailure(setup, 'plain', run) : isUnsafe(run),
    shrink: (progress) => shrinkFailure(setup, 'plain', run, progress),
  };
}

/** A correct fix often makes some steps impossible, so that is no failure here. */
function runReplay(setup: ProtocolSetup, schedule: Schedule): Trial {
  const { run, taker } = runSchedule(setup, schedule, 'skipping');
  const isUndone = run.outcome.state === 'failed';
  return {
    run,
    counts: { replays: 1, skippedSteps: taker.skippedCount },
    isFailed: (isUndone && isStall(schedule.failure)) || isFailure(setup, 'strokes', run),
    *shrink(progress) {
      if (run.verdict.state !== 'violated' && !isUndone) return null;
      return { run: (yield* shrinkSteps(withRandomsOf(run, setup), run, progress)) ?? run, isByHand: true };
    },
  };
}

export type ProtocolFailure = TrialPlan & {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly outcome: ExpectationState;
  /** Set if the seed fails because its two runs differ. It is a sentence with the first step that differs. */
  readonly difference: string | null;
  /** Whether it was a violation that a freshly loaded file did not repeat. The verdict is then unknown. */
  readonly isUnrepeated?: boolean;
};

/**
 * The `sightings` of a search: the runs of each kind, runs in which no node decided, runs that checked nothing, and
 * runs with answers that were checked against a model, or had none. With a recording, also its replay and the steps
 * that this skipped. `deaths` are runs in which nodes stay down, and `clocked` those in which they shared a clock.
 * `deathRounds` are the seeds that left each node down in turn.
 */
export type RunCounts = Record<
  | 'swarm'
  | 'strokes'
  | 'turns'
  | 'deaths'
  | 'deathRounds'
  | 'clocked'
  | 'undecided'
  | 'unchecked'
  | 'modelled'
  | 'unmodelled'
  | 'replays'
  | 'skippedSteps',
  number
>;

const leftWarning = "the faults that you have added leave the protocol's assumptions";

/** One seed of a user's protocol. `onRun` sees each run, but its repetition only if that alone violates safety. */
export function runProtocolSeed(
  whole: ProtocolSetup,
  how: ProtocolSeed,
  onRun?: (trial: Trial) => void,
): SeedsReport<ProtocolFailure> {
  const { seed } = whole;
  const { given, repetition } = how;
  const runIn = ({ seen, ...plan }: DueTrial): SeedRun<ProtocolFailure> => {
    const isRepeated = repetition === 'fails' || (repetition === 'warns' && plan.deaths === undefined);
    // Only `onRun` and the comparison of two runs read the states. A failure is run again before it is shown.
    const setup = { ...whole, skipsStates: onRun === undefined && !isRepeated };
    let first = runTrial(setup, plan, how);
    // With Math.random(), a violation is real although it does not come again.
    if (seen !== undefined && !isUnsafe(first.run)) first = { ...first, run: seen, isFailed: true, shrink: null };
    // A failure is reported as it is, and it may have taken long.
    const second = isRepeated && !first.isFailed ? runTrial(setup, plan, how) : null;
    const trial = second !== null && isUnsafe(second.run) ? second : first;
    const { run } = trial;
    const { verdict, outcome, events, warningTopics } = run;
    const warnings = verdict.leftAssumptions === undefined ? run.warnings : [leftWarning, ...run.warnings];
    const sightings = {
      ...trial.counts,
      undecided: Number(!run.hasDecision),
      unchecked: Number(verdict.state === 'unknown'),
      modelled: Number(run.answers === 'checked'),
      unmodelled: Number(run.answers === 'no-model'),
      ...(run.hasReadClock && setup.protocol.nodes > 1 ? { clocked: 1 } : {}),
    };
    const failure = trial.isFailed ? { seed, ...plan, verdict, outcome, difference: null } : null;
    onRun?.(trial);
    const repeat = (): ReturnType<SeedRun<ProtocolFailure>['repeat']> => {
      const differing = second && firstDifference(first.run, second.run, isPrintedOrLogged);
      if (differing === null) return null;
      const text = differenceText(seed, differing, run);
      return { text, failure: failure ?? { seed, ...plan, verdict, outcome, difference: text } };
    };
    const idleFaults = idleFaultsOf(run, given);
    return { events, decrees: 0, sightings, verdict, warnings, warningTopics, idleFaults, failure, repeat };
  };
  let survival: TriedDeath | undefined;
  const trials = dueTrialsOf(whole, how, (worst) => {
    survival = worst;
  });
  const report = trySeed(trials, runIn, repetition);
  if (how.deathShare !== 'all' || report.failures.length > 0) return report;
  return { ...report, sightings: { ...report.sightings, deathRounds: 1 }, ...(survival && { survival }) };
}

/** A line of the log may betray randomness, but is no reason to doubt a pass. */
const isPrintedOrLogged = (effect: Effect): boolean => effect.type === 'print' && !effect.isStray;

function differenceText(seed: number, record: TraceRecord, { configuration }: ProtocolRun): string {
  const time = `${(record.atMs / 1000).toFixed(3)} s`;
  const what = { boot: 'starts', timer: 'handles a timer', message: 'handles a message' };
  const type = record.kind === 'step' ? record.input.type : null;
  const step =
    record.node !== null && (type === 'boot' || type === 'timer' || type === 'message')
      ? `, when ${configuration.names?.[record.node]} ${what[type]}`
      : '';
  return (
    `the protocol is not deterministic: two runs of seed ${seed} first differ at ${time}${step}. ` +
    'Keep all state in the nodes, and use host.random() and host.now() for randomness and time'
  );
}

/** Whether the run goes another way when it is done again, as it does if nodes share a variable of the module. */
export function differsWhenRepeated(setup: ProtocolSetup, mode: ProtocolRunMode, run: ProtocolRun): boolean {
  return firstDifference(run, runInMode(setup, isWalk(mode) ? mode : 'plain', run.faults)) !== null;
}

/** Returns the first record of `one` that `other` does not have in the same place, or null if the runs are alike. */
export function firstDifference(one: ProtocolRun, other: ProtocolRun, isLeftOut = isPrinted): TraceRecord | null {
  const [ones = [], others = []] = [one, other].map(({ records }) => records.filter(({ kind }) => kind !== 'note'));
  return (
    ones.find((record, index) => comparedText(record, isLeftOut) !== comparedText(others[index], isLeftOut)) ?? null
  );
}

/** What the code prints is left out. Nothing depends on it, and it may well tell the time of day. */
function comparedText(record: TraceRecord | undefined, isLeftOut: (effect: Effect) => boolean): string {
  if (record?.kind !== 'step') return JSON.stringify({ ...record, sequence: 0 });
  return JSON.stringify({ ...record, effects: record.effects.filter((each) => !isLeftOut(each)) });
}
