/** Rewording the screens changes no scenario and no lecture. Here all their words are written backwards. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, expect, test, vi } from 'vitest';
import { installationAt } from '../../src/cli/on-computer.js';
import { readLecture } from '../../src/cli/scenarios/lecture.js';
import { createMachine } from '../../src/protocols/machines.js';
import { compareReplay } from '../../src/sim/scenario/comparison.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { findMoment } from '../../src/views/diagram/moments.js';

const { screens, reworded } = vi.hoisted(() => {
  const screens = { areReworded: false };
  const backwards = (text: string): string => [...text].reverse().join('');
  const reword = (result: unknown): unknown => {
    if (typeof result === 'string') return backwards(result);
    const isSentence = typeof result === 'object' && result !== null && 'text' in result;
    return isSentence ? { ...result, text: reword(result.text) } : result;
  };
  /** These read what users type, and write nothing on a screen. */
  const parsers = ['parseMessageType', 'replaceMessageNames'];
  const reworded = async (load: () => Promise<object>) =>
    Object.fromEntries(
      Object.entries(await load()).map(([name, value]) => [
        name,
        typeof value !== 'function' || parsers.includes(name)
          ? value
          : (...inputs: unknown[]) => (screens.areReworded ? reword(value(...inputs)) : value(...inputs)),
      ]),
    );
  return { screens, reworded };
});

vi.mock('../../src/views/sentences/sentence.js', (load) => reworded(load));
vi.mock('../../src/views/diagram/row-text.js', (load) => reworded(load));
vi.mock('../../src/views/words/words.js', (load) => reworded(load));
vi.mock('../../src/views/words/log-words.js', (load) => reworded(load));
vi.mock('../../src/views/words/message-words.js', (load) => reworded(load));
vi.mock('../../src/views/words/recorded-words.js', (load) => reworded(load));
vi.mock('../../src/checker/blocked/obstacle-text.js', (load) => reworded(load));

const root = path.join(import.meta.dirname, '../..');
const installation = installationAt(pathToFileURL(path.join(root, 'src/main.tsx')).href);

beforeEach(() => {
  screens.areReworded = false;
});

function replayed(file: string) {
  const replay = replayScenario(readFileSync(path.join(root, file), 'utf8'), createMachine);
  if (!replay.ok) throw new Error(`${file}:${replay.line}: ${replay.reason}`);
  return replay;
}

test('the rewording reaches the event log', () => {
  const { trace } = replayed('gallery/forgets-promise.txt');
  expect(findMoment(trace, 'a3 restarts')).not.toBeNull();
  screens.areReworded = true;
  expect(findMoment(trace, 'a3 restarts')).toBeNull();
});

test.each([
  'gallery/forgets-promise.txt',
  'gallery/founds-alone.txt',
  'scenarios/log/a-wiped-replica-comes-back-as-a-new-member.txt',
  'scenarios/log/a-membership-change-waits-for-enough-new-members.txt',
  'scenarios/broadcast/a-late-acceptor-becomes-a-member.txt',
])('%s still passes', (file) => {
  screens.areReworded = true;
  expect(compareReplay(replayed(file)).passes).toBe(true);
});

async function eventsOf(name: string): Promise<readonly number[]> {
  const played = await readLecture(name, installation);
  if (!played.ok) expect.fail(played.reason);
  return played.lecture.steps.map(({ event }) => event);
}

test.each(['disk', 'duel', 'leader'])('the lecture %s stops at the same events', async (name) => {
  const events = await eventsOf(name);
  screens.areReworded = true;
  expect(await eventsOf(name)).toEqual(events);
});
