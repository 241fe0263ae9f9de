/** How the screen shows a worker that does not answer its supervisor. */
// @module-tag slow
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { nodesUp } from '../../src/tui/panes/nodes-up.js';
import { nodeNamed } from '../../src/tui/state/facts.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { isInLogOf } from '../../src/views/sentences/line-filter.js';
import { factsOf, feedOf, headline, press, screenOf, stateAt } from './scene.js';
import { paintedOf, textOf } from './picture/painted.js';
import { openDashboard } from './simulated-dashboard.js';

const a1 = nodeId(1);
const warning = 'a1 is not responding: no answer for 3 s';

/** In `run`, a proposal has just been made. Returns a function that adds notes about the only acceptor. */
async function startRun() {
  const { type, pass, records } = await openDashboard('run');
  for (let second = 0; second < 10; second++) await pass(1_000);
  await type('p', ...'tea', 'enter');
  await pass(100);
  const atMs = records.at(-1)?.atMs ?? 0;
  const sequence = records.filter(({ node }) => node === null).length;
  const note = { kind: 'note', node: null, incarnation: 1, atMs, level: 'warning', text: warning } as const;
  return (...notes: readonly { readonly withdraws?: string }[]): readonly TraceRecord[] => [
    ...records,
    ...notes.map((each, index) => ({ ...note, sequence: sequence + index, notResponding: a1, ...each })),
  ];
}

function shownOf(records: readonly TraceRecord[]) {
  const feed = feedOf(records);
  const facts = factsOf(feed);
  return {
    picture: textOf(paintedOf(facts, 78, 12)),
    tableRow: screenOf(stateAt(80, 24), feed, facts).find((row) => row.includes('acceptor  ')),
    firstRow: nodesUp(facts.cluster).text,
    secondRow: headline(facts),
    verdict: facts.verdict,
  };
}

test('its card, the table and both rows say so, and the verdict is the same', async () => {
  const recordsWith = await startRun();
  expect(shownOf(recordsWith({}))).toEqual({
    picture: expect.stringMatching(/a1 .*not responding/),
    tableRow: expect.stringMatching(/\? a1 +acceptor +not responding/),
    firstRow: '0 of 1 acceptor up',
    secondRow: expect.stringContaining('a1 is not responding'),
    verdict: shownOf(recordsWith()).verdict,
  });
});

test('nothing of that is left when it answers again', async () => {
  const recordsWith = await startRun();
  expect(shownOf(recordsWith({}, { withdraws: warning }))).toEqual(shownOf(recordsWith()));
});

test("the warning is in the node's own log", async () => {
  const recordsWith = await startRun();
  const log = createEventLog(100);
  for (const record of recordsWith({})) log.fold(record);
  expect(log.lines.findLast((line) => isInLogOf(line, a1))?.text).toBe(warning);
});

test('r restarts it, though it refuses a node that runs', async () => {
  const recordsWith = await startRun();
  const commandsOf = (records: readonly TraceRecord[]) =>
    press(stateAt(80, 24, { selected: a1 }), factsOf(feedOf(records)), 'r').commands;
  expect(commandsOf(recordsWith())).toEqual([]);
  expect(commandsOf(recordsWith({}))).toMatchObject([{ request: { type: 'restart', node: a1 } }]);
});

test.each([
  ['run3', 'c5', { client: 6 }],
  ['replicas', 'c3', { client: null }],
])('in %s, a typed value avoids %s while it is not responding, even if selected', async (preset, label, wanted) => {
  const { records, pass } = await openDashboard(preset);
  await pass(100);
  const node = nodeNamed(factsOf(feedOf(records)), label)?.node ?? a1;
  const { atMs = 0 } = records.at(-1) ?? {};
  const sequence = records.filter((record) => record.node === null).length;
  const note = { kind: 'note', node: null, incarnation: 1, atMs, sequence, level: 'warning', text: '' } as const;
  const facts = factsOf(feedOf([...records, { ...note, notResponding: node }]));
  const { commands } = press(stateAt(80, 24, { selected: node }), facts, 'p', ...'get', 'space', 'a', 'enter');
  expect(commands).toMatchObject([{ request: wanted }]);
});
