/** The legend of the picture, for the help screen. */
import { type Span, span } from './model.js';

export type LegendEntry = { readonly sample: Span; readonly meaning: string };

export const pictureLegend: readonly LegendEntry[] = [
  { sample: span('accept ▶', 'voted'), meaning: 'a message on its way' },
  { sample: span('accept ✕', 'bad'), meaning: 'a lost message' },
  { sample: span('~ ~ ~', 'warn'), meaning: 'a link that loses some' },
  { sample: span('┃cut', 'bad'), meaning: 'a link that loses all' },
  { sample: span('● ● ○', 'voted'), meaning: '2 of 3 acceptors answered' },
  { sample: span('━━━──', 'warn'), meaning: 'a timer runs down' },
  { sample: span('(put A)', 'voted'), meaning: 'voted for, not yet decided' },
  { sample: span(' put A ', 'goodChip'), meaning: 'decided' },
  { sample: span('░░░░░░░', 'good'), meaning: 'slots in a snapshot' },
  { sample: span('┏ a1 ━┓'), meaning: 'the selected node' },
];
