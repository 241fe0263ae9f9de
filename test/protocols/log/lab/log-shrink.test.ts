/**
 * Shrinks failing seeds of a replicated log to short scenarios with the same violation. Every remaining command is
 * needed.
 */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { logClusterWords } from '../../../../src/protocols/log/lab/shrinker.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { LogBugName } from '../../../../src/paxos/bugs.js';
import { notationOf } from '../../../../src/protocols/scenarios.js';
import { guessSlotCauses } from '../../../../src/protocols/slots/lab/scripts.js';
import { brokenVersionOf } from '../../../../src/sim/gallery/broken-versions.js';
import { shrinkExhibit } from '../../../sim/gallery/kills.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { moveOfCommand } from '../../../../src/sim/shrink/manual-command.js';
import { formatMove } from '../../../../src/sim/scenario/move.js';
import { createScriptRunner } from '../../../../src/sim/shrink/script-runner.js';
import { layoutOfScript, scenarioText } from '../../../../src/sim/shrink/script.js';
import type { ShrunkSeed } from '../../../../src/sim/shrink/shrink.js';
import { commandsFromTrace, wholeTrace } from '../../../../src/sim/shrink/script-from-trace.js';
import { isLong } from '../../../seeds.js';

const longer: readonly [LogBugName, number][] = [
  ['snapshot-lowers-promise', 4],
  ['wiped-member-votes', 4],
  ['proposes-over-reports', 4],
];

/** Shrinks the first five failing seeds, one at a time. */
function* shrunkSeeds(quirk: LogBugName): Generator<ShrunkSeed> {
  for (let seed = 1, found = 0; seed <= 100 && found < 5; seed++) {
    const outcome = shrinkExhibit(brokenVersionOf(quirk), seed);
    if (outcome.type === 'safe') continue;
    if (outcome.type === 'not-by-hand') throw new Error(`${quirk}: seed ${seed} fails, but gives no scenario`);
    found++;
    yield outcome;
  }
}

function expectMinimalScenario(quirk: LogBugName, { script, property, before, isMinimal }: ShrunkSeed): void {
  expect(before.events).toBeGreaterThan(1000);
  expect(isMinimal).toBe(true);
  const text = scenarioText(script, ['A test.'], createMachine);
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  expect(replay.text).toBe(text);
  expect(replay.blocks[0]?.command).toContain(`quirk=${quirk}`);
  expect(replay.blocks.at(-1)?.actualLines.join('\n')).toContain(`${property} is violated: `);
  const player = createScriptRunner(createMachine, property);
  for (const gone of script.commands) {
    const commands = script.commands.filter((command) => command !== gone);
    expect(player.play({ ...script, commands })).toBeNull();
  }
}

// How short a scenario gets depends on the seed: no single command can go, but another run may need fewer.
describe('failing seeds of a log shrink to minimal scenarios, and one of the first five to a short one', () => {
  test.each<[LogBugName, number]>([
    // Three members, one joining node and one client.
    ['joiner-votes', 5],
    ...(isLong ? longer : []),
  ])('%s', { tags: 'slow' }, (quirk, nodes) => {
    const sizes: ShrunkSeed['after'][] = [];
    for (const shrunk of shrunkSeeds(quirk)) {
      expectMinimalScenario(quirk, shrunk);
      if (shrunk.after.events <= 40 && shrunk.after.nodes === nodes) return;
      sizes.push(shrunk.after);
    }
    throw new Error(`no scenario has ${nodes} nodes and at most 40 commands: ${JSON.stringify(sizes)}`);
  });
});

describe('commandsFromTrace for a log', () => {
  test('returns the proposals, deliveries, fired timers, crashes and restarts of a trace', () => {
    const commands = [
      'cluster replicas=3 clients=1 app=kv',
      'lead r0',
      'propose c3 value=put a 1 filled=100',
      'deliver c3->r0 invoke',
      'duplicate r0->r1 p2a',
      'deliver r0->r1 p2a',
      'deliver r0->r1 p2a',
      'drop r0->r2 p2a',
      'deliver r1->r0 p2b',
      'timer r0 heartbeat',
      'crash r1',
      'restart r1 wiped',
    ];
    const replay = replayScenario(commands.join('\n'), createMachine);
    if (!replay.ok) throw new Error(replay.reason);
    const [run] = replay.trace;
    if (run?.kind !== 'run') throw new Error('a trace begins with the record of its run');
    const { configuration } = run.preset;
    const told = commandsFromTrace(replay.trace, configuration, wholeTrace, guessSlotCauses);
    const lines = told.map((command) => formatMove(moveOfCommand(command, notationOf(configuration))));
    const first = lines.findIndex((line) => line.startsWith('propose'));
    expect(lines.slice(first)).toEqual([
      'propose c3 value=put a 1 filled=100',
      'deliver c3->r0 client-request put a 1…',
      'duplicate r0->r1 accept 1.r0 slot 0: put a 1…',
      'deliver r0->r1 accept 1.r0 slot 0: put a 1…',
      'deliver r0->r1 accept 1.r0 slot 0: put a 1…',
      'deliver r1->r0 accepted 1.r0 slot 0',
      'timer r0 heartbeat 1.r0',
      'crash r1',
      'restart r1 wiped',
    ]);
  });
});

test('a script lists all settings of a log cluster', () => {
  const words = 'replicas=5 joiners=1 clients=2 app=bank window=3 batch=2 snapshot-every=9 quorums=4+2 skip-slot=1';
  const layout = layoutOfScript({ clusterWords: words.split(' '), quirks: [] });
  expect(logClusterWords(layout).join(' ')).toBe(words);
  expect(layout.clients).toEqual([nodeId(6), nodeId(7)]);
});
