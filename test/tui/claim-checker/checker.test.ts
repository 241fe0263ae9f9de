/** Holds the checker's verdicts and certificates against the recount of the raw records, in runs of the broken versions. */
import { describe, expect, test } from 'vitest';
import { DecisionCertifier } from '../../../src/checker/certificate/certificate.js';
import { createJudge } from '../../../src/checker/judge.js';
import { type PropertyName, subject } from '../../../src/checker/verdict/verdict.js';
import { decreeNumber } from '../../../src/paxos/ballot.js';
import { bugNames } from '../../../src/paxos/bugs.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { allBrokenVersions, brokenVersionOf } from '../../../src/sim/gallery/broken-versions.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { endRecordOf } from '../../../src/sim/scenario/verdict.js';
import { DecreeHistory } from '../../../src/views/trace/decree-history.js';
import { acceptedBy, createSlotsView } from '../../../src/views/trace/slots.js';
import { TurningPointFold } from '../../../src/views/trace/turning-points.js';
import { withoutFullReport } from '../../checker/interleaving.js';
import { testSeeds } from '../../seeds.js';
import { isOfDecrees } from '../../sim/gallery/kills.js';
import { Recount } from './recount.js';
import { rivalsOf, storyOf, troubledRunOf } from './runs.js';

/** Says where the checker and the recount differ. */
function differencesIn(trace: readonly TraceRecord[]): readonly string[] {
  const records = trace.at(-1)?.kind === 'end' ? trace : [...trace, endRecordOf(trace)];
  const recount = new Recount(records);
  const judge = createJudge(false, Infinity);
  const certifier = new DecisionCertifier(null);
  for (const record of records) for (const reader of [recount, judge, certifier]) reader.fold(record);
  const { violations, unknown } = judge.verdict();
  const violationsOf = (name: PropertyName) => violations.filter(({ property }) => property === name);
  const differences: string[] = [];
  const compare = (what: string, ofChecker: Iterable<unknown>, ofRecount: Iterable<unknown>): void => {
    const [one, other] = [ofChecker, ofRecount].map((items) => [...new Set(items)].sort().join(', '));
    if (one !== other) differences.push(`${what}: the checker has [${one}], and the recount [${other}]`);
  };

  const chosen = recount.votes.filter((vote) => recount.isChosen(vote));
  const slots = [...new Set([...recount.votes, ...recount.decisions].map(({ slot }) => slot))];
  const valuesOf = (deeds: typeof chosen, slot: number) =>
    new Set(recount.about(deeds, { slot }).map(({ value }) => value));
  for (const slot of slots) {
    const decree = decreeNumber(slot);
    const certified = [...certifier.certificatesOf(decree), ...certifier.certificatesFromVotes(decree)]
      .filter(({ votes, quorum }) => votes.length >= quorum.phase2)
      .map(({ proposal }) => proposal.value);
    compare(`chosen in ${slot}`, certified, valuesOf(chosen, slot));
  }

  const accusedSlots = violationsOf('agreement').flatMap(({ evidence }) =>
    evidence.flatMap((each) => each[subject]?.slot ?? []),
  );
  const contested = (deeds: typeof chosen) => slots.filter((slot) => valuesOf(deeds, slot).size > 1);
  compare(
    'slots with two chosen values that violate agreement',
    accusedSlots.filter((slot) => contested(chosen).includes(slot)),
    contested(chosen),
  );
  if (recount.layout.log === undefined) {
    compare('decrees without agreement', accusedSlots, [...contested(chosen), ...contested(recount.decisions)]);
    const early = recount.decisions.filter(
      (decision) =>
        !recount.isQuorum(
          recount.votesFor(decision).filter(({ event }) => event <= decision.event),
          'phase2',
          decision.slot,
        ),
    );
    for (const { text, evidence } of [...violationsOf('chosen-means-quorum'), ...violationsOf('learned-means-chosen')])
      if (!early.some(({ node }) => evidence[1].node !== null && node === recount.label(evidence[1].node)))
        differences.push(`a quorum had voted, though the checker says: ${text}`);
  }

  const accused = violationsOf('accept-respects-promise').flatMap(({ evidence }) => evidence[1].node ?? []);
  const labels = accused.map(recount.label);
  // After a lost record, the checker only warns of a vote that was not stored.
  const isWarnedOf = (node: string) =>
    !labels.includes(node) && unknown.some((text) => text.includes(`alarm: ${node} `));
  const faulty = [...recount.faultyVoters].filter((node) => !isWarnedOf(node));
  compare('nodes that broke accept-respects-promise', labels, faulty);
  return differences;
}

describe('the checker counts as the recount does', () => {
  test.for(['forgets-accepted', 'forgets-promise', 'reuses-ballot', 'wiped-disk-votes'] as const)(
    'in the story of %s',
    async (name) => expect(differencesIn(await storyOf(name))).toEqual([]),
  );

  test('in all stories', { tags: 'slow' }, async () => {
    const differences: string[] = [];
    for (const name of bugNames) differences.push(...differencesIn(await storyOf(name)).map((it) => `${name}, ${it}`));
    expect(differences).toEqual([]);
  });

  test.each(testSeeds(3))('in a seeded run of each quirk (seeds from %i)', { tags: 'slow' }, async (first) => {
    const differences: string[] = [];
    for (const [index, version] of allBrokenVersions.entries()) {
      const { name } = version;
      const seed = first + index;
      const runs = [
        troubledRunOf(version, [name], seed),
        ...(isOfDecrees(version) ? [await rivalsOf([name], seed)] : []),
      ];
      differences.push(...runs.flatMap(differencesIn).map((it) => `${name}, seed ${seed}, ${it}`));
    }
    expect(differences).toEqual([]);
  });

  test.each(testSeeds(2))('with two quirks of an acceptor (seed %i)', { tags: 'slow' }, (seed) => {
    const names = [
      'forgets-accepted',
      'forgets-promise',
      'accepts-below-promise',
      'votes-while-refusing',
      'ballots-without-node',
      'wiped-disk-votes',
    ] as const;
    for (const [index, one] of names.entries())
      for (const other of names.slice(index + 1))
        expect(differencesIn(troubledRunOf(brokenVersionOf(other), [one, other], seed)), `${one}, ${other}`).toEqual(
          [],
        );
  });
});

/** Makes a planned crash after a write look like a kill that has come before the step's record has left. */
function withStepsLost(trace: readonly TraceRecord[]): readonly TraceRecord[] {
  const cut = trace.find((record) => record.kind === 'step' && record.cutOff !== undefined);
  const isLost = ({ node, incarnation, sequence }: TraceRecord): boolean =>
    node === cut?.node && incarnation === cut.incarnation && sequence >= cut.sequence;
  return trace.filter((record) => !isLost(record)).map(withoutFullReport);
}

test.for([
  [
    'a vote is feigned, and later cast',
    'quirk=votes-while-refusing',
    'lie a3; propose c7 value=y to=p1; deliver c7->p1; deliver p1->a3 prepare; duplicate p0->a3 accept; ' +
      'deliver p0->a3 accept; kill a3; restart a3; deliver p0->a3 accept; deliver p0->a2 accept',
  ],
  ['a restart loses a vote with its promise', '', 'lie a3; deliver all accept; kill a3; restart a3'],
  [
    'only a disk shows the first vote',
    '',
    'crash a3 after-persist accept; deliver p0->a3 accept; restart a3; deliver p0->a2 accept',
  ],
  [
    'only a disk shows the last vote',
    '',
    'deliver p0->a2 accept; crash a3 after-persist accept; deliver p0->a3 accept; restart a3',
  ],
])('x is chosen for the checker and the views if %s', ([, quirk, steps]) => {
  const cluster = `cluster proposers=2 acceptors=3 learners=1 clients=2 ${quirk}`.trim();
  const proposing = 'propose c6 value=x to=p0; deliver c6->p0; deliver p0->a2; deliver p0->a4; deliver all promise';
  const replay = replayScenario(`format 2; ${cluster}; ${proposing}; ${steps}`.replaceAll('; ', '\n'), createMachine);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  const trace = withStepsLost(replay.trace);
  const history = new DecreeHistory();
  const turns = new TurningPointFold(Infinity);
  for (const record of trace) {
    turns.fold(record);
    if (record.kind === 'step') history.fold(record, 2);
  }
  expect({
    differences: differencesIn(trace),
    history: history.summaryOf(decreeNumber(0)).chosenValues,
    turns: turns.turningPoints.flatMap(({ change }) => (change.type === 'chosen' ? change.proposal.value : [])),
  }).toEqual({ differences: [], history: ['x'], turns: ['x'] });
});

test.for([
  ['first', 'r0', 'restart r0; deliver r0->r1 accept; deliver r0->r2 accept'],
  ['second', 'r1', 'deliver r0->r1 accept; restart r1; deliver r0->r2 accept'],
  ['last', 'r2', 'deliver r0->r1 accept; deliver r0->r2 accept; restart r2'],
])('a slot is chosen for the checker and the views if only a disk shows its %s vote', ([, node, steps]) => {
  const proposing = 'propose c5 value=put a 1; deliver all client-request';
  const crash = `lead r0 with r1,r2; crash ${node} after-persist accept`;
  const scenario = `format 2; cluster replicas=5 clients=1 app=kv; ${crash}; ${proposing}; ${steps}`;
  const replay = replayScenario(scenario.replaceAll('; ', '\n'), createMachine);
  if (!replay.ok) throw new Error(`line ${replay.line}: ${replay.reason}`);
  const trace = withStepsLost(replay.trace);
  const slots = createSlotsView(100);
  const turns = new TurningPointFold(Infinity);
  for (const record of trace) for (const view of [slots, turns]) view.fold(record);
  expect({
    differences: differencesIn(trace),
    slots: slots.slotAt(0)?.proposals.map(acceptedBy),
    turns: turns.turningPoints.flatMap(({ change }) => (change.type === 'chosen' ? [change.voters.toSorted()] : [])),
  }).toEqual({ differences: [], slots: [[0, 1, 2]], turns: [[0, 1, 2]] });
});
