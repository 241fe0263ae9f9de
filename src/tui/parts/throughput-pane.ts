/** The pane that shows the throughput and latency of requests. */
import { maxOf, pushAll } from '../../collections/long-lists.js';
import { workloadWords } from '../../views/words/log-words.js';
import { type RunFacts, nodesOf } from '../state/facts.js';
import { formatThousands } from '../../views/words/words.js';
import { type Glyphs, accent, dim, good, warn } from '../terminal/look.js';
import type { TitlePart } from './frame.js';
import { titleRow } from './list-pane.js';
import { alignLeft, padStyled, truncate, widthOf } from '../terminal/width.js';

export const loadClientLabels = (facts: RunFacts): readonly string[] =>
  nodesOf(facts)
    .filter(({ client, processState }) => client?.workload?.type === 'load' && processState === 'up')
    .map(({ label }) => label);

/** Number of rows for the pane: title, throughput and latency. */
export const trafficRowsWanted = 3;

const labelColumnWidth = 12;
const valueColumnWidth = 30;

/** Returns exactly `rows` rows. If there is only one row, it shows the throughput without a title. */
export const trafficRows = (facts: RunFacts, width: number, rows: number, glyphs: Glyphs): readonly string[] =>
  throughputRows(trafficTitle(facts, width, glyphs), facts, width, rows, glyphs);

export function throughputRows(
  title: string,
  facts: RunFacts,
  width: number,
  rows: number,
  glyphs: Glyphs,
): readonly string[] {
  if (rows === 0) return [];
  const { traffic, elapsedMs } = facts;
  const now = traffic.currentTraffic(elapsedMs);
  const columns = Math.max(0, width - 1 - labelColumnWidth - valueColumnWidth - 18);
  const seconds = traffic.lastSeconds(elapsedMs, columns);
  const isTold =
    traffic.invokedOperations > 0 ||
    facts.cluster.preset?.trace === undefined ||
    facts.cluster.preset.trace === 'steps';
  const rate = isTold ? `${rateText(now.operationsPerSecond)} operations/s` : `${rateText(now.slotsPerSecond)} slots/s`;
  const rates = seconds.map(({ answered, decidedSlots }) => (isTold ? answered : decidedSlots));
  // `rates` covers only completed seconds. Include the current rate, or the screen could show a rate above the peak.
  const peak = maxOf([0, Math.round(isTold ? now.operationsPerSecond : now.slotsPerSecond), ...rates]);
  const most = peak === 0 ? '' : `peak ${formatThousands(peak)}/s`;
  const throughput = sparklineRow('throughput', rate, sparkline(rates, columns, glyphs), most, width);
  if (rows === 1) return [throughput];
  const slow = seconds.map(({ p99Us }) => p99Us ?? 0);
  const worst = maxOf(slow, 0);
  const latency =
    now.p50Us === null
      ? sparklineRow('latency', isTold ? 'no answer recently' : 'not recorded; use trace=steps', '', '', width)
      : sparklineRow(
          'latency',
          `p50 ${latencyText(now.p50Us)}, p99 ${latencyText(now.p99Us ?? 0)}`,
          sparkline(slow, columns, glyphs),
          worst === 0 ? '' : `peak p99 ${latencyText(worst)}`,
          width,
        );
  return [title, throughput, ...(rows > 2 ? [latency] : [])].slice(0, rows);
}

function sparklineRow(label: string, figure: string, spark: string, right: string, width: number): string {
  const head = ` ${dim(alignLeft(label, labelColumnWidth))}${alignLeft(figure, valueColumnWidth)}`;
  const room = width - 1 - labelColumnWidth - valueColumnWidth;
  if (room < 1) return alignLeft(` ${label} ${figure}`, width);
  const shown = spark === '' ? '' : `${truncate(spark, room)}  `;
  const rightText = widthOf(shown) + widthOf(right) <= room ? right : '';
  return padStyled(`${head}${accent(shown)}${dim(rightText)}`, width);
}

function trafficTitle(facts: RunFacts, width: number, glyphs: Glyphs): string {
  const { traffic } = facts;
  const who = loadClientLabels(facts);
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
  if (traffic.outstandingOperations > 0)
    parts.push({ text: `${formatThousands(traffic.outstandingOperations)} pending`, paint: warn });
  const rightText = `${formatThousands(traffic.answeredOperations)} answered`;
  return titleRow({ name: 'Load', focused: false, parts, rightText, width, glyphs });
}

/**
 * Draws a one-row bar chart with one character per second, the newest on the right. The bars are scaled to the highest
 * value shown.
 */
export function sparkline(values: readonly number[], width: number, { sparkLevels }: Glyphs): string {
  const shown = values.slice(-width);
  const highest = maxOf(shown, 0);
  if (highest === 0) return '';
  const levels = [...sparkLevels];
  return shown
    .map((value) =>
      value === 0 ? ' ' : (levels[Math.min(levels.length - 1, Math.floor((value / highest) * levels.length))] ?? ' '),
    )
    .join('');
}

export const rateText = (perSecond: number): string =>
  perSecond >= 100 || perSecond === 0 ? formatThousands(Math.round(perSecond)) : perSecond.toFixed(1);

/** A latency with its unit, such as "640 us", "1.2 ms" or "2.5 s". */
export function latencyText(us: number): string {
  if (us < 1_000) return `${us} us`;
  if (us < 1_000_000) return `${(us / 1_000).toFixed(us < 100_000 ? 1 : 0)} ms`;
  return `${(us / 1_000_000).toFixed(1)} s`;
}
