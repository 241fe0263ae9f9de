/**
 * A frame around a pane, with the pane's key in the title. The focused frame has the accent colour.
 *
 *     ╭  0 Cluster  1 Table ─ a note ──────── right text ╮
 */
import { accent, dim, faint, type Paint, paintAs } from '../terminal/look.js';
import { padStyled, shorten, stylePattern, truncate, widthOf } from '../terminal/width.js';

/** A view that a frame can show, and the key that opens it. The key may be empty. */
export type FrameTab = { readonly key: string; readonly name: string; readonly isShown: boolean };

export type TitlePart = { readonly text: string; readonly paint: Paint };

export type FrameTitle = {
  readonly tabs: readonly FrameTab[];
  /** Notes after the tabs. If the title is too wide, `rightText` goes first, then the last notes, then hidden tabs. */
  readonly parts?: readonly TitlePart[];
  readonly rightText?: string;
  readonly isFocused: boolean;
  /** The width of the frame, including its sides. */
  readonly width: number;
};

/** Returns `lines` with a frame around them. A line may be styled, and must not be wider than `width - 2`. */
export const framedRows = (title: FrameTitle, lines: readonly string[]): readonly string[] => [
  frameTop(title),
  ...closeFrame(title, lines),
];

/** Returns the rows below the upper edge: `lines` between the sides, and the lower edge. */
export function closeFrame(
  frame: Pick<FrameTitle, 'isFocused' | 'width'>,
  lines: readonly string[],
): readonly string[] {
  const side = borderPaint(frame)('│');
  return [...lines.map((line) => side + padStyled(line, frame.width - 2) + side), frameBottom(frame)];
}

export function frameTop(title: FrameTitle): string {
  const { tabs, parts = [], rightText = '', width } = title;
  const border = borderPaint(title);
  const tabsText = (shown: readonly FrameTab[]): string => shown.map((tab) => tabText(tab, title)).join('');
  const notesWidth = parts[0] === undefined ? 0 : Math.min(widthOf(parts[0].text) + 3, Math.floor(width / 2));
  const hasRoom = widthOf(tabsText(tabs)) + notesWidth <= width - 3;
  let row = tabsText(hasRoom ? tabs : tabs.filter(({ isShown }) => isShown));
  let room = width - 3 - widthOf(row);
  for (const part of parts) {
    const text = shorten(part.text, room - 3);
    if (text === '') break;
    row += `${border('─')} ${part.paint(text)} `;
    room -= 3 + widthOf(text);
  }
  const right = rightText !== '' && widthOf(rightText) + 3 <= room ? ` ${dim(truncate(rightText, room))} ` : '';
  const line = '─'.repeat(Math.max(0, room - widthOf(right)));
  return `${border('╭─')}${row}${border(line)}${right}${border('╮')}`;
}

const frameBottom = (title: Pick<FrameTitle, 'isFocused' | 'width'>): string =>
  borderPaint(title)(`╰${'─'.repeat(Math.max(0, title.width - 2))}╯`);

export const borderPaint = ({ isFocused }: Pick<FrameTitle, 'isFocused'>): Paint => (isFocused ? accent : faint);

/** The shown tab of the focused frame stands in brackets, so that the focus is plain without colours, too. */
function tabText({ key, name, isShown }: FrameTab, { isFocused, width }: FrameTitle): string {
  const text = truncate(`${key} ${name}`.trim(), width - 5);
  if (isShown) return isFocused ? paintAs('accentChip', `[${text}]`) : paintAs('inverse', ` ${text} `);
  return key === '' ? ` ${dim(text)} ` : ` ${paintAs('key', key)} ${dim(name)} `;
}

/**
 * The key of the tab at this column of a painted upper edge; null if there is none, or if it has the focus already.
 * Which tabs are painted depends on the notes beside them, so the painted row is asked. The frame begins at `left`.
 */
export function tabKeyAt(top: string, column: number, left = 0): string | null {
  const at = column - left - 2;
  const [tabs = ''] = top
    .replace(stylePattern, '')
    .slice(left + 2)
    .split('─');
  const tab = [...tabs.matchAll(/ (\d) \w+ /g)].find(({ 0: text, index }) => at >= index && at < index + text.length);
  return tab?.[1] ?? null;
}
