/**
 * Works out what kind of file the user gave, from the file's name and content. For a known but unsupported kind, such
 * as a Python script, returns advice on what to do instead.
 */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { shellQuoted } from '../../views/words/words.js';
import { parseReplicaLine } from './config-file.js';
import { presetOfCourseScript } from './other-commands.js';
import { isJsonConf, isPaxosConf } from './paxos-conf.js';
import { fileAndLine } from '../shapes/problem.js';
import { ownCommand } from '../../system/own-command.js';

type FileKind = 'yaml' | 'run script' | 'hosts' | 'config' | 'groups';

/** The kind of a file. For an unsupported file, `reason` is the error message, which begins with the file's name. */
type RecognisedFile = { readonly kind: FileKind } | { readonly kind: 'other'; readonly reason: string };

export const hasPresetExtension = (file: string): boolean => /\.(?:ya?ml|json)$/i.test(file);

/** Recognises a file by its content and its name. */
export function recogniseFile(file: string, text: string): RecognisedFile {
  const stranger = unsupportedFileReason(file, text);
  if (stranger !== null) return { kind: 'other', reason: stranger };
  if (isJsonConf(text)) return { kind: 'other', reason: pythonCourseReason(file) };
  if (hasPresetExtension(file)) return { kind: 'yaml' };
  const kind = fileKindByContent(text);
  if (/\.sh$/i.test(file) || kind === 'run script') return { kind: 'run script' };
  if (kind !== null) return { kind };
  if (/(?:^|[\\/])config[^\\/]*\.txt$/i.test(file)) return { kind: 'config' };
  return { kind: /\.txt$/i.test(file) ? 'hosts' : 'yaml' };
}

/** Returns an error message if we recognise the file as another kind than `wanted`. An unrecognised file gives null. */
export function wrongFileKindReason(wanted: 'config' | 'groups', file: string, text: string): string | null {
  const stranger = unsupportedFileReason(file, text);
  if (stranger !== null) return stranger;
  const kind = fileKindByContent(text) ?? (/^title\s*:/m.test(text) ? 'yaml' : null);
  if (kind === null || kind === wanted) return null;
  const name = shellQuoted([file]);
  const what = {
    config: `lists the addresses of replicas. To start a replica, run: ${ownCommand} replica --id 0 --config ${name}`,
    groups: `lists multicast addresses. To start a node that uses them, run: ${ownCommand} course acceptor 1 ${name}`,
    hosts: `lists the nodes of a whole cluster. To start them all, run: ${ownCommand} ${name}`,
    yaml: `is a preset. To start its whole cluster, run: ${ownCommand} ${name}`,
    'run script': `is a shell script that starts a cluster. To start that cluster, run: ${ownCommand} ${name}`,
  };
  return `${file}: wrong kind of file for this command. The file ${what[kind]}`;
}

function fileKindByContent(text: string): Exclude<FileKind, 'yaml'> | null {
  if (/^#!|\b(?:con|cli)driver\.py\b/.test(text)) return 'run script';
  if (isPaxosConf(text)) return 'groups';
  const [first = ''] = text.split('\n').flatMap((line) => line.replace(/#.*$/, '').trim() || []);
  if (/^(?:PROPOSERS|ACCEPTORS|LEARNERS)\b(?!\s*:)/i.test(first)) return 'hosts';
  const replica = parseReplicaLine(first);
  return replica !== null && /^[a-z\d][a-z\d.-]*$/.test(replica.host) && /^\d+$/.test(replica.port) ? 'config' : null;
}

const libPaxosConfigPattern = /^[ \t]*(?:replica|acceptor|proposer|a|p)[ \t]+\d+[ \t]+\d+\.\d+\.\d+\.\d+[ \t]+(\d+)/im;

/** Says which command opens the file, if its text begins like a recording. Otherwise returns null. */
export const recordingAdvice = (file: string, text: string): string | null =>
  /^\s*\{[^\n]*"kind"\s*:\s*"run"/.test(text)
    ? `this is a recording; open it with "${ownCommand} replay ${shellQuoted([file])}"`
    : null;

/**
 * Returns an error message if the file is of a known kind that cannot be used here, such as a recording. Otherwise
 * returns null.
 */
function unsupportedFileReason(file: string, text: string): string | null {
  const name = shellQuoted([file]);
  const advice = recordingAdvice(file, text);
  if (advice !== null) return `${file}: ${advice}`;
  if (/^(?:[ \t]*(?:#.*|format \d+)?\n)*cluster\s/.test(text)) {
    return (
      `${file}: this file is a scenario (a list of steps). Run it with "${ownCommand} scenario ${name}", ` +
      `or step through it with "${ownCommand} play ${name}"`
    );
  }
  const replica = libPaxosConfigPattern.exec(text);
  if (replica !== null) {
    const place = fileAndLine(file, text.slice(0, replica.index).split('\n').length);
    const instead = configFileAdvice(`localhost ${replica[1]}`);
    return `${place}: "${replica[0].trim()}" is a setting for another program (LibPaxos). ${instead}`;
  }
  const setting = otherPaxosConfigPattern.exec(text);
  if (setting !== null && !isPaxosConf(text)) {
    const place = fileAndLine(file, text.slice(0, setting.index).split('\n').length);
    const instead = configFileAdvice('localhost 10000');
    return `${place}: "${setting[0].trim()}" is a setting for another Paxos program. ${instead}`;
  }
  return unsupportedProgramReason(file, text) ?? unsupportedCourseScriptReason(file, text);
}

const configFileAdvice = (exampleLine: string): string =>
  `paxos-tui cannot read this file. Write a config.txt instead, with one line per replica, such as "${exampleLine}"`;

/**
 * Matches a node's line in the configuration files of other Paxos implementations, such as `acceptor.1=localhost` or
 * `acceptor 0 00:24:81:b4:1c:49`.
 */
const otherPaxosConfigPattern = /^[ \t]*(?:acceptor|proposer|replica)(?:\.\d+[ \t]*=|[ \t]+\d+[ \t]+[\w-]+[:.]).*/im;

/** Returns an error text with advice if the file is a program or a notebook. Returns null for other files. */
function unsupportedProgramReason(file: string, text: string): string | null {
  if (/\.ipynb$/i.test(file))
    return `${file}: paxos-tui cannot open Jupyter notebooks. To try out Paxos step by step, run "${ownCommand} play"`;
  if (/^export (?:const|function|default) /m.test(text))
    return (
      `${file}: expected a file that describes a cluster, found JavaScript. ` +
      `To run it as a protocol, give it the ending .mjs, as in "${ownCommand} mine.mjs"`
    );
  if (!/\.py$/i.test(file) && !/^#!.*\bpython/.test(text)) return null;
  const name = /[^\\/]*$/.exec(file)?.[0] ?? '';
  const advice = {
    'condriver.py': `Give paxos-tui the shell script that starts this program, as in "${ownCommand} run.sh"`,
    'clidriver.py': `Give paxos-tui the shell script that starts this program, as in "${ownCommand} run.sh"`,
    'driver.py': `Give paxos-tui the config file with the list of replicas instead, as in "${ownCommand} config.txt"`,
    'manual_replica.py': `To start a replica, run "${ownCommand} replica --id 0 --config config.txt"`,
    'manual_server.py': `To start a replica, run "${ownCommand} replica --id 0 --config config.txt"`,
    'manual_client.py': `To start a client, run "${ownCommand} client --config config.txt"`,
  }[name];
  const other =
    'If the program reads and prints messages as lines of JSON, ' +
    `test it with "${ownCommand} host --bin ${shellQuoted([file])} -w echo"`;
  return `${file}: expected a file that describes a cluster, found a Python program. ${advice ?? other}`;
}

/**
 * If the file is a shell script from the university course in docs/multicast.md, returns advice on how to run it. We
 * cannot load these scripts as presets. Returns null for other files.
 */
function unsupportedCourseScriptReason(file: string, text: string): string | null {
  if (!/\.sh$/i.test(file) || /\b(?:con|cli)driver\.py\b/.test(text)) return null;
  const role = /(?:^|[\\/])(acceptor|proposer|learner|learn|client)\.sh$/.exec(file)?.[1];
  if (role !== undefined) {
    return (
      `${file}: this script starts one ${role}, not a whole cluster. ` +
      `Run the script directly, as in "./${role}.sh 1 /path/to/paxos.conf"`
    );
  }
  if (!/(?:^|[\s/])(?:acceptor|learner)\.sh\s+\S/m.test(text)) return null;
  const folderPath = path.join(path.dirname(file), 'paxos');
  const folder = shellQuoted([folderPath]);
  return [
    `${file}: paxos-tui cannot open this script, but you can run the script with bash`,
    hasFiles(folderPath)
      ? `to test the programs in the folder "${folderPath}", run "${ownCommand} host --course ${folder}"`
      : `to prepare, run "${ownCommand} course-kit ${folder}". This creates the node programs in that folder`,
    `to start the script, run "bash ${shellQuoted([file])} ${folder} 100". ` +
      "The course's scripts take that folder and a count of values",
    'for a preset of this course, which takes neither nodes nor loss from your script, ' +
      `run "${ownCommand} ${presetOfCourseScript(file)}"`,
  ].join('\n');
}

function hasFiles(folder: string): boolean {
  try {
    return readdirSync(folder).length > 0;
  } catch {
    // The advised `course-kit` creates a missing folder, and explains any other problem.
    return false;
  }
}

/** For the files of the course's 2025 edition, whose nodes start as `main.py -r ROLE` and find their groups in JSON. */
export const pythonCourseReason = (file: string): string =>
  `${file}: this file belongs to your own atomic broadcast; test that with "${ownCommand} host --course FOLDER", ` +
  `where FOLDER contains src/main.py, or watch the built-in one with "${ownCommand} multicast"`;
