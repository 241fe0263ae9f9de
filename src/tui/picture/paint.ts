/** Draws the picture: titles, cards, the cells of the log, the network and the caption. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Arrangement, Title } from './arrange.js';
import { Grid, spansWidth } from './grid.js';
import { type Card, type Picture, type Span, span, valueSpan } from './model.js';
import type { Network } from './network.js';
import { paintCard } from './paint-cards.js';
import { logValues, logWindow, paintLog } from './paint-log.js';
import { paintNetwork } from './paint-network.js';
import { routesOf } from './routes.js';
import { paintTitle, sharedValueOf } from './strips.js';
import { ValuesInSight } from './values.js';

export type Selection = {
  readonly node: NodeId | null;
  /** The key of a message, and the message in words. */
  readonly message: { readonly key: string; readonly text: string } | null;
};

export function paintPicture(picture: Picture, arrangement: Arrangement, network: Network, selection: Selection): Grid {
  const { width, height, networkX, titles, captionY, ruleY } = arrangement;
  const grid = new Grid(width, height);
  const cards = picture.groups.flatMap((group) => group.cards);
  const selectedKey = selection.message?.key ?? null;
  const routes = routesOf(network, picture, arrangement, selectedKey);
  const log = picture.log === null || arrangement.log === null ? null : logWindow(picture.log, arrangement.log);
  const values = new ValuesInSight([
    ...cards.flatMap(spansOf),
    ...(log === null ? [] : logValues(log)),
    ...(picture.earlierDecisions ?? []),
    ...(picture.otherDecisions ?? []),
    ...routes.map(({ label }) => valueSpan(label.detail)),
  ]);
  const titleEnds = new Map<Title, number>();
  for (const group of picture.groups) {
    const value = sharedValueOf(group, arrangement);
    for (const title of titles)
      if (title.groupTitle === group.title) titleEnds.set(title, paintTitle(grid, title, { value, networkX, values }));
    const role = group.title.toLowerCase().replace(/s$/, '');
    for (const card of group.cards) {
      const place = arrangement.cards.get(card.node);
      const isInTitle = card.brief.decides !== undefined && card.brief.text === value?.text;
      if (place !== undefined)
        paintCard(grid, card, place, { role, isSelected: card.node === selection.node, isInTitle, values });
    }
  }
  if (log !== null) paintLog(grid, log, cards, arrangement, values);
  paintNetwork(grid, { picture, arrangement, network, routes, values, selectedKey });

  const isTopRowFree = [...arrangement.cards.values()].every(({ y }) => y > 0);
  if (isTopRowFree) paintEarlierDecisions(grid, picture.earlierDecisions ?? [], { titleEnds, networkX, values });
  const captions = withLegend(picture.captions, log?.log.legend ?? []);
  const caption = captions.find((spans) => spansWidth(spans) <= width - 2) ?? captions.at(-1);
  if (ruleY !== null) grid.putSpans(1, ruleY, [span(`✕ ${picture.brokenRule}`, 'bad')], width - 2);
  const messageY = captionY ?? (isTopRowFree ? 0 : null);
  if (selection.message !== null && messageY !== null) {
    grid.fill(0, width - 1, messageY, ' ', 'plain');
    grid.putSpans(1, messageY, [span('› ', 'key'), span(selection.message.text, 'bold')], width - 2);
  } else if (captionY !== null && captionY !== ruleY && caption !== undefined)
    grid.putSpans(1, captionY, caption, width - 2);
  return grid;
}

/** The legend comes and goes, so it stands last. */
function withLegend(captions: Picture['captions'], legend: readonly Span[]): Picture['captions'] {
  const [longest = []] = captions;
  return legend.length === 0
    ? captions
    : [[...longest, span(longest.length === 0 ? '' : '      '), ...legend], ...captions];
}

const spansOf = ({ rows, summary, brief, footnote = [] }: Card): readonly Span[] => [
  ...[...rows, summary].flatMap((row) => (row.type === 'text' ? row.spans : [])),
  brief,
  ...footnote,
];

const earlierWidthMax = 14;

type TopRow = {
  readonly titleEnds: ReadonlyMap<Title, number>;
  readonly networkX: number;
  readonly values: ValuesInSight;
};

/** The newest decisions that fit between the titles of the two columns. */
function paintEarlierDecisions(grid: Grid, decisions: readonly Span[], { titleEnds, networkX, values }: TopRow): void {
  const top = [...titleEnds].filter(([{ y }]) => y === 0);
  const left = Math.max(0, ...top.map(([{ x }, end]) => (x < networkX ? end : 0))) + 2;
  const room = Math.min(grid.width, ...top.map(([{ x }]) => (x > networkX ? x : grid.width))) - 2 - left;
  const shown = decisions.map((each) => values.fit([each], earlierWidthMax));
  for (const label of ['decided before: ', 'before: '])
    for (let first = 0; first < shown.length; first++) {
      const list = shown.slice(first).flatMap((spans, index) => (index === 0 ? spans : [span(' · ', 'dim'), ...spans]));
      const spans = [span(first === 0 ? label : `${label}… `, 'dim'), ...list];
      const spare = room - spansWidth(spans);
      if (spare < 0) continue;
      grid.putSpans(Math.max(left, Math.min(left + spare, networkX - (spansWidth(spans) >> 1))), 0, spans, room);
      return;
    }
}
