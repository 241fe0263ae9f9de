/**
 * Small components that many screens use. Ink would print escape codes and line breaks as they are, so these components
 * clean external text with `printable`.
 */
import { Box, Text } from 'ink';
import { memo } from 'react';
import { printable } from '../../views/words/printable.js';
import { type Glyphs, type Look, looks, paintWith } from '../terminal/look.js';
import { shorten, truncate, widthOf, wrapText } from '../terminal/width.js';

export function Rows({ rows }: { readonly rows: readonly string[] }) {
  return (
    <Box flexDirection="column">
      {rows.map((text, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
        <Row key={index} text={text} />
      ))}
    </Box>
  );
}

/** Text in one row. The part that does not fit is cut. */
export function Line({ text, ...look }: Look & { readonly text: string }) {
  return (
    <Text wrap="truncate" {...look}>
      {printable(text) || ' '}
    </Text>
  );
}

/**
 * Text over several rows. We wrap the text ourselves, since the layout needs the number of rows before Ink draws. Ink's
 * own wrapping would also start some rows with a space.
 */
export function Paragraph({ text, columns, rowsMax, ...look }: Look & ParagraphSize & { readonly text: string }) {
  return <Text {...look}>{paragraphRows(text, { columns, rowsMax }).join('\n')}</Text>;
}

type ParagraphSize = { readonly columns: number; readonly rowsMax?: number | undefined };

/** Wraps text into at most `rowsMax` rows. An ellipsis marks a cut. */
export function paragraphRows(
  text: string,
  { columns, rowsMax = Infinity, wholeEnd }: ParagraphSize & { readonly wholeEnd?: string },
): readonly string[] {
  const rows = wrapText(text, columns, wholeEnd);
  if (rows.length <= rowsMax) return rows;
  const whole = printable(text);
  const kept = rows.slice(0, rowsMax - 1);
  const end = kept.reduce((from, row) => whole.indexOf(row, from) + row.length, 0);
  return [...kept, shorten(whole.slice(end).trimStart(), columns, 0)];
}

/** A row of preformatted text. React renders it again only if the text has changed. */
export const Row = memo(function Row({ text }: { readonly text: string }) {
  return <Text wrap="truncate">{text === '' ? ' ' : text}</Text>;
});

export type Segment = {
  readonly text: string;
  readonly look: Look;
  /** The key that the text names. In the header, a click presses it. */
  readonly key?: string;
};

/**
 * A row of short texts behind a space, the most important one first. Segments that do not fit are left out. `look`
 * overrides the styles of all segments.
 */
export function paintSegments(segments: readonly Segment[], columns: number, { dot }: Glyphs, look?: Look): string {
  const texts = fittingSegments(segments, columns - 1).map((each) => paintWith(look ?? each.look, each.text));
  return paintWith(look ?? looks.plain, ' ') + texts.join(paintWith(look ?? looks.dim, ` ${dot} `));
}

/** The width of the dot between two segments, with its spaces. */
export const segmentGapWidth = 3;
/** Minimum width of a truncated text. Anything shorter would be meaningless. */
const truncatedTextWidthMin = 16;

/** Selects the segments that fit. The first segment is always shown. The last one may be shortened. */
function fittingSegments(segments: readonly Segment[], columns: number): readonly Segment[] {
  const fitting: Segment[] = [];
  let room = columns;
  for (const { text, look } of segments) {
    const safeText = printable(text);
    const width = widthOf(safeText);
    if (width === 0) continue;
    const shown = shorten(safeText, room, truncatedTextWidthMin);
    if (fitting.length > 0 && shown === '') break;
    fitting.push({ text: shown || truncate(safeText, room), look });
    room -= width + segmentGapWidth;
  }
  return fitting;
}

/**
 * Draws a background behind a component by filling the area with styled spaces. This is needed because Ink can invert
 * or colour only text, not a box.
 */
export function Backdrop({ columns, rows = 1, ...look }: Look & { readonly columns: number; readonly rows?: number }) {
  return (
    <Box position="absolute">
      <Text {...look}>{Array.from({ length: rows }, () => ' '.repeat(columns)).join('\n')}</Text>
    </Box>
  );
}
