/**
 * Parses hosts.txt. The file starts with the numbers of proposers, acceptors and learners. Then it lists the processes,
 * one per line. The first process has id 0, the second has id 1, and so on.
 */

import { encodingProblem } from '../../system/user-text.js';
import { formatQuantity } from '../../views/words/words.js';
import { nodesPerRoleMax } from '../shapes/preset-faults.js';
import type { Mistake } from '../shapes/problem.js';
import { isHost } from './config-file.js';

/** A line of hosts.txt. `lineNumber` is its number in the file, or in the script that writes the file. */
export type HostsLine = { readonly text: string; readonly lineNumber: number };

type HostsProcess = { readonly port: number; readonly isClient: boolean; readonly lineNumber: number };

export type HostsFile = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  /** The processes, in the order of their ids. */
  readonly processes: readonly HostsProcess[];
};

type HostsFileResult =
  { readonly ok: true; readonly hosts: HostsFile } | { readonly ok: false; readonly mistakes: readonly Mistake[] };

const roleNames = ['PROPOSERS', 'ACCEPTORS', 'LEARNERS'] as const;
type RoleName = (typeof roleNames)[number];
const localHosts = ['localhost', '127.0.0.1'];

/** Parses the lines. Comments with # are skipped, and roles may be in lower case. */
export function parseHostsFile(lines: readonly HostsLine[]): HostsFileResult {
  const counts = new Map<RoleName, number>();
  const processes: HostsProcess[] = [];
  const mistakes: Mistake[] = [];
  for (const { text, lineNumber } of lines) {
    const words = text.replace(/#.*$/, '').trim().split(/\s+/);
    if (words[0] === '') continue;
    const addMistake = (reason: string | null): void => {
      if (reason !== null) mistakes.push({ lineNumber, reason: encodingProblem(words.join(' ')) ?? reason });
    };
    const [next] = roleNames.filter((role) => !counts.has(role));
    if (next === undefined || (mistakes.length > 0 && parseRoleName(words) === null)) {
      addMistake(addProcess(processes, words, lineNumber));
    } else if (parseRoleName(words) === null) {
      addMistake(`expected the number of ${next.toLowerCase()}, as in "${next} 3", found "${words.join(' ')}"`);
    } else addMistake(addRoleCount(counts, next, words));
    const surplus = surplusReason(processes);
    addMistake(surplus);
    if (surplus !== null) break;
  }
  const missing = roleNames.find((name) => !counts.has(name));
  if (mistakes.length === 0 && missing !== undefined) {
    mistakes.push({
      lineNumber: null,
      reason: `the number of ${missing.toLowerCase()} is missing. Add a line such as "${missing} 1"`,
    });
  }
  if (mistakes.length > 0) return { ok: false, mistakes };
  const [proposers = 0, acceptors = 0, learners = 0] = roleNames.map((name) => counts.get(name));
  const hosts = { proposers, acceptors, learners, processes };
  const misfit = roleCountMistake(hosts);
  return misfit === null ? { ok: true, hosts } : { ok: false, mistakes: [misfit] };
}

/** Says that the list has too many clients, or more other nodes than the roles can have. Otherwise returns null. */
function surplusReason(processes: readonly HostsProcess[]): string | null {
  const clients = processes.filter(({ isClient }) => isClient).length;
  if (clients > nodesPerRoleMax) return `a file can list at most ${nodesPerRoleMax} clients, and this one has more`;
  if (processes.length - clients <= roleNames.length * nodesPerRoleMax) return null;
  return `a file can list at most ${nodesPerRoleMax} nodes for each role, and this one has more`;
}

/**
 * Checks that the role counts at the top of hosts.txt add up to the number of consensus nodes (lines ending in `con`).
 * Also checks that these lines come before the client lines.
 */
function roleCountMistake({ proposers, acceptors, learners, processes }: HostsFile): Mistake | null {
  const late = processes.find(({ isClient }, index) => !isClient && processes[index - 1]?.isClient === true);
  if (late !== undefined) {
    return {
      lineNumber: late.lineNumber,
      reason:
        'this line lists a proposer, acceptor or learner after a client. ' +
        'Move the clients (the lines that end in "cli") to the end of the list',
    };
  }
  const nodes = processes.filter(({ isClient }) => !isClient).length;
  const seats = proposers + acceptors + learners;
  if (nodes === seats) return null;
  // If the file lists too many nodes, report the line of the first extra one. If too few, report the last node's line.
  const lineNumber = processes[Math.min(seats, nodes - 1)]?.lineNumber ?? null;
  return {
    lineNumber,
    reason:
      `the counts PROPOSERS, ACCEPTORS and LEARNERS add up to ${seats}, but the file lists ` +
      `${formatQuantity(nodes, 'node')} for these roles. Write one line for each node, such as "localhost 10000 con"`,
  };
}

const parseRoleName = ([word = '']: readonly string[]): RoleName | null =>
  roleNames.find((role) => role === word.toUpperCase()) ?? null;

/**
 * Parses a line such as "acceptors 3" into `counts`. Returns an error text or null.
 *
 * An invalid count is stored too. This avoids a second error, which would say that the line is missing.
 */
function addRoleCount(counts: Map<RoleName, number>, next: RoleName, words: readonly string[]): string | null {
  const role = parseRoleName(words) ?? next;
  const [, count = '', ...rest] = words;
  if (counts.has(role))
    return `expected the number of ${next.toLowerCase()}, as in "${next} 3", found a second ${role} line`;
  counts.set(role, Number(count));
  if (!/^\d{1,4}$/.test(count) || rest.length > 0) {
    return `expected the number of ${role.toLowerCase()}, as in "${role} 3", found "${words.join(' ')}"`;
  }
  if (Number(count) > nodesPerRoleMax) return `the number of ${role} can be at most ${nodesPerRoleMax}, found ${count}`;
  return Number(count) < 1 ? `the number of ${role} must be at least 1, found ${count}` : null;
}

function addProcess(processes: HostsProcess[], words: readonly string[], lineNumber: number): string | null {
  const [host = '', port = '', kind = '', ...rest] = words;
  if (words.length < 3 || rest.length > 0 || !isHost(host) || !['con', 'cli'].includes(kind.toLowerCase())) {
    const expected = 'a host, a port, and then "con" for a consensus node or "cli" for a client';
    return `expected ${expected}, found "${words.join(' ')}". A valid line is "localhost 10000 con"`;
  }
  if (!localHosts.includes(host))
    return `all nodes run on this computer, so the host must be localhost or 127.0.0.1, not "${host}"`;
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535) {
    return `expected a port from 1 to 65535, found "${port}"`;
  }
  const twin = processes.find((other) => other.port === Number(port));
  if (twin !== undefined) return `port ${port} is already used in line ${twin.lineNumber}; choose another port`;
  const isClient = kind.toLowerCase() === 'cli';
  processes.push({ port: Number(port), isClient, lineNumber });
  return null;
}
