/** The answers about given votes, against slow searches and against random runs of the real nodes. */
import { describe, expect, test } from 'vitest';
import { type Random, seededRandom } from '../../../src/faults/random.js';
import type { Ballot } from '../../../src/paxos/ballot.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { applyMove } from '../../../src/sim/scenario/commands.js';
import { playedMove } from '../../../src/sim/scenario/parse-move.js';
import { createScenarioState } from '../../../src/sim/scenario/scenario-world.js';
import { participantsOf, quorumSizeOf } from '../../../src/sim/votes/acceptors.js';
import { answerVotes, type VotesAnswer } from '../../../src/sim/votes/answer.js';
import { answerParagraphs } from '../../../src/sim/votes/answer-words.js';
import { playVotes } from '../../../src/sim/votes/run.js';
import { deliverMessage, loseMessage } from '../../../src/sim/world/manual-world.js';
import { type AcceptorStates, parseVotes, splitVotesLine, type Vote } from '../../../src/views/words/typed-votes.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { searchBallots, searchMessages, stateKey } from './slow-searches.js';

function statesOf(line: string): AcceptorStates {
  const parsed = parseVotes(splitVotesLine(line));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value;
}

function answerTo(given: AcceptorStates): VotesAnswer {
  const answer = answerVotes(given);
  if (answer === null) throw new Error(`no answer to ${JSON.stringify(given)}`);
  return answer;
}

/** The values that can have been chosen, or null if the state is unreachable. */
function verdictOf(answer: VotesAnswer): readonly string[] | null {
  if (answer.type === 'unreachable') return null;
  return answer.choice.type === 'none' ? [] : [answer.choice.value];
}

/** Reads the acceptors' state from what they have written to their disks. */
function finalStatesOf(records: readonly TraceRecord[], count: number, hasServers: boolean): AcceptorStates {
  const placeOf = ({ round, node }: Ballot): number => (hasServers ? (round - 1) * count + node + 1 : round);
  const votes = Array.from({ length: count }, (): Vote | null => null);
  const promised = votes.map(() => 0);
  for (const step of records.filter((record) => record.kind === 'step'))
    for (const { record } of step.effects.filter((effect) => effect.type === 'persist')) {
      if (record.type === 'promised') promised[step.node] = placeOf(record.ballot);
      if (record.type !== 'accepted') continue;
      promised[step.node] = placeOf(record.proposal.ballot);
      votes[step.node] = { ballot: placeOf(record.proposal.ballot), value: record.proposal.value };
    }
  return { votes, promised, hasServers };
}

function expectRunEndsIn(given: AcceptorStates, answer: VotesAnswer): void {
  const { playground } = playVotes(given, answer, createMachine);
  const reached = finalStatesOf(playground.records(), given.votes.length, given.hasServers);
  expect({ ...reached, promised: given.promised === null ? null : reached.promised }).toEqual(given);
}

describe('the answer', () => {
  test.each([
    [
      '(20,x) - (22,y) (20,x) (18,x)',
      'Paxos can reach this state. It needs a ballot that no acceptor shows any more: 19, with y. ' +
        'No value can have been chosen. x has three votes, but not in one ballot. ' +
        'A new proposer must propose y if its quorum includes A3 (6 of 10 quorums), and x otherwise.',
    ],
    ['(4,v) (1,w) (3,w)', 'any more: 2, with v. No value can have been chosen.'],
    ['(900000,v) (1,w) (800000,w)', 'any more, such as 2, with v.'],
    [
      '(3,v) (1,w) (2,w)',
      'Ballot 3 cannot have v. Its proposer needs promises from 2 of the 3 acceptors, and must propose ' +
        'the value of the highest vote that they report. ' +
        'Every quorum includes A2 or A3: A2 reports (1,w) and A3 reports (2,w).',
    ],
    ['(3.1,v) (1.3,w) (2.1,w)', 'Ballot 3.1 cannot have v.'],
    ['(3.1,v) (1.2,w) (2.1,w)', 'any more: 1.3, with v.'],
    ['(1,x) (1,x) (2,y)', 'But no ballot lies between 1 and 2.'],
    ['(1,x) (2,x) (3,y)', 'But ballot 2 has x, and no other ballot lies in between.'],
    ['(2,y) (4,y) (5,x) (7,z) (8,x)', 'such as (3,z) of A4. But then ballot 5 cannot have x.'],
    [
      '(9,x) (4,z) (8,y)',
      'needs a vote that it has overwritten since, such as (5,x) of A1. But then ballot 8 cannot have y. ' +
        'Each of its quorums includes A1 or A2: A1 reports (5,x) and A2 reports (4,z).',
    ],
    [
      '(6,y) (3,y) (8,x) (9,z) - (3,y)',
      'The lower ballots need votes that were overwritten since, such as (4,x) of A3.',
    ],
    ['(3,z) (9,z) (2,y) promised 3 9 10', 'In at least one run to this state, z is chosen'],
    ['(2,x) (4,y) (5,y) (7,y) (9,z)', 'two ballots that no acceptor shows any more, such as 3 with z and 6 with z.'],
    ['(1,x) (1,x) (9,y)', 'But each ballot in between has another value, or its quorum would report these votes too.'],
    ['(1,x) (1,x) -', 'x is chosen: a quorum (A1 and A2) has voted for it in ballot 1.'],
    ['(1,x) (2,x) -', 'In at least one run to this state, x is chosen: a quorum (A1 and A2) votes for it in ballot 1,'],
    ['(1,x) - -', 'must propose x if its quorum includes A1 (2 of 3 quorums), and may propose any value otherwise.'],
    [
      '(1,x) (2,y) (3,z) - -',
      'z if its quorum includes A3 (6 of 10 quorums), else y if it includes A2 (3 of 10), and x otherwise.',
    ],
    ['- - - promised 3 - 1', 'A new proposer may propose any value.'],
    ['(1,x) (2,y) (3,z)', 'Ballot 3 cannot have z.'],
    ['(1,x) (1,y) -', 'Ballot 1 cannot have two values: A1 shows x, and A2 shows y.'],
    ['(2,x) - - promised 1 2 2', 'A1 has voted in ballot 2, but has promised only 1.'],
    ['(2,x) - - promised 2 1 -', 'but only A1 can have promised 2'],
    ['(1,x) (2,y) - promised 2 2 1', 'Ballot 2 cannot have y.'],
    ['(2,x) (1,y) (3,x) promised 2 3 3', 'The run has votes that were overwritten since: (2,x) of A3.'],
    ['(1.1,x) (2.1,y) -', 'Paxos can reach this state. No value'],
    ['(1,東京 tower)', '"東京 tower" is chosen'],
  ])('to %s says: %s', (line, text) => {
    const given = statesOf(line);
    const answer = answerTo(given);
    expect(answerParagraphs(given, answer).join(' ')).toContain(text);
    if (answer.type === 'reachable') expectRunEndsIn(given, answer);
    else expect(playVotes(given, answer, createMachine).playground.state().verdict.state).toBe('holds');
  });

  test('is withheld if the budget runs out', () => {
    expect(answerVotes(statesOf('(20,x) - (22,y) (20,x) (18,x)'), 10)).toBeNull();
  });

  test('is not given with a run that ends elsewhere', () => {
    const answer = answerTo(statesOf('(1,x) - -'));
    expect(() => playVotes(statesOf('- (1,x) -'), answer, createMachine)).toThrow('do not confirm');
  });
});

describe('for three acceptors and two values, every verdict agrees with a search over messages', () => {
  function disagreementsUpTo(ballotMax: number): readonly string[] {
    const reached = searchMessages(3, ['x', 'y'], ballotMax);
    const ballots = Array.from({ length: ballotMax }, (_, place) => place + 1);
    const triples = <Item>(items: readonly Item[]): readonly Item[][] =>
      items.flatMap((first) => items.flatMap((second) => items.map((third) => [first, second, third])));
    const allVotes = [null, ...ballots.flatMap((ballot) => ['x', 'y'].map((value) => ({ ballot, value })))];
    return triples(allVotes).flatMap((votes) =>
      [null, ...triples([0, ...ballots])].flatMap((promised) => {
        const key = stateKey(votes, promised);
        const chosen = reached.get(key);
        const verdict = verdictOf(answerTo({ votes, promised, hasServers: false }));
        return verdict?.join() === (chosen && [...chosen].join()) ? [] : key;
      }),
    );
  }

  test('with ballots up to two', () => expect(disagreementsUpTo(2)).toEqual([]));
  test('with ballots up to four', { tags: 'slow' }, () => expect(disagreementsUpTo(4)).toEqual([]));
});

/** Votes with few equal ballots, and promises that are seldom the first thing to go wrong. */
function randomStates(random: Random, count: number, ballotMax: number): AcceptorStates {
  const values = Array.from({ length: ballotMax + 1 }, () => 'xyzxy'.charAt(random.between(0, 4)));
  const ballots = Array.from({ length: count }, () => random.between(0, ballotMax));
  const promised = ballots.map((ballot) => Math.min(ballotMax, ballot + random.between(0, ballotMax + 2)));
  const votes = ballots.map((ballot) => (ballot === 0 ? null : { ballot, value: values[ballot] ?? '' }));
  return { votes, promised: random.between(0, 2) === 0 ? null : promised, hasServers: random.between(0, 1) === 0 };
}

describe('with three values, random states get the verdict of a search without reductions', { tags: 'slow' }, () => {
  test.each([
    [3, 8, 100],
    [4, 6, 40],
    [5, 6, 20],
    [7, 4, 2],
  ])('%i acceptors, ballots up to %i', (count, ballotMax, seeds) => {
    for (const seed of testSeeds(seeds)) {
      const given = randomStates(seededRandom(seed), count, ballotMax);
      const answer = answerTo(given);
      expect(verdictOf(answer), `seed ${seed}`).toEqual(searchBallots(given, ['x', 'y', 'z']));
      if (answer.type === 'reachable') expectRunEndsIn(given, answer);
    }
  });
});

test('the blockers that an answer names meet every quorum, and have other values', () => {
  let attemptCount = 0;
  for (const seed of testSeeds(600)) {
    const random = seededRandom(seed);
    const given = randomStates(random, random.between(3, 5), 9);
    const answer = answerTo(given);
    if (answer.type === 'reachable' || !('attempt' in answer.obstacle) || answer.obstacle.attempt === null) continue;
    attemptCount++;
    const { first, added, last } = answer.obstacle.attempt;
    for (const { vote, blockers } of [first, last]) {
      const others = participantsOf(given, vote.ballot).filter((each) => !blockers.some((it) => it.acceptor === each));
      expect(others.length, `seed ${seed}`).toBeLessThan(quorumSizeOf(given));
      for (const { acceptor, ballot, value } of blockers) {
        expect(value, `seed ${seed}`).not.toBe(vote.value);
        expect([...answer.history, ...added], `seed ${seed}`).toContainEqual({
          ballot,
          value,
          voters: expect.arrayContaining([acceptor]),
        });
      }
    }
  }
  if (!isFuzzing) expect(attemptCount).toBeGreaterThan(5);
});

/** Lets the real nodes duel over a network that loses and reorders messages. */
function randomRun(random: Random, count: number): readonly TraceRecord[] {
  const scenario = createScenarioState(createMachine);
  const play = (command: string): unknown => applyMove(scenario, playedMove(command));
  play(`cluster friends=${Array.from({ length: count }, (_, place) => `A${place + 1}`).join(',')}`);
  if (scenario.cluster === null) throw new Error('the cluster has not started');
  const { world, trace } = scenario.cluster;
  const acceptLossPercent = random.between(50, 90);
  for (let ballots = random.between(1, 14), round = 1; ballots > 0; ballots--, round += random.between(0, 1)) {
    const node = `A${random.between(1, count)}`;
    play(`restart ${node}`);
    play(`propose ${node} value=${'wxyz'.charAt(random.between(0, 3))} round=${round}`);
    for (let left = random.between(0, 3); world.inFlight.length > left;) {
      const datagram = world.inFlight[random.between(0, world.inFlight.length - 1)];
      if (datagram === undefined) break;
      const lossPercents: { readonly [type: string]: number } = { prepare: 15, promise: 5, accept: acceptLossPercent };
      if (random.between(1, 100) <= (lossPercents[datagram.message.type] ?? 80)) loseMessage(world, datagram);
      else deliverMessage(world, datagram);
    }
  }
  return trace;
}

function chosenValuesIn(records: readonly TraceRecord[], count: number): readonly string[] {
  const votes = records
    .flatMap((record) => (record.kind === 'step' ? record.effects : []))
    .flatMap((effect) =>
      effect.type === 'persist' && effect.record.type === 'accepted' ? effect.record.proposal : [],
    );
  const texts = votes.map((vote) => JSON.stringify(vote.ballot));
  return votes
    .filter((_, place) => texts.filter((text) => text === texts[place]).length > count / 2)
    .map(({ value }) => value);
}

describe('the final state of a random run is reachable, by a run that ends in exactly this state', () => {
  function expectReachable(count: number, seed: number): void {
    const trace = randomRun(seededRandom(seed), count);
    const final = finalStatesOf(trace, count, true);
    // Whole numbers can stand for the same ballots.
    const given = { ...final, promised: seed % 2 === 0 ? null : final.promised, hasServers: seed % 3 !== 0 };
    const answer = answerTo(given);
    expect(verdictOf(answer), `seed ${seed}`).toEqual(expect.arrayContaining([...chosenValuesIn(trace, count)]));
    expect(answer.type, `seed ${seed}`).toBe('reachable');
    expectRunEndsIn(given, answer);
  }

  test('an example', () => expectReachable(5, 1));

  const firstSeeds = testSeeds([1, 11]);
  test.for(firstSeeds.flatMap((first) => [5, 7].map((count) => ({ count, first }))))(
    '$count acceptors, ten seeds from $first',
    { tags: 'slow' },
    ({ count, first }) => {
      for (let seed = first; seed < first + 10; seed++) expectReachable(count, seed);
    },
  );
});
