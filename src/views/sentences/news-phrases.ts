/** Says in one sentence what the newest step has changed, and why. */
import { haveSameItems } from '../../collections/same-items.js';
import type { NodeId } from '../../paxos/ballot.js';
import { protocolViews } from '../../protocols/views.js';
import { formatBallotIn, type ShownRun } from '../cluster/node-cells.js';
import { labelIn } from '../cluster/outcome.js';
import type { Change, NewsItem } from '../trace/news.js';
import type { Phrase } from '../words/phrase.js';
import { formatNodes } from '../words/words.js';
import { type ChangeOf, nameOf, sendersOf, type Telling } from './plain-news.js';

/** The changes that the sentence tells of; empty if nothing has happened, or the trace has no steps. */
export const newestStepOf = ({ cluster }: ShownRun): readonly NewsItem[] =>
  stillCurrent(cluster.activity?.news.items ?? [], cluster);

/** The changes of the newest turn of events. */
export const newestTurnOf = ({ cluster }: ShownRun): readonly NewsItem[] =>
  stillCurrent(cluster.activity?.news.turn ?? [], cluster);

const stillCurrent = (items: readonly NewsItem[], cluster: ShownRun['cluster']): readonly NewsItem[] =>
  items.filter(({ change }) => protocolViews[cluster.protocol].news.isOutdated?.(change, cluster) !== true);

/** More nodes than this are counted. */
const namedMax = 3;

/** `namedSlot` is the slot that the row names before the sentence, which does not repeat it. */
export function newsPhrase(step: readonly NewsItem[], run: ShownRun, namedSlot?: number): Phrase {
  const last = step.at(-1);
  if (last === undefined) return [];
  const { news } = protocolViews[run.cluster.protocol];
  const label = (node: NodeId): string => labelIn(run, node);
  const namesOf = (all: readonly NodeId[]): string =>
    all.length > namedMax ? `${all.length} nodes` : formatNodes(all, label);
  const alike = withSameSenders(
    step.filter((item) => isAlike(item, last, run)),
    last,
  );
  const nodes = [...new Set(alike.flatMap(({ node }) => node ?? []))];
  return phraseOf(last.change.type, last.change, {
    run,
    news,
    namedSlot,
    step,
    alike,
    nodes,
    label,
    namesOf,
    node: last.node === null ? '' : label(last.node),
    who: (one, several) => `${namesOf(nodes)} ${nodes.length === 1 ? one : several}`,
    ballotText: (ballot) => formatBallotIn(run, ballot),
    value: (stored) => [{ value: news.valueText(stored, run) }],
  });
}

const phraseOf = <Type extends Change['type']>(type: Type, change: ChangeOf<Type>, telling: Telling): Phrase =>
  telling.news.words[type]?.(change, telling) ?? [];

/** Whether two changes of one type can share a sentence. */
function isAlike({ change, node }: NewsItem, last: NewsItem, run: ShownRun): boolean {
  if (change.type === 'restarts' && change.forgotten !== null) return node === last.node;
  return subjectOf(change, run) === subjectOf(last.change, run);
}

/** "r1 and r2 get a command from c3 and c4" says that each gets one from each. So other receivers are left out. */
function withSameSenders(alike: readonly NewsItem[], last: NewsItem): readonly NewsItem[] {
  if (last.change.type !== 'receives') return alike;
  const sendersTo = ({ node }: NewsItem): readonly NodeId[] => sendersOf(alike.filter((item) => item.node === node));
  const senders = sendersTo(last);
  return alike.filter((item) => haveSameItems(sendersTo(item), senders));
}

function subjectOf(change: Change, run: ShownRun): string {
  if (change.type === 'receives') return protocolViews[run.cluster.protocol].news.gistOf(change, run);
  if (change.type === 'resends') return nameOf(change.message);
  if (change.type === 'gives-up') return `${change.peer} ${change.next}`;
  if (change.type === 'restarts') return `${change.hasDisk} ${change.forgotten === null}`;
  if ('higher' in change) return [change.ballot, change.higher].map((each) => formatBallotIn(run, each)).join();
  if ('ballot' in change) return formatBallotIn(run, change.ballot);
  if (!('proposal' in change)) return '';
  const { decree, proposal } = change;
  const vote = change.type === 'votes' ? `${change.first} ${formatBallotIn(run, proposal.ballot)}` : '';
  const belief = 'belief' in change ? change.belief : undefined;
  const ground = belief?.type === 'too-few-votes' ? `${belief.voters.length} ${belief.pretenders}` : belief?.type;
  return `${decree} ${vote} ${ground} ${proposal.value}`;
}
