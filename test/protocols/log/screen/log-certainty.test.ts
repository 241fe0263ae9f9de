/**
 * What the screen says is certain about a replicated log, and what is not: why a slot is decided, which properties are
 * unchecked, and which events were not recorded.
 */
import { describe, expect, test } from 'vitest';
import { currentPage, plainPageText } from '../../../../src/tui/screens/page.js';
import { PastView } from '../../../../src/tui/panes/past-view.js';
import type { State } from '../../../../src/tui/state/state.js';
import { stylePattern } from '../../../../src/tui/terminal/width.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { batch, c4, LogScript, r0, r1, r2, slotOf } from '../../../views/log-script.js';
import { factsOf, feedOf, press, screenOf, stateAt } from '../../../tui/scene.js';

const whole = feedOf(LogScript.whole().records);
const facts = factsOf(whole);

const textOf = (state: State, feed = whole): string =>
  screenOf(state, feed, factsOf(feed)).join('\n').replace(stylePattern, '');

describe('why a slot was decided', () => {
  const pageAfter = (state: State, selectedSlot: number | null, ...keys: string[]) => {
    const past = new PastView(whole);
    const { state: asked } = press(state, { ...facts, selectedSlot }, ...keys);
    const { decisionReasons } = past.shownState(asked, false);
    return { asked, page: currentPage(asked, factsOf(whole, { decisionReasons })) };
  };

  test.each([
    ['of the slot that is chosen in the slot view', stateAt(100, 30), 1, ['4', 'y'], 1],
    ['of the slot whose page is open', stateAt(100, 30), 0, ['4', 'enter', 'y'], 0],
    ['of the last slot that the selected replica executed', stateAt(100, 30, { selected: r1 }), null, ['y'], 5],
  ])('y shows the certificate %s', (_, state, selectedSlot, keys, slot) => {
    const { asked, page } = pageAfter(state, selectedSlot, ...keys);
    expect(asked.overlay).toMatchObject({ type: 'certificate', decree: slot });
    expect(page?.title).toMatch(new RegExp(`^Why .* was chosen in slot ${slot}$`));
    expect(page?.lines?.join('\n')).toMatch(/(?:was|were) chosen (?:together )?in slot/);
  });

  test.each([
    ['a client', stateAt(100, 30, { selected: c4 }), ['y'], 'press 4 to list the slots, select one, and press y'],
    ['nobody', stateAt(100, 30), ['y'], 'Select a slot first: press 4 to list the slots'],
  ])('y on %s says where to press it', (_, state, keys, sentence) => {
    expect(pageAfter(state, null, ...keys).asked.notice?.text).toContain(sentence);
  });

  test('y explains a chosen slot, but refuses an open slot and a trace without steps', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    script.votes(r0, '1.0', 0, batch(1, 'put x 1'));
    const open = factsOf(feedOf(script.records));
    expect(press(stateAt(100, 30), open, '4', 'y').state.notice?.text).toBe('Slot 0 is not decided yet.');
    script.votes(r1, '1.0', 0, batch(1, 'put x 1'));
    const chosen = feedOf(script.records);
    const { state: asked } = press(stateAt(100, 30), factsOf(chosen), '4', 'y');
    const { decisionReasons } = new PastView(chosen).shownState(asked, false);
    const page = currentPage(asked, factsOf(chosen, { decisionReasons }));
    expect(page?.title).toMatch(/^Why "put x 1" was chosen in slot 0$/);
    expect(page?.lines?.join('\n')).toContain('No node has learned the value yet');
    const { preset } = facts.cluster;
    if (preset === null) expect.fail('a run without a preset');
    const terse = { ...facts, cluster: { ...facts.cluster, preset: { ...preset, trace: 'decisions' as const } } };
    expect(press(stateAt(100, 30), terse, '4', 'y').state.notice?.text).toContain(
      'this run does not record each step of the nodes',
    );
  });
});

test('a slot that exists only in a snapshot is shown as decided, not as a hole', () => {
  const script = new LogScript();
  script.acts(r0, { type: 'snapshot', decree: slotOf(3), digest: 1, history: 2, installed: true });
  script.votes(r0, '1.0', 4, batch(1, 'put x 1'));
  const feed = feedOf(script.records);
  expect(textOf(stateAt(80, 24, { pane: 'slots' }), feed)).toMatch(/ 2 .*snapshot r0 +decided/);
  const { state } = press(stateAt(100, 30), factsOf(feed, { selectedSlot: 2 }), '4', 'enter');
  const page = currentPage(state, factsOf(feed));
  expect(page === null ? '' : plainPageText(page)).toMatch(
    /decided before this dashboard connected\. A snapshot has replaced the slot, so its\s+details are unknown/,
  );
});

test('a manually started log is not called safe before any replica has reported', () => {
  const script = new LogScript();
  script.records.splice(1);
  for (const node of [r0, r1, r2]) script.process(node, { type: 'not-reporting', how: 'not yet' });
  const [run, ...unheard] = script.records;
  const others = unheard.map((record, index) => ({ ...record, sequence: index + 1 }));
  if (run?.kind !== 'run') expect.fail('a trace without its run');
  const { configuration } = run.preset;
  const { log } = configuration;
  if (log === undefined) expect.fail('a log without settings');
  const alone = { ...configuration, clients: [], log: { ...log, joiners: [] } };
  const feed = feedOf([
    { ...run, byHand: true, preset: { ...run.preset, configuration: alone, clients: [] } },
    ...others,
  ]);
  const [verdict, sentence] = textOf(stateAt(100, 30), feed).split('\n');
  expect(verdict).toMatch(/^ *nothing to check yet/);
  expect(sentence).toContain('no replica has reported to this dashboard yet');
});

test('properties that the trace level cannot show are listed as not checked', () => {
  const pageAt = (trace: TraceLevel): string => {
    const [run, ...others] = LogScript.whole().records;
    if (run?.kind !== 'run') expect.fail('a trace without its run');
    const told = others.filter(({ kind }) => trace === 'steps' || kind === 'process');
    const report = { kind: 'facts', node: r0, incarnation: 1, sequence: 0, atMs: 1, facts: [] } as const;
    const feed = feedOf([
      { ...run, preset: { ...run.preset, trace } },
      ...told,
      ...(trace === 'steps' ? [] : [report]),
    ]);
    const page = currentPage(press(stateAt(160, 48), factsOf(feed), 'i').state, factsOf(feed));
    return `${textOf(stateAt(100, 30), feed).split('\n')[0]}\n${page === null ? '' : plainPageText(page)}`;
  };
  expect(pageAt('steps')).toMatch(/not checked +bank-total \(only for the application "bank"\)/);
  expect(pageAt('decisions')).toMatch(
    /^ +SAFE [\s\S]*not checked +.*linearizability.*\. These checks need a record of every step/,
  );
  expect(pageAt('counters')).toMatch(
    /^ +safety not checked [\s\S]*checked +no properties: the setting "trace=counters" records too few details/,
  );
});
