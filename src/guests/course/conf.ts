/**
 * How to start and configure the Paxos programs that students write for a university course. This differs between
 * editions of the course. Most editions have one shell script per role. In the 2025 edition, programs are started with
 * `python3 src/main.py -r ROLE -p ID` and read their configuration from a fixed path.
 */
import { type GroupName, groupNames } from '../../paxos/settings/groups.js';
import type { ProgramAddress } from './frames.js';

/** The configuration for a folder without a paxos.conf. */
export const defaultConf = [
  'clients   239.0.0.1 5000',
  'proposers 239.0.0.1 6000',
  'acceptors 239.0.0.1 7000',
  'learners  239.0.0.1 8000',
  '',
].join('\n');

/** The indentation has no line breaks, since many blank lines would then take quadratic time. */
const roleLinePattern =
  /^([^\S\r\n\u2028\u2029]*(client|proposer|acceptor|learner)s?[\s=]+)\d+\.\d+\.\d+\.\d+([\s:]+)\d+/gim;

/** Returns the roles that lack an address line in the paxos.conf `text`. */
export function missingRoles(text: string): readonly GroupName[] {
  const found = [...text.matchAll(roleLinePattern)].map(([, , role]) => `${role?.toLowerCase()}s`);
  return groupNames.filter((name) => !found.includes(name));
}

/**
 * Replaces the addresses and ports in the text of a paxos.conf. Keeps everything else, even spaces, since some programs
 * parse the file strictly.
 */
export const confWithAddresses = (text: string, { group, ports }: Pick<ProgramAddress, 'group' | 'ports'>): string =>
  text.replace(roleLinePattern, (_line, before: string, role: string, between: string) => {
    const name = groupNames.find((each) => each === `${role.toLowerCase()}s`);
    return `${before}${group}${between}${name === undefined ? '' : ports[name]}`;
  });

type GroupAddress = Pick<ProgramAddress, 'group' | 'ports'>;

export type ProgramConventions = {
  /**
   * Returns the command that the course's test harness uses to start a program. `conf` is the path of the program's
   * configuration file.
   */
  readonly startCommand: (role: GroupName, id: number, conf: string) => readonly string[];
  /** Returns a program's name, as shown to the user. */
  readonly programNameOf: (role: GroupName) => string;
  /**
   * Where a program expects its configuration file, relative to the program's folder. Null if the path is passed as an
   * argument instead.
   */
  readonly fixedConfPath: string | null;
  readonly confTextFor: (address: GroupAddress, acceptorsMax: number) => string;
  /**
   * Returns the text that the course's test harness passes to `pkill` to stop a program. The command line of each of
   * the program's processes must contain this text.
   */
  readonly pkillPattern: (conf: string) => string;
  readonly clientListenGroup: GroupName;
  /** Scripts that must be executable. */
  readonly scripts: readonly string[];
};

type ScriptNames = { readonly [Name in GroupName]: string };

/** Returns the conventions for submissions that start each role with a shell script. `conf` is paxos.conf's text. */
export const shellScriptConventions = (scripts: ScriptNames, conf: string): ProgramConventions => ({
  startCommand: (role, id, path) => [`./${scripts[role]}`, String(id), path],
  programNameOf: (role) => scripts[role],
  fixedConfPath: null,
  confTextFor: (address) => confWithAddresses(conf, address),
  pkillPattern: (path) => path,
  clientListenGroup: 'clients',
  scripts: Object.values(scripts),
});

export const pythonMainPath = 'src/main.py';
export const fixedConfPath = 'logs/config.json';

/**
 * Returns how to start and configure programs of the course's 2025 edition. `conf` is the text of the student's JSON
 * configuration file, or null. Students often have no such file, since the course's test harness generates it.
 */
export function pythonConventions(conf: string | null): ProgramConventions {
  const started = (role: GroupName): string => `${pythonMainPath} -r ${role.slice(0, -1)}`;
  return {
    startCommand: (role, id) => ['python3', ...started(role).split(' '), '-p', String(id)],
    programNameOf: started,
    fixedConfPath,
    confTextFor: (address, acceptorsMax) => jsonConfWithAddresses(conf, address, acceptorsMax),
    pkillPattern: () => `python3 ${pythonMainPath}`,
    // In the 2025 course, clients listen to the learners' group, to measure how soon a value is learned.
    clientListenGroup: 'learners',
    scripts: [],
  };
}

/**
 * Puts the multicast group and ports into a submission's JSON configuration. Does not add or remove the field `n` (the
 * number of acceptors): some programs need it, and others fail if it is present.
 */
function jsonConfWithAddresses(conf: string | null, { group, ports }: GroupAddress, acceptorsMax: number): string {
  const known = conf === null ? { n: '' } : (JSON.parse(conf) as { readonly [name: string]: unknown });
  const roles = groupNames.map((name) => [name, { ip: group, port: ports[name] }]);
  const number = 'n' in known ? { n: String(acceptorsMax) } : {};
  return `${JSON.stringify({ ...known, ...number, ...Object.fromEntries(roles) }, null, 2)}\n`;
}
