/** Opens a protocol file in a new thread. The run's nodes and monitors stand in for those of `served-run.ts`. */
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import { errorMessageOf } from '../../../paxos/user-error.js';
import type { MonitorOutput, RunMonitor } from '../../../schema/run-monitor.js';
import type { CreateUserCode } from '../../../sim/monitored-world.js';
import type { Opening } from '../../../sim/world/opening.js';
import { addLateRejections } from '../../../system/escaped-work.js';
import { ServingThread } from '../../../system/serving-thread.js';
import { endlessLoadText, loadLimitMs } from '../../../system/user-module.js';
import type { ServedRun } from './served-run.js';

type Thread = ServingThread<ServedRun>;
type Reply<Result> = Omit<ReturnType<ServedRun['finish']>, 'result'> & { readonly result: Result };

export async function openInThread(toOpen: ProtocolFileToOpen, script: string): Promise<LoadedRun> {
  const thread: Thread = new ServingThread(script, toOpen);
  try {
    if (!(await thread.isReadyWithin(loadLimitMs))) throw new Error(`${toOpen.name}: ${endlessLoadText}`);
    const { preset, file, takenSteps } = thread.call('open');
    const createMonitor = (output: MonitorOutput): RunMonitor =>
      new DistantCode(thread, output, () => thread.call('createMonitor'));
    return {
      ok: true,
      preset,
      endThread: () => thread.end(),
      ...(file && { userProtocol: { file, createMonitor, createUserCode: userCodeIn(thread, null) } }),
      ...(takenSteps && {
        takenSteps: { ...takenSteps, userCodeAfter: (opening: Opening) => userCodeIn(thread, opening) },
      }),
    };
  } catch (error) {
    thread.end();
    return { ok: false, reason: errorMessageOf(error) };
  }
}

const userCodeIn =
  (thread: Thread, opening: Opening | null): CreateUserCode =>
  (output, virtualMs) => {
    const code = new DistantCode(thread, output, () => thread.call('createUserCode', opening));
    const { id, assumptions } = code;
    return {
      monitor: code,
      ...(assumptions && { assumptions }),
      createMachine(options) {
        code.take(() => thread.call('createMachine', id, virtualMs(), options));
        return { step: (input) => code.take(() => thread.call('step', id, virtualMs(), options.self, input)) ?? [] };
      },
    };
  };

class DistantCode implements RunMonitor {
  readonly id: number;
  readonly assumptions: ReturnType<CreateUserCode>['assumptions'];
  dueAtMs: number | null = null;
  hasTimeLeft = false;
  #hasFailed = false;

  constructor(
    private readonly thread: Thread,
    private readonly output: MonitorOutput,
    create: () => ReturnType<ServedRun['createMonitor']>,
  ) {
    const created = this.take(create);
    this.id = created?.id ?? 0;
    this.assumptions = created?.assumptions;
  }

  advance(...[records, nowMs]: Parameters<RunMonitor['advance']>): void {
    this.take(() => this.thread.call('advance', this.id, nowMs, records));
  }

  finish(): void {
    this.take(() => this.thread.call('finish', this.id));
  }

  /** Makes the call, and passes on what the code has told meanwhile. If the thread fails, the run is cut off. */
  take<Result>(call: () => Reply<Result>): Result | null {
    if (this.#hasFailed) return null;
    let reply: Reply<Result>;
    try {
      reply = call();
    } catch (error) {
      this.#hasFailed = true;
      this.output.cutOff(errorMessageOf(error));
      return null;
    }
    this.dueAtMs = reply.dueAtMs;
    this.hasTimeLeft = reply.hasTimeLeft;
    addLateRejections(reply.lateRejections);
    for (const { what, value } of reply.told) this.output[what]?.(value as never);
    return reply.result;
  }
}
