/**
 * The worker of a node that was started by hand. This worker has no supervisor, and a dashboard may connect to it at
 * any time.
 */
import { randomBytes } from 'node:crypto';
import type { FaultRule } from '../faults/settings.js';
import type { NodeId } from '../paxos/ballot.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { Machine } from '../paxos/machine-options.js';
import type { WorkerOptions } from '../schema/control.js';
import type { NodeRecord } from '../schema/trace.js';
import type { ChatFile } from '../node/storage/chat-file.js';
import { createLyingDisk, type Storage } from '../node/storage/storage.js';
import { createRealClock } from '../node/process/scheduler.js';
import type { RemoteDashboards } from './hosts/hosts.js';
import type { UdpSocket } from '../node/network/udp.js';
import { DashboardReporting } from './dashboard-reporting.js';
import { Worker } from '../node/worker.js';

/** Options of every node that is started by hand. */
export type StandaloneOptions = {
  readonly node: NodeId;
  readonly machine: Machine;
  /** The seed for faults and timers. */
  readonly seed: number;
  /** Faults from the command line. */
  readonly rules: readonly FaultRule[];
  /** Receives every trace record of this node, not only the step records. */
  readonly report: (record: NodeRecord) => void;
  /** Prints one sentence for the user. */
  readonly note: (sentence: string) => void;
  /** Called when a dashboard connects to this node or disconnects. */
  readonly onWatchedChange?: (isWatched: boolean) => void;
  /** Ends this process at a dashboard's request. A dashboard cannot send signals to a hand-started node. */
  readonly endProcess?: (how: 'stop' | 'kill') => void;
};

type StandaloneWorkerOptions = StandaloneOptions & {
  readonly incarnation: number;
  readonly cluster: string;
  readonly configuration: ClusterLayout;
  readonly storage: Storage;
  readonly chatFile: ChatFile | null;
  readonly udp: UdpSocket;
  /** Finds dashboards on other hosts. Present only if the nodes run on several hosts. */
  readonly remoteDashboards?: RemoteDashboards | undefined;
};

export function createStandaloneWorker(options: StandaloneWorkerOptions): {
  readonly worker: Worker;
  readonly dashboardReporting: DashboardReporting;
} {
  const { node, incarnation, cluster, machine, storage, chatFile: chatLog, udp, seed, rules, note } = options;
  const sessionId = randomBytes(4).readUInt32LE();
  let dashboardReporting: DashboardReporting | null = null;
  const worker: Worker = new Worker({
    options: workerOptionsOf(options),
    machine,
    storage: createLyingDisk(storage),
    chatFile: chatLog,
    udp,
    clock: createRealClock(),
    sessionId,
    isStartedByHand: true,
    isDashboardWatching: () => dashboardReporting?.isReporting() ?? false,
    runTimeMs: () => dashboardReporting?.runTimeMs() ?? 0,
    report(record) {
      if (dashboardReporting?.report(record) !== true) options.report(record);
    },
    crash: () => {},
    stop: () => {},
  });
  const hello = { type: 'hello', node, incarnation, port: udp.port, disk: storage.diskId } as const;
  const { onWatchedChange = () => {}, remoteDashboards, endProcess = endThisProcess } = options;
  dashboardReporting = new DashboardReporting({
    cluster,
    hello,
    machine,
    sessionId,
    startupFaults: { seed, rules },
    worker,
    note,
    onWatchedChange,
    remoteDashboards,
    endProcess,
  });
  return { worker, dashboardReporting };
}

const endThisProcess = (how: 'stop' | 'kill'): void =>
  void process.kill(process.pid, how === 'kill' ? 'SIGKILL' : 'SIGTERM');

/** Returns the worker's options. A standalone node has no supervisor, so options like `hubUrl` are left empty. */
const workerOptionsOf = ({ node, incarnation, cluster, configuration, udp, seed }: StandaloneWorkerOptions) => {
  const options: WorkerOptions = {
    node,
    incarnation,
    cluster,
    configuration,
    client: null,
    diskFolder: null,
    logFolder: null,
    port: udp.port,
    portRequired: true,
    hubUrl: '',
    controlToken: '',
    runStartedAtMs: 0,
    seed,
    crashes: [],
  };
  return options;
};
