/**
 * A client in a terminal. It has an input line with history and completion. The results of requests are shown above
 * this line.
 */
import { clearScreenDown, createInterface, cursorTo, type Interface, moveCursor } from 'node:readline';
import { maxOf } from '../../collections/long-lists.js';
import {
  completeOperation,
  namesInOperation,
  usageByApp,
  chatCommands,
  completeChatCommand,
} from '../../protocols/log/view/app-usage.js';
import { truncate } from '../../tui/terminal/width.js';
import { printable } from '../../views/words/printable.js';
import { plainResult } from '../../views/words/recorded-words.js';
import { formatQuantity } from '../../views/words/words.js';
import type { AnsweredRequest, ClientListener, ClientOptions, StandaloneClient } from './standalone-client.js';
import {
  commandProblem,
  adviceFor,
  isShutdownCommand,
  failoverText,
  refusedDatagramText,
  replicaAddressesText,
} from './client-words.js';
import { clientExitCodes } from '../../cli/basics/exit-codes.js';
import { signalExitCodes } from '../../system/signal-codes.js';
import { isColourWanted } from '../../cli/basics/output-mode.js';
import type { Installation } from '../../cli/basics/installation.js';
import { watchForInterruption } from '../../cli/basics/interruption.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { guardTerminal } from '../../cli/dashboard/terminal-guard.js';
import { parseFields } from '../../paxos/encoding/base-36.js';
import { results } from '../../paxos/recorded/results.js';

/**
 * After this long without an answer, the client tells the user that it is still waiting. The reminder repeats each time
 * the wait has doubled.
 */
const firstWaitReminderMs = 2_000;

/** Runs the client. Resolves to the exit code. */
export async function runInteractiveClient(
  open: (listener: ClientListener) => Promise<StandaloneClient>,
  options: RunOptions & ClientOptions,
  installation: Installation,
): Promise<number> {
  const promptOutput = createPromptOutput(options);
  let isLeaving = false;
  let followed: ChatFollower | null = null;
  const client = await open({
    onAnswered: (answer) => {
      if (isLeaving) return;
      followed?.handleOwnMessage(answer);
      promptOutput.print(formatAnsweredRequest(answer, promptOutput.dim));
      const advice = adviceFor(answer, client.app);
      if (advice !== null) promptOutput.print(advice);
    },
    onBackgroundAnswer: (operation, result) => followed?.handleAnswer(operation, result),
    onRefused: (reason) => promptOutput.print(reason),
    onFailover: (from, to, isLeaderless) => promptOutput.print(promptOutput.dim(failoverText(from, to, isLeaderless))),
    onDatagramRefused: (record) => promptOutput.print(promptOutput.dim(refusedDatagramText(record))),
    onAppChanged() {
      followed?.stop();
      input.setPrompt(promptOf(client));
      promptOutput.print(`the replicas run the app ${client.app}, so this is a ${client.app} client from here on`);
    },
  });
  const guard = guardTerminal(installation);
  const interruption = watchForInterruption();
  const names = new Set<string>();
  const input = createInterface({
    input: process.stdin,
    output: process.stdout,
    prompt: promptOf(client),
    historySize: 1_000,
    removeHistoryDuplicates: true,
    completer: (line: string) =>
      client.app === 'chat' ? completeChatCommand(line) : completeOperation(client.app, names, line),
  });
  process.stdout.write(`${greetingLines(client).join('\n')}\n`);
  promptOutput.attach(input);
  if (client.app === 'chat')
    followed = followChat(client, (message) => promptOutput.print(printable(message.replaceAll('\t', '    '))));
  const waitReminder = createWaitReminder(client, (sentence) => promptOutput.print(promptOutput.dim(sentence)));
  const ended = new Promise<number>((resolve) => {
    input.on('line', (line) => {
      const word = line.trim();
      if (word === '/quit' || isShutdownCommand(word, client.app)) {
        resolve(clientExitCodes.answered);
        return;
      }
      if (word !== '') executeLine(client.app === 'chat' ? line : word, client, names);
      input.prompt();
    });
    const leave = (code: number): void => {
      process.stdout.write('\n');
      resolve(code);
    };
    input.once('SIGINT', () => leave(signalExitCodes.SIGINT));
    input.once('close', () => leave(clientExitCodes.answered));
    void interruption.firstSignal.then((signal) => resolve(signalExitCodes[signal]));
    // Reading standard input fails when the terminal is closed. The client treats this as SIGHUP, since the signal
    // itself might not reach this process.
    process.stdin.on('error', () => resolve(signalExitCodes.SIGHUP));
    waitReminder.onTimeout(() => resolve(clientExitCodes.notInTime));
  });
  input.prompt();
  let code = await ended;
  promptOutput.detach();
  if (code === clientExitCodes.answered) code = await waitForLastAnswers(client, interruption.firstSignal);
  isLeaving = true;
  followed?.stop();
  waitReminder.stop();
  input.removeAllListeners('close').close();
  printUnansweredCount(client, code);
  await client.close();
  await guard.dismiss();
  return code;
}

const promptOf = ({ chatName, app }: StandaloneClient): string => `${chatName ?? app}> `;

function greetingLines(client: StandaloneClient): readonly string[] {
  const { app, configFile } = client;
  return [
    `${app} client for ${replicaAddressesText(client)} (from ${printable(configFile)})`,
    'Type /help for the commands. Tab completes a word, Up recalls a line, ctrl-d quits.',
  ];
}

function executeLine(line: string, client: StandaloneClient, names: Set<string>): void {
  const word = line.trim();
  const refusal = commandProblem(word, client.app);
  if (refusal !== null) {
    process.stdout.write(`${refusal}\n`);
  } else if (word === '/help' || (word === 'help' && client.app !== 'chat')) {
    const members = {
      syntax: 'members ...',
      description: 'adds or removes replicas, as in "members remove 2"',
    };
    const usage = client.app === 'chat' ? chatCommands : [...usageByApp[client.app], members];
    const width = maxOf(usage.map(({ syntax }) => syntax.length));
    if (client.app === 'chat') process.stdout.write('  Each line is sent as a chat message, except these commands:\n');
    for (const { syntax, description } of [...usage, { syntax: '/quit', description: 'quits, like ctrl-d' }]) {
      process.stdout.write(`  ${syntax.padEnd(width)}  ${description}\n`);
    }
  } else {
    for (const name of namesInOperation(client.app, word)) names.add(name);
    client.submitLine(line);
  }
}

function formatAnsweredRequest(
  { operation, result, replica, latencyMs }: AnsweredRequest,
  dim: (text: string) => string,
): string {
  const shown = truncate(operation, 30);
  const who = replica === null ? 'the cluster' : `replica ${replica}`;
  const complete = dim(`   (${who} answered "${shown}" in ${Math.max(1, Math.round(latencyMs))} ms)`);
  return `${printable(plainResult(result).replaceAll('\t', '    '))}${complete}`;
}

/** Waits for the answers to requests that were sent before ctrl-d. Resolves to the exit code. */
async function waitForLastAnswers(
  client: StandaloneClient,
  interrupted: Promise<keyof typeof signalExitCodes>,
): Promise<number> {
  const { requestLog, timeoutMs } = client;
  if (requestLog.pendingRequests.size === 0) return clientExitCodes.answered;
  const many = formatQuantity(requestLog.pendingRequests.size, 'request');
  process.stdout.write(`waiting for the answer to ${many}; press ctrl-c to exit now\n`);
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<number>((resolve) => {
    if (timeoutMs !== null) timer = setTimeout(() => resolve(clientExitCodes.notInTime), timeoutMs);
  });
  const quiet = requestLog.whenIdle().then(() => clientExitCodes.answered);
  const code = await Promise.race([quiet, late, interrupted.then((signal) => signalExitCodes[signal])]);
  clearTimeout(timer);
  return code;
}

function printUnansweredCount({ requestLog, timeoutMs }: StandaloneClient, code: number): void {
  const many = formatQuantity(requestLog.pendingRequests.size, 'request');
  if (code === clientExitCodes.notInTime) {
    process.stdout.write(`no answer to ${many} within ${(timeoutMs ?? 0) / 1_000} s\n`);
  } else if (requestLog.pendingRequests.size > 0) {
    const them = requestLog.pendingRequests.size === 1 ? 'it' : 'them';
    process.stdout.write(`exited without an answer to ${many}; the cluster may still execute ${them}\n`);
  }
}

/**
 * Tells the user when a request has been pending for a long time. Ends the client if a request exceeds the client's
 * time limit.
 */
function createWaitReminder(client: StandaloneClient, tell: (sentence: string) => void) {
  const { requestLog, timeoutMs } = client;
  let nextMs = firstWaitReminderMs;
  let timedOut: () => void = () => {};
  const timer = setInterval(() => {
    const waitedMs = requestLog.oldestWaitMs();
    if (waitedMs < firstWaitReminderMs) nextMs = firstWaitReminderMs;
    if (timeoutMs !== null && waitedMs > timeoutMs) timedOut();
    else if (waitedMs >= nextMs) {
      nextMs *= 2;
      const many = requestLog.pendingRequests.size;
      const since = `${formatQuantity(many, 'request')} still unanswered after ${Math.floor(waitedMs / 1_000)} s`;
      tell(`${since}; is a majority of the replicas running?`);
    }
  }, 250);
  return {
    onTimeout: (call: () => void): void => {
      timedOut = call;
    },
    stop: () => clearInterval(timer),
  };
}

/** Prints lines above the input line. */
function createPromptOutput(options: RunOptions) {
  let input: Interface | null = null;
  const isColoured = isColourWanted(options);
  return {
    dim: (text: string): string => (isColoured ? `\u001b[2m${text}\u001b[22m` : text),
    attach: (to: Interface): void => {
      input = to;
    },
    detach: (): void => {
      input = null;
    },
    print(line: string): void {
      if (input !== null) {
        moveCursor(process.stdout, 0, -input.getCursorPos().rows);
        cursorTo(process.stdout, 0);
        clearScreenDown(process.stdout);
      }
      process.stdout.write(`${line}\n`);
      input?.prompt(true);
    },
  };
}

// Chat: we poll the replicas for new messages from other users.

const chatPollIntervalMs = 500;
/** Number of earlier chat messages that are shown when the client starts. */
const initialMessagesMax = 10;
const messagesAfterPattern = /^messages after (\d+)$/;

type ChatFollower = {
  /** Handles the answer to an operation that fetches new messages. */
  handleAnswer(operation: string, result: string): void;
  /**
   * Remembers the number of a message that this user posted, so that polling does not show the message a second time.
   */
  handleOwnMessage(answer: AnsweredRequest): void;
  stop(): void;
};

function followChat(client: StandaloneClient, show: (message: string) => void): ChatFollower {
  /** Number of the last chat message that we know of; null until the first poll is answered. */
  let lastMessageNumber: number | null = null;
  const ownMessageNumbers = new Set<number>();
  const poll = (): void => {
    // Do not poll while a request is pending. The user may have just posted a chat message, whose number comes with the
    // answer. We need the number to tell the user's own message from those of others.
    if (client.requestLog.hasBackgroundRequest || client.requestLog.pendingRequests.size > 0) return;
    client.submitInBackground(lastMessageNumber === null ? 'messages' : `messages after ${lastMessageNumber}`);
  };
  const timer = setInterval(poll, chatPollIntervalMs);
  poll();
  return {
    handleAnswer(operation, result) {
      const after = messagesAfterPattern.exec(operation)?.[1];
      if (after === undefined)
        lastMessageNumber ??= Math.max(0, (Number.parseInt(result, 10) || 0) - initialMessagesMax);
      else if (Number(after) === lastMessageNumber) {
        for (const message of parseMessages(result)) {
          lastMessageNumber++;
          if (!ownMessageNumbers.delete(lastMessageNumber)) show(message);
        }
      }
    },
    handleOwnMessage({ result }) {
      const posted = results.read(result);
      if (posted?.kind === 'message-posted') ownMessageNumbers.add(posted.number);
    },
    stop: () => clearInterval(timer),
  };
}

function parseMessages(result: string): readonly string[] {
  try {
    return parseFields(result);
  } catch {
    return []; // Ignore a malformed answer. A later poll asks for these chat messages again.
  }
}
