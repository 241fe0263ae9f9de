/**
 * Takes the steps of a schedule on a manual stage, with code that may have changed since. There is one rule:
 *
 * - A message is the one of the same type that the same earlier step sent to that node. Its other fields may differ.
 * - A timer is the node's next one of that name.
 * - What the recording does not know, and cannot come later, comes first: an earlier timer of the node, or an earlier
 *   message on a link that keeps its order and loses nothing.
 *
 * If nothing fits, the step cannot be taken, and the run ends; a search skips it. Nothing similar takes its place.
 */
import { getOrAdd } from '../../../collections/update.js';
import { hashNumbers, seededRandom } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Assumptions } from '../../../paxos/settings/assumptions.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { injectNodeFault, isDown, isUp, pauseNode, resumeNode, submitInput } from '../../../sim/world/nodes.js';
import type { Datagram } from '../../../sim/world/process.js';
import type { NodeHost } from '../core/user-protocol.js';
import { assumptionWords } from '../view/own-protocol-words.js';
import { ManualStage, type PendingTimer } from './manual-stage.js';
import { onTimeMs, type Schedule } from './schedule.js';
import type { StageOptions } from './stage.js';
import { clientTimerName, createMessageIds, firstStart, type Reading, type Step, stepWords, typeOf } from './steps.js';

/** What happens at a step that cannot be taken: the run ends, or goes on without it. */
export type ReplayMode = 'exact' | 'skipping';

/** Yields after each event. Returns why the step cannot be taken, or null. */
type Attempt = Generator<void, string | null>;

export class StepTaker {
  /** The number of records before the first step, and after each one that was taken. */
  readonly recordCounts: number[] = [];
  /** For each step, the number of records before its own event. */
  readonly ownRecordCounts: number[] = [];
  /** The sentence about a step that cannot be replayed. */
  refusal: string | null = null;
  skippedCount = 0;
  /** The steps before which something came that the recording does not know. */
  readonly precededSteps = new Set<number>();
  /** The first step, or start, that drew more random numbers than the recording has for it. */
  firstOverdrawn: { readonly number: number; readonly node: NodeId } | null = null;
  #stage: ManualStage | null = null;
  readonly #known: ReadonlySet<string>;
  readonly #messages = new Map<string, Datagram>();
  /** The messages that have not arrived, with their ids; null for those that no step has sent. */
  readonly #onTheirWay = new Map<Datagram, string | null>();
  /** Those of them that the recording does not know. */
  readonly #unknown = new Set<Datagram>();
  readonly #timerNames = new Map<NodeId, Map<number, string>>();
  /** What each node has read in the step that it is taking. */
  readonly #readings = new Map<NodeId, { number: number; atMs: number; reading: Reading | null; drawn: number }>();

  /** `records` are those of the run so far. */
  constructor(
    private readonly schedule: Schedule,
    private readonly records: readonly TraceRecord[],
    private readonly mode: ReplayMode,
  ) {
    const { starts, steps, rest } = schedule;
    this.#known = new Set([...starts.values(), ...steps, ...rest].flatMap(({ sent }) => sent.map(({ id }) => id)));
    for (const [node, { reading }] of starts)
      this.#readings.set(node, { number: firstStart, atMs: 0, reading, drawn: 0 });
  }

  /** Each step reads what it read in the recording, so a further random number in one step changes no other. */
  hostOf(node: NodeId, start: number): NodeHost {
    const further = seededRandom(hashNumbers(this.schedule.seed, 0x57e9, node, start));
    let offsetMs = 0;
    let latestMs = Number.NEGATIVE_INFINITY;
    return {
      now: () => {
        const { reading = null, atMs = 0 } = this.#readings.get(node) ?? {};
        if (reading !== null && reading.clockMs !== null) offsetMs = reading.clockMs - atMs;
        latestMs = Math.max(latestMs, (this.#stage?.nowMs() ?? 0) + offsetMs);
        return latestMs;
      },
      random: () => {
        const step = this.#readings.get(node);
        const recorded = step?.reading?.randoms[step.drawn++];
        if (recorded !== undefined) return recorded;
        if (step !== undefined && step.number <= this.schedule.steps.length)
          this.firstOverdrawn ??= { number: step.number, node };
        return further.next() / 2 ** 32;
      },
    };
  }

  createStage(options: StageOptions): ManualStage {
    const onRecord = (record: TraceRecord): void => {
      if (record.kind === 'step')
        for (const effect of record.effects)
          if (effect.type === 'timer-named')
            getOrAdd(this.#timerNames, record.node, () => new Map()).set(effect.lane, effect.name);
      options.onRecord(record);
    };
    const timing = { moveMs: 0, watchesAfterWork: true, fairTimerMs: this.schedule.longestTimerMs };
    const stage = new ManualStage({ ...options, onRecord }, (each) => this.#direct(each), true, timing);
    this.#stage = stage;
    this.#readings.clear();
    this.#collect(stage, firstStart);
    return stage;
  }

  *#direct(stage: ManualStage): Generator<void, void> {
    const { steps, stepsEndMs, rest, lost, configuration } = this.schedule;
    for (const step of steps) {
      this.recordCounts.push(this.records.length);
      const reason = yield* this.#take(stage, step);
      if (reason === null) continue;
      if (this.mode === 'skipping') {
        this.skippedCount++;
        continue;
      }
      const words = stepWords(step, configuration.names);
      this.refusal = `step ${step.number} of ${steps.length} cannot be replayed (${words}): ${reason}`;
      stage.cutOffReason = this.refusal;
      return;
    }
    this.recordCounts.push(this.records.length);
    stage.waitUntil(stepsEndMs);
    yield stage.endFaults();
    for (const step of rest) {
      yield* this.#keepUp(stage, step.atMs);
      if ((yield* this.#take(stage, step)) !== null) break;
    }
    stage.release([...this.#onTheirWay].flatMap(([datagram, id]) => (id !== null && lost.has(id) ? [] : datagram)));
  }

  /** On a sound network, what the recording does not know happens on time, too. */
  *#keepUp(stage: ManualStage, untilMs: number): Generator<void, void> {
    const nodes = [...stage.nodes.byProcessKey.keys()].filter((node) => isUp(stage.nodes, node));
    for (;;) {
      const [unknown] = this.#unknown;
      const timers = nodes.flatMap((node) => stage.timersOf(node)[0] ?? []);
      const [overdue] = timers
        .sort((a, b) => a.dueAtMs - b.dueAtMs)
        .filter((each) => Math.max(each.dueAtMs, this.schedule.stepsEndMs) + onTimeMs < untilMs);
      if (unknown !== undefined && stage.nowMs() <= untilMs + onTimeMs) {
        this.#unknown.delete(unknown);
        stage.waitUntil(stage.nowMs() + 1);
        for (const datagram of stage.arrivalsUpTo(unknown))
          yield* this.#act(stage, null, () => this.#deliver(stage, datagram));
      } else if (overdue !== undefined) yield* this.#act(stage, null, () => stage.fire(overdue));
      else return;
    }
  }

  *#take(stage: ManualStage, step: Step): Attempt {
    if (step.lacks !== null && this.mode === 'exact') return `the recording lacks ${step.lacks}`;
    if (step.type === 'message') return yield* this.#takeMessage(stage, step);
    if (step.type === 'timer') return yield* this.#takeTimer(stage, step);
    const { nodes } = stage;
    const { node } = step;
    const isKill = step.type === 'crash' || (step.type === 'restart' && !isDown(nodes, node));
    if (step.type === 'restart' && stage.options.assumptions.noRestarts) return ruledOut(stage, ['noRestarts']);
    if (isKill && !stage.mayCrash(node)) return ruledOut(stage, ['nodesDownMax', 'noRestarts']);
    yield* this.#act(stage, step, () => {
      if (step.type === 'restart') stage.restart(node, step.wipe);
      else if (step.type === 'request') submitInput(nodes, node, step.input);
      else if (step.type === 'disk') injectNodeFault(nodes, node, { type: 'disk-lies', lies: step.lies });
      else if (step.type === 'crash') stage.crash(node, true);
      else (step.type === 'pause' ? pauseNode : resumeNode)(nodes, node);
    });
    return null;
  }

  *#takeMessage(stage: ManualStage, step: Step & { type: 'message' }): Attempt {
    const datagram = this.#messages.get(step.id);
    if (datagram === undefined) {
      const [from, to] = [step.from, step.node].map((node) => this.#nameOf(node));
      const when = step.sentBy === firstStart ? 'at its start' : `in step ${step.sentBy}`;
      return `${from} no longer sends ${typeOf(step.body) || 'that message'} to ${to} ${when}`;
    }
    const arrivals = stage.arrivalsUpTo(datagram);
    const earlier = arrivals.slice(0, -1);
    if (arrivals.length === 0)
      return ruledOut(stage, this.#onTheirWay.has(datagram) ? ['orderedLinks'] : ['noDuplicates', 'orderedLinks']);
    if (earlier.some((each) => !this.#unknown.has(each))) return ruledOut(stage, ['orderedLinks', 'noLoss']);
    for (const each of earlier) {
      this.precededSteps.add(step.number);
      stage.waitUntil(step.atMs);
      yield* this.#act(stage, null, () => this.#deliver(stage, each));
    }
    yield* this.#act(stage, step, () => this.#deliver(stage, datagram));
    return null;
  }

  *#takeTimer(stage: ManualStage, step: Step & { type: 'timer' }): Attempt {
    const { node, name, passes } = step;
    const isClient = this.schedule.configuration.clients.includes(node);
    for (;;) {
      const timers = stage.timersOf(node);
      const meant = isClient ? stage.latestTimerOf(node) : timers.find((each) => this.#timerNameOf(each) === name);
      if (meant === undefined) return `${this.#nameOf(node)} no longer has that timer`;
      const mayWait = (timer: PendingTimer): boolean => isClient || passes.includes(this.#timerNameOf(timer));
      const earlier = timers.slice(0, timers.indexOf(meant)).find((timer) => !mayWait(timer));
      yield* this.#act(stage, earlier === undefined ? step : null, () => stage.fire(earlier ?? meant));
      if (earlier === undefined) return null;
      this.precededSteps.add(step.number);
    }
  }

  /** Runs the event of a step, or with null, one that the recording does not have. */
  *#act(stage: ManualStage, step: Step | null, event: () => void): Generator<void, void> {
    if (step !== null) {
      const { number, atMs, reading } = step;
      stage.waitUntil(atMs);
      this.#readings.set(step.node, { number, atMs, reading, drawn: 0 });
      this.ownRecordCounts.push(this.records.length);
    }
    event();
    this.#readings.clear();
    this.#collect(stage, step?.number ?? null);
    yield;
  }

  #deliver(stage: ManualStage, datagram: Datagram): void {
    this.#onTheirWay.delete(datagram);
    this.#unknown.delete(datagram);
    stage.deliver(datagram);
  }

  #collect(stage: ManualStage, sentBy: number | null): void {
    const idOf = sentBy === null ? null : createMessageIds(sentBy);
    for (const datagram of stage.sent.splice(0)) {
      const id = idOf?.(datagram.from, datagram.to, datagram.message) ?? null;
      this.#onTheirWay.set(datagram, id);
      if (id !== null && this.#known.has(id)) this.#messages.set(id, datagram);
      else this.#unknown.add(datagram);
    }
  }

  #timerNameOf({ node, timer }: PendingTimer): string {
    return (timer.type === 'lane-due' ? this.#timerNames.get(node)?.get(timer.lane) : undefined) ?? clientTimerName;
  }

  #nameOf(node: NodeId): string | undefined {
    return this.schedule.configuration.names?.[node];
  }
}

function ruledOut({ options: { assumptions } }: ManualStage, names: readonly (keyof Assumptions)[]): string {
  const assumed = names.filter((name) => assumptions[name] !== false && assumptions[name] !== null);
  return `the protocol assumes ${assumed.map((name) => assumptionWords(name, assumptions)).join(' and ')}`;
}
