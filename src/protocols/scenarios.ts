/** The registry of scenario words. It is apart from the labs, because the web page needs no schedules or walks. */
import { ballotFormatterOf, labelOf } from '../paxos/configuration.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { ClusterNotation } from '../sim/scenario/notation/terms.js';
import type { ProtocolScenarios } from '../sim/scenario/protocol-scenarios.js';
import { broadcastScenarios } from './broadcast/lab/scenario/scenarios.js';
import { decreeScenarios } from './decrees/lab/scenario/scenarios.js';
import { type Protocol, protocolOf } from './layouts.js';
import { logScenarios } from './log/lab/scenario/scenarios.js';

/** A `cluster` line belongs to the first entry that reads it. Single decrees read any line, so they come last. */
const scenarios: { readonly [Name in Protocol]?: ProtocolScenarios } = {
  broadcast: broadcastScenarios,
  log: logScenarios,
  decrees: decreeScenarios,
};

export const allScenarioWords: readonly ProtocolScenarios[] = Object.values(scenarios);

/** For the layout of a `cluster` line. Throws a RangeError for a protocol that has no scenarios. */
export function scenarioWordsOf(layout: ClusterLayout): ProtocolScenarios {
  const words = scenarios[protocolOf(layout)];
  if (words === undefined) throw new RangeError(`the protocol "${protocolOf(layout)}" has no scenarios`);
  return words;
}

/** Works for any layout. */
export const notationOf = (layout: ClusterLayout): ClusterNotation => ({
  notation: scenarios[protocolOf(layout)]?.notation ?? null,
  label: (node) => labelOf(layout, node),
  ballotText: ballotFormatterOf(layout),
});
