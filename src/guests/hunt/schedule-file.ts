/** Reads the file of a schedule, and formats a played schedule as text or JSON. */
import { type HostedWorkloadName, hostedWorkloads, nodeCountMax } from '../../schema/hosted-settings.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { undecodableLineIn, undecodableReason } from '../../system/user-text.js';
import { type HostedRunPlan, presetOfPlan } from '../session/plan.js';
import { limitTextLength, lineCharactersMax } from '../../views/words/printable.js';
import { formatList } from '../../views/words/words.js';
import {
  formatHuntCommand,
  formatSchedule,
  type HuntCommand,
  type IgnoredLine,
  parseSchedule,
  unjudgedLabel,
} from './command.js';
import type { PlayedSchedule } from './played-schedule.js';

type ScheduleSetting = { readonly workload: HostedWorkloadName; readonly nodeCount: number };

export type ReadSchedule = ScheduleSetting & {
  readonly commands: readonly HuntCommand[];
  /** A sentence for each line that was ignored. */
  readonly notices: readonly string[];
};

/** Parses the file of a schedule. If the file is not valid, returns the reason as a sentence. */
export function readSchedule(file: string): ReadSchedule | string {
  const read = readUserFile(file, fileBytesMax.schedule);
  if (!read.ok) return `--replay ${file}: ${read.reason}`;
  const undecodableLine = undecodableLineIn(read.text, /^\s*#/);
  if (undecodableLine !== null) return `${file}:${undecodableLine}: ${undecodableReason}`;
  const parsed = parseSchedule(read.text);
  if (!parsed.ok) return `${file}:${parsed.line}: ${parsed.reason}`;
  const { setting, commands, ignoredLines } = parsed;
  if (setting.nodeCount < 1 || setting.nodeCount > nodeCountMax)
    return `${file}: a cluster has 1 to ${nodeCountMax} nodes, but the line "cluster" asks for ${setting.nodeCount}`;
  const workload = hostedWorkloads.find((each) => each === setting.workload);
  return workload === undefined
    ? `${file}: there is no workload "${setting.workload}"; the workloads are ${hostedWorkloads.join(', ')}`
    : { ...setting, workload, commands, notices: ignoredLines.map((each) => ignoredLineNotice(file, each)) };
}

const ignoredLineNotice = (file: string, { line, text }: IgnoredLine): string =>
  `${file}:${line}: "${limitTextLength(text, lineCharactersMax)}" is not a valid step, so it was ignored; ` +
  'correct it, or begin it with # to make it a comment';

/** Returns a sentence for each step that names a client or node which the cluster lacks. No program can change that. */
export function unknownNameProblems({ commands }: ReadSchedule, plan: HostedRunPlan): readonly string[] {
  const { names = [], clients, guests } = presetOfPlan(plan).configuration;
  const problem = (name: string, kind: string, ids: readonly number[] = []): string | null => {
    const known = ids.flatMap((id) => names[id] ?? []);
    return known.includes(name) ? null : `there is no ${kind} ${name}, only ${formatList(known)}`;
  };
  const peers = [...(guests?.nodes ?? []), ...(guests?.services ?? [])];
  return commands.flatMap((command) => {
    if (command.type === 'ask')
      return problem(command.client, 'client', clients) ?? problem(command.node, 'node', guests?.nodes) ?? [];
    if (command.type !== 'deliver' && command.type !== 'lose') return [];
    return problem(command.from, 'node or service', peers) ?? problem(command.to, 'node or service', peers) ?? [];
  });
}

/** Formats a schedule as it is printed and saved: the lines in `about`, the commands, and the verdict. */
export function scheduleText(
  about: readonly string[],
  setting: ScheduleSetting,
  { played, failure, unjudged }: Pick<PlayedSchedule, 'played' | 'failure' | 'unjudged'>,
): string {
  const open =
    unjudged.length === 0
      ? ['all properties hold so far']
      : ['no property is violated so far', ...unjudged.map((reason) => `${unjudgedLabel}${reason}`)];
  const verdict =
    failure === null
      ? open
      : [`${failure.property} is violated: ${failure.text}`, ...failure.evidence.map((each) => `  ${each}`)];
  return formatSchedule(about, setting, played, verdict);
}

/** Formats the result as one line for `--json`. `steps` lists each command of the schedule with its answer. */
export function scheduleJson(result: PlayedSchedule | null, about: object): string {
  const steps = result?.played.map(({ command, answer }) => ({ command: formatHuntCommand(command), answer })) ?? [];
  const unknown = result === null || result.unjudged.length === 0 ? {} : { unknown: result.unjudged };
  return `${JSON.stringify({ ...about, violation: result?.failure ?? null, ...unknown, steps })}\n`;
}
