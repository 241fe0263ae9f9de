/**
 * The rule that ordinary values are whole in the picture: a decided value of up to 12 columns, and a command or answer
 * of up to 16. A wish, or a value that was given up, may be cut.
 */
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { cardAt, decisionsIn, isTickedInTitle } from './decided.js';
import { columnsOf, type Figure, type Frame, rule, sliceColumns } from './reading.js';

const wholeKind = 'card: whole value';

const valueWidthMax = 12;
const commandWidthMax = 16;
const pendingWords = ['killing', 'stopping', 'restarting', 'pausing', 'resuming'];

type PictureFrame = Pick<Frame, 'rows' | 'sorted' | 'cardPlaces'>;

export function wholeFigures(frame: PictureFrame): readonly Figure[] {
  const [run] = frame.sorted;
  if (run?.kind !== 'run' || frame.cardPlaces === null || run.preset.configuration.guests !== undefined) return [];
  return run.preset.configuration.log === undefined ? decreeFigures(frame) : commandFigures(frame);
}

/** Each node that knows the decision shows it, and no other card cuts it. */
function decreeFigures({ rows, sorted, cardPlaces }: PictureFrame): readonly Figure[] {
  const decisions = decisionsIn(sorted);
  const [value] = decisions.values();
  if (value === undefined || columnsOf(value).length > valueWidthMax) return [];
  return [...(cardPlaces ?? [])].map(([node, place]) => {
    const card = cardAt(rows, place).join('\n');
    // A request's word, such as "restarting…", comes before all else for a moment. A cell cuts it.
    const isPending = /ing…/.test(card) || pendingWords.some((word) => isCutIn(card, word, [value]));
    const isShown = card.includes(value) || isPending || isTickedInTitle(rows, place, value);
    const vote = /voted .*/.exec(card)?.[0] ?? '';
    const isWhole = decisions.has(node) ? isShown : !isCutIn(vote, value, textsIn(sorted));
    return rule(wholeKind, card, isWhole, value);
  });
}

/** No card and no cell has the beginning of an ordinary text and then an ellipsis. */
function commandFigures({ rows, sorted, cardPlaces }: PictureFrame): readonly Figure[] {
  const texts = textsIn(sorted);
  const ordinary = texts.filter((text) => columnsOf(text).length <= commandWidthMax);
  const long = texts.filter((text) => !ordinary.includes(text));
  const clients = new Set<NodeId>(sorted[0]?.kind === 'run' ? sorted[0].preset.configuration.clients : []);
  const cards = [...(cardPlaces ?? [])].map(([node, place]) => {
    const card = cardAt(rows, place);
    // A replica's lower edge has its store, which is no command.
    return (clients.has(node) || place.form !== 'framed' ? card : card.slice(0, -1)).join('\n');
  });
  return [...cards, ...cellRows(rows, cardPlaces)].map((text) => {
    const cut = text.includes('…') ? ordinary.find((each) => isCutIn(text, each, long)) : undefined;
    return rule(wholeKind, text, cut === undefined, cut ?? '');
  });
}

/** The picture's rows under the cards, and their parts to the right of the cards. */
function cellRows(rows: readonly string[], cardPlaces: Frame['cardPlaces']): readonly string[] {
  const places = [...(cardPlaces?.values() ?? [])];
  const right = Math.max(...places.map(({ x, width }) => x + width));
  const bottom = Math.max(...places.map(({ y, height }) => y + height));
  const top = rows.findIndex((row) => row.startsWith('╭')) + 1;
  const end = rows.findIndex((row) => row.startsWith('╰'));
  return rows.slice(top, end).map((row, y) => (y >= bottom ? row : sliceColumns(row, right + 1)));
}

/** Whether `shown` has a beginning of the text and then an ellipsis, which none of the `others` can account for. */
function isCutIn(shown: string, text: string, others: readonly string[]): boolean {
  const beginnings = [...text].map((_, index, letters) => letters.slice(0, index + 1).join(''));
  return beginnings.some((beginning) => {
    const isCut = [' ', '✓', '('].some((before) => shown.includes(`${before}${beginning}…`));
    return isCut && !others.some((other) => other !== text && other.includes(beginning));
  });
}

/** The values, commands and answers of the run. Those of a broadcast are bytes in the trace. */
function textsIn(sorted: readonly TraceRecord[]): readonly string[] {
  const isBytes = sorted[0]?.kind === 'run' && sorted[0].preset.configuration.multicast !== undefined;
  const texts = new Set<string>();
  for (const record of sorted) {
    if (record.kind !== 'step') continue;
    if (record.input.type === 'propose') texts.add(record.input.value);
    for (const effect of record.effects) {
      if (effect.type === 'submit') texts.add(effect.value);
      if (effect.type === 'invoke') texts.add(effect.operation);
      if (effect.type === 'respond') texts.add(effect.result);
    }
  }
  return [...texts].map((text) => (isBytes ? Buffer.from(text, 'latin1').toString() : text));
}
