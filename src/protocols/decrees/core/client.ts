/**
 * Client: sends its value to a proposer, and fails over to the next proposer if no reply comes. It also polls for the
 * decision until it gets an answer.
 */
import type { ClientTask } from '../../../paxos/machine-options.js';
import type { Decree, NodeId, Proposal } from '../../../paxos/ballot.js';
import { type Effect, type PlanValueInput, send, setTimer, type Timer } from '../../../paxos/effect.js';
import type { SingleDecreeMessage } from '../../../paxos/message.js';
import { singleDecreeTimerWaits, requestSendsMax } from './timing.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

type Request = { readonly sequence: number; readonly decree: Decree; readonly value: string; proposer: NodeId };

export type Client = {
  readonly task: ClientTask;
  readonly proposers: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** A random number that is new each time the client starts. Together with `sequence` it identifies a request. */
  session: number;
  sequence: number;
  /**
   * The pending request of each decree. The request is done as soon as any node reports the decision of that decree.
   */
  readonly requests: Map<Decree, Request>;
  readonly decisions: Map<Decree, Proposal>;
  /** Replaces the value of `task` in one decree. */
  plan: PlanValueInput | null;
};

export function createClient({ task, proposers, learners }: Pick<Client, 'task' | 'proposers' | 'learners'>): Client {
  return { task, proposers, learners, session: 0, sequence: 0, requests: new Map(), decisions: new Map(), plan: null };
}

/**
 * Starts the client's work on a decree. Called when the election ends, and again for each later decree.
 *
 * @param afterMs How long the client waits before it submits its value.
 * @param asks Whether the client polls for the decision. False if this node has a learner, which does the polling.
 */
export function startDecree(client: Client, decree: Decree, afterMs: number, asks: boolean): Effect[] {
  const { value, proposer } = plannedRequest(client, decree);
  const queryTimer = asks ? setClientQueryTimer(client, decree) : [];
  if (value === null || client.decisions.has(decree)) return queryTimer;
  const submission: Effect[] =
    afterMs === 0
      ? submitValue(client, decree, value, proposer)
      : [{ type: 'set-timer', timer: { type: 'request-due', decree }, minMs: afterMs, maxMs: afterMs }];
  return [...submission, ...queryTimer];
}

const plannedRequest = ({ plan, task }: Client, decree: Decree): Pick<PlanValueInput, 'value' | 'proposer'> =>
  plan?.decree === decree ? plan : { value: task.value, proposer: null };

/** Sets the timer that asks for a missing decision. */
export function setClientQueryTimer(client: Client, decree: Decree): Effect[] {
  if (client.decisions.has(decree)) return [];
  return [setTimer({ type: 'learn-query', decree, attempt: 0 }, singleDecreeTimerWaits.learnQuery, 0)];
}

/**
 * Submits a value to `proposer`, or to the client's default proposer if that is null. If the decree is already decided,
 * the proposer replies with the decision.
 */
export function submitValue(client: Client, decree: Decree, value: string, proposer: NodeId | null): Effect[] {
  const planned = client.proposers[client.task.proposerIndex % client.proposers.length];
  if (planned === undefined) throw new Error('a client needs at least one proposer to send its value to');
  const request = { sequence: ++client.sequence, decree, value, proposer: proposer ?? planned };
  client.requests.set(decree, request);
  return [{ type: 'submit', decree, value, proposer: request.proposer }, ...sendRequest(client, request, 0)];
}

/** Records a decision that another role of this node has learned, so that the client stops asking. */
export function recordClientDecision(client: Client, decree: Decree, proposal: Proposal): void {
  client.requests.delete(decree);
  if (!client.decisions.has(decree)) client.decisions.set(decree, proposal);
}

export function stepClient(client: Client, from: NodeId, message: SingleDecreeMessage): Effect[] {
  if (message.type !== 'decision') return []; // Another role of this node handles the message.
  const { decree, proposal } = message;
  const effects: Effect[] = [];
  const known = client.decisions.get(decree);
  client.requests.delete(decree);
  if (known === undefined) {
    client.decisions.set(decree, proposal);
    effects.push({ type: 'decide', decree, proposal, counted: false });
  } else if (known.value !== proposal.value) {
    effects.push(ignored(from, { kind: 'second-decision', known: known.value }));
  }
  effects.push(send([from], { type: 'decision-ack', decree }));
  return effects;
}

export function handleClientTimer(
  client: Client,
  timer: Timer & { type: 'request-due' | 'request-retry' | 'learn-query' },
): Effect[] {
  const { decree } = timer;
  if (timer.type === 'request-due') {
    const { value, proposer } = plannedRequest(client, decree);
    return value === null || client.decisions.has(decree) ? [] : submitValue(client, decree, value, proposer);
  }
  if (timer.type === 'learn-query') {
    if (client.decisions.has(decree)) return [];
    const attempt = timer.attempt + 1;
    // Asks both learners and proposers, because all learners may be down.
    const asked = [...new Set([...client.learners, ...client.proposers])];
    const again = setTimer({ type: 'learn-query', decree, attempt }, singleDecreeTimerWaits.learnQuery, attempt);
    return [send(asked, { type: 'query', decree }), again];
  }
  const request = client.requests.get(decree);
  if (request === undefined || request.sequence !== timer.sequence) return [];
  const attempt = timer.attempt + 1;
  if (attempt % requestSendsMax !== 0 || client.proposers.length < 2) return sendRequest(client, request, attempt);
  const silent = request.proposer;
  request.proposer = nextProposer(client, silent);
  const failover: Effect = { type: 'failover', decree, from: silent, to: request.proposer };
  return [failover, ...sendRequest(client, request, attempt)];
}

function sendRequest(client: Client, request: Request, attempt: number): Effect[] {
  const { decree, sequence, value, proposer } = request;
  return [
    send([proposer], { type: 'request', decree, session: client.session, sequence, value }),
    setTimer({ type: 'request-retry', decree, sequence, attempt }, singleDecreeTimerWaits.requestRetry, attempt),
  ];
}

function nextProposer(client: Client, silent: NodeId): NodeId {
  const place = client.proposers.indexOf(silent);
  const next = client.proposers[(place + 1) % client.proposers.length];
  if (next === undefined) throw new Error('a client needs at least one proposer to send its value to');
  return next;
}
