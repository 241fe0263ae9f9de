/** Builds the `--set` overrides that switch a replicated log's preset to another app. */
import type { AppName } from '../paxos/settings/app.js';
import { customApp } from '../paxos/log/apps/custom.js';

/**
 * Returns the `--set` overrides that make a preset run `app`. For a user's own state machine (`custom`), they also:
 * - replace the clients' commands, which were written for a built-in app;
 * - make snapshots frequent, because replicas check for divergence at each snapshot.
 */
export function appSettings(app: AppName | undefined): readonly string[] {
  if (app === undefined) return [];
  if (app !== 'custom') return [`app=${app}`];
  const { commands = [] } = customApp()?.stateMachine ?? {};
  const client = commands.length === 0 ? {} : { lanes: [commands] };
  const title = 'title=Replicas of your own state machine';
  return [title, 'app=custom', 'snapshot-every=4', `clients=${JSON.stringify([client, client])}`];
}
