/** Enters into a run's verdict what the judge of progress finds: a stall at once, and all else when the run ends. */
import type { NodeId } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';
import { obstacleText } from '../blocked/obstacle-text.js';
import type { Stall } from '../verdict/obstacle.js';
import type { Progress } from '../verdict/progress.js';
import { evidence, shortenedText, type Violations } from '../verdict/violations.js';
import type { ProgressJudge, Standstill } from './progress-judge.js';
import { hindrancesText, waitText } from './progress-text.js';

export class ProgressReport {
  readonly #reportedWaits = new Set<string>();
  #isLive = false;
  #isStopping = false;
  /** Whether a node has gone on with unfinished work since the latest stop. */
  #hasWorked = false;
  /**
   * A live run ends by stopping its nodes, after which nobody waits. So its result is the one from before the stops
   * that nothing but the end has followed.
   */
  #beforeStops: Progress | null = null;

  constructor(
    private readonly judge: ProgressJudge,
    private readonly violations: Violations,
  ) {}

  /**
   * Call it before the judge has seen the record. An exit may come late, so an earlier stop can look like the first of
   * the shutdown. A step between two stops proves nothing, since the dashboard sorts the records by time.
   */
  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#isLive = record.url !== null;
    if (this.#isStopping && record.node !== null) this.#hasWorked ||= this.#progress().state !== 'holds';
    if (!this.#isLive || record.kind !== 'process') return;
    const { subject, event } = record;
    if (event.type === 'ending') {
      const now = this.#progress();
      if (!this.#isStopping || (this.#hasWorked && now.state === 'holds')) this.#beforeStops = now;
    }
    // The shutdown kills only the nodes that cannot be asked to stop.
    this.#isStopping = event.type === 'ending' && (event.how === 'stop' || !this.judge.nodes.runs(subject));
    this.#hasWorked = false;
  }

  reportStalls(record: TraceRecord): void {
    for (const standstill of this.judge.stalls) {
      const { id, waiting, origin, request, slot } = standstill.wait;
      if (this.#reportedWaits.has(id)) continue;
      this.#reportedWaits.add(id);
      const stall = stallOf(this.judge, standstill, this.#label);
      const who = this.#label(origin.node ?? (waiting[0] as NodeId));
      const began =
        request === undefined ? `${who} took the last step forward` : `${who} invoked ${shortenedText(request)}`;
      this.violations.addStall(
        stall.waiting,
        obstacleText(stall),
        evidence(origin, began),
        evidence(record, `nothing had moved forward for ${Math.round(stall.forMs / 1000)} s`, { slot }),
        this.judge.clock.runningMsAt(standstill.sinceMs),
      );
    }
  }

  result(): Progress {
    const now = this.#progress();
    const { nodes } = this.judge;
    const isShutDown = !nodes.servers.some((node) => nodes.runs(node));
    return isShutDown && this.#beforeStops !== null && this.#beforeStops.state !== 'holds' ? this.#beforeStops : now;
  }

  #progress(): Progress {
    const { judge } = this;
    const open = judge.standstills().map((each) => ({ ...each, hindrances: judge.hindrancesOf(each) }));
    const first = open.find(({ hindrances }) => hindrances.length > 0) ?? open[0];
    if (first === undefined) return judge.isUndone ? { state: 'not judged', text: undoneText } : { state: 'holds' };
    const { wait, isOwed, hindrances } = first;
    const who = waitText(wait.waiting.map(this.#label), wait);
    if (hindrances.length > 0) return { state: 'blocked', text: `${who}: ${hindrancesText(hindrances, this.#label)}` };
    const text = isOwed
      ? `the run ended with work under way (${who}), before the time limit was up`
      : `${who}, but the cluster may lack something that it needs`;
    return { state: 'not judged', text };
  }

  readonly #label = (node: NodeId): string => this.violations.label(node);
}

const undoneText = 'some work is not done, but no running node waits for it';

export function stallOf(judge: ProgressJudge, { wait, sinceMs }: Standstill, label: (node: NodeId) => string): Stall {
  const { waiting, awaited, slot } = wait;
  const forMs = judge.clock.nowMs - sinceMs;
  return { kind: 'stall', waiting: waiting.map(label), awaited, forMs, ...(slot === undefined ? {} : { slot }) };
}
