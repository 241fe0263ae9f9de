/**
 * A hosted run on a machine that other programs keep busy. The load is simulated, so the result does not depend on the
 * machine that runs the test.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { readCourseFolder } from '../../src/guests/course/folder.js';
import { harnessClusterPlan } from '../../src/guests/course/plan.js';
import { hostCoursePrograms } from '../../src/guests/course/session.js';
import type { HostedCluster } from '../../src/guests/session/hosted-cluster.js';
import { hostPrograms } from '../../src/guests/session/hosted-session.js';
import type { ProcessorTimes } from '../../src/guests/programs/machine-load.js';
import { until } from '../waiting.js';

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Simulates two processors. Other software uses `share` of their time, and the rest is idle. */
function processors(share: number): () => ProcessorTimes {
  return () => {
    const totalMs = 2 * performance.now();
    return { totalMs, idleMs: totalMs * (1 - share), ownProcessesMs: 0 };
  };
}

/** Starts a run whose time limit is 1.1 s. */
function hostMisfit(how: string, share: number): Promise<HostedCluster> {
  return hostPrograms(
    {
      bin: 'misfit',
      command: path('fixtures/misfit.mjs'),
      commandArguments: [how],
      remarks: [],
      folder: null,
      workload: 'echo',
      nodes: 1,
      clients: 1,
      requestsPerSecond: 50,
      timeLimitMs: 1_100,
      rules: [],
      nemesis: [],
      nemesisIntervalMs: 1_000,
      topology: 'grid',
      seed: 1,
    },
    { guardPath: path('../../dist/guard.sh'), programVersion: 'test', readProcessorTimes: processors(share) },
  );
}

/** Returns the notes of a run whose program refuses all requests for 2 s. */
const notesOf = async (share: number) => notesUntilFinished(await hostMisfit('warms-up', share));

async function notesUntilFinished(cluster: HostedCluster): Promise<readonly string[]> {
  const notes: string[] = [];
  cluster.subscribe((records) => {
    for (const record of records) if (record.kind === 'note') notes.push(record.text);
  });
  try {
    expect(await cluster.ready).toEqual({ ok: true });
    await cluster.finishedAtMs;
  } finally {
    await cluster.close();
  }
  return notes;
}

/** Runs course programs whose learners print nothing, and returns the notes in the report. */
async function courseNotesOf(share: number): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-busy-'));
  try {
    cpSync(path('fixtures/course'), folder, { recursive: true });
    writeFileSync(join(folder, 'way'), 'hoards');
    const read = readCourseFolder(folder, null);
    if (!read.ok) expect.fail(read.reason);
    const cluster = await hostCoursePrograms(
      {
        ...read,
        ...harnessClusterPlan,
        proposers: 1,
        learners: 1,
        values: [['7']],
        clientStartDelayMs: 0,
        timeLimitMs: 1_100,
        seed: 1,
      },
      {
        guardPath: path('../../dist/guard.sh'),
        relayPath: path('../../dist/relay.cjs'),
        programVersion: 'test',
        readProcessorTimes: processors(share),
      },
    );
    return await notesUntilFinished(cluster);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('a run without a result is extended only if other software keeps the machine busy', async () => {
  const further = expect.stringMatching(
    /the test has not finished in time, perhaps .* down: extending the run by 1.1 s/,
  );
  expect(await notesOf(0.9)).toContainEqual(further);
  expect(await notesOf(0.1)).not.toContainEqual(further);
  expect(await courseNotesOf(0.9)).toContainEqual(further);
  expect(await courseNotesOf(0.1)).not.toContainEqual(further);
});

test('a run is not extended for answers that are lost in a line that is too long', async () => {
  const notes = await notesUntilFinished(await hostMisfit('swallows', 0.9));
  expect(notes).toContainEqual(expect.stringContaining('a line of more than 8 MiB'));
  expect(notes).not.toContainEqual(expect.stringContaining('extending the run'));
});

test('on a busy machine, the warning names the node that does not answer, which may also hang', async () => {
  const cluster = await hostMisfit('says-nobody', 0.99);
  onTestFinished(() => cluster.close());
  const notes: string[] = [];
  cluster.subscribe((records) => {
    for (const record of records) if (record.kind === 'note') notes.push(record.text);
  });
  const wanted =
    'n0 did not answer a request, perhaps because it hangs, or because other software keeps this machine busy';
  await until(() => notes.includes(wanted), { wanted, seen: () => notes.join('\n') });
});
