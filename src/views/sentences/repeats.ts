/**
 * Keeps losses and resends from flooding the log. Each has a line of its own, with the number of its group. A reader's
 * lines are merged by group after they are filtered, so a filter for one value still finds each loss of that value.
 */
import { keepNewest } from '../../collections/update.js';
import { formatExactClock, formatList, formatThousands } from '../words/words.js';
import { type EventLogLine, textWith } from './sentence.js';

/** One kind of message gets this many groups in `periodMs`. The last one takes all further messages as overflow. */
const groupsPerPeriodMax = 5;
/** After this many groups of all kinds in `periodMs`, the run is under load, and each kind gets only one. */
const busyGroupsMin = 40;
const periodMs = 30_000;
const rememberedMax = 4_000;
const blockEvents = 50_000;

/** No group reaches from one block of events into the next, so a long log can be merged one block at a time. */
export const blockOf = (event: number): number => Math.floor(event / blockEvents);

type Period = { readonly sinceMs: number; readonly groupCount: number; readonly newestGroup: number };

export type Repeat = {
  /** The sender, the receiver and the type of the message. */
  readonly kind: string;
  /** Names the message and its receiver. */
  readonly copy: string;
  /** Names the message and the step that sent it. */
  readonly sending: string;
  readonly runningMs: number;
};

type Placement = { readonly group: number; readonly isOverflow: boolean };

export class RepeatGroups {
  #nextGroup = 0;
  #messages = new Map<string, { readonly group: number; readonly atMs: number }>();
  #periods = new Map<string, Period>();
  #periodOfAll: Period | undefined;

  fork(): RepeatGroups {
    const fork = new RepeatGroups();
    fork.#nextGroup = this.#nextGroup;
    fork.#messages = new Map(this.#messages);
    fork.#periods = new Map(this.#periods);
    fork.#periodOfAll = this.#periodOfAll;
    return fork;
  }

  endAll(): void {
    this.#messages.clear();
    this.#periods.clear();
    this.#periodOfAll = undefined;
  }

  /** The receivers of one sending share a group. Each stays in it while the message repeats within `gapMaxMs`. */
  groupOf({ kind, copy, sending, runningMs: atMs }: Repeat, gapMaxMs: number): Placement {
    const earlier = this.#messages.get(copy);
    const known = earlier !== undefined && atMs - earlier.atMs <= gapMaxMs ? earlier : this.#messages.get(sending);
    if (known !== undefined) {
      this.#remember(copy, known.group, atMs);
      return { group: known.group, isOverflow: false };
    }
    const period = unlessOver(this.#periods.get(kind), atMs);
    const ofAll = unlessOver(this.#periodOfAll, atMs);
    const isBusy = ofAll !== undefined && ofAll.groupCount >= busyGroupsMin;
    if (period !== undefined && (isBusy || period.groupCount === groupsPerPeriodMax))
      return { group: period.newestGroup, isOverflow: true };
    const group = this.#nextGroup++;
    this.#periodOfAll = withGroup(ofAll, group, atMs);
    keepNewest(this.#periods.set(kind, withGroup(period, group, atMs)), rememberedMax);
    this.#remember(sending, group, atMs);
    this.#remember(copy, group, atMs);
    return { group, isOverflow: false };
  }

  #remember(name: string, group: number, atMs: number): void {
    keepNewest(this.#messages.set(name, { group, atMs }), rememberedMax);
  }
}

const unlessOver = (period: Period | undefined, atMs: number): Period | undefined =>
  period !== undefined && atMs - period.sinceMs < periodMs ? period : undefined;

const withGroup = (period: Period | undefined, newestGroup: number, atMs: number): Period => ({
  sinceMs: period?.sinceMs ?? atMs,
  groupCount: (period?.groupCount ?? 0) + 1,
  newestGroup,
});

type Merged = {
  readonly index: number;
  readonly first: EventLogLine;
  /** The labels of all who lost the very message of the first line. Its later copies are only counted. */
  readonly receivers: Map<EventLogLine['node'], string>;
  laterCount: number;
  /** The running time of the last line that is counted. */
  untilMs: number;
  /** Whether a counted line says more than that the first one has happened again. */
  hasUnlike: boolean;
};

/**
 * Keeps the first line of each group. Its sentence says only what is true at its time. The other lines are counted
 * behind it, with the time of the last.
 */
export class MergedLines {
  readonly items: EventLogLine[] = [];
  readonly #groups = new Map<number, Merged>();

  /** `groupOf` can divide a group, or take a line out of it. */
  constructor(private readonly groupOf: (line: EventLogLine) => number | undefined = ({ group }) => group) {}

  /** Returns the item that stands for the line. */
  add(line: EventLogLine): EventLogLine {
    const key = this.groupOf(line);
    const group = key === undefined ? undefined : this.#groups.get(key);
    const label = line.receiver?.label ?? '';
    if (group === undefined) {
      if (key !== undefined) {
        const index = this.items.length;
        const receivers = new Map([[line.node, label]]);
        this.#groups.set(key, { index, first: line, receivers, laterCount: 0, untilMs: 0, hasUnlike: false });
      }
      this.items.push(line);
      return line;
    }
    const { index, first, receivers } = group;
    const isSameText = textTo(line, '') === textTo(first, '');
    if (isSameText && line.receiver?.sending === first.receiver?.sending && !receivers.has(line.node))
      receivers.set(line.node, label);
    else {
      group.laterCount++;
      group.untilMs = Math.max(group.untilMs, line.runningMs ?? line.atMs);
      // Two messages can have the same words, as in "accept of 12 commands".
      group.hasUnlike ||= !isSameText || !receivers.has(line.node) || line.isOverflow === true;
    }
    this.items[index] = { ...first, text: mergedText(group) };
    return this.items[index];
  }
}

/** The text of a loss with other receivers. Any other text stays as it is. */
const textTo = ({ text, receiver }: EventLogLine, receivers: string): string =>
  receiver === undefined
    ? text
    : text.slice(0, receiver.at) + receivers + text.slice(receiver.at + receiver.label.length);

export const timesText = (count: number): string => (count === 2 ? 'twice' : `${formatThousands(count)} times`);

/**
 * As in "r0's accept of 5 to r1 and r2 is lost, and 3 more like it until 0:21.500". If not all of the three are that
 * accept to one of those nodes, they are "3 more losses".
 */
function mergedText(group: Merged): string {
  const { first, receivers } = group;
  const labels = [...receivers].sort(([one], [other]) => (one ?? 0) - (other ?? 0)).map(([, label]) => label);
  return textWith({ ...first, text: textTo(first, formatList(labels)) }, laterText(group));
}

function laterText({ first, laterCount, untilMs, hasUnlike }: Merged): string {
  if (laterCount === 0) return '';
  const count = formatThousands(laterCount);
  const time = `${laterCount === 1 ? 'at' : 'until'} ${formatExactClock(untilMs)}`;
  if (hasUnlike && first.countedAs !== undefined)
    return `, and ${count} more ${first.countedAs[laterCount === 1 ? 0 : 1]} ${time}`;
  // Behind several receivers, "3 more times" would mean three times for each.
  if (first.receiver !== undefined) return `, and ${count} more like it ${time}`;
  return `, and ${laterCount === 1 ? 'again' : `${count} more times`} ${time}`;
}
