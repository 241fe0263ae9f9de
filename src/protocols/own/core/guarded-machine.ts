/** A node of a user's protocol in a watched run. A step that never returns, or that cannot be judged, ends the run. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Machine } from '../../../paxos/machine-options.js';
import { PrintedLines } from '../../../paxos/printed-lines.js';
import { type RunningCode, unfinishedCallText, userCodeLimitMs } from '../../../paxos/user-error.js';
import { createProtocolClient } from './protocol-client.js';
import { ProtocolMachine, type UserCall } from './protocol-machine.js';
import type { NodeHost, UserProtocol } from './user-protocol.js';

/**
 * Calls `step` until it returns false, and interrupts a call that takes over `limitMs` of real time. 'starved' means
 * that the interrupted call had hardly any processor time. `print` gets the lines that the code writes to the console.
 * A worker may call `onEndless` in the middle of the call instead, which then has to end the process.
 */
export type RunUserCode = (
  step: () => boolean,
  limitMs: number,
  print: (line: string) => void,
  onEndless?: () => void,
) => 'done' | 'endless' | 'starved';

export type NodeSurroundings = {
  readonly host: NodeHost;
  readonly runUserCode: RunUserCode;
  /** Called with one sentence when a step was interrupted or cannot be judged. The node takes no further step. */
  stop(reason: string): void;
};

export function createGuardedMachine(protocol: UserProtocol, self: NodeId, around: NodeSurroundings): Machine {
  if (self >= protocol.nodes) return createProtocolClient(protocol, self);
  const machine = new ProtocolMachine(protocol, self, around.host);
  let isStopped = false;
  const unfinishedText = (isStarved: boolean): string =>
    unfinishedCallText(nodeCallText(machine.runningCall, self), isStarved);
  return {
    step(input) {
      if (isStopped) return [];
      const printed = new PrintedLines();
      let effects: Effect[] | undefined;
      const step = (): boolean => {
        effects = machine.step(input);
        return false;
      };
      const end = around.runUserCode(step, userCodeLimitMs, printed.add, () => around.stop(unfinishedText(false)));
      // A process that is paused in the middle of a step may finish it before the interruption strikes.
      const reason = effects === undefined ? unfinishedText(end === 'starved') : machine.unknownReason;
      isStopped = reason !== null;
      if (reason !== null) around.stop(reason);
      return effects === undefined ? [] : printed.before(effects);
    },
  };
}

export const nodeCallText = (call: UserCall | null, node: NodeId): RunningCode => ({
  what: call === null ? `node n${node}` : `${call.name}() function of n${node}`,
  given: call?.given ?? null,
});
