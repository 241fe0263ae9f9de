/** How a preset of an atomic broadcast is recognised and read. */
import type { Preset } from '../../../schema/preset.js';
import { multicastShape, sectionsByShortName, type MulticastShape } from './shape.js';
import { type Problem, valueAtPath } from '../../../preset/shapes/problem.js';
import { multicastClientPlansOf, multicastLayoutOf, problemOfMulticast } from './configuration.js';
import {
  findKey,
  type MissingWorkload,
  needsTypingReason,
  type PresetConversion,
  type PresetOrigin,
  type ProtocolPresets,
} from '../../../preset/protocol-presets.js';
import { commonPresetFields, commonProblemsOf } from '../../../preset/common-fields.js';
import { broadcastBugNames } from '../../../paxos/bugs.js';
import { type GivenSetting, ignored, type SettingRemark } from '../../../schema/setting-remark.js';

export const broadcastPresets = {
  family: 'multicast',
  recognises: (data) => valueAtPath(data, ['transport', 'type']) === 'multicast' && (keyOfLogProblem(data) ?? true),
  shape: multicastShape,
  presetOf: multicastPresetOf,
  sectionsByShortName,
  missingWorkload: missingBroadcastValues,
  unusedSettings: unusedValueCount,
  bugs: [
    ...broadcastBugNames,
    // The broadcast shares these rules with the replicated log.
    'omits-slots-from-promise',
    'one-part-is-a-promise',
    'wiped-member-votes',
    'adopts-lowest-pvalue',
    'proposes-over-reports',
    'decides-across-ballots',
    'executes-again',
  ],
} as const satisfies ProtocolPresets<typeof multicastShape>;

function keyOfLogProblem(data: unknown): Problem | null {
  const wish = 'a preset that uses multicast must have proposers, acceptors and learners';
  const replicas = findKey(valueAtPath(data, ['nodes']), ['replicas', 'joiners']);
  if (replicas !== undefined) return { path: ['nodes'], text: `${wish}, not ${replicas}` };
  const ofLog = findKey(data, ['f', 'log']);
  if (ofLog === undefined) return null;
  return { path: [ofLog], text: `this setting works only with replicas, but ${wish} instead. Remove the setting` };
}

function multicastPresetOf(shape: MulticastShape, origin: PresetOrigin): PresetConversion {
  const misfit = problemOfMulticast(shape);
  if (misfit !== null) return { ok: false, problems: [misfit] };
  const configuration = multicastLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration);
  if (problems.length > 0) return { ok: false, problems };
  const { trace } = shape;
  const preset = commonPresetFields(shape, configuration, origin);
  const clients = multicastClientPlansOf(shape, configuration.clients, preset.seed);
  return { ok: true, preset: { ...preset, clients, ...(trace === 'steps' ? {} : { trace }) } };
}

function missingBroadcastValues({ clients, expect }: Preset): MissingWorkload | null {
  const isSubmitted = clients.some(({ values }) => values !== undefined && values.given.length + values.count > 0);
  if (isSubmitted || expect.outcome === 'undecided') return null;
  if (clients.length === 0) {
    const advice = "to add a client that submits 100 random values, use --set 'clients=[{values: 100}]'";
    return { reason: 'has no clients', advice, suggestedOverride: null };
  }
  const reason = needsTypingReason('values');
  return {
    reason,
    advice: 'to make each client submit 100 random values, use --set values=100',
    suggestedOverride: 'values=100',
  };
}

function unusedValueCount({ clients }: Preset, given: readonly GivenSetting[]): readonly SettingRemark[] {
  const count = given.findLast(({ key }) => key === 'values')?.value;
  if (clients.some(({ values }) => values?.given.length === 0 && values.count === count)) return [];
  return [ignored(['values'], 'every client has "values" of its own; change those, as in --set clients.0.values=10')];
}
