/** A lost disk is the one fault that H cannot end. This says what helps instead. */
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import { type ClusterView, currentConfiguration, hasLostVote, type NodeView } from '../../views/trace/node-view.js';
import { formatList } from '../../views/words/words.js';
import { nodesOf, type RunFacts } from './facts.js';

/** Returns null if no node has lost its say with its disk. */
export function lostDiskAdvice(facts: RunFacts): string | null {
  const { cluster } = facts;
  const lost = nodesOf(facts).filter((node) => hasLostVote(node, cluster));
  const [first] = lost;
  if (first === undefined) return null;
  const disks = `the ${lost.length === 1 ? 'disk' : 'disks'} of ${formatList(lost.map(({ label }) => label))}`;
  const fact = `H cannot bring back ${disks}.`;
  if (!facts.mayControl) return fact;
  const isAttached = facts.kind === 'live' && !facts.ownsProcesses;
  if (!areEnoughLeft(lost, cluster))
    return `${fact} ${isAttached ? 'Start a new cluster' : 'Press S to start the run again'}.`;
  if (!first.roles.includes('replica')) return `${fact} The others suffice${isAttached ? '' : '; S starts again'}.`;
  return `${fact} Press p, and type: members remove ${first.node} add ${first.node}`;
}

function areEnoughLeft(lost: readonly NodeView[], { preset, logView }: ClusterView): boolean {
  if (preset === null) return false;
  const left = (ids: readonly number[]): number => ids.filter((id) => !lost.some(({ node }) => node === id)).length;
  if (logView === null) {
    const { phase1, phase2 } = singleDecreeQuorums(preset.configuration);
    return left(preset.configuration.proposers) > 0 && left(preset.configuration.acceptors) >= Math.max(phase1, phase2);
  }
  const configuration = currentConfiguration(logView);
  return configuration !== null && left(configuration.members.map(({ node }) => node)) >= configuration.quorums.phase2;
}
