/** Writes what a user did during a run as the timed entries of a preset. */
import type { NetworkFaults } from '../faults/grammar/fault.js';
import { changesBetween, faultsAfter, isNetworkChange, networkChangeOf } from '../faults/grammar/network-change.js';
import { timedCommandOf } from '../faults/grammar/timed-command.js';
import { labelOf } from '../paxos/configuration.js';
import { isNodeFault } from '../schema/node-faults.js';
import type { Preset, TimedAction } from '../schema/preset.js';
import type { SessionRequest } from '../schema/session.js';
import { isWorkRequest } from '../schema/work-request.js';

type Deed = SessionRequest | TimedAction;
type PlannableDeed = TimedAction | Extract<SessionRequest, { type: 'faults' }>;
/** `seenNetwork` is what the user's screen showed. */
type TimedDeed = {
  readonly atMs: number;
  readonly request: Deed;
  readonly seenNetwork?: NetworkFaults | null;
  readonly wakesNode?: boolean;
};
type TimedFault = { readonly at: string } & (
  | { readonly do: string; readonly client?: string }
  | { readonly heal: true }
);

export const isPlannable = (deed: Deed): deed is PlannableDeed =>
  isNetworkChange(deed) ||
  isNodeFault(deed) ||
  isWorkRequest(deed) ||
  ['start', 'stop', 'kill', 'restart', 'pause', 'resume', 'release'].includes(deed.type);

/**
 * A dashboard requests all rules at once. So the preset's network is followed through the run, and each request is
 * written as the difference that it made.
 *
 * @param deeds With times as in a preset.
 */
export function timedFaultsOf(deeds: readonly TimedDeed[], preset: Preset): readonly TimedFault[] {
  const planned = preset.events.map(({ atMs, action }): TimedDeed => ({ atMs, request: action }));
  let network: NetworkFaults = preset;
  /** The preset does not say which node was the leader, and so which links it has changed. */
  let isNetworkUnknown = false;
  return [...planned, ...deeds]
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap((deed) => {
      const { atMs, request, seenNetwork } = deed;
      const change = networkChangeOf(request);
      isNetworkUnknown ||= request.type === 'with-leader';
      if (isNetworkUnknown && change !== null && seenNetwork != null) {
        network = seenNetwork;
        isNetworkUnknown = false;
      }
      const before = network;
      if (change !== null) network = faultsAfter(change, before);
      if (planned.includes(deed) || !isPlannable(request)) return [];
      const actions: TimedAction[] = isNetworkChange(request) ? [...changesBetween(before, network)] : [request];
      // In a simulation, a planned stop does not resume its node, as the user's stop did.
      if (request.type === 'stop' && deed.wakesNode) actions.unshift({ type: 'resume', node: request.node });
      return actions.map((action) => entryOf(`${atMs}ms`, action, preset));
    });
}

function entryOf(at: string, action: TimedAction, { configuration }: Preset): TimedFault {
  if (action.type === 'partition' && action.groups.length === 0) return { at, heal: true };
  const { command, client } = timedCommandOf(action, configuration);
  return client === null ? { at, do: command } : { at, do: command, client: labelOf(configuration, client) };
}
