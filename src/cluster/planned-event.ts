/** Carries out a fault that a preset has planned for a live cluster, and tells of it in the log. */
import { actionCommandText } from '../faults/grammar/fault-command.js';
import { namedNodesIn } from '../faults/grammar/fault-grammar.js';
import type { Preset, TimedEvent } from '../schema/preset.js';
import type { ClusterControl } from './control.js';
import type { Journal } from './run/journal.js';

type ClusterParts = { readonly preset: Preset; readonly control: ClusterControl; readonly journal: Journal };

/** Logs a warning if the event is impossible, for example because the user has already killed the node. */
export async function performPlannedEvent(
  { action, atMs }: TimedEvent,
  { preset, control, journal }: ClusterParts,
): Promise<void> {
  const actionText = actionCommandText(action, namedNodesIn(preset.configuration));
  const plan = `at ${atMs} ms: ${actionText}`;
  journal.note('info', `at ${atMs} ms, as planned in the preset: ${actionText}`);
  const answer = await control.perform(action);
  if (!answer.ok) journal.note('warning', `a planned fault (${plan}) could not be carried out: ${answer.reason}`);
}
