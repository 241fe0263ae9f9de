/** The keys that edit a line, wherever the user types. They are those of a shell. */
import { stripVTControlCharacters } from 'node:util';
import {
  type EditedLine,
  erasedBy,
  lineOf,
  movedBy,
  type Reach,
  splitAtCursor,
  textWithin,
} from '../state/edited-line.js';
import type { Direction } from '../state/list-window.js';
import { withHomeFilter } from '../state/menu.js';
import { type KeyEffect, type State, transitionTo } from '../state/state.js';
import type { KeySection } from './key-row.js';

export const inputLengthMax = 1_000;

export const editKeys: KeySection = {
  heading: 'While typing',
  scopes: ['input', 'help'],
  rows: [
    { keys: 'left ctrl-b', label: 'one character left', effect: move('character', -1) },
    { keys: 'right ctrl-f', label: 'one character right', effect: move('character', 1) },
    { keys: 'ctrl-left alt-b', label: 'one word left', effect: move('word', -1) },
    { keys: 'ctrl-right alt-f', label: 'one word right', effect: move('word', 1) },
    { keys: 'home ctrl-a', label: 'to the start', effect: move('line', -1) },
    { keys: 'end ctrl-e', label: 'to the end', effect: move('line', 1) },
    { keys: 'backspace ctrl-h', label: 'delete the character before the cursor', effect: erase(-1) },
    { keys: 'delete ctrl-d', label: 'delete the character under the cursor', effect: erase(1) },
    { keys: 'alt-backspace', label: 'cut the word before the cursor', effect: cut('word', -1) },
    { keys: 'alt-d ctrl-delete', label: 'cut the word after the cursor', effect: cut('word', 1) },
    { keys: 'ctrl-w', label: 'cut back to the previous space', effect: cut('argument', -1) },
    { keys: 'ctrl-u', label: 'cut everything before the cursor', effect: cut('line', -1) },
    { keys: 'ctrl-k', label: 'cut everything after the cursor', effect: cut('line', 1) },
    {
      keys: 'ctrl-y',
      label: 'paste what you cut last',
      effect: (state) => transitionTo(typeText(state, state.lastCut?.text ?? '')),
    },
  ],
};

/** The input line, or the search in the help. */
function openLine({ overlay }: State): EditedLine {
  if (overlay?.type === 'help') return { text: overlay.query, cursor: overlay.cursor };
  return overlay?.type === 'input' ? overlay : lineOf('');
}

export function withLine(state: State, { text, cursor }: EditedLine): State {
  const { overlay, home } = state;
  if (overlay?.type === 'help')
    return {
      ...state,
      overlay: { ...overlay, query: text, cursor, offset: text === overlay.query ? overlay.offset : 0 },
    };
  if (overlay?.type !== 'input') return state;
  const edited = { ...state, overlay: { ...overlay, text, cursor, problem: null } };
  return overlay.purpose === 'home-filter' && text !== overlay.text
    ? { ...edited, home: withHomeFilter(home, text || (home.askedFilter ?? '')) }
    : edited;
}

/** Inserts typed or pasted text at the cursor. */
export function typeText(state: State, text: string): State {
  const [before, after] = splitAtCursor(openLine(state));
  const room = Math.max(0, inputLengthMax - [...before, ...after].length);
  const added = [...printableText(text)];
  const typed = withLine(state, lineOf(before + added.slice(0, room).join(''), after));
  if (added.length <= room || typed.overlay?.type !== 'input') return typed;
  const problem = `This line is full: it takes ${inputLengthMax} characters. The rest was left out.`;
  return { ...typed, overlay: { ...typed.overlay, problem } };
}

/**
 * Makes pasted text fit into one line: line breaks and tabs become spaces, and other control characters are dropped.
 */
const printableText = (typed: string): string =>
  stripVTControlCharacters(typed)
    .replaceAll(/[\t\n\v\f\r\u0085\u2028\u2029]+/g, ' ')
    .replaceAll(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069\ufeff]/g, '');

function move(reach: Reach, direction: Direction): KeyEffect {
  return (state) => transitionTo(withLine(state, movedBy(openLine(state), reach, direction)));
}

function erase(direction: Direction): KeyEffect {
  return (state) => transitionTo(withLine(state, erasedBy(openLine(state), 'character', direction)));
}

/** Cuts that follow each other are pasted as one. */
function cut(reach: Reach, direction: Direction): KeyEffect {
  return (state) => {
    const line = openLine(state);
    const piece = textWithin(line, reach, direction);
    if (piece === '') return transitionTo(state);
    const earlier = state.lastCut?.overlayAfter === state.overlay ? state.lastCut.text : '';
    const next = withLine(state, erasedBy(line, reach, direction));
    const text = direction === -1 ? piece + earlier : earlier + piece;
    return transitionTo({ ...next, lastCut: { text, overlayAfter: next.overlay } });
  };
}
