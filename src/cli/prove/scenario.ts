/** paxos-tui scenario NAME...: replays scenarios and compares each command's output with the one in the file. */
import { closeSync, ftruncateSync, openSync, readFileSync } from 'node:fs';
import { writeAll } from '../../node/process/files.js';
import { createMachine } from '../../protocols/machines.js';
import { type AnswerDifference, compareReplay } from '../../sim/scenario/comparison.js';
import { replayScenario, upToDateText } from '../../sim/scenario/replay.js';
import { changesText, skippedText, summaryOf, verdictNotes } from './scenario-sentences.js';
import { printable } from '../../views/words/printable.js';
import { exitCodes } from '../basics/exit-codes.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { locateScenario, readScenarioText, unknownScenarioText } from '../scenarios/shipped-scenarios.js';
import { printMoveWarnings } from '../scenarios/move-warnings.js';
import { undecodableReason } from '../../system/user-text.js';
import { errorReason } from '../../system/system-reason.js';

export type ScenarioOptions = { readonly write?: true; readonly quiet?: true };

const diffMarks = { same: ' ', written: '-', new: '+' } as const;

/** Replays all scenarios, given by name or by path. Resolves to the worst exit code. */
export async function playScenarios(
  names: readonly string[],
  options: ScenarioOptions,
  scenariosFolder: string,
): Promise<number> {
  const codes: number[] = [];
  for (const name of names) codes.push(await playScenario(name, options, scenariosFolder, names.length > 1));
  if (codes.includes(exitCodes.badInput)) return exitCodes.badInput;
  return codes.includes(exitCodes.propertyViolated) ? exitCodes.propertyViolated : exitCodes.success;
}

async function playScenario(
  name: string,
  options: ScenarioOptions,
  scenariosFolder: string,
  isOneOfMany: boolean,
): Promise<number> {
  const { file, isShipped } = await locateScenario(name, scenariosFolder);
  if (isShipped && options.write === true)
    return exitWithUsageError(`--write needs a file of your own; "${name}" is a built-in scenario`);
  const read = readScenarioText(file);
  if (!read.ok) {
    const unknown = read.isAbsent ? await unknownScenarioText(name, scenariosFolder) : null;
    return exitWithUsageError(unknown ?? `${file}: ${read.reason}`);
  }
  if (options.write === true && read.undecodableLine !== null)
    return exitWithUsageError(
      `${file}:${read.undecodableLine}: ${undecodableReason}, since --write would destroy them`,
    );
  const replay = replayScenario(read.text, createMachine, 'outdated');
  if (!replay.ok) {
    // A command is invalid. Print the output up to that point, so that the user sees which messages are in flight.
    if (options.quiet !== true && replay.text.includes('----')) process.stdout.write(printableText(replay.text));
    return exitWithUsageError(`${name}:${replay.line}: ${printable(replay.reason)}`);
  }
  const { text, blocks } = replay;
  if (blocks.length === 0)
    return exitWithUsageError(`${name}: the file has no commands. Begin it with "cluster proposers=1 acceptors=3"`);
  if (options.quiet !== true)
    process.stdout.write(isOneOfMany ? `# ${name}\n${printableText(text)}\n` : printableText(text));
  printMoveWarnings(name, blocks);
  const comparison = compareReplay(replay);
  for (const block of comparison.skipped) printNotice(printable(`${name}:${block.line}: ${skippedText(block)}`));
  if (options.write === true)
    return writeAnswers(file, read.text, upToDateText(replay, createMachine), changesText(replay, comparison));
  for (const difference of comparison.differences) printDifference(name, difference);
  if (options.quiet !== true) for (const note of verdictNotes(replay)) printNotice(printable(`${name}: ${note}`));
  printNotice(printable(`${name}: ${summaryOf(replay, comparison)}`));
  // Unexpected output gets the same exit code as a violated property.
  return comparison.passes ? exitCodes.success : exitCodes.propertyViolated;
}

function writeAnswers(file: string, before: string, after: string, what: string): number {
  if (before === after) {
    printNotice(`${file}: nothing to update; the expected output in this scenario is already correct`);
    return exitCodes.success;
  }
  try {
    overwriteOrRestore(file, after);
  } catch (error) {
    return exitWithUsageError(`${file}: cannot be written (${errorReason(error)})`);
  }
  printNotice(`${file}: updated, ${what}`);
  return exitCodes.success;
}

/**
 * Overwrites the file in place, and restores the old text if the write fails. Restoring works even on a full disk,
 * since a failed write never shrinks the file.
 */
function overwriteOrRestore(file: string, text: string): void {
  const descriptor = openSync(file, 'r+');
  try {
    const before = readFileSync(descriptor);
    try {
      ftruncateSync(descriptor, writeAll(descriptor, Buffer.from(text), 0));
    } catch (error) {
      ftruncateSync(descriptor, writeAll(descriptor, before, 0));
      throw error;
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Prints a diff headed by FILE:LINE, a location that editors and terminals can open. */
function printDifference(file: string, { line, command, lines }: AnswerDifference): void {
  const text = lines.map((each) => `${diffMarks[each.kind]} ${printable(each.text)}\n`).join('');
  process.stdout.write(`${file}:${line}: ${printable(command)}\n${text}`);
}

const printableText = (text: string): string => `${text.trimEnd().split('\n').map(printable).join('\n')}\n`;
