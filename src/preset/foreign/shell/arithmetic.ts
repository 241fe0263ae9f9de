/** Evaluates the whole numbers of bash: `$((10000 + i))`, `((i++))` and the heading of a counting loop. */
import { listed } from './subset.js';
import { shellNestingMax } from './syntax.js';

export type Numbers = {
  /** Returns an empty text for a variable that is not set. */
  read(name: string, index: number): string;
  write(name: string, text: string): void;
};

type Operation = (left: number, right: number) => number | boolean;

/** Binary operators, the weakest first. */
const levels: readonly { readonly [operator: string]: Operation }[] = [
  { '||': (a, b) => a !== 0 || b !== 0 },
  { '&&': (a, b) => a !== 0 && b !== 0 },
  { '==': (a, b) => a === b, '!=': (a, b) => a !== b },
  { '<': (a, b) => a < b, '<=': (a, b) => a <= b, '>': (a, b) => a > b, '>=': (a, b) => a >= b },
  { '+': (a, b) => a + b, '-': (a, b) => a - b },
  { '*': (a, b) => a * b, '/': (a, b) => Math.trunc(a / b), '%': (a, b) => a % b },
  { '**': (a, b) => (b < 0 ? Number.NaN : a ** b) },
];

/** Returns null if the result is unknown, or if the expression has an operator that we lack. */
export function evaluate(text: string, numbers: Numbers): number | null {
  const tokens = text.match(/\w+|\+\+|--|\*\*|&&|\|\||[-+*/%<>=!]=|\S/g) ?? ['0'];
  // Both sides of these operators are evaluated here, which is wrong if one of them assigns.
  const isLazy = tokens.some((token) => ['?', '&&', '||'].includes(token));
  if (tokens.length > 4 * shellNestingMax) return null;
  let next = 0;
  const take = (token: string): boolean => tokens[next] === token && ++next > 0;
  const closed = (value: number, closer: string): number => (take(closer) ? value : Number.NaN);
  const read = (name: string, index = 0): number => numberOf(numbers.read(name, index).trim() || '0');
  const write = (name: string, value: number): number => {
    if (!listed.name.test(name)) return Number.NaN;
    numbers.write(name, String(isLazy ? Number.NaN : value));
    return isLazy ? Number.NaN : value;
  };
  const apply = (operation: Operation | undefined, left: number, right: number): number =>
    operation === undefined || Number.isNaN(left + right) ? Number.NaN : exact(Number(operation(left, right)));

  const atom = (): number => {
    const token = tokens[next++] ?? '';
    if (token === '-' || token === '+') return token === '-' ? -atom() : atom();
    if (token === '!') return apply((a) => a === 0, atom(), 0);
    if (token === '(') return closed(list(), ')');
    if (token === '++' || token === '--') {
      const name = tokens[next++] ?? '';
      return write(name, read(name) + (token === '++' ? 1 : -1));
    }
    if (!/^[A-Za-z_]/.test(token)) return numberOf(token);
    if (take('[')) return read(token, closed(list(), ']'));
    const value = read(token);
    if (take('++')) return write(token, value + 1) - 1;
    if (take('--')) return write(token, value - 1) + 1;
    return value;
  };
  const binary = (level: number): number => {
    const operations = levels[level];
    if (operations === undefined) return atom();
    let value = binary(level + 1);
    while (Object.hasOwn(operations, tokens[next] ?? '')) {
      const operator = tokens[next++] ?? '';
      value = apply(operations[operator], value, binary(operator === '**' ? level : level + 1));
    }
    return value;
  };
  const assignment = (): number => {
    const name = tokens[next] ?? '';
    const operator = tokens[next + 1] ?? '';
    if (/^[-+*/%]?=$/.test(operator)) {
      next += 2;
      const operation = levels.map((level) => level[operator.charAt(0)]).find((each) => each !== undefined);
      return write(name, operator === '=' ? assignment() : apply(operation, read(name), assignment()));
    }
    const value = binary(0);
    if (!take('?')) return value;
    const yes = closed(assignment(), ':');
    const no = assignment();
    return apply(() => (value === 0 ? no : yes), value, 0);
  };
  const list = (): number => {
    let value = assignment();
    while (take(',')) value = 0 * value + assignment(); // An unknown part makes the whole unknown.
    return value;
  };
  const value = list();
  return next === tokens.length && Number.isSafeInteger(value) ? value + 0 : null;
}

const exact = (value: number): number => (Number.isSafeInteger(value) ? value : Number.NaN);

const numberOf = (text: string): number =>
  exact(
    /^-?(?:0|[1-9]\d*)$/.test(text) ? Number(text) : /^0[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number.NaN,
  );
