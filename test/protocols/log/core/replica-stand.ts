/** Runs one replica of a cluster whose members are 1, 2 and 3, with known disks. The test plays all other nodes. */
import { type Ballot, decreeNumber, type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import {
  diskWriteOf,
  type Effect,
  type Input,
  type LogTimer,
  type PersistRecord,
} from '../../../../src/paxos/effect.js';
import type { Machine } from '../../../../src/paxos/machine-options.js';
import type { LogMessage, Message, MessageType } from '../../../../src/paxos/message.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { createReplicaMachine } from '../../../../src/protocols/log/core/replica.js';
import type { QuorumSizes } from '../../../../src/paxos/quorum.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';

export const one = nodeId(1);
export const two = nodeId(2);
export const three = nodeId(3);
export const client = nodeId(9);

export const slot = decreeNumber;
export const ballot = (round: number, node: NodeId): Ballot => ({ round, node });
export const diskOf = (node: NodeId): string => String(node).padStart(16, 'd');

/** A batch of one command of session 77. */
export const put = (sequence: number, value = 'x', acknowledgedUpTo = 0): string =>
  formatCommand({ session: 77, sequence, acknowledgedUpTo, operation: `put k${sequence} ${value}` });

const settings: LogSettings = {
  members: [one, two, three],
  joiners: [],
  quorums: { phase1: 2, phase2: 2 },
  app: 'kv',
  window: 16,
  batchMax: 10,
  snapshotEvery: 1000,
  skipSlot: null,
};

const members = settings.members.map((node) => ({ node, seat: node, disk: diskOf(node) }));
export const foundedWith = (quorums: QuorumSizes): PersistRecord => ({
  type: 'log-members',
  configurations: [{ number: 0, from: slot(0), members, quorums }],
});
export const founded = foundedWith(settings.quorums);

type Sent<Type> = { readonly to: readonly NodeId[]; readonly message: LogMessage & { readonly type: Type } };

export class ReplicaStand {
  readonly self: NodeId;
  readonly #machine: Machine;
  /** The effects of the last input, including those of the messages that this node sent to itself. */
  effects: Effect[] = [];
  /** The records that a restart would recover. A checkpoint replaces all earlier ones. */
  written: readonly PersistRecord[];

  constructor(
    self: NodeId,
    recovered: readonly PersistRecord[] = [founded],
    log: Partial<LogSettings> = {},
    byHand = false,
  ) {
    this.self = self;
    this.written = [...recovered];
    const all = { ...settings, ...log };
    const configuration = { proposers: [], acceptors: [], learners: [], clients: [client], log: all };
    this.#machine = createReplicaMachine({ configuration, self, client: null }, all);
    this.#take({
      type: 'boot',
      incarnation: 1,
      canVote: true,
      session: 5,
      recovered,
      disk: diskOf(self),
      ...(byHand && { byHand }),
    });
  }

  hear(from: NodeId, message: LogMessage, disk = diskOf(from)): this {
    return this.#take({ type: 'message', from, message, disk });
  }

  /** Fires the latest timer of this type. */
  expire(type: LogTimer['type']): this {
    const timer = this.#timers.get(type);
    if (timer === undefined) throw new Error(`no timer ${type} was set`);
    return this.#take({ type: 'timer', timer });
  }

  sent<Type extends LogMessage['type'] & MessageType>(type: Type): Sent<Type>[] {
    return this.effects.flatMap((effect) => {
      if (effect.type !== 'send' || !isOf(effect.message, type)) return [];
      return [{ to: effect.to, message: effect.message }];
    });
  }

  of<Type extends Effect['type']>(type: Type): (Effect & { readonly type: Type })[] {
    return this.effects.filter((effect): effect is Effect & { readonly type: Type } => effect.type === type);
  }

  /** Fires the election timeout, wins the pre-vote with node 2, and sends prepares. This replica promises at once. */
  campaign(): Ballot {
    this.expire('election-timeout');
    const nonce = this.sent('pre-vote')[0]?.message.nonce ?? 0;
    this.hear(two, { type: 'pre-vote-reply', nonce, hearsLeader: false, promised: null });
    const asked = this.sent('slot-prepare')[0];
    if (asked === undefined) throw new Error('no p1a');
    return asked.message.ballot;
  }

  /** Becomes leader with the promise of node 2, which reports `pvalues` as accepted. */
  lead(pvalues: (LogMessage & { type: 'slot-promise' })['pvalues'] = [], first = 0): Ballot {
    const own = this.campaign();
    this.hear(two, promise(own, { pvalues, from: slot(first) }));
    return own;
  }

  vote(from: NodeId, own: Ballot, first: number, count = 1, disk = diskOf(from)): this {
    return this.hear(from, { type: 'slot-accepted', ballot: own, first: slot(first), count }, disk);
  }

  readonly #timers = new Map<string, LogTimer>();

  #take(input: Input): this {
    this.effects = [];
    const inputs = [input];
    for (let next = inputs.shift(); next !== undefined; next = inputs.shift()) {
      const effects = this.#machine.step(next);
      this.effects.push(...effects);
      for (const effect of effects) {
        if (effect.type === 'persist') this.written = diskWriteOf([...this.written, effect.record]).records;
        if (effect.type === 'set-timer') this.#timers.set(effect.timer.type, effect.timer as LogTimer);
        if (effect.type === 'send' && effect.to.includes(this.self)) {
          inputs.push({ type: 'message', from: this.self, message: effect.message });
        }
      }
    }
    return this;
  }
}

/** Returns a promise message. By default it is not split into parts, and reports no accepted values. */
export function promise(
  of: Ballot,
  given: Partial<LogMessage & { type: 'slot-promise' }> = {},
): LogMessage & { type: 'slot-promise' } {
  const nothing = { from: slot(0), compactedBelow: slot(0), stateVersion: 7, part: 0, parts: 1, pvalues: [] };
  return { type: 'slot-promise', ballot: of, ...nothing, ...given };
}

export function proposal(
  of: Ballot,
  first: number,
  values: readonly string[],
  decided = 0,
): LogMessage & { type: 'slot-accept' } {
  return { type: 'slot-accept', ballot: of, first: slot(first), values, decided: slot(decided) };
}

export const heartbeat = (of: Ballot, decided = 0, nonce = 1): LogMessage => ({
  type: 'heartbeat',
  ballot: of,
  nonce,
  decided: slot(decided),
});

export const heard = (of: Ballot, nonce: number, applied = 0): LogMessage => ({
  type: 'replica-status',
  ballot: of,
  nonce,
  applied: slot(applied),
  durable: slot(0),
  endSlot: slot(applied),
});

export const invoke = (commands: string): LogMessage => ({ type: 'client-request', session: 77, commands });

function isOf<Type extends MessageType>(message: Message, type: Type): message is Message & { readonly type: Type } {
  return message.type === type;
}
