/** In the thread of a copy: opens a protocol file, and runs its nodes and monitors for `reopened-run.ts`. */
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';
import type { RunToStart } from '../../../cli/basics/run-to-start.js';
import type { Machine, MachineOptions } from '../../../paxos/machine-options.js';
import type { MonitorOutput, RunMonitor } from '../../../schema/run-monitor.js';
import type { TraceRecord } from '../../../schema/trace.js';
import type { CreateUserCode } from '../../../sim/monitored-world.js';
import type { Opening } from '../../../sim/world/opening.js';
import { takeLateRejections } from '../../../system/escaped-work.js';
import { loadProtocol } from './load-protocol.js';
import { runOfFile } from './protocol-run.js';

export type ServedRun = Awaited<ReturnType<typeof serveRun>>;

/** A call of the `MonitorOutput`, which the dashboard's thread makes in our place. */
export type Told = { readonly what: keyof MonitorOutput; readonly value: unknown };

/** The user's code in one run. On real processes, it has only a monitor. */
type Code = Partial<ReturnType<CreateUserCode>> & {
  readonly monitor: RunMonitor;
  readonly machines: Map<number, Machine>;
};

export async function serveRun(file: ProtocolFileToOpen) {
  const loaded = await loadProtocol(file.name, file.path);
  if (!loaded.ok) throw new Error(loaded.reason);
  let run: Omit<RunToStart, 'preset'> = {};
  const codes: Code[] = [];
  const told: Told[] = [];
  const teller =
    (what: Told['what']) =>
    (value: unknown): void =>
      void told.push({ what, value });
  const output = { report: teller('report'), warn: teller('warn'), print: teller('print'), cutOff: teller('cutOff') };
  let virtualMs = 0;

  function inCode<Result>(id: number, nowMs: number, work: (code: Code) => Result) {
    const code = codes[id] as Code;
    virtualMs = nowMs;
    const result = work(code);
    const { dueAtMs, hasTimeLeft } = code.monitor;
    return { result, told: told.splice(0), dueAtMs, hasTimeLeft, lateRejections: takeLateRejections() };
  }

  function add(code: Omit<Code, 'machines'> | undefined) {
    if (code === undefined) throw new Error('this run has no such code');
    const id = codes.push({ ...code, machines: new Map() }) - 1;
    return inCode(id, 0, ({ assumptions }) => ({ id, assumptions }));
  }

  return {
    /** This is no part of the start, whose time is limited: the steps of a recording may take long. */
    async open() {
      const opened = await runOfFile(file, loaded);
      if (!opened.ok) throw new Error(opened.reason);
      run = opened;
      const { preset, userProtocol, takenSteps } = opened;
      return { preset, file: userProtocol?.file, takenSteps: takenSteps && { ...takenSteps, userCodeAfter: null } };
    },
    createMonitor: () => add(run.userProtocol && { monitor: run.userProtocol.createMonitor(output) }),
    createUserCode(opening: Opening | null) {
      const create = opening === null ? run.userProtocol?.createUserCode : run.takenSteps?.userCodeAfter(opening);
      virtualMs = 0;
      return add(create?.(output, () => virtualMs));
    },
    createMachine: (id: number, nowMs: number, options: MachineOptions) =>
      inCode(
        id,
        nowMs,
        ({ createMachine, machines }) => void (createMachine && machines.set(options.self, createMachine(options))),
      ),
    step: (id: number, nowMs: number, node: number, input: Parameters<Machine['step']>[0]) =>
      inCode(id, nowMs, ({ machines }) => machines.get(node)?.step(input) ?? []),
    advance: (id: number, nowMs: number, records: readonly TraceRecord[]) =>
      inCode(id, nowMs, ({ monitor }) => monitor.advance(records, nowMs)),
    finish: (id: number) => inCode(id, virtualMs, ({ monitor }) => monitor.finish()),
  };
}
