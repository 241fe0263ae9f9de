/** paxos-tui why FILE [DECREE]: explains why a value was chosen, or why a decree is undecided. */
import { maxOf } from '../../collections/long-lists.js';
import { DecisionCertifier } from '../../checker/certificate/certificate.js';
import { FinalBlockedReason } from '../../checker/blocked/blocked-reason.js';
import { createJudge } from '../../checker/judge.js';
import type { Verdict } from '../../checker/verdict/verdict.js';
import { type Decree, decreeNumber } from '../../paxos/ballot.js';
import { isHosted, decisionUnitOf } from '../../paxos/configuration.js';
import { protocolChecksOf } from '../../protocols/checkers.js';
import { protocolOf } from '../../protocols/layouts.js';
import { firstDecree } from '../../schema/preset.js';
import type { RunStartRecord, TraceRecord } from '../../schema/trace.js';
import { printable } from '../../views/words/printable.js';
import { exitCodes } from '../basics/exit-codes.js';
import { readWithProgress } from '../output/read-with-progress.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { type DecisionReport, formatDecisionReport, reportColumns } from '../output/why-lines.js';
import { ownCommand } from '../../system/own-command.js';

export async function runWhyCommand(file: string, decreeText: string | null, isJson: boolean): Promise<number> {
  const asked = decreeText === null ? null : parseDecree(decreeText);
  if (decreeText !== null && asked === null)
    return exitWithUsageError(`expected the number of the decision to explain (0 or greater), found "${decreeText}"`);
  const decisionSearch = new DecisionSearch(asked);
  const summary = await readWithProgress(file, (record) => {
    const problem = record.kind === 'run' ? explanationProblem(record) : null;
    if (problem === null) decisionSearch.fold(record);
    return problem;
  });
  if (!summary.ok) return exitWithUsageError(summary.reason);
  if (summary.missingEndRecord !== null) {
    printNotice(`${file}: the end of the recording is missing`);
    decisionSearch.fold(summary.missingEndRecord);
  }
  const { run, certifier, finalReason, last, verdict } = decisionSearch.result();
  if (asked !== null && asked > last) {
    const place = decisionUnitOf(run.preset.configuration);
    return exitWithUsageError(`${file}: there is no ${place} ${asked}; ${decreeRangeText(place, last)}`);
  }
  const decree = asked ?? certifier.lastDecided() ?? last;
  const certificates = certifier.certificatesOf(decree);
  const isDecided = certificates.length > 0;
  const progress = isDecided ? null : certifier.progressOf(decree);
  const answer: DecisionReport = {
    decree,
    state: isDecided ? 'decided' : 'undecided',
    certificates,
    ...(verdict.lostDisks === undefined ? {} : { lostDisks: verdict.lostDisks }),
    violations: verdict.violations,
    unknown: verdict.unknown,
    obstacle: isDecided ? null : finalReason.reasonText(progress),
    progress,
  };
  process.stdout.write(isJson ? `${JSON.stringify(answer)}\n` : formatReport(answer, run));
  return exitCodeOf(verdict, isDecided, run);
}

function parseDecree(text: string): Decree | null {
  return /^\d{1,9}$/.test(text) ? decreeNumber(Number(text)) : null;
}

/** Returns why this run's decisions cannot be explained, or null. The caller prints the text after the file's path. */
function explanationProblem({ preset }: RunStartRecord): string | null {
  if (isHosted(preset.configuration)) {
    return (
      ': paxos-tui cannot explain the decisions of your own programs. ' +
      `To check the answers that your programs gave to the clients, use "${ownCommand} check"`
    );
  }
  if (protocolChecksOf(preset.configuration).certificates === undefined)
    return `: paxos-tui cannot explain the decisions of the protocol "${protocolOf(preset.configuration)}"`;
  const { trace = 'steps' } = preset;
  return trace === 'steps'
    ? null
    : `: this recording has too little detail for an explanation (trace=${trace}); ` +
        'record again with --set trace=steps';
}

/**
 * Finds the explanation of a decision. Records are read one by one and not kept, so a file may be larger than the
 * memory.
 */
class DecisionSearch {
  readonly #certifier: DecisionCertifier;
  readonly #judge = createJudge();
  readonly #finalReason: FinalBlockedReason;
  #run: RunStartRecord | null = null;
  #last: Decree = firstDecree;

  constructor(asked: Decree | null) {
    this.#certifier = new DecisionCertifier(asked);
    this.#finalReason = new FinalBlockedReason(asked);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#run = record;
    this.#finalReason.fold(record);
    this.#certifier.fold(record);
    this.#judge.fold(record);
    this.#last = decreeNumber(Math.max(this.#last, highestDecreeIn(record)));
  }

  result() {
    if (this.#run === null) throw new Error('the recording lacks its first line, which describes the run');
    return {
      run: this.#run,
      certifier: this.#certifier,
      finalReason: this.#finalReason,
      last: this.#last,
      verdict: this.#judge.verdict(),
    };
  }
}

/** Returns the highest decree or slot number that the record starts or applies; `firstDecree` if there is none. */
function highestDecreeIn(record: TraceRecord): number {
  if (record.kind === 'decree') return record.decree;
  if (record.kind !== 'step') return firstDecree;
  const applied = record.effects.map((effect) => (effect.type === 'applied' ? effect.decree : firstDecree));
  return maxOf([firstDecree, record.input.type === 'open-decree' ? record.input.decree : firstDecree, ...applied]);
}

const decreeRangeText = (place: string, last: Decree): string =>
  last === firstDecree
    ? `the run has only ${place} ${firstDecree}`
    : `the run's ${place}s are numbered ${firstDecree} to ${last}`;

function formatReport(answer: DecisionReport, { preset }: RunStartRecord): string {
  const lines = formatDecisionReport(answer, preset.configuration, reportColumns());
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function exitCodeOf(verdict: Verdict, isDecided: boolean, { preset }: RunStartRecord): number {
  if (verdict.state === 'violated') return exitCodes.propertyViolated;
  if (!isDecided && preset.expect.outcome === 'decided') return exitCodes.notInTime;
  return verdict.state === 'unknown' ? exitCodes.verdictUnknown : exitCodes.success;
}
