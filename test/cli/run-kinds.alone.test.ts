/**
 * No option is ignored in silence: each option in the definition of a command is tried with each of its kinds of run.
 * It must change what the run does, or be named on stderr, and never both. A new command or option fails until it has
 * a row here.
 */
// @module-tag slow
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Command, CommanderError, type Option } from 'commander';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { showDashboard } from '../../src/tui/dashboard.js';
import { runHere } from './run-here.js';

type Kind = {
  readonly words: string;
  /**
   * Set for a kind that needs other processes or threads, and is therefore stopped before its action. It lists the
   * options that reach the action; the process tests of each command show what they do.
   */
  readonly reaching?: string;
  /** Options that this row cannot show: --json implies --headless, and the tour opens presets only in later tasks. */
  readonly elsewhere?: string;
};

const hostOptions =
  '--seed --record --bin --workload --node-count --nodes --node --nodes-file --time-limit --rate --concurrency ' +
  '--latency --latency-dist --loss --nemesis --nemesis-interval --topology --availability --consistency-models ' +
  '--key-count --max-txn-length --max-writes-per-key --log-stderr --log-net-send --log-net-recv --test-count --cwd ' +
  '--junit --course --config --values --acceptors --settle --may-leave --headless --json --no-color';
const sweepOptions =
  '--steps --json --set --app --seed --record --strokes --turns --small --shrink --out --quirk --keep-going';
const watching = '--headless --json --no-color';

const kinds: readonly Kind[] = [
  { words: 'in/log.yaml' },
  { words: 'in/log.yaml --sim' },
  { words: 'in/log.yaml --headless' },
  { words: 'in/log.yaml --json', elsewhere: '--headless' },
  { words: 'in/log.yaml --sim --headless' },
  { words: 'tour 1', elsewhere: '--set --pace --app --seed --record --netem --paused' },
  { words: 'ask 45' },
  { words: 'ask 45 --headless' },
  { words: 'lecture' },
  { words: 'lecture in/lecture.txt' },
  { words: 'lecture in/lecture.txt --headless' },
  { words: 'lecture in/lecture.txt --figures out/slides' },
  { words: 'play' },
  { words: 'play case-1 --print' },
  { words: 'play in/protocol.cjs', elsewhere: '--sim --paused' },
  { words: 'play in/protocol.cjs --print', elsewhere: '--sim --headless' },
  { words: 'play --as html', reaching: '--out --acceptors --proposers --names --votes --promised' },
  { words: 'gallery' },
  { words: 'gallery forgets-promise' },
  { words: 'gallery forgets-promise --headless' },
  { words: 'scenario' },
  { words: 'scenario in/scenario.txt' },
  { words: 'presets' },
  { words: 'attach', reaching: `${watching} --ascii --config` },
  { words: 'attach --headless', reaching: `${watching} --log-level --config` },
  { words: 'attach --config in/config.txt', reaching: `${watching} --ascii --seed --record --app --key --port --f` },
  { words: 'attach --config in/paxos.conf', reaching: `${watching} --ascii --seed --record --key --acceptors` },
  { words: 'replay in/run.ndjson' },
  { words: 'replay in/run.ndjson --headless' },
  { words: 'replay in/run.ndjson --json', elsewhere: '--headless' },
  { words: 'check in/run.ndjson' },
  { words: 'check --course in/values.txt --proposed in/values.txt' },
  { words: 'why in/run.ndjson' },
  { words: 'export in/run.ndjson --as text' },
  { words: 'export in/run.ndjson --as mermaid' },
  { words: 'sim in/log.yaml' },
  {
    words: 'sim in/log.yaml --seeds 1..2',
    reaching: `${sweepOptions} --repeat-every --cores --shard --report --merge`,
  },
  { words: 'sim in/protocol.cjs' },
  { words: 'sim in/protocol.cjs --strokes' },
  { words: 'sim in/protocol.cjs --turns' },
  {
    words: 'sim in/protocol.cjs --seeds 1..2',
    reaching:
      '--json --set --seed --record --swarm --strokes --turns --shrink --out --keep-going --repeat-every --cores ' +
      '--shard --report --merge --steps',
  },
  { words: 'sim --merge in/report.json', reaching: '--json --report --seeds' },
  {
    words: 'explore',
    reaching:
      '--json --log --acceptors --proposers --learners --rounds --duplicate --crash --timers --loss --slots ' +
      '--catch-up --only --quirk --states-max --cores --out',
  },
  { words: 'explore in/protocol.cjs', reaching: '--json --record --crash --timers --states-max --time-limit --out' },
  {
    words: 'replica',
    reaching:
      '--seed --app --id --config --key --f --log-dir --loss --skip-slot --storage --replica_id --config_path ' +
      '--log_dir --skip_slot --msg_loss',
  },
  {
    words: 'client',
    reaching:
      '--seed --app --no-color --config --key --f --id --name --timeout --client_id --config_path --port --msg_loss',
  },
  { words: 'key out/cluster.key', reaching: '' },
  { words: 'hosts in/config.txt --print ssh', reaching: '--app --key' },
  { words: 'host', reaching: `${hostOptions} --ascii` },
  { words: 'host --headless', reaching: `${hostOptions} --log-level` },
  {
    words: 'hunt --bin node',
    reaching:
      '--json --seed --record --workload --node-count --consistency-models --time-limit --faults --out --replay',
  },
  {
    words: 'grade',
    reaching:
      '--seed --workload --bin --node-count --consistency-models --only --csv --junit --recordings --time-limit ' +
      '--config --may-leave --nodes-needed',
  },
  { words: 'node', reaching: '--disk --script' },
  { words: 'course', reaching: '--log-level --seed' },
  { words: 'course-kit out/kit', reaching: '' },
  ...['serve', 'help', 'completion bash'].map((words) => ({ words, reaching: '' })),
];

/** A value for each option that takes one, unless "2" or the option's first choice will do. */
const values: { readonly [flag: string]: string } = {
  ...{ '--set': 'loss=30%', '--app': 'register', '--seed': '7', '--pace': 'fast', '--log-level': 'debug' },
  ...{ '--record': 'out/run.ndjson', '--out': 'out/file', '--report': 'out/report.json', '--merge': 'in/report.json' },
  ...{ '--figures': 'out/figures', '--handout': 'out/handout', '--names': 'A,B,C', '--from': '20ms', '--to': '20ms' },
  ...{ '--node': 'p0', '--width': '61', '--seeds': '1..2', '--shard': '1/2', '--quirk': 'applies-over-holes' },
  ...{ '--loss': '5%', '--ip': 'localhost', '--nodes': 'a,b', '--nemesis': 'kill', '--availability': 'total' },
  ...{
    '--consistency-models': 'serializable',
    '--faults': 'loss',
    '--acceptors': '1',
    '--nodes-file': 'in/values.txt',
  },
};

const files = {
  'log.yaml': 'title: t\nteaches: t\nf: 1\nseed: 1\nclients: [{ lanes: [[get a]] }]\n',
  'protocol.cjs': 'module.exports = { nodes: 2, create: () => ({ start: () => [{ decide: 1 }] }) };',
  'scenario.txt': readFileSync(
    new URL('../../scenarios/proposers/duels-end-by-backing-off.txt', import.meta.url),
    'utf8',
  ),
  'lecture.txt': '# A lecture\n\nrun forgets-promise\n\nuntil a3 restarts\nOne step.\n',
  'config.txt': 'localhost 10000\nlocalhost 10001\nlocalhost 10002\n',
  'paxos.conf': ['clients', 'proposers', 'acceptors', 'learners']
    .map((role, at) => `${role} 239.0.0.1 500${at}\n`)
    .join(''),
  'values.txt': 'a\n',
};

// The screen and the cluster's processes are replaced by stand-ins that note what they are given.

const standIns = vi.hoisted(() => ({ given: [] as unknown[], records: [] as TraceRecord[] }));

vi.mock('../../src/cli/dashboard/terminal-guard.js', () => ({ guardTerminal: () => ({ dismiss: async () => {} }) }));
vi.mock('../../src/tui/dashboard.js', () => ({
  async showDashboard({ initialContent, openTarget, asciiBorders, hasColours }: Parameters<typeof showDashboard>[0]) {
    const content = 'playground' in initialContent ? initialContent.playground.records() : initialContent;
    standIns.given.push(asciiBorders, hasColours, 'session' in content ? content.showsEvidence : content);
    const opened = 'to' in content && content.to.type === 'preset' ? await openTarget(content.to) : null;
    const run = opened !== null && 'start' in opened ? await opened.start() : null;
    if (run === null || !('session' in run)) return 0;
    run.session.subscribe((records) => standIns.given.push(records[0]))();
    // Only a paused cluster takes a step.
    if (run.session.kind === 'simulated') standIns.given.push((await run.session.request({ type: 'step-cluster' })).ok);
    await run.session.close();
    return 0;
  },
}));
vi.mock('../../src/cluster/live-session.js', () => ({
  async startCluster(...given: readonly unknown[]) {
    standIns.given.push(given);
    const cluster = {
      ...{ ready: Promise.resolve({ ok: true }), ended: Promise.resolve(), close: async () => {} },
      keepTrace: (file: string) => standIns.given.push(file),
      recordingProblem: () => null,
      runningMs: () => 0,
      isRestarting: () => false,
      isBehind: () => false,
      subscribe(listener: (records: readonly TraceRecord[]) => void) {
        listener(standIns.records);
        return () => {};
      },
    };
    return { ok: true, cluster };
  },
}));

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
const wordsOf = (text: string): string[] =>
  text
    .split(' ')
    .filter((word) => word !== '')
    .map((word) => (/^(?:in|out)\//.test(word) ? path.join(folder, word) : word));
let program = new Command();
let isActionSkipped = false;

beforeAll(async () => {
  for (const name of ['in', 'out']) mkdirSync(path.join(folder, name));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, 'in', name), text);
  const parse = Command.prototype.parseAsync;
  vi.spyOn(Command.prototype, 'parseAsync').mockImplementation(function (this: Command, ...given) {
    program = this.hook('preAction', () => {
      if (isActionSkipped) throw new CommanderError(0, 'skipped', '');
    });
    return parse.apply(this, given);
  });
  const { stdout } = await runHere('sim', 'run', '--json');
  writeFileSync(path.join(folder, 'in/run.ndjson'), stdout);
  const parsed = stdout
    .trimEnd()
    .split('\n')
    .map((line) => parseTraceRecord(JSON.parse(line)));
  standIns.records = parsed.flatMap((each) => (each.ok ? [each.record] : []));
  for (const [name, value] of Object.entries({ TERM: 'xterm', LC_ALL: 'C.UTF-8', NO_COLOR: '', FORCE_COLOR: '' }))
    vi.stubEnv(name, value);
  for (const stream of [process.stdin, process.stdout]) stream.isTTY = true;
  process.setMaxListeners(0);
  process.stdout.setMaxListeners(0);
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the command line. Returns the options that it calls ignored, and everything else that it does. */
async function observe(words: readonly string[], isSkipped: boolean) {
  const out = path.join(folder, 'out');
  for (const name of readdirSync(out)) rmSync(path.join(out, name), { recursive: true });
  [standIns.given, isActionSkipped] = [[], isSkipped];
  const { code, stdout, stderr } = await runHere(...words);
  const notice = /^paxos-tui: (--[\w-]+) is ignored: .*\n/gm;
  return {
    code,
    stderr,
    ignored: [...stderr.matchAll(notice)].map(([, flag]) => flag),
    deeds: JSON.stringify([code, stdout, stderr.replace(notice, ''), readdirSync(out), standIns.given]),
  };
}

const commandOf = ([name]: readonly string[]): Command =>
  program.commands.find((command) => command.name() === name) ?? program;

function sampleOf({ long = '', required, argChoices }: Option): readonly string[] {
  return required ? [long, ...wordsOf(values[long] ?? argChoices?.[0] ?? '2')] : [long];
}

/** These options make another kind of run, which starts threads or needs the built page, and has a row of its own. */
const otherKinds = ['--seeds', '--handout', '--as'];

/** Returns the options that change nothing in silence, and those that are called ignored but change the run. */
async function misleadingOptionsOf({ words: text, reaching, elsewhere = '' }: Kind): Promise<readonly string[]> {
  const words = wordsOf(text);
  const plain = await observe(words, reaching !== undefined);
  expect(plain.code, plain.stderr).not.toBe(2);
  expect(plain.ignored).toEqual([]);
  if (reaching === undefined) expect((await observe(words, false)).deeds).toBe(plain.deeds);
  // --no-ascii is the other value of --ascii.
  const skipped = ['--version', '--no-ascii', ...words];
  const options = new Set([...program.options, ...commandOf(words).options]);
  const changesRun = async (...given: readonly Option[]): Promise<boolean> =>
    reaching === undefined && (await observe([...words, ...given.flatMap(sampleOf)], false)).deeds !== plain.deeds;
  const calledIgnored: Option[] = [];
  const misleading: string[] = [];
  for (const option of options) {
    const { long = '' } = option;
    if (skipped.includes(long)) continue;
    const parsed = await observe([...words, ...sampleOf(option)], true);
    expect(parsed.code, parsed.stderr).toBe(0);
    if (parsed.ignored.includes(long)) calledIgnored.push(option);
    else if (`${reaching ?? otherKinds.join(' ')} ${elsewhere}`.split(' ').includes(long)) continue;
    else if (!(await changesRun(option))) misleading.push(long);
  }
  // One run with all of them is enough, unless it differs.
  if (await changesRun(...calledIgnored))
    for (const option of calledIgnored) if (await changesRun(option)) misleading.push(option.long ?? '');
  return misleading;
}

test('every command has a row', () => {
  const covered = new Set(kinds.map(({ words }) => commandOf(words.split(' '))));
  expect(program.commands.filter((command) => !covered.has(command)).map((command) => command.name())).toEqual([]);
});

test.each(kinds)('$words: every option either acts or is called ignored', async (kind) => {
  expect(await misleadingOptionsOf(kind)).toEqual([]);
});

test('an option that changes nothing and says nothing is found', async () => {
  expect(await misleadingOptionsOf({ words: 'in/log.yaml --json' })).toEqual(['--headless']);
  expect(await misleadingOptionsOf({ words: 'node', reaching: '--disk' })).toEqual(['--script']);
});

test.each([
  ['tour --paused', []],
  ['replica --app bank --log-dir out/logs', []],
  ['replica --app bank --log-dir out/logs --storage memory', ['--log-dir']],
])('%s: an option that acts later, or indirectly, is not called ignored', async (words, ignored) => {
  expect((await observe(wordsOf(words), true)).ignored).toEqual(ignored);
});

test('an ignored option gets one line, and the command runs as without it', async () => {
  const plain = await observe(wordsOf('sim in/protocol.cjs'), false);
  const given = await observe(wordsOf('sim in/protocol.cjs --no-ascii --small'), false);
  expect(given.deeds).toBe(plain.deeds);
  expect(given.stderr).toBe(
    'paxos-tui: --small is ignored: it has no effect on a simulation of your own protocol\n' +
      'paxos-tui: --no-ascii is ignored: it has no effect on a simulation of your own protocol\n',
  );
});
