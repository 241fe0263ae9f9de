/**
 * How earlier releases spelled faults. The playground saves a command as it was typed, so the scenarios that they saved
 * have these spellings, which `--write` leaves as they are. Only files may have them: see `parseSavedMove`.
 */
import { splitFaultWords, splitNames } from '../../../faults/grammar/fault-grammar.js';
import { type Move, withJoinedNodes } from '../move.js';

/** The only command whose name has changed. */
export const releasedCrashName = 'plan-crash';

type Translation = { readonly words: readonly string[] } & Pick<Move, 'ignoredWords' | 'savedWords' | 'isSplitAtComma'>;

/** Translates the words of a command, from its name on. A command in the current syntax keeps its meaning. */
export function withCurrentFaultSyntax(words: readonly string[]): Translation {
  const [name = '', ...rest] = words;
  switch (name) {
    case releasedCrashName:
      if (rest[1] === 'never') return { words: ['spare', ...rest.slice(0, 1)], ignoredWords: rest.slice(2) };
      // Without a point and a message, `crash` would kill the node at once.
      return { words: rest.length < 3 ? words : ['crash', ...rest] };
    case 'partition':
      return rest.join('').includes('|') ? { words } : { words: [name, rest.join(' | ')], savedWords: rest };
    case 'cut':
    case 'mend':
    case 'hold':
      return withArrow(name, rest) ?? { words };
    case 'delay':
      return { words, ...withSplitFirstWord(name, rest), ...withArrow(name, rest) };
    case 'slow-disk':
      return withSplitFirstWord(name, rest) ?? { words };
    case 'lie':
    case 'honest':
      return { words: words.slice(0, 2), ignoredWords: words.slice(2) };
    case 'pause':
    case 'resume': {
      const joined = [name, ...withJoinedNodes(rest)];
      return { words: joined.slice(0, 2), ignoredWords: joined.slice(2) };
    }
    default:
      return { words };
  }
}

/** Turns "1,5" into "1 5", an amount and a node. Returns null unless the first word has a comma between digits. */
function withSplitFirstWord(name: string, savedWords: readonly string[]): Translation | null {
  const text = savedWords.join(' ');
  const [first = ''] = splitFaultWords(text);
  return first.includes(',') ? { words: [name, ...splitNames(text)], savedWords, isSplitAtComma: true } : null;
}

/** Turns "prepare to=a3" into "prepare all -> a3". Returns null if there is neither `from=` nor `to=`. */
function withArrow(name: string, savedWords: readonly string[]): Translation | null {
  const words = splitNames(savedWords.join(' '));
  const others = words.filter((word) => !/^(?:from|to)=/.test(word));
  if (others.length === words.length) return null;
  const from = words.find((word) => word.startsWith('from=')) ?? 'from=all';
  const to = words.find((word) => word.startsWith('to=')) ?? 'to=all';
  return {
    words: [name, ...others, from.slice('from='.length), '->', to.slice('to='.length)],
    savedWords,
    ignoredWords: words.filter((word) => ![...others, from, to].includes(word)),
  };
}
