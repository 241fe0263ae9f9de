/** One seed of the sweep of a user's protocol, as a thread runs it. */
import type { ExpectationState, Verdict } from '../../../checker/verdict/verdict.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { ProtocolFaults } from '../lab/protocol-faults.js';
import type { ProtocolRun } from '../lab/run-protocol.js';
import { firstDifference, isFailure, runInMode } from '../lab/search.js';
import type { TraceRecord } from '../../../schema/trace.js';
import type { RunMode } from '../../../sim/seeds/run-seed.js';
import type { SeedsReport } from '../../../sim/seeds/seeds.js';
import { loadUserModule } from '../../../system/user-module.js';
import { watchdog } from '../../../system/watchdog.js';
import type { RunCounts } from './protocol-counts.js';

export type ProtocolTask = {
  readonly file: string;
  readonly seed: number;
  readonly modes: readonly RunMode[];
  readonly given: ProtocolFaults;
  /** Whether each run is done twice, and what it means if the two differ. */
  readonly repetition: 'none' | 'warns' | 'fails';
};

export type ProtocolFailure = {
  readonly seed: number;
  readonly mode: RunMode;
  readonly verdict: Verdict;
  readonly outcome: ExpectationState;
  /** Set if the seed fails because its two runs differ. It is a sentence with the first step that differs. */
  readonly difference: string | null;
};

/** The warnings that this thread has reported. A text may hold data, so there could be ever new ones. */
const warned = new Set<string>();
const warningsMax = 20;

let protocol: UserProtocol | null = null;

export function runProtocolTask({ file, seed, modes, given, repetition }: ProtocolTask): SeedsReport<ProtocolFailure> {
  protocol ??= loadUserModule(file) as UserProtocol;
  const setup = { protocol, name: file, seed, watchdog };
  const sightings: RunCounts = { swarm: 0, strokes: 0, undecided: 0, unchecked: 0 };
  const warnings: { [topic: string]: string } = {};
  const failures: ProtocolFailure[] = [];
  let events = 0;
  for (const mode of modes) {
    const run = runInMode(setup, mode, given);
    const { verdict, outcome } = run;
    events += run.events;
    sightings[mode === 'strokes' ? mode : 'swarm']++;
    if (!run.hasDecision) sightings.undecided++;
    if (verdict.state === 'unknown') sightings.unchecked++;
    for (const text of run.warnings) if (warned.size < warningsMax && warned.add(text)) warnings[text] = text;
    const isFailed = isFailure(setup, mode, run);
    const differing = isFailed || repetition === 'none' ? null : firstDifference(run, runInMode(setup, mode, given));
    const difference = differing === null ? null : differenceText(seed, differing, run);
    if (difference !== null && repetition === 'warns') warnings.determinism ??= difference;
    else if (isFailed || difference !== null) {
      failures.push({ seed, mode, verdict, outcome, difference });
      break;
    }
  }
  const repeated = repetition === 'none' ? 0 : 1;
  return { seeds: 1, events, fewestEvents: events, decrees: 0, repeated, failures, sightings, warnings };
}

function differenceText(seed: number, record: TraceRecord, { configuration }: ProtocolRun): string {
  const time = `${(record.atMs / 1000).toFixed(3)} s`;
  const what = { boot: 'starts', timer: 'handles a timer', message: 'handles a message' };
  const type = record.kind === 'step' ? record.input.type : null;
  const step =
    record.node !== null && (type === 'boot' || type === 'timer' || type === 'message')
      ? `, when ${configuration.names?.[record.node]} ${what[type]}`
      : '';
  return (
    `the protocol is not deterministic: two runs of seed ${seed} first differ at ${time}${step}. ` +
    'Keep all state in the nodes, and use host.random() and host.now() for chance and time'
  );
}
