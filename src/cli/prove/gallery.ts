/** paxos-tui gallery [NAME]: lists the broken versions of Paxos, or shows how one of them violates safety. */
import { FinalBlockedReason } from '../../checker/blocked/blocked-reason.js';
import { DecisionCertifier } from '../../checker/certificate/certificate.js';
import { createJudge } from '../../checker/judge.js';
import { galleries } from '../../protocols/galleries.js';
import { firstDecree } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { brokenVersionOf, allBrokenVersions } from '../../sim/gallery/broken-versions.js';
import type { BrokenVersion } from '../../sim/gallery/gallery.js';
import { reportedDecreeOf } from '../../timeline/evidence.js';
import { formatQuantity } from '../../views/words/words.js';
import { printable } from '../../views/words/printable.js';
import { exitCodes } from '../basics/exit-codes.js';
import { replayBrokenVersion } from '../scenarios/broken-version.js';
import { isHeadless } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import { findBug, unknownBugText } from '../basics/quirk-words.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';
import { type DecisionReport, formatDecisionReport, indentText, reportColumns } from '../output/why-lines.js';
import { ownCommand } from '../../system/own-command.js';

export function listGallery(options: RunOptions): number {
  if (options.json === true) {
    const told = allBrokenVersions.map(({ name, sentence, breaks, known }) => ({ name, sentence, breaks, known }));
    process.stdout.write(`${JSON.stringify(told)}\n`);
    return exitCodes.success;
  }
  const columns = reportColumns();
  const sections = (kind: string, isClassic: boolean): readonly string[] =>
    galleries.flatMap(({ heading, versions, classicBugs }) => {
      const lines = versions
        .filter(({ name }) => classicBugs.includes(name) === isClassic)
        .flatMap(({ name, sentence }) => [name, ...indentText(sentence, columns)]);
      const title = `${heading}: ${kind}`;
      return lines.length === 0 ? [] : [title, '-'.repeat(title.length), ...lines, ''];
    });
  printLines([
    ...sections('the classic bugs', true),
    ...sections('bugs in what paxos-tui adds to the papers', false),
    `${formatQuantity(allBrokenVersions.length, 'broken version')} of Paxos; ` +
      `run "${ownCommand} gallery NAME" to see one`,
  ]);
  return exitCodes.success;
}

export async function showBrokenVersion(
  text: string,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const name = findBug(text);
  if (name === undefined) return exitWithUsageError(unknownBugText(text));
  if (!isHeadless(options)) {
    const { showTarget } = await import('../dashboard/dashboard.js');
    return showTarget({ type: 'exhibit', name }, options, installation);
  }
  const brokenVersion = brokenVersionOf(name);
  const { text: scenario, trace } = await replayBrokenVersion(name, installation);
  const answer = explainDecision(trace);
  if (options.json === true)
    process.stdout.write(`${JSON.stringify({ ...brokenVersionJson(brokenVersion), scenario, ...answer })}\n`);
  else
    printLines([
      ...introductionLines(brokenVersion),
      '',
      ...indentText(ownAccountText, reportColumns()),
      '',
      ...scenario.trimEnd().split('\n'),
      '',
      ...evidenceLines(trace, answer),
    ]);
  return answer.violations.length > 0 ? exitCodes.propertyViolated : exitCodes.success;
}

const ownAccountText =
  'Below each command, the nodes give their own account. A broken node may report "has votes from a quorum" ' +
  'when it has not. In the verdict, "nodes=" says whose records are the evidence, not who is at fault. ' +
  "The checker's evidence follows at the end.";

const brokenVersionJson = ({ name, sentence, breaks, known }: BrokenVersion) => ({ name, sentence, breaks, known });

function introductionLines({ name, sentence, known }: BrokenVersion): readonly string[] {
  const columns = reportColumns();
  const background = known === null ? [] : indentText(`Background: ${known}`, columns);
  return [name, ...indentText(sentence, columns), ...background];
}

/** Formats the evidence of the failure: first the votes behind each decision, side by side, then the violations. */
function evidenceLines(trace: readonly TraceRecord[], answer: DecisionReport): readonly string[] {
  const [run] = trace;
  if (run?.kind !== 'run') throw new Error('the trace of this broken version does not begin with a "run" record');
  return formatDecisionReport(answer, run.preset.configuration, reportColumns());
}

/** Explains the first decree or slot that a violation names. */
function explainDecision(trace: readonly TraceRecord[]): DecisionReport {
  const judge = createJudge();
  for (const record of trace) judge.fold(record);
  const { violations, unknown } = judge.verdict();
  const [decree = firstDecree] = violations.flatMap((violation) => reportedDecreeOf(violation) ?? []);
  const certifier = new DecisionCertifier(decree);
  const blockedReason = new FinalBlockedReason(decree);
  for (const record of trace) {
    blockedReason.fold(record);
    certifier.fold(record);
  }
  const certificates = certifier.certificatesOf(decree);
  const isDecided = certificates.length > 0;
  const progress = isDecided ? null : certifier.progressOf(decree);
  return {
    decree,
    state: isDecided ? 'decided' : 'undecided',
    certificates,
    violations,
    unknown,
    obstacle: isDecided ? null : blockedReason.reasonText(progress),
    progress,
  };
}

function printLines(lines: readonly string[]): void {
  process.stdout.write(lines.map((line) => `${printable(line)}\n`).join(''));
}
