/** Parses the arguments of a course program: ROLE ID CONFIG [OPTION...]. Environment variables can set options, too. */
import { idsPerGroup } from '../../../paxos/settings/groups.js';
import { isIpv4 } from '../../../preset/foreign/paxos-conf.js';
import { quote } from '../../../preset/shapes/problem.js';
import { isSeedText, seedMax } from '../../../system/seed.js';
import { didYouMean } from '../../../views/words/nearest.js';
import { sentenceLevels } from '../../../views/sentences/sentence.js';
import { parseRatioText } from '../../../cli/basics/ratio.js';

const courseRoles = ['client', 'proposer', 'acceptor', 'learner'] as const;
export type CourseRole = (typeof courseRoles)[number];

export type CourseOptions = {
  readonly role: CourseRole;
  /** Id within the role, from 1. */
  readonly id: number;
  readonly configFile: string;
  readonly logLevel: (typeof sentenceLevels)[number];
  readonly acceptorsMax: number;
  /** Address of the network interface. If null, the address comes from the configuration file. */
  readonly interface: string | null;
  readonly timeToLive: number | null;
  readonly lossRatio: number;
  /** Seed for the random number generator. If null, we pick a seed at random. */
  readonly seed: number | null;
  /**
   * A name that tells this run apart from others on the same network. If null, runs are told apart by their multicast
   * groups.
   */
  readonly runName: string | null;
  /** The file to which a learner writes its values. Null: standard output. */
  readonly outputFile: string | null;
};

type CourseArgumentsResult =
  | { readonly ok: true; readonly options: CourseOptions }
  | { readonly ok: false; readonly reason: string }
  /** The user asked for help. */
  | { readonly ok: 'help'; readonly role: CourseRole | null };

type CourseFlag = {
  /**
   * The environment variable that can also set this option. Null if each process needs its own value, since the
   * processes usually share one environment.
   */
  readonly environmentVariable: string | null;
  readonly placeholder: string;
  readonly about: string;
  readonly expected: string;
  readonly isValid: (text: string) => boolean;
};

const isWholeNumber = (from: number, to: number) => (text: string) =>
  /^\d{1,10}$/.test(text) && Number(text) >= from && Number(text) <= to;

const idMax = idsPerGroup - 1;

const courseFlags = {
  'log-level': {
    environmentVariable: 'PAXOS_LOG',
    placeholder: 'LEVEL',
    about: 'how much to print on standard error: debug, info, warning (default) or error',
    expected: `one of ${sentenceLevels.join(', ')}`,
    isValid: (text) => sentenceLevels.some((level) => level === text.toLowerCase()),
  },
  acceptors: {
    environmentVariable: 'PAXOS_ACCEPTORS',
    placeholder: 'N',
    about: 'number of acceptors; more than half of them are a quorum (default: 3)',
    expected: `a whole number from 1 to ${idMax}`,
    isValid: isWholeNumber(1, idMax),
  },
  interface: {
    environmentVariable: 'PAXOS_INTERFACE',
    placeholder: 'ADDRESS',
    about: 'IPv4 address of the network interface (default: from CONFIG, or 127.0.0.1)',
    expected: 'the IPv4 address of an interface, such as 127.0.0.1',
    isValid: isIpv4,
  },
  ttl: {
    environmentVariable: 'PAXOS_TTL',
    placeholder: 'N',
    about: 'how far messages travel: 0 = this machine, 1 = the local network (default: 1, or 0 on loopback)',
    expected: 'a whole number from 0 to 255',
    isValid: isWholeNumber(0, 255),
  },
  loss: {
    environmentVariable: 'PAXOS_LOSS',
    placeholder: 'RATIO',
    about: 'fraction of received messages to drop, such as 10%',
    expected: 'a ratio from 0 to 1, or from 0% to 100%',
    isValid: (text) => parseRatioText(text) !== null,
  },
  seed: {
    environmentVariable: 'PAXOS_SEED',
    placeholder: 'NUMBER',
    about: 'seed for the random numbers that decide message loss and timeouts',
    expected: `a whole number from 0 to ${seedMax}`,
    isValid: isSeedText,
  },
  run: {
    environmentVariable: 'PAXOS_RUN',
    placeholder: 'NAME',
    about: 'name of the run; give all processes the same name (default: derived from the addresses in CONFIG)',
    expected: 'a name of up to 100 characters',
    isValid: (text) => text.length > 0 && text.length <= 100,
  },
  out: {
    environmentVariable: null,
    placeholder: 'FILE',
    about: 'for learners: append the learned values to this file instead of printing them',
    expected: 'a file',
    isValid: (text) => text !== '',
  },
} as const satisfies { readonly [name: string]: CourseFlag };

type FlagName = keyof typeof courseFlags;
const flagNames = Object.keys(courseFlags) as readonly FlagName[];

export function parseCourseArguments(
  [roleWord, ...words]: readonly string[],
  environment: { readonly [variable: string]: string | undefined },
): CourseArgumentsResult {
  const role = courseRoles.find((known) => known === roleWord) ?? null;
  if ([roleWord, ...words].some((word) => word === '--help' || word === '-h')) return { ok: 'help', role };
  if (role === null) {
    const guess = didYouMean(roleWord ?? '', courseRoles);
    return { ok: false, reason: `expected a role (${courseRoles.join(', ')}), found ${quote(roleWord)}${guess}` };
  }
  const given = new Map<FlagName, string>();
  for (const name of flagNames) {
    const { environmentVariable: variable } = courseFlags[name];
    const value = variable === null ? '' : environment[variable];
    if (variable === null || value === undefined || value === '') continue;
    const mistake = flagProblem(variable, name, value);
    if (mistake !== null) return { ok: false, reason: mistake };
    given.set(name, value);
  }
  const plain: string[] = [];
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    if (!word.startsWith('--')) {
      plain.push(word);
      continue;
    }
    const [, text = '', joined] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    const name = flagNames.find((known) => known === text);
    if (name === undefined) return { ok: false, reason: `there is no option --${text}${didYouMean(text, flagNames)}` };
    const mistake = flagProblem(`--${name}`, name, joined ?? words[++index]);
    if (mistake !== null) return { ok: false, reason: mistake };
    given.set(name, joined ?? words[index] ?? '');
  }
  return buildCourseOptions(role, plain, given);
}

function flagProblem(place: string, name: FlagName, value: string | undefined): string | null {
  const { expected, isValid } = courseFlags[name];
  return value !== undefined && isValid(value) ? null : `${place}: expected ${expected}, found ${quote(value)}`;
}

function buildCourseOptions(
  role: CourseRole,
  plain: readonly string[],
  given: ReadonlyMap<FlagName, string>,
): CourseArgumentsResult {
  const [id = '', configFile, ...rest] = plain;
  if (configFile === undefined || rest.length > 0) {
    const example = `./${role}.sh 1 /path/to/paxos.conf`;
    return {
      ok: false,
      reason: `expected an id and a config file, as in ${example}, found ${quote(plain.join(' ') || null)}`,
    };
  }
  if (!isWholeNumber(1, idMax)(id))
    return { ok: false, reason: `expected an id from 1 to ${idMax}, found ${quote(id)}` };
  const acceptorsMax = Number(given.get('acceptors') ?? 3);
  if (role === 'acceptor' && Number(id) > acceptorsMax) {
    const advice = `To allow more, start every process with --acceptors ${id}`;
    return {
      ok: false,
      reason: `there is no acceptor ${id}: acceptor ids go from 1 to ${acceptorsMax}. ${advice}`,
    };
  }
  if (role !== 'learner' && given.has('out')) return { ok: false, reason: '--out works only for learners' };
  const ttl = given.get('ttl');
  const seed = given.get('seed');
  const level = given.get('log-level')?.toLowerCase();
  return {
    ok: true,
    options: {
      role,
      id: Number(id),
      configFile,
      logLevel: sentenceLevels.find((known) => known === level) ?? 'warning',
      acceptorsMax,
      interface: given.get('interface') ?? null,
      timeToLive: ttl === undefined ? null : Number(ttl),
      lossRatio: parseRatioText(given.get('loss') ?? '0') ?? 0,
      seed: seed === undefined ? null : Number(seed),
      runName: given.get('run') ?? null,
      outputFile: given.get('out') ?? null,
    },
  };
}

export function courseHelp(role: CourseRole | null): string {
  const flags = flagNames
    .filter((name) => name !== 'out' || role === null || role === 'learner')
    .map((name) => {
      const { placeholder, about, environmentVariable: variable } = courseFlags[name];
      return `  ${`--${name} ${placeholder}`.padEnd(20)} ${about}${variable === null ? '' : ` [or set ${variable}]`}\n`;
    });
  const call = role === null ? 'ROLE ID CONFIG' : `./${role}.sh ID CONFIG`;
  const legend = 'The names in brackets, such as PAXOS_LOSS, are environment variables.\n';
  return `usage: ${call} [OPTION...]\n\n${roleDescriptions[role ?? 'all']}\n\n${flags.join('')}\n${legend}`;
}

const roleDescriptions: { readonly [name in CourseRole | 'all']: string } = {
  all: `Runs one process of an atomic broadcast. ROLE is one of: ${courseRoles.join(', ')}.`,
  client: 'Submits each line of standard input as a value. Runs until you stop it, even after the input ends.',
  proposer: 'Proposes values if it is the leader. Otherwise it waits, ready to take over. Runs until you stop it.',
  acceptor:
    'Accepts or rejects proposals. The acceptor has no disk, so a restart erases its promises. The other ' +
    'nodes detect the restart and ignore its votes.',
  learner: 'Prints the learned values, one per line. All learners print them in the same order.',
};
