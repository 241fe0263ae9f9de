/** How a preset of single-decree Paxos is recognised and read. */
import type { Preset } from '../../../schema/preset.js';
import { nodeId, type NodeId } from '../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import {
  type MissingWorkload,
  needsTypingReason,
  type PresetConversion,
  type PresetOrigin,
  type ProtocolPresets,
} from '../../../preset/protocol-presets.js';
import { commonPresetFields, commonProblemsOf } from '../../../preset/common-fields.js';
import { singleDecreeShape, type SingleDecreeShape } from './shape.js';
import { singleDecreeBugNames } from '../../../paxos/bugs.js';

export const decreesPresets = {
  family: 'decrees',
  recognises: () => true,
  shape: singleDecreeShape,
  presetOf: singleDecreePresetOf,
  missingWorkload: missingProposedValue,
  bugs: singleDecreeBugNames,
} as const satisfies ProtocolPresets<typeof singleDecreeShape>;

function singleDecreePresetOf(shape: SingleDecreeShape, origin: PresetOrigin): PresetConversion {
  const configuration = singleDecreeLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration);
  if (problems.length > 0) return { ok: false, problems };
  const clients = shape.clients.map(({ value, proposer, after }, index) => ({
    node: configuration.clients[index] ?? nodeId(0),
    value,
    proposerIndex: proposer,
    afterMs: after,
  }));
  return { ok: true, preset: { ...commonPresetFields(shape, configuration, origin), clients } };
}

/** Assigns the node ids in ascending order: proposers, acceptors, learners, clients. */
function singleDecreeLayoutOf({ nodes, clients }: SingleDecreeShape): ClusterLayout {
  let next = 0;
  const take = (count: number): NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  return {
    proposers: take(nodes.proposers),
    acceptors: take(nodes.acceptors),
    learners: take(nodes.learners),
    clients: take(clients.length),
  };
}

function missingProposedValue({ clients, expect }: Preset): MissingWorkload | null {
  if (expect.outcome !== 'decided' || clients.some(({ value }) => value !== null)) return null;
  const suggestedOverride = 'clients.0.value=55';
  const action = clients.length === 0 ? 'add a client that proposes 55' : 'make the first client propose 55';
  const advice = `to ${action}, use --set ${suggestedOverride}`;
  return clients.length === 0
    ? { reason: 'has no clients', advice, suggestedOverride: null }
    : { reason: needsTypingReason('a value'), advice, suggestedOverride };
}
