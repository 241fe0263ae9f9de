/** Kills all but `nodesNeeded` programs, group after group, until each has been down. check/outages.ts judges. */
import type { Random } from '../../faults/random.js';
import type { NodeId } from '../../paxos/ballot.js';
import { outageLimitMs } from '../../schema/hosted-settings.js';
import type { SessionRequest } from '../../schema/session.js';
import type { OutageWatch } from '../check/outages.js';
import type { HostedRun } from '../programs/hosted-run.js';
import { shuffle } from './nemesis.js';

/** We cannot see when a restarted node has caught up, and the next outage may need it. */
const catchUpMs = 5_000;
const pollIntervalMs = 100;

type OutageOptions = {
  readonly run: Pick<HostedRun, 'sleepLoadAdjusted' | 'loadAdjustedTimeMs' | 'isClosed'>;
  readonly watch: Pick<OutageWatch, 'isServing' | 'untested' | 'failure'>;
  readonly nodes: readonly NodeId[];
  readonly nodesNeeded: number;
  readonly random: Random;
  readonly request: (request: SessionRequest) => Promise<unknown>;
};

/** Ends early after an outage in which the others did not serve. */
export async function runOutages({ run, watch, nodes, nodesNeeded, random, request }: OutageOptions): Promise<void> {
  const waitFor = async (isDone: () => boolean): Promise<void> => {
    const endMs = run.loadAdjustedTimeMs() + outageLimitMs;
    while (!isDone() && !run.isClosed && run.loadAdjustedTimeMs() < endMs) await run.sleepLoadAdjusted(pollIntervalMs);
  };
  const order = shuffle(nodes, random);
  const count = nodes.length - nodesNeeded;
  for (let from = 0; from < nodes.length && !run.isClosed; from += count) {
    await run.sleepLoadAdjusted(catchUpMs);
    if (watch.failure !== null) return;
    await waitFor(() => watch.isServing);
    const dead = [...order, ...order].slice(from, from + count);
    await Promise.all(dead.map((node) => request({ type: 'kill', node })));
    await waitFor(() => dead.every((node) => !watch.untested.has(node)));
    await Promise.all(dead.map((node) => request({ type: 'restart', node, wipe: false })));
  }
}
