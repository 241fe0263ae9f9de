/** Navigation from a verdict to the events that prove it. It uses the real store, which computes each past state. */
import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { endRecordOf } from '../../src/sim/scenario/verdict.js';
import { verdictSegment } from '../../src/tui/panes/header.js';
import { headlineOf } from '../../src/tui/picture/headline.js';
import { Store } from '../../src/tui/store.js';
import { momentExamplesOf } from '../../src/views/diagram/moments.js';
import { repeatTest } from '../repeats.js';
import { feedOf, screenOf, stateAt } from './scene.js';

function open(bug: string) {
  const replay = replayScenario(readFileSync(`gallery/${bug}.txt`, 'utf8'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  const feed = feedOf([...replay.trace, endRecordOf(replay.trace)]);
  const store = new Store({ initialState: stateAt(160, 40), now: () => 0, runCommand: () => {}, paint: () => {} });
  onTestFinished(() => store.close());
  store.showRun(feed, { kind: 'recorded', mayControl: false, ownsProcesses: false, endReason: 'over' });
  const press = (...names: readonly string[]): void => {
    for (const name of names) store.handleKeyPresses([{ type: 'key', name, text: name.length === 1 ? name : null }]);
  };
  const screen = (): string =>
    stripVTControlCharacters(screenOf(store.state, feed, store.facts, store.panes).join('\n'));
  return { feed, store, press, screen, violations: store.facts.verdict.violations };
}

const bugs = ['proposes-own-value', 'proposes-over-reports'];

repeatTest(bugs)('n and N visit all violations of %s, and their count stays the same', (bug) => {
  const { store, press, violations } = open(bug);
  expect(violations.length).toBeGreaterThan(1);
  press('v', 'enter');
  for (const [index, { text }] of violations.entries()) {
    expect(store.state.evidence).toMatchObject({ index, steps: { length: violations.length } });
    expect(store.state.evidence?.steps[index]?.text).toContain(text);
    expect(store.facts.verdict.violationCount).toBe(violations.length);
    expect(headlineOf(store.facts).trouble).toBe(text);
    press('n');
  }
  press('N');
  expect(store.state.evidence?.index).toBe(violations.length - 1);
});

test('in the past, v opens the violation that the first row names, which stays there beside its evidence', () => {
  const { store, press, violations } = open('forgets-promise');
  expect(violations[0]?.property).toBe('agreement');
  while (store.facts.verdict.violations[0]?.property === 'agreement') press('left');
  expect(verdictSegment(store.facts).words).toBe('VIOLATED promise-monotone');
  const [named] = store.facts.verdict.violations;
  press('v');
  expect(store.state.overlay).toEqual({ type: 'violation', index: violations.indexOf(named ?? expect.fail()) });
  press('enter');
  expect(verdictSegment(store.facts).words).toBe('VIOLATED promise-monotone');
});

test.each(bugs)('no violation of %s is listed twice', (bug) => {
  const { violations } = open(bug);
  expect(new Set(violations.map((each) => JSON.stringify(each))).size).toBe(violations.length);
});

repeatTest(bugs)('y shows both values of the violated decree of %s, from its page and its evidence', (bug) => {
  const { store, press, violations } = open(bug);
  const explained = { decree: 0, certificates: { length: 2 } };
  press('v', 'y');
  expect(store.state.overlay).toMatchObject({ type: 'certificate', decree: 0 });
  expect(store.facts.decisionReasons).toMatchObject(explained);
  press('v', 'enter', ...Array<string>(violations.findIndex(({ property }) => property === 'safe-at')).fill('n'), 'y');
  expect(store.facts.decisionReasons).toMatchObject(explained);
});

test.each(bugs)('the evidence of %s shows all votes of both quorums, marked, and no other node', (bug) => {
  const { feed, store, press, screen, violations } = open(bug);
  press('v', 'enter');
  const { proof = [], senders = [], nodes = [] } = store.state.evidence?.steps[0]?.evidence ?? {};
  const votes = [...feed.timeline.recordsUntil(feed.timeline.total)].filter(
    (record, index) =>
      [...proof, ...senders].includes(index + 1) &&
      record.kind === 'step' &&
      record.effects.some((effect) => effect.type === 'send' && effect.message.type.endsWith('accepted')),
  );
  expect(votes).toHaveLength(4);
  const shown = screen();
  for (const { text } of violations[0]?.evidence ?? []) expect(shown).toContain(`!! ${text}`);
  expect(/^│? +time ([^│\n]*)│?$/m.exec(shown)?.[1]?.trim().split(/ +/)).toHaveLength(nodes.length);
  expect(shown).not.toContain('○');
});

test('the examples of :goto come from the run', () => {
  const { timeline } = open('proposes-over-reports').feed;
  expect(momentExamplesOf(timeline.recordsUntil(timeline.total))).toMatch(
    /^a time \("2\.0s"\), a slot \("slot 0"\), a ballot \("1\.r\d"\), an event/,
  );
  expect(momentExamplesOf([])).toBe('a time ("2.0s"), an event ("event 92") or words from the event log');
});

test('the sentence about a no-op does not invent a membership change', () => {
  const texts = open('forgets-mark').feed.eventLog.lines.map(({ text }) => text);
  expect(texts).toContain('fills slots 0-1 with no-ops');
});
