/** Reads YAML with plain data only. Tags, aliases and duplicate keys are refused. */
import {
  type Alias,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  parseDocument,
  type Scalar,
  visit,
} from 'yaml';
import { type DataPath, type UncheckedPresetResult, quote } from './shapes/problem.js';
import { undecodableLineIn, undecodableReason } from '../system/user-text.js';
import { oddSpaceReason } from '../views/words/printable.js';

/** Maximum nesting. The parser recurses for each level, and no preset is nested this deep. */
export const nestingMax = 40;

/**
 * Parses YAML. Returns null if the text is nested too deep. The caller must check for duplicate keys. The parser's own
 * check is turned off, since it takes quadratic time.
 */
export function parsePlainYaml(text: string, lineCounter = new LineCounter()): Document.Parsed | null {
  try {
    const document = parseDocument(text, { lineCounter, prettyErrors: false, schema: 'core', uniqueKeys: false });
    let isTooDeep = false;
    visit(document, {
      Collection: (_, __, path) => {
        isTooDeep = path.filter(isCollection).length >= nestingMax;
        return isTooDeep ? visit.BREAK : undefined;
      },
    });
    return isTooDeep ? null : document;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Reads a preset in YAML. `file` is its name for error messages. */
export function readYaml(text: string, file: string): UncheckedPresetResult {
  const lineCounter = new LineCounter();
  const lineAt = (offset: number) => lineCounter.linePos(offset).line;
  const document = parsePlainYaml(text, lineCounter);
  if (document === null)
    return {
      ok: false,
      reason: `${file}: the lists and settings in this file are nested more than ${nestingMax} levels deep`,
    };
  const refuse = (offset: number, what: string): UncheckedPresetResult => ({
    ok: false,
    reason: `${file}:${lineAt(offset)}: ${what}`,
  });

  const undecodable = text.isWellFormed() ? null : undecodableLineIn(withoutComments(text));
  if (undecodable !== null) return { ok: false, reason: `${file}:${undecodable}: ${undecodableReason}` };
  const [mistake] = [...document.errors, ...document.warnings];
  if (mistake !== undefined) {
    const comment = commentBeforeBrace(text, document);
    if (comment !== null)
      return refuse(comment, '"#" begins a comment, which hides the closing }. Put the whole value in single quotes');
    const line = text.split('\n')[lineAt(mistake.pos[0]) - 1] ?? '';
    return refuse(
      mistake.pos[0],
      `this is not valid YAML: ${pastedTextHint(line) ?? plainYamlMessage(firstLine(mistake.message))}`,
    );
  }
  const twin = duplicateKeyIn(document);
  if (twin !== null) return refuse(offsetOf(twin), `duplicate key ${quote(twin.value)}`);
  const aliases: Alias[] = [];
  const halves: Scalar[] = [];
  visit(document, {
    Alias: (_, node) => {
      aliases.push(node);
    },
    Scalar: (_, node) => {
      if (typeof node.value === 'string' && !node.value.isWellFormed()) halves.push(node);
    },
  });
  const [half] = halves;
  if (half !== undefined)
    return refuse(
      offsetOf(half),
      'this text has a \\u escape that is not a complete Unicode character. Type the character itself instead',
    );
  const [alias] = aliases;
  if (alias !== undefined)
    return refuse(
      offsetOf(alias),
      `YAML reads *${alias.source} as a reference to another value (an alias). Presets cannot use aliases. ` +
        'Write the value itself. If you meant plain text, put it in quotes',
    );

  if (document.contents === null) return { ok: false, reason: `${file}: is empty` };
  keepSubmissionsAsText(document.contents);
  return {
    ok: true,
    uncheckedPreset: {
      data: document.toJS(),
      locationOf: (path) => `${file}:${lineAt(offsetOfPath(document.contents, path))}`,
    },
  };
}

const withoutComments = (text: string): string =>
  [...new Lexer().lex(text)].filter((token) => !token.startsWith('#')).join('');

/** Returns the offset of a value between braces that a comment cuts short, as in `{ do: propose #1 }`, or null. */
function commentBeforeBrace(text: string, document: Document.Parsed): number | null {
  let offset: number | null = null;
  visit(document, {
    Scalar: (_, { range }, path) => {
      const isInBraces = path.some((parent) => isMap(parent) && parent.flow === true);
      if (!isInBraces || range == null || !/^[ \t]+#.*\}/.test(text.slice(range[1]))) return undefined;
      offset = range[0];
      return visit.BREAK;
    },
  });
  return offset;
}

function duplicateKeyIn(document: Document.Parsed): Scalar | null {
  let twin: Scalar | null = null;
  visit(document, {
    Map: (_, { items }) => {
      const keys = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (keys.has(key.value)) {
          twin = key;
          return visit.BREAK;
        }
        keys.add(key.value);
      }
      return undefined;
    },
  });
  return twin;
}

/**
 * Keeps what a client submits as the text in the file, so that `value: 007` proposes 007, and `values: [1.10, true]`
 * submits 1.10 and true. `pathOfRoot` is the place of `root` in the preset.
 */
export function keepSubmissionsAsText(root: unknown, pathOfRoot: DataPath = []): void {
  if (isScalar(root)) {
    if (isSubmission(pathOfRoot) && root.value !== null && root.source !== undefined) root.value = root.source;
  } else if (isSeq(root)) {
    for (const [index, item] of root.items.entries()) keepSubmissionsAsText(item, [...pathOfRoot, index]);
  } else if (isMap(root)) {
    for (const { key, value } of root.items)
      if (isScalar(key)) keepSubmissionsAsText(value, [...pathOfRoot, String(key.value)]);
  }
}

/** The keys of lists whose items a client submits. `values: 100` is no list, and stays a count. */
const submissionListKeys: ReadonlySet<unknown> = new Set(['values', 'lanes', 'keys']);

const isSubmission = (path: DataPath): boolean =>
  path.at(-1) === 'value' ||
  (typeof path.at(-1) === 'number' && submissionListKeys.has(path.findLast((part) => typeof part === 'string')));

/**
 * Returns the offset in the file of the entry at `path`, or of its closest ancestor if the entry is missing. For a
 * `key: value` entry, this is the offset of the key.
 */
function offsetOfPath(root: unknown, path: DataPath): number {
  let offset = offsetOf(root);
  let current = root;
  for (const part of path) {
    if (isMap(current)) {
      const pair = current.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
      if (!isPair(pair)) return offset;
      offset = offsetOf(pair.key);
      current = pair.value;
    } else if (isSeq(current) && typeof part === 'number' && part < current.items.length) {
      current = current.items[part];
      offset = offsetOf(current);
    } else {
      return offset;
    }
  }
  return offset;
}

function offsetOf(node: unknown): number {
  const range = isScalar(node) || isMap(node) || isSeq(node) || isAlias(node) ? node.range : null;
  return range?.[0] ?? 0;
}

/** Returns a hint about characters that are often copied from a web page by accident, or null. */
function pastedTextHint(line: string): string | null {
  if (line.startsWith('```')) return 'the line that begins with ``` is not part of the preset; remove that line';
  return oddSpaceReason(line);
}

function firstLine(message: string): string {
  const [line = ''] = message.split('\n');
  return line.replace(/[.:]$/, '');
}

/** Rewords the YAML parser's messages about brackets and quotes, which are full of the parser's own terms. */
const plainYamlMessage = (message: string): string =>
  message
    .replace(
      /^Nested mappings are not allowed in compact mappings$/,
      'put a text with a colon in quotes, or check that the next line is not indented too far',
    )
    .replace(
      /^(?:Unexpected scalar at node end|Plain value cannot start with .*)$/,
      'put the whole text in quotes, of a kind that the text itself does not contain',
    )
    .replace(/^Flow (?:sequence|map) .*end with a (.)$/, 'a closing $1 is missing, or a line is not indented enough')
    .replace(
      /^(?:Block collections are not allowed within flow collections|Unexpected flow-(?:seq|map)-start at node end)$/,
      'between braces, put a comma before each key, and put a value with a colon or a bracket in single quotes',
    );
