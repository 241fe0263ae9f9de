/** The home screen: a framed list with a tab for each kind of entry, and a preview beside or below it. */
import { pushAll } from '../../collections/long-lists.js';
import { printable } from '../../views/words/printable.js';
import { type FrameTitle, framedRows } from '../parts/frame.js';
import type { RunFacts } from '../state/facts.js';
import { firstVisibleLine } from '../state/list-window.js';
import {
  chosenEntry,
  type Home,
  type HomeEntry,
  type HomeRow,
  homeRows,
  type HomeTab,
  homeTabs,
  isSearching,
  searchHome,
  type ShownEntries,
  tabOf,
} from '../state/menu.js';
import { accent, bold, dim, paintAs, plainPaint } from '../terminal/look.js';
import { alignLeft, padStyled, shorten, truncate, widthOf, wrapText } from '../terminal/width.js';
import { playedPreviewOf } from './home-picture.js';
import { previewLines } from './home-preview.js';
import { clickOnSetting, startPanelWidth, startPanelRows } from './home-start-panel.js';
import { isInBrowser } from '../../system/platform.js';
import type { StartPanel } from '../state/start-panel.js';
import type { Cell } from '../terminal/keys.js';

type ScreenSize = { readonly columns: number; readonly rows: number };

const introVerb = isInBrowser ? 'Simulate a' : 'Run a real';
const homeIntroText = `${introVerb} Paxos cluster, break it, and see why it stays safe.`;

/** The hint above the search results, depending on how well they match the user's words. */
const matchTexts: { readonly [match in NonNullable<ShownEntries['match']>]: string } = {
  close: 'Search results, the closest first. Enter opens one.',
  near: 'These match only some of your words. The closest is at the top.',
  none: 'Nothing matches your search. Does one of these questions help?',
};

/** Returns the run of an entry that is played; null until it has begun. */
type PlayedFacts = (entry: HomeEntry) => RunFacts | null;

/** Returns a function that paints the screen. Only the picture of a played entry differs from one call to the next. */
export function homePainter(home: Home, size: ScreenSize): (factsOf: PlayedFacts) => readonly string[] {
  const layout = homeLayoutOf(home, size);
  const rows = homeRows(home);
  const { match } = searchHome(home);
  const intro = shorten(match === null ? homeIntroText : matchTexts[match], size.columns - 12);
  const head = [` ${paintAs('key', 'paxos-tui')}  ${dim(intro)}`, ''].slice(0, layout.headRows);
  const list = framedRows(listTitle(home, layout.list.columns), listLines(home, rows, layout));
  const besideList = (right: readonly string[]): readonly string[] => list.map((line, index) => line + right[index]);
  if (home.startPanel !== null) {
    const place = startPanelPlace(home.startPanel, layout, size);
    const panel = startPanelRows(home.startPanel, place);
    const body = place.left > 0 ? besideList(panel) : panel;
    return () => [...head, ...body];
  }
  const paintPreview = layout.preview === null ? () => [] : previewPainter(rows[home.chosenIndex], layout.preview);
  return (factsOf) => {
    const preview = paintPreview(factsOf);
    return [...head, ...(layout.isBeside ? besideList(preview) : [...list, ...preview])];
  };
}

function startPanelPlace(
  panel: StartPanel,
  layout: HomeLayout,
  size: ScreenSize,
): ScreenSize & { readonly left: number } {
  const { isBeside, preview, list, headRows } = layout;
  return isBeside && preview !== null && preview.columns >= startPanelWidth(panel)
    ? { ...preview, left: list.columns }
    : { columns: size.columns, rows: size.rows - headRows, left: 0 };
}

/** Null if the start panel is closed. */
export function startPanelAfterClick(home: Home, size: ScreenSize, { row, column }: Cell): StartPanel | null {
  if (home.startPanel === null) return null;
  const layout = homeLayoutOf(home, size);
  const place = startPanelPlace(home.startPanel, layout, size);
  return clickOnSetting(home.startPanel, place, { row: row - layout.headRows, column: column - place.left });
}

/** The selected entry, if the preview has room to play it. */
export function playedEntryOf(home: Home, size: ScreenSize): HomeEntry | null {
  const { preview } = homeLayoutOf(home, size);
  const entry = home.startPanel === null ? chosenEntry(home) : undefined;
  return entry === undefined || preview === null || playedPreviewOf(entry, insideOf(preview)) === null ? null : entry;
}

const insideOf = ({ columns, rows }: ScreenSize): ScreenSize => ({ columns: columns - 2, rows: rows - 2 });

/** Returns what a click at a cell of the screen means. Rows and columns count from 0. */
export function homeItemAt(
  home: Home,
  size: ScreenSize,
  { row, column }: Cell,
): HomeRow | { readonly type: 'tab'; readonly tab: HomeTab } | { readonly type: 'key'; readonly name: string } | null {
  const layout = homeLayoutOf(home, size);
  if (row < layout.headRows || home.startPanel !== null) return null;
  const isOnPreview = column >= layout.list.columns || row >= layout.headRows + layout.list.rows;
  if (isOnPreview) return homeRows(home)[home.chosenIndex] ?? null;
  if (row === layout.headRows) {
    if (isSearching(home)) return { type: 'key', name: 'esc' };
    // The tabs follow the frame's corner, and each has a blank or a bracket on both sides.
    const tab = homeTabs.find((_, index) => column < 2 + homeTabs.slice(0, index + 1).join('  ').length + 2);
    return tab === undefined ? null : { type: 'tab', tab };
  }
  const index = row - layout.headRows - 1 - layout.marginRows;
  const hints = listHints.slice(0, layout.hintRows)[index - layout.entryRows] ?? [];
  const hint = hints.find((_, at) => column <= widthOf(hintLine(hints.slice(0, at + 1))));
  if (hint !== undefined) return { type: 'key', name: hint.key };
  return visibleRows(home, homeRows(home), layout.entryRows)[index] ?? null;
}

type ListHint = { readonly before?: string; readonly key: string; readonly text: string };

/** The rows under the list of presets. */
const listHints: readonly (readonly ListHint[])[] = [
  [{ before: 'New to Paxos?', key: 't', text: 'starts the tour.' }],
  [
    { key: 'a', text: 'ask' },
    { key: 'b', text: 'broken Paxos' },
    ...(homeTabs.includes('Recordings') ? [{ key: 'r', text: 'recordings' }] : []),
  ],
];

const hintLine = (hints: readonly ListHint[]): string =>
  hints
    .map(({ before, key, text }) => `${before ? ` ${dim(before)}` : ''} ${paintAs('key', key)} ${dim(text)}`)
    .join(' ');

/** The list of presets grows only once the picture beside it has this much. */
const previewColumnsWanted = 100;

type HomeLayout = ReturnType<typeof homeLayoutOf>;

function homeLayoutOf(home: Home, { columns, rows }: ScreenSize) {
  // Questions and the names of scenarios are long, so their list needs more room than that of the presets.
  const isPresetList = home.tab === 'Run' && !isSearching(home);
  const isBeside = columns >= (isPresetList ? 80 : 100);
  const headRows = rows >= 26 ? 2 : 1;
  const bodyRows = rows - headRows;
  const besideColumns = isPresetList
    ? Math.max(42, Math.min(72, columns - previewColumnsWanted))
    : Math.min(96, Math.floor(columns * 0.58));
  const belowRows = isBeside || rows < 16 ? 0 : Math.min(10, Math.floor(rows * 0.4));
  const list = { columns: isBeside ? besideColumns : columns, rows: bodyRows - belowRows };
  const below = belowRows === 0 ? null : { columns, rows: belowRows };
  const preview = isBeside ? { columns: columns - besideColumns, rows: bodyRows } : below;
  const marginRows = list.rows >= 20 ? 1 : 0;
  const hintRows = isPresetList && list.rows >= 13 ? 2 : 0;
  return {
    isBeside,
    headRows,
    list,
    preview,
    marginRows,
    hintRows,
    entryRows: list.rows - 2 - 2 * marginRows - hintRows,
  };
}

function listTitle(home: Home, width: number): FrameTitle {
  const isFocused = home.startPanel === null;
  if (!isSearching(home))
    return { tabs: homeTabs.map((name) => ({ key: '', name, isShown: name === home.tab })), isFocused, width };
  const tabs = [{ key: '', name: 'Search', isShown: true }];
  const parts = [{ text: printable(home.filter), paint: plainPaint }];
  return { tabs, parts, rightText: 'Esc clears', isFocused, width };
}

/** Returns the rows that fit. A null is an empty line, which sets the folders off from the entries above them. */
function visibleRows(home: Home, rows: readonly HomeRow[], count: number): readonly (HomeRow | null)[] {
  const firstFolder = rows.findIndex(({ type }) => type === 'folder');
  const lines = rows.flatMap((row, index) => (index > 0 && index === firstFolder ? [null, row] : [row]));
  const start = firstVisibleLine(lines.length, count, lines.indexOf(rows[home.chosenIndex] ?? null));
  return lines.slice(start, start + count);
}

function listLines(
  home: Home,
  rows: readonly HomeRow[],
  { list, marginRows, hintRows, entryRows }: HomeLayout,
): string[] {
  const columns = list.columns - 6;
  const visible = visibleRows(home, rows, entryRows);
  const lines = visible.map((row) => {
    if (row === null) return '';
    const isChosen = row === rows[home.chosenIndex];
    const text =
      row.type === 'folder' ? folderText(row, columns, isChosen) : entryText(row.entry, home, columns, isChosen);
    return ` ${isChosen ? accent('›') : ' '} ${text}`;
  });
  if (rows.length === 0)
    pushAll(
      lines,
      wrapText(emptyListText(home), columns).map((line) => `   ${dim(line)}`),
    );
  const margin = marginRows === 0 ? [] : [''];
  const entries = Array.from({ length: entryRows }, (_, index) => lines[index] ?? '');
  return [...margin, ...entries, ...listHints.slice(0, hintRows).map(hintLine), ...margin];
}

function emptyListText(home: Home): string {
  if (isSearching(home)) return `Searching for "${home.filter}" ...`;
  return home.isLoaded ? 'None yet. Press W during a run to save one.' : 'Searching ...';
}

/** A folder shows on its right how many entries it has, or its only entry if that fits. */
function folderText(
  { name, entries, isOpen }: HomeRow & { type: 'folder' },
  columns: number,
  isChosen: boolean,
): string {
  const only = entries.length === 1 ? printable(entries[0]?.title.split(',')[0] ?? '') : '';
  const right = only !== '' && widthOf(`${name}${only}`) + 4 <= columns ? only : String(entries.length);
  const left = alignLeft(`${isOpen ? '▾' : '▸'} ${name}`, columns - widthOf(right) - 1);
  return `${isChosen ? paintAs('key', left) : left} ${dim(right)}`;
}

/** The width to which short names are padded, so that the words after them line up. */
const nameColumns = 9;

function entryText(entry: HomeEntry, home: Home, columns: number, isChosen: boolean): string {
  const tag = isSearching(home) && columns >= 50 ? ` ${tabOf(entry)}` : '';
  const indent = entry.group === '' || isSearching(home) ? '' : '  ';
  const room = columns - indent.length - tag.length;
  const name = entry.name === '' ? '' : truncate(printable(entry.name).padEnd(nameColumns), room);
  const words = printable(entry.summary ?? entry.title);
  const [paintName, paintWords] = isChosen ? [(text: string) => paintAs('key', text), plainPaint] : [bold, dim];
  // Words that do not fit beside a name are left to the preview.
  const text =
    name === ''
      ? (isChosen ? paintName : plainPaint)(truncate(words, room))
      : paintName(name) + (widthOf(`${name}  ${words}`) <= room ? `  ${paintWords(words)}` : '');
  return indent + padStyled(text, room) + dim(tag);
}

function previewPainter(row: HomeRow | undefined, size: ScreenSize): (factsOf: PlayedFacts) => readonly string[] {
  const { columns, rows } = size;
  const entry = row?.type === 'entry' ? row.entry : undefined;
  const name = row?.type === 'folder' ? row.name : entry?.name || entry?.group || entry?.section;
  const processes = entry?.sketch?.reduce((sum, { labels }) => sum + labels.length, 0);
  const title: FrameTitle = {
    tabs: [],
    parts: name === undefined ? [] : [{ text: printable(name), paint: bold }],
    rightText: processes === undefined ? '' : `${processes} ${isInBrowser ? 'nodes and clients' : 'processes'}`,
    isFocused: false,
    width: columns,
  };
  const margin = rows >= 24 ? [''] : [];
  const padding = columns >= 50 ? '  ' : ' ';
  const inner = { columns: columns - 2 - 2 * padding.length, rows: rows - 2 - 2 * margin.length };
  const lines = row === undefined ? Array.from({ length: inner.rows }, () => '') : previewLines(row, inner);
  const text = framedRows(title, [...margin, ...lines.map((line) => padding + line), ...margin]);
  const paintPlayed = entry === undefined ? null : playedPreviewOf(entry, insideOf(size));
  if (entry === undefined || paintPlayed === null) return () => text;
  // A long name must not push the word "simulated" out of the title.
  const labels = [`a simulated preview · Enter starts ${title.rightText}`, 'a simulated preview'];
  const rightText = labels.find((label) => widthOf(`${name}${label}`) + 10 <= columns) ?? 'simulated';
  return (factsOf) => {
    const played = paintPlayed(factsOf(entry));
    return played === null ? text : framedRows({ ...title, rightText }, played);
  };
}
