/**
 * Turns the path to a violation into a scenario that a user can replay. The scenario is then run on the protocol code
 * that the search used, and the full checker judges the result.
 */
import type { BallotFormatter, NodeId } from '../../../../paxos/ballot.js';
import { labelOf } from '../../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { type Counterexample, stepsAlongTrail } from '../../../../sim/explore/counterexample.js';
import type { SingleDecreeFunctions } from '../../core/machine.js';
import type { BugName } from '../../../../paxos/bugs.js';
import { replayScenario } from '../../../../sim/scenario/replay.js';
import { verdictSentences } from '../../../../sim/scenario/verdict.js';
import { formatMessage, formatTimer } from '../../../../sim/scenario/notation/notation.js';
import { decreeNotation } from '../scenario/notation.js';
import { describeSingleDecreeBounds, type SingleDecreeBounds, valueOfProposer } from './bounds.js';
import { type MoveType, moveTypes } from './node-steps.js';
import { canonicalKeyOf } from '../../../../sim/explore/plain-data.js';
import type { Input } from '../../../../paxos/effect.js';
import { itemOf } from '../../../../sim/explore/intern.js';
import type { NodeOutcome } from './node-states.js';
import type { Finding, Fingerprint, SearchResult } from '../../../../sim/explore/search.js';
import {
  createSingleDecreeWorld,
  singleDecreeStateSpaceOf,
  type SingleDecreeWorld,
  type SingleDecreeWorldOptions,
} from './world.js';

type ViolationTrace = {
  readonly core: SingleDecreeFunctions;
  readonly configuration: ClusterLayout;
  readonly bounds: SingleDecreeBounds;
  readonly quirks: readonly BugName[];
  readonly findings: readonly Finding[];
  readonly steps: readonly TrailStep[];
};

/** Returns the shortest sequence of steps that leads to a violation, or null if the search found no violation. */
export function findSingleDecreeCounterexample(
  { end }: SearchResult,
  options: SingleDecreeWorldOptions,
  quirks: readonly BugName[],
): Counterexample | null {
  if (end.state !== 'violated') return null;
  const world = createSingleDecreeWorld(options);
  const { steps, findings } = retraceTrail(world, [...end.trail, end.violatingStep.to]);
  const { configuration } = world;
  const { core, bounds } = options;
  return counterexampleOf({ core, configuration, bounds, quirks, findings, steps });
}

function counterexampleOf({ core, configuration, bounds, quirks, findings, steps }: ViolationTrace): Counterexample {
  const label = (node: NodeId): string => labelOf(configuration, node);
  const { proposers, acceptors, learners, clients } = configuration;
  const counts = [
    `proposers=${proposers.length}`,
    `acceptors=${acceptors.length}`,
    // A scenario needs at least one learner. If the explored cluster had none, an idle learner is added.
    `learners=${Math.max(1, learners.length)}`,
    `clients=${clients.length}`,
    ...quirks.map((quirk) => `quirk=${quirk}`),
  ];
  const shift = learners.length === 0 ? 1 : 0;
  const client = (place: number): string => `c${(clients[place] ?? 0) + shift}`;
  const name = (node: NodeId): string => (clients.includes(node) ? client(clients.indexOf(node)) : label(node));
  const commands = [
    `cluster ${counts.join(' ')}`,
    ...proposers.map(
      (proposer, place) => `propose ${client(place)} value=${valueOfProposer(place)} to=${label(proposer)}`,
    ),
    ...scenarioCommandsOf(steps, name),
    'verdict',
  ];
  const comments = [
    `# The shortest run that ends in a violation has ${formatStepCount(steps.length)}, not counting the client ` +
      'requests.',
    `# ${describeSingleDecreeBounds(bounds)}.`,
    ...findings.map(({ property, text }) => `# ${property}: ${text}.`),
  ];
  const script = [...comments, commands.join('\n\n')].join('\n');
  const replay = replayScenario(script, (options) => {
    const node = core.create(options);
    return { step: (input) => core.step(node, input) };
  });
  if (!replay.ok) throw new Error(`line ${replay.line} of the counterexample cannot be replayed: ${replay.reason}`);
  return { findings, depth: steps.length, text: replay.text, verdict: verdictSentences(replay.trace) };
}

const formatStepCount = (steps: number): string => (steps === 1 ? '1 step' : `${steps} steps`);

function scenarioCommandsOf(happenings: readonly TrailStep[], name: (node: NodeId) => string): readonly string[] {
  /**
   * Nodes whose disk we have put on hold with a `hold-disk` command. From then on, each write of such a node completes
   * only with a `sync` command.
   */
  const held = new Set<NodeId>();
  return happenings.flatMap((happening, index) => {
    const { type: kind, node, input, outcome } = happening;
    const commands: string[] = [];
    const what = messageOrTimerText(happening, name);
    const dies = endsInCrash(kind);
    // If the same message is delivered again later, a copy of it must stay in flight.
    if (
      input?.type === 'message' &&
      kind !== moveTypes.drop &&
      happenings.slice(index + 1).some(isSameMessage(happening))
    ) {
      if (kind === moveTypes.deliverCopy || dies) commands.push(`duplicate ${what}`);
    }
    if (dies) commands.push(`hold-disk ${name(node)}`);
    if (kind === moveTypes.drop) commands.push(`drop ${what}`);
    else if (input?.type === 'message') commands.push(`deliver ${what}`);
    else if (input?.type === 'timer') commands.push(`timer ${what}`);
    if (dies) commands.push(`crash ${name(node)} written`, `restart ${name(node)}`);
    else if (kind === moveTypes.crash) commands.push(`crash ${name(node)}`, `restart ${name(node)}`);
    else if (held.has(node) && outcome?.hasPersisted === true) commands.push(`sync ${name(node)}`);
    if (dies) held.add(node);
    return commands;
  });
}

const endsInCrash = (kind: MoveType): boolean => kind === moveTypes.deliverAndDie || kind === moveTypes.expireAndDie;

const isSameMessage =
  (one: TrailStep) =>
  (other: TrailStep): boolean =>
    other.input?.type === 'message' && other.to === one.to && canonicalKeyOf(other.input) === canonicalKeyOf(one.input);

function messageOrTimerText({ node, to, input }: TrailStep, name: (node: NodeId) => string): string {
  const ballotText: BallotFormatter = ({ round, node }) => `${round}.${name(node)}`;
  const names = { notation: decreeNotation, ballotText };
  if (input?.type === 'message') return `${name(input.from)}->${name(to)} ${formatMessage(input.message, names)}`;
  return input?.type === 'timer' ? `${name(node)} ${formatTimer(input.timer, names)}` : name(node);
}

/** One step on the path to a violation. `input` is null if the node crashes without handling an input. */
export type TrailStep = {
  readonly type: MoveType;
  /** The node that takes the step. The loss of a message counts as the sender's step if the sender is an acceptor. */
  readonly node: NodeId;
  /** The receiver of the step's message. Equals `node` in a step without a message. */
  readonly to: NodeId;
  readonly input: Input | null;
  /** The result of the input; null if there was no input. */
  readonly outcome: NodeOutcome | null;
};

/**
 * Reconstructs the steps that lead to a violation. `trail` lists the fingerprints of the states along the path.
 * Symmetry reduction renumbers the acceptors during the search, but the returned steps use the original ids.
 */
function retraceTrail(
  world: SingleDecreeWorld,
  trail: readonly Fingerprint[],
): Pick<ViolationTrace, 'steps' | 'findings'> {
  const taken = stepsAlongTrail<{ step: TrailStep; findings: readonly Finding[] }>(
    singleDecreeStateSpaceOf(world),
    trail,
    (state, reach) => {
      world.expand(state, 0, (next, kind, who, what, place, findings) => {
        reach(next, findings, () => ({ step: trailStepOf(world, state, kind, who, what, place), findings }));
      });
    },
  );
  return { steps: taken.map(({ step }) => step), findings: taken.at(-1)?.findings ?? [] };
}

/** Converts the arguments of a `VisitSuccessor` call into a step. */
export function trailStepOf(
  world: SingleDecreeWorld,
  state: Int32Array,
  kind: MoveType,
  node: NodeId,
  what: number,
  place: number,
): TrailStep {
  const number = nodeStateIdOf(world, state, node);
  const input = inputOfMove(world, number, kind, what, place);
  const isTaken = input !== null && kind !== moveTypes.drop;
  const to = (input?.type === 'message' ? world.envelopes.items[what]?.to : null) ?? node;
  return { type: kind, node, to, input, outcome: isTaken ? world.nodes.stepNode(number, input) : null };
}

/** Returns the id of one node's state. */
export function nodeStateIdOf(
  { layout, configuration, acceptorSteps }: SingleDecreeWorld,
  state: Int32Array,
  node: NodeId,
): number {
  const { proposers, acceptors, learners } = configuration;
  const place = acceptors.indexOf(node);
  if (place < 0) return state[[...proposers, ...learners].indexOf(node)] ?? -1;
  return itemOf(acceptorSteps.table, state[layout.firstAcceptorIndex + place] ?? -1).acceptorState;
}

function inputOfMove(
  world: SingleDecreeWorld,
  number: number,
  kind: MoveType,
  what: number,
  place: number,
): Input | null {
  if (kind === moveTypes.crash) return null;
  if (kind === moveTypes.expire || kind === moveTypes.expireAndDie) {
    const timer = itemOf(world.nodes.stateTable, number).timers[what];
    return timer === undefined ? null : { type: 'timer', timer };
  }
  const { from, message } = itemOf(world.envelopes, what);
  const sender = from ?? world.configuration.acceptors[place];
  return sender === undefined ? null : { type: 'message', from: sender, message };
}
