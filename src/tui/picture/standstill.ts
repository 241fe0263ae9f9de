/** The badges of a cluster that gets nowhere: BLOCKED if a request needs a repair, and NO QUORUM while none waits. */
import { protocolViews } from '../../protocols/views.js';
import { linksOf } from '../../views/cluster/links.js';
import type { ClientRequest } from '../../views/requests/request.js';
import { lacksAcceptors, obstacleCause, quorumLossText } from '../../checker/blocked/obstacle-text.js';
import type { Obstacle } from '../../checker/verdict/obstacle.js';
import { protocolLayouts } from '../../protocols/layouts.js';
import type { DecidingRun, DecisionState } from '../../views/cluster/outcome.js';
import { type ClusterView, hasLostVote, isAlive, type NodeView } from '../../views/trace/node-view.js';
import { withoutDiskIds } from '../../views/words/log-words.js';
import { formatCount } from '../../views/words/words.js';
import { widthOf } from '../terminal/width.js';
import { waitingRequests } from './waiting.js';

/** Returns the badge that takes the place of `state`, or null if `state` stays. */
export function standstillState(obstacle: Obstacle, state: DecisionState, run: DecidingRun): DecisionState | null {
  const { cluster } = run;
  const cause = obstacleCause(obstacle);
  const isDecree = protocolLayouts[cluster.protocol].unit === 'decree';
  if (state.kind === 'wrong' || (isDecree && state.kind === 'decided') || isOrdinary(cause, cluster)) return null;
  const waiting = waitingRequests(cluster);
  const text = isDecree ? waitingValuesText(cluster, state) : (waiting?.text ?? null);
  if (text !== null && needsRepair(cause, waiting?.isNamed === true ? waiting.request : null, run))
    return { kind: 'blocked', word: 'BLOCKED', values: [text] };
  const lacksQuorum = quorumLossText(cause) !== null || cause.kind === 'all-lost';
  if (lacksQuorum && text === null) return { kind: 'no-quorum', word: 'NO QUORUM', values: [] };
  // A cluster that can decide nothing new keeps its state, but not in green.
  return lacksQuorum || cause.kind === 'no-broadcast-proposer' ? { ...state, kind: 'open' } : null;
}

/** An obstacle of the cluster need not be in the way of this request. Null stands for all that wait. */
function needsRepair(obstacle: Obstacle, request: ClientRequest | null, run: DecidingRun): boolean {
  const { cluster } = run;
  const links = linksOf(cluster);
  if (obstacle.kind === 'stall' || obstacle.kind === 'lying-disk') return true;
  if (obstacle.kind === 'change-delayed' && withoutDiskIds(obstacle.change) === withoutDiskIds(request?.text ?? '')) {
    const { leader } = cluster;
    const silent = [...cluster.nodes.values()].filter(({ label }) => obstacle.silent.includes(label));
    const mayReply = (each: NodeView): boolean =>
      leader === null ||
      (!hasLostVote(each, cluster) && links.answers(leader, each.node, ['heartbeat', 'replica-status']));
    if (!silent.some(mayReply)) return true;
  }
  return protocolViews[cluster.protocol].prospects?.mayAnswer(request, run, links) !== true;
}

/** A cluster without any fault also meets some obstacles: its nodes start one by one, and its proposers compete. */
function isOrdinary(obstacle: Obstacle, { nodes }: ClusterView): boolean {
  const isWhole = ![...nodes.values()].some(hasDroppedOut);
  switch (obstacle.kind) {
    case 'duel':
      return true;
    case 'no-value':
      return false;
    case 'bootstrap':
      return isWhole && obstacle.cutOff === null;
    case 'members-unknown':
    case 'no-replica-reports':
    case 'no-node-reports':
      return isWhole;
    default:
      return (
        isWhole &&
        !lacksAcceptors(obstacle) &&
        'unavailable' in obstacle &&
        obstacle.unavailable.every(({ why }) => why === 'not-started' || why === 'not-reporting')
      );
  }
}

/** Whether a node other than a client has run, and is now paused, dead or silent. */
const hasDroppedOut = (node: NodeView): boolean =>
  !node.roles.includes('client') && (node.processState === 'paused' || (!isAlive(node) && node.exitReason !== null));

/** The badge cuts a longer text at 80 columns. */
const namedRivalsWidthMax = 20;

/**
 * The values that can still win: the chosen one, or else those that running clients ask for and running proposers were
 * given. Two short rivals are named, and others are counted. Null if no running client waits.
 */
function waitingValuesText({ nodes, activity, decree }: ClusterView, state: DecisionState): string | null {
  const running = [...nodes.values()].filter(({ processState }) => processState === 'up');
  const asked = running.flatMap(({ submittedValue }) => submittedValue ?? []);
  if (asked.length === 0) return null;
  if (state.kind === 'chosen') return state.values[0] ?? null;
  const given = running.flatMap(({ node }) => {
    const proposing = activity?.progressOf(node).proposing;
    return proposing?.decree === decree ? (proposing.own ?? []) : [];
  });
  const values = [...new Set([...given, ...asked])];
  const named = values.join(' or ');
  const isNamed = values.length === 1 || (values.length === 2 && widthOf(named) <= namedRivalsWidthMax);
  return isNamed ? named : formatCount(values.length, 'value');
}
