/** A violation after too many lost disks says that first, and no other violation does. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import { LostDisks } from '../../src/checker/verdict/lost-disks.js';
import type { Violation } from '../../src/checker/verdict/verdict.js';
import { runHere } from '../cli/run-here.js';
import { a2, a3, presetOf, small } from './trace-script.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const wiping = (at: string, ...nodes: readonly string[]) => nodes.map((restart) => ({ at, restart, wipe: true }));

test('a broadcast that is started anew says so before its violations, in every report', { tags: 'slow' }, async () => {
  const preset = {
    ...{ title: 'anew', teaches: 'anew', transport: { type: 'multicast' }, expect: { within: '4s' } },
    nodes: { proposers: 1, acceptors: 3, learners: 1 },
    clients: [{ values: ['x'] }, { values: ['y'], after: '2s' }],
    faults: [...wiping('1s', 'a1', 'a2', 'a3'), { at: '1.5s', restart: 'p1' }],
  };
  const sentence =
    'more disks were lost than Paxos survives: a1, a2 and a3 lost their disks, and only 1 of 3 may be lost';
  expect(simulate({ preset }).verdict.text.slice(0, sentence.length)).toBe(sentence);
  const [file, recording] = [join(folder, 'anew.yaml'), join(folder, 'anew.ndjson')];
  writeFileSync(file, JSON.stringify(preset));
  for (const words of [
    ['sim', file, '--record', recording],
    ['check', recording],
    ['replay', recording],
    ['why', recording],
  ]) {
    const { stdout } = await runHere(...words);
    expect(stdout.slice(0, stdout.indexOf('VIOLATED')).replace(/\s+/g, ' '), words[0]).toContain(sentence);
  }
});

test("a user's protocol is told of a lost disk, unless the violation came first", () => {
  const protocolWith = (decide: (id: number, disk: unknown, nowMs: number) => unknown) => ({
    nodes: 2,
    create: (id: number, _nodes: unknown, disk: unknown, host: { now(): number }) => ({
      start: () => [{ save: 1 }, { decide: decide(id, disk, host.now()) }],
    }),
  });
  const faults = wiping('100ms', 'n1');
  const forgetful = protocolWith((_id, disk, nowMs) => disk === undefined && nowMs >= 100);
  expect(simulate({ protocol: forgetful, faults }).verdict.text).toMatch(/^the disk of n1 was lost, .* agreement: /);
  expect(simulate({ protocol: protocolWith((id) => id), faults }).verdict.text).toMatch(/^agreement: /);
});

const ready = (subject: number, disk: string) => ({
  kind: 'process',
  node: null,
  subject,
  event: { type: 'ready', disk },
});
const vote = (node: number) => ({ kind: 'facts', node, facts: [{ type: 'accepted' }] });
const lie = (lies: boolean) => ({ ...ready(a2, ''), event: { type: 'disk-lies', lies } });
const exit = { ...ready(a2, ''), event: { type: 'exited' } };

test.each([
  ['two losses of three', [ready(a2, 'new'), ready(a3, 'new')], 'agreement', /a2 and a3 lost their disks, and/],
  ['one loss', [ready(a2, 'new'), ready(a2, 'newer'), ready(a3, 'old')], 'agreement', /^null$/],
  ['a loss that was repaired', [ready(a2, 'new'), vote(a2), ready(a3, 'new')], 'agreement', /^null$/],
  ['a stall', [ready(a2, 'new'), ready(a3, 'new')], 'progress', /^null$/],
  ['a crash with a lying disk', [lie(true), exit], 'agreement', /^the disk of a2 lied/],
  ['a disk that is honest again', [lie(true), lie(false), exit], 'agreement', /^null$/],
])('%s', (_name, records, property, cause) => {
  const lostDisks = new LostDisks(presetOf(small));
  for (const record of [ready(a2, 'old'), ready(a3, 'old'), ...records])
    lostDisks.fold({ ...record, atMs: 1 } as never);
  const violation = { property, text: '', evidence: [{ atMs: 0 }, { atMs: 2 }] } as unknown as Violation;
  expect(String(lostDisks.causeOf([violation]))).toMatch(cause);
});
