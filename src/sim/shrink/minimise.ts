/**
 * Reduces a failing script by delta debugging (Zeller & Hildebrandt 2002). It tries to remove all faults of one kind,
 * then smaller and smaller groups of commands, then nodes. It stops when no single command can be removed.
 */
import { causalPast } from './causal-past.js';
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import type { ScriptRunner, PlayedScript } from './script-runner.js';
import { isSameBallot } from '../../paxos/ballot.js';
import { proposerBallotOf, type ManualAction, type ManualCommand } from './manual-command.js';
import { countNodes, type ShrinkScript, withPlainValues } from './script.js';
import { shorterLists } from './shorter-lists.js';
import type { Shrinker } from './shrinker.js';

export type MinimisedScript = {
  readonly playedScript: PlayedScript;
  /** Whether every remaining command is needed. False if the search ran out of budget. */
  readonly isMinimal: boolean;
};

/**
 * Maximum script length for fuzzy replay, which is slow. If a command's message is not in flight, a fuzzy replay
 * delivers a similar message from another ballot.
 */
const lenientReplayCommandsMax = 120;

export function minimiseScript(first: PlayedScript, runner: ScriptRunner, shrinker: Shrinker): MinimisedScript {
  const search = new ScriptSearch(first, runner, shrinker);
  search.dropUnrelatedCommands();
  search.dropDuplicates();
  search.dropKinds();
  search.dropUnrelatedCommands();
  search.dropFaults();
  search.dropCommands();
  for (let before = -1; before !== search.size && !search.isExhausted;) {
    before = search.size;
    search.setRequestReceivers();
    search.dropNodes();
    search.dropBallots();
    search.dropCommands();
    search.dropFaults();
  }
  search.makeReadable();
  return { playedScript: search.bestScript, isMinimal: !search.isExhausted };
}

class ScriptSearch {
  readonly #budgetEnd: number;

  constructor(
    public bestScript: PlayedScript,
    private readonly player: ScriptRunner,
    private readonly shrinker: Shrinker,
  ) {
    this.#budgetEnd = player.playedCommandCount + shrinker.commandBudget;
  }

  get size(): number {
    const { script } = this.bestScript;
    return script.commands.length + countNodes(script);
  }

  get isExhausted(): boolean {
    return this.player.playedCommandCount >= this.#budgetEnd;
  }

  /** Replays the script. If it still reproduces the violation, keeps it as `bestScript`. */
  #tryScript(script: ShrinkScript): boolean {
    if (this.isExhausted) return false;
    const played = this.player.play(script) ?? this.#playLoosely(script);
    if (played !== null) this.bestScript = played;
    return played !== null;
  }

  /** Removes commands that did not lead to the violation, and nodes that take part in no command. */
  dropUnrelatedCommands(): void {
    const { script, causalIndex, violation } = this.bestScript;
    this.#tryCommands(causalPast(script.commands, causalIndex, violation));
    this.dropNodes();
  }

  dropFaults(): void {
    for (const isOfKind of faultPredicates) {
      const { commands } = this.bestScript.script;
      if (commands.some(isOfKind)) this.#tryCommands(commands.filter((command) => !isOfKind(command)));
    }
    const isWipe = ({ action }: ManualCommand): boolean => action.type === 'restart' && action.isWiped;
    for (let place = 0; place < this.bestScript.script.commands.length; place++) {
      const { commands } = this.bestScript.script;
      const command = commands[place];
      if (command === undefined || !isWipe(command) || command.action.type !== 'restart') continue;
      this.#tryCommands(commands.with(place, { ...command, action: { ...command.action, isWiped: false } }));
    }
  }

  dropDuplicates(): void {
    const { commands } = this.bestScript.script;
    const others = withoutDuplicates(commands);
    if (others.length < commands.length) this.#tryCommands(others);
  }

  /**
   * Tries to remove all commands of one kind, such as all heartbeats. They are spread over the whole script, so
   * `dropCommands` would need a replay for every few of them, and a long script would use up the budget.
   */
  dropKinds(): void {
    for (const kind of commonestKindsIn(this.bestScript.script.commands)) {
      const { commands } = this.bestScript.script;
      if (commands.length <= lenientReplayCommandsMax) return;
      const others = commands.filter((command) => kindOf(command) !== kind);
      if (others.length < commands.length) this.#tryCommands(others);
    }
  }

  dropCommands(): void {
    const search = shorterLists(this.bestScript.script.commands);
    for (let next = search.next(); next.done !== true && !this.isExhausted;)
      next = search.next(this.#tryCommands(next.value) ? this.bestScript.script.commands : null);
  }

  /** Addresses each client request to a specific replica, so that the client does not have to find the leader. */
  setRequestReceivers(): void {
    for (let place = 0; place < this.bestScript.script.commands.length; place++) {
      const { commands } = this.bestScript.script;
      const command = commands[place];
      if (command?.action.type !== 'propose' || command.action.proposer !== null) continue;
      for (const proposer of replicasAskedBy(commands, command.action.client)) {
        const named = { ...command, action: { ...command.action, proposer } };
        const played = this.player.play({ ...this.bestScript.script, commands: commands.with(place, named) });
        if (played === null) continue;
        this.bestScript = played;
        break;
      }
    }
  }

  /** Tries to remove all commands of one ballot. Then tries the same for each pair of ballots. */
  dropBallots(): void {
    for (const some of [1, 2]) {
      for (const gone of singlesOrPairs(ballotsIn(this.bestScript.script.commands), some)) {
        const { commands } = this.bestScript.script;
        const isGone = (command: ManualCommand): boolean =>
          ballotsIn([command]).some((ballot) => gone.some((each) => isSameBallot(each, ballot)));
        const others = commands.filter((command) => !isGone(command));
        if (others.length < commands.length) this.#tryCommands(others);
      }
    }
  }

  dropNodes(): void {
    for (let isSmaller = true; isSmaller && !this.isExhausted;) isSmaller = this.#trySmallerCluster();
  }

  /**
   * Reorders the commands and simplifies the values, to make the script easier to read. Drops any commands that become
   * unnecessary after the reordering.
   */
  makeReadable(): void {
    for (let before = -1; before !== this.size && !this.isExhausted;) {
      before = this.size;
      this.#arrange();
      this.dropCommands();
    }
    if (this.shrinker.executesValues === true) return;
    const plain = this.player.play(withPlainValues(this.bestScript.script));
    if (plain !== null) this.bestScript = plain;
  }

  /**
   * Reorders the script so that similar deliveries (same message type and ballot) are adjacent. A new order is kept
   * only if it still reproduces the violation.
   */
  #arrange(): void {
    for (let place = 1; place < this.bestScript.script.commands.length; place++) {
      const { commands } = this.bestScript.script;
      const command = commands[place];
      if (command === undefined) return;
      const behind =
        commands.findLastIndex((other, at) => at < place && isSameDelivery(other.action, command.action)) + 1;
      if (behind === 0 || behind === place) continue;
      const moved = commands.toSpliced(place, 1).toSpliced(behind, 0, command);
      const played = this.player.play({ ...this.bestScript.script, commands: moved });
      if (played !== null) this.bestScript = played;
    }
  }

  #trySmallerCluster(): boolean {
    const smaller = this.shrinker.smallerClusters(this.bestScript.script);
    for (const script of smaller) if (this.#tryScript(script)) return true;
    return false;
  }

  /**
   * Replays the script with fuzzy matching: if a command's message or timer does not exist, a similar one from another
   * ballot takes its place. Returns null for a long script, since fuzzy matching is slow.
   */
  #playLoosely(script: ShrinkScript): PlayedScript | null {
    return script.commands.length > lenientReplayCommandsMax ? null : this.player.play(script, true);
  }

  #tryCommands(commands: readonly ManualCommand[]): boolean {
    return this.#tryScript({ ...this.bestScript.script, commands });
  }
}

/**
 * Returns the replicas that received requests from this client. The replica that was asked last comes first, since it
 * is probably the one that answered.
 */
function replicasAskedBy(commands: readonly ManualCommand[], client: NodeId): ReadonlySet<NodeId> {
  const heard = commands.flatMap(({ action }) =>
    action.type === 'deliver' &&
    action.from === client &&
    (action.message.type === 'client-request' || action.message.type === 'read')
      ? [action.to]
      : [],
  );
  return new Set(heard.reverse());
}

/** Returns the distinct ballots, in the order in which they first appear in the commands. */
function ballotsIn(commands: readonly ManualCommand[]): readonly Ballot[] {
  const ballots: Ballot[] = [];
  for (const { action, openedBallot } of commands) {
    const said = action.type === 'deliver' ? proposerBallotOf(action.message) : null;
    for (const ballot of [said, openedBallot]) {
      if (ballot !== null && !ballots.some((each) => isSameBallot(each, ballot))) ballots.push(ballot);
    }
  }
  return ballots;
}

/** For [a, b, c], returns [[a], [b], [c]] if `some` is 1, and otherwise [[a, b], [a, c], [b, c]]. */
const singlesOrPairs = <Item>(items: readonly Item[], some: number): readonly (readonly Item[])[] =>
  some === 1
    ? items.map((one) => [one])
    : items.flatMap((one, place) => items.slice(place + 1).map((other) => [one, other]));

/** Removes each `duplicate`, and the second delivery, which would otherwise take a later message that looks alike. */
function withoutDuplicates(commands: readonly ManualCommand[]): readonly ManualCommand[] {
  const copyCounts = new Map<string, number>();
  const delivered = new Set<string>();
  return commands.filter(({ action }) => {
    if (action.type !== 'deliver' && action.type !== 'duplicate') return true;
    const key = JSON.stringify([action.from, action.to, action.message]);
    const copies = copyCounts.get(key) ?? 0;
    if (action.type === 'duplicate') {
      copyCounts.set(key, copies + 1);
      delivered.delete(key);
      return false;
    }
    const isCopy = copies > 0 && delivered.has(key);
    if (isCopy) copyCounts.set(key, copies - 1);
    delivered.add(key);
    return !isCopy;
  });
}

function kindOf({ action }: ManualCommand): string {
  if (action.type === 'deliver' || action.type === 'duplicate') return `message ${action.message.type}`;
  return action.type === 'timer' ? `timer ${action.timer.type}` : action.type;
}

function commonestKindsIn(commands: readonly ManualCommand[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const kind of commands.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return [...counts].sort(([, one], [, other]) => other - one).map(([kind]) => kind);
}

const isSameDelivery = (one: ManualAction, other: ManualAction): boolean =>
  one.type === 'deliver' &&
  other.type === 'deliver' &&
  one.message.type === other.message.type &&
  isSameBallot(proposerBallotOf(one.message), proposerBallotOf(other.message));

const hasActionType =
  (...types: readonly ManualAction['type'][]) =>
  ({ action }: ManualCommand): boolean =>
    types.includes(action.type);

/**
 * Each predicate matches the commands of one kind of fault. The shrinker tries removing all such commands at once, and
 * keeps the result if the violation still occurs.
 */
const faultPredicates: readonly ((command: ManualCommand) => boolean)[] = [
  hasActionType('duplicate'),
  ({ action }) => action.type === 'restart' && action.isWiped,
  hasActionType('crash', 'restart'),
  hasActionType('timer'),
];
