/** The certificate of a slot in a replicated log. */
import { expect, test } from 'vitest';
import { DecisionCertifier } from '../../../src/checker/certificate/certificate.js';
import { certificateLines } from '../../../src/checker/certificate/certificate-sentences.js';
import { b } from '../trace-script.js';
import { command, diskOf, founded, LogScript, r0, r1, r2, slot } from '../../protocols/log/check/log-script.js';

function linesFor(script: LogScript, number: number): readonly string[] {
  const certifier = new DecisionCertifier(null);
  for (const record of script.told()) certifier.fold(record);
  const [run] = script.records;
  if (run?.kind !== 'run') throw new Error('no run');
  return certifier.certificatesOf(slot(number)).flatMap((each) => certificateLines(each, run.preset.configuration));
}

test('a command that a second leader adopted is traced back to its client', () => {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  const left = script.proposesLog('1.0', 1, [command(2, 'put a 2')]);
  script.acceptsLog(r1, left);
  const first = { slot: slot(0), proposal: { ballot: b('1.0'), value: command(1, 'put a 1') } };
  const reported = { slot: slot(1), proposal: { ballot: b('1.0'), value: command(2, 'put a 2') } };
  script.leads('2.1', [
    [r1, [first, reported]],
    [r2, []],
  ]);
  const proposed = script.proposesLog('2.1', 1, [command(2, 'put a 2')], '1.0');
  script.hears(r1, script.acceptsLog(r1, proposed));
  const vote = script.acceptsLog(r2, proposed);
  const proposal = { ballot: b('2.1'), value: command(2, 'put a 2') };
  script.hears(r1, vote, { type: 'decide', decree: slot(1), proposal, counted: true });
  expect(linesFor(script, 1).map((line) => line.replace(/\d\.\d{3} s/g, 'T'))).toEqual([
    '"put a 2" was chosen in slot 1 at T. By then, a quorum (2 of 3 acceptors) had accepted it in ballot 2.r1.',
    '',
    'Who voted, and what each voter had promised',
    '  r1 accepted "put a 2" in ballot 2.r1 at T. r1 had promised no higher ballot.',
    '  r2 accepted "put a 2" in ballot 2.r1 at T. r2 had promised no higher ballot.',
    '  r0 did not accept the value in ballot 2.r1.',
    '',
    'Where the value comes from, ballot by ballot',
    '  Ballot 2.r1: r1 received promises from r1 and r2. ' +
      'In these, r1 reported a vote for "put a 2" in ballot 1.r0. So r1 proposed "put a 2" at T.',
    '  Ballot 1.r0 (earlier): r0 proposed "put a 2" at T, after receiving promises from r0 and r1. ' +
      'No promise reported a vote for this slot, so r0 was free to propose any value.',
    '  c3 submitted "put a 2" at T.',
    '',
    'Who has learned the value',
    '  r1 learned the value by counting a quorum of votes at T.',
  ]);
});

test('an undecided slot has no certificate, but reports its ballot and votes', () => {
  const script = LogScript.served();
  const certifier = new DecisionCertifier(null);
  script.acceptsLog(r0, script.proposesLog('1.0', 3, ['']));
  for (const record of script.told()) certifier.fold(record);
  expect(certifier.certificatesOf(slot(3))).toEqual([]);
  expect(certifier.progressOf(slot(3))).toMatchObject({ ballot: b('1.0'), votes: 1, quorum: { phase2: 2 } });
});

test('a vote that has lost is no decision after a restart', () => {
  const script = LogScript.served();
  const proposal = { ballot: b('1.0'), value: command(1, 'put a 1') };
  script.acts(r0, { type: 'decide', decree: slot(0), proposal, counted: true });
  script.boots(r2, [
    { type: 'log-accepted', ballot: b('0.2'), first: slot(0), values: [command(2, 'put a 2')] },
    { type: 'log-decided', first: slot(0), proposals: [proposal] },
    { type: 'log-known', decided: slot(1) },
  ]);
  const text = linesFor(script, 0).join('\n');
  expect(text).toContain('"put a 1" was chosen');
  expect(text).not.toContain('put a 2');
});

test.each([
  ['counts in its new configuration', { number: 8, isStartMissing: false }, false],
  ['counts there even if the record of its start is missing', { number: 8, isStartMissing: true }, false],
  ['does not count in an earlier slot', { number: 7, isStartMissing: false }, true],
])('the vote of a replica that was added again with a new disk %s', (_, { number, isStartMissing }, isDiscounted) => {
  const script = LogScript.served();
  script.exits(r1);
  script.boots(r1, [], diskOf(r1, 1));
  if (isStartMissing) script.records.pop();
  const members = founded.members.map((each) => (each.node === r1 ? { ...each, disk: diskOf(r1, 1) } : each));
  script.acts(r0, { type: 'configured', configuration: { ...founded, number: 1, from: slot(8), members } });
  const proposed = script.proposesLog('1.0', number, ['']);
  script.hears(r0, script.acceptsLog(r0, proposed));
  const proposal = { ballot: b('1.0'), value: '' };
  script.hears(r0, script.acceptsLog(r1, proposed), { type: 'decide', decree: slot(number), proposal, counted: true });
  const text = linesFor(script, number).join('\n');
  expect(text).toContain(isDiscounted ? 'It does not count, because r1 had lost its disk' : 'no-op was chosen');
});
