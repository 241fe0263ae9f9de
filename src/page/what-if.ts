/**
 * What-if: simulates a recorded run again with the user's changes, such as killing a node. The page bundles paxos-tui's
 * protocol code and checker, and replays the run from its preset and seed. The user can make changes only in the part
 * of the recording that the replay reproduces exactly.
 */
import { createExpectation } from '../checker/expectation.js';
import { isSameMessageKey } from '../faults/held-messages.js';
import type { NodeId } from '../paxos/ballot.js';
import { labelOf } from '../paxos/configuration.js';
import type { MessageKey } from '../paxos/node-runner.js';
import { canRepeatSteps, createMachine } from '../protocols/machines.js';
import { planEndMsOf } from '../schema/planned-requests.js';
import type { Preset } from '../schema/preset.js';
import { requestAccepted, requestRejected, type SessionAnswer } from '../schema/session.js';
import type { RunStartRecord, TraceRecord } from '../schema/trace.js';
import { walkProgram } from '../schema/walk-records.js';
import { isDeepEqual } from '../sim/retrace.js';
import { isScenarioPreset } from '../sim/scenario/cluster.js';
import { answerRequest, type WorldRequest } from '../sim/simulated-session.js';
import { isDown, releaseHeldMessage } from '../sim/world/nodes.js';
import { createWorld, simulatedPace, type World } from '../sim/world/world.js';
import type { PastMoment } from '../timeline/timeline.js';
import type { Flight } from '../views/trace/flights.js';
import { isAlive } from '../views/trace/node-view.js';
import { messageKeyText } from '../views/trace/step.js';
import type { Change, NodeVerb } from './changes.js';

/** Minimum time for which the run continues after a change, even if everything is decided. */
const aftermathMs = 400;
const recordsAfterChangeMax = 10_000;
/** If every node is down, the next record might never come. */
const eventsWithoutRecordMax = 100_000;

/** Returns why no event of this run can be changed, or null if the page can simulate it. */
export function whyUnchangeable({ program, preset }: RunStartRecord): string | null {
  if (!canRepeatSteps(preset.configuration)) return "it ran a user's code, which this page does not contain";
  if (program === walkProgram) return 'it is a random walk, which has no clock to go on with';
  if (program !== 'simulation') return 'it was recorded from real processes, which this page cannot run again';
  return isScenarioPreset(preset) ? 'it follows a scenario, which fixes every step' : null;
}

export type WhatIf = {
  /** The replay of the recording, without changes. */
  readonly original: Replay;
  readonly recordedEndMs: number;
  /** The latest event at which the user can branch off with a change. */
  readonly lastEvent: number;
  /** Simulates the run again, and makes these changes in order. The replay stops at the last one. */
  replayWith(changes: readonly Change[]): Changed;
};

type Changed = { readonly ok: true; readonly replay: Replay } | { readonly ok: false; readonly reason: string };

/** Prepares what-if simulations of a recording. Returns null if `whyUnchangeable` has a reason. */
export function whatIfOf(recorded: readonly TraceRecord[]): WhatIf | null {
  const [run] = recorded;
  if (run?.kind !== 'run' || whyUnchangeable(run) !== null) return null;
  const replayAt = (pace: Preset['pace']) => {
    const original = new Replay(run, pace);
    return { pace, original, equalCount: original.runWhileEqualTo(recorded) };
  };
  // `sim` runs at one speed (`headlessPace`), and the dashboard at another (`pace`). A recording does not say which, so
  // we replay at both speeds, and keep the one that reproduces more of it.
  const headless = replayAt(run.preset.headlessPace ?? 'full');
  const watched = replayAt(run.preset.pace);
  const { pace, original, equalCount } = watched.equalCount > headless.equalCount ? watched : headless;
  // A replay does not produce the recording's final `end` record. We still let the user branch off there.
  const isOnlyEndMissing = equalCount === recorded.length - 1 && recorded.at(-1)?.kind === 'end';
  const lastEvent = isOnlyEndMissing ? recorded.length : equalCount;
  return {
    original,
    recordedEndMs: recorded.at(-1)?.atMs ?? 0,
    lastEvent,
    replayWith([first, ...later]) {
      if (first !== undefined && first.event > lastEvent)
        return { ok: false, reason: `this page can repeat the run only up to event ${lastEvent}` };
      // A change at the final `end` record is made one event earlier.
      const changes = first === undefined ? [] : [{ ...first, event: Math.min(first.event, equalCount) }, ...later];
      return makeChanges(() => new Replay(run, pace), changes);
    },
  };
}

function makeChanges(start: () => Replay, changes: readonly Change[]): Changed {
  let replay = start();
  for (const change of changes) {
    const last = replay.made.at(-1);
    if (last !== undefined && change.event < Math.min(last.change.event, last.recordCount))
      return { ok: false, reason: 'the changes are not in the order of their events' };
    if (!replay.runToChange(change)) return { ok: false, reason: `the run has no event ${change.event}` };
    const answer = replay.make(change);
    if (answer.ok) continue;
    // The picture draws a message until the step that handles it is on disk. By then it has left the network.
    const arrival = 'message' in change ? replay.arrivalOf(change.message, change) : undefined;
    if (arrival === undefined) return answer;
    const { made, configuration } = replay;
    if (arrival < (last?.worldEvents ?? 0)) {
      const receiver = labelOf(configuration, change.node);
      return { ok: false, reason: `this message had reached ${receiver} before your last change` };
    }
    replay = start();
    for (const each of [...made, { change, worldEvents: arrival, isBeforeArrival: true }]) {
      replay.runToWorldEvent(each.worldEvents);
      replay.make(each.change, each.isBeforeArrival);
    }
  }
  return { ok: true, replay };
}

/** A change, and when the simulation made it: after so many events of the world, and so many records. */
export type MadeChange = {
  readonly change: Change;
  readonly worldEvents: number;
  readonly recordCount: number;
  /** Whether it was made earlier than the user asked, since the receiver had the message by then. */
  readonly isBeforeArrival: boolean;
};

/** The counts are those just before the message arrived. */
type Arrival = Pick<MadeChange, 'worldEvents' | 'recordCount'> & { readonly to: NodeId; readonly wasDown: boolean };

const requestsByVerb: { readonly [verb in NodeVerb]: (node: NodeId) => WorldRequest } = {
  kill: (node) => ({ type: 'kill', node }),
  restart: (node) => ({ type: 'restart', node, wipe: false }),
  'cut-off': (node) => ({ type: 'loss', node, lossRatio: 1 }),
  heal: (node) => ({ type: 'loss', node, lossRatio: 0 }),
};

/** One simulation of the run. It never pauses the cluster, since a pause completes all disk writes at once. */
export class Replay {
  readonly records: TraceRecord[] = [];
  readonly made: MadeChange[] = [];
  readonly world: World;
  readonly #preset: Preset;
  /** The keys of all messages that have left their sender. A planned crash can keep one that the trace shows. */
  readonly #sent = new Set<string>();
  /** The arrivals of each message's copies, in order. */
  readonly #arrivals = new Map<string, readonly Arrival[]>();

  constructor(run: RunStartRecord, pace: Preset['pace']) {
    this.#preset = { ...run.preset, pace };
    this.world = createWorld({
      preset: this.#preset,
      seed: run.preset.seed,
      pace: simulatedPace(pace),
      createMachine,
      onRecord: (record) => this.records.push(record.kind === 'run' ? run : record),
      bottleneck: ({ key }) => {
        this.#sent.add(messageKeyText(key));
        return 0;
      },
    });
  }

  get configuration(): Preset['configuration'] {
    return this.#preset.configuration;
  }

  /** Returns how many records are the same as in the recording. */
  runWhileEqualTo(recorded: readonly TraceRecord[]): number {
    let count = 1;
    while (count < recorded.length && this.runToRecord(count + 1) && isDeepEqual(this.records[count], recorded[count]))
      count++;
    return count;
  }

  /** Runs until there are `count` records, or more if one event writes several. Returns false if they never come. */
  runToRecord(count: number): boolean {
    const { records, world } = this;
    while (records.length < count) {
      const before = records.length;
      const eventsMax = world.eventCount() + eventsWithoutRecordMax;
      while (records.length === before && world.eventCount() < eventsMax && this.#advance());
      if (records.length === before) return false;
    }
    return true;
  }

  /** Runs up to the event of a change. Returns false if a branch with the changes so far would end before it. */
  runToChange({ event }: Change): boolean {
    const last = this.made.at(-1);
    this.runToRecord(last === undefined ? event : Math.min(event, last.recordCount + recordsAfterChangeMax));
    // The branch has one more record: its end.
    return event <= this.records.length + 1;
  }

  runToWorldEvent(count: number): void {
    while (this.world.eventCount() < count && this.#advance());
  }

  /** Runs until the goal of the preset is met or overdue, but at least until `recordedEndMs`. */
  runToEnd(recordedEndMs: number): void {
    const { records, world } = this;
    const { expect, pace } = this.#preset;
    const expectation = createExpectation();
    let foldedCount = 0;
    const changedAtMs = world.nowMs();
    const limitMs = Math.max(changedAtMs, planEndMsOf(this.#preset) * simulatedPace(pace).timeScale) + expect.withinMs;
    const lastRecord = (this.made.at(-1)?.recordCount ?? 0) + recordsAfterChangeMax;
    const isOver = (): boolean => {
      for (const record of records.slice(foldedCount)) expectation.fold(record);
      foldedCount = records.length;
      const atMs = records.at(-1)?.atMs ?? 0;
      if (atMs <= Math.max(changedAtMs + aftermathMs, recordedEndMs)) return false;
      return expectation.state(0).state === 'held' || atMs > limitMs;
    };
    while (records.length < lastRecord && !isOver() && this.runToRecord(records.length + 1));
    world.nodes.trace.writeSupervisorRecord({ kind: 'end', reason: 'the run was ended' });
  }

  make(change: Change, isBeforeArrival = false): SessionAnswer {
    const place = { worldEvents: this.world.eventCount(), recordCount: this.records.length };
    const answer = this.#answer(change, isBeforeArrival);
    if (answer.ok) this.made.push({ change, ...place, isBeforeArrival });
    return answer;
  }

  /** Returns the number of the world's events before `node` got the first copy that it has not handled by `event`. */
  arrivalOf(message: MessageKey, { node, event }: Change): number | undefined {
    const handled = this.records
      .slice(0, event)
      .filter((record) => record.kind === 'step' && record.cause !== null && isSameMessageKey(record.cause, message));
    const arrival = this.#arrivals.get(messageKeyText(message))?.[handled.length];
    return arrival?.to === node ? arrival.worldEvents : undefined;
  }

  /** Returns why a message that the picture shows at this moment cannot be changed, or null if it can. */
  whyMessageIsFixed({ key, to, state, fate }: Flight, { event, cluster }: PastMoment): string | null {
    const receiver = labelOf(this.configuration, to);
    const arrival = this.#arrivals.get(messageKeyText(key))?.at(-1);
    const node = cluster.nodes.get(to);
    if (fate.end === 'no receiver' && state === 'flying')
      return `${receiver} restarts while this message is on its way`;
    if (node === undefined || !isAlive(node)) return `${receiver} is down, so this message reaches nobody`;
    if (fate.end === 'no receiver' || (arrival?.wasDown === true && arrival.recordCount < event))
      return `this message was lost while ${receiver} was down`;
    if (state === 'lost') return 'this message is already lost';
    return this.#sent.has(messageKeyText(key)) ? null : 'its sender crashes before this message leaves';
  }

  #answer(change: Change, isBeforeArrival: boolean): SessionAnswer {
    const { world } = this;
    // One event of the world may write a step, and then the planned crash that the step leads to.
    const isCrash = (record: TraceRecord): boolean =>
      record.kind === 'process' &&
      record.subject === change.node &&
      record.event.type === 'exited' &&
      record.event.crashPoint !== null;
    if (change.verb === 'kill' && this.records.slice(change.event).some(isCrash))
      return requestRejected(`${labelOf(this.configuration, change.node)} crashes at this moment anyway`);
    if (!('message' in change)) return answerRequest(world, this.#preset, requestsByVerb[change.verb](change.node));
    const { node, message, verb } = change;
    const changeHeld = (): boolean => releaseHeldMessage(world.nodes, node, message, verb);
    const changeFlying = (): boolean => world.pause.release(node, message, verb);
    // A duplicated message is lost only with all its copies, of which the receiver may have one already.
    const isLate = verb === 'drop' && !isBeforeArrival && this.arrivalOf(message, change) !== undefined;
    if (changeHeld() || (!isLate && changeFlying())) {
      while (verb === 'drop' && (changeHeld() || changeFlying()));
      return requestAccepted;
    }
    return requestRejected(`no such message is on its way to ${labelOf(this.configuration, node)}`);
  }

  #advance(): boolean {
    const { world, records } = this;
    const datagram = world.nextDatagram();
    if (datagram !== null) {
      const { key, to } = datagram;
      const counts = { worldEvents: world.eventCount(), recordCount: records.length };
      const earlier = this.#arrivals.get(messageKeyText(key)) ?? [];
      this.#arrivals.set(messageKeyText(key), [...earlier, { ...counts, to, wasDown: isDown(world.nodes, to) }]);
    }
    return world.advance();
  }
}
