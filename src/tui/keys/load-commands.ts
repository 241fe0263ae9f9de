/** The key and the `:` command that start and stop the clients' load. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { requestRejected } from '../../schema/session.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { workloadWords } from '../../views/words/log-words.js';
import { type RunFacts, nodeNamed } from '../state/facts.js';
import { type ParsedCommand, parsedCommands, type ScreenCommand, type State } from '../state/state.js';
import { loadClientLabels } from '../parts/throughput-pane.js';
import { expectedNodes } from '../state/pending-requests.js';

export const loadUsage: readonly string[] = ['load [100] [64b] [20%] [CLIENT]', 'load off'];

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

export const isLoadExpected = (state: State, facts: RunFacts): boolean =>
  loadClientLabels(expectedNodes(state, facts)).length > 0;

export function toggleLoad(state: State, facts: RunFacts): ScreenCommand {
  return isLoadExpected(state, facts) ? stopLoadCommand : startLoadCommand(defaultLoad, null, 'every client');
}

const stopLoadCommand: ScreenCommand = {
  type: 'request',
  request: { type: 'load', client: null, workload: null },
  doneText: 'The clients stopped generating load. Operations already sent will still be answered.',
};

const startLoadCommand = (workload: LoadWorkload, client: NodeId | null, who: string): ScreenCommand => ({
  type: 'request',
  request: { type: 'load', client, workload },
  doneText: `Load started on ${who}: ${workloadWords(workload)}.`,
});

/** Parses "load 100 64b 20% c3", with its parts in any order, or "load off". */
export function parseLoad(words: readonly string[], facts: RunFacts): ParsedCommand {
  if (words.length === 1 && ['off', 'stop', 'none'].includes(words[0] ?? '')) return parsedCommands(stopLoadCommand);
  let load = defaultLoad;
  let client: NodeView | null = null;
  for (const word of words) {
    if (word === 'all' || word === 'clients') continue;
    const node = /^\D/.test(word) ? nodeNamed(facts, word) : null;
    if (node !== null) {
      if (node.client === null)
        return requestRejected(`${node.label} is not a client: only clients can generate load.`);
      client = node;
      continue;
    }
    const change = parseLoadOption(word);
    if (typeof change === 'string') return requestRejected(change);
    load = { ...load, ...change };
  }
  return parsedCommands(startLoadCommand(load, client?.node ?? null, client?.label ?? 'every client'));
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
