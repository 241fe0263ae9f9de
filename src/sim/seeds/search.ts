/**
 * The search over seeds, behind `sim --seeds` and the library: which seed comes next, which are repeated, where the
 * search stops, and what it has shown. The caller runs the seeds, in this thread or in several.
 */
import type { Verdict } from '../../checker/verdict/verdict.js';
import type { SeedRange } from '../../system/seed.js';
import { formatThousands } from '../../views/words/words.js';
import { addReports, emptyReport, type Repetition, type Seeded, type SeedsReport } from './seeds.js';

export type SeedSearchOptions<Failure> = SeedRange & {
  readonly keepGoing: boolean;
  /** Called with the result of each seed that counts, in the order of the seeds. */
  onSeed?(seed: number, report: SeedsReport<Failure>): void;
};

/** Results may arrive in any order, but count in the order of the seeds. So no result depends on the number of cores. */
export class SeedSearch<Failure extends Seeded> {
  #report: SeedsReport<Failure> = emptyReport;
  #next: number;
  #last: number;
  readonly #reportsAhead = new Map<number, SeedsReport<Failure>>();

  constructor(private readonly options: SeedSearchOptions<Failure>) {
    this.#next = options.first;
    this.#last = options.last;
  }

  /** The sum of the seeds from the first on, without a gap. */
  get report(): SeedsReport<Failure> {
    return this.#report;
  }

  get isOver(): boolean {
    return this.#firstUncounted() > this.#last;
  }

  /** Returns null if no seed is left to start. */
  takeSeed(): number | null {
    return this.#next <= this.#last ? this.#next++ : null;
  }

  add(seed: number, report: SeedsReport<Failure>): void {
    if (report.failures.length > 0 && !this.options.keepGoing) this.#last = Math.min(this.#last, seed);
    this.#reportsAhead.set(seed, report);
    while (!this.isOver) {
      const due = this.#firstUncounted();
      const counted = this.#reportsAhead.get(due);
      if (counted === undefined) return;
      this.#reportsAhead.delete(due);
      this.#report = addReports(this.#report, counted);
      this.options.onSeed?.(due, counted);
    }
  }

  #firstUncounted(): number {
    return this.options.first + this.#report.seeds;
  }
}

export function searchInThisThread<Failure extends Seeded>(
  options: SeedSearchOptions<Failure>,
  run: (seed: number) => SeedsReport<Failure>,
): SeedsReport<Failure> {
  const search = new SeedSearch(options);
  for (let seed = search.takeSeed(); seed !== null; seed = search.takeSeed()) search.add(seed, run(seed));
  return search.report;
}

/** A few seeds suffice to notice `Math.random()`, and the search keeps its speed. */
const defaultRepeatEvery = 50;

/** By default the first seed is among those repeated, so that a short search repeats one too. 0 repeats none. */
export function repetitionOf(seed: number, { first }: SeedRange, repeatEvery?: number): Repetition {
  if (repeatEvery === undefined) return (seed - first) % defaultRepeatEvery === 0 ? 'warns' : 'none';
  return repeatEvery > 0 && seed % repeatEvery === 0 ? 'fails' : 'none';
}

export const seedCountOf = ({ first, last }: SeedRange): number => last - first + 1;

/** Returns null if all seeds of the range have run. */
export function endedEarlyText(seedsRun: number, range: SeedRange): string | null {
  const asked = seedCountOf(range);
  if (seedsRun >= asked) return null;
  const all = `${formatThousands(asked)} ${asked === 1 ? 'seed' : 'seeds'}`;
  return `the search ended after ${formatThousands(seedsRun)} of ${all}`;
}

/** A verdict cannot hold in spite of a doubt, as when some seeds of a search never ran. */
export function doubtedVerdict(verdict: Verdict, doubt: string | null): Verdict {
  if (doubt === null || verdict.state !== 'holds') return verdict;
  return { ...verdict, state: 'unknown', unknown: [doubt] };
}

/** The failure to show: the first violation, or else the first of any kind. */
export const worstFailure = <Failure>(
  failures: readonly Failure[],
  verdictOf: (failure: Failure) => Verdict,
): Failure | undefined => failures.find((failure) => verdictOf(failure).state === 'violated') ?? failures[0];
