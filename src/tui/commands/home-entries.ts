/** Keeps the entries of the home screen up to date. */
import type { HomeEntry } from '../state/menu.js';
import type { CommandContext } from './context.js';

const clusterCheckIntervalMs = 2_000;

/**
 * Reloads the home screen's entries, such as scenarios, deliberately broken versions of Paxos, and recordings. This
 * runs each time the home screen opens, once the screen is visible.
 */
export async function refreshHomeEntries({ store, loadHomeEntries, onError }: CommandContext): Promise<void> {
  try {
    store.dispatch({ type: 'offered', entries: await loadHomeEntries() });
  } catch (error) {
    onError(error);
  }
}

/** Reloads the open home screen whenever a cluster in another terminal has started or ended. */
export async function watchRunningClusters(context: CommandContext): Promise<void> {
  const { store, listRunningClusters } = context;
  if (listRunningClusters === undefined) return;
  while (!context.isQuitting) {
    if (store.state.screen === 'home' && store.state.home.isLoaded) {
      const running = await listRunningClusters();
      if (clusterUrls(running) !== clusterUrls(store.state.home.entries)) await refreshHomeEntries(context);
    }
    await new Promise((resolve) => setTimeout(resolve, clusterCheckIntervalMs).unref());
  }
}

const clusterUrls = (entries: readonly HomeEntry[]): string =>
  entries.flatMap(({ target }) => (target.type === 'cluster' ? target.url : [])).join();
