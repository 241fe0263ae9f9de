/**
 * The certificate of a value: the voters and their promises, the earlier votes that forced the proposer's choice, and
 * the client that submitted the value.
 */
import { describe, expect, test } from 'vitest';
import { DecisionCertifier } from '../../../src/checker/certificate/certificate.js';
import { certificateParts, progressSentence } from '../../../src/checker/certificate/certificate-sentences.js';
import { decreeNumber, type NodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import {
  a2,
  a3,
  a4,
  b,
  c6,
  decree,
  l5,
  onDiskAccepted,
  onDiskPromise,
  p0,
  p1,
  proposal,
  small,
  TraceScript,
} from '../trace-script.js';

function certify(records: readonly TraceRecord[]): DecisionCertifier {
  const certifier = new DecisionCertifier(null);
  for (const record of records) certifier.fold(record);
  return certifier;
}

const sentencesOf = ({ records }: TraceScript): readonly string[][] =>
  certify(records)
    .certificatesOf(decree)
    .map((each) => certificateParts(each, small).flatMap(({ sentences }) => sentences));

/** Only `holders` accept x at p0's ballot 1.0. Returns the script, and the votes that a3 and a4 will report. */
function interrupted(...holders: readonly NodeId[]): {
  script: TraceScript;
  reports: Parameters<typeof promisesOf>[1];
} {
  const script = new TraceScript();
  const prepared = script.prepares('1.0', 'x');
  script.hears(p0, script.promises(a2, prepared, '1.0', null));
  const proposed = script.proposes(script.promises(a3, prepared, '1.0', null), '1.0', 'x', null);
  for (const holder of holders) script.accepts(holder, proposed, '1.0', 'x');
  const report = (node: NodeId) => (holders.includes(node) ? proposal('1.0', 'x') : null);
  return { script, reports: [report(a3), report(a4)] };
}

function promisesOf(
  script: TraceScript,
  [first, second]: readonly [ReturnType<typeof proposal> | null, ReturnType<typeof proposal> | null],
) {
  const prepared = script.prepares('2.1', 'y');
  script.hears(p1, script.promises(a3, prepared, '2.1', first));
  return script.promises(a4, prepared, '2.1', second);
}

describe('the certificate of an uncontested value', () => {
  const [certificate] = certify(TraceScript.decided().records).certificatesOf(decree);

  test('lists the quorum, the promise of each voter, and one ballot that was free to propose', () => {
    expect(certificate).toMatchObject({
      decree,
      proposal: proposal('1.0', 'x'),
      quorum: { phase2: 2 },
      votes: [
        { acceptor: a2, promised: b('1.0'), heardBy: null },
        { acceptor: a3, promised: b('1.0'), heardBy: null },
      ],
      chain: [{ ballot: b('1.0'), adoptedFrom: null, promises: [{ acceptor: a2 }, { acceptor: a3 }] }],
      submission: { client: c6, value: 'x' },
      request: { client: c6, proposer: p0 },
    });
    expect(certificate?.knowers.map(({ node, how }) => [node, how])).toEqual([
      [p0, 'counted'],
      [l5, 'counted'],
      [c6, 'told'],
    ]);
  });

  test('is formatted as plain sentences', () => {
    expect(sentencesOf(TraceScript.decided())).toEqual([
      [
        'The value x was chosen in decree 0 (one instance of Paxos) at 0.008 s. ' +
          'By then, a quorum (2 of 3 acceptors) had accepted it in ballot 1.p0.',
        'a2 accepted x in ballot 1.p0 at 0.007 s. a2 had promised no higher ballot.',
        'a3 accepted x in ballot 1.p0 at 0.008 s. a3 had promised no higher ballot.',
        'a4 has not yet accepted the value in ballot 1.p0.',
        'Ballot 1.p0: p0 proposed x at 0.006 s, after receiving promises from a2 and a3. ' +
          'No promise reported a vote, so p0 was free to propose any value.',
        'c6 submitted x at 0.001 s. This request reached p0 at 0.002 s.',
        'p0 and l5 learned the value by counting a quorum of votes. p0 was the first, at 0.010 s.',
        'c6 learned the value from another node at 0.013 s.',
      ],
    ]);
  });
});

describe('the certificate of an adopted value', () => {
  function adopted(): TraceScript {
    const { script, reports } = interrupted(a3);
    const proposed = script.proposes(promisesOf(script, reports), '2.1', 'x', '1.0');
    const votes = [script.accepts(a3, proposed, '2.1', 'x'), script.accepts(a4, proposed, '2.1', 'x')];
    script.counts(l5, votes, 'decide', '2.1', 'x');
    return script;
  }

  test('follows the ballots back to the original request, not to the request of the adopting proposer', () => {
    const [certificate] = certify(adopted().records).certificatesOf(decree);
    expect(certificate?.chain).toMatchObject([
      {
        ballot: b('2.1'),
        adoptedFrom: b('1.0'),
        promises: [{ acceptor: a3, report: proposal('1.0', 'x') }, { acceptor: a4 }],
      },
      { ballot: b('1.0'), adoptedFrom: null },
    ]);
    expect(certificate?.request).toMatchObject({ client: c6, proposer: p0, value: 'x' });
  });

  test('names the reported vote that forced the proposer to adopt it', () => {
    expect(sentencesOf(adopted())[0]).toEqual(
      expect.arrayContaining([
        'Ballot 2.p1: p1 received promises from a3 and a4. In these, a3 reported a vote for x in ballot 1.p0. ' +
          'So p1 proposed x at 0.013 s.',
        expect.stringMatching(/^Ballot 1\.p0 \(earlier\): p0 proposed x .* so p0 was free to propose any value\.$/),
        expect.stringMatching(/^a4 accepted x in ballot 2\.p1 .*\. a4 had promised no higher ballot\.$/),
      ]),
    );
  });

  test('explains the first ballot with a quorum, even if the learner counted a later one', () => {
    const { script } = interrupted(a2, a3);
    const first = script.proposes(promisesOf(script, [proposal('1.0', 'x'), null]), '2.1', 'x', '1.0');
    script.accepts(a4, first, '2.1', 'x');
    const prepared = script.prepares('3.0', 'x');
    script.hears(p0, script.promises(a3, prepared, '3.0', proposal('1.0', 'x')));
    const last = script.proposes(script.promises(a4, prepared, '3.0', proposal('2.1', 'x')), '3.0', 'x', '2.1');
    const votes = [script.accepts(a3, last, '3.0', 'x'), script.accepts(a4, last, '3.0', 'x')];
    script.counts(l5, votes, 'decide', '3.0', 'x');
    const [certificate] = certify(script.records).certificatesOf(decree);
    // The value was chosen when a2 and a3 accepted 1.0, before any node counted votes. So the certificate is for 1.0.
    expect(certificate?.proposal).toEqual(proposal('1.0', 'x'));
    expect(certificate?.chain.map(({ ballot }) => ballot)).toEqual([b('1.0')]);
  });
});

test('a chain of three ballots also shows the lower reported votes that were not adopted', () => {
  const { script } = interrupted(a3);
  const first = script.proposes(promisesOf(script, [proposal('1.0', 'x'), null]), '2.1', 'x', '1.0');
  script.accepts(a4, first, '2.1', 'x');
  const prepared = script.prepares('3.0', 'x');
  script.hears(p0, script.promises(a3, prepared, '3.0', proposal('1.0', 'x')));
  const last = script.proposes(script.promises(a4, prepared, '3.0', proposal('2.1', 'x')), '3.0', 'x', '2.1');
  const votes = [script.accepts(a3, last, '3.0', 'x'), script.accepts(a4, last, '3.0', 'x')];
  script.counts(l5, votes, 'decide', '3.0', 'x');
  const [certificate] = certify(script.records).certificatesOf(decree);
  expect(certificate?.chain.map(({ ballot }) => ballot)).toEqual([b('3.0'), b('2.1'), b('1.0')]);
  expect(sentencesOf(script)[0]).toContainEqual(
    expect.stringContaining(
      'a4 reported a vote for x in ballot 2.p1 and a3 reported a vote for x in ballot 1.p0. ' +
        'The vote with the highest ballot wins. So p0 proposed x',
    ),
  );
});

describe('certificates of broken or incomplete runs', () => {
  test('two decided values have two certificates, and the vote that broke a promise is marked', () => {
    const { script } = interrupted(a2);
    const rival = script.proposes(promisesOf(script, [null, null]), '2.1', 'y', null);
    const good = [script.accepts(a3, rival, '2.1', 'y'), script.accepts(a4, rival, '2.1', 'y')];
    script.counts(p1, good, 'chosen', '2.1', 'y');
    const old = script.records.find(
      (record) => record.kind === 'step' && record.effects.some(({ type }) => type === 'propose'),
    );
    if (old?.kind !== 'step') throw new Error('no proposal');
    script.accepts(a3, old, '1.0', 'x');
    script.acts(l5, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: true });
    const both = sentencesOf(script);
    expect(both).toHaveLength(2);
    expect(both[0]?.[0]).toMatch(/^The value y was chosen .* ballot 2\.p1/);
    expect(both[1]).toContainEqual(
      expect.stringMatching(
        /^a3 accepted x in ballot 1\.p0 .* promised the higher ballot 2\.p1, so this vote BROKE that promise\.$/,
      ),
    );
  });

  test('a decision without a quorum is not described as chosen', () => {
    const { script } = interrupted(a2);
    script.acts(l5, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: true });
    expect(sentencesOf(script)[0]?.[0]).toBe(
      'A node treated x as decided in decree 0, in ballot 1.p0. ' +
        'A quorum needs 2 votes in that ballot, but only 1 of 3 acceptors accepted this value.',
    );
  });

  test('the certificate says so if the proposal and the client are missing from the recording', () => {
    const script = new TraceScript();
    script.acts(l5, { type: 'decide', decree, proposal: proposal('4.1', 'z'), counted: true });
    expect(sentencesOf(script)[0]).toEqual(
      expect.arrayContaining([
        'Ballot 4.p1: the recording shows no proposal of z in this ballot.',
        'The recording does not show which client submitted z.',
        'No acceptor is known to have voted for this value in ballot 4.p1.',
      ]),
    );
  });

  test('a repeated promise counts with the vote that its broken acceptor has cast in between', () => {
    const script = new TraceScript();
    const first = script.prepares('1.0', 'x');
    script.hears(p0, script.promises(a2, first, '1.0', null));
    const old = script.proposes(script.promises(a3, first, '1.0', null), '1.0', 'x', null);
    const prepared = script.prepares('2.1', 'y');
    script.hears(p1, script.promises(a3, prepared, '2.1', null));
    script.accepts(a3, old, '1.0', 'x');
    script.hears(p1, script.promises(a3, prepared, '2.1', proposal('1.0', 'x')));
    const proposed = script.proposes(script.promises(a4, prepared, '2.1', null), '2.1', 'x', '1.0');
    for (const acceptor of [a3, a4]) script.accepts(acceptor, proposed, '2.1', 'x');
    const [certificate] = certify(script.records).certificatesFromVotes(decree);
    expect(certificate?.chain[0]?.promises).toEqual([
      { acceptor: a3, report: proposal('1.0', 'x') },
      { acceptor: a4, report: null },
    ]);
  });

  test('the certificate says so if the promise that reported an adopted value is missing', () => {
    const [certificate] = certify(TraceScript.decided().records).certificatesOf(decree);
    if (certificate === undefined) throw new Error('no certificate');
    const chain = [{ ballot: b('2.1'), atMs: 6, promises: [], adoptedFrom: b('1.0') }];
    expect(certificateParts({ ...certificate, chain }, small).flatMap(({ sentences }) => sentences)).toContain(
      'Ballot 2.p1: p1 proposed x at 0.006 s, and took this value from ballot 1.p0. ' +
        'The recording shows no promise that reported a vote in that ballot.',
    );
  });

  test('a vote whose record was lost with its process is inferred from the node that received it', () => {
    const script = TraceScript.decided();
    const lost = script.records.filter((record) => record.node !== a3 || record.sequence === 0);
    const ended = new TraceScript().exits(a3).records[1];
    if (ended === undefined) throw new Error('no end');
    const [certificate] = certify([
      ...lost,
      ended,
      ...script.supervisor({ kind: 'end', reason: 'over' }).records.slice(-1),
    ]).certificatesOf(decree);
    expect(certificate?.votes.find(({ acceptor }) => acceptor === a3)).toMatchObject({ promised: null, heardBy: p0 });
  });

  test('a vote that is only found on disk after a crash does not get the time of the restart', () => {
    const { script } = interrupted(a2);
    script.exits(a3);
    script.restarts(a3, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')]);
    script.acts(l5, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: true });
    const sentences = sentencesOf(script)[0];
    expect(sentences?.[0]).toMatch(
      /^The value x was chosen in decree 0 \(one instance of Paxos\) before \d.* in ballot 1\.p0\.$/,
    );
    expect(sentences).toContainEqual(
      expect.stringMatching(
        /^a3 accepted x in ballot 1\.p0 at some time before .* a3 found this vote on its disk after a restart\.$/,
      ),
    );
  });

  test('a node that had not received a quorum of votes has not counted one, even if the value is chosen', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    script.hears(p0, script.promises(a2, prepared, '1.0', null));
    const proposed = script.proposes(script.promises(a3, prepared, '1.0', null), '1.0', 'x', null);
    const vote = script.accepts(a2, proposed, '1.0', 'x');
    script.accepts(a3, proposed, '1.0', 'x');
    script.counts(l5, [vote, vote], 'decide', '1.0', 'x');
    const [sentences = []] = sentencesOf(script);
    expect(sentences[0]).toMatch(/^The value x was chosen/);
    expect(sentences.at(-1)).toMatch(/^l5 treated the value as chosen without having received a quorum of votes/);
  });

  test('a gap in the records of a learner is no reason to doubt its count', () => {
    const { records } = TraceScript.decided();
    const firstVote = records.find(
      (record) => record.node === l5 && record.kind === 'step' && record.input.type === 'message',
    );
    const end = new TraceScript().supervisor({ kind: 'end', reason: 'over' }).records.slice(-1);
    const [certificate] = certify([...records.filter((record) => record !== firstVote), ...end]).certificatesOf(decree);
    const learner = certificate?.knowers.find(({ node }) => node === l5);
    expect(learner).toMatchObject({ how: 'counted', votesFrom: [a3] });
    expect(learner?.lacksQuorum).toBeUndefined();
  });

  test('nobody is accused in a correct run, wherever its recording begins', () => {
    const { records } = TraceScript.decided();
    const end = new TraceScript().supervisor({ kind: 'end', reason: 'over' }).records.slice(-1);
    const sentences = records.flatMap((_, start) =>
      certify([...records.filter(({ node }, index) => node === null || index >= start), ...end])
        .certificatesOf(decree)
        .flatMap((each) => certificateParts(each, small).flatMap((part) => part.sentences)),
    );
    expect(sentences.filter((sentence) => /too few|without having received/.test(sentence))).toEqual([]);
    expect(sentences).toContainEqual(expect.stringContaining('does not show which promises p0 had received'));
    expect(sentences).toContainEqual(expect.stringMatching(/^l5 took the value as chosen at /));
  });

  test('a proposer with more promises than a quorum may leave a reported vote aside', () => {
    const { script } = interrupted(a2);
    const prepared = script.prepares('2.1', 'y');
    script.hears(p1, script.promises(a2, prepared, '2.1', proposal('1.0', 'x')));
    script.hears(p1, script.promises(a3, prepared, '2.1', null));
    const proposed = script.proposes(script.promises(a4, prepared, '2.1', null), '2.1', 'y', null);
    const votes = [script.accepts(a3, proposed, '2.1', 'y'), script.accepts(a4, proposed, '2.1', 'y')];
    script.counts(l5, votes, 'decide', '2.1', 'y');
    expect(sentencesOf(script)[0]).toContainEqual(
      expect.stringContaining('Any quorum of the promises is enough, and one of them allows y. p1 proposed y'),
    );
  });

  test('an undecided decree has no certificate, but a sentence about its progress', () => {
    const { script } = interrupted(a2);
    const certifier = certify(script.records);
    expect(certifier.certificatesOf(decree)).toEqual([]);
    expect(certifier.certificatesOf(decreeNumber(7))).toEqual([]);
    expect(certifier.lastDecided()).toBeNull();
    expect(progressSentence(certifier.progressOf(decree), small)).toBe(
      'the highest ballot is 1.p0. In this ballot, the value x was accepted by 1 of 3 acceptors',
    );
    expect(progressSentence(certify(new TraceScript().records).progressOf(decree), small)).toBe(
      'no proposer has started a ballot',
    );
  });

  test('a value that a quorum accepted is described as chosen before any node knows it', () => {
    const { script } = interrupted(a2, a3);
    expect(progressSentence(certify(script.records).progressOf(decree), small)).toBe(
      'the highest ballot is 1.p0. In this ballot, the value x was accepted by 2 of 3 acceptors. That is a quorum, ' +
        'so the value is chosen, but no node knows this yet',
    );
  });

  test('with many decrees, only the latest ones and the requested one are kept', () => {
    const script = TraceScript.decided();
    const known = { proposal: proposal('1.0', 'x'), counted: true };
    for (let later = 1; later <= 600; later++)
      script.acts(l5, { type: 'decide', decree: decreeNumber(later), ...known });
    const [plain, keeping] = [new DecisionCertifier(null), new DecisionCertifier(decree)];
    for (const record of script.records) {
      plain.fold(record);
      keeping.fold(record);
    }
    expect([plain.certificatesOf(decree).length, keeping.certificatesOf(decree).length]).toEqual([0, 1]);
    expect(plain.lastDecided()).toBe(600);
    expect(plain.certificatesOf(decreeNumber(89)).length).toBe(1);
  });
});
