/**
 * Random schedules of an atomic broadcast. At every moment all learners agree on the order, and after the faults all
 * values are learned.
 */
import { expect, test } from 'vitest';
import { testSeeds } from '../../../seeds.js';
import { runSchedule } from './broadcast-schedule.js';

test('every value is learned once and in one order, under any random schedule', () => {
  const failed: string[] = [];
  let slowest = 0;
  for (const seed of testSeeds(20, 0)) {
    try {
      slowest = Math.max(slowest, runSchedule(seed).healedForMs);
    } catch (error) {
      failed.push(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  expect(failed).toEqual([]);
  expect(slowest).toBeLessThan(10_000);
});
