/** Traces of hosted programs in the form of recordings. Two clients ask two nodes in turn. */
import type { NodeId } from '../../../src/paxos/ballot.js';
import { stringifyExactJson } from '../../../src/schema/exact-json.js';
import type { ConsistencyModel, HostedWorkloadName } from '../../../src/schema/hosted-settings.js';
import { recordingLine } from '../../../src/schema/released-names.js';
import { parseTraceRecord } from '../../../src/schema/parse/trace-parser.js';
import type { TraceRecord } from '../../../src/schema/trace.js';

/**
 * A request and its answer. `byHost` means that the program did not answer, so the host created the answer. An
 * object in its place is a second answer, which the client ignores.
 */
export type Exchange = readonly [request: object, answer: object | null, more?: 'byHost' | object];

/** Client c1 asks n1, and c2 asks n2. A request with a null answer stays pending. `events` are process events. */
export function traceOf(
  workload: HostedWorkloadName,
  exchanges: readonly Exchange[],
  events: readonly (readonly [node: number, event: object])[] = [],
  consistencyModel?: ConsistencyModel,
): readonly TraceRecord[] {
  const next = { 0: 0, 1: 0 };
  const records: TraceRecord[] = [];
  let sequence = 0;
  const add = (record: object): void => {
    const parsed = parseTraceRecord(
      JSON.parse(recordingLine({ incarnation: 1, atMs: records.length, ...record } as TraceRecord)),
    );
    if (!parsed.ok) throw new Error(parsed.reason);
    records.push(parsed.record as TraceRecord);
  };
  add({ kind: 'run', node: null, sequence: sequence++, ...runOf(workload, consistencyModel) });
  for (const [index, [request, answer, more]] of exchanges.entries()) {
    const client = index % 2 === 0 ? 0 : 1;
    const ids = { session: 0, sequence: index };
    const step = (input: object, effects: readonly object[]): void =>
      add({ kind: 'step', node: 2 + client, sequence: next[client]++, input, effects, cause: null });
    const message = { type: 'json', body: '{}' };
    const send = { type: 'send', to: [client], message };
    step({ type: 'act' }, [{ type: 'invoke', ...ids, operation: stringifyExactJson(request) }, send]);
    const respond = { type: 'respond', ...ids, result: stringifyExactJson(answer) };
    const heard = (body: object) => ({
      ...{ type: 'message', from: client },
      message: { type: 'json', body: stringifyExactJson({ ...body, in_reply_to: index }) },
    });
    if (answer !== null) step(more === 'byHost' ? { type: 'act' } : heard(answer), [respond]);
    if (typeof more === 'object') step(heard(more), []);
  }
  for (const [subject, event] of events) {
    add({ kind: 'process', node: null, sequence: sequence++, subject, subjectIncarnation: 1, event });
  }
  add({ kind: 'end', node: null, sequence, reason: 'over' });
  return records;
}

export function runOf(workload: HostedWorkloadName, consistencyModel?: ConsistencyModel) {
  const nodes = [0, 1] as NodeId[];
  const clients = [2, 3] as NodeId[];
  const configuration = {
    ...{ proposers: [], acceptors: [], learners: [], clients, names: ['n1', 'n2', 'c1', 'c2'] },
    guests: { workload, nodes, services: [], ...(consistencyModel === undefined ? {} : { consistencyModel }) },
  };
  const preset = {
    ...{ name: 'x', title: '', teaches: '', configuration, clients: [], ports: [], storage: 'disk', pace: 'full' },
    ...{ seed: 1, rules: [], groups: [], crashes: [], events: [], expect: { outcome: 'answered', withinMs: 0 } },
  };
  return { version: 1, program: '', cluster: '0'.repeat(16), startedAt: '', preset, url: null };
}
