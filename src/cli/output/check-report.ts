/** Formats the per-property results of `check` as JSON, as text or as a JUnit report. */
import { basename } from 'node:path';
import { maxOf } from '../../collections/long-lists.js';
import { assumedLines, unclaimedFaults, type Verdict, type Violation } from '../../checker/verdict/verdict.js';
import type { PropertyFinding } from '../../checker/property-findings.js';
import { escapeXml } from '../../recording/diagram/svg-element.js';
import type { TraceLevel } from '../../schema/preset.js';
import type { RunCost } from '../../schema/run-cost.js';
import { formatQuantity, formatThousands, shellQuoted } from '../../views/words/words.js';
import { quotedBatchWords } from '../../views/words/log-words.js';
import { printable } from '../../views/words/printable.js';
import { notCheckedReason, violatedText } from './verdict-lines.js';
import type { TextOf } from '../../paxos/encoding/value-bytes.js';
import { ownCommand } from '../../system/own-command.js';

export type CheckReport = {
  readonly file: string;
  readonly preset: string;
  readonly seed: number;
  readonly state: Verdict['state'];
  readonly records: number;
  readonly nodes: number;
  readonly trace: TraceLevel;
  readonly cutShort: boolean;
  /** The values decided in each decree (instance of Paxos). Two values in one decree violate agreement. */
  readonly decided: readonly { readonly decree: number; readonly values: readonly string[] }[];
  readonly violationCount: number;
  readonly unknown: readonly string[];
  readonly limits?: readonly string[];
  readonly lostDisks?: string;
  readonly assumptions?: readonly string[];
  readonly leftAssumptions?: string;
  readonly properties: readonly PropertyFinding[];
  /**
   * Message counts and request latencies. Null unless the run comes from `paxos-tui host`, which runs the user's own
   * programs.
   */
  readonly cost: RunCost | null;
  /**
   * Result of replaying the recorded steps through our Paxos code. Null if they cannot be replayed, as in a run of the
   * user's own programs.
   */
  readonly core: ReplayFinding | null;
};

/**
 * Result of a replay, which feeds the recorded inputs to our Paxos code and compares the outputs with the recording. A
 * replay does not affect the verdict.
 */
export type ReplayFinding = {
  /** Whether our current version of the Paxos code made the recording. If so, the replay must match the recording. */
  readonly isSame: boolean;
  readonly steps: number;
  /**
   * Number of steps that could not be replayed. They follow a gap in the records, so the state before them is unknown.
   */
  readonly skipped: number;
  readonly difference: {
    readonly node: string;
    readonly incarnation: number;
    readonly sequence: number;
    readonly atMs: number;
    readonly recorded: readonly string[];
    /** The effects of this step in the replay, to compare with `recorded`. Null if the step's input was rejected. */
    readonly now: readonly string[] | null;
  } | null;
};

/** The text report lists at most this many decrees, since each is shown with its value, which may be long. */
const decreesShownMax = 8;

/**
 * Whether the replay differs from the recording although both used the same version of our Paxos code. This means that
 * the recording was edited, or that the code is not deterministic.
 */
export const hasReplayMismatch = (core: ReplayFinding | null): core is ReplayFinding =>
  core?.isSame === true && core.difference !== null;

export function checkReportLines(report: CheckReport, textOf: TextOf): readonly string[] {
  const { file, preset, seed, records, nodes, cutShort, properties, unknown } = report;
  const size = `${formatThousands(records)} records from ${formatQuantity(nodes, 'node')}`;
  const width = maxOf(properties.map(({ property }) => property.length));
  const unchecked = properties.filter(({ state }) => state === 'not checked').map(({ property }) => property);
  return [
    `${file}: ${preset}, seed ${seed}, ${size}${cutShort ? ' (the file is incomplete)' : ''}`,
    ...(report.core === null ? [] : [decidedValuesText(report, textOf)]),
    '',
    ...unclaimedFaults(report).flatMap((sentence) => [sentence, '']),
    ...properties.flatMap((finding) => propertyFindingLines(finding, width)),
    ...(unchecked.length === 0 ? [] : [`(unchecked: ${notCheckedReason(unchecked)})`]),
    '',
    ...(report.core === null ? [] : [...replayFindingLines(report.core), '']),
    ...unknown.map((reason) => `unknown: ${reason}`),
    ...assumedLines(report),
    ...(report.limits ?? []),
    ...(report.state === 'violated' ? seeItLines(file) : []),
    closingText(report),
  ].map(printable);
}

/** Returns the commands that show the first violation. */
function seeItLines(file: string): readonly string[] {
  const page = `${basename(file).replace(/\.\w+$/, '')}.html`;
  return [
    `see the violation in the dashboard: ${ownCommand} ${shellQuoted(['replay', file, '--evidence'])}`,
    `see the violation in a browser: ${ownCommand} ${shellQuoted(['export', file, '--as', 'html', '--out', page])}`,
  ];
}

function propertyFindingLines(
  { property, state, text, violations }: PropertyFinding,
  width: number,
): readonly string[] {
  const name = property.padEnd(width);
  if (state === 'holds') return [`holds     ${name}  ${text}`];
  if (state === 'unknown') return [`unknown   ${name}  ${text}`];
  if (state === 'blocked') return [`blocked   ${name}  ${text}`];
  if (state === 'not judged') return [`unchecked ${name}  not judged: ${text}`];
  if (state === 'not checked') return [`unchecked ${name}  ${text}`];
  return violations.flatMap((violation) => [`VIOLATED  ${name}  ${violation.text}`, ...evidenceLines(violation)]);
}

function replayFindingLines({ isSame, steps, skipped, difference }: ReplayFinding): readonly string[] {
  const rest =
    skipped === 0
      ? ''
      : `. It skipped ${formatQuantity(skipped, 'other step')}, because part of the recording is missing`;
  if (difference === null) {
    return [`replay: paxos-tui replayed ${formatQuantity(steps, 'recorded step')}, and got the same results${rest}`];
  }
  const { node, incarnation, sequence, atMs, recorded, now } = difference;
  const cause = isSame ? coreMismatchText : 'Perhaps another version of paxos-tui wrote the recording';
  return [
    `replay: paxos-tui replayed the recorded steps, and got different results. ${cause}.`,
    `  The recording and the replay first differ at ${(atMs / 1000).toFixed(3)} s, in a step of ${node}:`,
    ...recorded.map((line) => `    in the recording: ${line}`),
    ...(now ?? [`${node} fails with an error`]).map((line) => `    in the replay:    ${line}`),
    `  In the recording, the line for this step contains "incarnation":${incarnation} and "sequence":${sequence}`,
  ];
}

const coreMismatchText = 'Either the recording was edited, or the run is not reproducible';

const evidenceLines = ({ evidence }: Violation): readonly string[] =>
  evidence.map(({ atMs, text }) => `            ${(atMs / 1000).toFixed(3)} s: ${text}`);

function decidedValuesText({ decided, properties, trace }: CheckReport, textOf: TextOf): string {
  if (trace !== 'steps') {
    return (
      `this recording (trace=${trace}) has too little detail to list the decided values. ` +
      'To record every step, run again with --set trace=steps'
    );
  }
  if (decided.length === 0) return 'nothing was decided';
  const isOfLog = properties.some(({ property }) => property === 'total-order');
  const words = (value: string): string => (isOfLog ? quotedBatchWords(value, textOf) : value);
  const shown = decided
    .slice(0, decreesShownMax)
    .map(({ decree, values }) => `${isOfLog ? 'slot' : 'decree'} ${decree} = ${values.map(words).join(' and ')}`);
  const rest = decided.length - shown.length;
  const heading = isOfLog ? 'decided' : 'decided (each decree is a separate instance of Paxos)';
  return `${heading}: ${shown.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}

function closingText({ state, violationCount, properties, unknown, core }: CheckReport): string {
  if (state !== 'violated' && hasReplayMismatch(core)) {
    return 'the recording cannot be trusted: a replay gave different results';
  }
  if (properties.every((finding) => finding.state === 'not checked')) return `safety was not checked: ${unknown[0]}`;
  const violations = properties.flatMap((finding) => finding.violations);
  if (state === 'violated') return violatedText(violations, violationCount);
  return state === 'holds'
    ? 'safety holds: no property was violated'
    : 'safety is unknown: no violation was found, but the check is incomplete';
}

/**
 * Formats a JUnit report with one test case for each property. A property whose verdict is unknown is reported as an
 * error, so that it does not pass.
 */
export function checkReportJunit(
  report: Pick<CheckReport, 'file' | 'properties' | 'unknown' | 'core'>,
  command = 'check',
  cost: RunCost | null = null,
): string {
  const { file, properties, unknown, core } = report;
  const count = (state: PropertyFinding['state']): number =>
    properties.filter((finding) => finding.state === state).length;
  const others = hasReplayMismatch(core) ? [coreTestCase(core)] : [];
  const skipped = count('not checked') + count('blocked') + count('not judged');
  const tests = properties.length + others.length;
  const totals = `tests="${tests}" failures="${count('violated')}" errors="${count('unknown') + others.length}"`;
  const cases = [...properties.map((finding) => propertyTestCase(finding, unknown)), ...others];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="paxos-tui ${command}" ${totals}>`,
    `  <testsuite name="${escapeXml(file)}" ${totals} skipped="${skipped}">`,
    ...(cost === null ? [] : costProperties(cost)),
    ...cases,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/**
 * Formats the message count and the latencies as JUnit properties, with names such as `answers.medianMs`. The recording
 * uses the same names.
 */
function costProperties({ messagesPerRequest, ...times }: RunCost): readonly string[] {
  const figures = Object.entries(times).flatMap(([name, distribution]) =>
    Object.entries(distribution ?? {}).map(([figure, ms]) => [`${name}.${figure}`, ms] as const),
  );
  const all = [['messagesPerRequest', messagesPerRequest] as const, ...figures];
  const elements = all.map(([name, value]) => `      <property name="${name}" value="${value}"/>`);
  return ['    <properties>', ...elements, '    </properties>'];
}

function coreTestCase(core: ReplayFinding): string {
  const body = replayFindingLines(core)
    .map((line) => escapeXml(line))
    .join('\n');
  const error = `<error message="${escapeXml(coreMismatchText)}" type="core">${body}</error>`;
  return `    <testcase classname="paxos-tui" name="core">\n      ${error}\n    </testcase>`;
}

function propertyTestCase({ property, state, text, violations }: PropertyFinding, unknown: readonly string[]): string {
  const opening = `    <testcase classname="paxos-tui" name="${property}"`;
  if (state === 'holds') return `${opening}/>`;
  if (state === 'not checked') return `${opening}><skipped/></testcase>`;
  if (state === 'blocked' || state === 'not judged')
    return `${opening}><skipped message="${escapeXml(`${state}: ${text}`)}"/></testcase>`;
  const isViolated = state === 'violated';
  const element = isViolated ? 'failure' : 'error';
  const message = escapeXml((isViolated ? violations[0]?.text : unknown[0]) ?? '');
  const details = isViolated
    ? violations.flatMap((violation) => [violation.text, ...evidenceLines(violation).map((line) => line.trim())])
    : unknown;
  const body = details.map((line) => escapeXml(line)).join('\n');
  return `${opening}>\n      <${element} message="${message}" type="${state}">${body}</${element}>\n    </testcase>`;
}
