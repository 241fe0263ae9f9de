/** What a sweep of a user's protocol counts, and its summary. The counts are the `sightings` of the sweep's report. */
import { formatList, formatQuantity, formatThousands } from '../../../views/words/words.js';
import type { RunCounts } from '../lab/search.js';
import { noModelText } from '../view/own-protocol-words.js';

type Counted = { readonly sightings: Partial<RunCounts> };

/** Each follows "a run with". */
export const runKindNames = {
  swarm: 'random faults',
  strokes: 'random steps',
  turns: 'turns',
  deaths: 'nodes down for good',
} as const;

export function runCountsOf({ sightings }: Counted): RunCounts & { readonly runs: number } {
  const { swarm = 0, strokes = 0, undecided = 0, unchecked = 0, modelled = 0, unmodelled = 0 } = sightings;
  const { turns = 0, deaths = 0, clocked = 0, replays = 0, skippedSteps = 0 } = sightings;
  const runs = swarm + strokes + turns + deaths + replays;
  return {
    runs,
    replays,
    skippedSteps,
    swarm,
    strokes,
    turns,
    deaths,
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

type Summed = Counted & { readonly name: string; readonly seeds: number; readonly failed: number };

export const protocolSummary = (report: Summed, seedsAsked: number): readonly string[] => [
  ...resultLines(report, seedsAsked),
  ...clockLines(report),
];

export const clockLines = (report: Summed): readonly string[] =>
  report.failed === 0 && runCountsOf(report).clocked > 0
    ? ['The file reads host.now(), and all nodes shared one clock. Clocks that differ or drift were not tested.']
    : [];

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
