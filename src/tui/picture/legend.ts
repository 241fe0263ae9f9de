/** The legend of the picture, for the help screen. */
import { type Span, span } from './model.js';

export type LegendEntry = { readonly sample: Span; readonly meaning: string };

export const pictureLegend: readonly LegendEntry[] = [
  { sample: span('●── p0 ask ▶', 'voted'), meaning: "p0's message on its way" },
  { sample: span('─ p0 ask ✕', 'bad'), meaning: 'a lost message' },
  { sample: span('┄┄┄ ~~~', 'warn'), meaning: 'an idle wire; a lossy one' },
  { sample: span('═══ ┃cut', 'bad'), meaning: 'a partition; a cut link' },
  { sample: span('● ● ○', 'voted'), meaning: '2 of 3 acceptors answered' },
  { sample: span('━━━──', 'warn'), meaning: 'a timer runs down' },
  { sample: span('(put A)', 'voted'), meaning: 'voted for, not decided' },
  { sample: span(' put A ', 'goodChip'), meaning: 'decided; red if disputed' },
  { sample: span('×12  #7'), meaning: '12 of a kind; slot 7' },
  { sample: span('░░░  ·hole·'), meaning: 'a snapshot; a missed slot' },
  { sample: span('┏ a1 ━┓'), meaning: 'the selected node' },
];
