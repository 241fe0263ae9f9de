/**
 * The processes of hosted programs (the user's programs under test). This file starts, signals, restarts and ends the
 * processes, and records how each one ends. Messages are handled in hosted-session.ts and course/session.ts.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { requestAccepted, requestRejected, type SessionAnswer } from '../../schema/session.js';
import type { ProcessEvent } from '../../schema/trace.js';
import { formatQuantity } from '../../views/words/words.js';
import type { HostedRun } from './hosted-run.js';
import { createProgramOutput } from './program-output.js';
import { Program, type ProgramExit, type ProgramOptions } from './program.js';
import type { NetworkParticipant } from './trace-reports.js';

/** A node whose process is a hosted program. */
export type ProgramNode = NetworkParticipant & {
  /** The running program; null before the first start and after each exit. */
  program: Program | null;
  /** Resolves when the exit of the latest process is recorded. */
  exited: Promise<void>;
  /**
   * Whether the program is ready: it has answered `init` or, in a course submission, is listening to its multicast
   * group.
   */
  isUp: boolean;
};

export const createProgramNode = (node: NodeId, name: string): ProgramNode => ({
  node,
  name,
  // The first process will be incarnation 1.
  incarnation: 0,
  sequence: 0,
  program: null,
  exited: Promise.resolve(),
  isUp: false,
});

/**
 * The reason why a program did not start. 'late' means that the program did not answer in time, so a faster machine may
 * help.
 */
export type StartFailure = { readonly reason: string; readonly problem: 'no such program' | 'ended' | 'late' };

/**
 * Reports the first start failure, plus a count of the others, which often have the same cause. Returns null if all
 * programs have started.
 */
export function summarizeFailures(results: readonly (StartFailure | null)[]): StartFailure | null {
  const [first, ...others] = results.filter((failure) => failure !== null);
  if (first === undefined || others.length === 0) return first ?? null;
  const more = formatQuantity(others.length, 'other program');
  return { ...first, reason: `${first.reason}. In addition, ${more} failed to start` };
}

export function exitEvent(program: Program, { code, signal }: ProgramExit): ProcessEvent {
  const expected = program.requestedEnd !== null;
  const stderrTail = expected ? '' : program.output.lastErrorLine();
  return { type: 'exited', code, signal, expected, crashPoint: null, stderrTail };
}

type ProgramsOptions<Node extends ProgramNode> = {
  readonly run: HostedRun;
  readonly nodes: readonly Node[];
  readonly network: { dropMessagesFor(node: NodeId): void; close(): void };
  readonly onExit: (node: Node, program: Program, wasUp: boolean) => void;
};

export class HostedPrograms<Node extends ProgramNode> {
  readonly nodes: readonly Node[];
  readonly #byId: ReadonlyMap<NodeId, Node>;
  readonly #options: ProgramsOptions<Node>;

  constructor(options: ProgramsOptions<Node>) {
    this.#options = options;
    this.nodes = options.nodes;
    this.#byId = new Map(options.nodes.map((node) => [node.node, node]));
  }

  find(id: NodeId): Node | undefined {
    return this.#byId.get(id);
  }

  /** Starts a new process for the node. The caller sets `isUp` once the program is ready. */
  launch(node: Node, options: Omit<ProgramOptions, 'environmentMarker' | 'output'>): Program {
    const { run } = this.#options;
    node.incarnation++;
    node.sequence = 0;
    node.isUp = false;
    const program = new Program({
      ...options,
      backpressure: run.backpressure,
      environmentMarker: run.environmentMarkerOf(node),
      output: createProgramOutput({
        print: (lines) => {
          const effects = lines.map((text) => ({ type: 'print', text, isStray: false }) as const);
          run.traceReporter.reportStep(node, { type: 'act' }, effects, null);
        },
        schedule: (ms, act) => run.schedule(ms, act),
      }),
    });
    node.program = program;
    if (program.pid !== 0) {
      run.guard.addGroup(program.pid);
      run.recordProcessEvent(node, { type: 'spawned', pid: program.pid });
    }
    node.exited = program.exited.then((exit) => this.#handleExit(node, program, exit));
    return program;
  }

  #handleExit(node: Node, program: Program, exit: ProgramExit): void {
    const { run, network, onExit } = this.#options;
    const wasUp = node.isUp;
    node.isUp = false;
    network.dropMessagesFor(node.node);
    if (program.pid !== 0) {
      run.guard.removeGroup(program.pid);
      run.recordProcessEvent(node, exitEvent(program, exit));
    }
    if (node.program === program) node.program = null;
    onExit(node, program, wasUp);
  }

  /** Sends a signal to the whole process group of the node. */
  signal(node: Node, how: 'kill' | 'stop' | 'pause' | 'resume'): SessionAnswer {
    const { run } = this.#options;
    const { program, name } = node;
    if (program === null || program.hasExited) return requestRejected(`${name} is not running`);
    if (how === 'kill' || how === 'stop') {
      if (program.requestedEnd === 'kill' || program.requestedEnd === how)
        return requestRejected(`${name} is already stopping`);
      // A paused process does not handle SIGTERM, so it is resumed first.
      if (how === 'stop' && program.isPaused) program.resume();
      run.recordProcessEvent(node, { type: 'ending', how, isShutdown: false });
      program[how]();
      return requestAccepted;
    }
    if (program.requestedEnd !== null) return requestRejected(`${name} is stopping`);
    if (program.isPaused === (how === 'pause'))
      return requestRejected(`${name} is ${how === 'pause' ? 'paused already' : 'not paused'}`);
    program[how]();
    run.recordProcessEvent(node, { type: how === 'pause' ? 'paused' : 'resumed' });
    return requestAccepted;
  }

  /** Kills the node's process if it is running, and then calls `start` to launch the next one. */
  async restart(node: Node, start: (node: Node) => Promise<StartFailure | null>): Promise<SessionAnswer> {
    const { run } = this.#options;
    const { incarnation, program } = node;
    if (program !== null && program.requestedEnd === null) this.signal(node, 'kill');
    await node.exited;
    if (run.isClosed) return requestRejected('the run has ended');
    if (node.incarnation !== incarnation) return requestRejected(`${node.name} is already being restarted`);
    const failure = await start(node);
    if (failure === null) return requestAccepted;
    run.warn('failed-restart', failure.reason);
    return requestRejected(failure.reason);
  }

  /** Ends the run: stops its timers, ends each program with `end`, and waits until all processes have exited. */
  async close(how: 'kill' | 'stop', end: (program: Program, node: Node) => void): Promise<void> {
    const { run, network } = this.#options;
    run.stopTimers();
    network.close();
    const running = this.nodes.flatMap((node) => {
      const { program } = node;
      return program === null || program.hasExited ? [] : [{ node, program }];
    });
    for (const { node } of running) run.recordProcessEvent(node, { type: 'ending', how, isShutdown: true });
    for (const { node, program } of running) end(program, node);
    await Promise.all(this.nodes.map(({ exited }) => exited));
    run.record({ kind: 'end', reason: run.endReason });
  }
}
