/** What the shrinker needs from the atomic broadcast. */
import { type ClusterLayout, logSettingsOf, multicastSettingsOf } from '../../../paxos/layout.js';
import { layoutOfScript } from '../../../sim/shrink/script.js';
import type { Shrinker } from '../../../sim/shrink/shrinker.js';
import { roleCountsOf, roleWords, withFewerRoles } from '../../../sim/shrink/smaller-cluster.js';
import { slotCommandBudget, slotScriptsOf } from '../../slots/lab/scripts.js';

export const broadcastShrinker: Shrinker = {
  scriptsOf: (run) => slotScriptsOf(run, broadcastClusterWords, false),
  smallerClusters(script) {
    const layout = layoutOfScript(script);
    return withFewerRoles(script, (counts) => broadcastClusterWords(layout, counts));
  },
  commandBudget: slotCommandBudget,
};

/** With other `counts`, as many acceptors as before may still join. */
export function broadcastClusterWords(layout: ClusterLayout, counts = roleCountsOf(layout)): readonly string[] {
  const { window, batchMax } = logSettingsOf(layout);
  const spare = multicastSettingsOf(layout).acceptorsMax - layout.acceptors.length;
  const max = spare === 0 ? [] : [`acceptors-max=${counts.acceptors + spare}`];
  return ['broadcast', ...roleWords(counts), ...max, `window=${window}`, `batch=${batchMax}`];
}
