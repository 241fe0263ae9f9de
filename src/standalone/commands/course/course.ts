/**
 * Runs one node of an atomic broadcast. The course's harness passes the arguments ROLE ID CONFIG. Clients read values
 * from standard input, and learners print them to standard output.
 */
import { noFault } from '../../../faults/settings.js';
import {
  broadcastClusterId,
  loadPaxosConf,
  presetOfPaxosConf,
  type StandaloneBroadcastNode,
  startStandaloneBroadcastNode,
} from '../../standalone.js';
import { WorkerFailure } from '../../../node/process/exit-codes.js';
import { writeStderr } from '../../../node/process/files.js';
import { ignoresHangUp } from '../../../node/process/nohup.js';
import { type GroupName, type MulticastSettings, nodeInGroup } from '../../../paxos/settings/groups.js';
import { ballotFormatterOf, labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { Effect } from '../../../paxos/effect.js';
import {
  type TraceRecord,
  traceVersion,
  type NodeRecord,
  type DatagramRefusalReason,
  type StepRecord,
} from '../../../schema/trace.js';
import { type CourseOptions, type CourseRole, courseHelp, parseCourseArguments } from './course-options.js';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { isColourWanted } from '../../../cli/basics/output-mode.js';
import { signalExitCodes } from '../../../system/signal-codes.js';
import {
  createLearnedValueWriter,
  createStreamOutput,
  type LearnedValuesOutput,
  openLearnedValuesFile,
} from './learned-output.js';
import { errorReason } from '../../../system/system-reason.js';
import type { Readable } from 'node:stream';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Message } from '../../../paxos/message.js';
import { printable } from '../../../views/words/printable.js';
import { datagramRefusalWords, ignoredReasonWords } from '../../../views/words/message-words.js';
import { createBroadcastMachine, valueLengthMax } from '../../../protocols/broadcast/core/service.js';
import { drawSeed } from '../../../system/seed.js';

// Reads the values of a course client from standard input. Reading pauses while too many values are undecided.

export type ValueFeed = {
  start(): void;
  /** Looks in `effects` for decided values, and resumes reading standard input if there is room for more values. */
  handleEffects(effects: readonly Effect[]): void;
};

/** Limits on the number and total size of undecided values. At either limit, we pause reading standard input. */
const undecidedValuesMax = 16_384;
const undecidedBytesMax = 4 * 1024 * 1024;

export function createValueFeed(options: {
  readonly input: Readable;
  readonly valueBytesMax: number;
  readonly submit: (values: readonly string[]) => void;
  /**
   * Called if the rest of the input cannot be submitted, for example because a line is too long. The call is delayed
   * until all submitted values are decided.
   */
  readonly onRefused: (reason: string) => void;
  /**
   * Warns of a likely mistake in the input, such as Windows line endings. We still submit the input unchanged, since a
   * value may contain any bytes.
   */
  readonly warn: (sentence: string) => void;
}): ValueFeed {
  const { input, valueBytesMax, submit } = options;
  const splitter = createLineSplitter(valueBytesMax);
  /** Maps the sequence number of each undecided value to the value's length. */
  const waiting = new Map<number, number>();
  let waitingBytes = 0;
  let submitted = 0;
  let refusal: string | null = null;
  let isReported = false;

  const add = (values: readonly string[]): void => {
    if (values.length === 0) return;
    if (submitted === 0) for (const sentence of inputWarnings(values)) options.warn(sentence);
    for (const value of values) {
      submitted++;
      waiting.set(submitted, value.length);
      waitingBytes += value.length;
    }
    submit(values);
  };
  const end = (reason: string): void => {
    refusal = reason;
    input.destroy();
    reportRefusalOnceDecided();
  };
  const reportRefusalOnceDecided = (): void => {
    if (refusal === null || isReported || waiting.size > 0) return;
    isReported = true;
    options.onRefused(refusal);
  };
  const isFull = (): boolean => waiting.size >= undecidedValuesMax || waitingBytes >= undecidedBytesMax;

  return {
    start() {
      input.on('data', (bytes: Buffer) => {
        const { lines, isOverlong } = splitter.split(bytes);
        add(lines);
        if (isOverlong) end(lineTooLongText(submitted + 1, valueBytesMax));
        else if (isFull()) input.pause();
      });
      input.on('end', () => {
        const last = splitter.end();
        if (last !== null) add([last]);
      });
      input.on('error', (error) => {
        if (refusal === null) end(`standard input cannot be read (${errorReason(error)})`);
      });
    },
    handleEffects(effects) {
      for (const effect of effects) {
        if (effect.type !== 'respond') continue;
        waitingBytes -= waiting.get(effect.sequence) ?? 0;
        waiting.delete(effect.sequence);
      }
      reportRefusalOnceDecided();
      if (refusal === null && input.isPaused() && !isFull()) input.resume();
    },
  };
}

function inputWarnings([first = '']: readonly string[]): readonly string[] {
  return [
    ...(first.startsWith('\u00ef\u00bb\u00bf')
      ? ['the input begins with an invisible character (a byte-order mark), which becomes part of the first value']
      : []),
    ...(/^(?:\u00ff\u00fe|\u00fe\u00ff)/.test(first)
      ? ['the input is encoded in UTF-16, so the values contain zero bytes; convert it to UTF-8']
      : []),
    ...(first.endsWith('\r') ? ['the input has Windows line endings, so each value ends in \\r'] : []),
  ];
}

const lineTooLongText = (lineNumber: number, lengthMax: number): string =>
  `line ${lineNumber} of standard input is longer than the limit of ${lengthMax} bytes. ` +
  'All earlier lines were decided. This line and later lines were not submitted';

/** Splits bytes into lines. Each line is a string with one character (U+0000 to U+00FF) for each byte. */
export type LineSplitter = {
  /**
   * Adds the bytes and returns the lines that are now complete. At a line that is too long, returns only the lines
   * before it, sets `isOverlong`, and ignores all further input.
   */
  split(bytes: Buffer): { readonly lines: readonly string[]; readonly isOverlong: boolean };
  /** Returns the text after the last newline, or null if that text is empty. */
  end(): string | null;
};

export function createLineSplitter(lengthMax: number): LineSplitter {
  let partialLine = '';
  let isOver = false;
  return {
    split(bytes) {
      if (isOver) return { lines: [], isOverlong: false };
      const lines = `${partialLine}${bytes.toString('latin1')}`.split('\n');
      partialLine = lines.pop() ?? '';
      const tooLong = lines.findIndex((line) => line.length > lengthMax);
      isOver = tooLong >= 0 || partialLine.length > lengthMax;
      return { lines: tooLong < 0 ? lines : lines.slice(0, tooLong), isOverlong: isOver };
    },
    end: () => (isOver || partialLine === '' ? null : partialLine),
  };
}

// Logging to standard error.

export type CourseLog = {
  logRecord(record: NodeRecord): void;
  flush(): void;
};

/** Maximum number of warnings, since a node may receive many invalid datagrams. */
const warningsMax = 40;

/**
 * Creates the log. At level `warning`, it prints each distinct warning once. At more detailed levels, it prints the
 * node's events. `runRecord` is the first trace record, which describes the run.
 */
export async function createCourseLog(options: {
  readonly level: CourseOptions['logLevel'];
  readonly configuration: ClusterLayout;
  readonly runRecord: TraceRecord;
  readonly warn: (sentence: string) => void;
}): Promise<CourseLog> {
  const { level, configuration, runRecord, warn } = options;
  if (level === 'error') return { logRecord: () => {}, flush: () => {} };
  if (level === 'warning') return createWarningLog(configuration, warn);
  const { createLogPrinter } = await import('../../../cli/output/log-printer.js');
  const isColoured = isColourWanted({ color: true }, process.env, process.stderr);
  const printer = createLogPrinter({ level, isColoured, isLive: true, write: (text) => process.stderr.write(text) });
  printer.print([runRecord]);
  return { logRecord: (record) => printer.print([record]), flush: () => printer.flush() };
}

const refusalExplanations: { readonly [reason in DatagramRefusalReason]?: string } = {
  'other cluster': 'the sender was started with a different config file, or a different run name (--run)',
  'other configuration': 'the sender was started with a different number of acceptors (--acceptors)',
};

/** A request is reported as unanswered after this time. Even a busy machine answers sooner. */
const replyTimeoutMs = 10_000;

const noAnswerText = (role: string, request?: string): string =>
  `the ${role}s are not answering${request === undefined ? '' : ` ${request}`}. ` +
  `Check that ${role === 'acceptor' ? 'a majority of the acceptors' : `at least one ${role}`} is running, ` +
  'and that all processes use the same version of paxos-tui';

/**
 * For each type of request: the replies that we expect, and the warning to print if no reply arrives.
 *
 * Without the warning, this node would hang silently if its peers use another version or other multicast groups.
 */
const expectedReplies: { readonly [type in Message['type']]?: ExpectedReply } = {
  'acceptor-probe': { replyTypes: ['acceptor-status'], noReplyText: noAnswerText('acceptor') },
  'slot-prepare': {
    replyTypes: ['slot-promise', 'slot-rejected'],
    noReplyText: noAnswerText('acceptor', 'the prepare message'),
  },
  submit: { replyTypes: ['submit-ack'], noReplyText: noAnswerText('proposer') },
};

type ExpectedReply = { readonly replyTypes: readonly Message['type'][]; readonly noReplyText: string };

/**
 * Returns a function to call with each `StepRecord` of a node. That function returns a warning if a request has waited
 * too long for a reply.
 */
function createReplyWatcher(): (step: StepRecord) => string | null {
  const askedAtMs = new Map<ExpectedReply, number>();
  return ({ input, effects, atMs }) => {
    for (const request of askedAtMs.keys()) {
      if (input.type === 'message' && request.replyTypes.includes(input.message.type)) askedAtMs.delete(request);
    }
    for (const effect of effects) {
      const request = effect.type === 'send' ? expectedReplies[effect.message.type] : undefined;
      if (request === undefined) continue;
      const sinceMs = askedAtMs.get(request) ?? atMs;
      askedAtMs.set(request, sinceMs);
      if (atMs - sinceMs > replyTimeoutMs) return request.noReplyText;
    }
    return null;
  };
}

function createWarningLog(configuration: ClusterLayout, warn: (sentence: string) => void): CourseLog {
  const unanswered = createReplyWatcher();
  const told = new Set<string>();
  const once = (sentence: string): void => {
    if (told.has(sentence) || told.size >= warningsMax) return;
    told.add(sentence);
    warn(told.size < warningsMax ? sentence : `${sentence}. No more warnings will be printed`);
  };
  const label = (node: NodeId): string => labelOf(configuration, node);
  const ballotText = ballotFormatterOf(configuration);
  return {
    logRecord(record) {
      if (record.kind === 'refused') {
        const why = refusalExplanations[record.reason] ?? datagramRefusalWords(record);
        once(`ignoring a message from another process: ${why}`);
      }
      if (record.kind !== 'step') return;
      const text = unanswered(record);
      if (text !== null) once(text);
      for (const effect of record.effects) {
        if (effect.type !== 'ignored') continue;
        once(
          printable(`ignoring a message from ${label(effect.from)}: ${ignoredReasonWords(effect.reason, ballotText)}`),
        );
      }
    },
    flush: () => {},
  };
}

/** Connects a node with standard input or output, depending on its role. */
type RoleHandler = {
  readonly handleEffects: (effects: readonly Effect[]) => void;
  readonly acceptsDatagrams: () => boolean;
  onNodeStarted(node: StandaloneBroadcastNode): void;
  close(): Promise<void>;
};

/** Logs the reason and ends the process. */
type FailRun = (reason: string) => void;

const groupOfRole: { readonly [role in CourseRole]: GroupName } = {
  client: 'clients',
  proposer: 'proposers',
  acceptor: 'acceptors',
  learner: 'learners',
};

/** Runs one role. Resolves to the exit code when the node ends. */
export async function runCourseRole(words: readonly string[], environment: NodeJS.ProcessEnv): Promise<number> {
  const reading = parseCourseArguments(words, environment);
  if (reading.ok === 'help') {
    process.stdout.write(courseHelp(reading.role));
    return exitCodes.success;
  }
  if (!reading.ok) return reportProblem('course', reading.reason);
  const { options } = reading;
  const name = `${options.role} ${options.id}`;
  const ending = watchForExit();
  const loaded = await loadPaxosConf(options.configFile, options);
  if (!loaded.ok) return reportProblem(name, loaded.reason);
  for (const note of loaded.warnings) writeStderr(`${name}: ${note}`);
  const { configuration } = loaded;
  const work = createRoleHandler(options, configuration.multicast, (reason) => ending.end(reportProblem(name, reason)));
  if (typeof work === 'string') return reportProblem(name, work);
  const log = await openCourseLog(options, configuration, name);
  try {
    const node = await startNode(options, configuration, work, log, name);
    work.onNodeStarted(node);
    const code = await ending.code;
    await Promise.all([node.close(), work.close()]);
    log.flush();
    return code;
  } catch (error) {
    if (error instanceof WorkerFailure) return reportProblem(name, error.message);
    throw error;
  }
}

function reportProblem(name: string, reason: string): number {
  writeStderr(reason.replaceAll(/^/gm, `${name}: `));
  return exitCodes.badInput;
}

/**
 * Returns `code`, a promise of the exit code. SIGTERM, SIGINT or a call to `end` resolves the promise. This works even
 * before the node has started.
 */
function watchForExit() {
  const { promise: code, resolve: end } = Promise.withResolvers<number>();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => end(exitCodes.success));
  if (ignoresHangUp(process.env)) process.on('SIGHUP', () => {});
  return { code, end };
}

/** Creates the handler for a role. If its input or output cannot be opened, returns the reason as a sentence. */
function createRoleHandler(options: CourseOptions, multicast: MulticastSettings, fail: FailRun): RoleHandler | string {
  const nothing: RoleHandler = {
    handleEffects: () => {},
    acceptsDatagrams: () => true,
    onNodeStarted: () => {},
    close: async () => {},
  };
  if (options.role === 'client')
    return createClientHandler(multicast, fail, (sentence) => writeStderr(`client ${options.id}: ${sentence}`));
  if (options.role !== 'learner') return nothing;
  const output = openLearnerOutput(options, fail);
  return typeof output === 'string' ? output : createLearnerHandler(output);
}

function createClientHandler(
  multicast: MulticastSettings,
  fail: FailRun,
  warn: (sentence: string) => void,
): RoleHandler {
  let submit: StandaloneBroadcastNode['submitValues'] = () => {};
  const feed = createValueFeed({
    input: process.stdin,
    valueBytesMax: valueLengthMax(multicast),
    submit: (values) => submit(values),
    onRefused: fail,
    warn,
  });
  return {
    handleEffects: (effects) => feed.handleEffects(effects),
    acceptsDatagrams: () => true,
    onNodeStarted(node) {
      submit = (values) => node.submitValues(values);
      feed.start();
    },
    close: async () => {},
  };
}

function createLearnerHandler(output: LearnedValuesOutput): RoleHandler {
  return {
    handleEffects: createLearnedValueWriter(output),
    acceptsDatagrams: () => !output.needsDrain,
    onNodeStarted: () => {},
    close: () => output.close(),
  };
}

function openLearnerOutput({ outputFile }: CourseOptions, fail: FailRun): LearnedValuesOutput | string {
  if (outputFile !== null) {
    const file = openLearnedValuesFile(outputFile, fail);
    return file.ok ? file.output : file.reason;
  }
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(signalExitCodes.SIGPIPE);
    fail(`standard output cannot be written (${errorReason(error)})`);
  });
  return createStreamOutput(process.stdout);
}

type MulticastLayout = ClusterLayout & { readonly multicast: MulticastSettings };

function startNode(
  { role, id, seed: wishedSeed, lossRatio, runName }: CourseOptions,
  configuration: MulticastLayout,
  roleHandler: RoleHandler,
  log: CourseLog,
  name: string,
): Promise<StandaloneBroadcastNode> {
  const node = nodeInGroup(groupOfRole[role], id);
  const client = role === 'client' ? { value: null, proposerIndex: 0, afterMs: 0 } : null;
  return startStandaloneBroadcastNode({
    node,
    configuration,
    machine: createBroadcastMachine({ configuration, self: node, client }, configuration.multicast),
    cluster: broadcastClusterId(configuration.multicast, runName),
    seed: wishedSeed ?? drawSeed(),
    rules: lossRatio === 0 ? [] : [{ ...noFault, lossRatio }],
    report(record) {
      if (record.kind === 'step') roleHandler.handleEffects(record.effects);
      log.logRecord(record);
    },
    acceptsDatagrams: roleHandler.acceptsDatagrams,
    note: (sentence) => writeStderr(`${name}: ${sentence}`),
  });
}

function openCourseLog(
  { logLevel: level, configFile, runName }: CourseOptions,
  configuration: MulticastLayout,
  name: string,
) {
  const runRecord: TraceRecord = {
    node: null,
    incarnation: 1,
    sequence: 0,
    atMs: 0,
    kind: 'run',
    version: traceVersion,
    program: '',
    cluster: broadcastClusterId(configuration.multicast, runName),
    startedAt: new Date().toISOString(),
    url: '',
    preset: presetOfPaxosConf(configFile, configuration, 0),
    byHand: true,
  };
  return createCourseLog({ level, configuration, runRecord, warn: (sentence) => writeStderr(`${name}: ${sentence}`) });
}
