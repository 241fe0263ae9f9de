/**
 * The pane that checks the output of learners, ours or a student's:
 * 1. All learners print the values in the same order.
 * 2. Only proposed values are learned.
 * 3. All values are learned.
 */
import { type Glyphs, accent, bad, dim, good } from '../terminal/look.js';
import { type LearnerOutputCheck, learnerOutputChecks } from '../../views/cluster/course-checks.js';
import type { RunFacts } from '../state/facts.js';
import { alignLeft } from '../terminal/width.js';
import { formatThousands } from '../../views/words/words.js';
import { titleRow } from './list-pane.js';
import { formatRate } from '../../views/words/figures.js';
import { recentFigures } from '../../views/requests/shown-figures.js';

/** Height of the pane that checks the learners' output: a title, and one row for each of the three checks. */
export const courseCheckRowsWanted = 4;

const learnerOutputUnknownText = "the learners' output is not recorded; start the run with --set trace=steps";
const nameColumnWidth = 15;
const stateColumnWidth = 8;

/** Returns exactly `rows` rows. If the full list does not fit, all checks share one row, without a title. */
export function courseCheckRows(facts: RunFacts, width: number, rows: number, glyphs: Glyphs): readonly string[] {
  if (rows === 0) return [];
  const checks = learnerOutputChecks(facts.cluster);
  const blank = ' '.repeat(width);
  if (checks.length === 0) {
    const untold = alignLeft(` ${learnerOutputUnknownText}`, width);
    const lines = rows < courseCheckRowsWanted ? [untold] : [courseChecksTitle(facts, width, glyphs), untold];
    return Array.from({ length: rows }, (_, row) => lines[row] ?? blank);
  }
  if (rows < courseCheckRowsWanted) {
    const text = checks.map(({ name, state }) => `${name}: ${courseCheckStateText(state)}`).join('   ');
    return [alignLeft(` ${text}`, width), ...Array.from({ length: rows - 1 }, () => blank)];
  }
  const painted = checks.map(({ name, state, text }) => {
    const stateCell = checkStatePaint(state)(alignLeft(courseCheckStateText(state), stateColumnWidth));
    const head = ` ${dim(alignLeft(name, nameColumnWidth))}${stateCell}`;
    const room = width - 1 - nameColumnWidth - stateColumnWidth;
    return room < 1 ? alignLeft(` ${name} ${courseCheckStateText(state)}`, width) : `${head}${alignLeft(text, room)}`;
  });
  return [courseChecksTitle(facts, width, glyphs), ...painted].slice(0, rows);
}

function courseChecksTitle(facts: RunFacts, width: number, glyphs: Glyphs): string {
  const { cluster } = facts;
  const { answersPerSecond, isOfOneAnswer } = recentFigures(facts);
  const parts = [{ text: "learners' output", paint: dim }];
  if (answersPerSecond > 0 && !isOfOneAnswer && facts.endReason === null)
    parts.push({ text: `${formatRate(answersPerSecond)} values/s`, paint: accent });
  const { submittedCount = 0, unsubmittedCount = 0 } = cluster.learnedValues ?? {};
  const allValues = formatThousands(submittedCount + unsubmittedCount);
  const rightText = `${formatThousands(submittedCount)} of ${allValues} values submitted`;
  return titleRow({ name: 'Checks', focused: false, parts, rightText, width, glyphs });
}

const courseCheckStateText = (state: LearnerOutputCheck['state']): string => (state === 'open' ? '...' : state);

const checkStatePaint = (state: LearnerOutputCheck['state']) => ({ OK: good, open: accent, Failed: bad })[state];
