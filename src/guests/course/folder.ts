/**
 * Reads the folder of a course submission (a student's Paxos implementation). Finds the programs to start, or reports
 * what is missing.
 */
import {
  constants,
  copyFileSync,
  cpSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import path from 'node:path';
import { accessRefusal, isFile, lookAt } from '../../system/look-at.js';
import { fileBytesMax, readUserBytes, readUserFile } from '../../system/user-file.js';
import { commentBeforeUndecodable, undecodableLineIn, undecodableReason } from '../../system/user-text.js';
import { basename, join, relative } from 'node:path';
import type { GroupName } from '../../paxos/settings/groups.js';
import { formatList } from '../../views/words/words.js';
import { firstLineProblem, isExecutable, notExecutableWarning, subfolderHint } from '../hosted.js';
import {
  defaultConf,
  fixedConfPath,
  missingRoles,
  pythonConventions,
  pythonMainPath,
  shellScriptConventions,
} from './conf.js';
import type { CoursePlan } from './plan.js';
import { ownCommand } from '../../system/own-command.js';
import { isJsonConf } from '../../preset/foreign/paxos-conf.js';

type CourseFolder = Pick<CoursePlan, 'name' | 'folder' | 'conventions' | 'remarks'>;

type CourseFolderResult = ({ readonly ok: true } & CourseFolder) | { readonly ok: false; readonly reason: string };

/** Names of the scripts. Editions of the course use different names for the learner's script. */
const scriptNamesByGroup: { readonly [Name in GroupName]: readonly string[] } = {
  clients: ['client.sh'],
  proposers: ['proposer.sh'],
  acceptors: ['acceptor.sh'],
  learners: ['learner.sh', 'learn.sh'],
};

/**
 * Reads a submission's folder. `config` is the path of the submission's paxos.conf; pass null to search the folder and
 * its parent.
 */
export function readCourseFolder(folder: string, config: string | null): CourseFolderResult {
  const { stats, refusal } = lookAt(folder);
  if (stats === null) return failureResult(`${folder}: ${refusal ?? 'there is no such folder'}`);
  if (!stats.isDirectory())
    return failureResult(
      `${folder}: expected a folder with scripts such as acceptor.sh, found a file. ` +
        `To test a single program, use "${ownCommand} host --bin" or "${ownCommand} grade -w"`,
    );
  const closed = accessRefusal(folder, constants.R_OK | constants.X_OK);
  if (closed !== null) return failureResult(`${folder}: ${closed}`);
  const configRefusal = config === null ? null : lookAt(config).refusal;
  if (configRefusal !== null) return failureResult(`${config}: ${configRefusal}`);
  const whole = path.resolve(folder);
  const place = { ok: true, name: path.basename(whole), folder: whole } as const;
  const found = Object.entries(scriptNamesByGroup).map(([role, candidates]) => {
    const name = candidates.find((each) => isFile(path.join(folder, each)));
    return [role, name ?? null] as const;
  });
  const missing = found.flatMap(([role, name]) =>
    name === null ? scriptNamesByGroup[role as GroupName].slice(0, 1) : [],
  );
  if (missing.length === found.length && isFile(path.join(folder, pythonMainPath))) {
    const file = config ?? path.join(folder, fixedConfPath);
    const read = isFile(file) ? readUserFile(file, fileBytesMax.courseSettings) : null;
    if (read?.ok === false) return failureResult(`${file}: ${read.reason}`);
    const conf = read?.text ?? null;
    if (conf !== null && isJsonConf(conf)) return { ...place, conventions: pythonConventions(conf), remarks: [] };
    const remarks = undecodableRemarks(file, conf ?? '');
    if (config === null) return { ...place, conventions: pythonConventions(null), remarks };
    return failureResult(
      remarks[0] ?? `${config}: expected JSON with "clients", "proposers", "acceptors" and "learners"`,
    );
  }
  const deadLink = missing.find((name) => isBrokenSymlink(path.join(folder, name)));
  if (deadLink !== undefined)
    return failureResult(`${path.join(folder, deadLink)}: this symbolic link points to a file that does not exist`);
  if (missing.length > 0)
    return failureResult(`${folder}: cannot find ${formatList(missing)}${subfolderHint(folder, missing)}`);
  const scripts = Object.fromEntries(found) as { readonly [Name in GroupName]: string };
  for (const name of Object.values(scripts)) {
    const file = path.join(folder, name);
    const problem = firstLineProblem(file);
    if (problem !== null) return failureResult(`${file}: ${problem}`);
  }
  const notExecutable = Object.values(scripts).filter((name) => !isExecutable(path.join(folder, name)));
  const withWindowsLines = Object.values(scripts).filter((name) => {
    const read = readUserBytes(path.join(folder, name), fileBytesMax.courseSettings);
    return read.ok && read.bytes.includes('\r\n');
  });
  const conf = readConf(folder, config);
  if (!conf.ok) return conf;
  const remarks = [
    ...conf.remarks,
    ...(notExecutable.length === 0 ? [] : [notExecutableWarning(notExecutable)]),
    ...(withWindowsLines.length === 0
      ? []
      : [`${formatList(withWindowsLines)} ${withWindowsLines.length === 1 ? 'has' : 'have'} ${windowsLineEndsText}`]),
  ];
  return { ...place, conventions: shellScriptConventions(scripts, conf.text), remarks };
}

const failureResult = (reason: string) => ({ ok: false, reason }) as const;

const isBrokenSymlink = (file: string): boolean =>
  lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() === true && linkTargetOf(file) === null;

const windowsLineEndsText =
  'Windows line endings, which can break a shell script. Save your scripts with Unix line endings (LF)';

/**
 * Finds configuration files under other names than paxos.conf, such as config.txt. A file qualifies if it has an
 * address line for each role.
 */
const findConfFiles = (folder: string): readonly string[] =>
  readdirSync(folder)
    .filter((name) => /conf|cfg/i.test(name))
    .map((name) => path.join(folder, name))
    .filter(isFile)
    .filter((file) => {
      const read = readUserFile(file, confBytesMax);
      return read.ok && missingRoles(read.text).length === 0;
    });

const confBytesMax = 100_000;

type ConfResult =
  | { readonly ok: true; readonly text: string; readonly remarks: readonly string[] }
  | { readonly ok: false; readonly reason: string };

function readConf(folder: string, config: string | null): ConfResult {
  const usual = [path.join(folder, 'paxos.conf'), ...findConfFiles(folder), path.join(folder, '..', 'paxos.conf')];
  const file = config ?? usual.find(isFile);
  if (file === undefined) return { ok: true, text: defaultConf, remarks: [] };
  if (!isFile(file)) return failureResult(`${file}: there is no such file`);
  const read = readUserFile(file, fileBytesMax.courseSettings);
  if (!read.ok) return failureResult(`${file}: ${read.reason}`);
  const { text } = read;
  const remarks = undecodableRemarks(file, text);
  const missing = missingRoles(text);
  // Other lines may be settings of the programs, so they are passed on.
  if (missing.length === 0) return { ok: true, text, remarks };
  const expected = `expected a line for each role, such as "${missing[0]} 239.0.0.1 6000"`;
  return failureResult(remarks[0] ?? `${file}: ${expected}; found no line for ${formatList(missing)}`);
}

/** Names the first line that has undecodable bytes outside a comment, if there is one. */
function undecodableRemarks(file: string, text: string): readonly string[] {
  const line = undecodableLineIn(text, commentBeforeUndecodable);
  return line === null ? [] : [`${file}:${line}: ${undecodableReason}`];
}

/**
 * Copies a submission, so that its programs cannot change the original. For a symbolic link, the target matters:
 *
 * - Inside the submission: the new link points into the copy.
 * - A file outside: the file is copied.
 * - A folder outside: the new link points to the same folder.
 */
export function copyFolder(folder: string, destination: string): void {
  const root = realpathSync(folder);
  const filter = (source: string, copy: string): boolean => {
    if (basename(source) === '.git') return false;
    if (!lstatSync(source).isSymbolicLink()) return true;
    const target = linkTargetOf(source);
    const inside = target === null ? '..' : relative(root, target);
    if (target === null) symlinkSync(readlinkSync(source), copy);
    else if (!inside.startsWith('..')) symlinkSync(join(destination, inside), copy);
    else if (statSync(target).isFile()) copyFileSync(target, copy);
    else symlinkSync(target, copy);
    return false;
  };
  cpSync(root, destination, { recursive: true, filter });
}

/** Returns the target of a symbolic link, or null if the link is broken. */
function linkTargetOf(link: string): string | null {
  try {
    return realpathSync(link);
  } catch {
    return null;
  }
}
