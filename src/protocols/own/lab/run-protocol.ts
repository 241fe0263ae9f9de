/**
 * Runs a user's protocol in virtual time, and finds the fewest faults that break it. Whatever only the user's code can
 * tell goes into the trace, so the verdict follows from the recording alone.
 */
import { OwnProtocolOutcome } from '../check/own-protocol-outcome.js';
import { createJudge } from '../../../checker/judge.js';
import type { ExpectationState, Verdict } from '../../../checker/verdict/verdict.js';
import { hashNumbers, seededRandom } from '../../../faults/random.js';
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../paxos/configuration.js';
import type { Machine } from '../../../paxos/machine-options.js';
import type { HostedSettings } from '../../../schema/hosted-settings.js';
import type { Preset } from '../../../schema/preset.js';
import { goalWithinMs, type ProtocolFinding } from '../../../schema/protocol-finding.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { limitText } from '../view/own-protocol-words.js';
import { isDown, isUp } from '../../../sim/world/nodes.js';
import { createWorld, loopbackPace, type World } from '../../../sim/world/world.js';
import { createProtocolClient } from '../core/protocol-client.js';
import { lastFaultMsOf, type ProtocolFaults, withOneFaultLess } from './protocol-faults.js';
import { clientOf, ProtocolMachine } from '../core/protocol-machine.js';
import { RunSize } from './run-size.js';
import { UserChecks } from '../core/user-checks.js';
import { protocolWarnings, requestsOf, type UserNode, type UserProtocol } from '../core/user-protocol.js';

export type ProtocolSetup = {
  readonly protocol: UserProtocol;
  readonly name: string;
  readonly seed: number;
  readonly watchdog: Watchdog;
};

/**
 * Calls `step` until it returns false, and interrupts a call that takes over `limitMs` of real time. 'starved' means
 * that the interrupted call had hardly any processor time.
 */
type Watchdog = (step: () => boolean, limitMs: number) => 'done' | 'endless' | 'starved';

export type ProtocolRun = {
  readonly verdict: Verdict;
  readonly outcome: ExpectationState;
  readonly configuration: ClusterLayout;
  readonly faults: ProtocolFaults;
  readonly records: readonly TraceRecord[];
  /** Each node's state at the end; null for a node that is down. */
  readonly states: readonly unknown[];
  readonly hasDecision: boolean;
  /** Whether the run was stopped before its end: at a limit, or because a check could not be evaluated. */
  readonly isCutOff: boolean;
  /** Sentences about things in the user's code that do not work as they seem to. */
  readonly warnings: readonly string[];
};

/** After the nodes have done their work, the run goes on for at least this long, since a node may change its mind. */
const afterWorkMs = 1_000;
/** No sensible step takes this long. If the machine was too busy to tell, the run is repeated with more patience. */
const stepLimitMs = 3_000;
const patientStepLimitMs = 15_000;

/** Runs until the first violation, until nothing is left to happen, or until a while after the work is done. */
export function runProtocol(setup: ProtocolSetup, faults: ProtocolFaults): ProtocolRun {
  const runner = new ProtocolRunner(setup, faults);
  if (runner.run(stepLimitMs) !== 'starved') return runner.finish();
  const patient = new ProtocolRunner(setup, faults);
  patient.run(patientStepLimitMs);
  return patient.finish();
}

class ProtocolRunner {
  readonly #records: TraceRecord[] = [];
  readonly #judge = createJudge(false);
  readonly #outcome = new OwnProtocolOutcome();
  readonly #size = new RunSize();
  readonly #machines = new Map<NodeId, ProtocolMachine>();
  readonly #warnings: Set<string>;
  readonly #checks: UserChecks;
  readonly #preset: Preset;
  readonly #lastFaultMs: number;
  /** Null while the nodes start for the first time. */
  #world: World | null = null;
  #supervisorSequence = 0;
  /** When the latest timer that has been set is due. */
  #latestTimerMs = 0;
  #endMs: number;
  #isWorkDone = false;
  #cutOffReason: string | null = null;
  #states: readonly unknown[];

  constructor(
    private readonly setup: ProtocolSetup,
    private readonly faults: ProtocolFaults,
  ) {
    const { protocol, name, seed } = setup;
    this.#warnings = new Set(protocolWarnings(protocol));
    this.#checks = new UserChecks(protocol, (text) => this.#warnings.add(text));
    this.#preset = presetOf(protocol, name, seed, faults);
    this.#lastFaultMs = lastFaultMsOf(faults);
    this.#endMs = this.#lastFaultMs + goalWithinMs;
    this.#states = Array.from({ length: protocol.nodes }, () => null);
  }

  run(limitMs: number): ReturnType<Watchdog> {
    const end = this.setup.watchdog(() => this.#advance(), limitMs);
    if (end !== 'done') {
      const machine = [...this.#machines].find(([, { runningCall }]) => runningCall !== null);
      const { name, given = null } = machine?.[1].runningCall ?? {};
      const call = machine === undefined ? this.#checks.runningCheck : `${name}() function of n${machine[0]}`;
      this.#cutOffReason =
        `your ${call ?? 'protocol'} did not return within ${limitMs / 1000} s` +
        `${given === null ? '' : ` (${given})`}. Look for an endless loop`;
    }
    return end;
  }

  finish(): ProtocolRun {
    const [reason, atMs] = [this.#cutOffReason, this.#nowMs()];
    const { verdict, endRecord } = this.#judge.finish(
      reason === null ? { kind: 'over', reason: 'the simulation is over', atMs } : { kind: 'cut-off', reason, atMs },
    );
    this.#records.push(endRecord);
    this.#outcome.fold(endRecord);
    return {
      verdict,
      outcome: this.#outcome.state(),
      configuration: this.#preset.configuration,
      faults: this.faults,
      records: this.#records,
      states: this.#states,
      hasDecision: this.#outcome.hasDecision,
      isCutOff: reason !== null,
      warnings: [...this.#warnings],
    };
  }

  /** Runs one event. Returns false once the run is over. */
  #advance(): boolean {
    this.#world ??= this.#startWorld();
    const world = this.#world;
    if (this.#isRunning()) this.#noteProgress();
    if (this.#isRunning() && (world.nextAtMs() ?? Number.POSITIVE_INFINITY) <= this.#endMs) {
      const excess = this.#size.excess(world.eventCount());
      if (excess === null) return world.advance();
      if (this.#isWorkDone) this.#report({ type: 'ended-early', ...excess });
      else this.#cutOffReason = `${limitText(excess, this.#nowMs())}. Use fewer nodes, or let them send less`;
    }
    if (this.#isRunning() && this.#outcome.isGoalOpen) this.#report({ type: 'goal-missed', isHealed: isHealed(world) });
    this.#states = [...this.#states.keys()].map((id) =>
      isDown(world.nodes, nodeId(id)) ? null : (this.#machines.get(nodeId(id))?.state() ?? null),
    );
    return false;
  }

  #isRunning(): boolean {
    return this.#cutOffReason === null && this.#judge.verdictVersion() === 0;
  }

  #startWorld(): World {
    const world = createWorld({
      preset: this.#preset,
      seed: this.setup.seed,
      onRecord: (record) => this.#onRecord(record),
      pace: loopbackPace,
      // A node may send a message to itself. We pass that message through the network too, so that it is delayed like
      // any other. Otherwise an endless chain of such messages would freeze virtual time.
      isSentToSelf: () => true,
      createMachine: ({ self }) => this.#createMachine(self),
    });
    if (this.faults.rules.length > 0) world.schedule(this.#lastFaultMs, () => world.setFaults([], []));
    return world;
  }

  #createMachine(self: NodeId): Machine {
    const { protocol, seed } = this.setup;
    if (self === clientOf(protocol)) return createProtocolClient(requestsOf(protocol) ?? [], protocol.nodes);
    const random = seededRandom(hashNumbers(seed, 0x5eed, self, this.#supervisorSequence));
    const machine = new ProtocolMachine(protocol, self, {
      now: () => this.#nowMs(),
      random: () => random.next() / 2 ** 32,
    });
    this.#machines.set(self, machine);
    return machine;
  }

  /** Once the faults are over, looks whether the nodes have done their work, and if so sets the end of the run. */
  #noteProgress(): void {
    const nowMs = this.#nowMs();
    const isFaultDue = nowMs <= this.#lastFaultMs && (this.#world?.nextAtMs() ?? Number.NaN) <= this.#lastFaultMs;
    if (this.#isWorkDone || (isFaultDue && this.#lastFaultMs > 0)) return;
    if (this.#outcome.isGoalOpen) {
      const result = this.#checks.evaluateGoal(this.#runningNodes());
      if (result.failure !== null) this.#cutOffReason = result.failure;
      else if (result.isReached) this.#report({ type: 'goal-reached' });
    }
    this.#isWorkDone = this.#outcome.isWorkDone;
    if (this.#isWorkDone) this.#endMs = Math.min(this.#endMs, Math.max(nowMs + afterWorkMs, this.#latestTimerMs));
  }

  #onRecord(record: TraceRecord): void {
    if (record.kind === 'step') this.#onStep(record);
    else this.#append(record);
    if (record.kind !== 'run') return;
    const requests = requestsOf(this.setup.protocol)?.length ?? 0;
    this.#report({ type: 'checks', invariants: this.#checks.invariantNames, hasGoal: this.#checks.hasGoal, requests });
  }

  #onStep(record: StepRecord): void {
    this.#size.add(record);
    for (const effect of record.effects) {
      if (effect.type === 'warning') this.#warnings.add(effect.text);
      if (effect.type === 'set-timer') this.#latestTimerMs = Math.max(this.#latestTimerMs, record.atMs + effect.maxMs);
    }
    const isChecked = this.#cutOffReason === null && this.#machines.has(record.node);
    const { broken = [], failure = null } = isChecked ? this.#checks.evaluateInvariants(this.#runningNodes()) : {};
    this.#append(broken.length === 0 ? record : { ...record, effects: [...record.effects, ...broken] });
    if (failure !== null) this.#cutOffReason = `after ${stepText(record)}, ${failure}`;
  }

  #runningNodes(): readonly UserNode[] {
    const running: UserNode[] = [];
    for (const [id, { node }] of this.#machines)
      if (node !== null && (this.#world === null || isUp(this.#world.nodes, id))) running.push(node);
    return running;
  }

  #report(finding: ProtocolFinding): void {
    this.#append({ node: null, incarnation: 1, sequence: 0, atMs: this.#nowMs(), kind: 'finding', finding });
  }

  /** Adds a record to the trace. The world's records and ours get their sequence numbers from one counter. */
  #append(given: TraceRecord): void {
    const record = given.node === null ? { ...given, sequence: this.#supervisorSequence++ } : given;
    this.#records.push(record);
    this.#judge.fold(record);
    this.#outcome.fold(record);
  }

  #nowMs(): number {
    return this.#world?.nowMs() ?? 0;
  }
}

function stepText({ node, input }: StepRecord): string {
  if (input.type === 'message') return `n${node} got a message`;
  return input.type === 'timer' ? `a timer of n${node} fired` : `n${node} started`;
}

/** Whether every node runs, and every message arrives. */
function isHealed(world: World): boolean {
  const { rules, groups } = world.faults();
  const isEveryNodeUp = [...world.nodes.byProcessKey.values()].every(({ state }) => state === 'up');
  return isEveryNodeUp && rules.length === 0 && groups.length === 0;
}

/**
 * Returns the preset (the description of the cluster and its faults) to store in the recording. It contains none of the
 * user's code.
 */
function presetOf(protocol: UserProtocol, name: string, seed: number, { rules, events }: ProtocolFaults): Preset {
  const nodes = Array.from({ length: protocol.nodes }, (_, id) => nodeId(id));
  const client = clientOf(protocol);
  const clients = client === null ? [] : [client];
  const guests: HostedSettings = { workload: 'protocol', nodes, services: [] };
  return {
    ...{
      name,
      title: 'a protocol of your own',
      teaches: 'This run shows how your protocol behaves under the chosen faults.',
      seed,
      rules,
      events,
    },
    configuration: {
      ...{ proposers: [], acceptors: [], learners: [], clients, guests },
      names: [...nodes.map((node) => `n${node}`), ...clients.map((node) => `c${node}`)],
    },
    ...{ clients: [], ports: [], storage: 'disk', pace: 'normal', groups: [], crashes: [] },
    expect: { outcome: 'answered', withinMs: goalWithinMs },
  };
}

const notRepeatedWarning =
  'the violation did not happen again with the same seed, so the protocol is not deterministic. ' +
  'Keep all state in the nodes, and use host.random() and host.now() for chance and time';

/**
 * Takes a run that violates a property, and removes one fault after the other while the violation stays. If the
 * violation does not even repeat, returns the given run with a warning.
 */
export function shrinkFaults(setup: ProtocolSetup, violating: ProtocolRun): ProtocolRun {
  const property = violating.verdict.violations[0]?.property;
  const isAlike = ({ verdict }: ProtocolRun): boolean => verdict.violations[0]?.property === property;
  if (!isAlike(runProtocol(setup, violating.faults)))
    return { ...violating, warnings: [...violating.warnings, notRepeatedWarning] };
  let run = violating;
  for (let isSmaller = true; isSmaller; ) {
    isSmaller = false;
    for (const fewer of withOneFaultLess(run.faults)) {
      const tried = runProtocol(setup, fewer);
      if (!isAlike(tried)) continue;
      [run, isSmaller] = [tried, true];
      break;
    }
  }
  return run;
}
