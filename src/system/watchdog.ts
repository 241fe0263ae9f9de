/** Interrupts a user's code that never returns. Only `node:vm` can do that without a second process. */
import { createContext, type Context, Script } from 'node:vm';

/** A step that got less processor time than this was held up by a busy or sleeping machine. */
const starvedCpuMs = 500;
/** Each timeout costs a thread, so one timeout covers all the steps that begin within this time. */
const sliceMs = 100;

let sandbox: { readonly script: Script; readonly context: Context } | null = null;

/** Calls `step` until it returns false. Interrupts a call that takes over `limitMs`. */
export function watchdog(step: () => boolean, limitMs: number): 'done' | 'endless' | 'starved' {
  let cpuAtSlice = process.cpuUsage();
  sandbox ??= { script: new Script('slice()'), context: createContext() };
  const { script, context } = sandbox;
  const slice = (): boolean => {
    cpuAtSlice = process.cpuUsage();
    const untilMs = performance.now() + sliceMs;
    while (step()) if (performance.now() > untilMs) return true;
    return false;
  };
  try {
    do context.slice = slice;
    while (script.runInContext(context, isDebugged() ? {} : { timeout: limitMs + sliceMs }));
    return 'done';
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return process.cpuUsage(cpuAtSlice).user < starvedCpuMs * 1000 ? 'starved' : 'endless';
  } finally {
    context.slice = null;
  }
}

const isStartedForDebugger =
  process.env.VSCODE_INSPECTOR_OPTIONS !== undefined ||
  [...process.execArgv, process.env.NODE_OPTIONS ?? ''].some((option) => option.includes('--inspect'));

/** Whether a step may stand at a breakpoint, for any time. SIGUSR1 opens the inspector of a running process. */
export const isDebugged = (): boolean =>
  isStartedForDebugger ||
  (process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined);
