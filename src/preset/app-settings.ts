/** Builds the `--set` overrides that switch a replicated log's preset to another app. */
import type { AppName } from '../paxos/settings/app.js';
import { customApp } from '../protocols/log/core/apps/custom.js';

/**
 * Returns the `--set` overrides that make a preset run `app`.
 *
 * A user's own state machine (`custom`) needs two more changes:
 * - The clients get new commands, since the preset's commands are for a built-in app.
 * - The replicas take frequent snapshots, since comparing snapshots reveals replicas that have diverged.
 */
export function appSettings(app: AppName | undefined): readonly string[] {
  if (app === undefined) return [];
  if (app !== 'custom') return [`app=${app}`];
  const { commands = [] } = customApp()?.stateMachine ?? {};
  const client = commands.length === 0 ? {} : { lanes: [commands] };
  const title = 'title=Replicas of your own state machine';
  return [title, 'app=custom', 'snapshot-every=4', `clients=${JSON.stringify([client, client])}`];
}
