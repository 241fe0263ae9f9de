/** The registry of checkers. */
import type { ProtocolChecks } from '../checker/protocol-checks.js';
import type { Work } from '../checker/progress/work.js';
import type { RunStartRecord } from '../schema/trace.js';
import { courseChecks, guestsChecks } from '../guests/check/checks.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { broadcastChecks } from './broadcast/check/checks.js';
import { decreesChecks } from './decrees/check/checks.js';
import { type Protocol, protocolOf } from './layouts.js';
import { logChecks } from './log/check/checks.js';
import { ownChecks } from './own/check/checks.js';
import type { PropertyName } from '../checker/verdict/verdict.js';

const protocolChecks: { readonly [Name in Protocol]: ProtocolChecks } = {
  decrees: decreesChecks,
  log: logChecks,
  broadcast: broadcastChecks,
  own: ownChecks,
  guests: guestsChecks,
  course: courseChecks,
};

export const protocolChecksOf = (layout: ClusterLayout): ProtocolChecks => protocolChecks[protocolOf(layout)];

export const workOf = (run: RunStartRecord): Work | null =>
  protocolChecksOf(run.preset.configuration).createWork?.(run) ?? null;

export const propertySentenceOf = (protocol: Protocol, property: PropertyName): string =>
  protocolChecks[protocol].properties[property] ?? property;

/** Help text: one line for each property of Paxos. These names can appear after "VIOLATED" on the screen. */
export const propertyHelp = Object.entries({ ...logChecks.properties, ...decreesChecks.properties }).map(
  ([keys, text]) => ({ keys, text }),
);
