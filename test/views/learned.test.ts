/**
 * Compares the learned values of a broadcast with the submitted ones, using the course's three checks. Each check has a
 * test in which it fails.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeInGroup } from '../../src/paxos/settings/groups.js';
import { decreeNumber, type NodeId } from '../../src/paxos/ballot.js';
import type { Effect } from '../../src/paxos/effect.js';
import { learnedExpectationState } from '../../src/checker/expectation.js';
import type { ProcessEvent, TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { learnerOutputChecks } from '../../src/views/cluster/course-checks.js';
import { presetNamed } from '../tui/scene.js';

const slot = decreeNumber(4);
const c1 = nodeInGroup('clients', 1);
const l1 = nodeInGroup('learners', 1);
const l2 = nodeInGroup('learners', 2);
const preset = await presetNamed('multicast');
/** A preset in which the first client has three values, and the second has none. */
const small = {
  ...preset,
  clients: preset.clients.map((client, index) => ({
    ...client,
    values: { given: index === 0 ? ['7', '7', '9'] : [], count: 0, seed: 1 },
  })),
};

/** A hand-written run: clients submit values, learners print them, and processes exit. */
class Run {
  readonly view = createClusterView();
  #sequence = 0;

  constructor() {
    const at = { node: null, incarnation: 1, sequence: 0, atMs: 0 } as const;
    const started = { version: 1, program: 'test', cluster: 'c', startedAt: '', url: null } as const;
    this.view.fold({ kind: 'run', ...at, ...started, preset: small });
    for (const node of this.view.nodes.keys()) {
      this.process(node, { type: 'spawned', pid: 1 });
      this.process(node, { type: 'ready', port: 1, disk: 'd', canVote: true });
    }
  }

  process(subject: NodeId, event: ProcessEvent): this {
    const at = { node: null, incarnation: 1, sequence: 0, atMs: 0 } as const;
    this.view.fold({ kind: 'process', ...at, subject, subjectIncarnation: 1, event });
    return this;
  }

  submits(...values: string[]): this {
    return this.#step(
      c1,
      values.map((operation, index) => ({ type: 'invoke', session: 1, sequence: index + 1, operation })),
    );
  }

  acknowledges(count: number): this {
    return this.#step(
      c1,
      Array.from({ length: count }, (_, index) => ({ type: 'respond', session: 1, sequence: index + 1, result: '' })),
    );
  }

  prints(node: NodeId, from: number, ...lines: string[]): this {
    return this.#step(node, [{ type: 'chat-log', from, lines }]);
  }

  /** Marks the node as already running before the dashboard attached. */
  beganBefore(node: NodeId): this {
    return this.#step(node, [{ type: 'snapshot', decree: slot, digest: 1, history: 1, installed: true }]);
  }

  boots(node: NodeId): this {
    const input = { type: 'boot', incarnation: 2, canVote: true, session: 2, recovered: [] } as const;
    const at = { node, incarnation: 2, sequence: 0, atMs: 1 };
    this.view.fold({ kind: 'step', ...at, input, effects: [], cause: null });
    return this;
  }

  ends(): this {
    const record: TraceRecord = { kind: 'end', node: null, incarnation: 1, sequence: 9, atMs: 9, reason: 'over' };
    this.view.fold(record);
    return this;
  }

  #step(node: NodeId, effects: readonly Effect[]): this {
    const input = { type: 'timer', timer: { type: 'acceptor-status' } } as const;
    const at = { node, incarnation: 1, sequence: this.#sequence++, atMs: 1 };
    this.view.fold({ kind: 'step', ...at, input, effects, cause: null });
    return this;
  }

  get checks(): readonly string[] {
    return learnerOutputChecks(this.view).map(({ name, state, text }) => `${name}: ${state} (${text})`);
  }
}

const killed: ProcessEvent = {
  ...{ type: 'exited', code: null, signal: 'SIGKILL', expected: true, crashPoint: null, stderrTail: '' },
} as const;

describe('the three checks', () => {
  test('count from the attach if learners ran before it, and then only the order can fail', () => {
    const run = new Run().beganBefore(l1).beganBefore(l2).submits('7', '7', '9');
    run.prints(l1, 1_000, '7', '9').prints(l2, 1_000, '7');
    expect(run.checks).toEqual([
      'same order: OK (1 line identical at l1 and l2)',
      'only proposed: OK (2 of 2 learned values were proposed)',
      'all learned: open (l1 has 2 of 3 values, l2 has 1)',
    ]);
    run.prints(l1, 1_002, 'x').ends();
    expect(run.checks.map((check) => /: (\w+)/.exec(check)?.[1])).toEqual(['OK', 'open', 'open']);
    expect(new Run().beganBefore(l1).prints(l1, 1_000, '7').prints(l2, 1_000, '8').checks[0]).toBe(
      'same order: Failed (l2 printed "8" instead of "7" in line 1001)',
    );
  });

  test('hold, with counts, once both learners have printed all submitted values', () => {
    const run = new Run().submits('7', '7', '9');
    expect(run.checks).toEqual([
      'same order: OK (nothing to compare: no value was learned yet)',
      'only proposed: OK (nothing to check: no value was learned yet)',
      'all learned: open (l1 has 0 of 3 values, l2 has 0)',
    ]);
    run.prints(l1, 0, '7', '9').prints(l2, 0, '7').prints(l1, 2, '7');
    expect(run.checks[0]).toBe('same order: OK (1 line identical at l1 and l2)');
    expect(run.checks[2]).toBe('all learned: open (l1 has 3 of 3 values, l2 has 1)');
    expect(run.prints(l2, 1, '9', '7').acknowledges(3).checks).toEqual([
      'same order: OK (3 lines identical at l1 and l2)',
      'only proposed: OK (3 of 3 learned values were proposed)',
      'all learned: OK (l1 has 3 of 3 values, l2 has 3)',
    ]);
    expect(learnedExpectationState(run.view, 1, 1000)).toEqual({
      state: 'held',
      text: 'l1 and l2 learned all 3 submitted values, in the same order',
    });
  });

  test('a different order at one learner fails at once, and names the first different line', () => {
    const run = new Run().submits('7', '7', '9').prints(l1, 0, '7', '9', '7').prints(l2, 0, '7', '7');
    expect(run.checks[0]).toBe('same order: Failed (l2 printed "7" instead of "9" in line 2)');
    expect(learnedExpectationState(run.view, 1, 1000).state).toBe('failed');
  });

  test('a value that is printed more often than submitted is open, and fails at the end', () => {
    const run = new Run().submits('7').prints(l1, 0, '7', '7').prints(l2, 0, '7', '7');
    expect(run.checks[1]).toBe('only proposed: open (1 of 2 learned values was proposed; 1 unconfirmed)');
    expect(learnedExpectationState(run.view, 1, 1000).state).toBe('open');
    expect(run.ends().checks[1]).toBe('only proposed: Failed (1 value too many, such as "7")');
    expect(learnedExpectationState(run.view, 1000, 1000).state).toBe('failed');
    expect(new Run().prints(l1, 0, '7').submits('7').checks[1]).toBe(
      'only proposed: OK (1 of 1 learned value was proposed)',
    );
  });

  test('a missing or unsubmitted value keeps "all learned" open, and it fails at the end', () => {
    const run = new Run().submits('7', '7').acknowledges(2).prints(l1, 0, '7', '7').prints(l2, 0, '7', '7');
    expect(learnedExpectationState(run.view, 1, 1000).text).toBe('the clients still have to submit 1 of 3 values');
    run.submits('9');
    expect(run.ends().checks[2]).toBe('all learned: Failed (l1 has 2 of 3 values, l2 has 2, "9" is missing)');
  });

  test('a restarted learner is counted from zero, and a killed learner is not counted', () => {
    const run = new Run()
      .submits('7', '7', '9')
      .acknowledges(3)
      .prints(l1, 0, '7', '7', '9')
      .prints(l2, 0, '7', '7', '9');
    run.process(l2, killed);
    expect(run.checks[2]).toBe('all learned: OK (l1 has 3 of 3 values)');
    run.process(l2, { type: 'spawned', pid: 2 }).boots(l2);
    expect(run.checks[2]).toBe('all learned: open (l1 has 3 of 3 values, l2 has 0)');
  });

  test('a learner that ran until the end is counted, even if it printed nothing', () => {
    const submitted = () => new Run().submits('7', '7', '9').acknowledges(3);
    const endOf = (run: Run, isShutdown: boolean) => {
      for (const node of [l1, l2]) run.process(node, { type: 'ending', how: 'kill', isShutdown }).process(node, killed);
      return learnedExpectationState(run.ends().view, 1000, 1000).text;
    };
    expect(endOf(submitted(), true)).toContain('every live learner has 0 of 3 submitted values');
    expect(endOf(submitted().prints(l1, 0, '7', '7', '9'), true)).toContain('l2 has 0 of 3 submitted values');
    expect(endOf(submitted(), false)).toContain('no learner is running');
  });

  test('only the unacknowledged values of a killed client may be lost', () => {
    const run = new Run().submits('7', '7', '9').acknowledges(2).process(c1, killed);
    run.prints(l1, 0, '7').prints(l2, 0, '7');
    expect(learnedExpectationState(run.view, 1, 1000).state).toBe('open');
    run.prints(l1, 1, '7').prints(l2, 1, '7');
    expect(learnedExpectationState(run.view, 1, 1000)).toEqual({
      state: 'held',
      text:
        'l1 and l2 learned 2 of 3 submitted values, in the same order. The missing values need not be learned, ' +
        'because their clients exited before getting an answer',
    });
  });
});

test('a fork and its original continue independently', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom('7', '9')), fc.array(fc.constantFrom('7', '9', '1')), (one, other) => {
      const run = new Run().submits('7', '7', '9').prints(l1, 0, '7');
      const fork = run.view.fork();
      const print = (view: typeof fork, from: number, lines: readonly string[]): void => {
        const input = { type: 'timer', timer: { type: 'acceptor-status' } } as const;
        const effects: Effect[] = [{ type: 'chat-log', from, lines }];
        view.fold({ kind: 'step', node: l1, incarnation: 1, sequence: 0, atMs: 1, input, effects, cause: null });
      };
      print(run.view, 1, one);
      print(fork, 1, other);
      const alone = new Run().submits('7', '7', '9').prints(l1, 0, '7', ...other).view;
      expect(learnerOutputChecks(fork)).toEqual(learnerOutputChecks(alone));
      print(run.view, 1 + one.length, other);
      const whole = new Run().submits('7', '7', '9').prints(l1, 0, '7', ...one, ...other).view;
      expect(learnerOutputChecks(run.view)).toEqual(learnerOutputChecks(whole));
    }),
  );
});
