/**
 * Measures the cost of routing a message between hosted programs that answer each other as fast as they can. The
 * baseline is a parent process that only connects their pipes. The cost is the CPU time of this process, since the
 * programs use the other cores.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { hostPrograms } from '../src/guests/session/hosted-session.js';
import { print } from './figures.js';

const root = process.argv[2] ?? process.cwd();
const program = `${root}/bench/chatty-node.mjs`;
/** How long the programs warm up before the measurement begins. */
const warmUpMs = 2_000;
const measuredMs = 6_000;

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** `heard` returns the number of messages that all programs have received so far. */
async function measure(name: string, heard: () => number): Promise<number> {
  await pause(warmUpMs);
  const [count, before, startedAt] = [heard(), process.cpuUsage(), performance.now()];
  await pause(measuredMs);
  const { user, system } = process.cpuUsage(before);
  const messages = heard() - count;
  const [rate, us] = [(messages * 1_000) / (performance.now() - startedAt), (user + system) / messages];
  print(`${name}: ${us.toFixed(1)} us of a core for each message, ${Math.round(rate)} messages a second`);
  return us;
}

const sumOf = (latest: ReadonlyMap<unknown, number>): number =>
  [...latest.values()].reduce((sum, each) => sum + each, 0);

async function hosted(nodes: number): Promise<number> {
  const cluster = await hostPrograms(
    {
      ...{ bin: 'chatty-node', command: process.execPath, commandArguments: [program], remarks: [], folder: null },
      ...{
        workload: 'echo',
        nodes,
        clients: 1,
        requestsPerSecond: 1,
        timeLimitMs: null,
        rules: [],
        nemesis: [],
        nemesisIntervalMs: 1,
      },
      ...{ topology: 'grid', seed: 1 },
    },
    { guardPath: `${root}/dist/guard.sh`, programVersion: 'bench' },
  );
  const latest = new Map<number, number>();
  cluster.subscribe((records) => {
    for (const record of records) {
      if (record.kind !== 'step') continue;
      for (const effect of record.effects) if (effect.type === 'print') latest.set(record.node, Number(effect.text));
    }
  });
  const us = await measure(`hosted, ${nodes} nodes`, () => sumOf(latest));
  await cluster.close();
  return us;
}

async function bare(): Promise<number> {
  const latest = new Map<ChildProcess, number>();
  const names = ['n1', 'n2'];
  const children = names.map((name) => {
    const child = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'pipe'] });
    child.stderr.on('data', (text: Buffer) => latest.set(child, Number(text.toString().trim().split('\n').at(-1))));
    const body = { type: 'init', msg_id: 1, node_id: name, node_ids: names };
    child.stdin.write(`${JSON.stringify({ src: 'c0', dest: name, body })}\n`);
    return child;
  });
  const [one, other] = children;
  if (one !== undefined && other !== undefined) {
    one.stdout.pipe(other.stdin);
    other.stdout.pipe(one.stdin);
  }
  const us = await measure('bare pipes, 2 nodes', () => sumOf(latest));
  // A child may still write after the other one was killed. Ignore the resulting errors.
  for (const child of children) child.stdin.on('error', () => {});
  for (const child of children) child.kill('SIGKILL');
  return us;
}

const [between, joined] = [await hosted(2), await bare()];
await hosted(5);
print(`${(between / joined).toFixed(1)} times the cost of bare pipes`);
