/**
 * What the source text of a function rules out. Without a parser, both functions err on the safe side: a wrong "may"
 * costs time, or makes a result unknown.
 */

const name = String.raw`(?<![\p{IDC}$]|[^.]\.)[\p{IDS}_$][\p{IDC}$]*`;
const operator = String.raw`(?:\*\*|<<|>>>?|&&|\|\||\?\?|[-+*/%&|^])?=(?![=>])`;
const names = new RegExp(name, 'gu');
/** A comment may stand between a name and its operator. */
const beforeAssignment = new RegExp(String.raw`${name}(?=[\s)]*(?:${operator}|\+\+|--|/[*/]|\b(?:of|in)\b))`, 'gu');
const afterIncrement = new RegExp(String.raw`(?<=(?:\+\+|--|\*/)[\s(]*)${name}`, 'gu');
const endOfPattern = /[\]}]\s*(?:=(?![=>])|(?:of|in)\b)/g;

/** Returns the variables to which the function may assign. Null if it may assign to any. */
export function assignedNamesOf(text: string): readonly string[] | null {
  if (/\b(?:eval|arguments)\b|\\u/.test(text)) return null;
  const patterns = [...text.matchAll(endOfPattern)].map(({ index }) => patternEndingAt(text, index));
  return [beforeAssignment, afterIncrement]
    .flatMap((expression) => text.match(expression) ?? [])
    .concat(patterns.flatMap((pattern) => pattern.match(names) ?? []));
}

/** Returns a destructuring pattern, or more than it. The index of a field, as in `this.votes[id] = 1`, is none. */
function patternEndingAt(text: string, end: number): string {
  let depth = 0;
  for (let at = end; at >= 0 && !`'"\`/`.includes(text.charAt(at)); at--) {
    depth += Number(']}'.includes(text.charAt(at))) - Number('[{'.includes(text.charAt(at)));
    if (depth === 0) return /\.[\w$]+\[$/.test(text.slice(Math.max(0, at - 100), at + 1)) ? '' : text.slice(at, end);
  }
  return text.slice(0, end);
}

/** Whether this is an arrow function that may use the `this` of the place where it was written. */
export function mayCaptureThis(text: string): boolean {
  const code = text.replace(/\/\*[\s\S]*?\*\/|\/\/.*|(['"])(?:\\.|(?!\1).)*\1/g, '');
  // In code, no other word follows `this`, but `in` and `instanceof`. In a template's text, one does.
  return /^(?:async\s*)?(?:\(|[\w$]+\s*=>)/.test(code) && /\b(?:this|super)\b(?! +(?!in)\w)/.test(code);
}
