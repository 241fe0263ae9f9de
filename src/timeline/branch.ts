/**
 * The user can rewind a simulation and continue it differently, which creates a branch. This file lists a branch's main
 * events and their times.
 */
import { type Sentence, textWithSubject } from '../views/sentences/sentence.js';
import { diagramNamesOf, turningPointWords } from '../views/diagram/row-text.js';
import { formatExactClock } from '../views/words/words.js';
import type { RecordFeed } from './feed.js';

/** A fault, or what happened to a message that the user could see waiting. Other losses have the level `debug`. */
const isCause = ({ isFault, receiver, level }: Sentence): boolean =>
  isFault === true || (receiver !== undefined && level !== 'debug');

export function branchMilestones(
  { cluster, eventLog, timeline, turns }: Pick<RecordFeed, 'cluster' | 'eventLog' | 'timeline' | 'turns'>,
  since: number,
): readonly string[] {
  const matter = new Set<number>();
  for (let event = timeline.nextMilestone(since, 1); event !== null; event = timeline.nextMilestone(event, 1)) {
    matter.add(event);
  }
  const { preset } = cluster;
  const diagramNames = preset === null ? null : diagramNamesOf(preset.configuration);
  const told = eventLog.lines
    .filter((line) => (matter.has(line.event) && line.level !== 'debug') || (isCause(line) && line.event > since))
    .map(({ event, atMs, label, text }) => ({
      event,
      text: `${formatExactClock(atMs)} ${textWithSubject({ label, text })}`,
    }));
  const turned = turns.turningPoints.flatMap(({ event, atMs, change }) =>
    event <= since || change.type === 'presence' || diagramNames === null
      ? []
      : [{ event, text: `${formatExactClock(atMs)} ${turningPointWords(change, diagramNames)}` }],
  );
  return [...told, ...turned].sort((a, b) => a.event - b.event).map(({ text }) => text);
}
