/** The processes that a launch script starts (condriver.py, clidriver.py), and the signals that it sends them. */
import { pushAll } from '../../collections/long-lists.js';
import type { Mistake } from '../shapes/problem.js';
import type { Invocation, Moment, Programs } from './shell/interpreter.js';
import { guessed, matchesExpression, millisecondsOf, sure } from './shell/text-commands.js';
import { firstJobId, firstOtherId, isKnown, isProcessId, unknownText } from './shell/words.js';

export type Launch = Invocation & {
  readonly id: number;
  /** The value that a client submits, and the proposer to send it to. Null if the process is not a client. */
  readonly client: { readonly value: string; readonly proposerIndex: number } | null;
  /** Whether a node is given true or false after its id, as in older scripts. */
  readonly hasFlag: boolean;
  /** The process id that `pgrep` prints. */
  readonly pid: string;
};

export type Signal = Moment & {
  readonly action: 'kill' | 'pause' | 'resume';
  /** How many launches come before it in the script. This orders what happens at the same time. */
  readonly launchCount: number;
  /** Whether the signal goes to this process. Null if only running the script would tell. */
  hits(launch: Launch): boolean | null;
};

type Result = ReturnType<Programs['run']>;

const signalSenders = ['kill', 'pkill', 'killall', 'fuser'];

/** Other signals end a Python program, apart from the number 0. */
const actionsOfSignals: ReadonlyMap<string, Signal['action']> = new Map([
  ...['STOP', 'TSTP', '19', '20'].map((name) => [name, 'pause'] as const),
  ...['CONT', '18'].map((name) => [name, 'resume'] as const),
]);

export class ScriptProcesses implements Programs {
  readonly launches: Launch[] = [];
  readonly signals: Signal[] = [];
  readonly mistakes: Mistake[] = [];
  readonly #byPid = new Map<string, Launch>();
  /** When each launch is killed. It is dropped once the script has passed that time, which keeps long loops quick. */
  readonly #killsMs = new Map<Launch, number>();
  /** A job is followed to its end at once, so its signals may lie ahead of later launches. */
  readonly #signalsOfJobs: Signal[] = [];
  /** A driver that is started without Python has the name that its own first line gives it. */
  #areNamesKnown = true;
  readonly #withTimeout = new Set<Launch>();

  effectCount = (): number => this.launches.length + this.signals.length;

  isIdle = (name: string): boolean =>
    name === 'lsof' || (this.effectCount() === 0 && [...signalSenders, 'sleep'].includes(name));

  run(invocation: Invocation): Result {
    const [path = '', ...words] = invocation.words;
    const name = path.slice(path.lastIndexOf('/') + 1);
    if (signalSenders.includes(name)) return this.#signal(name, words, invocation);
    if (name === 'timeout') return this.#launchWithTimeout(words, invocation);
    if (name === 'lsof') return { status: guessed(false), output: unknownText };
    const { job, seesAllJobs } = invocation;
    if (name === 'jobs') {
      const jobs = this.#runningAt(invocation).flatMap((launch) => launch.job ?? []);
      return { status: sure(true), output: linesOf(jobs), isOutside: !seesAllJobs };
    }
    if (name === 'pgrep' || name === 'pidof') {
      const running = this.#runningAt(invocation);
      const hits = running.map(matcherOf(name, words));
      const pids = running.flatMap(({ pid }, at) => (hits[at] === false ? [] : hits[at] ? pid : unknownText));
      const isOutside = job !== null || !this.#areNamesKnown || (name === 'pidof' && pids.length > 1);
      return { status: guessed(pids.length > 0), output: linesOf(pids), isOutside };
    }
    return this.#launch(invocation);
  }

  #runningAt({ atMs, job }: Invocation): readonly Launch[] {
    if (job === null) for (const [launch, killMs] of this.#killsMs) if (killMs <= atMs) this.#killsMs.delete(launch);
    return [...this.#killsMs].flatMap(([launch, killMs]) => (launch.atMs <= atMs && atMs < killMs ? [launch] : []));
  }

  #noteKills(launches: readonly Launch[], signals: readonly Signal[]): void {
    for (const { action, atMs, hits } of signals)
      for (const launch of launches)
        if (action === 'kill' && hits(launch) === true)
          this.#killsMs.set(launch, Math.min(atMs, this.#killsMs.get(launch) ?? atMs));
  }

  /** Whether `kill` names a driver, and not another process, a job whose number is in doubt, or a `timeout`. */
  #isDriver(target: string, signal: string, { seesAllJobs }: Invocation): boolean {
    const number = /^%\d+$/.test(target) ? Number(target.slice(1)) : null;
    const pid = number === null ? target : String(firstJobId - 1 + number);
    const launch = this.#byPid.get(pid);
    if (launch === undefined) return !isKnown(target) || target === '';
    if (this.#withTimeout.has(launch) && !/^(?:TERM|15|)$/.test(signal)) return false;
    if (number === null) return true;
    const areInOrder = this.launches.slice(0, number).every((each, at) => each.pid === String(firstJobId + at));
    return seesAllJobs && areInOrder && this.signals.every(({ launchCount }) => launchCount >= number);
  }

  #launch(invocation: Invocation): Result {
    const { words, lineNumber, job, isWholeJob } = invocation;
    const at = words.findIndex((word) => /(?:^|\/)(?:con|cli)driver\.py$/.test(word));
    const isRun = (word: string, index: number): boolean =>
      index === 0 ? /(?:^|\/)(?:python[\d.]*|pypy3?|py)$/.test(word) : word.startsWith('-');
    if (at < 0 || !words.slice(0, at).every(isRun)) return null;
    const parsed = parseDriverWords(words.slice(at));
    if (typeof parsed === 'string') this.mistakes.push({ lineNumber, reason: parsed });
    else {
      const pid = isWholeJob && job !== null ? job : String(firstOtherId + this.launches.length);
      const launch = { ...invocation, ...parsed, pid };
      this.launches.push(launch);
      this.#byPid.set(pid, launch);
      this.#killsMs.set(launch, Infinity);
      this.#areNamesKnown &&= at > 0;
      const ahead = this.#signalsOfJobs.filter(({ atMs }) => atMs > launch.atMs);
      this.#noteKills([launch], ahead);
    }
    return { status: guessed(true), waits: true, isOutside: words.some(isProcessId) };
  }

  /** `timeout 3 python3 ...` is a launch and a signal. */
  #launchWithTimeout(words: readonly string[], invocation: Invocation): Result {
    const at = words.findIndex((word, index) => !word.startsWith('-') && !/^-[sk]$/.test(words[index - 1] ?? ''));
    const durationMs = millisecondsOf(words[at] ?? '');
    const count = this.launches.length;
    const result = Number.isNaN(durationMs) ? null : this.#launch({ ...invocation, words: words.slice(at + 1) });
    const launch = this.launches[count];
    if (launch !== undefined && durationMs > 0) {
      this.#withTimeout.add(launch);
      const hits = (other: Launch): boolean => other === launch;
      this.signals.push({
        ...invocation,
        atMs: invocation.atMs + durationMs,
        action: 'kill',
        launchCount: count + 1,
        hits,
      });
      this.#noteKills([launch], this.signals.slice(-1));
    }
    return result;
  }

  #signal(name: string, all: readonly string[], invocation: Invocation): Result {
    const named = all.findIndex((word) => /^(?:-s|-n|--signal)$/.test(word) && (name !== 'pkill' || word.length > 2));
    const words = all.filter((_, at) => named < 0 || at < named || at > named + 1);
    const written = named >= 0 ? all[named + 1] : words.find((word) => /^-(?:\d+|[A-Za-z]{3,})$/.test(word));
    const signal = (written ?? '').toUpperCase().replace(/^-?(?:SIG)?/, '');
    if (signal === '0' || (name === 'fuser' && !words.includes('-k'))) return { status: guessed(true) };
    const targets = words.filter((word) => word !== written);
    const isOutside =
      name === 'kill' ? !targets.every((target) => this.#isDriver(target, signal, invocation)) : !this.#areNamesKnown;
    // A signal before the first launch clears away an earlier run. From a job, it may still come later.
    if (this.launches.length === 0 && (invocation.job === null || invocation.atMs === 0))
      return { status: guessed(true), isOutside: isOutside || invocation.job !== null };
    const hits = matcherOf(name, targets);
    const running = this.#runningAt(invocation);
    this.signals.push({
      ...invocation,
      action: actionsOfSignals.get(signal) ?? 'kill',
      launchCount: this.launches.length,
      hits,
    });
    this.#noteKills(running, this.signals.slice(-1));
    if (invocation.job !== null) pushAll(this.#signalsOfJobs, this.signals.slice(-1));
    const isRunning = (pid: string): boolean => running.some((launch) => launch.pid === pid);
    const isSure = name === 'kill' && targets.length > 0 && targets.every(isRunning);
    // After a wait of unknown length, a job may hit processes that start later.
    const isUntimed = invocation.job !== null && invocation.waitLineNumber !== null;
    return { status: isSure ? sure(true) : guessed(true), isOutside: isOutside || isUntimed };
  }
}

const linesOf = (words: readonly string[]): string => words.map((word) => `${word}\n`).join('');

/** Returns which processes the arguments of `kill`, `pkill` and the like select. */
function matcherOf(name: string, words: readonly string[]): Signal['hits'] {
  const options = words.filter((word) => word.startsWith('-'));
  const targets = words.filter((word, at) => !word.startsWith('-') && !/^-[uU]$/.test(words[at - 1] ?? ''));
  const hasOption = (letter: string): boolean => options.some((word) => new RegExp(`^-[a-z]*${letter}`).test(word));
  const hitsOne = (target: string, { words: line, pid, job }: Launch): boolean | null => {
    const program = line[0]?.slice(line[0].lastIndexOf('/') + 1) ?? '';
    if (!isKnown(target) || name === 'fuser') return null;
    if (name === 'killall' || name === 'pidof') return program === target;
    if (name === 'kill') {
      if (target.startsWith('%'))
        return /^%\d+$/.test(target) ? job === String(firstJobId - 1 + Number(target.slice(1))) : null;
      if (target === '0' || target === pid) return true;
      // The signal goes to a shell around the process or to the end of its pipe, or names no job of this script.
      return target === job || Number(target) < firstJobId ? null : false;
    }
    if (['n', 'o', 'v', 'P'].some(hasOption)) return null;
    const text = hasOption('f') ? line.join(' ') : program;
    const { holds, isSure } = matchesExpression(text, hasOption('x') ? `^(?:${target})$` : target);
    return isSure ? holds : null;
  };
  return (launch) => {
    const hits = targets.map((target) => hitsOne(target, launch));
    return hits.includes(true) || (hits.includes(null) || (hits.length === 0 && options.includes('--')) ? null : false);
  };
}

/**
 * Parses `condriver.py ID` (a node) or `clidriver.py ID VALUE PROPOSER` (a client), or says what is wrong. In older
 * scripts, a node has an extra true or false, and a client may lack PROPOSER.
 */
function parseDriverWords(words: readonly string[]): Pick<Launch, 'id' | 'client' | 'hasFlag'> | string {
  const [driver = '', id = '', value, proposer = '0', ...others] = words;
  if (!words.slice(1).every(isKnown))
    return 'only running the script would give the arguments in this line; write them as plain words';
  const isNode = driver.endsWith('condriver.py');
  const fits = isNode
    ? words.length <= 3 && /^(?:true|false)$/i.test(value ?? 'true')
    : value !== undefined && value !== '' && /^\d{1,6}$/.test(proposer) && others.length === 0;
  if (fits && /^\d{1,4}$/.test(id))
    return {
      id: Number(id),
      client: isNode ? null : { value: value ?? '', proposerIndex: Number(proposer) },
      hasFlag: isNode && value !== undefined,
    };
  const expected = isNode ? 'condriver.py ID' : 'clidriver.py ID VALUE PROPOSER';
  return `expected "${expected}", found "${words.join(' ').replaceAll(unknownText, '...').slice(0, 60)}"`;
}
