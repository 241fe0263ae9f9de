/**
 * A live cluster whose functions return once they have taken effect, and which judges its own trace. Under load, the
 * trace can be seconds behind, so only the functions that read a node's state from it wait for it.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createJudge } from '../../checker/judge.js';
import { type OwnedClusterSession, startCluster } from '../../cluster/live-session.js';
import { findNamedNode, noSuchNodeText, parsePartitionGroups } from '../../faults/grammar/fault-grammar.js';
import { workingLeaderOf } from '../../faults/grammar/leader.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { Preset } from '../../schema/preset.js';
import type { RecordListener, SessionRequest } from '../../schema/session.js';
import { createClusterView } from '../../views/cluster/cluster-view.js';
import { isAlive, type NodeView } from '../../views/trace/node-view.js';
import { PaxosError } from '../paxos-error.js';
import { toVerdict } from '../verdict.js';
import type { ClusterCalls, ClusterPlan, StartedCluster, StoppedCluster } from './calls.js';
import { readPlan } from './read-plan.js';
import { IdleFaults, idleFaultWarnings } from '../../views/trace/idle-faults.js';

/** A process starts or exits within a second. Only a stuck one takes this long, even on a busy machine. */
const processTimeoutMs = 60_000;

/** Resolves once the workers are spawned. */
export async function startDrivenCluster(plan: ClusterPlan, onRecords: RecordListener): Promise<DrivenCluster> {
  const { preset, pace } = await readPlan(plan);
  const pathOf = (file: string): string => join(plan.packageFolder, file);
  const started = await startCluster(preset, {
    workerPath: pathOf('dist/worker.cjs'),
    guardPath: pathOf('dist/guard.sh'),
    programVersion: JSON.parse(readFileSync(pathOf('package.json'), 'utf8')).version,
    pace,
  });
  if (!started.ok) throw new PaxosError(started.reason, false);
  if (plan.record !== null) started.cluster.keepTrace(plan.record);
  return new DrivenCluster(preset, started.cluster, onRecords);
}

export class DrivenCluster implements ClusterCalls {
  readonly #view = createClusterView();
  readonly #judge = createJudge();
  /** Each of these is called when the view has changed. */
  readonly #waiting = new Set<() => void>();
  readonly #idle = new IdleFaults({ watchesTyped: true });
  /** Resolves when the view shows the effect of every call that has returned. */
  #callsShown: Promise<void> = Promise.resolve();
  #stopped: Promise<StoppedCluster> | null = null;
  /** What happens from this time on belongs to the shutdown, and is no effect of a fault. */
  #stoppedAtMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly preset: Preset,
    private readonly session: OwnedClusterSession,
    onRecords: RecordListener,
  ) {
    session.subscribe((records) => {
      for (const record of records) {
        this.#judge.fold(record);
        if (record.atMs < this.#stoppedAtMs) this.#idle.fold(record);
        this.#view.fold(record);
      }
      for (const look of this.#waiting) look();
      return onRecords(records);
    });
  }

  async ready(): Promise<StartedCluster> {
    const start = await this.session.ready;
    if (!start.ok) throw new PaxosError(start.reason, false);
    const isStarting = (): boolean => this.#nodes().some(({ processState }) => processState === 'starting');
    await this.#until('all nodes to start', processTimeoutMs, () => this.#view.upNodesCount > 0 && !isStarting());
    return { preset: this.preset, url: this.session.url };
  }

  async leader(timeoutMs: number): Promise<string> {
    const find = () => workingLeaderOf(this.#view);
    return (await this.#until('a leader that runs and is not cut off from its quorum', timeoutMs, find)).label;
  }

  async kill(name: string): Promise<void> {
    const { node, label, pid } = this.#nodeNamed(name);
    await this.#request({ type: 'kill', node });
    await this.#until(`${label} to exit`, processTimeoutMs, () => this.#nodeNamed(label).pid !== pid);
  }

  async restart(name: string, wipe: boolean): Promise<void> {
    const { node, label } = this.#nodeNamed(name);
    await this.#request({ type: 'restart', node, wipe });
    await this.#until(`${label} to start`, processTimeoutMs, () => this.#nodeNamed(label).processState !== 'starting');
    const started = this.#nodeNamed(label);
    if (!isAlive(started)) throw new PaxosError(`${label} did not start: ${started.exitReason}`, false);
  }

  pause(name: string): Promise<void> {
    return this.#request({ type: 'pause', node: this.#nodeNamed(name).node });
  }

  resume(name: string): Promise<void> {
    return this.#request({ type: 'resume', node: this.#nodeNamed(name).node });
  }

  /** A single group is cut off from all other nodes. No group heals the partition. */
  partition(namedGroups: readonly (readonly string[])[]): Promise<void> {
    const parsed = parsePartitionGroups(namedGroups, this.#nodes());
    if (!parsed.ok) throw new TypeError(parsed.reason);
    const groups = parsed.value;
    const others = [...this.#view.nodes.keys()].filter((node) => !groups.flat().includes(node));
    const isIsolation = groups.length === 1 && others.length > 0;
    return this.#request({ type: 'partition', groups: isIsolation ? [...groups, others] : groups });
  }

  setLoss(lossRatio: number, name: string | null): Promise<void> {
    return this.#request({ type: 'loss', lossRatio, node: name === null ? null : this.#nodeNamed(name).node });
  }

  /** Ending the fault is refused only if the disk is not slow. A test's clean-up need not know which disks are. */
  async slowDisk(name: string, delayMs: number): Promise<void> {
    const request = { type: 'slow-disk', node: this.#nodeNamed(name).node, delayMs } as const;
    if (delayMs === 0 && this.#view.endReason === null) await this.session.request(request);
    else await this.#request(request);
  }

  /** Prefers a client without work of its own, so that the request does not queue behind those of the preset. */
  async propose(value: string, requestId: string, proposer: NodeId | null): Promise<void> {
    const { trace = 'steps', clients } = this.preset;
    if (trace !== 'steps')
      throw new PaxosError(
        `the preset records only some events ("trace: ${trace}"); start it with set: { trace: 'steps' }`,
        false,
      );
    const idle = clients.filter((plan) => plan.value === null && (plan.values ?? plan.workload) === undefined);
    const request = { type: 'propose', value, proposer, requestId } as const;
    // The session refuses a client that does not run. The view may not know that yet.
    for (const { node } of idle) if ((await this.session.request({ ...request, client: node })).ok) return;
    await this.#request({ ...request, client: null });
  }

  nextDecree(): Promise<void> {
    return this.#request({ type: 'next-decree' });
  }

  stop(): Promise<StoppedCluster> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<StoppedCluster> {
    this.#stoppedAtMs = this.session.nowMs();
    await this.session.close();
    const idleFaults = idleFaultWarnings(this.#idle.list());
    const problem = this.session.recordingProblem();
    if (problem !== null) throw new PaxosError(problem, false);
    const { seed, configuration } = this.preset;
    const verdict = toVerdict(this.#judge.finish().verdict, (node) => labelOf(configuration, node));
    const run = { seed, verdict, ...(idleFaults.length === 0 ? {} : { idleFaults }) };
    return { run, recordingNotice: this.session.recordingNotice() };
  }

  #nodes(): readonly NodeView[] {
    return [...this.#view.nodes.values()];
  }

  #nodeNamed(name: string): NodeView {
    const found = findNamedNode(this.#nodes(), name);
    if (found === undefined) throw new TypeError(noSuchNodeText(name, this.#nodes()));
    return found;
  }

  async #request(request: SessionRequest): Promise<void> {
    const answer = await this.session.request(request);
    if (!answer.ok) throw new PaxosError(answer.reason, false);
    // A proposal returns to the test only when its answer is in the trace.
    if (request.type !== 'propose') this.#callsShown = this.session.whenComplete();
  }

  /**
   * Waits until the view shows the earlier calls, and then for a result of `find` that is neither null nor false.
   * `what` names it in an error.
   */
  async #until<Found>(what: string, timeoutMs: number, find: () => Found | null | false): Promise<Found> {
    await this.#callsShown;
    return new Promise((resolve, reject) => {
      const settle = (found: Found | null | false, failure: string): void => {
        clearTimeout(timer);
        this.#waiting.delete(look);
        if (found === null || found === false) reject(new PaxosError(failure, false));
        else resolve(found);
      };
      const late = (): void => {
        const states = this.#nodes().map(({ label, processState }) => `${label} ${processState}`);
        settle(null, `waited ${timeoutMs / 1_000} s in vain for ${what} (${states.join(', ')})`);
      };
      const look = (): void => {
        const found = find();
        const isOver = this.#view.endReason !== null;
        if (isOver || (found !== null && found !== false))
          settle(found, `the cluster was stopped during the wait for ${what}`);
      };
      const timer = setTimeout(late, timeoutMs);
      this.#waiting.add(look);
      look();
    });
  }
}
