/** Event log sentences for a replicated log. They say why things happen, with at most one line for each slot. */
import { describe, expect, test } from 'vitest';
import { persist, send } from '../../../../src/paxos/effect.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import type { SentenceLevel } from '../../../../src/views/sentences/sentence.js';
import { b } from '../../../checker/trace-script.js';
import { openDashboard } from '../../../tui/simulated-dashboard.js';
import { batch, c4, LogScript, r0, r1, r2, r3, slotOf } from '../../../views/log-script.js';

/** Returns each sentence with its node's label, like the output of a headless run without the times. */
function linesOf(records: readonly TraceRecord[], levels: readonly SentenceLevel[] = ['info', 'warning']): string[] {
  const view = createEventLog(10_000);
  for (const record of records) view.fold(record);
  return view.lines
    .filter(({ level }) => levels.includes(level))
    .map(({ label, text }) => (label === '' ? text : `${label} ${text}`));
}

/** Returns the lines that `act` adds to a new script. */
function added(act: (script: LogScript) => void, levels?: readonly SentenceLevel[]): string[] {
  const script = new LogScript();
  const before = linesOf(script.records, levels).length;
  act(script);
  return linesOf(script.records, levels).slice(before);
}

test('the log of a run with a crashed leader and a hole matches the golden file', async () => {
  const text = `${linesOf(LogScript.whole().records).join('\n')}\n`;
  await expect(text).toMatchFileSnapshot('../../../views/sentences/log-sentences.txt');
});

test('at info a slot has one line at most', () => {
  const lines = linesOf(LogScript.whole().records);
  for (let slot = 0; slot < 6; slot++) {
    expect(lines.filter((line) => line.includes(` for slot ${slot}; votes`)).length).toBe(1);
  }
});

describe('routine messages', () => {
  test('heartbeats are logged only at level debug', () => {
    const beat = { type: 'heartbeat', ballot: b('1.0'), nonce: 1, decided: slotOf(0) } as const;
    expect(added((script) => script.acts(r0, send([r1, r2], beat)))).toEqual([]);
    expect(added((script) => script.acts(r0, send([r1, r2], beat)), ['debug'])).toEqual([
      'r0 sends heartbeat 1.r0 decided below 0 to r1 and r2',
    ]);
  });

  test('a repeated catch-up request is logged once', () => {
    const ask = (from: number) => send([r0], { type: 'catch-up', from: slotOf(from) });
    const lines = added((script) => {
      for (const from of [5, 5, 5, 8]) script.acts(r2, ask(from));
    });
    expect(lines).toEqual(['r2 asks r0 for decisions from slot 5 on', 'r2 asks r0 for decisions from slot 8 on']);
  });
});

test('slots that are decided in one step have a line each', () => {
  const lines = added((script) => {
    script.leads('1.0', 0);
    const values = [0, 1, 2].map((slot) => batch(slot + 1, `put k${slot} v`));
    const vote = { type: 'slot-accepted', ballot: b('1.0'), first: slotOf(0), count: 3 } as const;
    const sent = script.acts(r2, send([r0], vote));
    const decides = values.map(
      (value, slot) =>
        ({ type: 'decide', decree: slotOf(slot), proposal: { ballot: b('1.0'), value }, counted: true }) as const,
    );
    script.hears(r0, sent, ...decides);
  });
  expect(lines.slice(-4, -1)).toEqual(
    [0, 1, 2].map((slot) => `r0 decides "put k${slot} v" for slot ${slot}; votes: r2`),
  );
  expect(lines.at(-1)).toMatch(/^r0 cannot execute slots 0-2 yet/);
});

describe('a read', () => {
  const read = { type: 'read', session: 77, sequence: 9, operation: 'get x' } as const;

  test('that is not answered at once is logged as waiting for a quorum', () => {
    const lines = added((script) => {
      script.hears(r0, script.acts(c4, send([r0], read)));
      script.acts(r0, { type: 'read-served', session: 77, sequence: 9, index: slotOf(3) });
      script.acts(r0, { type: 'read-served', session: 77, sequence: 10, index: slotOf(3) });
    });
    expect(lines).toEqual([
      'r0 delays the read "get x" from c4 until a quorum confirms that r0 still leads',
      'r0 reads its state after slot 2: a quorum has confirmed that it still leads',
    ]);
  });

  test('is not logged as waiting for a quorum in a broken version', () => {
    const script = new LogScript();
    script.hears(r0, script.acts(c4, send([r0], read)));
    const records = script.records.map((record) =>
      'preset' in record ? { ...record, preset: { ...record.preset, quirks: ['reads-unconfirmed'] } } : record,
    );
    expect(linesOf(records as TraceRecord[]).at(-1)).toBe('r0 queues the read "get x" from c4');
  });

  test('that is redirected is not logged as waiting', () => {
    const elsewhere = send([c4], { type: 'redirect', session: 77, leader: r1 });
    expect(added((script) => script.hears(r0, script.acts(c4, send([r0], read)), elsewhere))).toEqual([]);
  });
});

test('a redirected client is logged as asking the leader, not as forwarding', () => {
  const read = { type: 'read', session: 77, sequence: 9, operation: 'get x' } as const;
  const lines = added((script) => {
    const asked = script.acts(c4, send([r1], read));
    const told = script.hears(r1, asked, send([c4], { type: 'redirect', session: 77, leader: r0 }));
    script.hears(c4, told, send([r0], read));
  });
  expect(lines).toEqual(['c4 sends "get x" to r0, as r1 advises']);
});

test('a restarted client says that it starts its commands again, if the preset gives it any', async () => {
  const { records, type, pass } = await openDashboard('replicas');
  await pass(2_000);
  await type(...':restart clients', 'enter');
  await pass(2_000);
  expect(linesOf(records).filter((line) => line.includes('new client'))).toEqual([
    'c3 goes on as a new client, and starts its commands from the preset again',
    'c4 goes on as a new client',
  ]);
});

describe('a replica that restarts', () => {
  test('is logged with the state that its disk held', () => {
    const lines = added((script) => {
      script.restarts(r1, [
        { type: 'log-promised', ballot: b('1.0') },
        { type: 'log-accepted', ballot: b('1.0'), first: slotOf(4), values: ['', ''] },
        { type: 'log-known', decided: slotOf(5) },
      ]);
    });
    expect(lines).toEqual([
      'r1 restarts',
      'r1 finds on its disk its promise for ballot 1.r0, ' +
        'its votes up to slot 5 and the decided values up to slot 4',
    ]);
  });

  test('again after a wipe is logged with what its new disk held', () => {
    const lines = added((script) => script.restarts(r1, [{ type: 'log-promised', ballot: b('1.0') }], false));
    expect(lines).toEqual(['r1 restarts with its new disk', 'r1 finds on its disk its promise for ballot 1.r0']);
  });

  test('with a different disk is logged as unable to vote', () => {
    const lines = added((script) => script.restarts(r1, [], false), ['warning']);
    expect(lines).toEqual([
      'r1 may have forgotten promises, ' +
        'so it must not vote. If r1 is a member, remove it and add it back, so that it can vote again. ' +
        'That works only while a quorum has its disks',
    ]);
  });
});

test('a join reply is worded differently for a joining node and for initial members', () => {
  const welcome = { type: 'join-reply', configurations: [], applied: slotOf(0) } as const;
  const lines = added((script) => {
    script.acts(r0, send([r1, r2], welcome));
    script.acts(r0, send([r3], welcome));
  });
  expect(lines).toEqual([
    'r0 tells r1 and r2 which replicas are members of the cluster',
    'r0 lets r3 copy the log. A new replica can vote only after the command "members add"',
  ]);
});

test('at trace level decisions a new leader is logged at info, and applied slots at debug', () => {
  const script = new LogScript();
  const facts: TraceRecord = {
    kind: 'facts',
    node: r1,
    incarnation: 1,
    sequence: 5,
    atMs: 200,
    facts: [
      { type: 'adopted', ballot: b('2.1'), from: slotOf(4), promises: [r1, r2] },
      { type: 'applied', slot: slotOf(4), digest: 1, history: 2 },
      { type: 'applied', slot: slotOf(5), digest: 1, history: 2 },
    ],
  };
  const records = [...script.records, facts];
  expect(linesOf(records).at(-1)).toBe('r1 leads with ballot 2.r1, and has promises from r1 and r2');
  expect(linesOf(records, ['debug']).at(-1)).toBe('r1 executes slots 4-5');
});

test('an operation of a user is logged at level info, and one of a load is not', () => {
  const lines = added((script) => {
    script.asks(1, 'put x 1', 'ok');
    script.acts(c4, { type: 'invoke', session: 77, sequence: 2, operation: 'get x' });
    script.acts(c4, { type: 'respond', session: 77, sequence: 2, result: '1' });
  });
  expect(lines).toEqual(['c4 submits "put x 1"', 'c4 gets an answer to "put x 1" after 1 ms: "ok"']);
});

test('a promise that is persisted without a message is not logged', () => {
  const promised = persist({ type: 'log-promised', ballot: b('1.0') });
  expect(added((script) => script.acts(r1, promised), ['info', 'debug'])).toEqual([]);
});
