/** State machines with one broken rule each. Random schedules, the checker and the shrinker must find them. */
import type { NodeId } from '../../src/paxos/ballot.js';
import { commandsOf, formatAnswer, answersOf } from '../../src/paxos/encoding/command.js';
import type { Effect, Input } from '../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { createMachine } from '../../src/protocols/machines.js';

export type MachineFactory = (options: MachineOptions) => Machine;

/** A node that never reads its disk back, so an acceptor forgets its promises and votes at a restart. */
export function forgetsOnRestart(options: MachineOptions): Machine {
  const machine = createMachine(options);
  const forget = (input: Input): Input => (input.type === 'boot' ? { ...input, recovered: [] } : input);
  return { step: (input) => machine.step(forget(input)) };
}

/** A learner that decides on the first vote instead of waiting for a quorum. */
export function learnsFromOneVote(options: MachineOptions): Machine {
  const machine = createMachine(options);
  if (!options.configuration.learners.includes(options.self)) return machine;
  const decided = new Set<number>();
  return {
    step(input) {
      const effects = machine.step(input);
      if (input.type !== 'message' || input.message.type !== 'accepted') return effects;
      const { decree, proposal } = input.message;
      if (decided.has(decree)) return effects;
      decided.add(decree);
      const tooSoon: Effect = { type: 'decide', decree, proposal, counted: true };
      return effects.some((effect) => effect.type === 'decide') ? effects : [tooSoon, ...effects];
    },
  };
}

/** An acceptor that forgets its promise whenever it receives an accept. */
export function ignoresItsPromise(options: MachineOptions): Machine {
  const { configuration, self, client } = options;
  if (!configuration.acceptors.includes(self)) return createMachine(options);
  const fresh = (): Machine => createMachine({ configuration, self, client });
  let machine = fresh();
  let boot: Input | null = null;
  return {
    step(input) {
      if (input.type === 'boot') boot = { ...input, recovered: [] };
      if (input.type === 'message' && input.message.type === 'accept' && boot !== null) {
        machine = fresh();
        machine.step(boot);
      }
      return machine.step(input);
    },
  };
}

/** A leader that answers a membership change at once, without waiting until the new members have the log. */
export function answersChangesAtOnce(options: MachineOptions): Machine {
  const machine = createMachine(options);
  const clients = new Map<number, NodeId>();
  return {
    ...machine,
    step(input) {
      if (input.type === 'message' && input.message.type === 'client-request')
        clients.set(input.message.session, input.from);
      const effects = machine.step(input);
      const known = effects.find((effect) => effect.type === 'configured');
      const decided = effects.flatMap((effect) => (effect.type === 'decide' ? commandsOf(effect.proposal.value) : []));
      const change = decided.find((command) => command?.operation.startsWith('members '));
      const client = clients.get(change?.session ?? -1);
      if (!known || !change || client === undefined) return effects;
      const { session, sequence } = change;
      const answers = formatAnswer(sequence, `members from slot ${known.configuration.from} on`);
      return [...effects, { type: 'send', to: [client], message: { type: 'client-reply', session, answers } }];
    },
  };
}

/**
 * A leader that sends the result of a read to the last sender of that read, even if that is a replica which cannot
 * reach the client.
 */
export function answersReadsToLastAsker(options: MachineOptions): Machine {
  const machine = createMachine(options);
  /** By session and sequence number. */
  const askers = new Map<string, NodeId>();
  const redirected = (effect: Effect): Effect => {
    if (effect.type !== 'send' || effect.message.type !== 'client-reply') return effect;
    const { session, answers } = effect.message;
    const [first] = answersOf(answers) ?? [];
    const asker = askers.get(`${session}.${first?.sequence}`);
    return asker === undefined ? effect : { ...effect, to: [asker] };
  };
  return {
    ...machine,
    step(input) {
      if (input.type === 'message' && input.message.type === 'read') {
        askers.set(`${input.message.session}.${input.message.sequence}`, input.from);
      }
      return machine.step(input).map(redirected);
    },
  };
}

/** A replica whose checkpoints omit the decisions after its snapshot, although it has reported them to others. */
export function checkpointsOmitKnown(options: MachineOptions): Machine {
  const machine = createMachine(options);
  const shortened = (effect: Effect): Effect => {
    if (effect.type !== 'persist' || effect.record.type !== 'checkpoint') return effect;
    const { records } = effect.record;
    const known = records.find((record) => record.type === 'log-known')?.decided ?? 0;
    const kept = records.filter(
      (record) => record.type !== 'log-known' && (record.type !== 'log-decided' || record.first >= known),
    );
    return { type: 'persist', record: { type: 'checkpoint', records: kept } };
  };
  return { ...machine, step: (input) => machine.step(input).map(shortened) };
}

/** A proposer that ignores new acceptors once it knows a configuration, so that they never become members. */
export function leavesLateAcceptorsOut(options: MachineOptions): Machine {
  const machine = createMachine(options);
  if (!options.configuration.proposers.includes(options.self)) return machine;
  let isFounded = false;
  return {
    ...machine,
    step(input) {
      const isNew =
        input.type === 'message' && input.message.type === 'acceptor-status' && input.message.configuration === null;
      const effects = isNew && isFounded ? [] : machine.step(input);
      isFounded ||= effects.some(({ type }) => type === 'configured');
      return effects;
    },
  };
}
