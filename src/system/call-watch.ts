/**
 * Notices an endless call among calls that come by the million. `watchdog` cannot: each of its timeouts starts a
 * thread, and it also strikes a process that was only paused, as replicas often are. Here one thread looks at the
 * number of the running call, and breaks into the main thread through the inspector if that number stays.
 */
import { closeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { userCodeLimitMs } from '../paxos/user-error.js';
import { isDebugged } from './watchdog.js';

type Watched = { readonly running: Int32Array; readonly limitMs: number; readonly alarm: string };

const alarm = 'paxos-tui: endless call';

let running: Int32Array | null = null;
let callNumber = 0;
let endProcess: (() => void) | null = null;

/**
 * `onEndless` is called in the middle of a call that has reached the limit, and cannot make that call return. So it
 * must end the process.
 */
export function callWatched<Result>(call: () => Result, onEndless: () => void): Result {
  if (running === null && isDebugged()) return call();
  running ??= startWatcher();
  callNumber = (callNumber % 1_000_000_000) + 1;
  running[0] = callNumber;
  endProcess = onEndless;
  try {
    return call();
  } finally {
    running[0] = 0;
  }
}

/** For `onEndless`, once `process.exit` is the real one again. Node.js would print that it waits for a debugger. */
export function silenceExit(): void {
  const { exit } = process;
  process.exit = (code) => process.once('exit', () => closeSync(2)) && exit(code);
}

function startWatcher(): Int32Array {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  Reflect.set(globalThis, Symbol.for(alarm), (call: number) => {
    if (cell[0] === call && !isDebugged()) endProcess?.();
  });
  const workerData: Watched = { running: cell, limitMs: userCodeLimitMs, alarm };
  new Worker(`(${watch})()`, { eval: true, workerData, execArgv: [], env: {} }).unref();
  return cell;
}

/** Runs in the thread, as text: it can use nothing else of this file. */
function watch(): void {
  const { running, limitMs, alarm }: Watched = process.getBuiltinModule('node:worker_threads').workerData;
  // Time is counted in looks, of which a paused process takes none.
  const lookMs = 250;
  let seen = 0;
  let looks = 0;
  setInterval(() => {
    const call = Atomics.load(running, 0);
    looks = call !== 0 && call === seen ? looks + 1 : 0;
    seen = call;
    if (looks !== Math.ceil(limitMs / lookMs)) return;
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connectToMainThread();
    session.post('Runtime.evaluate', { expression: `globalThis[Symbol.for('${alarm}')](${call})` });
    session.disconnect();
  }, lookMs);
}
