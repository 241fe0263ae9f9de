/** The row under the cards of a cluster that answers requests: small charts of throughput and latency. */
import { latencyText, rateText, sparkline } from '../parts/throughput-pane.js';
import type { RunFacts } from '../state/facts.js';
import { type LookName, unicodeGlyphs } from '../terminal/look.js';
import { type Span, span } from './model.js';

const chartSeconds = 16;

/** An idle cluster has no charts. Its row stays, so that nothing jumps. */
export function loadCaptions({ traffic, elapsedMs, cluster }: RunFacts): readonly (readonly Span[])[] {
  const { operationsPerSecond, p50Us } = traffic.currentTraffic(elapsedMs);
  const level = cluster.preset?.trace ?? 'steps';
  const unknown = level === 'steps' ? [] : [span(`   trace=${level}: values and single messages are unknown`, 'dim')];
  const isBusy =
    operationsPerSecond > 0 ||
    (traffic.outstandingOperations > 0 &&
      traffic.lastSeconds(elapsedMs, chartSeconds).some(({ answered }) => answered > 0));
  if (!isBusy) return [unknown];
  const withCharts = (count: number): readonly Span[] => {
    const seconds = traffic.lastSeconds(elapsedMs, count);
    // A second without answers is a faint line, which shows how far the chart reaches.
    const chart = (values: readonly number[], look: LookName): readonly Span[] =>
      [...sparkline(values, count, unicodeGlyphs).padStart(count)].map((bar) =>
        bar === ' ' ? span('_', 'faint') : span(bar, look),
      );
    return [
      span('answers/s ', 'dim'),
      ...chart(
        seconds.map(({ answered }) => answered),
        'good',
      ),
      span(` ${rateText(operationsPerSecond)}`.padEnd(8)),
      span(' latency ', 'dim'),
      ...chart(
        seconds.map((second) => second.p50Us ?? 0),
        'warn',
      ),
      span(` ${p50Us === null ? '–' : latencyText(p50Us)}`),
    ];
  };
  return [[...withCharts(chartSeconds), ...unknown], [...withCharts(0), ...unknown], withCharts(0)];
}
