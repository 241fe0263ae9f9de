/** Converts run.sh, hosts.txt, config.txt and paxos.conf to the data of a preset. The preset keeps their ports. */
import type { GroupName } from '../../paxos/settings/groups.js';
import { parseReplicasConfig } from './config-file.js';
import { pythonCourseReason } from './file-kind.js';
import { type HostsFile, type HostsLine, parseHostsFile } from './hosts-file.js';
import { mistakesOfLaunches, readRunScript } from './run-script.js';
import type { Launch } from './script-processes.js';
import {
  type DataPath,
  formatMistakes,
  type Mistake,
  fileAndLine,
  type UncheckedPreset,
  type UncheckedPresetResult,
} from '../shapes/problem.js';
import { readPaxosConf } from './paxos-conf.js';
import { commentBeforeUndecodable, undecodableLineIn, undecodableReason } from '../../system/user-text.js';
import { printable } from '../../views/words/printable.js';
import { formatQuantity } from '../../views/words/words.js';
import type { PresetInput } from '../kind.js';

export function readRunScriptFile(text: string, file: string): UncheckedPresetResult {
  const { hostsLines, launches, faults, mistakes, warnings: passedOver } = readRunScript(text);
  const warnings = withEncodingAsCause(passedOver, text, `a command in this line is ignored: ${undecodableReason}`);
  if (hostsLines.length === 0 && /main\.py\b.*\s(?:-r|--role)\b/.test(text))
    return { ok: false, reason: pythonCourseReason(file) };
  // A line that was not followed may be the cause of a mistake, so it comes first.
  const invalid = (all: readonly Mistake[]): UncheckedPresetResult =>
    invalidFile(
      file,
      withEncodingAsCause(
        [...passedOver.filter((each) => !all.some(({ reason }) => reason === each.reason)), ...all],
        text,
        undecodableReason,
      ),
    );
  if (mistakes.length > 0) return invalid(mistakes);
  if (hostsLines.length === 0) {
    const reason =
      'the script does not write hosts.txt, the file that lists the nodes. ' +
      'Add lines such as: echo "PROPOSERS 1" > hosts.txt';
    return invalid([{ lineNumber: null, reason }]);
  }
  const read = parseHostsFile(hostsLines);
  if (!read.ok) return invalid(read.mistakes);
  const misfits = mistakesOfLaunches(launches, read.hosts, warnings.length === 0);
  if (misfits.length > 0) return invalid(misfits);
  const ofClients = launches
    .toSorted((a, b) => a.id - b.id)
    .flatMap(({ client, lineNumber, atMs }) => (client === null ? [] : [{ ...client, lineNumber, atMs }]));
  const undecodable = ofClients.filter(({ value }) => !value.isWellFormed());
  if (undecodable.length > 0)
    return invalid(undecodable.map(({ lineNumber }) => ({ lineNumber, reason: undecodableReason })));
  const clients = ofClients.map(({ value, proposerIndex, atMs }) => ({
    value,
    proposer: proposerIndex,
    after: `${atMs}ms`,
  }));
  const lastMs = [...ofClients, ...faults].reduce((last, { atMs }) => Math.max(last, atMs), 0);
  const [warning] = warnings;
  const firstWarning = printable(`Line ${warning?.lineNumber}: ${warning?.reason}`).slice(0, 145).toWellFormed();
  const teaches =
    warning === undefined
      ? 'This cluster has the nodes, clients, delays and kills of your script.'
      : `This run does not follow ${formatQuantity(warnings.length, 'line')} of your script. ${firstWarning}`;
  const data: PresetInput<'decrees'> = {
    ...presetOfHostsFile(read.hosts, clients, teaches),
    faults: faults.map(({ atMs, action, id }) => ({ at: `${atMs}ms`, [action]: id })),
    expect: { outcome: 'decided', within: `${Math.min(lastMs + 10_000, hourMs)}ms` },
  };
  const locationOf = ([key, index]: DataPath): string =>
    fileAndLine(
      file,
      (key === 'clients' ? ofClients : key === 'faults' ? faults : [])[Number(index)]?.lineNumber ?? null,
    );
  return validFile(file, { data, locationOf }, [...warnings, ...unusedFlagWarnings(launches)]);
}

/** Gives `reason` to the mistakes in lines that have undecodable bytes outside a comment. */
function withEncodingAsCause(mistakes: readonly Mistake[], text: string, reason: string): readonly Mistake[] {
  const lines = text.split('\n');
  return mistakes.map((mistake) => {
    const line = lines[(mistake.lineNumber ?? 0) - 1] ?? '';
    return undecodableLineIn(line, commentBeforeUndecodable) === null ? mistake : { ...mistake, reason };
  });
}

/** A script that gives one node a flag gives it to all, so one warning is enough. */
function unusedFlagWarnings(launches: readonly Launch[]): readonly Mistake[] {
  const first = launches.find(({ hasFlag }) => hasFlag);
  const reason = `"true" or "false" after a node's id is ignored: the nodes of paxos-tui have no such switch`;
  return first === undefined ? [] : [{ lineNumber: first.lineNumber, reason }];
}

const hourMs = 3_600_000;

/** Converts hosts.txt to a preset. The file gives the clients no values to propose, so they wait for the user. */
export function readHostsFile(text: string, file: string): UncheckedPresetResult {
  const lines = text.split(/\r?\n/).map((line, index): HostsLine => ({ text: line, lineNumber: index + 1 }));
  const read = parseHostsFile(lines);
  if (!read.ok) return invalidFile(file, read.mistakes);
  const clients = read.hosts.processes
    .filter(({ isClient }) => isClient)
    .map((_, index) => ({ value: null, proposer: index }));
  const teaches = 'This cluster runs the nodes listed in your file. The clients wait for you to type a value.';
  return {
    ok: true,
    uncheckedPreset: { data: presetOfHostsFile(read.hosts, clients, teaches), locationOf: () => file },
  };
}

const localHostsOnlyMessage = 'all nodes run on this computer, so the host must be localhost or 127.0.0.1';

/**
 * Converts config.txt to a preset for the chat app. The preset has one client, which waits for the user's input.
 *
 * @param wishedF The number of failures to tolerate, or null if the user gave none.
 */
export function readConfigFile(text: string, file: string, wishedF: number | null): UncheckedPresetResult {
  const read = parseReplicasConfig(text, wishedF, localHostsOnlyMessage);
  if (!read.ok) return invalidFile(file, read.mistakes);
  const { toleratedFailures, ports } = read.config;
  const data: PresetInput<'log'> = {
    title: `${formatQuantity(ports.length, 'replica')} of a chat`,
    teaches: 'This cluster runs the replicas listed in your file. The client waits for you to type messages.',
    f: toleratedFailures,
    log: { app: 'chat' },
    clients: [{}],
    transport: { type: 'udp', ports: [...ports] },
    expect: { outcome: 'answered', within: '10s' },
  };
  return { ok: true, uncheckedPreset: { data, locationOf: () => file } };
}

/**
 * Converts paxos.conf to a preset. The file does not say how many processes to start or how many values to submit. So
 * we use the same numbers as the scripts of the university course that defines this file format.
 */
export function readPaxosConfFile(text: string, file: string): UncheckedPresetResult {
  const read = readPaxosConf(text);
  if (!read.ok) return invalidFile(file, read.mistakes);
  const { groups, interface: address, ignoredLines } = read.conf;
  const written = (name: GroupName): string => `${groups[name].address} ${groups[name].port}`;
  const data: PresetInput<'broadcast'> = {
    title: 'An atomic broadcast set up by your paxos.conf',
    teaches: 'All learners print the submitted values in the same order. The addresses come from your paxos.conf.',
    nodes: { proposers: 2, acceptors: 3, learners: 2 },
    values: 100,
    clients: [{ count: 2 }],
    transport: {
      type: 'multicast',
      ...(address === null ? {} : { interface: address }),
      groups: {
        clients: written('clients'),
        proposers: written('proposers'),
        acceptors: written('acceptors'),
        learners: written('learners'),
      },
    },
    expect: { outcome: 'learned', within: '10s' },
  };
  return validFile(file, { data, locationOf: () => file }, ignoredLines);
}

function presetOfHostsFile(
  hosts: HostsFile,
  clients: PresetInput<'decrees'>['clients'],
  teaches: string,
): PresetInput<'decrees'> {
  const { proposers, acceptors, learners, processes } = hosts;
  return {
    title: nodeCountsTitle(
      [proposers, 'proposer'],
      [acceptors, 'acceptor'],
      [learners, 'learner'],
      [clients.length, 'client'],
    ),
    teaches,
    nodes: { proposers, acceptors, learners },
    clients,
    transport: { type: 'udp', ports: processes.map(({ port }) => port) },
    expect: { outcome: 'decided', within: '10s' },
  };
}

const nodeCountsTitle = (...roles: readonly [count: number, noun: string][]): string =>
  roles.map(([count, noun]) => formatQuantity(count, noun)).join(', ');

const validFile = (
  file: string,
  uncheckedPreset: UncheckedPreset,
  warnings: readonly Mistake[],
): UncheckedPresetResult => ({
  ok: true,
  uncheckedPreset,
  ...(warnings.length === 0 ? {} : { warnings: formatMistakes(file, warnings) }),
});

const invalidFile = (file: string, mistakes: readonly Mistake[]): UncheckedPresetResult => ({
  ok: false,
  reason: formatMistakes(file, mistakes),
});
