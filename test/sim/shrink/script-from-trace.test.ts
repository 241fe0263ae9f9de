/** Converts a trace to commands of a scenario: a scenario is played and traced, and the trace is converted back. */
import { describe, expect, test } from 'vitest';
import { decreeNumber } from '../../../src/paxos/ballot.js';
import { guessDecreeCauses } from '../../../src/protocols/decrees/lab/shrinker.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { notationOf } from '../../../src/protocols/scenarios.js';
import { moveOfCommand } from '../../../src/sim/shrink/manual-command.js';
import { formatMove } from '../../../src/sim/scenario/move.js';
import { commandsFromTrace, type TraceSelection } from '../../../src/sim/shrink/script-from-trace.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

const decree0: TraceSelection = { decree: decreeNumber(0), includesElection: false };
/** A client has proposed x, and all acceptors except a1 have promised. */
const prepared = ['propose c5 value=x', 'deliver c5->p0 request', 'deliver p0->a2 prepare', 'deliver p0->a3 prepare'];
const told = [
  'propose c5 value=x to=p0',
  'deliver c5->p0 request x',
  'deliver p0->a2 prepare 1.p0',
  'deliver p0->a3 prepare 1.p0',
];

/** Plays `commands`, converts the trace back to commands, and returns them as lines of a scenario. */
function taped(commands: readonly string[], focus = decree0, cluster = ''): readonly string[] {
  const replay = replayScenario([`cluster acceptors=3 clients=1 ${cluster}`, ...commands].join('\n'), createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  const [run] = replay.trace;
  if (run?.kind !== 'run') throw new Error('a trace begins with the record of its run');
  const { configuration } = run.preset;
  return commandsFromTrace(replay.trace, configuration, focus, guessDecreeCauses).map((command) =>
    formatMove(moveOfCommand(command, notationOf(configuration))),
  );
}

describe('commandsFromTrace', () => {
  test('returns the steps of the nodes, and omits messages that were lost or never delivered', () => {
    expect(taped([...prepared, 'drop a2->p0 promise', 'deliver a3->p0 promise'])).toEqual([
      ...told,
      'deliver a3->p0 promise 1.p0',
    ]);
  });

  test('omits a pause, and delivers the queued message at the time of the resume', () => {
    const paused = ['pause p0', 'deliver a2->p0 promise', 'crash a1', 'resume p0'];
    expect(taped([...prepared, ...paused])).toEqual([...told, 'crash a1', 'deliver a2->p0 promise 1.p0']);
  });

  test('duplicates a message that was received twice', () => {
    const twice = ['duplicate a2->p0 promise', 'deliver a2->p0 promise', 'deliver a2->p0 promise'];
    expect(taped([...prepared, ...twice])).toEqual([
      ...told,
      'duplicate a2->p0 promise 1.p0',
      'deliver a2->p0 promise 1.p0',
      'deliver a2->p0 promise 1.p0',
    ]);
  });

  test('converts one selected decree as decree 0, or all decrees with their numbers', () => {
    const later = ['open-decree 1', 'propose c5 value=y', 'deliver c5->p0 request y'];
    expect(taped([...prepared, ...later], { decree: decreeNumber(1), includesElection: false })).toEqual([
      'propose c5 value=y to=p0',
      'deliver c5->p0 request y',
    ]);
    expect(taped([...prepared, ...later], { decree: null, includesElection: false })).toEqual([
      ...told,
      'open-decree 1',
      'propose c5 value=y to=p0',
      'deliver c5->p0 request y in decree 1',
    ]);
  });

  test('returns a wiped restart if a node restarted with a different disk', () => {
    expect(taped(['crash a2', 'restart a2', 'crash a3', 'restart a3 wiped'])).toEqual([
      'crash a2',
      'restart a2',
      'crash a3',
      'restart a3 wiped',
    ]);
  });
});

describe('commandsFromTrace infers from the disk after a crash', () => {
  test('an unreported step that reached the disk, and leaves a copy of its message in flight', () => {
    const unseen = ['hold-disk a1', 'deliver p0->a1 prepare', 'crash a1 written', 'restart a1'];
    expect(taped([...prepared, ...unseen])).toEqual([
      ...told,
      'duplicate p0->a1 prepare 1.p0',
      'deliver p0->a1 prepare 1.p0',
      'crash a1',
      'restart a1',
    ]);
  });

  test('a ballot that a proposer had persisted but not yet sent', () => {
    const unseen = ['propose c5 value=x', 'hold-disk p0', 'deliver c5->p0 request', 'crash p0 written', 'restart p0'];
    expect(taped(unseen)).toEqual([
      'propose c5 value=x to=p0',
      'duplicate c5->p0 request x',
      'deliver c5->p0 request x',
      'crash p0',
      'restart p0',
    ]);
  });

  test('a promise that was sent before the sync, and whose write the crash lost', () => {
    const early = ['hold-disk a1', 'deliver p0->a1 prepare', 'deliver a1->p0 promise', 'crash a1', 'restart a1'];
    expect(taped([...prepared, ...early], decree0, 'quirk=answers-before-sync')).toEqual([
      ...told,
      'hold-disk a1',
      'deliver p0->a1 prepare 1.p0',
      'deliver a1->p0 promise 1.p0',
      'crash a1',
      'restart a1',
    ]);
  });
});
