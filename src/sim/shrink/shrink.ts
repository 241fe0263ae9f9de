/**
 * Shrinks a failing seed: runs its random schedule, converts the steps of the nodes to commands, and removes as many
 * commands as possible. The result is the same on every machine.
 */
import type { Decree } from '../../paxos/ballot.js';
import { isSingleDecreeRecord } from '../../paxos/effect.js';
import { allNodes, selectByPaxosProtocol, type ClusterLayout } from '../../paxos/configuration.js';
import type { BugName } from '../../paxos/bugs.js';
import type { PropertyName, Violation } from '../../checker/verdict/verdict.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { SeedResult, SeedRunOptions } from '../seeds/run-seed.js';
import type { ManualCommand } from './manual-command.js';
import { createScriptRunner, type PlayedScript, type ScriptRunner } from './script-runner.js';
import { countNodes, logClusterSpecOf, type ShrinkScript, withPlainValues } from './script.js';
import { minimiseScript } from './minimise.js';
import { withRemainingNodes } from './smaller-cluster.js';
import { commandsFromTrace, wholeTrace, type TraceSelection } from './script-from-trace.js';

type ShrinkOptions = Omit<SeedRunOptions, 'onRecord'>;

/**
 * The part of the trace that is needed to reproduce the violation:
 * - 'decree': one decree
 * - 'decrees': all decrees
 * - 'election': all decrees, plus the leader election
 */
type KeptTracePart = 'decree' | 'decrees' | 'election';

export type ShrunkSeed = {
  readonly type: 'shrunk';
  readonly property: PropertyName;
  readonly before: ScriptSize;
  /** The size after shrinking: `after.events` counts the script's commands, and `after.nodes` its nodes. */
  readonly after: ScriptSize;
  readonly script: ShrinkScript;
  readonly violation: Violation;
  readonly keptPart: KeptTracePart;
  /** Whether every remaining command is needed. False if the search ran out of budget. */
  readonly isMinimal: boolean;
};

type ScriptSize = { readonly events: number; readonly nodes: number };

export type ShrinkOutcome =
  | ShrunkSeed
  /** The seed violates no property. */
  | { readonly type: 'safe'; readonly seedResult: SeedResult }
  /** The seed violates a property, but the shrinker found no script of commands that reproduces the violation. */
  | { readonly type: 'not-by-hand'; readonly property: PropertyName };

/**
 * A scenario with more commands than this is hard to follow. If a shrunk scenario is still longer, we try the other
 * properties that the run violates. One of those violations may shrink to a shorter scenario.
 */
const commandsMax = 40;

/** Shrinks a seed's failing run to a short scenario. `run` must run the seed with the faults that make it fail. */
export function shrinkSeed(options: ShrinkOptions, run: (options: SeedRunOptions) => SeedResult): ShrinkOutcome {
  const trace: TraceRecord[] = [];
  const seedResult = run({ ...options, onRecord: (record) => trace.push(record) });
  const candidates = firstOfEachProperty(seedResult.verdict.violations);
  const [gravest] = candidates;
  if (gravest === undefined) return { type: 'safe', seedResult };
  let shortest: ShrunkSeed | null = null;
  for (const violation of candidates) {
    const shrunk = shrinkViolation(trace, options, violation, seedResult.events);
    if (shrunk === null) continue;
    if (shrunk.after.events <= commandsMax) return shrunk;
    if (shortest === null || shrunk.after.events < shortest.after.events) shortest = shrunk;
  }
  return shortest ?? { type: 'not-by-hand', property: gravest.property };
}

/**
 * Returns the first violation of each property. Agreement comes first, since the other properties exist to protect it.
 * All others follow in the order in which they occurred.
 */
function firstOfEachProperty(violations: readonly Violation[]): readonly Violation[] {
  const firsts = violations.filter(
    ({ property }, place) => violations.findIndex((each) => each.property === property) === place,
  );
  const isGravest = ({ property }: Violation): boolean => property === 'agreement';
  return [...firsts.filter(isGravest), ...firsts.filter((each) => !isGravest(each))];
}

function shrinkViolation(
  trace: readonly TraceRecord[],
  options: ShrinkOptions,
  violation: Violation,
  events: number,
): ShrunkSeed | null {
  const { property } = violation;
  const runner = createScriptRunner(options.createMachine, property);
  const found = reproduceViolation(trace, options, violation, runner);
  if (found === null) return null;
  const { playedScript, isMinimal } = minimiseScript(found.playedScript, runner);
  const { script } = playedScript;
  return {
    type: 'shrunk',
    property,
    before: { events, nodes: allNodes(options.preset.configuration).length },
    after: { events: script.commands.length, nodes: countNodes(script) },
    script,
    violation: playedScript.violation,
    keptPart: found.keptPart,
    isMinimal,
  };
}

type ReproducedViolation = { readonly playedScript: PlayedScript; readonly keptPart: KeptTracePart } | null;

function reproduceViolation(
  trace: readonly TraceRecord[],
  { preset: { configuration, quirks = [] } }: ShrinkOptions,
  violation: Violation,
  runner: ScriptRunner,
): ReproducedViolation {
  const ofSlots = (): ReproducedViolation => reproduceLogViolation(trace, quirks, violation, runner);
  return selectByPaxosProtocol(configuration, {
    decrees: () => reproduceSingleDecreeViolation(trace, configuration, quirks, violation, runner),
    log: ofSlots,
    broadcast: ofSlots,
  });
}

/**
 * Reproduces a violation of single-decree Paxos from as little of the trace as possible. Tries, in this order:
 * - a single decree, for each decree that the violation's evidence mentions
 * - all decrees, without the leader election that precedes them
 * - the whole trace
 */
function reproduceSingleDecreeViolation(
  trace: readonly TraceRecord[],
  configuration: ClusterLayout,
  quirks: readonly BugName[],
  violation: Violation,
  runner: ScriptRunner,
): ReproducedViolation {
  const attempts: { readonly focus: TraceSelection; readonly kept: KeptTracePart }[] = [
    ...evidenceDecrees(trace, violation).map(
      (decree) => ({ focus: { decree, includesElection: false }, kept: 'decree' }) as const,
    ),
    { focus: { decree: null, includesElection: false }, kept: 'decrees' },
    { focus: wholeTrace, kept: 'election' },
  ];
  for (const { focus, kept: keptPart } of attempts) {
    const commands = commandsFromTrace(trace, configuration, focus);
    const script = withRemainingNodes(
      { quirks, log: null, hasElection: focus.includesElection, commands },
      configuration,
    );
    const playedScript = runner.play(allValuesMatch(commands, oneWordPattern) ? script : withPlainValues(script));
    if (playedScript !== null) return { playedScript, keptPart };
  }
  return null;
}

/**
 * Reproduces a violation in a replicated log. Tries the trace up to the violation, and then the whole trace. We cannot
 * pick out a single slot, since slots depend on each other.
 */
function reproduceLogViolation(
  trace: readonly TraceRecord[],
  quirks: readonly BugName[],
  { evidence }: Violation,
  runner: ScriptRunner,
): ReproducedViolation {
  const [run] = trace;
  // Each seed randomizes the preset's settings. So we read the actual settings from the trace's first record.
  if (run?.kind !== 'run')
    throw new Error('cannot shorten the run: its first record, which lists the nodes and settings, is missing');
  const { configuration } = run.preset;
  const shape = clusterSpecOf(configuration);
  const last = Math.max(...evidence.map((each) => trace.findIndex((record) => isEvidenceRecord(record, each))));
  for (const end of [last + 1, trace.length]) {
    const commands = commandsFromTrace(trace.slice(0, end), configuration, wholeTrace);
    const script = { ...shape, quirks, hasElection: false, commands };
    // Some client values cannot be written in a scenario file. In an atomic broadcast, we then replace the values with
    // plain ones such as "x". In a replicated log, the values are operations and cannot be replaced, so we skip the
    // script.
    const told =
      shape.broadcast === undefined || allValuesMatch(commands, operationTextPattern)
        ? script
        : withPlainValues(script);
    const playedScript = allValuesMatch(told.commands, operationTextPattern) ? runner.play(told) : null;
    if (playedScript !== null) return { playedScript, keptPart: 'decree' };
  }
  return null;
}

function clusterSpecOf(configuration: ClusterLayout): Pick<ShrinkScript, 'counts' | 'log' | 'broadcast'> {
  const { proposers, acceptors, learners, clients } = configuration;
  const counts = {
    proposers: proposers.length,
    acceptors: acceptors.length,
    learners: learners.length,
    clients: clients.length,
  };
  return selectByPaxosProtocol<Pick<ShrinkScript, 'counts' | 'log' | 'broadcast'>>(configuration, {
    decrees: () => ({ counts, log: null }),
    log: (log) => ({ counts, log: logClusterSpecOf(log) }),
    broadcast: ({ window, batchMax }, { acceptorsMax }) => ({
      counts,
      log: null,
      broadcast: { spareAcceptors: acceptorsMax - acceptors.length, window, batchMax },
    }),
  });
}

const isEvidenceRecord = (
  record: TraceRecord,
  { node, incarnation, sequence }: Violation['evidence'][number],
): boolean => record.node === node && record.incarnation === incarnation && record.sequence === sequence;

/** Matches the single-decree values that a scenario can express: one word, without spaces. */
const oneWordPattern = /^\S+$/;
/**
 * Matches the log operations that a scenario can express: words separated by single spaces. Rejects "put to=r1" and
 * "put filled=9", since `to=` and `filled=` are options of the scenario command `propose`.
 */
const operationTextPattern = /^\S+(?: (?!(?:to|filled)=)\S+)*$/;

const allValuesMatch = (commands: readonly ManualCommand[], value: RegExp): boolean =>
  commands.every(({ action }) => action.type !== 'propose' || value.test(action.value));

/** Returns the decrees of the two records that prove the violation. The later record's decree comes first. */
function evidenceDecrees(trace: readonly TraceRecord[], { evidence }: Violation): readonly Decree[] {
  const decrees = new Set<Decree>();
  for (const one of evidence.toReversed()) {
    const record = trace.find((each) => isEvidenceRecord(each, one));
    if (record?.kind === 'step') for (const decree of decreesOfStep(record)) decrees.add(decree);
  }
  return [...decrees];
}

function decreesOfStep({ input, effects }: StepRecord): readonly Decree[] {
  const decrees: Decree[] = [];
  if (input.type === 'message' && 'decree' in input.message) decrees.push(input.message.decree);
  for (const effect of effects) {
    if (effect.type === 'persist') decrees.push(...(isSingleDecreeRecord(effect.record) ? [effect.record.decree] : []));
    else if ('decree' in effect) decrees.push(effect.decree);
  }
  if (input.type === 'boot') decrees.push(...input.recovered.filter(isSingleDecreeRecord).map(({ decree }) => decree));
  return decrees;
}
