/**
 * Machines of the log and the broadcast that compare their memory with a restart from their disk, after each step. A
 * forgotten vote then shows at once. A checker would see it only after a restart and an election that needs the vote.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Slot } from '../../../../src/paxos/ballot.js';
import { diskWriteOf, type Effect, type Input } from '../../../../src/paxos/effect.js';
import { logSettingsOf, multicastSettingsOf } from '../../../../src/paxos/layout.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import type { Acceptor } from '../../../../src/protocols/broadcast/core/acceptor.js';
import {
  type BroadcastNode,
  createBroadcastNode,
  stepBroadcastNode,
} from '../../../../src/protocols/broadcast/core/machine.js';
import { stepLogClient } from '../../../../src/protocols/log/core/client/client.js';
import { createReplicaMachine, type LogNode, logNodeFunctions } from '../../../../src/protocols/log/core/replica.js';
import { takeSnapshot } from '../../../../src/protocols/log/core/snapshots/snapshot-transfer.js';
import type { Replica } from '../../../../src/protocols/log/core/state.js';

/** A part of a node's state that a restart would get wrong. */
export type Difference = { readonly part: string; readonly known: unknown; readonly restored: unknown };

export type Watch = {
  readonly onDifference: (difference: Difference) => void;
  /** The disk drops records of this type. */
  readonly lostRecordType?: string;
};

type Step<Node> = (node: Node, input: Input) => Effect[];

type Core<Node> = {
  readonly step: Step<Node>;
  readonly createLike: (node: Node) => Node;
  readonly compare: (known: Node, restored: Node, isCheckpoint: boolean) => readonly (Difference | null)[];
};

export function comparingLog(watch: Watch): CreateMachine {
  return (options) => {
    const stepReplica = comparingStep<LogNode>(watch, {
      step: logNodeFunctions.step,
      // A snapshot during the restart would compact the votes that we want to compare.
      createLike: ({ replica: { self, logSettings, bugs } }) =>
        logNodeFunctions.create(self, { ...logSettings, snapshotEvery: Number.MAX_SAFE_INTEGER }, bugs),
      compare: (known, restored, isCheckpoint) => compareReplicas(known.replica, restored.replica, isCheckpoint),
    });
    return createReplicaMachine(options, logSettingsOf(options.configuration), {
      stepReplica,
      stepClient: stepLogClient,
    });
  };
}

export function comparingBroadcast(watch: Watch): CreateMachine {
  return (options) => {
    const create = () => createBroadcastNode(options, multicastSettingsOf(options.configuration));
    const node = create();
    const step = comparingStep(watch, { step: stepBroadcastNode, createLike: create, compare: compareBroadcastNodes });
    return { step: (input) => step(node, input) };
  };
}

/** Returns the step function of one incarnation. It also compares after steps without a write, which may lack one. */
function comparingStep<Node>({ onDifference, lostRecordType }: Watch, core: Core<Node>): Step<Node> {
  let boot: Input & { type: 'boot' };
  let restored: Node | null = null;
  return (node, input) => {
    if (input.type === 'boot') boot = input;
    const effects = core.step(node, input);
    const write = diskWriteOf(effects.flatMap((effect) => (effect.type === 'persist' ? [effect.record] : [])));
    if (restored === null || write.records.length > 0) {
      const records = write.replacesAllRecords ? write.records : [...boot.recovered, ...write.records];
      boot = { ...boot, recovered: records.filter(({ type }) => type !== lostRecordType) };
      restored = core.createLike(node);
      core.step(restored, boot);
    }
    for (const difference of core.compare(node, restored, write.replacesAllRecords))
      if (difference !== null) onDifference(difference);
    return effects;
  };
}

function compareReplicas(known: Replica, restored: Replica, isCheckpoint: boolean): (Difference | null)[] {
  if (known.isStopped) return [];
  const { acceptor, learner, scout } = known;
  const restoredVotes = [...restored.acceptor.accepted].filter(([slot]) => slot >= acceptor.compactedBelow);
  const usedRound = Math.max(scout?.ballot.round ?? 0, acceptor.promised?.round ?? 0);
  // Compaction reaches the disk only with the next checkpoint.
  const compareMarks = isCheckpoint ? equal : atMost;
  const decisionAt = (slot: Slot) =>
    equal('decisions', learner.decided.get(slot)?.value, restored.learner.decided.get(slot)?.value);
  return [
    equal('promise', acceptor.promised, restored.acceptor.promised),
    equal('votes', acceptor.accepted, new Map(restoredVotes)),
    atLeast('round', usedRound, restored.highestRound),
    compareMarks('compaction mark', acceptor.compactedBelow, restored.acceptor.compactedBelow),
    atLeast('durable slots', learner.durableBelow, restored.learner.appliedBelow),
    ...[...learner.persistedDecisionSlots, ...restored.learner.decided.keys()].map(decisionAt),
    isCheckpoint && learner.appliedBelow === restored.learner.appliedBelow
      ? equal('applied state', appliedStateOf(known), appliedStateOf(restored))
      : null,
  ];
}

const appliedStateOf = ({ learner, membership }: Replica) =>
  membership && [learner.historyHash, takeSnapshot({ ...learner, slot: learner.appliedBelow, membership }).text];

function compareBroadcastNodes(known: BroadcastNode, restored: BroadcastNode): (Difference | null)[] {
  if (known.role === 'acceptor' && restored.role === 'acceptor') return compareAcceptors(known.state, restored.state);
  if (known.role !== 'proposer' || restored.role !== 'proposer') return [];
  const { highestRoundUsed, leadership } = known.state;
  return [atLeast('round', Math.max(highestRoundUsed, leadership?.ballot.round ?? 0), restored.state.highestRoundUsed)];
}

function compareAcceptors(known: Acceptor, restored: Acceptor): (Difference | null)[] {
  const same = (part: string, read: (acceptor: Acceptor) => unknown) => equal(part, read(known), read(restored));
  return [
    same('promise', ({ promised, promisedProposerDisk }) => [promised, promisedProposerDisk]),
    // That a vote is decided may reach the disk later.
    same('votes', ({ slots }) => new Map([...slots].map(([slot, { isDecided: _, ...vote }]) => [slot, vote]))),
    same('end of the log', ({ endSlot }) => endSlot),
    same('members', ({ activeConfiguration, persistedConfiguration }) => [activeConfiguration, persistedConfiguration]),
    atLeast('durable slots', known.persistedDecidedBelow, restored.decidedBelow),
    atMost('decided slots', known.decidedBelow, restored.decidedBelow),
  ];
}

const equal = (part: string, known: unknown, restored: unknown): Difference | null =>
  isDeepStrictEqual(known, restored) ? null : structuredClone({ part, known, restored });

const atLeast = (part: string, known: number, restored: number): Difference | null =>
  restored >= known ? null : { part, known, restored };

const atMost = (part: string, known: number, restored: number): Difference | null =>
  restored <= known ? null : { part, known, restored };
