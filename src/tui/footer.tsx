/** The footer. It shows the keys that work now, a message, a question, or the input line. */
import { Box, Text } from 'ink';
import { useMemo } from 'react';
import { nodeOf, type RunFacts } from './state/facts.js';
import { currentListPage, type State, type InputLine, type Notice } from './state/state.js';
import {
  footerRowsFor,
  hasRoomForStandingKeys,
  hintSize,
  isScreenTooSmall,
  noticePlaceOf,
  noticeSize,
  problemSize,
  questionSize,
  yesNoText,
} from './panes/layout.js';
import { Line, Paragraph } from './parts/rows.js';
import { inputForms } from './keys/input-keys.js';
import { availableBindings, bindingsInScopes, displayedKeyName } from './keys/keymap.js';
import { timeKeys } from './keys/time-keys.js';
import { looks } from './terminal/look.js';
import { protocolScreenOf } from '../protocols/screens.js';
import { playInputHint, playInputPrompt } from './keys/play-input.js';
import { helpCaretColumn } from './help.js';
import { findStep } from './state/tour.js';
import type { Caret } from './terminal/screen.js';
import { truncate, widthOf } from './terminal/width.js';

type Props = { readonly state: State; readonly facts: RunFacts };

/**
 * The bottom rows of the screen. They are redrawn only when `state` changes: at each key press, and once a second.
 * Redrawing for every new decree would make the key hints change too fast to read.
 */
export function Footer({ state, facts }: Props) {
  // biome-ignore lint/correctness/useExhaustiveDependencies: `facts` is left out so that the hints stay readable.
  return useMemo(() => <FooterContent state={state} facts={facts} />, [state]);
}

function FooterContent({ state, facts }: Props) {
  const { overlay, notice, columns, backgroundSearch } = state;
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
  return <KeyHints hints={fittingKeyHints(state, facts)} columns={columns} />;
}

/** A notice must not hide the standing keys. It is shown beside them if it fits there, and else above them. */
function NoticeAndKeys({ state, facts, notice }: Props & { readonly notice: Notice }) {
  const look = { error: looks.bad, warning: looks.warn, info: looks.accent }[notice.tone];
  const place = noticePlaceOf(state);
  const standing = place === 'beside' ? standingHints(state, facts) : [];
  const help = { key: '?', hint: 'help' };
  const usedWidth = [...standing, help].reduce((width, hint) => width + keyHintWidth(hint), widthOf(notice.text) + 2);
  return (
    <Box flexDirection="column">
      <Box paddingLeft={1} columnGap={2}>
        {standing.map((hint) => (
          <Hint key={hint.key} hint={hint} />
        ))}
        <Paragraph text={notice.text} {...noticeSize(state)} {...look} />
        {standing.length > 0 && usedWidth <= state.columns && (
          <Box flexGrow={1} justifyContent="flex-end" paddingRight={1}>
            <Hint hint={help} />
          </Box>
        )}
      </Box>
      {place === 'above' && <KeyHints hints={fittingKeyHints(state, facts)} columns={state.columns} />}
    </Box>
  );
}

/** The keys that begin the footer of every run that the user controls. They are faint while they cannot act. */
const standingKeys = ['p', 'X', 'r', 'l'];

function standingHints(state: State, facts: RunFacts): readonly KeyHint[] {
  if (!hasRoomForStandingKeys(state) || !facts.mayControl || facts.kind === 'recorded') return [];
  return standingKeys.flatMap((key) => {
    const binding = bindingsInScopes(['run']).find(({ keys }) => keys[0] === key);
    return binding === undefined
      ? []
      : [{ key, hint: binding.hint, isFaint: binding.whyUnavailable(state, facts) !== null }];
  });
}

/** The keys that follow the standing ones if there is room, unless the moment calls for others. */
const preferredKeys = ['L', '4', 'b', 'B', 'o'];

/**
 * Returns as many key hints as fit into the footer, in order of priority. Room is reserved for the standing keys
 * and for "help". In guided runs and the playground, room is also reserved for hints such as "home", unless the screen
 * is narrow.
 */
function fittingKeyHints(state: State, facts: RunFacts): readonly KeyHint[] {
  const standing = standingHints(state, facts);
  const taken = [...standing.map(({ key }) => key), ...(findStep(state.tour?.step ?? '')?.keysToAvoid ?? [])];
  const bindings = availableBindings(state, facts).filter(({ keys }) => !taken.includes(keys[0] ?? ''));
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
  // The key that closes a page must always be visible, so it comes first.
  const ofPage = state.overlay === null ? [] : bindings.filter(({ keys }) => keys.includes('esc'));
  const ofGuide = bindings.filter(({ scopes }) => scopes.includes('guide') || scopes.includes('evidence'));
  const ofRun =
    standing.length === 0 ? [] : preferredKeys.flatMap((key) => bindings.filter(({ keys }) => keys[0] === key));
  const isPaused = nodeOf(facts, state.selected)?.processState === 'paused';
  const urgentKeys = standing.length === 0 ? [] : ['v', ...(isPaused ? ['z'] : [])];
  const urgent = bindings.filter(({ keys }) => urgentKeys.includes(keys[0] ?? ''));
  const ordered = [...new Set([...ofPage, ...ofGuide, ...urgent, ...ofEnd, ...ofTime, ...ofRun, ...bindings])];
  const working = ordered.map(({ keys, hint }) => ({ key: footerKeyName(keys[0] ?? ''), hint }));
  const hints = state.overlay?.type === 'help' ? [{ key: 'Up Down PgUp PgDn', hint: 'scroll' }, ...working] : working;
  const help = hints.find(({ hint }) => hint === 'help') ?? { key: 'Esc', hint: 'close' };
  const isForBeginners = state.columns >= 60 && (state.guide !== null || state.playView !== null);
  const isKept = ({ key, hint }: KeyHint): boolean =>
    hint === 'home' || hint === 'evidence' || (key === ']' && state.guide?.neighbours !== undefined);
  const quit =
    standing.length > 0 && !isForBeginners && state.columns >= 80 ? hints.filter(({ key }) => key === 'q') : [];
  const kept = [...(isForBeginners ? hints.filter(isKept) : []), ...quit, help];
  const fitting = [...standing];
  let room = state.columns - [...standing, ...kept].reduce((width, hint) => width + keyHintWidth(hint), 0);
  for (const each of hints) {
    if (kept.includes(each) || keyHintWidth(each) > room) continue;
    fitting.push(each);
    room -= keyHintWidth(each);
  }
  return [...fitting, ...kept];
}

/** Puts quotes around the keys that would read as punctuation between two hints. */
const footerKeyName = (key: string): string => (/^[.,:]$/.test(key) ? `"${key}"` : displayedKeyName(key));

type KeyHint = { readonly key: string; readonly hint: string; readonly isFaint?: boolean };

/** The width of a hint, including the spaces around it. */
const keyHintWidth = ({ key, hint }: KeyHint): number => widthOf(key) + widthOf(hint) + 3;

/** The row of key hints. The last hints, for quitting and for help, are aligned right. */
function KeyHints({ hints, columns }: { readonly hints: readonly KeyHint[]; readonly columns: number }) {
  const rightFrom = hints.length - (hints.at(-2)?.key === 'q' ? 2 : 1);
  return (
    <Box width={columns} columnGap={2} paddingX={1}>
      {hints.map((hint, index) => (
        <Box key={hint.key} flexGrow={index === rightFrom - 1 ? 1 : 0}>
          <Hint hint={hint} />
        </Box>
      ))}
    </Box>
  );
}

function Hint({ hint: { key, hint, isFaint = false } }: { readonly hint: KeyHint }) {
  return (
    <Box columnGap={1} flexShrink={0}>
      <Text {...(isFaint ? looks.faint : looks.key)}>{key}</Text>
      <Text {...(isFaint ? looks.faint : looks.dim)}>{hint}</Text>
    </Box>
  );
}

type InputProps = Props & { readonly line: InputLine };

function InputLineAndHint({ state, facts, line }: InputProps) {
  const { columns, playView } = state;
  const { playState } = facts;
  const isPlaying = playView !== null && playState !== null;
  const prompt = promptOf(line, state, facts);
  const hint = isPlaying ? playInputHint(line.purpose) : inputForms[line.purpose].hint(line.text, state, facts);
  return (
    <Box flexDirection="column" height={footerRowsFor(state)}>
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
  const characters = [...line.text];
  const width = Math.max(1, columns - widthOf(prompt) - 3);
  const room = Math.max(0, width - widthOf(characters[line.cursor] ?? ' '));
  const before = characters.slice(Math.max(0, line.cursor - room), line.cursor);
  while (widthOf(before.join('')) > room) before.shift();
  return [before.join(''), truncate(characters.slice(line.cursor).join(''), width - widthOf(before.join('')))];
}

/** Where the next typed character appears; null if no field is open. Input methods draw at the terminal's cursor. */
export function caretOf(state: State, facts: RunFacts): Caret | null {
  const { overlay, columns, rows, tourRows } = state;
  if (isScreenTooSmall(columns, rows + tourRows)) return null;
  if (overlay?.type === 'help')
    return { row: tourRows + 1, column: Math.min(columns - 1, helpCaretColumn(overlay.query)) };
  if (overlay?.type !== 'input') return null;
  const prompt = promptOf(overlay, state, facts);
  const [before] = visibleInput(overlay, prompt, columns);
  return { row: tourRows + rows - footerRowsFor(state), column: widthOf(prompt) + widthOf(before) + 2 };
}
