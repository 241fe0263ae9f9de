/**
 * Opens teaching material in the dashboard, in one of two ways:
 * - as a playground, where the user delivers each message;
 * - as a recording with a step-by-step explanation (a guide).
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { decisionUnitOf } from '../../paxos/configuration.js';
import { createMachine } from '../../protocols/machines.js';
import { recordedSession } from '../../recording/session.js';
import type { BugName } from '../../paxos/bugs.js';
import type { Playground, PlayState } from '../../schema/playground.js';
import type { TraceRecord } from '../../schema/trace.js';
import { brokenVersionOf } from '../../sim/gallery/broken-versions.js';
import { createPlayground } from '../../sim/play/create-playground.js';
import { moveSentence } from '../../sim/play/move-sentence.js';
import { clusterMoveOf, withBugSwitched } from '../../sim/scenario/cluster-bugs.js';
import { playedMove } from '../../sim/scenario/parse-move.js';
import type { ScenarioScript } from '../../sim/play/script.js';
import { playQuestion } from '../../sim/play/questions.js';
import { withCurrentNamesInCommand } from '../../sim/scenario/released/names.js';
import { endRecordOf } from '../../sim/scenario/verdict.js';
import type { OpenTargetResult } from '../../tui/commands/content.js';
import type { HomeTarget } from '../../tui/state/menu.js';
import type { Guide, GuideStep } from '../../tui/state/state.js';
import { diagramNamesOf, turningPointWords } from '../../views/diagram/row-text.js';
import { TurningPointFold } from '../../views/trace/turning-points.js';
import { createEventLog } from '../../views/sentences/event-log.js';
import { textWithSubject } from '../../views/sentences/sentence.js';
import { formatQuantity } from '../../views/words/words.js';
import type { Installation } from '../basics/installation.js';
import { findBug, unknownBugText } from '../basics/quirk-words.js';
import { replayBrokenVersion } from './broken-version.js';
import { locateScenario } from './shipped-scenarios.js';
import { readLecture } from './lecture.js';
import { createFreePlayScript, isPlayable, loadScenarioScript, readQuestions } from './play-source.js';
import { ownCommand } from '../../system/own-command.js';

/** Opens a playground. `scenario` is null for free play. */
export async function openPlayground(scenario: string | null, installation: Installation): Promise<OpenTargetResult> {
  const source =
    scenario === null ? createFreePlayScript({}) : await loadScenarioScript(scenario, installation.scenariosFolder);
  if (!source.ok) return source;
  if (source.script !== null) {
    const { title, script } = source;
    return { ok: true, playground: createPlayground({ title, script, createMachine }) };
  }
  const guide = { title: 'Story', steps: guideSteps(source.steps, source.trace), index: 0, isLecture: false };
  return openRecords(source.trace, guide);
}

/**
 * Opens a trace with step-by-step explanations. A lesson may violate a property on purpose, so `onViolation` does
 * nothing.
 */
const openRecords = (trace: readonly TraceRecord[], guide: Guide): OpenTargetResult => ({
  ok: true,
  session: recordedSession(trace.at(-1)?.kind === 'end' ? trace : [...trace, endRecordOf(trace)]),
  onViolation: () => {},
  guide,
});

/**
 * Builds the step-by-step explanation of a scenario. Each command that caused events gets one `GuideStep`. Its text has
 * two parts: the scenario's comments that were not shown yet, and a sentence about the command.
 */
function guideSteps({ steps, closingComment }: ScenarioScript, trace: readonly TraceRecord[]): readonly GuideStep[] {
  const shown: GuideStep[] = [];
  const outcomeOf = createOutcomeReader(trace);
  let comment: readonly string[] = [];
  let event = 0;
  for (const step of steps) {
    comment = [...comment, ...step.comment];
    if (step.eventCount === event) continue;
    const records = trace.slice(event, step.eventCount);
    const move = playedMove(withCurrentNamesInCommand(step.command));
    const sentence = moveSentence(move, records, outcomeOf(event, step.eventCount));
    event = step.eventCount;
    shown.push({ text: [...comment, sentence].join(' '), event });
    comment = [];
  }
  const closing = [...comment, ...closingComment].join(' ');
  return closing === '' ? shown : [...shown, { text: closing, event }];
}

/**
 * Returns a function that summarises a range of events: who became leader, and which values were chosen. If neither
 * happened, the summary is the last warning about a slot or decree, or else the last log line. The range excludes
 * `first` and includes `last`.
 */
function createOutcomeReader(trace: readonly TraceRecord[]): (first: number, last: number) => string | null {
  const turns = new TurningPointFold(Number.POSITIVE_INFINITY);
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of trace) {
    turns.fold(record);
    log.fold(record);
  }
  const run = trace.find((record) => record.kind === 'run');
  const names = run === undefined ? null : diagramNamesOf(run.preset.configuration);
  const hasSlots = run !== undefined && decisionUnitOf(run.preset.configuration) === 'slot';
  return (first, last) => {
    const isInside = ({ event }: { readonly event: number }): boolean => event > first && event <= last;
    const changes = turns.turningPoints.filter(isInside).flatMap(({ change }) => {
      if (change.type === 'presence' || names === null) return [];
      const words = turningPointWords(change, names);
      // Other sentences begin with a label or a value, which keep their case.
      return change.type === 'chosen' && hasSlots ? `${words.charAt(0).toUpperCase()}${words.slice(1)}.` : `${words}.`;
    });
    if (changes.length > 0) return changes.join(' ');
    const lines = log.lines.filter((each) => isInside(each) && each.level !== 'debug');
    const line = lines.findLast(({ level, decree }) => level === 'warning' && decree != null) ?? lines.at(-1);
    if (line === undefined) return null;
    return `${textWithSubject(line)}.`;
  };
}

/**
 * Opens the example run for a question of `paxos-tui ask`, shortly before the event that answers the question.
 *
 * Each question lists the rules of Paxos that it is about. If `withoutRule` is 2, the run breaks the second rule in the
 * list. If it is 0, the run uses correct Paxos.
 */
export async function openQuestion(
  { number, withoutRule }: Extract<HomeTarget, { type: 'question' }>,
  installation: Installation,
): Promise<OpenTargetResult> {
  const questions = await readQuestions(installation);
  const question = questions[number - 1];
  if (question === undefined)
    return { ok: false, reason: `there is no question ${number}; run "${ownCommand} ask" for a list` };
  const { answer, rules } = question;
  const rule = rules[Math.max(0, withoutRule - 1)];
  if (rule === undefined)
    return {
      ok: false,
      reason:
        `--without-rule ${withoutRule} is too high: ` +
        `question ${number} covers only ${formatQuantity(rules.length, 'rule')} of Paxos`,
    };
  const galleryText = await readFile(path.join(installation.galleryFolder, `${rule.bug}.txt`), 'utf8');
  const scenario =
    rule.scenario === null
      ? galleryText
      : await readFile((await locateScenario(rule.scenario, installation.scenariosFolder)).file, 'utf8');
  const isBroken = withoutRule > 0;
  const runs = playQuestion(scenario, rule.bug, galleryText, createMachine);
  const { script, trace, setUpStepCount, openingStepCount } = isBroken ? runs.withoutRule : runs.withRule;
  const isLast = withoutRule === rules.length;
  const questionAt = (index: number) => ({
    type: 'question' as const,
    number: (questions.at(index % questions.length) ?? question).number,
    withoutRule: 0,
  });
  const guide = {
    title: isBroken ? 'Without the rule' : question.question,
    isLecture: false,
    neighbours: {
      1: isLast ? questionAt(number) : { type: 'question' as const, number, withoutRule: withoutRule + 1 },
      [-1]: isBroken ? questionAt(number - 1) : questionAt(number - 2),
    },
  };
  const next = !isBroken
    ? 'When the run ends, press the ] key to replay it with one Paxos rule broken.'
    : `Then press the ] key ${isLast ? 'for the next question' : 'to break a different rule instead'}.`;
  const where =
    openingStepCount <= setUpStepCount
      ? 'An example run is ready to begin.'
      : 'The example run is paused just before the important step.';
  const opening = isBroken
    ? `${brokenVersionOf(rule.bug).sentence} Press Right until the run goes wrong. ${next}`
    : `${answer} ${where} Press Right to step forward. ${next}`;
  if (isPlayable(script)) {
    const playground = createPlayground({ title: `Question ${number}`, script, createMachine });
    while (playground.state().playedCommands.length < openingStepCount) playground.playNextStep();
    return {
      ok: true,
      playground: isBroken ? withState(playground, hideEarlyVerdict) : playground,
      guide: { ...guide, steps: [{ text: opening, event: null }], index: 0 },
    };
  }
  const event = script.steps[openingStepCount - 1]?.eventCount ?? 1;
  const steps = guideSteps(script, trace);
  const before = steps.filter((step) => step.event !== null && step.event <= event);
  const answerStep = { text: opening, event };
  return openRecords(trace, {
    ...guide,
    steps: [...before, answerStep, ...steps.slice(before.length)],
    index: before.length,
    firstEvent: script.steps[setUpStepCount - 1]?.eventCount ?? 1,
  });
}

/** Opens an example run in which a deliberate bug breaks Paxos. `text` names the bug. */
export async function openBrokenVersion(text: string, installation: Installation): Promise<OpenTargetResult> {
  const name = findBug(text);
  if (name === undefined) return { ok: false, reason: unknownBugText(text) };
  const { script, trace } = await replayBrokenVersion(name, installation);
  const firstEvent = script.steps[0]?.eventCount ?? 1;
  const steps = [
    { text: `${brokenVersionOf(name).sentence} Press Right to see how it goes wrong.`, event: firstEvent },
    ...brokenVersionSteps(script, trace),
    {
      text: 'This is the end of the run. Press v to see what was violated, and why.',
      event: null,
    },
  ];
  return openRecords(trace, { title: 'Broken Paxos', steps, index: 0, isLecture: false, firstEvent });
}

/**
 * Builds the step-by-step explanation of a scenario that demonstrates a bug. Each command's comment is shown one step
 * early, as "Coming next: ...".
 */
function brokenVersionSteps(script: ScenarioScript, trace: readonly TraceRecord[]): readonly GuideStep[] {
  const previews = script.steps.flatMap(({ comment, eventCount }, index) => {
    const event = script.steps[index - 1]?.eventCount ?? eventCount;
    // The file's opening comment introduces the bug. Keep only the last paragraph, which describes the first commands.
    return (index === 0 ? comment.slice(-1) : comment).map((text) => ({ event, text }));
  });
  const steps = script.steps.map((step) => ({ ...step, comment: [] }));
  const shown = guideSteps({ ...script, steps }, trace);
  return shown.map((step, index) => {
    const isRepeated = shown[index - 1]?.event === step.event;
    const texts = isRepeated ? [] : previews.filter(({ event }) => event === step.event).map(({ text }) => text);
    return texts.length === 0 ? step : { ...step, text: `${step.text} Coming next: ${texts.join(' ')}` };
  });
}

/** Opens a lecture at step `index`, counted from 0. */
export async function openLecture(name: string, index: number, installation: Installation): Promise<OpenTargetResult> {
  const played = await readLecture(name, installation);
  if (!played.ok) return played;
  const { title, steps } = played.lecture;
  const shown = steps[index];
  if (shown === undefined) return { ok: false, reason: `${name} has ${steps.length} steps` };
  const guide: Guide = {
    title,
    steps: steps.map(({ records, event, paragraphs }, at) => ({
      text: paragraphs.join(' '),
      event,
      ...(records === shown.records ? {} : { target: { type: 'lecture', file: name, step: at } as const }),
    })),
    index,
    isLecture: true,
  };
  return openRecords(shown.records, guide);
}

/** Creates a playground in which `commands` are already played. If `hiddenBug` is given, all nodes have this bug. */
export function createTourPlayground(commands: readonly string[], hiddenBug: BugName | null): Playground {
  const [first = '', ...others] = commands;
  const command = hiddenBug === null ? first : withBugSwitched(first, hiddenBug, true);
  const script = { steps: [{ command, comment: [], eventCount: 0 }], closingComment: [] };
  // What the set-up has lost is no part of the task.
  const playground = withState(createPlayground({ title: '', script, createMachine }), (state) =>
    state.playedCommands.length > commands.length ? state : { ...state, lostMessages: [] },
  );
  for (const command of others) {
    const refusal = playground.playCommand(command);
    if (refusal !== null) throw new Error(`${command}: ${refusal}`);
  }
  playground.markSaved();
  if (hiddenBug !== null) return hideBug(playground, hiddenBug);
  const isBroken = clusterMoveOf(first)?.preset.quirks !== undefined;
  return isBroken ? withState(playground, hideEarlyVerdict) : playground;
}

/**
 * Hides the verdict until two different values are chosen, or the scenario ends. Otherwise the verdict would announce a
 * violation before a student could see any harm.
 */
const hideEarlyVerdict = (state: PlayState): PlayState =>
  state.chosenValues.length > 1 || state.scenarioProgress?.nextCommand === null
    ? state
    : { ...state, verdict: { state: 'withheld', property: '', text: '' } };

/** Hides explanations and property names, which would reveal the bug. */
const hideBug = (playground: Playground, hiddenBug: BugName): Playground =>
  withState(playground, (state) => ({
    ...hideEarlyVerdict(state),
    hiddenBug,
    playedCommands: state.playedCommands.map((page, index) => ({
      ...page,
      command: withBugSwitched(page.command, hiddenBug, false),
      // The first command only starts the cluster, so it needs no explanation.
      explanation: index === 0 ? [] : page.scenarioOutput,
      moods: [],
    })),
  }));

const withState = (playground: Playground, change: (state: PlayState) => PlayState): Playground => ({
  state: () => change(playground.state()),
  records: () => playground.records(),
  playCommand: (command) => playground.playCommand(command),
  playNextStep: () => playground.playNextStep(),
  undo: (commands) => playground.undo(commands),
  redo: () => playground.redo(),
  step: (direction) => playground.step(direction),
  scenarioText: () => playground.scenarioText(),
  markSaved: () => playground.markSaved(),
});
