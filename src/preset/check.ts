/** Validates the data of a preset file against the schema. Returns the preset, or an error message for each mistake. */
import * as v from 'valibot';
import type { Preset } from '../schema/preset.js';
import { presetKindOf } from './kind.js';
import { logShape } from '../protocols/log/preset/shape.js';
import { multicastShape } from '../protocols/broadcast/preset/shape.js';
import { type DataPath, formatPath, joinSentences, type UncheckedPreset, type Problem } from './shapes/problem.js';
import {
  singleDecreeShape,
  type SingleDecreeShape,
  type LogShape,
  type MulticastShape,
  type PresetShape,
} from './shapes/shape.js';
import { nodeId, type NodeId } from '../paxos/ballot.js';
import {
  allNodes,
  type ClusterLayout,
  decisionUnitOf,
  labelOf,
  labelsDifferFromIds,
  type PaxosProtocol,
} from '../paxos/configuration.js';
import { omitCrashNode, partitionGroupsOf, type PlannedFault, timedEventOf } from './shapes/preset-faults.js';
import {
  logClientPlansOf,
  logClusterLayoutOf,
  problemOfClients,
  problemOfLog,
} from '../protocols/log/preset/configuration.js';
import {
  multicastClientPlansOf,
  multicastLayoutOf,
  problemOfMulticast,
} from '../protocols/broadcast/preset/configuration.js';
import { type FaultRule, noFault } from '../faults/settings.js';

export type PresetResult =
  | { readonly ok: true; readonly preset: Preset }
  /** `reason` has one error message per line. Each message says where in the file the mistake is. */
  | { readonly ok: false; readonly reason: string };

/** Validates the parsed data and builds a `Preset` from it. `seed` is used if the data has no seed. */
export function checkPreset(source: UncheckedPreset, name: string, seed: number): PresetResult {
  const kind = presetKindOf(source.data);
  if (!kind.ok) return invalidPreset(source, [kind.problem]);
  const conversion = presetConverters[kind.kind]({ name, seed, data: source.data });
  return conversion.ok ? conversion : invalidPreset(source, conversion.problems);
}

type PresetConverter = (origin: PresetOrigin) => PresetConversion;

const presetConverter =
  <Shape extends v.GenericSchema>(
    shape: Shape,
    presetOf: (checked: v.InferOutput<Shape>, origin: PresetOrigin) => PresetConversion,
  ): PresetConverter =>
  (origin) => {
    const checked = v.safeParse(shape, origin.data);
    return checked.success
      ? presetOf(checked.output, origin)
      : { ok: false, problems: problemsOfIssues(checked.issues) };
  };

const presetConverters: { readonly [Name in PaxosProtocol]: PresetConverter } = {
  decrees: presetConverter(singleDecreeShape, singleDecreePresetOf),
  log: presetConverter(logShape, logPresetOf),
  broadcast: presetConverter(multicastShape, multicastPresetOf),
};

/**
 * Converts Valibot's issues to problems, at most one per path. A misspelled key is reported only as unknown, not also
 * as a missing key.
 */
function problemsOfIssues(issues: readonly v.BaseIssue<unknown>[]): readonly Problem[] {
  const problems = issues.map((issue): Problem => ({ path: issuePathOf(issue), text: issue.message }));
  const guesses = problems.map(({ path, text }) => [...path.slice(0, -1), /; did you mean (.*)\?$/.exec(text)?.[1]]);
  const explained = new Set(guesses.map((path) => JSON.stringify(path)));
  return problems.filter(
    ({ path, text }, index) =>
      !(text.startsWith('is missing') && explained.has(JSON.stringify(path))) &&
      problems.findIndex((other) => formatPath(other.path) === formatPath(path)) === index,
  );
}

/**
 * Returns the path of the invalid setting. Special case: the user wrote a list instead of a mapping. Valibot then
 * reports a missing key inside the list, but we return the path of the list itself.
 */
function issuePathOf(issue: v.BaseIssue<unknown>): DataPath {
  const path: readonly v.IssuePathItem[] = issue.path ?? [];
  const isListForMapping = path.at(-1)?.type === 'object' && Array.isArray(path.at(-1)?.input);
  const items = isListForMapping ? path.slice(0, -1) : path;
  return items.map(({ key }) => (typeof key === 'number' ? key : String(key)));
}

function invalidPreset(source: UncheckedPreset, problems: readonly Problem[]): PresetResult {
  const sentences = problems.map(({ path, text }) => {
    const [location, key] = [source.locationOf(path), formatPath(path)];
    const isKeyNamed = path.length === 0 || location.startsWith(`--set ${key}=`);
    const where = isKeyNamed ? '' : `${key}${text.startsWith('is missing') ? '' : ':'} `;
    return `${location}: ${where}${text}`;
  });
  return { ok: false, reason: joinSentences(sentences) };
}

// Builds a `Preset` from validated data: assigns node ids, converts the fault rules, and checks that the settings agree
// with each other.

type PresetConversion =
  { readonly ok: true; readonly preset: Preset } | { readonly ok: false; readonly problems: readonly Problem[] };

type PresetOrigin = {
  readonly name: string;
  /** The seed for presets without one. */
  readonly seed: number;
  /** The preset as the user wrote it. */
  readonly data: unknown;
};

function singleDecreePresetOf(shape: SingleDecreeShape, origin: PresetOrigin): PresetConversion {
  const configuration = singleDecreeLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration, origin.data);
  if (problems.length > 0) return { ok: false, problems };
  const clients = shape.clients.map(({ value, proposer, after }, index) => ({
    node: configuration.clients[index] ?? nodeId(0),
    value,
    proposerIndex: proposer,
    afterMs: after,
  }));
  return { ok: true, preset: { ...commonPresetFields(shape, configuration, origin), clients } };
}

function logPresetOf(shape: LogShape, origin: PresetOrigin): PresetConversion {
  const misfit = problemOfLog(shape) ?? problemOfClients(shape);
  if (misfit !== null) return { ok: false, problems: [misfit] };
  const configuration = logClusterLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration, origin.data);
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

function multicastPresetOf(shape: MulticastShape, origin: PresetOrigin): PresetConversion {
  const misfit = problemOfMulticast(shape);
  if (misfit !== null) return { ok: false, problems: [misfit] };
  const configuration = multicastLayoutOf(shape);
  const problems = commonProblemsOf(shape, configuration, origin.data);
  if (problems.length > 0) return { ok: false, problems };
  const { trace } = shape;
  const preset = commonPresetFields(shape, configuration, origin);
  const clients = multicastClientPlansOf(shape, configuration.clients, preset.seed);
  return { ok: true, preset: { ...preset, clients, ...(trace === 'steps' ? {} : { trace }) } };
}

const commonProblemsOf = (shape: PresetShape, configuration: ClusterLayout, data: unknown): readonly Problem[] =>
  [
    problemOfPorts(shape, configuration),
    ...nodeReferenceProblems(shape, configuration, data),
    problemOfQuirks(shape),
  ].filter((problem) => problem !== null);

function commonPresetFields(
  shape: PresetShape,
  configuration: ClusterLayout,
  { name, seed }: PresetOrigin,
): Omit<Preset, 'clients'> {
  return {
    name,
    title: shape.title,
    teaches: shape.teaches,
    configuration,
    ports: portsOf(shape, configuration),
    storage: shape.storage,
    pace: shape.pace,
    ...(shape.headless === 'full' ? {} : { headlessPace: shape.headless }),
    seed: shape.seed ?? seed,
    rules: faultRulesOf(shape),
    groups: partitionGroupsOf(shape.partition),
    crashes: shape.crashes.map((crash) => ({ node: nodeId(crash.node), ...omitCrashNode(crash) })),
    events: shape.faults.map(timedEventOf).sort((a, b) => a.atMs - b.atMs),
    expect: { outcome: shape.expect.outcome, withinMs: shape.expect.within },
    ...(shape.quirks.length === 0 ? {} : { quirks: shape.quirks }),
  };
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

function portsOf({ transport }: PresetShape, configuration: ClusterLayout): Preset['ports'] {
  const ports = 'ports' in transport ? transport.ports : undefined;
  return allNodes(configuration).map((node, index) => {
    const port = ports === undefined ? 0 : typeof ports === 'number' ? ports + index : (ports[index] ?? 0);
    return { node, port };
  });
}

function problemOfPorts({ transport }: PresetShape, configuration: ClusterLayout): Problem | null {
  const ports = 'ports' in transport ? transport.ports : undefined;
  const path = ['transport', 'ports'];
  const count = allNodes(configuration).length;
  if (ports === undefined) return null;
  if (typeof ports === 'number') {
    const last = ports + count - 1;
    return last <= 65_535
      ? null
      : {
          path,
          text: `the cluster needs ${count} ports (${ports} to ${last}), but the highest possible port is 65535`,
        };
  }
  const replicas = decisionUnitOf(configuration) === 'decree' ? count : count - configuration.clients.length;
  if (ports.length !== count && ports.length !== replicas) {
    const wish =
      replicas === count
        ? 'one port for each node, including the clients'
        : 'one port for each replica and each client';
    // A replicated log may list ports for its replicas only. A replica learns a client's port from the client's
    // request.
    const shorter = replicas === count ? '' : ` or ${replicas} ports (one for each replica)`;
    return { path, text: `expected ${count} ports (${wish})${shorter}, found ${ports.length}` };
  }
  const again = ports.findIndex((port, index) => ports.indexOf(port) < index);
  return again < 0 ? null : { path: [...path, again], text: `port ${ports[again]} is listed twice` };
}

/**
 * Checks that the preset's title names each deliberate bug in `quirks`, so that users see that this Paxos is broken.
 */
function problemOfQuirks({ title, quirks }: PresetShape): Problem | null {
  const untold = quirks.find((quirk) => !title.includes(quirk));
  if (untold === undefined) return null;
  return {
    path: ['title'],
    text: `this preset runs a broken version of Paxos, but its title does not say so. Add "${untold}" to the title`,
  };
}

// Converts the faults in a preset, and checks the nodes that they name.

function faultRulesOf(shape: PresetShape): FaultRule[] {
  const everywhere = shape.loss > 0 ? [{ ...noFault, lossRatio: shape.loss }] : [];
  const rules = shape.rules.map(
    ({ from, to, types, loss, duplicate, delay, reorder, burst, hold }): FaultRule => ({
      from: from === undefined ? null : nodeId(from),
      to: to === undefined ? null : nodeId(to),
      types: types ?? null,
      lossRatio: loss,
      duplicateRatio: duplicate,
      delayMinMs: delay.minMs,
      delayMaxMs: delay.maxMs,
      reorderRatio: reorder,
      burst: burst === undefined ? null : { enterRatio: burst.enter, leaveRatio: burst.leave, lossRatio: burst.loss },
      isHeld: hold,
    }),
  );
  return [...everywhere, ...rules];
}

/** Checks that all nodes named in rules, partitions, crashes and faults exist, and that no node starts twice. */
function nodeReferenceProblems(shape: PresetShape, configuration: ClusterLayout, data: unknown): readonly Problem[] {
  const nodes: readonly number[] = allNodes(configuration);
  const named = [
    ...shape.rules.flatMap((rule, index) => linkNodeReferences(['rules', index], rule)),
    ...groupNodeReferences(['partition'], shape.partition),
    ...shape.crashes.map(({ node }, index) => ({ path: ['crashes', index, 'node'], id: node })),
    ...shape.faults.flatMap((fault, index) => nodeReferencesIn(['faults', index], fault)),
  ];
  const strangers = named.flatMap(({ path, id }): readonly Problem[] => {
    if (id === undefined) return [];
    const label = labelOf(configuration, nodeId(id));
    if (labelsDifferFromIds(configuration)) {
      return nodes.includes(id) ? [] : [{ path, text: `this cluster has no node ${label}` }];
    }
    const written = valueAtPath(data, path);
    const found = typeof written === 'string' ? written : String(id);
    if (!nodes.includes(id))
      return [{ path, text: `this cluster has no node ${found}; its node ids are 0 to ${nodes.length - 1}` }];
    if (typeof written !== 'string' || written === label) return [];
    return [{ path, text: `this cluster has no node ${found}. Did you mean ${label}?` }];
  });
  const again = shape.faults.flatMap(({ start }, index): readonly Problem[] =>
    start !== undefined && shape.faults.findIndex((other) => other.start === start) < index
      ? [
          {
            path: ['faults', index, 'start'],
            text:
              `node ${labelOf(configuration, nodeId(start))} already has a "start" entry in "faults". ` +
              'To start the node a second time, use "restart"',
          },
        ]
      : [],
  );
  return [...strangers, ...again];
}

const valueAtPath = (data: unknown, path: DataPath): unknown =>
  path.reduce<unknown>(
    (part, key) => (typeof part === 'object' && part !== null ? Reflect.get(part, key) : undefined),
    data,
  );

type NodeReference = { readonly path: DataPath; readonly id: number | undefined };

/** A number in a planned fault is a node id, as in `kill: 3`. These keys are the exceptions. */
const nonNodeIdKeys: ReadonlySet<string> = new Set<keyof PlannedFault>(['at', 'loss']);

const nodeReferencesIn = (path: DataPath, fault: PlannedFault): readonly NodeReference[] => [
  ...Object.entries(fault).flatMap(([key, value]) =>
    typeof value === 'number' && !nonNodeIdKeys.has(key) ? [{ path: [...path, key], id: value }] : [],
  ),
  ...groupNodeReferences([...path, 'partition'], fault.partition),
  ...linkNodeReferences([...path, 'cut'], fault.cut),
  ...linkNodeReferences([...path, 'mend'], fault.mend),
  { path: [...path, 'crash', 'node'], id: fault.crash?.node },
];

const linkNodeReferences = (
  path: DataPath,
  link: { from?: number | undefined; to?: number | undefined } | undefined,
): readonly NodeReference[] => [
  { path: [...path, 'from'], id: link?.from },
  { path: [...path, 'to'], id: link?.to },
];

const groupNodeReferences = (path: DataPath, groups: PresetShape['partition']): readonly NodeReference[] =>
  (groups ?? []).flatMap((group, index) => group.map((id, place) => ({ path: [...path, index, place], id })));
