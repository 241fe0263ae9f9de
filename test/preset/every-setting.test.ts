/** Every key of the preset schema acts, is refused, or gets one warning: for each protocol, and each way to simulate. */
// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runHere } from '../cli/run-here.js';
import { presetKeys } from '../manual/preset-key-tables.js';

/** The keys that are not about the records. */
const exceptions: Readonly<Record<string, string>> = {
  title: 'a text for the screen, kept in the run record',
  teaches: 'the same',
  'expect.outcome': 'it judges the records; a random run warns of all of "expect", as the case of expect.within shows',
  'transport.type': 'it selects the protocol, so each protocol has just one value',
};

/** A `--set`, and those that it needs. The run to compare with has only the needed ones. */
type Case = readonly [changed: string, ...needed: string[]];

const rule = 'rules=[{delay: 30ms}]';
const burst = 'rules=[{burst: {enter: 30%, leave: 50%}}]';
const crash = 'crashes=[{node: $A, point: after-persist, on: prepare}]';
const load = 'clients=[{load: {operations: 4}}, {}]';
const groups = ['clients', 'proposers', 'acceptors', 'learners'];
const allGroups = `transport.groups={${groups.map((group, index) => `${group}: 239.0.0.1 500${index}`).join(', ')}}`;
const fault = (entry: string, ...before: string[]): Case => [
  `faults.${before.length}={at: 2ms, ${entry}}`,
  ...before.map((each) => `faults.0={at: 1ms, ${each}}`),
];

/** $A and $B are two nodes that vote, and $C is the last client. */
const cases: Readonly<Record<string, Case>> = {
  'captions captions[].when captions[].say': ['captions=[{when: pauses, say: Now}]'],
  lesson: ['lesson=3'],
  storage: ['storage=memory'],
  pace: ['pace=slow'],
  headless: ['headless=fast'],
  seed: ['seed=5'],
  loss: ['loss=20%'],
  'rules rules[].delay': [rule],
  'rules[].from': ['rules.0.from=$A', rule],
  'rules[].to': ['rules.0.to=$A', rule],
  'rules[].types': ['rules.0.types=[prepare]', rule],
  'rules[].loss': ['rules.0.loss=20%'],
  'rules[].duplicate': ['rules.0.duplicate=20%'],
  'rules[].reorder': ['rules.0.reorder=20%'],
  'rules[].burst rules[].burst.enter': [burst],
  'rules[].burst.leave': ['rules.0.burst.leave=90%', burst],
  'rules[].burst.loss': ['rules.0.burst.loss=50%', burst],
  'rules[].hold': ['rules=[{to: $A, hold: true}]'],
  partition: ['partition=$A | $B'],
  'crashes crashes[].node': [crash],
  'crashes[].point': ['crashes.0.point=before-persist', crash],
  'crashes[].on': ['crashes.0.on=accept', crash],
  'crashes[].nth': ['crashes.0.nth=2', crash],
  'faults faults[].do': fault('do: kill $A'),
  'faults[].at': ['faults.0.at=3ms', ...fault('kill: $A')],
  ...Object.fromEntries(
    [
      ...['start', 'stop', 'kill', 'restart', 'pause', 'wipe', 'lie'].map((name) => [name, '$A']),
      ...['loss', 'burst', 'duplicate', 'reorder'].map((name) => [name, '10%']),
      ['delay', '20ms'],
      ['hold', '$A -> $B'],
      ['cut', '$A -> $B'],
      ['partition', '$A | $B'],
      ['crash', '$A after-persist accept'],
      ['slow-disk', '$A 20ms'],
    ].map(([name, value]) => [`faults[].${name}`, fault(`${name}: ${value}`)]),
  ),
  'faults[].resume': fault('resume: $A', 'pause: $A'),
  'faults[].release': ['faults=[{at: 300ms, release: all}]', 'rules=[{hold: true}]'],
  'faults[].heal': fault('heal: true', 'partition: $A | $B'),
  'faults[].mend': fault('mend: $A -> $B', 'cut: $A -> $B'),
  'faults[].spare': fault('spare: $A', 'crash: $A after-persist accept'),
  'faults[].honest': fault('honest: $A', 'lie: $A'),
  'faults[].node': ['faults.0.node=$A', ...fault('loss: 10%')],
  'faults[].client': ['faults.0.client=$C', ...fault('do: propose get A')],
  quirks: ['quirks=[answers-before-sync]', 'title=answers-before-sync'],
  'expect.within': ['expect.within=5ms'],
  'nodes.proposers': ['nodes.proposers=3'],
  'nodes.acceptors': ['nodes.acceptors=5'],
  'nodes.learners': ['nodes.learners=2'],
  'nodes.replicas': ['nodes.replicas=7', 'nodes.replicas=5'],
  'nodes.joiners': ['nodes.joiners=3', 'nodes.joiners=2'],
  f: ['f=3', 'f=2'],
  clients: ['clients=1'],
  'clients[].count': ['clients.1.count=3', 'clients.1.count=2'],
  'clients[].value': ['clients.0.value=tea'],
  'clients[].proposer': ['clients.0.proposer=1'],
  'clients[].after': ['clients.0.after=400ms', 'clients.0.after=200ms'],
  'clients[].lanes': ['clients.0.lanes=[[put Z 1]]'],
  'clients[].keys': ['clients.0.keys=[X]'],
  'clients[].times': ['clients.0.times=2'],
  'clients[].pause': ['clients.0.pause=200ms', 'clients.0.pause=100ms'],
  'clients[].load': [load],
  'clients[].load.operations': ['clients.0.load.operations=2', load],
  'clients[].load.outstanding': ['clients.0.load.outstanding=3', load],
  'clients[].load.bytes': ['clients.0.load.bytes=99', load, 'clients.0.load.bytes=64'],
  'clients[].load.reads': ['clients.0.load.reads=100%', load],
  'clients[].values': ['clients.0.values=[tea]'],
  values: ['values=2'],
  trace: ['trace=decisions'],
  'log.app': ['app=chat'],
  'log.window': ['window=1', 'batch=1'],
  'log.batch': ['batch=2'],
  'log.snapshot-every': ['snapshot-every=2', 'batch=1'],
  'log.quorums': ['quorums=3+1'],
  'log.quorums.phase1': ['quorums.phase1=3', 'quorums={phase1: 2, phase2: 2}'],
  'log.quorums.phase2': ['quorums.phase2=3', 'quorums={phase1: 2, phase2: 2}'],
  'log.skip-slot': ['skip-slot=9000'],
  'log.log-dir': ['log-dir=chats', 'app=chat'],
  'broadcast.window': ['window=1', 'batch=1'],
  'broadcast.batch': ['batch=2', 'batch=1'],
  'broadcast.acceptors-max': ['acceptors-max=4'],
  'transport.ports': ['transport.ports=20000'],
  'transport.interface': ['transport.interface=127.0.0.2'],
  'transport.ttl': ['transport.ttl=1'],
  [groups.map((group) => `transport.groups.${group}`).join(' ')]: [allGroups],
};

const folder = mkdtempSync(join(tmpdir(), 'settings-'));
afterAll(() => rmSync(folder, { recursive: true }));

function presetFile(name: string, data: object): string {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, JSON.stringify({ title: name, teaches: name, expect: { within: '2s' }, ...data }));
  return file;
}

const [decreeKeys = [], logKeys = [], broadcastKeys = []] = presetKeys();
const allKeys = [...new Set(presetKeys().flat())];
const nodes = { proposers: 2, acceptors: 3, learners: 1 };
const protocols = [
  {
    name: 'single decrees',
    file: presetFile('decrees', { nodes, clients: [{ value: 'x' }, { value: 'y' }] }),
    keys: decreeKeys,
    words: { A: 'a2', B: 'a3', C: 'c7' },
    ways: ['', '--swarm'],
  },
  {
    name: 'a log',
    file: presetFile('log', { f: 1, clients: [{ lanes: [['put $key 1']], keys: [...'ABCDEFGHIJ'] }, {}] }),
    keys: logKeys,
    words: { A: 'r1', B: 'r2', C: 'c4' },
    ways: ['', '--swarm', '--strokes', '--small'],
  },
  {
    name: 'a broadcast',
    file: presetFile('broadcast', { nodes, transport: { type: 'multicast' }, values: 4, clients: [{}, {}] }),
    keys: broadcastKeys,
    words: { A: 'a1', B: 'a2', C: 'c2' },
    ways: ['', '--swarm', '--strokes'],
  },
  {
    name: "a user's protocol",
    file: 'examples/paxos.mjs',
    keys: allKeys,
    words: { A: 'n0', B: 'n1', C: 'c3' },
    ways: ['', '--swarm'],
  },
];

const withoutOne = (lines: string[], line: string): string[] =>
  lines.filter((_, index) => index !== lines.indexOf(line));

test('every key of the schema has one case, or is an exception', () => {
  const covered = [...Object.keys(cases).flatMap((keys) => keys.split(' ')), ...Object.keys(exceptions)];
  expect(covered.toSorted()).toEqual(allKeys.toSorted());
});

describe.each(protocols)('$name', ({ name, file, keys, words, ways }) => {
  describe.each(ways)('sim %s', (way) => {
    const runs = new Map<string, Awaited<ReturnType<typeof simulate>>>();

    async function simulate(settings: readonly string[]) {
      const filled = settings.map((each) =>
        each.replaceAll(/\$([A-Z]+)/g, (_, word: keyof typeof words) => words[word]),
      );
      const options = [way, ...filled.map((each) => `--set=${each}`)].filter((each) => each !== '');
      const { code, stdout, stderr } = await runHere('sim', file, '--json', '--seed=2', ...options);
      expect(stdout).not.toContain('paxos-tui:');
      const warnings = stderr.split('\n').filter((line) => line.startsWith('paxos-tui:'));
      return { code, records: stdout.slice(stdout.indexOf('\n')), warnings };
    }

    const own = Object.entries(cases)
      .filter(([names]) => names.split(' ').some((key) => keys.includes(key)))
      // These runs keep or replace each list of faults as a whole, so the list's own case stands for its keys.
      .filter(([names]) => way === '' || !/^(?:rules|crashes|faults)\[/.test(names));
    test.each(own)('%s', async (key, [changed, ...needed]) => {
      const before = runs.get(needed.join()) ?? (await simulate(needed));
      runs.set(needed.join(), before);
      const after = await simulate([...needed, changed]);
      const news = before.warnings.reduce(withoutOne, after.warnings);
      const isRefused = key === 'seed' || (name === "a user's protocol" && /crash|spare|quirks/.test(key));
      expect(after.code === 2, after.warnings.join('\n')).toBe(isRefused);
      if (isRefused) return;
      if (after.records !== before.records) expect(news.join('\n')).not.toMatch(/ignored|never act here|left out/);
      // One warning stands for all faults of a run, so the needed settings may have got it.
      else if (news.length > 0) expect(news).toHaveLength(1);
      else expect(after.warnings).toEqual([expect.stringMatching(/faults|planned requests/)]);
    });
  });
});
