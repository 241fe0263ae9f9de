/** Does the search of `:goto` in the background, for a run that is too long to be read between two frames. */
import { searchMoment } from '../timeline/moment-search.js';
import type { Timeline } from '../timeline/timeline.js';
import { goToEvent, missingMomentText } from './keys/time-keys.js';
import { startBackgroundSearch } from './search-and-scroll.js';
import type { Store } from './store.js';

/** Shows the event that `moment` describes, or says that there is none. Stops at Esc, or if the user leaves the run. */
export async function goToMoment(store: Store, timeline: Timeline, moment: string): Promise<void> {
  const search = searchMoment(timeline, moment, store.state.atEvent ?? 0);
  const progress = startBackgroundSearch(store, timeline, `Searching for "${moment}"`);
  let slice: IteratorResult<number, number | null> = { value: 0 };
  while (slice.done !== true) {
    progress.onProgress(slice.value);
    await new Promise((resolve) => void setImmediate(resolve));
    if (!progress.isWanted()) return;
    slice = search.next();
  }
  progress.end();
  const event = slice.value;
  if (event === null) store.dispatch({ type: 'say', text: missingMomentText(moment, timeline), tone: 'warning' });
  else store.dispatch({ type: 'key', effect: (state, facts) => goToEvent(state, facts, event) });
}
