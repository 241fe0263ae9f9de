/** Keys and commands that move through a run's events, and the complete screen after each move. */
import { beforeAll, describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import type { RecordFeed } from '../../src/timeline/feed.js';
import { parseCommand } from '../../src/tui/keys/command-line.js';
import { currentPage } from '../../src/tui/screens/page.js';
import { PastView } from '../../src/tui/panes/past-view.js';
import type { State } from '../../src/tui/state/state.js';
import {
  factsOf,
  feedAt,
  feedOf,
  pastPaneRowsOf,
  pastScreenOf,
  press,
  stateAt,
  headerRows,
  footerRows,
  listRows,
} from './scene.js';

let feed: RecordFeed;
let total: number;
const run = stateAt(80, 24, { selected: nodeId(0) });

beforeAll(async () => {
  feed = await feedAt('run2', 12_000);
  total = feed.timeline.total;
});

/** Returns the facts that the store computes for this state. */
function seen(state: State, change: Partial<RunFacts> = {}): RunFacts {
  const { cluster, verdict, viewedEvent, decisionReasons, chosenProposal } = new PastView(feed).shownState(
    state,
    change.clockState === 'stopped',
  );
  return {
    ...factsOf(feed, {
      cluster,
      verdict,
      viewedEvent,
      decisionReasons,
      chosenProposal,
      elapsedMs: cluster.lastRecordAtMs,
    }),
    ...change,
  };
}

const simulated = { kind: 'simulated', clockState: 'stopped' } as const;
const running = { kind: 'simulated', clockState: 'running' } as const;
const recorded = { kind: 'recorded', mayControl: false } as const;
const press1 = (state: State, key: string, change: Partial<RunFacts> = {}) => press(state, seen(state, change), key);
const at = (event: number | null): State => ({ ...run, atEvent: event });

describe('keys', () => {
  test.each<[key: string, from: number, to: number | null]>([
    ['.', 100, 101],
    [',', 100, 99],
    ['>', 100, 200],
    ['<', 150, 50],
    ['<', 50, 1],
    ['E', 100, null],
    ['s', 100, null],
  ])('%s goes from event %i to %s in a recording', (key, from, to) => {
    expect(press1(at(from), key, recorded).state.atEvent).toBe(to);
  });

  test('the arrows move by steps in a recording, and the newest step ends in the present', () => {
    const before = press1(run, 'left', recorded).state;
    const twoBefore = press1(before, 'left', recorded).state;
    expect(twoBefore.atEvent).toBeLessThan((before.atEvent ?? 0) - 1);
    expect(press1(twoBefore, 'right', recorded).state.atEvent).toBe(before.atEvent);
    expect(press1(before, 'right', recorded).state.atEvent).toBeNull();
  });

  test('keys go back from the newest event, and between milestones', () => {
    expect(press1(run, ',', recorded).state.atEvent).toBe(total - 1);
    expect(press1(run, '<').state.atEvent).toBe(total - 100);
    expect(press1(run, '{').state.atEvent).toBe(feed.timeline.nextMilestone(total, -1));
    expect(press1(at(0), '}').state.atEvent).toBe(feed.timeline.nextMilestone(0, 1));
  });

  test('s freezes and unfreezes the view of a live run', () => {
    const frozen = press1(run, 's');
    expect([frozen.state.atEvent, frozen.commands]).toEqual([total, []]);
    expect(press1(frozen.state, 's').state.atEvent).toBeNull();
  });

  test('s stops and resumes a simulation, and stepping back stops it', () => {
    expect(press1(run, 's', running)).toMatchObject({ state: { atEvent: null }, commands: [{ change: 'stop' }] });
    expect(press1(run, 's', simulated)).toMatchObject({ state: { atEvent: null }, commands: [{ change: 'run' }] });
    expect(press1(at(5), 's', simulated)).toMatchObject({ state: { atEvent: null }, commands: [{ change: 'run' }] });
    expect(press1(run, ',', running)).toMatchObject({ state: { atEvent: total - 1 }, commands: [{ change: 'stop' }] });
  });

  test('stepping past the newest event advances a simulation, but not a live run', () => {
    expect(press1(run, '.', simulated).commands).toEqual([{ type: 'advance', fromEvent: null, eventCount: 1 }]);
    expect(press1(run, '>', simulated).commands).toEqual([{ type: 'advance', fromEvent: null, eventCount: 100 }]);
    expect(press1(at(total - 1), '>', simulated).commands).toEqual([
      { type: 'advance', fromEvent: total - 1, eventCount: 100 },
    ]);
    expect(press1(run, '.', running).commands).toEqual([
      { type: 'clock', change: 'stop' },
      { type: 'advance', fromEvent: null, eventCount: 1 },
    ]);
    expect(press1(at(total - 1), '.', simulated).state.atEvent).toBeNull();
    expect(press1(run, '.').state.notice?.text).toBe('This is the newest event. Left goes back.');
    expect(press1(at(1), ',').state.notice?.text).toBe('This is the first event.');
  });

  test('keys that change the cluster are refused in the past, with a hint to press E', () => {
    for (const key of ['X', 'z', 'd', '+', 'K']) {
      const { state, commands } = press1(at(100), key);
      expect(commands).toEqual([]);
      expect(state.notice?.text).toBe(
        'You are viewing the past (event 100), which cannot be changed. Press E to return to the present.',
      );
    }
    expect(press1(run, 'X', simulated).commands).toMatchObject([{ request: { type: 'kill' } }]);
  });

  test('the faults panel and the held messages allow stepping, and name the shown event', () => {
    const rowsOf = (state: State): string => listRows(state, seen(state, recorded)).join('\n');
    for (const [key, heading] of [
      ['B', 'No fault is in force at event'],
      ['h', 'No messages were being held at the time of event'],
    ] as const) {
      const opened = press1(at(100), key, recorded).state;
      expect(rowsOf(opened)).toContain(`${heading} 100`);
      const back = press1(opened, ',', recorded).state;
      expect([back.atEvent, back.overlay?.type]).toEqual([99, opened.overlay?.type]);
      expect(rowsOf(back)).toContain(`${heading} 99`);
      const now = press1(back, 'E', recorded).state;
      expect(rowsOf(now)).not.toMatch(/at event|\(s: resume\)/);
    }
  });

  test('a page stays open while the user steps', () => {
    const { state } = press1({ ...at(100), overlay: { type: 'node' } }, '.');
    expect(state).toMatchObject({ atEvent: 101, overlay: { type: 'node' } });
  });
});

describe('commands', () => {
  const parse = (text: string, state = at(100), change: Partial<RunFacts> = {}) =>
    parseCommand(text, state, seen(state, change));

  test('go to an event, to a time, step, stop and run', () => {
    const does = (text: string, state = at(100), change: Partial<RunFacts> = {}) => {
      const parsed = parse(text, state, change);
      if (!parsed.ok || parsed.effect === undefined) expect.fail(`"${text}" does nothing`);
      return parsed.effect(state, seen(state, change));
    };
    expect(does('event 120').state.atEvent).toBe(120);
    const atMs = feed.timeline.momentAt(200).record?.atMs ?? 0;
    const event = feed.timeline.eventAtTime(atMs);
    expect(does(`time ${atMs / 1_000}s`).state.atEvent).toBe(event);
    expect(does(`time ${atMs}ms`).state.atEvent).toBe(event);
    expect(does('step').state.atEvent).toBe(101);
    expect(does('back 20').state.atEvent).toBe(80);
    expect(does('now').state.atEvent).toBeNull();
    expect(does('run').state.atEvent).toBeNull();
    expect(does('run', run, simulated).commands).toEqual([{ type: 'clock', change: 'run' }]);
    expect(does('stop clock', run, running).commands).toEqual([{ type: 'clock', change: 'stop' }]);
    expect(parse('stop a3', run)).toMatchObject({ commands: [{ request: { type: 'stop', node: 3 } }] });
  });

  test('an event beyond what has been read of a recording is not called missing', () => {
    const reasonAt = (share: number) => parse('event 999999', run, { kind: 'recorded', readShare: () => share });
    expect(reasonAt(0.5)).toEqual({ ok: false, reason: 'Event 999999 is not read yet. Try again in a moment.' });
    expect(reasonAt(1)).toEqual({ ok: false, reason: expect.stringContaining('There is no event 999999') });
  });

  test.each([
    ['event x', 'Type an event number after "event", as in "event 120".'],
    ['event 999999', /^There is no event 999999 to go to: choose an event from 1 to \d+\.$/],
    [
      'time soon',
      'Type a time after "time", as in "time 1.25s" or "time 1:07". Times count from the start of the run.',
    ],
    ['step back', 'Type a number of events after "step", as in "step 100".'],
    ['now then', '"then" is not understood.'],
    ['kill a3', 'You are viewing the past (event 100), which cannot be changed. Press E to return to the present.'],
  ])('%s is refused', (text, reason) => {
    expect(parse(text)).toMatchObject({
      ok: false,
      reason: typeof reason === 'string' ? reason : expect.stringMatching(reason),
    });
  });
});

describe('the screen after an event', () => {
  test.each([
    [80, 24],
    [160, 48],
    [40, 10],
  ])('fits %i x %i, and shows the number of the event', { tags: 'slow' }, (columns, rows) => {
    for (const event of [1, 2, 60, 130, total - 5]) {
      const state = { ...stateAt(columns, rows), atEvent: event };
      const screen = pastScreenOf(state, feed, seen(state));
      expect(screen.length).toBe(rows);
      expect(screen.filter((row) => row.length > columns)).toEqual([]);
      expect(screen.join('\n')).toMatch(new RegExp(`event ${event}${columns < 60 ? '' : ` of ${total}`}\\b`));
    }
  });

  test('the cluster view and the header show the state at that event', () => {
    const decision = feed.timeline.nextMilestone(total, -1) ?? 0;
    expect(seen(at(decision)).cluster.chosenProposal).not.toBeNull();
    expect(seen(at(60)).cluster.chosenProposal).toBeNull();
    expect(headerRows(at(60), seen(at(60)), 3)[1]).toMatch(/^ {2}OPEN /);
  });

  test('a stopped simulation shows its newest event, and lists the step keys first', () => {
    const facts = seen(run, simulated);
    expect(headerRows(run, facts, 3)[0]).toMatch(new RegExp(`event ${total} of ${total} at \\S+ \\(s: resume\\)`));
    expect(footerRows(run, facts)[0]).toMatch(/ l loss {2}→ step {2}← back/);
    expect(seen(run, running).viewedEvent).toBeNull();
  });

  test('the message that the event received is visible, however long it was in flight', { tags: 'slow' }, () => {
    for (let event = 100; event < total; event += 9) {
      const { record, messages } = feed.timeline.momentAt(event);
      if (record?.kind !== 'step' || record.cause === null || record.cause.from === record.node) continue;
      const { cause, node } = record;
      const about = messages.messages.find(
        ({ key, to }) => to === node && key.from === cause.from && key.step === cause.step && key.part === cause.part,
      );
      if (about === undefined || about.message.type.endsWith('-ack')) continue;
      const state: State = stateAt(160, 14, { pane: 'messages', atEvent: event });
      const link = `[a-z]${about.key.from}→ [a-z]${about.to}`;
      const row = `${(about.sentAtMs / 1_000).toFixed(3)} +${link} +${about.message.type}`;
      expect(pastPaneRowsOf(state, feed, seen(state)).join('\n')).toMatch(new RegExp(row));
    }
  });

  test('an event without a log line is still shown in the log pane', { tags: 'slow' }, () => {
    for (let event = 1; event < 200; event++) {
      const { viewedEvent } = seen(at(event));
      expect(viewedEvent?.text).not.toBe('');
      if (viewedEvent?.hasNoLogLine !== true) continue;
      const state = { ...stateAt(160, 48), atEvent: event };
      expect(pastPaneRowsOf(state, feed, seen(state)).join('\n')).toContain(
        `${viewedEvent.nodeLabel.padEnd(3)} ${viewedEvent.text}`,
      );
    }
  });
});

describe('the page that explains a decision (y)', () => {
  const open = (state: State, change: Partial<RunFacts> = {}): State => press1(state, 'y', change).state;
  const page = (state: State) => currentPage(state, seen(state));

  test('a decided node has a certificate', () => {
    const { title, lines } = page(open(run)) ?? expect.fail('no page');
    expect(title).toMatch(/^Why \d+ was chosen in decree 0$/);
    expect(lines?.join('\n')).toMatch(
      /was chosen in decree 0 \(one instance of Paxos\) at [\s\S]*in\s+ballot\s[\s\S]*Where the value comes from/,
    );
  });

  test('a node that has not decided yet has no certificate', () => {
    expect(open(at(60)).notice?.text).toBe('p0 has not decided at this point of the run.');
    expect(open({ ...at(60), selected: null }).notice?.text).toBe('Nothing is chosen at this point of the run.');
  });

  test('in the past it names the event, and lists the nodes that knew the decision', () => {
    const last = open(at(total - 1));
    const knowers = (state: State): number =>
      page(state)?.lines?.filter((line) => line.includes('learned the value')).length ?? 0;
    expect(page(last)?.title).toContain(`as of event ${total - 1}`);
    expect(knowers(last)).toBeGreaterThan(0);
  });

  test.each([
    [60, false],
    [80, true],
  ])('it explains both of two decided values; side by side at %i columns: %s', (columns, isBeside) => {
    const broken = feedOf([...feed.timeline.recordsUntil(total)].map(decidesAnother));
    const past = new PastView(broken);
    const state: State = { ...stateAt(columns, 48), overlay: { type: 'violation', index: 0 } };
    const facts = (now: State): RunFacts => {
      const { cluster, verdict, viewedEvent, decisionReasons, chosenProposal } = past.shownState(now, false);
      return factsOf(broken, { cluster, verdict, viewedEvent, decisionReasons, chosenProposal });
    };
    expect(facts(state).verdict.violations[0]?.property).toBe('learned-means-chosen');
    const opened = press(state, facts(state), 'y').state;
    const shown = currentPage(opened, facts(opened));
    expect(shown?.title).toMatch(/^Why .*another.* were both decided in decree 0$/);
    const text = shown?.lines?.join('\n') ?? '';
    expect(/ │ A node treated "another" as decided\b/.test(text)).toBe(isBeside);
    expect(/^A node treated "another" as decided in/m.test(text)).toBe(!isBeside);
  });

  test('it scrolls to its end and back', () => {
    const opened = { ...open({ ...run, rows: 10 }), rows: 10 };
    const down = press1(opened, 'G').state;
    expect(down.overlay).toMatchObject({ offset: (page(opened)?.lines?.length ?? 0) - 7 });
    expect(press1(down, 'g').state.overlay).toMatchObject({ offset: 0 });
  });
});

/** Changes the value that the learner l6 decides. */
function decidesAnother(record: TraceRecord): TraceRecord {
  if (record.kind !== 'step' || record.node !== 6) return record;
  const effects = record.effects.map((effect) =>
    effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: 'another' } } : effect,
  );
  return { ...record, effects };
}
