/** `paxos-tui check`: it checks any recording for all properties, with output for people, as JSON, and for JUnit. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Effect } from '../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { createMachine } from '../../src/protocols/machines.js';
import { noFault } from '../../src/faults/settings.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { propertyFindings } from '../../src/checker/property-findings.js';
import { traceOf } from '../guests/check/exchanges.js';
import { a4, TraceScript, writesPromise } from '../checker/trace-script.js';
import { verdictOf } from '../checker/verdict-of.js';
import { presetNamed } from '../sim/judged.js';
import { run } from './program.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const propertyCount = 10;

/** A broken learner that treats the first vote as a quorum. */
function learnsFromOneVote(options: MachineOptions): Machine {
  const machine = createMachine(options);
  return {
    step(input) {
      const effects = machine.step(input);
      if (!options.configuration.learners.includes(options.self)) return effects;
      if (input.type !== 'message' || input.message.type !== 'accepted') return effects;
      const { decree, proposal } = input.message;
      const tooSoon: Effect = { type: 'decide', decree, proposal, counted: true };
      return effects.some(({ type }) => type === 'decide') ? effects : [tooSoon, ...effects];
    },
  };
}

async function record(name: string, machine: typeof createMachine, keep: (record: TraceRecord) => boolean) {
  const lines: string[] = [];
  const run3 = await presetNamed('run3');
  // One vote arrives early, so a learner that treats it as a quorum learns a value that is not chosen yet.
  const late = run3.configuration.acceptors.slice(1);
  const rules = late.map((to) => ({ ...noFault, to, types: ['accept'] as const, delayMinMs: 50, delayMaxMs: 50 }));
  const preset = { ...run3, rules };
  const onRecord = (each: TraceRecord): void => {
    if (keep(each)) lines.push(`${recordingLine(each)}\n`);
  };
  runPreset({ preset, seed: 2, createMachine: machine, onRecord });
  const file = path.join(folder, name);
  writeFileSync(file, lines.join(''));
  return file;
}

const whole = await record('whole.ndjson', createMachine, () => true);
const wrong = await record('<wrong> & co.ndjson', learnsFromOneVote, () => true);
const cut = await record('cut.ndjson', createMachine, ({ kind }) => kind !== 'end');
const gappy = await record('gappy.ndjson', createMachine, ({ node, sequence }) => node === null || sequence !== 4);

describe('a recording', () => {
  test('with more violations than are kept still shows that the other properties hold', () => {
    const script = new TraceScript();
    for (let round = 60; round > 0; round--) script.acts(a4, writesPromise(`${round}.0`));
    const verdict = verdictOf(script.records);
    expect(verdict.violationCount).toBeGreaterThan(verdict.violations.length);
    const states = new Map(propertyFindings(verdict, 'decrees').map(({ property, state }) => [property, state]));
    expect(states.get('promise-monotone')).toBe('violated');
    expect(states.get('progress')).toBe('not judged');
    states.delete('promise-monotone');
    states.delete('progress');
    expect(new Set(states.values())).toEqual(new Set(['holds']));
  });

  test('without violations gets a sentence for each property, and exit code 0', async () => {
    const { code, stdout, stderr } = await runHere('check', whole);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(
      new RegExp(
        '^.*whole\\.ndjson: run3, seed 2, \\d+ records from 9 nodes\\n' +
          'decided \\(each decree is a separate instance of Paxos\\): decree 0 = \\d+\\n\\n',
      ),
    );
    expect(stdout.match(/^holds {5}\S+ +\S/gm)).toHaveLength(propertyCount);
    expect(stdout).toMatch(/\n\nreplay: paxos-tui replayed \d+ recorded steps, and got the same results\n\nsafety/);
    expect(stdout).toMatch(/\n\nsafety holds: no property was violated\n$/);
  });

  test('with a violation is reported with the evidence, and exit code 1', async () => {
    const { code, stdout } = await runHere('check', wrong);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^VIOLATED {2}learned-means-chosen {5}\S.*\n {12}\d+\.\d{3} s: .*\n {12}\d+\.\d{3} s: /m);
    expect(stdout).toMatch(/^safety is VIOLATED: \d+ violations?$/m);
    expect(stdout).toMatch(
      new RegExp(
        '^replay: .*\\n {2}The recording and the replay first differ at .* step of l\\d:\\n' +
          '(?: {4}in the .*\\n)+.*"incarnation":1 and "sequence":\\d+$',
        'm',
      ),
    );
    expect(stdout).toMatch(
      /^ {4}in the recording: has votes from a quorum in ballot .* is decided\n {4}in the replay: {4}\(nothing\)$/m,
    );
  });

  test('with a gap makes all properties unknown, with exit code 4', async () => {
    const { code, stdout } = await runHere('check', gappy);
    expect(code).toBe(4);
    expect(stdout.match(/^unknown {3}/gm)).toHaveLength(propertyCount);
    expect(stdout).toMatch(/^unknown: the recording is missing step 4 of .*$/m);
  });

  test('that is truncated is checked up to its end, and reported as incomplete', async () => {
    const { code, stdout } = await runHere('check', cut);
    expect(code).toBe(4);
    expect(stdout).toMatch(/^.*records from 9 nodes \(the file is incomplete\)$/m);
  });

  test('is reported as one object with --json', async () => {
    const { code, stdout } = await runHere('check', wrong, '--json');
    expect(code).toBe(1);
    const report = JSON.parse(stdout) as { state: string; properties: { property: string; state: string }[] };
    expect(report).toMatchObject({ preset: 'run3', seed: 2, state: 'violated', cutShort: false });
    const violated = report.properties.filter(({ state }) => state === 'violated').map(({ property }) => property);
    expect(violated).toContain('learned-means-chosen');
    expect(report.properties).toHaveLength(propertyCount);
  });

  test('of hosted programs is reported with its message count and latency with --json', async () => {
    const file = path.join(folder, 'hosted.ndjson');
    const records = traceOf('echo', [
      [
        { type: 'echo', echo: 1 },
        { type: 'echo_ok', echo: 1 },
      ],
    ]);
    writeFileSync(file, records.map((each) => `${recordingLine(each)}\n`).join(''));
    const { stdout } = await runHere('check', file, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ cost: { messagesPerRequest: 0, answers: { medianMs: 1 } } });
  });

  test('gets one JUnit test case per property: a failure if it is violated, an error if it is unknown', async () => {
    expect((await runHere('check', whole, '--junit')).stdout).toContain(
      `tests="${propertyCount}" failures="0" errors="0">`,
    );
    const { code, stdout } = await runHere('check', wrong, '--junit');
    expect(code).toBe(1);
    expect(stdout).toContain('&lt;wrong&gt; &amp; co.ndjson"');
    expect(stdout).toMatch(/name="learned-means-chosen">\n {6}<failure message="[^"<&]+" type="violated">/);
    expect((await runHere('check', gappy, '--junit')).stdout).toContain(`failures="0" errors="${propertyCount}"`);
  });
});

describe('a recording with one harmless fact changed', () => {
  const file = path.join(folder, 'changed.ndjson');
  let records: string[] = [];
  beforeAll(async () => {
    await run('sim', 'run3', '--seed', '2', '--record', file);
    records = readFileSync(file, 'utf8').trimEnd().split('\n');
  });

  /** Increases the delay of one timer. If `named`, the recording keeps its original code id. */
  function change(named: boolean): void {
    const changed = records.findIndex((line) => line.includes('"set-timer"'));
    const lines = records.map((line, at) => (at === changed ? line.replace(/"maxMs":(\d+)/, '"maxMs":1$1') : line));
    if (!named) lines[0] = (lines[0] ?? '').replace(/"core":"[0-9a-f]{16}",/, '');
    writeFileSync(file, lines.join('\n'));
  }

  test('fails the replay with exit code 5 and a JUnit error, if this version wrote it', async () => {
    change(true);
    const { code, stdout } = await run('check', file);
    expect(code).toBe(5);
    expect(stdout).toMatch(/^replay: .*\. Either the recording was edited, or .*\n {2}The .* first differ at /m);
    expect(stdout).toMatch(/\nthe recording cannot be trusted: [^\n]*\n$/);
    const junit = await run('check', file, '--junit');
    expect(junit.code).toBe(5);
    expect(junit.stdout).toContain(`tests="${propertyCount + 1}" failures="0" errors="1"`);
  });

  test('passes if another version may have written it', async () => {
    change(false);
    const { code, stdout } = await runHere('check', file);
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /^replay: .*\. Perhaps another version of paxos-tui wrote the recording\.\n {2}The .* first differ at /m,
    );
  });
});
