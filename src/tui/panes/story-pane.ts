/** The frame under the picture that tells a lecture, a scenario or a violation, one step at a time. */
import { proofOf } from '../../checker/verdict/verdict.js';
import { maxOf } from '../../collections/long-lists.js';
import { getOrAdd } from '../../collections/update.js';
import { printable } from '../../views/words/printable.js';
import { framedRows } from '../parts/frame.js';
import { brokenRuleText, shownViolation } from '../picture/violation.js';
import type { RunFacts } from '../state/facts.js';
import { guidePlace, shownGuide } from '../state/guide.js';
import type { Direction } from '../state/list-window.js';
import { type Guide, isOnSteps, type State } from '../state/state.js';
import { bad, bold, dim, faint } from '../terminal/look.js';
import { padStyled, truncate, widthOf, wrapText } from '../terminal/width.js';

const frameRows = 2;
/** A shorter screen gives the story one row, without a frame. */
const framedRowsMin = 16;
/** Room for a short text, and the two facts that contradict each other. */
const textRowsMin = 3;
const tallRowsMin = 30;

const wrapped = (text: string, columns: number): readonly string[] => wrapText(printable(text), columns - 4);

/** The layout asks in every frame, and a lecture may have a thousand steps. */
const longestTexts = new WeakMap<Guide['steps'], Map<number, number>>();

/** The height of the story with its frame. It is the same for all steps, so that the picture stays put. */
export function storyRowsOf(state: State): number {
  const { columns, rows, evidence } = state;
  const steps = shownGuide(state)?.steps;
  if (steps === undefined) return 0;
  if (rows < framedRowsMin) return 1;
  // The picture of a user's protocol is worth more than the end of one long step.
  if (isOnSteps(state) && evidence === null) return frameRows + (rows < tallRowsMin ? textRowsMin : textRowsMin + 2);
  const byWidth = longestTexts.get(steps) ?? new Map<number, number>();
  longestTexts.set(steps, byWidth);
  const longest = getOrAdd(byWidth, columns, () => maxOf(steps.map(({ text }) => wrapped(text, columns).length)));
  const culpritRows = evidence?.steps[evidence.index]?.culpritTexts?.flatMap((text) => wrapped(text, columns - 2));
  const wanted = Math.max(textRowsMin, evidence === null ? longest : longest + Math.max(2, culpritRows?.length ?? 0));
  return frameRows + Math.min(wanted, Math.floor(rows / 3) - frameRows);
}

/** The step's text, then the facts of the violation: in the evidence, at the end, and at the step that commits it. */
function storyLines(guide: Guide, state: State, facts: RunFacts, room: number): readonly string[] {
  const { columns, rows, evidence } = state;
  const { text = '', event = null } = guide.steps[guide.index] ?? {};
  // Without a frame, nothing else has room for the number of a recorded step.
  const isNumbered = rows < framedRowsMin && guide.canBeLeft === true;
  const lines = wrapped(isNumbered ? `${guidePlace(guide)}: ${text}` : text, columns);
  const violation = shownViolation(facts);
  if (violation === null) return lines;
  const proving = proofOf(violation);
  const proof = proving.flatMap((each) =>
    wrapped(each.text, columns - 2).map((line, index) => bad(`${index === 0 ? '!' : ' '} ${line}`)),
  );
  const background = violation.evidence
    .filter((each) => !proving.includes(each))
    .flatMap((each) => wrapped(each.text, columns - 2).map((line) => dim(`  ${line}`)));
  if (evidence !== null || event === null) return [...lines, ...proof, ...background];
  const isNew = maxOf(facts.events.eventsOfEvidence(violation).proof, 0) > (guide.steps[guide.index - 1]?.event ?? 0);
  return isNew && lines.length + proof.length <= room ? [...lines, ...proof] : lines;
}

const textRowsIn = (rows: number): number => (rows > frameRows ? rows - frameRows : rows);

/** Scrolls a text that is longer than its frame. Returns null if it is not. */
export function scrollStory(state: State, facts: RunFacts, direction: Direction): State | null {
  const guide = shownGuide(state);
  const room = textRowsIn(storyRowsOf(state));
  const hidden = guide === null ? 0 : storyLines(guide, state, facts, room).length - room;
  if (guide === null || hidden <= 0) return null;
  const scrolled = {
    ...guide,
    scrolledRows: Math.max(0, Math.min(hidden, (guide.scrolledRows ?? 0) + direction * room)),
  };
  return state.evidence === null ? { ...state, guide: scrolled } : { ...state, evidence: scrolled };
}

/** @param hasRule Whether the lower edge names the broken rule, because the picture does not. */
export function paintStory(state: State, facts: RunFacts, rows: number, hasRule: boolean): readonly string[] {
  const guide = shownGuide(state);
  if (guide === null || rows === 0) return [];
  const { columns } = state;
  const room = textRowsIn(rows);
  const all = storyLines(guide, state, facts, room);
  const first = Math.max(0, Math.min(guide.scrolledRows ?? 0, all.length - room));
  const lines = Array.from({ length: room }, (_, row) => ` ${all[first + row] ?? ''}`);
  const hasMore = first + room < all.length;
  if (room === rows) return lines.map((line) => padStyled(line + (hasMore ? dim(' …') : ''), columns));
  const more = hasMore ? ' · PgDn for more' : first > 0 ? ' · PgUp' : '';
  const rightText = guidePlace(guide) + more;
  const title = truncate(printable(guide.title), columns - widthOf(rightText) - 10);
  const parts = [{ text: title, paint: state.evidence === null ? bold : bad }];
  const framed = framedRows({ tabs: [], parts, rightText, isFocused: false, width: columns }, lines);
  const violation = hasRule ? shownViolation(facts) : null;
  if (violation === null) return framed;
  const rule = ` ${truncate(`✕ ${brokenRuleText(violation, facts)}`, columns - 4)} `;
  return [...framed.slice(0, -1), `${faint('╰')}${bad(rule)}${faint(`${'─'.repeat(columns - 2 - widthOf(rule))}╯`)}`];
}
