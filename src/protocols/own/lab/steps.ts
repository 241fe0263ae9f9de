/** A run as a list of steps: what happened to which node, in terms that outlast an edit of the code. */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect, Input } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import { faultOfEvent, isNodeFaultEvent, type NodeFault } from '../../../schema/node-faults.js';
import type { ProcessEvent, StepRecord } from '../../../schema/trace.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';

export type TakenStep = Pick<StepRecord, 'kind' | 'atMs' | 'node' | 'input' | 'effects'> & {
  /** What the step depends on, and the recording does not have. */
  readonly lacks?: string;
};
/** A step as it was taken, or an event of a process. The trace lacks a step if its node is killed during the write. */
export type Happening =
  TakenStep | { readonly kind: 'process'; readonly atMs: number; readonly node: NodeId; readonly event: ProcessEvent };

export type Reading = Extract<Effect, { type: 'read' }>;

/** What a node did with its start or its input. `createMessageIds` names the messages. */
export type Result = {
  readonly reading: Reading | null;
  readonly sent: readonly { readonly id: string; readonly to: NodeId }[];
};

type Cause =
  /** `sentBy` is the number of the step that sent it, at `sinceMs`. */
  | {
      readonly type: 'message';
      readonly from: NodeId;
      readonly body: string;
      readonly id: string;
      readonly sentBy: number;
      readonly sinceMs: number;
    }
  /** It was due at `sinceMs`. `passes` names timers that were due no later, and did not fire first. */
  | { readonly type: 'timer'; readonly name: string; readonly passes: readonly string[]; readonly sinceMs: number }
  /** A request that the user typed. */
  | { readonly type: 'request'; readonly input: Input }
  /** Kills the node first, if it runs. */
  | { readonly type: 'restart'; readonly wipe: boolean }
  | { readonly type: 'crash' | 'pause' | 'resume' }
  | { readonly type: 'disk'; readonly lies: boolean };

/** Steps count from 1. */
export type Step = Cause &
  Result & {
    readonly number: number;
    readonly node: NodeId;
    readonly atMs: number;
    readonly lacks: string | null;
    readonly happening: Happening;
  };

/** The number that stands for the first start of all nodes. */
export const firstStart = 0;
/** A client's timers have no names, and only its latest one does anything. */
export const clientTimerName = 'retry';

export const bodyOf = (message: Message): string => (message.type === 'json' ? message.body : '');

/** The type by which the print and the dashboard know a message. Of a text, it is the first word. */
export function typeOf(body: string): string {
  if (!body.startsWith('"')) return hostedMessageParts(body).type;
  return /^"(\p{L}[\p{L}\p{M}\w-]*)/u.exec(body)?.[1] ?? '';
}

/**
 * Returns a function that names the messages of one step, in the order of their sending: by the step, the link, the
 * type, and their place among those that are alike in all that.
 */
export function createMessageIds(sentBy: number): (from: NodeId, to: NodeId, message: Message) => string {
  const counts = new Map<string, number>();
  return (from, to, message) => {
    const alike = `${sentBy} ${from} ${to} ${typeOf(bodyOf(message))}`;
    const before = counts.get(alike) ?? 0;
    counts.set(alike, before + 1);
    return `${before} ${alike}`;
  };
}

export function stepWords(step: Step, names: readonly string[] = []): string {
  const name = names[step.node];
  switch (step.type) {
    case 'message':
      return `${name} gets ${typeOf(step.body) || 'a message'} from ${names[step.from]}`;
    case 'timer':
      return `the timer "${step.name}" of ${name} fires`;
    case 'request':
      return `${name} is given a request`;
    case 'disk':
      return `the disk of ${name} ${step.lies ? 'begins' : 'ceases'} to lie`;
    default:
      return `${name} ${{ restart: 'restarts', crash: 'crashes', pause: 'is paused', resume: 'resumes' }[step.type]}`;
  }
}

/** A message must be the same object where it is sent and where it arrives, as it is in a simulation. */
export function stepsOf(history: readonly Happening[]): {
  starts: ReadonlyMap<NodeId, Result>;
  steps: readonly Step[];
} {
  const list = new StepList();
  const startsLater = new Set(history.flatMap(({ kind, node }) => (kind === 'step' ? node : [])));
  for (const happening of history) {
    if (happening.kind === 'step') startsLater.delete(happening.node);
    // A kill or a pause before a node's first step only delays its start.
    else if (startsLater.has(happening.node) && !isNodeFaultEvent(happening.event)) continue;
    list.add(happening);
  }
  return { starts: list.starts, steps: list.steps };
}

type Sending = { readonly id: string; readonly sentBy: number; readonly sinceMs: number };
type SetTimer = { readonly name: string; readonly dueAtMs: number };

class StepList {
  readonly starts = new Map<NodeId, Result>();
  readonly steps: Step[] = [];
  readonly #sendings = new Map<Message, Map<NodeId, Sending>>();
  /** The timers of each node that have neither fired nor been cancelled, by their numbers. */
  readonly #timers = new Map<NodeId, Map<number, SetTimer>>();
  readonly #disks = new Map<NodeId, string | undefined>();
  readonly #down = new Set<NodeId>();
  /** The time as a manual stage will have it: all nodes start at 0, and no timer fires early. */
  #nowMs = 0;

  add(happening: Happening): void {
    const { node, atMs } = happening;
    if (happening.kind === 'step' && !this.starts.has(node)) {
      if (happening.input.type === 'boot') this.#disks.set(node, happening.input.disk);
      this.starts.set(node, this.#resultOf(happening, firstStart, 0));
      // A first start finds an empty disk.
      if (happening.input.type !== 'boot' || happening.input.recovered.length === 0) return;
    }
    const cause = happening.kind === 'step' ? this.#causeOf(happening) : causeOfEvent(happening.event);
    // A process that is killed during its start leaves no step. For the others, the node has stayed down.
    if (cause === null || (cause.type === 'crash' && this.#down.has(node))) return;
    if (cause.type === 'crash') this.#down.add(node);
    else if (cause.type === 'restart') this.#down.delete(node);
    this.#nowMs = Math.max(this.#nowMs, atMs, cause.type === 'timer' ? cause.sinceMs : 0);
    const before = this.steps.at(-1);
    if (cause.type === 'restart' && before?.type === 'crash' && before.node === node) this.steps.pop();
    const number = this.steps.length + 1;
    const isStep = happening.kind === 'step';
    const result = isStep ? this.#resultOf(happening, number, this.#nowMs) : { reading: null, sent: [] };
    const lacks = isStep ? (happening.lacks ?? null) : null;
    this.steps.push({ ...cause, ...result, number, node, atMs: this.#nowMs, lacks, happening });
  }

  #causeOf({ node, input, effects }: TakenStep): Cause | null {
    if (input.type === 'boot') {
      const wipe = input.disk !== this.#disks.get(node);
      this.#disks.set(node, input.disk);
      this.#timers.delete(node);
      return { type: 'restart', wipe };
    }
    if (input.type === 'propose') return { type: 'request', input };
    if (input.type === 'message') {
      const sending = this.#sendings.get(input.message)?.get(node) ?? { id: '', sentBy: firstStart, sinceMs: 0 };
      return { type: 'message', from: input.from, body: bodyOf(input.message), ...sending };
    }
    if (input.type !== 'timer') return null;
    const timers = this.#timersOf(node);
    const ofClient = effects.some(({ type }) => type === 'send') ? timers.get(clientLane) : undefined;
    const lane = ofClient === undefined && input.timer.type === 'lane-due' ? input.timer.lane : clientLane;
    const fired = lane === clientLane ? ofClient : timers.get(lane);
    // A cancelled timer takes no step.
    if (fired === undefined) return null;
    timers.delete(lane);
    const passes = [...timers.values()].filter(({ dueAtMs }) => dueAtMs <= fired.dueAtMs).map(({ name }) => name);
    return { type: 'timer', name: fired.name, passes, sinceMs: fired.dueAtMs };
  }

  #resultOf({ node, effects }: TakenStep, sentBy: number, nowMs: number): Result {
    const timers = this.#timersOf(node);
    const idOf = createMessageIds(sentBy);
    const sent: Result['sent'][number][] = [];
    for (const [place, effect] of effects.entries()) {
      if (effect.type === 'set-timer') {
        const named = effects[place + 1];
        const { lane, name } = named?.type === 'timer-named' ? named : { lane: clientLane, name: clientTimerName };
        timers.set(lane, { name, dueAtMs: nowMs + effect.minMs });
      } else if (effect.type === 'timer-cancelled') {
        for (const [lane, { name }] of timers) if (name === effect.name) timers.delete(lane);
      } else if (effect.type === 'send') {
        for (const to of effect.to) {
          const id = idOf(node, to, effect.message);
          sent.push({ id, to });
          getOrAdd(this.#sendings, effect.message, () => new Map()).set(to, { id, sentBy, sinceMs: nowMs });
        }
      }
    }
    return { reading: effects.find((effect) => effect.type === 'read') ?? null, sent };
  }

  #timersOf(node: NodeId): Map<number, SetTimer> {
    return getOrAdd(this.#timers, node, () => new Map());
  }
}

const clientLane = -1;

function causeOfEvent(event: ProcessEvent): Cause | null {
  if (isNodeFaultEvent(event)) return causeOfFault(faultOfEvent(event));
  if (event.type === 'exited') return { type: 'crash' };
  if (event.type === 'paused') return { type: 'pause' };
  return event.type === 'resumed' ? { type: 'resume' } : null;
}

function causeOfFault(fault: NodeFault): Cause | null {
  switch (fault.type) {
    case 'disk-lies':
      return { type: 'disk', lies: fault.lies };
    // These take no step of their own. A crash shows as an exit, and a delay in the times of the steps.
    case 'plan-crash':
    case 'slow-disk':
      return null;
  }
}
