/**
 * Forks (copies) the views of a replicated log at any event. A fork must behave like a view that processed all records
 * itself, and must not change the original.
 */
import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { createClusterView } from '../../../../src/views/cluster/cluster-view.js';
import { createSlotsView } from '../../../../src/views/trace/slots.js';
import { chartsOf } from '../../../../src/views/charts/charts.js';
import { createTrafficView } from '../../../../src/views/trace/traffic.js';
import { presetNamed } from '../../../tui/scene.js';
import { createWorldSession } from '../../../tui/world-session.js';
import { LogScript } from '../../../views/log-script.js';

const slotsMax = 20;

type Fold = { fold(record: TraceRecord): void; fork(): Fold; readonly seen: () => unknown };

function logFold(view = createEventLog(60)): Fold {
  return { fold: (record) => view.fold(record), fork: () => logFold(view.fork()), seen: () => [...view.lines] };
}

function tableFold(view = createClusterView()): Fold {
  const nodes = (): unknown => [...view.nodes.values()].map((node) => ({ ...node }));
  return {
    fold: (record) => view.fold(record),
    fork: () => tableFold(view.fork()),
    seen: () => [
      view.leader,
      view.logView?.lastDecidedSlot,
      view.logView?.configurations,
      nodes(),
      [view.requests.asked, view.requests.answered, view.requests.waiting, view.requests.oldestWaiting()],
      view.recentAnswers.figuresAt(26_000),
    ],
  };
}

function slotsFold(view = createSlotsView(slotsMax)): Fold {
  const slots = (): unknown => Array.from({ length: slotsMax * 2 }, (_, index) => view.slotAt(view.firstSlot + index));
  return {
    fold: (record) => view.fold(record),
    fork: () => slotsFold(view.fork()),
    seen: () => [view.firstSlot, view.lastSlot, view.droppedSlots, slots()],
  };
}

function trafficFold(view = createTrafficView()): Fold {
  return {
    fold: (record) => view.fold(record),
    fork: () => trafficFold(view.fork()),
    seen: () => [
      chartsOf(view.series, { atMs: 70_000, columns: 60, periodsMax: 20, spanMinMs: 0 }),
      view.slotsPerSecond(26_000),
    ],
  };
}

const runs: (readonly TraceRecord[])[] = [LogScript.whole().records];

beforeAll(async () => {
  const session = createWorldSession(await presetNamed('replicas'));
  session.advanceTo(25_000);
  await session.request({ type: 'kill', node: nodeId(0) });
  session.advanceTo(50_000);
  await session.request({ type: 'restart', node: nodeId(0), wipe: false });
  await session.request({ type: 'propose', value: 'put late 1', proposer: null, client: null });
  session.advanceTo(70_000);
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch))();
  runs.push(records);
});

test.each([
  ['the log', logFold],
  ['the node table', tableFold],
  ['slots', slotsFold],
  ['traffic', trafficFold],
] as const)('a fork of %s continues independently of its original', { tags: 'slow' }, async (_, fresh) => {
  const after = (records: readonly TraceRecord[]): Fold => {
    const fold = fresh();
    for (const record of records) fold.fold(record);
    return fold;
  };
  await fc.assert(
    fc.property(fc.constantFrom(...runs), fc.nat(), (records, place) => {
      const at = place % (records.length + 1);
      const origin = after(records.slice(0, at));
      const [atFork, atEnd] = [structuredClone(origin.seen()), after(records).seen()];
      const fork = origin.fork();
      for (const record of records.slice(at)) fork.fold(record);
      expect(fork.seen()).toEqual(atEnd);
      expect(origin.seen()).toEqual(atFork);
      for (const record of records.slice(at)) origin.fold(record);
      expect(origin.seen()).toEqual(atEnd);
    }),
    { numRuns: 20 },
  );
});

test('the simulated run has state that forks could share: a leader change, and answers', () => {
  const effects = (runs[1] ?? []).flatMap((record) => (record.kind === 'step' ? record.effects : []));
  expect(effects.filter(({ type }) => type === 'adopted').length).toBeGreaterThan(1);
  expect(effects.filter(({ type }) => type === 'respond').length).toBeGreaterThan(3);
});
