/** A worker process: its control link, and how it exits. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { NodeId } from '../paxos/ballot.js';
import type { Crash } from '../paxos/node-runner.js';
import type { HubToWorker, PeerAddress, WorkerOptions } from '../schema/control.js';
import type { OrphanGuard } from './guard.js';
import type { WorkerLink } from './hub.js';
import type { ProcessPhase } from '../views/faults/request-problems.js';
import { allNodes, type ClusterLayout } from '../paxos/configuration.js';
import type { NodeFaults } from '../schema/node-faults.js';

export type WorkerExit = { readonly code: number | null; readonly signal: string | null; readonly stderrTail: string };

/** How many bytes of a worker's stderr are kept. We keep the last ones, since they contain the reason for a failure. */
const stderrTailBytesMax = 2_000;
/** Time for a worker to send its reports and exit. It then gets SIGTERM, and after the same time again, SIGKILL. */
const stopGraceMs = 1_000;
/**
 * When a worker has exited, the kernel normally closes its link. If the link stays open without a frame for this time,
 * the supervisor closes it.
 */
const idleLinkTimeoutMs = 1_000;

export class WorkerProcess {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly pid: number;
  /** Resolves when the process has exited and everything that it sent has been read. */
  readonly exited: Promise<WorkerExit>;
  isPaused = false;
  /** The way in which the supervisor is ending the process; null while the process should run. */
  requestedEnd: 'stop' | 'kill' | null = null;
  /** The planned crashes, whether from the preset or added later. */
  plannedCrashes: readonly Crash[];
  readonly #subprocess: ChildProcess;
  /** The latest link. It is open while `#isLinked` is true. */
  #link: WorkerLink | null = null;
  #isLinked = false;
  #hasExited = false;
  #stopTimer: NodeJS.Timeout | null = null;

  /**
   * Starts the process, registers it with `guard` (which kills orphans), and only then sends the worker's options.
   * Throws a one-sentence error if no process can be started.
   */
  constructor(workerPath: string, options: WorkerOptions, guard: Pick<OrphanGuard, 'addProcess' | 'removeProcess'>) {
    this.node = options.node;
    this.incarnation = options.incarnation;
    this.plannedCrashes = options.crashes;
    this.#subprocess = startWorker(workerPath);
    const { pid, stdin } = this.#subprocess;
    if (pid === undefined) {
      throw new Error(`could not run ${process.execPath} to start node ${options.node}`);
    }
    this.pid = pid;
    guard.addProcess(pid);
    // The process may exit before it reads its options. `exited` reports such an early exit, too.
    stdin?.on('error', () => {}).end(JSON.stringify(options));
    this.exited = this.#waitForExit(() => guard.removeProcess(pid));
  }

  /** Whether the worker has connected and not yet exited. */
  get isUp(): boolean {
    return this.#link !== null && !this.#hasExited;
  }

  /**
   * Attaches the link of the worker. A worker that lost its link gets a new one. Returns false if there is already a
   * link, or if the process has exited.
   */
  attachLink(link: WorkerLink): boolean {
    if (this.#isLinked || this.#hasExited) return false;
    this.#link = link;
    this.#isLinked = true;
    void link.closedNormally.then(() => {
      this.#isLinked = false;
    });
    return true;
  }

  send(frame: HubToWorker): void {
    if (!this.#hasExited) this.#link?.send(frame);
  }

  pause(): void {
    this.isPaused = true;
    this.#subprocess.kill('SIGSTOP');
  }

  resume(): void {
    this.isPaused = false;
    this.#subprocess.kill('SIGCONT');
  }

  /** Asks the worker to send its reports and exit. A worker that does not exit is killed. */
  stop(): void {
    this.requestedEnd = 'stop';
    this.send({ type: 'stop' });
    const insist = (): void => {
      this.#subprocess.kill('SIGTERM');
      this.#stopTimer = setTimeout(() => this.#subprocess.kill('SIGKILL'), stopGraceMs);
    };
    if (this.#link === null) insist();
    else this.#stopTimer = setTimeout(insist, stopGraceMs);
  }

  kill(): void {
    this.requestedEnd = 'kill';
    this.#subprocess.kill('SIGKILL');
  }

  async #waitForExit(onProcessGone: () => void): Promise<WorkerExit> {
    let stderrTail = Buffer.alloc(0);
    this.#subprocess.stderr?.on('data', (chunk: Buffer) => {
      stderrTail = Buffer.concat([stderrTail, chunk]).subarray(-stderrTailBytesMax);
    });
    // The guard must forget the process id at once, since another process may get the same id.
    this.#subprocess.once('exit', onProcessGone);
    const end = await new Promise<Omit<WorkerExit, 'stderrTail'>>((resolve) => {
      this.#subprocess.once('close', (code, signal) => resolve({ code, signal }));
    });
    this.#hasExited = true;
    if (this.#stopTimer !== null) clearTimeout(this.#stopTimer);
    if (this.#link !== null) await drainLink(this.#link);
    return { ...end, stderrTail: stderrTail.toString().trim() };
  }
}

/**
 * Uses plain `spawn`, since the execa library would add 2 ms per worker. We do not need its help: the supervisor
 * handles output and exit itself.
 */
function startWorker(workerPath: string): ChildProcess {
  // These certificates are for connections to other hosts. A worker connects only to this machine, so it need not load
  // them.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  // If the start fails, the process has no id, and the caller reports that.
  return spawn(process.execPath, [workerPath], { env, stdio: ['pipe', 'ignore', 'pipe'] }).on('error', () => {});
}

/**
 * Waits until no more frames arrive from an exited worker, and then closes its link. On a busy machine, reading the
 * last frames may take long.
 */
async function drainLink(link: WorkerLink): Promise<void> {
  let framesBefore = link.receivedFrameCount();
  const timer = setInterval(() => {
    if (link.receivedFrameCount() === framesBefore) link.end();
    framesBefore = link.receivedFrameCount();
  }, idleLinkTimeoutMs);
  await link.closedNormally;
  clearInterval(timer);
}

/** Returns the state of a node's process. Pass null if the node has no process. */
export function processStateOf(worker: WorkerProcess | null): ProcessPhase {
  if (worker === null) return 'down';
  if (worker.requestedEnd !== null) return worker.requestedEnd === 'kill' ? 'killed' : 'stopping';
  if (worker.isPaused) return 'paused';
  return worker.isUp ? 'up' : 'starting';
}

// A node of the cluster and its current worker. Each start of the node creates a new worker.

export type WorkerSlot = {
  readonly node: NodeId;
  /** Number of starts so far. */
  incarnation: number;
  /** The running worker; null if there is none. */
  worker: WorkerProcess | null;
  /** Resolves when the exit of the last worker is recorded. */
  exitRecorded: Promise<void>;
  /**
   * Port and disk of the latest worker that connected. They are kept after the worker has exited, since messages from
   * the worker may still be in flight.
   */
  portAndDisk: { readonly port: number; readonly disk: string } | null;
  /** The id of this node's original disk. If the node loses that disk, it must not vote any more. */
  votingDiskId: string | null;
  /** The latest state of the faults that survive a restart. Each new process receives them. */
  persistentFaults: NodeFaults;
};

export function createWorkerSlots(configuration: ClusterLayout): ReadonlyMap<NodeId, WorkerSlot> {
  return new Map(
    allNodes(configuration).map((node) => [
      node,
      {
        node,
        incarnation: 0,
        worker: null,
        exitRecorded: Promise.resolve(),
        portAndDisk: null,
        votingDiskId: null,
        persistentFaults: {},
      },
    ]),
  );
}

export function peerAddressesOf(workerSlots: ReadonlyMap<NodeId, WorkerSlot>): readonly PeerAddress[] {
  return [...workerSlots.values()].flatMap(({ node, portAndDisk, votingDiskId }) =>
    portAndDisk === null || votingDiskId === null
      ? []
      : [{ node, port: portAndDisk.port, disk: portAndDisk.disk, seatDisk: votingDiskId }],
  );
}

export function hasVotingDisk({ portAndDisk, votingDiskId }: WorkerSlot): boolean {
  return portAndDisk !== null && portAndDisk.disk === votingDiskId;
}
