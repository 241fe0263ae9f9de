/** A comma between digits is refused in an amount, and separates nodes. A saved scenario keeps its meaning. */
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { moveWarning } from '../../../src/sim/scenario/move-warning.js';
import { playedMove } from '../../../src/sim/scenario/parse-move.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { FaultyRun } from '../../tui/faulty-run.js';
import { presetWith } from '../../tui/scene.js';

const planned = (line: string) => presetWith('run3', [`faults=[{at: 1s, do: "${line}"}]`]);

test.each([
  ['delay 0.5-1,5', '"0.5-1,5" is not a number'],
  ['delay 1,5', '"1,5" is not a number'],
  ['duplicate 0,5', '"0,5" is not a number'],
  ['burst 5% lose 0,5', '"0,5" is not a number'],
  ['loss 2,5 1', '"2,5" is not a number'],
  ['loss a2 2,5', '"2,5" is not a number'],
  ['slow-disk a2 2,5', '"2,5" is not a number'],
  ['slow-disk 2,5', 'one time up to 60s'],
])('"%s" is refused at the prompt and in a preset', async (line, reason) => {
  const { requests, state } = new FaultyRun().command(line);
  expect(requests).toEqual([]);
  expect(state.overlay).toMatchObject({ problem: expect.stringContaining(reason) });
  await expect(planned(line)).rejects.toThrow(reason);
});

test.each([
  ['delay 5 1,2', 'delay 5 1 2'],
  ['loss 20% 0,1 -> 2,3', 'loss 20% 0 1 -> 2 3'],
  ['hold accept 2,3', 'hold accept 2 3'],
  ['partition 1,2 | others', 'partition 1 2 | others'],
  ['kill 2,3', 'kill 2 3'],
  ['slow-disk 2,3 5ms', 'slow-disk a2 a3 5ms'],
])('"%s" means "%s"', async (line, spaced) => {
  const { requests } = new FaultyRun().command(line);
  expect(requests).not.toEqual([]);
  expect(requests).toEqual(new FaultyRun().command(spaced).requests);
  expect((await planned(line)).events).toEqual((await planned(spaced)).events);
});

function traceOf(line: string) {
  const result = replayScenario(`cluster proposers=2 acceptors=3 learners=1 clients=1\n\n${line}`, createMachine);
  return result.ok ? result.trace : expect.fail(result.reason);
}

test.each([
  ['delay 0.5-1,5', 'delay 0.5-1 5'],
  ['delay 1,5', 'delay 1 5'],
  ['slow-disk 2,5', 'slow-disk 2 5'],
  ['slow-disk a2,500ms', 'slow-disk a2 500ms'],
])('in a file, "%s" means "%s", with a warning', (line, meant) => {
  expect(traceOf(line)).toEqual(traceOf(meant));
  expect(moveWarning(playedMove(line), true)).toBe(`the comma separates two words, so this command means "${meant}"`);
  expect(moveWarning(playedMove(meant), true)).toBeNull();
});
