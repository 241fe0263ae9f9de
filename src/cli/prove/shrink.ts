/** paxos-tui sim PRESET --seed N --shrink: turns the run of a failing seed into a scenario of a few commands. */
import { writeFileSync } from 'node:fs';
import { createMachine } from '../../protocols/machines.js';
import type { Preset } from '../../schema/preset.js';
import { scenarioText } from '../../sim/shrink/script.js';
import { type ShrunkSeed, shrinkSeed } from '../../sim/shrink/shrink.js';
import { seedRunners, type SeedResult, type RunMode } from '../../sim/seeds/run-seed.js';
import { formatQuantity, formatThousands, shellQuoted } from '../../views/words/words.js';
import { printable } from '../../views/words/printable.js';
import { exitCodes } from '../basics/exit-codes.js';
import { reportBugs } from '../basics/quirk-words.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { errorReason } from '../../system/system-reason.js';
import { ownCommand } from '../../system/own-command.js';
import { actingBugsOf } from '../../preset/kind.js';

type ShrinkOptions = {
  readonly seed: number;
  readonly mode: RunMode;
  readonly out?: string;
  readonly json?: true;
};

/**
 * Shrinks a seed and prints the scenario. Returns the same exit code as a run without shrinking: 1 if the seed violates
 * a property.
 */
export function printShrunk(preset: Preset, options: ShrinkOptions): number {
  const { seed, mode, out, json } = options;
  reportBugs(actingBugsOf(preset));
  const outcome = shrinkSeed({ preset, seed, createMachine }, seedRunners[mode]);
  if (outcome.type === 'safe') return printNothingToShrink(seed, outcome.seedResult);
  if (outcome.type === 'not-by-hand') {
    printNotice(
      `seed ${seed} violates "${outcome.property}", but --shrink cannot shorten this run. The violation did not ` +
        'occur when the run was replayed as a scenario',
    );
    return exitCodes.propertyViolated;
  }
  const text = scenarioText(outcome.script, scenarioComment(preset, options, outcome), createMachine);
  if (out !== undefined) {
    try {
      writeFileSync(out, text);
    } catch (error) {
      return exitWithUsageError(`--out ${out}: cannot be written (${errorReason(error)})`);
    }
  }
  const { property, before, after } = outcome;
  if (json === true) {
    process.stdout.write(`${JSON.stringify({ preset: preset.name, seed, property, before, after, scenario: text })}\n`);
    return exitCodes.propertyViolated;
  }
  const lines = [headlineOf(seed, outcome), ...shrinkNotes(outcome)];
  const shown =
    out === undefined
      ? `\n${text}`
      : `the shortened run is saved in ${out}; to replay it, run: ${ownCommand} scenario ${shellQuoted([out])}\n`;
  process.stdout.write(`${lines.map(printable).join('\n')}\n${printableLines(shown)}`);
  return exitCodes.propertyViolated;
}

const printableLines = (text: string): string => text.split('\n').map(printable).join('\n');

function printNothingToShrink(seed: number, { outcome, verdict, stuck }: SeedResult): number {
  if (verdict.state === 'unknown') {
    process.stdout.write(
      `seed ${seed}: no violation was found, so --shrink has no failing run to shorten.\n` +
        `A violation may have been missed. The run could not be fully checked: ${verdict.unknown[0]}\n`,
    );
    return exitCodes.verdictUnknown;
  }
  if (outcome.state !== 'failed') {
    process.stdout.write(
      `seed ${seed}: no property was violated, so --shrink has no failing run to shorten.\n` +
        'To search for a failing seed, use --seeds 1..1000 instead of --shrink and --seed\n',
    );
    return exitCodes.success;
  }
  const why = stuck === null ? '' : `\nwhy: ${printable(stuck)}`;
  process.stdout.write(
    `seed ${seed}: this run was safe, and --shrink shortens only runs that violate safety.\n` +
      `But the run did not end as expected: ${printable(outcome.text)}${why}\n`,
  );
  return exitCodes.notInTime;
}

const headlineOf = (seed: number, { property, before, after }: ShrunkSeed): string =>
  `seed ${seed}: ${property} violated; run shortened from ${runSizeText(before)} to ${runSizeText(after)}`;

const runSizeText = ({ events, nodes }: ShrunkSeed['before']): string =>
  `${formatThousands(events)} ${events === 1 ? 'event' : 'events'} on ${formatQuantity(nodes, 'node')}`;

function shrinkNotes({ keptPart, isMinimal }: ShrunkSeed): readonly string[] {
  const notes: string[] = [];
  if (keptPart === 'decrees')
    notes.push('the violation did not occur with just one decree (instance of Paxos), so --shrink used all decrees');
  if (keptPart === 'election')
    notes.push('--shrink had to keep the leader election: without those steps, the violation did not occur');
  if (!isMinimal) notes.push('--shrink reached its limit of attempts, so a shorter scenario may exist');
  return notes;
}

function scenarioComment(
  { name, quirks = [] }: Preset,
  { seed, mode }: ShrinkOptions,
  shrunk: ShrunkSeed,
): readonly string[] {
  const { property, violation, before, after } = shrunk;
  const bugs = quirks.map((quirk) => `"${quirk}"`).join(' and ');
  const wrong = quirks.length === 0 ? '' : ` The nodes have the ${quirks.length === 1 ? 'bug' : 'bugs'} ${bugs}.`;
  const faults = { plain: '', swarm: ' under random faults', strokes: ' with randomly chosen steps' }[mode];
  return [
    `${property} is violated: ${violation.text}.`,
    `This is a shortened run of the preset "${name}"${faults} (seed ${seed}).${wrong} ` +
      `The original run had ${runSizeText(before)}. The shortened run has ${runSizeText(after)}.`,
  ];
}
