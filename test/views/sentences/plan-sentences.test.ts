/** The log of a preset shows what the preset has arranged. */
import { describe, expect, test } from 'vitest';
import { createTrafficFormatter } from '../../../src/cli/prove/traffic-lines.js';
import { slotPlus } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { textWithSubject } from '../../../src/views/sentences/sentence.js';
import { withoutFullReport } from '../../checker/interleaving.js';
import { recordsOf } from '../../tui/picture/runs.js';
import { presetNamed } from '../../tui/scene.js';

/** The lines that both a printed log and the dashboard's summary show. */
function newsOf(records: readonly TraceRecord[]): string[] {
  let log = createEventLog(100_000);
  for (const record of records) {
    // The timeline goes on from forks.
    if (record.kind === 'process' || record.atMs < 6_000) log = log.fork();
    log.fold(record);
  }
  return log.lines.filter((line) => line.level !== 'debug' && !line.isOwnWork && !line.isStartup).map(textWithSubject);
}

async function linesOf(name: string, pattern: RegExp, overrides: readonly string[] = [], untilMs = 8_000) {
  return newsOf(await recordsOf(name, { untilMs, overrides })).filter((line) => pattern.test(line));
}

describe('the line of a planned crash', () => {
  test.each([
    ['proposer-0-fails-before', [], `r0 crashed as planned, just before sending its 1st accept message`],
    ['crash-phase-1', [], `p1 crashed as planned, just before sending its 1st prepare message`],
    ['skip-slot', [], `r0 crashed as planned, just before sending its 6th accept message`],
    [
      'skip-slot',
      ['crashes=[r1 before-send accepted 9, r1 torn prepare]'],
      'r1 crashed as planned, while handling its 1st prepare message, halfway through writing to disk',
    ],
    [
      'skip-slot',
      ['crashes=[r0 before-send accept, r0 before-send prepare]'],
      `r0 crashed as planned, just before sending a message`,
    ],
    [
      'skip-slot',
      ['faults=[{at: 1ms, do: crash r0 before-send prepare}]'],
      `r0 crashed as planned, just before sending its next prepare message`,
    ],
    [
      'skip-slot',
      ['faults=[{at: 1ms, do: crash r0 before-send prepare 2}]'],
      `r0 crashed as planned, just before sending its 2nd prepare message since the crash was planned`,
    ],
  ])('of %s %j names the message if one entry fits', async (name, overrides, line) => {
    expect(await linesOf(name, /crashed/, overrides)).toEqual([line]);
  });

  test.each([
    ['3.2.0', ''],
    ['simulation', ', so its last step was not fully sent'],
  ])('in an older recording of %s takes back the last step if the log shows all of it', async (program, words) => {
    const records = (await recordsOf('skip-slot', { untilMs: 8_000 })).map((record): TraceRecord => {
      return record.kind === 'run' ? { ...record, program } : withoutFullReport(record);
    });
    expect(newsOf(records)).toContain(`r0 crashed as planned, just before sending its 6th accept message${words}`);
  });

  test.each([
    ['r0 before-send accept 3', 'skip-slot', ['r0 does not get to send its accept for slot 1 to r2, r3 and r4']],
    [
      'a1 after-persist prepare',
      'run3',
      ['a1 stores its promise for ballot 1.p0', 'a1 does not get to send its promise 1.p0 to p0'],
    ],
    [
      'a1 before-send accepted',
      'run3',
      [/^a1 accepts \d+ in ballot 1.p0$/, /^a1 does not get to send its vote .* to p0 and l4$/],
    ],
  ])('"%s" follows what the node has stored, and what it has not sent', async (crash, name, patterns) => {
    const lines = await linesOf(name, new RegExp(`^${crash.slice(0, 2)} `), [`crashes=[${crash}]`]);
    expect(lines.slice(-patterns.length - 1)).toEqual(
      [...patterns, / crashed /].map((each) => expect.stringMatching(each)),
    );
  });

  test.each([
    ['p0 before-send prepare', /^p0 is asked for \d+ by c\d$/, true],
    ['c5 after-persist decision', /^c5 (learns|is told)/, false],
    ['a1 after-persist accept', /^a1 does not answer/, false],
  ])('after "%s", the log has %s: %s', async (crash, pattern, isTold) => {
    const log = createEventLog(100_000);
    for (const record of await recordsOf('run3', { untilMs: 8_000, overrides: [`crashes=[${crash}]`] }))
      log.fold(record);
    const lines = log.lines.map(textWithSubject);
    expect(lines).toContainEqual(expect.stringContaining('crashed as planned'));
    expect(lines.some((line) => pattern.test(line))).toBe(isTold);
  });

  test.each([
    ['proposer-0-fails-after', [/^r0 proposes "message 1 of client \d" for slot 0 /, /^r0 crashed/]],
    ['proposer-0-fails-before', [/^r0 crashed/]],
    ['skip-slot', [/^r0 skips slot 0 /, /^r0 proposes "message 1 of client \d" for slot 1 /, /^r0 crashed/]],
  ])('of %s follows the proposal that it has waited for, and no other', async (name, patterns) => {
    expect(await linesOf(name, /^r0 (skips|proposes|crashed)/)).toEqual(
      patterns.map((pattern) => expect.stringMatching(pattern)),
    );
  });
});

describe('a skipped slot', () => {
  test.each([
    [['skip-slot=0'], [0]],
    [['skip-slot=3', 'crashes=[]'], [3]],
    [['skip-slot=3', 'crashes=[]', 'trace=decisions'], [3]],
    [['skip-slot=9000', 'crashes=[]'], []],
    // The second leader has found a vote, so it proposes in every slot.
    [['skip-slot=3'], []],
  ])('with %j is told for the slots %j', { tags: 'slow' }, async (overrides, slots) => {
    expect(await linesOf('skip-slot', /skips/, overrides, 40_000)).toEqual(
      slots.map((slot) => `r0 skips slot ${slot} on purpose ("skip-slot"), which leaves a hole in the log`),
    );
  });

  test('is not told of a leader that passes over a slot because it has executed it', async () => {
    const records = (await recordsOf('skip-slot', { untilMs: 8_000 })).map((record): TraceRecord => {
      const proposal = record.kind === 'step' && record.effects.find((effect) => effect.type === 'propose');
      if (!proposal) return record;
      const applied = { type: 'applied', decree: slotPlus(proposal.decree, -1), digest: 0, history: 0 } as const;
      return { ...record, effects: [applied, ...record.effects] };
    });
    expect(newsOf(records).join('\n')).not.toContain('skips');
  });

  test("is told in a simulation's transcript, before the next proposal", async () => {
    const traffic = createTrafficFormatter();
    const lines = (await recordsOf('skip-slot', { untilMs: 8_000 })).flatMap((record) => traffic.formatRecord(record));
    expect(lines.join('\n')).toMatch(/r0 {2}skips slot 0 .*\n.*r0 {2}proposes .* for slot 1 /);
  });
});

test.each([
  ['multicast-1-acceptor', ['the cluster has only 1 of 3 possible acceptors, but a quorum needs 2']],
  ['multicast-2-acceptors', []],
])('the log of %s says whether a quorum is impossible', async (name, lines) => {
  expect(await linesOf(name, /has only/, [], 100)).toEqual(lines);
});

test('a simulation tells of a late start', async () => {
  const overrides = ['faults=[{at: 10ms, start: l2}]'];
  expect(await linesOf('multicast-catch-up', /starts late/, overrides, 1_000)).toEqual(['l2 starts late']);
});

test('a start by hand is not told as a part of the plan', async () => {
  const [, l2 = expect.fail('no second learner')] = (await presetNamed('multicast-catch-up')).configuration.learners;
  const requests = [[10, { type: 'restart', node: l2, wipe: false }]] as const;
  const lines = newsOf(await recordsOf('multicast-catch-up', { untilMs: 1_000, requests }));
  expect(lines.filter((line) => line.startsWith('l2 starts'))).toEqual(['l2 starts late']);
});
