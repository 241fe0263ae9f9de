/**
 * The newest changes that matter in a run, as data: who promised, voted, adopted, led, decided or died. Housekeeping is
 * no news. views/sentences/news-phrases.ts puts the newest step into words.
 */
import type { PaceName } from '../../faults/pace.js';
import type { FaultSettings } from '../../faults/settings.js';
import { type Ballot, compareBallots, type NodeId, type Proposal } from '../../paxos/ballot.js';
import type { Effect, Timer } from '../../paxos/effect.js';
import { isElectionMessage, type Message } from '../../paxos/message.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { readDisk, readEffect } from './step-events.js';
import { isPartOfWave, StepFinder } from './steps.js';
import type { TypedCommand, TypedValue } from './typed-request.js';

/** `decree` is a decree or a slot. */
type Valued = { readonly decree: number; readonly proposal: Proposal };
/** The highest vote that the promises for a ballot have reported. */
type Report = { readonly from: NodeId; readonly vote: Proposal };

/** `sent` is the first message that the receiver sends because of it. */
export type Arrival = { readonly from: NodeId; readonly message: Message; readonly sent: Message | null };

export type Change = Readonly<
  | { type: 'starts' | 'wakes' | 'elects' | 'elected' | 'misses-leader' | 'ends' | 'paused' | 'resumed' }
  | ({ type: 'receives' } & Arrival)
  | { type: 'resends'; message: Message }
  | { type: 'opens'; decree: number }
  | { type: 'submits'; decree: number; value: string; proposer: NodeId; clientCount: number }
  | { type: 'asks'; operation: string }
  | { type: 'is-answered'; result: string }
  | { type: 'serves-read' }
  | { type: 'gives-up'; peer: NodeId; next: NodeId | null }
  | { type: 'prepares'; decree?: number; ballot: Ballot; wish: string | null; beatenBy: Ballot | null }
  | { type: 'promises'; decree?: number; ballot: Ballot; vote: Proposal | null }
  | { type: 'refuses' | 'backs-off'; decree?: number; ballot: Ballot; higher: Ballot }
  | ({ type: 'proposes' | 'adopts'; wish: string | null; report: Report | null; from: Ballot | null } & Valued)
  | ({ type: 'votes' | 'is-told' | 'counts' } & Valued)
  | { type: 'leads'; ballot: Ballot; promises: readonly NodeId[] }
  | { type: 'restarts'; hasDisk: boolean; forgotten: { promise: Ballot } | { vote: Proposal } | null }
  | { type: 'faults'; settings: FaultSettings }
>;

/** `node` is null for a change of the whole cluster. `event` counts all records, `sequence` those of one node. */
export type NewsItem = {
  readonly node: NodeId | null;
  readonly event: number;
  readonly sequence: number;
  readonly change: Change;
};

/** Of all that one step changes, the last of these tells most. */
// biome-ignore format: a list in one order reads best as a paragraph.
const typesByRank: readonly Change['type'][] = [
  'wakes', 'resends', 'receives', 'starts', 'elects', 'elected', 'opens', 'is-told', 'asks', 'submits', 'is-answered',
  'serves-read', 'misses-leader', 'prepares', 'refuses', 'promises', 'backs-off', 'gives-up', 'proposes', 'votes',
  'counts', 'leads', 'adopts', 'faults', 'resumed', 'paused', 'ends', 'restarts',
];
const ranks = new Map(typesByRank.map((type, rank) => [type, rank]));
const rankOf = ({ type }: Change): number => ranks.get(type) ?? 0;

/** What happens to the cluster from outside. Of these changes, the newest tells most. */
const isFromOutside = (change: Change): boolean => rankOf(change) >= (ranks.get('faults') ?? 0);

const isTurn = ({ type }: Change): boolean => type === 'leads' || type === 'adopts';

/** The timers on which a node repeats a message that has found no answer. */
// biome-ignore format: a list reads best as a paragraph.
const resendTimers: ReadonlySet<Timer['type']> = new Set([
  'request-retry', 'phase-resend', 'decision-resend', 'scout-resend', 'commander-resend', 'snapshot-resend',
  'operation-retry', 'submit-resend', 'lead',
] as const);

/** More than one wave brings in the largest preset. */
const itemsMax = 48;

/** What a proposer of single decrees has been asked for, and what the promises for its ballot have reported. */
type Proposing = {
  readonly decree: number;
  readonly wish: string | null;
  readonly ballot: Ballot | null;
  readonly report: Report | null;
  /** The ballot for which it has given up its newest one. */
  readonly beatenBy: Ballot | null;
};

export type Voter = { readonly promisedBallot: Ballot | null; readonly acceptedProposal: Proposal | null };

export type NewsCluster = {
  readonly protocol: Protocol;
  readonly pace: PaceName;
  readonly decree: number;
  readonly nodes: ReadonlyMap<NodeId, Voter>;
  readonly faultSettings: FaultSettings | null;
  readonly typedValue: TypedValue | null;
  readonly typedCommand: TypedCommand | null;
};

export class News {
  /** Whether something has happened to the cluster since the newest typed request came to its end. */
  isTypedRequestOld = false;
  /** The most telling changes of the newest step that has any: all of one type, the oldest first. */
  items: NewsItem[] = [];
  private readonly steps = new StepFinder();
  private event = 0;
  private readonly proposing = new Map<NodeId, Proposing>();
  /** The clients that have submitted a value for the decree of the newest submission. */
  private submitted: { readonly decree: number; readonly clients: readonly NodeId[] } = { decree: 0, clients: [] };

  fork(): News {
    return forkInto(new News(), this);
  }

  /** Takes the records in the order of time, each with its running time, and the cluster before the record. */
  fold(record: TraceRecord, cluster: NewsCluster): void {
    const event = ++this.event;
    const matters = this.steps.fold(record, record.atMs);
    const change = record.kind === 'step' ? this.#changeOfStep(record, cluster) : changeOfRecord(record, cluster);
    const inputType = record.kind === 'step' ? record.input.type : null;
    if (inputType === 'propose' || record.kind === 'decree') this.isTypedRequestOld = false;
    else if (inputType === 'load' || (change !== null && isFromOutside(change)))
      this.isTypedRequestOld ||= hasTypedRequestEnded(cluster);
    if (change === null || (!matters && record.kind === 'step' && inputType !== 'boot')) return;
    if (cluster.protocol === 'decrees' && (decreeOf(change) ?? cluster.decree) < cluster.decree) return;
    const node = record.kind === 'process' ? record.subject : record.node;
    this.#add({ node, event, sequence: record.sequence, change }, cluster.pace);
  }

  #add(item: NewsItem, pace: PaceName): void {
    const { first } = this.steps;
    const best = this.items.at(-1);
    if (best !== undefined && best.event >= first) {
      const order = rankOf(item.change) - rankOf(best.change);
      // Without delays, as in a scenario, messages come in no waves. So a change yields only to a new leader or value.
      const mayYield = pace !== 'full' || 'message' in item.change || isTurn(best.change);
      if (order < 0 && mayYield && !isFromOutside(item.change)) return;
      if (order === 0) {
        while ((this.items[0]?.event ?? first) < first || this.items.length >= itemsMax) this.items.shift();
        this.items.push(item);
        return;
      }
    }
    this.items = [item];
  }

  #changeOfStep(record: StepRecord, cluster: NewsCluster): Change | null {
    const { node, input, effects } = record;
    if (input.type === 'boot') {
      this.proposing.delete(node);
      if (input.incarnation > 1) return restartOf(record, input, cluster);
    }
    let best: Change | null = input.type === 'boot' ? { type: 'starts' } : null;
    if (input.type === 'message') {
      const { message, from } = input;
      // A node that restarts is told its role again. That must not hide what it has forgotten.
      const isNews = from !== node && isPartOfWave(message.type) && !isElectionMessage(message.type);
      if (isNews) best = { type: 'receives', from, message, sent: messagesOf(effects)[0] ?? null };
      if (message.type === 'request' || message.type === 'promise') this.#noteForProposer(node, from, message);
    } else if (input.type === 'timer' && resendTimers.has(input.timer.type)) {
      const message = messagesOf(effects).find(({ type }) => isPartOfWave(type));
      if (message !== undefined) best = { type: 'resends', message };
    } else if (input.type === 'timer' && cluster.protocol === 'own') best = { type: 'wakes' };
    for (const effect of effects) {
      const change = this.#changeOfEffect(effect, record, cluster);
      if (change !== null && (best === null || rankOf(change) >= rankOf(best))) best = change;
    }
    return best;
  }

  #noteForProposer(node: NodeId, from: NodeId, message: ProposerMessage): void {
    const { decree } = message;
    if (decree < (this.proposing.get(node)?.decree ?? 0)) return;
    const known = this.#proposingOf(node, decree);
    if (message.type === 'request') {
      this.proposing.set(node, { ...known, wish: known.wish ?? message.value });
      return;
    }
    const { ballot, accepted: vote } = message;
    const order = known.ballot === null ? 1 : compareBallots(ballot, known.ballot);
    if (order < 0) return;
    const report = order > 0 ? null : known.report;
    const isHigher = vote !== null && (report === null || compareBallots(vote.ballot, report.vote.ballot) > 0);
    this.proposing.set(node, { ...known, ballot, report: isHigher ? { from, vote } : report });
  }

  #noteBeaten(node: NodeId, decree: number, beatenBy: Ballot | null): void {
    if (decree >= (this.proposing.get(node)?.decree ?? 0))
      this.proposing.set(node, { ...this.#proposingOf(node, decree), beatenBy });
  }

  #proposingOf(node: NodeId, decree: number): Proposing {
    const known = this.proposing.get(node);
    return known?.decree === decree ? known : { decree, wish: null, ballot: null, report: null, beatenBy: null };
  }

  #changeOfEffect(effect: Effect, record: StepRecord, cluster: NewsCluster): Change | null {
    const { node } = record;
    switch (effect.type) {
      case 'send':
        return changeOfSend(effect.message, record, cluster);
      case 'persist': {
        const event = readEffect(effect);
        if (event.type === 'began-round' && event.decree !== null) {
          const { decree, round } = event;
          const { wish, beatenBy } = this.#proposingOf(node, decree);
          this.#noteBeaten(node, decree, null);
          return { type: 'prepares', decree, ballot: { round, node }, wish, beatenBy };
        }
        // Votes and promises of single decrees count when they are sent: a broken acceptor may skip the write.
        if (cluster.protocol === 'decrees' || !isAnswerToOther(record)) return null;
        if (event.type === 'promised') return { type: 'promises', ballot: event.ballot, vote: null };
        if (event.type !== 'accepted') return null;
        const { ballot, first, values } = event;
        return { type: 'votes', decree: first + values.length - 1, proposal: { ballot, value: values.at(-1) ?? '' } };
      }
      case 'propose': {
        const { decree, proposal, adoptedFrom: from } = effect;
        const { wish, ballot, report } = this.#proposingOf(node, decree);
        const isOfBallot = ballot !== null && compareBallots(ballot, proposal.ballot) === 0;
        const type = from === null ? 'proposes' : 'adopts';
        return { type, decree, proposal, from, wish, report: isOfBallot ? report : null };
      }
      case 'chosen':
        return { type: 'counts', decree: effect.decree, proposal: effect.proposal };
      case 'decide':
        return { type: effect.counted ? 'counts' : 'is-told', decree: effect.decree, proposal: effect.proposal };
      case 'preempted': {
        const { decree, ballot, by: higher } = effect;
        if (cluster.protocol === 'decrees') this.#noteBeaten(node, decree, higher);
        return { type: 'backs-off', decree, ballot, higher };
      }
      case 'submit': {
        const { decree, value, proposer } = effect;
        const others = this.submitted.decree === decree ? this.submitted.clients.filter((each) => each !== node) : [];
        this.submitted = { decree, clients: [...others, node] };
        return { type: 'submits', decree, value, proposer, clientCount: others.length + 1 };
      }
      case 'failover':
        return { type: 'gives-up', peer: effect.from, next: effect.to };
      case 'suspect':
        return { type: 'gives-up', peer: effect.node, next: null };
      case 'elected':
        return { type: 'elected' };
      case 'scout':
        return { type: 'prepares', ballot: effect.ballot, wish: null, beatenBy: null };
      case 'adopted':
        return { type: 'leads', ballot: effect.ballot, promises: effect.promises };
      case 'invoke':
        return { type: 'asks', operation: effect.operation };
      case 'respond':
        // A broadcast only acknowledges, and a hosted client also responds when it gives up.
        return record.input.type === 'message' && cluster.protocol !== 'broadcast'
          ? { type: 'is-answered', result: effect.result }
          : null;
      case 'read-served':
        return { type: 'serves-read' };
      default:
        return null;
    }
  }
}

type ProposerMessage = Extract<Message, { type: 'request' | 'promise' }>;

const messagesOf = (effects: readonly Effect[]): readonly Message[] =>
  effects.filter((effect) => effect.type === 'send').map(({ message }) => message);

/** A leader's promise and vote for its own ballot go without saying. */
const isAnswerToOther = ({ node, input }: StepRecord): boolean => input.type === 'message' && input.from !== node;

function changeOfSend(message: Message, record: StepRecord, { nodes }: NewsCluster): Change | null {
  const isKnown = (ballot: Ballot, known: Ballot | null | undefined): boolean =>
    known != null && compareBallots(ballot, known) === 0;
  switch (message.type) {
    case 'token':
      return { type: 'elects' };
    case 'pre-vote':
      return { type: 'misses-leader' };
    case 'promise': {
      const { decree, ballot, accepted: vote } = message;
      return isKnown(ballot, nodes.get(record.node)?.promisedBallot)
        ? null
        : { type: 'promises', decree, ballot, vote };
    }
    case 'accepted': {
      const { decree, proposal } = message;
      const isRepeat = isKnown(proposal.ballot, nodes.get(record.node)?.acceptedProposal?.ballot);
      return isRepeat ? null : { type: 'votes', decree, proposal };
    }
    case 'rejected':
      return { type: 'refuses', decree: message.decree, ballot: message.ballot, higher: message.promised };
    case 'slot-rejected':
      return { type: 'refuses', ballot: message.ballot, higher: message.promised };
    default:
      return null;
  }
}

/** Compares what the node had promised and voted for with what it finds on its disk. */
function restartOf(
  { node }: StepRecord,
  { canVote, recovered }: Extract<StepRecord['input'], { type: 'boot' }>,
  { nodes, decree }: NewsCluster,
): Change {
  const { promisedBallot: promise = null, acceptedProposal: vote = null } = nodes.get(node) ?? {};
  const stored = readDisk(recovered).flatMap((event) =>
    (event.type === 'promised' || event.type === 'accepted') && (event.decree ?? decree) === decree ? [event] : [],
  );
  const holds = (ballot: Ballot, events: typeof stored): boolean =>
    events.some((event) => compareBallots(event.ballot, ballot) >= 0);
  const votes = stored.filter(({ type }) => type === 'accepted');
  const lostVote = vote === null || holds(vote.ballot, votes) ? null : { vote };
  const lostPromise = promise === null || holds(promise, stored) ? null : { promise };
  return { type: 'restarts', hasDisk: canVote, forgotten: lostVote ?? lostPromise };
}

function changeOfRecord(record: TraceRecord, { faultSettings }: NewsCluster): Change | null {
  if (record.kind === 'decree') return { type: 'opens', decree: record.decree };
  if (record.kind === 'faults')
    return hasFaults(record.settings) || hasFaults(faultSettings)
      ? { type: 'faults', settings: record.settings }
      : null;
  if (record.kind !== 'process') return null;
  const { type } = record.event;
  return type === 'exited' ? { type: 'ends' } : type === 'paused' || type === 'resumed' ? { type } : null;
}

export const hasFaults = (settings: FaultSettings | null): boolean =>
  settings !== null && settings.rules.length + settings.groups.length > 0;

const hasTypedRequestEnded = ({ typedValue, typedCommand }: NewsCluster): boolean =>
  typedValue?.outcome != null ||
  (typedCommand !== null && (typedCommand.answer !== null || typedCommand.refusal !== null));

/** The decree or slot that a change is about, if it is about one. */
export function decreeOf(change: Change): number | undefined {
  const subject = 'message' in change ? change.message : change;
  return 'decree' in subject ? subject.decree : undefined;
}
