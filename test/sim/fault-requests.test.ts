/**
 * The effects of a user's requests on the faults of a simulated cluster. The simulator refuses the same requests as a
 * live cluster.
 */
import { describe, expect, test } from 'vitest';
import { noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { answerRequest, type WorldRequest } from '../../src/sim/simulated-session.js';
import { createWorld, simulatedPace } from '../../src/sim/world/world.js';
import { createMessagesView } from '../../src/views/trace/messages.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { crash, faultRefusals } from '../cluster/fault-refusals.js';
import { presetOf } from '../cluster/preset-of.js';

const at = nodeId;
const done = { ok: true };
const groups = [
  [at(0), at(1)],
  [at(2), at(3)],
];
const held = { ...noFault, isHeld: true };
const anyTime = { atMs: 100_000, events: 100_000 };

/** Starts a simulated cluster with the nodes p0, a1, a2, a3, l4 and c5. */
function start(changes: Partial<Preset> = {}) {
  const preset = presetOf({ storage: 'disk', pace: 'full', ...changes });
  const records: TraceRecord[] = [];
  const world = createWorld({
    preset,
    seed: 6,
    pace: simulatedPace(preset.pace),
    onRecord: (record) => records.push(record),
    createMachine,
  });
  const ask = (request: WorldRequest) => answerRequest(world, preset, request);
  const messages = () => {
    const view = createMessagesView(10_000);
    for (const record of records) view.fold(record);
    return view;
  };
  const cluster = () => {
    const view = createClusterView();
    for (const record of records) view.fold(record);
    return view;
  };
  return { world, records, ask, messages, cluster, pass: (ms: number) => world.runUntil(() => false, until(ms)) };
  function until(ms: number) {
    return { ...anyTime, atMs: world.nowMs() + ms };
  }
}

describe('refusals', () => {
  test.each(faultRefusals)('%j: %s', (request, reason) => {
    const { ask, records } = start();
    const told = records.length;
    expect(ask(request as WorldRequest)).toEqual({ ok: false, reason });
    expect(records.length).toBe(told);
  });

  const key = { from: at(0), incarnation: 1, step: 3, part: 0 };
  const lie = { type: 'disk-lies', node: at(1), lies: true } as const;
  const plan = { type: 'plan-crash', node: at(1), crash } as const;
  const kill = { type: 'kill', node: at(1) } as const;
  test.each<readonly [reason: string, request: WorldRequest, before: readonly WorldRequest[]]>([
    ['a1 has a lying disk already', lie, [lie]],
    ['a1 has a lying disk already', lie, [lie, kill]],
    ['a1 has a lying disk already', lie, [lie, { type: 'restart', node: at(1), wipe: true }]],
    ['a1 is not running', plan, [kill]],
    ['a1 is not running', { ...plan, crash: null }, [plan, kill]],
    ['no crash is planned for a1', { ...plan, crash: null }, [plan, { ...plan, crash: null }]],
    ['no crash is planned for a1', { ...plan, crash: null }, [plan, { type: 'restart', node: at(1), wipe: false }]],
    [
      'a1 is not running, so it cannot receive the messages that were held back for it',
      { type: 'held', node: at(1), message: key, how: 'deliver' },
      [kill],
    ],
    [
      'a1 is paused: resume it first',
      { type: 'held', node: at(1), message: key, how: 'deliver' },
      [{ type: 'pause', node: at(1) }],
    ],
  ])('%s', (reason, request, before) => {
    const { ask, records } = start();
    for (const each of before) expect(ask(each)).toEqual(done);
    const told = records.length;
    expect(ask(request)).toEqual({ ok: false, reason });
    expect(records.length).toBe(told);
  });

  test('a lying disk is refused if the run keeps its data in memory', () => {
    const { ask } = start({ storage: 'memory' });
    expect(ask(lie)).toEqual({
      ok: false,
      reason: 'a1 has no disk: this run keeps its data in memory',
    });
  });
});

describe('effects', () => {
  test('changing rules, partitions, cuts or loss keeps the other fault settings', () => {
    const { ask, cluster } = start();
    expect(ask({ type: 'faults', rules: [held], groups: [] })).toEqual(done);
    expect(ask({ type: 'partition', groups })).toEqual(done);
    expect(ask({ type: 'cut', from: at(4), to: at(5), isCut: true })).toEqual(done);
    expect(ask({ type: 'loss', node: null, lossRatio: 0.5 })).toEqual(done);
    const cut = { ...noFault, from: at(4), to: at(5), lossRatio: 1 };
    expect(cluster().faultSettings).toEqual({ seed: 6, rules: [held, cut, { ...noFault, lossRatio: 0.5 }], groups });
    expect(ask({ type: 'cut', from: at(4), to: at(5), isCut: false })).toEqual(done);
    expect(ask({ type: 'loss', node: null, lossRatio: 0 })).toEqual(done);
    expect(ask({ type: 'partition', groups: [] })).toEqual(done);
    expect(cluster().faultSettings).toEqual({ seed: 6, rules: [held], groups: [] });
  });

  test('the preset’s timed faults and the user’s faults do not overwrite each other', () => {
    const { ask, pass, cluster } = start({
      events: [
        { atMs: 50, action: { type: 'loss', node: at(2), lossRatio: 0.3 } },
        { atMs: 60, action: { type: 'partition', groups } },
        { atMs: 70, action: { type: 'plan-crash', node: at(3), crash: { ...crash, nth: 99 } } },
        { atMs: 80, action: { type: 'disk-lies', node: at(2), lies: true } },
      ],
    });
    const cut = { ...noFault, from: at(4), to: at(5), lossRatio: 1 };
    const lossy = [
      { ...noFault, from: at(2), lossRatio: 0.3 },
      { ...noFault, to: at(2), lossRatio: 0.3 },
    ];
    ask({ type: 'cut', from: at(4), to: at(5), isCut: true });
    pass(100);
    expect(cluster().faultSettings).toMatchObject({ rules: [cut, ...lossy], groups });
    ask({ type: 'loss', node: null, lossRatio: 0.1 });
    expect(cluster().faultSettings).toMatchObject({ rules: [cut, ...lossy, { ...noFault, lossRatio: 0.1 }], groups });
    expect(cluster().nodes.get(at(3))?.nodeFaults['plan-crash']?.crash).toEqual({ ...crash, nth: 99 });
    expect(ask({ type: 'disk-lies', node: at(2), lies: true })).toMatchObject({ ok: false });
    expect(ask({ type: 'plan-crash', node: at(3), crash: null })).toEqual(done);
    expect(cluster().nodes.get(at(3))?.nodeFaults).toEqual({});
  });

  test('a user can cancel a crash that the preset has planned', () => {
    const planned = { node: at(1), ...crash };
    const wish = { type: 'propose', value: '7', proposer: null, client: null } as const;
    for (const isTakenBack of [false, true]) {
      const { ask, pass, cluster } = start({ crashes: [planned] });
      if (isTakenBack) expect(ask({ type: 'plan-crash', node: at(1), crash: null })).toEqual(done);
      pass(100);
      expect(ask(wish)).toEqual(done);
      pass(3_000);
      expect(cluster().nodes.get(at(1))?.processState).toBe(isTakenBack ? 'up' : 'crashed');
    }
  });
});

describe('held messages', () => {
  test('stay held when the rules change, and can be duplicated, dropped and delivered', () => {
    const { ask, pass, messages } = start();
    ask({ type: 'faults', rules: [held], groups: [] });
    pass(2_000);
    const waiting = messages().heldCopies;
    expect(waiting.length).toBeGreaterThan(1);
    ask({ type: 'faults', rules: [], groups: [] });
    expect(messages().heldCopies).toEqual(waiting);
    const [first, second] = waiting;
    if (first === undefined || second === undefined) expect.fail('nothing is held');
    const hand = ({ node, key }: typeof first, how: 'deliver' | 'drop' | 'duplicate') =>
      ask({ type: 'held', node, message: key, how });
    expect(hand(first, 'duplicate')).toEqual(done);
    expect(messages().heldCopies.length).toBe(waiting.length + 1);
    expect(hand(first, 'drop')).toEqual(done);
    expect(hand(first, 'drop')).toEqual(done);
    expect(hand(first, 'drop')).toMatchObject({
      ok: false,
      reason: expect.stringContaining('has already been released or dropped'),
    });
    expect(hand(second, 'deliver')).toEqual(done);
    pass(100);
    expect(messages().heldCopies).toEqual(waiting.slice(2));
  });

  test('include messages that were already in flight when the hold rule was set', () => {
    const { ask, pass, records } = start({ pace: 'slow' });
    pass(500);
    ask({ type: 'faults', rules: [held], groups: [] });
    const asked = records.length;
    pass(1_000);
    const received = records.slice(asked).filter((record) => record.kind === 'step' && record.cause !== null);
    expect(received).toEqual([]);
    expect(records.slice(asked).some((record) => record.kind === 'fate' && record.fate === 'held')).toBe(true);
  });
});
