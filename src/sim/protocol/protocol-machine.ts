/**
 * Wraps one node of a user-written protocol in the `Machine` interface, so that the protocol runs with the simulator's
 * network, disks and fault injection. The trace has the same format as for an external program that paxos-tui runs, so
 * all views, recordings and exports work.
 */
import { type Ballot, decreeNumber, type NodeId, type Slot } from '../../paxos/ballot.js';
import type { Effect, Input, PersistRecord } from '../../paxos/effect.js';
import { brokenInvariantPrefix } from '../../schema/hosted-settings.js';
import type { Machine } from '../../paxos/machine-options.js';

/** The protocol that a user writes. */
export type UserProtocol = {
  /** The number of nodes. Their ids are 0, 1, 2, ... */
  readonly nodes: number;
  /** Creates a node; called at each start. `disk` is the value that the node saved last, or undefined. */
  create(id: number, nodes: readonly number[], disk: unknown): UserNode;
  /** Functions that check the running nodes after every step. Each returns false if its invariant is violated. */
  readonly invariants?: { readonly [sentence: string]: (nodes: readonly UserNode[]) => boolean };
};

/** A node that a user writes. Each function returns effects. */
export type UserNode = {
  start?(): unknown;
  message?(from: number, message: unknown): unknown;
  timer?(name: string): unknown;
};

/** Returns the reason why the given value is not a protocol, or null if it is one. */
export function protocolProblem(given: unknown): string | null {
  const { nodes, create, invariants = {} } = (given ?? {}) as Partial<UserProtocol>;
  if (typeof create !== 'function')
    return 'a protocol needs "nodes" (the number of nodes) and a function create(id, nodes, disk)';
  if (!Number.isInteger(nodes) || Number(nodes) < 1 || Number(nodes) > nodesMax)
    return `nodes: expected a whole number from 1 to ${nodesMax}, found ${String(nodes)}`;
  const wrong = Object.entries(invariants).find(([, holds]) => typeof holds !== 'function');
  return wrong === undefined ? null : `invariants: "${wrong[0]}" must be a function`;
}

const nodesMax = 64;

/**
 * Wraps one node of the user's protocol in a `Machine`. Each time the node starts, a new `UserNode` is created and
 * passed to `onCreated`, so that the caller can check the user's invariants on it.
 */
export function createProtocolMachine(
  protocol: UserProtocol,
  self: NodeId,
  onCreated: (node: UserNode) => void,
): Machine {
  const nodes = Array.from({ length: protocol.nodes }, (_, id) => id);
  const timerNames: string[] = [];
  let node: UserNode = {};
  const call = (input: Input): unknown => {
    switch (input.type) {
      case 'boot':
        node = protocol.create(self, nodes, savedDataIn(input.recovered));
        onCreated(node);
        return node.start?.();
      case 'message':
        return input.message.type === 'json' ? node.message?.(input.from, JSON.parse(input.message.body)) : [];
      case 'timer':
        return input.timer.type === 'lane-due' ? node.timer?.(timerNames[input.timer.lane] ?? '') : [];
      default:
        return [];
    }
  };
  return {
    step(input) {
      let failure = 'threw an error';
      try {
        const returned = call(input) ?? [];
        if (!Array.isArray(returned))
          return [
            brokenRule(
              `${functionOf(input)} must return an array of actions. For example, [{ send: "hello", to: 1 }] ` +
                'sends a message to node 1',
            ),
          ];
        failure = 'returned an invalid action';
        return returned.map((effect: unknown) => toEffect(effect, self, nodes, timerNames));
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        return [brokenRule(`${functionOf(input)} ${failure}: ${reason}`)];
      }
    },
  };
}

const functionOf = ({ type }: Input): string => `your ${type === 'boot' ? 'start' : type}() function`;

/** Reports a broken invariant to the checker, by printing a line with a special prefix. */
export const brokenRule = (text: string): Effect => ({
  type: 'print',
  text: `${brokenInvariantPrefix}${text}`,
  isStray: true,
});

/**
 * Returns the value that the user's node last saved to disk. User data has no record type of its own, so it is stored
 * as JSON in a `log-snapshot` record.
 */
function savedDataIn(recovered: readonly PersistRecord[]): unknown {
  const last = recovered.findLast(({ type }) => type === 'log-snapshot');
  return last?.type === 'log-snapshot' ? JSON.parse(last.text) : undefined;
}

const savedRecord = (data: unknown): PersistRecord => ({
  type: 'checkpoint',
  records: [{ type: 'log-snapshot', slot: 0 as Slot, digest: 0, text: JSON.stringify(data) ?? 'null' }],
});

const expectedEffect =
  'An action needs one of the keys "send", "timer", "save", "decide" or "log" (see "effects" in docs/library.md)';

function toEffect(effect: unknown, self: NodeId, nodes: readonly number[], timerNames: string[]): Effect {
  const given = (typeof effect === 'object' && effect !== null ? effect : {}) as { readonly [name: string]: unknown };
  if ('send' in given) {
    const to = [given.to].flat();
    const unknown = to.find((node) => !nodes.includes(node as number));
    if (unknown !== undefined || to.length === 0)
      throw new Error(`"to" must be the id of an existing node, not ${String(unknown ?? given.to)}`);
    return { type: 'send', to: to as NodeId[], message: { type: 'json', body: JSON.stringify(given.send) ?? 'null' } };
  }
  if ('timer' in given) {
    const [name, ms] = [String(given.timer), Number(given.afterMs)];
    if (!(ms >= 0))
      throw new Error(`the timer "${name}" needs a delay ("afterMs") of 0 ms or more, not ${String(given.afterMs)}`);
    if (!timerNames.includes(name)) timerNames.push(name);
    return { type: 'set-timer', timer: { type: 'lane-due', lane: timerNames.indexOf(name) }, minMs: ms, maxMs: ms };
  }
  if ('save' in given) return { type: 'persist', record: savedRecord(given.save) };
  if ('decide' in given) {
    const value = typeof given.decide === 'string' ? given.decide : (JSON.stringify(given.decide) ?? 'undefined');
    const ballot: Ballot = { round: 0, node: self };
    return { type: 'decide', decree: decreeNumber(0), proposal: { ballot, value }, counted: true };
  }
  if ('log' in given) return { type: 'print', text: String(given.log), isStray: false };
  throw new Error(`${JSON.stringify(effect)}. ${expectedEffect}`);
}
