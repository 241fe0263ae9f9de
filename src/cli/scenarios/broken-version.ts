/** Replays the scenario that makes a deliberately broken version of Paxos fail. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createMachine } from '../../paxos/machine.js';
import type { BugName } from '../../paxos/bugs.js';
import { recordedSession } from '../../recording/session.js';
import type { TraceRecord } from '../../schema/trace.js';
import { replayScenario } from '../../sim/scenario/replay.js';
import { endRecordOf } from '../../sim/scenario/verdict.js';
import type { OpenTargetResult } from '../../tui/runner.js';
import type { Installation } from '../basics/installation.js';
import { findBug, unknownBugText } from '../basics/quirk-words.js';

/** Replays the scenario of a broken version and opens its run in the dashboard. */
export async function openBrokenVersion(text: string, installation: Installation): Promise<OpenTargetResult> {
  const name = findBug(text);
  if (name === undefined) return { ok: false, reason: unknownBugText(text) };
  const { trace } = await replayBrokenVersion(name, installation);
  // A violation is expected here, so it is no reason to keep a recording.
  return { ok: true, session: recordedSession(trace), onViolation: () => {} };
}

/**
 * Replays the scenario that exposes a broken version of Paxos. Returns the trace, and the scenario's text with the
 * result of each command filled in.
 */
export async function replayBrokenVersion(
  name: BugName,
  { galleryFolder }: Installation,
): Promise<{ readonly text: string; readonly trace: readonly TraceRecord[] }> {
  const replay = replayScenario(await readFile(join(galleryFolder, `${name}.txt`), 'utf8'), createMachine);
  if (!replay.ok) throw new Error(`gallery/${name}.txt:${replay.line}: ${replay.reason}`);
  return { text: replay.text, trace: [...replay.trace, endRecordOf(replay.trace)] };
}
