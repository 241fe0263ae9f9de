/** The commands that use files or their input, such as `cat`, `rm` and `read`. */
import { type ScriptFiles, textOf, type Written } from './files.js';
import { guessed, type Status, sure } from './text-commands.js';
import { isKnown, type Scope, unknownText } from './words.js';

/** Once another command than `read` has had the input, we cannot tell what is left of it. */
export type ShellInput = { text: string; isUsedUp?: boolean };

export type CommandContext = {
  readonly files: ScriptFiles;
  readonly scope: Scope;
  readonly lineNumber: number;
  /** Null if the input is the keyboard. */
  readonly input: ShellInput | null;
  readonly output: Written[];
  /** Whether the output goes to the terminal or to /dev/null. */
  readonly isOutputIgnored: boolean;
  print(text: string, output?: Written[]): Status;
  open(file: string, isAppend: boolean): Written[];
  mayFail(): Status;
  waitForKeyboard(): void;
};

export function runRead(words: readonly string[], context: CommandContext): Status {
  const names = words.filter((word, at) => /^\w+$/.test(word) && !/^-\w*[pntd]$/.test(words[at - 1] ?? ''));
  const { input } = context;
  if (input?.isUsedUp === true) context.scope.onOutside('read, beside another reader');
  if (input === null || !isKnown(input.text) || words.some((word) => /^-\w*[adnu]/.test(word))) {
    for (const name of names) context.scope.assign(name, '0', unknownText);
    if (input === null) context.waitForKeyboard();
    return guessed(true);
  }
  const end = input.text.indexOf('\n');
  const line = end < 0 ? input.text : input.text.slice(0, end);
  input.text = input.text.slice(line.length + 1);
  const separators = context.scope.items('IFS')?.get('0') ?? ' \t';
  const isRaw = words.some((word) => word.startsWith('-r'));
  const isListedSeparator = separators === ' \t' || (/^[:,;]?$/.test(separators) && !line.endsWith(separators || '\n'));
  if (!isListedSeparator || /[^\S \t]/.test(line) || (!isRaw && line.includes('\\')))
    context.scope.onOutside(`read of ${line}`);
  let rest = line;
  for (const [at, name] of names.entries()) {
    if (separators.includes(' ')) rest = rest.trim();
    const cut = at === names.length - 1 ? -1 : rest.split('').findIndex((each) => separators.includes(each));
    context.scope.assign(name, '0', cut < 0 ? rest : rest.slice(0, cut));
    rest = cut < 0 ? '' : rest.slice(cut + 1);
  }
  return sure(end >= 0);
}

/** Returns all that is left of the input. */
export function takeInput(context: CommandContext): string {
  const { input } = context;
  if (input === null || input.isUsedUp === true)
    context.scope.onOutside(`input ${input ? 'beside another reader' : 'from the keyboard'}`);
  if (input !== null) input.isUsedUp = true;
  return input?.text ?? unknownText;
}

/** Returns null for any other command. */
export function runFileCommand(name: string, words: readonly string[], context: CommandContext): Status | null {
  const { files } = context;
  const paths = words.filter((word) => !word.startsWith('-'));
  const [from = '', to = ''] = paths;
  const hasOption = (letter: string): boolean => words.some((word) => word.startsWith('-') && word.includes(letter));
  switch (name) {
    case 'cat': {
      if (paths.length === 0) return context.print(takeInput(context));
      if (context.isOutputIgnored) return context.mayFail();
      if (paths.some((path) => files.isOpenAs(path, [context.output])))
        context.scope.onOutside(`cat ${from} >> ${from}`);
      const contents = paths.map((path) => files.read(path));
      for (const text of contents.map((each) => (each === undefined ? unknownText : textOf(each ?? []))))
        context.print(text);
      return contents.every(Boolean) ? sure(true) : context.mayFail();
    }
    case 'tee': {
      const input = takeInput(context);
      for (const path of paths) context.print(input, context.open(path, hasOption('a')));
      return context.print(input);
    }
    case 'touch':
      for (const path of paths) context.open(path, true);
      return sure(true);
    case 'rm':
      for (const path of paths) files.remove(path);
      return hasOption('f') ? sure(true) : context.mayFail();
    case 'mkdir':
      for (const path of paths) files.makeFolder(path);
      return hasOption('p') ? sure(true) : context.mayFail();
    case 'cd':
      if (!files.isEmpty()) context.scope.onOutside(`cd ${from}, after a file was written`);
      // As in `cd "$(dirname "$0")"`.
      return from === unknownText ? sure(true) : context.mayFail();
    case 'cp':
    case 'mv': {
      const content = files.read(from);
      if (!content || files.isSame(from, to)) context.scope.onOutside(`${name} ${from} ${to}`);
      if (files.isSame(from, to)) return sure(true);
      const copy = context.open(to, false);
      for (const written of content ?? [{ text: unknownText, lineNumber: context.lineNumber }]) copy.push(written);
      if (name === 'mv') files.remove(from);
      return sure(true);
    }
    default:
      return null;
  }
}
