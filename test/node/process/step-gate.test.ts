import { expect, onTestFinished, test, vi } from 'vitest';
import { StepGate } from '../../../src/node/process/step-gate.js';

test('a node that cannot keep up ends each batch after two seconds of steps, or later on a slow disk', () => {
  vi.useFakeTimers({ toFake: ['performance', 'setImmediate'] });
  onTestFinished(() => void vi.useRealTimers());
  const gate = new StepGate({ isShut: () => false, stepOn() {}, pause: { beginWork() {}, endWork() {} } });
  const stepsOfBatch = (syncDelayMs: number): number => {
    let steps = 0;
    do {
      // A pause between two steps does not count.
      vi.advanceTimersByTime(10_000);
      gate.mayStep({ type: 'load', workload: null });
      vi.runAllTimers();
      vi.advanceTimersByTime(100);
    } while (++steps < 100 && gate.keepsBatchOpen(syncDelayMs));
    gate.endBatch();
    return steps;
  };
  expect([0, 0, 500].map(stepsOfBatch)).toEqual([20, 20, 25]);
});
