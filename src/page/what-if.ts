/**
 * What-if: simulates a recorded run again with the user's changes, such as killing a node. The page bundles paxos-tui's
 * protocol code and checker, and replays the run from its preset and seed. The user can make changes only in the part
 * of the recording that the replay reproduces exactly.
 */
import { pushAll } from '../collections/long-lists.js';
import { createExpectation } from '../checker/expectation.js';
import { canRepeatSteps, createMachine } from '../protocols/machines.js';
import type { SessionRequest } from '../schema/session.js';
import type { RunStartRecord, TraceRecord } from '../schema/trace.js';
import { planEndMsOf } from '../schema/planned-requests.js';
import { simulatedPace } from '../sim/world/world.js';
import { isDeepEqual } from '../sim/retrace.js';
import { createSimulatedSession } from '../sim/simulated-session.js';
import { messageKeyText } from '../views/trace/step.js';
import type { NodeId } from '../paxos/ballot.js';
import { allNodes, labelOf } from '../paxos/configuration.js';
import type { MessageKey } from '../paxos/node-runner.js';
import type { ClusterLayout } from '../paxos/layout.js';

/** A what-if change, such as killing a node. It is applied right after event number `event`. */
type Change = { readonly event: number; readonly request: SessionRequest };

export type WhatIf = {
  /** The latest event at which the user can branch off with a change. */
  readonly lastEvent: number;
  /**
   * Simulates the run again with these changes, in order. Fails if a change is not allowed, by the same rules as in the
   * dashboard.
   */
  branch(changes: readonly Change[]): Promise<Branch>;
};

type Branch =
  { readonly ok: true; readonly records: readonly TraceRecord[] } | { readonly ok: false; readonly reason: string };

/** A wall clock whose timers never fire. The page steps the simulation itself. */
const stoppedClock = { nowMs: () => 0, after: () => () => {} };
/** Minimum time for which the run continues after a change, even if everything is decided. */
const aftermathMs = 400;
const recordsAfterChangeMax = 10_000;

/**
 * Prepares what-if simulations of a recording. Returns null if the recording is not of a simulation, if it ran a user's
 * code, or if a replay diverges right at the start (for example, because the protocol code has changed).
 */
export function whatIfOf(recorded: readonly TraceRecord[]): WhatIf | null {
  const [run] = recorded;
  if (run?.kind !== 'run' || run.program !== 'simulation' || !canRepeatSteps(run.preset.configuration)) return null;
  // Version 0.1.0 of `sim` could run at one speed (`headlessPace`) and record another (`pace`). So we replay at both
  // speeds, and keep the one that reproduces more of the recording.
  const paces = [run.preset.headlessPace ?? 'full', run.preset.pace];
  const [best] = paces
    .map((pace) => ({ pace, equalCount: countEqualRecords(run, pace, recorded) }))
    .sort((one, other) => other.equalCount - one.equalCount);
  if (best === undefined || best.equalCount < 2) return null;
  const { pace, equalCount } = best;
  // A replay does not produce the recording's final `end` record. We still let the user branch off there.
  const isOnlyEndMissing = equalCount === recorded.length - 1 && recorded.at(-1)?.kind === 'end';
  return {
    lastEvent: isOnlyEndMissing ? recorded.length : equalCount,
    branch([first, ...later]) {
      // A change (such as killing a node) must follow an event that the replay produces. If the user picked the final
      // `end` record, we apply the change one event earlier.
      const changes = first === undefined ? [] : [{ ...first, event: Math.min(first.event, equalCount) }, ...later];
      return simulateBranch(run, pace, changes, recorded.at(-1)?.atMs ?? 0);
    },
  };
}

type Pace = RunStartRecord['preset']['pace'];

function simulate({ preset }: RunStartRecord, pace: Pace) {
  const options = { preset: { ...preset, pace }, seed: preset.seed, createMachine, wallClock: stoppedClock };
  const session = createSimulatedSession({ ...options, isRunning: false });
  const records: TraceRecord[] = [];
  session.subscribe((batch) => pushAll(records, batch));
  return { session, records };
}

function countEqualRecords(run: RunStartRecord, pace: Pace, recorded: readonly TraceRecord[]): number {
  const { session, records } = simulate(run, pace);
  let equalCount = 1; // Skip record 0. It holds the speed setting, which may differ in this replay.
  do {
    for (; equalCount < records.length; equalCount++) {
      if (!isDeepEqual(records[equalCount], recorded[equalCount])) return equalCount;
    }
  } while (equalCount < recorded.length && session.clock.step());
  return Math.min(equalCount, recorded.length);
}

async function simulateBranch(
  run: RunStartRecord,
  pace: Pace,
  changes: readonly Change[],
  recordedEndMs: number,
): Promise<Branch> {
  const { session, records } = simulate(run, pace);
  for (const { event, request } of changes) {
    while (records.length < event && session.clock.step());
    // Only in a pause can a message be taken off the network.
    if (request.type === 'held') await session.request({ type: 'pause-cluster' });
    const answer = await session.request(request);
    if (request.type === 'held') await session.request({ type: 'resume-cluster' });
    session.clock.stop();
    if (!answer.ok) return answer;
  }
  const expectation = createExpectation();
  let foldedCount = 0;
  const changedAtMs = records.at(-1)?.atMs ?? 0;
  const limitMs =
    Math.max(changedAtMs, planEndMsOf(run.preset) * simulatedPace(pace).timeScale) + run.preset.expect.withinMs;
  const lastRecord = records.length + recordsAfterChangeMax;
  const isOver = (): boolean => {
    for (const record of records.slice(foldedCount)) expectation.fold(record);
    foldedCount = records.length;
    const atMs = records.at(-1)?.atMs ?? 0;
    if (atMs <= Math.max(changedAtMs + aftermathMs, recordedEndMs)) return false;
    return expectation.state(0).state === 'held' || atMs > limitMs;
  };
  while (records.length < lastRecord && !isOver() && session.clock.step());
  await session.close();
  return { ok: true, records: [run, ...records.slice(1)] };
}

// The URL fragment (after `#`) encodes a point in the run and the what-if changes up to that point, so that a teacher
// can share them in a link. Example: `event-187,kill-p2` means "go to event 187, then kill p2".

const requestsByVerb = {
  kill: (node: NodeId): SessionRequest => ({ type: 'kill', node }),
  restart: (node: NodeId): SessionRequest => ({ type: 'restart', node, wipe: false }),
  'cut-off': (node: NodeId): SessionRequest => ({ type: 'loss', node, lossRatio: 1 }),
  heal: (node: NodeId): SessionRequest => ({ type: 'loss', node, lossRatio: 0 }),
};
export type NodeVerb = keyof typeof requestsByVerb;
export type MessageVerb = 'drop' | 'duplicate';

/** For each kind of change, the word that describes the node or the message afterwards. */
export const changeNames: { readonly [verb in NodeVerb | MessageVerb]: string } = {
  kill: 'killed',
  restart: 'restarted',
  'cut-off': 'cut off',
  heal: 'connected again',
  drop: 'lost',
  duplicate: 'duplicated',
};

/** A change of a node, such as `kill-p2` in the URL, or of a message to it: `drop-a4-2.0.17.1` ends in its key. */
export type ChangeSubject =
  | { readonly verb: NodeVerb; readonly node: NodeId }
  | { readonly verb: MessageVerb; readonly node: NodeId; readonly message: MessageKey };

/** A what-if change that happens right after event number `event`. */
export type NamedChange = ChangeSubject & { readonly event: number };

export const changeOf = (change: NamedChange): Change => ({
  event: change.event,
  request:
    'message' in change
      ? { type: 'held', node: change.node, message: change.message, how: change.verb }
      : requestsByVerb[change.verb](change.node),
});

/**
 * The parsed URL fragment (after "#"). The page applies `changes` and then shows event number `event`. If `event` is
 * null, it shows the moment after the last change.
 */
type PageAddress = { readonly changes: readonly NamedChange[]; readonly event: number | null };

export function formatAddress({ changes, event }: PageAddress, configuration: ClusterLayout): string {
  let last = 0;
  const parts = changes.flatMap((change) => {
    const key = 'message' in change ? `-${messageKeyText(change.message).replaceAll(' ', '.')}` : '';
    const name = `${change.verb}-${encodeURIComponent(labelOf(configuration, change.node))}${key}`;
    const isLater = change.event !== last;
    last = change.event;
    return isLater ? [`event-${change.event}`, name] : [name];
  });
  return `#${[...parts, ...(event === null ? [] : [`event-${event}`])].join()}`;
}

/** Parses a URL fragment written by `formatAddress`. Returns null if it is not valid for this run. */
export function parseAddress(hash: string, configuration: ClusterLayout): PageAddress | null {
  const changes: NamedChange[] = [];
  let event: number | null = null;
  let last = 0;
  for (const part of hash.replace(/^#/, '').split(',')) {
    const [, number] = /^event-(\d{1,9})$/.exec(part) ?? [];
    if (number !== undefined) {
      event = Number(number);
      last = event;
      continue;
    }
    const subject = parseSubject(part, configuration);
    if (subject === null || last === 0) return null;
    changes.push({ event: last, ...subject });
    event = null;
  }
  return { changes, event };
}

function parseSubject(part: string, configuration: ClusterLayout): ChangeSubject | null {
  const nodeNamed = (name: string): NodeId | undefined =>
    allNodes(configuration).find((each) => encodeURIComponent(labelOf(configuration, each)) === name);
  const [, how, receiver = '', key = ''] = /^(drop|duplicate)-(.+)-(\d{1,9}(?:\.\d{1,9}){3})$/.exec(part) ?? [];
  if (how === 'drop' || how === 'duplicate') {
    const [from = 0, incarnation = 0, step = 0, index = 0] = key.split('.').map(Number);
    const node = nodeNamed(receiver);
    const message = { from: from as NodeId, incarnation, step, part: index };
    return node === undefined ? null : { verb: how, node, message };
  }
  const verb = (Object.keys(requestsByVerb) as NodeVerb[]).find((each) => part.startsWith(`${each}-`));
  const node = verb && nodeNamed(part.slice(verb.length + 1));
  return verb === undefined || node === undefined ? null : { verb, node };
}
