/**
 * A user who does random things to a simulated cluster, through `Session` and in virtual time, then ends all faults.
 * The clusters run correct code, so the user must never be told of a violation. Progress must hold once the work is
 * done, and not before. The seed decides everything.
 */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { createExpectation } from '../../src/checker/expectation.js';
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { installation } from '../source-installation.js';
import { loadRun } from '../../src/cli/basics/load-run.js';
import { createRunSaver } from '../../src/cli/dashboard/run-saver.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { type FaultRule, type FaultSettings, noFault, type RuleMessageType } from '../../src/faults/settings.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import { type LoadedProtocol, loadProtocol } from '../../src/protocols/own/commands/load-protocol.js';
import { protocolRunOf } from '../../src/protocols/own/commands/protocol-run.js';
import type { RunUserCode } from '../../src/protocols/own/core/guarded-machine.js';
import { readRecording } from '../../src/recording/read.js';
import type { Preset } from '../../src/schema/preset.js';
import type { Session, SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { CreateUserCode } from '../../src/sim/monitored-world.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { readFirstRecords } from '../../src/tui/run-saver.js';
import { ruleMessageTypeOf } from '../../src/views/words/json-words.js';
import { createHandClock } from './hand-clock.js';
import { LeftWork } from './left-work.js';

export const targets = [
  ...['run', 'run2', 'run3', 'replicas', 'multicast'],
  ...['paxos', 'raft', 'two-phase-commit'].map((name) => `examples/${name}.mjs`),
];

/** Longer than the judge's limit on a network without delays. */
const longWaitsMs = { preset: 100_000, example: 15_000 };
/** How long the work may take once all faults have ended. */
const recoveryMs = 60_000;

export type Visit = {
  readonly target: string;
  /** What went wrong, or null. */
  readonly problem: string | null;
  /** The accepted requests and the waits, in order. */
  readonly deeds: readonly string[];
  /** The types of the accepted requests, other kinds of deeds such as "save", and the final state of progress. */
  readonly kinds: ReadonlySet<string>;
};

/** Recordings are saved in `folder`, and removed. `overrides` are settings of the preset, as with `--set`. */
export async function visit(
  seed: number,
  folder: string,
  overrides: readonly string[] = [],
  watch: (record: TraceRecord) => void = () => {},
): Promise<Visit> {
  const random = seededRandom(seed);
  const target = targets[seed % targets.length] ?? '';
  const pace = pick(random, ['full', 'full', 'normal']);
  const settings = [`pace=${pace}`, ...overrides];
  const loaded = target.startsWith('examples/')
    ? await openExample(target, settings, seed)
    : await loadRun(target, { overrides: settings, isNamed: false, seed }, installation);
  if (!loaded.ok) throw new Error(loaded.reason);
  const user = new User(loaded.preset, loaded.userProtocol?.createUserCode, random, folder, watch);
  const problem = await user.visit();
  return { target, problem, deeds: [`--set pace=${pace}`, ...user.deeds], kinds: user.kinds };
}

const examples = new Map<string, LoadedProtocol>();

export async function openExample(name: string, settings: readonly string[], seed: number) {
  const loaded =
    examples.get(name) ?? (await loadProtocol(name, path.join(installation.examplesFolder, path.basename(name))));
  if (!loaded.ok) return loaded;
  examples.set(name, loaded);
  return protocolRunOf(name, loaded, settings, seed, runUnguarded);
}

/** The watchdog for endless steps starts a thread for each step, which would take most of the time. */
const runUnguarded: RunUserCode = (step) => {
  while (step());
  return 'done';
};

class User {
  readonly deeds: string[] = [];
  readonly kinds = new Set<string>();
  readonly #clock = createHandClock();
  readonly #session: Session;
  readonly #judge = createJudge();
  readonly #expectation = createExpectation();
  readonly #leftWork: LeftWork;
  readonly #nodes: readonly NodeId[];
  readonly #down = new Set<NodeId>();
  readonly #wiped = new Set<NodeId>();
  /** The number of members in the latest configuration that each node has reported. */
  readonly #memberCounts = new Map<NodeId, number>();
  readonly #sentTypes = new Set<RuleMessageType>();
  /** Whether this user loses more disks than a quorum can spare. The work may then stay undone. */
  readonly #isReckless: boolean;
  #network: Pick<FaultSettings, 'rules' | 'groups'> = { rules: [], groups: [] };
  #runRecords: readonly TraceRecord[] = [];
  #recordCount = 0;
  #hasWipedEarly = false;
  #problem: string | null = null;

  constructor(
    private readonly preset: Preset,
    private readonly createUserCode: CreateUserCode | undefined,
    private readonly random: Random,
    private readonly folder: string,
    private readonly watch: (record: TraceRecord) => void,
  ) {
    const { proposers, acceptors, learners, clients, guests, log, multicast } = preset.configuration;
    this.#leftWork = new LeftWork(preset.configuration);
    this.#nodes = [
      ...new Set([
        ...proposers,
        ...acceptors,
        ...learners,
        ...(log?.members ?? []),
        ...(guests?.nodes ?? []),
        ...clients,
      ]),
    ];
    // A broadcast that loses a quorum of disks starts anew, which violates safety.
    this.#isReckless = multicast === undefined && this.#oneIn(6);
    this.#session = createSimulatedSession({
      ...{ preset, seed: preset.seed, createMachine, createUserCode },
      ...{ wallClock: this.#clock, isRunning: true },
    });
    this.#session.subscribe((records) => {
      for (const record of records) this.#fold(record);
    });
  }

  async visit(): Promise<string | null> {
    // At this playback speed, a second of the clock is a second of the protocol, whatever the preset's pace.
    await this.#session.request({ type: 'pace', pace: 'full' });
    const count = this.random.between(1, 12);
    const longWaitAfter = this.#oneIn(3) ? null : this.random.between(1, count);
    for (let done = 1; done <= count; done++) {
      this.#wait(this.random.between(0, pick(this.random, [0, 5, 30, 300, 3_000])));
      await pick(this.random, this.#actions)();
      if (done === longWaitAfter) this.#waitLong();
    }
    if (!this.#oneIn(4)) await this.#recover();
    const isDone = this.#isDone();
    await this.#session.close();
    const { verdict } = this.#judge.finish();
    if (verdict.state === 'violated')
      return `VIOLATED: ${verdict.violations[0]?.property}: ${verdict.violations[0]?.text}`;
    this.#problem ??= this.#wrongProgress(verdict, isDone);
    if (this.#oneIn(3)) await this.#save();
    return this.#problem;
  }

  #wrongProgress({ progress }: Verdict, isDone: boolean): string | null {
    const left = this.#leftWork.example();
    if (progress === undefined) return null;
    this.kinds.add(progress.state);
    if (progress.state === 'holds') return left === null ? null : `progress holds, but ${left}`;
    const areClientsUp = this.preset.configuration.clients.every((node) => !this.#down.has(node));
    const isAllDone = isDone && left === null && areClientsUp && !this.#leftWork.hasLostRequest;
    return isAllDone ? `the work is done, but progress is ${progress.state}: ${progress.text}` : null;
  }

  readonly #actions: readonly (() => Promise<unknown>)[] = [
    () => this.#propose(),
    () => this.#propose(),
    () => this.#propose(),
    () => this.#kill(),
    () => this.#kill(),
    () => this.#restart(this.#down.size > 0 ? pick(this.random, [...this.#down]) : this.#anyNode(), false),
    () => this.#restartClient(),
    () => this.#wipe(),
    () => this.#ask({ type: 'pause', node: this.#anyNode() }),
    () => this.#resumeNodes(),
    () => this.#pauseCluster(),
    () => this.#addRule({ lossRatio: pick(this.random, [0.05, 0.19, 0.2, 0.5, 0.9, 1]) }),
    () => this.#burst(),
    () => this.#delay(),
    () => this.#addRule({ from: this.#anyNode(), to: this.#anyNode(), lossRatio: 1 }),
    () => this.#partition(),
    () => this.#partition(),
    () => this.#setNetwork(pick(this.random, [{ rules: [] }, { groups: [] }])),
    () => this.#save(),
  ];

  /** Ends all faults, and waits until the work is done: first the work that is left, then a new request. */
  async #recover(): Promise<void> {
    await this.#setNetwork({ rules: [], groups: [] });
    await this.#resumeNodes();
    for (const node of [...this.#down]) await this.#restart(node, false);
    if (this.#hasLostTooMuch()) return this.#waitLong();
    this.#awaitWork('the work is not done after all faults have ended');
    await this.#propose();
    this.#awaitWork('a new request is not done without any fault');
    if (this.#oneIn(4)) this.#waitLong();
    if (this.createUserCode === undefined && this.#oneIn(3)) await this.#delayOneType();
  }

  /** The work must get done while the delay lasts. */
  async #delayOneType(): Promise<void> {
    this.kinds.add('long-delay');
    const ms = this.random.between(1_000, 15_000);
    const types = [pick(this.random, [...this.#sentTypes])];
    await this.#setNetwork({ rules: [{ ...noFault, types, delayMinMs: ms, delayMaxMs: ms }] });
    if (this.#oneIn(2)) await this.#restart(this.#anyNode(), false);
    await this.#propose();
    this.#awaitWork('the work is not done while one type of message is slow', recoveryMs + 30 * ms);
  }

  #isDone(): boolean {
    return this.#expectation.state(0).state === 'held' && this.#judge.verdict().stuck === null;
  }

  /** Long waits take most of the test's time, so most users do not sit through one in which nobody waits. */
  #waitLong(): void {
    const ms = longWaitsMs[this.createUserCode === undefined ? 'preset' : 'example'];
    this.#wait(2_000);
    if (!this.#isDone() || this.#oneIn(4)) this.#wait(this.random.between(ms, 1.3 * ms));
  }

  #awaitWork(complaint: string, withinMs = recoveryMs): void {
    let waitedMs = 0;
    do {
      this.#pass(500);
      waitedMs += 500;
    } while (waitedMs < withinMs && !this.#isDone());
    this.deeds.push(`wait ${waitedMs}ms`);
    if (!this.#isDone())
      this.#problem ??= `${complaint}: ${this.#expectation.state(0).text}; ${this.#judge.verdict().stuck}`;
  }

  #propose(): Promise<unknown> {
    const { log, multicast, guests, clients } = this.preset.configuration;
    const number = this.deeds.length;
    const client = this.#oneIn(3) && clients.length > 0 ? pick(this.random, clients) : null;
    if (log === undefined && guests === undefined) {
      const value = { value: String(number), proposer: null };
      return this.#ask(this.#oneIn(2) ? { type: 'next-decree', only: value } : { type: 'propose', client, ...value });
    }
    const value = multicast === undefined ? pick(this.random, [`put a ${number}`, 'get a']) : `word${number}`;
    return this.#ask({ type: 'propose', value, proposer: null, client });
  }

  async #kill(): Promise<void> {
    const node = this.#anyNode();
    if (await this.#ask({ type: this.#oneIn(4) ? 'stop' : 'kill', node })) this.#down.add(node);
  }

  async #restart(node: NodeId, wipe: boolean): Promise<void> {
    if (await this.#ask({ type: 'restart', node, wipe })) this.#down.delete(node);
  }

  async #restartClient(): Promise<void> {
    const { clients } = this.preset.configuration;
    if (clients.length === 0) return;
    this.kinds.add('restart-client');
    await this.#restart(pick(this.random, clients), false);
  }

  #burst(): Promise<unknown> {
    this.kinds.add('burst');
    const enterRatio = pick(this.random, [0.01, 0.024, 0.05, 0.3]);
    const leaveRatio = pick(this.random, [0.02, 0.1, 0.25, 0.5]);
    return this.#addRule({ burst: { enterRatio, leaveRatio, lossRatio: pick(this.random, [0.5, 1, 1]) } });
  }

  /** The examples keep their promises on disk, and nothing tells them of a loss. So they must lose no disk. */
  async #wipe(): Promise<void> {
    const node = this.#anyNode();
    if (this.createUserCode !== undefined) return;
    const wiped = new Set([...this.#wiped, node]);
    if (!this.#isReckless && (this.#hasLostTooMuch(wiped) || this.#isForming())) return;
    this.#hasWipedEarly ||= this.#isForming();
    this.#wiped.add(node);
    await this.#restart(node, true);
  }

  /** A log or a broadcast survives a lost disk only once its members know of each other (docs/lost-disks.md). */
  #isForming(): boolean {
    const members = this.preset.configuration.log?.members ?? [];
    return members.some((node) => this.#memberCounts.get(node) !== members.length);
  }

  #hasLostTooMuch(wiped: ReadonlySet<NodeId> = this.#wiped): boolean {
    const { log, acceptors, proposers } = this.preset.configuration;
    const voters = log?.members ?? acceptors;
    const lacksQuorum = wiped.size > 0 && 2 * voters.filter((node) => !wiped.has(node)).length <= voters.length;
    // A proposer of single decrees that has lost its disk has no ballots.
    const lacksProposer = log === undefined && wiped.size > 0 && proposers.every((node) => wiped.has(node));
    return lacksQuorum || lacksProposer || this.#hasWipedEarly;
  }

  async #resumeNodes(): Promise<void> {
    for (const node of this.#nodes) await this.#ask({ type: 'resume', node });
  }

  async #pauseCluster(): Promise<void> {
    if (!(await this.#ask({ type: 'pause-cluster' }))) return;
    for (let left = this.random.between(0, 3); left > 0; left--)
      await (this.#oneIn(2) ? this.#ask({ type: 'step-cluster' }) : pick(this.random, this.#actions)());
    this.#wait(this.random.between(0, 3 * longWaitsMs.preset));
    await this.#ask({ type: 'resume-cluster' });
  }

  /** The timeouts of the examples do not grow. They assume that a round trip is shorter. */
  #delay(): Promise<unknown> {
    const longestMs = this.createUserCode === undefined ? pick(this.random, [20, 300, 3_000]) : 10;
    const delayMaxMs = this.random.between(1, longestMs);
    return this.#addRule({ delayMinMs: this.random.between(0, delayMaxMs), delayMaxMs });
  }

  #addRule(fault: Partial<FaultRule>): Promise<unknown> {
    const links = pick(this.random, [{}, { from: this.#anyNode() }, { to: this.#anyNode() }]);
    return this.#setNetwork({ rules: [...this.#network.rules, { ...noFault, ...links, ...fault }] });
  }

  #partition(): Promise<unknown> {
    const first = this.#anyNode();
    const share = pick(this.random, [2, 4, 1_000]);
    const side = this.#nodes.filter((node) => node === first || this.#oneIn(share));
    return this.#setNetwork({ groups: [side, this.#nodes.filter((node) => !side.includes(node))] });
  }

  async #setNetwork(change: Partial<Pick<FaultSettings, 'rules' | 'groups'>>): Promise<void> {
    const network = { ...this.#network, ...change };
    if (await this.#ask({ type: 'faults', ...network })) this.#network = network;
  }

  /** Saves the recording as `W` does, and judges the file as `check` does. */
  async #save(): Promise<void> {
    this.deeds.push('save');
    this.kinds.add('save');
    const file = path.join(this.folder, `${this.preset.seed}.ndjson`);
    const saved = await createRunSaver(installation)(
      { what: 'recording', file },
      {
        readAllRecords: (take) => readFirstRecords(this.#session, this.#recordCount, take),
        ...{
          records: this.#runRecords,
          userRequests: [],
          openedTarget: null,
          diagramPart: { extent: 'whole', fromMs: 0, toMs: 0 } as const,
        },
      },
    );
    const judge = createJudge();
    const read = await readRecording(file);
    for (const record of read.ok ? read.records : []) judge.fold(record);
    rmSync(file, { force: true });
    const [ofRun, ofFile] = [this.#judge.verdict(), judge.finish().verdict].map(gistOf);
    if (!saved.isSaved) this.#problem ??= saved.text;
    else if (!read.ok) this.#problem ??= read.reason;
    else if (ofRun !== ofFile) this.#problem ??= `the run has the verdict ${ofRun}, and its recording ${ofFile}`;
  }

  async #ask(request: SessionRequest): Promise<boolean> {
    const { ok } = await this.#session.request(request);
    if (ok) {
      this.kinds.add(request.type === 'restart' && request.wipe ? 'wipe' : request.type);
      this.deeds.push(JSON.stringify(request, withoutDefaults));
    }
    return ok;
  }

  #wait(ms: number): void {
    if (ms > 0) this.deeds.push(`wait ${ms}ms`);
    this.#pass(ms);
  }

  /** A late clock lets the session run many events at once. After more than a second, it would skip time instead. */
  #pass(ms: number): void {
    for (let left = ms; left > 0; left -= 500) {
      this.#clock.skip(Math.min(left, 500));
      this.#clock.pass(0);
    }
  }

  #fold(record: TraceRecord): void {
    this.watch(record);
    this.#recordCount++;
    this.#judge.fold(record);
    this.#expectation.fold(record);
    this.#leftWork.fold(record);
    if (record.kind === 'run') this.#runRecords = [record];
    if (record.kind !== 'step') return;
    for (const effect of record.effects)
      if (effect.type === 'send') this.#sentTypes.add(ruleMessageTypeOf(effect.message));
      else if (effect.type === 'configured') this.#memberCounts.set(record.node, effect.configuration.members.length);
  }

  #anyNode(): NodeId {
    const { clients } = this.preset.configuration;
    return pick(this.random, this.#oneIn(2) ? this.#nodes : this.#nodes.filter((node) => !clients.includes(node)));
  }

  #oneIn(count: number): boolean {
    return this.random.between(1, count) === 1;
  }
}

const gistOf = ({ state, violations, unknown, checked }: Verdict): string =>
  JSON.stringify({ state, violations: violations.map(({ text }) => text), unknown, checked });

const withoutDefaults = (key: string, value: unknown): unknown =>
  Object.entries(noFault).some(([name, usual]) => name === key && usual === value) ? undefined : value;
