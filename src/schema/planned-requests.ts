/** What planned requests mean for a run as a whole: how long it lasts, and when its load ends. */
import type { NodeId } from '../paxos/ballot.js';
import type { OpenAction, PlannedAction, Preset, TimedAction, TimedEvent } from './preset.js';
import type { TraceRecord } from './trace.js';
import { endsLoad, isWorkRequest } from './work-request.js';

type Plan = Pick<Preset, 'events'>;

export const isOpenAction = (action: TimedAction): action is OpenAction =>
  action.type === 'heal-all' || action.type === 'with-leader';

export const isPlainFault = (action: TimedAction): action is PlannedAction =>
  !isWorkRequest(action) && !isOpenAction(action);

const isRequest = (action: TimedAction): boolean =>
  action.type === 'with-leader' ? action.command.startsWith('members') : !isPlainFault(action);

export const plansRequests = ({ events }: Plan): boolean => events.some(({ action }) => isRequest(action));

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

/** For a run that has to end by itself. */
export const withLoadEnded = (preset: Preset): Preset => ({
  ...preset,
  events: [...preset.events, ...loadEndsOf(preset, planEndMsOf(preset))],
});

/** If the record says that planned work never reached a client, returns that as a reason for a failed outcome. */
export function unsentRequestText(record: TraceRecord, { events }: Plan): string | null {
  if (record.kind !== 'note' || record.skipped === undefined) return null;
  const action = events[record.plannedEvent ?? -1]?.action;
  if (action === undefined || !isWorkRequest(action) || endsLoad(action)) return null;
  return `the planned request "${record.skipped.command}" was never sent: ${record.skipped.reason}`;
}
