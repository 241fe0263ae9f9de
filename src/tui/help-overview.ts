/** The first screen of the help: the keys that a new user needs, and what the marks on the screen mean. */
import { displayedKeyName, keyBindings } from './keys/keymap.js';
import type { KeyScope } from './keys/key-row.js';
import { pictureLegend } from './picture/legend.js';
import type { State } from './state/state.js';
import { bold, dim, type LookName, paintAs } from './terminal/look.js';
import { alignLeft, widthOf, wrapText } from './terminal/width.js';
import { isInBrowser } from '../system/platform.js';

type Entry = { readonly sample: string; readonly look: LookName; readonly meaning: string };

/** The keys of the first screen, by their names in the key table. A test checks that each of them is bound. */
export const firstKeys: { readonly [screen in 'run' | 'home']: readonly (readonly [keys: string, meaning: string])[] } =
  {
    run: [
      ['p', 'propose a value'],
      ['up down', 'select a node'],
      ['X r', 'kill it; restart it'],
      ['l L', 'loss for it, or for all'],
      ['enter', 'look inside it'],
      ['2 o O', 'log: all, one, columns'],
      ['f /', 'filter, search the log'],
      ['y', 'why was this decided?'],
      ['B u H', 'faults; undo; heal all'],
      ['0 1 5 6', 'other views; 6: charts'],
      ['+ - s', 'faster, slower; freeze'],
      ['Z right', 'pause the cluster; step'],
      ['left right', 'back and forth in time'],
      ['M', isInBrowser ? 'mouse off: select text' : 'mouse: click and scroll'],
      ['Q T', 'quiz me; hide "Try"'],
      ['P q', 'home screen; quit'],
    ],
    home: [
      ['up down', 'select an entry'],
      ['enter', 'open it'],
      ...(isInBrowser ? [] : [['s', 'open it as a simulation'] as const]),
      ['o', 'choose size, loss, pace'],
      ['tab', 'next section'],
      ['/', 'search all entries'],
      [':', 'type a command'],
      isInBrowser ? ['ctrl-l', 'leave the terminal'] : ['q', 'quit'],
    ],
  };

const marks: readonly Entry[] = [
  ...pictureLegend.map(({ sample, meaning }) => ({ sample: sample.text, look: sample.look, meaning })),
  { sample: '━◆━★━✕━┃', look: 'accent', meaning: 'time: decision, leader,' },
  { sample: '', look: 'plain', meaning: 'fault, the moment shown' },
  { sample: 'L E', look: 'bold', meaning: 'leader; assigns the roles' },
  { sample: 'x z', look: 'bad', meaning: 'down; paused' },
  { sample: 'asks in 8 s', look: 'plain', meaning: 'time to its next request' },
];

const keyEntry = (keys: readonly string[], meaning: string): Entry => ({
  sample: keys.map(displayedKeyName).join(' '),
  look: 'key',
  meaning,
});

const sampleWidth = 13;
const blockWidth = 38;

const blockRows = (
  title: string,
  entries: readonly Entry[],
): readonly (readonly [painted: string, width: number])[] => [
  [bold(title), widthOf(title)],
  ...entries.map(
    ({ sample, look, meaning }) =>
      [
        `${paintAs(look, sample)}${alignLeft('', sampleWidth - widthOf(sample))}${meaning}`,
        sampleWidth + widthOf(meaning),
      ] as const,
  ),
];

/**
 * Returns the painted rows, or none for the playground and a question, whose help begins with their few keys.
 *
 * @param first The scopes of an open lecture or violation. Their keys are listed first.
 */
export function helpOverviewRows(
  screen: State['screen'],
  first: readonly KeyScope[],
  columns: number,
): readonly string[] {
  if (screen === 'play' || first.includes('quiz')) return [];
  const ofGuide = keyBindings.filter(
    ({ scopes, hint }) => hint !== '' && scopes.some((scope) => first.includes(scope)),
  );
  const keys = blockRows('Keys', [
    ...ofGuide.map(({ keys, hint }) => keyEntry(keys.slice(0, 1), hint)),
    ...firstKeys[screen === 'home' ? 'home' : 'run'].map(([names, meaning]) => keyEntry(names.split(' '), meaning)),
  ]);
  const legend = screen === 'home' ? [] : blockRows('What you see', marks);
  const isWide = columns >= 2 * blockWidth + 2;
  const blocks = isWide
    ? Array.from({ length: Math.max(keys.length, legend.length) }, (_, row) => {
        const [left, width] = keys[row] ?? ['', 0];
        return `${left}${' '.repeat(blockWidth - width)}${legend[row]?.[0] ?? ''}`;
      })
    : [...keys, ...legend].map(([painted]) => painted);
  const more = 'Type a word, such as "ballot" or "save", to search all keys, commands and terms. PgDn lists them all.';
  return [...blocks, '', ...wrapText(more, columns - 2).map(dim)];
}
