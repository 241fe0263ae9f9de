/**
 * Counts the runs that a search over seeds made of a user's protocol, and words the summary. The search's report stores
 * these counts in its field `sightings`.
 */
import { formatList, formatQuantity, formatThousands, shellQuoted } from '../../../views/words/words.js';
import { ownCommand } from '../../../system/own-command.js';
import type { DeathTest } from '../lab/deaths.js';
import { oneClockText, untestedLines } from '../lab/untested-words.js';
import type { RunCounts } from '../lab/search.js';
import { noModelText } from '../view/own-protocol-words.js';

type Counted = { readonly sightings: Partial<RunCounts> };

/** The name of each kind of run, worded to complete a phrase such as "a run with random faults". */
export const runKindNames = {
  swarm: 'random faults',
  strokes: 'random steps',
  turns: 'turns',
  deaths: 'nodes down for good',
} as const;

export function runCountsOf({ sightings }: Counted): RunCounts & { readonly runs: number } {
  const { swarm = 0, strokes = 0, undecided = 0, unchecked = 0, modelled = 0, unmodelled = 0 } = sightings;
  const { turns = 0, deaths = 0, deathRounds = 0, clocked = 0, replays = 0, skippedSteps = 0 } = sightings;
  const runs = swarm + strokes + turns + deaths + replays;
  return {
    runs,
    replays,
    skippedSteps,
    swarm,
    strokes,
    turns,
    deaths,
    deathRounds,
    clocked,
    undecided,
    unchecked,
    modelled,
    unmodelled,
  };
}

export function isNothingChecked(report: Counted): boolean {
  const { runs, unchecked } = runCountsOf(report);
  return runs > 0 && unchecked === runs;
}

type Summed = Counted & {
  readonly name: string;
  readonly seeds: number;
  readonly failed: number;
  readonly first: number;
  readonly last: number;
  readonly parts: readonly { readonly first: number }[];
  readonly runKinds?: readonly string[];
  readonly deathTest?: DeathTest;
  readonly doubt?: string;
  readonly survival?: { readonly text: string };
};

export const protocolSummary = (report: Summed, seedsAsked: number): readonly string[] => [
  ...resultLines(report, seedsAsked),
  ...passLines(report),
];

/** What a search adds to its counts if no seed has failed. */
export function passLines(report: Summed): readonly string[] {
  const { failed, doubt, survival } = report;
  if (failed > 0 || doubt !== undefined) return [];
  return [...untestedOf(report), ...(survival === undefined ? [] : [survival.text])];
}

/** The field of `--json` that lists what a pass leaves open. */
export function untestedField(report: Summed): { readonly untested?: readonly string[] } {
  const untested = untestedOf(report);
  return untested.length === 0 ? {} : { untested };
}

function untestedOf(report: Summed): readonly string[] {
  if (report.failed > 0 || report.seeds === 0 || report.doubt !== undefined) return [];
  const { deaths, deathRounds, clocked } = runCountsOf(report);
  const reason = deathRounds > 0 ? null : missingDeathsText(report);
  return [...(clocked > 0 ? [oneClockText] : []), ...untestedLines(report.deathTest, reason, deaths > 0)];
}

function missingDeathsText({ name, first, last, parts, runKinds = [], deathTest }: Summed): string {
  const advice = `To test it: ${ownCommand} ${shellQuoted(['sim', name, '--seeds', `${first}..${last}`])}`;
  if (deathTest !== undefined && runKinds.length <= 1)
    return `--set, --swarm, --strokes and --turns leave out the runs with nodes down for good. ${advice}`;
  if (deathTest !== undefined && parts[0]?.first !== first)
    return `the runs that leave each node down belong to seed ${first}. Merge the reports of all shards.`;
  return `an earlier release began this report, and checked less with nodes down for good. ${advice}`;
}

function resultLines(report: Summed, seedsAsked: number): readonly string[] {
  const { name, seeds, failed } = report;
  const counts = runCountsOf(report);
  const { undecided, unchecked, modelled, unmodelled, replays, skippedSteps } = counts;
  const skipped = skippedSteps === 0 ? '' : ` (${formatQuantity(skippedSteps / replays, 'step')} skipped)`;
  const kinds = (['swarm', 'strokes', 'turns', 'deaths'] as const)
    .filter((kind) => counts[kind] > 0)
    .map((kind) => `${formatQuantity(counts[kind], 'run')} with ${runKindNames[kind]}`);
  const part = seeds < seedsAsked ? ` (${formatThousands(seeds)} of ${formatThousands(seedsAsked)} seeds)` : '';
  const replay = replays === 0 ? [] : [`the replay${skipped}`];
  const all = `${formatList([...replay, ...kinds])}${part}`;
  if (failed > 0) return [`${name}: ${formatQuantity(failed, 'seed')} FAILED in ${all}`];
  if (report.doubt !== undefined) return [`${name}: safety is unknown after ${all}: ${report.doubt}`];
  if (modelled > 0)
    return [
      `${name}: no property was violated in ${all}`,
      `the answers fit the model in all ${formatQuantity(modelled, 'run')} that had any`,
    ];
  const answers = unmodelled > 0 ? [noModelText] : [];
  if (isNothingChecked(report))
    return [
      `${name}: safety is unknown: no node decided anything in ${all}, and the protocol exports no invariants that return true or false`,
      ...answers,
    ];
  const idle = `. No node decided anything in ${formatQuantity(undecided, 'run')}`;
  const meaning = unchecked === 0 ? '' : ', so these checked nothing';
  return [`${name}: no property was violated in ${all}${undecided === 0 ? '' : `${idle}${meaning}`}`, ...answers];
}
