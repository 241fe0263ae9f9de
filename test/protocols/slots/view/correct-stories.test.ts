/** The log of a correct run says who leads, what is executed and why a client waits, and leaves out the routine. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { paces } from '../../../../src/faults/pace.js';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import { labelOf, wordingOf } from '../../../../src/paxos/configuration.js';
import { commandsOf } from '../../../../src/paxos/encoding/command.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { arrivalText } from '../../../../src/protocols/slots/view/arrival-phrases.js';
import { slotMessageAction } from '../../../../src/protocols/slots/view/diagram-words.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { createWorld } from '../../../../src/sim/world/world.js';
import { plainDiagramWords } from '../../../../src/views/diagram/diagram-words.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { lineMatcher } from '../../../../src/views/sentences/line-filter.js';
import { type SentenceLevel, textWithSubject } from '../../../../src/views/sentences/sentence.js';
import { hasEffect } from '../../../../src/views/trace/step.js';
import { load, recordsOf } from '../../../tui/picture/runs.js';
import { factsOf, feedOf, headline, presetWith, steppedTo } from '../../../tui/scene.js';
import { batch, LogScript, r0, slotOf } from '../../../views/log-script.js';
import { b } from '../../../checker/trace-script.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

function linesOf(records: readonly TraceRecord[], level: SentenceLevel = 'info') {
  let log = createEventLog(Number.POSITIVE_INFINITY);
  for (const [index, record] of records.entries()) {
    log.fold(record);
    if (index % 500 === 20) log = log.fork();
  }
  return log.lines.filter(lineMatcher({ filter: '', level, node: null }));
}

const logOf = (records: readonly TraceRecord[], level?: SentenceLevel): readonly string[] =>
  linesOf(records, level).map(textWithSubject);

const having = (lines: readonly string[], words: string) => lines.filter((line) => line.includes(words));

async function fastRun(name: string): Promise<readonly TraceRecord[]> {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset: await presetWith(name, []), seed: 1, createMachine, pace: paces.fast, onRecord });
  world.runUntil(() => false, { atMs: 10_000, events: 100_000 });
  return records;
}

describe('the default level', () => {
  test('has at most 24 lines before the proposal of the simplest preset', async () => {
    const records = await fastRun('single-client-single-request');
    const lines = logOf(records);
    expect(lines.findIndex((line) => line.startsWith('r0 proposes'))).toBeOneOf([...Array(25).keys()]);
    expect(having(lines, 'the cluster until')).toEqual([
      'r0 cannot start the cluster until it hears from r1, r2, r3 and r4',
    ]);
    for (const words of ['cannot join', 'says yes', 'sends c5 on to r0']) {
      expect(having(lines, words)).toEqual([]);
      expect(having(logOf(records, 'debug'), words)).toHaveLength(4);
    }
    expect(having(logOf(records, 'debug'), 'refus')).toEqual([]);
  });

  test.each([
    [2, 'r0 still cannot start the cluster: it waits for r2'],
    [0, 'r1 still cannot join the cluster: it waits for the list of members from r0 or another replica'],
  ])('says once that replica %i keeps the cluster from forming', async (node, line) => {
    const requests = [[0, { type: 'kill', node: nodeId(node) }]] as const;
    expect(having(logOf(await recordsOf('replicas', { untilMs: 120_000, requests })), line)).toEqual([line]);
  });
});

test('a client whose last replica knows no leader is not said to get no answer from it', async () => {
  const requests = [
    [30_000, { type: 'kill', node: nodeId(0) }],
    [30_000, { type: 'kill', node: nodeId(1) }],
    [30_001, { type: 'propose', value: 'put Z 1', proposer: null, client: null }],
  ] as const;
  const records = await recordsOf('replicas', { seed: 6, untilMs: 120_000, requests });
  const lines = logOf(records);
  expect(lines).toContain('r2 cannot take "put Z 1" from c3: it knows no leader');
  expect(lines).toContain('c3 has heard that r2 knows no leader, so it asks all replicas');
  expect(lines).toContain('c3 gets no answer from r1, so it asks all replicas');
  expect(having(lines, 'c3 gets no answer from r2')).toEqual([]);
});

test('the second row does not say why a client turns to another replica', async () => {
  const records = await recordsOf('replicas', {
    untilMs: 60_000,
    requests: [[0, { type: 'loss', node: null, lossRatio: 0.5 }]],
  });
  const rows = records.flatMap((each, index) =>
    each.kind === 'step' && hasEffect(each, 'failover')
      ? headline(steppedTo(factsOf(feedOf(records.slice(0, index + 1)))), 159)
      : [],
  );
  expect(having(rows, 'c3 gives up on')).not.toEqual([]);
  expect(having(rows, 'no answer from')).toEqual([]);
});

describe('a command that is decided twice', () => {
  test('is executed once', () => {
    const text = readFileSync('gallery/executes-again.txt', 'utf8').replace(/ (bug|quirk)s?=executes-again/, '');
    const replay = replayScenario(text, createMachine);
    const lines = logOf(replay.ok ? replay.trace : expect.fail(replay.reason));
    expect(having(lines, 'not executed again')).toHaveLength(1);
    expect(lines.filter((line) => /executes .*\(slot 1\)/.test(line))).toEqual([]);
    expect(having(lines, '(slot 1): already executed in slot 0')).not.toEqual([]);
  });

  test('is found anywhere in a batch, also if the higher slot is decided first', () => {
    const commands = (...sequences: number[]) => sequences.map((each) => batch(each, `put k${each} v`)).join('');
    const values = [commands(1, 2, 3, 4, 5), commands(5), commands(6, 7, 8, 4), commands(1, 6)];
    const script = new LogScript();
    for (const slot of [3, 1, 2, 0]) {
      const proposal = { ballot: b('1.0'), value: values[slot] ?? '' };
      script.acts(r0, { type: 'decide', decree: slotOf(slot), proposal, counted: true });
    }
    for (const slot of values.keys()) script.acts(r0, { type: 'applied', decree: slotOf(slot), digest: 0, history: 0 });
    expect(logOf(script.records).slice(-4)).toEqual([
      'r0 executes 5 commands (slot 0)',
      'r0 skips "put k5 v" (slot 1): already executed in slot 0',
      'r0 executes 3 of 4 commands (slot 2), and skips the rest as already executed',
      'r0 skips 2 commands (slot 3): already executed in slots 0, 2',
    ]);
  });
});

test.each([
  [['f=1'], 'a quorum has confirmed', 'until a quorum confirms'],
  [['quorums=3+1'], 'no other replica can be elected without it', 'queues the read'],
  [['f=2', 'quorums=4+3'], 'enough members have confirmed', 'until enough members confirm'],
])('with %j, a read is served because %s', async (overrides, served, waits) => {
  const lines = logOf(await recordsOf('replicas', { untilMs: 20_000, overrides }));
  expect(having(lines, ' reads its ')).toEqual([expect.stringContaining(served)]);
  expect(having(lines, ' the read ')).toEqual([expect.stringContaining(waits)]);
});

test('the quorum of a broadcast is counted among all possible acceptors', async () => {
  expect(having(logOf(await fastRun('multicast-2-acceptors')), 'a quorum needs')).toEqual([
    expect.stringMatching(/the acceptors are a1 and a2 \(a quorum needs 2 of 3 possible acceptors\)$/),
  ]);
});

test('a redirect does not make its replica the leader, in the diagram or the second row', async () => {
  const records = await recordsOf('replicas', { untilMs: 20_000 });
  const { configuration } = await presetWith('replicas', []);
  const names = {
    ...wordingOf(configuration),
    label: labelOf.bind(null, configuration),
    isClient: () => false,
    ...plainDiagramWords,
  };
  const message = { type: 'redirect', session: 1, leader: nodeId(2) } as const;
  expect(slotMessageAction(message, nodeId(1), names)).toBe('sends the client on to r2');
  const parties = { receivers: [nodeId(3)], senderCount: 1, names: 'c3', from: 'r1', inSlot: () => '' };
  const rowFor = (leader: number) =>
    arrivalText(
      { from: nodeId(1), message: { ...message, leader: nodeId(leader) }, sent: null },
      parties,
      factsOf(feedOf(records)),
    );
  expect(rowFor(2)).toBe('c3 is referred to r2 by r1');
  expect(rowFor(0)).toBe('c3 hears from r1 that r0 leads');
});

/** For each slot, how many of its commands are new, and the lower slots that have the others. */
function repeatsAmong(batches: ReadonlyMap<number, string>) {
  const slotsByCommand = new Map<string, readonly number[]>();
  const newCounts = new Map<number, number>();
  const repeatedSlots = new Map<number, readonly number[]>();
  for (const [slot, batch] of [...batches].sort(([one], [other]) => one - other)) {
    const keys = (commandsOf(batch) ?? []).map(({ session, sequence }) => `${session} ${sequence}`);
    newCounts.set(slot, keys.filter((key) => !slotsByCommand.has(key)).length);
    repeatedSlots.set(
      slot,
      keys.flatMap((key) => slotsByCommand.get(key) ?? []),
    );
    for (const key of keys) slotsByCommand.set(key, [...(slotsByCommand.get(key) ?? []), slot]);
  }
  return { newCounts, repeatedSlots };
}

/** Compares the lines with the raw effects. Returns how many lines it has checked, of each kind. */
function recount(records: readonly TraceRecord[]) {
  const [run] = records;
  if (run?.kind !== 'run') return expect.fail('no run');
  const checked = { leaders: 0, candidates: 0, executions: 0, repeats: 0, notes: 0 };
  const wonAt = new Map<string, number>();
  const batches = new Map<number, string>();
  const { ballotText } = wordingOf(run.preset.configuration);
  for (const [index, record] of records.entries())
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type === 'decide') batches.set(effect.decree, effect.proposal.value);
      if (effect.type === 'adopted' && !wonAt.has(ballotText(effect.ballot)))
        wonAt.set(ballotText(effect.ballot), index + 1);
    }
  const { newCounts, repeatedSlots } = repeatsAmong(batches);
  for (const line of linesOf(records, 'debug')) {
    const { text, event } = line;
    const followed = /^follows the leader \w+ \(ballot (.+)\)/.exec(text)?.[1];
    if (followed !== undefined) {
      expect(wonAt.get(followed), text).toBeLessThanOrEqual(event);
      checked.leaders++;
    }
    if (text.startsWith('counts on')) checked.candidates++;
    expect(text).not.toMatch(/(:|says that) [rp]\d+ leads/);
    const earlier = /already decided in slot (\d+), not executed again/.exec(text)?.[1];
    if (earlier !== undefined) {
      expect(repeatedSlots.get(line.decree ?? -1), text).toContain(Number(earlier));
      checked.notes++;
    }
    const [, verb, count = '1'] = /^(?:learns and )?(executes|skips) (?:(\d+) |").*\(slot \d+\)/.exec(text) ?? [];
    if (verb === undefined) continue;
    expect(verb === 'skips' ? 0 : Number(count), text).toBe(newCounts.get(line.decree ?? decreeNumber(0)));
    checked[text.includes('already executed') ? 'repeats' : 'executions']++;
  }
  return checked;
}

test.each([
  ['replicas', [], ['leaders', 'executions', 'repeats', 'notes']],
  ['multicast', ['broadcast.batch=3'], ['leaders', 'candidates', 'notes']],
] as const)('with loss, crashes and repeats, the lines of %s agree with a recount', async (name, overrides, kinds) => {
  const counts = [];
  for (const seed of testSeeds(4)) {
    const [first, second] = (await presetWith(name, [])).configuration.proposers;
    const requests = [
      [0, { type: 'loss', node: null, lossRatio: name === 'multicast' && seed % 2 === 1 ? 0.5 : 0.25 }],
      ...(name === 'replicas' ? [[8_000, load] as const] : []),
      [20_000, { type: 'kill', node: first ?? r0 }],
      [35_000, { type: 'restart', node: first ?? r0, wipe: false }],
      [45_000, { type: 'kill', node: second ?? nodeId(1) }],
    ] as const;
    counts.push(recount(await recordsOf(name, { seed, untilMs: 80_000, overrides, requests })));
  }
  for (const kind of isFuzzing ? [] : kinds)
    expect(
      counts.some((each) => each[kind] > 0),
      kind,
    ).toBe(true);
});
