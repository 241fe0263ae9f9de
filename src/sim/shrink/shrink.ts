/**
 * Shrinks a failing seed: runs its random schedule, converts the steps of the nodes to commands, and removes as many
 * commands as possible. The result is the same on every machine.
 */
import { allNodes } from '../../paxos/configuration.js';
import type { PropertyName, Violation } from '../../checker/verdict/verdict.js';
import { labOf } from '../../protocols/labs.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { SeedResult, SeedRunOptions } from '../seeds/run-seed.js';
import { createScriptRunner, type PlayedScript, type ScriptRunner } from './script-runner.js';
import { countNodes, type ShrinkScript } from './script.js';
import { minimiseScript } from './minimise.js';
import type { KeptTracePart, Shrinker } from './shrinker.js';

type ShrinkOptions = Omit<SeedRunOptions, 'onRecord'>;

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
  const { shrinker } = labOf(options.preset.configuration);
  if (shrinker === undefined) return null;
  const runner = createScriptRunner(options.createMachine, property);
  const found = firstReproduction(shrinker.scriptsOf({ trace, preset: options.preset, violation }), runner);
  if (found === null) return null;
  const { playedScript, isMinimal } = minimiseScript(found.playedScript, runner, shrinker);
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

function firstReproduction(
  attempts: ReturnType<Shrinker['scriptsOf']>,
  runner: ScriptRunner,
): { readonly playedScript: PlayedScript; readonly keptPart: KeptTracePart } | null {
  for (const { script, keptPart } of attempts) {
    const playedScript = runner.play(script);
    if (playedScript !== null) return { playedScript, keptPart };
  }
  return null;
}
