/** The row under the cards of a cluster that answers requests: its current throughput and latency. */
import type { RunFacts } from '../state/facts.js';
import { type Span, span } from './model.js';
import { formatDuration, formatRate } from '../../views/words/figures.js';
import { recentFigures } from '../../views/requests/shown-figures.js';

/** An idle cluster has no figures. Its row stays, so that nothing jumps. */
export function loadCaptions(facts: RunFacts): readonly (readonly Span[])[] {
  const { answersPerSecond, isOfOneAnswer, medianWaitMs } = recentFigures(facts);
  const level = facts.cluster.preset?.trace ?? 'steps';
  const unknown = level === 'steps' ? [] : [span(`   trace=${level}: values and single messages are unknown`, 'dim')];
  if (answersPerSecond === 0) return [unknown];
  const figures = [
    span('answers/s', 'dim'),
    span(` ${isOfOneAnswer ? '–' : formatRate(answersPerSecond)}`.padEnd(8)),
    span(' latency', 'dim'),
    span(` ${medianWaitMs === null ? '–' : formatDuration(medianWaitMs)}`),
  ];
  return [[...figures, ...unknown], figures];
}
