/** Q and the practice, by keys. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test, vi } from 'vitest';
import { defaultOptions } from '../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../src/cli/dashboard/dashboard-targets.js';
import { recordedSession } from '../../src/recording/session.js';
import { endRecordOf } from '../../src/sim/scenario/verdict.js';
import { valueSpan } from '../../src/tui/picture/model.js';
import { proposalRow } from '../../src/tui/picture/paxos-cards.js';
import { conflictMark } from '../../src/tui/picture/values.js';
import { currentPage } from '../../src/tui/screens/page.js';
import { playPictureRows } from '../../src/tui/screens/play-panes.js';
import { paintQuiz } from '../../src/tui/screens/quiz-screen.js';
import type { HomeTarget } from '../../src/tui/state/menu.js';
import type { Grade } from '../../src/views/quiz/question.js';
import { whyNoQuestions } from '../../src/views/quiz/situation-finder.js';
import { until } from '../waiting.js';
import { installation } from './guided-run.js';
import { presetNamed, widthOf } from './scene.js';
import { openDashboard, openDashboardOn } from './simulated-dashboard.js';

type Dashboard = Awaited<ReturnType<typeof openDashboardOn>>;

const open = (to: HomeTarget): Promise<Dashboard> =>
  openDashboardOn('', () => createTargetOpener(null, { ...defaultOptions, seed: '7' }, installation).open(to));

const rowsOf = ({ store: { state, facts } }: Dashboard, size = {}): readonly string[] =>
  state.quiz === null ? [] : paintQuiz({ ...state, ...size }, state.quiz, facts).map(stripVTControlCharacters);

const digitOf = ({ store }: Dashboard, ...grades: readonly Grade[]): string =>
  `${1 + (store.state.quiz?.question?.choices.findIndex(({ grade }) => grades.includes(grade)) ?? -1)}`;

/** Takes steps, misses each question, and returns the rules that were asked. */
async function miss(dashboard: Dashboard, stepCount: number): Promise<readonly string[]> {
  const { store, type } = dashboard;
  for (let step = 0; step < stepCount; step++) {
    await type('right');
    const question = store.state.quiz?.question;
    if (question == null) continue;
    expect(store.facts.viewedEvent?.event).toBe(question.event - 1);
    await type(digitOf(dashboard, 'wrong', 'allowed'));
    expect(store.facts.viewedEvent?.event).toBe(question.event);
    await type('enter');
    expect(store.state.quiz?.question).toBeNull();
  }
  return [...new Set(store.state.quiz?.answers.map(({ rule }) => rule))].sort();
}

async function askCal(...film: readonly string[]): Promise<Dashboard> {
  const dashboard = await open({ type: 'step', name: '6' });
  await dashboard.type('down', 'down', 'p', ...film, 'enter', 'right', 'Q', 'right');
  return dashboard;
}

describe('Q', { tags: 'slow' }, () => {
  test.each([
    ['run3', ['learn', 'promise', 'propose', 'vote']],
    ['replicas', ['execute', 'fill', 'learn', 'promise', 'vote']],
  ])('asks in %s, simulated and replayed, and no answer changes the run', async (name, rules) => {
    const [asked, watched] = [await openDashboard(name), await openDashboard(name)];
    await asked.type('Q');
    expect(await miss(asked, 30)).toEqual(rules);
    await watched.type('Z', ...Array<string>(30).fill('right'));
    expect(asked.records).toEqual(watched.records);

    const session = recordedSession([...asked.records, endRecordOf(asked.records)]);
    const replay = await openDashboardOn(name, async () => ({ ok: true, session, onViolation: () => {} }));
    await until(() => replay.store.facts.endReason !== null, { wanted: 'the end', seen: replay.header });
    await replay.type('Q');
    expect(await miss(replay, 32)).toEqual(rules);
  });

  test.each([
    ['Q Q', false],
    ['Q esc', false],
    ['Q right right right right esc', false],
    ['Z Q Q', true],
    ['Q Z Z Q', true],
    ['Q Z Q', false],
  ])('ends its own pause, and no other: after %s, the cluster is paused: %s', async (keys, isPaused) => {
    const { store, type } = await openDashboard('run3');
    await type(...keys.split(' '));
    expect([store.state.quiz, store.facts.cluster.isPaused]).toEqual([null, isPaused]);
  });

  test('asks a question without a wrong choice once for each rule', async () => {
    const dashboard = await openDashboard('replicas');
    await dashboard.type('Q');
    await miss(dashboard, 40);
    const easy = dashboard.store.state.quiz?.answers.flatMap(({ rule, couldFail }) => (couldFail ? [] : rule));
    expect(easy?.sort()).toEqual(['execute', 'learn', 'promise', 'vote']);
  });

  test('drops the presses of a held Right when nothing is left to step to, and keeps other keys', async () => {
    const { store, type, pass } = await openDashboard('replicas');
    await type('Q');
    const press = (name: string) => ({ type: 'key', name, text: null }) as const;
    const finishStep = vi.spyOn(store, 'finishStep');
    store.handleKeyPresses([...Array<string>(30).fill('right'), 'Q'].map(press));
    store.dispatch({ type: 'refused', text: 'nothing waits' });
    await pass(0);
    expect(finishStep).toHaveBeenCalledTimes(1);
    expect(store.state.quiz).toBeNull();
  });

  test('that comes while the run opens takes effect when it is open', async () => {
    const { store, pass } = await openDashboard('run3');
    store.dispatch({ type: 'key', effect: (state) => ({ state: { ...state, screen: 'opening' }, commands: [] }) });
    store.handleKeyPresses([{ type: 'key', name: 'Q', text: 'Q' }]);
    expect(store.state).toMatchObject({ quiz: null, notice: { text: expect.stringContaining('questions begin') } });
    store.dispatch({ type: 'opened' });
    await pass(0);
    expect(store.state.quiz).not.toBeNull();
    expect(store.facts.cluster.isPaused).toBe(true);
  });

  test('counts the value of another quorum as right, and shows what the node did', async () => {
    const dashboard = await askCal();
    await dashboard.type(/(\d) "Alien"/.exec(rowsOf(dashboard).join())?.[1] ?? '');
    expect(rowsOf(dashboard).join()).toMatch(/Right: "Alien".*Cal's move: "Barbie".*Amy and Cal are one too/);
  });

  test('a proposer whose own value is in a conflict shows no arrow', () => {
    expect(proposalRow('x', [valueSpan('x', 'bad'), conflictMark])?.spans.map(({ text }) => text)).toEqual(['x', '!']);
  });

  test('shows only what the node knows, until it is answered', async () => {
    const dashboard = await askCal();
    const picture = (): string =>
      rowsOf(dashboard, { columns: 120, rows: 36 }).join('\n').split('You are Cal')[0] ?? '';
    expect(picture()).toContain('Casablanca');
    expect(picture()).not.toMatch(/Alien|→|phase 2|accept/);
    await dashboard.type(digitOf(dashboard, 'wrong'));
    expect(picture()).toMatch(/Alien/);
    expect(picture()).toMatch(/→ Barbie/);
  });

  test('draws nothing between a step and its question, and keeps the keys of that time', async () => {
    const { store, type, pass } = await open({ type: 'step', name: '6' });
    await type('down', 'down', 'p', 'enter', 'Q');
    const version = store.renderVersion();
    store.handleKeyPresses(['right', '1'].map((name) => ({ type: 'key', name, text: null })));
    expect(store.renderVersion()).toBe(version);
    await pass(0);
    expect(store.state.quiz?.answers).toHaveLength(1);
  });

  test('an open question owns its keys, and w tells what a wrong answer breaks', async () => {
    const dashboard = await askCal();
    const { store, type } = dashboard;
    const before = rowsOf(dashboard);
    await type('X', 'u', 'y', '5', 'left', 'right', 'enter', 'w', '9');
    expect(store.state.notice?.text).toBe('Answer with a digit from 1 to 4, or press Esc to stop.');
    expect(rowsOf(dashboard)).toEqual(before);
    await type(/(\d) "Casablanca"/.exec(before.join())?.[1] ?? '', 'w');
    await until(() => store.state.overlay !== null, { wanted: 'a page', seen: dashboard.header });
    expect(currentPage(store.state, store.facts)?.title).toBe('What breaks: proposes-own-value');
    await type('esc');
    expect(rowsOf(dashboard).join()).toContain('You may use your own value only if');
    await type('Q');
    expect(store.state).toMatchObject({ quiz: null, notice: { text: 'No more questions: 0 of 1 right.' } });
  });

  test('fills any window exactly, also with a long and wide value', async () => {
    const dashboard = await askCal(...'七人の侍'.repeat(8));
    for (const key of ['up', '1']) {
      await dashboard.type(key);
      for (const [columns, rows] of [
        [40, 10],
        [80, 24],
        [120, 36],
      ] as const)
        expect(rowsOf(dashboard, { columns, rows }).map(widthOf)).toEqual(Array(rows - 1).fill(columns));
    }
  });

  test('a practice asks a missed rule again, and ends with the score by rule', async () => {
    const dashboard = await open({ type: 'step', name: 'practice' });
    const rule = () => dashboard.store.state.quiz?.question?.situation.rule;
    for (let count = 0; count < 12; count++)
      await dashboard.type(rule() === 'vote' ? digitOf(dashboard, 'wrong') : digitOf(dashboard, 'right'), 'enter');
    expect(rule()).toBe('vote');
    await dashboard.type(digitOf(dashboard, 'right'), 'enter');
    expect(rowsOf(dashboard).join('\n')).toMatch(
      /10 of 12 right.*An acceptor votes[^\n]*\n.* 0 of 2 right; asked again: right/s,
    );
  });

  test('votes of different ballots keep their ballots on narrow cards', async () => {
    const { state, facts } = (await open({ type: 'step', name: '6' })).store;
    const [{ playView }, { playState }] = [state, facts];
    const rows = playView && playState ? playPictureRows({ state, playView, playState }, 14, null) : [];
    expect(stripVTControlCharacters(rows.join())).toMatch(/voted Alien 1\.Amy.*voted Barbie 1\.Ben/);
  });
});

test.each([
  ['multicast', {}, /only our single decrees and replicated logs/],
  ['run3', { quirks: ['skips-prepare'] }, /broken version/],
  ['replicas', { trace: 'decisions' }, /--set trace=steps/],
] as const)('Q says why it cannot ask in %s with %j', async (name, change, reason) => {
  expect(whyNoQuestions({ ...(await presetNamed(name)), ...change })).toMatch(reason);
});
