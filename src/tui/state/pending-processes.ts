/**
 * Keys are faster than real processes: `r` may follow `X` before the trace shows the exit. So keys judge a node by the
 * state that this dashboard's requests will leave it in.
 */
import type { SessionRequest } from '../../schema/session.js';
import { isAlive, type NodeView, type ProcessState } from '../../views/trace/node-view.js';
import { nodeOf, type RunFacts } from './facts.js';
import type { PendingProcess, ScreenCommand, State } from './state.js';

const statesAfter = {
  kill: 'killed',
  stop: 'stopped',
  restart: 'starting',
  pause: 'paused',
  resume: 'up',
} as const satisfies { readonly [type: string]: ProcessState };

type ProcessRequest = SessionRequest & { readonly type: keyof typeof statesAfter };

export const isProcessRequest = (request: SessionRequest): request is ProcessRequest => request.type in statesAfter;

export function expectedNode({ pendingProcesses }: State, facts: RunFacts, id: State['selected']): NodeView | null {
  const node = nodeOf(facts, id);
  const pending = pendingProcesses.findLast((each) => each.node === id);
  return node !== null && pending !== undefined && isAwaited(pending, node)
    ? { ...node, processState: pending.processState }
    : node;
}

const isAwaited = ({ incarnation, processState }: PendingProcess, node: NodeView | null): boolean =>
  node?.incarnation === incarnation &&
  node.processState !== processState &&
  (isAlive(node) || processState === 'starting');

/** Notes the requests in `commands`, and forgets those whose effect the trace shows. */
export function withPendingProcesses(state: State, commands: readonly ScreenCommand[], facts: RunFacts): State {
  const requested = commands
    .flatMap((command) =>
      command.type === 'request' ? [command.request] : command.type === 'requests' ? command.requests : [],
    )
    .filter(isProcessRequest)
    .map(({ type, node }) => ({
      node,
      incarnation: nodeOf(facts, node)?.incarnation ?? 0,
      processState: statesAfter[type],
    }));
  if (requested.length === 0 && state.pendingProcesses.length === 0) return state;
  const newest = new Map([...state.pendingProcesses, ...requested].map((each) => [each.node, each]));
  return {
    ...state,
    pendingProcesses: [...newest.values()].filter((each) => isAwaited(each, nodeOf(facts, each.node))),
  };
}
