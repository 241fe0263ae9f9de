/** Parses the first command of a scenario, `cluster`, which lists the nodes and options of the cluster. */
import { parsedValue, type ParseResult } from '../../faults/grammar/fault-grammar.js';
import { nodeId, type NodeId } from '../../paxos/ballot.js';
import { allNodes, labelOf, labelsDifferFromIds } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { protocolOf } from '../../protocols/layouts.js';
import { crashPoints } from '../../paxos/node-runner.js';
import { allScenarioWords } from '../../protocols/scenarios.js';
import { parseMessageType } from '../../views/words/message-words.js';
import { type BugName, bugNames } from '../../paxos/bugs.js';
import type { CrashPlan, Preset } from '../../schema/preset.js';
import { crashPointByWord } from '../../faults/grammar/node-fault-kinds.js';
import { clusterUsage, invalidSetting } from './cluster-usage.js';
import type { ParsedCluster } from './move.js';
import type { ScenarioLayout } from './protocol-scenarios.js';
import { ownCommand } from '../../system/own-command.js';

const crashUsage =
  'expected crash=NODE:WHEN:MESSAGE-TYPE:COUNT. For example, "crash=a2:before-send:promise:1" crashes a2 ' +
  `just before it sends its first promise. WHEN is one of ${crashPoints.join(', ')} ("persist" is a write to disk)`;

/**
 * Parses the words after `cluster`. The protocol reads those that describe its nodes. All protocols have these:
 * - "storage=memory": nodes without disks.
 * - "crash=a2:before-send:promise:1": a2 crashes just before it sends its first promise; see `parseCrash`.
 * - "quirk=forgets-promise": turns on this deliberate bug in every node. The option may be repeated.
 * - "late=a3,l5": nodes that stay down until a command starts them.
 */
export function parseCluster(words: readonly string[]): ParseResult<ParsedCluster> {
  const read = parseClusterOptions(words.filter(isCommonOption));
  if (!read.ok) return read;
  const { crashPlanTexts, quirks, storage, lateNodeNames } = read.value;
  const seated = parseLayout(words.filter((word) => !isCommonOption(word)));
  if (!seated.ok) return seated;
  const { layout, isStandalone = false } = seated.value;
  const plans = crashPlanTexts.map((text) => parseCrash(text, layout));
  const odd = plans.indexOf(null);
  if (odd >= 0) return invalidSetting(`crash=${crashPlanTexts[odd]}`, crashUsage);
  const known = plans.filter((plan): plan is CrashPlan => plan !== null);
  const preset = clusterPreset(layout, storage, known, quirks);
  const nodes = new Map(allNodes(layout).map((node) => [labelOf(layout, node), node]));
  const stranger = lateNodeNames.find((name) => !nodes.has(name));
  if (stranger !== undefined) {
    return {
      ok: false,
      reason: `unknown node "${stranger}" in "late="; expected one of ${[...nodes.keys()].join(', ')}`,
    };
  }
  const events = lateNodeNames.flatMap((name) => nodes.get(name) ?? []).map(lateStartEventOf);
  return parsedValue({ preset: { ...preset, events }, isStandalone });
}

function parseLayout(words: readonly string[]): ParseResult<ScenarioLayout> {
  for (const protocol of allScenarioWords) {
    const parsed = protocol.parseLayout(words);
    if (parsed !== null) return parsed;
  }
  return invalidSetting(words.join(' '), clusterUsage);
}

/**
 * Marks a node as starting late, by giving it a `start` event in the preset. Scenarios ignore `atMs`: the node stays
 * down until a command starts it.
 */
const lateStartEventOf = (node: NodeId): Preset['events'][number] => ({ atMs: 0, action: { type: 'start', node } });

/** Whether the word is an option that the `cluster` command accepts for every protocol. */
const isCommonOption = (word: string): boolean => /^(storage|crash|quirk|late)=/.test(word);

type ClusterOptions = {
  readonly crashPlanTexts: readonly string[];
  readonly quirks: readonly BugName[];
  readonly storage: Preset['storage'];
  readonly lateNodeNames: readonly string[];
};

function parseClusterOptions(words: readonly string[]): ParseResult<ClusterOptions> {
  const crashPlanTexts: string[] = [];
  const quirks: BugName[] = [];
  let storage: Preset['storage'] = 'disk';
  let lateNodeNames: readonly string[] = [];
  for (const word of words) {
    const [name = '', value = ''] = word.split('=');
    const quirk = name === 'quirk' ? bugNames.find((known) => known === value) : undefined;
    if (name === 'storage' && (value === 'memory' || value === 'disk')) storage = value;
    else if (name === 'crash' && value !== '') crashPlanTexts.push(value);
    else if (name === 'late' && value !== '') lateNodeNames = value.split(',');
    else if (quirk !== undefined) quirks.push(quirk);
    else if (name === 'quirk')
      return {
        ok: false,
        reason:
          `quirk=${value}: there is no broken version of Paxos with this name. To list the names, ` +
          `run "${ownCommand} gallery"`,
      };
    else return invalidSetting(word, clusterUsage);
  }
  return { ok: true, value: { crashPlanTexts, quirks, storage, lateNodeNames } };
}

/** Creates the preset of the cluster. The n-th client sends its values to the n-th proposer. */
export function clusterPreset(
  configuration: ClusterLayout,
  storage: Preset['storage'],
  crashes: readonly CrashPlan[],
  quirks: readonly BugName[],
): Preset {
  return {
    name: quirks.length === 0 ? 'scenario' : quirks.join('+'),
    title: quirks.length === 0 ? 'A scenario' : `Broken Paxos: ${quirks.join(' and ')}`,
    teaches: 'Messages arrive only when you or the scenario deliver them.',
    configuration,
    clients: configuration.clients.map((node, index) => ({ node, value: null, proposerIndex: index, afterMs: 0 })),
    ports: [],
    storage,
    pace: 'full',
    seed: 0,
    rules: [],
    groups: [],
    crashes,
    events: [],
    expect: { outcome: 'decided', withinMs: 0 },
    ...(quirks.length === 0 ? {} : { quirks }),
  };
}

/** Whether `clusterPreset` has made the preset. Any other has ports or a time limit. */
export const isScenarioPreset = ({ ports, expect }: Preset): boolean => ports.length === 0 && expect.withinMs === 0;

/**
 * Parses a planned crash. For example, "a2:before-send:promise:1" crashes node a2 just before it sends its first
 * promise.
 */
function parseCrash(text: string, configuration: ClusterLayout): CrashPlan | null {
  const [label = '', point = '', on = '', nth = '1'] = text.split(':');
  const [, digits] = /^[a-z](\d+)$/.exec(label) ?? [];
  const isByLabel = labelsDifferFromIds(configuration);
  const named = allNodes(configuration).find((node) => labelOf(configuration, node) === label);
  // In most clusters, the number in a label is the node id. There we ignore the letter: "a2" and "x2" are both node 2.
  const id = isByLabel ? (named ?? -1) : Number(digits ?? -1);
  const knownPoint = crashPointByWord.get(point);
  const knownType = parseMessageType(on, protocolOf(configuration));
  if (id < 0 || knownPoint === undefined || knownType === null || !/^[1-9]\d*$/.test(nth)) return null;
  return { node: nodeId(id), point: knownPoint, on: knownType, nth: Number(nth) };
}
