/** Reads and writes the command `load`, for the `:` prompt and for presets. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { requestRejected } from '../../schema/session.js';
import type { WorkRequest } from '../../schema/work-request.js';
import { findNamedNode, type NamedNodes, parsedValue, type ParseResult, splitNames } from './fault-grammar.js';

export const loadUsage: readonly string[] = ['load [100] [64b] [20%] [CLIENT]', 'load off [CLIENT]'];

type LoadWorkload = Extract<Workload, { type: 'load' }>;

/** The default workload. It is heavy enough to show batching, yet each batch is small enough to read on the screen. */
export const defaultLoad: LoadWorkload = {
  type: 'load',
  operations: null,
  outstanding: 16,
  bytes: 64,
  readsPercent: 20,
};

const outstandingRequestsMax = 10_000;
const operationBytesMax = 4_096;

/** Parses "100 64b 20% c3", with its parts in any order, or "off". Each named client gets a request of its own. */
export function parseLoadRequests(
  text: string,
  names: NamedNodes,
): ParseResult<readonly Extract<WorkRequest, { type: 'load' }>[]> {
  const words = text.split(/\s+/).flatMap((word) => (/^\d/.test(word) ? word : splitNames(word)));
  const isOff = ['off', 'stop', 'none'].includes(words[0] ?? '');
  const clients = new Set<NodeId>();
  let load = defaultLoad;
  for (const word of words.slice(isOff ? 1 : 0)) {
    if (word === 'all' || word === 'clients') continue;
    const named = /^\D/.test(word) ? findNamedNode(names, word) : undefined;
    if (named !== undefined) {
      if (!named.roles.includes('client'))
        return requestRejected(`${named.label} is not a client: only clients can generate load.`);
      clients.add(named.node);
      continue;
    }
    const change = isOff ? `Only clients may follow "load off", not "${word}".` : parseLoadOption(word);
    if (typeof change === 'string') return requestRejected(change);
    load = { ...load, ...change };
  }
  const receivers = clients.size === 0 ? [null] : [...clients];
  return parsedValue(receivers.map((client) => ({ type: 'load', client, workload: isOff ? null : load })));
}

/** Parses one word of the `load` command, such as "64b" or "20%". Returns the option, or an error message. */
function parseLoadOption(word: string): Partial<LoadWorkload> | string {
  const [, digits, unit] = /^(\d+)(b|%|)$/.exec(word) ?? [];
  const value = Number(digits);
  if (digits === undefined) {
    return (
      `"${word}" is not a load option. Options look like "100" (pending operations), "64b" (bytes per ` +
      'operation), "20%" (share of reads) or "c3" (a client). "load off" stops the load.'
    );
  }
  if (unit === 'b') {
    return value < 1 || value > operationBytesMax
      ? `The size of an operation must be 1 to ${operationBytesMax} bytes, not ${digits}.`
      : { bytes: value };
  }
  if (unit === '%')
    return value > 100 ? `The share of reads must be 0 to 100 %, not ${digits}.` : { readsPercent: value };
  if (value >= 1 && value <= outstandingRequestsMax) return { outstanding: value };
  return `The number of pending operations must be 1 to ${outstandingRequestsMax}, not ${digits}.`;
}

export function loadCommandText(workload: Workload | null): string {
  if (workload?.type !== 'load') return 'load off';
  const bytes = workload.bytes === defaultLoad.bytes ? '' : ` ${workload.bytes}b`;
  const reads = workload.readsPercent === defaultLoad.readsPercent ? '' : ` ${workload.readsPercent}%`;
  return `load ${workload.outstanding}${bytes}${reads}`;
}
