/**
 * The playground's three example scenarios, case-1.txt to case-3.txt. Each must replay to the output stored in its
 * file, and end with the outcome that it demonstrates.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import type { PlayState } from '../../../src/schema/playground.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { playgroundOf } from './tables.js';

const folder = join(import.meta.dirname, '../../../scenarios/playground');
const names = readdirSync(folder).sort();
const textOf = (name: string): string => readFileSync(join(folder, name), 'utf8');

function walked(name: string): PlayState {
  const playground = playgroundOf(textOf(name), name);
  while (playground.state().scenarioProgress?.nextCommand != null) expect(playground.playNextStep()).toBeNull();
  return playground.state();
}

test('the playground has three cases', () => expect(names).toEqual(['case-1.txt', 'case-2.txt', 'case-3.txt']));

test.each(names)('%s is as written', async (name) => {
  const replay = replayScenario(textOf(name), createMachine);
  if (!replay.ok) throw new Error(`${name}:${replay.line}: ${replay.reason}`);
  await expect(replay.text).toMatchFileSnapshot(join(folder, name));
});

describe('the outcome', () => {
  test.each([
    ['case-1.txt', '1.Amy = Oppenheimer', ['Amy', 'Ben', 'Cal', 'Dan', 'Eva']],
    ['case-2.txt', '1.Eva = Oppenheimer', ['Amy', 'Eva']],
    ['case-3.txt', '1.Eva = Barbie', ['Eva']],
  ])('%s: %s is chosen, and %j have learned it', (name, proposal, knowers) => {
    expect(walked(name)).toMatchObject({
      chosenValues: [{ proposal, learnedBy: knowers }],
      verdict: { state: 'holds' },
      isUnsaved: false,
    });
  });

  test('in case 3 Amy, who tries again, must propose what Eva got chosen', () => {
    const playground = playgroundOf(textOf('case-3.txt'));
    while (playground.state().scenarioProgress?.nextCommand != null) playground.playNextStep();
    for (const command of ['timer Amy back-off', 'deliver all prepare', 'deliver all promise']) {
      expect(playground.playCommand(command)).toBeNull();
    }
    expect(playground.state().playedCommands.at(-1)?.explanation.join(' ')).toContain(
      "Amy must propose Barbie (Eva's value)",
    );
    expect(playground.state().scenarioProgress).toBeNull();
  });
});

test('every step of a case has an explanation in whole sentences', () => {
  for (const name of names) {
    for (const { command, explanation } of walked(name).playedCommands) {
      expect(explanation.length, `${name}: ${command}`).toBeGreaterThan(0);
      expect(
        explanation.every((sentence) => sentence.endsWith('.')),
        `${name}: ${command}`,
      ).toBe(true);
    }
  }
});
