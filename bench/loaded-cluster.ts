/** Runs replicas and clients as processes under load, and measures them by their records. The checker is on. */
import { join } from 'node:path';
import { pushAll } from '../src/collections/long-lists.js';
import { createJudge, type Judge } from '../src/checker/judge.js';
import { type OwnedClusterSession, startCluster } from '../src/cluster/live-session.js';
import { noFault } from '../src/faults/settings.js';
import { type NodeId, nodeId } from '../src/paxos/ballot.js';
import type { LogSettings } from '../src/paxos/settings/log-settings.js';
import { loadPreset } from '../src/preset/load.js';
import type { Preset } from '../src/schema/preset.js';
import type { ActivityCountsRecord, TraceRecord } from '../src/schema/trace.js';

export type LoadedCluster = {
  /** Runs the load at full speed for a while and measures it. Each client keeps `outstanding` operations pending. */
  measure(outstanding: number, options: { readonly warmUpMs: number; readonly forMs: number }): Promise<Measure>;
  /** Starts the load at full speed, or stops it if `outstanding` is null. */
  load(outstanding: number | null): Promise<void>;
  /** The number of operations answered since the start, according to the clients' latest reports. */
  answered(): number;
  readonly judge: Judge;
  /** The id of each node's latest process. */
  readonly pids: ReadonlyMap<NodeId, number>;
  readonly runFolder: string;
  close(): Promise<void>;
};

export type Measure = {
  readonly answered: number;
  readonly ms: number;
  /** The latency of each answered operation in microseconds, in ascending order. */
  readonly latencies: readonly number[];
  /** `sent` counts the datagrams of all nodes. `syncs` counts the syncs of the node that synced most often. */
  readonly sent: number;
  readonly syncs: number;
};

/** Starts three replicas and the clients, with trace level `decisions`. */
export async function startLoaded(
  root: string,
  {
    storage,
    clients,
    slots = slotsOf(storage),
    lossRatio = 0,
  }: {
    readonly storage: Preset['storage'];
    readonly clients: number;
    /** The settings that `--set batch=`, `--set window=` and `--set snapshot-every=` change in a preset. */
    readonly slots?: Bounds;
    readonly lossRatio?: number;
  },
): Promise<LoadedCluster> {
  const loaded = await loadPreset('replicas', {
    presetsFolder: join(root, 'presets'),
    overrides: [`storage=${storage}`],
  });
  if (!loaded.ok) throw new Error(loaded.reason);
  const { cluster, judge, ready } = await start(root, presetOf(loaded.preset, clients, slots));
  const counts = new Map<number, ActivityCountsRecord>();
  const pids = new Map<NodeId, number>();
  let onCounts = (_record: ActivityCountsRecord): void => {};
  cluster.subscribe((records: readonly TraceRecord[]) => {
    for (const record of records) {
      judge.fold(record);
      if (record.kind === 'process' && record.event.type === 'spawned') pids.set(record.subject, record.event.pid);
      if (record.kind !== 'counts') continue;
      counts.set(record.node, record);
      onCounts(record);
    }
  });
  await ready;
  if (lossRatio > 0) {
    const answer = await cluster.request({ type: 'faults', rules: [{ ...noFault, lossRatio }], groups: [] });
    if (!answer.ok) throw new Error(answer.reason);
  }
  const load = async (outstanding: number | null): Promise<void> => {
    const workload =
      outstanding === null
        ? null
        : ({ type: 'load', operations: null, outstanding, bytes: 64, readsPercent: 0 } as const);
    const answer = await cluster.request({ type: 'load', client: null, workload });
    if (!answer.ok) throw new Error(answer.reason);
  };
  return {
    judge,
    pids,
    runFolder: cluster.runFolder,
    load,
    answered: () => [...counts.values()].reduce((sum, { answered }) => sum + answered, 0),
    close: () => cluster.close(),
    async measure(outstanding, { warmUpMs, forMs }) {
      await load(outstanding);
      await delay(warmUpMs);
      const before = new Map(counts);
      const latencies: ActivityCountsRecord['latencies'][number][] = [];
      onCounts = (record) => pushAll(latencies, record.latencies);
      await delay(forMs);
      onCounts = () => {};
      const after = new Map(counts);
      await load(null);
      await delay(warmUpMs);
      return { ...between(before, after), latencies: spread(latencies) };
    },
  };
}

/** The number of 64-byte commands that fit into one batch, with their session and sequence numbers. */
export const batchMax = 190;

type Bounds = { readonly batchMax: number; readonly window?: number; readonly snapshotEvery?: number };

/**
 * Replicas keep all slots since their second-latest snapshot. With in-memory storage we take snapshots often: slots are
 * then dropped before the garbage collector has to copy them. On disk, frequent snapshots would be costly, since each
 * must be written and synced.
 */
export const slotsOf = (storage: Preset['storage']): Bounds =>
  storage === 'memory' ? { batchMax, snapshotEvery: 100 } : { batchMax };

function presetOf(preset: Preset, clients: number, slots: Partial<LogSettings>): Preset {
  const { configuration } = preset;
  const { log } = configuration;
  if (log === undefined) throw new Error('the preset replicas keeps no log');
  const ids = Array.from({ length: clients }, (_, index) => nodeId(3 + index));
  return {
    ...preset,
    trace: 'decisions',
    configuration: { ...configuration, clients: ids, log: { ...log, ...slots } },
    clients: ids.map((node) => ({ node, value: null, proposerIndex: 0, afterMs: 0 })),
  };
}

async function start(
  root: string,
  preset: Preset,
): Promise<{ cluster: OwnedClusterSession; judge: Judge; ready: Promise<unknown> }> {
  const started = await startCluster(preset, {
    workerPath: join(root, 'dist', 'worker.cjs'),
    guardPath: join(root, 'dist', 'guard.sh'),
    programVersion: 'bench',
    pace: 'full',
  });
  if (!started.ok) throw new Error(started.reason);
  return { cluster: started.cluster, judge: createJudge(), ready: started.cluster.ready };
}

/** Compares each node's counters with its own earlier record, since the nodes report at different times. */
function between(before: ReadonlyMap<number, ActivityCountsRecord>, after: ReadonlyMap<number, ActivityCountsRecord>) {
  const all = { answered: 0, ms: 0, sent: 0, syncs: 0 };
  for (const [node, now] of after) {
    const then = before.get(node);
    if (then === undefined) continue;
    const ms = now.atMs - then.atMs;
    if (now.invoked > then.invoked) all.ms = Math.max(all.ms, ms);
    all.answered += now.answered - then.answered;
    all.sent += now.sent - then.sent;
    all.syncs = Math.max(all.syncs, now.syncs - then.syncs);
  }
  return all;
}

const spread = (latencies: ActivityCountsRecord['latencies']): readonly number[] =>
  latencies.flatMap(({ us, count }) => new Array<number>(count).fill(us)).sort((a, b) => a - b);

const delay = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
