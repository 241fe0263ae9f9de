/** Pages that fill the screen: a title, and rows with a name and a text. The rows scroll if there are too many. */
import { Box } from 'ink';
import type { ReactNode } from 'react';
import { Line, Title } from './rows.js';
import { type Page, type PageRow, pageRow } from '../state/state.js';
import { type Glyphs, type Look, looks } from '../terminal/look.js';
import { wrapText } from '../terminal/width.js';

const nameColumnWidth = 15;

/** Wraps the page's text to `columns`. Returns one `PageRow` for each line on the screen. */
export function wrappedPageRows({ rows, lines }: Page, columns: number): readonly PageRow[] {
  if (lines !== undefined) return lines.map((line) => pageRow(null, line));
  return rows.flatMap(({ name, text }) => {
    if (name === null) return wrapText(text, columns - 1).map((piece) => pageRow(null, piece));
    const pieces = wrapText(text, columns - nameColumnWidth - 2);
    return pieces.map((piece, index) => pageRow(index === 0 ? name : '', piece));
  });
}

type PageViewProps = { readonly page: Page; readonly columns: number; readonly rows: number; readonly glyphs: Glyphs };

export function PageView({ page, columns, rows, glyphs }: PageViewProps) {
  const textLook = page.lines === undefined ? looks.accent : looks.plain;
  return (
    <ScrollingRows
      title={page.title}
      columns={columns}
      rows={rows}
      offset={page.offset ?? 0}
      keys=", PgUp PgDn"
      glyphs={glyphs}
    >
      {wrappedPageRows(page, columns).map(({ name, text }, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
        <PageRowView key={index} name={name} text={text} look={name === null ? textLook : looks.plain} />
      ))}
    </ScrollingRows>
  );
}

function PageRowView({ name, text, look }: PageRow & { readonly look: Look }) {
  return (
    <>
      {name !== null && (
        <Box width={nameColumnWidth} flexShrink={0}>
          <Line text={name} {...looks.bold} />
        </Box>
      )}
      <Line text={text} {...look} />
    </>
  );
}

type ScrollingRowsProps = Omit<PageViewProps, 'page'> & {
  readonly title: string;
  /** A fixed row below the title. It does not scroll. */
  readonly head?: ReactNode;
  readonly offset: number;
  /** A hint that lists the keys for scrolling. Empty if the footer shows them already. */
  readonly keys?: string;
  readonly children: readonly ReactNode[];
};

/** Shows the rows from `offset` on, as many as fit. The title says which rows these are. */
export function ScrollingRows({ title, head, columns, rows, offset, glyphs, keys = '', children }: ScrollingRowsProps) {
  const room = Math.max(1, rows - (head === undefined ? 2 : 3));
  const start = Math.max(0, Math.min(offset, children.length - room));
  const shown = children.slice(start, start + room);
  const place = `${start + 1} to ${start + shown.length} of ${children.length}`;
  const rightText = children.length > shown.length ? `${place}${keys}` : '';
  return (
    <Box flexDirection="column" height={rows}>
      <Title name={title} rightText={rightText} columns={columns} glyphs={glyphs} />
      {head}
      <Box flexDirection="column" paddingTop={1}>
        {shown.map((row, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
          <Box key={index} paddingLeft={1}>
            {row}
          </Box>
        ))}
      </Box>
    </Box>
  );
}
