/**
 * Keys are faster than the picture: `r` may follow `X` long before the trace shows the exit. So a request is pending
 * until its record is shown, and keys judge the run by the state that the pending requests will leave it in.
 *
 * Comparing states would not do: after a pause and a resume, a node is "up" both before their records and after them.
 */
import { isEqual, type NetworkFaults } from '../../faults/grammar/fault.js';
import { faultsAfter, isNetworkChange } from '../../faults/grammar/network-change.js';
import { faultsAfterExit, withNodeFault } from '../../faults/grammar/node-fault-kinds.js';
import { isSameMessageKey } from '../../faults/held-messages.js';
import type { PaceName } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import { faultOfEvent, isNodeFault, isNodeFaultEvent } from '../../schema/node-faults.js';
import type { SessionRequest } from '../../schema/session.js';
import type { TraceRecord } from '../../schema/trace.js';
import { isWorkRequest, type WorkRequest } from '../../schema/work-request.js';
import { isAlive, type NodeView } from '../../views/trace/node-view.js';
import { nodeOf, nodesOf, type RunFacts } from './facts.js';
import { networkFaultSettings } from './faults-in-force.js';
import { isOnSteps, type PendingRequest, type PendingRequests, type ScreenCommand, type State } from './state.js';

/** Records may be lost, so a request is forgotten after this time. A stop may take a second, and so may the picture. */
const pendingMaxMs = 5_000;

const processChanges = {
  kill: { word: 'killing…', event: 'exited', processState: 'killed' },
  stop: { word: 'stopping…', event: 'exited', processState: 'stopped' },
  restart: { word: 'restarting…', event: 'spawned', processState: 'starting' },
  pause: { word: 'pausing…', event: 'paused', processState: 'paused' },
  resume: { word: 'resuming…', event: 'resumed', processState: 'up' },
} as const;

type ProcessRequest = SessionRequest & { readonly type: keyof typeof processChanges };

export const isProcessRequest = (request: SessionRequest): request is ProcessRequest => request.type in processChanges;

/** The pending requests about one node, or with null, about the whole cluster. */
const requestsAbout = (state: State, facts: RunFacts, id: NodeId | null): readonly SessionRequest[] =>
  stillPending(state, facts).flatMap(({ node, request }) => (node === id ? [request] : []));

export const pendingProcessRequest = (state: State, facts: RunFacts, id: NodeId): ProcessRequest | undefined =>
  requestsAbout(state, facts, id).findLast(isProcessRequest);

/** What stands in the place of a node's state, such as "killing…". Only the present of a live run has such words. */
export function pendingWordOf(state: State, facts: RunFacts, id: NodeId): string | null {
  if (facts.kind !== 'live' || state.atEvent !== null || facts.endReason !== null) return null;
  const request = pendingProcessRequest(state, facts, id);
  if (request !== undefined) return processChanges[request.type].word;
  // The log tells of a kill before the exit is seen, and a caption can stop the picture between the two.
  const node = nodeOf(facts, id);
  return node?.announcedEnd === 'kill' && isAlive(node) ? processChanges.kill.word : null;
}

export function expectedNode(state: State, facts: RunFacts, id: NodeId | null): NodeView | null {
  const node = nodeOf(facts, id);
  return node && requestsAbout(state, facts, id).reduce(nodeAfter, node);
}

export const expectedNodes = (state: State, facts: RunFacts): readonly NodeView[] =>
  nodesOf(facts).map((node) => expectedNode(state, facts, node.node) ?? node);

function nodeAfter(node: NodeView, request: SessionRequest): NodeView {
  if (isProcessRequest(request)) {
    const livesOn = request.type === 'pause' || request.type === 'resume';
    const nodeFaults = livesOn ? node.nodeFaults : faultsAfterExit(node.nodeFaults);
    return { ...node, processState: processChanges[request.type].processState, nodeFaults };
  }
  if (isNodeFault(request)) {
    const { node: _, ...fault } = request;
    return { ...node, nodeFaults: withNodeFault(node.nodeFaults, fault) };
  }
  if (request.type !== 'load' || node.client === null) return node;
  return { ...node, client: { ...node.client, workload: request.workload } };
}

export const expectedNetworkFaults = (state: State, facts: RunFacts): NetworkFaults =>
  requestsAbout(state, facts, null)
    .filter(isNetworkChange)
    .reduce((faults, request) => faultsAfter(request, faults), networkFaultSettings(facts));

export const expectedPace = (state: State, facts: RunFacts): PaceName =>
  requestsAbout(state, facts, null).findLast((request) => request.type === 'pace')?.pace ?? facts.pace;

export const expectedDecree = (state: State, facts: RunFacts): number =>
  facts.cluster.decree + requestsAbout(state, facts, null).filter(({ type }) => type === 'next-decree').length;

/** The proposals and new decrees that the picture does not show yet, the oldest first. */
export const pendingWork = (state: State, facts: RunFacts): readonly WorkRequest[] =>
  stillPending(state, facts)
    .map(({ request }) => request)
    .filter(isWorkRequest);

export function isPauseExpected(state: State, facts: RunFacts): boolean {
  const newest = stillPending(state, facts).findLast(({ topic }) => topic === 'pause');
  return newest === undefined ? facts.cluster.isPaused : newest.request.type === 'pause-cluster';
}

/** A released message is listed as held until its receiver reports the step, which a slow disk delays at will. */
export function expectedHeldMessages({ releases }: State, { heldMessages }: RunFacts): RunFacts['heldMessages'] {
  const released = new Set(releases.map(({ copyId }) => copyId));
  return heldMessages.filter(({ id }) => !released.has(id));
}

/** Of equal copies, a request takes the oldest, as its record will. */
function releasesAfter(sent: readonly SessionRequest[], state: State, facts: RunFacts): State['releases'] {
  const requests = sent.filter((request) => request.type === 'held').filter(({ how }) => how !== 'duplicate');
  if (requests.length === 0) return state.releases;
  const listed = new Set(facts.heldMessages.map(({ id }) => id));
  const held = [...expectedHeldMessages(state, facts)];
  const added = requests.flatMap((request) => {
    const index = held.findIndex(({ node, key }) => node === request.node && isSameMessageKey(key, request.message));
    return index < 0 ? [] : held.splice(index, 1).map(({ id }) => ({ copyId: id, request }));
  });
  return [...state.releases.filter(({ copyId }) => listed.has(copyId)), ...added];
}

/** Notes the requests in `commands`, and forgets those that the trace shows. */
export function withPendingRequests(state: State, commands: readonly ScreenCommand[], facts: RunFacts): State {
  // A request leaves the steps of `--steps` for another trace.
  const sent = isOnSteps(state) ? [] : commands.flatMap(requestsOf);
  if (sent.length === 0 && state.pending === null) return state;
  const entries = stillPending(state, facts).filter(({ expiresAtMs }) => expiresAtMs > state.nowMs);
  for (const request of sent) {
    const topic = topicOf(request, facts);
    if (topic === null) continue;
    for (const node of subjectsOf(request, state, facts)) {
      const last = entries.findLastIndex((each) => each.node === node && each.topic === topic);
      // A stop and the kill that cuts it short have one exit.
      if (request.type === 'kill' && entries[last]?.request.type === 'stop') entries.splice(last, 1);
      entries.push({ request, node, topic, expiresAtMs: state.nowMs + pendingMaxMs });
    }
  }
  const pending = entries.length === 0 ? null : { entries, checkedEvents: facts.events.total };
  return { ...state, pending, releases: releasesAfter(sent, state, facts) };
}

export function withoutRequests(state: State, refused: readonly SessionRequest[]): State {
  const releases = state.releases.filter(({ request }) => !refused.includes(request));
  if (state.pending === null) return { ...state, releases };
  const entries = state.pending.entries.filter(({ request }) => !refused.includes(request));
  return { ...state, releases, pending: { ...state.pending, entries } };
}

function requestsOf(command: ScreenCommand): readonly SessionRequest[] {
  if (command.type === 'request') return [command.request];
  return command.type === 'requests' ? command.requests : [];
}

/** Null if no key depends on the request. */
function topicOf(request: SessionRequest, facts: RunFacts): PendingRequest['topic'] | null {
  if (isProcessRequest(request)) return 'process';
  if (isNodeFault(request) || isNetworkChange(request)) return 'faults';
  if (request.type === 'load' || request.type === 'next-decree') return request.type;
  if (request.type === 'propose') return request.client === null ? null : 'propose';
  // A simulation's clock obeys at once, and its pace is not in the trace.
  if (facts.kind !== 'live') return null;
  if (request.type === 'pace') return 'pace';
  return request.type === 'pause-cluster' || request.type === 'resume-cluster' ? 'pause' : null;
}

function subjectsOf(request: SessionRequest, state: State, facts: RunFacts): readonly (NodeId | null)[] {
  if (isProcessRequest(request) || isNodeFault(request)) return [request.node];
  if (request.type === 'propose') return [request.client];
  if (request.type !== 'load') return [null];
  if (request.client !== null) return [request.client];
  return expectedNodes(state, facts)
    .filter(({ client, processState }) => client !== null && processState === 'up')
    .map(({ node }) => node);
}

/** Records change no `State`. This remembers how far they were read, so that each frame reads only its new ones. */
const newestChecks = new WeakMap<PendingRequests, PendingRequests>();

function stillPending({ pending }: State, { events }: RunFacts): readonly PendingRequest[] {
  if (pending === null) return [];
  const known = newestChecks.get(pending) ?? pending;
  let { entries } = known;
  for (let event = known.checkedEvents + 1; event <= events.total && entries.length > 0; event++) {
    const record = events.recordAt(event);
    const shown = record && entries.find((each) => isRecordOf(each, record));
    if (shown && shown === entries.find(({ node, topic }) => node === shown.node && topic === shown.topic))
      entries = entries.filter((each) => each !== shown);
  }
  newestChecks.set(pending, { entries, checkedEvents: events.total });
  return entries;
}

function isRecordOf({ request, node }: PendingRequest, record: TraceRecord): boolean {
  switch (record.kind) {
    case 'process':
      if (record.subject !== node) return false;
      // Nobody sees the exit of a node that was started by hand.
      if (record.event.type === 'not-reporting') return request.type === 'kill' || request.type === 'stop';
      if (isProcessRequest(request)) return record.event.type === processChanges[request.type].event;
      return isNodeFaultEvent(record.event) && faultOfEvent(record.event).type === request.type;
    case 'faults': {
      const { rules, groups } = record.settings;
      return isNetworkChange(request) && isEqual(faultsAfter(request, record.settings), { rules, groups });
    }
    case 'pace':
      return request.type === 'pace' && request.pace === record.pace;
    case 'decree':
      return request.type === 'next-decree';
    case 'pause':
      if (record.change === 'stepped') return false;
      return request.type === (record.change === 'paused' ? 'pause-cluster' : 'resume-cluster');
    case 'step':
      return record.node === node && record.input.type === request.type;
    case 'counts':
      return request.type === 'load' && record.node === node && isEqual(record.workload, request.workload);
    default:
      return false;
  }
}
