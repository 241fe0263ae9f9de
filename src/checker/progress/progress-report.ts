/** Enters into a run's verdict what the judge of progress finds: a stall at once, and all else when the run ends. */
import type { NodeId } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';
import { obstacleText } from '../blocked/obstacle-text.js';
import type { Stall } from '../verdict/obstacle.js';
import type { Hindrance, Progress } from '../verdict/progress.js';
import { evidence, shortenedText, type Violations } from '../verdict/violations.js';
import type { ProgressJudge, Standstill } from './progress-judge.js';
import { hindrancesText, waitText } from './progress-text.js';
import { shortLimitMs } from './work.js';

export class ProgressReport {
  readonly #reportedWaits = new Set<string>();

  constructor(
    private readonly judge: ProgressJudge,
    private readonly violations: Violations,
  ) {}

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
    const { judge } = this;
    const open = judge.standstills().map((each) => ({ ...each, hindrances: judge.hindrancesOf(each) }));
    const first = open.find(({ hindrances }) => hindrances.length > 0) ?? open[0];
    if (first === undefined) return this.#withoutWaits();
    const { wait, isOwed, hindrances } = first;
    const who = waitText(wait.waiting.map(this.#label), wait);
    if (hindrances.length > 0) return this.#blocked(who, hindrances);
    const alone = judge.passedOver(first)?.wait;
    if (alone !== undefined)
      return { state: 'not judged', text: `${waitText(alone.waiting.map(this.#label), alone)}, and others get theirs` };
    const text = isOwed
      ? `the run ended with work under way (${who}), too soon to tell whether it was stuck`
      : `${who}, but the cluster may lack something that it needs`;
    return { state: 'not judged', text };
  }

  /** No time runs for these nodes: they are paused or yet to start, lag behind, or nobody has proposed a value. */
  #withoutWaits(): Progress {
    const { nodes, links, clock, isUndone } = this.judge;
    const unfinished = this.judge.unfinished();
    const [first] = unfinished;
    if (first === undefined) return isUndone ? { state: 'not judged', text: undoneText } : { state: 'holds' };
    const waiting = unfinished.flatMap(({ node, awaited }) => (awaited === first.awaited ? node : []));
    const who = waitText(waiting.map(this.#label), first);
    const losses = waiting.some((node) => nodes.runs(node)) ? links.hindrancesSince(clock.nowMs - shortLimitMs) : [];
    const hindrances = [...nodes.absencesOf(waiting), ...losses];
    if (hindrances.length > 0) return this.#blocked(who, hindrances);
    return { state: 'not judged', text: `the run ended with work left (${who})` };
  }

  #blocked(who: string, hindrances: readonly Hindrance[]): Progress {
    return { state: 'blocked', text: `${who}: ${hindrancesText(hindrances, this.#label)}` };
  }

  readonly #label = (node: NodeId): string => this.violations.label(node);
}

const undoneText = 'some work is not done, but no running node waits for it';

export function stallOf(judge: ProgressJudge, { wait, sinceMs }: Standstill, label: (node: NodeId) => string): Stall {
  const { waiting, awaited, slot } = wait;
  const forMs = judge.clock.nowMs - sinceMs;
  return { kind: 'stall', waiting: waiting.map(label), awaited, forMs, ...(slot === undefined ? {} : { slot }) };
}
