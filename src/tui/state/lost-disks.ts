/** A lost disk is the one fault that H cannot end. This says what helps instead, before the wipe and after it. */
import { asSentence } from '../../faults/grammar/fault-command.js';
import { type DiskLoss, diskLossOf, repairCommand } from '../../views/cluster/disk-loss.js';
import { hasFaults } from '../../views/trace/news.js';
import { membershipStatusOf, type NodeView } from '../../views/trace/node-view.js';
import { formatList } from '../../views/words/words.js';
import type { RunFacts } from './facts.js';
import { isHalted } from './faults-in-force.js';

type AdvisedFacts = Pick<RunFacts, 'cluster'> & Partial<RunFacts>;

/** Returns null if no node has lost its say with its disk. */
export function lostDiskAdvice(facts: RunFacts): string | null {
  const loss = diskLossOf(facts.cluster);
  if (loss === null) return unseenRepairTexts(facts)[0] ?? null;
  const { nodes, outlook } = loss;
  const fact = `H cannot bring back the ${nodes.length === 1 ? 'disk' : 'disks'} of ${labelsOf(loss)}.`;
  if (!mayAct(facts)) return fact;
  if (outlook === 'repairable') {
    const wiped = unrepairedOf(loss, facts);
    return wiped === undefined ? fact : `${fact} ${asSentence(repairAdvice(wiped, facts))}`;
  }
  if (outlook === 'tolerated') return `${fact} The others suffice${isAttached(facts) ? '' : '; S starts again'}.`;
  return `${fact} ${outlook === 'no-cluster' ? 'No cluster can form. ' : ''}${asSentence(newRunAdvice(facts))}`;
}

/** The ever shorter forms of what the second row says while a replica needs a repair. Empty if none does. */
export function repairTexts(facts: AdvisedFacts): readonly string[] {
  const loss = diskLossOf(facts.cluster);
  const wiped = loss === null ? undefined : unrepairedOf(loss, facts);
  if (loss === null || wiped === undefined) return unseenRepairTexts(facts);
  if (loss.outlook !== 'repairable') {
    const none = 'no repair can work';
    const advice = mayAct(facts) ? `${none}: ${newRunAdvice(facts)}` : none;
    return [`too few disks are left without ${labelsOf(loss)}, so ${advice}`, advice, none];
  }
  const fact = `${wiped.label} lost its disk`;
  const needs = `needs "${repairCommand(wiped)}"`;
  if (!mayAct(facts)) return [`${fact}, and ${needs}`, `${wiped.label} ${needs}`];
  // The repair needs a client and a quorum, and the leader must have heard from the new disk.
  const { faultSettings, nodes } = facts.cluster;
  const isHindered = hasFaults(faultSettings) || [...nodes.values()].some(isHalted);
  const advice = repairAdvice(wiped, facts, isHindered ? 'end the faults, then ' : '');
  const starts = [`${fact}. To let it vote again, `, `${fact}: `, `to repair ${wiped.label}, `, ''];
  return [...starts.map((start) => start + advice), `${wiped.label} ${needs}`];
}

/** At the trace level `counters`, the run shows a wipe, but not who the members are. */
function unseenRepairTexts({ cluster }: AdvisedFacts): readonly string[] {
  if (cluster.preset?.trace !== 'counters') return [];
  const wiped = [...cluster.nodes.values()].find((node) => node.roles.includes('replica') && !node.hasOriginalDisk);
  if (wiped === undefined) return [];
  const text = `${wiped.label} votes only after "${repairCommand(wiped)}"`;
  return [`${text}, if a quorum still has its disks`, text];
}

/** What the cluster would be left with if this node were wiped. Null if there is nothing to do about it. */
export function wipeOutlook(node: NodeView, facts: RunFacts): string | null {
  const repair = `type ":${repairCommand(node)}"`;
  // Counts do not show which disks are those of the members.
  if (facts.cluster.preset?.trace === 'counters' && node.roles.includes('replica'))
    return `If a quorum still has its disks, ${repair} to let it vote again.`;
  const loss = diskLossOf(facts.cluster, node);
  if (loss === null || !loss.nodes.some((each) => each.node === node.node)) return null;
  switch (loss.outlook) {
    case 'repairable':
      return `To let it vote again, ${repair}.`;
    case 'tolerated':
      return null;
    case 'too-few':
      return `Without ${labelsOf(loss)}, too few disks are left, and no repair can work. Then ${newRunAdvice(facts)}.`;
    case 'no-cluster':
      return `No other replica knows the members yet, so no cluster can form. Then ${newRunAdvice(facts)}.`;
  }
}

const labelsOf = ({ nodes }: DiskLoss): string => formatList(nodes.map(({ label }) => label));

const unrepairedOf = ({ nodes }: DiskLoss, { cluster: { logView } }: AdvisedFacts): NodeView | undefined =>
  nodes.find(
    ({ node, roles, replica }) =>
      logView !== null &&
      roles.includes('replica') &&
      membershipStatusOf(node, replica?.diskId ?? null, logView) === 'wiped',
  );

/** Beside replicas that were started by hand, the dashboard may have no client to send the command through. */
function repairAdvice(wiped: NodeView, { cluster }: AdvisedFacts, first = ''): string {
  if (!cluster.isManuallyStarted) return `${first}type ":${repairCommand(wiped)}"`;
  const isSomeUnheard = [...cluster.nodes.values()].some(
    ({ roles, processState }) => roles.includes('replica') && processState === 'unheard',
  );
  const command = repairCommand({ label: String(wiped.node) });
  return `${isSomeUnheard ? 'with all replicas up, ' : first}type "${command}" in a client`;
}

const mayAct = ({ mayControl, viewedEvent }: AdvisedFacts): boolean =>
  mayControl === true && viewedEvent?.isPast !== true;

const isAttached = ({ kind, ownsProcesses }: AdvisedFacts): boolean => kind === 'live' && !ownsProcesses;

const newRunAdvice = (facts: AdvisedFacts): string =>
  isAttached(facts) ? 'start a new cluster, and attach again' : 'press S to start the run again';
