/** Looks up a built-in scenario by name. Also lists these scenarios by topic, with the rule that each demonstrates. */
import { type Stats, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { wrapText } from '../../tui/terminal/width.js';
import { didYouMean } from '../../views/words/nearest.js';
import { exitCodes } from '../basics/exit-codes.js';
import { recordingAdvice } from '../../preset/foreign/file-kind.js';
import { quote } from '../../preset/shapes/problem.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { ownCommand } from '../../system/own-command.js';

type ShippedScenario = {
  /** Name of the folder that contains the scenario. */
  readonly topic: string;
  readonly name: string;
  /** The rule that the scenario demonstrates, in one sentence. Taken from the first line of the file. */
  readonly rule: string;
  readonly file: string;
};

/** The topics in teaching order. The scenario list follows this order, and puts any other topic last. */
const topics = [
  ...['basics', 'ballots', 'acceptors', 'proposers', 'learners', 'clients', 'crashes', 'network', 'faults', 'election'],
  ...['friends', 'playground', 'log', 'broadcast'],
];
const scenarioExtension = '.txt';

export async function listShippedScenarios(folder: string): Promise<readonly ShippedScenario[]> {
  const files = (await readdir(folder, { recursive: true })).filter((file) => file.endsWith(scenarioExtension));
  const scenarios = files.map((file) => readShippedScenario(folder, file));
  const place = ({ topic }: ShippedScenario): number => {
    const known = topics.indexOf(topic);
    return known < 0 ? topics.length : known;
  };
  return scenarios.toSorted(
    (a, b) => place(a) - place(b) || compareText(a.topic, b.topic) || compareText(a.name, b.name),
  );
}

function readShippedScenario(folder: string, relative: string): ShippedScenario {
  const file = path.join(folder, relative);
  const read = readScenarioText(file);
  const [first = ''] = read.ok ? read.text.split('\n') : [];
  const rule = first.replace(/^#\s*/, '');
  return { topic: path.dirname(relative), name: path.basename(relative, scenarioExtension), rule, file };
}

/** Compares texts by code units, so that the order does not depend on the locale. */
const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Returns the file of a scenario. Looks up NAME or TOPIC/NAME among the shipped scenarios; the old name of a renamed
 * scenario works too. Anything else is taken as a path.
 */
export async function locateScenario(
  nameOrPath: string,
  folder: string,
): Promise<{ readonly file: string; readonly isShipped: boolean }> {
  const wanted = nameOrPath.replace(/[^/]+$/, (name) => renamedScenarios.get(name) ?? name);
  const shipped = (await readdir(folder, { recursive: true })).find((file) =>
    [file.replaceAll(path.sep, '/'), path.basename(file)].includes(`${wanted}${scenarioExtension}`),
  );
  return shipped === undefined
    ? { file: nameOrPath, isShipped: false }
    : { file: path.join(folder, shipped), isShipped: true };
}

/**
 * Returns the error "there is no scenario NAME", with a suggestion for a misspelled name. Returns null if the argument
 * looks like a path (contains a dot or a slash).
 */
export async function unknownScenarioText(nameOrPath: string, folder: string): Promise<string | null> {
  if (/[./\\]/.test(nameOrPath)) return null;
  const names = (await listShippedScenarios(folder)).map(({ name }) => name);
  const guess = didYouMean(nameOrPath, names);
  return `there is no scenario ${nameOrPath}${guess === '' ? `; run "${ownCommand} scenario" for a list` : guess}`;
}

export async function printShippedScenarios(folder: string, isJson: boolean): Promise<number> {
  const scenarios = await listShippedScenarios(folder);
  if (isJson) {
    process.stdout.write(scenarios.map((scenario) => `${JSON.stringify(scenario)}\n`).join(''));
    return exitCodes.success;
  }
  const lines = scenarios.flatMap(({ topic, name, rule }, place) => [
    ...(scenarios[place - 1]?.topic === topic ? [] : [`${place === 0 ? '' : '\n'}${topic}`]),
    `  ${name}`,
    ...wrapText(rule, ruleColumnsMax).map((line) => `      ${line}`),
  ]);
  process.stdout.write(`${lines.join('\n')}\n`);
  return exitCodes.success;
}

/** Width at which a scenario's one-sentence summary (`rule`) wraps. With its indent, a line fits in 80 columns. */
const ruleColumnsMax = 72;

type ScenarioTextResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly isAbsent: boolean; readonly reason: string };

/** Reads the text of a scenario or a lecture. */
export function readScenarioText(file: string, kind: 'scenario' | 'lecture' = 'scenario'): ScenarioTextResult {
  const refusal = (reason: string): ScenarioTextResult => ({ ok: false, isAbsent: false, reason });
  const stats = statOrNull(file);
  if (stats?.isFile() === false) return refusal(stats.isDirectory() ? `is a folder, not a ${kind}` : 'is not a file');
  const read = readUserFile(file, fileBytesMax.scenario);
  // The user may have passed a recording by mistake. Check this first: "too large" would be a less helpful error.
  const advice = recordingAdvice(file, read.ok ? read.text : read.beginning);
  if (advice !== null) return refusal(advice);
  if (!read.ok) return read;
  const guessed = read.windows1252Lines.find((line) => !line.startsWith('#'));
  if (guessed === undefined) return { ok: true, text: read.text };
  return refusal(`the line ${quote(guessed.trim())} is not valid UTF-8; save the file as UTF-8`);
}

function statOrNull(file: string): Stats | null {
  try {
    return statSync(file);
  } catch {
    return null; // Reading the file fails in the same way, and says why.
  }
}

/** Maps the old name of each renamed scenario to the current name. Users can still type the old name. */
export const renamedScenarios: ReadonlyMap<string, string> = new Map([
  ['a-candidate-leads-when-others-are-members', 'a-membership-change-can-complete-a-campaign'],
  ['a-change-above-a-hole-counts-as-one-under-way', 'a-membership-change-waits-for-the-previous-one'],
  ['a-change-is-judged-by-answers-to-a-later-question', 'a-leader-asks-who-is-running-before-a-change'],
  ['a-change-is-judged-when-its-slot-is-free', 'new-members-are-checked-when-a-change-is-proposed'],
  ['a-change-that-was-left-over-may-seat-one-that-is-gone', 'a-new-leader-finishes-a-membership-change'],
  ['a-change-waits-for-those-who-would-be-needed', 'a-membership-change-waits-for-enough-new-members'],
  ['a-client-far-from-the-leader-is-heard-through-others', 'another-replica-forwards-requests-to-the-leader'],
  ['a-dead-neighbour-is-passed-over', 'an-election-skips-a-crashed-neighbour'],
  ['a-deaf-node-keeps-nobody-from-leading', 'a-node-that-receives-nothing-does-not-stop-an-election'],
  ['a-decided-heartbeat-decides-nothing-of-another-ballot', 'a-heartbeat-decides-only-values-of-its-own-ballot'],
  ['a-first-member-is-let-in-by-members-alone', 'only-a-first-member-can-name-the-first-members'],
  ['a-hole-waits-for-a-whole-quorum-of-promises', 'a-gap-is-filled-only-after-a-quorum-of-promises'],
  ['a-joiner-has-no-vote-before-the-log-gives-it-one', 'a-joining-replica-cannot-vote-yet'],
  ['a-late-refusal-pre-empts-nothing-newer', 'a-late-rejection-does-not-end-a-newer-ballot'],
  ['a-leader-goes-on-where-nobody-can-be-elected', 'a-leader-resumes-if-nobody-else-can-win'],
  ['a-leader-leaves-when-told-of-a-higher-ballot', 'a-leader-steps-down-for-a-higher-ballot'],
  ['a-leader-that-hears-no-quorum-leaves', 'a-leader-without-a-quorum-steps-down'],
  ['a-leader-whom-members-do-not-promise-leaves', 'a-leader-needs-promises-from-the-current-members'],
  ['a-learner-tells-a-proposer-that-is-still-at-it', 'a-learner-tells-a-proposer-to-stop'],
  ['a-lone-seed-asks-those-that-joined', 'the-only-first-member-asks-before-it-starts-a-new-log'],
  ['a-lost-submit-is-said-again', 'a-lost-submit-is-resent'],
  ['a-lost-tail-is-noticed-without-a-leader', 'missed-decisions-are-noticed-without-a-leader'],
  ['a-new-leader-says-again-what-may-be-decided', 'a-new-leader-proposes-reported-values-again'],
  ['a-newcomer-executes-what-it-heard-before', 'a-joining-replica-executes-earlier-decisions'],
  ['a-newcomer-is-told-of-the-first-members-later', 'a-joining-replica-learns-the-first-members-later'],
  ['a-paused-node-hears-its-mail-before-its-timers', 'a-paused-node-handles-messages-before-timers'],
  ['a-promise-in-parts-counts-when-all-have-come', 'a-promise-in-parts-counts-when-it-is-complete'],
  ['a-proposer-asked-in-vain-takes-the-question-up', 'a-proposer-that-is-asked-often-runs-a-ballot'],
  ['a-read-goes-by-the-members-of-today', 'the-current-members-confirm-a-read'],
  ['a-read-waits-for-what-its-leader-took-over', 'a-read-waits-for-adopted-proposals'],
  ['a-removed-leader-is-given-another-seat', 'a-removed-leader-can-be-added-again'],
  ['a-removed-leader-is-heard-by-one-that-took-a-snapshot', 'a-removed-leader-is-followed-after-a-snapshot'],
  ['a-removed-leader-is-heard-without-its-seat', 'a-removed-leader-is-followed-by-members-that-forgot-it'],
  ['a-removed-leader-stays-where-nobody-else-can-win', 'a-removed-leader-leads-while-nobody-else-can-win'],
  ['a-replica-that-was-started-twice-is-still-heard', 'a-replica-that-was-started-twice-still-counts'],
  ['a-round-is-heeded-from-whoever-tells-it', 'a-proposer-never-uses-a-reported-round'],
  ['a-run-is-founded-by-a-quorum-of-all-acceptors-that-may-be', 'a-run-starts-with-a-quorum-of-all-acceptors'],
  ['a-run-whose-acceptors-are-gone-seats-nobody', 'a-run-without-its-acceptors-adds-no-members'],
  ['a-second-answer-to-catch-up-changes-nothing', 'decisions-that-arrive-twice-count-once'],
  ['a-seed-by-hand-founds-nothing-while-one-remembers', 'no-new-log-while-a-member-remembers-the-old-one'],
  ['a-silent-election-is-repeated', 'a-stalled-election-is-repeated'],
  ['a-snapshot-over-open-slots-ends-an-office', 'a-leader-steps-down-if-a-snapshot-covers-its-proposals'],
  ['a-snapshot-that-is-overtaken-begins-anew', 'parts-of-two-snapshots-are-never-combined'],
  ['a-vote-outlives-the-disk-that-gave-it', 'a-vote-counts-even-if-its-disk-is-lost'],
  ['a-vote-that-nobody-heard-still-binds', 'a-stored-vote-counts-even-if-nobody-received-it'],
  ['an-acceptor-that-comes-late-gets-a-seat', 'a-late-acceptor-becomes-a-member'],
  ['an-honest-disk-writes-what-it-owes', 'a-lying-disk-can-still-write-everything'],
  ['an-inquiry-that-finds-nothing-proposes-nothing', 'a-proposer-without-a-value-proposes-nothing'],
  ['an-older-decree-goes-on-when-somebody-asks', 'an-old-decree-continues-when-somebody-asks'],
  ['ballots-go-by-the-names-of-friends', 'ballots-contain-the-names-of-friends'],
  ['decisions-are-believed-only-from-the-same-run', 'decisions-count-only-from-the-same-log'],
  ['held-messages-wait-for-a-hand', 'held-messages-wait-for-the-user'],
  ['mail-for-a-lost-disk-is-refused', 'messages-for-a-lost-disk-are-ignored'],
  ['new-members-count-once-they-hold-the-log', 'a-change-is-done-when-enough-new-members-have-the-log'],
  ['new-members-promise-before-anything-is-sent-to-them', 'new-members-promise-before-anything-is-proposed'],
  ['nothing-is-proposed-where-an-acceptor-has-forgotten', 'a-leader-proposes-nothing-in-compacted-slots'],
  ['one-acceptor-of-three-founds-nothing', 'one-acceptor-of-three-cannot-start-a-run'],
  ['parts-of-two-states-are-never-one-promise', 'parts-of-two-promises-are-never-combined'],
  ['quorums-of-different-size-still-meet', 'quorums-of-different-sizes-overlap'],
  ['removals-are-judged-one-by-one', 'membership-changes-are-checked-one-by-one'],
  ['removed-members-stay-until-others-hold-the-log', 'removed-members-stay-until-others-have-the-log'],
  ['the-later-of-two-leaders-is-believed', 'the-value-of-the-later-leader-is-adopted'],
  ['what-a-leader-counted-elsewhere-is-on-its-disk', 'a-leader-stores-decisions-even-without-a-vote'],
  ['what-an-acceptor-says-it-knows-is-on-its-disk', 'an-acceptor-stores-a-decision-before-it-reports-it'],
  ['who-leads-from-a-snapshot-lets-nobody-go-early', 'removed-members-stay-after-a-snapshot-too'],
  ['whoever-hears-start-late-catches-up', 'a-node-that-starts-late-catches-up'],
  ['whoever-missed-start-asks-for-it', 'a-node-that-missed-start-asks-for-it'],
  ['whoever-the-leader-does-not-hear-asks-the-others', 'a-replica-asks-others-if-the-leader-does-not-answer'],
]);
