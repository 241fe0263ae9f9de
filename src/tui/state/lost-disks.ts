/** A lost disk is the one fault that H cannot end. This says what helps instead, before the wipe and after it. */
import { asSentence } from '../../faults/grammar/fault-command.js';
import { type DiskLoss, diskLossOf, repairCommand } from '../../views/cluster/disk-loss.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { formatList } from '../../views/words/words.js';
import type { RunFacts } from './facts.js';

/** Returns null if no node has lost its say with its disk. */
export function lostDiskAdvice(facts: RunFacts): string | null {
  const loss = diskLossOf(facts.cluster);
  if (loss === null) return null;
  const { nodes, outlook } = loss;
  const fact = `H cannot bring back the ${nodes.length === 1 ? 'disk' : 'disks'} of ${labelsOf(loss)}.`;
  if (!facts.mayControl) return fact;
  if (outlook === 'repairable') return `${fact} Press p, and type: ${repairCommand(nodes[0])}`;
  if (outlook === 'tolerated') return `${fact} The others suffice${isAttached(facts) ? '' : '; S starts again'}.`;
  return `${fact} ${outlook === 'no-cluster' ? 'No cluster can form. ' : ''}${asSentence(newRunAdvice(facts))}`;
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

const isAttached = ({ kind, ownsProcesses }: RunFacts): boolean => kind === 'live' && !ownsProcesses;

const newRunAdvice = (facts: RunFacts): string =>
  isAttached(facts) ? 'start a new cluster' : 'press S to start the run again';
