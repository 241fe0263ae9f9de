/**
 * The menu of the home screen as data: its sections and entries, the selection, the search filter, and what each entry
 * opens.
 */
import { type Direction, indexAfterMove, type MoveUnit } from './list-window.js';
import { type SearchedText, searchByWords } from '../../views/words/word-search.js';
import { shellQuoted } from '../../views/words/words.js';

/** Names of the sections, in display order. */
export const sectionNames = [
  'Learn',
  'Questions',
  'Run',
  'Play by hand',
  'Break it',
  'Scenarios',
  'Running now',
  'Saved here',
  'Recordings',
] as const;
export type SectionName = (typeof sectionNames)[number];

export type HomeEntry = {
  readonly section: SectionName;
  /** The subheading under which the entry is listed, or empty if there is none. */
  readonly group: string;
  /** The name of the entry on the command line; empty if the home screen shows only the title. */
  readonly name: string;
  readonly title: string;
  /** Extra search keywords for the entry. */
  readonly words?: string;
  /** Paragraphs that describe the entry. */
  readonly teaches: readonly string[];
  readonly target: HomeTarget;
};

export type Home = {
  readonly entries: readonly HomeEntry[];
  /** Index of the chosen entry among the shown entries. */
  readonly chosenIndex: number;
  readonly filter: string;
  /** Whether scenarios, recordings and other files have been listed yet. */
  readonly isLoaded: boolean;
};

export const createHome = (entries: readonly HomeEntry[]): Home => ({
  entries,
  chosenIndex: 0,
  filter: '',
  isLoaded: false,
});

export type ShownEntries = {
  readonly entries: readonly HomeEntry[];
  /**
   * How well the best entry matches the typed words:
   * - 'close': it is a good match.
   * - 'near': it is only a weak match.
   * - 'none': no entry matches.
   *
   * Null while the entries are loading, or if the typed text is empty or just names a section.
   */
  readonly match: 'close' | 'near' | 'none' | null;
};

/**
 * Returns the entries that the home screen lists for the typed filter.
 *
 * - An empty filter gives all entries, in the order of the sections.
 * - A section's name gives that section's entries.
 * - Any other text is searched word by word, and the best matches come first.
 * - If nothing matches, we suggest the first group of the "Questions" section.
 */
export function searchHome({ entries, filter, isLoaded }: Home): ShownEntries {
  const ordered = sectionNames.flatMap((name) => entries.filter(({ section }) => section === name));
  const typed = filter.trim().toLowerCase();
  if (typed === '') return { entries: ordered, match: null };
  const isNamed = ({ name, title, target }: HomeEntry): boolean =>
    (target.type === 'recording' && targetName(target).toLowerCase() === typed) ||
    (name === '' ? typed.includes(' ') && title.toLowerCase().includes(typed) : name.toLowerCase() === typed);
  const named = ordered.filter(isNamed);
  const section = ordered.filter((entry) => entry.section.toLowerCase() === typed);
  if (named.length === 0 && section.length > 0) return { entries: section, match: null };
  // A query with several words must wait until all entries have loaded. Otherwise, poor matches could come out on top.
  const mayBeQuestion = typed.includes(' ');
  const { items, fits } =
    isLoaded || !mayBeQuestion ? searchByWords(ordered, searchedTextOf, filter) : { items: [], fits: false };
  const found = [...named, ...items];
  if (found.length === 0 && isLoaded) {
    const questions = ordered.filter(({ section }) => section === 'Questions');
    return { entries: questions.filter(({ group }) => group === questions[0]?.group), match: 'none' };
  }
  // Removes duplicates: a preset may be listed in two sections, and a question under several glossary terms.
  const keys = found.map(({ title, target }) => `${title} ${shellCommandOf(target)}`);
  return {
    entries: found.filter((_, index) => keys.indexOf(keys[index] ?? '') === index),
    match: !isLoaded ? null : fits || named.length > 0 ? 'close' : 'near',
  };
}

export const shownEntries = (home: Home): readonly HomeEntry[] => searchHome(home).entries;

const searchedTextOf = ({ section, group, name, title, words = '', teaches }: HomeEntry): SearchedText => ({
  title: `${name} ${title}`,
  words,
  text: `${section} ${group} ${teaches.join(' ')}`,
  weight: searchWeights[section] ?? 1,
});

/**
 * Ranking weight of each section in the home screen's search. Answers to questions rank above entries that assume
 * knowledge of Paxos.
 */
const searchWeights: { readonly [name in SectionName]?: number } = {
  Questions: 1.5,
  'Break it': 0.6,
  Scenarios: 0.6,
  'Saved here': 0.6,
  Recordings: 0.6,
};

export const chosenEntry = (home: Home): HomeEntry | undefined => shownEntries(home)[home.chosenIndex];

export const withHomeFilter = (home: Home, filter: string): Home => ({ ...home, filter, chosenIndex: 0 });

/** Clears the search filter. The selected entry stays selected. */
export function withoutHomeFilter(home: Home): Home {
  return withChosenEntry({ ...home, filter: '' }, chosenEntry(home));
}

/** Replaces the entries. The selected entry stays selected if it still exists. */
export const withHomeEntries = (home: Home, entries: readonly HomeEntry[]): Home =>
  withChosenEntry({ ...home, entries, isLoaded: true }, chosenEntry(home));

export function withChosenEntry(home: Home, chosen: HomeEntry | undefined): Home {
  const shown = shownEntries(home);
  const at = shown.findIndex(
    ({ section, title, target }) =>
      section === chosen?.section && title === chosen.title && isSameTarget(target, chosen.target),
  );
  return { ...home, chosenIndex: at >= 0 ? at : Math.max(0, Math.min(home.chosenIndex, shown.length - 1)) };
}

export const moveChosenEntry = (home: Home, by: MoveUnit, direction: Direction): Home => ({
  ...home,
  chosenIndex: indexAfterMove(home.chosenIndex, shownEntries(home).length, by, direction),
});

/** Selects the first entry of the next section that is not empty. After the last section comes the first one. */
export function chooseNextSection(home: Home, direction: Direction): Home {
  const shown = shownEntries(home);
  const sections = [...new Set(shown.map(({ section }) => section))];
  const now = sections.indexOf(shown[home.chosenIndex]?.section ?? 'Learn');
  const next = sections[(now + direction + sections.length) % sections.length];
  return {
    ...home,
    chosenIndex: Math.max(
      0,
      shown.findIndex(({ section }) => section === next),
    ),
  };
}

// A target is what an entry opens. Every target can also be opened from the shell (see `shellCommandOf`).

export type HomeTarget =
  /**
   * A preset, by its name or file. With `isSimulated`, it runs in the simulator instead of as real processes. `set`
   * lists overrides of its settings, such as `loss=20%`.
   */
  | { readonly type: 'preset'; readonly name: string; readonly isSimulated: boolean; readonly set?: readonly string[] }
  /**
   * The playground, where the user delivers messages by hand. `scenario` names a scenario or its file; null opens free
   * play. A scenario of single-decree Paxos is shown step by step.
   */
  | { readonly type: 'play'; readonly scenario: string | null }
  /** A deliberately broken version of Paxos, by its name. */
  | { readonly type: 'exhibit'; readonly name: string }
  | { readonly type: 'recording'; readonly file: string }
  /**
   * A step of the tour or a challenge, by its name. The values in the tour are film titles. `film` is the value that
   * the student proposed in the first step. Later steps reuse it.
   */
  | { readonly type: 'step'; readonly name: string; readonly film?: string }
  /**
   * An example run from the "Questions" section. If `withoutRule` is 0, the nodes follow Paxos. If it is n, they break
   * the n-th rule that the question lists.
   */
  | { readonly type: 'question'; readonly number: number; readonly withoutRule: number }
  /** A lecture. `file` is a path, or the name of a shipped lecture. Steps count from 0. */
  | { readonly type: 'lecture'; readonly file: string; readonly step: number }
  /** A running cluster, by its address. */
  | { readonly type: 'cluster'; readonly url: string };

/** The shell command that opens the same target. */
export function shellCommandOf(destination: HomeTarget): string {
  return `paxos-tui ${shellQuoted(shellArguments(destination))}`.trimEnd();
}

/** Returns the `paxos-tui` arguments that open the target. */
function shellArguments(destination: HomeTarget): readonly string[] {
  switch (destination.type) {
    case 'preset':
      return [
        destination.name,
        ...(destination.isSimulated ? ['--sim'] : []),
        ...(destination.set ?? []).flatMap((each) => {
          const [, key, value] = /^(seed|pace)=(.*)$/.exec(each) ?? [];
          return key === undefined || value === undefined ? ['--set', each] : [`--${key}`, value];
        }),
      ];
    case 'play':
      return ['play', ...(destination.scenario === null ? [] : [destination.scenario])];
    case 'step':
      return ['tour', destination.name];
    case 'exhibit':
      return ['gallery', destination.name];
    case 'recording':
      return ['replay', destination.file];
    case 'question':
      return ['ask', String(destination.number), ...withoutRuleArguments(destination.withoutRule)];
    case 'lecture':
      return ['lecture', destination.file];
    case 'cluster':
      return ['attach', destination.url];
  }
}

const withoutRuleArguments = (rule: number): readonly string[] =>
  rule === 0 ? [] : rule === 1 ? ['--without-rule'] : ['--without-rule', String(rule)];

/** A short name for what is opened, used in the header and in confirmation prompts. */
export function targetName(destination: HomeTarget): string {
  switch (destination.type) {
    case 'preset':
    case 'exhibit':
    case 'step':
      return destination.name;
    case 'play':
      return destination.scenario ?? 'free play';
    case 'recording':
      return destination.file.split('/').at(-1) ?? destination.file;
    case 'question':
      return `question ${destination.number}`;
    case 'lecture':
      return destination.file;
    case 'cluster':
      return 'a running cluster';
  }
}

export const isSameTarget = (one: HomeTarget, other: HomeTarget): boolean =>
  one.type === other.type && targetName(one) === targetName(other) && shellCommandOf(one) === shellCommandOf(other);
