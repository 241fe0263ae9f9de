/**
 * The playground, where the user drives a simulated cluster one command at a time. We keep the list of commands played
 * so far. Saving writes that list to a file. Undo replays all commands but the last, which is fast because the clusters
 * are tiny.
 *
 * The user can also step through a prepared scenario, as long as the user's own commands do not deviate from it.
 */
import { maxOf, pushAll } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import { isSameMessageKey } from '../../../faults/held-messages.js';
import { createJudge, type Judge } from '../../../checker/judge.js';
import { type PropertyName, sortAgreementFirst } from '../../../checker/verdict/verdict.js';
import type { Message } from '../../../paxos/message.js';
import type {
  Playground,
  PlayedCommand,
  ScenarioProgress,
  PlayState,
  PlayBallotProgress,
  PlayMessage,
  PlayMood,
  PlayNode,
  PlayTimer,
} from '../../../schema/playground.js';
import type { DeliveryFaultRecord, TraceRecord } from '../../../schema/trace.js';
import { withoutRepeats } from '../../../sim/play/without-repeats.js';
import { eventLogSentences, explainClusterRoles, explainManualMoves, explainRecord } from '../view/explain/explain.js';
import { VotingStatus, type BallotProgress } from '../view/explain/voting-status.js';
import { formatProposal } from '../../../views/words/words.js';
import type { Datagram } from '../../../sim/world/process.js';
import { replayScenario } from '../../../sim/scenario/replay.js';
import { applyMove } from '../../../sim/scenario/commands.js';
import { formatMove, type LinkSelector, type Move } from '../../../sim/scenario/move.js';
import { commandNames, parseMove, parseSavedMove, playedMove } from '../../../sim/scenario/parse-move.js';
import { nodesAwaitingDisk, isInjectedMessage } from '../../../sim/world/manual-world.js';
import { createScenarioState, type ScenarioCluster, type ScenarioState } from '../../../sim/scenario/scenario-world.js';
import { moveSentence } from '../../../sim/play/move-sentence.js';
import { type PlaygroundOptions, withSingleSpaces } from '../../../sim/play/script.js';
import { isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { Timer } from '../../../paxos/effect.js';
import { nothingLine } from '../../../sim/scenario/notation/terms.js';
import { moveWarning } from '../../../sim/scenario/move-warning.js';
import { findingSentences } from '../../../sim/scenario/verdict.js';
import { isWordPrefix } from '../../../sim/scenario/selection.js';
import { formatMessage, formatTimer } from '../../../sim/scenario/notation/notation.js';
import { messageKeyText } from '../../../views/trace/step.js';
import { readEffect } from '../../../views/trace/step-events.js';
import { isAlive, type NodeView } from '../../../views/trace/node-view.js';

type PlaygroundWorld = {
  readonly scenario: ScenarioState;
  votingStatus: VotingStatus;
  judge: Judge;
  /**
   * A second checker, for runs with forged messages. The main checker stalls on a forged message, because it expects
   * the trace to show who sent it. `lenientJudge` gets a trace that hides the message's origin.
   */
  lenientJudge: Judge;
  /** Sentences that explain to the user what the current command did. */
  explanations: string[];
  readonly moods: Map<string, PlayMood>;
  deliveryFaultRecords: DeliveryFaultRecord[];
  records: TraceRecord[];
  /** The messages that the last command lost. */
  lost: readonly Datagram[];
  /** Tells the copies of a message apart. */
  readonly keys: Map<Datagram, string>;
};

export function createDecreePlayground(options: PlaygroundOptions): Playground {
  return new PlaygroundSession(options);
}

class PlaygroundSession implements Playground {
  #world: PlaygroundWorld;
  #playedCommands: PlayedCommand[] = [];
  /** Undone commands. The last one is the next to redo. */
  #undone: string[] = [];
  /** The places of the commands, played or undone, that are in one step with the command before them. */
  #joinedPlaces: number[] = [];
  #savedText = '';
  #state: PlayState | null = null;

  constructor(private readonly options: PlaygroundOptions) {
    this.#world = createPlaygroundWorld(options);
    const refusal = this.playNextStep();
    if (refusal !== null) throw new Error(`the first command of the scenario failed: ${refusal}`);
  }

  state(): PlayState {
    this.#state ??= this.#describe();
    return this.#state;
  }

  records(): readonly TraceRecord[] {
    return this.#world.records;
  }

  playCommand(command: string): string | null {
    const refusal = this.#perform(withSingleSpaces(command));
    if (refusal === null) {
      if (this.#undone.at(-1) === this.#playedCommands.at(-1)?.command) this.#undone.pop();
      else {
        this.#undone = [];
        this.#joinedPlaces = this.#joinedPlaces.filter((place) => place < this.#playedCommands.length - 1);
      }
    }
    return refusal;
  }

  playNextStep(): string | null {
    const command = this.#script()?.nextCommand ?? null;
    return command === null ? 'the scenario has no more steps' : this.playCommand(command);
  }

  undo(commands = 1): boolean {
    const kept = Math.max(1, this.#playedCommands.length - commands);
    const undone = this.#playedCommands.slice(kept).map(({ command }) => command);
    if (undone.length === 0) return false;
    pushAll(this.#undone, undone.reverse());
    this.#rebuild(this.#playedCommands.slice(0, kept).map(({ command }) => command));
    return true;
  }

  redo(): boolean {
    const command = this.#undone.at(-1);
    if (command === undefined) return false;
    this.#perform(command);
    this.#undone.pop();
    return true;
  }

  step(direction: -1 | 1): void {
    const isJoined = (place: number): boolean => this.#joinedPlaces.includes(place);
    if (direction === -1) {
      let count = 1;
      while (isJoined(this.#playedCommands.length - count)) count++;
      this.undo(count);
    } else if (this.#undone.length > 0) while (this.redo() && isJoined(this.#playedCommands.length));
    else if (this.#script()?.nextCommand != null) this.playNextStep();
    else this.#playWave();
  }

  #playWave(): void {
    const wave = waveOf(this.state());
    const timer = this.#nextTimer();
    if (wave.length === 0 && timer !== undefined) this.playCommand(timer.command);
    const first = this.#playedCommands.length;
    for (const { key } of wave) {
      // A command names its message by its place among like ones, which each delivery may change.
      const command = this.state().messages.find((each) => each.key === key)?.deliverCommand;
      const place = this.#playedCommands.length;
      if (command !== undefined && this.playCommand(command) === null && place > first) this.#joinedPlaces.push(place);
    }
  }

  /** Until a value is chosen, a query can find nothing. */
  #nextTimer(): PlayTimer | undefined {
    const { scenario, votingStatus } = this.#world;
    const isFruitless = ({ type }: Timer): boolean =>
      type === 'learn-query' && votingStatus.chosenProposals.length === 0;
    return playTimersOf(clusterOf(scenario), votingStatus, isFruitless)[0];
  }

  scenarioText(): string {
    const blocks = this.#playedCommands.map(({ command, comment }) =>
      [...comment.map((line) => `# ${line}`), command].join('\n'),
    );
    const opening = this.#script() === null ? '# Played by hand.\n' : '';
    const replay = replayScenario(`${opening}${blocks.join('\n\n')}\n`, this.options.createMachine);
    if (!replay.ok)
      throw new Error(
        `cannot save your steps, because the saved scenario would stop with this error: ${replay.reason}`,
      );
    return replay.text;
  }

  markSaved(): void {
    this.#savedText = this.#commandsText();
    this.#state = null;
  }

  #commandsText(): string {
    return this.#playedCommands.map(({ command }) => command).join('\n');
  }

  #rebuild(commands: readonly string[]): void {
    this.#world = createPlaygroundWorld(this.options);
    this.#playedCommands = [];
    for (const command of commands) this.#perform(command);
  }

  #perform(command: string): string | null {
    const { script } = this.options;
    const world = this.#world;
    const before = [...(world.scenario.cluster?.world.inFlight ?? [])];
    const heldBefore = [...(world.scenario.cluster?.world.heldMessages ?? [])];
    const recordsBefore = world.records;
    const eventsBefore = world.records.length;
    world.explanations = [];
    world.deliveryFaultRecords = [];
    world.moods.clear();
    const isFromFile = script.steps[this.#playedCommands.length]?.command === command;
    const parsed = isFromFile ? parseSavedMove(command) : parseMove(command);
    if (!parsed.ok) return parsed.reason;
    const move = parsed.value;
    const played = applyMove(world.scenario, move);
    // Paxos assumes that messages are never forged. After an `inject` command, even agreement may break.
    if (move.type === 'inject') world.votingStatus.isPaxosIntact = false;
    if (!played.ok) {
      // A command that failed halfway may have changed the cluster, so rebuild the cluster by replaying the earlier
      // commands.
      this.#rebuild(this.#playedCommands.map((page) => page.command));
      return played.reason;
    }
    const step = this.#isOnScript() ? script.steps[this.#playedCommands.length] : undefined;
    const comment = step?.command === command ? step.comment : [];
    const cluster = clusterOf(world.scenario);
    const opening = move.type === 'cluster' ? explainClusterRoles(world.votingStatus, cluster) : [];
    const warning = moveWarning(move, true);
    const taught = [
      ...opening,
      ...(findingSentences(move, cluster.trace, nodesAwaitingDisk(cluster.world)) ?? []),
      ...world.explanations,
      ...explainMessageCommand(move, before, world),
      ...(warning === null ? [] : [`Note: ${warning}.`]),
    ];
    // The commands `cluster` and `election` start a new list of records.
    const records = world.records.slice(world.records === recordsBefore ? eventsBefore : 0);
    world.lost = world.records === recordsBefore ? lostAmong([...before, ...heldBefore], records, world) : [];
    for (const datagram of [...cluster.world.inFlight, ...cluster.world.heldMessages]) keyOf(datagram, world.keys);
    const told = taught.length > 0 ? taught : records.flatMap((record) => eventLogSentences(record, cluster));
    const explanation =
      told.length > 0
        ? withoutRepeats(move.type === 'wait', told)
        : played.lines.map((line) => (line === nothingLine ? explainNoOutput(move) : line));
    this.#playedCommands.push({
      command,
      sentence: moveSentence(move, records),
      comment,
      explanation,
      moods: explanation.map((sentence) => world.moods.get(sentence) ?? null),
      scenarioOutput: played.lines,
      eventCount: world.records.length,
    });
    this.#state = null;
    return null;
  }

  #isOnScript(): boolean {
    const { steps } = this.options.script;
    return this.#playedCommands.every(({ command }, place) => steps[place]?.command === command);
  }

  #script(): ScenarioProgress | null {
    const { steps, closingComment } = this.options.script;
    const playedCount = this.#playedCommands.length;
    if (!this.#isOnScript()) return null;
    const next = steps[playedCount];
    return {
      playedCount,
      commandCount: steps.length,
      nextComment: next?.comment ?? closingComment,
      nextCommand: next?.command ?? null,
      nextSentence: next === undefined ? '' : moveSentence(playedMove(next.command)),
    };
  }

  #describe(): PlayState {
    const { votingStatus, judge, lenientJudge, scenario, lost, keys } = this.#world;
    const cluster = clusterOf(scenario);
    const script = this.#script();
    const friends = playNodesOf(cluster, votingStatus);
    const messages = playMessagesOf(cluster, keys);
    const canRedo = this.#undone.length > 0;
    return {
      title: this.options.title,
      quorumSize: votingStatus.quorumSize,
      promiseQuorumSize: votingStatus.promiseQuorumSize,
      acceptorCount: votingStatus.acceptors.length,
      friends,
      messages,
      lostMessages: lost.map((datagram) => describeDatagram(datagram, cluster, keys)),
      faults: cluster.world.settings,
      timers: playTimersOf(cluster, votingStatus),
      playedCommands: [...this.#playedCommands],
      scenarioProgress: this.options.script.steps.length > 1 ? script : null,
      freshProposal: this.options.script.isFromVotes === true ? freshProposalAfter(this.#world.records) : null,
      chosenValues: votingStatus.chosenProposals.map((proposal) => ({
        proposal: formatProposal(proposal, cluster.ballotText),
        ballot: cluster.ballotText(proposal.ballot),
        value: proposal.value,
        learnedBy: votingStatus.nodesThatLearned(proposal.value).map(cluster.label),
      })),
      verdict: playVerdictOf(judge, lenientJudge),
      hiddenBug: '',
      canUndo: this.#playedCommands.length > 1,
      canRedo,
      canStep:
        canRedo ||
        script?.nextCommand != null ||
        this.#nextTimer() !== undefined ||
        waveOf({ friends, messages }).length > 0,
      isUnsaved: script === null && this.#commandsText() !== this.#savedText,
      commandVerbs: commandNames,
    };
  }
}

function freshProposalAfter(records: readonly TraceRecord[]): PlayState['freshProposal'] {
  const effects = records.flatMap((record) => (record.kind === 'step' ? record.effects : []));
  const sent = effects.flatMap((effect) => (effect.type === 'send' ? effect.message : []));
  const rounds = sent.flatMap((message) => (message.type === 'prepare' ? message.ballot.round : []));
  const values = sent.flatMap((message) => ('proposal' in message ? message.proposal.value : []));
  const value = [...'vwuts'].find((letter) => !values.includes(letter)) ?? 'new';
  return { value, round: maxOf(rounds, 0) + 1 };
}

/** The messages that a step delivers. Those that are held, or whose receiver is paused, wait on. */
const waveOf = ({ friends, messages }: Pick<PlayState, 'friends' | 'messages'>): readonly PlayMessage[] =>
  messages.filter(
    ({ isHeld, to }) => !isHeld && !friends.some(({ name, processState }) => name === to && processState === 'paused'),
  );

function createPlaygroundWorld({ createMachine }: PlaygroundOptions): PlaygroundWorld {
  const onRecord = (record: TraceRecord): void => {
    if (record.kind === 'run') {
      world.records = [];
      world.votingStatus = new VotingStatus();
      world.judge = createJudge();
      world.lenientJudge = createJudge();
    }
    world.records.push(record);
    const { cluster } = scenario;
    const sentences = cluster === null ? [] : explainRecord(record, world.votingStatus, cluster);
    const chosenBefore = world.votingStatus.chosenProposals.length;
    pushAll(world.explanations, sentences);
    if (record.kind === 'fate') world.deliveryFaultRecords.push(record);
    world.votingStatus.fold(record);
    const mood = moodOf(record, world.votingStatus, chosenBefore);
    if (mood !== null) for (const sentence of sentences) world.moods.set(sentence, mood);
    world.judge.fold(record);
    world.lenientJudge.fold(withoutInjectedCause(record));
  };
  const scenario = createScenarioState(createMachine, onRecord);
  const judge = createJudge();
  const lenientJudge = createJudge();
  const world: PlaygroundWorld = {
    scenario,
    votingStatus: new VotingStatus(),
    judge,
    lenientJudge,
    explanations: [],
    moods: new Map(),
    deliveryFaultRecords: [],
    records: [],
    lost: [],
    keys: new Map(),
  };
  return world;
}

/** `status` includes the record, and `chosenBefore` values were chosen before it. */
function moodOf(record: TraceRecord, status: VotingStatus, chosenBefore: number): PlayMood | null {
  if (record.kind !== 'step') return null;
  const events = record.effects.map(readEffect);
  const isKnown = events.some(
    (event) => event.type === 'learned' && event.counted && status.isChosen(event.proposal.value),
  );
  if (isKnown || status.chosenProposals.length > chosenBefore) return 'chosen';
  return events.some((event) => event.type === 'send' && event.message.type === 'rejected') ? 'rejected' : null;
}

function clusterOf({ cluster }: ScenarioState): ScenarioCluster {
  if (cluster === null) throw new Error('there are no nodes to play with: the scenario has not started a cluster');
  return cluster;
}

/**
 * Explains a command that affected messages but made no node take a step. For example, the command dropped, duplicated
 * or forged a message.
 */
function explainMessageCommand(
  { type }: Move,
  before: readonly Datagram[],
  { scenario, deliveryFaultRecords: fates, explanations }: PlaygroundWorld,
): readonly string[] {
  const cluster = clusterOf(scenario);
  const after = cluster.world.inFlight;
  const taken = before.filter((datagram) => !after.includes(datagram));
  const added = after.filter((datagram) => !before.includes(datagram));
  if (type === 'drop') return explainManualMoves(taken, 'lost', cluster);
  if (type === 'duplicate') return explainManualMoves(added, 'twice', cluster);
  if (type === 'inject') return explainManualMoves(added, 'put', cluster);
  if (type !== 'deliver' && type !== 'deliver-everything') return [];
  const metBy = (fate: DeliveryFaultRecord['fate']): readonly Datagram[] =>
    taken.filter(({ key, to }) =>
      fates.some((told) => told.fate === fate && told.node === to && isSameMessageKey(told.message, key)),
    );
  const lost = metBy('lost');
  const held = metBy('held');
  if (lost.length + held.length > 0) {
    return [...explainManualMoves(lost, 'lost', cluster), ...explainManualMoves(held, 'held', cluster)];
  }
  if (explanations.length > 0 || scenario.unhandledMessages.length < taken.length) return [];
  return scenario.unhandledMessages.flatMap(({ datagram, isReceiverDown }) => {
    const how = cluster.world.heldDisks.get(datagram.to) == null ? 'waits' : 'writing';
    return explainManualMoves([datagram], isReceiverDown ? 'nobody' : how, cluster);
  });
}

/** The messages of `before` that wait no longer, and reached no node: `records` has no step for them. */
function lostAmong(
  before: readonly Datagram[],
  records: readonly TraceRecord[],
  { scenario }: PlaygroundWorld,
): readonly Datagram[] {
  const { inFlight, heldMessages } = clusterOf(scenario).world;
  const waiting = new Set([...inFlight, ...heldMessages]);
  // A paused node, or one that waits for its disk, takes its step later.
  const queued = scenario.unhandledMessages.flatMap((each) => (each.isReceiverDown ? [] : [each.datagram]));
  const isReceived = ({ key }: Datagram): boolean =>
    records.some((record) => record.kind === 'step' && record.cause !== null && isSameMessageKey(record.cause, key));
  return before.filter((datagram) => !waiting.has(datagram) && !queued.includes(datagram) && !isReceived(datagram));
}

/** Explains a command that printed nothing. */
function explainNoOutput(move: Move): string {
  if (move.type === 'in-flight') return 'No message is in flight.';
  if (move.type === 'held') return 'No message is held back.';
  if (move.type === 'timers') return 'No timer is set.';
  if (move.type !== 'hold-disk') return 'This step has no visible effect.';
  const { node } = move;
  return `Until "release-disk ${node}", each disk write of ${node} waits for the command "sync ${node}".`;
}

/**
 * A step's `cause` points to the step that sent its message. A forged message has no sending step, so we clear `cause`.
 * Without this, the checker would stall.
 */
const withoutInjectedCause = (record: TraceRecord): TraceRecord =>
  record.kind === 'step' && record.cause !== null && isInjectedMessage(record.cause)
    ? { ...record, cause: null }
    : record;

/**
 * Whether the property is a rule that each acceptor must follow by itself. A correct acceptor follows these rules even
 * if it receives forged messages.
 */
const isAcceptorProperty = (property: PropertyName): boolean =>
  property === 'promise-monotone' || property === 'accept-respects-promise';

/**
 * Returns the verdict to show. It comes from the main checker, `judge`, unless a forged message has stalled that
 * checker. In that case it comes from `lenient`, which tolerates forged messages.
 */
function playVerdictOf(judge: Judge, lenient: Judge): PlayState['verdict'] {
  const { state, violations, unknown, pending } = sortAgreementFirst(judge.verdict());
  const [violation] = violations;
  if (violation !== undefined) return { state, property: violation.property, text: violation.text };
  const fine = 'no property is violated';
  if (state !== 'holds' || pending === 0) return { state, property: '', text: unknown[0] ?? fine };
  const beside = sortAgreementFirst(lenient.verdict());
  // Forged messages cannot make a correct acceptor break a promise, so a broken promise is a real violation.
  const own = beside.violations.find(({ property }) => isAcceptorProperty(property));
  if (own !== undefined) return { state: 'violated', property: own.property, text: own.text };
  const [consequence] = beside.violations;
  if (consequence === undefined) return { state: beside.state, property: '', text: beside.unknown[0] ?? fine };
  // A forged message can make even correct Paxos violate this property, so we report 'unknown', not 'violated'.
  const why = 'Your forged message may be the cause, so this does not prove a bug';
  return { state: 'unknown', property: consequence.property, text: `${consequence.text}. ${why}` };
}

// These functions list what the playground shows: node states, messages in flight, and timers. Each message and timer
// comes with the scenario command that delivers or fires it.

/** Returns the messages in the order of sending. Messages that are held at their receivers come last. */
function playMessagesOf(cluster: ScenarioCluster, keys: PlaygroundWorld['keys']): readonly PlayMessage[] {
  const { inFlight, heldMessages } = cluster.world;
  const flying = inFlight.map((datagram, place) => {
    const messages = messageSelector(datagram, inFlight.slice(0, place), cluster);
    const ofType = { kind: 'all', begin: datagram.message.type } as const;
    const to = cluster.label(datagram.to);
    return {
      ...describeDatagram(datagram, cluster, keys),
      isHeld: false,
      deliverCommand: formatMove({ type: 'deliver', messages }),
      dropCommand: formatMove({ type: 'drop', messages }),
      duplicateCommand: formatMove({ type: 'duplicate', messages }),
      deliverSameTypeCommand: formatMove({
        type: 'deliver',
        messages: { ...ofType, ends: [{ side: 'to', node: to }] },
      }),
      dropSameTypeCommand: formatMove({ type: 'drop', messages: { ...ofType, ends: [] } }),
    };
  });
  const waiting = heldMessages.map((datagram, place) => {
    const messages = messageSelector(datagram, heldMessages.slice(0, place), cluster);
    const deliver = formatMove({ type: 'release', messages });
    const drop = formatMove({ type: 'discard', messages });
    return {
      ...describeDatagram(datagram, cluster, keys),
      isHeld: true,
      deliverCommand: deliver,
      dropCommand: drop,
      duplicateCommand: formatMove({ type: 'copy', messages }),
      deliverSameTypeCommand: deliver,
      dropSameTypeCommand: drop,
    };
  });
  return [...flying, ...waiting];
}

/** Each command numbers its new messages, so that a replay gives them the same keys. */
const keyOf = (datagram: Datagram, keys: PlaygroundWorld['keys']): string =>
  getOrAdd(keys, datagram, () => `${messageKeyText(datagram.key)} ${keys.size}`);

function describeDatagram(
  datagram: Datagram,
  cluster: ScenarioCluster,
  keys: PlaygroundWorld['keys'],
): Pick<PlayMessage, 'key' | 'message' | 'from' | 'to' | 'description'> {
  const { from, to, message } = datagram;
  const key = keyOf(datagram, keys);
  return {
    key,
    message,
    from: cluster.label(from),
    to: cluster.label(to),
    description: formatMessage(message, cluster),
  };
}

/**
 * Returns the text that selects this message in a command, such as "Amy->Ben accept 1.Amy". If an earlier message has
 * the same text, the position among the matches is appended, such as "[2]".
 */
function messageSelector(datagram: Datagram, earlier: readonly Datagram[], cluster: ScenarioCluster): LinkSelector {
  const { label } = cluster;
  const begin = notationWithoutValue(datagram.message, cluster);
  const isMeant = ({ from, to, message }: Datagram): boolean =>
    from === datagram.from && to === datagram.to && isWordPrefix(begin, formatMessage(message, cluster));
  const nth = earlier.filter(isMeant).length + 1;
  return { kind: 'link', from: label(datagram.from), to: [label(datagram.to)], begin, nth };
}

/** Returns the notation of a message up to its ballot. A value may contain any text, which could break a command. */
function notationWithoutValue(message: Message, cluster: ScenarioCluster): string {
  if (message.type === 'request') return message.type;
  if ('proposal' in message) return `${message.type} ${cluster.ballotText(message.proposal.ballot)}`;
  const hasDetails = message.type === 'rejected' || (message.type === 'promise' && message.accepted !== null);
  return hasDetails ? `${message.type} ${cluster.ballotText(message.ballot)}` : formatMessage(message, cluster);
}

/** The order in which timers are listed. Timers that make a proposer act come first; all others come last. */
const timerOrder: readonly Timer['type'][] = ['back-off', 'phase-resend', 'request-retry'];

const timerRank = ({ type }: Timer): number => {
  const place = timerOrder.indexOf(type);
  return place === -1 ? timerOrder.length : place;
};

function playTimersOf(
  cluster: ScenarioCluster,
  ballotStatus: VotingStatus,
  isLeftOut = (_timer: Timer) => false,
): readonly PlayTimer[] {
  const { world, label } = cluster;
  const seen: string[] = [];
  const timers = world.timers.flatMap(({ node, timer }) => {
    const words = formatTimer(timer, cluster);
    const earlier = seen.filter((known) => isWordPrefix(`${node} ${words}`, known)).length;
    seen.push(`${node} ${words}`);
    if (isTimerObsolete(node, timer, ballotStatus) || isLeftOut(timer)) return [];
    const command = formatMove({ type: 'timer', node: label(node), begin: words, nth: earlier + 1, times: 1 });
    return [{ rank: timerRank(timer), node: label(node), description: words, command }];
  });
  return timers.toSorted((one, other) => one.rank - other.rank).map(({ rank: _, ...timer }) => timer);
}

/** Whether the timer would do nothing if it fired. */
function isTimerObsolete(node: NodeId, timer: Timer, ballotStatus: VotingStatus): boolean {
  if (!('decree' in timer)) return false;
  if (timer.decree !== ballotStatus.decree) return timer.decree < ballotStatus.decree;
  const tally = ballotStatus.progressByProposer.get(node);
  switch (timer.type) {
    case 'phase-resend': {
      if (tally === undefined || !isSameBallot(tally.ballot, timer.ballot)) return true;
      if (timer.repeating === 'decision') return tally.phase !== 'chosen';
      return tally.phase !== (timer.repeating === 'prepare' ? 'preparing' : 'accepting');
    }
    case 'back-off':
      return tally === undefined || tally.phase !== 'backing off' || !isSameBallot(tally.ballot, timer.ballot);
    case 'learn-query':
    case 'request-due':
    case 'request-retry':
      return ballotStatus.hasLearned(node);
    default:
      return false;
  }
}

// A row for each node: what it has promised, accepted and learned, and for a proposer, the progress of its ballot.

function playNodesOf(cluster: ScenarioCluster, ballotStatus: VotingStatus): readonly PlayNode[] {
  return [...ballotStatus.clusterView.nodes.values()].map((node) => playNodeOf(node, cluster, ballotStatus));
}

function playNodeOf(node: NodeView, cluster: ScenarioCluster, ballotStatus: VotingStatus): PlayNode {
  const { ballotText } = cluster;
  const { promisedBallot, acceptedProposal, decidedProposal, roles } = node;
  const tally = ballotStatus.progressByProposer.get(node.node);
  return {
    node: node.node,
    name: node.label,
    roles,
    processState: node.processState === 'paused' ? 'paused' : isAlive(node) ? 'up' : 'gone',
    mustAbstain: node.mustAbstain,
    isAcceptor: roles.includes('acceptor'),
    isProposer: roles.includes('proposer'),
    canRequestValue: roles.includes('client'),
    requestedValue: ballotStatus.requestedValues.get(node.node) ?? null,
    promisedBallot: promisedBallot === null ? '' : ballotText(promisedBallot),
    acceptedProposal: acceptedProposal === null ? '' : formatProposal(acceptedProposal, ballotText),
    decidedProposal: decidedProposal === null ? '' : decidedProposal.value,
    vote: acceptedProposal && { ballot: ballotText(acceptedProposal.ballot), value: acceptedProposal.value },
    receivedVotes: ballotStatus.newestVotesReceivedBy(node.node).map(cluster.label),
    ballotProgress: tally === undefined ? null : playBallotProgressOf(tally, cluster),
  };
}

function playBallotProgressOf(
  { ballot, phase, promisedBy, acceptedBy, proposalsInPromises, proposal }: BallotProgress,
  cluster: ScenarioCluster,
): PlayBallotProgress {
  const { ballotText, label } = cluster;
  const names = (nodes: readonly NodeId[]): readonly string[] => nodes.map(label);
  return {
    ballot: ballotText(ballot),
    phase,
    promisedBy: names(promisedBy),
    acceptedBy: names(acceptedBy),
    proposalsInPromises: proposalsInPromises.map(
      ({ from, vote }) => `${formatProposal(vote, ballotText)} by ${label(from)}`,
    ),
    value: proposal?.value ?? '',
  };
}
