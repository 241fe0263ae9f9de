/** Paints the rows above the keys in which a preset file says where it is. */
import { bindingsInScopes } from '../keys/keymap.js';
import { hintsWidth, type KeyHint, paintKeyHints, type PlacedHint, placedAtEnd } from '../parts/key-hints.js';
import { paragraphRows } from '../parts/rows.js';
import type { RunFacts } from '../state/facts.js';
import {
  currentRemark,
  endingSoFar,
  endTexts,
  isNarrated,
  type NarratedFacts,
  nextText,
  demoProgressOf,
  remarkLabel,
} from '../state/narration-text.js';
import type { State } from '../state/state.js';
import { accent, bold, goodChip, plainPaint, warn, warnChip } from '../terminal/look.js';
import { truncate, widthOf, wrapText } from '../terminal/width.js';
import { narrationRowsOf } from './layout.js';

/** `text` is painted. Of the `hints`, the first ones are shown, as far as there is room. */
type NarrationRow = { readonly text: string; readonly hints: readonly KeyHint[] };

/** The width of "PAUSED", with a gap after it. */
const labelWidth = 8;

const hint = (key: string, text: string): KeyHint => ({ name: key === 'Space' ? 'space' : key, key, hint: text });
const planHint = hint('B', 'plan');
const wholeTextHint = hint('i', 'more');

export const paintNarration = (state: State, facts: RunFacts): readonly string[] =>
  narrationRows(state, facts).map(({ text, hints }) => text + paintKeyHints(hints, widthOf(text)));

export function narrationRows(
  state: State,
  facts: RunFacts,
): readonly { readonly text: string; readonly hints: readonly PlacedHint[] }[] {
  const count = narrationRowsOf(state);
  const rows = count > 0 && isNarrated(facts) ? rowsOf(state, facts, count) : [];
  return Array.from({ length: count }, (_, index) => {
    const { text = '', hints = [] } = rows[index] ?? {};
    const room = state.overlay === null ? state.columns - widthOf(text) - 2 : 0;
    const fitting = hints.filter((_, last) => hintsWidth(hints.slice(0, last + 1)) <= room);
    return { text: text === '' ? '' : ` ${text}`, hints: placedAtEnd(fitting, state.columns) };
  });
}

function rowsOf(state: State, facts: NarratedFacts, count: number): readonly NarrationRow[] {
  const remark = currentRemark(state, facts);
  if (remark === null) return statusRows(state, facts, count);
  const stop = state.atEvent === null ? (state.narration?.stop ?? null) : null;
  const labels = [accent(remarkLabel(remark.number, facts.narration)), stop === null ? '' : warnChip('PAUSED')];
  const { lines, isCut } = linesOf(remark.text, { columns: state.columns - labelWidth - 1, count, hints: [] });
  const stopHints = stop?.isKept ? [hint('Z', 'go on')] : [hint('Space', 'go on'), hint('Z', 'stay')];
  const hints = [...(isCut ? [wholeTextHint] : []), ...(stop === null ? [] : stopHints), hint('T', 'hide')];
  const rows = labels.slice(0, count).map((label, index) => ({
    text: labelled(label, (stop === null ? plainPaint : bold)(lines[index] ?? '')),
    hints: index === count - 1 ? hints : [],
  }));
  return stop === null && lines.length < count ? [...rows.slice(0, 1), ...statusRows(state, facts, 1)] : rows;
}

function statusRows(state: State, facts: NarratedFacts, count: number): readonly NarrationRow[] {
  const ending = endingSoFar(facts);
  const works = (key: string): boolean =>
    bindingsInScopes(['run'])
      .find(({ keys }) => keys.includes(key))
      ?.whyUnavailable(state, facts) === null;
  const offers = [hint('S', 'again'), hint(']', 'next')].filter(({ name }) => facts.mayControl && works(name));
  if (ending?.type === 'outcome' && facts.verdict.state !== 'violated')
    return endRows(endTexts(ending, facts.narration), { columns: state.columns, count, hints: offers });
  const next = nextText(facts, state.columns - 2 - hintsWidth([planHint]));
  const { text, isUnderWay } = demoProgressOf(facts);
  const progress = paragraphRows(isUnderWay && works('+') ? `${text} · + is faster` : text, {
    columns: state.columns - 1,
    rowsMax: next === null ? count : 1,
  });
  const hints = [...(ending === null ? [] : offers.slice(0, 1)), hint('T', 'hide')];
  return [
    ...(next === null ? [] : [{ text: next, hints: [planHint] }]),
    ...progress.map((line, index) => ({ text: line, hints: index === progress.length - 1 ? hints : [] })),
  ];
}

/** `hints` have their room in the last of the `count` rows, however long the text is. */
type Room = { readonly columns: number; readonly count: number; readonly hints: readonly KeyHint[] };

function endRows([outcome = '', missed]: readonly string[], room: Room): readonly NarrationRow[] {
  const { count, hints } = room;
  const columns = room.columns - ' End  '.length;
  const above = missed === undefined || count === 1 ? [] : [truncate(outcome, columns)];
  const { lines, isCut } = linesOf(missed ?? outcome, { columns, count: count - above.length, hints });
  const texts = [...above, ...lines.map(missed === undefined ? plainPaint : warn)];
  return Array.from({ length: count }, (_, index) => ({
    text: `${index === 0 ? goodChip('End') : '   '}  ${texts[index] ?? ''}`,
    hints: index === count - 1 ? [...hints, ...(isCut ? [wholeTextHint] : [])] : [],
  }));
}

/** Wraps a text. One that must be cut leaves room for the key that shows the whole. */
function linesOf(text: string, { columns, count, hints }: Room): { lines: readonly string[]; isCut: boolean } {
  const lines = wrapText(text, columns);
  const last = lines.slice(count - 1).join(' ');
  const roomBeside = (keys: readonly KeyHint[]): number => columns - (keys.length === 0 ? 0 : hintsWidth(keys) + 1);
  if (widthOf(last) <= roomBeside(hints)) return { lines, isCut: false };
  return { lines: [...lines.slice(0, count - 1), truncate(last, roomBeside([...hints, wholeTextHint]))], isCut: true };
}

const labelled = (label: string, text: string): string =>
  label + ' '.repeat(Math.max(0, labelWidth - widthOf(label))) + text;
