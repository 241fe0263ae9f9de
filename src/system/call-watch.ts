/**
 * Notices an endless call among calls that come by the million. `watchdog` cannot: each of its timeouts starts a
 * thread, and it also strikes a process that was only paused, as replicas often are. Here one thread looks at the
 * number of the running call, and breaks into the main thread through the inspector if that number stays.
 */
import { closeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

type Watched = { readonly running: Int32Array; readonly limitMs: number; readonly alarm: string };

const alarm = 'paxos-tui: endless call';

/**
 * Returns a cell for the number of the running call, or 0. `onEndless` is called in the middle of a call that has taken
 * `limitMs`, and cannot return from that call. So it ends the process.
 */
export function watchCalls(limitMs: number, onEndless: () => void): Int32Array {
  const running = new Int32Array(new SharedArrayBuffer(4));
  Reflect.set(globalThis, Symbol.for(alarm), (call: number) => {
    if (running[0] === call) onEndless();
  });
  const workerData: Watched = { running, limitMs, alarm };
  new Worker(`(${watch})()`, { eval: true, workerData, execArgv: [], env: {} }).unref();
  return running;
}

/** Ends the process from within `onEndless`, as if nothing had caught the error. */
export function exitAsUncaught(error: Error): never {
  const { exit } = process;
  // At the very end, Node.js would print that it waits for a debugger.
  process.exit = (code) => process.once('exit', () => closeSync(2)) && exit(code);
  if (!process.emit('uncaughtException', error)) process.stderr.write(`${error.message}\n`);
  return process.exit(1);
}

/** Runs in the thread, as text: it can use nothing else of this file. */
function watch(): void {
  const { running, limitMs, alarm }: Watched = process.getBuiltinModule('node:worker_threads').workerData;
  // Time is counted in looks, of which a paused process takes none.
  const lookMs = 250;
  let [seen, looks] = [0, 0];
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
