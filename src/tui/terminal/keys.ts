/**
 * Parses terminal input into names of keys: `j`, `X`, `ctrl-s`, `up`, `enter`. A chunk of input may contain many keys,
 * or only half of a key.
 */
import { pushAll } from '../../collections/long-lists.js';

export type KeyPress =
  | {
      readonly type: 'key';
      readonly name: string;
      /** The text that the key types; null if it types none. */
      readonly text: string | null;
    }
  | { readonly type: 'paste'; readonly text: string }
  /** A mouse event. The terminal sends mouse events only while mouse reports are on. Column and row count from 0. */
  | {
      readonly type: 'mouse';
      readonly mouseAction: 'wheel-up' | 'wheel-down' | 'click';
      readonly column: number;
      readonly row: number;
    };

type KeyReader = {
  /**
   * Parses a chunk of input. The chunk may have any length, and may end in the middle of a key. Unknown keys are
   * skipped.
   */
  read(chunk: string): readonly KeyPress[];
  /**
   * Call this after `flushAfterMs` without input. A lone escape character then becomes the Esc key unless it is still
   * held, an unfinished paste ends, and any other incomplete sequence is dropped.
   */
  flush(): readonly KeyPress[];
  /**
   * How long to wait for more input before calling `flush`. Null unless we may be in the middle of an escape sequence
   * or a paste.
   */
  readonly flushAfterMs: number | null;
};

const pasteBegin = '\u001b[200~';
const pasteEnd = '\u001b[201~';
/** Maximum length of a paste. The rest is dropped. */
const pasteLengthMax = 4_096;
/** The ESC byte is the Esc key, or starts a sequence. With Alt, a character follows it within this time. */
const altTimeoutMs = 40;
/** How long to wait for the rest of what may also be typed, such as "[" after Esc, or Alt with "]". */
const doubtTimeoutMs = 500;
/** How long to wait for the rest of a special key, such as "ESC [ 2". This outlasts a few resends of TCP. */
const sequenceTimeoutMs = 2_000;
/** An unfinished escape sequence that reaches this length is discarded. */
const sequenceLengthMax = 256;

/**
 * Time after which a paste ends even if its end marker has not arrived. A broken connection may lose the marker, and
 * later key presses must not be swallowed as pasted text.
 */
const pasteTimeoutMs = 1_000;
const ctrlC = '\u0003';

/**
 * Matches a complete escape sequence. The alternatives are, in order: a legacy mouse report (ESC [ M and three bytes),
 * a Linux console function key, Shift with a special key in rxvt (ESC [ 8 $), CSI, SS3, a control string (OSC, DCS,
 * APC), and Alt with a character.
 */
const escapeSequencePattern =
  /^\u001b(?:\[M[\s\S]{3}|\[\[[^\u001b]|\[\d+\$|\[(?!M)[0-?]*[ -/]*[@-Z\\-~]|O[\d;]*[A-Za-z~]|[\]P_][^\u0007\u001b]*(?:\u0007|\u001b\\)|[^[O\]P_\u001b])/u;
/** Matches Alt with a special key in PuTTY and rxvt: an ESC, and then the sequence of the key. */
const altSequencePattern = /^\u001b\u001b[[O](\d{0,2})([A-DFH~$])/;
/** Matches the beginning of an escape sequence that may still be completed. */
const partialSequencePattern = /^\u001b(?:\[M[\s\S]{0,2}|\[\[?|\[[0-?]*[ -/]*|O[\d;]*|[\]P_][^\u0007\u001b]*\u001b?)?$/;

/** Matches what follows ESC in a special key, a mouse report, a paste marker or an answer of the terminal. */
const lateSequencePattern = /^(?:\[\d*[A-DFHMZ~$]|\[[<?]?\d+;|\[\[[A-E]|O[A-DFHMP-S]|\]\d+;)/;
/** Matches what may still become such a sequence. */
const lateBeginningPattern = /^(?:\[[<?]?\d*|O|\]\d*)$/;

/** An ESC that came alone. Unless the rest of a sequence follows, it is the Esc key. */
type LoneEscape = {
  /**
   * - held: Esc is not reported yet, so a sequence still counts as its key.
   * - reported: Esc has closed what the sequence was meant for, so the sequence is dropped.
   * - old: likewise, but a "[" no longer waits for what follows it.
   */
  readonly stage: 'held' | 'reported' | 'old';
  readonly following: string;
};

/** How much longer Esc waits where a link may be slow, or where a false Esc would discard what was typed. */
export function escHoldMs({ isOverSsh, hasTypedText }: { isOverSsh: boolean; hasTypedText: boolean }): number {
  return (isOverSsh ? 250 : 0) + (hasTypedText ? 200 : 0);
}

const keyByFinalLetter: { readonly [final: string]: string } = {
  A: 'up',
  B: 'down',
  C: 'right',
  D: 'left',
  F: 'end',
  H: 'home',
  Z: 'shift-tab',
};
/** Names of keys by their number in a CSI sequence. */
const keyByNumber: { readonly [number: string]: string } = {
  '1': 'home',
  '3': 'delete',
  '4': 'end',
  '5': 'page-up',
  '6': 'page-down',
  '7': 'home',
  '8': 'end',
};

/**
 * Creates a key parser that buffers incomplete input. Pasted text is never read as key presses, so that an accidental
 * paste cannot trigger a shortcut such as killing a node. Unknown escape sequences are ignored.
 */
export function createKeyReader(holdMs: () => number = () => 0): KeyReader {
  let rest = '';
  /** The text of the paste in progress; null outside a paste. */
  let pasted: string | null = null;
  let lone: LoneEscape | null = null;
  /** Whether `rest` begins with a sequence whose ESC was reported as the Esc key. */
  let dropsNext = false;

  /** Consumes one key press or piece of pasted text from `rest`. Returns null if more input is needed. */
  const next = (): readonly KeyPress[] | null => {
    if (pasted !== null) return nextOfPaste();
    if (!rest.startsWith('\u001b')) {
      const [character = ''] = rest;
      rest = rest.slice(character.length);
      return parseCharacter(character);
    }
    const [withAlt, number, final] = altSequencePattern.exec(rest) ?? [];
    if (withAlt !== undefined) {
      rest = rest.slice(withAlt.length);
      return parseEscapeSequence(`\u001b[${number || '1'};3${final}`);
    }
    const whole = escapeSequencePattern.exec(rest)?.[0];
    if (whole === undefined) {
      if (partialSequencePattern.test(rest) && rest.length < sequenceLengthMax) return null;
      const following = rest.indexOf('\u001b', 1);
      const isEsc = following === 1;
      rest = following === -1 ? '' : rest.slice(following);
      return isEsc ? keyPress('esc') : [];
    }
    rest = rest.slice(whole.length);
    if (whole === pasteBegin) pasted = '';
    return parseEscapeSequence(whole);
  };
  const nextOfPaste = (): readonly KeyPress[] | null => {
    const end = rest.indexOf(pasteEnd);
    const kept = end === -1 ? Math.max(0, rest.length - pasteEnd.length + 1) : end;
    const text = `${pasted}${rest.slice(0, kept)}`.slice(0, pasteLengthMax);
    rest = rest.slice(end === -1 ? kept : end + pasteEnd.length);
    pasted = end === -1 ? text : null;
    if (end === -1) return null;
    return text === '' ? [] : [{ type: 'paste', text }];
  };
  const parse = (text: string): readonly KeyPress[] => {
    rest += text.replaceAll('\u009b', '\u001b[');
    const presses: KeyPress[] = [];
    while (rest !== '') {
      const found = next();
      if (found === null) break;
      if (!dropsNext) pushAll(presses, found);
      dropsNext = false;
    }
    return presses;
  };
  const endLoneEscape = ({ stage, following }: LoneEscape): readonly KeyPress[] => {
    lone = null;
    if (!lateSequencePattern.test(following))
      return [...(stage === 'held' ? keyPress('esc') : []), ...parse(following)];
    dropsNext = stage !== 'held';
    return parse(`\u001b${following}`);
  };
  const flushLoneEscape = ({ stage, following }: LoneEscape): readonly KeyPress[] => {
    if (following !== '') return endLoneEscape({ stage, following });
    lone = { stage: stage === 'held' ? 'reported' : 'old', following };
    return stage === 'held' ? keyPress('esc') : [];
  };
  return {
    read(chunk) {
      if (pasted !== null && chunk === ctrlC) {
        pasted = null;
        rest = '';
      }
      if (lone === null) return parse(chunk);
      lone = { ...lone, following: lone.following + chunk };
      return lone.stage !== 'old' && lateBeginningPattern.test(lone.following) ? [] : endLoneEscape(lone);
    },
    flush() {
      if (lone !== null) return flushLoneEscape(lone);
      const text = pasted === null ? '' : pasted + rest.replace(/\u001b.*$/, '');
      if (pasted === null && rest === '\u001b') lone = { stage: 'held', following: '' };
      pasted = null;
      rest = '';
      dropsNext = false;
      if (lone !== null && holdMs() === 0) return flushLoneEscape(lone);
      return text === '' ? [] : [{ type: 'paste', text }];
    },
    get flushAfterMs() {
      if (pasted !== null) return pasteTimeoutMs;
      if (lone?.stage === 'held' && lone.following === '') return holdMs();
      if (rest === '') return lone === null || lone.stage === 'old' ? null : doubtTimeoutMs;
      if (rest === '\u001b') return altTimeoutMs;
      return /^\u001b[[O]/.test(rest) ? sequenceTimeoutMs : doubtTimeoutMs;
    },
  };
}

const keyPress = (name: string): readonly KeyPress[] => [{ type: 'key', name, text: null }];

/** With Ctrl or Alt, these keys act on a word. Terminals differ in which of the two they pass on, so both are "ctrl-". */
const wordKeys: readonly string[] = ['left', 'right', 'delete'];

/** Parses an escape sequence. Special keys other than `wordKeys` lose their modifiers: Ctrl-Up counts as Up. */
function parseEscapeSequence(whole: string): readonly KeyPress[] {
  if (whole.startsWith('\u001b[<')) return parseMouse(whole);
  if (whole.startsWith('\u001b[M')) return parseLegacyMouse(whole);
  if (whole === '\u001bOM') return keyPress('enter');
  const [, character = '', ...others] = whole;
  if (others.length === 0)
    return parseCharacter(character).flatMap((press) => (press.type === 'key' ? keyPress(`alt-${press.name}`) : []));
  const [, number = '', modifier = '1', final = ''] = /^\u001b[[O](\d*)(?:;(\d+))?([A-Z~$])$/.exec(whole) ?? [];
  const name = final === '~' || final === '$' ? keyByNumber[number] : keyByFinalLetter[final];
  if (name === undefined) return [];
  // The modifier is 1 plus these bits: Shift 1, Alt 2, Ctrl 4, Meta 8.
  const isForWord = wordKeys.includes(name) && ((Number(modifier) - 1) & 0b1110) !== 0;
  return keyPress(isForWord ? `ctrl-${name}` : name);
}

/** Where the mouse points, counted from 0. */
export type Cell = { readonly row: number; readonly column: number };

export const rowsPerWheelTurn = 3;

const mouseActions: { readonly [button: string]: Extract<KeyPress, { type: 'mouse' }>['mouseAction'] } = {
  0: 'click',
  64: 'wheel-up',
  65: 'wheel-down',
};

/** Parses a mouse event. Only the wheel and presses of the left button count. */
function parseMouse(whole: string): readonly KeyPress[] {
  const [, button = '', column, row] = /^\u001b\[<(\d+);(\d+);(\d+)M$/.exec(whole) ?? [];
  const mouseAction = mouseActions[button];
  return mouseAction === undefined
    ? []
    : [{ type: 'mouse', mouseAction, column: Number(column) - 1, row: Number(row) - 1 }];
}

/**
 * Parses a mouse event in the legacy X10 format, sent by terminals without SGR mouse mode (1006). Button, column and
 * row are one character each (the number plus 32), so columns far to the right cannot be encoded.
 */
function parseLegacyMouse(whole: string): readonly KeyPress[] {
  const [button = 0, column = 0, row = 0] = [...whole.slice(3)].map((character) => character.charCodeAt(0) - 32);
  const mouseAction = mouseActions[button];
  const isKnown = column >= 1 && column < 96 && row >= 1 && row < 96;
  return mouseAction === undefined || !isKnown
    ? []
    : [{ type: 'mouse', mouseAction, column: column - 1, row: row - 1 }];
}

/** Parses a single character, which may be a control character such as Enter or Ctrl-C. */
function parseCharacter(character: string): readonly KeyPress[] {
  if (character === '\r' || character === '\n') return keyPress('enter');
  if (character === '\t') return keyPress('tab');
  if (character === '\b' || character === '\u007f') return keyPress('backspace');
  if (character === ' ') return [{ type: 'key', name: 'space', text: ' ' }];
  const code = character.codePointAt(0) ?? 0;
  if (code >= 1 && code <= 26) return keyPress(`ctrl-${String.fromCharCode(code + 96)}`);
  return code < 32 || (code >= 127 && code < 160) ? [] : [{ type: 'key', name: character, text: character }];
}

type TerminalInput = Pick<
  NodeJS.ReadStream,
  'isTTY' | 'setRawMode' | 'setEncoding' | 'on' | 'off' | 'pause' | 'resume'
>;

/**
 * Passes the keys of each chunk to `press`. The returned function removes the listener. Raw mode stays on until the
 * terminal is restored.
 */
export function listenToKeys(
  input: TerminalInput,
  press: (presses: readonly KeyPress[]) => void,
  holdMs: () => number,
): () => void {
  const reader = createKeyReader(holdMs);
  let timer: NodeJS.Timeout | null = null;
  const stopTimer = (): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
  };
  const deliverAndWait = (presses: readonly KeyPress[]): void => {
    stopTimer();
    if (reader.flushAfterMs !== null) timer = setTimeout(() => deliverAndWait(reader.flush()), reader.flushAfterMs);
    if (presses.length > 0) press(presses);
  };
  const onData = (chunk: string): void => deliverAndWait(reader.read(chunk));
  if (input.isTTY) input.setRawMode(true);
  input.setEncoding('utf8');
  input.on('data', onData);
  input.resume();
  return () => {
    stopTimer();
    input.off('data', onData);
    input.pause();
  };
}
