/** A protocol file that the dashboard opens again, as with `S`, is a fresh copy in another thread. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Computer } from '../../../src/cli/basics/installation.js';
import { defaultOptions } from '../../../src/cli/basics/run-options.js';
import type { LoadedRun } from '../../../src/cli/basics/run-to-start.js';
import { createTargetOpener } from '../../../src/cli/dashboard/dashboard-targets.js';
import { openProtocolFile } from '../../../src/protocols/own/commands/protocol-file.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createMonitoredWorld } from '../../../src/sim/monitored-world.js';
import { simulatedPace } from '../../../src/sim/world/world.js';
import { installation } from '../../source-installation.js';

const copyPath = join(import.meta.dirname, '../../../dist/protocol-copy.cjs');

/** Returns a function that writes the files, and opens main.mjs. */
function createOpener(): (files: { readonly [name: string]: string }) => Promise<LoadedRun> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  let opened = 0;
  return async (files) => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const file = { name: 'main.mjs', path: join(folder, 'main.mjs'), overrides: [], seed: 1, steps: undefined };
    const run = await openProtocolFile(file, opened++ === 0, copyPath);
    if (run.ok) onTestFinished(() => run.endThread?.());
    return run;
  };
}

function simulate(run: LoadedRun): { readonly records: readonly TraceRecord[]; readonly cutOff: string | null } {
  if (!run.ok || run.userProtocol === undefined) throw new Error(run.ok ? 'no code' : run.reason);
  const records: TraceRecord[] = [];
  let cutOff: string | null = null;
  const options = {
    preset: run.preset,
    seed: 1,
    pace: simulatedPace('full'),
    onRecord: (record: TraceRecord) => void records.push(record),
    createMachine: () => expect.unreachable(),
  } as const;
  const world = createMonitoredWorld(options, run.userProtocol.createUserCode, (reason) => {
    cutOff = reason;
  });
  world.runUntil(() => cutOff !== null, { atMs: 1_000, events: 1_000 });
  return { records, cutOff };
}

function summaryOf(run: LoadedRun): string {
  if (!run.ok) return run.reason;
  const effects = simulate(run).records.flatMap((record) => (record.kind === 'step' ? record.effects : []));
  const names = Object.keys(run.userProtocol?.file.digests ?? {}).map((path) => basename(path));
  return `${effects.find((effect) => effect.type === 'decide')?.proposal.value} ${names.sort()}`;
}

test('each opening has the files as they are, also after one that failed', async () => {
  const open = createOpener();
  const version = (n: number) => ({ 'b.mjs': `export default ${n}`, 'd.json': String(n) });
  const first = {
    ...version(1),
    'main.mjs': `import b from './a.mjs'; import c from './c.cjs'; import './shared.cjs';
      export const nodes = 1, create = () => ({ start: () => [{ decide: 10 * b + c }] });`,
    'a.mjs': "export { default } from './b.mjs'",
    'c.cjs': "module.exports = require('./shared.cjs').d",
    'shared.cjs': "exports.d = require('./d.json')",
  };
  const computed = { 'a.mjs': "export default (await import('./' + 'e.mjs')).default", 'e.mjs': 'export default 4' };
  const summaries: string[] = [];
  for (const files of [first, version(2), { 'b.mjs': '\nexport default ;' }, version(3), computed])
    summaries.push(summaryOf(await open(files)));
  expect(summaries).toEqual([
    '11 a.mjs,b.mjs,c.cjs,d.json,main.mjs,shared.cjs',
    '22 a.mjs,b.mjs,c.cjs,d.json,main.mjs,shared.cjs',
    "main.mjs: Unexpected token ';' (at b.mjs:2)",
    '33 a.mjs,b.mjs,c.cjs,d.json,main.mjs,shared.cjs',
    '43 a.mjs,c.cjs,d.json,e.mjs,main.mjs,shared.cjs',
  ]);
});

test('a simulation of a copy has the records and findings of the first load', async () => {
  const open = createOpener();
  const main = `let starts = 0;
    export const nodes = 3, requests = ['a'];
    export const create = (id, all, disk, host) => ({
      pings: 0,
      start: () => [{ log: String(++starts) }, { timer: 'ping', afterMs: 5 + 20 * host.random() }],
      timer: () => [{ send: { at: host.now() }, to: all }, { save: id }],
      message() { console.log('ping', ++this.pings); },
      request: (to) => [{ answer: 'ok', to }],
    });
    export const invariants = { few: (nodes) => nodes.some(({ pings }) => pings < 3) };`;
  const first = simulate(await open({ 'main.mjs': main }));
  expect(JSON.stringify(first.records.filter(({ kind }) => kind === 'finding'))).toContain('few');
  expect(simulate(await open({}))).toEqual(first);
});

test('a run is cut off if the thread of its copy ends', async () => {
  const open = createOpener();
  await open({ 'main.mjs': 'export const nodes = 1, create = () => ({});' });
  const leaving = 'export const nodes = 1, create = () => ({ start: () => process.reallyExit(1) });';
  expect(simulate(await open({ 'main.mjs': leaving })).cutOff).toContain('the thread that runs a fresh copy has ended');
});

test('when the dashboard starts a run, the threads of the earlier ones end', async () => {
  const openFile = createOpener();
  await openFile({ 'main.mjs': 'export const nodes = 1, create = () => ({});' });
  const runs: LoadedRun[] = [];
  const computer: Computer = {
    ...(installation.computer as Computer),
    openProtocolFile: async () => runs[runs.push(await openFile({})) - 1] as LoadedRun,
  };
  const { open } = createTargetOpener('main.mjs', defaultOptions, { ...installation, computer });
  for (const isStarted of [true, false, true]) {
    const found = await open({ type: 'preset', name: 'main.mjs', isSimulated: true });
    const opened = isStarted && 'start' in found ? await found.start() : found;
    if ('session' in opened) await opened.session.close();
  }
  expect(runs.map((run) => simulate(run).cutOff?.includes('has ended') === true)).toEqual([true, true, false]);
});
