/** Two kinds of guided walkthrough: a lecture, and the evidence for a violation. Only the q key ends a lecture. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { sortAgreementFirst } from '../../../src/checker/verdict/verdict.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { endRecordOf } from '../../../src/sim/scenario/verdict.js';
import { headlineText } from '../picture/headline-text.js';
import { actionForKey, availableBindings } from '../../../src/tui/keys/keymap.js';
import { reduce } from '../../../src/tui/reduce.js';
import { type Guide, initialState, type State } from '../../../src/tui/state/state.js';
import { stepGuide } from '../../../src/tui/state/guide.js';
import { factsOf, feedAt, feedOf, stateAt } from '../scene.js';

const facts = factsOf(await feedAt('run3', 2_000), { kind: 'recorded', mayControl: false, ownsProcesses: false });
const guide: Guide = {
  title: 'Lecture',
  steps: [10, 20, 30].map((event) => ({ event, text: `Up to event ${event}.` })),
  index: 0,
  isLecture: true,
};
const opened = reduce(
  { ...initialState({ entries: [], columns: 100, rows: 30, nowMs: 0 }), screen: 'run' },
  { type: 'guided', guide },
  facts,
).state;

function press(state: State, ...names: readonly string[]): State {
  return names.reduce((now, name) => {
    const action = actionForKey({ type: 'key', name, text: null }, now, facts);
    const { state: next, commands } = action === null ? { state: now, commands: [] } : reduce(now, action, facts);
    expect(commands.map(({ type }) => type)).not.toContain('leave');
    expect(commands.map(({ type }) => type)).not.toContain('open');
    return next;
  }, state);
}

test.each([
  ['right', 'left'],
  ['space', 'backspace'],
])('%s goes on, %s goes back', (on, back) => {
  expect(opened.atEvent).toBe(10);
  expect(press(opened, on, on).atEvent).toBe(30);
  expect(press(opened, on, on, on).atEvent).toBe(30);
  expect(press(opened, on, back).atEvent).toBe(10);
});

test('Enter goes on, too, until the user chooses a node or a row of the diagram', () => {
  expect(press(opened, 'enter', 'enter').atEvent).toBe(30);
  expect(press(opened, 'down', 'enter')).toMatchObject({ atEvent: 10, overlay: { type: 'node' } });
  expect(press(opened, 'down', 'esc', 'enter').atEvent).toBe(20);
  const inDiagram = press(opened, '5');
  expect(press(inDiagram, 'enter').atEvent).toBe(20);
  const atRow: State = { ...inDiagram, diagram: { ...inDiagram.diagram, follow: false } };
  expect(press(atRow, 'enter').atEvent).toBe(10);
});

test('no other key ends the lecture or changes its current step', () => {
  const lost = press(opened, 'P', ']', 'S', 'esc', '+', '.', '5', '?', 'esc');
  expect(press(lost, 'space').atEvent).toBe(20);
});

test('E moves the text to the last step, except in a lecture', () => {
  const scenario: State = { ...opened, guide: { ...guide, isLecture: false } };
  expect(press(scenario, 'E')).toMatchObject({ atEvent: null, guide: { index: 2 } });
  expect(press(opened, 'E')).toMatchObject({ atEvent: null, guide: { index: 0 } });
});

test('Esc returns to the picture of a lecture, and then says how to leave', () => {
  expect(press(opened, '5', 'esc', 'esc')).toMatchObject({
    view: { stack: [], focus: 'nodes' },
    notice: { text: 'To leave the lecture, you must quit the program. Press q.' },
  });
});

test('the header gives no advice that a lecture would refuse', () => {
  const stuck = {
    ...facts,
    verdict: {
      ...facts.verdict,
      obstacle: { kind: 'no-value', unavailable: [] } as const,
      stuck: 'no client has a value to submit',
    },
  };
  expect(headlineText({ ...stuck, mayControl: true }, 200)).toContain('propose one');
  expect(headlineText({ ...stuck, mayControl: false }, 200)).not.toContain('propose one');
});

test.each([']', '['])('%s opens another step of the tour while the certificate is shown', (name) => {
  const overlay = { type: 'certificate', decree: null, offset: 0 } as const;
  const page: State = { ...opened, guide: null, openedTarget: { type: 'step', name: 'one-dies' }, overlay };
  const action = actionForKey({ type: 'key', name, text: null }, page, facts);
  if (action === null) expect.fail(`${name} does nothing`);
  expect(reduce(page, action, facts).commands).toMatchObject([{ type: 'open', to: { type: 'step' } }]);
});

test('the footer offers the home key in a question, but not in a lecture', () => {
  const hintsOf = (state: State) => availableBindings(state, facts).map(({ hint }) => hint);
  expect(hintsOf(opened)).not.toContain('home');
  expect(hintsOf({ ...opened, guide: { ...guide, isLecture: false } })).toContain('home');
});

test("the evidence has the client's request beside its wrong result", () => {
  const replay = replayScenario(readFileSync('gallery/remembers-last-sequence.txt', 'utf8'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  const feed = feedOf([...replay.trace, endRecordOf(replay.trace)]);
  const { timeline } = feed;
  const read = factsOf(feed).verdict.violations.find(({ text }) => text.includes('get a'));
  if (read === undefined) expect.fail('a stale read was expected');
  const records = [...timeline.recordsUntil(timeline.total)];
  const requests = timeline.eventsOfEvidence(read).senders.flatMap((event) => {
    const record = records[event - 1];
    return record?.kind === 'step' ? record.effects.filter(({ type }) => type === 'invoke') : [];
  });
  expect(requests).toMatchObject([{ operation: 'get a' }]);
});

test.each(['forgets-promise', 'applies-over-holes', 'counts-votes-without-digest'])(
  'two keys lead from the verdict of %s to the events that prove it, and a third to the whole screen',
  (bug) => {
    const replay = replayScenario(readFileSync(`gallery/${bug}.txt`, 'utf8'), createMachine);
    if (!replay.ok) expect.fail(replay.reason);
    const feed = feedOf([...replay.trace, endRecordOf(replay.trace)]);
    const run = factsOf(feed, {
      kind: 'recorded',
      endReason: 'over',
      verdict: sortAgreementFirst(feed.judge.verdict()),
    });
    const [violation] = run.verdict.violations;
    const keys = ['v', 'enter', 'enter'].map((name) => ({ type: 'key', name, text: null }) as const);
    const states = [{ ...initialState({ entries: [], columns: 100, rows: 30, nowMs: 0 }), screen: 'run' } as State];
    for (const key of keys) {
      const before = states.at(-1) as State;
      const action = actionForKey(key, before, run);
      if (action === null) expect.fail(`${key.name} does nothing`);
      states.push(reduce(before, action, run).state);
    }
    const [, page, proof, whole] = states;
    expect(page?.overlay).toMatchObject({ type: 'violation', index: 0 });
    const events = proof?.evidence?.steps[0]?.evidence?.proof ?? [];
    const proven = events.map((event) => [...feed.timeline.recordsUntil(event)].at(-1));
    expect(proven.map((record) => record?.sequence)).toEqual(violation?.evidence.map(({ sequence }) => sequence));
    expect(proof).toMatchObject({ atEvent: Math.max(...events), view: { stack: ['diagram'] } });
    expect(whole).toMatchObject({ evidence: null, atEvent: Math.max(...events), view: { stack: [], focus: 'nodes' } });
  },
);

test.each([
  { atEvent: 20, direction: 1, isLecture: false, to: 21 },
  { atEvent: 23, direction: 1, isLecture: false, to: 30 },
  { atEvent: 23, direction: 1, isLecture: true, to: 21 },
  { atEvent: 9, direction: -1, isLecture: false, to: 5 },
] as const)('from event $atEvent, a step by $direction goes to event $to', ({ atEvent, direction, isLecture, to }) => {
  const steps = [5, 10, 20, 21, 23, 30].map((event) => ({ text: '', event }));
  const guide = { title: '', steps, index: 2, isLecture };
  expect(stepGuide(stateAt(80, 24, { guide, atEvent }), direction).state.atEvent).toBe(to);
});
