/** The footer. Below the thing to try, it shows the keys that work now, a message, a question, or the input line. */
import { Box, Text } from 'ink';
import { memo } from 'react';
import { nodeOf, type RunFacts } from './state/facts.js';
import { currentListPage, isOnSteps, type State, type InputLine, type Notice } from './state/state.js';
import {
  besideLabelWidthMax,
  hasTryLine,
  pageFrameOf,
  pageSizeOf,
  promptRowsOf,
  hasRoomForStandingKeys,
  hintSize,
  isScreenTooSmall,
  noticePlaceOf,
  noticeSize,
  problemSize,
  questionSize,
  yesNoText,
} from './panes/layout.js';
import { Line, Paragraph, Row } from './parts/rows.js';
import { inputForms } from './keys/input-keys.js';
import { availableBindings, bindingsInScopes, displayedKeyName, type KeyBinding } from './keys/keymap.js';
import { timeKeys } from './keys/time-keys.js';
import { accent, dim, good, looks, paintAs, plainPaint } from './terminal/look.js';
import { protocolScreenOf } from '../protocols/screens.js';
import { playInputHint, playInputPrompt } from './keys/play-input.js';
import { helpCaretColumn } from './help.js';
import { shownGuide } from './state/guide.js';
import { selectedMessage } from './state/selected-message.js';
import { tryLineOf } from './state/tries.js';
import { visiblePart } from './state/edited-line.js';
import { printable } from '../views/words/printable.js';
import { findStep } from './state/tour.js';
import type { Caret } from './terminal/screen.js';
import { truncate, widthOf } from './terminal/width.js';

type Props = { readonly state: State; readonly facts: RunFacts };

/**
 * The bottom rows of the screen. They are redrawn at each key press, once a second, and when the selected node or the
 * cluster stops or goes on. Redrawing for every new decree would make the key hints change too fast to read.
 */
export function Footer({ state, facts }: Props) {
  const processState = nodeOf(facts, state.selected)?.processState;
  return <SteadyFooter state={state} facts={facts} occasion={`${processState} ${facts.cluster.isPaused}`} />;
}

/** New `facts` alone do not redraw it. */
const SteadyFooter = memo(
  ({ state, facts }: Props & { readonly occasion: string }) => (
    <>
      {hasTryLine(state) && <Row text={paintTryLine(state)} />}
      <FooterContent state={state} facts={facts} />
    </>
  ),
  (before, after) => before.state === after.state && before.occasion === after.occasion,
);

/** The keys for the thing to try stand at its right end, as far as there is room. */
function tryHints({ tries, nowMs, columns }: State): readonly PlacedHint[] {
  if (tries === null) return [];
  const { label, text } = tryLineOf(tries, nowMs);
  const hide = { name: 'T', key: 'T', hint: 'hide' };
  const skip = { name: 'J', key: 'J', hint: tries.index < tries.things.length ? 'skip' : 'again' };
  const room = columns - widthOf(label) - widthOf(text) - 3;
  return placedAtEnd([[skip, hide], [hide]].find((hints) => hintsWidth(hints) <= room) ?? [], columns);
}

function paintTryLine(state: State): string {
  if (state.tries === null) return '';
  const { label, text, isTicked } = tryLineOf(state.tries, state.nowMs);
  const shown = truncate(text, state.columns - widthOf(label) - 2);
  const line = ` ${(isTicked ? good : accent)(label)} ${(isTicked ? good : plainPaint)(shown)}`;
  return line + paintKeyHints(tryHints(state), widthOf(line));
}

/** The name of the key whose hint stands at this column of the footer's first row or last row; null if there is none. */
export function footerKeyAt(edge: 'first' | 'last', column: number, state: State, facts: RunFacts): string | null {
  const hints = edge === 'last' ? keyRowOf(state, facts) : hasTryLine(state) ? tryHints(state) : [];
  return hints.find((hint) => column >= hint.column && column < hint.column + keyHintWidth(hint) - 2)?.name ?? null;
}

function FooterContent({ state, facts }: Props) {
  const { overlay, notice, backgroundSearch } = state;
  if (overlay?.type === 'input') return <InputLineAndHint state={state} facts={facts} line={overlay} />;
  if (overlay?.type === 'question') {
    return (
      <Box columnGap={1}>
        <Text {...looks.warnChip}>{yesNoText}</Text>
        <Paragraph text={overlay.text} {...questionSize(state)} {...looks.bold} />
      </Box>
    );
  }
  if (notice !== null) return <NoticeAndKeys state={state} facts={facts} notice={notice} />;
  if (backgroundSearch !== null && overlay === null) {
    const { text, progress } = backgroundSearch;
    return <Line text={` ${text}: ${Math.floor(100 * progress)} %. Esc cancels.`} {...looks.accent} />;
  }
  return <Row text={paintKeyHints(keyRowOf(state, facts))} />;
}

/** A notice must not hide the standing keys. It is shown beside them if it fits there, and else above them. */
function NoticeAndKeys({ state, facts, notice }: Props & { readonly notice: Notice }) {
  const look = ({ error: 'bad', warning: 'warn', info: 'accent' } as const)[notice.tone];
  const hints = keyRowOf(state, facts);
  if (noticePlaceOf(state) === 'beside') {
    const standing = hints.filter(({ name }) => name !== '?');
    const keys = standing.length === 0 ? ' ' : `${paintKeyHints(standing)}  `;
    const start = keys + paintAs(look, printable(notice.text));
    return <Row text={start + paintKeyHints(hints.slice(standing.length), widthOf(start))} />;
  }
  return (
    <Box flexDirection="column">
      <Box paddingLeft={1}>
        <Paragraph text={notice.text} {...noticeSize(state)} {...looks[look]} />
      </Box>
      {hints.length > 0 && <Row text={paintKeyHints(hints)} />}
    </Box>
  );
}

/** The hints in the last row of the footer. */
function keyRowOf(state: State, facts: RunFacts): readonly PlacedHint[] {
  const { overlay, notice, columns, backgroundSearch } = state;
  if (overlay?.type === 'input' || overlay?.type === 'question') return [];
  if (notice === null && backgroundSearch !== null && overlay === null) return [];
  if (notice === null || noticePlaceOf(state) === 'above') return fittingKeyHints(state, facts);
  const standing = noticePlaceOf(state) === 'beside' ? standingHints(state, facts, besideLabelWidthMax) : [];
  const help = [{ name: '?', key: '?', hint: 'help' }];
  const hasHelp = hintsWidth([...standing, ...help]) + widthOf(printable(notice.text)) + 2 <= columns;
  return [...placed(standing, 1), ...(standing.length > 0 && hasHelp ? placedAtEnd(help, columns) : [])];
}

/** The keys that begin the footer of every run that the user controls. They are faint while they cannot act. */
const standingKeys = ['p', 'X', 'r', 'l'];

/** `X` or `r`, whichever can act, names the selected node. */
function standingHints(state: State, facts: RunFacts, labelWidthMax = 10): readonly KeyHint[] {
  if (!hasRoomForStandingKeys(state) || !facts.mayControl || facts.kind === 'recorded') return [];
  const label = nodeOf(facts, state.selected)?.label ?? '';
  const target = label === '' || widthOf(label) > labelWidthMax ? '' : ` ${printable(label)}`;
  return standingKeys.flatMap((key) => {
    const binding = bindingsInScopes(['run']).find(({ keys }) => keys[0] === key);
    if (binding === undefined) return [];
    const isFaint = binding.whyUnavailable(state, facts) !== null;
    // The keys for a message need the room of a key that cannot act.
    if (isFaint && selectedMessage(state, facts) !== null) return [];
    return [{ name: key, key, hint: binding.hint + (!isFaint && (key === 'X' || key === 'r') ? target : ''), isFaint }];
  });
}

/** The keys that follow the standing ones if there is room, unless the moment calls for others. */
const preferredKeys = ['L', '4', 'b', 'B', 'o'];

/** On the steps of `--steps`, they follow the arrows. */
const firstStepsKeys = ['v', 'S', 'X', 'r'];

const firstPlayKeys = ['enter', 'right', 'left', 'x', 'f', 'down', 'r', 'R', 'u', 'y', 'p', '2', 'X', 'tab'];

/**
 * Returns as many key hints as fit into the footer, in order of priority. Room is reserved for the standing keys
 * and for "help". In guided runs and the playground, room is also reserved for hints such as "home", unless the screen
 * is narrow.
 */
function fittingKeyHints(state: State, facts: RunFacts): readonly PlacedHint[] {
  const standing = standingHints(state, facts);
  const taken = [...standing.map(({ key }) => key), ...(findStep(state.tour?.step ?? '')?.keysToAvoid ?? [])];
  // Of two rows for one key, only the first takes effect.
  const bindings = availableBindings(state, facts).filter(
    ({ keys: [key = ''] }, index, all) =>
      !taken.includes(key) && all.findIndex(({ keys }) => keys.includes(key)) === index,
  );
  // In a simulation or at a past event, put the hints for stepping through events early in the footer.
  // Exception: a page such as the faults panel needs the room for its own hints.
  const goesOver = currentListPage(state) === null && (facts.viewedEvent !== null || facts.kind === 'simulated');
  const ofTime = !goesOver ? [] : bindings.filter(({ heading }) => heading === timeKeys.heading);
  // After a decision, put the hints marked `comesFirstAfterDecision`, such as "why", early in the footer.
  const isDecided =
    currentListPage(state) === null &&
    facts.viewedEvent === null &&
    facts.playState === null &&
    facts.cluster.chosenProposal !== null &&
    protocolScreenOf(facts).openDecree(facts) !== null;
  const ofEnd = isDecided ? bindings.filter(({ comesFirstAfterDecision }) => comesFirstAfterDecision) : [];
  const ofWhy = ofEnd.filter(({ keys }) => keys[0] === 'y');
  // The key that closes a page must always be visible, so it comes first.
  const ofPage = state.overlay === null ? [] : bindings.filter(({ keys }) => keys.includes('esc'));
  const ofGuide = bindings.filter(({ scopes }) => scopes.includes('guide') || scopes.includes('evidence'));
  const ofRun =
    standing.length === 0 ? [] : preferredKeys.flatMap((key) => bindings.filter(({ keys }) => keys[0] === key));
  const isPaused = nodeOf(facts, state.selected)?.processState === 'paused';
  const urgentKeys = standing.length === 0 ? [] : ['v', ...(isPaused ? ['z'] : [])];
  const withKey = (name: string) => bindings.filter(({ keys }) => keys.includes(name));
  const urgent = urgentKeys.flatMap(withKey);
  const hasSteps = isOnSteps(state) && state.overlay === null && state.evidence === null;
  const hasMessage = (standing.length > 0 || hasSteps) && selectedMessage(state, facts) !== null;
  const ofMessage = hasMessage ? ['enter', 'backspace'].flatMap(withKey) : [];
  const ofPause = standing.length === 0 ? [] : [...bindings.filter(({ keys }) => keys[0] === 'right'), ...withKey('Z')];
  const ofPlay = state.screen === 'play' && state.overlay === null ? firstPlayKeys.flatMap(withKey) : [];
  const hintOf = ({ keys: [name = ''], hint }: KeyBinding): KeyHint => ({
    name,
    key: name === 'down' && ofPlay.length > 0 ? selectHint(state).key : footerKeyName(name, state),
    hint,
  });
  const ofView = shownGuide(state) === null ? [] : withKey('5');
  const ofSteps = hasSteps ? [...ofMessage, ...firstStepsKeys.flatMap(withKey)] : [];
  const ofLeftSteps = state.hasLeftSteps ? withKey('S') : [];
  const first = [
    ...new Set([...ofPage, ...ofGuide, ...ofSteps, ...(hasSteps ? [] : ofView), ...urgent, ...ofMessage, ...ofPlay]),
  ];
  const others = [...new Set([...ofView, ...ofLeftSteps, ...ofWhy, ...ofEnd, ...ofTime, ...ofRun, ...bindings])].filter(
    (binding) => !first.includes(binding) && !ofPause.includes(binding),
  );
  const select = (standing.length === 0 && !hasSteps) || hasMessage ? [] : [selectHint(state)];
  const scroll =
    state.overlay?.type === 'help' ? [{ name: 'page-down', key: 'Up Down PgUp PgDn', hint: 'scroll' }] : [];
  // At a past event, the keys that lead through time and back matter more than the selection.
  const isPast = !hasSteps && facts.viewedEvent !== null && (facts.viewedEvent.isPast || !facts.cluster.isPaused);
  const needed = [...scroll, ...first.map(hintOf), ...(isPast ? [] : select), ...ofPause.map(hintOf)];
  const hints = [
    ...needed,
    ...others.map(hintOf),
    ...(isPast || hasMessage ? [selectHint(state)] : []).slice(0, standing.length),
  ];
  const help = hints.find(({ name }) => name === '?') ?? { name: 'esc', key: 'Esc', hint: 'close' };
  const isForBeginners = state.columns >= 60 && (state.guide !== null || state.playView !== null);
  const isKept = ({ key, hint }: KeyHint): boolean =>
    hint === 'home' || hint === 'evidence' || (key === ']' && state.guide?.neighbours !== undefined);
  const mayShowQuit = standing.length > 0 && !isForBeginners && state.columns >= 80;
  const quit = mayShowQuit ? hints.filter(({ key }) => key === 'q') : [];
  // Of "kill" and "restart", one cannot act, and gives way to the key that quits.
  const isCrowded =
    quit.length > 0 && hintsWidth([...standing, ...needed, ...ofWhy.map(hintOf), ...quit, help]) > state.columns;
  const idle = standing.findLast(({ key, isFaint }) => isFaint && (key === 'X' || key === 'r'));
  const leading = standing.filter((each) => !isCrowded || each !== idle);
  const spare = state.columns - hintsWidth([...leading, ...needed, ...quit, help]);
  const kept = [...(isForBeginners ? hints.filter(isKept) : []), ...quit];
  // Everybody knows what "?" does, so its word goes before a needed key does.
  const last = standing.length > 0 && spare < 0 && spare + widthOf(help.hint) + 1 >= 0 ? { ...help, hint: '' } : help;
  const fitting = [...leading];
  let room = state.columns - hintsWidth([...leading, ...kept, last]);
  for (const each of hints) {
    if (each === help || kept.includes(each) || keyHintWidth(each) > room) continue;
    fitting.push(each);
    room -= keyHintWidth(each);
  }
  const all = [...fitting, ...kept, last];
  const rightFrom = all.length - (all.at(-2)?.key === 'q' ? 2 : 1);
  return [...placed(all.slice(0, rightFrom), 1), ...placedAtEnd(all.slice(rightFrom), state.columns)];
}

const selectHint = ({ isAscii }: State): KeyHint => ({ name: 'down', key: isAscii ? 'j k' : '↑↓', hint: 'select' });

const keySigns: { readonly [name: string]: string } = { right: '→', left: '←', backspace: '⌫' };

/** Puts quotes around the keys that would read as punctuation between two hints. */
function footerKeyName(name: string, { isAscii, screen }: State): string {
  if (/^[.,:]$/.test(name)) return `"${name}"`;
  const sign = screen === 'home' ? undefined : keySigns[name];
  return sign === undefined || isAscii ? displayedKeyName(name) : sign;
}

/** `name` is the key that a click presses, and `key` is how the footer writes it. */
type KeyHint = { readonly name: string; readonly key: string; readonly hint: string; readonly isFaint?: boolean };
type PlacedHint = KeyHint & { readonly column: number };

/** The width of a hint, including the spaces around it. */
const keyHintWidth = ({ key, hint }: KeyHint): number => widthOf(key) + (hint === '' ? 0 : widthOf(hint) + 1) + 2;

const hintsWidth = (hints: readonly KeyHint[]): number => hints.reduce((width, hint) => width + keyHintWidth(hint), 0);

const placed = (hints: readonly KeyHint[], column: number): readonly PlacedHint[] =>
  hints.map((hint, index) => ({ ...hint, column: column + hintsWidth(hints.slice(0, index)) }));

const placedAtEnd = (hints: readonly KeyHint[], columns: number): readonly PlacedHint[] =>
  placed(hints, columns + 1 - hintsWidth(hints));

/** Paints a row of hints from `column` on. */
function paintKeyHints(hints: readonly PlacedHint[], column = 0): string {
  let row = '';
  for (const { key, hint, isFaint = false, column: start } of hints) {
    row += ' '.repeat(Math.max(0, start - column - widthOf(row))) + paintAs(isFaint ? 'faint' : 'key', key);
    if (hint !== '') row += ` ${isFaint ? paintAs('faint', hint) : dim(hint)}`;
  }
  return row;
}

type InputProps = Props & { readonly line: InputLine };

function InputLineAndHint({ state, facts, line }: InputProps) {
  const { columns, playView } = state;
  const { playState } = facts;
  const isPlaying = playView !== null && playState !== null;
  const prompt = promptOf(line, state, facts);
  const hint = isPlaying ? playInputHint(line.purpose) : inputForms[line.purpose].hint(line.text, state, facts);
  return (
    <Box flexDirection="column" height={promptRowsOf(state)}>
      <Box columnGap={1} paddingX={1}>
        <Text {...looks.bold}>{prompt}</Text>
        <Text wrap="truncate">{visibleInput(line, prompt, columns).join('')}</Text>
      </Box>
      <Box paddingLeft={1}>
        {line.problem === null ? (
          <Paragraph text={hint} {...hintSize(state)} {...looks.dim} />
        ) : (
          <Paragraph text={line.problem} {...problemSize(state)} {...looks.bad} />
        )}
      </Box>
    </Box>
  );
}

function promptOf({ purpose }: InputLine, state: State, facts: RunFacts): string {
  const [{ playView }, { playState }] = [state, facts];
  return playView !== null && playState !== null
    ? playInputPrompt(purpose, playView, playState)
    : inputForms[purpose].prompt(state, facts);
}

/** Returns as much of the typed text as fits beside the prompt, scrolled to the caret. */
function visibleInput(line: InputLine, prompt: string, columns: number): readonly [beforeCaret: string, rest: string] {
  return visiblePart(line, Math.max(1, columns - widthOf(prompt) - 3));
}

/** Where the next typed character appears; null if no field is open. Input methods draw at the terminal's cursor. */
export function caretOf(state: State, facts: RunFacts): Caret | null {
  const { overlay, columns, rows, tourRows } = state;
  if (isScreenTooSmall(columns, rows + tourRows)) return null;
  if (overlay?.type === 'help') {
    const { top = 0, left = -1 } = pageFrameOf(state) ?? {};
    return {
      row: tourRows + top + 1,
      column: left + 1 + helpCaretColumn(overlay.query, overlay.cursor, pageSizeOf(state).columns),
    };
  }
  if (overlay?.type !== 'input') return null;
  const prompt = promptOf(overlay, state, facts);
  const [before] = visibleInput(overlay, prompt, columns);
  return { row: tourRows + rows - promptRowsOf(state), column: widthOf(prompt) + widthOf(before) + 2 };
}
