/**
 * Initial members that are started by hand with an empty disk. They cannot know whether they have created a cluster
 * before, and must not create a second one.
 */
import { expect, test } from 'vitest';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { Input, Timer } from '../../../../src/paxos/effect.js';
import type { Machine } from '../../../../src/paxos/machine-options.js';
import type { Message } from '../../../../src/paxos/message.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { createReplicaMachine } from '../../../../src/protocols/log/core/replica.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { type Bugs, noBugs } from '../../../../src/paxos/bugs.js';

const members = [0, 1, 2].map(nodeId);
const client = nodeId(9);
const log: LogSettings = {
  ...{ members, joiners: [], quorums: { phase1: 2, phase2: 2 }, app: 'kv' },
  ...{ window: 2, batchMax: 10, snapshotEvery: 100, skipSlot: null },
};

type Letter = { readonly from: NodeId; readonly to: NodeId; readonly disk: string; readonly message: Message };
type Seat = { readonly machine: Machine; readonly disk: string; readonly timers: Map<string, Timer> };

/** Replicas whose messages stay in flight until the test delivers them. */
class Letters {
  flying: Letter[] = [];
  /** The distinct history hashes that replicas had after applying slot 0. */
  readonly firstSlots = new Set<number>();
  readonly #seats = new Map<NodeId, Seat>();
  readonly #quirks: Bugs;
  #starts = 0;

  constructor(bugs: Bugs) {
    this.#quirks = bugs;
  }

  /** Starts a replica with an empty disk, as if by hand. In that case `canVote` is always true. */
  start(self: number, disk: string): void {
    const configuration = { proposers: [], acceptors: [], learners: [], clients: [client], log };
    const machine = createReplicaMachine({ configuration, self: nodeId(self), client: null, bugs: this.#quirks }, log);
    const seat = { machine, disk: disk.repeat(8), timers: new Map() };
    this.#seats.set(nodeId(self), seat);
    const incarnation = ++this.#starts;
    const boot = { type: 'boot', incarnation, canVote: true, session: incarnation * 1000, recovered: [] } as const;
    this.#take(nodeId(self), { ...boot, disk: seat.disk });
  }

  ask(self: number, session: number, sequence: number, operation: string): void {
    const commands = formatCommand({ session, sequence, acknowledgedUpTo: 0, operation });
    const message = { type: 'client-request', session, commands } as const;
    this.#take(nodeId(self), { type: 'message', from: client, message, disk: 'c'.repeat(16) });
  }

  expire(self: number, type: Timer['type'], times = 1): void {
    for (let time = 0; time < times; time++) {
      const timer = this.#seats.get(nodeId(self))?.timers.get(type);
      if (timer === undefined) throw new Error(`no timer ${type}`);
      this.#take(nodeId(self), { type: 'timer', timer });
    }
  }

  /**
   * Delivers the matching messages, including those that the deliveries cause. If `drops` is set, drops all the rest.
   */
  deliver(which: (letter: Letter) => boolean = () => true, drops = false): void {
    for (let at = this.flying.findIndex(which); at >= 0; at = this.flying.findIndex(which)) {
      const [letter] = this.flying.splice(at, 1);
      if (letter === undefined || letter.to === client) continue;
      const { from, to, message, disk } = letter;
      this.#take(to, { type: 'message', from, message, disk });
    }
    if (drops) this.flying = [];
  }

  #take(self: NodeId, first: Input): void {
    const seat = this.#seats.get(self);
    if (seat === undefined) throw new Error(`node ${self} was not started`);
    const inputs = [first];
    for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
      for (const effect of seat.machine.step(next)) {
        if (effect.type === 'set-timer') seat.timers.set(effect.timer.type, effect.timer);
        if (effect.type === 'applied' && effect.decree === 0) this.firstSlots.add(effect.history);
        if (effect.type !== 'send') continue;
        for (const to of effect.to) {
          if (to === self) inputs.push({ type: 'message', from: self, message: effect.message });
          else this.flying.push({ from: self, to, disk: seat.disk, message: effect.message });
        }
      }
    }
  }
}

/** r2 loses its disk and is added again. Then r0 loses its disk. r1 keeps its disk throughout. */
function losesTwoDisksInTurn(letters: Letters): void {
  for (const self of [0, 1, 2]) letters.start(self, `a${self}`);
  letters.deliver();
  letters.ask(0, 7, 1, 'put a 1');
  letters.deliver();
  letters.start(2, 'e2');
  letters.deliver(({ message }) => message.type === 'join', true);
  const isAmongOthers = ({ to }: Letter): boolean => to !== 2;
  letters.ask(0, 7, 2, 'members remove 2 add 2');
  letters.deliver(isAmongOthers);
  letters.ask(0, 7, 3, 'put a 2');
  letters.expire(0, 'scout-resend');
  letters.deliver(isAmongOthers, true);
  letters.start(0, 'e0');
  letters.deliver(() => false, true);
  letters.expire(1, 'election-timeout', 3);
  letters.deliver(({ message, to }) => message.type === 'pre-vote' && to === 0, true);
  letters.expire(2, 'join-resend');
  const isWithoutR1 = ({ from, to }: Letter): boolean => from !== 1 && to !== 1;
  letters.deliver(isWithoutR1);
  letters.ask(0, 8, 1, 'put a 9');
  letters.deliver(isWithoutR1);
}

/** Only r0, the seed node, loses its disk. Then it receives a delayed `join` that r2 sent at its first start. */
function hearsALateJoin(letters: Letters): void {
  for (const self of [0, 1, 2]) letters.start(self, `a${self}`);
  const late = letters.flying.filter(({ from, to, message }) => from === 2 && to === 0 && message.type === 'join');
  expect(late).toHaveLength(1);
  letters.deliver();
  letters.ask(0, 7, 1, 'put a 1');
  letters.deliver();
  letters.start(0, 'e0');
  letters.deliver(() => false, true);
  letters.expire(1, 'election-timeout', 3);
  letters.deliver(({ message, to }) => message.type === 'pre-vote' && to === 0);
  letters.flying.push(...late);
  letters.deliver(({ message, to }) => message.type === 'join' && to === 0);
}

/**
 * Returns the sender's disk id for each `join-reply` in flight from r0, the seed node. A reply shows that r0 knows a
 * cluster.
 */
const foundings = (letters: Letters): readonly string[] => [
  ...new Set(
    letters.flying.flatMap(({ from, disk, message }) => (message.type === 'join-reply' && from === 0 ? disk : [])),
  ),
];

test('a seed with an empty disk does not create a second cluster while one member still has the first', () => {
  const letters = new Letters(noBugs);
  losesTwoDisksInTurn(letters);
  expect(letters.firstSlots.size).toBe(1);
  const wrong = new Letters(new Set(['founds-twice']));
  losesTwoDisksInTurn(wrong);
  expect(wrong.firstSlots.size).toBe(2);
});

test('a delayed join from an earlier start does not make the seed create a second cluster', () => {
  const letters = new Letters(noBugs);
  hearsALateJoin(letters);
  expect(foundings(letters)).toEqual([]);
  const wrong = new Letters(new Set(['founds-twice']));
  hearsALateJoin(wrong);
  expect(foundings(wrong)).toEqual(['e0'.repeat(8)]);
});
