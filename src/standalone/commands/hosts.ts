/**
 * paxos-tui hosts FILE --print TOOL: reads the replicas and their hosts from FILE, and prints a configuration for the
 * deployment tool TOOL. That tool can then start each replica on its host; this command starts nothing.
 */
import path from 'node:path';
import { stringify } from 'yaml';
import type { AppName } from '../../paxos/settings/app.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { shellQuoted } from '../../views/words/words.js';
import { loadClusterWithKey, type LoadedCluster } from '../standalone.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import type { Installation } from '../../cli/basics/installation.js';
import { exitWithUsageError } from '../../cli/basics/say.js';
import { ownCommand } from '../../system/own-command.js';

type DeploymentTool = 'ssh' | 'compose' | 'kubernetes';

export type HostsOptions = { readonly print: DeploymentTool; readonly key?: string; readonly app: AppName };

/** The input from which each deployment tool's file is generated. */
type Deployment = {
  readonly hosts: readonly string[];
  readonly ports: LoadedCluster['ports'];
  readonly configFile: string;
  readonly keyFile: string;
  readonly app: AppName;
  readonly version: string;
};

export async function printDeployment(
  config: string,
  options: HostsOptions,
  { version }: Installation,
): Promise<number> {
  const { key, app, print } = options;
  if (key === undefined)
    return exitWithUsageError(
      `a cluster on several hosts needs --key FILE; create the file with "${ownCommand} key FILE"`,
    );
  const loaded = await loadClusterWithKey(config, { toleratedFailures: null, app, skipSlot: null }, key);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const { ports, multiHostSettings } = loaded.cluster;
  if (multiHostSettings === null)
    return exitWithUsageError(
      `${config}: all replicas are on this host, but this command is for several hosts. ` +
        `Start each replica with "${ownCommand} replica" instead`,
    );
  const hosts = { hosts: multiHostSettings.hosts, ports, configFile: config, keyFile: key, app, version };
  const problem = deploymentProblems[print](hosts);
  if (problem !== null) return exitWithUsageError(`${config}: ${problem}`);
  process.stdout.write(deploymentTexts[print](hosts));
  return exitCodes.success;
}

const isIpAddress = (host: string): boolean => /^[\d.]+$/.test(host);

const deploymentProblems: { readonly [tool in DeploymentTool]: (hosts: Deployment) => string | null } = {
  ssh: () => null,
  compose({ hosts }) {
    const odd = hosts.find((host) => isIpAddress(host) || host.includes('.'));
    if (odd === undefined && new Set(hosts).size === hosts.length) return null;
    if (odd !== undefined) return `Docker Compose needs host names without dots, such as r0; found "${odd}"`;
    const repeated = hosts.find((host, place) => hosts.indexOf(host) < place);
    return `Docker Compose needs a different host name for each replica; found "${repeated}" more than once`;
  },
  kubernetes({ hosts }) {
    const name = statefulSetName(hosts);
    const index = hosts.findIndex((host, place) => host !== `${name}-${place}.${name}`);
    if (index < 0) return null;
    return (
      `Kubernetes will give replica ${index} the host name "${name}-${index}.${name}". ` +
      `Write that name instead of "${hosts[index]}"`
    );
  },
};

/** Returns the name of the StatefulSet: `paxos` for the host `paxos-0.paxos`. */
const statefulSetName = ([first = '']: readonly string[]): string =>
  /^([a-z][a-z\d-]{0,50})-0\.\1$/.exec(first)?.[1] ?? 'paxos';

const deploymentTexts: { readonly [tool in DeploymentTool]: (hosts: Deployment) => string } = {
  ssh: sshScript,
  compose: composeFile,
  kubernetes: kubernetesManifests,
};

/**
 * Returns a shell script that the user pipes into `sh`. The script redirects the standard input of each `ssh`, since
 * `ssh` would otherwise swallow the rest of the script.
 */
function sshScript({ hosts, configFile, keyFile, app }: Deployment): string {
  const names = [configFile, keyFile].map((file) => path.basename(file)) as [string, string];
  const all = shellQuoted([...new Set(hosts)]);
  const own = shellQuoted(['--config', names[0], '--key', names[1], '--app', app]);
  return `#!/bin/sh
# Starts each replica listed in ${names[0]} and prints its address. Every host needs paxos-tui.
# To stop replica 0:
#   ssh HOST 'kill $(cat paxos-tui-cluster/replica0.pid)'
${clientHint('paxos-tui', configFile, keyFile)}
set -e
# Copy the config file and the key to each host.
for host in ${all}; do
  ssh "$host" 'mkdir -p paxos-tui-cluster && chmod 700 paxos-tui-cluster' < /dev/null
  scp -pq ${shellQuoted([configFile, keyFile])} "$host:paxos-tui-cluster/" < /dev/null
done
# "start HOST ID" starts a replica in the background. It returns once the replica has opened its port or has failed.
start() {
  ssh "$1" sh -s "$2" << 'END'
cd paxos-tui-cluster
if ! command -v paxos-tui > /dev/null; then
  echo "$(uname -n): paxos-tui is not on the PATH of the ssh session; install it on this host with npm install -g" >&2
  exit 1
fi
if [ -f "replica$1.pid" ] && ps -p "$(cat "replica$1.pid")" -o args= | grep -q "replica --id $1 "; then
  echo "replica $1 is already running on $(uname -n)"
  exit 0
fi
# A replica prints "listens on" when it is ready. Empty its log file, so that grep cannot match an earlier start.
: > "replica$1.log"
nohup paxos-tui replica --id "$1" ${own} > "replica$1.log" 2>&1 < /dev/null &
until grep 'listens on' "replica$1.log"; do
  kill -0 $! 2> /dev/null || { cat "replica$1.log" >&2; exit 1; }
  sleep 1
done
echo $! > "replica$1.pid"
END
}
${hosts.map((host, id) => `start ${shellQuoted([host, `${id}`])}`).join('\n')}
`;
}

/** Returns comment lines that say how to start a client next. */
function clientHint(program: string, config: string, key: string): string {
  const words = shellQuoted(['--config', config, '--key', key]);
  return `# To send requests, run:
#   ${program} client ${words}
# To open a dashboard, run the same command with "attach" instead of "client".`;
}

/** Returns comment lines that say how to get the archive for the Dockerfile, with and without a clone. */
const archiveHint = (version: string): string =>
  `# "npm pack paxos-tui@${version}" downloads that archive. In a clone of paxos-tui, "npm pack" makes it.`;

/** Returns a Dockerfile that installs this program from its archive. */
const dockerfile = (version: string): string => `FROM node:26-slim
COPY paxos-tui-${version}.tgz /tmp/paxos-tui.tgz
RUN npm install --global /tmp/paxos-tui.tgz && rm /tmp/paxos-tui.tgz
`;

function composeFile({ hosts, configFile, keyFile, app, version }: Deployment): string {
  const build = { context: '.', dockerfile_inline: dockerfile(version) };
  const mounted = { configFile: '/run/paxos-tui/config.txt', keyFile: '/run/secrets/key' };
  const services = hosts.map((host, id) => {
    const files = ['--config', mounted.configFile, '--key', mounted.keyFile];
    const command = ['paxos-tui', 'replica', '--id', `${id}`, ...files, '--app', app, '--storage', '/disk'];
    return [
      host,
      {
        image: `paxos-tui:${version}`,
        // One service builds the image for all. Builds of one tag that run side by side get in each other's way.
        ...(id === 0 ? { build } : { pull_policy: 'never', depends_on: [hosts[0]] }),
        command,
        restart: 'unless-stopped',
        configs: [{ source: 'hosts', target: mounted.configFile }],
        secrets: ['key'],
        volumes: [`disk${id}:/disk`],
      },
    ] as const;
  });
  const file = {
    services: Object.fromEntries(services),
    configs: { hosts: { file: composePath(configFile) } },
    secrets: { key: { file: composePath(keyFile) } },
    volumes: Object.fromEntries(hosts.map((_, id) => [`disk${id}`, {}])),
  };
  return `# Docker builds the image from paxos-tui-${version}.tgz, which must be next to this file.
${archiveHint(version)}
${clientHint(`docker compose exec ${hosts[0]} paxos-tui`, mounted.configFile, mounted.keyFile)}
${yamlOf(file)}`;
}

/** Compose reads `$name` as a variable, and `$$` as a dollar sign. */
const composePath = (file: string): string =>
  (path.isAbsolute(file) ? file : `./${path.normalize(file)}`).replaceAll('$', '$$$$');

/** Kubernetes and older versions of Compose read YAML 1.1, in which an unquoted `n` or `on` is a boolean. */
const yamlOf = (data: object): string =>
  stringify(data, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });

/** The text of a file that has been read and accepted before, in whichever encoding it was saved. */
function textOf(file: string): string {
  const read = readUserFile(file, fileBytesMax.clusterFile);
  if (!read.ok) throw new Error(`${file}: ${read.reason}`);
  return read.text.toWellFormed();
}

function kubernetesManifests({ hosts, ports, configFile, keyFile, app, version }: Deployment): string {
  const name = statefulSetName(hosts);
  const labels = { app: name };
  const mounted = { configFile: '/etc/paxos-tui/config.txt', keyFile: '/etc/paxos-tui-key/key' };
  const files = ['--config', mounted.configFile, '--key', mounted.keyFile];
  const options = [...files, '--app', app, '--storage', '/disk'].join(' ');
  const start = `exec paxos-tui replica --id "\${HOSTNAME##*-}" ${options}`;
  const container = {
    name: 'replica',
    image: `paxos-tui:${version}`,
    command: ['sh', '-c', start],
    ports: [{ containerPort: ports[0]?.port, protocol: 'UDP' }],
    volumeMounts: [
      { name: 'config', mountPath: '/etc/paxos-tui' },
      { name: 'key', mountPath: '/etc/paxos-tui-key' },
      { name: 'disk', mountPath: '/disk' },
    ],
  };
  const documents = [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name },
      data: { 'config.txt': textOf(configFile) },
    },
    { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { key: textOf(keyFile) } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      // By default, Kubernetes gives a pod a DNS entry only when the pod is ready. But a replica becomes ready only
      // after it has found its peers, so we need `publishNotReadyAddresses`.
      spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels, ports: servicePorts(ports) },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name },
      spec: {
        serviceName: name,
        replicas: hosts.length,
        // All replicas must start at once, since they form the cluster only when all of them are running.
        podManagementPolicy: 'Parallel',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            containers: [container],
            volumes: [
              { name: 'config', configMap: { name } },
              { name: 'key', secret: { secretName: name, defaultMode: 0o400 } },
            ],
          },
        },
        volumeClaimTemplates: [
          {
            metadata: { name: 'disk' },
            spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
          },
        ],
      },
    },
  ];
  const image = dockerfile(version).trimEnd().replaceAll(/^/gm, '#   ');
  const hint = clientHint(`kubectl exec -it ${name}-0 -- paxos-tui`, mounted.configFile, mounted.keyFile);
  const opening = `# The image is built from paxos-tui-${version}.tgz, which must be next to the Dockerfile.
${archiveHint(version)}
# Build the image paxos-tui:${version} from this Dockerfile:`;
  return `${opening}\n${image}\n${hint}\n${documents.map((document) => `---\n${yamlOf(document)}`).join('')}`;
}

const servicePorts = (ports: LoadedCluster['ports']) =>
  [...new Set(ports.map(({ port }) => port))].map((port) => ({ name: `udp${port}`, port, protocol: 'UDP' }));
