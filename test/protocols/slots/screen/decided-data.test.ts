/** What the dashboard says that a node has decided and done: its last value, its store, and its lines of the log. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import { eventLogMatcher, shownLineMatcher } from '../../../../src/tui/panes/event-log-pane.js';
import { lastDecidedColumn } from '../../../../src/protocols/slots/screen/decided-data.js';
import { nodesOf } from '../../../../src/tui/state/facts.js';
import { storeAfter } from '../../../../src/protocols/log/view/replica-store.js';
import { createSlotsView } from '../../../../src/views/trace/slots.js';
import { factsOf, feedAt, press, stateAt } from '../../../tui/scene.js';

const submit = (atMs: number, value: string) => ({
  atMs,
  request: { type: 'propose', value, proposer: null, client: null } as const,
});
const feed = await feedAt('replicas', 60_000, [submit(40_000, 'put k v'), submit(45_000, 'append k w')]);
const facts = factsOf(feed);
const last = feed.slots.lastSlot ?? decreeNumber(0);
const log = { slots: feed.slots, app: 'kv', isBroken: false } as const;

test('the column "decided" shows the newest decided command of each replica', () => {
  const replicas = nodesOf(facts).filter(({ replica }) => replica !== null);
  const { text } = lastDecidedColumn((operation) => operation);
  expect(replicas.map((node) => text(node, facts, 20))).toEqual(Array(3).fill('slot 5: append k w'));
  expect(replicas.map((node) => text(node, facts, 14))).toEqual(Array(3).fill('5: append k w'));
});

test('a store is the result of the slots that the replica has executed, in any order of asking', () => {
  const valueAfter = (slot: number) => {
    const store = storeAfter(decreeNumber(slot), log);
    return store.kind === 'known' ? new Map(store.entries).get('k') : store.kind;
  };
  expect([last - 1, last, last - 2].map(valueAfter)).toEqual(['v', 'vw', undefined]);
});

test('a store is unknown if a command is missing, or if the replicas have a bug', () => {
  expect(storeAfter(last, { ...log, slots: createSlotsView(10) })).toEqual({ kind: 'missing-slot', slot: 0 });
  expect(storeAfter(last, { ...log, isBroken: true })).toEqual({ kind: 'broken' });
});

test('o on a follower shows its vote and its execution of each slot, which the whole log leaves out', () => {
  const follower = nodesOf(facts).find(({ replica }) => replica?.state === 'following')?.node ?? null;
  const state = stateAt(80, 24, { selected: follower });
  const shown = feed.eventLog.lines.filter(eventLogMatcher(press(state, facts, 'o').state)).map(({ text }) => text);
  expect(shown.filter((text) => text.startsWith('accepts '))).toHaveLength(last + 1);
  expect(shown).toContainEqual(expect.stringMatching(`executes ".*" \\(slot ${last}\\)`));
  expect(feed.eventLog.lines.filter(shownLineMatcher(state)).filter(({ isOwnWork }) => isOwnWork)).toEqual([]);
});

test('once a run has two decrees, lines about an older one name it', async () => {
  const a1 = nodeId(1);
  const { eventLog, turns } = await feedAt('run', 40_000, [
    { atMs: 15_000, request: { type: 'kill', node: a1 } },
    // These follow at once, since the clock does not go back.
    { atMs: 0, request: { type: 'next-decree' } },
    { atMs: 0, request: { type: 'next-decree' } },
    { atMs: 0, request: { type: 'restart', node: a1, wipe: false } },
  ]);
  const texts = eventLog.lines.map(({ text }) => text);
  expect(texts.find((text) => text.includes('on its disk'))).toContain('its vote for 210 in ballot 1.p0 (decree 0)');
  const prepares = texts.filter((text) => text.includes('prepares ballot')).map((text) => text.split('promises')[1]);
  expect(prepares.toSorted()).toEqual(['', ' (decree 1)', ' (decree 2)']);
  const chosen = turns.turningPoints.flatMap(({ change }) => (change.type === 'chosen' ? [change.isOneOfSeveral] : []));
  expect(chosen).toEqual([undefined, true, true]);
});
