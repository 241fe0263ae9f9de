/**
 * Parses a scenario into steps for the playground: its commands, each with the comment before it. The recorded output
 * of the commands is left out.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import { groupNames } from '../../paxos/settings/groups.js';
import type { TraceRecord } from '../../schema/trace.js';
import { messageNoun } from '../../views/explain/explanation-words.js';
import { partitionGroupsIn } from '../../views/faults/fault-grammar.js';
import { firedTimerText } from '../../views/words/log-words.js';
import { formatList } from '../../views/words/words.js';
import { parseScenarioProcessCommand } from '../scenario/commands.js';
import { withGroupBars } from '../scenario/fault-commands.js';
import type { CommandBlock } from '../scenario/replay.js';

type ScriptStep = {
  readonly command: string;
  readonly comment: readonly string[];
  /** Total number of trace events once this command has run. */
  readonly eventCount: number;
};

export type ScenarioScript = {
  readonly steps: readonly ScriptStep[];
  /** The comment after the last command. */
  readonly closingComment: readonly string[];
};

/**
 * Parses the text of a scenario into steps. Replay the scenario first: this function assumes that every command works.
 */
export function parseScript(
  text: string,
  commands: readonly Pick<CommandBlock, 'line' | 'command' | 'eventCount'>[],
): ScenarioScript {
  const lines = text.split('\n');
  const steps: ScriptStep[] = [];
  let from = 0;
  for (const { line, command, eventCount } of commands) {
    steps.push({ command, eventCount, comment: commentParagraphs(lines.slice(from, line - 1)) });
    from = line;
  }
  return { steps, closingComment: commentParagraphs(lines.slice(from)) };
}

/**
 * Returns the comments between two commands. Consecutive lines with # form a paragraph. Other lines are skipped:
 * they are the output of the previous command.
 */
function commentParagraphs(lines: readonly string[]): readonly string[] {
  const found: string[][] = [];
  let open: string[] | null = null;
  for (const line of lines) {
    const text = line.startsWith('#') ? line.replace(/^#+\s*/, '').trim() : '';
    if (text === '') {
      open = null;
      continue;
    }
    if (open === null) {
      open = [];
      found.push(open);
    }
    open.push(text);
  }
  return found.map((paragraph) => paragraph.join(' '));
}

const nodeCountsIn = (settings: string): string =>
  formatList(
    [...settings.matchAll(/\b(proposers|acceptors|learners|replicas|joiners|clients)=(\d+)/g)].map(
      ([, role = '', count]) => `${count} ${count === '1' ? role.slice(0, -1) : role}`,
    ),
  );

/** Replaces " to=r2" by " to r2", and " from=r2" by " from r2". */
const linkWords = (text: string): string => text.replace(/ (from|to)=/g, ' $1 ');

/** Returns "(r0) and (r1 r2)" for "r0 | r1 r2" or "r0 r1,r2". */
const networkGroupsIn = (text: string): string =>
  formatList((partitionGroupsIn(withGroupBars(text)) ?? []).map((group) => `(${group.join(' ')})`));

type CommandPattern = readonly [pattern: RegExp, sentence: (...parts: readonly string[]) => string];

/**
 * Extracts a message's name, ballot and slot, such as "accept 1.r0 slot 0". Returns '' if there is no name.
 *
 * A scenario command selects a message by the start of its description, given here as `filter`. We drop any text after
 * the slot, since that text may be incomplete.
 */
const messageNameIn = (filter: string): string =>
  /^[a-z][a-z\d-]*(?: \d+\.[^\s:,]+)?(?: slot \d+)?/.exec(filter.trim())?.[0] ?? '';

const isGroup = (receiver: string): boolean => groupNames.some((group) => group === receiver);

/** Returns a sentence's subject, such as `The message "prepare 1.0" from p0 to a2`. `filter` may be empty. */
const messageWords = (from = '', to = '', filter = ''): string =>
  `${messageNameIn(filter) === '' ? 'A message' : `The message "${messageNameIn(filter)}"`} from ${from} ` +
  `${from === to ? '(sent to self)' : `to ${isGroup(to) ? 'the ' : ''}${to}`}`;

function receiptSentence(from = '', to = '', filter = ''): string {
  const subject = isGroup(to) ? `The ${to} receive` : `${to} receives`;
  const name = messageNameIn(filter);
  if (name === '') return `${subject} ${from}'s message.`;
  return `${subject} "${name}" ${from === to ? '(sent to self)' : `from ${from}`}.`;
}

const processActionTexts = {
  kill: 'crashes',
  'kill-written': 'crashes after all its writes have reached the disk',
  restart: 'restarts',
  wipe: 'restarts with an empty disk',
  pause: 'pauses',
  resume: 'resumes',
};

/** Patterns that turn a scenario command into an English sentence for the user. The first match is used. */
const commandPatterns: readonly CommandPattern[] = [
  [/^cluster friends=(\S+).*$/, (friends = '') => `${formatList(friends.split(','))} start.`],
  [/^cluster (.*)$/, (settings = '') => `${nodeCountsIn(settings) || 'The nodes'} start.`],
  [/^lead (\S+)$/, (node) => `${node} becomes the leader.`],
  [/^lead (\S+) with (.+)$/, (node, voters) => `${node} becomes the leader, with promises from ${voters}.`],
  [/^campaign (\S+) with (.+)$/, (node) => `${node} tries to become the leader, and sends prepare messages.`],
  [
    /^propose (\S+) value=(.+?) to=(\S+)$/,
    (client, value, node) => `${client} sends the request "${value}" to ${node}.`,
  ],
  [/^propose (\S+) value=(.+)$/, (client, value) => `${client} submits "${value}".`],
  [/^deliver everything$/, () => 'The network delivers every message that can get through.'],
  [
    /^deliver everything among (.+)$/,
    (nodes = '') => `Messages in flight between ${formatList(nodes.split(/[, ]+/))} arrive.`,
  ],
  [/^deliver all (\S+)(.*)$/, (type = '', link = '') => `All ${messageNoun(type)}s${linkWords(link)} arrive.`],
  [/^drop all((?: (?:from|to)=\S+)*)$/, (link = '') => `All messages${linkWords(link) || ' in flight'} are lost.`],
  [
    /^drop all (\S+)(.*)$/,
    (type = '', link = '') => `All ${messageNoun(type)}s${linkWords(link) || ' in flight'} are lost.`,
  ],
  [/^deliver (\S+)->(\S+)(.*)$/, receiptSentence],
  [/^drop (\S+)->(\S+)(.*)$/, (from, to, message) => `${messageWords(from, to, message)} is lost.`],
  [/^wait ([\d.]+)s$/, (seconds) => (seconds === '1' ? '1 second passes.' : `${seconds} seconds pass.`)],
  [/^start (\S+)$/, (node) => `${node} starts.`],
  [/^partition (.+)$/, (groups = '') => `The network now loses all messages between ${networkGroupsIn(groups)}.`],
  [/^delay (.+)$/, (rule) => `The network slows down: ${rule}.`],
  [/^collide (\S+)$/, (node) => `${node} restarts, and happens to draw the same session id as before.`],
  [/^heal$/, () => 'The network is no longer split.'],
  [/^cut (\S+) -> (\S+)$/, (from, to) => `The link from ${from} to ${to} is cut: messages on it are lost.`],
  [/^mend (\S+) -> (\S+)$/, (from, to) => `The link from ${from} to ${to} works again.`],
  [/^duplicate (\S+)->(\S+)(.*)$/, (from, to, message) => `${messageWords(from, to, message)} is duplicated.`],
  [
    /^inject (\S+)->(\S+) (.+)$/,
    (from, to, message) => `A forged message to ${to} pretends to come from ${from}: "${message}".`,
  ],
  [/^submit (\S+) value=(.+)$/, (client, value) => `${client} submits "${value}".`],
  [/^campaign (\S+)$/, (node) => `${node} tries to become the leader.`],
  [/^ballot (\S+)$/, (node) => `${node} begins a new ballot.`],
  [/^election$/, () => 'The startup election begins. Its winner will hand out the roles.'],
  [/^open-decree (\S+)$/, (decree) => `A new instance of Paxos (decree ${decree}) starts, to choose one more value.`],
  [
    /^found (\S+) with (.+)$/,
    (node, others) =>
      `${node} sets up the cluster with the ${others.includes(',') ? 'acceptors' : 'acceptor'} ${others}.`,
  ],
  [/^start (\S+) again$/, (node) => `A second process starts with the same id as ${node}.`],
  [/^crash (\S+) .+$/, (node) => `${node} is set to crash later, when it receives or sends a certain message.`],
  [/^spare (\S+)$/, (node) => `The planned crash of ${node} is cancelled.`],
  [/^hold-disk (\S+)$/, (node) => `The disk of ${node} stalls: it completes no writes for now.`],
  [/^sync (\S+)$/, (node) => `The disk of ${node} completes its pending writes.`],
  [
    /^lie (\S+)$/,
    (node) => `The disk of ${node} lies: it reports data as saved, but a crash can still lose that data.`,
  ],
  [/^honest (\S+)$/, (node) => `The disk of ${node} stops lying: data that it reports as saved is really saved.`],
  [/^hold nothing$/, () => 'New messages are no longer held back.'],
  [/^hold (.+)$/, (messages) => `From now on, the network holds back all messages that match "${messages}".`],
  [
    /^release (\S+)->(\S+) (.+)$/,
    (from, to, message) => `${messageWords(from, to, message)} was held back, and now arrives.`,
  ],
  [
    /^discard (\S+)->(\S+) (.+)$/,
    (from, to, message) => `${messageWords(from, to, message)} was held back, and is now lost.`,
  ],
  [
    /^copy (\S+)->(\S+) (.+)$/,
    (from, to, message) =>
      `${messageWords(from, to, message)} is duplicated. One copy arrives now, and the other is still held back.`,
  ],
];

/**
 * Describes a command in plain English, for readers who do not know the scenario syntax. `records` are the events that
 * the command caused (empty if the command has not run yet). `outcome` is the result of those events, or null.
 */
export function commandSentence(
  text: string,
  records: readonly TraceRecord[] = [],
  outcome: string | null = null,
): string {
  const command = text.replace(/^quietly /, '');
  if (command.startsWith('timer ')) return timerSentence(command, records);
  const started = /^cluster (?:.* )?(?:broadcast|replicas)\b/.test(command) ? startSentence(records) : null;
  if (started !== null) return started;
  const fault = parseScenarioProcessCommand(command.split(' '));
  if (fault?.ok) return `${fault.value.name} ${processActionTexts[fault.value.action]}.`;
  for (const [pattern, sentence] of commandPatterns) {
    const parts = pattern.exec(command);
    if (parts === null) continue;
    const told = (command.startsWith('deliver ') ? blockedSentence(records) : null) ?? sentence(...parts.slice(1));
    return /^(?:deliver|wait)\b/.test(command) && outcome !== null ? `${told} ${outcome}` : told;
  }
  return `${command}.`;
}

/** Names the nodes that start, and the replicas that form the cluster. Returns null if no node has started yet. */
function startSentence(records: readonly TraceRecord[]): string | null {
  const layout = records.find((record) => record.kind === 'run')?.preset.configuration;
  const steps = records.filter((record) => record.kind === 'step');
  const started = steps.filter(({ input }) => input.type === 'boot');
  if (layout === undefined || started.length === 0) return null;
  const names = (nodes: readonly { readonly node: NodeId }[]): string =>
    formatList(nodes.map(({ node }) => labelOf(layout, node)));
  const members = steps.flatMap(({ effects }) => effects).find((effect) => effect.type === 'configured')
    ?.configuration.members;
  const formed = members === undefined ? '' : ` The cluster consists of ${names(members)}.`;
  return `${names(started)} ${started.length === 1 ? 'starts' : 'start'}.${formed}`;
}

/**
 * Describes a `deliver` command during which the network lost or held back a message. Returns null for any other
 * outcome.
 */
function blockedSentence(records: readonly TraceRecord[]): string | null {
  const fates = records.flatMap((record) => (record.kind === 'fate' ? [record.fate] : []));
  const verbs = [...(fates.includes('lost') ? ['loses'] : []), ...(fates.includes('held') ? ['holds back'] : [])];
  if (verbs.length === 0) return null;
  const fault = verbs.join(' or ');
  if (records.some(({ kind }) => kind === 'step')) return `Some messages arrive, and the network ${fault} others.`;
  return `The network ${fault} the ${fates.length === 1 ? 'message' : 'messages'}.`;
}

function timerSentence(command: string, records: readonly TraceRecord[]): string {
  const [, node = '', timer = ''] = command.split(' ');
  const steps = records.flatMap((record) =>
    record.kind === 'step' && record.input.type === 'timer' ? [{ ...record, timer: record.input.timer }] : [],
  );
  const [first] = steps;
  if (first === undefined) return `The timer "${timer}" of ${node} fires.`;
  return `${node} ${firedTimerText(
    first.timer.type,
    steps.flatMap(({ effects }) => effects),
    (replica) => `r${replica}`,
  )}.`;
}
