/**
 * Faults that never end, which a log must tolerate as long as a quorum runs and can communicate: long delays, links
 * that work in only one direction, and so few running members that phase 2 needs them all.
 */
import { expect, test } from 'vitest';
import { createJudge } from '../../../../src/checker/judge.js';
import { noFault } from '../../../../src/faults/settings.js';
import { type Ballot, isSameBallot, type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { logSettingsOf } from '../../../../src/paxos/layout.js';
import type { Input } from '../../../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../../../src/paxos/machine-options.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { Message } from '../../../../src/paxos/message.js';
import { logBugSetupOf } from '../../../../src/protocols/log/lab/bug-setups.js';
import { defaultLogProfile } from '../../../../src/protocols/log/lab/schedule/log-faults.js';
import { runLogSchedule } from '../../../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../../../src/protocols/log/lab/schedule/small-copy.js';
import { hasFailed } from '../../../../src/sim/schedules/rounds.js';
import { presetNamed } from '../../../sim/judged.js';
import { testSeeds } from '../../../seeds.js';
import { appends, runToAnswers, startCluster } from './log-cluster.js';
import { logSwarmPreset } from './log-swarm-preset.js';

test.each([60, 150, 400])(
  'with a message delay of %i ms, replicas elect leaders and change members',
  { tags: 'slow' },
  (delay) => {
    const rules = [{ ...noFault, delayMinMs: delay, delayMaxMs: delay }];
    const cluster = startCluster({ lanes: [appends(1, 3)], log: { joiners: [nodeId(4)] }, rules });
    runToAnswers(cluster, 3);
    const { world, opinion } = cluster;
    world.propose(nodeId(10), 'members add 4 remove 2', null);
    runToAnswers(cluster, 4);
    expect([...opinion.answers.values()].at(-1)?.result).toMatch(/^members 1, 3, 4 from/);
    world.act({ type: 'kill', node: nodeId(1) });
    world.propose(nodeId(10), 'put a 1', null);
    runToAnswers(cluster, 5);
  },
);

test('the only replica that reaches all others leads, although a phase-1 quorum is a single member', {
  tags: 'slow',
}, () => {
  for (const seed of testSeeds(10)) {
    const log = { quorums: { phase1: 1, phase2: 3 } };
    const cluster = startCluster({ lanes: [appends(1, 2)], log, seed });
    const { world } = cluster;
    runToAnswers(cluster, 2);
    const cuts = [1, 2].map((node) => ({ ...noFault, from: nodeId(node), to: nodeId(3 - node), lossRatio: 1 }));
    world.setFaults(cuts, []);
    world.act({ type: 'restart', node: nodeId(1), wipe: false });
    world.propose(nodeId(10), 'put a 1', null);
    runToAnswers(cluster, 3, 20_000);
  }
});

/** The broken replicas below are caught within 100 seeds. */
const seeds = Array.from({ length: 100 }, (_, index) => index + 1);
const lasting = { ...defaultLogProfile, runsPerPermanentFault: 1 };

/** Returns the seeds that leave unfinished work after the temporary faults have ended. */
async function stuckIn(
  name: string,
  machines: (options: MachineOptions) => Machine,
  seeds: readonly number[],
  isEnough = Number.POSITIVE_INFINITY,
) {
  const preset = smallPresetOf(await presetNamed(name));
  const stuck: string[] = [];
  for (const seed of seeds) {
    if (stuck.length >= isEnough) break;
    const judge = createJudge(false);
    const onRecord = judge.fold.bind(judge);
    const options = {
      preset,
      seed,
      createMachine: machines,
      logProfile: lasting,
      onRecord,
    } as const;
    const { mustFinish, unfinishedWork } = runLogSchedule(options);
    if (mustFinish && unfinishedWork !== null) stuck.push(`seed ${seed}: ${unfinishedWork}`);
    expect(judge.verdict().violations, `seed ${seed}`).toEqual([]);
  }
  return stuck;
}

test.each(['replicas', 'stress'])(
  '%s: no work stays unfinished under permanent faults',
  { tags: 'slow' },
  async (name) => {
    expect(await stuckIn(name, createMachine, testSeeds(8))).toEqual([]);
  },
);

test.each([
  ['a node that lost its disk has no vote', 'stress', 900_264, { phase1: 3, phase2: 3 }],
  ['a restarted leader no longer leads', 'replicas', 815_123, { phase1: 3, phase2: 3 }],
])('when only a minimal quorum remains, %s', async (_title, name, seed, quorums) => {
  const preset = smallPresetOf(await presetNamed(name));
  const { configuration } = preset;
  const given = { ...preset, configuration: { ...configuration, log: { ...logSettingsOf(configuration), quorums } } };
  const options = { preset: given, seed, createMachine, logProfile: lasting } as const;
  expect(runLogSchedule({ ...options, onRecord: () => {} })).toMatchObject({
    mustFinish: true,
    unfinishedWork: null,
  });
});

test.each([
  ['no follower is left to serve a client that is cut off from it', 0, 14],
  ['a follower that cannot reach it has no other replica to ask', 1, 32],
])('a log of one member is spared a permanent fault if %s', (_title, joiners, seed) => {
  const preset = logSwarmPreset({ ...logBugSetupOf('forgets-mark'), members: 1, joiners }, []);
  expect(runLogSchedule({ preset, seed, createMachine, logProfile: lasting, onRecord: () => {} })).toMatchObject({
    mustFinish: true,
    unfinishedWork: null,
  });
});

test('a run whose clients only generate load can end with a minimal quorum', { tags: 'slow' }, () => {
  const given = logSwarmPreset({ ...logBugSetupOf('forgets-mark'), members: 3, joiners: 0 }, []);
  const workload = { type: 'load', operations: 4, outstanding: 1, bytes: 64, readsPercent: 0 } as const;
  const preset = { ...given, clients: given.clients.map((client) => ({ ...client, workload })) };
  const logProfile = { ...defaultLogProfile, runsPerMinimalQuorum: 1 };
  expect(runLogSchedule({ preset, seed: 1, createMachine, logProfile, onRecord: () => {} })).toMatchObject({
    mustFinish: true,
    unfinishedWork: null,
  });
});

/** A broken replica that ignores pre-vote replies which arrive after the pre-vote timeout. */
function createHasty(options: MachineOptions): Machine {
  const machine = createMachine(options);
  let ended = -1;
  return {
    step: (input) => {
      if (input.type === 'timer' && input.timer.type === 'pre-vote-timeout') ended = input.timer.nonce;
      const isLate =
        input.type === 'message' && input.message.type === 'pre-vote-reply' && input.message.nonce === ended;
      return isLate ? [] : machine.step(input);
    },
  };
}

/**
 * A broken leader that trusts stale heartbeat replies: it counts each member's last reply, even one from before the
 * request for a membership change.
 */
function createCredulous(options: MachineOptions): Machine {
  const machine = createMachine(options);
  const heard = new Map<NodeId, { readonly input: Input & { type: 'message' }; readonly message: Heard }>();
  return {
    step: (input) => {
      const effects = machine.step(input);
      if (input.type !== 'message') return effects;
      const { message, from } = input;
      if (message.type === 'replica-status' && message.nonce > 0) heard.set(from, { input, message });
      if (message.type !== 'client-request' || !message.commands.includes(':members ')) return effects;
      const asked = effects.flatMap((effect) =>
        effect.type === 'send' && effect.message.type === 'heartbeat' ? [effect.message.nonce] : [],
      );
      const answers = asked.flatMap((nonce) =>
        [...heard.values()].flatMap((last) => machine.step({ ...last.input, message: { ...last.message, nonce } })),
      );
      return [...effects, ...answers];
    },
  };
}

type Heard = Message & { readonly type: 'replica-status' };

test('a leader that counts heartbeat replies from before it was paused is caught', async () => {
  expect(await stuckIn('replicas', createCredulous, seeds, 1)).toHaveLength(1);
});

test('replicas that wait only a fixed time for pre-vote replies are caught', { tags: 'slow' }, async () => {
  expect(await stuckIn('replicas', createHasty, seeds, 1)).toHaveLength(1);
});

/** A broken replica that ignores rejections of its earlier ballots, and so never learns that its accepts are slow. */
function createImpatient(options: MachineOptions): Machine {
  const machine = createMachine(options);
  let current: Ballot | null = null;
  return {
    step: (input) => {
      const rejected = input.type === 'message' && input.message.type === 'slot-rejected' ? input.message.ballot : null;
      if (rejected !== null && !isSameBallot(current, rejected)) return [];
      const effects = machine.step(input);
      for (const effect of effects) {
        if (effect.type === 'scout') current = effect.ballot;
        if (effect.type === 'leader-changed' && !isSameBallot(current, effect.ballot)) current = null;
      }
      return effects;
    },
  };
}

test('replicas that take a slow type of message for a lost one are caught', { tags: 'slow' }, async () => {
  const preset = smallPresetOf(await presetNamed('replicas'));
  const isStuck = (seed: number, machines: (options: MachineOptions) => Machine): boolean =>
    hasFailed(runLogSchedule({ preset, seed, createMachine: machines, logProfile: lasting, onRecord: () => {} }));
  let seed = 1;
  while (seed < 300 && !isStuck(seed, createImpatient)) seed++;
  expect(seed).toBeLessThan(300);
  expect(isStuck(seed, createMachine), `seed ${seed}`).toBe(false);
});
