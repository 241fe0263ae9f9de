/**
 * Shrinks failing seeds to short scenarios with the same violation. Every remaining command is needed, and the result
 * is always the same.
 */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import type { MachineOptions, Machine } from '../../../src/paxos/machine-options.js';
import type { BugName } from '../../../src/paxos/bugs.js';
import { noFault } from '../../../src/faults/settings.js';
import type { Preset } from '../../../src/schema/preset.js';
import { createScriptRunner } from '../../../src/sim/shrink/script-runner.js';
import { presetOfScript, scenarioText } from '../../../src/sim/shrink/script.js';
import { type ShrunkSeed, shrinkSeed } from '../../../src/sim/shrink/shrink.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { runPreset, runWithRandomFaults } from '../../../src/sim/seeds/run-seed.js';
import { roleWords } from '../../../src/sim/shrink/smaller-cluster.js';
import { isLong } from '../../seeds.js';
import { forgetsOnRestart, ignoresItsPromise, learnsFromOneVote, type MachineFactory } from '../broken-machines.js';
import { presetNamed, verdictAlone } from '../judged.js';

const commandsMax = 40;

function shrink(preset: Preset, seed: number, broken: MachineFactory): ShrunkSeed | null {
  const outcome = shrinkSeed({ preset, seed, createMachine: broken }, (options) =>
    runWithRandomFaults(options, verdictAlone),
  );
  if (outcome.type === 'not-by-hand') throw new Error(`seed ${seed}: ${outcome.property} not found again by hand`);
  return outcome.type === 'shrunk' ? outcome : null;
}

/** Shrinks the first `count` failing seeds. */
function shrinkFirst(preset: Preset, count: number, broken: MachineFactory): readonly ShrunkSeed[] {
  const found: ShrunkSeed[] = [];
  for (let seed = 1; found.length < count && seed <= 100; seed++) {
    const shrunk = shrink(preset, seed, broken);
    if (shrunk !== null) found.push(shrunk);
  }
  expect(found).toHaveLength(count);
  return found;
}

/**
 * Asserts that the scenario is short and minimal, that its reported size is right, and that it replays to the same
 * violation.
 */
function expectGood({ script, property, after, before, isMinimal }: ShrunkSeed, broken: MachineFactory): void {
  expect(after.events).toBeLessThanOrEqual(commandsMax);
  expect(after.events).toBe(script.commands.length);
  expect(after.nodes).toBeLessThanOrEqual(before.nodes);
  expect(isMinimal).toBe(true);
  const text = scenarioText(script, ['A test.'], broken);
  const replay = replayScenario(text, broken);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  expect(replay.text).toBe(text);
  expect(replay.blocks).toHaveLength(script.commands.length + 2 + (script.hasElection ? 1 : 0));
  expect(replay.blocks.at(-1)?.actualLines.join('\n')).toContain(`${property} is violated: `);
  const player = createScriptRunner(broken, property);
  for (const gone of script.commands) {
    const commands = script.commands.filter((command) => command !== gone);
    expect(player.play({ ...script, commands })).toBeNull();
  }
}

describe('a failing seed shrinks to a short scenario with the same violation', () => {
  test.each<[string, MachineFactory]>([
    ['an acceptor that forgets its promise on restart', forgetsOnRestart],
    ['a learner with a quorum of one', learnsFromOneVote],
    ['an acceptor that ignores its promise', ignoresItsPromise],
  ])('%s', async (_name, broken) => {
    for (const shrunk of shrinkFirst(await presetNamed('duel'), isLong ? 2 : 1, broken)) expectGood(shrunk, broken);
  });

  test.each<[BugName, string, number]>([
    // For this bug, the scenario must also reproduce the writes that a crash lost.
    ['answers-before-sync', 'run3', 6],
    ['wiped-disk-votes', 'duel', 7],
    ['promise-omits-accepted', 'duel', 7],
    ['counts-votes-by-message', 'duel', 6],
    ['accepts-below-promise', 'duel', 7],
  ])('%s', async (quirk, name, nodesMax) => {
    const preset: Preset = { ...(await presetNamed(name)), quirks: [quirk] };
    const [shrunk] = shrinkFirst(preset, 1, createMachine);
    if (shrunk === undefined) return;
    expectGood(shrunk, createMachine);
    expect(shrunk.after.nodes).toBeLessThanOrEqual(nodesMax);
    expect(scenarioText(shrunk.script, [], createMachine)).toContain(` quirk=${quirk}\n`);
  });

  test('shrinking the same seed twice gives the same result', async () => {
    const preset: Preset = { ...(await presetNamed('duel')), quirks: ['promises-any-ballot'] };
    const [once, again] = [shrink(preset, 1, createMachine), shrink(preset, 1, createMachine)];
    expect(once).not.toBeNull();
    expect(again).toEqual(once);
  });
});

describe('shrinking keeps only what the violation needs', () => {
  test('seven acceptors become three, seven clients become one, and values are simplified', () => {
    const counts = { proposers: 2, acceptors: 7, learners: 3, clients: 7 };
    const hand = presetOfScript({ clusterWords: roleWords(counts), quirks: ['small-phase-2-quorum'] });
    const clients = hand.clients.map((client, index) => ({ ...client, value: `value no. ${index}` }));
    const [shrunk] = shrinkFirst({ ...hand, clients }, 1, createMachine);
    expect(shrunk?.before.nodes).toBe(19);
    expect(shrunk?.script.clusterWords).toEqual(expect.arrayContaining(['acceptors=3', 'clients=1']));
    const values = shrunk?.script.commands.flatMap(({ action }) => (action.type === 'propose' ? [action.value] : []));
    expect(values?.[0]).toBe('x');
  });

  test('several decrees are kept if a single decree does not reproduce the violation', async () => {
    // This acceptor loses what it promised in one decree when it accepts in another.
    const preset = await presetNamed('run2');
    let shrunk: ShrunkSeed | null = null;
    for (let seed = 1; seed <= 60 && shrunk?.keptPart !== 'decrees'; seed++)
      shrunk = shrink(preset, seed, ignoresItsPromise);
    expect(shrunk?.keptPart).toBe('decrees');
    expect(shrunk?.script.commands.some(({ action }) => action.type === 'open-decree')).toBe(true);
  });

  test('the election is kept if START alone does not reproduce the violation', async () => {
    const [shrunk] = shrinkFirst(await presetNamed('run3'), 1, learnsFromOneVoteOnceElected);
    expect(shrunk?.keptPart).toBe('election');
    if (shrunk !== undefined) expectGood(shrunk, learnsFromOneVoteOnceElected);
  });
});

/** A bug that needs the election: a learner miscounts votes only after the leader has assigned its role. */
function learnsFromOneVoteOnceElected(options: MachineOptions): Machine {
  const [right, wrong] = [createMachine(options), learnsFromOneVote(options)];
  let hasRole = false;
  return {
    step(input) {
      hasRole ||= input.type === 'message' && input.message.type === 'role';
      const [asRight, asWrong] = [right.step(input), wrong.step(input)];
      return hasRole ? asWrong : asRight;
    },
  };
}

describe('shrinkSeed finds nothing to shrink', () => {
  test('if every property holds', async () => {
    const preset = await presetNamed('run');
    const outcome = shrinkSeed({ preset, seed: 1, createMachine }, runWithRandomFaults);
    expect(outcome).toMatchObject({ type: 'safe', seedResult: { outcome: { state: 'held' } } });
  });

  test('if the run is safe but reaches no decision', async () => {
    const preset = await presetNamed('run');
    const lossy = { ...preset, rules: [{ ...noFault, lossRatio: 1 }] };
    const outcome = shrinkSeed({ preset: lossy, seed: 1, createMachine }, runPreset);
    expect(outcome).toMatchObject({ type: 'safe', seedResult: { outcome: { state: 'failed' } } });
  });
});
