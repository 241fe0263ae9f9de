/** Reading a recording (complete, cut short or invalid), and the session that replays its records. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { recordingLine } from '../../src/schema/released-names.js';
import { readRecording } from '../../src/recording/read.js';
import { recordedSession } from '../../src/recording/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { binaryReason, undecodableReason } from '../../src/system/user-text.js';
import { TraceScript } from '../checker/trace-script.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-recording-'));
afterAll(() => rmSync(folder, { recursive: true }));

const { records } = TraceScript.decided().supervisor({ kind: 'end', reason: 'stopped' });
const lines = records.map((record) => recordingLine(record));

let files = 0;
function write(text: string | Buffer): string {
  const path = join(folder, `${++files}.ndjson`);
  writeFileSync(path, text);
  return path;
}

async function reasonOf(path: string): Promise<string> {
  const recording = await readRecording(path);
  return recording.ok ? 'was read' : recording.reason.replace(path, 'FILE');
}

describe('a whole recording', () => {
  test('is read as it was written', async () => {
    expect(await readRecording(write(`${lines.join('\n')}\n`))).toEqual({ ok: true, records, isCutShort: false });
  });

  test('needs no line break at its end', async () => {
    expect(await readRecording(write(lines.join('\n')))).toEqual({ ok: true, records, isCutShort: false });
  });
});

test('a recording is read with a byte-order mark and CRLF line ends, in UTF-8 and in UTF-16', async () => {
  const whole = { ok: true, records, isCutShort: false };
  const text = `\uFEFF${lines.join('\r\n')}\r\n`;
  expect(await readRecording(write(text))).toEqual(whole);
  expect(await readRecording(write(Buffer.from(text, 'utf16le')))).toEqual(whole);
  expect(await readRecording(write(Buffer.from(text, 'utf16le').swap16()))).toEqual(whole);
});

test('a value that cannot be decoded is refused, but a cut within a character is only a cut', async () => {
  const endingWith = (reason: string): string => `${lines.join('\n').replace(/"stopped"(?=.*$)/, `"${reason}"`)}\n`;
  expect(await reasonOf(write(Buffer.from(endingWith('é'), 'latin1')))).toBe(
    `FILE:${lines.length}: ${undecodableReason}`,
  );
  const whole = Buffer.from(endingWith('\uFFFD'));
  expect(await reasonOf(write(whole))).toBe('was read');
  const cut = whole.subarray(0, whole.indexOf('\uFFFD') + 1);
  expect(await readRecording(write(cut))).toMatchObject({ ok: true, isCutShort: true });
});

test('multi-byte characters are read correctly across the boundaries of chunks', async () => {
  const [run, ...others] = lines;
  // The first notes have far more three-byte characters than fit in one chunk. The later notes are pure ASCII.
  const note = (text: string, sequence: number): string =>
    JSON.stringify({ kind: 'note', node: null, incarnation: 1, sequence, atMs: 1, level: 'info', text });
  const notes = Array.from({ length: 40 }, (_, each) => note((each < 20 ? '→' : '.').repeat(20_000 + each), each));
  const recording = await readRecording(write([run, ...notes, ...others].join('\n')));
  if (!recording.ok) throw new Error(recording.reason);
  expect(recording.records.slice(1, 41).map((record) => recordingLine(record))).toEqual(notes);
});

describe('a recording that is cut short', () => {
  test('opens wherever it was cut after its first line', { tags: 'slow' }, async () => {
    const text = `${lines.slice(0, 4).join('\n')}\n`;
    const first = lines[0]?.length ?? 0;
    for (let length = first; length <= text.length; length += 3) {
      const whole = text
        .slice(0, length)
        .split('\n')
        .filter((line) => lines.includes(line));
      expect(await readRecording(write(text.slice(0, length)))).toEqual({
        ok: true,
        records: records.slice(0, whole.length),
        isCutShort: true,
      });
    }
  });

  test('is reported as cut short if only the end record is missing', async () => {
    expect(await readRecording(write(`${lines.slice(0, -1).join('\n')}\n`))).toMatchObject({
      ok: true,
      isCutShort: true,
    });
  });
});

describe('an invalid recording is refused in one sentence', () => {
  const notARecording =
    'FILE is not a recording of a run. To make a recording, use --record, as in "paxos-tui run2 --record run.ndjson"';
  test.each([
    ['an empty file', '', 'FILE: is empty'],
    ['blank lines', '\n\n', 'FILE: is empty'],
    ['another file', 'title: run2\n', notARecording],
    ['UTF-16 without a byte-order mark', Buffer.from(lines.join('\n'), 'utf16le'), `FILE:1: ${binaryReason}`],
    [
      'an undecodable byte outside a value',
      Buffer.from(lines.with(1, `\xa0${lines[1]}`).join('\n'), 'latin1'),
      `FILE:2: ${undecodableReason}`,
    ],
    ['other JSON', '{"a":1}\n', notARecording],
    ['half of a first line', lines[0]?.slice(0, 40), notARecording],
    ['a recording without its beginning', lines[1], notARecording],
    [
      'a later version',
      lines[0]?.replace('"version":1', '"version":2').replace('"program"', '"unheard-of"'),
      'FILE uses version 2 of the recording format, but this program only reads up to version 1',
    ],
    [
      'a damaged line in the middle',
      [...lines.slice(0, 3), lines[3]?.slice(0, 30), ...lines.slice(4)].join('\n'),
      'FILE:4: the line is damaged and is not valid JSON',
    ],
    [
      'a value out of range',
      [...lines.slice(0, 2), lines[2]?.replace(/"atMs":\d+/, '"atMs":-5')].join('\n'),
      'FILE:3: atMs: expected >=0, got -5',
    ],
    [
      'an unknown effect',
      [...lines.slice(0, 2), lines[2]?.replace('"type":"persist"', '"type":"shred"')].join('\n'),
      expect.stringMatching(/^FILE:3: effects\.0\.type: expected .*, got "shred"$/),
    ],
    [
      'a second run',
      `${lines[0]}\n${lines[1]}\n${lines[0]}\n`,
      'FILE:3: a second run begins here, but a recording may hold only one run',
    ],
  ])('%s', async (_, text, reason) => {
    expect(await reasonOf(write(text ?? ''))).toEqual(reason);
  });

  test('a folder, and a file that is not there', async () => {
    expect(await reasonOf(folder)).toBe('FILE: is a folder, not a recording');
    expect(await reasonOf(join(folder, 'none'))).toBe('FILE: there is no such file');
  });
});

describe('a session over a recording', () => {
  const hear = (recorded: readonly TraceRecord[]) => {
    const batches: (readonly TraceRecord[])[] = [];
    recordedSession(recorded).subscribe((batch) => batches.push(batch));
    return batches;
  };

  test('delivers all records to a subscriber in batches', () => {
    const many = Array.from({ length: 1200 }, () => records[1] as TraceRecord);
    const batches = hear([...many, records.at(-1) as TraceRecord]);
    expect(batches.map(({ length }) => length)).toEqual([500, 500, 201]);
    expect(hear(records).flat()).toEqual(records);
  });

  test('adds an end record to a recording that is cut short, so that a verdict need not wait', () => {
    const heard = hear(records.slice(0, 5)).flat();
    expect(heard.slice(0, -1)).toEqual(records.slice(0, 5));
    expect(heard.at(-1)).toMatchObject({
      kind: 'end',
      node: null,
      sequence: 1,
      reason: 'cut off: the recording is cut short',
    });
    expect(hear([])).toEqual([]);
  });

  test('is read-only and refuses requests', async () => {
    const session = recordedSession(records);
    expect([session.kind, session.mayControl]).toEqual(['recorded', false]);
    expect(await session.request({ type: 'next-decree' })).toEqual({
      ok: false,
      reason: 'this is a recording of a past run, so you cannot change it',
    });
    expect(await session.ended).toBe('end of the recording');
    await session.close();
  });
});
