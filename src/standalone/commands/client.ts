/**
 * paxos-tui client: sends requests to replicas that the user started by hand. Reads the requests from a terminal or a
 * pipe.
 */
import { WorkerFailure } from '../../node/process/exit-codes.js';
import { loadClusterWithKey } from '../standalone.js';
import { type ClientListener, type ClientOptions, openClient, type StandaloneClient } from './standalone-client.js';
import type { Installation } from '../../cli/basics/installation.js';
import { appArguments, type RunOptions } from '../../cli/basics/run-options.js';
import { hasCodeOf } from '../../protocols/log/core/apps/custom.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { type InputLine, readLines } from '../../system/input-lines.js';
import { operationLengthMax } from '../../paxos/encoding/command.js';
import { printable } from '../../views/words/printable.js';
import { exceededLimitReason } from '../../views/words/recorded-words.js';
import { shellQuoted } from '../../views/words/words.js';
import {
  adviceFor,
  failoverText,
  isShutdownCommand,
  refusedDatagramText,
  replicaAddressesText,
} from './client-words.js';
import { clientExitCodes } from '../../cli/basics/exit-codes.js';
import { reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';

export async function runClient(options: RunOptions & ClientOptions, installation: Installation): Promise<number> {
  const { config } = options;
  if (config === undefined)
    return exitWithUsageError('missing --config: give the file that lists the replicas, such as config.txt');
  const wishes = { toleratedFailures: options.f ?? null, app: options.app ?? null, skipSlot: null };
  const loaded = await loadClusterWithKey(config, wishes, options.key);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const hasTerminal = process.stdin.isTTY && process.stdout.isTTY && process.env.TERM !== 'dumb';
  const open = (listener: ClientListener): Promise<StandaloneClient> =>
    openClient(options, loaded.cluster, hasTerminal, listener);
  try {
    if (!hasTerminal) return await runPipedClient(open);
    const { runInteractiveClient } = await import('./client-terminal.js');
    return await runInteractiveClient(open, options, installation);
  } catch (error) {
    if (!(error instanceof WorkerFailure)) throw error;
    return exitWithUsageError(error.message);
  }
}

type OperationOutcome = { readonly type: 'answered' | 'refused'; readonly text: string };

/**
 * Reads operations from a pipe, one per line, until the input ends. Waits for each answer before sending the next
 * operation. Resolves to the exit code.
 */
async function runPipedClient(open: (listener: ClientListener) => Promise<StandaloneClient>): Promise<number> {
  let onOutcome: (outcome: OperationOutcome) => void = () => {};
  let lineNumber = 0;
  const client = await open({
    onAnswered(answer) {
      const advice = adviceFor(answer, client.app);
      if (advice !== null) printNotice(`line ${lineNumber}: ${advice}`);
      onOutcome({ type: 'answered', text: answer.result });
    },
    onRefused: (reason) => onOutcome({ type: 'refused', text: reason }),
    onFailover: (from, to, isLeaderless) => printNotice(failoverText(from, to, isLeaderless)),
    onBackgroundAnswer: () => {},
    onAppChanged: () => {},
    onDatagramRefused: (record) => printNotice(refusedDatagramText(record)),
  });
  const interruption = watchForInterruption();
  const lines = readLines(process.stdin, lineLengthMax);
  let code: number | null = null;
  while (code === null) {
    const next = await Promise.race([lines.next(), interruption.firstSignal]);
    if (typeof next === 'string') code = reportInterruption(next);
    else if (next.done === true) code = clientExitCodes.answered;
    else {
      lineNumber++;
      const line = checkLine(next.value);
      if (!line.ok) code = refuseLine(lineNumber, line.reason);
      else if (isShutdownCommand(line.text, client.app)) code = clientExitCodes.answered;
      else if (line.text.trim() !== '') {
        const outcome = new Promise<OperationOutcome>((resolve) => {
          onOutcome = resolve;
        });
        client.submitLine(line.text);
        code = await waitForOutcome(client, outcome, interruption.firstSignal, lineNumber);
      }
    }
  }
  await client.close();
  return code;
}

/**
 * Maximum length of an input line: twice the limit for an operation. The margin lets us read a slightly too long
 * operation in full, and state its exact length in the error.
 */
const lineLengthMax = 2 * operationLengthMax;

type CheckedLine = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly reason: string };

/** Refuses a line that would not reach the replicas as it was written. */
function checkLine(line: InputLine): CheckedLine {
  if (line.kind === 'undecodable') return { ok: false, reason: line.reason };
  if (line.kind === 'too-long') {
    const reason = `expected an operation of at most ${operationLengthMax} characters, found a longer line`;
    return { ok: false, reason };
  }
  const [control] = /[^\P{Cc}\t]/u.exec(line.text) ?? [];
  if (control === undefined) return { ok: true, text: line.text };
  return { ok: false, reason: `expected text, found the control character ${printable(control)}; remove it` };
}

function refuseLine(lineNumber: number, reason: string): number {
  printNotice(`line ${lineNumber}: ${reason}`);
  return clientExitCodes.badInput;
}

/** Waits for the result of one input line. Returns the exit code, or null if the next line may be sent. */
async function waitForOutcome(
  client: StandaloneClient,
  outcome: Promise<OperationOutcome>,
  interrupted: ReturnType<typeof watchForInterruption>['firstSignal'],
  lineNumber: number,
): Promise<number | null> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<'late'>((resolve) => {
    if (client.timeoutMs !== null) timer = setTimeout(() => resolve('late'), client.timeoutMs);
  });
  const first = await Promise.race([outcome, interrupted, late]);
  clearTimeout(timer);
  if (first === 'late') {
    const waited = `${(client.timeoutMs ?? 0) / 1_000} s`;
    // A client that has detected a user's app does not know its file.
    const app = hasCodeOf(client.app) ? shellQuoted(appArguments(client)) : 'the same file for --app';
    printNotice(
      `line ${lineNumber}: no answer within ${waited} from ${replicaAddressesText(client)}; ` +
        `check that a majority of the replicas are running, and that they use ${app}`,
    );
    return clientExitCodes.notInTime;
  }
  if (typeof first === 'string') return reportInterruption(first);
  if (first.type === 'refused') return refuseLine(lineNumber, first.text);
  const excess = exceededLimitReason(first.text);
  if (excess !== null) return refuseLine(lineNumber, excess);
  process.stdout.write(`${first.text.split('\t').map(printable).join('\t')}\n`);
  return null;
}
