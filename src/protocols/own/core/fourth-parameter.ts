/**
 * An unmarked file may have given `create` an optional fourth parameter of its own, which must stay undefined. Only the
 * function's text tells it from `host`.
 */

type Create = (...given: never[]) => unknown;

const answers = new WeakMap<Create, boolean>();

export function takesHost(create: Create): boolean {
  const answer = answers.get(create) ?? (create.length !== 3 && !hasOwnFourthParameter(String(create)));
  answers.set(create, answer);
  return answer;
}

function hasOwnFourthParameter(text: string): boolean {
  const code = text.replace(/\/\*[\s\S]*?\*\/|\/\/.*|(['"`])(?:\\.|(?!\1).)*\1/g, '');
  const fourth = parametersOf(code)[3]?.trim() ?? '';
  if (fourth === '' || /host/i.test(fourth) || /(?<!Math\.|Date\.)\b(?:random|now)\b/.test(code)) return false;
  if (!/^\w+$/.test(fourth)) return fourth.includes('=');
  const hasFallback = `\\b${fourth}\\s*(?:\\?(?!\\.)|\\|\\||&&|[!=]==?\\s*(?:undefined|null))`;
  return new RegExp(`${hasFallback}|(?:!|typeof |if\\s*\\()${fourth}\\b(?!\\.)`).test(code);
}

function parametersOf(code: string): readonly string[] {
  const parameters = [''];
  let depth = 0;
  // After `of`, Node's scan of the library's exports would take the pattern for a division, and find none.
  const afterParenthesis = /^[\w\s$]*\((.*)/s.exec(code)?.[1] ?? '';
  for (const character of afterParenthesis) {
    if ('([{'.includes(character)) depth++;
    if (')]}'.includes(character) && --depth < 0) break;
    if (character === ',' && depth === 0) parameters.push('');
    else parameters[parameters.length - 1] += character;
  }
  return parameters;
}
