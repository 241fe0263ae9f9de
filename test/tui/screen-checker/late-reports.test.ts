/**
 * A count may be wrong only until the next report arrives, and a user who paints frames seldom looks just then. These
 * runs paint nothing, and so can afford a recount after every report.
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { type SessionRequest, typedRequestId } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { createSimulatedSession } from '../../../src/sim/simulated-session.js';
import { createClusterView } from '../../../src/views/cluster/cluster-view.js';
import { learnedState } from '../../../src/views/cluster/outcome.js';
import { testSeeds } from '../../seeds.js';
import { createHandClock } from '../../sim/hand-clock.js';
import { presetChanged } from '../../sim/judged.js';
import { learnedShare } from './figures.js';
import { lateSession } from './late-session.js';
import { answered, givenUp, recount, waiting } from './recount.js';

/** Returns the reports of a run in which a user types values, and kills and restarts clients. */
async function reportsOf(seed: number) {
  const preset = await presetChanged('multicast', ['pace=full', 'trace=steps', 'values=3']);
  const random = seededRandom(seed);
  const wallClock = createHandClock();
  const simulation = createSimulatedSession({ preset, seed, createMachine, wallClock, isRunning: true });
  const session = lateSession(simulation, wallClock, random);
  const reports: (readonly TraceRecord[])[] = [];
  session.subscribe((records) => reports.push(records));
  for (let count = 0; count < 12; count++) {
    const node = pick(random, preset.configuration.clients);
    await session.request(
      pick<SessionRequest>(random, [
        { type: 'propose', client: node, proposer: null, value: `é ${count}`, requestId: typedRequestId },
        { type: 'kill', node },
        { type: 'restart', node, wipe: false },
      ]),
    );
    wallClock.pass(pick(random, [0, 3, 10, 30, 150, 600]));
  }
  await session.close();
  return reports;
}

test.each(testSeeds(200))('the counts of a broadcast are true after every report (seed %i)', async (seed) => {
  const cluster = createClusterView();
  const arrived: TraceRecord[] = [];
  for (const report of await reportsOf(seed)) {
    for (const record of report) {
      cluster.fold(record);
      arrived.push(record);
    }
    const truth = recount(arrived);
    const { requests } = cluster;
    expect([requests.answered, requests.waiting, requests.givenUp, learnedState({ cluster }).word]).toEqual([
      ...[answered, waiting, givenUp].map((select) => select(truth.requests).length),
      `LEARNED ${learnedShare(truth)}`,
    ]);
  }
});
