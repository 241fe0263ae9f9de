/** Key bindings for the input line and for yes/no prompts, and what Enter does with the typed text. */
import type { NodeId } from '../../paxos/ballot.js';
import { filterExample } from '../panes/diagram-pane.js';
import { nodeLabelIn, nodeNamed, nodeOf, nodesOf, type RunFacts } from '../state/facts.js';
import { widthOf } from '../terminal/width.js';
import {
  commandUsageFor,
  parseCommand,
  parseSearch,
  commandUsage,
  commandVerbs,
  commandNamed,
} from './command-line.js';
import { ratioExpectedText } from '../../faults/grammar/parse-fault.js';
import {
  awaitsQuestion,
  type InputLine,
  type InputPurpose,
  isDiagramFocused,
  type KeyEffect,
  type ParsedCommand,
  parsedCommands,
  parsedEffect,
  type State,
  type Transition,
  transitionTo,
  withFocusedListSettings,
  withFooterNotice,
} from '../state/state.js';
import type { Direction } from '../state/list-window.js';
import { chosenEntry, isSearching, moveChosenEntry } from '../state/menu.js';
import { type InputForm, type KeySection, mayControl, usualLossRatio } from './key-row.js';
import { openChosenEntry } from './program-keys.js';
import { askForScenarioFile, maySavePlay } from './play-keys.js';
import { playCommandCompletions, playInputForms } from './play-input.js';
import { parseFileName, typedWords } from './file-name.js';
import { ownCommand } from '../../system/own-command.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { amountRejected, formatRatio, parseTypedRatio } from '../../faults/grammar/fault-grammar.js';
import { requestRejected } from '../../schema/session.js';
import { hasLossRatio, parseFaultCommand, setLossRatio } from './fault-requests.js';
import { crashPointByWord, crashPointWords } from '../../faults/grammar/node-fault-kinds.js';
import { faultUsageNote } from '../../faults/grammar/parse-fault.js';
import { messageNamesForCrash } from '../../faults/grammar/request-problems.js';
import { parseVotes, splitVotesLine } from '../../views/words/typed-votes.js';
import { asSentence } from '../../faults/grammar/fault-command.js';
import { lineOf, splitAtCursor } from '../state/edited-line.js';
import { editKeys, withLine } from './edit-keys.js';
import { reachesDashboard } from './browser-keys.js';
import { leaderCompletions, parseLeaderCommand } from './node-groups.js';

const leavingHint = reachesDashboard('ctrl-c') ? 'Ctrl-C quits.' : 'Esc cancels.';

export const inputKeys: readonly KeySection[] = [
  {
    heading: 'While typing',
    scopes: ['input'],
    rows: [
      { keys: 'enter', hint: 'ok', label: 'accept the line', effect: submitInput },
      { keys: 'tab', hint: 'complete', label: 'complete the last word', effect: completeInput },
      { keys: 'up ctrl-p', label: 'previous input', effect: recallInput(-1) },
      { keys: 'down ctrl-n', label: 'next input', effect: recallInput(1) },
    ],
  },
  editKeys,
  {
    heading: 'Questions',
    scopes: ['question'],
    rows: [
      {
        keys: 'y Y',
        hint: 'yes',
        label: 'yes',
        effect: (state) =>
          transitionTo({ ...state, overlay: null }, ...(state.overlay?.type === 'question' ? state.overlay.onYes : [])),
      },
      {
        keys: 'n N enter esc q',
        hint: 'no',
        label: 'no',
        effect: (state) => transitionTo({ ...state, overlay: null }),
      },
      {
        keys: 'ctrl-s',
        label: 'save your moves (only in the playground)',
        effect: askForScenarioFile,
        whyUnavailable: maySavePlay,
      },
    ],
  },
];

const inputHistoryMax = 100;

function addToInputHistory({ inputHistory }: State, { purpose, text: whole }: InputLine): State['inputHistory'] {
  const text = whole.trim();
  const others = inputHistory.filter((each) => each.purpose !== purpose || each.text !== text);
  return text === '' ? inputHistory : [...others, { purpose, text }].slice(-inputHistoryMax);
}

/**
 * Recalls earlier inputs with the up and down keys, as a shell does. In the home screen's search, these keys move
 * through the search results instead.
 */
function recallInput(direction: Direction): KeyEffect {
  return (state) => {
    const { overlay, inputHistory } = state;
    if (overlay?.type !== 'input') return transitionTo(state);
    if (overlay.purpose === 'home-filter')
      return transitionTo({ ...state, home: moveChosenEntry(state.home, 'line', direction) });
    const texts = inputHistory.filter(({ purpose }) => purpose === overlay.purpose).map(({ text }) => text);
    const { recalled } = overlay;
    const draft = recalled === undefined || recalled.age === 0 ? overlay.text : recalled.draft;
    const age = (recalled?.age ?? 0) - direction;
    const text = [draft, ...texts.toReversed()][age];
    if (text === undefined) return transitionTo(state);
    return transitionTo(withLine({ ...state, overlay: { ...overlay, recalled: { age, draft } } }, lineOf(text)));
  };
}

/**
 * Handles Enter in the input line. A text that cannot be parsed stays in the line, and the reason is shown. A line that
 * cannot be used closes, and only its history keeps the text.
 */
function submitInput(state: State, facts: RunFacts): Transition {
  const { overlay } = state;
  if (overlay?.type !== 'input') return transitionTo(state);
  const refusal = overlay.whyUnavailable?.(state, facts) ?? null;
  if (refusal !== null) {
    const closed = { ...state, inputHistory: addToInputHistory(state, overlay), overlay: overlay.pageBehind };
    return transitionTo(withFooterNotice(closed, refusal, 'warning'));
  }
  const parsed = inputFormOf(overlay, state, facts).parse(overlay.text, state, facts);
  if (!parsed.ok) return transitionTo({ ...state, overlay: { ...overlay, problem: parsed.reason } });
  const { commands, settings = {}, effect } = parsed;
  // The faults panel would hide what the fault does.
  const page = overlay.purpose === 'fault' ? null : overlay.pageBehind;
  const accepted = withFocusedListSettings(
    { ...state, inputHistory: addToInputHistory(state, overlay), overlay: page },
    settings,
  );
  return effect === undefined ? transitionTo(accepted, ...commands) : effect(accepted, facts);
}

export function inputFormOf(line: InputLine, state: State, { playState }: RunFacts): InputForm {
  const own = state.playView === null || playState === null ? {} : playInputForms(line, state.playView, playState);
  return own[line.purpose] ?? inputForms[line.purpose];
}

const lossForm = (
  prompt: InputForm['prompt'],
  nodeOfLoss: (state: State) => NodeId | null,
  ratioNow: (state: State, facts: RunFacts) => number,
): InputForm => ({
  prompt,
  hint(text, state, facts) {
    const node = nodeOfLoss(state);
    const now = formatRatio(ratioNow(state, facts));
    const others = node === null ? '' : ' All links: Esc, then L.';
    if (text.trim() !== '') return `Type a share such as 30%, or 0. It is ${now} now.${others}`;
    const enter = hasLossRatio(state, facts, node) ? `ends the loss of ${now}` : `sets ${formatRatio(usualLossRatio)}`;
    return `Enter ${enter}. Or type a share such as 10%.${others}`;
  },
  parse(text, state, facts) {
    const node = nodeOfLoss(state);
    // Beside 0.5 it would be all messages, and beside 2 one in a hundred.
    if (/^[\d.]+$/.test(text.trim()) && Number(text) === 1)
      return requestRejected(`"${text.trim()}" can mean two things. Type 1% or 100%.`);
    const toggled = hasLossRatio(state, facts, node) ? 0 : usualLossRatio;
    const ratio = text.trim() === '' ? toggled : parseTypedRatio(text);
    return ratio === null
      ? amountRejected(text.trim(), ratioExpectedText('A loss'))
      : parsedCommands(setLossRatio(state, facts, node, ratio));
  },
});

const inputForms: { readonly [purpose in InputPurpose]: InputForm } = {
  propose: {
    prompt: (state, facts) => protocolScreenOf(facts).inputPrompt(state, facts),
    hint: (text, state, facts) => protocolScreenOf(facts).inputHint(text, state, facts),
    parse: (text, state, facts) => protocolScreenOf(facts).parseProposalInput(text, state, facts),
  },
  'propose-late': {
    prompt: (state, facts) => protocolScreenOf(facts).lateProposal?.prompt(state, facts) ?? '',
    hint: (text, state, facts) => protocolScreenOf(facts).lateProposal?.hint(text, state, facts) ?? '',
    parse: (text, state, facts) => protocolScreenOf(facts).parseProposeCommand(text, state, facts),
  },
  filter: {
    prompt: () => 'Filter:',
    hint: (_text, state, facts) =>
      isDiagramFocused(state)
        ? `Examples: ${filterExample(facts)}; !word hides rows. Leave empty to show all rows.`
        : 'Type a value to follow it. a|b shows either, and !a hides lines. ' +
          'Enter keeps the filter, and Esc cancels.',
    parse: (text) => ({ ok: true, commands: [], settings: { filter: text.trim() } }),
  },
  search: {
    prompt: () => 'Search:',
    hint: () => 'Press Enter to search, then n for older matches or N for newer ones.',
    parse: parseSearch,
  },
  'node-loss': lossForm(
    ({ selected }, facts) => `Loss for ${selected === null ? 'the node' : nodeLabelIn(facts, selected)}:`,
    ({ selected }) => selected,
    ({ selected }, facts) => nodeOf(facts, selected)?.lossRatio ?? 0,
  ),
  'all-loss': lossForm(
    () => 'Loss on all links:',
    () => null,
    (_state, facts) => facts.cluster.lossRatio,
  ),
  command: {
    prompt: () => ':',
    hint: (text, state, facts) =>
      text.trim() === '' ? commandExamples(state, facts) : commandHint(text, state, facts),
    parse: (text, state, facts) => (text.trim() === '' ? parsedCommands() : parseCommand(text, state, facts)),
  },
  fault: {
    prompt: ({ overlay }) => (overlay?.type === 'input' && overlay.replacedFault !== null ? 'Change:' : 'Add:'),
    hint: (text) => `Enter applies, Esc cancels. Syntax: ${commandUsageFor(text)}`,
    parse: parseFaultInput,
  },
  'home-filter': {
    prompt: ({ home }) => (home.askedFilter ? 'Ask:' : 'Search:'),
    hint: (_text, state) =>
      awaitsQuestion(state)
        ? `Type a question, or select one with Up/Down. Enter opens it. ${leavingHint}`
        : 'Select with Up/Down, open with Enter. Tab goes to the results. Esc cancels.',
    parse(_text, { home, screen }) {
      if (screen !== 'home') return requestRejected('This search is of the home screen, which has closed. Press Esc.');
      if (!isSearching(home)) return parsedCommands();
      return chosenEntry(home) === undefined
        ? requestRejected('No entry matches. Try other words, or press Esc to show all entries.')
        : parsedEffect((state) => openChosenEntry(state, false));
    },
  },
  votes: {
    prompt: () => 'Votes:',
    hint: () => '(BALLOT,VALUE) or - for each acceptor. You may add: promised 20 22 22 20 22',
    parse(text) {
      const typed = splitVotesLine(text);
      const parsed = parseVotes(typed);
      if (!parsed.ok) return requestRejected(asSentence(parsed.reason));
      return parsedEffect((state) =>
        transitionTo({ ...state, screen: 'opening' }, { type: 'open', to: { type: 'votes', ...typed } }),
      );
    },
  },
  'scenario-file': {
    prompt: () => 'Save as:',
    hint: () =>
      `Type a file name. To replay your moves later, run "${ownCommand} play FILE" or "${ownCommand} scenario FILE".`,
    parse: (text) =>
      text.trim() === ''
        ? parsedCommands()
        : parseFileName(typedWords(text), (name) => parsedCommands({ type: 'save-scenario', name })),
  },
};

/** Examples of commands that are valid on the current screen. */
function commandExamples(state: State, facts: RunFacts): string {
  const node = (nodeOf(facts, state.selected) ?? nodesOf(facts)[0])?.label ?? 'a4';
  const faults = facts.cluster.isManuallyStarted ? `"cut ${node}"` : `"kill ${node}", "pause ${node}"`;
  const examples =
    state.screen === 'home'
      ? '"tour", "play case-1" or "sim duel"'
      : facts.mayControl && facts.endReason === null
        ? `${faults} or "faults"`
        : '"filter decided" or "export svg"';
  return `Try ${examples}. Tab completes; ? lists commands.`;
}

/** Returns the syntax of the typed command, and as many of the possible next words as fit. */
function commandHint(text: string, state: State, facts: RunFacts): string {
  if (text.trim() === '?') return 'Press Enter to list all commands.';
  const preset = state.home.entries.find(({ target, name }) => target.type === 'preset' && name === text.trim());
  if (preset !== undefined) return `${preset.name}: ${preset.title}`;
  const [, proposal] = /^\s*propose\s(.*)$/s.exec(text) ?? [];
  const warning = proposal === undefined ? null : protocolScreenOf(facts).replacementHint?.(proposal, state, facts);
  if (warning != null) return warning;
  const form = commandUsageFor(text);
  const note = faultUsageNote(form);
  if (note !== '') return `${form}: ${note}`;
  const ways = argumentCompletions(text, state, facts);
  const room = state.columns - widthOf(form) - 8;
  const shown = ways.filter((_, at) => widthOf(ways.slice(0, at + 1).join(', ')) <= room);
  if (shown.length === 0) return form;
  return `${form}: ${shown.join(', ')}${shown.length < ways.length ? ', ...' : ''}`;
}

/** Parses a command in the faults panel. If the user is editing a fault, the new fault replaces it. */
function parseFaultInput(text: string, state: State, facts: RunFacts): ParsedCommand {
  const replaced = state.overlay?.type === 'input' ? state.overlay.replacedFault : null;
  const refusal = mayControl(state, facts);
  if (refusal !== null) return { ok: false, reason: refusal };
  return (
    parseLeaderCommand(text, { state, facts }, (named) => parseFaultInput(named, state, facts)) ??
    parseFaultCommand(text, state, facts, replaced) ??
    parseCommand(text, state, facts)
  );
}

// Tab completion: extends the last word to the longest common prefix of the candidates.

function completeInput(state: State, facts: RunFacts): Transition {
  const { overlay } = state;
  if (overlay?.type !== 'input') return transitionTo(state);
  // In the home screen's search, Tab closes the input line but keeps the search results. The user can then select a
  // result with the usual keys.
  if (overlay.purpose === 'home-filter') return transitionTo({ ...state, overlay: null });
  // A value has no completions. After a decision, Tab switches between the next decree and the decided one.
  if (overlay.purpose === 'propose-late')
    return transitionTo({ ...state, overlay: { ...overlay, purpose: 'propose' } });
  if (
    overlay.purpose === 'propose' &&
    facts.playState === null &&
    protocolScreenOf(facts).lateProposal?.isPossible(state, facts)
  )
    return transitionTo({ ...state, overlay: { ...overlay, purpose: 'propose-late' } });
  const [before, after] = splitAtCursor(overlay);
  return transitionTo(withLine(state, lineOf(completedText(before, overlay.purpose, state, facts), after)));
}

const completedText = (text: string, purpose: string, state: State, facts: RunFacts): string =>
  completeLastWord(text, (words) =>
    facts.playState === null
      ? inputCompletions(words, purpose, state, facts)
      : purpose === 'command'
        ? playCommandCompletions(words, facts.playState)
        : [],
  );

/**
 * Returns the completions for a command's argument. The list is empty while the user is still typing the command's
 * name, or if the argument is already complete.
 */
function argumentCompletions(text: string, state: State, facts: RunFacts): readonly string[] {
  if (!text.trimStart().includes(' ')) return [];
  const { last, candidates } = lastWordCompletions(text, (words) => inputCompletions(words, 'command', state, facts));
  return candidates.length === 1 && candidates[0] === last ? [] : candidates;
}

type FindCompletions = (words: readonly string[]) => readonly string[];

/**
 * Returns the word that the user is typing, and its completions. `findCandidates` lists the words that may follow the
 * text before that word.
 */
function lastWordCompletions(text: string, findCandidates: FindCompletions) {
  const words = text.split(' ').filter((word) => word !== '');
  const last = text === '' || text.endsWith(' ') ? '' : (words.pop() ?? '');
  return { last, candidates: findCandidates(words).filter((word) => word.startsWith(last)) };
}

function completeLastWord(text: string, findCandidates: FindCompletions): string {
  const { last, candidates } = lastWordCompletions(text, findCandidates);
  const [first] = candidates;
  if (first === undefined) return text;
  const kept = text.slice(0, text.length - last.length);
  return kept + (candidates.length === 1 ? `${first} ` : commonPrefix(candidates));
}

function inputCompletions(words: readonly string[], purpose: string, state: State, facts: RunFacts): readonly string[] {
  const operation = (from: readonly string[]): readonly string[] =>
    protocolScreenOf(facts).nextWordCompletions(from, facts);
  if (purpose === 'propose') return operation(words);
  if (purpose !== 'command' && purpose !== 'fault') return [];
  const [verb] = words;
  if (verb === undefined) return [...new Set([...commandVerbs, ...operation([])])];
  const known =
    commandNamed(verb)?.complete?.({ words: words.slice(1), state, facts }) ?? faultWordCompletions(words, facts);
  if (known !== null) return known;
  const forms = commandUsage.filter((form) => form.split(' ')[0] === verb);
  if (forms.some((form) => /\b(?:NODE|FROM|TO)\b/.test(form)))
    return [
      ...nodesOf(facts).map(({ label }) => label),
      ...leaderCompletions(verb, facts),
      ...(verb === 'partition' ? ['others'] : []),
    ];
  // Offer the keywords from the command's usage text. For example, offer "scenario" after "save".
  return words.length > 1 ? [] : forms.flatMap((form) => form.split(' ')[1]?.match(/\b[a-z]+\b/g) ?? []);
}

/**
 * Returns completions for the next word of a fault command:
 * - After "crash NODE": the crash points.
 * - After "crash NODE POINT" or "of": the message types.
 * - After "hold": the message types and the nodes.
 *
 * Returns null anywhere else, so that the caller offers its default completions.
 */
function faultWordCompletions(words: readonly string[], facts: RunFacts): readonly string[] | null {
  const configuration = facts.cluster.preset?.configuration;
  const [verb, name = '', point = ''] = words;
  if (configuration === undefined) return null;
  if (verb === 'crash' && words.length === 2) return crashPointWords;
  if (verb === 'crash' && words.length === 3) {
    const where = crashPointByWord.get(point);
    const node = nodeNamed(facts, name);
    return where === undefined || node === null ? [] : messageNamesForCrash(configuration, node.node, where);
  }
  const types = words.at(-1) === 'of' || words.join(' ') === 'pause at' || (verb === 'hold' && words.length === 1);
  if (!types) return null;
  const nodes = verb === 'hold' ? nodesOf(facts).map(({ label }) => label) : [];
  return [...messageNamesForCrash(configuration, null, 'before-send'), ...nodes];
}

function commonPrefix(words: readonly string[]): string {
  let [start = ''] = words;
  for (const word of words) while (!word.startsWith(start)) start = start.slice(0, -1);
  return start;
}
