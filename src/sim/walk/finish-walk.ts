/**
 * The recovery test that ends a random walk: every node is up, every link works, timers fire in order, and messages
 * take no time. Every node must become quiescent: all requests are answered, all nodes know the same decisions, and no
 * node has pending work.
 */
import type { Timer } from '../../paxos/effect.js';
import type { ManualProcess } from './manual-cluster.js';
import { processNamesOf, type RandomWalk } from './random-walk.js';
import type { WalkOutcome } from './walk.js';

export function finishWalk(
  walk: RandomWalk,
  last: {
    readonly submitMore: (() => void) | null;
    readonly lostProcesses?: readonly ManualProcess[];
    readonly findProblem?: () => string | null;
    readonly isInAllowedWait?: (elapsedMs: number) => boolean;
  },
): WalkOutcome {
  const { submitMore, lostProcesses = [], findProblem, isInAllowedWait } = last;
  if (lostProcesses.length > 0)
    walk.stepDescriptions.push(
      `${processNamesOf(lostProcesses)} ${lostProcesses.length === 1 ? 'is' : 'are'} gone for good`,
    );
  const pendingWork =
    submitMore === null ? null : runUntilQuiescent(walk, submitMore, lostProcesses, findProblem, isInAllowedWait);
  const { eventCount, stepDescriptions, slotCount } = walk;
  return {
    eventCount,
    slotCount,
    stepDescriptions,
    pendingWork,
    combinations: walk.messageCombinations.countsByName(),
  };
}

/**
 * Maximum virtual time until all nodes are quiescent. It is enough for several elections, and for every retransmission
 * at its longest interval.
 */
const quiescenceTimeoutMs = 20_000;
const quiescenceEventsMax = 100_000;
/**
 * How long the cluster may take to settle after some nodes have stopped for good. The limit is generous: a node's
 * timeouts may have grown long, and we must not mistake that node for a stuck one.
 */
const quiescenceTimeoutAfterLossMs = 120_000;
const eventsAfterLossMax = 1_000_000;
/** The cluster must stay quiet for this long. A shorter silence might be the gap between a request and its answer. */
const quiescenceDurationMs = 250;
const quiescenceCheckIntervalMs = 50;

/**
 * Heals the cluster, and runs until no node has work left. Returns null on success, or a description of the unfinished
 * work on a timeout.
 *
 * @param ask A callback that sends some client requests.
 * @param gone The nodes to stop for good.
 * @param lacks A callback that looks for more unfinished work. Returns a description, or null.
 * @param isInAllowedWait Whether a node is in a wait that its protocol still allows this long after the healing. The
 *   time to recover counts from the end of that wait.
 */
function runUntilQuiescent(
  walk: RandomWalk,
  ask: () => void,
  gone: readonly ManualProcess[] = [],
  lacks: () => string | null = () => null,
  isInAllowedWait: (elapsedMs: number) => boolean = () => false,
): string | null {
  const { cluster } = walk;
  walk.setConnectivity(() => false);
  walk.delayedMessages.length = 0;
  for (const manualProcess of gone) cluster.stopProcess(manualProcess);
  const restartsOneIn = gone.length === 0 ? null : walk.pick([1, 2, 1000]);
  const living = cluster.manualProcesses.filter((manualProcess) => !gone.includes(manualProcess));
  for (const manualProcess of living) {
    // If nodes were stopped for good, also restart some of the survivors, to make the recovery harder.
    if (restartsOneIn !== null && walk.chanceOneIn(restartsOneIn)) cluster.stopProcess(manualProcess);
    if (manualProcess.runner === null) cluster.startProcess(manualProcess);
    cluster.syncDisk(manualProcess);
  }
  const startMs = cluster.nowMs;
  let endMs = startMs + (gone.length === 0 ? quiescenceTimeoutMs : quiescenceTimeoutAfterLossMs);
  const eventsEnd = walk.eventCount + (gone.length === 0 ? quiescenceEventsMax : eventsAfterLossMax);
  // Send new requests, since a node notices a missing slot only when a later slot is decided.
  ask();
  let restSinceMs: number | null = null;
  let lookedAtMs = cluster.nowMs;
  walk.deliverAll();
  while (cluster.nowMs < endMs && walk.eventCount < eventsEnd) {
    const next = nextTimer(living);
    if (next === null) break;
    cluster.nowMs = Math.max(cluster.nowMs, next.dueMs);
    walk.expireTimer(next.manualProcess, next.type);
    walk.deliverAll();
    if (cluster.nowMs - lookedAtMs < quiescenceCheckIntervalMs) continue;
    lookedAtMs = cluster.nowMs;
    if (isInAllowedWait(cluster.nowMs - startMs)) endMs = Math.max(endMs, cluster.nowMs + quiescenceTimeoutMs);
    if ((firstPendingWork(living) ?? lacks()) !== null) restSinceMs = null;
    else restSinceMs ??= cluster.nowMs;
    if (restSinceMs !== null && cluster.nowMs - restSinceMs >= quiescenceDurationMs) return null;
  }
  return firstPendingWork(living) ?? lacks();
}

function nextTimer(manualProcesses: readonly ManualProcess[]) {
  let next: { readonly manualProcess: ManualProcess; readonly type: Timer['type']; readonly dueMs: number } | null =
    null;
  for (const manualProcess of manualProcesses) {
    for (const [type, { dueMs }] of manualProcess.timers)
      if (next === null || dueMs < next.dueMs) next = { manualProcess, type, dueMs };
  }
  return next;
}

function firstPendingWork(manualProcesses: readonly ManualProcess[]): string | null {
  for (const { name, machine } of manualProcesses) {
    const [first] = machine?.pendingWork?.() ?? [];
    if (first !== undefined) return `${name} is stuck: ${first}`;
  }
  return null;
}
