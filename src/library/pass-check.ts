/** Whether a pass in the simulator holds for real processes, each of which has the module's variables for itself. */
import { isDeepStrictEqual } from 'node:util';
import { getOrAdd } from '../collections/update.js';
import {
  type InCopy,
  type ProtocolFailure,
  type ProtocolRun,
  type ProtocolSeed,
  type ProtocolSetup,
  runTrial,
  sampleLives,
} from '../protocols/own/lab/service.js';
import { doubtedVerdict } from '../sim/seeds/search.js';
import { watchOutsideReadings } from '../system/outside-readings.js';
import { watchedForReadings } from '../system/user-code.js';
import { type CopySource, inCopiesOf } from './protocol-copies.js';

type Setup = Omit<ProtocolSetup, 'seed'>;

/** With the real clock or real randomness, no step needs to repeat, so `unknown` is null. */
type FileCheck = { readonly unknown: string | null; readonly readsOutside: boolean };

const unchecked: FileCheck = { unknown: null, readsOutside: false };
const checksByCode = new Map<string, FileCheck>();

export class PassCheck {
  /** Whether the first run that differed from its repetition reads the real clock or real randomness. */
  #isDifferenceExcused: boolean | undefined;

  /** `copies` is null if only the caller can load the protocol. */
  constructor(
    private readonly setup: Setup,
    private readonly copies: CopySource | null,
    private readonly warn: (text: string) => void,
  ) {}

  /** Returns why a pass is unknown, or null if it stands. */
  doubt(): string | null {
    return this.#fileCheck().unknown;
  }

  /** Returns the run, with the verdict unknown if it holds but cannot stand. */
  judged(run: ProtocolRun): ProtocolRun {
    return run.verdict.state === 'holds' ? { ...run, verdict: doubtedVerdict(run.verdict, this.doubt()) } : run;
  }

  /** Like `doubt`, for a search. `differing` is a run that went another way when it was repeated. */
  doubtOfSearch(differing: ProtocolFailure | undefined, runsOf: (seed: number) => ProtocolSeed): string | null {
    const { unknown, readsOutside } = this.#fileCheck();
    if (unknown !== null || readsOutside || differing === undefined) return unknown;
    this.#isDifferenceExcused ??= runReadsOutside(this.setup, differing, runsOf(differing.seed));
    return this.#isDifferenceExcused ? null : differing.difference;
  }

  #fileCheck(): FileCheck {
    const { setup, copies, warn } = this;
    if (copies === null) return unchecked;
    return getOrAdd(checksByCode, JSON.stringify(copies.code.digests), () =>
      checkFile(setup, inCopiesOf(copies, warn)),
    );
  }
}

/** The runs are done in this thread, since a second copy would take as long as all the rest. */
function checkFile(setup: Setup, inCopy: InCopy): FileCheck {
  const repeated = inCopy('repeatLives', sampleLives(setup));
  if (!repeated.ok) return unchecked;
  if (repeated.hasReadOutside || repeated.difference === null)
    return { unknown: null, readsOutside: repeated.hasReadOutside };
  // The caller may have configured its module, as through a global. So only a difference between copies counts.
  const sampled = inCopy('sampleLives');
  if (!sampled.ok) return unchecked;
  const first = inCopy('repeatLives', sampled.lives);
  if (!first.ok) return unchecked;
  // Randomness may also come unseen, as through `crypto.subtle` while the file loads.
  const readsOutside = !isDeepStrictEqual(first, inCopy('repeatLives', sampled.lives));
  return { unknown: readsOutside ? null : (first.difference?.text ?? null), readsOutside };
}

function runReadsOutside(setup: Setup, run: ProtocolFailure, how: ProtocolSeed): boolean {
  const readings = watchOutsideReadings();
  try {
    const { watchdog, hasRead } = watchedForReadings(readings);
    runTrial({ ...setup, seed: run.seed, watchdog }, run, how);
    return hasRead();
  } finally {
    readings.close();
  }
}
