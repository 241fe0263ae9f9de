/** Which lines of the event log are shown. */
import type { NodeId } from '../../paxos/ballot.js';
import { parseTextFilter, textMatcher } from '../words/text-filter.js';
import { contentsHaveWords } from './contents.js';
import { type EventLogLine, type SentenceLevel, sentenceLevels } from './sentence.js';

type LineFilter = {
  readonly filter: string;
  readonly level: SentenceLevel;
  /** Null for all nodes. */
  readonly node: NodeId | null;
};

/**
 * A node's log has its own lines and all faults. Whoever asks for a node or a text gets the nodes' own work, too. Lost
 * messages need a text: behind a partition, they would bury a node's story.
 */
export function lineMatcher({ filter, level, node }: LineFilter): (line: EventLogLine) => boolean {
  const hasText = textMatcher(filter, lineHasWords);
  const least = sentenceLevels.indexOf(level);
  const wantsText = parseTextFilter(filter).wanted.length > 0;
  const levelOf = (line: EventLogLine): SentenceLevel =>
    (line.isOwnWork && (wantsText || node !== null)) || (line.isLoss && wantsText) ? 'info' : line.level;
  return (line) =>
    sentenceLevels.indexOf(levelOf(line)) >= least &&
    (node === null || line.node === node || line.isFault === true) &&
    hasText(line);
}

/** The node's label is searched too, so "a4 promise" finds a promise made by a4. */
export const lineHasWords = (line: EventLogLine, lowerCaseWords: string): boolean =>
  `${line.label} ${line.text}`.toLowerCase().includes(lowerCaseWords) ||
  (line.contents !== undefined && contentsHaveWords(line.contents, lowerCaseWords));
