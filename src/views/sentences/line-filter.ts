/** Which lines of the event log are shown. */
import type { NodeId } from '../../paxos/ballot.js';
import { containsWords, decreeNamedBy, textMatcher } from '../words/text-filter.js';
import { contentsHaveWords } from './contents.js';
import { type EventLogLine, type SentenceLevel, sentenceLevels } from './sentence.js';

type LineFilter = {
  readonly filter: string;
  readonly level: SentenceLevel;
  /** Null for all nodes. */
  readonly node: NodeId | null;
};

/** A node's log has its own lines, the losses and resends between it and others, and all faults. */
export const isInLogOf = (line: EventLogLine, node: NodeId): boolean =>
  line.node === node || line.isFault === true || line.peers?.includes(node) === true;

export function lineMatcher({ filter, level, node }: LineFilter): (line: EventLogLine) => boolean {
  const hasText = textMatcher(filter, lineHasWords);
  const least = sentenceLevels.indexOf(level);
  return (line) =>
    sentenceLevels.indexOf(shownLevelOf(line)) >= least && (node === null || isInLogOf(line, node)) && hasText(line);
}

function shownLevelOf({ level, isOwnWork, isLoss, isResend, isFault }: EventLogLine): SentenceLevel {
  if (level === 'debug') return isOwnWork || isLoss || isResend ? 'info' : level;
  return level === 'info' && isFault ? 'warning' : level;
}

/** The node's label is searched too, so "a4 promise" finds a promise made by a4. */
export const lineHasWords = (line: EventLogLine, lowerCaseWords: string): boolean =>
  containsWords(`${line.label} ${line.text}`.toLowerCase(), lowerCaseWords) ||
  line.slots?.includes(decreeNamedBy(lowerCaseWords) ?? -1) === true ||
  (line.contents !== undefined && contentsHaveWords(line.contents, lowerCaseWords));
