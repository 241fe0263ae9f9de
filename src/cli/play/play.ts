/** paxos-tui play: opens a playground in the terminal, or prints the steps of a scenario or of a run to given votes. */
import { maxOf, pushAll } from '../../collections/long-lists.js';
import { createMachine } from '../../protocols/machines.js';
import type { TraceRecord } from '../../schema/trace.js';
import { createEventLog } from '../../views/sentences/event-log.js';
import { createPlayground } from '../../sim/play/create-playground.js';
import { wrapText } from '../../tui/terminal/width.js';
import { printable } from '../../views/words/printable.js';
import type { Installation } from '../basics/installation.js';
import { playedMove } from '../../sim/scenario/parse-move.js';
import { endRecordOf, findingSentences } from '../../sim/scenario/verdict.js';
import { pageOutputProblem, pageText } from '../output/export-page.js';
import { writeOutput } from '../output/record-file.js';
import { reportColumns } from '../output/why-lines.js';
import { whyNotWritable } from '../../system/writable.js';
import {
  createFreePlayScript,
  type FreePlayOptions,
  givenOptionNames,
  loadScenarioScript,
  type PlayScriptResult,
} from '../scenarios/play-source.js';
import { isProtocolFile, type RunOptions } from '../basics/run-options.js';
import { runPreset } from '../run/run.js';
import { answerTypedVotes } from '../scenarios/given-votes.js';
import { printMoveWarnings } from '../scenarios/move-warnings.js';
import { exampleVotes } from '../../views/words/typed-votes.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import type { Playground, PlayState } from '../../schema/playground.js';
import { formatList, formatQuantity, knownByText } from '../../views/words/words.js';
import { getOrAdd } from '../../collections/update.js';
import { explainCommand } from './step-sentences.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { EventLogLine } from '../../views/sentences/sentence.js';
import { ownCommand } from '../../system/own-command.js';

export type PlayOptions = RunOptions &
  FreePlayOptions & {
    readonly votes?: string;
    readonly promised?: string;
    readonly print?: true;
    readonly as?: 'html';
    readonly out?: string;
  };

/** Opens the playground. `name` is null for free play. Resolves to the exit code. */
export async function playByHand(
  name: string | null,
  options: PlayOptions,
  installation: Installation,
): Promise<number> {
  if (options.votes !== undefined) return playGivenVotes(options.votes, name, options, installation);
  if (options.promised !== undefined) return exitWithUsageError('--promised needs --votes');
  if (name !== null && isProtocolFile(name)) return playProtocolFile(name, options, installation);
  const given = givenOptionNames(options);
  if (name !== null && given !== '') {
    return exitWithUsageError(printable(`cannot use ${given} with a scenario: "${name}" defines its own nodes`));
  }
  const prints = isPrinted(options);
  if (options.out !== undefined && options.as === undefined) return exitWithUsageError('--out needs --as html');
  if (name === null && prints && options.as === undefined) {
    const why = options.print === true ? '--print needs a scenario' : 'playing by hand needs a terminal';
    return exitWithUsageError(`${why}; try "${ownCommand} play case-1 --print"`);
  }
  const source =
    name === null ? createFreePlayScript(options) : await loadScenarioScript(name, installation.scenariosFolder);
  if (!source.ok) return exitWithUsageError(printable(source.reason));
  if (name !== null && source.script === null) printMoveWarnings(name, source.blocks);
  if (options.as === 'html') {
    const problem = pageOutputProblem(options.out) ?? whyNotWritable('--out', options.out);
    return problem === null ? writePlayPage(source, options.out, installation) : exitWithUsageError(problem);
  }
  if (source.script === null) {
    if (prints) return printReplay(source);
    const { showTarget } = await import('../dashboard/dashboard.js');
    return showTarget({ type: 'play', scenario: name }, options, installation);
  }
  const playground = createPlayground({ title: source.title, script: source.script, createMachine });
  if (prints) return printPlayedScenario(playground, source.script.closingComment);
  const { showPlayground } = await import('../dashboard/dashboard.js');
  return showPlayground({ playground }, options, installation);
}

const isPrinted = ({ print }: PlayOptions): boolean =>
  print === true || !process.stdin.isTTY || !process.stdout.isTTY || process.env.TERM === 'dumb';

/** Answers whether Paxos can reach the votes. If it can, shows the run. */
async function playGivenVotes(
  votes: string,
  name: string | null,
  options: PlayOptions,
  installation: Installation,
): Promise<number> {
  const other = name === null ? givenOptionNames(options) : `"${name}"`;
  if (other !== '')
    return exitWithUsageError(
      printable(
        `cannot use ${other} with --votes, which defines the nodes; give all votes in one pair of quotes, as ` +
          `in --votes "${exampleVotes}"`,
      ),
    );
  if (options.out !== undefined && options.as === undefined) return exitWithUsageError('--out needs --as html');
  const problem =
    options.as === undefined ? null : (pageOutputProblem(options.out) ?? whyNotWritable('--out', options.out));
  if (problem !== null) return exitWithUsageError(problem);
  const answered = answerTypedVotes({ votes, promised: options.promised ?? null });
  if (!answered.ok && answered.isTooHard !== true) return exitWithUsageError(printable(answered.reason));
  if (!answered.ok) {
    printNotice(answered.reason);
    return exitCodes.verdictUnknown;
  }
  const { isReachable, paragraphs, title, script, playground, guide } = answered;
  if (isReachable && options.as === 'html') {
    const question = { text: answered.question, answer: paragraphs.join(' ') };
    return writeOutput(pageText({ type: 'play', title, script, question }, [], installation), options.out);
  }
  if (isReachable && !isPrinted(options)) {
    const { showPlayground } = await import('../dashboard/dashboard.js');
    return showPlayground({ playground, guide }, options, installation);
  }
  // No run shows the votes of a refusal, and a browser has no command line above it.
  const told = isReachable ? paragraphs : [...paragraphs, `So ${guide.shortAnswer}.`];
  const answer = told.flatMap((paragraph) => wrapText(paragraph, textColumns()));
  const run = isReachable ? ['', ...playedCommandLines(playground.state().playedCommands, []), arrivalLine] : [];
  process.stdout.write(`${[...answer, ...run].map(printable).join('\n')}\n`);
  if (options.as !== undefined) printNotice('no web page was written, since there is no run to show');
  return isReachable ? exitCodes.success : exitCodes.propertyViolated;
}

const arrivalLine = 'The acceptors are now in the given state.';

/** A protocol file opens as a paused simulation, and is printed as by `sim`. */
async function playProtocolFile(file: string, options: PlayOptions, installation: Installation): Promise<number> {
  const given = givenOptionNames(options);
  if (given !== '')
    return exitWithUsageError(printable(`cannot use ${given} with a protocol file: ${file} defines its own nodes`));
  if (options.as !== undefined || options.out !== undefined)
    return exitWithUsageError(
      'a web page cannot run a protocol file. ' +
        `Save a run with --record, and give it to "${ownCommand} export --as html"`,
    );
  const printed = options.print === true ? ({ headless: true } as const) : {};
  return runPreset(file, { ...options, ...printed, sim: true, paused: true }, installation);
}

const textColumns = (): number => Math.min(100, reportColumns());
const indent = '     ';

/** Plays all steps and prints each with its comment and explanation. Returns the exit code. */
function printPlayedScenario(playground: Playground, closing: readonly string[]): number {
  let refusal: string | null = null;
  while (refusal === null && playground.state().scenarioProgress?.nextCommand != null)
    refusal = playground.playNextStep();
  const state = playground.state();
  const lines = [...playedCommandLines(state.playedCommands, closing), ...summaryLines(state, playground.records())];
  process.stdout.write(`${lines.map(printable).join('\n')}\n`);
  return state.verdict.state === 'violated' ? exitCodes.propertyViolated : exitCodes.success;
}

/** Prints a scenario for a replicated log or a broadcast. The event log explains each step. Returns the exit code. */
function printReplay({ steps: script, trace, blocks }: Extract<PlayScriptResult, { script: null }>): number {
  const { steps, closingComment } = script;
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of trace) log.fold(record);
  const linesByEvent = new Map<number, EventLogLine[]>();
  for (const line of log.lines) if (line.node !== null) getOrAdd(linesByEvent, line.event, () => []).push(line);
  const layout = trace.find((record) => record.kind === 'run')?.preset.configuration;
  const explained = steps.map(({ command, comment, eventCount }, index) => {
    const before = steps[index - 1]?.eventCount ?? 0;
    const events = trace.slice(before, eventCount).map((record, place) => ({
      record,
      lines: linesByEvent.get(before + place + 1) ?? [],
    }));
    const move = playedMove(command);
    const explanation = layout === undefined ? null : explainCommand(move, events, layout);
    const { actualLines = [], awaitingDisk = [] } = blocks[index] ?? {};
    const finding = findingSentences(move, trace.slice(0, eventCount), awaitingDisk);
    return { command, comment, explanation: explanation ?? finding ?? actualLines };
  });
  process.stdout.write(playedCommandLines(explained, closingComment).map(printable).join('\n'));
  return exitCodes.success;
}

type ExplainedCommand = Pick<PlayState['playedCommands'][number], 'command' | 'comment' | 'explanation'>;

/** Lines of a scenario's output have no full stop. When they are wrapped, the reader needs one. */
const withFullStop = (sentence: string): string => (/[.?!:]$/.test(sentence) ? sentence : `${sentence}.`);

function playedCommandLines(
  playedCommands: readonly ExplainedCommand[],
  closing: readonly string[],
): readonly string[] {
  const lines: string[] = [];
  for (const [place, { command, comment, explanation }] of playedCommands.entries()) {
    for (const paragraph of comment) pushAll(lines, [...wrapText(paragraph, textColumns()), '']);
    lines.push(`${String(place + 1).padStart(3)}. ${command}`);
    for (const sentence of explanation)
      pushAll(
        lines,
        wrapText(withFullStop(sentence), textColumns() - indent.length).map((line) => indent + line),
      );
    lines.push('');
  }
  for (const paragraph of closing) pushAll(lines, [...wrapText(paragraph, textColumns()), '']);
  return lines;
}

function summaryLines(
  { chosenValues, friends, messages, verdict }: PlayState,
  records: readonly TraceRecord[],
): readonly string[] {
  // The state lists only the values of the latest decree.
  const decrees = records.flatMap((record) => (record.kind === 'decree' ? record.decree : []));
  const where = decrees.length === 0 ? '' : ` in decree ${maxOf(decrees)}`;
  const each = chosenValues.map(
    ({ value, ballot, learnedBy }) => `${value} in ballot ${ballot} (${knownByText(learnedBy, friends.length)})`,
  );
  const choice = each.length === 0 ? `Nothing is chosen${where}` : `Chosen${where}: ${formatList(each)}`;
  const held = messages.filter(({ isHeld }) => isHeld).length;
  const flying = messages.length - held;
  const flight =
    (flying === 0 ? 'no message is in flight' : `${formatQuantity(flying, 'message')} still in flight`) +
    (held === 0 ? '' : `, ${held} held back`);
  const evidence = verdict.property === '' ? verdict.text : `${verdict.property}: ${verdict.text}`;
  const safety = {
    holds: 'Safety holds: no property was violated',
    violated:
      verdict.property === 'progress' ? `Progress is VIOLATED: ${verdict.text}` : `Safety is VIOLATED: ${evidence}`,
    unknown:
      verdict.property === ''
        ? `Safety is unknown: ${verdict.text}`
        : `Safety is unknown. The "${verdict.property}" check found that ${verdict.text}`,
    withheld: 'One rule of Paxos is broken on purpose in this run',
  }[verdict.state];
  return [...wrapText(`${choice}; ${flight}.`, textColumns()), `${safety}.`];
}

/**
 * Writes a web page with the interactive playground. The playground supports only single-decree Paxos, so a scenario of
 * a replicated log or a broadcast is shown as a recording instead.
 */
function writePlayPage(
  source: Extract<PlayScriptResult, { ok: true }>,
  out: string | undefined,
  installation: Installation,
): Promise<number> {
  if (source.script !== null) {
    const { title, script } = source;
    return writeOutput(pageText({ type: 'play', title, script }, [], installation), out);
  }
  return writeOutput(
    pageText({ type: 'run', fromMs: 0 }, [...source.trace, endRecordOf(source.trace)], installation),
    out,
  );
}
