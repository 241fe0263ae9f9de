/**
 * Runs one test file for the fuzzer, round after round with new seeds, until its turn is over or a test fails. The
 * rounds share a process, since loading the program takes longer than most rounds. A test without seeds runs only once.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { type RunnerTask, type RunnerTestCase, type RunnerTestFile, TestRunner, type WorkerGlobalState } from 'vitest';
import type { Turn } from '../../scripts/fuzz-turn.mjs';
import { seedReadCount } from '../seeds.js';

declare const __vitest_worker__: WorkerGlobalState;

/** No test tries so many seeds in a round. A prime also varies what tests choose by a seed's remainder. */
const offsetStep = 10_007;
const turnFile = process.env.PAXOS_TUI_FUZZ_TURN ?? '';
const turn: Turn = JSON.parse(readFileSync(turnFile, 'utf8'));
/** Tests may fake the clock. */
const { now } = Date;

export default class RoundRunner extends TestRunner {
  readonly #readCountsAtStart = new WeakMap<RunnerTask, number>();
  /** The suites whose `beforeAll` has read seeds. */
  readonly #seededSuites = new WeakSet<RunnerTask>();
  #tests: readonly RunnerTask[] = [];
  #readCount = 0;

  /** Vitest would evaluate only a setup file again. */
  override importFile(file: string): unknown {
    return super.importFile(file, 'setup');
  }

  onBeforeRunFiles(files: readonly RunnerTask[]): void {
    this.#readCount = seedReadCount();
    this.#tests = files.flatMap(testsIn);
    const testCount = this.#tests.length;
    save({ testCount, position: turn.position % Math.max(1, testCount) });
  }

  override async onBeforeRunTask(test: RunnerTestCase): Promise<void> {
    if (seedReadCount() > this.#readCount) this.#seededSuites.add(test.suite ?? test.file);
    this.#readCount = seedReadCount();
    this.#readCountsAtStart.set(test, this.#readCount);
    // What a `beforeAll` has computed from its seeds is always checked.
    const isDue = this.#isInSeededSuite(test) || (this.#tests.indexOf(test) >= turn.position && !isTimeUp());
    if (turn.hasFailed || !isDue) test.mode = 'skip';
    else if (turn.unseeded.includes(nameOf(test))) {
      test.mode = 'skip';
      this.#movePast(test);
    }
    if (test.mode === 'run') save({ test: nameOf(test) });
    await super.onBeforeRunTask(test);
  }

  override onAfterRunTask(test: RunnerTestCase): void {
    super.onAfterRunTask(test);
    if (turn.hasFailed) return;
    const name = nameOf(test);
    this.#readCount = seedReadCount();
    const hasRead = this.#readCount !== this.#readCountsAtStart.get(test);
    if (test.result?.state === 'pass') {
      if (hasRead || hasFreshSeed(name) || this.#isInSeededSuite(test)) turn.passedCount++;
      else if (this.#tests.every((other) => other === test || nameOf(other) !== name)) turn.unseeded.push(name);
    }
    this.#movePast(test);
    save(test.result?.state === 'fail' ? { hasFailed: true, test: name } : { test: null });
  }

  override onAfterRunFiles(ranFiles: RunnerTestFile[]): void {
    super.onAfterRunFiles(ranFiles);
    const [file] = ranFiles;
    save({});
    const hasNoSeededTest = turn.passedCount === 0 && turn.visitedCount >= this.#tests.length;
    if (turn.hasFailed || file?.result?.state === 'fail' || hasNoSeededTest || isTimeUp()) return;
    save({ offset: turn.offset + offsetStep, position: 0 });
    process.env.PAXOS_TUI_FUZZ = String(turn.offset);
    // The worker is iterating over this list. Vitest has no option that runs a file again in the same process.
    const { files } = __vitest_worker__.ctx;
    files.push(...files.slice(0, 1));
  }

  #movePast(test: RunnerTask): void {
    const position = Math.max(turn.position, this.#tests.indexOf(test) + 1);
    turn.visitedCount += position - turn.position;
    turn.position = position;
  }

  #isInSeededSuite({ suite, file }: RunnerTask): boolean {
    if (suite === undefined) return this.#seededSuites.has(file);
    return this.#seededSuites.has(suite) || this.#isInSeededSuite(suite);
  }
}

const isTimeUp = (): boolean => turn.passedCount > 0 && now() > turn.endMs;

function testsIn(task: RunnerTask): readonly RunnerTask[] {
  if (task.mode !== 'run') return [];
  return task.type === 'suite' ? task.tasks.flatMap(testsIn) : [task];
}

/** Returns the name that `-t` matches. */
const nameOf = ({ suite, name }: RunnerTask): string => (suite === undefined ? name : `${nameOf(suite)} > ${name}`);

const hasFreshSeed = (name: string): boolean =>
  (name.match(/\d+/g) ?? []).map(Number).some((number) => number >= turn.offset && number < turn.offset + offsetStep);

/** The file is replaced in one step, since this process may be killed at any moment. */
function save(change: Partial<Turn>): void {
  writeFileSync(`${turnFile}.new`, JSON.stringify(Object.assign(turn, change)));
  renameSync(`${turnFile}.new`, turnFile);
}
