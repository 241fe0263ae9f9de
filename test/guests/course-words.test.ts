/** Files and texts for hosted programs of the course: configurations, datagrams, and invalid lines. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { outputMistakeAdvice } from '../../src/guests/check/course/misprints.js';
import { confWithAddresses, defaultConf, missingRoles, pythonConventions } from '../../src/guests/course/conf.js';
import {
  datagramFrame,
  datagramText,
  readFrames,
  type RelayedDatagram,
  textFrame,
} from '../../src/guests/course/frames.js';
import { readCourseFolder } from '../../src/guests/course/folder.js';
import { lastErrorText } from '../../src/guests/programs/program-output.js';
import { undecodableReason } from '../../src/system/user-text.js';
import { hostedMessageParts } from '../../src/views/words/json-words.js';

const place = { group: '239.77.1.5', ports: { clients: 1, proposers: 2, acceptors: 3, learners: 4 } };

describe('each program gets its author’s file with other addresses and ports, and nothing else changed', () => {
  test.each([
    ['clients 239.0.0.1 5000\ntimeout 0.1', 'clients 239.77.1.5 1\ntimeout 0.1'],
    ['acceptors  239.0.0.1   7000 # ours\r\n', 'acceptors  239.77.1.5   3 # ours\r\n'],
    ['Learner=239.0.0.1:8000\n\n', 'Learner=239.77.1.5:4\n\n'],
    ['interface 127.0.0.1\n', 'interface 127.0.0.1\n'],
  ])('%j', (text, expected) => expect(confWithAddresses(text, place)).toBe(expected));

  test('missingRoles() lists the roles that have no line', () => {
    expect(missingRoles(defaultConf)).toEqual([]);
    expect(missingRoles('clients 239.0.0.1 5000\nlearner 239.0.0.1 1')).toEqual(['proposers', 'acceptors']);
  });

  test('two million blank lines, which would take an hour in quadratic time, are passed over', () => {
    expect(missingRoles(`${'\n'.repeat(2e6)}#\n \t${defaultConf}`)).toEqual([]);
  });
});

describe('the edition of 2025 gets the file that its harness writes', () => {
  const roles = { clients: { ip: '239.77.1.5', port: 1 }, learners: { ip: '239.77.1.5', port: 4 } };
  test.each([
    ['by default', null, { ...roles, n: '3' }],
    [
      'with the additional fields of the author’s file',
      '{"clients": 1, "learners": 2, "wait": 0.1}',
      { ...roles, wait: 0.1 },
    ],
  ])('%s', (_name, conf, expected) => {
    const written = JSON.parse(pythonConventions(conf).confTextFor(place, 3));
    expect(written).toMatchObject(expected);
    expect('n' in written).toBe('n' in expected);
  });
});

test.each([
  [Buffer.from('{"type": "1A", "n": 3}\n'), '{"type": "1A", "n": 3}', { type: '1A', otherFields: 'n 3' }],
  [
    Buffer.from('{"phase": "PROMISE", "n": 3}'),
    '{"phase": "PROMISE", "n": 3}',
    { type: 'PROMISE', otherFields: 'n 3' },
  ],
  [Buffer.from('{"type":"echo","echo":"hi"}'), '{"type":"echo","echo":"hi"}', { type: 'echo', otherFields: '"hi"' }],
  [Buffer.from('["accept", 1, 2]'), '["accept", 1, 2]', { type: 'accept', otherFields: '1, 2' }],
  [Buffer.from('PREPARE 1 2'), 'PREPARE 1 2', { type: 'PREPARE', otherFields: '1 2' }],
  [Buffer.from('12'), '12', { type: '', otherFields: '12' }],
  [Buffer.from([0x80, 0x04, 0x4b, 0x0a]), '\\x80\\x04K\\x0a', { type: 'bytes', otherFields: '\\x80\\x04K\\x0a' }],
])('a datagram is split into its type and its other fields: %s', (bytes, text, parts) => {
  expect(datagramText(bytes)).toBe(text);
  expect(hostedMessageParts(text)).toEqual(parts);
});

test.each([
  ["b'12'", 'which is a Python bytes object. Make your learner print value.decode() instead'],
  ['"12"', 'with quotes around the value. Make your learner print the value without quotes'],
  ['12\r', 'with a Windows line ending (\\r\\n). Make your learner end each line with just \\n'],
  [' 12', 'with spaces around the value. Make your learner print the value without spaces'],
  ['learned 12', expect.stringContaining('with extra text next to the value')],
  ['13', null],
])('a learner that prints %j gets advice if the line is a misprinted value', (line, advice) => {
  expect(outputMistakeAdvice(line, (value) => value === '12')).toEqual(advice);
});

describe('a folder is read before anything in it is started', () => {
  const student = fileURLToPath(new URL('fixtures/course', import.meta.url));
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-folder-'));
    cpSync(student, folder, { recursive: true });
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  test('a script that is a dangling symlink is refused', () => {
    rmSync(path.join(folder, 'learner.sh'));
    symlinkSync('gone.sh', path.join(folder, 'learner.sh'));
    const reason = `${path.join(folder, 'learner.sh')}: this symbolic link points to a file that does not exist`;
    expect(readCourseFolder(folder, null)).toEqual({ ok: false, reason });
  });

  test.each([
    ['#!/bin/sh\r\nexec node x\r\n', { ok: false, reason: expect.stringContaining('Windows line endings') }],
    ['exec node x\r\n', { ok: true, remarks: [expect.stringMatching(/^client\.sh has Windows line endings, /)] }],
    ['#!/bin/sh\nexec node x\n', { ok: true, remarks: [] }],
  ])('the script %j is checked for Windows line endings', (text, expected) => {
    writeFileSync(path.join(folder, 'client.sh'), text);
    expect(readCourseFolder(folder, null)).toMatchObject(expected);
  });

  function readWithConf(name: string, bytes: Buffer) {
    rmSync(path.join(folder, 'paxos.conf'), { force: true });
    writeFileSync(path.join(folder, name), bytes);
    return readCourseFolder(folder, null);
  }

  test.each([
    ['paxos.conf', 'utf8'],
    ['paxos.conf', 'utf16le'],
    ['config.txt', 'utf16le'],
  ] as const)('%s in %s with a mark and CRLF is passed on as plain text, with its unknown lines', (name, encoding) => {
    const text = `${defaultConf}author Zoë\n`;
    const read = readWithConf(name, Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, encoding));
    expect(read.ok && read.conventions.confTextFor(place, 3)).toBe(confWithAddresses(text, place));
  });

  test.each([
    [
      defaultConf.replace('proposers ', 'proposers\xa0'),
      { reason: expect.stringContaining(`:2: ${undecodableReason}`) },
    ],
    [`${defaultConf}author Zoë\n`, { ok: true, remarks: [expect.stringContaining(`:5: ${undecodableReason}`)] }],
    [`# für\n${defaultConf}timeout 1 # für\n`, { ok: true, remarks: [] }],
  ])('undecodable bytes in paxos.conf are named unless they are in a comment, case %#', (text, expected) => {
    expect(readWithConf('paxos.conf', Buffer.from(text, 'latin1'))).toMatchObject(expected);
  });

  test('undecodable bytes are named if they keep a JSON configuration from being used', () => {
    const python = path.join(folder, 'python');
    for (const name of ['src', 'logs']) mkdirSync(path.join(python, name), { recursive: true });
    writeFileSync(path.join(python, 'src/main.py'), '');
    const conf = path.join(python, 'logs/config.json');
    writeFileSync(conf, '{\xa0}', 'latin1');
    expect(readCourseFolder(python, null)).toMatchObject({ remarks: [`${conf}:1: ${undecodableReason}`] });
    expect(readCourseFolder(python, conf)).toEqual({ ok: false, reason: `${conf}:1: ${undecodableReason}` });
  });
});

test('an EOFError gets the hint that under paxos-tui, your program cannot ask for input', () => {
  expect(lastErrorText('EOFError: EOF when reading a line')).toMatch(
    /\. This error suggests that your program asks for keyboard input, which it cannot get under paxos-tui$/,
  );
  expect(lastErrorText('KeyError: 3')).toBe('. Its last output was "KeyError: 3"');
  expect(lastErrorText('')).toBe('');
});

test.each([1, 3, 7, 1_000])('frames between session and relay are parsed from chunks of %d bytes', (length) => {
  const heard: unknown[] = [];
  const stream = new PassThrough();
  readFrames(stream, { onMessage: (message) => heard.push(message), onDatagram: (datagram) => heard.push(datagram) });
  const datagram: RelayedDatagram = { from: 3, roleIndex: 2, to: 0, bytes: Buffer.from('vote') };
  const frames = [textFrame({ type: 'opened' }), datagramFrame(datagram), textFrame({ type: 'opened' })];
  const bytes = Buffer.concat(frames);
  for (let at = 0; at < bytes.length; at += length) stream.emit('data', bytes.subarray(at, at + length));
  expect(heard).toEqual([{ type: 'opened' }, datagram, { type: 'opened' }]);
});

test('a long datagram is truncated, and its length is shown', () => {
  expect(datagramText(Buffer.from('x'.repeat(1_500)))).toBe(`${'x'.repeat(1_000)}... (1500 bytes)`);
});
