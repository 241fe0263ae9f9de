/** What a log can still answer under the faults in force, and which replicas cannot catch up. */
import type { NodeId } from '../../../paxos/ballot.js';
import { answersOf, commandsOf } from '../../../paxos/encoding/command.js';
import { nodesAs, type Prospects, typedCommandOf, waitingClients } from '../../../views/cluster/awaited.js';
import { diskLossOf } from '../../../views/cluster/disk-loss.js';
import { arrivingFlights, type Links, type SentVote, votesOnTheirWay } from '../../../views/cluster/links.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import type { ClientRequest } from '../../../views/requests/request.js';
import { membershipStatusOf } from '../../../views/trace/node-view.js';
import { currentProposal } from '../../../views/trace/slots.js';
import { ableVoters, appliedBelow, arrivingVoters, mayCountQuorum, mayLead } from '../../slots/view/prospects.js';
import { slotQuorums } from '../../slots/view/standing.js';
import { isMembersOperation } from '../core/membership/membership.js';

/** Each frame searches so many of the newest slots for the commands that wait. */
const searchedSlotsMax = 64;

export const logProspects: Prospects = {
  mayAnswer(request, run, links) {
    if (isAnswerOnItsWay(request, run, links)) return true;
    if (!mayBootstrap(run, links)) return false;
    const voters = ableVoters(run);
    const leaders = voters.filter((node) => mayLead(node, run, links) || mayResume(node, run));
    const sent = votesOnTheirWay({ type: 'slot-accepted', voters, counters: (leader) => [leader] }, run, links);
    return waitingClients(request, run).some((client) =>
      slotsOfWaiting(client, request, run).some((placed) =>
        mayBeServed({ ...placed, client, leaders, sent }, run, links),
      ),
    );
  },

  leftBehind(run, links) {
    const replicas = nodesAs('replica', run);
    return replicas.filter((node) => {
      const ahead = replicas.filter((other) => links.runs(other) && appliedBelow(other, run) > appliedBelow(node, run));
      if (ahead.length === 0 || membershipStatusOf(node, null, logViewOf(run)) === 'removed') return false;
      return !ahead.some((other) => links.answers(node, other, ['catch-up', 'decisions']));
    });
  },
};

/** To `request`, or without one, to any that waits. */
function isAnswerOnItsWay(request: ClientRequest | null, run: DecidingRun, links: Links): boolean {
  return arrivingFlights(['client-reply'], run).some(({ to, message }) => {
    const answers = message.type === 'client-reply' && links.runs(to) ? answersOf(message.answers) : null;
    const answered = answers?.flatMap(({ sequence }) => run.cluster.requests.waitingAs(to, sequence) ?? []) ?? [];
    return answered.some(({ id }) => request === null || id === request.id);
  });
}

/** The first member creates the cluster, once all others have answered it. */
function mayBootstrap(run: DecidingRun, links: Links): boolean {
  const { configurations, settings } = logViewOf(run);
  const [seed, ...others] = settings.members;
  if (diskLossOf(run.cluster)?.outlook === 'no-cluster') return false;
  // Counts do not show the configurations.
  if (configurations.length > 0 || seed === undefined || run.cluster.preset?.trace === 'counters') return true;
  const own = run.cluster.nodes.get(seed);
  const awaited = own?.replica?.nodesBlockingStart ?? [];
  return (
    links.runs(seed) &&
    (awaited.length > 0 ? awaited : others).every((node) =>
      links.answers(seed, node, ['bootstrap-probe', 'bootstrap-empty']),
    )
  );
}

/** A leader that has stepped down needs no promises to go on with its old ballot. */
const mayResume = (node: NodeId, { cluster }: DecidingRun): boolean =>
  cluster.nodes.get(node)?.replica?.hasLed === true;

/** `slot` is null if it is not known. */
type Placed = { readonly slot: number | null; readonly isChange: boolean };

/** The slots of the client's waiting requests, or of `only`. */
function slotsOfWaiting(client: NodeId, only: ClientRequest | null, run: DecidingRun): readonly Placed[] {
  const { slots, cluster } = run;
  const typed = typedCommandOf(only, run);
  if (typed !== null) return [{ slot: typed.slot, isChange: isMembersOperation(only?.text ?? '') }];
  const found = new Map<number, Placed>();
  const last = slots.lastSlot ?? -1;
  for (let slot = last; slot > last - searchedSlotsMax && slot >= slots.firstSlot; slot--) {
    const view = slots.slotAt(slot);
    for (const { session, sequence, operation } of commandsOf((view && currentProposal(view)?.value) ?? '') ?? []) {
      const request = slots.clientOf(session) === client ? cluster.requests.waitingAs(client, sequence) : null;
      if (request?.text === operation && (only === null || only.id === request.id))
        found.set(request.id, { slot, isChange: isMembersOperation(operation) });
    }
  }
  const count = only === null ? cluster.requests.countsOf(client).waiting : 1;
  const bySlot = new Map([...found.values()].map((placed) => [placed.slot, placed]));
  return [...bySlot.values(), ...(found.size < Math.max(1, count) ? [{ slot: null, isChange: false }] : [])];
}

type Service = Placed & {
  readonly client: NodeId;
  readonly leaders: readonly NodeId[];
  readonly sent: readonly SentVote[];
};

function mayBeServed({ client, slot, isChange, leaders, sent }: Service, run: DecidingRun, links: Links): boolean {
  const replicas = nodesAs('replica', run);
  const voters = ableVoters(run);
  /** Directly, or through a replica that forwards. */
  const isReached = (server: NodeId, type: 'client-request' | 'read'): boolean =>
    replicas.some((via) => links.passes(client, via, type) && links.passes(via, server, type));
  const isHeard = (server: NodeId): boolean =>
    links.passes(server, client, 'client-reply') ||
    replicas.some(
      (via) =>
        links.passes(via, client, 'client-reply') &&
        (links.passes(client, via, 'client-request') || links.passes(client, via, 'read')) &&
        (links.passes(server, via, 'client-reply') || mayLearnFrom(server, via)),
    );
  const mayLearnFrom = (server: NodeId, node: NodeId): boolean =>
    replicas.some((via) => links.passes(server, via, 'decisions') && links.passes(via, node, 'decisions'));
  const mayDecide = (leader: NodeId): boolean => {
    const coming = voters.filter((voter) => links.answers(leader, voter, ['slot-accept', 'slot-accepted']));
    const arriving = slot === null ? [] : arrivingVoters({ counter: leader, slot }, sent, run);
    return mayCountQuorum(leader, [...coming, ...arriving], run);
  };
  const mayRead = (leader: NodeId): boolean =>
    voters.filter((voter) => links.answers(leader, voter, ['heartbeat', 'replica-status'])).length >=
    slotQuorums(run).phase2;
  const heard = leaders.filter(isHeard);
  // A request without a slot may be a read.
  if (slot === null)
    return heard.some(
      (node) => (isReached(node, 'client-request') && mayDecide(node)) || (isReached(node, 'read') && mayRead(node)),
    );
  // Any replica answers a command that it has applied, even without a quorum. A change of members needs a leader.
  const answering = isChange ? leaders.filter((node) => mayLead(node, run, links) || mayRead(node)) : replicas;
  return heard.some(mayDecide) || answering.some((node) => appliedBelow(node, run) > slot && isHeard(node));
}
