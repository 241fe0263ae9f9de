/** Helpers for the `client` command: messages for the user, and validation of typed lines. */
import type { AppName } from '../../paxos/settings/app.js';
import type { RefusedDatagramRecord } from '../../schema/trace.js';
import { parseChatLine } from '../../protocols/log/view/app-usage.js';
import { workingOperation } from '../../protocols/log/view/working-operation.js';
import { oddQuoteReason, oddSpaceReason, printable } from '../../views/words/printable.js';
import { datagramRefusalWords } from '../../views/words/message-words.js';
import { isNotUnderstood } from '../../views/words/recorded-words.js';
import { formatList } from '../../views/words/words.js';
import type { AnsweredRequest, StandaloneClient } from './standalone-client.js';

/** Example: "the replicas at ports 10000, 10001 and 10002". With several hosts, each is listed as host:port. */
export function replicaAddressesText({ replicas, hosts }: Pick<StandaloneClient, 'replicas' | 'hosts'>): string {
  if (hosts !== null)
    return `the replicas at ${formatList(replicas.map(({ port }, index) => `${hosts[index]}:${port}`))}`;
  return `the replicas at ports ${formatList(replicas.map(({ port }) => String(port)))}`;
}

/**
 * Whether the user typed SHUTDOWN, which ends the chat. The word comes from the Python client `manual_client.py`
 * (docs/cluster-files.md). To post the word itself, type "/say SHUTDOWN".
 */
export const isShutdownCommand = (line: string, app: AppName): boolean => app === 'chat' && line.trim() === 'SHUTDOWN';

/**
 * Catches mistyped slash commands, which would otherwise be sent as chat messages. Returns an error message, or null
 * for a valid command or an ordinary line.
 */
export function commandProblem(line: string, app: AppName): string | null {
  const [command = ''] = line.split(' ');
  if (!/^\/\w*$/.test(command) || ['/help', '/quit'].includes(line)) return null;
  if (app !== 'chat') return `${command} is not a command; the commands are /help and /quit`;
  if (parseChatLine(line).type === 'operation' || /^\/say\s/.test(line)) return null;
  const aside = `To send your line as a chat message, type "/say ${printable(line)}"`;
  if (command === '/history') return `/history expects a number, as in "/history 20". ${aside}`;
  return `${command} is not a command; the commands are /history, /members, /say, /help and /quit. ${aside}`;
}

/** For an operation that was not understood: a cause that is hard to see, or else one that works. */
export function adviceFor(
  { operation, result }: Pick<AnsweredRequest, 'operation' | 'result'>,
  app: AppName,
): string | null {
  if (!isNotUnderstood(result)) return null;
  const cause = oddSpaceReason(operation) ?? oddQuoteReason(operation);
  return cause ?? (app === 'custom' ? null : `try: ${printable(workingOperation(operation, app))}`);
}

export function refusedDatagramText(record: RefusedDatagramRecord): string {
  const { reason, address } = record;
  const hint =
    reason === 'other cluster' || reason === 'other configuration'
      ? '; start all replicas and clients with the same config file and the same options --f and --app'
      : reason === 'other key'
        ? '; start all replicas and clients with the same --key'
        : '';
  return `ignored a message from ${address}: ${datagramRefusalWords(record)}${hint}`;
}

export const failoverText = (from: number, to: number, isLeaderless: boolean): string =>
  `replica ${from} ${isLeaderless ? 'knows no leader' : 'does not answer'}; trying replica ${to} instead`;
