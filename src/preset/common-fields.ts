/** Converts the keys that presets of all protocols share, and checks them against the cluster's nodes. */
import type { Preset } from '../schema/preset.js';
import { type DataPath, type Problem, valueAtPath } from './shapes/problem.js';
import { nodeId } from '../paxos/ballot.js';
import { allNodes, decisionUnitOf, labelOf, labelsDifferFromIds } from '../paxos/configuration.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { omitCrashNode, partitionGroupsOf, type PlannedFault, timedEventOf } from './shapes/preset-faults.js';
import { type FaultRule, noFault } from '../faults/settings.js';
import type { CommonShape } from './shapes/common-shape.js';
import type { PresetOrigin } from './protocol-presets.js';

export const commonProblemsOf = (shape: CommonShape, configuration: ClusterLayout, data: unknown): readonly Problem[] =>
  [
    problemOfPorts(shape, configuration),
    ...nodeReferenceProblems(shape, configuration, data),
    problemOfQuirks(shape),
  ].filter((problem) => problem !== null);

export function commonPresetFields(
  shape: CommonShape,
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

function portsOf({ transport }: CommonShape, configuration: ClusterLayout): Preset['ports'] {
  const { ports } = transport;
  return allNodes(configuration).map((node, index) => {
    const port = ports === undefined ? 0 : typeof ports === 'number' ? ports + index : (ports[index] ?? 0);
    return { node, port };
  });
}

function problemOfPorts({ transport }: CommonShape, configuration: ClusterLayout): Problem | null {
  const { ports } = transport;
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
function problemOfQuirks({ title, quirks }: CommonShape): Problem | null {
  const untold = quirks.find((quirk) => !title.includes(quirk));
  if (untold === undefined) return null;
  return {
    path: ['title'],
    text: `this preset runs a broken version of Paxos, but its title does not say so. Add "${untold}" to the title`,
  };
}

// Converts the faults in a preset, and checks the nodes that they name.

function faultRulesOf(shape: CommonShape): FaultRule[] {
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
function nodeReferenceProblems(shape: CommonShape, configuration: ClusterLayout, data: unknown): readonly Problem[] {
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

const groupNodeReferences = (path: DataPath, groups: CommonShape['partition']): readonly NodeReference[] =>
  (groups ?? []).flatMap((group, index) => group.map((id, place) => ({ path: [...path, index, place], id })));
