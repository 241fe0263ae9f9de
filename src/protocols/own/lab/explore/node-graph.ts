/**
 * The states of single nodes, and what each input does to them. Only this file runs the user's nodes, and only for a
 * new pair of state and input. A node is never copied: it is started anew, and given the inputs that led to the state.
 */
import { keepNewest } from '../../../../collections/update.js';
import { seededRandom } from '../../../../faults/random.js';
import { type NodeId, nodeId } from '../../../../paxos/ballot.js';
import type { Effect, Input } from '../../../../paxos/effect.js';
import { createInternTable, createPairMap, hashOfText, intern, itemOf } from '../../../../sim/explore/intern.js';
import type { RunningCode } from '../../../../paxos/user-error.js';
import { ProtocolMachine } from '../../core/protocol-machine.js';
import { RequestWatch } from '../../core/request-watch.js';
import { recordsOfDisk } from '../../core/saved-data.js';
import type { UserProtocol } from '../../core/user-protocol.js';
import { inputText, twoWaysText } from '../two-ways-words.js';
import { FieldValues } from './field-values.js';

/** What only the system around us can tell about a user's code. */
export type CodeWatch = {
  /** Two nodes with the same text behave alike. `unreadable` completes "the node holds ...". */
  stateOf(
    node: object,
    ours: readonly unknown[],
    isThorough: boolean,
  ): { readonly text: string } | { readonly unreadable: string; readonly advice?: string };
  /** The value of each field as a text. */
  fieldsOf(node: object, ours: readonly unknown[]): ReadonlyMap<string, string>;
  /** Whether an invariant with this code throws away its condition. */
  lacksReturn(code: string): boolean;
  /** Is told of each start, with all that `create` has got. Starts with one key are alike. */
  noteStart(node: object, given: readonly unknown[], key: string): void;
  /** Returns what has read the real clock or real randomness since the last call, such as `Math.random()`, or null. */
  takeReading(): string | null;
};

/** The search cannot go on. The message says why, and what to change. */
export class Unexplorable extends Error {}

/** `id` is the same for all inputs that are alike. A `disk` is JSON, or null if it is empty. */
export type NodeInput = { readonly id: number } & (
  | { readonly type: 'message'; readonly from: NodeId; readonly to: NodeId; readonly body: string }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'start'; readonly disk: string | null }
);
export type SentInput = NodeInput & { readonly type: 'message' };

/** Sets a timer, or with `afterMs` null, cancels all of that name. */
export type TimerChange = { readonly name: string; readonly afterMs: number | null };

export type Local = {
  readonly id: number;
  readonly node: NodeId;
  readonly disk: string | null;
  /** The names of the pending timers, each once. */
  readonly timers: readonly string[];
  /** The step that has reached this state first. Only a node that has not started has none. */
  origin: Reaction | null;
  readonly reactions: Reaction[];
};

export type Reaction = {
  readonly id: number;
  readonly source: Local;
  readonly input: NodeInput;
  readonly randoms: readonly number[];
  readonly target: Local;
  readonly sends: readonly SentInput[];
  readonly decisions: readonly (readonly [slot: number, value: string])[];
  readonly timerChanges: readonly TimerChange[];
  /** What the step has done wrong, such as an error that it threw. Its `target` is then its `source`. */
  readonly fault: string | null;
};

type Outcome = Pick<Reaction, 'randoms' | 'sends' | 'decisions' | 'timerChanges' | 'fault'>;

/** A node that runs. `timers` has the name of each pending timer, by its number. */
type Copy = { readonly machine: ProtocolMachine; readonly timers: Map<number, string>; disk: string | null };

/** Each is tried for the first draws of a step. They pick both sides of a coin, and each of three nodes. */
export const triedRandoms: readonly number[] = [0.55, 0.05, 0.95];
export const variedDrawsMax = 3;
/** Later draws move on by the golden ratio, so that a loop which waits for a certain number ends. */
const randomOfDraw = (draw: number): number =>
  ((triedRandoms[0] ?? 0) + Math.max(0, draw - variedDrawsMax + 1) * 0.618034) % 1;

const copiesKeptMax = 10_000;
/** The cost of a node's step, and of reading its state, in steps of the search. */
const workPerStep = 100;
const workPerState = 500;
const auditStepsMax = 12;
const none: readonly never[] = [];

export class NodeGraph {
  /** Why no result can be called complete, although the search can go on. */
  doubt: string | null = null;
  readonly warnings = new Set<string>();
  readonly fieldValues = new FieldValues();
  work = 0;
  /** The most random numbers that one step has drawn. */
  drawsMax = 0;
  hasDecided = false;
  /** Whether a node has ever had two timers at once. */
  hasRivalTimers = false;
  readonly #inputs = createInternTable<NodeInput>();
  readonly #locals: Local[] = [];
  readonly #localsByHash = createPairMap();
  readonly #results: (readonly Reaction[])[] = [];
  readonly #resultsByInput = createPairMap();
  readonly #reactions: Reaction[] = [];
  /** Nodes that are in a state already, and may take a step from it. */
  readonly #spares = new Map<Local, Copy>();
  /** Nodes that the invariants look at. */
  readonly #shown = new Map<Local, Copy>();
  readonly #requests: RequestWatch;
  readonly #auditRandom = seededRandom(1);
  #auditedCount = 0;
  #running: { readonly source: Local; readonly input: NodeInput; readonly machine: ProtocolMachine } | null = null;
  #wanted: readonly number[] = none;
  #drawn: number[] = [];

  constructor(
    private readonly protocol: UserProtocol,
    readonly watch: CodeWatch,
  ) {
    this.#requests = new RequestWatch(protocol, (text) => this.warnings.add(text));
    for (let id = 0; id < protocol.nodes; id++)
      this.#locals.push({ id, node: nodeId(id), disk: null, timers: none, origin: null, reactions: [] });
  }

  get messageCount(): number {
    return this.#inputs.items.filter(({ type }) => type === 'message').length;
  }

  /** The user's function that is running, as after an interruption. */
  get runningCode(): RunningCode | null {
    const call = this.#running?.machine.runningCall ?? null;
    return call && { what: `${call.name}() function of n${this.#running?.source.node}`, given: call.given };
  }

  /** Takes the step again that was interrupted. */
  repeatRunningStep(): void {
    const running = this.#running;
    const wanted = this.#wanted;
    if (running !== null) this.#step(running.source, this.#rebuilt(running.source), running.input, wanted);
  }

  inputOf(id: number): NodeInput {
    return itemOf(this.#inputs, id);
  }

  messageInput(from: NodeId, to: NodeId, body: string): SentInput {
    const id = this.#inputs.items.length;
    return this.#interned(`m${from} ${to} ${body}`, { id, type: 'message', from, to, body }) as SentInput;
  }

  timerInput(name: string): NodeInput {
    return this.#interned(`t${name}`, { id: this.#inputs.items.length, type: 'timer', name });
  }

  startsOf(node: NodeId, disk: string | null): readonly Reaction[] {
    const input = this.#interned(`s${disk ?? ''}`, { id: this.#inputs.items.length, type: 'start', disk });
    return this.reactionsOf(this.#locals[node] as Local, input);
  }

  /** Returns one reaction for each outcome that the random numbers can give. */
  reactionsOf(source: Local, input: NodeInput): readonly Reaction[] {
    const known = this.#resultsByInput.get(source.id, input.id);
    if (known >= 0) return this.#results[known] ?? none;
    const reactions: Reaction[] = [];
    const untried = [none as readonly number[]];
    for (const wanted of untried) {
      const randoms = this.#react(source, input, wanted, reactions);
      for (let draw = wanted.length; draw < Math.min(randoms.length, variedDrawsMax); draw++)
        for (const other of triedRandoms.slice(1)) untried.push([...randoms.slice(0, draw), other]);
    }
    this.#resultsByInput.add(source.id, input.id, this.#results.push(reactions) - 1);
    return reactions;
  }

  /** Returns a node in this state, which must take no step. */
  machineOf(local: Local): ProtocolMachine {
    const copy = this.#shown.get(local) ?? this.#rebuilt(local);
    if (!this.#shown.has(local)) keepNewest(this.#shown.set(local, copy), copiesKeptMax);
    return copy.machine;
  }

  /** Call it before the user's code runs, since we read the clock too. */
  forgetReading(): void {
    this.watch.takeReading();
  }

  /** Call it after the user's code has run. `what` completes "your ...". */
  noteReading(what: () => string): void {
    const reading = this.watch.takeReading();
    if (reading === null) return;
    this.doubt ??=
      `your ${what()} calls ${reading}, whose results the search cannot choose. ` +
      'Use host.random() for randomness, and timers for time';
  }

  /**
   * Lets a node take some known steps in another order, in which it must do the same. That notices state outside the
   * nodes, but proves nothing. Returns false once the new steps have had their share of such runs.
   */
  audit(): boolean {
    const reactions = this.#reactions;
    if (this.#auditedCount >= reactions.length) return false;
    const random = this.#auditRandom;
    const first = reactions[random.between(this.#auditedCount, reactions.length - 1)] as Reaction;
    // The first steps get a run each, and later ones a smaller share.
    this.#auditedCount = Math.min(this.#auditedCount + Math.min(200, 1 + (this.#auditedCount >> 4)), reactions.length);
    const { source } = first;
    const shown = this.#shown.get(source);
    if (shown !== undefined && this.#localIdOf(source.node, shown) !== source.id)
      throw new Unexplorable(
        `the state of n${source.node} has changed between its steps. ` +
          'An invariant must change nothing, and nodes must share no object that they change',
      );
    const way: Reaction[] = [];
    for (let next: Reaction | undefined = first; next?.fault === null && way.length < auditStepsMax;) {
      way.push(next);
      const choices: readonly Reaction[] = next.target.reactions;
      next = choices[random.between(0, Math.max(0, choices.length - 1))];
    }
    const last = way.at(-1);
    if (last === undefined) return true;
    const copy = this.#rebuilt(source);
    for (const reaction of way) this.#repeat(copy, reaction);
    if (this.#localIdOf(source.node, copy) !== last.target.id) throw this.#difference(last);
    return true;
  }

  #interned(key: string, input: NodeInput): NodeInput {
    return itemOf(this.#inputs, intern(this.#inputs, key, input));
  }

  /** Adds the reaction to the list, unless one like it is there. Returns the random numbers that were drawn. */
  #react(source: Local, input: NodeInput, wanted: readonly number[], reactions: Reaction[]): readonly number[] {
    const copy = this.#spares.get(source) ?? this.#rebuilt(source);
    this.#spares.delete(source);
    const outcome = this.#step(source, copy, input, wanted);
    const target = outcome.fault === null ? this.#localOf(source.node, copy) : source;
    if (outcome.fault === null) keepNewest(this.#spares.set(target, copy), copiesKeptMax);
    const hasSameDelays = ({ timerChanges }: Reaction): boolean =>
      timerChanges.every(({ afterMs }, index) => afterMs === outcome.timerChanges[index]?.afterMs);
    if (reactions.some((other) => other.target === target && isSame(other, outcome) && hasSameDelays(other)))
      return outcome.randoms;
    const { randoms, sends, decisions, timerChanges, fault } = outcome;
    const id = this.#reactions.length;
    const reaction = { id, source, input, randoms, target, sends, decisions, timerChanges, fault };
    if (fault === null) target.origin ??= reaction;
    for (const list of [reactions, source.reactions, this.#reactions]) list.push(reaction);
    return randoms;
  }

  #rebuilt(local: Local): Copy {
    const host = { now: () => this.#readClock(), random: () => this.#draw() };
    const copy: Copy = { machine: new ProtocolMachine(this.protocol, local.node, host), timers: new Map(), disk: null };
    const way: Reaction[] = [];
    for (let step = local.origin; step !== null; step = step.source.origin) way.push(step);
    for (const reaction of way.reverse()) this.#repeat(copy, reaction);
    return copy;
  }

  #repeat(copy: Copy, reaction: Reaction): void {
    const outcome = this.#step(reaction.source, copy, reaction.input, reaction.randoms);
    if (!isSame(outcome, reaction)) throw this.#difference(reaction);
  }

  #difference({ source, input }: Reaction): Unexplorable {
    return new Unexplorable(this.doubt ?? twoWaysText(source.node, input));
  }

  #step(source: Local, copy: Copy, input: NodeInput, wanted: readonly number[]): Outcome {
    const { node } = source;
    const { machine, timers } = copy;
    this.work += workPerStep;
    this.#wanted = wanted;
    this.#drawn = [];
    this.#running = { source, input, machine };
    this.forgetReading();
    const effects = machine.step(machineInputOf(input, copy));
    this.noteReading(() => `node n${node}, given ${inputText(input)},`);
    this.#requests.noteStep(node, machine);
    const sends: SentInput[] = [];
    const decisions: [number, string][] = [];
    const timerChanges: TimerChange[] = [];
    let fault = machine.unknownReason;
    let afterMs = 0;
    for (const effect of effects) {
      if (effect.type === 'send' && effect.message.type === 'json')
        for (const to of effect.to) sends.push(this.messageInput(node, to, effect.message.body));
      else if (effect.type === 'decide') decisions.push([effect.decree, effect.proposal.value]);
      else if (effect.type === 'set-timer') afterMs = effect.minMs;
      else if (effect.type === 'timer-named') {
        timers.set(effect.lane, effect.name);
        timerChanges.push({ name: effect.name, afterMs });
      } else if (effect.type === 'timer-cancelled') {
        for (const [lane, name] of timers) if (name === effect.name) timers.delete(lane);
        timerChanges.push({ name: effect.name, afterMs: null });
      } else if (effect.type === 'warning') this.warnings.add(effect.text);
      else if (effect.type === 'print' && effect.isStray) fault = effect.text;
    }
    if (input.type === 'start' && machine.node !== null)
      this.watch.noteStart(
        machine.node,
        [...machine.hostFunctions, ...machine.startData],
        `${node} ${input.id} ${this.#drawn}`,
      );
    if (effects.some(isWrite)) copy.disk = machine.savedData.json;
    this.hasDecided ||= decisions.length > 0;
    this.hasRivalTimers ||= timers.size > 1;
    return {
      randoms: orNone(this.#drawn),
      sends: orNone(sends),
      decisions: orNone(decisions),
      timerChanges: orNone(timerChanges),
      fault,
    };
  }

  #draw(): number {
    const draw = this.#drawn.length;
    const number = this.#wanted[draw] ?? randomOfDraw(draw);
    this.#drawn.push(number);
    this.drawsMax = Math.max(this.drawsMax, draw + 1);
    return number;
  }

  #readClock(): number {
    this.doubt ??=
      `your ${this.runningCode?.what ?? 'protocol'} reads host.now(), but the search has no clock. ` +
      'Let a timer tell that time has passed, or search at random with "sim --seeds"';
    return 0;
  }

  #localOf(node: NodeId, copy: Copy): Local {
    const [a, b] = this.#hashOf(node, copy, false);
    const known = this.#locals[this.#localsByHash.get(a, b)];
    if (known !== undefined) return known;
    const timers = orNone([...new Set(copy.timers.values())].sort());
    const local = { id: this.#locals.length, node, disk: copy.disk, timers, origin: null, reactions: [] };
    this.#localsByHash.add(a, b, local.id);
    this.#locals.push(local);
    for (const [field, text] of this.watch.fieldsOf(copy.machine.node ?? {}, copy.machine.hostFunctions))
      this.fieldValues.add(node, field, text);
    this.fieldValues.add(node, '(pending timers)', JSON.stringify([...copy.timers.values()].sort()));
    return local;
  }

  #localIdOf(node: NodeId, copy: Copy): number {
    const [a, b] = this.#hashOf(node, copy, true);
    return this.#localsByHash.get(a, b);
  }

  #hashOf(node: NodeId, { machine, timers, disk }: Copy, isThorough: boolean): readonly [number, number] {
    this.work += workPerState;
    const state = this.watch.stateOf(machine.node ?? {}, machine.hostFunctions, isThorough);
    if ('text' in state)
      return hashOfText(`${node} ${JSON.stringify([...timers.values()].sort())} ${disk ?? ''}\n${state.text}`);
    throw new Unexplorable(
      `n${node} holds ${state.unreadable}, so its states cannot be compared. ` +
        (state.advice ?? 'Keep its state in fields or variables that hold objects, arrays, Maps and Sets'),
    );
  }
}

const isWrite = ({ type }: Effect): boolean => type === 'persist';

/** Most lists are empty, and there are millions of them. */
const orNone = <Item>(items: readonly Item[]): readonly Item[] => (items.length === 0 ? none : items);

/** Whether both steps look the same to others. */
export const hasSameOutput = (one: Outcome, other: Outcome): boolean =>
  one.fault === other.fault &&
  isSameList(one.sends, other.sends, (a, b) => a === b) &&
  isSameList(one.decisions, other.decisions, (a, b) => a[0] === b[0] && a[1] === b[1]);

/** The delays of timers do not count. */
const isSame = (one: Outcome, other: Outcome): boolean =>
  hasSameOutput(one, other) &&
  isSameList(
    one.timerChanges,
    other.timerChanges,
    (a, b) => a.name === b.name && (a.afterMs === null) === (b.afterMs === null),
  );

const isSameList = <Item>(one: readonly Item[], other: readonly Item[], isLike: (a: Item, b: Item) => boolean) =>
  one.length === other.length && one.every((item, index) => isLike(item, other[index] as Item));

/** Notes in `copy` what the input uses up or brings. */
function machineInputOf(input: NodeInput, copy: Copy): Input {
  if (input.type === 'message')
    return { type: 'message', from: input.from, message: { type: 'json', body: input.body } };
  if (input.type === 'start') {
    copy.disk = input.disk;
    return { type: 'boot', incarnation: 1, canVote: true, session: 0, recovered: recordsOfDisk(input.disk) };
  }
  const [lane = -1] = [...copy.timers].find(([, name]) => name === input.name) ?? [];
  copy.timers.delete(lane);
  return { type: 'timer', timer: { type: 'lane-due', lane } };
}
