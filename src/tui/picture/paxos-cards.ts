/** The cards of a proposer and an acceptor of one decree. A run and the playground show the same ones. */
import { type CardContent, inEdge, minor, nothing, textRow, withTopic } from './cards.js';
import { type CardRow, type Span, span, valueSpan } from './model.js';

/**
 * A proposer's value: its `own` one, until it asks for votes for the `proposed` one. It reads "milk → tea" if a promise
 * has forced another value on it. Null if it has neither.
 */
export function proposalRow(own: string | null, proposed: readonly Span[] | null): TextRow | null {
  if (proposed === null) return own === null ? null : { type: 'text', label: 'wants', spans: [valueSpan(own)] };
  const isForced = own !== null && own !== proposed.find(({ isValue }) => isValue)?.text;
  return {
    type: 'text',
    label: 'value',
    spans: isForced ? [{ ...valueSpan(own, 'dim'), isGivenUp: true }, span(' → '), ...proposed] : proposed,
  };
}

type TextRow = Extract<CardRow, { type: 'text' }>;

type ProposerFacts = {
  /** Empty before the first ballot. */
  readonly ballot: string;
  readonly proposal: TextRow | null;
  readonly meters: readonly CardRow[];
  /** The one of `meters` that the proposer is filling. */
  readonly awaited: CardRow | undefined;
  readonly decided: Span | null;
  readonly timer: CardRow | null;
};

export function proposerCard(facts: ProposerFacts): CardContent {
  const { ballot, proposal, meters, decided, timer } = facts;
  const awaited = decided === null ? facts.awaited : undefined;
  const value = proposal?.spans ?? [];
  const last = decided === null ? timer : inEdge('lower', textRow('decided', decided));
  const known = decided === null ? [] : [span(' ✓', 'dim'), decided];
  // On a line, a proposer that has decided its own value need not say it twice.
  const isSaid = value.every(({ text }) => text === decided?.text);
  const withoutProposal = decided === null ? textRow('', span('no value', 'dim')) : textRow('decided', decided);
  return {
    tag: ballot,
    rows: [
      proposal ?? textRow('value'),
      ...meters.map((each) => (each === awaited || each.type !== 'meter' ? each : minor({ ...each, needed: 0 }))),
      ...(last === null ? [] : [last]),
    ],
    summary: value.length > 1 ? textRow('', ...value) : (proposal ?? withoutProposal),
    ...(awaited === undefined ? {} : { aside: awaited }),
    lines: [[ballot === '' ? nothing : span(ballot), ...(isSaid ? [] : [span(' '), ...value]), ...known]],
    brief: decided ?? (ballot === '' ? nothing : span(ballot, 'accent')),
  };
}

type Vote = { readonly value: readonly Span[]; readonly ballot: string };

/** `promised` is empty before the first promise. `votedBallots` are those of all acceptors' votes. */
export function acceptorCard(promised: string, vote: Vote | null, votedBallots: readonly string[]): CardContent {
  const promise = promised === '' ? nothing : withTopic('promise', span(promised, 'accent'));
  // A vote's ballot yields to its value only if the promise says the same, and no other vote competes with it.
  const isKept = [promised, ...votedBallots].some((ballot) => ballot !== vote?.ballot);
  const cast = vote === null ? [] : [...vote.value, span(' in'), { ...span(` ${vote.ballot}`), isKept }];
  const promisedRow = textRow('promised', promise);
  const voted = textRow('voted', ...cast);
  const promisedWord = span('promised ', 'dim');
  const votedWord = span(' voted ', 'dim');
  const shortest = vote?.ballot === promised ? [votedWord, ...vote.value] : [span(' '), ...cast];
  const value = vote?.value.at(-1);
  return {
    rows: [
      promised === '' ? promisedRow : inEdge('upper', promisedRow),
      vote === null ? voted : inEdge('lower', voted),
    ],
    summary: vote === null ? textRow('', span('no vote', 'dim')) : voted,
    lines:
      vote === null
        ? [[promisedWord, promise], [promise]]
        : [
            [promisedWord, promise, votedWord, ...cast],
            [promise, votedWord, ...cast],
            [promise, ...shortest],
          ],
    brief: value === undefined ? promise : { ...value, text: `(${value.text})` },
  };
}
