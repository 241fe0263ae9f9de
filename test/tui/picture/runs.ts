/** Seeded runs with random faults, and the picture of any of their moments. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { paces } from '../../../src/faults/pace.js';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { decreeNumber } from '../../../src/paxos/ballot.js';
import { allNodes } from '../../../src/paxos/configuration.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { loadPreset } from '../../../src/preset/load.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { answerRequest, type WorldRequest } from '../../../src/sim/simulated-session.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { isInjectedMessage } from '../../../src/sim/world/manual-world.js';
import { createWorld } from '../../../src/sim/world/world.js';
import type { RecordFeed } from '../../../src/timeline/feed.js';
import { PastView } from '../../../src/tui/panes/past-view.js';
import type { RunFacts } from '../../../src/tui/state/facts.js';
import { fateEventOf, fateOfSent } from '../../../src/views/trace/message-fate.js';
import type { MessageView } from '../../../src/views/trace/messages.js';
import { messageKeyText } from '../../../src/views/trace/step.js';
import { isLong } from '../../seeds.js';
import { factsOf, feedOf, stateAt } from '../scene.js';

/** What the key `b` asks for. */
export const load: WorldRequest = {
  type: 'load',
  client: null,
  workload: { type: 'load', operations: null, outstanding: 16, bytes: 64, readsPercent: 20 },
};

type RunPlan = {
  readonly seed?: number;
  readonly untilMs: number;
  readonly overrides?: readonly string[];
  /** Requests with their times, or 'random' for one every two seconds. */
  readonly requests?: readonly (readonly [atMs: number, WorldRequest])[] | 'random';
};

/** Simulates a preset at the normal pace. */
export async function recordsOf(name: string, plan: RunPlan): Promise<readonly TraceRecord[]> {
  const { seed = 1, untilMs, overrides = [], requests = [] } = plan;
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides });
  if (!loaded.ok) expect.fail(loaded.reason);
  const { preset } = loaded;
  const records: TraceRecord[] = [];
  const world = createWorld({
    preset,
    seed,
    pace: paces.normal,
    createMachine,
    onRecord: (each) => records.push(each),
  });
  const advanceTo = (atMs: number): void => void world.runUntil(() => false, { atMs, events: 1_000_000 });
  const random = seededRandom(seed);
  const nodes = allNodes(preset.configuration);
  const someNode = () => nodes[random.between(0, nodes.length - 1)] ?? expect.fail('no nodes');
  /** Two or three sides. Some nodes may be on none. */
  const randomSides = () => {
    const choices = nodes.map(() => random.between(0, 5));
    return [[0, 1], [2, 3], [4]]
      .map((side) => nodes.filter((_, at) => side.includes(choices[at] ?? 0)))
      .filter(({ length }) => length > 0);
  };
  for (const [atMs, request] of requests === 'random' ? [] : requests) {
    advanceTo(atMs);
    expect(answerRequest(world, preset, request)).toEqual({ ok: true });
  }
  for (let atMs = 2_000; requests === 'random' && atMs < untilMs; atMs += 2_000) {
    advanceTo(atMs);
    const node = someNode();
    const choices: readonly WorldRequest[] = [
      { type: 'kill', node },
      { type: 'restart', node, wipe: false },
      { type: 'restart', node, wipe: false },
      { type: 'loss', node: null, lossRatio: 0.2 },
      { type: 'faults', rules: [{ ...noFault, to: node, isHeld: true }], groups: [] },
      { type: 'faults', rules: [{ ...noFault, duplicateRatio: 0.3, delayMaxMs: 30 }], groups: [] },
      { type: 'faults', rules: [], groups: randomSides() },
      { type: 'faults', rules: [], groups: randomSides() },
      { type: 'cut', from: node, to: someNode(), isCut: true },
      { type: 'propose', value: `put a-key-that-is-long-too ${atMs}-and-a-long-end`, proposer: null, client: null },
    ];
    answerRequest(world, preset, choices[random.between(0, choices.length - 1)] ?? expect.fail('no choice'));
    if (preset.configuration.log === undefined && atMs % 10_000 === 0) world.openDecree(decreeNumber(atMs / 10_000));
  }
  advanceTo(untilMs);
  return records;
}

/** The facts and the list of messages that the dashboard shows when it goes back to this event. */
export function momentOf(feed: RecordFeed, event: number) {
  const past = new PastView(feed);
  const shown = past.shownState(stateAt(80, 24, { atEvent: event }), false);
  const { messages, heldCopies: heldMessages } = past.panes.messagesFold;
  const facts: RunFacts = factsOf(feed, { ...shown, heldMessages, elapsedMs: shown.cluster.lastRecordAtMs });
  return { facts, messages: withLateArrivals(messages, feed, event) };
}

/** A message that was given up for lack of a receiver was only delayed, if the receiver reports on it later. */
function withLateArrivals(messages: readonly MessageView[], { timeline }: RecordFeed, event: number) {
  if (messages.every(({ state }) => state !== 'no receiver')) return messages;
  const reported = new Set<string>();
  for (const record of [...timeline.recordsUntil(timeline.total)].slice(event)) {
    const told = fateEventOf(record);
    if (told !== null) reported.add(messageKeyText(told.key));
  }
  return messages.map((each) =>
    each.state === 'no receiver' && reported.has(messageKeyText(each.key))
      ? { ...each, state: 'delayed', fate: fateOfSent(false) }
      : each,
  );
}

/** The shipped scenarios and broken versions, with the event after each command. The quick suite takes every sixth. */
export function* shippedScenarios() {
  const files = ['scenarios', 'gallery']
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
    .filter((file) => file.endsWith('.txt'))
    .sort();
  for (const file of files.filter((_, index) => isLong || index % 6 === 0)) {
    const replay = replayScenario(readFileSync(file, 'utf8'), createMachine);
    if (!replay.ok) expect.fail(`${file}: ${replay.reason}`);
    // The list of messages, with which the picture is compared, forgets the beginning of a longer run.
    const trace = replay.trace.slice(0, 1_000);
    const events = [...new Set(replay.blocks.map(({ eventCount }) => eventCount))];
    const hasForgeries = trace.some(
      (each) => each.kind === 'step' && each.cause !== null && isInjectedMessage(each.cause),
    );
    yield {
      file,
      hasForgeries,
      feed: feedOf(trace),
      events: events.filter((event) => event > 0 && event <= trace.length),
    };
  }
}
