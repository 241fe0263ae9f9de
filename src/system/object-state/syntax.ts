/** Parses JavaScript with acorn, and walks through the result. */
import { type AnyNode, type Options, parse } from 'acorn';

/** Node.js has judged the code, or will. These options also accept a function that is cut out of its file. */
const lenient: Options = {
  ecmaVersion: 'latest',
  allowReturnOutsideFunction: true,
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
};

/** Returns null for a syntax error, or for syntax that is newer than the parser. */
export function syntaxOf(text: string, options: Partial<Options> = {}): AnyNode | null {
  for (const sourceType of ['module', 'script'] as const) {
    try {
      return parse(text, { ...lenient, ...options, sourceType });
    } catch {
      // Only a module may have a top-level await, and only a script may be sloppy.
    }
  }
  return null;
}

export const childrenOf = (node: AnyNode): readonly AnyNode[] =>
  Object.values(node)
    .flat()
    .filter((child) => typeof child?.type === 'string');

/** Returns the node and all below it, parents first. */
export function nodesIn(root: AnyNode, below = childrenOf): readonly AnyNode[] {
  const nodes = [root];
  for (const node of nodes) for (const child of below(node)) nodes.push(child);
  return nodes;
}

/** Whether this is an arrow function that may use the `this` of the place where it was written. */
export const isArrowWithThis = (node: AnyNode): boolean =>
  node.type === 'ArrowFunctionExpression' &&
  nodesIn(node, childrenWithSameThis).some(
    (each) => each.type === 'ThisExpression' || each.type === 'Super' || isEval(each),
  );

export const isEval = (node: AnyNode): boolean =>
  node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'eval';

function childrenWithSameThis(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'PropertyDefinition') return [node.key];
  return ['FunctionExpression', 'FunctionDeclaration', 'StaticBlock'].includes(node.type) ? [] : childrenOf(node);
}
