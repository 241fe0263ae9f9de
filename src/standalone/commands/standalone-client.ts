/** A client that the user started by hand: its node and its requests. */
import { userInfo } from 'node:os';
import { noFault } from '../../faults/settings.js';
import {
  awaitRunningApp,
  clientNodeOptions,
  type LoadedCluster,
  type StandaloneNode,
  type StandaloneNodeOptions,
  startStandaloneNode,
} from '../standalone.js';
import { WorkerFailure } from '../../node/process/exit-codes.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { AppName } from '../../paxos/settings/app.js';
import { isChatPoll, parseChatLine } from '../../protocols/log/view/app-usage.js';
import { Redirects } from '../../protocols/slots/view/redirects.js';
import { exitAfterFlush } from '../../cli/basics/fatal-error.js';
import { printNotice } from '../../cli/basics/say.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import type { Effect, Input } from '../../paxos/effect.js';
import type { DatagramRefusalReason, NodeRecord, RefusedDatagramRecord } from '../../schema/trace.js';
import { plainIgnoredReason } from '../../views/words/recorded-words.js';
import { endSessionCommand, startApp } from '../../protocols/log/core/service.js';
import { drawSeed } from '../../system/seed.js';

export type ClientOptions = {
  readonly config?: string | undefined;
  /** The key file, if the replicas run on several hosts. */
  readonly key?: string | undefined;
  readonly f?: number;
  readonly id?: number | undefined;
  readonly name?: string;
  readonly app?: AppName;
  /** The client exits if a request stays unanswered for this many seconds. */
  readonly timeout?: number;
  /** The client's own port. Absent: any free port. */
  readonly port?: number;
  /** The ratio of received messages that are dropped, from 0 to 1. */
  readonly loss?: number | undefined;
};

/** The interface through which the terminal UI uses a running client. */
export type StandaloneClient = {
  readonly app: AppName;
  readonly replicas: readonly { readonly node: NodeId; readonly port: number }[];
  /** Host names of the replicas by id, if there are several hosts. */
  readonly hosts: readonly string[] | null;
  readonly configFile: string;
  readonly requestLog: ClientRequestLog;
  readonly timeoutMs: number | null;
  /** The user's name, shown in front of their chat messages; null for other apps. */
  readonly chatName: string | null;
  /** Handles a line that the user typed. */
  submitLine(line: string): void;
  /** Sends an operation that the user did not type, such as a poll for chat messages. */
  submitInBackground(operation: string): void;
  /** Asks the replicas to delete this client's session, and then stops the client. */
  close(): Promise<void>;
};

/** Longest wait for the answer to `end-session`. */
const sessionEndTimeoutMs = 500;
const defaultTimeoutMs = 60_000;

/**
 * Replicas refuse a client that expects another app. Without --app, the client's app is a guess until it gets an answer
 * or a replica runs on this host. If the guess was wrong, a new node starts, and gets the lines that were typed so far.
 */
export async function openClient(
  options: RunOptions & ClientOptions,
  cluster: LoadedCluster,
  hasTerminal: boolean,
  listener: ClientListener,
): Promise<StandaloneClient> {
  let { app } = cluster.logSettings;
  let stateMachine = startApp(app, null);
  /** The lines that no replica can have taken, if the guess is wrong. Null once the app is known. */
  let unconfirmed: string[] | null = options.app === undefined ? [] : null;
  let restarted: Promise<void> | null = null;
  const requestLog = createClientRequestLog(
    () => performance.now(),
    { isRead: (operation) => stateMachine.isRead(operation), isBackground: isChatPoll },
    listener,
  );
  const start = (appName: AppName): Promise<StandaloneNode> => {
    const logSettings = { ...cluster.logSettings, app: appName };
    const nodeOptions = nodeOptionsOf({ ...cluster, logSettings }, options, (record) => {
      if (restarted === null && record.kind === 'step' && record.input.type === 'message') unconfirmed = null;
      requestLog.observe(record);
    });
    return startStandaloneNode(nodeOptions);
  };
  /** Null during a restart. */
  let node: StandaloneNode | null = await start(app);
  const chatName = (): string | null => (app === 'chat' ? chatNameOf(options) : null);
  const submitLine = (line: string): void => {
    unconfirmed?.push(line);
    const { type, text } = app === 'chat' ? parseChatLine(line) : { type: 'operation', text: line };
    node?.propose(type === 'operation' ? text : `${chatName()}: ${text}`, null);
  };
  const restartWith = async (found: AppName): Promise<void> => {
    const guessed = node;
    node = null;
    await guessed?.close();
    node = await start(found);
    const lines = unconfirmed ?? [];
    stateMachine = startApp(found, null);
    app = found;
    unconfirmed = null;
    requestLog.forgetRequests();
    listener.onAppChanged();
    for (const line of lines) submitLine(line);
  };
  const hosts = cluster.multiHostSettings?.hosts ?? null;
  const stopLooking = awaitRunningApp({ ports: cluster.ports, hosts }, (found) => {
    if (found === app) unconfirmed = null;
    else if (unconfirmed !== null) restarted = restartWith(found).catch(exitWithFailure);
  });
  const timeoutMs = options.timeout === undefined ? (hasTerminal ? null : defaultTimeoutMs) : options.timeout * 1_000;
  return {
    get app() {
      return app;
    },
    get chatName() {
      return chatName();
    },
    replicas: cluster.ports,
    hosts,
    configFile: options.config ?? '',
    requestLog,
    timeoutMs,
    submitLine,
    submitInBackground: (operation) => node?.propose(operation, null),
    async close() {
      stopLooking();
      await restarted;
      if (node !== null) await closeClient(node, requestLog);
    },
  };
}

/** Returns the user's name in the chat: --name, else "client ID" if an id was given, else the login name. */
function chatNameOf({ name, id }: ClientOptions): string {
  if (name !== undefined) return name;
  if (id !== undefined) return `client ${id}`;
  try {
    return userInfo().username;
  } catch {
    return 'client'; // The operating system knows no name for this user.
  }
}

function nodeOptionsOf(
  cluster: LoadedCluster,
  { seed, port = 0, loss = 0 }: RunOptions & ClientOptions,
  report: StandaloneNodeOptions['report'],
): StandaloneNodeOptions {
  return {
    ...clientNodeOptions(cluster),
    seed: seed === undefined ? drawSeed() : Number(seed),
    rules: loss === 0 ? [] : [{ ...noFault, lossRatio: loss }],
    ownPort: port,
    report,
    note: printNotice,
    fail: exitWithFailure,
  };
}

function exitWithFailure(failure: unknown): void {
  if (!(failure instanceof WorkerFailure)) throw failure;
  printNotice(failure.message);
  exitAfterFlush(failure.code);
}

async function closeClient(node: StandaloneNode, conversation: ClientRequestLog): Promise<void> {
  if (conversation.hasSession && conversation.pendingRequests.size === 0) {
    node.propose(endSessionCommand, null);
    const patience = new AbortController();
    const enough = new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, sessionEndTimeoutMs);
      patience.signal.addEventListener('abort', () => clearTimeout(timer));
    });
    await Promise.race([conversation.whenIdle(), enough]);
    patience.abort();
  }
  await node.close();
}

// Tracks a client's requests and answers by watching the steps of its node. Also records which replica answered each
// request, and how long the answer took.

/**
 * We do not warn about datagrams that are refused for these harmless reasons: the datagram was addressed to an earlier
 * incarnation of this client, or it is a duplicate.
 */
const expectedRefusals: ReadonlySet<DatagramRefusalReason> = new Set(['earlier start', 'repeated']);

export type AnsweredRequest = {
  readonly operation: string;
  readonly result: string;
  readonly replica: NodeId | null;
  readonly latencyMs: number;
};

export type ClientListener = {
  onAnswered(answer: AnsweredRequest): void;
  /**
   * Called when the client switches replicas after a timeout. Each silent replica is reported only once until the next
   * answer arrives.
   */
  onFailover(from: NodeId, to: NodeId, isLeaderless: boolean): void;
  /** Called if the operation cannot be sent. */
  onRefused(reason: string): void;
  /** Called with the answer to a background request, which the client sent on its own. */
  onBackgroundAnswer(operation: string, result: string): void;
  /** Called when the client refuses a datagram, at most once per reason. */
  onDatagramRefused(record: RefusedDatagramRecord): void;
  /** Called if the replicas turn out to run another app than the client had guessed. */
  onAppChanged(): void;
};

type PendingRequest = { readonly operation: string; readonly sentAtMs: number };

export type ClientRequestLog = {
  /** Processes a record of the node. Call it for every record. */
  observe(record: NodeRecord): void;
  /** Requests without an answer, oldest first. */
  readonly pendingRequests: ReadonlyMap<number, PendingRequest>;
  /** The waiting time of the oldest request; 0 if there is none. */
  oldestWaitMs(): number;
  /** Whether the replicas hold an open session for this client. */
  readonly hasSession: boolean;
  /** Whether a background request is still unanswered. */
  readonly hasBackgroundRequest: boolean;
  /** Resolves when no request is waiting. */
  whenIdle(): Promise<void>;
  /** Drops the requests of a node that has been replaced. */
  forgetRequests(): void;
};

/**
 * Classifies operations. A read changes nothing, so the replicas keep no client session for it. A background operation
 * is one that the user did not type, such as a poll for chat messages.
 */
export type OperationClassifier = {
  readonly isRead: (operation: string) => boolean;
  readonly isBackground: (operation: string) => boolean;
};

export function createClientRequestLog(
  nowMs: () => number,
  { isRead, isBackground }: OperationClassifier,
  listener: ClientListener,
): ClientRequestLog {
  const pendingRequests = new Map<number, PendingRequest>();
  const backgroundOperations = new Map<number, string>();
  const silent = new Set<NodeId>();
  const redirects = new Redirects();
  const strange = new Set<DatagramRefusalReason>();
  let hasSession = false;
  let quiet: (() => void)[] = [];
  /**
   * A dashboard can make this client generate load. This filter recognises the generated operations, so that we can
   * hide them from the user.
   */
  const load = createWorkloadFilter();

  const handleEffect = (effect: Effect, from: NodeId | null): void => {
    if (effect.type === 'invoke' && load.isWorkloadOperation(effect.operation)) return;
    if (effect.type === 'invoke' && isBackground(effect.operation)) {
      backgroundOperations.set(effect.sequence, effect.operation);
    } else if (effect.type === 'invoke') {
      pendingRequests.set(effect.sequence, { operation: effect.operation, sentAtMs: nowMs() });
    } else if (effect.type === 'respond') {
      const { sequence, result } = effect;
      silent.clear();
      const ownOperation = backgroundOperations.get(sequence);
      if (ownOperation !== undefined) {
        backgroundOperations.delete(sequence);
        listener.onBackgroundAnswer(ownOperation, result);
        return;
      }
      const request = pendingRequests.get(sequence);
      if (request === undefined) return;
      pendingRequests.delete(sequence);
      // Any operation except a read opens a session at the replicas. `end-session` closes the session.
      if (!isRead(request.operation)) hasSession = request.operation !== endSessionCommand;
      const latencyMs = nowMs() - request.sentAtMs;
      const { operation } = request;
      listener.onAnswered({ operation, result, replica: from, latencyMs });
    } else if (effect.type === 'failover' && !silent.has(effect.from)) {
      silent.add(effect.from);
      listener.onFailover(effect.from, effect.to, redirects.leaderNamedBy(effect.from) === null);
    } else if (effect.type === 'ignored' && from === null) listener.onRefused(plainIgnoredReason(effect.reason));
  };

  return {
    observe(record) {
      if (record.kind === 'refused' && !expectedRefusals.has(record.reason) && !strange.has(record.reason)) {
        strange.add(record.reason);
        listener.onDatagramRefused(record);
      }
      if (record.kind !== 'step') return;
      const from = record.input.type === 'message' ? record.input.from : null;
      load.observe(record.input);
      if (record.input.type === 'load') hasSession ||= record.input.workload !== null;
      for (const effect of record.effects) handleEffect(effect, from);
      redirects.fold(record);
      if (pendingRequests.size > 0) return;
      const calls = quiet;
      quiet = [];
      for (const call of calls) call();
    },
    pendingRequests,
    oldestWaitMs() {
      const [oldest] = pendingRequests.values();
      return oldest === undefined ? 0 : nowMs() - oldest.sentAtMs;
    },
    get hasSession() {
      return hasSession;
    },
    get hasBackgroundRequest() {
      return backgroundOperations.size > 0;
    },
    forgetRequests() {
      for (const each of [pendingRequests, backgroundOperations, silent]) each.clear();
    },
    whenIdle: () => (pendingRequests.size === 0 ? Promise.resolve() : new Promise((resolve) => quiet.push(resolve))),
  };
}

/**
 * Creates a filter that recognises the load generator's operations. While the generator runs, we assume that every
 * operation comes from the generator unless the user typed it.
 */
function createWorkloadFilter() {
  let isLoaded = false;
  const asked: string[] = [];
  return {
    observe(input: Input): void {
      if (input.type === 'load') {
        isLoaded = input.workload !== null;
        asked.length = 0;
      } else if (input.type === 'propose' && isLoaded) asked.push(input.value.trim());
    },
    isWorkloadOperation(operation: string): boolean {
      const index = asked.indexOf(operation);
      if (index >= 0) asked.splice(index, 1);
      return index < 0 && isLoaded;
    },
  };
}
