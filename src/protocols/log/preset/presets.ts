/** How a preset of a replicated log is recognised and read. */
import { hasEndlessLoad } from '../../../schema/planned-requests.js';
import type { Preset } from '../../../schema/preset.js';
import { logShape, logSettingNames, type LogShape } from './shape.js';
import { type DataPath, type Problem, valueAtPath } from '../../../preset/shapes/problem.js';
import { logClientPlansOf, logClusterLayoutOf, problemOfClients, problemOfLog } from './configuration.js';
import {
  findKey,
  type MissingWorkload,
  needsTypingReason,
  type PresetConversion,
  type PresetOrigin,
  type ProtocolPresets,
} from '../../../preset/protocol-presets.js';
import { commonPresetFields, commonProblemsOf } from '../../../preset/common-fields.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { unfitCommandsWarning } from './unfit-commands.js';
import { logBugNames } from '../../../paxos/bugs.js';
import { ignored, type SettingRemark } from '../../../schema/setting-remark.js';

export const logPresets = {
  family: 'log',
  recognises,
  shape: logShape,
  presetOf: logPresetOf,
  sectionsByShortName: new Map(logSettingNames.map((name) => [name, 'log'])),
  warning: unfitCommandsWarning,
  unusedSettings: unusedLogFolder,
  bugs: logBugNames,
  withoutConflictingKey,
  missingWorkload: ({ clients, configuration }) => missingLogWorkload(clients, logSettingsOf(configuration).app),
} as const satisfies ProtocolPresets<typeof logShape>;

function recognises(data: unknown): boolean | Problem {
  const nodes = valueAtPath(data, ['nodes']);
  const role = findKey(nodes, ['proposers', 'acceptors', 'learners']);
  const replicas = findKey(nodes, ['replicas', 'joiners']);
  const setting = findKey(data, ['f', 'log']);
  if (role !== undefined && replicas !== undefined) {
    const text =
      `a preset cannot have both "${replicas}" and "${role}", because each replica is already proposer, ` +
      'acceptor and learner. Remove one of the two settings';
    return { path: ['nodes'], text };
  }
  if (role !== undefined && setting !== undefined) {
    const text =
      `this setting works only with replicas, but this preset has ${role} instead. ` +
      'Remove the setting, or use replicas, as in "nodes: {replicas: 3}"';
    return { path: [setting], text };
  }
  return replicas !== undefined || setting !== undefined;
}

function logPresetOf(shape: LogShape, origin: PresetOrigin): PresetConversion {
  const misfit = problemOfLog(shape) ?? problemOfClients(shape);
  if (misfit !== null) return { ok: false, problems: [misfit] };
  const configuration = logClusterLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration);
  if (problems.length > 0) return { ok: false, problems };
  const { trace } = shape;
  const logFolder = shape.log['log-dir'];
  return {
    ok: true,
    preset: {
      ...commonPresetFields(shape, configuration, origin),
      clients: logClientPlansOf(shape, configuration.clients),
      ...(trace === 'steps' ? {} : { trace }),
      ...(logFolder === undefined ? {} : { logFolder }),
    },
  };
}

/** `f` (tolerated failures) and `nodes.replicas` both set the cluster size. Overriding one removes the other. */
function withoutConflictingKey(data: unknown, path: DataPath): unknown {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) return data;
  if (path.join('.') === 'nodes.replicas') {
    const { f: _, ...others } = data as { readonly f?: unknown };
    return others;
  }
  const { nodes } = data as { readonly nodes?: unknown };
  if (path.join('.') !== 'f' || typeof nodes !== 'object' || nodes === null) return data;
  const { replicas: _, ...others } = nodes as { readonly replicas?: unknown };
  return { ...data, nodes: others };
}

function unusedLogFolder({ logFolder, configuration }: Preset): readonly SettingRemark[] {
  if (logFolder === undefined || logSettingsOf(configuration).app === 'chat') return [];
  return [
    { ...ignored(['log.log-dir'], 'only real replicas of the app "chat" write files there'), isAlsoForFile: true },
  ];
}

const exampleCommands: { readonly [app in AppName]: string } = {
  kv: 'put A 9',
  chat: 'hello',
  bank: 'open Ann',
  register: 'write 9',
  custom: 'COMMAND',
};

function missingLogWorkload(clients: Preset['clients'], app: AppName): MissingWorkload | null {
  if (clients.some(hasEndlessLoad)) {
    const advice = "limit the number of operations, for example with --set 'clients=[{load: {operations: 1000}}]'";
    return {
      reason: 'would never end, because one of its clients sends requests forever',
      advice,
      suggestedOverride: null,
    };
  }
  if (clients.some(({ workload }) => workload !== undefined)) return null;
  const suggestedOverride = `clients.0.lanes=[[${exampleCommands[app]}]]`;
  const action = clients.length === 0 ? 'add a client that sends' : 'make the first client send';
  const advice = `to ${action} "${exampleCommands[app]}", use --set '${suggestedOverride}'`;
  return clients.length === 0
    ? { reason: 'has no clients', advice, suggestedOverride: null }
    : { reason: needsTypingReason('commands'), advice, suggestedOverride };
}
