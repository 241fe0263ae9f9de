/** What a part of a script could do, judged from its text: for a branch that we cannot decide, and for a trap. */
import { isListedCommand } from './subset.js';
import { type Block, type Command, literalOf, type Word } from './syntax.js';

export const nameOf = (command: Command): string =>
  command.type === 'simple' ? (literalOf(command.words[0] ?? []) ?? '') : '';

/** Returns the commands of a block, with those in its groups, branches and loops. */
export const commandsIn = (block: Block): readonly Command[] =>
  block.flatMap(({ pipelines }) => pipelines.flatMap(({ commands }) => commands)).flatMap(commandsOf);

export const commandsOf = (command: Command): readonly Command[] => [
  command,
  ...commandsIn([
    ...('condition' in command ? command.condition : []),
    ...('body' in command && command.type !== 'function' ? command.body : []),
    ...('otherwise' in command ? command.otherwise : []),
    ...('cases' in command ? command.cases.flatMap(({ body }) => body) : []),
  ]),
];

/** Whether expanding a word changes nothing. `isIdle` judges the commands of `$(...)`. */
export const isPure = (word: Word, isIdle: (block: Block) => boolean = () => false): boolean =>
  word.every((piece) => {
    if (piece.type === 'output') return isIdle(piece.body);
    if (piece.type === 'sum') return isPureSum(piece.expression);
    if (piece.type !== 'parameter') return piece.type === 'text';
    return !/[=?]/.test(piece.operator) && isPureSum(piece.index ?? []) && isPure(piece.operand, isIdle);
  });

const isPureSum = (expression: Word): boolean =>
  isPure(expression) && expression.every((piece) => piece.type !== 'text' || !/\+\+|--|=/.test(piece.text));

/** Whether a block has only commands of such names, sets no variable and writes no file. */
export function isIdle(block: Block, isIdleName: (name: string) => boolean): boolean {
  const arePure = (words: readonly Word[]): boolean =>
    words.every((word) => isPure(word, (inner) => isIdle(inner, (name) => isPrinter(name) || isIdleName(name))));
  const isIdleCommand = (command: Command): boolean => {
    const hasNoFile = command.redirections.every(({ target }) =>
      /^(?:\/dev\/null|[12])$/.test(literalOf(target) ?? ''),
    );
    if (!hasNoFile) return false;
    if (command.type === 'test') return arePure(command.words);
    if (command.type !== 'simple') return ['group', 'subshell', 'if'].includes(command.type);
    const texts = command.words.map((word) => word.map((piece) => ('text' in piece ? piece.text : '0')).join(''));
    const isListed = isListedCommand(texts) && isIdleName(nameOf(command));
    return isListed && command.assignments.length === 0 && arePure(command.words);
  };
  return block.every(({ isBackground }) => !isBackground) && commandsIn(block).every(isIdleCommand);
}

export const isPrinter = (name: string): boolean => /^(?:echo|printf|cat)$/.test(name);
