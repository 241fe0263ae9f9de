/** The cards of a proposer and an acceptor of one decree. A run and the playground show the same ones. */
import { type CardContent, inEdge, minor, nothing, textRow, withTopic } from './cards.js';
import { type CardRow, type Span, span, valueSpan } from './model.js';

/** A proposer's own value, and the one that it asks votes for. "milk → tea" if a promise has forced another on it. */
export function proposedSpans(own: string | null, proposed: readonly Span[] | null): readonly Span[] {
  if (proposed === null) return own === null ? [] : [valueSpan(own)];
  const isForced = own !== null && own !== proposed.at(-1)?.text;
  return isForced ? [valueSpan(own, 'dim'), span(' → '), ...proposed] : proposed;
}

export type ProposerFacts = {
  /** Empty before the first ballot. */
  readonly ballot: string;
  readonly value: readonly Span[];
  readonly meters: readonly CardRow[];
  /** The one of `meters` that the proposer is filling. */
  readonly awaited: CardRow | undefined;
  readonly decided: Span | null;
  readonly timer: CardRow | null;
};

export function proposerCard({ ballot, value, meters, awaited, decided, timer }: ProposerFacts): CardContent {
  const decidedRow = decided === null ? null : textRow('decided', decided);
  const none = span('no value', 'dim');
  const rows = [
    textRow('value', ...value),
    ...meters.map((each) => (each === awaited || each.type !== 'meter' ? each : minor({ ...each, needed: 0 }))),
  ];
  const proposal = value.length === 0 ? [] : [span(' '), ...value];
  const known = decided === null ? [] : [span(' ✓', 'dim'), decided];
  // A proposer that has decided what it proposed need not say it twice.
  const isTwice = value.length === 1 && value[0]?.text === decided?.text;
  return {
    tag: ballot,
    rows: [...rows, ...(decidedRow === null ? (timer === null ? [] : [timer]) : [inEdge('lower', decidedRow)])],
    summary: textRow('', ...(value.length === 0 ? [none] : value)),
    ...(awaited === undefined ? {} : { aside: awaited }),
    lines: [[ballot === '' ? nothing : span(ballot), ...(isTwice ? [] : proposal), ...known]],
    brief: decided ?? (ballot === '' ? nothing : span(ballot, 'accent')),
  };
}

export type Vote = { readonly value: readonly Span[]; readonly ballot: string };

/** `promised` is empty before the first promise. */
export function acceptorCard(promised: string, vote: Vote | null): CardContent {
  const promise = promised === '' ? nothing : withTopic('promise', span(promised, 'accent'));
  // A vote's ballot yields to its value only if the promise says the same.
  const cast =
    vote === null ? [] : [...vote.value, span(' in'), { ...span(` ${vote.ballot}`), isKept: vote.ballot !== promised }];
  const [promisedRow, voted] = [textRow('promised', promise), textRow('voted', ...cast)];
  const [promisedWord, votedWord] = [span('promised ', 'dim'), span(' voted ', 'dim')];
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
