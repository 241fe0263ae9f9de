/**
 * The bug hunt tests a user's programs by playing schedules: sequences of commands such as "deliver" or "kill". A
 * failing schedule is saved as text, like a scenario file, with the programs' reactions below each command.
 */
import { parseExactJson, stringifyExactJson } from '../../schema/exact-json.js';
import { type MessageBody, uncheckableRequestReason } from '../../schema/hosted-settings.js';
import { requestRejected } from '../../schema/session.js';
import { parsedValue, type ParseResult } from '../../faults/grammar/fault-grammar.js';
import { parseProcessCommand } from '../../faults/grammar/process-command.js';
import { oddQuoteReason, printable } from '../../views/words/printable.js';
import { serviceNames } from '../clients/services.js';

export type HuntCommand =
  /** A client sends a request, which arrives immediately. */
  | { readonly type: 'ask'; readonly client: string; readonly node: string; readonly body: MessageBody }
  /**
   * Delivers or drops a message in flight. `words` identifies the message by its type and fields, such as "write key 3,
   * value 4".
   */
  | { readonly type: 'deliver' | 'lose'; readonly from: string; readonly to: string; readonly words: string }
  | { readonly type: 'kill' | 'restart'; readonly node: string }
  /** Waits until a program sends a message on its own, for example on a timer. */
  | { readonly type: 'wait' }
  /** The final check: restarts all killed nodes, delivers all messages in flight, and sends a read to each node. */
  | { readonly type: 'read-all' };

export type HuntStep = {
  readonly command: HuntCommand;
  /**
   * A number for the client request that caused this step, directly or through other messages. Absent if no request
   * did, or if the step was read from a file.
   */
  readonly request?: number | undefined;
};

export type PlayedCommand = HuntStep & {
  readonly answer: readonly string[];
  /** Whether the step took a message that lacks a field which the step had named, or has another value in it. */
  readonly tookOtherMessage?: boolean;
};

export const waitStep: PlayedCommand = { command: { type: 'wait' }, answer: [] };
export const isWait = ({ command }: HuntStep): boolean => command.type === 'wait';

/** Stands between the first and the last round of `read-all`. It is a comment, which every release skips. */
export const lastRoundLine = '# the nodes were read again; the last time:';

/** The workload and the size of the cluster that a schedule is for. */
export type HuntSetting = { readonly workload: string; readonly nodeCount: number };

export function formatHuntCommand(command: HuntCommand): string {
  switch (command.type) {
    case 'ask':
      return `ask ${command.client}->${command.node} ${stringifyExactJson(command.body)}`;
    case 'deliver':
    case 'lose':
      return `${command.type} ${command.from}->${command.to} ${command.words}`.trimEnd();
    case 'kill':
    case 'restart':
      return `${command.type} ${command.node}`;
    default:
      return command.type;
  }
}

/**
 * Formats a schedule as text. `about` contains lines for the comment at the top. A line break in a program's words is
 * escaped, or what follows it could be read as a step.
 */
export function formatSchedule(
  about: readonly string[],
  { workload, nodeCount }: HuntSetting,
  played: readonly PlayedCommand[],
  verdict: readonly string[],
): string {
  const blocks = [
    [`cluster nodes=${nodeCount} workload=${workload}`],
    ...played.map(({ command, answer }) => [formatHuntCommand(command), '----', ...answer]),
    ['verdict', '----', ...verdict],
  ];
  const comment = about.map((line) => `# ${printable(line)}\n`).join('');
  return `${comment}${blocks.map((lines) => lines.map(printable).join('\n')).join('\n\n')}\n`;
}

/** A line below `----` that is neither a step nor recorded output. The user has probably meant it as a step. */
export type IgnoredLine = { readonly line: number; readonly text: string };

export type ParsedSchedule =
  | {
      readonly ok: true;
      readonly setting: HuntSetting;
      readonly commands: readonly HuntCommand[];
      readonly ignoredLines: readonly IgnoredLine[];
    }
  | { readonly ok: false; readonly line: number; readonly reason: string };

const stepForms =
  '"ask CLIENT->NODE JSON", "deliver FROM->TO", "lose FROM->TO", "kill NODE", "restart NODE", "wait" and "read-all"';

/** Begins each line of a verdict that says what was not checked. */
export const unjudgedLabel = 'not judged: ';

const sender = `(?:n\\d+|${serviceNames.join('|')})`;
const receiver = `(?:c\\d+|${sender})`;

/** The forms of recorded output, by its place in the file. A verdict's wording differs between releases. */
const outputForms = {
  /** Below a step: "n0 -> n1, c1 WORDS", "n0 prints WORDS" or "(nothing)". */
  answer: new RegExp(`^\\s*(?:${sender} -> ${receiver}(?:, ${receiver})*(?: |$)|n\\d+ prints |\\(nothing\\)$)`),
  /** The first line of a verdict is a sentence. It has a colon if it reports a violation. */
  verdict: /^\s*[a-z][\w-]* \S+ \S/,
  /** Below a violation: indented sentences. */
  evidence: /^\s{2,}[a-z]\S* \S/i,
  /** Below any other verdict. */
  unjudged: new RegExp(`^\\s*${unjudgedLabel}`),
};

/** Parses the commands of a schedule. Skips comments, and the recorded output from a `----` line to a blank one. */
export function parseSchedule(text: string): ParsedSchedule {
  let setting: HuntSetting | null = null;
  const commands: HuntCommand[] = [];
  const ignoredLines: IgnoredLine[] = [];
  let isBelowVerdict = false;
  /** The output that may stand here. Null where only a command may. */
  let place: keyof typeof outputForms | null = null;
  for (const [index, indented] of text.split('\n').entries()) {
    const line = indented.trim();
    if (line === '') place = null;
    else if (line === 'verdict') isBelowVerdict = true;
    else if (line === '----') place = isBelowVerdict ? 'verdict' : 'answer';
    if (line === '' || line === 'verdict' || line === '----' || line.startsWith('#')) continue;
    if (place !== null && !isMeantAsStep(line)) {
      if (!outputForms[place].test(indented.trimEnd())) ignoredLines.push({ line: index + 1, text: line });
      else if (place === 'verdict') place = line.includes(': ') ? 'evidence' : 'unjudged';
      continue;
    }
    isBelowVerdict = false;
    if (setting === null) {
      const [, count, workload] = /^cluster nodes=(\d{1,3}) workload=([\w-]+)$/.exec(line) ?? [];
      if (count === undefined || workload === undefined)
        return {
          ok: false,
          line: index + 1,
          reason: 'expected a first command such as "cluster nodes=3 workload=consensus"',
        };
      setting = { workload, nodeCount: Number(count) };
      continue;
    }
    const command = parseCommand(line, setting);
    if (!command.ok) return { ...command, line: index + 1 };
    commands.push(command.value);
  }
  if (setting === null) return { ok: false, line: 1, reason: 'the file has no commands' };
  return { ok: true, setting, commands, ignoredLines };
}

/**
 * Whether the line begins like a step, or has a step's form with another first word, such as "kil n0". No recorded
 * output does: "crash is violated: ..." is no command for a process.
 */
const isMeantAsStep = (line: string): boolean =>
  parseFault(line) !== null ||
  /^(?:ask|deliver|lose|drop|wait|read-all)(?:\s|$)/i.test(line) ||
  /^(?:kill|crash|restart)\W+n\d/i.test(line) ||
  /^[a-z]+\s+[nc]\d+\s*(?:->|$)/i.test(line);

const parseFault = (line: string) =>
  parseProcessCommand(line.split(/\s+/), ['kill', 'restart'], '"paxos-tui hunt" can only kill and restart nodes');

function parseCommand(line: string, { workload, nodeCount }: HuntSetting): ParseResult<HuntCommand> {
  const fault = parseFault(line);
  if (fault === null)
    return (
      parseOtherCommand(line, workload) ?? requestRejected(`"${line}" is not a valid step; the steps are ${stepForms}`)
    );
  if (!fault.ok) return fault;
  const { action, name } = fault.value;
  return Array.from({ length: nodeCount }, (_, id) => `n${id}`).includes(name)
    ? parsedValue({ type: action, node: name })
    : requestRejected(`there is no node ${name}; the nodes are n0 to n${nodeCount - 1}`);
}

function parseOtherCommand(line: string, workload: string): ParseResult<HuntCommand> | null {
  const [, type = '', rest = ''] = /^(\S+)\s*(.*)$/.exec(line) ?? [];
  if (type === 'wait' || type === 'read-all') return rest === '' ? parsedValue({ type }) : null;
  const [, from, to, words = ''] = /^([\w-]+?) ?-> ?([\w-]+)\s*(.*)$/.exec(rest) ?? [];
  if (from === undefined || to === undefined) return null;
  if (type === 'deliver' || type === 'lose') return parsedValue({ type, from, to, words });
  if (type === 'drop') return parsedValue({ type: 'lose', from, to, words });
  if (type !== 'ask') return null;
  const body = parseBody(words);
  if (body !== null) {
    const reason = uncheckableRequestReason(workload, body);
    return reason === null ? parsedValue({ type, client: from, node: to, body }) : requestRejected(reason);
  }
  if (oddQuoteReason(words) === null) return null;
  return requestRejected(
    `expected a request in JSON, found ${words}; use only straight double quotes, as in {"type":"read","key":1}`,
  );
}

function parseBody(text: string): MessageBody | null {
  try {
    const value = parseExactJson(text);
    return typeof value === 'object' && value !== null && 'type' in value ? { ...value } : null;
  } catch {
    return null; // Invalid JSON. The user gets a syntax error later.
  }
}
