/** A decided value that the cells of a strip have no room for stands once, in its title: "LEARNERS ✓ coffee". */
import { widthOf } from '../terminal/width.js';
import type { Arrangement, Title } from './arrange.js';
import { type Grid, spansWidth } from './grid.js';
import { type Card, type CardGroup, type Span, span } from './model.js';
import type { ValuesInSight } from './values.js';

/** The first decision that does not fit a cell beside the node's state; null if there is none, or no title. */
export function sharedValueOf(group: CardGroup, { cards, titles }: Arrangement): Span | null {
  const lacksRoom = ({ node, brief, trouble }: Card): boolean => {
    const place = cards.get(node);
    if (place?.form !== 'cell' || brief.decides === undefined) return false;
    const stateWidth = trouble === null ? 0 : widthOf(`${trouble.short ?? trouble.text} ✓`);
    return stateWidth + spansWidth([brief]) > place.width - place.nameWidth - 2;
  };
  const value = group.cards.find(lacksRoom)?.brief;
  return value !== undefined && titles.some(({ groupTitle }) => groupTitle === group.title) ? value : null;
}

type TitleContext = { readonly value: Span | null; readonly networkX: number; readonly values: ValuesInSight };

/** Returns the column after the title. What it says of a partition yields to the shared value. */
export function paintTitle(grid: Grid, { text, groupTitle, x, y }: Title, context: TitleContext): number {
  const { value, networkX, values } = context;
  if (value === null) return grid.put(x, y, text, 'dim');
  const room = (x < networkX ? networkX : grid.width) - x;
  const titled = (name: string): readonly Span[] => [span(`${name} ✓ `, 'dim'), value];
  return grid.putSpans(x, y, values.fit(titled(spansWidth(titled(text)) <= room ? text : groupTitle), room), room);
}
