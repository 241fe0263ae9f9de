/** Creates playgrounds for tests, either from the text of a scenario or with fresh nodes. */
import { createMachine } from '../../../src/protocols/machines.js';
import type { Playground } from '../../../src/schema/playground.js';
import { createPlayground } from '../../../src/sim/play/create-playground.js';
import { parseScript } from '../../../src/sim/play/script.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

export const fiveFriends = 'cluster friends=Amy,Ben,Cal,Dan,Eva';

/** Creates a playground from a scenario, as `play FILE` does. */
export function playgroundOf(text: string, title = 'play'): Playground {
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  return createPlayground({ title, script: parseScript(text, replay.blocks), createMachine });
}

/** Creates a playground and plays these commands. Throws if a command is refused. */
export function playedFreely(cluster: string, ...commands: readonly string[]): Playground {
  const playground = playgroundOf(`${cluster}\n`);
  for (const command of commands) {
    const refusal = playground.playCommand(command);
    if (refusal !== null) throw new Error(`${command}: ${refusal}`);
  }
  return playground;
}
