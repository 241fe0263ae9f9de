/** Loads the recording of `--steps`. It is only data: whatever file it names is never loaded. */
import { readRecording } from '../../../recording/read.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { readSchedule, type Schedule } from '../lab/schedule.js';

export async function loadSchedule(
  path: string,
  protocol: UserProtocol,
): Promise<{ readonly ok: true; readonly schedule: Schedule } | { readonly ok: false; readonly reason: string }> {
  const recording = await readRecording(path);
  if (!recording.ok) return recording;
  const schedule = readSchedule(recording.records, protocol);
  return typeof schedule === 'string' ? { ok: false, reason: `${path} ${schedule}` } : { ok: true, schedule };
}
