/**
 * Starts the relay, the process that forwards datagrams between the programs of a course submission. The relay gets its
 * own network namespace if the user may create one, and otherwise uses this machine's network.
 */
import { execa } from 'execa';
import { tryStart } from '../../system/start-process.js';
import { startFailureReason } from '../../system/system-reason.js';
import { childProcessFolder } from '../../system/working-folder.js';
import { localAddresses } from '../../system/local-addresses.js';
import { userId } from '../../schema/discovery-file.js';
import {
  datagramFrame,
  type ProgramAddress,
  readFrames,
  relayAddressOf,
  type RelayCommand,
  type RelayedDatagram,
  type RelayEvent,
  textFrame,
  waitingBytesMax,
} from './frames.js';
import type { Backpressure } from '../../cluster/run/backpressure.js';

export type Relay = {
  readonly pid: number;
  /**
   * Prefix that makes a command run in the relay's network namespace (`nsenter ...`). Empty if there is no namespace.
   */
  readonly commandPrefix: readonly string[];
  /** Whether the programs' multicast traffic stays on this machine. */
  readonly isMulticastLocal: boolean;
  sendCommand(command: RelayCommand): void;
  /** Returns false if the datagram is lost, since the relay has left too much unread. */
  sendDatagram(datagram: RelayedDatagram): boolean;
  /** Resolves when the relay has exited. */
  close(): Promise<void>;
};

export type RelayHandlers = {
  readonly onEvent: (event: RelayEvent) => void;
  readonly onDatagram: (datagram: RelayedDatagram) => void;
  readonly onUnexpectedExit: () => void;
  readonly backpressure: Backpressure;
};

/**
 * Shell script that sets up a new network namespace, with multicast routed over loopback.
 *
 * Some programs resolve the host name and use the resulting IP address. To keep them working, the script also adds this
 * machine's IP addresses to the loopback interface.
 */
const networkSetupScript =
  'addresses=$1; shift; { ip link set lo up && ip link set lo multicast on && ' +
  'ip route add default dev lo src 127.0.0.1; } >/dev/null 2>&1 || exit 97; ' +
  'for each in $addresses; do ip address add "$each/32" dev lo 2>/dev/null; done; exec "$@"';

/**
 * Perl script that opens the relay's sockets on the ports where the programs also listen, and then execs the relay. Two
 * sockets can share a port only if both set SO_REUSEADDR or both set SO_REUSEPORT, so the script sets both options. We
 * use Perl because Node.js can set both only on Linux.
 */
const perlSocketScript = `
use Socket; $^F = 255;
my ($node, $relay, @addresses) = @ARGV; my (@kept, @words);
for (@addresses) {
  my ($address, $port) = split /:/;
  socket(my $socket, PF_INET, SOCK_DGRAM, 17) or next;
  setsockopt($socket, SOL_SOCKET, $_, pack('l', 1)) for (SO_REUSEADDR, SO_REUSEPORT);
  bind($socket, sockaddr_in($port, inet_aton($address))) or next;
  push @kept, $socket; push @words, $_ . '=' . fileno($socket);
}
exec $node, $relay, @words;`;

/**
 * Shell command that starts the relay: through `perlSocketScript` if Perl is installed, or else directly. Without Perl,
 * the relay's sockets may lack one of the options, and so fail to share a port with a user's program.
 */
const relayStartScript = 'if command -v perl >/dev/null 2>&1; then exec perl -e "$0" "$@"; else exec "$1" "$2"; fi';

type NetworkMode = {
  readonly relayCommandPrefix: readonly string[];
  readonly programCommandPrefix: (pid: number) => readonly string[];
};

const privateNetworkModes = (): readonly NetworkMode[] => [
  {
    relayCommandPrefix: ['unshare', '--net', 'sh', '-c', networkSetupScript, 'sh', localAddresses().join(' ')],
    programCommandPrefix: (pid) => ['nsenter', '--target', `${pid}`, '--net', '--'],
  },
  {
    relayCommandPrefix: [
      'unshare',
      '--user',
      '--map-root-user',
      '--net',
      'sh',
      '-c',
      networkSetupScript,
      'sh',
      localAddresses().join(' '),
    ],
    programCommandPrefix: (pid) => ['nsenter', '--target', `${pid}`, '--user', '--preserve-credentials', '--net', '--'],
  },
];
const hostNetworkMode: NetworkMode = { relayCommandPrefix: [], programCommandPrefix: () => [] };

/** Starts the relay. If that is impossible, returns the reason. */
export async function startRelay(
  relayPath: string,
  places: readonly ProgramAddress[],
  handlers: RelayHandlers,
): Promise<Relay | string> {
  const [asRoot, asUser] = privateNetworkModes();
  const modes = [...(userId() === 0 ? [asRoot] : []), asUser].flatMap((mode) => mode ?? []);
  const relayArguments = [relayPath, ...places.map(relayAddressOf)];
  for (const mode of process.platform === 'linux' ? modes : []) {
    const relay = await tryStartRelay(mode, relayArguments, handlers);
    if (typeof relay !== 'string') return relay;
  }
  return tryStartRelay(hostNetworkMode, relayArguments, handlers);
}

async function tryStartRelay(
  { relayCommandPrefix, programCommandPrefix }: NetworkMode,
  relayArguments: readonly string[],
  handlers: RelayHandlers,
): Promise<Relay | string> {
  const [command = '', ...words] = [
    ...relayCommandPrefix,
    'sh',
    '-c',
    relayStartScript,
    perlSocketScript,
    process.execPath,
    ...relayArguments,
  ];
  const options = { cwd: childProcessFolder(), detached: true, buffer: false, reject: false } as const;
  const start = tryStart(() => execa(command, words, options));
  if (start.child === null) return startFailureReason(await start.failure);
  const { child, pid } = start;
  const { stdin, stdout, stderr } = child;
  // If `unshare` fails, the next mode is tried, and its complaint is of no use. Later errors are the relay's own.
  if (relayCommandPrefix.length === 0) stderr.pipe(process.stderr, { end: false });
  else stderr.resume();
  // Ignore write errors. They mean that the relay has exited, and we report the exit below.
  stdin.on('error', () => {});
  const exited = child.then(() => {});
  let isClosing = false;
  const isReady = new Promise<boolean | null>((resolve) => {
    void exited.then(() => resolve(null));
    readFrames(stdout, {
      onMessage(message) {
        const event = message as RelayEvent;
        if (event.type === 'ready') resolve(event.isLocal);
        else handlers.onEvent(event);
      },
      onDatagram: handlers.onDatagram,
    });
  });
  handlers.backpressure.throttle(stdout);
  const isMulticastLocal = await isReady;
  if (isMulticastLocal === null) return 'it ended before it was ready';
  if (relayCommandPrefix.length > 0) stderr.pipe(process.stderr, { end: false });
  void exited.then(() => {
    if (!isClosing) handlers.onUnexpectedExit();
  });
  return {
    pid,
    commandPrefix: programCommandPrefix(pid),
    isMulticastLocal,
    sendCommand: (command) => void stdin.write(textFrame(command)),
    sendDatagram(datagram) {
      if (stdin.writableLength > waitingBytesMax) return false;
      stdin.write(datagramFrame(datagram));
      return true;
    },
    close() {
      isClosing = true;
      stdin.end();
      child.kill('SIGKILL');
      return exited;
    },
  };
}
