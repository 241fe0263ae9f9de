/** The examples as the dashboard opens them, and which files may be loaded at all. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exampleProtocols } from '../../../src/cli/basics/example-protocols.js';
import { installation } from '../../source-installation.js';
import { loadRun } from '../../../src/cli/basics/load-run.js';
import { readProtocol } from '../../../src/protocols/own/core/read-protocol.js';
import { requireUserModule } from '../../../src/system/user-module.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createSimulatedSession } from '../../../src/sim/simulated-session.js';

const fromHome = { overrides: [], isNamed: false };

test('the home screen lists every example, with the nodes that it has', async () => {
  const files = readdirSync(installation.examplesFolder).filter((name) => name.endsWith('.mjs'));
  expect(exampleProtocols.map(({ name }) => name).toSorted()).toEqual(files.map((name) => `examples/${name}`));
  for (const { name, nodeCount, clientCount } of exampleProtocols) {
    const loaded = await loadRun(name, fromHome, installation);
    const layout = loaded.ok ? loaded.preset.configuration : null;
    expect([layout?.guests?.nodes.length, layout?.clients.length]).toEqual([nodeCount, clientCount]);
  }
});

test('any other file is loaded only if the command line names it', async () => {
  const file = `${installation.examplesFolder}/raft.mjs`;
  expect(await loadRun(file, fromHome, installation)).toMatchObject({ ok: false });
  expect(await loadRun(file, { ...fromHome, isNamed: true }, installation)).toMatchObject({ ok: true });
});

async function simulateRaft(overrides: readonly string[] = []) {
  const loaded = await loadRun('examples/raft.mjs', { ...fromHome, overrides, seed: 1 }, installation);
  if (!loaded.ok) throw new Error(loaded.reason);
  const session = createSimulatedSession({
    ...{ preset: loaded.preset, seed: 1, createMachine, createUserCode: loaded.userProtocol?.createUserCode },
    ...{ wallClock: { nowMs: () => 0, after: () => () => {} }, isRunning: false },
  });
  const recordsUpTo = (count: number): readonly TraceRecord[] => {
    const all: TraceRecord[] = [];
    const unsubscribe = session.subscribe((records) => all.push(...records));
    while (all.length < count && session.clock.step());
    unsubscribe();
    return all;
  };
  return { session, recordsUpTo };
}

test('at full speed, the dashboard takes the steps that `sim` takes with the same seed', { tags: 'slow' }, async () => {
  const { recordsUpTo } = await simulateRaft(['pace=full']);
  const protocol = readProtocol(requireUserModule(`${installation.examplesFolder}/raft.mjs`, () => {}).exports);
  const { records } = runProtocol({ protocol, name: 'raft', seed: 1, watchdog }, noFaults);
  const firstSteps = (all: readonly TraceRecord[]) => all.filter(({ kind }) => kind === 'step').slice(0, 60);
  expect(firstSteps(recordsUpTo(200))).toEqual(firstSteps(records));
});

test('a simulation that goes back in time takes the same steps again, and finds the same', {
  tags: 'slow',
}, async () => {
  const { session, recordsUpTo } = await simulateRaft();
  const first = recordsUpTo(250);
  expect(first).toContainEqual(expect.objectContaining({ finding: { type: 'goal-reached' } }));
  session.clock.branchAt(20);
  expect(recordsUpTo(250)).toEqual(first);
});
