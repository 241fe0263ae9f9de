/**
 * The way from a worker to its verdict, under seeded schedules. The records of a simulated run go through the real
 * outbox, hub, inbox, merge, journal, hold and feed, with small bounds. Only the machine is faked: its clock, its
 * sockets and its processes. The seed stalls readers and sockets, ends and pauses senders, and quits at any moment.
 */
// @module-tag slow
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { Inbox } from '../../src/cluster/hub/inbox.js';
import { type OwnedClusterSession, startCluster } from '../../src/cluster/live-session.js';
import { RecordMerge } from '../../src/cluster/run/record-merge.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { toCurrentRecord } from '../../src/schema/released-names.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { ProcessRecord, TraceRecord } from '../../src/schema/trace.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { inTimeOrder } from '../../src/timeline/reorder-buffer.js';
import { holdingListener } from '../../src/timeline/screen-hold.js';
import { endRun } from '../../src/tui/commands/open-run.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { VirtualMachine } from './virtual/machine.js';
import { Sender } from './virtual/sender.js';
import { simulatedRun } from './virtual/simulated-run.js';

const system = vi.hoisted(() => ({ server: {} as EventEmitter, nextSocket: {}, spawn: () => ({}) }));
vi.mock('execa', () => ({ execa: () => system.spawn() }));
vi.mock('../../src/cluster/run/guard.js', () => ({
  startOrphanGuard: () => ({ addProcess() {}, removeProcess() {}, dismiss() {} }),
}));
vi.mock('node:http', () => ({ createServer: () => system.server }));
vi.mock('ws', () => ({
  WebSocket: new Proxy(Object, {
    construct: () => system.nextSocket,
    get: (_, key) => (key === 'OPEN' ? 1 : undefined),
  }),
  WebSocketServer: class {
    clients = [];
    handleUpgrade = (_request: unknown, _stream: unknown, socket: unknown, serve: (socket: unknown) => void) =>
      serve(socket);
  },
}));
// The journal's file is read without threads, whose timing no seed would repeat.
vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  type Done = (error: null, result: unknown) => void;
  return {
    ...fs,
    open: (path: string, flags: string, done: Done) => done(null, fs.openSync(path, flags)),
    read: (file: number, into: Buffer, at: number, length: number, position: number, done: Done) =>
      done(null, { bytesRead: fs.readSync(file, into, at, length, position) }),
  };
});
afterEach(() => void vi.restoreAllMocks());

const readerStallMaxMs = 4_000;
/** A sender whose socket stalls for longer than this counts as hung. */
const shortStallMaxMs = 300;

const keyOf = ({ node, incarnation, sequence }: Pick<TraceRecord, 'node' | 'incarnation' | 'sequence'>) =>
  `${node} ${incarnation} ${sequence}`;

function boundsOf(random: Random) {
  const scale = pick(random, [1, 1, 3, 50]);
  return {
    link: { bufferedBytes: 1_000 * scale, waitingRecords: pick(random, [15, 400, 400]), waitingCharacters: 1e6 },
    kernelBytes: 2_000 * scale,
    inbox: { socketBytes: 2_000, sharedBytes: 4_000 * scale, lastBytes: 1e7 },
    merge: { records: pick(random, [1, 20]), characters: 10_000, batchRecords: 10 },
    pendingRecordsMax: 40,
  };
}

function requestOf({ subject: node, subjectIncarnation, event }: ProcessRecord): SessionRequest | null {
  if (event.type === 'ending') return { type: event.how, node };
  if (event.type === 'spawned' && subjectIncarnation > 1) return { type: 'restart', node, wipe: false };
  if (event.type === 'paused') return { type: 'pause', node };
  return event.type === 'resumed' ? { type: 'resume', node } : null;
}

class Schedule {
  readonly machine = new VirtualMachine();
  readonly senders: Sender[] = [];
  readonly shown: TraceRecord[] = [];
  readonly bounds;
  readonly feed;
  readonly #queues = vi.spyOn(Inbox.prototype, 'add').mock.results;
  readonly #sources = vi.spyOn(RecordMerge.prototype, 'addSource').mock.results;
  readonly #ending = new Set<Sender>();
  #readerStall: Promise<void> | undefined;
  #largestFrame = { bytes: 0, records: 0 };
  #isQuitting = false;
  isViolationKept = false;

  constructor(private readonly random: Random) {
    this.bounds = boundsOf(random);
    const { pendingRecordsMax } = this.bounds;
    this.feed = new RecordFeed(() => {}, expect.unreachable as () => void, {
      ...feedOptionsByKind.live,
      pendingRecordsMax,
    });
    const foldMs = pick(random, [0, 2, 8]);
    const fold = this.feed.judge.fold.bind(this.feed.judge);
    this.feed.judge.fold = (record) => {
      this.machine.nowMs += foldMs;
      this.shown.push(record);
      fold(record);
    };
    system.server = Object.assign(new EventEmitter(), {
      listen: (_at: unknown, listening: () => void) => listening(),
      address: () => ({ port: 1 }),
      close: (closed: () => void) => closed(),
    });
    system.spawn = () => this.#spawn();
  }

  senderOf(node: number, incarnation: number): Sender {
    const found = this.senders.find(({ options }) => options.node === node && options.incarnation === incarnation);
    return found ?? expect.fail(`process ${incarnation} of node ${node} was never started`);
  }

  async play(cluster: OwnedClusterSession, records: readonly TraceRecord[]): Promise<void> {
    const { machine, random, feed } = this;
    cluster.subscribe(holdingListener(pick(random, [cluster, cluster, {}]), feed));
    cluster.subscribe(() => this.#readerStall);
    const count = pick(random, [records.length, random.between(0, records.length)]);
    const stallSpacing = pick(random, [10, 40, 200, 1e9]);
    const speed = pick(random, [10, 30, 100]);
    for (const [index, record] of records.slice(0, count).entries()) {
      const dueAtMs = cluster.runningMs() + (record.atMs - (records[index - 1]?.atMs ?? 0)) / speed;
      while (cluster.runningMs() < dueAtMs) await machine.sleep(Math.max(3, dueAtMs - cluster.runningMs()));
      if (random.between(0, stallSpacing) === 0) this.#stall();
      if (record.kind === 'process') await this.#act(cluster, record);
      else if (record.node !== null) (await this.#awake(record.node, record.incarnation)).report(record);
    }
    if (count === records.length) await this.#expectRest(cluster);
    this.#isQuitting = true;
    const onViolation = () => {
      this.isViolationKept = true;
    };
    await endRun({
      run: { session: { kind: 'live', stop: () => cluster.stop?.(), close() {} }, feed, onViolation },
    } as never);
  }

  /** Each bound may be passed by the frame or batch that reaches it. An ending process is read regardless. */
  expectBounds(): void {
    const { bounds, feed } = this;
    const expectAtMost = (what: string, found: number, most: number) => {
      if (found > most) expect.fail(`${what} is ${found}, above ${most}`);
    };
    expectAtMost('the time of the run', this.machine.nowMs, 300_000);
    const { bytes, records } = this.#largestFrame;
    for (const [index, { connection, state, hasHung }] of this.senders.entries()) {
      if (state === 'dead' || connection.workerEnd.readyState !== 1) continue;
      expectAtMost('a socket', connection.workerEnd.bufferedAmount, bounds.link.bufferedBytes + bytes);
      if (!hasHung)
        expectAtMost('a source', this.#sources[index + 1]?.value.entries.length, bounds.merge.records + records);
    }
    if (this.#isQuitting) return;
    for (const { value: queue } of this.#queues) {
      const sender = this.senders.find(({ connection }) => connection.hubEnd === queue.socket);
      if (sender !== undefined && !this.#ending.has(sender))
        expectAtMost('an inbox', queue.bytes, bounds.inbox.sharedBytes + bytes);
    }
    // The supervisor's own records wait for no room.
    expectAtMost('the feed', feed.pendingRecordCount, bounds.pendingRecordsMax + bounds.merge.batchRecords + 30);
  }

  #spawn() {
    const sender: Sender = new Sender({
      machine: this.machine,
      bounds: this.bounds.link,
      kernelBytes: this.bounds.kernelBytes,
      isResetByDeath: this.random.between(0, 3) === 0,
      connect: ({ workerEnd, hubEnd }) => {
        system.nextSocket = workerEnd;
        const request = { url: '/', headers: { authorization: `Bearer ${sender.options.controlToken}` } };
        system.server.emit('upgrade', request, { _write() {} }, hubEnd);
      },
    });
    const { onWritten } = sender.connection;
    sender.connection.onWritten = (frame) => {
      onWritten(frame);
      this.#largestFrame = {
        bytes: Math.max(this.#largestFrame.bytes, Buffer.byteLength(frame)),
        records: Math.max(this.#largestFrame.records, frame.split('\n').length),
      };
    };
    this.senders.push(sender);
    return { pid: sender.pid, kill: (signal: string) => sender.kill(signal), nodeChildProcess: sender };
  }

  #stall(): void {
    const { machine, random } = this;
    const kind = pick(random, ['reader', 'reader', 'socket', 'socket', 'hang']);
    const sender = pick(random, this.senders);
    if (kind === 'reader')
      this.#readerStall ??= machine.sleep(random.between(1, readerStallMaxMs)).then(() => {
        this.#readerStall = undefined;
      });
    else if (sender.connection.stalledUntilMs < machine.nowMs) {
      sender.hasHung ||= kind === 'hang';
      sender.connection.stalledUntilMs = machine.nowMs + random.between(1, kind === 'hang' ? 3_000 : shortStallMaxMs);
    }
  }

  async #awake(node: number, incarnation: number): Promise<Sender> {
    const sender = this.senderOf(node, incarnation);
    while (!sender.hasBegun) await this.machine.sleep(5);
    expect(sender.state).toBe('running');
    return sender;
  }

  async #act(cluster: OwnedClusterSession, record: ProcessRecord): Promise<void> {
    const request = requestOf(record);
    if (request === null) return;
    const sender = this.senderOf(record.subject, record.subjectIncarnation - (request.type === 'restart' ? 1 : 0));
    while (!sender.hasBegun) await this.machine.sleep(5);
    if (record.event.type === 'ending') this.#ending.add(sender);
    const askedAtMs = this.machine.nowMs;
    expect(await cluster.request(request)).toEqual({ ok: true });
    if (!sender.hasHung) expect(this.machine.nowMs - askedAtMs, `the time for a ${request.type}`).toBeLessThan(1_500);
  }

  /** When the stalls are over, no hold is left, and the screen has all that the running senders have written. */
  async #expectRest(cluster: OwnedClusterSession): Promise<void> {
    await this.machine.sleep(readerStallMaxMs + 15_000);
    const runningMs = cluster.runningMs();
    await this.machine.sleep(10);
    expect(cluster.runningMs()).toBeGreaterThan(runningMs);
    const shown = new Set(this.shown.map(keyOf));
    const newest = this.senders.flatMap(({ state, made, written }) =>
      state === 'running' ? (made[written.at(-1)?.sequence ?? -1] ?? []) : [],
    );
    expect(newest.map(keyOf).filter((key) => !shown.has(key))).toEqual([]);
  }
}

/** Returns what kind of schedule this was. */
function expectTrueVerdict({ senders, shown, feed, isViolationKept }: Schedule): string {
  for (const { made, dueCount } of senders) {
    const lastBatch = made.slice(dueCount);
    // A batch is due after 50 ms, and the one core may be busy with a turn of the feed then.
    expect((lastBatch.at(-1)?.atMs ?? 0) - (lastBatch[0]?.atMs ?? 0)).toBeLessThan(1_000);
  }
  const due = senders.flatMap(({ made, dueCount }) => made.slice(0, dueCount));
  const ofSupervisor = shown.flatMap((record) =>
    record.node === null ? { ...record, missesRecordsOf: undefined } : [],
  );
  const judge = createJudge();
  for (const record of [...ofSupervisor, ...due].sort((a, b) => a.atMs - b.atMs)) judge.fold(record as TraceRecord);
  const direct = judge.finish().verdict.state;
  const { state } = feed.judge.verdict();
  const isLost = shown.length < ofSupervisor.length + due.length;
  const isLate = shown.some(
    (record) =>
      record.kind === 'note' &&
      senders.some(({ options, hasHung }) => hasHung && options.node === record.missesRecordsOf),
  );
  if (!isLost && !isLate) expect(state).toBe(direct);
  else expect(direct === 'violated' ? ['violated', 'unknown'] : ['unknown']).toContain(state);
  expect(isViolationKept).toBe(state === 'violated');
  return `${direct} ${isLost ? 'with' : 'without'} loss`;
}

/** A frame may be drawn after any record. */
function expectSendsFirst(schedule: Schedule): void {
  const places = new Map(schedule.shown.map((record, place) => [keyOf(record), place]));
  const early = schedule.shown.filter((record, place) => {
    if (record.kind !== 'step' || record.cause === null) return false;
    const { from, incarnation, step } = record.cause;
    // The check of the verdict accounts for a send that never comes.
    const sendPlace = places.get(keyOf({ node: from, incarnation, sequence: step })) ?? -1;
    return sendPlace > place && !schedule.senderOf(from, incarnation).hasHung;
  });
  expect(early.map(keyOf)).toEqual([]);
}

function expectOutboxBounds({ senders, bounds }: Schedule): void {
  for (const { written } of senders) {
    const lengths = written.map(
      ({ madeCount }, place) => written.findLastIndex(({ sequence }) => sequence < madeCount) - place,
    );
    // A record that shows a gap comes on top, for each answer that waits.
    expect(Math.max(...lengths)).toBeLessThan(bounds.link.waitingRecords + 5);
  }
}

const kinds = new Set<string>();

test.each(testSeeds(40))(
  'the verdict is true, and each frame a real moment (seed %i)',

  async (seed) => {
    const random = seededRandom(seed);
    const { preset, records } = await simulatedRun(random);
    const schedule = new Schedule(random);
    const options = {
      workerPath: process.execPath, // Any file that exists, since no process is started.
      guardPath: '',
      programVersion: 'test',
      pace: 'full',
      bounds: schedule.bounds,
    } as const;
    const started = await startCluster(preset, options);
    const cluster = started.ok ? started.cluster : expect.fail(started.reason);
    await schedule.machine.run(schedule.play(cluster, records), () => schedule.expectBounds());
    const lines = readFileSync(cluster.tracePath, 'utf8').trim().split('\n');
    await schedule.machine.run(cluster.close(), () => {});

    kinds.add(expectTrueVerdict(schedule));
    expectSendsFirst(schedule);
    expectOutboxBounds(schedule);
    const replayed = [...inTimeOrder(lines.map((line) => toCurrentRecord(JSON.parse(line))))];
    expect(replayed.map(keyOf)).toEqual(schedule.shown.map(keyOf));
  },
);

test.skipIf(isFuzzing)(
  'the usual seeds have correct and broken runs, with and without lost records',

  () => {
    for (const verdict of ['holds', 'violated'])
      expect([...kinds]).toEqual(expect.arrayContaining([`${verdict} with loss`, `${verdict} without loss`]));
  },
);
