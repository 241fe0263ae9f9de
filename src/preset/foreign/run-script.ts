/**
 * Finds out what a launch script such as `run.sh` would do, without executing it: what it writes to hosts.txt, and when
 * it starts and kills which process.
 */
import type { Mistake } from '../shapes/problem.js';
import type { HostsFile, HostsLine } from './hosts-file.js';
import { type Launch, ScriptProcesses, type Signal } from './script-processes.js';
import type { Written } from './shell/files.js';
import { interpretScript, type Moment } from './shell/interpreter.js';
import { isKnown } from './shell/words.js';
import { oddSpaceReason } from '../../views/words/printable.js';

type ScriptFault = Moment & { readonly action: Signal['action'] | 'start' | 'restart'; readonly id: number };

export type RunScript = {
  readonly hostsLines: readonly HostsLine[];
  /** The first launch of each process. All times count from the start of the cluster. */
  readonly launches: readonly Launch[];
  readonly faults: readonly ScriptFault[];
  /** Lines that the run does not follow. */
  readonly warnings: readonly Mistake[];
  /** If there are any, there is no run. */
  readonly mistakes: readonly Mistake[];
};

export function readRunScript(text: string): RunScript {
  const processes = new ScriptProcesses();
  const { written, refusal, ...run } = interpretScript(text, 'hosts.txt', processes);
  const warnings = [...run.warnings];
  const mistakes = [...processes.mistakes];
  const hostsLines = linesOf(written);
  const unknown = hostsLines.filter((line) => !isKnown(line.text));
  for (const { lineNumber } of unknown)
    mistakes.push({ lineNumber, reason: 'only running the script would tell what this line writes to hosts.txt' });
  const { launches, faults } = scheduleOf(refusal === null ? processes : new ScriptProcesses(), warnings, mistakes);
  const lines = text.split('\n');
  const explained = (all: readonly Mistake[]): readonly Mistake[] =>
    [...new Map(all.toReversed().map((each) => [each.lineNumber, each])).values()]
      .sort((a, b) => (a.lineNumber ?? 0) - (b.lineNumber ?? 0))
      .map((each) => ({ ...each, reason: oddSpaceReason(lines[(each.lineNumber ?? 0) - 1] ?? '') ?? each.reason }));
  return {
    hostsLines,
    launches,
    faults,
    warnings: explained(warnings),
    mistakes: explained(refusal ? [refusal] : mistakes),
  };
}

function linesOf(written: readonly Written[]): readonly HostsLine[] {
  const lines: HostsLine[] = [];
  let isLineOpen = false;
  for (const { text, lineNumber } of written) {
    const begun = isLineOpen ? (lines.pop()?.text ?? '') : '';
    for (const line of (begun + text).replace(/\n$/, '').split('\n')) lines.push({ text: line, lineNumber });
    isLineOpen = !text.endsWith('\n');
  }
  return lines;
}

/** Puts launches and signals in the order of time. Adds to `warnings` and `mistakes`. */
function scheduleOf(
  processes: ScriptProcesses,
  warnings: Mistake[],
  mistakes: Mistake[],
): Pick<RunScript, 'launches' | 'faults'> {
  const events = [
    ...processes.launches.map((event, index) => ({ event, order: index })),
    ...processes.signals.map((event) => ({ event, order: event.launchCount - 0.5 })),
  ].sort((a, b) => a.event.atMs - b.event.atMs || a.order - b.order);
  const first = new Map<number, Launch>();
  const running = new Map<number, Launch>();
  const paused = new Set<number>();
  const faults: ScriptFault[] = [];
  for (const { event } of events) {
    const { lineNumber } = event;
    if ('id' in event) {
      const { id, client } = event;
      const twin = running.get(id);
      const earlier = first.get(id);
      if (twin !== undefined)
        mistakes.push({ lineNumber, reason: `process ${id} was already started on line ${twin.lineNumber}` });
      if (earlier !== undefined && earlier.client?.value !== client?.value)
        warnings.push({ lineNumber, reason: `process ${id} restarts as it was started on line ${earlier.lineNumber}` });
      if (event.waitLineNumber !== null) warnings.push(waitWarning(event.waitLineNumber, processes.launches));
      if (earlier === undefined) first.set(id, event);
      else faults.push({ ...event, action: 'restart' });
      running.set(id, event);
      continue;
    }
    for (const [id, launch] of running) {
      const hit = event.hits(launch);
      if (hit === null)
        warnings.push({
          lineNumber,
          reason: 'only running the script would tell which process this line signals, so it is passed over',
        });
      if (hit !== true || (event.action !== 'kill' && paused.has(id) === (event.action === 'pause'))) continue;
      faults.push({ ...event, id });
      if (event.action === 'kill') running.delete(id);
      if (event.action === 'pause') paused.add(id);
      else paused.delete(id);
    }
  }
  const launches = [...first.values()];
  const isAnyNodeLeft = [...running.values()].some(({ client }) => client === null);
  return fromClusterStart(
    launches,
    followedFaults(isAnyNodeLeft ? faults : withoutCleanUp(faults, launches, warnings), warnings),
  );
}

function waitWarning(lineNumber: number, launches: readonly Launch[]): Mistake {
  const reason = launches.some((launch) => launch.lineNumber === lineNumber)
    ? 'this line has no &, so bash would wait here until the process ends; the run goes on at once'
    : 'only running the script would tell how long it waits in this line; the run goes on at once';
  return { lineNumber, reason };
}

/** A script that gives its cluster less time than this before the last kill can hardly mean to clean up. */
const runMinMs = 1_000;

/** Leaves out the kills that end the last nodes: our run ends by itself, and cleans up. */
function withoutCleanUp(
  faults: readonly ScriptFault[],
  launches: readonly Launch[],
  warnings: Mistake[],
): readonly ScriptFault[] {
  const last = faults.findLast(({ id }) => launches.some((launch) => launch.id === id && launch.client === null));
  if (last === undefined) return faults;
  if (last.waitLineNumber === null && launches.some(({ atMs }) => last.atMs < atMs + runMinMs))
    warnings.push({
      lineNumber: last.lineNumber,
      reason: 'this line would end the cluster before it can work, so it is passed over',
    });
  return faults.filter(
    ({ action, atMs, waitLineNumber }) =>
      action !== 'kill' || atMs < last.atMs || (waitLineNumber === null && last.waitLineNumber !== null),
  );
}

/** Leaves out the faults whose time is unknown. */
function followedFaults(faults: readonly ScriptFault[], warnings: Mistake[]): readonly ScriptFault[] {
  for (const { lineNumber, waitLineNumber } of faults)
    if (waitLineNumber !== null)
      warnings.push({
        lineNumber,
        reason: `this line is passed over, since line ${waitLineNumber} waits for an unknown time before it`,
      });
  return faults.filter(({ waitLineNumber }) => waitLineNumber === null);
}

/**
 * The cluster starts with the last node that is launched no later than the first client or fault: pauses before that
 * only give the nodes time to come up. Any later node starts late.
 */
function fromClusterStart(
  launches: readonly Launch[],
  faults: readonly ScriptFault[],
): Pick<RunScript, 'launches' | 'faults'> {
  const nodes = launches.filter(({ client }) => client === null);
  const firstMs = Math.min(
    launches.find(({ client }) => client !== null)?.atMs ?? Infinity,
    faults[0]?.atMs ?? Infinity,
  );
  const startMs = (nodes.findLast(({ atMs }) => atMs <= firstMs) ?? nodes[0])?.atMs ?? 0;
  const starts = nodes.filter(({ atMs }) => atMs > startMs).map((node): ScriptFault => ({ ...node, action: 'start' }));
  const shifted = <Timed extends Moment>(timed: Timed): Timed => ({
    ...timed,
    atMs: Math.max(0, timed.atMs - startMs),
  });
  return { launches: launches.map(shifted), faults: [...starts, ...faults].map(shifted) };
}

/** Checks that the script starts every process that hosts.txt lists, each in the right role (client or node). */
export function mistakesOfLaunches(
  launches: readonly Launch[],
  { processes }: HostsFile,
  isFollowed: boolean,
): readonly Mistake[] {
  const misfits = launches.flatMap(({ id, lineNumber, client }): readonly Mistake[] => {
    const process = processes[id];
    if (process === undefined) {
      return [
        {
          lineNumber,
          reason: `this line starts process ${id}, but hosts.txt lists only processes 0 to ${processes.length - 1}`,
        },
      ];
    }
    if (process.isClient === (client !== null)) return [];
    const [driver, wrongDriver] = process.isClient
      ? ['clidriver.py', 'condriver.py']
      : ['condriver.py', 'clidriver.py'];
    const reason =
      `this line starts process ${id} with ${wrongDriver}, but line ${process.lineNumber} of the script lists ` +
      `the process as ${process.isClient ? 'a client' : 'a node'}. Use ${driver} instead`;
    return [{ lineNumber, reason }];
  });
  if (misfits.length > 0) return misfits;
  const missing = processes.findIndex((_, id) => !launches.some((launch) => launch.id === id));
  if (!isFollowed && missing >= 0) {
    const command = processes[missing]?.isClient ? `clidriver.py ${missing} 42 0` : `condriver.py ${missing}`;
    const reason =
      `as paxos-tui reads it, the script never starts process ${missing}; ` +
      `rewrite the lines above so that they start each process directly, as in: python3 ${command} &`;
    return [{ lineNumber: null, reason }];
  }
  return processes.flatMap(({ isClient, lineNumber }, id) =>
    launches.some((launch) => launch.id === id)
      ? []
      : [
          {
            lineNumber,
            reason: `${isClient ? 'client' : 'node'} ${id} is listed in hosts.txt, but the script never starts it`,
          },
        ],
  );
}
