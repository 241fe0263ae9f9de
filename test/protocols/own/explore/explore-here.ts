/** Explores a protocol in this thread, as `explore FILE` does. */
import type { UserProtocol } from '../../../../src/protocols/own/core/user-protocol.js';
import type { GivenBounds } from '../../../../src/protocols/own/lab/explore/file-bounds.js';
import { FileSearch, type SearchEvent } from '../../../../src/protocols/own/lab/explore/file-search.js';
import type { CodeWatch } from '../../../../src/protocols/own/lab/explore/node-graph.js';
import type { ProtocolRun } from '../../../../src/protocols/own/lab/run-protocol.js';
import { lacksReturn } from '../../../../src/system/object-state/function-text.js';
import { sharedObjectsOf } from '../../../../src/system/object-state/shared-objects.js';
import { StateWriter } from '../../../../src/system/object-state/state-writer.js';
import { runUserCode } from '../../../../src/system/user-code.js';

export type Explored = {
  readonly end: 'complete' | 'violated' | 'unknown' | 'full';
  /** The violation, or why the result is unknown. */
  readonly text: string | null;
  readonly run: ProtocolRun | null;
  readonly search: FileSearch;
};

export const noBounds: GivenBounds = { crashes: null, timeouts: null, timeoutsByName: new Map() };

export function watchOf(protocol: UserProtocol, takeReading: CodeWatch['takeReading'] = () => null): CodeWatch {
  // A test file reaches the whole test runner.
  const writer = new StateWriter(sharedObjectsOf([protocol.create, protocol], 10));
  return {
    stateOf: writer.write.bind(writer),
    fieldsOf: writer.fieldsOf.bind(writer),
    lacksReturn,
    noteStart: writer.noteStart.bind(writer),
    takeReading,
  };
}

export function exploreProtocol(
  protocol: UserProtocol,
  given: Partial<GivenBounds> = {},
  statesMax = 1_000_000,
  watch = watchOf(protocol),
): Explored {
  const setup = { protocol, name: 'test.mjs', seed: 1, watchdog: runUserCode };
  const search = new FileSearch(setup, watch, { ...noBounds, ...given });
  while (search.states <= statesMax) {
    const event = nextEvent(search, statesMax);
    if (event?.type === 'unexplorable') return { end: 'unknown', text: event.reason, run: null, search };
    if (event?.type === 'exhausted') {
      const text = search.graph.doubt ?? search.unconfirmed;
      return { end: text === null ? 'complete' : 'unknown', text, run: null, search };
    }
    const run = event?.type === 'find' ? search.confirm(event)?.run : undefined;
    if (run === undefined) continue;
    const [violation] = run.verdict.violations;
    const text = violation?.text ?? run.verdict.unknown[0] ?? null;
    return { end: violation === undefined ? 'unknown' : 'violated', text, run, search };
  }
  return { end: 'full', text: null, run: null, search };
}

function nextEvent(search: FileSearch, statesMax: number): SearchEvent | null {
  let event: SearchEvent | null = null;
  const advance = (): boolean => {
    event = search.advance();
    return event === null && search.states <= statesMax;
  };
  if (runUserCode(advance, 600_000, () => {}) !== 'done') throw new Error('the search stands still');
  return event;
}
