/** What planned requests mean for a run as a whole: how long it lasts, and when its load ends. */
import type { NodeId } from '../paxos/ballot.js';
import type { Workload } from '../paxos/settings/workload.js';
import {
  type ClientPlan,
  type OpenAction,
  type PlannedAction,
  plannedRequestCount,
  type Preset,
  type TimedAction,
  type TimedEvent,
} from './preset.js';
import type { TraceRecord } from './trace.js';
import { endsLoad, isWorkRequest } from './work-request.js';

type Plan = Pick<Preset, 'events'>;

export const isOpenAction = (action: TimedAction): action is OpenAction =>
  action.type === 'heal-all' || action.type === 'with-leader';

export const isPlainFault = (action: TimedAction): action is PlannedAction =>
  !isWorkRequest(action) && !isOpenAction(action);

export const isProposal = (action: TimedAction): boolean =>
  action.type === 'with-leader' ? action.command.startsWith('members') : action.type === 'propose';

const isRequest = (action: TimedAction): boolean =>
  isProposal(action) || isWorkRequest(action) || action.type === 'heal-all';

export const plansRequests = ({ events }: Plan): boolean => events.some(({ action }) => isRequest(action));

/** The requests that a client sends by itself, in any protocol. */
export const ownRequestCount = (plan: ClientPlan): number => (plan.value === null ? plannedRequestCount(plan) : 1);

/** Whether a client sends anything without a user. */
export const plansWork = ({ clients, events }: Preset): boolean =>
  clients.some((plan) => ownRequestCount(plan) > 0 || hasEndlessLoad(plan)) ||
  events.some(({ action }) => isProposal(action) || (isWorkRequest(action) && !endsLoad(action)));

/** When `expect.withinMs` begins to count. A run with nothing but faults does not wait for these. */
export const planEndMsOf = (plan: Plan): number => (plansRequests(plan) ? (plan.events.at(-1)?.atMs ?? 0) : 0);

export const timeLimitMsOf = (preset: Preset): number => planEndMsOf(preset) + preset.expect.withinMs;

/** Returns the events that stop, at `atMs`, each load that the plan has started and left on. */
export function loadEndsOf(
  { events, configuration: { clients } }: Pick<Preset, 'events' | 'configuration'>,
  atMs: number,
): readonly TimedEvent[] {
  const loads = events.flatMap(({ action }) => (action.type === 'load' ? action : []));
  const isOn = (node: NodeId): boolean => loads.findLast(({ client }) => (client ?? node) === node)?.workload != null;
  const loaded = clients.filter(isOn);
  const stopped = loaded.length > 0 && loaded.length === clients.length ? [null] : loaded;
  return stopped.map((client) => ({ atMs, action: { type: 'load', client, workload: null } }));
}

/** For a run that has to end by itself. A client's own endless load begins again with each restart. */
export function withLoadEnded(preset: Preset): Preset {
  if (!plansRequests(preset)) return preset;
  const atMs = planEndMsOf(preset);
  const ownLoads = preset.clients
    .filter(hasEndlessLoad)
    .map(({ node, workload = null }): TimedEvent => ({ atMs, action: { type: 'load', client: node, workload } }));
  const ends = loadEndsOf({ ...preset, events: [...preset.events, ...ownLoads] }, atMs);
  return { ...preset, events: [...preset.events, ...ends] };
}

/** How many entries come before those that `withLoadEnded` adds. A written one that does the same counts as added. */
export function writtenEventCountOf(preset: Preset): number {
  const { events } = preset;
  const first = events.findLastIndex(({ action }) => !(isWorkRequest(action) && endsLoad(action))) + 1;
  for (let count = first; count < events.length; count++) {
    const ended = withLoadEnded({ ...preset, events: events.slice(0, count) });
    if (ended.events.length === events.length && planEndMsOf(ended) === planEndMsOf(preset)) return count;
  }
  return events.length;
}

export const hasEndlessLoad = ({ workload }: { readonly workload?: Workload | null }): boolean =>
  workload?.type === 'load' && workload.operations === null;

/** If the record says that planned work never reached a client, returns that as a reason for a failed outcome. */
export function unsentRequestText(record: TraceRecord, { events }: Plan): string | null {
  if (record.kind !== 'note' || record.skipped === undefined) return null;
  const action = events[record.plannedEvent ?? -1]?.action;
  if (action === undefined) return null;
  const isOwed = isWorkRequest(action) ? !endsLoad(action) : isProposal(action) && record.leader !== undefined;
  if (!isOwed) return null;
  return `the planned request "${record.skipped.command}" was never sent: ${record.skipped.reason}`;
}
