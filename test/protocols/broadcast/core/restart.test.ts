/** What an acceptor of a broadcast still knows after a restart. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { decreeNumber } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { handleDecisions, handleReportTimer } from '../../../../src/protocols/broadcast/core/acceptor-reports.js';
import {
  type Acceptor,
  considerConfiguration,
  createAcceptor,
  handleAccept,
  handleHeartbeat,
  handlePrepare,
  recoverAcceptor,
} from '../../../../src/protocols/broadcast/core/acceptor.js';
import { dumpAcceptorState } from '../../../../src/protocols/broadcast/core/state-dump.js';
import { testSeeds } from '../../../seeds.js';
import { Stage } from './stage.js';

const [self, peer, proposer] = [nodeInGroup('acceptors', 1), nodeInGroup('acceptors', 2), nodeInGroup('proposers', 1)];

const configurationOf = (number: number) => ({
  number,
  from: decreeNumber(0),
  members: [self, peer].map((node) => ({ node, seat: node, disk: `disk ${node}` })),
  quorums: { phase1: 2, phase2: 2 },
});

const fresh = (): Acceptor => ({
  ...createAcceptor({
    self,
    groupMembers: { clients: [], proposers: [], acceptors: [], learners: [] },
    bugs: new Set(),
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
  }),
  disk: `disk ${self}`,
});

const durablePartOf = (acceptor: Acceptor) => {
  const { activeConfiguration, persistedConfiguration, promised, promisedProposerDisk, decidedBelow, endSlot } =
    acceptor;
  // A decision above a gap may be known only from a leader's word, which is not written.
  const slots = [...acceptor.slots].map(([slot, state]) => ({
    ...state,
    slot,
    isDecided: slot < decidedBelow && state.isDecided,
  }));
  slots.sort((a, b) => a.slot - b.slot);
  return { activeConfiguration, persistedConfiguration, promised, promisedProposerDisk, decidedBelow, endSlot, slots };
};

test('whatever an acceptor has reported, it restores from its disk and from its dump', () => {
  for (const seed of testSeeds(300)) {
    const random = seededRandom(seed);
    const [acceptor, effects]: [Acceptor, Effect[]] = [fresh(), []];
    considerConfiguration(acceptor, proposer, configurationOf(0), true, effects);
    for (let left = random.between(1, 20); left > 0; left--) {
      const node = nodeInGroup('proposers', random.between(1, 2));
      const ballot = { round: random.between(1, 2), node };
      const first = decreeNumber(random.between(0, 3));
      const values = [`v${first}`, `v${first + 1}`].slice(0, random.between(1, 2));
      const proposals = values.map((value) => ({ ballot, value }));
      const configuration = configurationOf(random.between(0, 2));
      const moves = [
        () => considerConfiguration(acceptor, proposer, configuration, false, effects),
        () => handlePrepare(acceptor, node, 'p', { type: 'slot-prepare', ballot, from: first, configuration }, effects),
        () =>
          handleAccept(acceptor, node, 'p', { type: 'slot-accept', ballot, first, values, decided: first }, effects),
        () => handleHeartbeat(acceptor, 'p', { type: 'heartbeat', ballot, nonce: 1, decided: first }, effects),
        () =>
          handleDecisions(
            acceptor,
            peer,
            `disk ${peer}`,
            { type: 'decisions', first, endSlot: first, proposals },
            effects,
          ),
      ];
      moves[random.between(0, moves.length - 1)]?.();
    }
    handleReportTimer(acceptor, effects);
    const written = effects.flatMap((effect) => (effect.type === 'persist' ? [effect.record] : []));
    for (const records of [written, dumpAcceptorState(acceptor).recovered]) {
      const restarted = fresh();
      recoverAcceptor(restarted, 2, records);
      expect(durablePartOf(restarted), `seed ${seed}`).toEqual(durablePartOf(acceptor));
    }
  }
});

test('an acceptor that holds only decisions of an earlier run stays out of the next run, also after a restart', () => {
  const stage = new Stage();
  const [a1, a2, a3] = [stage.process('acceptors', 1), stage.process('acceptors', 2), stage.process('acceptors', 3)];
  const [p1, l1] = [stage.process('proposers', 1), stage.process('learners', 1)];
  const all = [a1, a2, a3, p1, l1];
  const pass = (): void => {
    for (let turn = 0; turn < 30; turn++)
      for (const process of all) for (const { type } of [...process.timers]) stage.expire(process, type as 'lead');
  };
  // a3 is a member, but no prepare reaches it. So it has promised nothing, and learns x from the other acceptors.
  stage.start(a1, a2, a3, p1);
  stage.among([all], ({ type }, _, to) => to !== a3 || type !== 'slot-prepare');
  pass();
  stage.submit(p1, 'x');
  pass();
  expect(a3.records.map(({ type }) => type)).toContain('log-decided');
  expect(a3.records.map(({ type }) => type)).not.toContain('log-promised');
  // The others start anew, and decide y in the same slot.
  stage.stop(a3);
  stage.wipe(a1, a2, p1);
  stage.forgetDecisions();
  stage.among([all]);
  pass();
  stage.submit(p1, 'y');
  pass();
  stage.start(a3);
  stage.among([all], ({ type }) => type !== 'catch-up');
  pass();
  // Had a3 joined, a late learner would print the x of the earlier run.
  stage.start(l1);
  stage.among([all], ({ type }, _, to) => type !== 'catch-up' || to === a3);
  stage.forgetDecisions();
  pass();
  expect(l1.lines).toEqual([]);
  stage.among([all], ({ type }, _, to) => type !== 'catch-up' || to !== a3);
  stage.forgetDecisions();
  pass();
  expect(l1.lines).toEqual(['y']);
});
