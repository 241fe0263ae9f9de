/** The footer. It shows the keys that work now, a message, a question, or the input line. */
import { Box, Text } from 'ink';
import { useMemo } from 'react';
import type { RunFacts } from './state/facts.js';
import { currentListPage, type State, type InputLine } from './state/state.js';
import { footerRowsFor, hintSize, noticeSize, problemSize, questionSize, yesNoText } from './panes/layout.js';
import { Line, Paragraph } from './parts/rows.js';
import { inputForms } from './keys/input-keys.js';
import { availableBindings, displayedKeyName } from './keys/keymap.js';
import { timeKeys } from './keys/time-keys.js';
import { looks } from './terminal/look.js';
import { protocolScreenOf } from './protocols/protocols.js';
import { playInputHint, playInputPrompt } from './keys/play-input.js';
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
  if (notice !== null) {
    const look = { error: looks.bad, warning: looks.warn, info: looks.accent }[notice.tone];
    return (
      <Box paddingLeft={1}>
        <Paragraph text={notice.text} {...noticeSize(state)} {...look} />
      </Box>
    );
  }
  if (backgroundSearch !== null && overlay === null) {
    const { text, progress } = backgroundSearch;
    return <Line text={` ${text}: ${Math.floor(100 * progress)} %. Esc cancels.`} {...looks.accent} />;
  }
  return <KeyHints hints={fittingKeyHints(state, facts)} columns={columns} />;
}

/**
 * Returns as many key hints as fit into the footer, in order of priority. Room is reserved for "help". In guided runs
 * and the playground, room is also reserved for hints such as "home", unless the screen is narrow.
 */
function fittingKeyHints(state: State, facts: RunFacts): readonly KeyHint[] {
  const bindings = availableBindings(state, facts);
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
  const ordered = [...new Set([...ofPage, ...ofGuide, ...ofEnd, ...ofTime, ...bindings])];
  const working = ordered.map(({ keys, hint }) => ({ key: footerKeyName(keys[0] ?? ''), hint }));
  const hints = state.overlay?.type === 'help' ? [{ key: 'Up Down PgUp PgDn', hint: 'scroll' }, ...working] : working;
  const help = hints.find(({ hint }) => hint === 'help') ?? { key: 'Esc', hint: 'close' };
  const isForBeginners = state.columns >= 60 && (state.guide !== null || state.playView !== null);
  const isKept = ({ key, hint }: KeyHint): boolean =>
    hint === 'home' || hint === 'evidence' || (key === ']' && state.guide?.neighbours !== undefined);
  const kept = [...(isForBeginners ? hints.filter(isKept) : []), help];
  const fitting: KeyHint[] = [];
  let room = state.columns - kept.reduce((width, hint) => width + keyHintWidth(hint), 0);
  for (const each of hints) {
    if (kept.includes(each) || keyHintWidth(each) > room) continue;
    fitting.push(each);
    room -= keyHintWidth(each);
  }
  return [...fitting, ...kept];
}

/** Puts quotes around the keys that would read as punctuation between two hints. */
const footerKeyName = (key: string): string => (/^[.,:]$/.test(key) ? `"${key}"` : displayedKeyName(key));

type KeyHint = { readonly key: string; readonly hint: string };

/** The width of a hint, including the spaces around it. */
const keyHintWidth = ({ key, hint }: KeyHint): number => widthOf(key) + widthOf(hint) + 3;

/** The row of key hints. The last hint, for help, is aligned right. */
function KeyHints({ hints, columns }: { readonly hints: readonly KeyHint[]; readonly columns: number }) {
  return (
    <Box width={columns} columnGap={2} paddingX={1}>
      {hints.map(({ key, hint }, index) => (
        <Box key={key} flexGrow={index === hints.length - 2 ? 1 : 0} columnGap={1}>
          <Text {...looks.bold}>{key}</Text>
          <Text {...looks.dim}>{hint}</Text>
        </Box>
      ))}
    </Box>
  );
}

type InputProps = Props & { readonly line: InputLine };

function InputLineAndHint({ state, facts, line }: InputProps) {
  const { columns, playView } = state;
  const { playState } = facts;
  const isPlaying = playView !== null && playState !== null;
  const prompt = isPlaying
    ? playInputPrompt(line.purpose, playView, playState)
    : inputForms[line.purpose].prompt(state, facts);
  const hint = isPlaying ? playInputHint(line.purpose) : inputForms[line.purpose].hint(line.text, state, facts);
  return (
    <Box flexDirection="column" height={footerRowsFor(state)}>
      <Box columnGap={1} paddingX={1}>
        <Text {...looks.bold}>{prompt}</Text>
        <TypedText line={line} columns={Math.max(1, columns - widthOf(prompt) - 3)} />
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

/** Shows as much of the typed text as fits, scrolled to the cursor. The cursor is drawn in inverse video. */
function TypedText({ line, columns }: { readonly line: InputLine; readonly columns: number }) {
  const characters = [...line.text];
  const atCursor = characters[line.cursor] ?? ' ';
  const room = Math.max(0, columns - widthOf(atCursor));
  const before = characters.slice(Math.max(0, line.cursor - room), line.cursor);
  while (widthOf(before.join('')) > room) before.shift();
  return (
    <Text wrap="truncate">
      {before.join('')}
      <Text {...looks.inverse}>{atCursor}</Text>
      {truncate(characters.slice(line.cursor + 1).join(''), room - widthOf(before.join('')))}
    </Text>
  );
}
