/**
 * Searches for a history of ballots that leaves the acceptors with the given votes.
 *
 * An acceptor takes part in ballots in ascending order, so any run can be reordered ballot by ballot. Each ballot is
 * then one step: a quorum promises, which fixes the value or leaves it free, and some acceptors vote. A vote is hidden
 * if a later one overwrites it. These reductions keep the search small, and lose no history:
 *
 * - Only the order of the votes matters, not their numbers.
 * - A hidden vote is useful only if a quorum reports it as its highest, and only if a later shown ballot has its value.
 *   Without it, its acceptor would report a lower vote, which stands in nobody's way.
 * - A ballot needs at most one hidden vote. Of several, the one that is reported last can stand in for the others.
 * - A vote that no quorum can report as its highest never regains that power, and is forgotten.
 * - A gap between two shown ballots, however wide, is done when one more ballot finds nothing new.
 */
import type { AcceptorStates, Vote } from '../../views/words/typed-votes.js';
import { acceptorsOf, lastBallotOf, participantsOf, quorumSizeOf, shownBallotsOf, votersOf } from './acceptors.js';

/** A ballot in which some acceptors vote. */
export type HistoryBallot = Vote & { readonly voters: readonly number[] };

/** How many more states the searches for one answer may visit. A search that finds it negative gives up. */
export type Budget = { statesLeft: number };

export type HistoryGoal = {
  /** Only the votes up to this ballot must come about. */
  readonly upTo: number;
  /** A hidden ballot that the history must do without. */
  readonly without?: Vote;
};

/** The acceptors whose latest vote is in one ballot, as a set of bits, and the index of the ballot's value. */
type Level = { readonly holders: number; readonly value: number };

type State = {
  /** The votes that a quorum can report as its highest, from the lowest ballot to the highest. */
  readonly levels: readonly Level[];
  /** Whether a quorum can report no vote at all. */
  readonly isFree: boolean;
  readonly cost: number;
  readonly trail: Trail | null;
};

type Trail = Level & { readonly ballot: number; readonly before: Trail | null };

/** A range of ballots with the same participants, and the cheapest way to each state in it. */
type Stage = {
  readonly quorumSize: number;
  readonly participants: number;
  /** The values that shown ballots still need. */
  readonly needed: readonly number[];
  readonly states: Map<number, State>;
  readonly costLimit: number;
  readonly budget: Budget;
};

/** Stands for all values that no shown ballot needs any more. */
const spentValue = 7;
/** A hidden ballot costs more than all the hidden votes in shown ballots together. */
const hiddenBallotCost = 8;
const hiddenVoteCost = 1;

/** Returns a history with the fewest hidden ballots. Returns null if there is none, or if the budget runs out. */
export function findHistory(given: AcceptorStates, goal: HistoryGoal, budget: Budget): readonly HistoryBallot[] | null {
  // Most histories have few hidden ballots, and a search that allows only few is much smaller.
  for (const hiddenBallotsMax of [0, 1, 2, Number.POSITIVE_INFINITY]) {
    const history = findHistoryBelow((hiddenBallotsMax + 1) * hiddenBallotCost, given, goal, budget);
    if (history !== null) return history;
  }
  return null;
}

function findHistoryBelow(
  costLimit: number,
  given: AcceptorStates,
  goal: HistoryGoal,
  budget: Budget,
): readonly HistoryBallot[] | null {
  const shown = shownBallotsOf(given).filter(({ ballot }) => ballot <= goal.upTo);
  const values = [...new Set(shown.map(({ value }) => value))];
  const quorumSize = quorumSizeOf(given);
  // When the last new value enters, a quorum has not voted yet. Each other acceptor holds at most one more value.
  if (values.length > given.votes.length - quorumSize + 1) return null;
  const stageFrom = (ballot: number, participants: number): Stage => {
    const needed = new Set(shown.filter((vote) => vote.ballot >= ballot).map(({ value }) => values.indexOf(value)));
    return { quorumSize, participants, needed: [...needed], states: new Map(), costLimit, budget };
  };
  let states: readonly State[] = [{ levels: [], isFree: true, cost: 0, trail: null }];
  let first = 1;
  for (const last of stageEndsOf(given, shown, goal)) {
    const vote = shown.find(({ ballot }) => ballot === last);
    const gap = stageFrom(last, bitsOf(participantsOf(given, last)));
    for (const { levels, cost, trail } of states) addState(gap, levels, cost, trail);
    const banned = goal.without?.ballot === last ? values.indexOf(goal.without.value) : null;
    const hiddenValues = gap.needed.filter((value) => value !== banned);
    fillGap(gap, first, vote === undefined ? last : last - 1, hiddenValues, votingLaterThan(given, last - 1));
    const after = vote === undefined ? gap : stageFrom(last + 1, gap.participants);
    if (vote !== undefined) addShownBallot(gap, after, given, last, values.indexOf(vote.value));
    states = [...after.states.values()];
    first = last + 1;
  }
  const [cheapest] = states.toSorted((one, other) => one.cost - other.cost);
  return cheapest === undefined || budget.statesLeft < 0 ? null : historyOf(cheapest.trail, given, values);
}

/** A stage ends at each shown ballot and at each promise. The ballot to do without is a stage of its own. */
function stageEndsOf(
  { promised }: AcceptorStates,
  shown: readonly Vote[],
  { without }: HistoryGoal,
): readonly number[] {
  const highest = shown.at(-1)?.ballot ?? 0;
  const ends = [
    ...shown.map(({ ballot }) => ballot),
    ...(promised ?? []),
    ...(without === undefined ? [] : [without.ballot - 1, without.ballot]),
  ];
  return [...new Set(ends)].filter((ballot) => ballot > 0 && ballot <= highest).sort((one, other) => one - other);
}

/** Each acceptor that will overwrite a vote in `ballot`, as a bit. */
const votingLaterThan = (given: AcceptorStates, ballot: number): readonly number[] =>
  acceptorsOf(given).flatMap((acceptor) => (lastBallotOf(given, acceptor) > ballot ? 1 << acceptor : []));

/** Tries hidden ballots from `first` to `last`, each with one of `values` and one of `voters`. */
function fillGap(gap: Stage, first: number, last: number, values: readonly number[], voters: readonly number[]): void {
  let newest = [...gap.states.values()];
  for (let ballot = first; ballot <= last && newest.length > 0; ballot++) {
    const found: State[] = [];
    for (const state of newest)
      for (const value of values.filter((each) => canPropose(state, each)))
        for (const holders of voters) {
          const next = addVotes(gap, state, { ballot, holders, value, before: state.trail }, hiddenBallotCost);
          if (next !== null) found.push(next);
        }
    newest = found;
  }
}

function addShownBallot(before: Stage, after: Stage, given: AcceptorStates, ballot: number, value: number): void {
  const holders = bitsOf(votersOf(given, ballot));
  // Those who show the vote can report it themselves, unless their promises keep them out of later ballots.
  const extras = given.promised !== null && after.needed.includes(value) ? votingLaterThan(given, ballot) : [];
  for (const state of before.states.values()) {
    if (!canPropose(state, value)) continue;
    const trail = { ballot, holders, value, before: state.trail };
    addVotes(after, state, trail, 0);
    for (const extra of extras) addVotes(after, state, { ...trail, holders: holders | extra }, hiddenVoteCost);
  }
}

const canPropose = ({ isFree, levels }: State, value: number): boolean =>
  isFree || levels.some((level) => level.value === value);

function addVotes(stage: Stage, { levels, cost }: State, trail: Trail, price: number): State | null {
  if (cost + price >= stage.costLimit) return null;
  const others = levels.map(({ holders, value }) => ({ holders: holders & ~trail.holders, value }));
  others.push({ holders: trail.holders, value: trail.value });
  return addState(stage, others, cost + price, trail);
}

/** Reduces a state and adds it to the stage. Returns null if it has lost a needed value, or if it is nothing new. */
function addState(stage: Stage, all: readonly Level[], cost: number, trail: Trail | null): State | null {
  const { quorumSize, needed, states, budget } = stage;
  if (budget.statesLeft < 0) return null;
  const levels: Level[] = [];
  // The participants whose votes are not above the level at hand.
  let below = stage.participants;
  let key = 0;
  for (let place = all.length - 1; place >= 0 && sizeOf(below) >= quorumSize; place--) {
    const level = all[place];
    if (level === undefined || (level.holders & below) === 0) continue;
    const holders = level.holders & below;
    const value = needed.includes(level.value) ? level.value : spentValue;
    levels.push({ holders, value });
    below &= ~holders;
    // Seven acceptors have at most four levels, of ten bits each.
    key = key * 1024 + holders * 8 + value;
  }
  if ((states.get(key)?.cost ?? Number.POSITIVE_INFINITY) <= cost) return null;
  const state = { levels: levels.reverse(), isFree: sizeOf(below) >= quorumSize, cost, trail };
  if (!needed.every((value) => canPropose(state, value))) return null;
  budget.statesLeft--;
  states.set(key, state);
  return state;
}

const bitsOf = (acceptors: readonly number[]): number => acceptors.reduce((bits, each) => bits | (1 << each), 0);

const sizeOf = (bits: number): number => (bits === 0 ? 0 : 1 + sizeOf(bits & (bits - 1)));

function historyOf(trail: Trail | null, given: AcceptorStates, values: readonly string[]): readonly HistoryBallot[] {
  if (trail === null) return [];
  const voters = acceptorsOf(given).filter((acceptor) => (trail.holders & (1 << acceptor)) !== 0);
  return [
    ...historyOf(trail.before, given, values),
    { ballot: trail.ballot, value: values[trail.value] ?? '', voters },
  ];
}
