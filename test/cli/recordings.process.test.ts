/** `why`, `export` and `replay` on recordings: their output, their errors, and their exit codes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { recordingLine } from '../../src/schema/released-names.js';
import { decreeNumber } from '../../src/paxos/ballot.js';
import { a2, a3, a4, decree, l5, p0, p1, presetOf, proposal, small, TraceScript } from '../checker/trace-script.js';
import { simulated } from '../recording/diagram/small-run.js';
import { LogScript } from '../protocols/log/check/log-script.js';
import type { TraceLevel } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { mainPath } from './program.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function recording(name: string, records: readonly unknown[]): string {
  const file = path.join(folder, name);
  writeFileSync(file, records.map((record) => `${recordingLine(record as TraceRecord)}\n`).join(''));
  return file;
}

const end = { kind: 'end', reason: 'over' } as const;
const decided = recording('decided', TraceScript.decided().supervisor(end).records);
const violated = recording('violated', disagreement().supervisor(end).records);
const undecided = recording('undecided', nobodyVotes(presetOf(small)).supervisor(end).records);
const unwanted = presetOf(small, { expect: { outcome: 'undecided', withinMs: 1000 } });
const rightlyUndecided = recording('rightly', nobodyVotes(unwanted).supervisor(end).records);
const later = TraceScript.decided().supervisor({ kind: 'decree', decree: decreeNumber(1) });
const twoDecrees = recording('two', later.supervisor(end).records);
const duel = recording('duel', (await simulated('duel', 2, 1_500)).records);

/** a3 forgets that it promised 2.1, and so both x and y find a quorum. */
function disagreement(): TraceScript {
  const script = new TraceScript();
  const first = script.prepares('1.0', 'x');
  script.hears(p0, script.promises(a2, first, '1.0', null));
  const old = script.proposes(script.promises(a3, first, '1.0', null), '1.0', 'x', null);
  const second = script.prepares('2.1', 'y');
  script.hears(p1, script.promises(a3, second, '2.1', null));
  const rival = script.proposes(script.promises(a4, second, '2.1', null), '2.1', 'y', null);
  const fair = [script.accepts(a3, rival, '2.1', 'y'), script.accepts(a4, rival, '2.1', 'y')];
  script.counts(p1, fair, 'chosen', '2.1', 'y');
  const foul = [script.accepts(a2, old, '1.0', 'x'), script.accepts(a3, old, '1.0', 'x')];
  script.counts(l5, foul, 'decide', '1.0', 'x');
  return script;
}

/** Two of three acceptors exit after p0 has received the promise of the third. */
function nobodyVotes(preset: ReturnType<typeof presetOf>): TraceScript {
  const script = new TraceScript(preset);
  for (const node of [0, 1, 2, 3, 4, 5, 6]) {
    script.process(node as never, { type: 'ready', port: 9000 + node, disk: '0000000000000001', canVote: true });
  }
  script.acts(l5, { type: 'elected', election: 1 });
  const prepared = script.prepares('1.0', 'x');
  script.hears(p0, script.promises(a2, prepared, '1.0', null));
  return script.exits(a3).exits(a4);
}

/** Writes the recording of a replicated log with this trace level. It has only the `run` and `end` records. */
function toldBy(trace: TraceLevel): string {
  const { records } = LogScript.served();
  const [first] = records;
  if (first?.kind !== 'run') throw new Error('a trace without its run');
  const end = { kind: 'end', node: null, incarnation: 1, sequence: 1, atMs: 1, reason: 'over' } as const;
  return recording(trace, [{ ...first, preset: { ...first.preset, trace } }, end]);
}

describe('why', () => {
  test('gives the certificate of the last decided decree', async () => {
    const { code, stdout, stderr } = await runHere('why', decided);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    await expect(stdout).toMatchFileSnapshot('golden/why-decided.txt');
    expect((await runHere('why', twoDecrees)).stdout).toBe(stdout);
  });

  test('gives both certificates of a violated agreement side by side, then the evidence; exit code 1', async () => {
    const { code, stdout } = await runHere('why', violated, '0');
    expect(code).toBe(1);
    await expect(stdout).toMatchFileSnapshot('golden/why-violated.txt');
  });

  test('says what an undecided decree waited for; 3 where a decision was expected, else 0', async () => {
    const { code, stdout } = await runHere('why', undecided);
    expect(code).toBe(3);
    await expect(stdout).toMatchFileSnapshot('golden/why-undecided.txt');
    expect(await runHere('why', rightlyUndecided)).toMatchObject({ code: 0, stdout });
    expect((await runHere('why', twoDecrees, '1')).stdout).toMatch(
      /^Decree 1 is not decided\.\n[\s\S]*no proposer has started/,
    );
  });

  test('--json holds the same facts', async () => {
    const { code, stdout } = await runHere('why', violated, '--json');
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      decree,
      state: 'decided',
      certificates: [{ proposal: proposal('2.1', 'y') }, { proposal: proposal('1.0', 'x') }],
      violations: expect.arrayContaining([expect.objectContaining({ property: 'agreement' })]),
    });
  });
});

test.each([
  ['decisions', 4, 'safety was not checked: no node has reported a step'],
  ['counters', 0, 'safety was not checked: only statistics were recorded, not the events themselves'],
] as const)('check reports what it could not verify at trace level %s', async (trace, exitCode, closing) => {
  const { code, stdout } = await runHere('check', toldBy(trace));
  expect(code).toBe(exitCode);
  expect(stdout).toContain(
    `\nthis recording (trace=${trace}) has too little detail to list the decided values. ` +
      'To record every step, run again with --set trace=steps\n',
  );
  expect(stdout.trimEnd().split('\n').at(-1)).toBe(closing);
});

describe('export', () => {
  test.each([
    ['text', /^ {4}time c6 .*\n[\s\S]*► [\s\S]*═══ x is CHOSEN: /],
    ['mermaid', /^sequenceDiagram\n/],
    ['svg', /^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"[\s\S]*<\/svg>\n$/],
    ['chart', /^<svg [\s\S]*>request<[\s\S]*<line class="answered"[\s\S]*<\/svg>\n$/],
    ['csv', /^from \(s\),change,.*\r\n0,start,1,/],
    ['shiviz', /^\(\?<event>\.\*\)\\n/],
  ])('as %s, to standard output or to a file alike', async (format, pattern) => {
    const out = path.join(folder, `out.${format}`);
    const { code, stdout } = await runHere('export', decided, '--as', format);
    expect(code).toBe(0);
    expect(stdout).toMatch(pattern);
    expect(await runHere('export', decided, '--as', format, '--out', out)).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(readFileSync(out, 'utf8')).toBe(stdout);
  });

  test('an svg begins with the first request, unless --from is given', async () => {
    const { stdout } = await runHere('export', duel, '--as', 'svg');
    expect(stdout).toMatch(/>wants left</);
    expect(stdout).not.toMatch(/>token \d/);
    expect((await runHere('export', duel, '--as', 'svg', '--from', '0ms')).stdout).toMatch(/>token \d/);
  });

  test('an svg begins with the first request even if --node leaves out the clients', async () => {
    const { stdout } = await runHere('export', duel, '--as', 'svg', '--node', 'p0', 'p1', 'a2');
    expect(stdout).toMatch(/>prepare 1\.p0</);
    expect(stdout).not.toMatch(/>token \d/);
  });

  test('an svg still shows a node that died before the first request', async () => {
    const file = path.join(folder, 'early-death');
    await runHere(
      'sim',
      'run',
      '--set',
      'clients=[{value: x, after: 2s}]',
      '--set',
      'faults=[{at: 1s, kill: a1}]',
      '--record',
      file,
    );
    expect(await runHere('export', file, '--as', 'svg', '--node', 'a1')).toMatchObject({ code: 0 });
  });

  test('--from, --to and --node select a part of the run', async () => {
    const { stdout } = await runHere(
      'export',
      duel,
      '--as',
      'mermaid',
      '--from',
      '0.1s',
      '--to',
      '300ms',
      '--node',
      'p0',
      'a2',
    );
    const participants = stdout.split('\n').filter((line) => line.includes('participant'));
    expect(participants.map((line) => line.trim())).toEqual([
      'participant p0 as p0 proposer',
      'participant a2 as a2 acceptor',
    ]);
  });

  test('too many messages are refused with a suggested time window, and that window fits', async () => {
    const { records } = await simulated('run2', 1, 10_000, { lossRatio: 0.3 });
    const large = recording('large', records);
    const { code, stderr } = await runHere('export', large, '--as', 'mermaid');
    expect(code).toBe(2);
    const [, from, to] = /messages, but the limit for mermaid is .* --from (\S+) --to (\S+),/.exec(stderr) ?? [];
    const narrowed = await runHere('export', large, '--as', 'mermaid', '--from', from ?? '', '--to', to ?? '');
    expect(narrowed).toMatchObject({ code: 0, stdout: expect.stringContaining('proposes') });
  });
});

test('a text that is too long for Mermaid is refused with a time window that fits', async () => {
  const long = (text: string): string => text.replaceAll(/"value":"\w+"/g, `"value":"${';'.repeat(140)}"`);
  const records = readFileSync(duel, 'utf8').trimEnd().split('\n');
  const file = recording(
    'wordy',
    records.map((line) => JSON.parse(long(line))),
  );
  const { code, stderr } = await runHere('export', file, '--as', 'mermaid');
  expect(stderr).toMatch(/\d+ characters, but Mermaid accepts at most 50000\. Export a smaller part/);
  expect(code).toBe(2);
  const [, from = '', to = ''] = /--from (\S+) --to (\S+),/.exec(stderr) ?? [];
  const { stdout } = await runHere('export', file, '--as', 'mermaid', '--from', from, '--to', to);
  expect(stdout.length).toBeGreaterThan(10_000);
  expect(stdout.length).toBeLessThanOrEqual(50_000);
});

test('a reader that starts only after the verdict was printed still receives all output', async () => {
  const file = path.join(folder, 'long');
  await runHere('sim', 'reconfigure', '--record', file);
  const whole = readFileSync(file, 'utf8');
  expect(whole.length).toBeGreaterThan(512 * 1024); // More than the pipe and its streams can buffer.
  const program = spawn(process.execPath, [mainPath, 'replay', file, '--json'], { stdio: ['ignore', 'pipe', 'pipe'] });
  let said = '';
  while (!said.includes('seed ')) said += String(await once(program.stderr, 'data')); // The verdict comes last.
  let read = '';
  for await (const chunk of program.stdout.setEncoding('utf8')) read += chunk;
  expect(read.length).toBe(whole.length);
});

describe('an invalid request is refused in one sentence with exit code 2', () => {
  test.each([
    [['why', 'none'], 'none: there is no such file'],
    [
      ['why', 'package.json'],
      'package.json is not a recording of a run. To make a recording, use --record, ' +
        'as in "paxos-tui run2 --record run.ndjson"',
    ],
    [['why', decided, '7'], `${decided}: there is no decree 7; the run has only decree 0`],
    [['why', twoDecrees, '2'], `${twoDecrees}: there is no decree 2; the run's decrees are numbered 0 to 1`],
    [
      ['why', toldBy('decisions')],
      `${toldBy('decisions')}: this recording has too little detail for an explanation (trace=decisions); ` +
        'record again with --set trace=steps',
    ],
    [['why', decided, 'x'], 'expected the number of the decision to explain (0 or greater), found "x"'],
    [['export', decided], 'add the option --as with one of these values: text, svg, chart, csv, mermaid, shiviz, html'],
    [
      ['export', decided, '--as', 'chart', '--node', 'p0'],
      '--node does not work with --as chart: the charts show all nodes, from the start',
    ],
    [
      ['export', decided, '--as', 'png'],
      '--as png: expected one of text, svg, chart, csv, mermaid, shiviz, html; see --help',
    ],
    [
      ['export', decided, '--as', 'svg', '--from', '1'],
      '--from 1: expected a time since the run began, such as 1.2s or 350ms',
    ],
    [['export', decided, '--as', 'svg', '--width', '80'], '--width needs --as text'],
    [
      ['export', decided, '--as', 'text', '--width', '59'],
      '--width 59: expected a whole number from 60 to 9999; see --help',
    ],
    [['export', decided, '--as', 'svg', '--from', '9s'], '--from 9s: the recording ends before that time, at 0.014 s'],
    [
      ['export', decided, '--as', 'svg', '--from', '9ms', '--to', '8ms'],
      '--to 8ms: the end time is earlier than the start time, --from 9ms',
    ],
    [
      ['export', decided, '--as', 'svg', '--node', 'p9'],
      '--node p9: there is no such node; choose from p0, p1, a2, a3, a4, l5 and c6',
    ],
    [
      ['export', decided, '--as', 'svg', '--to', '0ms'],
      `${decided}: nothing to draw: the selected nodes have no events between 0.000 s and 0.000 s`,
    ],
    [['export', decided, '--as', 'svg', '--out', decided], `--out ${decided}: this would overwrite the recording`],
    [
      ['export', decided, '--as', 'svg', '--out', './none/x'],
      `--out ./none/x: there is no folder ${path.resolve('none')}`,
    ],
  ])('paxos-tui %j', async (words, sentence) => {
    expect(await runHere(...words)).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
  });
});
