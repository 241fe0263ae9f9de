/** The registry of labs: what each protocol offers to `sim`. */
import type { ClusterLayout } from '../paxos/layout.js';
import type { Lab } from '../sim/lab.js';
import { broadcastLab } from './broadcast/lab/lab.js';
import { decreesLab } from './decrees/lab/lab.js';
import { type Protocol, protocolOf } from './layouts.js';
import { logLab } from './log/lab/lab.js';

const labs: { readonly [Name in Protocol]?: Lab } = {
  decrees: decreesLab,
  log: logLab,
  broadcast: broadcastLab,
};

export const allLabs: readonly Lab[] = Object.values(labs);

/** A protocol without a lab gets one that has only a name. */
export function labNamed(protocol: Protocol): Lab {
  return labs[protocol] ?? { name: { withArticle: `the protocol "${protocol}"`, bare: protocol } };
}

export const labOf = (layout: ClusterLayout): Lab => labNamed(protocolOf(layout));
