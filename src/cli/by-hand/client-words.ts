/** Sentences about hand-started replicas. */
import type { AppName } from '../../paxos/app.js';
import type { RefusedDatagramRecord } from '../../schema/trace.js';
import { parseChatLine } from '../../views/words/app-usage.js';
import { printable } from '../../views/words/printable.js';
import { datagramRefusalWords } from '../../views/words/message-words.js';
import { formatList } from '../../views/words/words.js';
import type { StandaloneClient } from './standalone-client.js';

/** Example: "the replicas at ports 10000, 10001 and 10002". With several hosts, each is listed as host:port. */
export function replicaAddressesText({ replicas, hosts }: Pick<StandaloneClient, 'replicas' | 'hosts'>): string {
  if (hosts !== null)
    return `the replicas at ${formatList(replicas.map(({ port }, index) => `${hosts[index]}:${port}`))}`;
  return `the replicas at ports ${formatList(replicas.map(({ port }) => String(port)))}`;
}

/**
 * Whether the line is SHUTDOWN. This word ends the chat, as in `manual_client.py`. "/say SHUTDOWN" sends the word as a
 * message.
 */
export const isShutdownCommand = (line: string, app: AppName): boolean => app === 'chat' && line.trim() === 'SHUTDOWN';

/**
 * Returns an error for a mistyped slash command, so that it is not sent as a chat message. Returns null for a valid
 * slash command and for ordinary lines.
 */
export function commandProblem(line: string, app: AppName): string | null {
  const [command = ''] = line.split(' ');
  if (!/^\/\w*$/.test(command) || ['/help', '/quit'].includes(line)) return null;
  if (app !== 'chat') return `${command} is not a command; the commands are /help and /quit`;
  if (parseChatLine(line).type === 'operation' || /^\/say\s/.test(line)) return null;
  const aside = `to send your line as a chat message, type "/say ${printable(line)}"`;
  if (command === '/history') return `/history can be followed only by a number, such as 20; ${aside}`;
  return `${command} is not a command; the commands are /history, /members, /say, /help and /quit; ${aside}`;
}

export function refusedDatagramText(record: RefusedDatagramRecord): string {
  const { reason, address } = record;
  const hint =
    reason === 'other cluster' || reason === 'other configuration'
      ? '; start all replicas and clients with the same config file, --f and --app'
      : reason === 'other key'
        ? '; start all replicas and clients with the same --key'
        : '';
  return `a datagram from ${address} was refused: ${datagramRefusalWords(record)}${hint}`;
}
