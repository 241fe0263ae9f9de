/**
 * Plays a random schedule, choosing each command as it goes. A schedule has no clock: time is the number of commands
 * (such as "deliver" or "kill") played so far. Each message gets a random delay, and the message that is due first is
 * delivered next. Most delays are short and a few are very long, since many consensus bugs need a message that arrives
 * very late.
 */
import type { Random } from '../../faults/random.js';
import type { HostedWorkload } from '../clients/workloads.js';
import type { HuntCommand, PlayedCommand } from './command.js';
import type { InFlight } from './cluster-state.js';
import type { HuntedCluster } from './hunted-cluster.js';
import { playOutage } from './outage.js';
import { playRounds, roundsNodesMin } from './rounds.js';
import { scheduleMsFor } from './timing.js';
import type { HuntFault } from '../../schema/hosted-settings.js';

export type SchedulePlan = {
  readonly random: Random;
  readonly workload: HostedWorkload;
  readonly faults: readonly HuntFault[];
  /** The commands to play first, taken from an earlier schedule. */
  readonly beginning: readonly HuntCommand[];
  /**
   * The seed for generating client requests. If we copy commands from an earlier schedule, we also take its seed, to
   * generate the same requests again.
   */
  readonly requestSeed: number;
  readonly requestsMax: number;
  /** Whether a node is cut off after the random commands, if the programs have timers (see outage.ts). */
  readonly hasOutage: boolean;
  /** Whether rounds come first (see rounds.ts). Random commands follow only if the rounds have led to no decision. */
  readonly hasRounds: boolean;
};

/**
 * A client request or a node restart, planned for time `due`. For a request, `command()` returns null if no client is
 * free.
 */
type PlannedCommand = { readonly due: number; readonly command: () => HuntCommand | null };

const spreadMax = 7;
const commandsMax = 1_000;
/** An outage needs more commands, since it delivers seconds of heartbeats. */
const outageCommandsMax = 5_000;
/** After a client request is refused, we play this many commands before we try again. */
const retryAfterCommands = 8;
/** Maximum number of times that a schedule waits for the timers of programs. */
const waitsMax = 10;
/** The most kills in one schedule. A restart can take as long as all other commands together. */
export const killsMax = 6;
/** After this many kills, an answer leads to a kill only of a node that has had none. */
const killsEnough = 2;
/** Errors that are the result of a request ("key does not exist", "precondition failed"), rather than a refusal. */
const resultErrorCodes: ReadonlySet<unknown> = new Set([20, 22]);

/**
 * Plays a random schedule. Set `isTimed` if the programs have timers: the schedule may then wait for them to send
 * something. Returns early once `isOver` returns true, so that a slow schedule cannot overrun the search's time limit.
 */
export async function playRandomSchedule(
  cluster: HuntedCluster,
  { random, workload, faults, beginning, requestsMax, hasOutage, hasRounds }: SchedulePlan,
  isTimed: boolean,
  isOver = (): boolean => false,
): Promise<readonly PlayedCommand[]> {
  const played: PlayedCommand[] = [];
  const sinceMs = performance.now();
  let refusedRequests = 0;
  const killed: string[] = [];
  const deciders = new Set<string>();
  const play = async (command: HuntCommand): Promise<boolean> => {
    if (command.type === 'kill' && (!faults.includes('kill') || killed.length >= killsMax)) return false;
    const step = await cluster.perform(command);
    if (step !== null) played.push(step);
    if (step?.command.type === 'kill') killed.push(step.command.node);
    for (const { client, request, answer } of cluster.answered.splice(0)) {
      workload.observeAnswer(request, answer, client);
      if (answer.type === 'error' && !resultErrorCodes.has(answer.code)) refusedRequests++;
      if (answer.type !== 'error' && cluster.answerer !== null) deciders.add(cluster.answerer);
    }
    return step !== null;
  };
  for (const command of beginning) {
    if (cluster.isOver || isOver()) return played;
    await play(
      command.type === 'ask' ? { ...command, body: workload.nextRequest(clientIndexOf(command.client)) } : command,
    );
  }

  const names = cluster.nodes.map(({ name }) => name);
  const anyNode = (): string => names[random.between(0, names.length - 1)] ?? '';
  const isLucky = (one: number): boolean => random.between(1, one) === 1;
  /**
   * Makes some links fast and others slow. Time is measured in commands played. Each link gets a random number n, and
   * delays its messages by 2^(n-1) to 2^n commands. For n = 3, the delay is 4 to 8 commands.
   */
  const spreads = new Map<string, number>();
  const drawDelay = ({ from, to }: InFlight): number => {
    const spread = spreads.get(`${from} ${to}`) ?? random.between(0, spreadMax);
    spreads.set(`${from} ${to}`, spread);
    return random.between((2 ** spread) >> 1, 2 ** spread);
  };
  const lossPercent = faults.includes('loss') && isLucky(4) ? random.between(1, 25) : 0;
  const horizon = 2 ** random.between(1, 4);
  const planned: PlannedCommand[] = [];
  const requestTo = (node?: string): HuntCommand | null => {
    const name = cluster.clients.find(({ isFree }) => isFree)?.participant.name;
    if (name === undefined) return null;
    return { type: 'ask', client: name, node: node ?? anyNode(), body: workload.nextRequest(clientIndexOf(name)) };
  };
  /** Whether this share of the schedule's time has passed. A schedule with an outage leaves it two thirds. */
  const isLate = (share: number): boolean =>
    isTimed && performance.now() - sinceMs > share * scheduleMsFor(cluster.longestPauseMs);
  if (hasRounds && names.length >= roundsNodesMin) {
    const shouldStop = (): boolean => cluster.isOver || isOver() || isLate(1 / 3) || played.length >= commandsMax;
    await playRounds({ cluster, random, play, requestTo, shouldStop, deciders });
    if (deciders.size > 0) return played;
  }
  const restartAll = async (): Promise<void> => {
    for (const node of names) if (!cluster.isOver && !cluster.isUp(node)) await play({ type: 'restart', node });
  };
  const planRequest = (due: number, node?: string): void => {
    planned.push({ due, command: () => requestTo(node) });
  };
  // At least half of the schedules have just two requests. Two are enough to expose most consensus bugs, and further
  // requests can hide those bugs.
  const requestCount = 2 + random.between(0, 1) * random.between(0, requestsMax - 2);
  for (let count = 0, due = 0; count < requestCount; count++) {
    // The first requests, one per client, come at about the same time. Each later request follows after a random gap.
    due = count < cluster.clients.length ? random.between(0, horizon) : due + random.between(0, horizon);
    planRequest(due);
  }
  // The commands taken over from an earlier schedule (`beginning`) may have killed a node without restarting it.
  await restartAll();
  const hasKill = faults.includes('kill') && isLucky(2);
  /**
   * In three schedules out of four, we spare a node while a client waits for its answer. Otherwise too few clients
   * would get an answer.
   */
  const sparesBusyNodes = !isLucky(4);
  const waitingFor = (node: string): number =>
    cluster.clients.filter(({ pendingTarget }) => pendingTarget?.name === node).length;
  /**
   * Kills the node, and plans its restart, and one new client request for each request that was lost. Returns when the
   * restart is due, or null if the node was not killed.
   */
  const kill = async (node: string, now: number): Promise<number | null> => {
    const lostRequests = waitingFor(node);
    if (!(await play({ type: 'kill', node }))) return null;
    const due = now + random.between(0, 1) * random.between(0, horizon);
    planned.push({ due, command: () => ({ type: 'restart', node }) });
    for (let count = 0; count < lostRequests; count++) planRequest(due + random.between(0, horizon));
    return due;
  };
  /**
   * Sometimes kills a node right after it has sent a message. This exposes a program that forgets what it has just
   * promised or accepted. With more requests it does so more rarely, or the first ones would use up `killsMax`.
   */
  const killAfterSending = async (node: string, now: number): Promise<void> => {
    const isBusy = waitingFor(node) > 0;
    if (!(isBusy && sparesBusyNodes) && isLucky(requestCount * (isBusy ? 4 : 1))) await kill(node, now);
  };
  /**
   * Kills a node right after it has answered a client, about once in a schedule, and later asks it again. This exposes
   * a program that forgets what it has acknowledged, also if it never talks to a peer.
   */
  const killAfterAnswering = async (now: number): Promise<void> => {
    const node = cluster.answerer;
    if (!hasKill || node === null || cluster.isOver) return;
    if (killed.length >= killsEnough && killed.includes(node)) return;
    if ((waitingFor(node) > 0 && sparesBusyNodes) || !isLucky(requestCount)) return;
    const due = await kill(node, now);
    if (due !== null) planRequest(due, node);
  };

  const isCut = isTimed && hasOutage && names.length > 1;
  const sent = new Map<InFlight, { readonly at: number; readonly due: number }>();
  for (let now = 0, waits = 0; played.length < commandsMax && !cluster.isOver; now++) {
    if (isOver()) return played;
    if (isLate(isCut ? 1 / 3 : 1)) break;
    for (const message of cluster.inFlight) {
      if (!sent.has(message)) sent.set(message, { at: now, due: now + drawDelay(message) });
    }
    const message = firstDue(
      cluster.inFlight.filter(({ to }) => cluster.isUp(to)),
      (each) => sent.get(each)?.due ?? now,
    );
    const isWaiting = cluster.clients.some(({ isFree }) => !isFree);
    // A program with timers may refuse requests at first, for example until it has elected a leader. So we send the
    // refused requests again later.
    const isRefused = isTimed && refusedRequests > 0 && waits < waitsMax;
    for (; isRefused && refusedRequests > 0; refusedRequests--) planRequest(now + retryAfterCommands);
    // Ends the schedule if no client is waiting and nothing more is planned. Further deliveries could not change what
    // the clients have observed.
    if (!isWaiting && planned.length === 0) break;
    if (message === undefined && isTimed && (isWaiting || isRefused) && waits < waitsMax) {
      waits = (await play({ type: 'wait' })) ? waits + 1 : waitsMax;
      await killAfterAnswering(now);
      if (cluster.inFlight.length > 0) continue;
    }
    const plan = firstDue(planned, ({ due }) => due);
    if (plan !== undefined && (message === undefined || plan.due <= (sent.get(message)?.due ?? now))) {
      planned.splice(planned.indexOf(plan), 1);
      const command = plan.command();
      if (command !== null && (await play(command))) await killAfterAnswering(now);
      continue;
    }
    if (message === undefined) break;
    const { from, to, words } = message;
    const isLost = random.between(1, 100) <= lossPercent;
    const inFlightBefore = cluster.inFlight.length;
    await play({ type: isLost ? 'lose' : 'deliver', from, to, words });
    const hasSent = cluster.inFlight.length >= inFlightBefore;
    if (hasKill && hasSent) await killAfterSending(to, now);
    await killAfterAnswering(now);
  }
  // A set or a counter may answer at once, and tell its peers on a timer. No client waits for those messages, so they
  // would all be sent during `read-all`, which loses none.
  if (isTimed && lossPercent > 0 && cluster.isConverging && !cluster.isOver && !isOver()) {
    const before = new Set(cluster.inFlight);
    await play({ type: 'wait' });
    for (const { from, to, words } of cluster.inFlight.filter((each) => !before.has(each)))
      if (!cluster.isOver && !isLucky(4)) await play({ type: 'lose', from, to, words });
  }
  if (isCut) {
    await restartAll();
    const shouldStop = (): boolean => cluster.isOver || isOver() || isLate(1) || played.length >= outageCommandsMax;
    await playOutage({ cluster, random, play, requestTo, shouldStop });
    if (isOver()) return played;
  }
  if (workload.finalRead !== null && !cluster.isOver) await play({ type: 'read-all' });
  return played;
}

const clientIndexOf = (name: string): number => Number(name.slice(1));

const firstDue = <Item>(items: readonly Item[], dueOf: (item: Item) => number): Item | undefined =>
  items.reduce<Item | undefined>(
    (first, each) => (first === undefined || dueOf(each) < dueOf(first) ? each : first),
    undefined,
  );
