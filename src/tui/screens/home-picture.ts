/** The preview of a preset that is played: the second row and the picture of a run, with the entry's text below. */
import { pictureOf } from '../../protocols/pictures.js';
import { arrange } from '../picture/arrange.js';
import { headlineSpans } from '../picture/headline.js';
import { networkOf } from '../picture/network.js';
import { paintPicture } from '../picture/paint.js';
import type { RunFacts } from '../state/facts.js';
import type { HomeEntry } from '../state/menu.js';
import { paintAs } from '../terminal/look.js';
import { captionsOf, type PreviewSize } from './home-preview.js';

/** About what the picture of a run gets in a terminal of 80x24. */
const pictureSizeMin = { columns: 72, rows: 13 };
/** With more rows than this, the whole text comes before a richer picture. */
const pictureRowsWanted = 19;
/** The second row, and a blank one below it. */
const headRows = 2;
const noSelection = { node: null, message: null };

/** Returns exactly `size.rows` lines, or null if the run's cards do not fit. Without facts, the picture is blank. */
type PaintPlayed = (facts: RunFacts | null) => readonly string[] | null;

/** Returns null if the entry cannot be simulated, or if there is no room. `size` is the inside of the frame. */
export function playedPreviewOf(entry: HomeEntry, { columns, rows }: PreviewSize): PaintPlayed | null {
  if (entry.simulate === undefined || columns < pictureSizeMin.columns) return null;
  const roomAbove = ({ length }: readonly string[]): number => rows - headRows - length;
  const { whole, brief } = captionsOf(entry, columns - 2);
  const caption = roomAbove(whole) >= pictureRowsWanted ? whole : brief;
  // The picture must not shrink when a higher window brings the whole text.
  const pictureRows = caption === whole ? roomAbove(whole) : Math.min(pictureRowsWanted, roomAbove(brief));
  if (pictureRows < pictureSizeMin.rows) return null;
  const filled = (lines: readonly string[]): readonly string[] => [
    ...Array.from({ length: rows - caption.length }, (_, row) => lines[row] ?? ''),
    ...caption.map((line) => ` ${line}`),
  ];
  return (facts) => {
    if (facts === null) return filled([]);
    const picture = pictureOf(facts);
    const arrangement = arrange(picture, columns, pictureRows);
    if (arrangement === null) return null;
    const headline = headlineSpans(facts, columns - 2).map(({ look, text }) => paintAs(look, text));
    const cluster = paintPicture(picture, arrangement, networkOf(facts), noSelection).rows();
    return filled([` ${headline.join('')}`, '', ...cluster]);
  };
}
