/**
 * The conventions of each edition of the course: how its programs are started, and how they receive their
 * configuration. Most editions have a script for each role. In the edition of 2025, programs read a configuration file
 * at a fixed path, and are started with `python3 src/main.py -r ROLE -p ID`.
 */
import { type GroupName, groupNames } from '../paxos/groups.js';
import type { ProgramAddress } from './frames.js';

/** The configuration for a folder without a paxos.conf. */
export const defaultConf = [
  'clients   239.0.0.1 5000',
  'proposers 239.0.0.1 6000',
  'acceptors 239.0.0.1 7000',
  'learners  239.0.0.1 8000',
  '',
].join('\n');

const roleLinePattern = /^(\s*(client|proposer|acceptor|learner)s?[\s=]+)\d+\.\d+\.\d+\.\d+([\s:]+)\d+/gim;

/** Returns the roles for which the text has no line with address and port. */
export function missingRoles(text: string): readonly GroupName[] {
  const found = [...text.matchAll(roleLinePattern)].map(([, , role]) => `${role?.toLowerCase()}s`);
  return groupNames.filter((name) => !found.includes(name));
}

/**
 * Replaces only the addresses and ports in a configuration. All other characters stay, even spaces, since some programs
 * parse the file strictly.
 */
export const confWithAddresses = (text: string, { group, ports }: Pick<ProgramAddress, 'group' | 'ports'>): string =>
  text.replace(roleLinePattern, (_line, before: string, role: string, between: string) => {
    const name = groupNames.find((each) => each === `${role.toLowerCase()}s`);
    return `${before}${group}${between}${name === undefined ? '' : ports[name]}`;
  });

type GroupAddress = Pick<ProgramAddress, 'group' | 'ports'>;

export type ProgramConventions = {
  /** Returns the command with which the harness starts a program. `conf` is the path of the program's configuration. */
  readonly startCommand: (role: GroupName, id: number, conf: string) => readonly string[];
  /** Returns a program's name, as shown to the user. */
  readonly programNameOf: (role: GroupName) => string;
  /**
   * The path at which a program expects its configuration, within the program's folder. Null if the command contains
   * the path.
   */
  readonly fixedConfPath: string | null;
  readonly confTextFor: (address: GroupAddress, acceptorsMax: number) => string;
  /**
   * Returns a text that occurs in the command line of every process of a program. The harness uses this text to find
   * and stop these processes.
   */
  readonly pkillPattern: (conf: string) => string;
  readonly clientListenGroup: GroupName;
  /** Scripts that must be executable. */
  readonly scripts: readonly string[];
};

type ScriptNames = { readonly [Name in GroupName]: string };

/** Returns the conventions for the course edition that uses shell scripts. `conf` is the text of paxos.conf. */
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
 * Returns the conventions of the course's 2025 edition. `conf` is the text of the JSON configuration file, or null if
 * the submission has no such file. The course's harness writes that file.
 */
export function pythonConventions(conf: string | null): ProgramConventions {
  const started = (role: GroupName): string => `${pythonMainPath} -r ${role.slice(0, -1)}`;
  return {
    startCommand: (role, id) => ['python3', ...started(role).split(' '), '-p', String(id)],
    programNameOf: started,
    fixedConfPath,
    confTextFor: (address, acceptorsMax) => jsonConfWithAddresses(conf, address, acceptorsMax),
    pkillPattern: () => `python3 ${pythonMainPath}`,
    // In this edition of the course, clients also listen, so that they can measure how soon a value is learned.
    clientListenGroup: 'learners',
    scripts: [],
  };
}

/**
 * Replaces only the addresses in a JSON configuration. All other fields stay, since some programs need the field `n`
 * (the number of acceptors), and others fail if it is present.
 */
function jsonConfWithAddresses(conf: string | null, { group, ports }: GroupAddress, acceptorsMax: number): string {
  const known = conf === null ? { n: '' } : (JSON.parse(conf) as { readonly [name: string]: unknown });
  const roles = groupNames.map((name) => [name, { ip: group, port: ports[name] }]);
  const number = 'n' in known ? { n: String(acceptorsMax) } : {};
  return `${JSON.stringify({ ...known, ...number, ...Object.fromEntries(roles) }, null, 2)}\n`;
}

/** Whether the text is a JSON object with an address for each role. */
export function isJsonConf(text: string): boolean {
  try {
    const conf: unknown = JSON.parse(text);
    return typeof conf === 'object' && conf !== null && groupNames.every((name) => name in conf);
  } catch {
    return false;
  }
}
