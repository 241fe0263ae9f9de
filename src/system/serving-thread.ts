/** A thread whose functions are called like ordinary ones: the caller blocks until the result is there. */
import { getCompileCacheDir } from 'node:module';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker, workerData } from 'node:worker_threads';
import { errorMessageOf } from '../paxos/user-error.js';

type Call = { readonly name: string; readonly given: readonly unknown[] };
type Reply = { readonly result: unknown } | { readonly error: string };
type Link = {
  readonly script: string;
  /** The arguments of the command line. */
  readonly words: readonly string[];
  readonly start: unknown;
  readonly port: MessagePort;
  readonly state: Int32Array;
  /** Becomes 1 once the keeper runs. */
  readonly keeperState: Int32Array;
};

/** The bits of `Link.state`. */
const hasReplied = 1;
const hasEnded = 2;

const keeperLimitMs = 10_000;
const noKeeperText = `no thread for a fresh copy has started within ${keeperLimitMs / 1000} s`;

/** Whether this code runs in such a thread. A user's file may have loaded our library there. */
export const isInServingThread: boolean = Object(workerData).servingLink !== undefined;

/** A file could not inherit `--input-type`, and `eval` would add globals such as `require`, which the user's code sees. */
const urlOf = (program: string): string => `data:text/javascript,${encodeURIComponent(program)}`;

const threadUrl = urlOf(`
import { createRequire } from 'node:module';
import { workerData } from 'node:worker_threads';
const { script, words } = workerData.servingLink;
process.argv = [process.execPath, script, ...words];
createRequire(script)(script);`);

/**
 * A caller that blocks gets no events, and would wait for ever for a thread that has run out of memory. So a second
 * thread starts the first, and reports its end. This keeper has none of the caller's options, since a file that they
 * preload may fail in a thread. It hands them on, but for those that Node.js refuses in a thread.
 */
const keeperUrl = urlOf(`
import { Worker, workerData } from 'node:worker_threads';
const { link, errors, env, execArgv } = workerData;
process.on('uncaughtException', (error) => errors.postMessage(String(error).split('\\n')[0]));
process.on('exit', () => {
  Atomics.or(link.state, 0, ${hasEnded});
  Atomics.notify(link.state, 0);
});
Atomics.store(link.keeperState, 0, 1);
Atomics.notify(link.keeperState, 0);
Object.assign(process.env, env);
const options = { workerData: { servingLink: link }, transferList: [link.port], stdout: true };
const start = (execArgv) => new Worker(new URL(${JSON.stringify(threadUrl)}), { ...options, execArgv }).stdout.resume();
try {
  start(execArgv);
} catch (error) {
  const refused = error.message.split(/[:,] /);
  start(execArgv.filter((word) => !refused.includes(word)));
}`);

/** Arguments and results are copied by `structuredClone`. An error in the thread is thrown again, with its message. */
export class ServingThread<Service> {
  readonly #keeper: Worker;
  readonly #calls = new MessageChannel();
  readonly #errors = new MessageChannel();
  readonly #state = new Int32Array(new SharedArrayBuffer(4));
  readonly #keeperState = new Int32Array(new SharedArrayBuffer(4));
  #isStarted = false;
  #endText: string | null = null;

  /** `script` is a CommonJS file that calls `serve`, which gets `start`. */
  constructor(script: string, start: unknown) {
    const [port, errors] = [this.#calls.port2, this.#errors.port2];
    const cacheFolder = getCompileCacheDir();
    const words = process.argv.slice(2);
    const link: Link = { script, words, start, port, state: this.#state, keeperState: this.#keeperState };
    const env = { ...(cacheFolder && { NODE_COMPILE_CACHE: cacheFolder }), ...process.env };
    this.#keeper = new Worker(new URL(keeperUrl), {
      workerData: { link, errors, env, execArgv: [...process.execArgv] },
      transferList: [port, errors],
      env: {},
      execArgv: [],
    });
    this.#keeper.unref();
    // The system may refuse another thread.
    this.#keeper.on('error', (error) => {
      this.#endText ??= errorMessageOf(error);
      Atomics.or(this.#state, 0, hasEnded);
      Atomics.notify(this.#state, 0);
    });
  }

  /** Waits without blocking. Resolves to whether the thread has started, or failed to, in time. */
  async isReadyWithin(limitMs: number): Promise<boolean> {
    this.#keeper.ref();
    const result = await Atomics.waitAsync(this.#state, 0, 0, limitMs).value;
    this.#keeper.unref();
    return result !== 'timed-out';
  }

  /** The first call waits for the start, and throws what has prevented it. */
  call<Name extends keyof Service & string>(name: Name, ...given: GivenTo<Service[Name]>): ResultOf<Service[Name]> {
    if (this.#endText === null && Atomics.wait(this.#keeperState, 0, 0, keeperLimitMs) === 'timed-out')
      throw new Error(noKeeperText);
    if (!this.#isStarted) this.#receive();
    this.#isStarted = true;
    this.#calls.port1.postMessage({ name, given } satisfies Call);
    return this.#receive() as ResultOf<Service[Name]>;
  }

  /** A later call throws. */
  end(): void {
    this.#calls.port1.close();
    // A keeper that is terminated reports nothing.
    Atomics.or(this.#state, 0, hasEnded);
    void this.#keeper.terminate();
  }

  #receive(): unknown {
    // A late notice of the reply before may wake us too.
    while (Atomics.load(this.#state, 0) === 0) Atomics.wait(this.#state, 0, 0);
    Atomics.and(this.#state, 0, ~hasReplied);
    const reply: Reply | undefined = receiveMessageOnPort(this.#calls.port1)?.message;
    if (reply !== undefined && 'result' in reply) return reply.result;
    if (reply !== undefined) throw new Error(reply.error);
    this.#endText ??= receiveMessageOnPort(this.#errors.port1)?.message ?? 'no error is known';
    throw new Error(`the thread that runs a fresh copy has ended (${this.#endText})`);
  }
}

type GivenTo<Method> = Method extends (...given: infer Given) => unknown ? Given : never;
type ResultOf<Method> = Method extends (...given: never) => infer Result ? Awaited<Result> : never;

/** In the thread: answers calls with the methods of the object that `create` resolves to. */
export function serve<Start>(create: (start: Start) => Promise<object>): void {
  const { start, port, state } = workerData.servingLink as Link;
  const answer = async (work: () => unknown): Promise<void> => {
    try {
      port.postMessage({ result: await work() } satisfies Reply);
    } catch (error) {
      port.postMessage({ error: errorMessageOf(error) } satisfies Reply);
    }
    Atomics.or(state, 0, hasReplied);
    Atomics.notify(state, 0);
  };
  void answer(async () => {
    const service = await create(start as Start);
    port.on('message', ({ name, given }: Call) => answer(() => Reflect.get(service, name).apply(service, given)));
  });
}
