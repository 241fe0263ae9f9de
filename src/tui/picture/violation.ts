/** What a violation adds to the picture of any protocol: its values are marked as wrong, and a line names the rule. */
import { culpritEvidenceOf, type PropertyName, subject, type Violation } from '../../checker/verdict/verdict.js';
import type { NodeId } from '../../paxos/ballot.js';
import { propertySentenceOf } from '../../protocols/checkers.js';
import { reportedDecreeOf } from '../../timeline/evidence.js';
import { decisionUnitIn, type RunFacts } from '../state/facts.js';
import { progressOf } from './cards.js';
import { type Card, type CardRow, type CellLog, type Picture, type Span, span } from './model.js';

/** What a rule is about: the values of one slot or decree, an acceptor's promise, or a client's answer. */
type Topic = 'value' | 'promise' | 'answer';
type Rule = readonly [text: string, ...topics: readonly Topic[]];

const noRule: Rule = [''];
const culpritWord = span('culprit', 'bad');

/** Each rule fits one line of 80 columns. The properties that are not listed here are stated as in a report. */
const rules: { readonly [Name in PropertyName]?: Rule } = {
  agreement: ['nodes must never decide different values', 'value'],
  validity: ['a value must come from a client', 'value'],
  integrity: ['a node must never change its decision', 'value'],
  'promise-monotone': ['an acceptor must store its promise, and never lower it', 'promise'],
  'accept-respects-promise': ['a vote must be stored, and not be below a promise', 'value', 'promise'],
  'one-value-per-ballot': ['a ballot must have only one value', 'value'],
  'safe-at': ['a quorum must report its votes; the highest must be adopted', 'value'],
  'chosen-means-quorum': ['a value is chosen only by a quorum of votes in one ballot', 'value'],
  'learned-means-chosen': ['a node may learn only a value that was chosen', 'value'],
  progress: ['without faults, the cluster must get its work done'],
  'total-order': ['slots must be applied in order, without a gap', 'value'],
  'applied-is-prefix': ['all nodes must apply the same log', 'value'],
  membership: ['the members must be agreed on first, and only they may vote'],
  'snapshot-keeps-slots': ['a snapshot must equal the slots that it replaces'],
  'executed-once': ['a command must be executed exactly once', 'answer'],
  'acknowledged-not-lost': ['a command that was answered must be in the log', 'answer'],
  linearizability: ['answers must be those of one copy of the data', 'answer'],
  'same-order': ['all learners must print the same values in the same order'],
  'all-learned': ['a learner must print every value that was decided'],
  invariants: ["the protocol's own invariants must hold after every step"],
};

/** The violation that the screen is about; null if there is none, or if a lesson still keeps it from the student. */
export function shownViolation({ verdict, openViolation, playState }: RunFacts): Violation | null {
  if (playState !== null && playState.verdict.state !== 'violated') return null;
  return openViolation === undefined ? (verdict.violations[0] ?? null) : openViolation;
}

export const brokenRuleText = ({ property }: Violation, { cluster }: RunFacts): string =>
  `Broken rule: ${rules[property]?.[0] ?? propertySentenceOf(cluster.protocol, property)}`;

export function withViolation(picture: Picture, facts: RunFacts): Picture {
  const violation = shownViolation(facts);
  if (violation === null) return picture;
  const { property, evidence } = violation;
  const [, ...topics] = rules[property] ?? noRule;
  const unit = decisionUnitIn(facts);
  const position = reportedDecreeOf(violation) ?? (unit === 'decree' ? facts.cluster.decree : null);
  const place = topics.includes('value') && position !== null ? `${unit} ${position}` : null;
  const witnesses = new Set(evidence.flatMap((each) => [each.node, ...(each[subject]?.nodes ?? [])]));
  const culprits = new Set(culpritEvidenceOf(violation).map(({ node }) => node));
  const lastAtMs = facts.cluster.runningTime.msAt(evidence.reduce((last, { atMs }) => Math.max(last, atMs), 0));
  const isAtViolation = facts.endReason !== null || facts.cluster.runningTime.msAt(facts.elapsedMs) <= lastAtMs;

  const isWrong = (node: NodeId, { decides, about = decides }: Pick<Span, 'decides' | 'about'>): boolean => {
    if (!witnesses.has(node)) return property === 'agreement' && decides === place;
    // A client that has asked again shows another answer.
    if (about === 'answer') return topics.includes(about) && progressOf({ node }, facts).invokedAtMs <= lastAtMs;
    return about === 'promise' ? topics.includes(about) : about === place;
  };
  const markedCard = (card: Card): Card => {
    const marked = (each: Span): Span => (isWrong(card.node, each) ? { ...each, isWrong: true } : each);
    const markedRow = (row: CardRow): CardRow => (row.type === 'text' ? { ...row, spans: row.spans.map(marked) } : row);
    const rows = card.rows.map(markedRow);
    const summary = markedRow(card.summary);
    const lines = card.lines?.map((spans) => spans.map(marked));
    // A small card shows what is wrong, but while the run goes on, it must not hide what happens next.
    const wrong = isAtViolation ? [summary, ...rows].find(hasWrongSpan) : undefined;
    return {
      ...card,
      rows,
      summary: wrong ?? summary,
      ...(lines === undefined ? {} : { lines }),
      brief: marked(card.brief),
      ...(culprits.has(card.node) && card.presence === 'up' ? { isCulprit: true, trouble: culpritWord } : {}),
    };
  };
  const markedLog = (log: CellLog): CellLog => ({
    ...log,
    // A log that grows moves on.
    ...(facts.viewedEvent === null && facts.endReason === null ? {} : { keptInSight: position ?? 0 }),
    cellAt(node, at) {
      const cell = log.cellAt(node, at);
      if (at !== position || !('text' in cell)) return cell;
      const about = `${unit} ${at}`;
      return isWrong(node, cell.state === 'decided' ? { decides: about } : { about })
        ? { ...cell, isWrong: true }
        : cell;
    },
  });
  return {
    ...picture,
    groups: picture.groups.map((group) => ({ ...group, cards: group.cards.map(markedCard) })),
    log: picture.log?.title === unit && place !== null ? markedLog(picture.log) : picture.log,
    brokenRule: brokenRuleText(violation, facts),
  };
}

const hasWrongSpan = (row: CardRow): boolean => row.type === 'text' && row.spans.some(({ isWrong }) => isWrong);
