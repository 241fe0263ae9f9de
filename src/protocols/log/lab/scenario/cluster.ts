/** The cluster of a log: "replicas=3 joiners=1 clients=1 app=kv window=4". */
import { parsedValue, type ParseResult } from '../../../../faults/grammar/fault-grammar.js';
import { nodeId, type NodeId, type Slot } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { invalidSetting, tooManyNodes } from '../../../../sim/scenario/cluster-usage.js';
import type { ScenarioLayout } from '../../../../sim/scenario/protocol-scenarios.js';
import { formatList } from '../../../../views/words/words.js';
import { appNames } from '../../../../paxos/settings/app.js';
import type { LogSettings } from '../../../../paxos/settings/log-settings.js';
import { memberIdStride } from '../../../../paxos/members.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';

const logClusterUsage =
  'an option has a wrong name or value. Write options such as replicas=3, clients=2 or app=kv. ' +
  `The apps are ${formatList(appNames)}. See docs/scenarios.md for more options`;

/** A higher node id would be taken for the id of a member that has replaced another. */
export const scenarioReplicasMax = memberIdStride;
export const scenarioClientsMax = 1_000;

type LogClusterOptions = {
  replicas: number;
  joiners: number;
  clients: number;
  window: number;
  batch: number;
  'snapshot-every': number;
};

const defaultLogOptions: LogClusterOptions = {
  replicas: 3,
  joiners: 0,
  clients: 1,
  window: 4,
  batch: 1,
  'snapshot-every': 100,
};

/** With "by-hand", the replicas have no supervisor, as if users had started each in a terminal. */
export function parseLogLayout(words: readonly string[]): ParseResult<ScenarioLayout> | null {
  if (!words.some((word) => word.startsWith('replicas='))) return null;
  const options = words.filter((word) => word !== 'by-hand');
  const countOf = (name: string): number =>
    Number(options.findLast((word) => word.startsWith(`${name}=`))?.slice(name.length + 1) ?? 0);
  if (countOf('replicas') + countOf('joiners') > scenarioReplicasMax)
    return tooManyNodes(options.join(' '), 'replicas, joiners included', scenarioReplicasMax);
  if (countOf('clients') > scenarioClientsMax) return tooManyNodes(options.join(' '), 'clients', scenarioClientsMax);
  const layout = layoutOfOptions(options);
  if (layout === null) return invalidSetting(options.join(' '), logClusterUsage);
  return parsedValue({ layout, isStandalone: options.length < words.length });
}

/**
 * Parses the `cluster` options of a replicated log. Ids go first to the initial members, then to replicas that join
 * later, then to clients, as in "r0 r1 r2 r3 c4". By default, 4 slots may be in flight, each slot holds one client
 * command, and snapshots are rare. Returns null for an unknown option.
 */
function layoutOfOptions(words: readonly string[]): ClusterLayout | null {
  const draft = { ...defaultLogOptions };
  let app: LogSettings['app'] = 'kv';
  let quorums: LogSettings['quorums'] | null = null;
  let skipSlot: Slot | null = null;
  for (const word of words) {
    const [name = '', value = ''] = word.split('=');
    const knownApp = appNames.find((known) => known === value);
    const [, phase1, phase2] = /^([1-9])\+([1-9])$/.exec(value) ?? [];
    const isNumber = /^\d{1,5}$/.test(value);
    if (isLogOptionName(name) && isNumber) draft[name] = Number(value);
    else if (name === 'app' && knownApp !== undefined) app = knownApp;
    else if (name === 'quorums' && phase2 !== undefined) quorums = { phase1: Number(phase1), phase2: Number(phase2) };
    else if (name === 'skip-slot' && isNumber) skipSlot = Number(value) as Slot;
    else return null;
  }
  const { replicas, joiners, clients, window, batch } = draft;
  if (replicas < 1 || window < 1 || batch < 1 || draft['snapshot-every'] < 1) return null;
  let next = 0;
  const take = (count: number): readonly NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  const members = take(replicas);
  const joining = take(joiners);
  const asking = take(clients);
  const log: LogSettings = {
    members,
    joiners: joining,
    quorums: quorums ?? majorityQuorums(replicas),
    app,
    window,
    batchMax: batch,
    snapshotEvery: draft['snapshot-every'],
    skipSlot,
  };
  return { proposers: [], acceptors: [], learners: [], clients: asking, log };
}

const isLogOptionName = (name: string): name is keyof LogClusterOptions => Object.hasOwn(defaultLogOptions, name);
