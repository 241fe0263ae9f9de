/** The operations of each app of a replicated log, for help texts and completion. */
import type { AppName } from '../../../paxos/settings/app.js';
import { parseMembershipChange, withNodeNumbers } from '../core/membership/membership.js';

type CommandUsage = { readonly syntax: string; readonly description: string };

/**
 * The commands of each app. Words in capitals are placeholders. KEY, ACCOUNT, FROM and TO are auto-completed from
 * names that the user has typed before.
 */
export const usageByApp: { readonly [Name in AppName]: readonly CommandUsage[] } = {
  kv: [
    { syntax: 'put KEY VALUE', description: 'sets the value of KEY' },
    { syntax: 'get KEY', description: 'reads the value of KEY' },
    { syntax: 'delete KEY', description: 'removes KEY' },
    { syntax: 'cas KEY OLD NEW', description: 'changes KEY from OLD to NEW; for a new key: cas KEY (none) NEW' },
    { syntax: 'append KEY TEXT', description: 'adds TEXT to the end of the value' },
  ],
  chat: [
    { syntax: 'say TEXT', description: 'sends TEXT as a message; you may also just type the text' },
    { syntax: 'history COUNT', description: 'shows the latest messages (default: 10)' },
  ],
  bank: [
    { syntax: 'open ACCOUNT', description: 'opens an empty account' },
    { syntax: 'balance ACCOUNT', description: 'shows how much money the account has' },
    { syntax: 'deposit ACCOUNT AMOUNT', description: `moves money from the bank's "vault" to ACCOUNT` },
    { syntax: 'withdraw ACCOUNT AMOUNT', description: `moves money from ACCOUNT to the bank's "vault"` },
    { syntax: 'transfer FROM TO AMOUNT', description: 'moves money between accounts' },
    { syntax: 'total', description: 'adds up all money in the bank; this sum never changes' },
  ],
  register: [
    { syntax: 'read', description: 'reads the value' },
    { syntax: 'write VALUE', description: 'sets the value' },
    { syntax: 'cas OLD NEW', description: 'changes OLD to NEW; for the first value, type (none) as OLD' },
  ],
  custom: [],
};

const membersCommandUsage = 'members [add NODE] [remove NODE] [quorums 2+2]';

export const operationUsage = (app: AppName): readonly string[] => [
  ...usageByApp[app].map(({ syntax }) => syntax),
  membersCommandUsage,
];

export const appVerbs = (app: AppName): readonly string[] =>
  operationUsage(app).map((form) => form.split(' ')[0] ?? '');

/** Whether the operation is a chat client's poll for new messages. The client sends such polls by itself. */
export const isChatPoll = (operation: string): boolean => /^messages(?: after \d{1,9})?$/.test(operation);

const nameArguments = new Set(['KEY', 'ACCOUNT', 'FROM', 'TO']);

/** Returns the keys or accounts that the operation names. */
export function namesInOperation(app: AppName, operation: string): string[] {
  const words = operation.trim().split(/ +/);
  const form = usageByApp[app].find((usage) => usage.syntax.split(' ')[0] === words[0])?.syntax.split(' ') ?? [];
  return words.filter((word, place) => nameArguments.has(form[place] ?? '') && /^[^\s"(]+$/.test(word));
}

/** Returns the possible completions, and the last word of the line. A completion replaces this word. */
export function completeOperation(app: AppName, names: Iterable<string>, line: string): [string[], string] {
  const words = line.trimStart().split(/ +/);
  const last = words.at(-1) ?? '';
  const place = words.length - 1;
  if (place === 0) {
    const verbs = usageByApp[app].map(({ syntax }) => syntax.split(' ')[0] ?? '');
    return [verbs.filter((verb) => verb.startsWith(last)).map((verb) => `${verb} `), last];
  }
  const form = usageByApp[app].find((usage) => usage.syntax.split(' ')[0] === words[0])?.syntax.split(' ') ?? [];
  if (!nameArguments.has(form[place] ?? '')) return [[], last];
  const found = [...names].filter((name) => name.startsWith(last)).sort();
  return [found.map((name) => (place + 1 < form.length ? `${name} ` : name)), last];
}

// Parses the lines that a user types in the chat. A line that begins with a slash is a command, and other lines are
// chat messages. As an exception, unmistakable commands such as `history 5` and `members add 3` need no slash.

/** The commands of a chat client besides /help and /quit. */
export const chatCommands: readonly CommandUsage[] = [
  { syntax: '/history COUNT', description: 'shows the latest messages (default: 10)' },
  { syntax: '/members ...', description: 'adds or removes replicas, as in: /members remove 2' },
  { syntax: '/say TEXT', description: 'sends TEXT as a message, even if it looks like a command' },
];

/** Returns completions for a line that begins with a slash. */
export const completeChatCommand = (line: string): [string[], string] => [
  line.startsWith('/')
    ? ['/history ', '/members ', '/say ', '/help', '/quit'].filter((command) => command.startsWith(line))
    : [],
  line,
];

type ChatLine = { readonly type: 'text' | 'operation'; readonly text: string };

const historyCommandPattern = /^history(?: +[1-9]\d{0,5})? *$/;

export function parseChatLine(line: string): ChatLine {
  const [, mark, command = '', rest = ''] = /^\s*(\/?)(\w+)(?:\s+(.*))?$/s.exec(line) ?? [];
  if (mark === '/' && command === 'say') return { type: 'text', text: rest };
  const operation = `${command} ${rest}`.trim();
  const isChange = command === 'members' && (mark === '/' || parseMembershipChange(withNodeNumbers(operation)).ok);
  return isChange || historyCommandPattern.test(operation)
    ? { type: 'operation', text: operation }
    : { type: 'text', text: line };
}
