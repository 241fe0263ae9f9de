/** The command `node`, which runs one of our built-in replicas under an external test tool such as Maelstrom. */
import type { Command } from 'commander';
import type { HostedNodeOptions } from './hosted-node.js';

const helpText = `
Runs one node of the built-in Paxos, so that a test tool can check it. The
node reads messages from standard input and writes messages to standard output,
one JSON object per line (see "paxos-tui host --help"). Any test tool that uses
this format will work.

Together, the nodes form a key-value store with read, write and compare-and-set.
To test this store, run "paxos-tui host" with -w lin-kv.

With --disk, a node remembers its promises after it is killed. Without --disk, a
restarted node cannot vote.

Example:
  # Write the script ./paxos-node, which starts one node:
  paxos-tui node --script ./paxos-node --disk disks
  # Test the key-value store while nodes are cut off, killed and paused:
  paxos-tui host --bin ./paxos-node -w lin-kv --nemesis partition,kill,pause

Exit codes:
  0   the input ended
  2   bad usage or input, or the disk cannot be opened
  70  the disk failed, or an internal error occurred
`;

export function addNodeCommand(program: Command, setExitCode: (code: number) => void): void {
  program
    .command('node')
    .description('run a sample program, with which you can try out "paxos-tui host"')
    .option('--disk <folder>', "save the replica's state in this folder (default: keep it only in memory)")
    .option('--script <file>', 'create a start script for this node, and exit. Test tools can then run the script')
    .addHelpText('after', helpText)
    .action(async (options: HostedNodeOptions) => {
      setExitCode(await (await import('./hosted-node.js')).runHostedNode(options));
    });
}
