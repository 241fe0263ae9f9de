/** What the source text of a function rules out. A text that cannot be parsed rules out nothing. */
import type { AnyNode } from 'acorn';
import { getOrAdd } from '../../collections/update.js';
import { childrenOf, isArrowWithThis, isEval, nodesIn, syntaxOf } from './syntax.js';

/** Returns the variables to which the function may assign. Null if it may assign to any. */
export function assignedNamesOf(text: string): readonly string[] | null {
  if (isNative(text)) return [];
  const code = functionOf(text);
  if (code === null) return null;
  const nodes = nodesIn(code);
  // In sloppy code, `arguments[0] = 1` assigns to a parameter.
  if (nodes.some((node) => isEval(node) || (node.type === 'Identifier' && node.name === 'arguments'))) return null;
  return nodes.flatMap((node) => {
    if (node.type === 'UpdateExpression') return namesOfTarget(node.argument);
    return node.type === 'AssignmentExpression' || node.type === 'ForInStatement' || node.type === 'ForOfStatement'
      ? namesOfTarget(node.left)
      : [];
  });
}

export function mayCaptureThis(text: string): boolean {
  if (isNative(text)) return false;
  const code = functionOf(text);
  return code === null || isArrowWithThis(code);
}

/** Each run of a search asks again. */
const lacksReturnByText = new Map<string, boolean>();

/**
 * Whether the function returns no value, and throws away a condition instead. Any other function without a result may
 * assert, itself or through a helper, which its text cannot tell.
 */
export const lacksReturn = (text: string): boolean =>
  getOrAdd(lacksReturnByText, text, () => {
    const code = functionOf(text);
    if (code === null || !resultsOf(code).every((result) => methodOf(result) === 'forEach')) return false;
    return nodesIn(code).flatMap(discardedBy).some(isCondition);
  });

const isNative = (text: string): boolean => text.endsWith(') { [native code] }');

/** The text is that of an expression, or of a method in a literal or a class. */
function functionOf(text: string): AnyNode | null {
  for (const expression of [text, `{${text}}`, `class {${text}}`]) {
    // `new.target` needs a function around it.
    const before = 'function f() { (';
    const after = ') }';
    const program = syntaxOf(before + expression + after);
    const node = program && nodesIn(program).find(({ start }) => start === before.length);
    if (!node) continue;
    return expression === text ? node : (nodesIn(node).find(({ type }) => type === 'FunctionExpression') ?? null);
  }
  return null;
}

function namesOfTarget(node: AnyNode): readonly string[] {
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'AssignmentPattern') return namesOfTarget(node.left);
  if (node.type === 'Property') return namesOfTarget(node.value);
  const isPattern = node.type === 'ArrayPattern' || node.type === 'ObjectPattern' || node.type === 'RestElement';
  return isPattern ? childrenOf(node).flatMap(namesOfTarget) : [];
}

/** A callback's `return` is not the function's own. */
function resultsOf(code: AnyNode): readonly AnyNode[] {
  if (code.type !== 'ArrowFunctionExpression' && code.type !== 'FunctionExpression') return [];
  if (code.expression) return [code.body];
  const own = nodesIn(code.body, (node) => ('params' in node ? [] : childrenOf(node)));
  return own.flatMap((node) => (node.type === 'ReturnStatement' ? (node.argument ?? []) : []));
}

function discardedBy(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'ExpressionStatement') return [node.expression];
  return node.type === 'CallExpression' && methodOf(node) === 'forEach' ? node.arguments.flatMap(resultsOf) : [];
}

function isCondition(node: AnyNode): boolean {
  if (node.type === 'LogicalExpression') return isCondition(node.right);
  if (node.type === 'UnaryExpression') return node.operator === '!';
  if (node.type === 'Literal') return typeof node.value === 'boolean';
  return node.type === 'BinaryExpression' || methodOf(node) === 'every' || methodOf(node) === 'some';
}

const methodOf = (node: AnyNode): string | null =>
  node.type === 'CallExpression' &&
  node.callee.type === 'MemberExpression' &&
  node.callee.property.type === 'Identifier'
    ? node.callee.property.name
    : null;
