/** Finds what `play` opens: a shipped scenario, a file, or a new cluster for free play. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { createMachine } from '../../protocols/machines.js';
import type { TraceRecord } from '../../schema/trace.js';
import { isPlayableMove } from '../../sim/play/create-playground.js';
import { playedMove } from '../../sim/scenario/parse-move.js';
import { type ScenarioScript, parseScript } from '../../sim/play/script.js';
import { parseQuestions, type Question } from '../../sim/play/questions.js';
import { type CommandBlock, replayScenario, upToDateText } from '../../sim/scenario/replay.js';
import { formatList } from '../../views/words/words.js';
import type { Installation } from '../basics/installation.js';
import { locateScenario, readScenarioText, unknownScenarioText } from './shipped-scenarios.js';
import { withOwnCommand } from '../help/with-own-command.js';

export type PlayScriptResult =
  | { readonly ok: true; readonly title: string; readonly script: ScenarioScript }
  /** A scenario for a log or a broadcast. The user can only step through it, not deliver messages by hand. */
  | {
      readonly ok: true;
      readonly script: null;
      readonly steps: ScenarioScript;
      readonly trace: readonly TraceRecord[];
      readonly blocks: readonly CommandBlock[];
    }
  | { readonly ok: false; readonly reason: string };

export type FreePlayOptions = {
  readonly acceptors?: number;
  readonly proposers?: number;
  readonly names?: readonly string[];
};

const defaultNames = ['Amy', 'Ben', 'Cal', 'Dan', 'Eva', 'Fay', 'Gus', 'Hal', 'Ida', 'Jon', 'Kim', 'Leo'];
const defaultAcceptors = 5;

/**
 * Creates the script for a playground without a scenario. Nodes have names such as Amy and Ben. A node can have two
 * roles: with 5 acceptors and 2 proposers, the first two acceptors are also the proposers.
 */
export function createFreePlayScript({ names, acceptors, proposers }: FreePlayOptions): PlayScriptResult {
  const wanted = Math.max(acceptors ?? (names === undefined ? defaultAcceptors : 0), proposers ?? 0);
  const friends = names ?? defaultNames.slice(0, wanted);
  if (wanted > friends.length) {
    const option = (acceptors ?? 0) >= (proposers ?? 0) ? `--acceptors ${acceptors}` : `--proposers ${proposers}`;
    return {
      ok: false,
      reason: `${option} needs ${wanted} node names, but --names lists only ${friends.length}`,
    };
  }
  const voters = names === undefined ? (acceptors ?? defaultAcceptors) : acceptors;
  const seats = [
    ...(voters === undefined || voters === friends.length ? [] : [`acceptors=${voters}`]),
    ...(proposers === undefined || proposers === friends.length ? [] : [`proposers=${proposers}`]),
  ];
  const command = ['cluster', `friends=${friends.join(',')}`, ...seats].join(' ');
  const script = replayAsScript(`${command}\n`);
  if (!script.ok) return { ok: false, reason: `--names: ${script.reason}` };
  return script.script === null ? script : { ok: true, title: 'play', script: script.script };
}

/**
 * Loads a built-in scenario by name, or a scenario file by path. If a file has the same name as a built-in scenario,
 * write ./NAME to get the file.
 */
export async function loadScenarioScript(name: string, folder: string): Promise<PlayScriptResult> {
  const { file, isShipped } = await locateScenario(name, folder);
  const read = readScenarioText(file);
  if (!read.ok) {
    const unknown = read.isAbsent ? await unknownScenarioText(name, folder) : null;
    return { ok: false, reason: unknown ?? `${file}: ${read.reason}` };
  }
  const found = replayAsScript(read.text);
  if (found.ok && found.script === null) return found;
  if (found.ok) {
    return { ok: true, title: isShipped ? `play ${name}` : `play ${path.basename(name)}`, script: found.script };
  }
  const place = `${file}${found.line === null ? '' : `:${found.line}`}`;
  return { ok: false, reason: `${place}: ${found.reason}` };
}

type ParsedScript =
  | { readonly ok: true; readonly script: ScenarioScript }
  | Extract<PlayScriptResult, { script: null }>
  | { readonly ok: false; readonly line: number | null; readonly reason: string };

/** Replays the whole scenario before the user plays it, so that a mistake in the scenario is reported at once. */
function replayAsScript(text: string): ParsedScript {
  const replay = replayScenario(text, createMachine, 'outdated');
  if (!replay.ok) return { ok: false, line: replay.line, reason: replay.reason };
  // In the updated text, a comment stands in the place of each skipped command.
  if (replay.blocks.some(({ skipReason }) => skipReason !== null))
    return replayAsScript(upToDateText(replay, createMachine));
  if (replay.blocks.length === 0) {
    const reason = 'the scenario has no commands; begin it with a line such as "cluster friends=Amy,Ben,Cal"';
    return { ok: false, line: null, reason };
  }
  const steps = parseScript(text, replay.blocks);
  if (isPlayable(steps)) return { ok: true, script: steps };
  return { ok: true, script: null, steps, trace: replay.trace, blocks: replay.blocks };
}

/** Whether a user can play the scenario by hand. This works for single decrees, but not for a log or a broadcast. */
export const isPlayable = ({ steps }: ScenarioScript): boolean =>
  steps.every(({ command }) => isPlayableMove(playedMove(command)));

/** Returns the given options as text: "--acceptors and --names". */
export function givenOptionNames({ acceptors, proposers, names }: FreePlayOptions): string {
  return formatList([
    ...(acceptors === undefined ? [] : ['--acceptors']),
    ...(proposers === undefined ? [] : ['--proposers']),
    ...(names === undefined ? [] : ['--names']),
  ]);
}

export const readQuestions = async ({
  questionsFile,
}: Pick<Installation, 'questionsFile'>): Promise<readonly Question[]> =>
  parseQuestions(withOwnCommand(await readFile(questionsFile, 'utf8')));
