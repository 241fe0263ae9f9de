/**
 * Connects a hand-started node to a dashboard. The node first reports its current state, in the form of a `boot`
 * record, and then reports each step.
 *
 * The dashboard can inject faults, change the speed, pass operations to a client, and stop the node. A restart is
 * possible only from the node's own terminal.
 */
import type { FaultRule } from '../faults/settings.js';
import type { Input } from '../paxos/effect.js';
import type { Machine } from '../paxos/machine-options.js';
import { frameBytesMax, type HubToWorker, type WorkerToHub } from '../schema/control.js';
import { elapsedSinceMs, machineClockMs } from '../system/machine-clock.js';
import type { NodeRecord } from '../schema/trace.js';
import type { RemoteDashboards } from './hosts/hosts.js';
import type { Worker } from '../node/worker.js';
import {
  type DiscoveryFile,
  discoveryFilesOf,
  discoveryFileStamp,
  type DiscoveryRecord,
  hubStartTime,
  isProcessAlive,
  readDiscoveryFile,
} from '../schema/discovery-file.js';
import type { DashboardFrame } from './dashboard-frames.js';
import { createRecordOutbox, type RecordOutbox } from '../node/control-link.js';
import type { WebSocketClient } from '../node/web-socket.js';

export type DashboardReportingOptions = {
  readonly cluster: string;
  readonly hello: WorkerToHub & { type: 'hello' };
  readonly machine: Machine;
  /** Identifies this start of the node. */
  readonly sessionId: number;
  /** Faults from the command line. A dashboard can add faults, but cannot remove these. */
  readonly startupFaults: { readonly seed: number; readonly rules: readonly FaultRule[] };
  readonly worker: Worker;
  readonly note: (sentence: string) => void;
  readonly onWatchedChange: (isWatched: boolean) => void;
  readonly remoteDashboards: RemoteDashboards | undefined;
  readonly endProcess: (how: 'stop' | 'kill') => void;
};

export class DashboardReporting {
  readonly initialDashboardSearch: Promise<void>;
  readonly #link: DashboardLink;
  /** Whether the node has started. A dashboard that connects after the start needs a dump of the node's state. */
  #hasStarted = false;
  /** Fake `boot` inputs that only carry the node's state to a dashboard. The node never processes them. */
  readonly #stateDumps = new WeakSet<Input>();
  /**
   * The state dump that is waiting to be sent to the dashboard, or null. Steps are reported only after this dump, since
   * the dashboard needs the node's state first.
   */
  #pendingStateDump: Input | null = null;
  #isReporting = false;
  #hasLoad = false;
  /** The zero point for the timestamps (`atMs`) in trace records, on this machine's monotonic clock. */
  #zeroMs = machineClockMs();

  constructor(private readonly options: DashboardReportingOptions) {
    const { cluster, hello, note, remoteDashboards } = options;
    this.#link = new DashboardLink({
      cluster,
      hello,
      note,
      remoteDashboards,
      onConnected: (zeroMs) => this.#handleConnected(zeroMs),
      onFrame: (frame) => this.#handleFrame(frame),
      onLost: () => this.#handleDisconnected(),
    });
    this.initialDashboardSearch = this.#link.initialDashboardSearch;
  }

  markStarted(): void {
    this.#hasStarted = true;
  }

  /**
   * Returns the milliseconds since the dashboard started. Without a dashboard, returns the milliseconds since this node
   * started.
   */
  runTimeMs(): number {
    return Math.max(0, elapsedSinceMs(this.#zeroMs));
  }

  /** Whether the node's next step will be reported to a dashboard. */
  isReporting(): boolean {
    return this.#isReporting || this.#pendingStateDump !== null;
  }

  /**
   * Sends a record to the dashboard. Returns true if the record is a state dump, which is meant for the dashboard
   * alone: the caller must not pass it on.
   */
  report(record: NodeRecord): boolean {
    const isHoldings = record.kind === 'step' && this.#stateDumps.has(record.input);
    // A newly connected dashboard needs the node's state first. So reporting starts with the pending state dump.
    if (isHoldings && record.input === this.#pendingStateDump) this.#isReporting = true;
    if (this.#isReporting) this.#link.report(record);
    return isHoldings;
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  #handleConnected(zeroMs: number): void {
    this.#zeroMs = zeroMs;
    this.options.onWatchedChange(true);
    if (!this.#hasStarted) {
      this.#isReporting = true;
      return;
    }
    const { machine, sessionId, hello, worker } = this.options;
    const { recovered, effects } = machine.dumpState?.() ?? { recovered: [], effects: [] };
    const { incarnation, disk } = hello;
    const boot = {
      type: 'boot',
      incarnation,
      canVote: true,
      session: sessionId,
      recovered,
      disk,
      byHand: true,
    } as const;
    this.#pendingStateDump = boot;
    this.#stateDumps.add(boot);
    worker.reportStateDump(boot, effects);
  }

  #handleFrame(frame: DashboardFrame): void {
    const { worker } = this.options;
    switch (frame.type) {
      case 'faults':
        this.#setFaults(frame.settings);
        break;
      case 'load':
        this.#hasLoad = frame.workload !== null;
        worker.handleFrame(frame);
        break;
      case 'pace':
      case 'propose':
      case 'held':
        worker.handleFrame(frame);
        break;
      case 'stop':
      case 'kill':
        this.options.endProcess(frame.type);
    }
  }

  /**
   * Undoes the dashboard's settings: injected faults, generated load and slow motion. Once the dashboard is gone, the
   * user has no other way to undo them.
   */
  #handleDisconnected(): void {
    const { worker, onWatchedChange } = this.options;
    this.#isReporting = false;
    this.#pendingStateDump = null;
    this.#setFaults({ rules: [], groups: [] });
    worker.handleFrame({ type: 'pace', pace: 'full' });
    if (this.#hasLoad) worker.handleFrame({ type: 'load', workload: null });
    this.#hasLoad = false;
    onWatchedChange(false);
  }

  #setFaults({ rules, groups }: Omit<(HubToWorker & { type: 'faults' })['settings'], 'seed'>): void {
    const { worker, startupFaults } = this.options;
    worker.handleFrame({
      type: 'faults',
      settings: { seed: startupFaults.seed, rules: [...startupFaults.rules, ...rules], groups },
    });
  }
}

// The link from a hand-started node to the dashboard of its cluster. Without a dashboard, the node searches for one
// about once a second. If the connection is lost, unsent reports are dropped, and the search begins again.

export type DashboardLinkOptions = {
  readonly cluster: string;
  readonly hello: WorkerToHub & { type: 'hello' };
  /**
   * Called when the dashboard's server (the hub) has accepted this node and expects its reports. `zeroMs` is the start
   * time of the dashboard's recording, on this machine's clock.
   */
  readonly onConnected: (zeroMs: number) => void;
  readonly onFrame: (frame: DashboardFrame) => void;
  readonly onLost: () => void;
  /** Prints one sentence for the user. */
  readonly note: (sentence: string) => void;
  /** Finds dashboards on other hosts. Present only if the nodes run on several hosts. */
  readonly remoteDashboards?: RemoteDashboards | undefined;
};

/** Time between two searches for a dashboard. The jitter spreads out the searches of nodes that started together. */
const searchIntervalMinMs = 800;
const searchIntervalJitterMs = 400;
/** How long a starting node waits for a dashboard that it has found. On a busy machine, the answer takes seconds. */
const initialSearchTimeoutMs = 5_000;
const closeTimeoutMs = 500;
/**
 * Maximum number of unsent bytes on the socket. Above this limit, records wait in the outbox. A full outbox drops
 * records.
 */
const bufferedBytesMax = 4 * 1024 * 1024;

export class DashboardLink {
  /** Resolves when a dashboard has accepted this node, or when no dashboard has answered in time. */
  readonly initialDashboardSearch: Promise<void>;
  #socket: WebSocketClient | null = null;
  /** The records for the hub; null until a hub has accepted this node. */
  #outbox: RecordOutbox | null = null;
  /**
   * Caches the discovery files that turned out to be unusable, so that we do not read them again. Maps each path to its
   * `discoveryFileStamp`. Any write changes the stamp, and the file is then retried.
   */
  readonly #rejectedFiles = new Map<string, string>();
  #timer: NodeJS.Timeout | null = null;
  readonly #resolveFirstSearch: () => void;
  #onClosed: () => void = () => {};
  #isClosing = false;
  #hasComplained = false;

  constructor(private readonly options: DashboardLinkOptions) {
    const { promise, resolve } = Promise.withResolvers<void>();
    const limit = setTimeout(resolve, initialSearchTimeoutMs);
    this.initialDashboardSearch = promise;
    this.#resolveFirstSearch = () => {
      clearTimeout(limit);
      resolve();
    };
    this.#search();
  }

  report(record: NodeRecord): void {
    this.#outbox?.add(record);
  }

  /**
   * Sends the waiting records, and tells the hub that this node ends. Resolves when the hub has received everything, or
   * after `closeTimeoutMs`.
   */
  async close(): Promise<void> {
    this.#isClosing = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    const socket = this.#socket;
    if (socket === null) return;
    this.#outbox?.finish();
    await new Promise<void>((resolve) => {
      const limit = setTimeout(resolve, closeTimeoutMs);
      this.#onClosed = () => {
        clearTimeout(limit);
        resolve();
      };
      socket.close();
    });
  }

  #search(): void {
    const discoveryRecord = this.#isClosing
      ? null
      : (this.options.remoteDashboards?.findActiveDashboard() ?? this.#find());
    if (discoveryRecord === null) this.#scheduleSearch();
    else void this.#connect(discoveryRecord);
  }

  #scheduleSearch(): void {
    this.#resolveFirstSearch();
    if (this.#isClosing) return;
    this.#timer = setTimeout(() => this.#search(), searchIntervalMinMs + Math.random() * searchIntervalJitterMs);
  }

  #find(): DiscoveryRecord | null {
    for (const place of discoveryFilesOf(this.options.cluster)) {
      const discoveryRecord = this.#findAt(place);
      if (discoveryRecord !== null) return discoveryRecord;
    }
    return null;
  }

  #findAt(place: DiscoveryFile): DiscoveryRecord | null {
    const mark = discoveryFileStamp(place);
    if (mark === null || mark === this.#rejectedFiles.get(place.path)) return null;
    const discoveryRecord = readDiscoveryFile(place);
    if (discoveryRecord !== null && typeof discoveryRecord !== 'string' && isProcessAlive(discoveryRecord.pid))
      return discoveryRecord;
    this.#rejectedFiles.set(place.path, mark);
    if (typeof discoveryRecord === 'string') this.options.note(discoveryRecord);
    return null;
  }

  /** Connects to a hub. The WebSocket code is loaded only here, since most nodes never have a dashboard. */
  async #connect(discoveryRecord: DiscoveryRecord): Promise<void> {
    const { WebSocketClient } = await import('../node/web-socket.js');
    const { parseDashboardFrame } = await import('./dashboard-frames.js');
    if (this.#isClosing) return;
    const { name: clock, zeroMs } = hubStartTime(discoveryRecord);
    const hello = { ...this.options.hello, ...(clock === null ? {} : { clock }) };
    const socket: WebSocketClient = new WebSocketClient({
      // The URL may contain a read-only token, which would make the hub treat this node as a viewer. So we strip that
      // token, and send `controlToken` in a header instead.
      url: new URL('/', discoveryRecord.url).href,
      token: discoveryRecord.controlToken,
      ...(discoveryRecord.url.startsWith('wss:') ? { clientOptions: this.options.remoteDashboards?.tlsOptions } : {}),
      messageBytesMax: frameBytesMax,
      onOpen: () => socket.send(JSON.stringify(hello)),
      onText: (text) => this.#handleFrame(parseDashboardFrame(text), socket, zeroMs),
      onClose: () => this.#handleClose(),
    });
    this.#socket = socket;
  }

  /** Handles a frame from the dashboard. The first frame means that the node is accepted and can begin to report. */
  #handleFrame(frame: DashboardFrame | null, socket: WebSocketClient, zeroMs: number): void {
    if (this.#isClosing) return;
    if (this.#outbox === null) {
      this.#outbox = createRecordOutbox({
        canWrite: () => socket.isOpen && socket.bufferedBytes < bufferedBytesMax,
        write: (frame) => socket.send(frame),
      });
      this.options.onConnected(zeroMs);
      this.#resolveFirstSearch();
    }
    if (frame !== null) this.options.onFrame(frame);
    else if (!this.#hasComplained) {
      this.#hasComplained = true;
      this.options.note(
        'ignoring an unknown request from the dashboard. ' +
          'Check that the dashboard and this node use the same version of paxos-tui',
      );
    }
  }

  #handleClose(): void {
    this.#onClosed();
    const outbox = this.#outbox;
    this.#socket = null;
    this.#outbox = null;
    outbox?.drop();
    if (outbox !== null && !this.#isClosing) this.options.onLost();
    this.#scheduleSearch();
  }
}
