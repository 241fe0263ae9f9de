/** The key and the `:` command that start and stop the clients' load. */
import { defaultLoad, parseLoadRequests } from '../../faults/grammar/load-command.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { workloadWords } from '../../views/words/log-words.js';
import { formatList } from '../../views/words/words.js';
import { nodeLabelIn, nodesOf, type RunFacts } from '../state/facts.js';
import type { ParsedCommand, ScreenCommand, State } from '../state/state.js';
import { loadClientLabels } from '../parts/throughput-pane.js';
import { expectedNodes } from '../state/pending-requests.js';

export const isLoadExpected = (state: State, facts: RunFacts): boolean =>
  loadClientLabels(expectedNodes(state, facts)).length > 0;

export function toggleLoad(state: State, facts: RunFacts): ScreenCommand {
  const workload = isLoadExpected(state, facts) ? null : defaultLoad;
  return { type: 'request', request: { type: 'load', client: null, workload }, doneText: loadText(workload, []) };
}

export function parseLoad(text: string, facts: RunFacts): ParsedCommand {
  const parsed = parseLoadRequests(text, nodesOf(facts));
  if (!parsed.ok) return parsed;
  const labels = parsed.value.flatMap(({ client }) => (client === null ? [] : nodeLabelIn(facts, client)));
  const commands = parsed.value.map(
    (request): ScreenCommand => ({ type: 'request', request, doneText: loadText(request.workload, labels) }),
  );
  return { ok: true, commands };
}

const loadText = (workload: Workload | null, labels: readonly string[]): string =>
  workload === null
    ? `${formatList(labels) || 'The clients'} stopped generating load. Operations already sent will still be answered.`
    : `Load started on ${formatList(labels) || 'every client'}: ${workloadWords(workload)}.`;
