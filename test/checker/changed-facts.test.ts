/**
 * Tests every property at each trace level that docs/checker.md lists for it. Each test changes one fact of a correct
 * recording. The verdict must then be a violation or unknown, and some changes must violate exactly that property.
 *
 * Two properties are missing here, since a single fact cannot violate them: `bank-total` needs an app that creates
 * money, and `progress` needs a client that waits (log/judge.test.ts).
 */
// @module-tag slow
import { beforeAll, describe, expect, test } from 'vitest';
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import { decreePropertyNames } from '../../src/protocols/decrees/check/property-sentences.js';
import {
  broadcastPropertyNames,
  isChecked,
  logPropertyNames,
} from '../../src/protocols/slots/check/property-sentences.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { nodeInGroup } from '../../src/paxos/settings/groups.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { QuorumSizes } from '../../src/paxos/quorum.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runBroadcastSchedule } from '../../src/protocols/broadcast/lab/schedule.js';
import { runLogSchedule } from '../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../src/protocols/log/lab/schedule/small-copy.js';
import { runSingleDecreeSchedule } from '../../src/protocols/decrees/lab/schedule.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { presetNamed } from '../sim/judged.js';
import { isLong } from '../seeds.js';
import { type StepChange, wrongFacts, wrongRuns } from './changed-facts.js';
import { factsIn } from '../protocols/log/check/log-script.js';
import { verdictOf } from './verdict-of.js';
import {
  type PlainRunName,
  type RunName,
  snapshotEvery,
  type Wrong,
  wrongDecrees,
  wrongGroupFacts,
  wrongGroups,
  wrongLogFacts,
  wrongLogs,
} from './wrong-facts.js';

/** The maximum number of places in a recording at which each change is tried. */
const placesMax = isLong ? 1_000 : 5;

/** Returns the records of a run, followed by an end record. */
function recorded(run: (onRecord: (record: TraceRecord) => void) => unknown): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  run((record) => void records.push(record));
  const sequence = records.filter(({ node }) => node === null).length;
  const atMs = records.at(-1)?.atMs ?? 0;
  return [...records, { kind: 'end', node: null, incarnation: 1, sequence, atMs, reason: 'over' }];
}

const record = (preset: Preset, untilMs: number): readonly TraceRecord[] =>
  recorded((onRecord) => {
    const world = createWorld({ preset, seed: 1, createMachine, pace: loopbackPace, onRecord });
    world.runUntil(() => false, { atMs: untilMs, events: 1_000_000 });
  });

/** Stops the node gracefully, and restarts it from its disk. */
const restartOf = (node: NodeId): Preset['events'] => [
  { atMs: 600, action: { type: 'stop', node } },
  { atMs: 1_200, action: { type: 'restart', node, wipe: false } },
];

async function replicas(quorums: QuorumSizes, events: Preset['events']): Promise<readonly TraceRecord[]> {
  const preset = smallPresetOf(await presetNamed('replicas'));
  const { log } = preset.configuration;
  if (log === undefined) throw new Error('replicas without a log');
  const configuration = { ...preset.configuration, log: { ...log, snapshotEvery, quorums } };
  return record({ ...preset, events, configuration }, 2_500);
}

async function groups(name: string, events: Preset['events']): Promise<readonly TraceRecord[]> {
  const preset = await presetNamed(name);
  const clients = preset.clients.map((client) =>
    client.values === undefined ? client : { ...client, values: { ...client.values, count: 30 } },
  );
  return record({ ...preset, storage: 'disk', clients, events }, 2_500);
}

const runs: { readonly [Name in PlainRunName]: () => Promise<readonly TraceRecord[]> } = {
  decrees: async () => record(await presetNamed('duel'), 6_000),
  replicas: () => replicas({ phase1: 2, phase2: 2 }, restartOf(nodeId(0))),
  'each vote is needed': () => replicas({ phase1: 1, phase2: 3 }, []),
  'each promise is needed': () => replicas({ phase1: 3, phase2: 1 }, []),
  groups: () => groups('multicast', restartOf(nodeInGroup('acceptors', 1))),
  'two acceptors': () => groups('multicast-2-acceptors', []),
};
const right = new Map<PlainRunName, readonly TraceRecord[]>();
const plainNames = Object.keys(runs) as PlainRunName[];
let troubles: { readonly [Name in Exclude<RunName, PlainRunName>]: (seed: number) => readonly TraceRecord[] };

beforeAll(async () => {
  for (const name of plainNames) right.set(name, await runs[name]());
  const [decrees, log, multicast] = await Promise.all(['run3', 'replicas', 'multicast'].map(presetNamed));
  if (decrees === undefined || log === undefined || multicast === undefined) throw new Error('a preset is missing');
  const of = (seed: number) => ({ seed, createMachine }) as const;
  troubles = {
    'decrees in trouble': (seed) =>
      recorded((onRecord) => runSingleDecreeSchedule({ ...of(seed), preset: decrees, onRecord })),
    'replicas in trouble': (seed) =>
      recorded((onRecord) => runLogSchedule({ ...of(seed), preset: smallPresetOf(log), onRecord })),
    'groups in trouble': (seed) =>
      recorded((onRecord) => runBroadcastSchedule({ ...of(seed), preset: multicast, onRecord })),
  };
});

/** How many seeds to try to find the fact to change. The rarest fact occurs in one of 10 to 20 seeds. */
const seedsMax = 200;

/** Returns the incorrect recordings that result from applying the change to the run. */
function wrongOf(run: RunName, change: StepChange): readonly (readonly TraceRecord[])[] {
  const plain = right.get(run as PlainRunName);
  if (plain !== undefined) return wrongRuns(plain, change, placesMax);
  for (let seed = 1; seed <= seedsMax; seed++) {
    const records = troubles[run as keyof typeof troubles](seed);
    const wrong = wrongRuns(records, change, placesMax);
    if (wrong.length === 0) continue;
    expect(verdictOf(records)).toMatchObject({ state: 'holds', violations: [] });
    return wrong;
  }
  return [];
}

test.each(plainNames)('the unchanged run has no violation: %s', (name) => {
  const records = right.get(name) ?? [];
  const told = name === 'decrees' ? [records] : [records, factsIn(records)];
  for (const each of told) expect(verdictOf(each)).toMatchObject({ state: 'holds', violations: [] });
});

function judgeAll(property: PropertyName, wrong: readonly (readonly TraceRecord[])[]): void {
  const verdicts = wrong.map(verdictOf);
  const found = verdicts.flatMap(({ violations }) => violations.map((violation) => violation.property));
  const passed = verdicts.flatMap(({ state }, place) => (state === 'holds' ? [place] : []));
  expect({ places: wrong.length > 0, passed }).toEqual({ places: true, passed: [] });
  expect([...new Set(found)]).toContain(property);
}

const all = { 'single decrees': wrongDecrees, 'a log': wrongLogs, 'an atomic broadcast': wrongGroups };

describe.each(Object.entries(all))('%s at `steps`', (_, wrongs) => {
  test.each(wrongs)('$property: $rule', ({ property, run, change }) => judgeAll(property, wrongOf(run, change)));
});

describe.each(Object.entries({ 'a log': wrongLogFacts, 'an atomic broadcast': wrongGroupFacts }))(
  '%s at `decisions`',
  (_, wrongs) => {
    test.each(wrongs)('$property: $rule', ({ property, run, change }) =>
      judgeAll(property, wrongFacts(factsIn(right.get(run as PlainRunName) ?? []), change, placesMax)),
    );
  },
);

const notByOneFact: readonly PropertyName[] = ['bank-total', 'progress'];

test('at each level, every checked property has a changed fact that violates it', () => {
  const missing = (names: readonly PropertyName[], wrongs: readonly Wrong<unknown>[]): readonly PropertyName[] =>
    names.filter((name) => !notByOneFact.includes(name) && !wrongs.some(({ property }) => property === name));
  const atDecisions = <Name extends Parameters<typeof isChecked>[0]>(names: readonly Name[]) =>
    names.filter((name) => isChecked(name, 'decisions', 'kv'));
  expect({
    decrees: missing(decreePropertyNames, wrongDecrees),
    log: missing(logPropertyNames, wrongLogs),
    logFacts: missing(atDecisions(logPropertyNames), wrongLogFacts),
    groups: missing(broadcastPropertyNames, wrongGroups),
    groupFacts: missing(atDecisions(broadcastPropertyNames), wrongGroupFacts),
  }).toEqual({ decrees: [], log: [], logFacts: [], groups: [], groupFacts: [] });
});
