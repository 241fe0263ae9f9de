/** Screens as plain text, at every size, for several moments of a run. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Violation } from '../../src/checker/verdict/verdict.js';
import { printable } from '../../src/views/words/printable.js';
import { helpLines } from '../../src/tui/help.js';
import { shortStates } from '../../src/tui/picture/cards.js';
import { currentPage } from '../../src/tui/screens/page.js';
import {
  factsOf,
  feedAt,
  misfitsOf,
  press,
  screenOf,
  stateAt,
  widthOf,
  headerRows,
  pageRows,
  helpRows,
} from './scene.js';

const evidence = { node: nodeId(6), incarnation: 1, sequence: 9, atMs: 1_500, text: 'l6 decided 55' };
const violation: Violation = {
  property: 'agreement',
  text: 'l6 decided 55 and l7 decided 56',
  evidence: [evidence, { ...evidence, node: nodeId(7), text: 'l7 decided 56' }],
};
const violated = {
  state: 'violated',
  violations: [violation],
  violationCount: 3,
  unknown: [],
  pending: 0,
  pendingSinceMs: null,
  stuck: null,
};

describe('a screen', () => {
  test('has the exact number of rows, and no row that is too wide', { tags: 'slow' }, async () => {
    const keys = [[], ['p'], ['q'], ['tab'], ['w'], ['G', 'f', 'a', 'enter'], ['F', 'tab', 'tab']];
    expect(misfitsOf(await feedAt('run2', 12_000), nodeId(3), keys)).toEqual([]);
  });

  test("shows every node's role and decided value at 80x24", async () => {
    const feed = await feedAt('run2', 14_000);
    const text = screenOf(stateAt(80, 24), feed).join('\n');
    const { chosenProposal } = feed.cluster;
    for (const { label } of feed.cluster.nodes.values()) expect(text).toMatch(new RegExp(`\\b${label}\\b`));
    expect(text).toMatch(/a3 +acceptor +up/);
    expect(text.match(new RegExp(`= ${chosenProposal?.value}\\b`, 'g'))?.length).toBeGreaterThanOrEqual(13);
    expect(text).toMatch(new RegExp(`DECIDED ${chosenProposal?.value} .* all learners and clients know`));
    expect(text).toContain('SAFE');
  });

  test('shows beside the verdict how much of a recording is read, even when narrow', async () => {
    const feed = await feedAt('replicas', 12_000);
    const headAt = (columns: number, rows: number, read: number): string =>
      headerRows(stateAt(columns, rows), factsOf(feed, { kind: 'recorded', readShare: () => read }), rows).join('\n');
    for (const rows of [1, 2, 3]) {
      for (const columns of [40, 80]) expect(headAt(columns, rows, 0.528)).toMatch(/ SAFE [ ·]+53 % read/);
      expect(headAt(80, rows, 0.004)).toContain(' <1 % read');
      expect(headAt(80, rows, 1)).not.toContain('% read');
    }
  });

  test('marks the leader and killed, paused and wiped nodes without colours', async () => {
    const feed = await feedAt('run2', 20_000, [
      { atMs: 12_000, request: { type: 'kill', node: nodeId(3) } },
      { atMs: 12_000, request: { type: 'pause', node: nodeId(4) } },
      { atMs: 12_000, request: { type: 'kill', node: nodeId(5) } },
      { atMs: 13_000, request: { type: 'restart', node: nodeId(5), wipe: true } },
      { atMs: 13_000, request: { type: 'loss', node: nodeId(0), lossRatio: 0.2 } },
    ]);
    const text = screenOf(stateAt(120, 48), feed).join('\n');
    expect(text).toMatch(/ x a3 +acceptor +killed/);
    expect(text).toMatch(/ z a4 +acceptor +paused/);
    expect(text).toMatch(/a5 .*wiped: no vote/);
    expect(text).toMatch(/p0 .*loss 20%/);
    expect(text).toMatch(/ E l10/);
  });

  test('scrolls the table with the selection if not all nodes fit', async () => {
    const feed = await feedAt('run2', 12_000);
    const text = screenOf(stateAt(44, 12, { selected: nodeId(18) }), feed).join('\n');
    expect(text).toContain('c18');
    expect(text).toMatch(/lines \d+ to 19 of 19/);
  });

  test('shows the messages only when they are asked for', async () => {
    const feed = await feedAt('run2', 12_000);
    const wide = screenOf(stateAt(160, 40), feed).join('\n');
    expect(wide).not.toContain('delivered');
    const low = screenOf(stateAt(80, 24, { pane: 'messages' }), await feedAt('run2', 3_000)).join('\n');
    expect(low).toMatch(/\[3 Messages\]/);
    expect(low).toMatch(/p\d+ *→ +a\d +(prepare|accept) /);
    expect(low).not.toMatch(/\[2 Log\]/);
  });

  test('prints no control characters from a proposed value', async () => {
    const value = 'x\u001b[31m\u001b]0;title\u0007\r\ny';
    const feed = await feedAt('run', 30_000, [
      { atMs: 100, request: { type: 'propose', value, proposer: null, client: null } },
    ]);
    for (const columns of [60, 80, 120]) {
      for (const row of screenOf(stateAt(columns, 30), feed)) expect(row).not.toMatch(/[\u0000-\u001f\u007f]/);
    }
  });

  test('cuts by display width', async () => {
    const value = '漢字漢字漢字漢字漢字漢字漢字👩‍👩‍👧';
    const feed = await feedAt('run', 30_000, [
      { atMs: 100, request: { type: 'propose', value, proposer: null, client: null } },
    ]);
    expect(screenOf(stateAt(80, 24), feed).filter((row) => widthOf(row) > 80)).toEqual([]);
  });
});

describe('the header', () => {
  test('says safe, unknown or VIOLATED with the property, in words', async () => {
    const feed = await feedAt('run2', 12_000);
    const facts = factsOf(feed);
    const header = (verdict: typeof facts.verdict): string =>
      headerRows(stateAt(80, 24), { ...facts, verdict }, 3).join('\n');
    expect(header(facts.verdict)).toContain(' SAFE ');
    const unknown = { ...facts.verdict, state: 'unknown', unknown: ['records of a4 are missing'] } as const;
    expect(header(unknown)).toMatch(/unknown[\s\S]*unknown: records of a4 are missing/);
    const waiting = { ...facts.verdict, pending: 7, pendingSinceMs: facts.elapsedMs - 2_000 };
    expect(header(waiting)).toMatch(/safe so far[\s\S]*7 events are not checked yet/);
    expect(header({ ...facts.verdict, ...violated, state: 'violated' })).toContain(
      'VIOLATED agreement (v: 3 violations)',
    );
  });

  test('says why nothing is decided', async () => {
    const feed = await feedAt('minority', 40_000);
    const header = headerRows(stateAt(120, 24), factsOf(feed), 3).join('\n');
    expect(header).toMatch(/BLOCKED 55 or 56 {2}no quorum: /);
  });

  test('in one row still says the verdict, the preset and the decision', async () => {
    const facts = factsOf(await feedAt('run2', 14_000));
    expect(headerRows(stateAt(60, 10), facts, 1)).toEqual([expect.stringMatching(/SAFE +· +DECIDED \d+ +· run2/)]);
  });
});

describe('pages', () => {
  test('the violation page shows both pieces of evidence and their source records', async () => {
    const known = factsOf(await feedAt('run2', 12_000));
    const facts = { ...known, verdict: { ...known.verdict, ...violated, state: 'violated' as const } };
    const { state } = press(stateAt(80, 24), facts, 'v');
    const page = currentPage(state, facts);
    const text = page === null ? '' : pageRows(page, 80, 23).join('\n');
    expect(text).toContain('l6 decided 55');
    expect(text).toContain('l7 decided 56');
    expect(text).toContain('reported by l6 at 0:01.500');
  });

  test('the help fits and scrolls at 40x10', { tags: 'slow' }, () => {
    for (const offset of [0, 10, 1_000]) {
      const rows = helpRows(offset, 40, 9);
      expect(rows.length).toBe(9);
      for (const row of rows) expect(widthOf(row)).toBeLessThanOrEqual(40);
    }
    expect(helpRows(1_000, 80, 23).at(-1)).toBe(helpRows(1, 80, 1_000).findLast((row) => row.trim() !== ''));
  });

  test.each([40, 160])('the help cuts no key, term or command at %i columns', { tags: 'slow' }, (columns) => {
    const text = helpRows(1, columns, 2_500).join('\n');
    expect(text).toContain('all learned');
    expect(text).toContain('accept-respects-promise');
    expect(text).not.toContain('…');
  });
});

test.each([...new Set(Object.values(shortStates)), 'cut', 'loss'])('the help explains the short word %s', (word) => {
  expect(helpLines(`${word} small card`).flatMap(({ keys }) => keys.split(', '))).toContain(word);
});

test('a sentence with control characters loses no letter', async () => {
  const feed = await feedAt('duel', 1_000);
  const value = `${'\u0007\u001b[31m'.repeat(4)}value that somebody proposed`;
  const text = `l6 decided ${value}, and l7 decided another one`;
  const facts = factsOf(feed, {
    verdict: { ...feed.judge.verdict(), state: 'violated', violations: [{ ...violation, text }] },
  });
  const rows = headerRows(stateAt(160, 24), facts, 2).map(stripVTControlCharacters);
  expect(rows[1]?.trim()).toBe(`VIOLATED  ${printable(text)}`);
});

test('the winner of the ring election has a mark of its own, and the leader of a log has L', {
  tags: 'slow',
}, async () => {
  const marksOf = async (preset: string): Promise<readonly string[]> => {
    const rows = screenOf(stateAt(120, 48), await feedAt(preset, 12_000)).map(stripVTControlCharacters);
    return rows.flatMap((row) => /^[› ]([EL]) (\w+) /.exec(row)?.[1] ?? []);
  };
  expect([await marksOf('run2'), await marksOf('replicas')]).toEqual([['E'], ['L']]);
  expect(helpLines('ring election').map(({ keys }) => keys)).toContain('E');
});

test('a ballot that lost is not called chosen, and the page of a node has only the rows of its role', async () => {
  const facts = factsOf(await feedAt('run2', 20_000));
  const rowsOf = (node: number) =>
    currentPage(press(stateAt(80, 24, { selected: nodeId(node) }), facts, 'enter').state, facts)?.rows ?? [];
  const ballots = [0, 1, 2].map((node) => rowsOf(node).find(({ name }) => name === 'ballot')?.text);
  expect(ballots).toEqual(['2.p0 (given up)', '2.p1 (given up)', '1.p2 (chosen)']);
  const namesOf = (node: number) =>
    rowsOf(node).flatMap(({ name }) => /^(?:ballot|promised|accepted|request)$/.exec(name ?? '') ?? []);
  expect([0, 3, 6, 11].map(namesOf)).toEqual([['ballot'], ['promised', 'accepted'], [], ['request']]);
  // A broken version may not reject them.
  expect(rowsOf(3).find(({ name }) => name === 'promised')?.text).toMatch(/^ballot \S+ \(must reject lower ballots\)$/);
});

test('the diagram describes the first messages of a replicated log in sentences', async () => {
  const feed = await feedAt('replicas', 3_000);
  const text = screenOf(press(stateAt(160, 60), factsOf(feed), '5').state, feed).join('\n');
  expect(text).toContain('r0 asks if a cluster already exists');
  expect(text).toContain('r1 replies that its disk is empty');
  expect(text).toContain('r1 replies that it does not hear from a leader');
});
