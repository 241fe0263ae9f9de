/** Wrong protocols, each with its right version. */
import type { Protocol, ProtocolEffect } from '../../../src/library/paxos-tui.js';
import paxos from './paxos-all-learn.mjs';

type Mendable = (isMended: boolean) => Protocol;
type LockMessage = { readonly type: 'request' | 'ok'; readonly at: number };

/** Ricart and Agrawala's mutual exclusion. Wrong: a node's clock does not follow the requests that it hears. */
export const lock: Mendable = (isMended) => {
  const create: Protocol['create'] = (id, nodes, _disk, ...[host]) => {
    const others = nodes.filter((node) => node !== id);
    const want = { timer: 'want', afterMs: 20 * (host?.random() ?? 0) };
    const node = {
      ...{ state: 'idle', clock: 0, asked: 0, oks: 0, deferred: [] as number[] },
      start: () => [want],
      timer(name: string): ProtocolEffect[] {
        if (name === 'release') {
          node.state = 'done';
          return [{ send: { type: 'ok' }, to: node.deferred }];
        }
        [node.state, node.asked] = ['waiting', ++node.clock];
        return [{ send: { type: 'request', at: node.asked }, to: others }];
      },
      message(from: number, { type, at }: LockMessage): ProtocolEffect[] {
        if (type === 'ok') {
          if (++node.oks < others.length) return [];
          node.state = 'holding';
          return [{ timer: 'release', afterMs: 10 }];
        }
        if (isMended) node.clock = Math.max(node.clock, at);
        const isFirst = node.asked < at || (node.asked === at && id < from);
        if (node.state !== 'holding' && !(node.state === 'waiting' && isFirst))
          return [{ send: { type: 'ok' }, to: from }];
        node.deferred.push(from);
        return [];
      },
    };
    return node;
  };
  const statesOf = (nodes: readonly object[]) => nodes.map((node) => (node as { state: string }).state);
  return {
    paxosTuiFormat: 2,
    nodes: 3,
    assumptions: { noLoss: true, noDuplicates: true, nodesDownMax: 0 },
    create,
    invariants: {
      'one node holds the lock': (nodes) => statesOf(nodes).filter((each) => each === 'holding').length <= 1,
    },
    goal: (nodes) => statesOf(nodes).every((each) => each === 'done'),
  };
};

const changedPaxos = (change: (node: ReturnType<typeof paxos.create>) => void): Protocol =>
  ({
    ...paxos,
    create(...given: Parameters<typeof paxos.create>) {
      const node = paxos.create(...given);
      change(node);
      return node;
    },
  }) as unknown as Protocol;

/** Wrong: a promise leaves 5 ms before it is saved. */
export const lateSave: Mendable = (isMended) =>
  changedPaxos((node) => {
    if (isMended) return;
    const [onPrepare, timer] = [node.onPrepare.bind(node), node.timer.bind(node)];
    Object.assign(node, {
      onPrepare: (...given: Parameters<typeof onPrepare>) => [{ timer: 'flush', afterMs: 5 }, onPrepare(...given)[1]],
      timer: (name: string) => (name === 'flush' ? [node.save()] : timer()),
    });
  });

/** Wrong: a proposer that restarts may use its ballot again. */
export const reusedBallot: Mendable = (isMended) =>
  changedPaxos((node) => {
    if (!isMended) node.ballot = 0;
  });

/** Wrong: a node that has restarted never answers again. */
export const mute: Mendable = (isMended) => ({
  paxosTuiFormat: 2,
  nodes: 2,
  requests: ['a'],
  create(id, _nodes, disk) {
    const tick = { timer: 'tick', afterMs: 100 };
    const node = {
      isReady: false,
      start: () => [{ save: { started: true } }, tick],
      timer: () => [{ send: 'ping', to: 1 - id }, tick],
      message() {
        node.isReady = isMended || disk === undefined;
        return [];
      },
      request: (to: number) => (node.isReady ? [{ answer: 'ok', to }, { decide: 'ok' }] : []),
    };
    return node;
  },
});
