/** The picture as one node sees it. The other cards would give away what it is about to do. */
import type { NodeId } from '../../paxos/ballot.js';
import type { StepRecord } from '../../schema/trace.js';
import { textRow } from './cards.js';
import { type Card, type CardRow, type Picture, span } from './model.js';
import { faultMarksOf, type Network } from './network.js';

const unknown = span('?', 'faint');

const coveredCard = ({ node, name, presence, trouble, side }: Card): Card => ({
  node,
  name,
  presence,
  trouble,
  side,
  standing: null,
  isLeader: false,
  rows: [textRow('', unknown)],
  summary: textRow('', unknown),
  brief: unknown,
});

/** Only an observer knows how far a replica lags behind the others. */
const withoutLag = (row: CardRow): CardRow =>
  row.type === 'text' ? { ...row, spans: row.spans.filter(({ about }) => about !== 'lag') } : row;

const ownCard = (card: Card): Card => ({ ...card, rows: card.rows.map(withoutLag), summary: withoutLag(card.summary) });

export const pictureSeenBy = (self: NodeId, { groups, log, cornerText, labelOf }: Picture): Picture => ({
  groups: groups.map((group) => ({
    ...group,
    cards: group.cards.map((card) => (card.node === self ? ownCard(card) : coveredCard(card))),
  })),
  log: log && { ...log, nodes: [self] },
  captions: [],
  cornerText,
  labelOf,
});

/** A network with nothing but the message that the step receives. */
export const networkBefore = ({ node: to, input }: StepRecord): Network => ({
  messages:
    input.type === 'message'
      ? [
          {
            key: '',
            from: input.from,
            to,
            message: input.message,
            state: 'flying',
            progress: 0.9,
            copies: 1,
            stopsAtWall: false,
          },
        ]
      : [],
  ...faultMarksOf([], String),
  rateOf: () => 0,
});
