/** The pane that shows the throughput and latency of requests. */
import { pushAll } from '../../collections/long-lists.js';
import { workloadWords } from '../../views/words/log-words.js';
import { type RunFacts, nodesOf } from '../state/facts.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { formatThousands } from '../../views/words/words.js';
import { type Glyphs, dim, good, warn } from '../terminal/look.js';
import type { TitlePart } from './frame.js';
import { titleRow } from './list-pane.js';
import { alignLeft } from '../terminal/width.js';
import { formatDuration, formatRate } from '../../views/words/figures.js';
import { recentFigures } from '../../views/requests/shown-figures.js';
import type { RequestCounts } from '../../views/requests/request.js';

export const loadClientLabels = (nodes: readonly NodeView[]): readonly string[] =>
  nodes
    .filter(({ client, processState }) => client?.workload?.type === 'load' && processState === 'up')
    .map(({ label }) => label);

/** Number of rows for the pane: title, throughput and latency. */
export const trafficRowsWanted = 3;

const labelColumnWidth = 12;

/** Returns exactly `rows` rows. If there is only one row, it shows the throughput without a title. */
export const trafficRows = (facts: RunFacts, width: number, rows: number, glyphs: Glyphs): readonly string[] =>
  throughputRows(trafficTitle(facts, width, glyphs), facts, width, rows);

export function throughputRows(title: string, facts: RunFacts, width: number, rows: number): readonly string[] {
  const { traffic, elapsedMs, cluster } = facts;
  const { answersPerSecond, medianWaitMs, p99WaitMs } = recentFigures(facts);
  const isTold = cluster.requests.asked > 0 || (cluster.preset?.trace ?? 'steps') === 'steps';
  const row = (label: string, figure: string): string =>
    ` ${dim(alignLeft(label, labelColumnWidth))}${alignLeft(figure, width - 1 - labelColumnWidth)}`;
  const rate = isTold
    ? `${formatRate(answersPerSecond)} operations/s`
    : `${formatRate(traffic.slotsPerSecond(elapsedMs))} slots/s`;
  if (rows === 1) return [row('throughput', rate)];
  const noLatency = isTold ? 'no answer recently' : 'not recorded; use trace=steps';
  const latency =
    medianWaitMs === null ? noLatency : `p50 ${formatDuration(medianWaitMs)}, p99 ${formatDuration(p99WaitMs ?? 0)}`;
  return [title, row('throughput', rate), row('latency', latency)].slice(0, rows);
}

function trafficTitle(facts: RunFacts, width: number, glyphs: Glyphs): string {
  const { requests } = facts.cluster;
  const who = loadClientLabels(nodesOf(facts));
  const load = nodesOf(facts).find(({ label }) => label === who[0])?.client?.workload ?? null;
  const parts: TitlePart[] = [];
  const mayChange = facts.mayControl && facts.endReason === null;
  if (load === null) pushAll(parts, mayChange ? [{ text: 'press b to generate load', paint: dim }] : []);
  else {
    const text = `${who.join(' ')}: ${workloadWords(load)}${mayChange ? ' (b stops it)' : ''}`;
    parts.push({ text, paint: good });
  }
  if (load !== null && facts.clockState === null && facts.pace !== 'full') {
    parts.push({ text: `pace ${facts.pace}, + is faster`, paint: warn });
  }
  pushAll(parts, unansweredParts(requests));
  const rightText = `${formatThousands(requests.answered)} answered`;
  return titleRow({ name: 'Load', focused: false, parts, rightText, width, glyphs });
}

/** For a title: how many requests wait, and how many were given up. */
export const unansweredParts = ({ waiting, givenUp }: RequestCounts): readonly TitlePart[] => [
  ...(waiting === 0 ? [] : [{ text: `${formatThousands(waiting)} pending`, paint: warn }]),
  ...(givenUp === 0 ? [] : [{ text: `${formatThousands(givenUp)} given up`, paint: warn }]),
];
