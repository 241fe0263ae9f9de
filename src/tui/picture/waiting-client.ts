/** The card of a client that waits for an answer, or has given its request up. */
import type { ClientRequest } from '../../views/requests/request.js';
import { requestWords } from '../../views/requests/request-words.js';
import { waitSoFarText } from '../../views/requests/shown-figures.js';
import type { RunFacts } from '../state/facts.js';
import { type CardContent, textRow } from './cards.js';
import { type Span, span, valueSpan } from './model.js';

export function waitingContent(request: ClientRequest, facts: RunFacts): CardContent {
  const { preset } = facts.cluster;
  const text = valueSpan(preset === null ? request.text : requestWords(preset, request));
  return {
    rows: [textRow('', text), textRow('', span(`waits ${waitSoFarText(request.askedAtMs, facts)}`, 'warn'))],
    summary: textRow('', span('waits ', 'warn'), text),
    splitSummary: [textRow('', text), textRow('', span('waits', 'warn'))],
    brief: span('waits', 'warn'),
  };
}

export const givenUpContent = (request: Span): CardContent => ({
  rows: [textRow('', request), textRow('', span('given up', 'warn'))],
  summary: textRow('', span('gave up ', 'warn'), request),
  splitSummary: [textRow('', request), textRow('', span('given up', 'warn'))],
  brief: span('gave up', 'warn'),
});
