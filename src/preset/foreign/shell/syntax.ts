/** Parses a bash script into a tree of commands. Nothing is expanded or executed here. */
import { isListedTest, listed } from './subset.js';

export type Word = readonly WordPiece[];

/** A part of a word. The result of an unquoted expansion is split into further words. */
export type WordPiece = { readonly isQuoted: boolean } & (
  | { readonly type: 'text'; readonly text: string }
  | Parameter
  | { readonly type: 'sum'; readonly expression: Word }
  | { readonly type: 'output'; readonly body: Block }
  | { readonly type: 'unknown' }
);

/** `$name`, or `${PREFIX name[index] OPERATOR operand}`, as in `${#pids[@]}` or `${1:-55}`. */
export type Parameter = {
  readonly type: 'parameter';
  readonly prefix: string;
  readonly name: string;
  readonly index: Word | null;
  readonly operator: string;
  readonly operand: Word;
};

export type Assignment = {
  readonly name: string;
  readonly index: Word | null;
  readonly isAppend: boolean;
  readonly value: { readonly word: Word } | { readonly items: readonly Word[] };
};

/** The target of a here-document is its text, which is known only at the end of the line. */
export type Redirection = { readonly operator: string; target: Word };

export type Command = { readonly lineNumber: number; readonly redirections: readonly Redirection[] } & CommandBody;

type CommandBody =
  | { readonly type: 'simple'; readonly assignments: readonly Assignment[]; readonly words: readonly Word[] }
  | { readonly type: 'group' | 'subshell'; readonly body: Block }
  | { readonly type: 'if'; readonly condition: Block; readonly body: Block; readonly otherwise: Block }
  | { readonly type: 'while' | 'until'; readonly condition: Block; readonly body: Block }
  | { readonly type: 'for'; readonly name: string; readonly words: readonly Word[] | null; readonly body: Block }
  | { readonly type: 'count'; readonly heading: Word; readonly body: Block }
  | { readonly type: 'case'; readonly word: Word; readonly cases: readonly Case[] }
  | { readonly type: 'function'; readonly name: string; readonly body: Command }
  | { readonly type: 'sum'; readonly expression: Word }
  | { readonly type: 'test'; readonly words: readonly Word[] };

type Case = { readonly patterns: readonly Word[]; readonly body: Block };

/** Commands joined by `|`. `operator` joins them to the pipeline before: `&&`, `||`, or nothing for the first. */
export type Pipeline = {
  readonly operator: string;
  readonly isNegated: boolean;
  readonly commands: readonly Command[];
};
type Statement = { readonly pipelines: readonly Pipeline[]; readonly isBackground: boolean };
export type Block = readonly Statement[];

/** Ends the reading of a script, at a syntax error or a limit. Without a line, it is the line that is being run. */
export class ScriptRefusal extends Error {
  readonly lineNumber: number | null;

  constructor(reason: string, lineNumber: number | null = null) {
    super(reason);
    this.lineNumber = lineNumber;
  }
}

/** How deep commands, expansions and calls of functions may be nested. It keeps our own stack from overflowing. */
export const shellNestingMax = 100;

/** Gets the text and the line of a form that is outside the subset. */
type OnOutsideLine = (text: string, lineNumber: number) => void;

export function parseScript(text: string, onOutside: OnOutsideLine, firstLineNumber = 1): Block {
  const [first = ''] = text.split(/\r?\n/, 1);
  if (!listed.firstLine.test(first)) onOutside(first, firstLineNumber);
  const control = /[^\t\n -~\x80-\uffff]/.exec(text);
  if (control !== null)
    onOutside(
      JSON.stringify(control[0]).slice(1, -1),
      firstLineNumber + text.slice(0, control.index).split('\n').length - 1,
    );
  return new Parser(text.replaceAll('\r\n', '\n'), firstLineNumber, 0, onOutside).script();
}

/** Returns the text of a word without expansions, and otherwise null. */
export const literalOf = (word: Word): string | null =>
  word.every(({ type }) => type === 'text') ? word.map((piece) => ('text' in piece ? piece.text : '')).join('') : null;

/** Returns the beginning of a loop, with `$` for each expansion: `for ((i = 0; i < $; i++))`. */
export const countingLoopText = (heading: Word): string =>
  `for ((${heading.map((piece) => (piece.type === 'text' ? piece.text : '$')).join('')}))`;

const textPiece = (text: string, isQuoted: boolean): WordPiece => ({ type: 'text', text, isQuoted });
const wordEnd = /[ \t\n;&|<>()]/;
const blockEnd = /(?:then|elif|else|fi|do|done|esac|\})(?![^ \t\n;&|<>()])|\)|;;/y;
const reservedWord = /^(?:then|elif|else|fi|do|done|esac|in|select|coproc|function|[{}!]|\]\])$/;
const declarations = ['export', 'local', 'declare', 'typeset', 'readonly'];

class Parser {
  readonly #text: string;
  readonly #onOutside: OnOutsideLine;
  #offset = 0;
  #lineNumber: number;
  #depth: number;
  #hereDocuments: { readonly redirection: Redirection; readonly lineNumber: number }[] = [];

  constructor(text: string, lineNumber: number, depth: number, onOutside: OnOutsideLine) {
    this.#text = text;
    this.#onOutside = onOutside;
    this.#lineNumber = lineNumber;
    this.#depth = depth;
  }

  script(): Block {
    const block = this.#block();
    if (this.#offset < this.#text.length) this.#refuse('a command');
    this.#readHereDocuments();
    return block;
  }

  #block(): Block {
    const statements: Statement[] = [];
    for (this.#skipLines(); this.#offset < this.#text.length && !this.#sees(blockEnd); this.#skipLines()) {
      const pipelines: Pipeline[] = [];
      for (let operator: string | null = ''; operator !== null; operator = this.#token(/&&|\|\|/y)) {
        this.#skipLines();
        pipelines.push(this.#pipeline(operator));
      }
      const separator = this.#token(/&(?:[ \t]*;(?!;))?|;(?!;)/y);
      const isEnded = separator === null ? this.#sees(/\n|$/y) || this.#sees(blockEnd) : separator.length === 1;
      this.#require(isEnded, separator ?? this.#nextText());
      statements.push({ pipelines, isBackground: separator?.startsWith('&') === true });
    }
    return statements;
  }

  #pipeline(operator: string): Pipeline {
    const isNegated = this.#keyword('!');
    const commands = [this.#command()];
    while (this.#token(/\|(?!\|)/y) !== null) {
      this.#require(this.#take(/&/y) === null, '|&');
      this.#skipLines();
      commands.push(this.#command());
    }
    return { operator, isNegated, commands };
  }

  #command(): Command {
    const lineNumber = this.#lineNumber;
    const redirections: Redirection[] = [];
    const body = this.#nested(() => this.#compound() ?? this.#simple(redirections));
    while (this.#redirection(redirections));
    // After a redirection, bash takes a reserved word for a plain one.
    this.#require(redirections.length === 0 || !this.#sees(/[\w}]/y), this.#nextText());
    return { ...body, lineNumber, redirections };
  }

  #compound(): CommandBody | null {
    if (this.#token(/\(\(/y) !== null) return { type: 'sum', expression: this.#sum() };
    if (this.#token(/\(/y) !== null) return { type: 'subshell', body: this.#blockUntil(')') };
    if (this.#keyword('\\{')) return { type: 'group', body: this.#blockUntil('}') };
    if (this.#keyword('if')) return this.#if();
    if (this.#keyword('for')) return this.#for();
    if (this.#keyword('case')) return this.#case();
    if (this.#keyword('\\[\\[')) return this.#test();
    for (const type of ['while', 'until'] as const)
      if (this.#keyword(type)) return { type, condition: this.#blockUntil('do'), body: this.#blockUntil('done') };
    const heading = this.#token(/function[ \t]+[\w:.-]+(?:[ \t]*\(\))?|[\w:.-]+[ \t]*\([ \t]*\)/y);
    if (heading === null) return null;
    this.#skipLines();
    const body = this.#command();
    this.#require(body.type === 'group' || body.type === 'subshell', heading);
    return { type: 'function', name: heading.replaceAll(/^function\s|[\s()]/g, ''), body };
  }

  #if(): CommandBody {
    const opened = this.#lineNumber;
    const condition = this.#blockUntil('then');
    const body = this.#body();
    const lineNumber = this.#lineNumber;
    if (this.#keyword('elif')) {
      const commands = [{ ...this.#nested(() => this.#if()), lineNumber, redirections: [] }];
      const otherwise = [{ pipelines: [{ operator: '', isNegated: false, commands }], isBackground: false }];
      return { type: 'if', condition, body, otherwise };
    }
    const otherwise = this.#keyword('else') ? this.#body() : [];
    this.#expect('fi', opened);
    return { type: 'if', condition, body, otherwise };
  }

  #for(): CommandBody {
    const body = (): Block => {
      this.#token(/;/y);
      this.#skipLines();
      this.#expect('do');
      return this.#blockUntil('done');
    };
    if (this.#token(/\(\(/y) !== null) {
      const lineNumber = this.#lineNumber;
      const heading = this.#sum();
      const text = countingLoopText(heading);
      this.#require(text.split(';').length === 3, text, lineNumber);
      return { type: 'count', heading, body: body() };
    }
    const name = this.#token(/\w+/y) ?? this.#refuse('the name of a variable');
    this.#require(listed.name.test(name) && this.#sees(/[\s;]/y), `for ${name}`);
    return { type: 'for', name, words: this.#keyword('in') ? this.#words() : null, body: body() };
  }

  #case(): CommandBody {
    const word = this.#word() ?? this.#refuse('a word');
    this.#skipLines();
    this.#expect('in');
    const cases: Case[] = [];
    for (this.#skipLines(); !this.#keyword('esac'); this.#skipLines()) {
      const patterns: Word[] = [];
      this.#token(/\(/y);
      do patterns.push(this.#word() ?? this.#refuse('a pattern or "esac"'));
      while (this.#token(/\|/y) !== null);
      this.#expect(')');
      cases.push({ patterns, body: this.#block() });
      this.#require(this.#token(/;;/y) !== null || this.#sees(/esac/y), this.#nextText());
    }
    return { type: 'case', word, cases };
  }

  #test(): CommandBody {
    const words: Word[] = [];
    const start = this.#offset;
    const lineNumber = this.#lineNumber;
    for (this.#skipLines(); !this.#keyword('\\]\\]'); this.#skipLines()) {
      const operator = this.#token(/&&|\|\|?|[<>()]/y);
      words.push(operator === null ? (this.#word() ?? this.#refuse('"]]"')) : [textPiece(operator, false)]);
    }
    const written = words.map((word) => (word.some(({ isQuoted }) => isQuoted) ? '' : (literalOf(word) ?? '')));
    const text = `[[${this.#text.slice(start, this.#offset)}`;
    this.#require(isListedTest(written, 'double') && lineNumber === this.#lineNumber, text, lineNumber);
    return { type: 'test', words };
  }

  #simple(redirections: Redirection[]): CommandBody {
    const assignments: Assignment[] = [];
    const words: Word[] = [];
    for (;;) {
      if (this.#redirection(redirections)) continue;
      const mayAssign = words[0] === undefined || declarations.includes(literalOf(words[0]) ?? '');
      if (mayAssign && this.#sees(/[A-Za-z_]\w*(?:\[[^\]\n]*\]+\}?\]?)?\+?=/y)) {
        assignments.push(this.#assignment());
        continue;
      }
      const word = this.#word();
      if (word === null) break;
      words.push(word);
    }
    if (assignments.length + words.length + redirections.length === 0) this.#refuse('a command');
    if (this.#sees(/\(/y)) this.#refuse('the end of the command');
    const [first = []] = words;
    const name = first.some(({ isQuoted }) => isQuoted) ? '' : (literalOf(first) ?? '');
    this.#require(!reservedWord.test(name) && !/^\w+\[/.test(name), name);
    return { type: 'simple', assignments, words };
  }

  #assignment(): Assignment {
    const name = this.#take(/\w+/y) ?? '';
    const index = this.#index();
    const operator = this.#take(/\+?=/y);
    const isAppend = operator === '+=';
    this.#require(operator !== null && index?.length !== 0, `${name}[...]`);
    if (this.#take(/\(/y) === null) return { name, index, isAppend, value: { word: this.#pieces(wordEnd, false) } };
    const items: Word[] = [];
    for (this.#skipLines(); this.#token(/\)/y) === null; this.#skipLines())
      items.push(this.#word() ?? this.#refuse('")"'));
    this.#require(index === null && this.#sees(/[\s;&|)]|$/y), `${name}=(...)${this.#nextText()}`);
    return { name, index, isAppend, value: { items } };
  }

  #index(): Word | null {
    const start = this.#offset;
    if (this.#take(/\[/y) === null) return null;
    const index = this.#piecesUntil(']', false);
    // Bash keeps backslashes and single quotes in an index, and its arithmetic then fails on them.
    const text = this.#text.slice(start, this.#offset);
    this.#require(!/[\\']/.test(text), text);
    return index;
  }

  #redirection(redirections: Redirection[]): boolean {
    const operator = this.#token(/(?:&>>?|\d*(?:>>|>&|>\||>|<<<|<<-?|<&|<))(?!\()/y);
    if (operator === null) return false;
    const redirection = { operator, target: this.#word() ?? this.#refuse(`a word after ${operator}`) };
    redirections.push(redirection);
    const form = operator + (operator.endsWith('&') ? (literalOf(redirection.target) ?? '') : '');
    this.#require(listed.redirection.test(form), form);
    if (/^\d*<<-?$/.test(operator)) this.#hereDocuments.push({ redirection, lineNumber: this.#lineNumber });
    return true;
  }

  #readHereDocuments(): void {
    for (const { redirection, lineNumber } of this.#hereDocuments.splice(0)) {
      let text = '';
      let end = '';
      const delimiter = literalOf(redirection.target);
      while (this.#offset < this.#text.length && end === '') {
        const line = (this.#take(/[^\n]*\n?/y) ?? '').replace(redirection.operator.endsWith('-') ? /^\t+/ : /^/, '');
        if (line.trimEnd() === delimiter) end = line;
        else text += line;
      }
      const isEnded = end !== '' && end.replace('\n', '') === delimiter && !text.endsWith('\\\n');
      this.#require(isEnded, `<<${delimiter ?? '...'} without a line of just that word`, lineNumber);
      redirection.target = redirection.target.some(({ isQuoted }) => isQuoted)
        ? [textPiece(text, true)]
        : new Parser(text, lineNumber + 1, this.#depth, this.#onOutside).#pieces(null, true);
    }
  }

  #words(): readonly Word[] {
    const words: Word[] = [];
    for (let word = this.#word(); word !== null; word = this.#word()) words.push(word);
    return words;
  }

  #word(): Word | null {
    const opener = this.#token(/[<>]\(/y);
    if (opener !== null) {
      this.#require(false, `${opener}...)`);
      this.#blockUntil(')');
      return [{ type: 'unknown', isQuoted: false }];
    }
    const pieces = this.#pieces(wordEnd, false);
    return pieces.length === 0 ? null : pieces;
  }

  /** Reads up to a character that matches `end`. Within double quotes (`isQuoted`), single quotes are plain text. */
  #pieces(end: RegExp | null, isQuoted: boolean): WordPiece[] {
    const pieces: WordPiece[] = [];
    while (this.#offset < this.#text.length && end?.test(this.#text.charAt(this.#offset)) !== true) {
      for (const piece of this.#piece(isQuoted, isQuoted && end === null)) {
        const last = pieces.at(-1);
        if (piece.type === 'text' && last?.type === 'text' && last.isQuoted === piece.isQuoted)
          pieces[pieces.length - 1] = textPiece(last.text + piece.text, piece.isQuoted);
        else pieces.push(piece);
      }
    }
    return pieces;
  }

  #piecesUntil(closer: string, isQuoted: boolean): WordPiece[] {
    const opened = this.#lineNumber;
    const pieces = this.#nested(() => this.#pieces(new RegExp(`[\\${closer}]`), isQuoted));
    if (this.#take(/./y) === null) throw new ScriptRefusal(`the closing ${closer} is missing`, opened);
    return pieces;
  }

  #piece(isQuoted: boolean, isHereDocument: boolean): readonly WordPiece[] {
    if (this.#take(/\\\n/y) !== null) return [];
    const escaped = this.#take(isHereDocument ? /\\[$`\\]/y : isQuoted ? /\\["$`\\]/y : /\\./y);
    if (escaped !== null) return [textPiece(escaped.slice(1), true)];
    if (!isHereDocument && this.#take(/"/y) !== null) {
      const inner = this.#piecesUntil('"', true);
      return inner.length === 0 ? [textPiece('', true)] : inner;
    }
    if (!isQuoted && this.#sees(/\$?'/y)) {
      const quoted = this.#take(/'[^']*'|\$'(?:[^'\\]|\\.)*'/sy);
      if (quoted === null) throw new ScriptRefusal("the closing ' is missing", this.#lineNumber);
      this.#require(!quoted.startsWith('$') || listed.escapes.test(quoted), quoted);
      return [textPiece(quoted.startsWith('$') ? unescaped(quoted.slice(2, -1)) : quoted.slice(1, -1), true)];
    }
    const expansion = this.#expansion(isQuoted);
    if (expansion !== null) return [expansion];
    const next = this.#text.slice(this.#offset, this.#offset + 2);
    if (!(isQuoted ? listed.quotedCharacter : listed.character).test(next)) this.#require(false, this.#nextText());
    return [textPiece(this.#take(/\w+|./sy) ?? '', isQuoted)];
  }

  #expansion(isQuoted: boolean): WordPiece | null {
    const lineNumber = this.#lineNumber;
    if (this.#take(/\$\(\(/y) !== null) return { type: 'sum', expression: this.#sum(), isQuoted };
    if (this.#take(/\$\(/y) !== null) return { type: 'output', body: this.#blockUntil(')'), isQuoted };
    if (this.#sees(/`/y)) {
      const quoted = this.#take(/`(?:[^`\\]|\\.)*`/sy);
      if (quoted === null) throw new ScriptRefusal('the closing ` is missing', lineNumber);
      this.#require(!quoted.includes('\\'), quoted);
      const inner = quoted.slice(1, -1).replaceAll(/\\([$`\\])/g, '$1');
      return { type: 'output', body: new Parser(inner, lineNumber, this.#depth, this.#onOutside).script(), isQuoted };
    }
    const plain = { type: 'parameter', prefix: '', index: null, operator: '', operand: [], isQuoted } as const;
    const short = this.#take(/\$(?:[A-Za-z_]\w*|[\d@#?!$*-])/y);
    this.#require(short !== '$$' && short !== '$IFS', short ?? '');
    if (short !== null) return { ...plain, name: short.slice(1) };
    const start = this.#offset;
    if (this.#take(/\$\{/y) === null) return null;
    const prefix = this.#take(/[#!](?=\w)/y) ?? '';
    const name = this.#take(/\w+|[@#?!$*-]/y) ?? this.#refuse('the name of a variable');
    const index = this.#index();
    const operator = this.#take(/:?[-=+?]|[^}\w"'$]*/y) ?? '';
    const operand = this.#piecesUntil('}', isQuoted);
    const brackets = index === null ? '' : `[${/^[@*]?$/.exec(literalOf(index) ?? 'i')?.[0] ?? 'i'}]`;
    const form = `${prefix}${name}${brackets}${operator}${operand.length === 0 ? '' : ' '}`;
    const text = this.#text.slice(start, this.#offset);
    this.#require(listed.parameter.test(form) && name !== 'IFS' && !text.includes('\\'), text, lineNumber);
    return { ...plain, prefix, name, index, operator, operand };
  }

  /** Reads what stands between `((` and `))`. */
  #sum(): Word {
    const pieces: WordPiece[] = [];
    const opened: number = this.#lineNumber;
    for (let open = 0; ;) {
      for (const piece of this.#nested(() => this.#pieces(/[()]/, true))) pieces.push(piece);
      if (open === 0 && this.#take(/\)\)/y) !== null) return pieces;
      const bracket = this.#take(/[()]/y);
      if (bracket === null) throw new ScriptRefusal('the closing )) is missing', opened);
      open += bracket === '(' ? 1 : -1;
      pieces.push(textPiece(bracket, true));
    }
  }

  #blockUntil(closer: string): Block {
    const opened = this.#lineNumber;
    const block = this.#body();
    this.#expect(closer, opened);
    return block;
  }

  /** A block that needs a command. */
  #body(): Block {
    const block = this.#block();
    this.#require(block.length > 0, `${this.#nextText()} after no command`);
    return block;
  }

  /** We read more than the subset, and more than bash does. */
  #require(isListed: boolean, text: string, lineNumber = this.#lineNumber): void {
    if (!isListed) this.#onOutside(text, lineNumber);
  }

  #nextText = (): string => /^\S?[^\s;]*/.exec(this.#text.slice(this.#offset, this.#offset + 60))?.[0] ?? '';

  #nested<Result>(parse: () => Result): Result {
    if (++this.#depth > shellNestingMax)
      throw new ScriptRefusal(`a script may be nested at most ${shellNestingMax} deep`, this.#lineNumber);
    const result = parse();
    this.#depth--;
    return result;
  }

  #expect(word: string, opened = this.#lineNumber): void {
    if (word === ')' ? this.#token(/\)/y) !== null : this.#keyword(word)) return;
    if (this.#offset < this.#text.length) this.#refuse(`"${word}"`);
    throw new ScriptRefusal(`the "${word}" that belongs to this line is missing`, opened);
  }

  #refuse(expected: string): never {
    const found = this.#take(/[^ \t\n]{1,40}/y);
    const reason = `expected ${expected}, found ${found === null ? 'the end of the line' : `"${found}"`}`;
    throw new ScriptRefusal(reason, this.#lineNumber);
  }

  #skipLines(): void {
    while (this.#token(/\n/y) !== null) this.#readHereDocuments();
  }

  #keyword = (pattern: string): boolean => this.#token(new RegExp(`${pattern}(?![^ \\t\\n;&|<>()])`, 'y')) !== null;

  /** Like `#take`, after blanks and a comment. */
  #token(pattern: RegExp): string | null {
    this.#take(/(?:[ \t]+|\\\n)*(?:#[^\n]*)?/y);
    return this.#take(pattern);
  }

  #sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.#offset;
    return pattern.test(this.#text);
  }

  #take(pattern: RegExp): string | null {
    pattern.lastIndex = this.#offset;
    const text = pattern.exec(this.#text)?.[0] ?? null;
    this.#offset += text?.length ?? 0;
    if (text?.includes('\n')) this.#lineNumber += text.split('\n').length - 1;
    return text;
  }
}

/** Replaces the escapes of `printf`, `echo -e` and `$'...'`. */
export const unescaped = (text: string): string =>
  text.replaceAll(/\\([ntr\\'"])/g, (_, letter: string) => ({ n: '\n', t: '\t', r: '\r' })[letter] ?? letter);
