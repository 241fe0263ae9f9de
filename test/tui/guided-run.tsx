/** Opens a lecture, a scenario or a broken version as the dashboard does, in a real store, and draws its screen. */
import { stripVTControlCharacters } from 'node:util';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { OpenTargetResult } from '../../src/tui/commands/content.js';
import { Store } from '../../src/tui/store.js';
import { feedOf, framedScreenOf, stateAt } from './scene.js';

export { installation } from '../source-installation.js';

/** The caller closes `store`. */
export function showRecords(records: readonly TraceRecord[], columns: number, rows: number) {
  const feed = feedOf(records);
  const initialState = stateAt(columns, rows, { nodeView: 'picture', openedTarget: null });
  const store = new Store({ initialState, now: () => 0, runCommand: () => {}, paint: () => {} });
  store.showRun(feed, { kind: 'recorded', mayControl: false, ownsProcesses: false, endReason: null });
  const press = (...names: readonly string[]): void =>
    store.handleKeyPresses(names.map((name) => ({ type: 'key', name, text: null })));
  const styled = (): readonly string[] => framedScreenOf(store.state, feed, store.facts, store.panes);
  return { store, press, styled, screen: (): readonly string[] => styled().map(stripVTControlCharacters) };
}

export async function showGuided(opened: OpenTargetResult, columns: number, rows: number) {
  if (!opened.ok || !('session' in opened) || opened.guide === undefined) throw new Error('expected a guided run');
  const { session, guide } = opened;
  const records: TraceRecord[] = [];
  await new Promise<void>((resolve) =>
    session.subscribe((batch) => {
      for (const record of batch) records.push(record);
      if (batch.at(-1)?.kind === 'end') resolve();
    }),
  );
  await session.close();
  const shown = showRecords(records, columns, rows);
  shown.store.dispatch({ type: 'guided', guide });
  return { ...shown, guide };
}
