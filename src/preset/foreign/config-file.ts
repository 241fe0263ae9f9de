/**
 * Parses the config.txt of a separate project: a replicated chat service in Python, named "message log". The file has a
 * line `host port` for each replica. A line may also contain the id of the replica. Without ids in the file, the
 * replicas are numbered from 0. The file needs 2f+1 lines to tolerate f failed replicas.
 */

import { encodingProblem } from '../../system/user-text.js';
import { formatQuantity } from '../../views/words/words.js';
import type { Mistake } from '../shapes/problem.js';

type ReplicasConfig = {
  readonly toleratedFailures: number;
  /** The port of each replica, in the order of their ids. */
  readonly ports: readonly number[];
  /** The host of each replica, in the order of their ids; null if all run on this host. */
  readonly hosts: readonly string[] | null;
};

export type ReplicasConfigResult =
  | { readonly ok: true; readonly config: ReplicasConfig }
  | { readonly ok: false; readonly mistakes: readonly Mistake[] };

type ReplicaAddress = {
  readonly host: string;
  readonly port: string;
  /** The id of the replica; null if the file has no column for it. */
  readonly id: string | null;
};

type ReplicaLine = ReplicaAddress & { readonly lineNumber: number };

const localHosts = ['localhost', '127.0.0.1'];
export const replicasMax = 63;

/**
 * Parses config.txt, skipping blank lines and # comments.
 * - `f` is the number of failures to tolerate. If null, it is derived from the number of lines.
 * - `remoteHostAdvice` is the error text for a line that names a remote host. If null, remote hosts are allowed.
 */
export function parseReplicasConfig(
  text: string,
  f: number | null,
  remoteHostAdvice: string | null,
): ReplicasConfigResult {
  const lines: ReplicaLine[] = [];
  const mistakes: Mistake[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const lineNumber = index + 1;
    const plain = line.replace(/#.*$/, '').trim();
    if (plain === '') continue;
    const parsed = parseReplicaLine(plain);
    const replica = parsed !== null && isHost(parsed.host) ? parsed : null;
    if (replica !== null && lines.length === replicasMax) {
      mistakes.push({ lineNumber, reason: `a file can list at most ${replicasMax} replicas, and this one has more` });
      break;
    }
    const reason =
      replica === null
        ? `${expectedLineMessage}, found "${plain}"`
        : replicaLineMistake(replica, lines, remoteHostAdvice);
    if (reason !== null) mistakes.push({ lineNumber, reason: encodingProblem(plain) ?? reason });
    if (replica !== null) lines.push({ ...replica, lineNumber });
  }
  if (mistakes.length > 0) return { ok: false, mistakes };
  const misfit =
    lines.length === 0 ? { lineNumber: null, reason: `${expectedLineMessage}, found none` } : checkReplicaIds(lines, f);
  if (misfit !== null) return { ok: false, mistakes: [misfit] };
  const byId = lines[0]?.id === null ? lines : lines.toSorted((a, b) => Number(a.id) - Number(b.id));
  const hosts = byId.every(isLocalReplica) ? null : byId.map(({ host }) => host);
  return {
    ok: true,
    config: { toleratedFailures: (lines.length - 1) / 2, ports: byId.map(({ port }) => Number(port)), hosts },
  };
}

/** Whether the word has the form of a host name, or of an address of IPv4 or IPv6. */
export const isHost = (word: string): boolean =>
  /^(?:[\p{L}\d_][\p{L}\d_.-]*|\[?(?:[\da-f]*:){2,}[\w.%]*\]?)$/iu.test(word);

const isLocalReplica = ({ host }: ReplicaAddress): boolean => localHosts.includes(host);

const isLoopback = ({ host }: ReplicaAddress): boolean => host === 'localhost' || host.startsWith('127.');

const expectedLineMessage = 'expected a line such as "localhost 10000"';

/**
 * Parses `localhost 10000` or `localhost:10000`. An optional id comes first or last, as in `0 localhost:10000`. Returns
 * null for other lines.
 */
export function parseReplicaLine(line: string): ReplicaAddress | null {
  const words = line.split(/[\s,;]+|(?<=[a-z\d]):(?=\d+(?:[\s,;]|$))/i);
  const isNumber = (word: string | undefined): boolean => /^\d+$/.test(word ?? '');
  const [first = '', second = '', third = ''] = words;
  if (words.length === 2) return isNumber(first) ? null : { host: first, port: second, id: null };
  if (words.length !== 3) return null;
  if (isNumber(first) && !isNumber(second)) return { host: second, port: third, id: first };
  return !isNumber(first) && isNumber(second) && isNumber(third) ? { host: first, port: second, id: third } : null;
}

function replicaLineMistake(
  replica: ReplicaAddress,
  before: readonly ReplicaLine[],
  remoteHostAdvice: string | null,
): string | null {
  const { host, port, id } = replica;
  const [first] = before;
  if (first !== undefined && (first.id === null) !== (id === null)) {
    const [here, there] = id === null ? ['no id', 'an id'] : ['an id', 'no id'];
    return `this line has ${here}, but line ${first.lineNumber} has ${there}. Give an id on every line, or on no line`;
  }
  if (!isLocalReplica(replica) && !/^\d+$/.test(port))
    return `${expectedLineMessage}, found "${port}" in place of a port`;
  if (!isLocalReplica(replica) && remoteHostAdvice !== null) {
    // Report only the first remote host in the file.
    return before.every(isLocalReplica) ? `${remoteHostAdvice}, not "${host}"` : null;
  }
  if (/:.*:/.test(host)) return `expected an IPv4 address or a host name, found "${host}"; IPv6 is not supported`;
  if (host === '0.0.0.0')
    return "other computers cannot reach a replica at 0.0.0.0. Write the real address of the replica's computer";
  if (first !== undefined && isLoopback(first) !== isLoopback(replica)) {
    const [who, local] = isLoopback(replica)
      ? ['this replica', host]
      : [`the replica in line ${first.lineNumber}`, first.host];
    return (
      `${who} has the address ${local}, which other computers cannot reach. ` +
      'Give every replica the network address of its computer'
    );
  }
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535) {
    return `expected a port from 1 to 65535, found "${port}"`;
  }
  const twin = before.find((other) => other.host === host && Number(other.port) === Number(port));
  if (twin !== undefined) return `port ${port} is already used in line ${twin.lineNumber}; choose another port`;
  const namesake = before.find((other) => id !== null && Number(other.id) === Number(id));
  return namesake === undefined ? null : `id ${id} is already used in line ${namesake.lineNumber}; choose another id`;
}

/** Checks the number of lines, and that the replica ids are in range. Returns the first mistake, or null. */
function checkReplicaIds(lines: readonly ReplicaLine[], f: number | null): Mistake | null {
  const reason = replicaCountMistake(lines.length, f);
  if (reason !== null) return { lineNumber: lines.at(-1)?.lineNumber ?? null, reason };
  const stranger = lines.find(({ id }) => id !== null && Number(id) >= lines.length);
  if (stranger === undefined) return null;
  const wish = `expected a replica id from 0 to ${lines.length - 1}`;
  return {
    lineNumber: stranger.lineNumber,
    reason: `${wish}, found ${stranger.id}. Correct this id, or leave out all ids`,
  };
}

function replicaCountMistake(count: number, f: number | null): string | null {
  const found = `the file lists ${formatQuantity(count, 'replica')}`;
  if (f !== null && count !== 2 * f + 1) {
    const fitting = count % 2 === 1 ? `, or use f = ${(count - 1) / 2}` : '';
    const needed = `with f = ${f} it must list exactly ${2 * f + 1} (2f+1 replicas survive f failures)`;
    return `${found}, but ${needed}. ${count < 2 * f + 1 ? 'Add' : 'Remove'} replicas${fitting}`;
  }
  if (count % 2 === 1) return null;
  return `${found}, but the number must be odd (2f+1 replicas survive f failures). Add or remove a replica`;
}
