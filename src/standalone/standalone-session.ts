/**
 * A dashboard session that attaches to a cluster of hand-started nodes. The nodes find the session's WebSocket server
 * (the hub) through a discovery file in the user's runtime folder. The nodes keep running after the session ends.
 */
import type { PaceName } from '../faults/pace.js';
import type { NodeId } from '../paxos/ballot.js';
import {
  type DiscoveryFile,
  discoveryFilesOf,
  type DiscoveryRecord,
  findRunningHub,
  isProcessAlive,
  prepareDiscoveryFolder,
  readDiscoveryFile,
} from '../schema/discovery-file.js';
import { machineClockName } from '../system/machine-clock.js';
import type { Preset } from '../schema/preset.js';
import type { RecordListener, Session, SessionAnswer, SessionRequest, SubscribeOptions } from '../schema/session.js';
import { taggedAsCutOff } from '../schema/trace.js';
import { type DashboardNotice, tlsServerOptions } from '../schema/dashboard-notice.js';
import { RuntimeSettings } from '../cluster/workers/conditions.js';
import { StandaloneControl, StandaloneNodes } from './standalone-control.js';
import type { WebSocketHub } from '../cluster/hub/hub.js';
import { RecordedRun, type RecordedRunOptions } from '../cluster/recorded-run.js';
import { Teardown } from '../cluster/run/teardown.js';
import { awaitErrorReason, errorReason, errorReasonWithPath } from '../system/system-reason.js';
import type { RemoteAccess } from './hosts/hosts.js';
import { randomBytes } from 'node:crypto';
import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';

export type StandaloneSession = Session & {
  /** Keeps the recording after the session, at `path`, or at a default place if `path` is null. Returns the path. */
  keepTrace(path: string | null): string;
  /** Returns one sentence if the recording is incomplete, else null. Call it after `close`. */
  recordingProblem(): string | null;
  /** Says where the kept recording ends, if the run has outlived it. */
  recordingNotice(): string | null;
};

export type StandaloneSessionOptions = RecordedRunOptions & {
  /** The id of the cluster, as its nodes compute it. */
  readonly cluster: string;
  readonly programVersion: string;
  /** Access for nodes on other hosts. Null if there are no such nodes. */
  readonly remoteAccess?: RemoteAccess | null;
};

export type StandaloneSessionResult =
  | { readonly ok: true; readonly session: StandaloneSession }
  /** The cluster already has another dashboard. */
  | { readonly ok: false; readonly otherDashboard: DiscoveryRecord }
  | { readonly ok: false; readonly reason: string };

/**
 * Starts a dashboard session. To take over from a hung dashboard, pass its process id as `unresponsivePid`. The new
 * session then replaces the hung dashboard's discovery file.
 */
export async function startStandaloneSession(
  preset: Preset,
  options: StandaloneSessionOptions,
  unresponsivePid: number | null = null,
): Promise<StandaloneSessionResult> {
  const teardown = new Teardown();
  try {
    prepareDiscoveryFolder();
    const otherDashboard = findRunningHub(options.cluster);
    if (otherDashboard !== null && otherDashboard.pid !== unresponsivePid) return { ok: false, otherDashboard };
    removeStaleDiscoveryFiles(
      options.cluster,
      (discoveryRecord) =>
        discoveryRecord === null || discoveryRecord.pid === unresponsivePid || !isProcessAlive(discoveryRecord.pid),
    );
    const session = new StandaloneClusterSession(preset, options, teardown);
    const other = await session.startWatching();
    if (other === null) return { ok: true, session };
    await session.close();
    return { ok: false, otherDashboard: other };
  } catch (error) {
    await teardown.run();
    return { ok: false, reason: `cannot attach to this cluster: ${await awaitErrorReason(error)}` };
  }
}

const initialPace: PaceName = 'full';

class StandaloneClusterSession implements StandaloneSession {
  readonly kind = 'live';
  readonly mayControl = true;
  readonly ended: Promise<string>;
  readonly #run: RecordedRun;
  readonly #runtimeSettings: RuntimeSettings;
  readonly #nodes: StandaloneNodes;
  readonly #control: StandaloneControl;
  #isOver = false;
  #discoveryFile: OwnDiscoveryFile | null = null;

  constructor(
    private readonly preset: Preset,
    private readonly options: StandaloneSessionOptions,
    private readonly teardown: Teardown,
  ) {
    this.#run = new RecordedRun(options, teardown, 'the temporary folder of this run will not be deleted');
    this.ended = this.#run.ended;
    const heldMessages = this.#run.trackHeldMessages();
    const { journal } = this.#run;
    this.#runtimeSettings = new RuntimeSettings(preset, initialPace, journal);
    this.#nodes = new StandaloneNodes(preset.configuration, journal, this.#runtimeSettings, (node, incarnation) =>
      this.#recordNodeStart(node, incarnation),
    );
    this.#control = new StandaloneControl({ nodes: this.#nodes, runtimeSettings: this.#runtimeSettings, heldMessages });
  }

  /**
   * Opens the hub and creates the discovery file, through which nodes find this dashboard. Returns null on success. If
   * another dashboard created the file first, returns the contents of that file.
   */
  async startWatching(): Promise<DiscoveryRecord | null> {
    const { clockAtStartMs, startedAtMs, tokens, journal } = this.#run;
    const hub = await this.#run.openHub({
      onHello: (hello, link) => this.#nodes.handleHello(hello, link),
      onRequest: (request) => this.request(request),
    });
    this.#recordRun(hub.viewUrl);
    const { cluster } = this.options;
    const name = machineClockName();
    const clock = name === null ? {} : { clock: { name, zeroMs: clockAtStartMs } };
    const control = { url: hub.viewUrl, controlToken: tokens.controlToken, pid: process.pid };
    const file = writeDiscoveryFile(cluster, { ...control, startedAtMs, ...clock });
    if (file === null) return findRunningHub(cluster);
    this.#discoveryFile = file;
    this.teardown.add(() => {
      const reason = this.#run.isBehind()
        ? taggedAsCutOff('the dashboard was closed before it had caught up with the nodes')
        : 'the dashboard was closed; the nodes keep running';
      hub.inbox.close();
      journal.add({ kind: 'end', reason });
      this.#nodes.close();
      file.remove();
    });
    await this.#openToOtherHosts(hub, clock);
    this.#run.removeStaleFolders();
    return null;
  }

  /** Lets nodes on other hosts connect to the hub. Nodes on this host find it through the discovery file. */
  async #openToOtherHosts(hub: WebSocketHub, clock: Pick<DashboardNotice, 'clock'>): Promise<void> {
    const { remoteAccess = null, cluster } = this.options;
    if (remoteAccess === null) return;
    const { journal, startedAtMs } = this.#run;
    const note = (sentence: string): void => journal.note('warning', sentence);
    const { key, port } = remoteAccess;
    const onUnauthenticated = (address: string): void =>
      note(`refused a connection from ${address}, which does not have the cluster's secret key (--key)`);
    const remoteListener = await openRemoteListener({ hub, cluster, key, port, onUnauthenticated });
    this.teardown.add(() => remoteListener.close());
    // Remote nodes compare clock ids to tell whether they share our clock. We send our clock id only on Linux.
    // Elsewhere, the id is derived from the platform's name alone, and cannot tell machines apart.
    const notice = { cluster, port: remoteListener.port, startedAtMs, ...(process.platform === 'linux' ? clock : {}) };
    const announcement = await remoteAccess.announce(notice, note);
    this.teardown.add(() => announcement.close());
    journal.note('info', `nodes on other hosts can connect to this dashboard on TCP port ${remoteListener.port}`);
  }

  subscribe(listener: RecordListener, options?: SubscribeOptions): () => void {
    return this.#run.subscribe(listener, options);
  }

  async request(request: SessionRequest): Promise<SessionAnswer> {
    if (this.#isOver) return { ok: false, reason: 'this dashboard is no longer connected to the cluster' };
    return this.#control.handleRequest(request);
  }

  nowMs(): number {
    return this.#run.nowMs();
  }

  keepTrace(path: string | null): string {
    return this.#run.keepTrace(path);
  }

  recordingProblem(): string | null {
    return this.#run.journal.recording.problem;
  }

  recordingNotice(): string | null {
    return this.#run.journal.recording.notice;
  }

  async close(): Promise<void> {
    this.#isOver = true;
    await this.#run.close(() => 'the dashboard was closed; the nodes keep running');
  }

  /**
   * Stores how often a node has started, so that its next start gets a new incarnation number. Warns the user if this
   * fails, since the next start would then reuse the number.
   */
  #recordNodeStart(node: NodeId, incarnation: number): void {
    try {
      this.#discoveryFile?.recordNodeStart(node, incarnation);
    } catch (error) {
      this.#run.journal.note(
        'warning',
        `cannot write the file that nodes use to find this dashboard: ${errorReasonWithPath(error)}`,
      );
    }
  }

  #recordRun(url: string): void {
    const { programVersion: program, cluster } = this.options;
    this.#run.recordRunStart({ program, cluster, preset: this.preset, url, byHand: true });
    this.#runtimeSettings.recordInitialSettings();
    this.#nodes.markAllNotReporting();
  }
}

// The discovery file tells hand-started nodes where to connect to this dashboard. The file is created atomically, so
// only one dashboard can own it. A stale file, left by a killed dashboard, is replaced.

export type OwnDiscoveryFile = {
  /** Stores the number of starts of a node, so that its next start can read it. */
  recordNodeStart(node: NodeId, incarnation: number): void;
  remove(): void;
};

/** Creates the discovery file. Returns null if another dashboard has created one meanwhile. */
export function writeDiscoveryFile(cluster: string, discoveryRecord: DiscoveryRecord): OwnDiscoveryFile | null {
  const [{ path }] = discoveryFilesOf(cluster);
  const starts: { [node: string]: number } = {};
  let text = `${JSON.stringify(discoveryRecord)}\n`;
  const draft = writeTemporaryFile(path, text);
  try {
    linkSync(draft, path); // This fails if the file exists.
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return null;
    throw error;
  } finally {
    rmSync(draft, { force: true });
  }
  return {
    recordNodeStart(node, incarnation) {
      if ((starts[node] ?? 0) >= incarnation || readFileOrNull(path) !== text) return;
      starts[node] = incarnation;
      text = `${JSON.stringify({ ...discoveryRecord, starts })}\n`;
      renameSync(writeTemporaryFile(path, text), path);
    },
    remove() {
      if (readFileOrNull(path) === text) rmSync(path, { force: true });
    },
  };
}

function writeTemporaryFile(path: string, text: string): string {
  const draft = `${path}.${randomBytes(4).toString('hex')}`;
  writeFileSync(draft, text, { mode: 0o600, flag: 'wx' });
  return draft;
}

/** Removes discovery files whose dashboards no longer run. */
export function removeStaleDiscoveryFiles(
  cluster: string,
  isStale: (discoveryRecord: DiscoveryRecord | null) => boolean,
): void {
  for (const place of discoveryFilesOf(cluster)) removeDiscoveryFileIfStale(place, isStale);
}

/**
 * Removes a discovery file if it is stale. We first move the file to a private name, so that no other process can
 * replace it between the check and the removal. A file that is not stale gets its old name back.
 */
function removeDiscoveryFileIfStale(
  place: DiscoveryFile,
  isStale: (discoveryRecord: DiscoveryRecord | null) => boolean,
): void {
  const aside = `${place.path}.${randomBytes(4).toString('hex')}`;
  try {
    renameSync(place.path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  const discoveryRecord = readDiscoveryFile({ ...place, path: aside });
  if (!isStale(typeof discoveryRecord === 'string' ? null : discoveryRecord)) {
    try {
      linkSync(aside, place.path);
    } catch {
      // Another process has just created a new discovery file. We keep the new file and delete the old one.
    }
  }
  rmSync(aside, { force: true });
}

function readFileOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null; // The file no longer exists, so there is nothing to remove.
  }
}

// A TLS port for nodes on other hosts. The dashboard's WebSocket hub listens only on loopback, so this listener
// authenticates each connection with the cluster's key and then hands it to the hub.

export type RemoteListener = { readonly port: number; close(): void };

/** Opens the port; 0 lets the system choose one. On failure, rejects with a one-sentence error. */
export async function openRemoteListener(options: {
  readonly hub: WebSocketHub;
  readonly cluster: string;
  readonly key: Buffer;
  readonly port: number;
  /** Called only for the first client that tries to connect without the key. */
  readonly onUnauthenticated: (address: string) => void;
}): Promise<RemoteListener> {
  const { hub, cluster, key, port, onUnauthenticated } = options;
  let hasTold = false;
  const server = createServer(tlsServerOptions(cluster, key), (stream) => hub.acceptAuthenticatedStream(stream));
  server.on('tlsClientError', (_error, stream) => {
    if (!hasTold) onUnauthenticated(stream.remoteAddress ?? 'an unknown address');
    hasTold = true;
  });
  await new Promise<void>((resolve, reject) => {
    server.on('error', (error: NodeJS.ErrnoException) => {
      const why = error.code === 'EADDRINUSE' ? 'it is in use' : errorReason(error);
      reject(new Error(`TCP port ${port} is not available: ${why}; choose another port with --port`, { cause: error }));
    });
    server.listen({ host: '0.0.0.0', port }, resolve);
  });
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
}
