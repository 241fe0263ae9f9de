/** Measures what requests without an answer cost the checker of `lin-kv`. The baseline has all answers. */
import { Violations } from '../src/checker/verdict/violations.js';
import { seededRandom } from '../src/faults/random.js';
import type { HostedOperation } from '../src/guests/check/operation.js';
import { RegisterChecker } from '../src/guests/check/register-checker.js';
import { createWorkload } from '../src/guests/clients/workloads.js';
import type { NodeId } from '../src/paxos/ballot.js';
import type { MessageBody } from '../src/schema/hosted-settings.js';
import { median, print } from './figures.js';

type Exchange = readonly [request: MessageBody, answer: MessageBody];

const timeout = { type: 'error', code: 0 };
const roundCount = 9;

function execute(store: Map<unknown, unknown>, { type, key, value, from, to }: MessageBody): MessageBody {
  if (type !== 'write' && !store.has(key)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: store.get(key) };
  if (type === 'cas' && store.get(key) !== from) return { type: 'error', code: 22 };
  store.set(key, type === 'cas' ? to : value);
  return { type: `${type}_ok` };
}

function generated(hasTimeouts: boolean): readonly Exchange[] {
  const workload = createWorkload('lin-kv', seededRandom(1));
  const store = new Map<unknown, unknown>();
  return Array.from({ length: 20_000 }, (_, at) => {
    const request = workload.nextRequest();
    const result = execute(store, request);
    const answer = hasTimeouts && at % 10 === 0 ? timeout : result;
    workload.observeAnswer(request, answer);
    return [request, answer];
  });
}

/** The last write and its read let the checker prune the chain. */
function chain(hasTimeouts: boolean): readonly Exchange[] {
  const store = new Map<unknown, unknown>();
  const links = Array.from({ length: 1_000 }, (_, from) => ({ type: 'cas', from, to: from + 1 }));
  const read = { type: 'read' };
  return [{ type: 'write', value: 0 }, ...links, read, { type: 'write', value: -1 }, read].map((request) => {
    const result = execute(store, request);
    return [request, hasTimeouts && request.type === 'cas' ? timeout : result];
  });
}

function checkMs(exchanges: readonly Exchange[]): number {
  const node = 0 as NodeId;
  const violations = new Violations({ proposers: [], acceptors: [], learners: [], clients: [node], names: ['c1'] });
  const checker = new RegisterChecker(violations);
  const before = process.cpuUsage();
  for (const [at, [request, answer]] of exchanges.entries()) {
    const origin = { node, incarnation: 1, sequence: at, atMs: at };
    const call = { client: node, node, request, isFinal: false, callOrigin: origin, callIndex: 2 * at };
    const operation: HostedOperation = { ...call, completion: null };
    checker.recordCall(operation);
    operation.completion = { origin, index: 2 * at + 1, answer };
    checker.recordAnswer(operation);
  }
  checker.finish();
  const { user, system } = process.cpuUsage(before);
  if (violations.violationCount + violations.unknownCount > 0) throw new Error('a correct history did not pass');
  return (user + system) / 1000;
}

for (const [name, historyOf] of [
  ['20,000 generated requests, of which every tenth times out', generated],
  ['a chain of 1,000 compare-and-sets that time out', chain],
] as const) {
  const rounds = Array.from(
    { length: roundCount },
    () => [checkMs(historyOf(true)), checkMs(historyOf(false))] as const,
  );
  const resultMs = median(rounds.map(([ms]) => ms));
  const baselineMs = median(rounds.map(([, ms]) => ms));
  const ratio = (resultMs / baselineMs).toFixed(2);
  print(`${name}: ${resultMs.toFixed(0)} ms of a core; with all answers, ${baselineMs.toFixed(0)} ms; ratio ${ratio}`);
}
