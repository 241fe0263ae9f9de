/**
 * Parses the paxos.conf of an atomic broadcast. The file has a line `ROLE GROUP PORT` for each role, in any order. Two
 * lines are optional: `interface ADDRESS` names a network interface, and `timeout SECONDS` is a pause between a
 * client's values, which our clients do not need.
 *
 * The format comes from a university course, and the spelling of roles varies between its editions: Clients, CLIENTS,
 * client and clients=239.0.0.1:5000 are all accepted.
 */
import { maxOf } from '../../collections/long-lists.js';
import { type MulticastGroup, type GroupName, groupNames } from '../../paxos/settings/groups.js';
import { encodingProblem } from '../../system/user-text.js';
import { didYouMean } from '../../views/words/nearest.js';
import { type Mistake, quote } from '../shapes/problem.js';

type PaxosConf = {
  readonly groups: { readonly [Name in GroupName]: MulticastGroup };
  /** The IPv4 address of the interface; null if the file has none. */
  readonly interface: string | null;
  /** A warning for each line that has no effect. */
  readonly ignoredLines: readonly Mistake[];
};

type PaxosConfResult =
  { readonly ok: true; readonly conf: PaxosConf } | { readonly ok: false; readonly mistakes: readonly Mistake[] };

type ConfLine = { readonly words: readonly string[]; readonly lineNumber: number };

const optionalKeys = ['timeout', 'interface'] as const;
type ConfKey = GroupName | (typeof optionalKeys)[number];
const confKeys: readonly ConfKey[] = [...groupNames, ...optionalKeys];

const roleAddressPattern = /^\s*(?:client|proposer|acceptor|learner)s?[\s=]+\d+\.\d+\.\d+\.\d+/im;

/**
 * Tells a paxos.conf from a hosts.txt. In both files, lines begin with a role. In paxos.conf the role is followed by an
 * address, and in hosts.txt by a count.
 */
export const isPaxosConf = (text: string): boolean =>
  /^\s*(?:clients|proposers|acceptors|learners)\s(?!\s*\d+\s*(?:#.*)?$)/m.test(text) || roleAddressPattern.test(text);

/** Parses the file. Blank lines and comments with # are skipped. */
export function readPaxosConf(text: string): PaxosConfResult {
  const all = text.split(/\r?\n/).map((whole, index): ConfLine => ({ words: splitLine(whole), lineNumber: index + 1 }));
  /** The first word of each line, exactly as it is spelled in the file. */
  const exact = new Set(all.map(({ words: [word] }) => word));
  const lines = new Map<ConfKey, ConfLine>();
  const passedOver: Mistake[] = [];
  const undecodable: Mistake[] = [];
  const mistakes: Mistake[] = [];
  for (const line of all) {
    const [word = ''] = line.words;
    if (word === '') continue;
    const { lineNumber } = line;
    const cause = encodingProblem(line.words.join(' '));
    // Accept other spellings of a role, such as `Clients` or `client` for `clients`. A line with the exact spelling
    // takes priority.
    const loose = groupNames.find((name) => [name, name.slice(0, -1)].includes(word.toLowerCase()));
    const key =
      confKeys.find((known) => known === word) ?? (loose !== undefined && !exact.has(loose) ? loose : undefined);
    if (key === undefined) {
      const reason = `the unknown setting ${quote(word)} is ignored${didYouMean(word, confKeys)}`;
      passedOver.push({ lineNumber, reason: cause === null ? reason : `this line is ignored: ${cause}` });
      if (cause !== null) undecodable.push({ lineNumber, reason: cause });
      continue;
    }
    const first = lines.get(key);
    const mistake =
      first === undefined
        ? confLineMistake(key, line)
        : `"${key}" is already set in line ${first.lineNumber}; remove one of the two lines`;
    if (mistake !== null) mistakes.push({ lineNumber, reason: cause ?? mistake });
    if (first === undefined) lines.set(key, line);
  }
  if (mistakes.length > 0) return { ok: false, mistakes };
  // A missing role may stand in a line that could not be decoded.
  if (undecodable.length > 0 && groupNames.some((name) => !lines.has(name)))
    return { ok: false, mistakes: undecodable };
  return buildPaxosConf(lines, passedOver);
}

/** Splits a line into words. `clients=239.0.0.1:5000` gives the same words as `clients 239.0.0.1 5000`. */
const splitLine = (line: string): readonly string[] =>
  line
    .replace(/(?:^|\s)#.*$/, '')
    .trim()
    .replace(/^((?:client|proposer|acceptor|learner)s?)\s*=\s*/i, '$1 ')
    .replace(/(\s\d+\.\d+\.\d+\.\d+):(?=\d+$)/, '$1 ')
    .split(/\s+/);

const unusedTimeoutReason = '"timeout" is ignored: the clients of paxos-tui need no pause between values';

function buildPaxosConf(lines: ReadonlyMap<ConfKey, ConfLine>, unknownLines: readonly Mistake[]): PaxosConfResult {
  const groups = new Map<GroupName, MulticastGroup>();
  for (const name of groupNames) {
    const line = lines.get(name);
    if (line === undefined) {
      return { ok: false, mistakes: [{ lineNumber: null, reason: missingRoleReason(name, lines, unknownLines) }] };
    }
    const group = groupOfLine(line);
    const twin = [...groups].find(([, other]) => other.address === group.address && other.port === group.port);
    if (twin !== undefined)
      return invalidLine(
        line,
        `the ${name} and the ${twin[0]} have the same address and port; change one of the ports`,
      );
    groups.set(name, group);
  }
  const timeout = lines.get('timeout');
  const unused = timeout === undefined ? [] : [{ lineNumber: timeout.lineNumber, reason: unusedTimeoutReason }];
  const conf: PaxosConf = {
    groups: Object.fromEntries(groups) as PaxosConf['groups'],
    interface: lines.get('interface')?.words[1] ?? null,
    ignoredLines: [...unknownLines, ...unused].sort((a, b) => (a.lineNumber ?? 0) - (b.lineNumber ?? 0)),
  };
  return { ok: true, conf };
}

function missingRoleReason(
  name: GroupName,
  lines: ReadonlyMap<ConfKey, ConfLine>,
  passedOver: readonly Mistake[],
): string {
  const others = groupNames.flatMap((other) => lines.get(other) ?? []).map(groupOfLine);
  const [group] = others;
  if (name === 'clients' && group !== undefined && others.length === groupNames.length - 1) {
    const free = (maxOf(others.map(({ port }) => port)) % 65_535) + 1;
    const example = `clients ${group.address} ${free}`;
    return `the multicast address of the clients is missing. Add the line "${example}"`;
  }
  const [strange] = passedOver;
  const missing = `the file needs a line with the multicast address of the ${name}, such as "${exampleLines[name]}"`;
  return strange === undefined ? missing : `${missing}. In line ${strange.lineNumber}, ${strange.reason}`;
}

const exampleLines: { readonly [name in ConfKey]: string } = {
  clients: 'clients 239.0.0.1 5000',
  proposers: 'proposers 239.0.0.1 6000',
  acceptors: 'acceptors 239.0.0.1 7000',
  learners: 'learners 239.0.0.1 8000',
  timeout: 'timeout 0.1',
  interface: 'interface 127.0.0.1',
};

function confLineMistake(key: ConfKey, { words }: ConfLine): string | null {
  const [, value = '', port = ''] = words;
  if (words.length !== exampleLines[key].split(' ').length) {
    return `expected a line such as "${exampleLines[key]}", found ${quote(words.join(' '))}`;
  }
  if (key === 'timeout') {
    return /^\d{1,6}(?:\.\d{1,9})?$|^\.\d{1,9}$/.test(value)
      ? null
      : `expected a number of seconds, such as 0.1, found ${quote(value)}`;
  }
  if (key === 'interface') {
    const isAddress = isIpv4(value) && !isMulticastAddress(value) && value !== '0.0.0.0';
    return isAddress
      ? null
      : `expected the IPv4 address of a network interface, such as 127.0.0.1, found ${quote(value)}`;
  }
  if (!isMulticastAddress(value)) {
    return `expected an IPv4 multicast address, from 224.0.0.0 to 239.255.255.255, found ${quote(value)}`;
  }
  return /^\d{1,5}$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535
    ? null
    : `expected a port from 1 to 65535, found ${quote(port)}`;
}

export function isIpv4(text: string): boolean {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(?:0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

const isMulticastAddress = (text: string): boolean => isIpv4(text) && Number(text.split('.')[0]) >>> 4 === 14;

const groupOfLine = ({ words: [, address = '', port] }: ConfLine): MulticastGroup => ({ address, port: Number(port) });

const invalidLine = ({ lineNumber }: ConfLine, reason: string): PaxosConfResult => ({
  ok: false,
  mistakes: [{ lineNumber, reason }],
});

/** Whether the text is a JSON object with an address for each role. */
export function isJsonConf(text: string): boolean {
  try {
    const conf: unknown = JSON.parse(text);
    return typeof conf === 'object' && conf !== null && groupNames.every((name) => name in conf);
  } catch {
    return false;
  }
}
