/**
 * Plays the moves of a find on the manual stage, where the ordinary checker judges them. The search knows less of time
 * than the stage does, so other timers may have to fire in between, and the run may take another course.
 */
import { getOrAdd } from '../../../../collections/update.js';
import { type NodeId, nodeId } from '../../../../paxos/ballot.js';
import type { Machine } from '../../../../paxos/machine-options.js';
import type { Datagram } from '../../../../sim/world/process.js';
import { requestListsOf } from '../../core/client-requests.js';
import type { ClientWait } from '../../core/protocol-client.js';
import type { NodeHost } from '../../core/user-protocol.js';
import { ManualStage, type PendingTimer } from '../manual-stage.js';
import { noFaults } from '../protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runOnStage } from '../run-protocol.js';
import type { StageOptions } from '../stage.js';
import { bodyOf } from '../steps.js';
import { type ClientMove, doClientsWait } from './client-states.js';
import type { ClusterMove, Echo, NodeMove } from './cluster-space.js';
import type { Local, SentInput } from './node-graph.js';

/** `setup` has the run's random numbers, for those who shrink it. */
export type ReplayedFind = {
  readonly run: ProtocolRun;
  readonly setup: ProtocolSetup;
  readonly recipe: FindRecipe;
};

/** What another load of the file needs to do the same run. */
export type FindRecipe = {
  readonly moves: readonly ClusterMove[];
  readonly earliestMs: ReadonlyMap<ClusterMove, number>;
  readonly moveMs: number;
};

export const repeatFind = (setup: ProtocolSetup, { moves, earliestMs, moveMs }: FindRecipe): ProtocolRun =>
  new Replay(setup, moves, earliestMs, moveMs).run;

/** Real random numbers are never equal. A find that needs equal ones, as for two nonces, must not be confirmed. */
const randomSpread = 0.001;
const otherTimersMax = 200;
const attemptsMax = 20;

/** Returns a run that violates a property or cannot be judged, or null if the stage has no such run with these moves. */
export function replayFind(setup: ProtocolSetup, allMoves: readonly ClusterMove[]): ReplayedFind | null {
  const moves = withoutGraph(withoutUnusedEchoes(allMoves));
  // Deliveries that take no time cannot be shrunk as well, but a short timer may need them.
  for (const moveMs of [1, 0]) {
    const earliestMs = new Map<ClusterMove, number>();
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      const replay = new Replay(setup, moves, earliestMs, moveMs);
      const { run } = replay;
      const isFailing = run.verdict.state === 'violated' || run.isCutOff || run.answers === 'unjudged';
      if (isFailing && run.verdict.leftAssumptions === undefined)
        return { run, setup: replay.repeatingSetup(), recipe: { moves, earliestMs, moveMs } };
      if (replay.delay === null) break;
      earliestMs.set(replay.delay.move, replay.delay.untilMs);
    }
  }
  return null;
}

function withoutUnusedEchoes(moves: readonly ClusterMove[]): readonly ClusterMove[] {
  const used = new Set<unknown>();
  const isKept = (move: ClusterMove): boolean => {
    if (
      move.type === 'echo' &&
      !move.reaction.sends.some((message) => used.has(message) && first.get(message) === move)
    )
      return false;
    if (move.type !== 'stop') used.add(move.type === 'client' ? move.answer : move.reaction.input);
    return true;
  };
  const first = new Map(moves.toReversed().flatMap((move) => sendsOf(move).map((message) => [message, move] as const)));
  return moves.toReversed().filter(isKept).reverse();
}

/** A state names the steps that reach and leave it, and so the whole graph, which may be too deep to be copied. */
function withoutGraph(moves: readonly ClusterMove[]): readonly ClusterMove[] {
  const alone = (state: Local): Local => ({ ...state, origin: null, reactions: [] });
  const cut = (move: ClusterMove): ClusterMove => {
    if (!('reaction' in move)) return move;
    const { source, target } = move.reaction;
    return { ...move, reaction: { ...move.reaction, source: alone(source), target: alone(target) } };
  };
  const cuts = new Map<ClusterMove, ClusterMove>();
  return moves.map((move) => getOrAdd(cuts, move, () => cut(move)));
}

const sendsOf = (move: ClusterMove): readonly SentInput[] =>
  move.type === 'stop' ? [] : move.type === 'client' ? move.sends : move.reaction.sends;

const keyOf = (from: NodeId, to: NodeId, body: string): string => `${from} ${to} ${body}`;

class Replay {
  readonly run: ProtocolRun;
  /** A move that sets a timer too early, so that it is due before one that has to fire first. */
  delay: { readonly move: ClusterMove; readonly untilMs: number } | null = null;
  /** The datagrams of the stage, by the message of the search that they stand for. */
  readonly #sent = new Map<string, Datagram[]>();
  /** By node and number. */
  readonly #timers = new Map<string, { readonly name: string; readonly setBy: ClusterMove | null }>();
  readonly #wantedRandoms = new Map<NodeId, number[]>();
  /** By node and start. */
  readonly #drawn = new Map<string, number[]>();
  #move: ClusterMove | null = null;

  constructor(
    private readonly setup: ProtocolSetup,
    private readonly moves: readonly ClusterMove[],
    private readonly earliestMs: ReadonlyMap<ClusterMove, number>,
    moveMs: number,
  ) {
    const createStage = (options: StageOptions): ManualStage => {
      for (const move of moves.slice(0, setup.protocol.nodes)) this.#want(move);
      const createMachine: StageOptions['createMachine'] = (given) =>
        this.#watched(given.self, options.createMachine(given));
      const timing = { moveMs, watchesAfterWork: false, fairTimerMs: 0 };
      return new ManualStage({ ...options, createMachine }, (stage) => this.#play(stage), false, timing);
    };
    const hostOf = (node: NodeId, start: number, { now, random: seeded }: NodeHost): NodeHost => {
      const drawn: number[] = [];
      this.#drawn.set(`${node} ${start}`, drawn);
      const random = (): number => {
        const wanted = this.#wantedRandoms.get(node)?.shift();
        drawn.push(wanted === undefined ? seeded() : (wanted + seeded() * randomSpread) % 1);
        return drawn.at(-1) ?? 0;
      };
      return { now, random };
    };
    this.run = runOnStage({ ...setup, hostOf }, createStage, { ...noFaults, clientWaits: clientWaitsOf(setup) });
  }

  repeatingSetup(): ProtocolSetup {
    const hostOf = (node: NodeId, start: number, { now, random }: NodeHost): NodeHost => {
      const drawn = this.#drawn.get(`${node} ${start}`)?.values();
      return { now, random: () => drawn?.next().value ?? random() };
    };
    return { ...this.setup, hostOf };
  }

  *#play(stage: ManualStage): Generator<void, void> {
    const { nodes } = this.setup.protocol;
    this.#collect(stage, this.moves.slice(0, nodes).flatMap(sendsOf));
    for (const [at, move] of this.moves.entries()) {
      if (at < nodes) continue;
      if (move.type === 'stop') yield stage.crash(move.node, true);
      else if (move.type === 'client') yield* this.#moveClient(stage, move, at);
      else yield* this.#moveNode(stage, move);
    }
  }

  *#moveNode(stage: ManualStage, move: NodeMove | Echo): Generator<void, void> {
    const { input, source } = move.reaction;
    if (input.type === 'start') yield this.#take(stage, move, () => stage.crash(source.node));
    else if (input.type === 'timer') {
      const timer = yield* this.#reachTimer(stage, source.node, input.name);
      if (timer !== undefined) yield this.#take(stage, move, () => stage.fire(timer));
    } else {
      if (input.from >= this.setup.protocol.nodes) yield* this.#retry(stage, input, 1);
      yield* this.#deliver(stage, move, input, move.type === 'step' ? move.passed : 0);
    }
  }

  /** A client stops repeating its request with the answer, so the copies that arrive later must leave before. */
  *#moveClient(stage: ManualStage, move: ClientMove, at: number): Generator<void, void> {
    const { answer, client } = move;
    if (answer === null) {
      const wait = stage.timersOf(client).find(({ timer }) => timer.type === 'lane-due');
      if (wait !== undefined) yield this.#take(stage, null, () => stage.fire(wait));
      return;
    }
    const later = this.moves
      .slice(at)
      .flatMap((each) => (each.type === 'step' || each.type === 'echo' ? each.reaction.input : []));
    const requests = later.filter((input): input is SentInput => input.type === 'message' && input.from === client);
    const unasked = new Set(this.moves.slice(at).flatMap(sendsOf));
    for (const request of new Set(requests))
      if (!unasked.has(request)) yield* this.#retry(stage, request, requests.filter((each) => each === request).length);
    yield* this.#deliver(stage, null, answer, 0);
  }

  /** Lets the client repeat its request until so many copies can arrive at the node. */
  *#retry(stage: ManualStage, request: SentInput, copies: number): Generator<void, void> {
    const wanted = stage.options.assumptions.noDuplicates ? copies : 1;
    for (
      let left = wanted * this.setup.protocol.nodes;
      left > 0 && this.#copiesOf(stage, request).length < wanted;
      left--
    ) {
      const timer = stage.timersOf(request.from).findLast((each) => each.timer.type === 'operation-retry');
      if (timer !== undefined) yield this.#take(stage, null, () => stage.fire(timer));
    }
  }

  *#deliver(
    stage: ManualStage,
    move: NodeMove | Echo | null,
    message: SentInput,
    passed: number,
  ): Generator<void, void> {
    const copies = this.#copiesOf(stage, message);
    const last = copies[passed] ?? copies.at(-1);
    for (const datagram of last === undefined ? [] : stage.arrivalsUpTo(last))
      yield this.#take(stage, datagram === last ? move : null, () => stage.deliver(datagram));
  }

  #copiesOf(stage: ManualStage, { from, to, body }: SentInput): readonly Datagram[] {
    return this.#sent.get(keyOf(from, to, body))?.filter((each) => stage.arrivalsUpTo(each).length > 0) ?? [];
  }

  /** Fires the timers that are due before the first one of this name, and returns that one. */
  *#reachTimer(stage: ManualStage, node: NodeId, name: string): Generator<void, PendingTimer | undefined> {
    const knownOf = ({ timer }: PendingTimer) => this.#timers.get(`${node} ${timer.type === 'lane-due' && timer.lane}`);
    const placeOf = (timer: PendingTimer): number => this.moves.indexOf(knownOf(timer)?.setBy as ClusterMove);
    for (let left = otherTimersMax; left > 0; left--) {
      const [first] = stage.timersOf(node);
      const wanted = stage.timersOf(node).find((timer) => knownOf(timer)?.name === name);
      if (first === undefined || wanted === undefined || first === wanted) return wanted;
      const move = knownOf(first)?.setBy ?? null;
      if (move !== null && placeOf(first) > placeOf(wanted))
        this.delay ??= { move, untilMs: wanted.dueAtMs - first.afterMs };
      yield this.#take(stage, null, () => stage.fire(first));
    }
    return undefined;
  }

  /** `move` is null for a step that only the stage needs. */
  #take(stage: ManualStage, move: NodeMove | Echo | null, act: () => void): void {
    this.#wantedRandoms.clear();
    this.#move = move;
    if (move !== null) {
      this.#want(move);
      stage.waitUntil(this.earliestMs.get(move) ?? 0);
    }
    act();
    this.#collect(stage, move?.reaction.sends ?? []);
  }

  #want(move: ClusterMove): void {
    if ('reaction' in move) this.#wantedRandoms.set(move.reaction.source.node, [...move.reaction.randoms]);
  }

  /** A message is known by its place among those of its step, since it may carry the time or a random number. */
  #collect(stage: ManualStage, expected: readonly SentInput[]): void {
    const sent = stage.sent.splice(0);
    for (const datagram of sent) {
      const isOfLink = ({ from, to }: Pick<Datagram, 'from' | 'to'>): boolean =>
        from === datagram.from && to === datagram.to;
      const real = sent.filter(isOfLink);
      const meant = expected.filter(isOfLink);
      const body =
        (real.length === meant.length ? meant[real.indexOf(datagram)]?.body : null) ?? bodyOf(datagram.message);
      getOrAdd(this.#sent, keyOf(datagram.from, datagram.to, body), () => []).push(datagram);
    }
  }

  #watched(node: NodeId, machine: Machine): Machine {
    return {
      step: (input) => {
        const effects = machine.step(input);
        for (const effect of effects)
          if (effect.type === 'timer-named')
            this.#timers.set(`${node} ${effect.lane}`, { name: effect.name, setBy: this.#move });
        return effects;
      },
    };
  }
}

function clientWaitsOf({ protocol }: ProtocolSetup): readonly ClientWait[] {
  return (doClientsWait(protocol) ? requestListsOf(protocol) : []).flatMap((list, client) =>
    list.map((_, index) => ({ client: nodeId(protocol.nodes + client), index, waitMs: 0 })),
  );
}
