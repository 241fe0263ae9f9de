/** A forked view continues in the same way as its original. */
// @module-tag slow
import { expect, test } from 'vitest';
import { BlockedReason } from '../../src/checker/blocked/blocked-reason.js';
import { createMachine } from '../../src/protocols/machines.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { createMessagesView } from '../../src/views/trace/messages.js';
import { verdictAlone } from '../sim/judged.js';
import { testSeeds } from '../seeds.js';

/** The number of records that a fork processes before the next fork is taken. */
const stretch = 29;
const linesMax = 200;

async function presetNamed(name: string): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides: [] });
  if (!loaded.ok) expect.fail(loaded.reason);
  return loaded.preset;
}

/** Returns run3 with clients that have no value. This allows states in which nothing has been submitted yet. */
async function silentRun3(): Promise<Preset> {
  const preset = await presetNamed('run3');
  return { ...preset, clients: preset.clients.map((client) => ({ ...client, value: null })) };
}

function swarm(preset: Preset, seed: number): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  runWithRandomFaults({ preset, seed, createMachine, onRecord: (record) => records.push(record) }, verdictAlone);
  return records;
}

test.each([
  ['run2', () => presetNamed('run2')],
  ['duel', () => presetNamed('duel')],
  ['run3 without values', silentRun3],
])('a fork matches its original in %s with random faults', async (_, load) => {
  const preset = await load();
  for (const seed of testSeeds(2)) {
    const whole = {
      obstacles: new BlockedReason(),
      log: createEventLog(linesMax),
      messages: createMessagesView(linesMax),
    };
    let fork = whole;
    for (const [index, record] of swarm(preset, seed).entries()) {
      if (index % stretch === 0) {
        expectAlike(fork, whole);
        const { obstacles, log, messages } = whole;
        fork = { obstacles: obstacles.fork(), log: log.fork(), messages: messages.fork() };
      }
      for (const { obstacles, log, messages } of fork === whole ? [whole] : [whole, fork]) {
        obstacles.fold(record);
        log.fold(record);
        messages.fold(record);
      }
      expect(fork.obstacles.reasonText()).toBe(whole.obstacles.reasonText());
    }
  }
});

type Folds = {
  readonly obstacles: BlockedReason;
  readonly log: ReturnType<typeof createEventLog>;
  readonly messages: ReturnType<typeof createMessagesView>;
};

function expectAlike(fork: Folds, whole: Folds): void {
  expect({ ...fork.obstacles.view }).toEqual({ ...whole.obstacles.view });
  expect(fork.log.lines).toEqual(whole.log.lines);
  expect(fork.messages.messages).toEqual(whole.messages.messages);
  expect([fork.log.dropped, fork.messages.dropped]).toEqual([whole.log.dropped, whole.messages.dropped]);
}
