/** The process that owns a test's cluster. It answers the test's calls, and ends the cluster when the test is gone. */
import { errorMessageOf } from '../../paxos/user-error.js';
import { createRequestFilter } from '../client.js';
import { PaxosError } from '../paxos-error.js';
import type { Call, ClusterPlan, OwnerMessage, StartedCluster } from './calls.js';
import { type DrivenCluster, startDrivenCluster } from './driven-cluster.js';
import type { TraceRecord } from '../../schema/trace.js';
import { warningName } from '../warnings.js';

const unsentRecordsMax = 20_000;

let unsentRecordCount = 0;
let starting: Promise<DrivenCluster> | null = null;

// If sending fails, the test is gone, and 'disconnect' follows.
const tell = (message: OwnerMessage, onSent = (): void => {}): void => void process.send?.(message, onSent);

process.on('message', ({ id, name, input }: Call) => {
  carryOut(name, input).then(
    (value) => tell({ type: 'returned', id, value }),
    (error: unknown) =>
      tell({ type: 'thrown', id, reason: errorMessageOf(error), isBadInput: error instanceof TypeError }),
  );
});
// Nobody reads our standard error.
process.on('warning', ({ name, message }) => {
  if (name === warningName) tell({ type: 'warning', text: message });
});
// The system closes the channel however the test ends. If we are killed ourselves, the guard of the run cleans up.
process.once('disconnect', () => void leave());
process.once('SIGTERM', () => void leave());

async function carryOut(name: Call['name'], input: Call['input']): Promise<unknown> {
  if (name === 'start') return start(input[0] as ClusterPlan);
  const cluster = await starting;
  if (cluster === null) throw new PaxosError('the cluster has not been started', false);
  return Reflect.apply(cluster[name], cluster, input);
}

async function start(plan: ClusterPlan): Promise<StartedCluster> {
  const concernsRequests = createRequestFilter();
  starting = startDrivenCluster(plan, (all) => tellRecords(all.filter(concernsRequests)));
  return (await starting).ready();
}

/** Returns a promise while the test is too busy to take its records. */
function tellRecords(records: readonly TraceRecord[]): Promise<void> | undefined {
  if (records.length === 0) return undefined;
  unsentRecordCount += records.length;
  const sent = new Promise<void>((resolve) => {
    tell({ type: 'records', records }, () => {
      unsentRecordCount -= records.length;
      resolve();
    });
  });
  return unsentRecordCount > unsentRecordsMax ? sent : undefined;
}

async function leave(): Promise<never> {
  // Nobody is left to hear of a failure. The guard removes whatever remains.
  await starting?.then((cluster) => cluster.stop()).catch(() => {});
  process.exit(0);
}
