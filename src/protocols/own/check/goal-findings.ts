/**
 * Writes into the trace what becomes of the goal of a user's protocol, in simulations and live runs alike. Its nodes
 * may fall silent, so the trace alone cannot tell a stall from a frozen program. The judge of progress therefore runs
 * here, where the time is known, and a stall becomes a finding.
 */
import { ProgressJudge, type Standstill } from '../../../checker/progress/progress-judge.js';
import type { Hindrance } from '../../../checker/verdict/progress.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import type { RunStartRecord, TraceRecord } from '../../../schema/trace.js';
import { allNodes } from '../../../paxos/configuration.js';
import { noAssumptions } from '../../../paxos/settings/assumptions.js';
import { assumptionsOf } from '../core/assumptions.js';
import { nodesNeededOf, type UserProtocol } from '../core/user-protocol.js';
import { OwnWork } from './work.js';

/** A live run notes the time much more often than this, unless it is frozen. */
const liveSilenceMaxMs = 500;

export class GoalFindings {
  readonly #work: OwnWork;
  readonly #judge: ProgressJudge;
  /** The nodes that have not taken their first step yet. Without them, a goal about all nodes would come too easily. */
  readonly #unstarted: Set<number>;
  /** Whether a fault has ended, so that the goal, which was reached before, has to be evaluated again. */
  #isUnsure = false;
  /** The finding about the present standstill, once its time is up. */
  #overdue: ProtocolFinding | null = null;

  /** Until `fairFromMs`, messages and timers were late in a way that the trace does not show. */
  constructor(
    run: RunStartRecord,
    protocol: UserProtocol,
    private readonly report: (finding: ProtocolFinding) => void,
    private readonly fairFromMs = 0,
  ) {
    this.#work = new OwnWork(run, nodesNeededOf(protocol));
    this.#judge = new ProgressJudge(() => this.#work, run.url === null ? Number.POSITIVE_INFINITY : liveSilenceMaxMs);
    this.#judge.fold(run);
    this.#unstarted = new Set(allNodes(run.preset.configuration).filter((node) => this.#judge.nodes.runs(node)));
    const assumptions = assumptionsOf(protocol);
    if (assumptions !== noAssumptions) this.note({ type: 'assumptions', assumptions });
  }

  /** Whether the caller should evaluate the goal, and call `noteResult`. */
  get isAsked(): boolean {
    return (this.#work.outcome.isGoalOpen || this.#isUnsure) && this.#unstarted.size === 0;
  }

  get hasNeededNodes(): boolean {
    const { nodes } = this.#judge;
    return this.#work.isEnough(
      nodes.servers.filter((node) => nodes.runs(node)),
      nodes.servers,
    );
  }

  /** When the time for the work is up, in running time; null if the work is done. `isStall`: that would be a stall. */
  deadline(): { readonly atMs: number; readonly isStall: boolean } | null {
    const [standstill] = this.#judge.standstills();
    if (standstill === undefined) return null;
    return { atMs: Math.ceil(this.#judge.clock.runningMsAt(this.#dueMs(standstill))), isStall: isGoalOwed(standstill) };
  }

  get hasTimeLeft(): boolean {
    return this.#judge.standstills().some((each) => this.#dueMs(each) > this.#judge.clock.nowMs);
  }

  #dueMs({ dueMs, wait }: Standstill): number {
    return Math.max(dueMs, this.fairFromMs + wait.limitMs);
  }

  hindrances(): readonly Hindrance[] {
    return this.#judge.hindrances();
  }

  /** The `run` record comes through the constructor, and findings come through `note`. */
  fold(record: TraceRecord): void {
    if (record.kind === 'finding' || record.kind === 'run') return;
    this.#judge.fold(record);
    const isBoot = record.kind === 'step' && record.input.type === 'boot';
    if (isBoot) this.#unstarted.delete(record.node);
    // A node that dies during its first disk write never reports that step.
    if (record.kind === 'process' && record.event.type === 'exited') this.#unstarted.delete(record.subject);
    const hasFaultEnded =
      isBoot ||
      (record.kind === 'process' && record.event.type === 'resumed') ||
      (record.kind === 'faults' && record.settings.rules.length + record.settings.groups.length === 0);
    if (hasFaultEnded && this.hasNeededNodes) this.askAgain();
  }

  askAgain(): void {
    const { outcome } = this.#work;
    this.#isUnsure = outcome.hasGoal && !outcome.isGoalOpen;
    this.#overdue = null;
  }

  note(finding: ProtocolFinding): void {
    this.#judge.fold({ node: null, incarnation: 1, sequence: 0, atMs: 0, kind: 'finding', finding });
    this.report(finding);
  }

  noteResult(isReached: boolean | null): void {
    if (isReached === null) return;
    if (isReached && !this.#isUnsure) this.note({ type: 'goal-reached' });
    if (!isReached && this.#isUnsure) this.note({ type: 'goal-lost' });
    this.#isUnsure = false;
  }

  noteTime(atMs: number): void {
    this.#judge.advanceTo(atMs);
    if (!this.#work.outcome.isGoalOpen || this.#overdue?.type === 'goal-excused' || isStall(this.#overdue)) return;
    if (this.hasTimeLeft) return;
    if (this.#judge.standstills().some(isGoalOwed)) this.#overdue = { type: 'goal-missed', isHealed: true };
    else if (this.#work.hasTypedRequest) this.#overdue = { type: 'goal-excused', cause: 'typed-request' };
    else if (this.hindrances().some(({ kind }) => kind === 'lost-disk'))
      this.#overdue = { type: 'goal-excused', cause: 'lost-disk' };
    else {
      // The fault may still end, so this is reported only with the end of the run.
      this.#overdue = blocked;
      return;
    }
    this.note(this.#overdue);
  }

  /** `isOverdue` is set if the caller knows that the time is up. */
  finish(isOverdue = false): void {
    if (!this.#work.outcome.isGoalOpen) return;
    const last = this.#overdue ?? (isOverdue ? blocked : runEnded);
    if (last === blocked || last === runEnded) this.note(last);
  }
}

const blocked: ProtocolFinding = { type: 'goal-missed', isHealed: false };
const runEnded: ProtocolFinding = { type: 'goal-excused', cause: 'run-ended' };

const isStall = (finding: ProtocolFinding | null): boolean => finding?.type === 'goal-missed' && finding.isHealed;

const isGoalOwed = ({ wait, isOwed }: Standstill): boolean => isOwed && wait.awaited === 'goal';
