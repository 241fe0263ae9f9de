/** Replays the scenario that makes a deliberately broken version of Paxos fail. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createMachine } from '../../protocols/machines.js';
import type { BugName } from '../../paxos/bugs.js';
import type { TraceRecord } from '../../schema/trace.js';
import { parseScript, type ScenarioScript } from '../../sim/play/script.js';
import { replayScenario } from '../../sim/scenario/replay.js';
import { endRecordOf } from '../../sim/scenario/verdict.js';
import type { Installation } from '../basics/installation.js';

/**
 * Replays the scenario that exposes a broken version of Paxos. Returns the trace, the scenario's commands, and its text
 * with the result of each command filled in.
 */
export async function replayBrokenVersion(
  name: BugName,
  { galleryFolder }: Installation,
): Promise<{ readonly text: string; readonly script: ScenarioScript; readonly trace: readonly TraceRecord[] }> {
  const text = await readFile(join(galleryFolder, `${name}.txt`), 'utf8');
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(`gallery/${name}.txt:${replay.line}: ${replay.reason}`);
  return {
    text: replay.text,
    script: parseScript(text, replay.blocks),
    trace: [...replay.trace, endRecordOf(replay.trace)],
  };
}
