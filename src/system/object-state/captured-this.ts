/**
 * Not even the inspector shows the `this` that an arrow function has captured. So the code is instrumented as it is
 * loaded, and each such function reports its `this` when it is created:
 *
 *     const next = () => this.count++;
 *     const next = paxosTuiNoteThis({ ["next"]: () => this.count++ }, () => this)["next"];
 *
 * The literal gives the function the name that it would have had. `this` is read only later, since a constructor has
 * none before it calls `super`. Line numbers stay the same.
 */
import type { AnyNode } from 'acorn';
import { childrenOf, isArrowWithThis, nodesIn, syntaxOf } from './syntax.js';

type Insertion = readonly [at: number, text: string];

const note = 'paxosTuiNoteThis';
export const thisReaders = new WeakMap<object, () => unknown>();

/** Returns null for a function whose code was not instrumented. */
export function capturedThisOf(arrow: object): { readonly value: unknown } | null {
  const read = thisReaders.get(arrow);
  try {
    return read === undefined ? null : { value: read() };
  } catch {
    return null; // Its constructor has not called `super`.
  }
}

/** Returns the source of a file, instrumented. One that cannot be parsed stays as it is. */
export function withThisReported(source: string): string {
  const semicolons = new Set<number>();
  const program = source.includes(note) ? null : syntaxOf(source, { onInsertedSemicolon: (at) => semicolons.add(at) });
  if (program === null) return source;
  Object.defineProperty(globalThis, note, { value: noteThis, configurable: true });
  const insertions: Insertion[] = [];
  for (const parent of nodesIn(program))
    for (const arrow of childrenOf(parent).filter(isArrowWithThis)) {
      // After our brackets, the next line could continue the expression.
      if (semicolons.delete(arrow.end)) insertions.push([arrow.end, ';']);
      for (const insertion of wrapperOf(arrow, parent)) insertions.push(insertion);
    }
  // From the end, so that the places stay valid. Where two functions end together, the inner one closes first.
  return insertions
    .sort(([a], [b]) => b - a)
    .reduce((text, [at, inserted]) => text.slice(0, at) + inserted + text.slice(at), source);
}

function wrapperOf(arrow: AnyNode, parent: AnyNode): readonly Insertion[] {
  const around = ({ start, end }: AnyNode, before: string, after: string): readonly Insertion[] => [
    [start, before],
    [end, after],
  ];
  if (parent.type === 'Property' && parent.value === arrow) return around(parent, `...${note}({ `, ' }, () => this)');
  const name = nameGivenBy(parent);
  if (name === null) return [];
  const key = `[${JSON.stringify(name)}]`;
  return around(arrow, ` ${note}({ ${key}: `, ` }, () => this)${key}`);
}

/** Returns null for a class field with a computed name, which the source does not tell. */
function nameGivenBy(parent: AnyNode): string | null {
  const nameOf = (target: AnyNode): string => {
    if (target.type === 'PrivateIdentifier') return `#${target.name}`;
    return target.type === 'Identifier' ? target.name : target.type === 'Literal' ? String(target.value) : '';
  };
  if (parent.type === 'PropertyDefinition') return parent.computed ? null : nameOf(parent.key);
  if (parent.type === 'VariableDeclarator') return nameOf(parent.id);
  return parent.type === 'AssignmentExpression' || parent.type === 'AssignmentPattern' ? nameOf(parent.left) : '';
}

function noteThis(literal: object, read: () => unknown): object {
  for (const key of Reflect.ownKeys(literal)) thisReaders.set(Reflect.get(literal, key), read);
  return literal;
}
