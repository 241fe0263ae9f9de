/** Screens and keys of an atomic broadcast. */
import { describe, expect, test } from 'vitest';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { currentPage, plainPageText } from '../../../../src/tui/screens/page.js';
import type { RunFacts } from '../../../../src/tui/state/facts.js';
import type { State } from '../../../../src/tui/state/state.js';
import { stylePattern } from '../../../../src/tui/terminal/width.js';
import { PastView } from '../../../../src/tui/panes/past-view.js';
import { factsOf, feedAt, feedOf, misfitsOf, press, screenOf, stateAt } from '../../../tui/scene.js';

const [c1, p1, a1, l1] = [
  nodeInGroup('clients', 1),
  nodeInGroup('proposers', 1),
  nodeInGroup('acceptors', 1),
  nodeInGroup('learners', 1),
];
/** The run at normal pace. All values are learned within 60 s. */
const whole = await feedAt('multicast', 60_000);
const facts = factsOf(whole);
const begun = await feedAt('multicast-catch-up', 1_000);

const textOf = (state: State, feed = whole): string =>
  screenOf(state, feed, factsOf(feed)).join('\n').replace(stylePattern, '');

const typed = (state: State, text: string): State =>
  press(state, facts, ...[...text].map((character) => (character === ' ' ? 'space' : character))).state;

function submitted(text: string, state: State = stateAt(100, 30)): unknown {
  const { state: after, commands } = press(typed(press(state, facts, 'p').state, text), facts, 'enter');
  const [command] = commands;
  if (command?.type === 'request') return command.request;
  return after.overlay?.type === 'input' ? after.overlay.problem : null;
}

describe('a screen of an atomic broadcast', () => {
  test('has the exact number of rows, and no row that is too wide', { tags: 'slow' }, () => {
    const keys = [[], ['4'], ['4', 'k', 'k'], ['p'], ['tab', 'tab'], ['enter'], ['4', 'enter']];
    expect(misfitsOf(whole, l1, keys)).toEqual([]);
  });

  test.each([80, 100, 108, 132, 160])('at %s columns no two titles of the table touch', (columns) => {
    const title = textOf(stateAt(columns, 48))
      .split('\n')
      .find((row) => row.includes(' role '));
    const words = ['node', 'role', 'state', 'ballot', 'promised', 'decided', 'submitted', 'done', 'learned'];
    if (columns > 80) words.push('lag');
    expect(title?.trim().split(/\s+/)).toEqual(expect.arrayContaining(words));
  });

  test('shows the numbers of each role, ballots with proposer names, and the leader', () => {
    const rows = textOf(stateAt(132, 40)).split('\n');
    const rowOf = (label: string): string => rows.find((row) => new RegExp(`^.. ${label} `).test(row)) ?? '';
    const ballot = facts.cluster.leader === p1 ? 'p1' : 'p2';
    expect(rowOf(ballot)).toMatch(new RegExp(`^.L ${ballot} +leader +up .* \\d+\\.${ballot} `));
    expect(rowOf('a1')).toMatch(new RegExp(`acceptor +up .* \\d+\\.${ballot} +slot 19: \\d+ `));
    expect(rowOf('c1')).toMatch(/client +up .* 100 +100 /);
    expect(rowOf('l1')).toMatch(/learner +up .* 200 /);
  });

  test('has the count, the leader and the checks in the second row', () => {
    expect(textOf(stateAt(120, 30))).toMatch(/LEARNED 200 of 200 .* p\d leads · output OK/);
  });

  test('shows the three checks by their names, with counts', () => {
    const text = textOf(stateAt(80, 24));
    expect(text).toMatch(/ same order +OK +200 lines identical at l1 and l2/);
    expect(text).toMatch(/ only proposed +OK +200 of 200 learned values were proposed/);
    expect(text).toMatch(/ all learned +OK +l1 has 200 of 200 values, l2 has 200/);
    expect(textOf(stateAt(80, 20))).toContain('same order: OK');
  });

  test('says that the checks need a fuller trace, and keeps its number of rows', async () => {
    const counted = await feedAt('multicast', 5_000, [], 'counters');
    for (const rows of [20, 24]) {
      const screen = screenOf(stateAt(80, rows), counted, factsOf(counted));
      expect(screen).toHaveLength(rows);
      expect(screen.join('\n')).toContain("the learners' output is not recorded; start the run with --set trace=steps");
    }
  });

  test('marks nodes that the preset starts later', () => {
    expect(textOf(stateAt(132, 40), begun)).toMatch(/\n - l2 +learner +later /);
  });

  test('counts acceptors and learners in the slots', () => {
    expect(textOf(press(stateAt(60, 24), facts, '4').state)).toMatch(/ 3\/3 +decided +2\/2/);
    const wide = textOf(press(stateAt(160, 48), facts, '4').state);
    expect(wide).toMatch(/accepted +state +learned/);
    expect(wide).toMatch(/a1 a2 a3 +decided +l1 l2/);
  });
});

function pageText(selected: typeof c1, feed = whole): string {
  const { state } = press(stateAt(100, 30, { selected }), factsOf(feed), 'enter');
  const page = currentPage(state, factsOf(feed));
  return page === null ? '' : plainPageText(page);
}

describe('the page of a node', () => {
  test('shows the details of its role', () => {
    expect(pageText(c1)).toMatch(/values +100: 100 answered\n.*when the first learner prints it/);
    expect(pageText(p1)).toMatch(/leader +(yes|no, it follows another proposer)\nballot +\d+\.p\d/);
    expect(pageText(a1)).toMatch(
      new RegExp(
        'voting +yes: this acceptor is a member of the cluster, so its votes count\n' +
          'members +a1 a2 a3; any 2 of these acceptors are a quorum',
      ),
    );
    expect(pageText(l1)).toMatch(/learned +200 values since this learner started\nlag +none\n/);
    expect(pageText(nodeInGroup('learners', 2), begun)).toContain('not started yet');
  });
});

describe('the warning that a wiped acceptor may start a second broadcast', () => {
  const a2 = nodeInGroup('acceptors', 2);
  const kill = { atMs: 59_000, request: { type: 'kill', node: a2 } } as const;
  const asked = (key: string, now: RunFacts): string => {
    const { state, commands } = press(stateAt(132, 40, { selected: a2 }), now, key);
    return state.overlay?.type === 'question' ? state.overlay.text : `${commands.length} commands`;
  };
  /** Returns the facts as if the acceptors had no disks. */
  const inMemory = (now: RunFacts): RunFacts => {
    const { preset } = now.cluster;
    return preset === null
      ? now
      : {
          ...now,
          cluster: {
            ...now.cluster,
            logView: now.cluster.logView,
            learnedValues: now.cluster.learnedValues,
            preset: { ...preset, storage: 'memory' },
          },
        };
  };

  test('appears if only two of three acceptors started, and a wipe asks first', async () => {
    const two = await feedAt('multicast-2-acceptors', 60_000, [kill]);
    expect(textOf(stateAt(132, 24), two)).toContain('every quorum needs a1 and a2');
    expect(pageText(a1, two)).toMatch(/warning +if one more acceptor loses its data/);
    const now = factsOf(two);
    expect(asked('r', now)).toBe('1 commands');
    expect(asked('R', now)).toMatch(
      /^Restart a2 with its disk wiped\? This is unsafe\. .* could form a quorum and overwrite a decision/,
    );
    expect(asked('r', inMemory(now))).toMatch(
      /^Restart a2 without its memory\? This is unsafe\. .* could form a quorum and overwrite a decision/,
    );
  });

  test('does not appear if all three are members, until one of them is wiped', { tags: 'slow' }, async () => {
    expect(textOf(stateAt(132, 40))).not.toContain('unsafe to wipe');
    expect(pageText(a1)).not.toContain('if one more acceptor loses its data');
    const now = factsOf(await feedAt('multicast', 60_000, [kill]));
    expect(asked('R', now)).toBe(
      'Restart a2 with its disk wiped? The node will forget everything, including any promises, so it will ' +
        'not vote.',
    );
    expect([asked('r', now), asked('r', inMemory(now))]).toEqual(['1 commands', '1 commands']);
    const wipe = { atMs: 59_500, request: { type: 'restart', node: a2, wipe: true } } as const;
    expect(textOf(stateAt(132, 40), await feedAt('multicast', 60_000, [kill, wipe]))).toContain(
      'unsafe to wipe an acceptor',
    );
  });
});

describe('y', () => {
  test.each([p1, a1, l1])('on node %i explains the last decided slot, and quotes its values', (selected) => {
    const { state } = press(stateAt(80, 24, { selected }), facts, 'y');
    const { decisionReasons } = new PastView(whole).shownState(state, false);
    const page = currentPage(state, factsOf(whole, { decisionReasons }));
    const slot = facts.cluster.logView?.lastDecidedSlot;
    expect(page?.title).toMatch(new RegExp(`^Why a batch of \\d+ values was chosen in slot ${slot}$`));
    expect(page?.lines?.[0]).toMatch(/^"\d+", "\d+", "\d+" and \d+ more were chosen together in slot/);
  });

  test('on an acceptor says that no slot is decided yet', async () => {
    const early = factsOf(await feedAt('multicast', 1_000));
    expect(press(stateAt(80, 24, { selected: a1 }), early, 'y').state.notice?.text).toBe('No slot is decided yet.');
  });
});

describe('p', () => {
  test('submits any line, at the selected client or the first', () => {
    const request = { type: 'propose', proposer: null, client: null, requestId: 'typed' };
    expect(submitted('put x')).toEqual({ ...request, value: 'put x' });
    expect(submitted('grüße')).toEqual({ ...request, value: 'grüße' });
    expect(submitted('9', stateAt(100, 30, { selected: c1 }))).toEqual({ ...request, value: '9', client: c1 });
  });

  test('refuses an empty line', () => {
    expect(submitted(' ')).toBe('Type a value, such as 99.');
  });

  test('is suggested when the user presses the key for load or for the next decree', () => {
    const said = (key: string): string => press(stateAt(100, 30), facts, key).state.notice?.text ?? '';
    expect(said('b')).toBe('The load generator is not available for an atomic broadcast. Press p to submit one value.');
    expect(said('d')).toBe(
      'In an atomic broadcast, each new value goes into a slot automatically. Press p to submit a value.',
    );
  });
});

test('an empty feed has no checks', () => {
  expect(factsOf(feedOf([])).cluster.learnedValues).toBeNull();
});
