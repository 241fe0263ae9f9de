/** A simulated world whose nodes run a user's code, and whose trace a monitor reads and adds to. */
import type { Pace } from '../faults/pace.js';
import { noAssumptions } from '../paxos/settings/assumptions.js';
import type { MonitorOutput, RunMonitor } from '../schema/run-monitor.js';
import type { TraceRecord } from '../schema/trace.js';
import type { WorldOptions } from './world/nodes.js';
import { createWorld, type World } from './world/world.js';

/** Called anew for each world, so that a run that is taken again from its start goes the same way. */
export type CreateUserCode = (
  output: MonitorOutput,
  virtualMs: () => number,
) => Pick<WorldOptions, 'createMachine' | 'assumptions'> & { readonly monitor: RunMonitor };

/** After `onCutOff`, the nodes do nothing more. The caller ends the run. */
export function createMonitoredWorld(
  options: WorldOptions & { readonly pace: Pace },
  createUserCode: CreateUserCode,
  onCutOff: (reason: string) => void,
): World & { readonly monitor: RunMonitor } {
  /** Null while the nodes start for the first time. Their records wait in `unread`. */
  let world: World | null = null;
  const unread: TraceRecord[] = [];
  let isCutOff = false;
  let alarmAtMs: number | null = null;
  const {
    createMachine,
    monitor,
    assumptions = noAssumptions,
  } = createUserCode(
    {
      report: (finding) => world?.nodes.trace.writeSupervisorRecord({ kind: 'finding', finding }),
      warn: (text) => world?.nodes.trace.writeSupervisorRecord({ kind: 'note', level: 'warning', text }),
      print: (text) => world?.nodes.trace.writeSupervisorRecord({ kind: 'note', level: 'info', text }),
      cutOff(reason) {
        if (!isCutOff) onCutOff(reason);
        isCutOff = true;
      },
    },
    () => world?.nowMs() ?? 0,
  );
  const feed = (): void => {
    if (world === null || isCutOff) return;
    monitor.advance(unread.splice(0), world.nowMs());
    if (monitor.dueAtMs === alarmAtMs) return;
    alarmAtMs = monitor.dueAtMs;
    if (alarmAtMs !== null) world.schedule(Math.ceil(alarmAtMs), feed);
  };
  world = createWorld({
    ...options,
    assumptions,
    // An endless chain of messages from a node to itself must not freeze virtual time.
    isSentToSelf: () => true,
    createMachine(machineOptions) {
      const machine = createMachine(machineOptions);
      return { step: (input) => (isCutOff ? [] : machine.step(input)) };
    },
    onRecord(record) {
      options.onRecord(record);
      unread.push(record);
      feed();
    },
  });
  feed();
  return { ...world, monitor };
}
