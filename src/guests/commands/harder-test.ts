/** A program that passes a run without faults may still be wrong, so this file suggests a harder test. */
import type { HostedRunPlan } from '../hosted.js';
import { shellQuoted } from '../../views/words/words.js';
import { ownCommand } from '../../system/own-command.js';

export type SeenFaults = {
  /** Whether there was a partition, a pause or a restart. */
  readonly hasNemesisFired: boolean;
  /** Whether any node sent a message to a node or a service. Injected latency and loss affect only such messages. */
  readonly hasUsedNetwork: boolean;
};

/** Minimum number of faults that the suggested command should cause. */
const faultsWanted = 4;

/**
 * Returns lines that suggest a harder test: the user's own command line (`words`) plus options that inject faults.
 * Returns no lines if the run was already hard enough.
 */
export function harderTestLines(
  words: readonly string[],
  { nodes, timeLimitMs, rules, nemesis }: Pick<HostedRunPlan, 'nodes' | 'timeLimitMs' | 'rules' | 'nemesis'>,
  { hasNemesisFired, hasUsedNetwork }: SeenFaults,
): readonly string[] {
  const hadDelays = rules.length > 0 && (nodes > 1 || hasUsedNetwork);
  // The run was already hard enough in two cases:
  // - A partition, pause or restart occurred.
  // - The run had latency or loss, and the user did not pass `--nemesis`.
  if (hasNemesisFired || (hadDelays && nemesis.length === 0)) return [];
  const possible = nemesis.filter((name) => nodes > 1 || name !== 'partition');
  const faults = possible.length > 0 ? possible : [nodes > 1 ? 'partition' : 'kill'];
  const added = new Map<string, string>();
  if (nodes > 1 && !hadDelays) added.set('--latency', '50');
  added.set('--nemesis', faults.join(','));
  // Sets `--nemesis-interval` so that `faultsWanted` faults fit into the time limit. A fault lasts for one interval,
  // and is followed by one interval without faults.
  if (timeLimitMs !== null)
    added.set('--nemesis-interval', String(Math.ceil(timeLimitMs / 100 / (2 * faultsWanted)) / 10));
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const kept = words
    .slice(0, end)
    .filter((word, place) => !added.has(word.split('=')[0] ?? '') && !added.has(words[place - 1] ?? ''));
  const why =
    possible.length > 0
      ? 'the run ended before the first fault was injected'
      : 'you asked for partitions, but a partition needs at least two nodes';
  const noDelays = '--latency and --loss had no effect: they apply only between nodes, and this run had only one node';
  return [
    ...(nemesis.length > 0 ? [`--nemesis had no effect: ${why}`] : []),
    ...(rules.length > 0 && !hadDelays ? [noDelays] : []),
    `${hadDelays ? '' : 'this run had no faults and no delays. '}For a harder test, run:`,
    `  ${ownCommand} ${shellQuoted([...kept, ...[...added].flat(), ...words.slice(end)])}`,
    ...(faults.includes('kill')
      ? ['that test kills and restarts nodes, so your program must save on disk any state that it needs']
      : []),
  ];
}

/** The caveat of the workload `consensus`. */
export function oneValueText(bin: string, programArguments: readonly string[]): string {
  const words = ['--bin', bin, ...(programArguments.length === 0 ? [] : ['--', ...programArguments])];
  return (
    'this run decides only one value, usually before any fault, so a wrong Paxos can pass it; ' +
    `to search for bugs, run: ${ownCommand} hunt ${shellQuoted(words)}`
  );
}
