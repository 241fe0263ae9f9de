/** `run2` in a real terminal, from the home screen back to the shell. `test:long` adds a large terminal. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Effect } from '../../src/paxos/effect.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createTemporaryFolder, recordsOf, runFolders } from '../cli/program.js';
import { processEvent } from '../cluster/observer.js';
import { isLong } from '../seeds.js';
import { until } from '../waiting.js';
import type { Terminal } from './terminal.js';
import { expectRestored, openProgram } from './terminal.js';

const up = '\u001b[A';
const sizes = [
  { columns: 80, rows: 24 },
  { columns: 160, rows: 48 },
].slice(0, isLong ? 2 : 1);

let terminal: Terminal;
let temporary: string;

function recordsSoFar(): readonly TraceRecord[] {
  const [folder = ''] = runFolders(temporary);
  const text = readFileSync(join(folder, 'trace.ndjson'), 'utf8');
  return recordsOf(text.slice(0, text.lastIndexOf('\n')));
}

/** Waits for the first such record of the journal, which tells what a key has done to the workers. */
async function firstRecord(holds: (record: TraceRecord) => boolean): Promise<TraceRecord | undefined> {
  await until(() => recordsSoFar().some(holds), { wanted: `a record with ${holds}`, seen: recordsSoFar, everyMs: 100 });
  return recordsSoFar().find(holds);
}

const messageIn = (record: TraceRecord) =>
  record.kind === 'step' && record.input.type === 'message' ? record.input.message : null;

/** The link of a message that was lost, or of one that was received in this decree. */
function arrivalIn(record: TraceRecord, decree: number) {
  if (record.kind === 'fate' && record.fate === 'lost') return { from: record.message.from, to: record.node };
  const message = messageIn(record);
  const isOfDecree = message !== null && 'decree' in message && message.decree === decree;
  return record.kind === 'step' && isOfDecree ? { from: record.cause?.from, to: record.node } : null;
}

describe.each(sizes)('run2 at $columns x $rows', (size) => {
  beforeAll(async () => {
    temporary = createTemporaryFolder();
    terminal = openProgram([], size, { TMPDIR: temporary });
    await terminal.until(/quit .*help/);
  });
  afterAll(() => terminal.close());

  describe('starts', startsAndDecides);
  describe('handles keys', obeysKeys);
  describe('resizes and quits', () => fitsAndEnds(size));
});

function startsAndDecides(): void {
  test('the home screen lists the presets, each with a description', async () => {
    await terminal.until(/\[Run\][\s\S]*Enter open/);
    const text = terminal.screen().join('\n');
    for (const name of ['run', 'run2', 'run3', 'multicast', 'replicas']) {
      expect(text).toMatch(new RegExp(` ${name} +\\S`));
    }
  });

  test('Enter starts the selected preset, and every node comes up', async () => {
    terminal.press('/run2\r\r');
    await terminal.until(/3 of 3 acceptors up/);
    for (const label of ['p0', 'a3', 'l10', 'c18']) expect(terminal.screen().join('\n')).toContain(label);
    await terminal.until(/\[0 Cluster\][\s\S]*ACCEPTORS/);
    terminal.press('1');
  });

  test('+ makes the pace faster during the election', async () => {
    terminal.press('+');
    await terminal.until(/4x slow motion/);
  });

  test('the cluster elects a leader and decides, and all learners and clients learn the value', async () => {
    await terminal.until(/E l10/);
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
    await terminal.until(/ SAFE /);
  });

  test('three keys typed fast move the selection by three', async () => {
    terminal.press('jjj');
    await terminal.until(/^› *a3/m);
    terminal.press(`j${up}`);
    await terminal.until(/^› *a3/m);
  });
}

function obeysKeys(): void {
  test('X ends the selected acceptor with SIGKILL, and the screen shows it as killed', async () => {
    terminal.press('X');
    await terminal.until(/2 of 3 acceptors up/);
    expect(await firstRecord(processEvent(3, 'exited'))).toMatchObject({ event: { signal: 'SIGKILL' } });
    await terminal.until(/^›x a3 +acceptor\?? +killed/m);
  });

  test('r restarts the acceptor from its disk', async () => {
    terminal.press('r');
    await terminal.until(/^› {2}a3 +acceptor\?? +up/m);
    await terminal.until(/3 of 3 acceptors up/);
  });

  test('z pauses the acceptor, and a second z resumes it', async () => {
    terminal.press('z');
    await terminal.until(/^›z a3 +acceptor\?? +paused/m);
    terminal.press('z');
    await terminal.until(/^› {2}a3 +acceptor\?? +up/m);
  });

  test('loss is set for the node and for all links', async () => {
    terminal.press('l20%\r');
    await terminal.until(/^› {2}a3 .*loss 20%/m);
    terminal.press('L0.1\r');
    await terminal.until(/loss 10 %.* \((?:press )?B\)/);
    terminal.press('L30\r');
    await terminal.until(/loss 30 %.* \((?:press )?B\)/);
    terminal.press('L200\r');
    await terminal.until(/A loss must be from 0 to 100/);
    terminal.press('\u001b');
    await terminal.untilNot(/Loss on all links:/);
    terminal.press('L0\r');
    await terminal.untilNot(/loss \d+ %.* \((?:press )?B\)/);
  });

  test('the next decree is undecided until a value is proposed and decided', async () => {
    terminal.press('d');
    await terminal.until(/decree 1/);
    terminal.press('p99 p1\r');
    await terminal.until(/DECIDED 99|99 is not chosen: /);
  });

  test('p reaches the named proposer', async () => {
    terminal.press('p77 p2\r');
    const submits = (effect: Effect): boolean => effect.type === 'submit' && effect.value === '77';
    const step = await firstRecord((record) => record.kind === 'step' && record.effects.some(submits));
    expect(step?.kind === 'step' && step.effects.find(submits)).toMatchObject({ proposer: 2 });
    await firstRecord((record) => {
      const message = messageIn(record);
      return record.node === 2 && message?.type === 'request' && message.value === '77';
    });
  });

  test('l loses the messages of a node in both directions', async () => {
    // In a new decree, the last client sends its request, and is sent the decision.
    const client = 18;
    const decree = (recordsSoFar().findLast((record) => record.kind === 'decree')?.decree ?? 0) + 1;
    terminal.press(`${'j'.repeat(15)}l100%\r${'k'.repeat(15)}`);
    const cut = await firstRecord(
      (record) => record.kind === 'faults' && record.settings.rules.some(({ lossRatio }) => lossRatio === 1),
    );
    terminal.press('d');
    for (const direction of ['from', 'to'] as const) {
      const first = await firstRecord(
        (record) => arrivalIn(record, decree)?.[direction] === client && record.atMs > (cut?.atMs ?? 0),
      );
      expect(first, `a message ${direction} the client`).toMatchObject({ fate: 'lost' });
    }
  });

  test('the help lists the keys, and typing filters it', async () => {
    terminal.press('?');
    await terminal.until(/\[Help\]/);
    terminal.press('empty disk');
    await terminal.untilNot(/search the event log/);
    await terminal.until(/R +restart the selected node with an empty disk/);
    terminal.press('\u001b');
    await terminal.untilNot(/\[Help\]/);
  });
}

function fitsAndEnds({ columns, rows }: { readonly columns: number; readonly rows: number }): void {
  test('the screen is drawn correctly after each resize', async () => {
    terminal.resize(100, 30);
    await terminal.until(/^ +SAFE +run2 [\s\S]*Messages[\s\S]*\n.* help$/);
    terminal.resize(30, 8);
    await terminal.until(/^Too small: 30x8, needs 40x10\.\s*$/);
    terminal.resize(columns, rows);
    await terminal.until(/^ +SAFE +run2 [\s\S]*\n› {2}a3 [\s\S]*\n.* help$/);
    expect(terminal.screen().filter((row) => /^ +SAFE +run2 /.test(row)).length).toBe(1);
  });

  test('q asks for confirmation, the default is No, and y quits and restores the terminal', async () => {
    terminal.press('q');
    await terminal.until(/y\/N +End 19 processes and quit\?/);
    terminal.press('\r');
    await terminal.untilNot(/End 19 processes/);
    terminal.press('q');
    await terminal.until(/End 19 processes and quit\?/);
    terminal.press('y');
    expect(await terminal.exited).toBe(0);
    expectRestored(terminal);
  });
}
