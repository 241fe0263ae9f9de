/**
 * Every guess about a file of format 1, which may use our names for purposes of its own. The guesses are frozen:
 * released files depend on them, and a new name gets its meaning from the mark. A guess that takes effect warns, and
 * names the mark.
 */
import { formatMark, formatOf } from './file-format.js';
import { isSilencedPromise } from './user-values.js';

type AnyFunction = (...given: never[]) => unknown;

type Exports = {
  readonly paxosTuiFormat?: unknown;
  readonly nodes: number;
  readonly create: AnyFunction;
  readonly goal?: unknown;
  readonly requests?: unknown;
};

const guessWarning = (guess: string, otherwise: string): string => `${guess}; ${otherwise}, add "${formatMark}"`;

/** The guesses that show in the exports. The others show only in a run. */
export const guessWarnings = (protocol: Exports): readonly string[] => [
  ...(isOwnGoal(protocol) ? [warningsOfExports.goal] : []),
  ...(hasOwnRequests in protocol ? [warningsOfExports.requests] : []),
  ...(isOwnFourthParameter(protocol) ? [warningsOfExports.create] : []),
];

const warningsOfExports = {
  goal: guessWarning(
    '"goal" is not checked: with several parameters, it is taken for a helper of your own',
    'to have it checked as goal(nodes, all)',
  ),
  requests: guessWarning(
    '"requests" has no effect: no node has a request() function, so it is taken for a list of your own',
    'to have it sent, write that function; to rule out this guess',
  ),
  create: guessWarning('create() gets no host, since its fourth parameter is optional', 'to get one'),
};

const toRefuse = 'to make this an error';

export const warningsOfRuns = {
  describe: guessWarning(
    'describe() is not called: with a parameter, it is taken for a helper of your own',
    'to have it called',
  ),
  lateHost: guessWarning('create() threw an error without a host, so it got one after all', 'to get one at once'),
  slot: (problem: string): string =>
    guessWarning(`${problem}, so it is taken for a field of your own, and the decision counts for slot 0`, toRefuse),
  slotAsText: guessWarning('"slot" must be a whole number, so a text such as "1" is read as the number 1', toRefuse),
  endlessTimer: (name: string, ms: number): string =>
    guessWarning(`the timer "${name}" never fires: its delay is ${ms}`, toRefuse),
  /** The file may save what it never reads. */
  lossySave: (problem: string): string => guessWarning(problem, toRefuse),
};

export const isOwnGoal = (protocol: Exports): boolean =>
  formatOf(protocol) === 1 && typeof protocol.goal === 'function' && protocol.goal.length > 1;

export const isOwnDescribe = (protocol: Exports, describe: AnyFunction): boolean =>
  formatOf(protocol) === 1 && describe.length > 0;

const hasOwnRequests = Symbol('no node has request()');

/**
 * Returns the fields that set `requests` aside, or null if a node has `request()`. It creates each node once to find
 * out, in steps that `runSteps` repeats until one returns false.
 */
export function fieldsForOwnRequests(
  protocol: Exports,
  createNode: (id: number) => { readonly request?: unknown },
  runSteps: (step: () => boolean) => void,
): object | null {
  if (formatOf(protocol) > 1 || !Array.isArray(protocol.requests)) return null;
  let id = 0;
  const lacksRequest = (): boolean => {
    try {
      const node = createNode(id);
      return !isSilencedPromise(node) && typeof node.request !== 'function';
    } catch {
      return false; // The run reports the error.
    }
  };
  runSteps(() => lacksRequest() && ++id < protocol.nodes);
  return id < protocol.nodes ? null : { requests: undefined, [hasOwnRequests]: true };
}

/** An optional fourth parameter of `create` must stay undefined. One that `create` cannot do without is the host. */
export function createAsGuessed<Node>(
  protocol: Exports,
  withHost: () => Node,
  withoutHost: () => Node,
  warn: (text: string) => void,
): Node {
  if (formatOf(protocol) > 1 || takesHost(protocol.create)) return withHost();
  if (protocol.create.length <= 3) return withoutHost();
  try {
    return withoutHost();
  } catch (error) {
    try {
      const node = withHost();
      warn(warningsOfRuns.lateHost);
      return node;
    } catch {
      throw error; // The host was not what it lacked.
    }
  }
}

const isOwnFourthParameter = (protocol: Exports): boolean =>
  formatOf(protocol) === 1 && !takesHost(protocol.create) && fourthParameterOf(codeOf(protocol.create)) !== '';

const answers = new WeakMap<AnyFunction, boolean>();

function takesHost(create: AnyFunction): boolean {
  const answer = answers.get(create) ?? (create.length !== 3 && !hasOptionalFourthParameter(codeOf(create)));
  answers.set(create, answer);
  return answer;
}

/** A function's text without comments and strings. */
const codeOf = (create: AnyFunction): string =>
  String(create).replace(/\/\*[\s\S]*?\*\/|\/\/.*|(['"`])(?:\\.|(?!\1).)*\1/g, '');

const fourthParameterOf = (code: string): string => parametersOf(code)[3]?.trim() ?? '';

function hasOptionalFourthParameter(code: string): boolean {
  const fourth = fourthParameterOf(code);
  if (fourth === '' || /host/i.test(fourth) || /(?<!Math\.|Date\.)\b(?:random|now)\b/.test(code)) return false;
  if (!/^\w+$/.test(fourth)) return fourth.includes('=');
  const guard = `if\\s*\\((?:!${fourth}|${fourth}\\s*===?\\s*(?:undefined|null))\\)[\\s{]*throw\\b`;
  const hasFallback = `\\b${fourth}\\s*(?:\\?(?!\\.)|\\|\\||&&|[!=]==?\\s*(?:undefined|null))`;
  const isTested = `(?:!|typeof |if\\s*\\()${fourth}\\b(?!\\.)`;
  return new RegExp(`${hasFallback}|${isTested}`).test(code.replaceAll(new RegExp(guard, 'g'), ''));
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
