/** Expands words as bash does: braces, variables, sums and the output of commands, and then splits them. */
import { unreachable } from '../../../paxos/effect.js';
import { evaluate } from './arithmetic.js';
import { listed, type OnOutside } from './subset.js';
import { type Block, type Parameter, ScriptRefusal, type Word, type WordPiece } from './syntax.js';

/** Stands in for text that we cannot know without running the script, such as the output of `date`. */
export const unknownText = '\0';
export const isKnown = (text: string): boolean => !text.includes(unknownText);

/** Without this limit, variables that contain one another could fill the memory. */
export const wordLengthMax = 10_000;
/** The most commands that a script may run, and so also the most words in one command. */
export const commandsMax = 20_000;

/** The `$!` of the first job. It is higher than any process id that a script could name by itself. */
export const firstJobId = 5_000_001;
/** The `pgrep` of a process that has no job of its own counts from here. */
export const firstOtherId = 2 * firstJobId;

/** Whether a text has a number like those that we make up for processes. */
export const isProcessId = (text: string): boolean => text !== withoutProcessIds(text);
export const withoutProcessIds = (text: string): string => text.replaceAll(/\b(?:5|10)000(?!000)\d{3}\b/g, 'PID');

/** Every variable is an array: a plain value is its item "0". The arguments of a function are the variable "@". */
export type Items = ReadonlyMap<string, string>;

export type Scope = {
  /** Returns undefined for a variable that is not set. */
  items(name: string): Items | undefined;
  assign(name: string, key: string, text: string): void;
  /** Whether the keys of this array are words (`declare -A`), and not numbers. */
  hasWordKeys(name: string): boolean;
  outputOf(body: Block): string;
  onUnset(name: string): void;
  readonly onOutside: OnOutside;
};

export const itemsOf = (values: readonly string[]): Items => new Map(values.map((value, at) => [String(at), value]));

export function checkedWord(text: string): string {
  if (text.length <= wordLengthMax) return text;
  throw new ScriptRefusal(`a word in this line is longer than the limit of ${wordLengthMax} characters`);
}

function checkCount(count: number): void {
  if (count > commandsMax) throw new ScriptRefusal(`this line has more than the limit of ${commandsMax} words`);
}

/** Expands the words of a command. `onPattern` gets each word that bash would match against the names of files. */
export function expandWords(words: readonly Word[], scope: Scope, onPattern = scope.onOutside): string[] {
  const fields: string[] = [];
  let field: string | null = null;
  let isPattern = false;
  const add = (text: string): void => {
    field = checkedWord((field ?? '') + text);
  };
  const end = (): void => {
    if (field !== null) checkCount(fields.push(field));
    if (isPattern && field !== null && field !== '[') onPattern(field);
    field = null;
    isPattern = false;
  };
  const separators = scope.items('IFS')?.get('0') ?? ' \t\n';
  const addPiece = (piece: WordPiece, isOperand: boolean): void => {
    const expanded = expandPiece(piece, scope);
    if (piece.type === 'text' && !piece.isQuoted && !listed.unbraced.test(piece.text)) scope.onOutside(piece.text);
    if ('operand' in expanded) for (const inner of expanded.operand) addPiece(inner, true);
    const isWhole = piece.isQuoted || (piece.type === 'text' && !isOperand);
    if ('operand' in expanded && isWhole) add('');
    for (const [index, text] of ('texts' in expanded ? expanded.texts : []).entries()) {
      if (index > 0) end();
      for (const part of isWhole ? [text] : text) {
        if (!isWhole && separators.includes(part)) end();
        else add(part);
        isPattern ||= !piece.isQuoted && /[*?[]/.test(part);
      }
    }
  };
  for (const word of words.flatMap((each) => expandBraces(each, scope.onOutside))) {
    for (const piece of word) addPiece(piece, false);
    end();
  }
  return fields;
}

/** Expands a word that is not split, such as the value of an assignment. */
export function expandText(word: Word, scope: Scope, check: (text: string) => string = checkedWord): string {
  return word.reduce((text, piece) => {
    const expanded = expandPiece(piece, scope);
    return check(text + ('operand' in expanded ? expandText(expanded.operand, scope) : expanded.texts.join(' ')));
  }, '');
}

export function evaluateIn(text: string, scope: Scope): number | null {
  const result = evaluate(text, {
    read(name, index) {
      const value = index >= 0 ? (scope.items(name)?.get(String(index)) ?? '') : unknownText;
      if (isProcessId(value)) scope.onOutside(`((${text}))`);
      return value;
    },
    write: (name, value) => scope.assign(name, '0', value === 'NaN' ? unknownText : value),
  });
  if (result === null || isProcessId(text)) scope.onOutside(`((${text}))`);
  return result;
}

/** Returns the key that `[index]` names in an array. */
export function keyOf(name: string, index: string, scope: Scope): string {
  if (scope.hasWordKeys(name)) return index;
  const number = evaluateIn(index, scope);
  if (number === null) return unknownText;
  const key = number < 0 ? nextIndexOf(scope.items(name)) + number : number;
  if (key < 0 || index.trim() === '' || (number < 0 && key === 0)) scope.onOutside(`${name}[${index}]`);
  return String(key);
}

export const nextIndexOf = (items: Items | undefined): number =>
  [...(items?.keys() ?? [])].reduce((next, key) => Math.max(next, Number(key) + 1 || 0), 0);

/** Several texts come from an array. `operand` is a default that takes the place of a variable. */
type Expanded = { readonly texts: readonly string[] } | { readonly operand: Word };

function expandPiece(piece: WordPiece, scope: Scope): Expanded {
  switch (piece.type) {
    case 'text':
      return { texts: [piece.text] };
    case 'unknown':
      return { texts: [unknownText] };
    case 'sum':
      return { texts: [String(evaluateIn(expandText(piece.expression, scope), scope) ?? unknownText)] };
    case 'output':
      return { texts: [scope.outputOf(piece.body).replace(/(?<!\n)\n+$/, '')] };
    case 'parameter':
      return expandParameter(piece, scope);
    default:
      return unreachable(piece);
  }
}

function expandParameter(parameter: Parameter, scope: Scope): Expanded {
  const { prefix, name, operator, operand } = parameter;
  if (name === '#') return { texts: [String(scope.items('@')?.size ?? 0)] };
  const isArgument = /^(?:[1-9]\d*|[@*])$/.test(name);
  const written = parameter.index === null ? '0' : expandText(parameter.index, scope);
  const index = isArgument ? (/\d/.test(name) ? String(Number(name) - 1) : name) : written;
  const items = scope.items(isArgument ? '@' : name);
  if (index === '@' || index === '*') {
    const entries = [...(items ?? [])].sort(([a], [b]) => Number(a) - Number(b) || 0);
    const all = entries.map(([key, value]) => (prefix === '!' ? key : value));
    if (operator !== '') return /^:?-$/.test(operator) && all.length === 0 ? { operand } : { texts: [unknownText] };
    return { texts: prefix === '#' ? [String(all.length)] : index === '*' ? [all.join(' ')] : all };
  }
  const key = parameter.index === null ? index : keyOf(name, index, scope);
  const value = isKnown(key) && items?.has(unknownText) !== true ? items?.get(key) : unknownText;
  if (prefix === '!') return { texts: [value ? (scope.items(value)?.get('0') ?? unknownText) : unknownText] };
  const isCounted = prefix === '#' && !listed.countable.test(value ?? '');
  if (isCounted || (operator.startsWith(':') && !operator.endsWith('-') && !isKnown(value ?? '')))
    scope.onOutside(`\${${prefix}${name}${operator}}`);
  if (prefix === '#') return { texts: [isKnown(value ?? '') ? String([...(value ?? '')].length) : unknownText] };
  const isMissing = value === undefined || (value === '' && operator.startsWith(':'));
  if (/^:?\+$/.test(operator)) return isMissing ? { texts: [''] } : { operand };
  if (!/^(?::?[-=?])?$/.test(operator)) return { texts: [unknownText] };
  if (!isMissing) return { texts: [value] };
  if (operator.endsWith('-')) return { operand };
  if (operator.endsWith('=')) {
    scope.assign(name, key, expandText(operand, scope));
    return { texts: [scope.items(name)?.get(key) ?? ''] };
  }
  scope.onUnset(name);
  return { texts: [operator === '' ? '' : unknownText] };
}

/** Expands `{0..2}` and `{a,b}`. As in bash, `{0..$n}` stays as it is. */
function expandBraces(word: Word, onOutside: OnOutside): readonly Word[] {
  let words: Word[] = [[]];
  for (const [at, piece] of word.entries()) {
    const isPlain = piece.type === 'text' && !piece.isQuoted;
    const parts = isPlain ? piece.text.split(/\{(-?\d+\.\.-?\d+(?:\.\.-?\d+)?|[^{},]*,[^{}]*)\}/) : [''];
    for (const [index, part] of parts.entries()) {
      const texts = index % 2 === 0 ? [part] : part.includes(',') ? part.split(',') : braceRange(part);
      // Bash would join the first of the texts to the name of the variable.
      const isAfterName = index === 1 && parts[0] === '' && word[at - 1]?.type === 'parameter';
      if (index % 2 === 1 && (isAfterName || !(part.includes(',') || listed.braceRange.test(part))))
        onOutside(`{${part}}`);
      checkCount(Math.max(words.length * texts.length, word.length, parts.length));
      words = words.flatMap((begun) =>
        texts.map((text) => (isPlain ? (text === '' ? begun : [...begun, { ...piece, text }]) : [...begun, piece])),
      );
    }
  }
  return words;
}

function braceRange(text: string): readonly string[] {
  const [from = '', to = '', step = '1'] = text.split('..');
  const width = [from, to].some((end) => /^0\d/.test(end)) ? Math.max(from.length, to.length) : 0;
  const signedStep = (Math.abs(Number(step)) || 1) * (Number(to) < Number(from) ? -1 : 1);
  return numberRange(Number(from), signedStep, Number(to)).map((each) => each.padStart(width, '0'));
}

export function numberRange(from: number, step: number, to: number): readonly string[] {
  const length = Math.max(0, Math.floor((to - from) / step) + 1);
  checkCount(length);
  return Array.from({ length }, (_, index) => String(from + index * step));
}
