/**
 * Follows a bash script without executing anything. Variables, files and the clock exist only in here. A command that
 * is not the shell's own goes to `Programs`. Whatever is outside the subset (subset.ts) is followed as well as we can,
 * and gets a warning.
 */
import { unreachable } from '../../../paxos/effect.js';
import type { Mistake } from '../../shapes/problem.js';
import { commandsIn, commandsOf, isIdle, isPrinter, isPure, nameOf } from './effects.js';
import { type CommandContext, type ShellInput, runFileCommand, runRead, takeInput } from './file-commands.js';
import { ScriptFiles, textOf, type Written } from './files.js';
import { idlePrograms, isListedCommand, isOwnOfBash, outsideReason, shown } from './subset.js';
import {
  type Assignment,
  type Block,
  type Command,
  shellNestingMax,
  type Pipeline,
  countingLoopText,
  parseScript,
  type Redirection,
  ScriptRefusal,
  type Word,
} from './syntax.js';
import {
  guessed,
  isListedOutput,
  matchesPattern,
  millisecondsOf,
  negated,
  printers,
  type Status,
  sure,
  testStatus,
} from './text-commands.js';
import {
  checkedWord,
  commandsMax,
  evaluateIn,
  expandText,
  expandWords,
  firstJobId,
  type Items,
  isKnown,
  isProcessId,
  itemsOf,
  keyOf,
  nextIndexOf,
  type Scope,
  unknownText,
  withoutProcessIds,
} from './words.js';

/** When a command runs. After the line `waitLineNumber`, which waits for an unknown time, `atMs` is only a minimum. */
export type Moment = { readonly atMs: number; readonly waitLineNumber: number | null; readonly lineNumber: number };

export type Invocation = Moment & {
  readonly words: readonly string[];
  /** The value of `$!` for the job that the command is part of. Null in the foreground. */
  readonly job: string | null;
  /** Whether `$!` names this very program, and not a shell around it or the end of its pipe. */
  readonly isWholeJob: boolean;
  /** Whether `%1`, `%2` and `jobs` would mean all jobs so far, in their order. */
  readonly seesAllJobs: boolean;
};

/** `isOutside` marks a use that the words alone do not show to be outside the subset. */
type ProgramResult = {
  readonly status: Status;
  readonly output?: string;
  readonly waits?: boolean;
  readonly isOutside?: boolean;
};

export type Programs = {
  /** Returns null for a program that it does not know. */
  run(invocation: Invocation): ProgramResult | null;
  /** Whether a command of this name can do nothing at present. */
  isIdle(name: string): boolean;
  /** A count that grows whenever a command has an effect. */
  effectCount(): number;
};

export type ScriptRun = {
  /** The last content of the file that the caller asked for. */
  readonly written: readonly Written[];
  /** Lines that were not followed, or only by a guess. */
  readonly warnings: readonly Mistake[];
  readonly refusal: Mistake | null;
};

export function interpretScript(text: string, watchedFile: string, programs: Programs): ScriptRun {
  const interpreter = new Interpreter(watchedFile, programs);
  let refusal: Mistake | null = null;
  try {
    interpreter.runScript(text);
  } catch (error) {
    if (!(error instanceof ScriptRefusal)) throw error;
    refusal = { lineNumber: error.lineNumber ?? interpreter.lineNumber, reason: error.message };
  }
  return { written: interpreter.files.written, warnings: interpreter.warnings, refusal };
}

/** What a subshell copies from its parent. */
type Shell = {
  readonly variables: Map<string, Items>;
  /** The values that `local` has hidden in the running function. */
  hidden: Map<string, Items | undefined> | null;
  atMs: number;
  waitLineNumber: number | null;
  job: string | null;
  isWholeJob: boolean;
  /** Set while commands are skipped on the way out of a loop, a function or the shell. */
  leaving: { readonly to: 'break' | 'continue' | 'return' | 'exit'; loops: number } | null;
  /** How many loops a `break` could leave. */
  loopCount: number;
  isSubshell: boolean;
  /** Whether another command waits for the output. We follow the two one after the other. */
  isPiped: boolean;
  /** Null if the input is the keyboard. */
  input: ShellInput | null;
  output: Written[];
  errors: Written[];
};

/** Words that only run the command after them. */
const wrappers = new Set(['nohup', 'time', 'exec', 'command', 'builtin', 'env', 'setsid', 'sudo', 'nice', 'stdbuf']);
/** After these, an assignment before the command may stay in force. */
const keepers = /^(?:eval|let|unset)$/;
const isDeclaration = (name: string): boolean => /^(?:export|local|declare|typeset|readonly)$/.test(name);
const cleaners = /^(?:kill|pkill|killall|jobs|xargs|wait|sleep|rm|echo|exit|true|\[)$/;
/** Variables that the system sets. Any other variable is empty until the script sets it. */
const ofSystem = /^(?:[0$?-]|HOME|PWD|USER|PATH|SHELL|HOSTNAME|OSTYPE|E?UID|PPID|S?RANDOM|SECONDS|BASH\w*)$/;
/** Keeps the text that a script writes from filling the memory. */
const writtenLengthMax = 16 * 1024 * 1024;

class Interpreter {
  readonly warnings: Mistake[] = [];
  readonly files: ScriptFiles;
  lineNumber = 1;
  readonly #watchedFile: string;
  readonly #terminal: Written[] = [];
  readonly #programs: Programs;
  readonly #functions = new Map<string, Command>();
  readonly #withWordKeys = new Set<string>();
  /** When each job in the background ends, if that is known. */
  readonly #jobEndsMs = new Map<string, number | null>();
  readonly #traps: { readonly action: string; readonly isAtExit: boolean; readonly lineNumber: number }[] = [];
  #shell: Shell = {
    variables: new Map([['?', itemsOf(['0'])]]),
    hidden: null,
    atMs: 0,
    waitLineNumber: null,
    job: null,
    isWholeJob: false,
    leaving: null,
    loopCount: 0,
    isSubshell: false,
    isPiped: false,
    input: null,
    output: this.#terminal,
    errors: this.#terminal,
  };
  /** The status of the last `$(...)` in the present command, which is that of an assignment. */
  #outputStatus = sure(true);
  #hasJobOfSubshell = false;
  /** After `set -x`, each command prints to the stream of errors. */
  #isTracing = false;
  #isSettingSeparator = false;
  #unsetName: string | null = null;
  #commandCount = 0;
  #changeCount = 0;
  #writtenLength = 0;
  #depth = 0;

  readonly #scope: Scope = {
    items: (name) => {
      const items = this.#shell.variables.get(name) ?? (ofSystem.test(name) ? itemsOf([unknownText]) : undefined);
      if (items === undefined && name !== 'IFS' && isOwnOfBash(name)) this.#outside(`$${name}`);
      return items;
    },
    assign: (name, key, text) => {
      if (name !== 'IFS' || !this.#isSettingSeparator) this.#checkName(name);
      const items = this.#shell.variables.get(name);
      if (items?.get(key) !== text) this.#changeCount++;
      this.#shell.variables.set(name, new Map(items).set(key, checkedWord(text)));
    },
    hasWordKeys: (name) => this.#withWordKeys.has(name),
    outputOf: (body) => {
      const output: Written[] = [];
      const lineNumber: number = this.lineNumber;
      this.#outputStatus = this.#inSubshell({ output, isWholeJob: false, isPiped: true }, () => this.run(body));
      this.#setStatus(this.#outputStatus);
      this.lineNumber = lineNumber;
      return textOf(output);
    },
    onUnset: (name) => {
      this.#unsetName ??= name;
    },
    onOutside: (text) => this.#outside(text),
  };

  constructor(watchedFile: string, programs: Programs) {
    this.#watchedFile = watchedFile;
    this.#programs = programs;
    this.files = new ScriptFiles(watchedFile, {
      onOutside: this.#scope.onOutside,
      isInJob: () => this.#shell.job !== null,
      hasEffects: () => programs.effectCount() > 0,
    });
  }

  runScript(text: string): void {
    this.#runText(text);
    // A trap is never run. That is right if it only cleans up, and not before the run has had its time.
    for (const { action, isAtExit, lineNumber } of this.#traps) {
      const isEarly = isAtExit && this.#shell.waitLineNumber === null;
      if (isEarly || !this.#onlyCleansUp(action)) this.#outside(`trap '${action}'`, lineNumber);
    }
  }

  #onlyCleansUp(action: string): boolean {
    const commands = new Set<Command>();
    try {
      for (const command of commandsIn(parseScript(action, () => {}))) commands.add(command);
    } catch {
      return false; // The line gets its warning.
    }
    for (const command of commands) {
      const body = this.#functions.get(nameOf(command));
      if (body !== undefined) for (const inner of commandsOf(body)) commands.add(inner);
      else if (command.type === 'simple' && !cleaners.test(nameOf(command))) return false;
    }
    return true;
  }

  run(block: Block): Status {
    let status = sure(true);
    for (const { pipelines, isBackground } of block) {
      if (this.#shell.leaving !== null) break;
      status = this.#setStatus(isBackground ? this.#runJob(pipelines) : this.#runChain(pipelines));
    }
    return status;
  }

  #setStatus(status: Status): Status {
    this.#shell.variables.set('?', itemsOf([status.isSure ? String(Number(!status.holds)) : unknownText]));
    return status;
  }

  #runJob(pipelines: readonly Pipeline[]): Status {
    const job = String(firstJobId + this.#jobEndsMs.size);
    this.#jobEndsMs.set(job, null);
    const { atMs, waitLineNumber, isPiped, isSubshell, input } = this.#shell;
    if (isPiped) this.#outside('& before a | or in $(...)', pipelines[0]?.commands[0]?.lineNumber);
    this.#hasJobOfSubshell ||= isSubshell;
    const effects = this.#programs.effectCount();
    // What is left of the input, and where its output lands, depends on who is faster.
    const output = this.#shell.output;
    const count = output.length;
    const changes = { job, isWholeJob: pipelines.length === 1, input: input && { ...input, isUsedUp: true } };
    this.#inSubshell(changes, () => this.#runChain(pipelines));
    if (output !== this.#terminal && output.length > count) this.#outside('output of a job');
    if (effects === this.#programs.effectCount() && waitLineNumber === this.#shell.waitLineNumber)
      this.#jobEndsMs.set(job, this.#shell.atMs);
    Object.assign(this.#shell, { atMs, waitLineNumber });
    this.#shell.variables.set('!', itemsOf([job]));
    return sure(true);
  }

  #runChain(pipelines: readonly Pipeline[]): Status {
    let status = sure(true);
    for (const pipeline of pipelines) {
      if (this.#shell.leaving !== null) break;
      const branch = [{ pipelines: [pipeline], isBackground: false }];
      if (pipeline.operator !== '') {
        const isAnd = pipeline.operator === '&&';
        if (this.#decide(status, isAnd ? branch : [], isAnd ? [] : branch) !== isAnd) continue;
      }
      const next = this.#runPipeline(pipeline);
      const isTrueEitherWay = pipeline.operator === '||' && next.holds;
      status = this.#setStatus({ holds: next.holds, isSure: next.isSure && (status.isSure || isTrueEitherWay) });
    }
    return status;
  }

  /** Chooses a branch. A guess avoids a branch that gives up, and gets a warning unless both branches are idle. */
  #decide({ holds, isSure }: Status, yes: Block, no: Block, others: Block = []): boolean {
    if (isSure) return holds;
    const [givesUp, otherGivesUp] = [yes, no].map((block) => commandsIn(block).some((each) => nameOf(each) === 'exit'));
    const choice = givesUp === otherGivesUp ? holds : otherGivesUp === true;
    if (!this.#isIdle([...yes, ...no, ...others]))
      this.#warn(`only running the script would decide this condition, so it is taken as ${choice}`);
    return choice;
  }

  #isIdle(block: Block, alsoIdle: readonly string[] = []): boolean {
    const isSilent = this.#shell.output === this.#terminal && this.#shell.errors === this.#terminal;
    return isIdle(block, (name) => {
      if (this.#functions.has(name) || !isSilent) return false;
      if (name === 'rm') return this.files.isEmpty();
      const isOwn = /^(?:true|false|:|\[|test|mkdir|source|\.)$/.test(name) || alsoIdle.includes(name);
      const isBeforeCluster = this.#shell.job === null && this.#programs.isIdle(name);
      return isOwn || isPrinter(name) || (idlePrograms.has(name) && name !== 'tail') || isBeforeCluster;
    });
  }

  #runPipeline({ commands, isNegated }: Pipeline): Status {
    let status = sure(true);
    let { input } = this.#shell;
    const startMs = this.#shell.atMs;
    let endMs = startMs;
    for (const command of commands) {
      const output = command === commands.at(-1) ? this.#shell.output : [];
      const isPiped = this.#shell.isPiped || command !== commands.at(-1);
      const run = (): Status => this.#runCommand(command);
      status =
        commands.length === 1
          ? run()
          : this.#inSubshell({ input, output, isPiped, isWholeJob: false, atMs: startMs }, run);
      if (command !== commands.at(-1)) input = { text: textOf(output) };
      endMs = Math.max(endMs, this.#shell.atMs);
    }
    this.#shell.atMs = endMs;
    if (isNegated && this.#shell.leaving !== null) this.#outside(`! ${this.#shell.leaving.to}`);
    return isNegated ? negated(status) : status;
  }

  #inSubshell(changes: Partial<Shell>, run: () => Status): Status {
    const parent = this.#shell;
    this.#shell = {
      ...parent,
      variables: new Map(parent.variables),
      hidden: null,
      loopCount: 0,
      isSubshell: true,
      ...changes,
    };
    const status = run();
    const { atMs, waitLineNumber } = this.#shell;
    this.#shell = Object.assign(parent, { atMs, waitLineNumber });
    return status;
  }

  #runCommand(command: Command): Status {
    this.lineNumber = command.lineNumber;
    if (++this.#commandCount > commandsMax)
      throw new ScriptRefusal(`a script may run at most ${commandsMax} commands, and this line would be one more`);
    if (++this.#depth > shellNestingMax)
      throw new ScriptRefusal(`a script may be nested at most ${shellNestingMax} deep`);
    const shell = this.#shell;
    const { input, output, errors } = shell;
    this.#outputStatus = sure(true);
    this.#unsetName = null;
    if (this.#isTracing) this.#mayFail();
    // What these programs do with the files of a pattern is followed, or does not matter.
    const isShown = nameOf(command) === 'cat' && output === this.#terminal && command.redirections.length === 0;
    const onPattern = isShown || /^(?:rm|ls|tail|chmod)$/.test(nameOf(command)) ? () => {} : this.#scope.onOutside;
    const words = command.type === 'simple' ? expandWords(command.words, this.#scope, onPattern) : [];
    for (const redirection of command.redirections) this.#redirect(redirection);
    if (command.type !== 'simple') shell.isWholeJob = false;
    const status = this.#runBody(command, words);
    if (words.join(' ') !== 'exec') Object.assign(shell, { input, output, errors });
    this.#depth--;
    return status;
  }

  #redirect({ operator, target }: Redirection): void {
    const shell = this.#shell;
    const isText = operator.includes('<<');
    const text = expandText(target, this.#scope, isText ? (all) => this.#counted(all, 0) : checkedWord);
    if (!isPure(target, () => true)) this.#outside(`an assignment after ${operator}`);
    if (isText) shell.input = { text: operator.endsWith('<<<') ? `${text}\n` : text };
    else if (operator === '<') {
      // Bash skips the command if the file is missing.
      const content = this.files.read(text);
      if (!content) this.#outside(`< ${text}`);
      shell.input = { text: content === undefined ? unknownText : textOf(content ?? []) };
    } else if (/^1?>&$/.test(operator)) shell.output = text === '2' ? shell.errors : [];
    else if (operator === '2>&') shell.errors = shell.output;
    else if (/^[12&]?>[>|]?$/.test(operator)) {
      const content = this.#open(text, operator.includes('>>'));
      if (!operator.startsWith('2')) shell.output = content;
      if (/^[2&]/.test(operator)) shell.errors = content;
    }
  }

  /** What goes to /dev/null matters as little as what goes to the terminal. */
  #open(file: string, isAppend: boolean): Written[] {
    if (file === '/dev/null') return this.#terminal;
    if (this.files.isOpenAs(file, [this.#shell.output, this.#shell.errors])) this.#outside(`a second > ${file}`);
    return this.files.open(file, isAppend);
  }

  #runBody(command: Command, words: readonly string[]): Status {
    const scope = this.#scope;
    switch (command.type) {
      case 'simple':
        return this.#runSimple(command.assignments, words);
      case 'group':
        return this.run(command.body);
      case 'subshell':
        return this.#inSubshell({}, () => this.run(command.body));
      case 'if': {
        const { body, otherwise } = command;
        const condition = this.run(command.condition);
        if (this.#shell.leaving !== null) return condition;
        const { holds, isSure } = this.run(this.#decide(condition, body, otherwise) ? body : otherwise);
        return { holds, isSure: isSure && condition.isSure };
      }
      case 'while':
      case 'until': {
        const isGoingOn = (): Status =>
          (command.type === 'while' ? (s: Status) => s : negated)(this.run(command.condition));
        return this.#loop(command, isGoingOn, () => {});
      }
      case 'count': {
        const part = (index: number): string => expandText(command.heading, scope).split(';')[index]?.trim() || '1';
        const isPlain = command.heading.every((piece) => piece.type === 'text' || isPure([piece]));
        if (!isPlain) this.#outside(countingLoopText(command.heading));
        this.#sumStatus(part(0));
        return this.#loop(
          command,
          () => this.#sumStatus(part(1)),
          () => this.#sumStatus(part(2)),
        );
      }
      case 'for':
        return this.#runFor(command);
      case 'case':
        return this.#runCase(command);
      case 'function':
        if (this.#shell.isSubshell || isDeclaration(command.name)) this.#outside(`${command.name}()`);
        this.#functions.set(command.name, command.body);
        return sure(true);
      case 'sum':
        return this.#sumStatus(expandText(command.expression, scope));
      case 'test':
        return this.#test(
          command.words.map((word) => this.#expandPattern(word)),
          true,
        );
      default:
        return unreachable(command);
    }
  }

  #runFor(command: Command & { readonly type: 'for' }): Status {
    const values = command.words === null ? this.#arguments() : expandWords(command.words, this.#scope);
    const matters = !this.#isIdle(command.body);
    if (matters && !values.every(isKnown)) this.#warn('only running the script would give the values of this loop');
    else if (matters) this.#warnOfUnset();
    let next = 0;
    const isGoingOn = (): Status => {
      const value = values[next++];
      if (value === undefined) return sure(false);
      this.#scope.assign(command.name, '0', value);
      this.#changeCount++;
      return sure(true);
    };
    return this.#loop(command, isGoingOn, () => {});
  }

  #loop(command: Command & { readonly body: Block }, isGoingOn: () => Status, step: () => void): Status {
    const shell = this.#shell;
    const changes = (): number => this.#changeCount + this.#programs.effectCount();
    const { loopCount } = shell;
    for (let status = sure(true); ;) {
      const before = changes();
      shell.loopCount = 0;
      const { holds, isSure } = isGoingOn();
      shell.loopCount = loopCount;
      this.lineNumber = command.lineNumber;
      const turn = [...('condition' in command ? command.condition : []), ...command.body];
      if (!isSure && !this.#isIdle(turn, ['sleep', 'pgrep']))
        this.#warn('only running the script would tell how often this loop turns, so it is passed over');
      if (!isSure) return this.#waitFor(command.lineNumber);
      if (shell.leaving !== null) this.#outside(`${shell.leaving.to} in the condition of a loop`);
      if (!holds || shell.leaving !== null) return status;
      shell.loopCount++;
      status = this.run(command.body);
      shell.loopCount--;
      const leaving = this.#shell.leaving;
      if (leaving !== null) {
        if (leaving.to === 'return' || leaving.to === 'exit' || --leaving.loops > 0) return status;
        shell.leaving = null;
        if (leaving.to === 'break') return status;
      }
      step();
      // A turn that changes nothing repeats for ever, as in `while true; do sleep 1; done`.
      if (changes() === before) {
        if (this.#programs.effectCount() === 0 || !this.#isIdle(turn, ['sleep', 'wait']))
          this.#outside('a loop that changes no variable', command.lineNumber);
        return this.#waitFor(command.lineNumber);
      }
    }
  }

  #runCase({ word, cases }: Command & { readonly type: 'case' }): Status {
    const text = expandText(word, this.#scope);
    const bodies = cases.flatMap(({ body }) => body);
    let isSure = true;
    for (const { patterns, body } of cases) {
      const matches = patterns.map((pattern) => matchesPattern(text, this.#expandPattern(pattern)));
      const status = matches.find(({ holds }) => holds) ?? matches.find((each) => !each.isSure) ?? sure(false);
      isSure &&= status.isSure;
      if (!this.#decide(status, body, [], bodies)) continue;
      const last = this.run(body);
      return { holds: last.holds, isSure: isSure && last.isSure };
    }
    return { holds: true, isSure };
  }

  /** Bash expands the words of `case` and `[[ ]]` only as it needs them, and takes quoted text literally. */
  #expandPattern(word: Word): string {
    const texts = word.map((piece) => expandText([piece], this.#scope));
    const hasQuotedPattern = word.some(
      (piece, at) =>
        (piece.isQuoted || ('operand' in piece && piece.operand.length > 0)) && /[*?[\]]/.test(texts[at] ?? ''),
    );
    const text = checkedWord(texts.join(''));
    if (hasQuotedPattern || !isPure(word, (body) => this.#isIdle(body, ['seq', 'expr', 'pgrep']))) this.#outside(text);
    return text;
  }

  #runSimple(assignments: readonly Assignment[], words: readonly string[]): Status {
    const [name] = words;
    if (name !== undefined && isDeclaration(name)) return this.#declare(assignments, words);
    const { variables } = this.#shell;
    const earlier = assignments.map((each) => [each.name, variables.get(each.name)] as const);
    for (const assignment of assignments) {
      const assign = this.#expandAssignment(assignment);
      this.#isSettingSeparator = name === 'read';
      assign();
      this.#isSettingSeparator = false;
      const isPlain = 'word' in assignment.value && assignment.index === null && !assignment.isAppend;
      if (name !== undefined && (!isPlain || keepers.test(name))) this.#outside(`${assignment.name}=... ${name}`);
    }
    if (name === undefined) return this.#outputStatus;
    const status = this.#runWords(words);
    restore(variables, earlier);
    return status;
  }

  #declare(assignments: readonly Assignment[], words: readonly string[]): Status {
    const [name, ...rest] = words;
    const { variables, hidden, isSubshell } = this.#shell;
    const names = [...assignments.map((each) => each.name), ...rest.filter((word) => !word.startsWith('-'))];
    const isMisplaced = hidden === null && (name === 'local' || (name === 'declare' && isSubshell));
    const hasBraces = (word: Word): boolean =>
      word.some((piece) => piece.type === 'text' && !piece.isQuoted && piece.text.includes('{'));
    const isPlain = assignments.every(
      ({ index, isAppend, value }) => index === null && !isAppend && !('word' in value && hasBraces(value.word)),
    );
    if (!isListedCommand(words) || names.length === 0 || isMisplaced || !isPlain) this.#outside(words.join(' '));
    if (rest.includes('-A')) for (const each of names) this.#withWordKeys.add(each);
    const assigns = assignments.map((assignment) => this.#expandAssignment(assignment));
    for (const each of names) {
      this.#checkName(each);
      if ((name !== 'local' && name !== 'declare') || hidden?.has(each) !== false) continue;
      hidden.set(each, variables.get(each));
      variables.delete(each);
    }
    for (const assign of assigns) assign();
    return sure(true);
  }

  #checkName(name: string): void {
    if (isOwnOfBash(name)) this.#outside(`${name}=`);
  }

  /** Returns the function that assigns. A declaration expands all its values first. */
  #expandAssignment({ name, index, isAppend, value }: Assignment): () => void {
    const scope = this.#scope;
    if ('word' in value) {
      const text = expandText(value.word, scope);
      const key = index === null ? '0' : keyOf(name, expandText(index, scope), scope);
      return () => scope.assign(name, key, (isAppend ? (scope.items(name)?.get(key) ?? '') : '') + text);
    }
    this.#checkName(name);
    const texts = this.#countable(expandWords(value.items, scope));
    const items = new Map(isAppend ? scope.items(name) : []);
    let next = nextIndexOf(items);
    for (const text of texts) {
      const [, key, item = text] = /^\[(\w+)\]=(.*)$/s.exec(text) ?? [];
      if (key !== undefined) this.#outside(text);
      items.set(key ?? String(next++), item);
    }
    if (items.size > commandsMax) throw new ScriptRefusal(`an array may have at most ${commandsMax} items`);
    return () => {
      this.#shell.variables.set(name, items);
      this.#changeCount++;
    };
  }

  /** Unknown text may stand for any number of words. */
  #countable(words: readonly string[]): readonly string[] {
    if (!words.every(isKnown)) this.#warn('only running the script would give the words of this list');
    return words;
  }

  #runWords(all: readonly string[], mayBeFunction = true): Status {
    const [name = '', ...words] = all;
    const body = this.#functions.get(name);
    if (body !== undefined && mayBeFunction) return this.#call(body, this.#countable(words));
    const { lineNumber } = this;
    const status = this.#runOwnOrProgram(all);
    if (!isListedCommand(all)) this.#outside(all.join(' '), lineNumber);
    return status;
  }

  #runOwnOrProgram(all: readonly string[]): Status {
    const [name = '', ...words] = all;
    if (name === 'command' && /^-[vV]$/.test(words[0] ?? '')) {
      this.#print(`${words[1]}\n`);
      if (!/^python3?$/.test(words[1] ?? '') || this.#shell.output !== this.#terminal) return guessed(true);
      return sure(true);
    }
    if (wrappers.has(name)) {
      const first = words.findIndex((word) => !/^(?:-|\d+$|\w+=)/.test(word) && !wrappers.has(word));
      return first < 0 ? sure(true) : this.#runWords(words.slice(first), name === 'time');
    }
    const printer = printers.get(name);
    if (printer === undefined)
      return this.#runBuiltIn(name, words) ?? runFileCommand(name, words, this.#context()) ?? this.#runProgram(all);
    const text = printer(words);
    const { output } = this.#shell;
    if (output === this.files.written) this.#warnOfUnset();
    const isExact = isListedOutput(all) && (isKnown(text) || !all.every(isKnown));
    if (output !== this.#terminal && !isExact) this.#outside(all.join(' '));
    this.#print(text);
    return isExact ? sure(name !== 'expr' || text !== '0\n') : guessed(true);
  }

  #call(body: Command, words: readonly string[]): Status {
    const shell = this.#shell;
    const { hidden: outer, loopCount } = shell;
    const hidden = new Map([['@', shell.variables.get('@')]]);
    Object.assign(shell, { hidden, loopCount: 0 });
    shell.variables.set('@', itemsOf(words));
    const status = this.#runCommand(body);
    restore(shell.variables, hidden);
    Object.assign(shell, { hidden: outer, loopCount });
    if (shell.leaving?.to === 'return') shell.leaving = null;
    return status;
  }

  #runBuiltIn(name: string, words: readonly string[]): Status | null {
    const shell = this.#shell;
    const [first = ''] = words;
    switch (name) {
      case ':':
      case 'true':
      case 'false':
        return sure(name !== 'false');
      case 'break':
      case 'continue':
      case 'return':
      case 'exit':
        return this.#leave(name, first);
      case '[':
      case 'test':
        return this.#test(name === '[' ? words.slice(0, -1) : words, false);
      case 'let':
        return words.map((word) => this.#sumStatus(word)).at(-1) ?? sure(false);
      case 'unset':
        if (shell.hidden !== null || words.some((word) => this.#functions.has(word) || isOwnOfBash(word)))
          this.#outside(`unset ${words.join(' ')}`);
        for (const word of words) shell.variables.delete(word);
        return sure(true);
      case 'set':
        this.#isTracing ||= first === '-x';
        if (first === '--') shell.variables.set('@', itemsOf(this.#countable(words.slice(1))));
        return sure(true);
      case 'trap':
        if (shell.isSubshell) this.#outside('trap in a subshell');
        this.#traps.push({
          action: first,
          isAtExit: words.some((word) => /^(?:EXIT|0)$/.test(word)),
          lineNumber: this.lineNumber,
        });
        return sure(true);
      case 'shift':
        if ((Number(first) || 1) > this.#arguments().length) this.#outside('shift beyond the last argument');
        this.#changeCount++;
        shell.variables.set('@', itemsOf(this.#arguments().slice(Number(first) || 1)));
        return sure(true);
      case 'sleep':
        return this.#sleep(words);
      case 'wait': {
        if (shell.isSubshell || (this.#hasJobOfSubshell && words.length > 0))
          this.#outside('wait in or for a subshell');
        const endsMs = (words.length === 0 ? [...this.#jobEndsMs.keys()] : words).map((job) =>
          this.#jobEndsMs.get(job),
        );
        for (const endMs of endsMs) shell.atMs = Math.max(shell.atMs, endMs ?? 0);
        if (this.#hasJobOfSubshell || endsMs.some((endMs) => typeof endMs !== 'number')) this.#waitFor(this.lineNumber);
        return words.length === 0 ? sure(true) : guessed(true);
      }
      case 'read':
        if (shell.input !== null && isKnown(shell.input.text)) this.#changeCount++;
        return runRead(words, this.#context());
      case 'eval':
        shell.isWholeJob = false;
        if (first.startsWith('-')) this.#outside(`eval ${first}`);
        return words.every(isKnown) ? this.#runText(words.join(' ')) : null;
      case 'bash':
      case 'sh':
        return first === '-c' && words.every(isKnown)
          ? this.#inSubshell({}, () => this.#runText(words[1] ?? ''))
          : null;
      case 'xargs': {
        const input = takeInput(this.#context())
          .split(/\s+/)
          .filter((word) => word !== '');
        const command = words.slice(first === '-r' ? 1 : 0);
        return /^\w/.test(command[0] ?? '') && !command.includes('xargs')
          ? this.#runWords([...command, ...input], false)
          : null;
      }
      case 'source':
      case '.':
        return /activate$|rc$|profile$/.test(first) ? guessed(true) : null;
      default:
        return null;
    }
  }

  #leave(to: 'break' | 'continue' | 'return' | 'exit', count: string): Status {
    const shell = this.#shell;
    const loops = Number(count) || 1;
    const isListed = {
      break: loops <= shell.loopCount,
      continue: loops <= shell.loopCount,
      return: shell.hidden !== null,
      exit: !shell.isSubshell || loops === 1,
    }[to];
    if (!isListed) this.#outside(`${to} ${count}`.trim());
    shell.leaving = { to, loops };
    if (to === 'break' || to === 'continue') return sure(true);
    const code = count === '' ? (shell.variables.get('?')?.get('0') ?? '0') : count;
    return isKnown(code) ? sure(Number(code) === 0) : guessed(true);
  }

  #runText = (text: string): Status =>
    this.run(parseScript(text, (form, lineNumber) => this.#outside(form, lineNumber), this.lineNumber));

  #sleep(words: readonly string[]): Status {
    const durationMs = words.reduce((sum, word) => sum + millisecondsOf(word), 0);
    this.#warnOfUnset();
    if (this.#shell.isPiped) this.#outside('sleep before a | or in $(...)');
    if (Number.isNaN(durationMs)) return this.#waitFor(this.lineNumber);
    this.#shell.atMs += durationMs;
    return sure(true);
  }

  #waitFor(lineNumber: number): Status {
    if (this.#programs.effectCount() > 0 || this.#shell.job !== null) this.#shell.waitLineNumber ??= lineNumber;
    return guessed(true);
  }

  #context = (): CommandContext => ({
    files: this.files,
    scope: this.#scope,
    lineNumber: this.lineNumber,
    input: this.#shell.input,
    output: this.#shell.output,
    isOutputIgnored: this.#shell.output === this.#terminal,
    print: (text, output) => this.#print(text, output),
    open: (file, isAppend) => this.#open(file, isAppend),
    mayFail: () => this.#mayFail(),
    waitForKeyboard: () => void this.#waitFor(this.lineNumber),
  });

  /** The status of a command that may also print an error. */
  #mayFail(): Status {
    const { errors } = this.#shell;
    if (errors === this.files.written) this.#outside(`2> ${this.#watchedFile}`);
    else if (errors !== this.#terminal) this.#print(unknownText, errors);
    return guessed(true);
  }

  #runProgram(words: readonly string[]): Status {
    const { atMs, waitLineNumber, job, isWholeJob, isSubshell, isPiped, input } = this.#shell;
    const { lineNumber } = this;
    const [name = ''] = words;
    const effects = this.#programs.effectCount();
    const seesAllJobs = !this.#hasJobOfSubshell && (!isSubshell || (isPiped && name === 'jobs'));
    const result = this.#programs.run({ words, atMs, waitLineNumber, lineNumber, job, isWholeJob, seesAllJobs });
    if (this.#programs.effectCount() > effects) this.#warnOfUnset();
    if (result?.waits === true) this.#waitFor(lineNumber);
    if (result?.waits === true && this.files.isWatchedRemoved()) this.#outside(`a start without ${this.#watchedFile}`);
    if (result?.isOutside === true) this.#outside(words.join(' '));
    this.#print(result === null ? unknownText : (result.output ?? ''));
    if (result !== null) return result.status;
    if (input !== null) input.isUsedUp = true;
    if (name === 'tail' && words.some((word) => /^-(?:\w*[fF]|-follow)/.test(word))) this.#waitFor(lineNumber);
    if (!isListedCommand(words) || !idlePrograms.has(name))
      this.#warn(`paxos-tui runs no programs, so it passes over ${shown(words.join(' '))}`);
    return this.#mayFail();
  }

  #test(words: readonly string[], hasPatterns: boolean): Status {
    const onOutside = (): void => this.#outside(hasPatterns ? `[[ ${words.join(' ')} ]]` : `[ ${words.join(' ')} ]`);
    return testStatus(words, {
      hasPatterns,
      onOutside,
      numberOf: (word) => {
        if (!hasPatterns) return /^-?\d{1,15}$/.test(word) ? Number(word) : null;
        if (!/^-?\w*$/.test(word)) onOutside();
        return evaluateIn(word, this.#scope);
      },
      exists: (file, isFolder) => this.files.exists(file, isFolder),
    });
  }

  #sumStatus(text: string): Status {
    const value = evaluateIn(text, this.#scope);
    return value === null ? guessed(true) : sure(value !== 0);
  }

  #arguments = (): readonly string[] => [...(this.#shell.variables.get('@')?.values() ?? [])];

  #print(text: string, output = this.#shell.output): Status {
    if (output === this.files.written && isProcessId(text)) this.#outside(`a process id in ${this.#watchedFile}`);
    if (text !== '') output.push({ text: this.#counted(text, text.length), lineNumber: this.lineNumber });
    return sure(true);
  }

  #counted(text: string, addedLength: number): string {
    this.#writtenLength += addedLength;
    if (this.#writtenLength + text.length <= writtenLengthMax) return text;
    throw new ScriptRefusal(`a script may print at most ${writtenLengthMax / 1024 / 1024} MiB`);
  }

  #warnOfUnset(): void {
    if (this.#unsetName !== null)
      this.#warn(`$${this.#unsetName} is empty, since the script gets no arguments and no environment`);
  }

  #outside(text: string, lineNumber = this.lineNumber): void {
    this.#warn(outsideReason(withoutProcessIds(text)), lineNumber);
  }

  #warn(reason: string, lineNumber = this.lineNumber): void {
    this.warnings.push({ lineNumber, reason });
  }
}

function restore(variables: Map<string, Items>, earlier: Iterable<readonly [string, Items | undefined]>): void {
  for (const [name, items] of earlier)
    if (items === undefined) variables.delete(name);
    else variables.set(name, items);
}
