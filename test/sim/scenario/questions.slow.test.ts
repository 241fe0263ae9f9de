/**
 * Each question in questions.txt is about one rule of the protocol, and has a scenario that demonstrates the rule. With
 * the rule turned off, the same messages must violate a property.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openQuestion } from '../../../src/cli/scenarios/open-playground.js';
import { isPlayable } from '../../../src/cli/scenarios/play-source.js';
import { bugNames } from '../../../src/paxos/bugs.js';
import { labelOf } from '../../../src/paxos/configuration.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { brokenVersionOf } from '../../../src/sim/gallery/broken-versions.js';
import { parseQuestions, playQuestion, type QuestionRule, type QuestionRun } from '../../../src/sim/play/questions.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { judgeEndedTrace } from '../../../src/sim/scenario/verdict.js';
import { installation } from '../../tui/guided-run.js';

const root = join(import.meta.dirname, '../../..');
const questions = parseQuestions(readFileSync(join(root, 'lectures/ask/questions.txt'), 'utf8'));
const scenarios = readdirSync(join(root, 'scenarios'), { recursive: true, encoding: 'utf8' });

const galleryText = (bug: string): string => readFileSync(join(root, `gallery/${bug}.txt`), 'utf8');

function playRule({ bug, scenario }: QuestionRule): ReturnType<typeof playQuestion> {
  const shipped = scenarios.find((file) => file.endsWith(`/${scenario}.txt`));
  const text = scenario === null ? galleryText(bug) : readFileSync(join(root, `scenarios/${shipped}`), 'utf8');
  return playQuestion(text, bug, galleryText(bug), createMachine);
}

/** Finds comments that mention a crash or a restart before it has happened. */
function earlyComments({ script: { steps, closingComment }, trace }: QuestionRun): readonly string[] {
  const run = trace.find((record) => record.kind === 'run');
  if (run === undefined) throw new Error('the run has no first record');
  const hasHappened = (name: string, eventCount: number): boolean =>
    trace
      .slice(0, eventCount)
      .some(
        (record) =>
          record.kind === 'process' &&
          record.event.type === 'exited' &&
          labelOf(run.preset.configuration, record.subject) === name,
      );
  const shown = [...steps, { comment: closingComment, eventCount: trace.length }];
  return shown.flatMap(({ comment, eventCount }) =>
    comment.filter((text) =>
      [...text.matchAll(/\b(\w+) (?:crashes|crashed|restarts|restarted)\b/g)].some(
        ([, name = '']) => /^[a-z]\d$/.test(name) && !hasHappened(name, eventCount),
      ),
    ),
  );
}

/** Returns the violated properties. Throws if the script is for the playground and one of its commands fails. */
function brokenProperties({ script, trace }: QuestionRun): readonly string[] {
  if (isPlayable(script)) {
    const replay = replayScenario(script.steps.map(({ command }) => command).join('\n\n'), createMachine);
    if (!replay.ok) throw new Error(`step ${replay.line}: ${replay.reason}`);
  }
  return judgeEndedTrace(trace).violations.map(({ property }) => property);
}

test('every bug name has a question, and questions use only known bug names', () => {
  const asked = questions.flatMap(({ rules }) => rules.map(({ bug }) => bug));
  expect(bugNames.filter((name) => !asked.includes(name))).toEqual([]);
  expect(asked.filter((name) => !bugNames.includes(name))).toEqual([]);
});

test('questions and answers fit on a screen of 80 columns', () => {
  expect(questions.filter(({ question }) => question.length > 62)).toEqual([]);
  expect(questions.filter(({ answer }) => answer.length > 300)).toEqual([]);
});

const rules = questions.flatMap(({ question, rules }) => rules.map((rule) => ({ question, bug: rule.bug, rule })));

test.each(rules)('$question Without $bug', ({ rule }) => {
  const { withRule, withoutRule } = playRule(rule);
  expect(brokenProperties(withRule)).toEqual([]);
  const broken = brokenProperties(withoutRule);
  expect(broken.some((name) => name === 'agreement' || name === brokenVersionOf(rule.bug).breaks)).toBe(true);
  // The user first sees the scenario after the setup, and before the steps that answer the question.
  for (const run of [withRule, withoutRule]) {
    const { openingStepCount, setUpStepCount, script } = run;
    expect(earlyComments(run)).toEqual([]);
    expect(openingStepCount).toBeGreaterThanOrEqual(Math.max(1, setUpStepCount));
    expect(openingStepCount).toBeLessThan(script.steps.length);
  }
});

test.each([
  ['Is it a majority of all servers', /^crash a\d/],
  ['Two of three acceptors die', /^crash a\d/],
  ['A proposer crashes halfway', /^crash p\d/],
  ['How do I add or replace a server', /members add 3 remove/],
])('the example of "%s" shows what the question asks about', (beginning, command) => {
  const [rule] = questions.find(({ question }) => question.startsWith(beginning))?.rules ?? [];
  const { steps } = playRule(rule ?? expect.fail('no such question')).withRule.script;
  expect(steps.map((step) => step.command)).toContainEqual(expect.stringMatching(command));
});

test.each([2, 70])('the text of question %i does not say where its example is drawn', async (number) => {
  const opened = await openQuestion({ type: 'question', number, withoutRule: 0 }, installation);
  const texts = opened.ok && 'guide' in opened ? opened.guide?.steps.map(({ text }) => text) : [];
  expect(texts).toEqual([expect.stringContaining('example run')]);
  expect(texts?.join()).not.toMatch(/below|above/);
});

test('a stall is told without the guess that there may be a bug', () => {
  const { withoutRule } = playRule({ bug: 'never-asks-itself', scenario: null });
  expect(withoutRule.script.closingComment.at(-1)).toBe(
    'Here the bug makes the run go wrong: Amy waits for a decision, and nothing has moved forward for 90 s, ' +
      'although the needed nodes ran and no fault cut them off.',
  );
});
