/** Puts the outcome of a search into words, for the commands `hunt` and `grade`. */
import { shortenedText } from '../../checker/verdict/violations.js';
import type { ConsistencyModel, HostedWorkloadName } from '../../schema/hosted-settings.js';
import { ownCommand } from '../../system/own-command.js';
import { formatQuantity, formatThousands, shellQuoted } from '../../views/words/words.js';
import {
  type Doubt,
  type FailedOutcome,
  type Flood,
  inFlightMax,
  inFlightMebibytesMax,
  leftoverTestValues,
  scheduleMebibytesMax,
  scheduleText,
} from '../hosted.js';

/** The options that say what is tested. */
export type HuntedCommand = {
  readonly bin: string;
  readonly programArguments: readonly string[];
  readonly workload: HostedWorkloadName;
  readonly nodeCount: number;
  readonly consistencyModels: ConsistencyModel;
};

export const unrepeatedText = 'this failure happened, but it is not certain that a replay repeats it';

export const triedText = (scheduleCount: number): string => `tried ${formatQuantity(scheduleCount, 'schedule')}`;

const pauseAdvice = 'Pause between heartbeats and retries, for example for 100 ms';
const floodTexts: { readonly [Kind in Flood]: string } = {
  'messages in flight': `more than ${formatThousands(inFlightMax)} messages were in flight. ${pauseAdvice}`,
  'bytes in flight': `more than ${inFlightMebibytesMax} MiB of messages were in flight. ${pauseAdvice}, or send smaller messages`,
  'bytes in the trace': `what they printed in one schedule took more than ${scheduleMebibytesMax} MiB of memory. Check for a loop that prints without pausing`,
};

export function doubtText(doubt: Doubt): string {
  switch (doubt.kind) {
    case 'leftovers':
      return (
        `two new clusters were asked for ${leftoverTestValues.join(' and ')}, and both answered ` +
        `${shortenedText(doubt.value)}: the program reads files left over from an earlier run, ` +
        'or has a fixed answer. Keep its files under a relative path, such as "state.json"'
      );
    case 'flood':
      return `the nodes flooded the network: ${floodTexts[doubt.flood]}`;
    case 'no success':
      return `no request succeeded, even without faults${backlogText(doubt)}`;
    case 'suspicion':
      return `a schedule failed, but its replay did not finish (${doubt.failure.text})`;
    case 'late start':
      return 'a node did not answer the "init" message in time';
    case 'given up':
      return `in at least one schedule, ${doubt.reason}`;
    case 'untested':
      return `in every schedule, ${doubt.reason}`;
    case 'no schedule':
      return 'nothing was tested: not even one schedule finished in time';
    case 'few schedules':
      return `a pass needs at least ${doubt.schedulesMin} schedules`;
  }
}

/** Fewer messages than this are in flight in any run. */
const backlogMin = 100;

const backlogText = ({ deliveredCount, inFlightCount }: Doubt & { readonly kind: 'no success' }): string =>
  inFlightCount < backlogMin
    ? ''
    : `. The search delivered ${formatThousands(deliveredCount)} messages, one at a time, and ` +
      `${formatThousands(inFlightCount)} more were waiting: a timer that runs out faster than that ` +
      'stops all progress, so let timers run for 50 ms or more';

type FailureSource = { readonly own: HuntedCommand; readonly file: string; readonly seed: number };

/** Formats a failing schedule for its file. */
export function failureText(outcome: FailedOutcome, { own, file, seed }: FailureSource): string {
  const { schedule, isShrunk, scheduleCount } = outcome;
  const deliveries = schedule.played.filter(({ command: { type } }) => type === 'deliver').length;
  const below = isShrunk
    ? 'Below is the shortest failing schedule found.'
    : 'The failing schedule below was not fully shortened, so it may have needless steps.';
  const about = [
    `${schedule.failure.property} is violated: ${schedule.failure.text}.`,
    `With seed ${seed}, paxos-tui ${triedText(scheduleCount)} (sequences of deliveries and faults). ${below} ` +
      `It delivers ${formatQuantity(deliveries, 'message')}.`,
    `Repeat it: ${replayCommand(own, file)}`,
  ];
  return scheduleText(about, own, schedule);
}

export const replayCommand = (own: HuntedCommand, file: string): string =>
  `${ownCommand} hunt ${programWords(own, file)}`;

/** Returns the options that select the program, quoted for a shell. */
export function programWords(own: HuntedCommand, replay?: string): string {
  const { bin, programArguments, workload, nodeCount, consistencyModels } = own;
  const cluster = ['-w', workload, '--node-count', String(nodeCount)];
  const models = workload.startsWith('txn') ? ['--consistency-models', consistencyModels] : [];
  const rest = programArguments.length === 0 ? [] : ['--', ...programArguments];
  return shellQuoted(['--bin', bin, ...(replay === undefined ? cluster : ['--replay', replay]), ...models, ...rest]);
}
