/**
 * Random schedules of an atomic broadcast. At every moment all learners agree on the order, and after the faults all
 * values are learned.
 */
import { expect, test } from 'vitest';
import { runSchedule } from './broadcast-schedule.js';

const seeds = process.env.PAXOS_TUI_LONG === undefined ? 20 : 2_000;
const first = Number(process.env.PAXOS_TUI_FIRST ?? 0);

test('every value is learned once and in one order, under any random schedule', () => {
  const failed: string[] = [];
  let slowest = 0;
  for (let seed = first; seed < first + seeds; seed++) {
    try {
      slowest = Math.max(slowest, runSchedule(seed).healedForMs);
    } catch (error) {
      failed.push(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  expect(failed).toEqual([]);
  expect(slowest).toBeLessThan(10_000);
});
