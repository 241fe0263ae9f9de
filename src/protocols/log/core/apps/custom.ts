/**
 * Runs a user's state machine in place of the built-in apps. Users can supply one only on the command line or through
 * the library API, not in a preset, recording or scenario.
 *
 * Processes that have not loaded the user's code, such as clients, run a placeholder that returns empty results.
 */
import type { App, AppName } from '../../../../paxos/settings/app.js';
import { operationLengthMax } from '../../../../paxos/encoding/command.js';
import type { Machine } from '../../../../paxos/machine-options.js';
import { PrintedLines } from '../../../../paxos/printed-lines.js';
import {
  errorMessageOf,
  isUserCodeError,
  type RunningCode,
  UserCodeError,
  userErrorText,
} from '../../../../paxos/user-error.js';

/** The state machine that a user writes. Its functions must give the same results on all replicas. */
export type UserStateMachine = {
  create(): unknown;
  /** Executes the command: changes the state, and returns the result. */
  apply(state: unknown, command: string): unknown;
  /** Serializes the state. You can omit this function if the state is plain data that JSON can represent. */
  readonly snapshot?: (state: unknown) => string;
  readonly restore?: (text: string) => unknown;
  /** Sample commands that clients send in simulations and tests. */
  readonly commands?: readonly string[];
};

export const stateMachineNames = Object.keys({
  create: true,
  apply: true,
  snapshot: true,
  restore: true,
  commands: true,
} satisfies Record<keyof UserStateMachine, true>);

/** The way into a user's code, which keeps it from hanging and from writing to the terminal. */
export type AppCalls = {
  /** If the call never returns, the run ends with what `describe` says of it. */
  call<Result>(call: () => Result, describe: () => RunningCode): Result;
  /** Hands `print` the lines of the calls in `work`, which prints nothing itself. All other lines are dropped. */
  printingTo<Result>(print: (line: string) => void, work: () => Result): Result;
};

type CustomApp = {
  readonly stateMachine: UserStateMachine;
  /**
   * The file that contains the state machine, so that worker processes and threads can load it, too. Null if the state
   * machine was passed through the library API.
   */
  readonly file: { readonly path: string; readonly digests: { readonly [path: string]: string } } | null;
  readonly calls: AppCalls;
};

type CalledApp = Omit<CustomApp, 'file'>;

let registered: CustomApp | null = null;

export const customApp = (): CustomApp | null => registered;

export function registerCustomApp(app: CustomApp | null): void {
  registered = app;
}

/** Is told of an exception in `apply`. Null unless `watchCustomApp` is running. */
let onApplyError: ((text: string) => void) | null = null;

/**
 * Runs a simulation, and names its seed in every report of an exception in the user's state machine. An exception in
 * `apply` only makes the command fail, so the first one becomes a warning.
 */
export function watchCustomApp<Result>(seed: number, warn: (text: string) => void, simulate: () => Result): Result {
  const errors: string[] = [];
  onApplyError = (text) => {
    onApplyError = null;
    errors.push(text);
  };
  try {
    return simulate();
  } catch (error) {
    throw isUserCodeError(error) ? new UserCodeError(`with seed ${seed}, ${error.message}`, { cause: error }) : error;
  } finally {
    onApplyError = null;
    // Within a step, our warning would be taken for a line that the state machine prints.
    for (const text of errors) warn(`with seed ${seed}, ${text}. The client gets the result "failed"`);
  }
}

/**
 * What the state machine prints in this replica becomes lines of its steps. The checker, the screens and the clients
 * run copies, whose lines nobody wants to see again.
 */
export function withPrintedLines(createReplica: () => Machine): Machine {
  if (registered === null) return createReplica();
  const [{ printingTo }, printed] = [registered.calls, new PrintedLines()];
  const replica = printingTo(printed.add, createReplica);
  return { ...replica, step: (input) => printed.before(printingTo(printed.add, () => replica.step(input))) };
}

/** Calls a function of the user. `given` describes its input. */
function callUser<Result>(app: CalledApp, name: string, given: string | null, call: () => Result): Result {
  const what = `${name}() function`;
  try {
    return app.calls.call(call, () => ({ what, given }));
  } catch (error) {
    throw new UserCodeError(userErrorText(what, error, given), { cause: error });
  }
}

const givenCommand = (command: string): string => `given the command ${JSON.stringify(command)}`;

/** Holds the user's state in an object, since the state itself may be a number or a text. */
type CustomState = { value: unknown };

export const custom: App<CustomState> = {
  create: () => ({ value: registered === null ? undefined : createState(registered) }),
  execute({ value }, command) {
    if (registered === null) return '';
    const { stateMachine, calls } = registered;
    const describe = (): RunningCode => ({ what: 'apply() function', given: givenCommand(command) });
    try {
      return calls.call(() => resultText(stateMachine.apply(value, command)), describe);
    } catch (error) {
      onApplyError?.(userErrorText('apply() function', error, givenCommand(command)));
      return resultText(`failed: ${errorMessageOf(error)}`);
    }
  },
  // Any command of a user's state machine might change the state, so none is treated as a read: each takes a slot.
  isRead: () => false,
  read: () => '',
  save: ({ value }) => (registered === null ? '' : saveState(registered, value)),
  load: (text) => ({ value: registered === null ? null : restoreState(registered, text) }),
};

/** Converts a result to one line that fits in a message. */
const resultText = (result: unknown): string =>
  String(typeof result === 'object' && result !== null ? JSON.stringify(result) : (result ?? 'ok'))
    .replace(/[\p{Cc}\p{Surrogate}]/gu, ' ')
    .slice(0, operationLengthMax);

const createState = (app: CalledApp): unknown => callUser(app, 'create', null, () => app.stateMachine.create());

function saveState(app: CalledApp, state: unknown): string {
  const { snapshot } = app.stateMachine;
  return snapshot === undefined
    ? plainDataText(state)
    : callUser(app, 'snapshot', null, () => String(snapshot.call(app.stateMachine, state)));
}

function restoreState(app: CalledApp, text: string): unknown {
  const { restore = JSON.parse } = app.stateMachine;
  return callUser(app, 'restore', `given ${text.slice(0, 200)}`, () => restore.call(app.stateMachine, text));
}

/**
 * Converts the state to JSON. Throws for a Map, a class instance or a function, because JSON would leave out their
 * content.
 */
const plainDataText = (state: unknown): string =>
  JSON.stringify(state, (key, value: unknown) => {
    const isObject = typeof value === 'object' && value !== null;
    const isPlain = !isObject || Array.isArray(value) || Object.getPrototypeOf(value)?.constructor?.name === 'Object';
    if (isPlain && typeof value !== 'function') return value;
    throw new UserCodeError(
      `${key === '' ? 'the state' : `"${key}" in the state`} is not plain data, so it cannot be saved as JSON. ` +
        'Add the functions snapshot(state) and restore(text) to your state machine',
    );
  }) ?? '';

/**
 * Smoke-tests a user's state machine: applies its sample commands, and checks that the state survives a snapshot and
 * restore. Returns a description of the problem, or null if the test passes.
 */
export function stateMachineProblem(given: unknown, calls: AppCalls): string | null {
  const { create, apply, snapshot, restore, commands = [] } = (given ?? {}) as Partial<UserStateMachine>;
  if (typeof create !== 'function' || typeof apply !== 'function')
    return 'expected a state machine with the functions create() and apply(state, command)';
  if (typeof snapshot !== typeof restore) return 'expected both snapshot(state) and restore(text), or neither';
  if (!Array.isArray(commands) || commands.some((command) => typeof command !== 'string'))
    return 'commands: expected an array of strings';
  const app = { stateMachine: given as UserStateMachine, calls };
  try {
    const state = createState(app);
    for (const command of commands)
      callUser(app, 'apply', givenCommand(command), () => apply.call(given, state, command));
    const saved = saveState(app, state);
    const again = saveState(app, restoreState(app, saved));
    return again === saved ? null : `restore() must undo snapshot(), but the state ${saved} came back as ${again}`;
  } catch (error) {
    return errorMessageOf(error);
  }
}

/**
 * Whether this process can run the app. False only if the app is a user's state machine ('custom') that this process
 * has not loaded. The process then runs a placeholder, which returns empty results.
 */
export const hasCodeOf = (name: AppName): boolean => name !== 'custom' || customApp() !== null;
