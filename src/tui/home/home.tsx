/** The home screen: its entries on the left, and details of the chosen one on the right or below. */
import { Box, Text } from 'ink';
import { Backdrop, Line, Paragraph, Title } from '../frame/rows.js';
import { type Glyphs, looks } from '../terminal/look.js';
import { widthOf } from '../terminal/width.js';
import {
  shellCommandOf,
  chosenEntry,
  type Home,
  type HomeEntry,
  type SectionName,
  searchHome,
  sectionNames,
  type ShownEntries,
} from './menu.js';
import { formatQuantity } from '../../views/words.js';
import { firstVisibleLine } from '../panes/list-window.js';

const sectionColumnWidth = 14;
/** Width of the column of names. After a longer name, the title begins further to the right. */
const nameColumnWidth = 15;
const homeIntroText = 'Learn how computers agree even if some crash. New here? Open the first entry.';

/** The hint for each quality of search result: a close match, a near match, or no match. */
const matchTexts: { readonly [match in NonNullable<ShownEntries['match']>]: string } = {
  close: 'The best answer comes first. Press Enter to see it step by step.',
  near: 'These answers match only some of your words. The closest match comes first.',
  none: 'Nothing matches your search. Does one of these questions help?',
};

type Props = { readonly home: Home; readonly columns: number; readonly rows: number; readonly glyphs: Glyphs };

export function HomeScreen({ home, columns, rows, glyphs }: Props) {
  const { isBeside, headRows, detailRows, listRows, listColumns } = homeLayoutOf(columns, rows);
  const chosen = chosenEntry(home);
  const rightText = home.filter === '' ? '' : `search "${home.filter}"; Esc shows all`;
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
            // biome-ignore lint/suspicious/noArrayIndexKey: rows have no id; the position identifies a row.
            <HomeRow key={index} line={line} columns={listColumns - 1} pointer={glyphs.pointer} />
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

type HomeRowProps = { readonly line: HomeLine; readonly columns: number; readonly pointer: string };

function HomeRow({ line, columns, pointer }: HomeRowProps) {
  const textColumns = columns - sectionColumnWidth - 2;
  const isChosen = line.type === 'entry' && line.isChosen;
  return (
    <Box>
      <Box width={sectionColumnWidth} paddingLeft={1} flexShrink={0}>
        <Line text={line.section} {...looks.bold} />
      </Box>
      <Box width={2} flexShrink={0}>
        <Text>{isChosen ? pointer : ' '}</Text>
      </Box>
      {line.type === 'closed' && <Line text={fitWholeNames(line.text, textColumns)} {...looks.dim} />}
      {line.type === 'group' && <Line text={line.text} {...looks.accent} />}
      {line.type === 'entry' && <EntryName entry={line.entry} isChosen={isChosen} columns={textColumns} />}
    </Box>
  );
}

type EntryNameProps = { readonly entry: HomeEntry; readonly isChosen: boolean; readonly columns: number };

/** The name and title of an entry. Some entries have only a title. */
function EntryName({ entry: { name, title }, isChosen, columns }: EntryNameProps) {
  const titleLook = name === '' ? looks.plain : looks.dim;
  return (
    <Box width={columns} columnGap={1}>
      {isChosen && <Backdrop columns={columns} {...looks.inverse} />}
      {name !== '' && (
        <Box minWidth={nameColumnWidth} flexShrink={0}>
          <Line text={name} {...(isChosen ? looks.inverse : looks.plain)} />
        </Box>
      )}
      <Line text={title} {...(isChosen ? looks.inverse : titleLook)} />
    </Box>
  );
}

/** Shortens a list of names by dropping the last ones. A name is never cut. */
function fitWholeNames(text: string, room: number): string {
  if (widthOf(text) <= room) return text;
  const ends = [...text.matchAll(/, /g)].map(({ index }) => index).filter((index) => index + 3 <= room);
  const end = ends.at(-1);
  return end === undefined ? text : `${text.slice(0, end)}, …`;
}

type DetailsProps = { readonly entry: HomeEntry; readonly columns: number; readonly rows: number };

/** Describes the entry as far as there is room. The shell command that opens the entry is never cut. */
function EntryDetails({ entry, columns, rows }: DetailsProps) {
  const width = columns - 2;
  const isLow = rows < 12;
  return (
    <Box flexDirection="column" height={rows} paddingLeft={1} paddingTop={isLow ? 1 : 0}>
      <Box flexDirection="column" overflow="hidden">
        <Box flexDirection="column" flexShrink={0} rowGap={isLow ? 0 : 1}>
          {!isLow && <Paragraph text={entry.title} columns={width} {...looks.bold} />}
          {entry.teaches.map((text) => (
            <Paragraph key={text} text={text} columns={width} />
          ))}
        </Box>
      </Box>
      <Box flexShrink={0} paddingTop={isLow ? 0 : 1}>
        <Paragraph text={shellCommandOf(entry.target)} columns={width} {...looks.dim} />
      </Box>
    </Box>
  );
}

// Lines of the list. The section of the chosen entry is open; every other section has one line.

type HomeLine = {
  /** The name of the section in its first line; empty in all other lines. */
  readonly section: SectionName | '';
} & (
  | { readonly type: 'entry'; readonly entry: HomeEntry; readonly isChosen: boolean }
  | { readonly type: 'group'; readonly text: string }
  | { readonly type: 'closed'; readonly text: string }
);

/** Texts that describe closed sections. A section without a text shows its first entry. */
const sectionSummaries: { readonly [name in SectionName]: string } = {
  Learn: '',
  Questions: 'questions and terms: press / to search them',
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
 * Lines for the search results, the best first. A line names its section only if the line above is from another
 * section.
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
  const start = firstVisibleLine(lines.length, rows, { from: at, to: at });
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
  return entries.length === 1 ? first.title : `${first.title}, and ${formatQuantity(entries.length - 1, 'other')}`;
}

/** Minimum width of the list if the details stand beside it. Most questions fit into this width. */
const listColumnsMin = 80;
const detailColumnsMin = 44;

/**
 * Divides the home screen: the list stands below a title, and the details of the chosen entry stand beside or below the
 * list.
 */
export function homeLayoutOf(columns: number, rows: number) {
  const isBeside = columns >= listColumnsMin + detailColumnsMin;
  const listColumns = isBeside ? Math.max(listColumnsMin, Math.floor(columns * 0.58)) : columns;
  const headRows = rows >= 14 ? 3 : 1;
  const detailRows = isBeside || rows < 16 ? 0 : Math.min(7, Math.floor(rows / 3));
  return { isBeside, headRows, detailRows, listRows: rows - headRows - detailRows, listColumns };
}
