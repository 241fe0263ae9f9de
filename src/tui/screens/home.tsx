/** The home screen: its entries on the left, and details of the chosen one on the right or below. */
import { Box, Text } from 'ink';
import { Backdrop, Line, Paragraph, Rows, Title } from '../parts/rows.js';
import { type Glyphs, looks } from '../terminal/look.js';
import { truncate, widthOf, wrapText } from '../terminal/width.js';
import {
  shellCommandOf,
  chosenEntry,
  type Home,
  type HomeEntry,
  type SectionName,
  searchHome,
  sectionNames,
  type ShownEntries,
} from '../state/menu.js';
import { firstVisibleLine } from '../state/list-window.js';

const sectionColumnWidth = 14;
const nameColumnWidthMin = 15;
const homeIntroText = 'Learn how computers agree even if some crash. New here? Open the first entry.';

/** The hint above the search results, depending on how well they match the user's words. */
const matchTexts: { readonly [match in NonNullable<ShownEntries['match']>]: string } = {
  close: 'The best match is at the top. Press Enter to watch an example run.',
  near: 'These answers match only some of your words. The closest is at the top.',
  none: 'Nothing matches your search. Does one of these questions help?',
};

type Props = { readonly home: Home; readonly columns: number; readonly rows: number; readonly glyphs: Glyphs };

export function HomeScreen({ home, columns, rows, glyphs }: Props) {
  const { isBeside, headRows, detailRows, listRows, listColumns } = homeLayoutOf(columns, rows);
  const chosen = chosenEntry(home);
  const rightText = home.filter === '' ? '' : `results for "${home.filter}"; Esc clears`;
  const lines = homeLines(home, listRows);
  const { match } = searchHome(home);
  return (
    <Box flexDirection="column" height={rows}>
      <Title name="paxos-tui" rightText={rightText} columns={columns} glyphs={glyphs} />
      {headRows > 1 && <Line text={` ${match === null ? homeIntroText : matchTexts[match]}`} {...looks.dim} />}
      <Box flexGrow={1} paddingTop={headRows > 1 ? 1 : 0}>
        <Box flexDirection="column" width={listColumns} paddingRight={1}>
          {lines.length === 0 && (
            <Box paddingLeft={1}>
              <Paragraph text={`Searching for "${home.filter}" ...`} columns={listColumns - 2} {...looks.dim} />
            </Box>
          )}
          {lines.map((line, index) => (
            <HomeRow
              // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
              key={index}
              line={line}
              columns={listColumns - 1}
              nameColumns={nameColumnWidth(lines, index, listColumns)}
              glyphs={glyphs}
            />
          ))}
        </Box>
        {isBeside && chosen !== undefined && (
          <Box borderStyle="single" borderDimColor borderTop={false} borderRight={false} borderBottom={false}>
            <EntryDetails entry={chosen} columns={columns - listColumns - 1} rows={listRows} />
          </Box>
        )}
      </Box>
      {detailRows > 0 && chosen !== undefined && <EntryDetails entry={chosen} columns={columns} rows={detailRows} />}
    </Box>
  );
}

/**
 * Returns the width of the name column at line `index`. Each group of entries under a heading has its own width, which
 * fits the group's longest visible name. Names wider than half the available room are ignored, and overflow.
 */
function nameColumnWidth(lines: readonly HomeLine[], index: number, columns: number): number {
  const from = lines.findLastIndex(({ type }, at) => type === 'group' && at <= index) + 1;
  const to = lines.findIndex(({ type }, at) => type === 'group' && at > index);
  const group = lines.slice(from, to < 0 ? undefined : to);
  const widths = group.map((line) => (line.type === 'entry' ? widthOf(line.entry.name) : 0));
  return Math.max(nameColumnWidthMin, ...widths.filter((width) => width <= (columns - sectionColumnWidth) / 2));
}

type ColumnProps = { readonly columns: number; readonly nameColumns: number };
type HomeRowProps = ColumnProps & { readonly line: HomeLine; readonly glyphs: Glyphs };

function HomeRow({ line, columns, nameColumns, glyphs }: HomeRowProps) {
  const textColumns = columns - sectionColumnWidth - 2;
  const isChosen = line.type === 'entry' && line.isChosen;
  return (
    <Box>
      <Box width={sectionColumnWidth} paddingLeft={1} flexShrink={0}>
        <Line text={line.section} {...looks.bold} />
      </Box>
      <Box width={2} flexShrink={0}>
        {line.type === 'group' ? (
          <Text {...looks.accent}>{glyphs.horizontalLine}</Text>
        ) : (
          <Text>{isChosen ? glyphs.pointer : ' '}</Text>
        )}
      </Box>
      {line.type === 'closed' && <Line text={fitWholeNames(line.text, textColumns)} {...looks.dim} />}
      {line.type === 'group' && <Line text={ruledText(line.text, textColumns, glyphs)} {...looks.accent} />}
      {line.type === 'entry' && (
        <EntryName entry={line.entry} isChosen={isChosen} columns={textColumns} nameColumns={nameColumns} />
      )}
    </Box>
  );
}

/** A group heading, padded with a horizontal line so that it stands out from the entries even without colour. */
const ruledText = (text: string, columns: number, { horizontalLine }: Glyphs): string =>
  `${text} ${horizontalLine.repeat(Math.max(0, columns - widthOf(text) - 1))}`.trimEnd();

type EntryNameProps = ColumnProps & { readonly entry: HomeEntry; readonly isChosen: boolean };

/** The name and title of an entry. Some entries have only a title. */
function EntryName({ entry: { name, title }, isChosen, columns, nameColumns }: EntryNameProps) {
  const titleLook = name === '' ? looks.plain : looks.dim;
  return (
    <Box width={columns} columnGap={1}>
      {isChosen && <Backdrop columns={columns} {...looks.inverse} />}
      {name !== '' && (
        <Box minWidth={nameColumns + 1} paddingRight={1} flexShrink={0}>
          <Line text={name} {...(isChosen ? looks.inverse : looks.plain)} />
        </Box>
      )}
      <Line text={title} {...(isChosen ? looks.inverse : titleLook)} />
    </Box>
  );
}

/** Shortens a comma-separated list to fit `room` by dropping whole names from the end. */
function fitWholeNames(text: string, room: number): string {
  if (widthOf(text) <= room) return text;
  const ends = [...text.matchAll(/, /g)].map(({ index }) => index).filter((index) => index + 3 <= room);
  const end = ends.at(-1);
  return end === undefined ? text : `${text.slice(0, end)}, …`;
}

type DetailsProps = { readonly entry: HomeEntry; readonly columns: number; readonly rows: number };

/** Shows the details of an entry. If space is short, the description is cut so that the shell command still fits. */
function EntryDetails({ entry, columns, rows }: DetailsProps) {
  const width = columns - 2;
  const isLow = rows < 12;
  const title = isLow ? [] : wrapText(entry.title, width);
  const typed = shellCommandOf(entry.target);
  const oneRow = `In a shell: ${typed}`;
  const command = widthOf(oneRow) <= width ? [oneRow] : ['In a shell:', ...wrapText(typed, width)];
  const all = entry.teaches.flatMap((text) => [...(isLow ? [] : ['']), ...wrapText(text, width)]);
  const shown = all.slice(0, Math.max(0, rows - 1 - title.length - command.length));
  if (shown.length > 0 && shown.length < all.length) shown.push(truncate(`${shown.pop()} …`.trimStart(), width));
  return (
    <Box flexDirection="column" height={rows} paddingLeft={1} paddingTop={isLow ? 1 : 0}>
      {!isLow && <Text {...looks.bold}>{title.join('\n')}</Text>}
      <Rows rows={isLow ? shown : [...shown, '']} />
      <Text {...looks.dim}>{command.join('\n')}</Text>
    </Box>
  );
}

// Lines of the home screen's list. The section with the selected entry is expanded; every other section is collapsed to
// one line.

type HomeLine = {
  /** The section's name if this is the section's first line, else empty. */
  readonly section: SectionName | '';
} & (
  | { readonly type: 'entry'; readonly entry: HomeEntry; readonly isChosen: boolean }
  | { readonly type: 'group'; readonly text: string }
  | { readonly type: 'closed'; readonly text: string }
);

/** The one-line summary of each collapsed section. An empty string means: show the section's first entry. */
const sectionSummaries: { readonly [name in SectionName]: string } = {
  Learn: '',
  Questions: 'Paxos questions and terms: press / to search',
  Run: 'clusters',
  'Play by hand': '',
  'Break it': 'broken versions of Paxos, each with a run that fails',
  Scenarios: 'short runs that each show one rule, step by step',
  'Running now': '',
  'Saved here': '',
  Recordings: '',
};

/** Sections that are listed even while they are empty. */
const alwaysShownSections: readonly SectionName[] = ['Questions', 'Break it', 'Scenarios', 'Recordings'];

/** Returns at most `rows` lines, which always include the chosen entry. */
export function homeLines(home: Home, rows: number): readonly HomeLine[] {
  const { entries: shown, match } = searchHome(home);
  const chosen = shown[home.chosenIndex];
  const isSearching = home.filter.trim() !== '';
  const sections = sectionNames.filter(
    (name) => shown.some(({ section }) => section === name) || (!isSearching && alwaysShownSections.includes(name)),
  );
  if (isSearching) {
    const isSection =
      chosen !== undefined && match === null && shown.every(({ section }) => section === chosen.section);
    const lines = isSection ? expandedSectionLines(chosen.section, shown, chosen) : searchResultLines(shown, chosen);
    return visibleHomeLines(lines, rows);
  }
  const closed = (name: SectionName): HomeLine => ({
    type: 'closed',
    section: name,
    text: sectionSummary(name, shown, home.isLoaded),
  });
  const room = rows - (sections.length - 1);
  // If there is no room for all sections, only the open section is shown.
  const isAlone = room < 3;
  return sections.flatMap((name) => {
    if (name === chosen?.section)
      return visibleHomeLines(expandedSectionLines(name, shown, chosen), isAlone ? rows : room);
    return isAlone ? [] : [closed(name)];
  });
}

/**
 * Returns the lines for the search results, the best first. When consecutive results are from the same section, only
 * the first one shows the section's name.
 */
const searchResultLines = (shown: readonly HomeEntry[], chosen: HomeEntry | undefined): readonly HomeLine[] =>
  shown.map((entry, index) => ({
    type: 'entry',
    section: entry.section === shown[index - 1]?.section ? '' : entry.section,
    entry,
    isChosen: entry === chosen,
  }));

function expandedSectionLines(
  section: SectionName,
  shown: readonly HomeEntry[],
  chosen: HomeEntry | undefined,
): readonly HomeLine[] {
  const entries = shown.filter((entry) => entry.section === section);
  const lines = entries.flatMap((entry, index): readonly HomeLine[] => {
    const line = { type: 'entry', section: '', entry, isChosen: entry === chosen } as const;
    const isNewGroup = entry.group !== '' && entry.group !== entries[index - 1]?.group;
    return isNewGroup ? [{ type: 'group', section: '', text: entry.group }, line] : [line];
  });
  return lines.map((line, index) => (index === 0 ? { ...line, section } : line));
}

/** Returns the lines around the chosen one. The first visible line always names the section. */
function visibleHomeLines(lines: readonly HomeLine[], rows: number): readonly HomeLine[] {
  const at = lines.findIndex((line) => line.type === 'entry' && line.isChosen);
  const start = firstVisibleLine(lines.length, rows, at);
  const window = lines.slice(start, start + rows);
  const [first, ...others] = window;
  if (first === undefined || first.section !== '') return window;
  const section = lines.slice(0, start).findLast((line) => line.section !== '')?.section ?? '';
  return [{ ...first, section }, ...others];
}

function sectionSummary(name: SectionName, shown: readonly HomeEntry[], isWhole: boolean): string {
  const entries = shown.filter(({ section }) => section === name);
  const about = sectionSummaries[name];
  const [first] = entries;
  if (first === undefined && about !== '') return about;
  if (first === undefined) return isWhole ? 'none yet: press W during a run to save one' : 'searching ...';
  if (name === 'Run') return `${entries.length} ${about}: ${entries.map((entry) => entry.name).join(', ')}`;
  if (about !== '') return `${entries.length} ${about}`;
  return entries.length === 1 ? first.title : `${first.title} (${entries.length} entries in this section)`;
}

/** Minimum width of the list when the details are beside it. Most entries of the "Questions" section fit into it. */
const listColumnsMin = 80;
const detailColumnsMin = 44;

/** Lays out the home screen: a title, the list below it, and the chosen entry's details beside or below the list. */
export function homeLayoutOf(columns: number, rows: number) {
  const isBeside = columns >= listColumnsMin + detailColumnsMin;
  const listColumns = isBeside ? Math.max(listColumnsMin, Math.floor(columns * 0.58)) : columns;
  const headRows = rows >= 14 ? 3 : 1;
  const detailRows = isBeside || rows < 16 ? 0 : Math.min(7, Math.floor(rows / 3));
  return { isBeside, headRows, detailRows, listRows: rows - headRows - detailRows, listColumns };
}
