/** The result of one run of a submission, computed from its recording. */
import { expect, test } from 'vitest';
import { type Attempt, runAttempt } from '../../../src/guests/commands/grade/attempt.js';
import type { HostedCluster, HostedStartResult } from '../../../src/guests/session/hosted-cluster.js';
import type { NoteRecord, TraceRecord } from '../../../src/schema/trace.js';
import { type Exchange, traceOf } from '../check/exchanges.js';

const echo = { type: 'echo', echo: 1 };
const right: Exchange = [echo, { type: 'echo_ok', echo: 1 }];
const wrong: Exchange = [echo, { type: 'echo_ok', echo: 2 }];
const refused: Exchange = [echo, { type: 'error', code: 11 }];
const exited = { type: 'exited', signal: null, crashPoint: null, stderrTail: '', expected: false };

const note = (level: 'info' | 'warning', text: string): NoteRecord =>
  ({ kind: 'note', node: null, incarnation: 1, sequence: 100, atMs: 50, level, text }) as NoteRecord;

/** A fake cluster that emits its end record on `close()`. `kept` collects the paths passed to `keepTrace`. */
function clusterOf(
  records: readonly TraceRecord[],
  start: HostedStartResult,
  kept: (string | null)[] = [],
): HostedCluster {
  const listeners: ((records: readonly TraceRecord[]) => void)[] = [];
  let last = records.filter(({ kind }) => kind === 'end');
  return {
    kind: 'live',
    mayControl: true,
    ready: Promise.resolve(start),
    finishedAtMs: Promise.resolve(0),
    ended: new Promise(() => {}),
    subscribe(listener) {
      listeners.push(listener);
      listener(records.filter(({ kind }) => kind !== 'end'));
      return () => {};
    },
    request: async () => ({ ok: true }),
    busyTime: () => null,
    keepTrace(path) {
      kept.push(path);
      return path ?? 'usual place';
    },
    recordingProblem: () => null,
    recordingNotice: () => null,
    async close() {
      for (const listener of listeners) listener(last);
      last = [];
    },
  };
}

const wishes = { recording: 'kept.ndjson', whenInterrupted: new Promise(() => {}), isConclusiveCause: () => false };
const judged = (records: readonly TraceRecord[]): Promise<Attempt> =>
  runAttempt(clusterOf(records, { ok: true }), wishes);

test('a correct run passes, and its recording is not kept', async () => {
  const kept: (string | null)[] = [];
  const cluster = clusterOf(traceOf('echo', [right, right]), { ok: true }, kept);
  expect(await runAttempt(cluster, wishes)).toEqual({
    ...{ state: 'passed', cause: null, reason: '', remarks: [], recording: null },
  });
  expect(kept).toEqual([]);
});

/** Removes one record of a client, which makes the verdict unknown. */
const withGap = (records: readonly TraceRecord[]): readonly TraceRecord[] =>
  records.filter(({ node, sequence }) => node !== 2 || sequence !== 1);

test.each<[string, readonly TraceRecord[], Partial<Attempt>, RegExp]>([
  ['a wrong answer', traceOf('echo', [right, wrong]), { state: 'wrong', cause: 'same-payload' }, /answered/],
  ['nothing but refusals', traceOf('echo', [refused]), { state: 'failed', cause: 'late' }, /^0 of 1 request/],
  ['a gap in the records', withGap(traceOf('echo', [right, right, right])), { state: 'unknown' }, /./],
  [
    'a crash',
    traceOf('echo', [right], [[0, { ...exited, code: 1 }]]),
    { state: 'failed', cause: 'crash' },
    /^n1 ended by itself/,
  ],
  [
    'a history that nobody read',
    traceOf('g-set', [[{ type: 'add', element: 1 }, { type: 'add_ok' }]]),
    { state: 'unknown' },
    /read back/,
  ],
  [
    'a wrong answer together with a gap',
    withGap(traceOf('echo', [right, wrong, right])),
    { state: 'wrong' },
    /answered/,
  ],
])('%s does not pass, and the recording is kept', async (_what, records, expected, reason) => {
  expect(await judged(records)).toMatchObject({
    ...expected,
    reason: expect.stringMatching(reason),
    recording: 'kept.ndjson',
  });
});

test.each<[HostedStartResult & { ok: false }, Partial<Attempt>]>([
  [
    { ok: false, reason: 'n0 is silent\nand more', problem: 'late' },
    { cause: 'late', reason: 'n0 is silent' },
  ],
  [
    { ok: false, reason: 'n0 ended', problem: 'ended' },
    { cause: null, reason: 'n0 ended' },
  ],
])('programs that do not start: %o', async (start, expected) => {
  const records = [...traceOf('echo', [], [[0, { ...exited, code: 1 }]]), note('warning', 'n0 is odd')];
  expect(await runAttempt(clusterOf(records, start), wishes)).toEqual({
    ...{ state: 'not started', remarks: [{ topic: 'n0 is odd', text: 'n0 is odd' }], recording: null, ...expected },
  });
});

test('the remarks list warnings that were not retracted, and unexpected exits with an error', async () => {
  const records = [
    ...traceOf(
      'echo',
      [right],
      [
        [0, { ...exited, code: 3 }],
        [1, { ...exited, code: 0 }],
        [1, { ...exited, code: 3, expected: true }],
      ],
    ),
    { ...note('warning', 'n1 floods the others'), topic: 'flood' },
    note('warning', 'n1 printed nothing yet'),
    note('info', 'clients begin'),
    { ...note('info', 'n1 prints after all'), withdraws: 'n1 printed nothing yet' },
  ];
  expect((await judged(records)).remarks).toEqual([
    { topic: 'exit 3', text: 'n1 ended by itself: exit 3', isInReason: true },
    { topic: 'flood', text: 'n1 floods the others' },
  ]);
});

test('a run is stopped early after a conclusive violation', async () => {
  const endless = { ...clusterOf(traceOf('echo', [wrong]), { ok: true }), finishedAtMs: new Promise<number>(() => {}) };
  const isConclusiveCause = (cause: unknown): boolean => cause === 'same-payload';
  expect(await runAttempt(endless, { ...wishes, isConclusiveCause })).toMatchObject({
    state: 'wrong',
    cause: 'same-payload',
  });
});

test('a run continues to its end if its violation is not conclusive', async () => {
  const order: string[] = [];
  const cluster = clusterOf(traceOf('echo', [wrong]), { ok: true });
  const finishedAtMs = new Promise<number>((resolve) => {
    setImmediate(() => {
      order.push('finished');
      resolve(0);
    });
  });
  const close = (): Promise<void> => {
    order.push('closed');
    return cluster.close();
  };
  await runAttempt({ ...cluster, finishedAtMs, close }, wishes);
  expect(order[0]).toBe('finished');
});
