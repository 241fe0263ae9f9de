/**
 * The examples of docs/library.md, and the same examples in TypeScript. They run in an empty folder with the package's
 * tarball installed. PAXOS_TUI_NODE_RELEASES can list more Node.js releases to test.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { installNodeReleases, nodeReleases } from '../cli/node-releases.js';
import { mainPath, type Program, start } from '../cli/program.js';
import { freeUdpPort, freeUdpPorts } from '../free-port.js';

const root = path.join(import.meta.dirname, '../..');
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
const manual = readFileSync(path.join(root, 'docs/library.md'), 'utf8');
const examples = [...manual.matchAll(/```js\n\/\/ (\S+\.mjs)\n([\s\S]*?)```/g)].map(([, name = '', text = '']) => ({
  name,
  text,
}));
const nodes = new Map([['this Node', process.execPath]]);
const programs: Program[] = [];

const runIn = (cwd: string, program: string, ...words: string[]): string =>
  execFileSync(program, words, { cwd, encoding: 'utf8', env: { ...process.env, TMPDIR: folder } });
const npm = (...words: string[]): string => runIn(folder, 'npm', ...words);

beforeAll(() => {
  const packed = npm('pack', root, '--silent', '--ignore-scripts').trim();
  npm('init', '--yes');
  npm('install', '--offline', '--ignore-scripts', '--no-audit', '--no-fund', packed);
  for (const { name, text } of examples) writeFileSync(path.join(folder, name), text);
  for (const [release, file] of installNodeReleases(path.join(folder, 'releases'), nodeReleases))
    nodes.set(release, file);
});
afterEach(async () => {
  for (const program of programs) program.kill('SIGKILL');
  await Promise.all(programs.splice(0).map(({ exit }) => exit));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the file with each Node release. The expected output is in the comments after its `console.log` calls. */
function expectCommentedOutput(cwd: string, name: string, text: string): void {
  const expected = [...text.matchAll(/console\.log\(.*\); \/\/ (.*)/g)].map(([, line]) => line);
  expect(expected.length).toBeGreaterThan(0);
  for (const [release, node] of nodes)
    expect({ release, lines: runIn(cwd, node, name).trimEnd().split('\n') }).toEqual({ release, lines: expected });
}

function exampleOf(name: string): string {
  const example = examples.find((each) => each.name === name);
  if (example === undefined) throw new Error(`docs/library.md has no ${name}`);
  return example.text;
}

test.each(['simulate.mjs', 'simulate-counter.mjs', 'multi-paxos.mjs'])('%s', (name) => {
  expectCommentedOutput(folder, name, exampleOf(name));
});

async function startReplicas(): Promise<void> {
  const ports = await freeUdpPorts(3);
  writeFileSync(path.join(folder, 'config.txt'), ports.map((port) => `localhost ${port}\n`).join(''));
  const words = ['replica', '--config', 'config.txt', '--app', 'kv', '--storage', 'memory', '--id'];
  programs.push(...[0, 1, 2].map((id) => start([...words, `${id}`], { cwd: folder })));
}

test('client.mjs', async () => {
  await startReplicas();
  // The replicas use their own temporary folder, so the example cannot discover which app they run and must name it.
  const text = exampleOf('client.mjs').replace("config: 'config.txt'", "config: 'config.txt', app: 'kv'");
  writeFileSync(path.join(folder, 'client.mjs'), text);
  expectCommentedOutput(folder, 'client.mjs', text);
});

test('cluster.test.mjs passes under vitest, with threads and with forks, and under node:test', async () => {
  symlinkSync(path.join(root, 'node_modules/vitest'), path.join(folder, 'node_modules/vitest'));
  const forNode = exampleOf('cluster.test.mjs').replace(
    "import { expect, test } from 'vitest';",
    `import { equal } from 'node:assert/strict';
    import { test } from 'node:test';
    const expect = (found) => ({ toBe: (wanted) => equal(found, wanted) });`,
  );
  writeFileSync(path.join(folder, 'cluster-node.mjs'), forNode);
  const vitest = `'${process.execPath}' node_modules/vitest/vitest.mjs run cluster.test.mjs --pool`;
  const commands = [...nodes.values()].map((node) => `'${node}' --test cluster-node.mjs`);
  for (const command of [`${vitest} threads`, `${vitest} forks`, ...commands]) {
    const program = start([], { cwd: folder, shell: `NO_COLOR=1 ${command}` });
    expect(await program.exit, program.stdout() + program.stderr()).toMatchObject({ code: 0 });
    expect(program.stdout()).toMatch(/Tests +1 passed|pass 1\n/);
    await program.nothingLeft();
  }
});

test('set-value.mjs', async () => {
  const hosts = ['PROPOSERS 1', 'ACCEPTORS 1', 'LEARNERS 1'];
  for (const kind of ['con', 'con', 'con', 'cli']) hosts.push(`localhost ${await freeUdpPort()} ${kind}`);
  writeFileSync(path.join(folder, 'hosts.txt'), `${hosts.join('\n')}\n`);
  // The cluster's own client also has a value, but proposes it much later.
  const settings = ['clients.0.value=55', 'clients.0.after=500s', 'expect.within=600s'];
  const words = ['hosts.txt', '--headless', ...settings.flatMap((each) => ['--set', each])].join(' ');
  const cluster = start([], {
    cwd: folder,
    shell: `TMPDIR='${folder}' exec '${process.execPath}' '${mainPath}' ${words}`,
  });
  programs.push(cluster);
  await cluster.waitFor(/l\d +has assigned the roles, and tells .* to start Paxos/);
  expect(runIn(folder, process.execPath, 'set-value.mjs')).toBe('210\n');
  expect(await cluster.exit).toEqual({ code: 0, signal: null });
});

test.each(['paxos', 'multi-paxos', 'raft', 'two-phase-commit'])(
  'examples/%s.mjs is in the package, runs, and passes a search',
  (name) => {
    const sim = ['node_modules/paxos-tui/dist/main.js', 'sim', `node_modules/paxos-tui/examples/${name}.mjs`];
    expect(runIn(folder, process.execPath, ...sim)).toContain('the outcome is as expected: the goal was reached');
    expect(runIn(folder, process.execPath, ...sim, '--seeds', '1..20')).toContain(
      'no property was violated in 20 runs',
    );
  },
);

test('the first Paxos of the manual holds under all faults, and is caught if it counts refusals as votes', () => {
  const text = readFileSync(path.join(import.meta.dirname, 'fixtures/first-paxos.mjs'), 'utf8');
  writeFileSync(path.join(folder, 'paxos.mjs'), text);
  const paxosTui = path.join('node_modules', 'paxos-tui', 'dist', 'main.js');
  for (const [release, node] of nodes) {
    const output = runIn(folder, node, paxosTui, 'sim', './paxos.mjs', '--seeds', '1..300');
    expect({ release, output }).toMatchObject({ output: expect.stringContaining('no property was violated') });
  }
  const right = "type === 'accepted' && ballot";
  expect(text).toContain(right);
  const wrong = text.replace(right, "(type === 'accepted' || type === 'refused') && ballot");
  writeFileSync(path.join(folder, 'wrong.mjs'), wrong);
  const program = `import { simulate } from 'paxos-tui';
    for (let seed = 1; ; seed++) {
      const { verdict } = simulate({ protocol: './wrong.mjs', seed, faults: 'random' });
      if (!verdict.holds) { console.log(verdict.text); break; }
    }`;
  writeFileSync(path.join(folder, 'find.mjs'), program);
  expect(runIn(folder, process.execPath, 'find.mjs')).toMatch(/^agreement: n\d decided \S+, and n\d decided \S+\n$/);
});

const typedClusterExample = (): string =>
  exampleOf('cluster.test.mjs').replace(
    "import { expect, test } from 'vitest';",
    "import { test } from 'node:test';\ndeclare function expect<Value>(found: Value): { toBe(wanted: Value): void };",
  );

test('the examples pass strict type checking, and a TypeScript example runs', () => {
  const typed = path.join(folder, 'typed');
  cpSync(path.join(import.meta.dirname, 'fixtures'), typed, { recursive: true });
  for (const name of ['simulate', 'client']) writeFileSync(path.join(typed, `${name}.mts`), exampleOf(`${name}.mjs`));
  writeFileSync(path.join(typed, 'cluster.mts'), typedClusterExample());
  cpSync(path.join(folder, 'node_modules/paxos-tui/examples'), path.join(typed, 'examples'), { recursive: true });
  const compilerOptions = {
    ...{ strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true, skipLibCheck: false },
    ...{ module: 'nodenext', target: 'es2023', types: ['node'], typeRoots: [path.join(root, 'node_modules/@types')] },
    ...{ allowJs: true, outDir: 'out' },
  };
  writeFileSync(path.join(typed, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['*.mts', 'examples'] }));
  runIn(typed, path.join(root, 'node_modules/.bin/tsc'), '-p', '.');
  expect(readdirSync(path.join(typed, 'out')).filter((name) => name !== 'examples')).toHaveLength(
    readdirSync(typed).filter((name) => name.endsWith('.mts')).length,
  );
  for (const node of nodes.values())
    expect(runIn(path.join(typed, 'out'), node, 'simulate-own.mjs')).toBe('no property was violated\n'.repeat(2));
});

test('require() loads the library, which starts nothing and contains neither Ink nor React', () => {
  const program = "const library = require('paxos-tui'); console.log(Object.keys(library).sort().join(' '));";
  for (const node of nodes.values())
    expect(runIn(folder, node, '-e', program)).toBe('PaxosError connect simulate startCluster\n');
  const library = readFileSync(path.join(folder, 'node_modules/paxos-tui/dist/library.cjs'), 'utf8');
  expect(library).not.toMatch(/node_modules\/(ink|react)\//);
});
