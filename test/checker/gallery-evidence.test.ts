/** The evidence and the certificates of a broken version say what happened in its story, not what a node believed. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DecisionCertifier } from '../../src/checker/certificate/certificate.js';
import { certificateLines } from '../../src/checker/certificate/certificate-sentences.js';
import { decreeNumber } from '../../src/paxos/ballot.js';
import { labelOf } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import { brokenVersionOf } from '../../src/sim/gallery/broken-versions.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { judgeEndedTrace } from '../../src/sim/scenario/verdict.js';
import { testSeeds } from '../seeds.js';
import { troubledRunOf } from '../tui/claim-checker/runs.js';

function storyOf(name: string) {
  const replay = replayScenario(
    readFileSync(join(import.meta.dirname, '../../gallery', `${name}.txt`), 'utf8'),
    createMachine,
  );
  if (!replay.ok) throw new Error(`${name}:${replay.line}: ${replay.reason}`);
  const [run] = replay.trace;
  if (run?.kind !== 'run') throw new Error(`${name} has no run record`);
  return { trace: replay.trace, layout: run.preset.configuration };
}

/** Each piece of evidence is a line "TIME NODE: TEXT". */
function evidenceOf(name: string): string {
  const { trace, layout } = storyOf(name);
  return judgeEndedTrace(trace)
    .violations.flatMap(({ text, evidence }) => [
      text,
      ...evidence.map((each) => `${each.atMs} ${each.node === null ? '-' : labelOf(layout, each.node)}: ${each.text}`),
    ])
    .join('\n');
}

function certificatesOf(name: string, decree: number, isBugHidden = false): string {
  const { trace, layout } = storyOf(name);
  const certifier = new DecisionCertifier(null);
  for (const record of trace) certifier.fold(record);
  return certifier
    .certificatesOf(decreeNumber(decree))
    .flatMap((each) => certificateLines(each, layout, { isBugHidden }))
    .join('\n');
}

test.for<readonly [story: string, present: string, absent: string]>([
  ['accept-keeps-promise', '22 a3: a3 accepted y in ballot 1.p1', 'promised'],
  ['forgets-accepted', 'a2 and a3 had accepted x in ballot 1.p0', 'treats'],
  ['reports-promised-ballot', 'in decree 0, a3 reported a vote for x in ballot 1.p2', 'proposes'],
  ['counts-votes-of-other-ballots', '55 r4: r0 and r4 had accepted "put a y" in ballot 3.r0', '2.r4'],
  ['omits-slots-from-promise', '21 r1: r1 had accepted "put a 1" for slot 0', '17 r0'],
  ['counts-old-members', '53 r1: r1 accepted "put a 1" for slot 2', 'r0: r1 accepted'],
  ['fills-holes-early', "this slot's member list does not include r0", 'disk'],
  ['wiped-member-votes', 'does not include r1 with its current disk', 'a value with checksum'],
  ['counts-twins-promises', '76 p1: slot 0 holds "y"', 'is decided in slot'],
  ['changes-at-once', 'the commands in the log give the member list', 'lost'],
  ['believes-any-run', 'the log of r1 differs from the decided log', 'conflicts'],
])('the evidence of %s says: %s', ([story, present, absent]) => {
  const evidence = evidenceOf(story);
  expect(evidence).toContain(present);
  expect(evidence).not.toContain(absent);
});

test.for<readonly [story: string, decree: number, present: string, absent: string]>([
  ['adopts-lowest-report', 0, 'So p2 had to propose y. Instead, p2 proposed x', 'So p2 proposed'],
  ['adopts-first-report', 0, 'a4 reported a vote for y in ballot 1.p1 and a3 reported a vote for x', 'So p2 proposed'],
  ['adopts-lowest-pvalue', 0, 'So r1 had to propose "put a y". Instead, r1 proposed "put a x"', 'So r1 proposed'],
  ['proposes-over-reports', 0, 'So r2 had to propose "put a 1"', 'only to fill'],
  ['counts-old-members', 1, 'The leader proposed it only to fill this slot', 'gap'],
  ['trusts-its-session-id', 0, 'c3 submitted "put a 1" at 2.00', '4.005'],
  ['forgets-accepted', 0, 'The value x was chosen', 'not count'],
  ['wiped-disk-votes', 0, 'The value y was chosen', 'not count'],
  ['votes-while-refusing', 0, 'because a3 had promised a higher ballot, and did not accept the value', 'disk'],
  ['reuses-ballot', 0, 'p0 proposed y at 0.024 s, after receiving promises from a3 and a4', 'a2, a3 and a4'],
  ['reuses-ballot', 0, 'p0 treated the value as chosen without having received a quorum', 'p0 learned'],
  ['recomputes-value', 0, 'p1 proposed x at 0.035 s. This ballot had already been used for y', 'shows no proposal'],
  ['recomputes-value', 0, 'c6 submitted x at 0.001 s. This request reached p0 at 0.003 s', 'So p1 proposed x'],
  ['reports-promised-ballot', 0, 'c7 submitted x at 0.001 s. This request reached p0', 'does not show when'],
  ['reuses-ballot', 0, 'No promise reported a vote. This ballot had already been used for x', 'any value. This ballot'],
  ['skips-prepare', 0, 'a3 accepted y in ballot 1.p1 at 0.015 s. a3 had promised no higher ballot', 'only ballot'],
  ['decides-across-ballots', 0, 'r2 assumed that its own vote had won', 'took the value'],
  ['joiner-votes', 0, 'It does not count, because r3 is not a member for this slot', 'was chosen'],
  ['counts-old-members', 2, 'It does not count, because r1 is not a member for this slot', 'was chosen'],
  ['changes-at-once', 1, '"put a 1" was chosen in slot 1', 'not count'],
  ['changes-at-once', 1, 'r2 did not accept the value in ballot 1.r0', 'r3 did not accept'],
  ['wiped-member-votes', 0, 'The promise from r1 does not count, because r1 had lost its disk', 'r2 was free'],
  ['founds-twice', 0, 'The promises from r0 and r2 do not count', 'The promise from r2'],
  ['counts-twins-promises', 0, 'a2 and a3 had given their promises to a twin', 'was free'],
  ['counts-twins-promises', 0, 'Only by counting them did p1 reach a quorum', 'Only by counting it'],
  ['omits-slots-from-promise', 0, 'r1 had voted for "put a 1" in ballot 1.r0, and its promise LEFT OUT', 'r2 was free'],
  ['accept-keeps-promise', 0, 'a3 had voted for y in ballot 1.p1, and its promise LEFT OUT', 'So p2 proposed'],
  ['reports-promised-ballot', 0, 'Trusting these promises, p0 proposed x', 'So p0 proposed'],
  // The vote came after the promise, which was true when it was given.
  ['accepts-below-promise', 0, 'so p1 was free to propose any value', 'LEFT OUT'],
  ['one-part-is-a-promise', 2, 'because only a part of it had arrived', 'r2 was free'],
  [
    'reuses-round-of-unseated',
    0,
    'p1 proposed "y" at 0.099 s, after receiving promises from a2 and a3',
    'a1, a2 and a3',
  ],
])('the certificates of %s in decree %i say: %s', ([story, decree, present, absent]) => {
  const certificates = certificatesOf(story, decree);
  expect(certificates).toContain(present);
  expect(certificates).not.toContain(absent);
});

test.for(['forgets-promise', 'accepts-below-promise'])(
  'while the bug %s is hidden, a certificate only lists the promise',
  (story) => {
    expect(certificatesOf(story, 0)).toMatch(/FORGOT|BROKE/);
    const hidden = certificatesOf(story, 0, true);
    expect(hidden).toContain('a3 had promised ballot 1.p1.');
    expect(hidden).not.toMatch(/FORGOT|BROKE/);
  },
);

test('while the bug is hidden, a certificate names no omitted vote, and does not call the proposer free', () => {
  const hidden = certificatesOf('promise-omits-accepted', 0, true);
  expect(hidden).toContain('from a3 and a4. No promise reported a vote.');
  expect(hidden).not.toMatch(/LEFT OUT|p1 was free/);
});

test.for(['promise-omits-accepted', 'omits-slots-from-promise', 'unites-runs'] as const)(
  'without the bug %s, no certificate finds fault with a promise, whatever fails',
  (name) => {
    const promises = testSeeds(20).flatMap((seed) => {
      const certifier = new DecisionCertifier(null);
      for (const record of troubledRunOf(brokenVersionOf(name), [], seed)) certifier.fold(record);
      return Array.from({ length: 50 }, (_, decree) => certifier.certificatesOf(decreeNumber(decree)))
        .flat()
        .flatMap(({ chain }) => chain.flatMap((link) => link.promises));
    });
    expect(promises.length).toBeGreaterThan(0);
    expect(promises.filter((each) => each.omittedVote !== undefined || each.isReportUnfounded)).toEqual([]);
  },
);
