/** The questions about a node's move: their facts suffice, their grades are those of Paxos, and their links fit. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createPractice } from '../../../src/cli/play/practice.js';
import { replayBrokenVersion } from '../../../src/cli/scenarios/broken-version.js';
import { brokenVersionPage } from '../../../src/cli/scenarios/broken-version-page.js';
import { seededRandom } from '../../../src/faults/random.js';
import { compareBallots, isSameBallot, type Proposal } from '../../../src/paxos/ballot.js';
import type { BugName } from '../../../src/paxos/bugs.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { runPreset, runWithRandomFaults } from '../../../src/sim/seeds/run-seed.js';
import { canBeFailed, type NodeQuestion, shuffled } from '../../../src/views/quiz/question.js';
import { questionOf } from '../../../src/views/quiz/question-words.js';
import { ruleNames } from '../../../src/views/quiz/situation.js';
import { createSituationFinder, whyNoQuestions } from '../../../src/views/quiz/situation-finder.js';
import { repeatTest } from '../../repeats.js';
import { installation } from '../../tui/guided-run.js';
import { feedOf, presetNamed } from '../../tui/scene.js';
import { isFuzzing, isLong, testSeeds } from '../../seeds.js';
import { plain, solve } from './solver.js';
import { loadPreset } from '../../../src/preset/load.js';
import { situationsBetween } from '../../../src/timeline/situations.js';

const seeds = testSeeds(2);

function questionsIn(records: readonly TraceRecord[]): readonly NodeQuestion[] {
  const [run] = records;
  if (run?.kind !== 'run') return [];
  const [find, random] = [createSituationFinder(run.preset), seededRandom(1)];
  return records
    .flatMap((record, index) => find(record, index + 1))
    .map((found) => questionOf(found, run.preset.configuration, random));
}

const rightIndex = ({ choices }: NodeQuestion): number => choices.findIndex(({ grade }) => grade === 'right');

/** The questions in which the solver judges any choice otherwise, or which lack their one right answer. */
const disputed = (questions: readonly NodeQuestion[]): readonly string[] =>
  questions.flatMap((question) => {
    const { event, name, facts, choices } = question;
    const ours = choices.map(({ grade, bug }) => (grade === 'wrong' ? bug : grade));
    const isFair =
      ours.join() === solve(question).join() &&
      choices.filter(({ grade, isAlternative }) => grade === 'right' && !isAlternative).length === 1;
    const answers = choices.map(({ text }, index) => `${plain(text)}: ${ours[index]}`);
    return isFair ? [] : `event ${event}, ${name}: ${[...facts.map(plain), ...answers].join(' / ')}`;
  });

async function faultyRun(name: string, seed: number): Promise<readonly TraceRecord[]> {
  const records: TraceRecord[] = [];
  const options = { preset: await presetNamed(name), seed, createMachine };
  runWithRandomFaults(
    { ...options, onRecord: (record) => records.push(record) },
    { isHashed: false, isExplained: false },
  );
  return records;
}

function played(...commands: readonly string[]): readonly TraceRecord[] {
  const replay = replayScenario(`${commands.join('\n\n')}\n`, createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  return replay.trace;
}

describe('a solver that reads only the question judges each choice as we do', { tags: 'slow' }, () => {
  test.each(seeds)('under random faults, seed %i', async (seed) => {
    let count = 0;
    for (const name of ['run2', seed % 2 === 0 ? 'replicas' : 'reconfigure']) {
      const records = await faultyRun(name, seed);
      const questions = questionsIn(records);
      count += questions.length;
      expect(disputed(questions), name).toEqual([]);
      const withGap = records.filter((_, index) => index < records.length / 4 || index > records.length / 3);
      expect(disputed(questionsIn(withGap)), `${name} with missing records`).toEqual([]);
    }
    if (!isFuzzing) expect(count).toBeGreaterThan(0);
  });

  test('in a log whose beginning has left memory', async () => {
    const records: TraceRecord[] = [];
    const loaded = await loadPreset('paused-leader', { ...installation, overrides: ['log.snapshot-every=2'] });
    if (!loaded.ok) throw new Error(loaded.reason);
    const { preset } = loaded;
    runPreset({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
    const { cluster } = feedOf(records.slice(0, 150));
    const events = { discarded: 150, recordAt: (event: number) => records[event - 1] ?? null };
    const found = situationsBetween(events, cluster, 150, records.length);
    expect(new Set(found.map(({ situation }) => situation.rule)).size).toBe(5);
    expect(disputed(found.map((each) => questionOf(each, preset.configuration, seededRandom(1))))).toEqual([]);
  });

  test('in the scenarios', () => {
    const files = readdirSync('scenarios', { recursive: true, encoding: 'utf8' }).filter(
      (name) => name.endsWith('.txt') && (isLong || /^(?:friends|proposers|acceptors)/.test(name)),
    );
    const found = files.flatMap((file) => {
      const records = played(readFileSync(`scenarios/${file}`, 'utf8'));
      const isAsked = records[0]?.kind === 'run' && whyNoQuestions(records[0].preset) === null;
      return isAsked ? disputed(questionsIn(records)).map((text) => `${file}: ${text}`) : [];
    });
    expect(found).toEqual([]);
  });
});

describe('a practice', { tags: 'slow' }, () => {
  test.each(testSeeds(20))(
    'has both moves of all six rules, wrong choices, and no favourite digit, seed %i',
    async (seed) => {
      const { questions, spares } = await createPractice(seed, installation);
      expect(questions).toHaveLength(12);
      expect(new Set(questions.map(({ situation }) => `${situation.rule} ${situation.move}`)).size).toBe(12);
      expect(spares.map(({ situation }) => situation.rule)).toEqual(ruleNames);
      expect(disputed([...questions, ...spares])).toEqual([]);
      expect([...questions, ...spares].filter((each) => !canBeFailed(each)).map(({ situation }) => situation)).toEqual(
        [],
      );
      const digits = questions.map(rightIndex);
      for (const digit of digits) expect(digits.filter((each) => each === digit).length / 12).toBeLessThan(0.6);
    },
  );

  test('depends on its seed alone', async () => {
    const texts = async (seed: number) =>
      (await createPractice(seed, installation)).questions.map(({ facts, choices }) => ({ facts, choices }));
    const first = await texts(7);
    expect(await texts(7)).toEqual(first);
    expect(await texts(8)).not.toEqual(first);
  });
});

repeatTest<BugName>([
  'promises-any-ballot',
  'promise-omits-accepted',
  'keeps-first-accepted',
  'omits-slots-from-promise',
  'accepts-below-promise',
  'proposes-own-value',
  'adopts-lowest-report',
  'believes-one-vote',
  'counts-across-ballots',
  'proposes-over-reports',
  'adopts-lowest-pvalue',
  'applies-over-holes',
])('a node with the bug %s gives the very answer that links to it', async (bug) => {
  const questions = questionsIn((await replayBrokenVersion(bug, installation)).trace);
  // What the broken node did counts as 'right' here, and the solver says which rule that breaks.
  const broken = questions.flatMap((question) => {
    const { situation, choices } = question;
    const omits =
      situation.rule === 'promise' && situation.move === 'promise' && situation.slot !== null
        ? situation.reported.length < situation.votes.length
        : false;
    return solve(question).filter((_, index) =>
      omits ? plain(choices[index]?.text ?? []).endsWith('no vote') : choices[index]?.grade === 'right',
    );
  });
  expect(broken).toContain(bug);
  const { rows } = await brokenVersionPage(bug, installation);
  expect(rows.map(({ name }) => name)).toEqual(expect.arrayContaining(['Another run', 'VIOLATED']));
  expect(rows[0]?.text).toMatch(/^In correct Paxos/);
});

test('a proposer may count its own promise, which it has not received yet', () => {
  const records = played(
    ...[
      'cluster friends=Amy,Ben,Cal',
      'propose Amy value=Alien',
      'deliver Amy->Amy prepare',
      'deliver Amy->Cal prepare',
    ],
    ...['deliver all promise', 'propose Ben value=Barbie', 'deliver Ben->Ben prepare', 'deliver Ben->Cal prepare'],
    ...['deliver all promise', 'deliver Amy->Amy accept', 'deliver Ben->Ben accept', 'drop all'],
    ...['propose Cal value=Casablanca', 'deliver all prepare', 'deliver Amy->Cal promise', 'deliver Ben->Cal promise'],
  );
  const { choices = [] } = questionsIn(records).findLast(({ situation }) => situation.rule === 'propose') ?? {};
  expect(Object.fromEntries(choices.map(({ text, grade }) => [plain(text), grade]))).toEqual({
    '«Alien»': 'right',
    '«Barbie»': 'right',
    '«Casablanca»': 'wrong',
    'wait for more promises': 'allowed',
  });
});

test('a prepare in a log shows the value and the ballot of a vote', () => {
  const questions = questionsIn(played(readFileSync('scenarios/log/a-new-leader-fills-the-log.txt', 'utf8')));
  expect(questions.flatMap(({ facts }) => facts.map(plain))).toContain('  slot 2: «C» in 1.r0');
  expect(disputed(questions)).toEqual([]);
});

test('a leader is not asked to count votes for a slot that its promises prove chosen', () => {
  const records = played(
    ...['cluster replicas=3 clients=1 app=kv', 'lead r0', 'propose c3 value=put a 1', 'deliver all client-request'],
    ...['deliver all accept', 'drop all', 'crash r0', 'campaign r2 with r1', 'deliver r2->r1 prepare'],
    ...['deliver r1->r2 promise', 'deliver r2->r1 accept', 'deliver r1->r2 accepted'],
  );
  const counted = questionsIn(records).filter(({ name, situation }) => name === 'r2' && situation.rule === 'learn');
  expect(counted.map(({ situation }) => situation.move)).toEqual(['decide']);
});

test('whatever a proposer among friends is told to be wrong, no quorum of the promises that it knows permits', () => {
  const names = ['Amy', 'Ben', 'Cal'];
  let alternatives = 0;
  for (const seed of testSeeds(100)) {
    const random = seededRandom(seed);
    const commands = shuffled(names, random).flatMap((name) => [
      `propose ${name} value=${name}Film`,
      ...shuffled(names, random)
        .slice(random.between(0, 1))
        .map((to) => `deliver ${name}->${to} prepare`),
      ...shuffled(names, random).map((from) => `deliver ${from}->${name} promise`),
      `deliver ${name}->${shuffled(names, random)[0]} accept`,
      'drop all',
    ]);
    const replay = replayScenario(
      `${['cluster friends=Amy,Ben,Cal', ...commands].join('\n\n')}\n`,
      createMachine,
      'all',
    );
    if (!replay.ok) throw new Error(replay.reason);
    const questions = questionsIn(replay.trace);
    expect(disputed(questions), `seed ${seed}`).toEqual([]);
    for (const { event, step, situation, choices } of questions) {
      if (situation.rule !== 'propose') continue;
      // From the raw trace: the promises that the node has received, or has sent to itself.
      const known = new Map<unknown, Proposal | null>();
      for (const record of replay.trace.slice(0, event)) {
        if (record.kind !== 'step' || record.node !== step.node) continue;
        const sent = record.effects.flatMap((each) =>
          each.type === 'send' ? { from: step.node, message: each.message } : [],
        );
        for (const { from, message } of [...(record.input.type === 'message' ? [record.input] : []), ...sent])
          if (message.type === 'promise' && isSameBallot(message.ballot, situation.ballot))
            known.set(from, message.accepted);
      }
      const votes = [...known.values()];
      const forced = votes.flatMap((one, place) =>
        votes
          .slice(place + 1)
          .map(
            (other) => [one, other].flatMap((each) => each ?? []).sort((a, b) => compareBallots(b.ballot, a.ballot))[0],
          ),
      );
      for (const { text, grade, isAlternative } of choices.filter((each) => plain(each.text).startsWith('«'))) {
        const isPermitted = forced.some((vote) => vote === undefined || plain(text) === `«${vote.value}»`);
        expect(grade, `seed ${seed}, event ${event}: ${plain(text)}`).toBe(isPermitted ? 'right' : 'wrong');
        if (isAlternative) alternatives++;
      }
    }
  }
  if (!isFuzzing) expect(alternatives).toBeGreaterThan(0);
});

describe('no question is asked', () => {
  const start = ['cluster friends=Amy,Ben,Cal', 'propose Amy value=Alien'];
  const quorum = ['deliver Amy->Amy prepare', 'deliver Amy->Ben prepare', 'deliver all promise'];
  const rival = [
    'propose Ben value=Barbie',
    'deliver Ben->Amy prepare',
    'deliver Ben->Ben prepare',
    'deliver all promise',
  ];
  test.each([
    [
      'about a repeated message',
      ['duplicate Amy->Ben prepare', 'deliver Amy->Ben prepare'],
      'deliver Amy->Ben prepare',
    ],
    ['where only a vote forbids a ballot', [...quorum, ...rival, 'deliver Ben->Cal accept'], 'deliver Amy->Cal accept'],
    ['where a learner could count its own vote', [...quorum, 'deliver all accept'], 'deliver Ben->Cal accepted'],
  ])('%s', (_name, before, last) => {
    const [earlier, all] = [played(...start, ...before), played(...start, ...before, last)];
    expect(all.length).toBeGreaterThan(earlier.length);
    expect(questionsIn(all)).toHaveLength(questionsIn(earlier).length);
  });
});

test.each<[BugName, string]>([
  ['counts-across-ballots', 'Until you see a quorum in one ballot, you do not know that «x» is chosen.'],
  ['proposes-own-value', 'A quorum reports no vote, and has promised not to vote below 1.p0.'],
])('an explanation in the run of %s gives the reason of Paxos Made Simple', async (bug, reason) => {
  const choices = questionsIn((await replayBrokenVersion(bug, installation)).trace).flatMap((each) => each.choices);
  expect(choices.map(({ explanation }) => plain(explanation)).join('\n')).toContain(reason);
});

test('an acceptor is told that it may change its value only when it does', async () => {
  const { trace } = await replayBrokenVersion('counts-across-ballots', installation);
  const cases = questionsIn(trace).flatMap(({ situation, choices }) => {
    if (situation.rule !== 'vote' || situation.move !== 'vote' || situation.earlier === null) return [];
    const isTold = choices.some(({ explanation }) => plain(explanation).includes('does not bind'));
    return `${situation.earlier.value === situation.proposal.value ? 'same' : 'other'} ${isTold}`;
  });
  expect(new Set(cases)).toEqual(new Set(['same false', 'other true']));
});
