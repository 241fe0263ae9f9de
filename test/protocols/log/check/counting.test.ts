/** A vote counts for its ballot and its value once it is stored or sent, and a promise binds from then on. */
import { expect, test } from 'vitest';
import { DecisionCertifier } from '../../../../src/checker/certificate/certificate.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { type Effect, persist, send } from '../../../../src/paxos/effect.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { b } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, LogScript, log, r0, r1, r2, slot } from './log-script.js';

const x = command(2, 'put a 2');
const y = command(3, 'put a 3');

function scriptWithRequests(): LogScript {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  script.invokes(3, 'put a 3');
  return script;
}

const voteIn = (ballot: string): Effect =>
  send([r0], { type: 'slot-accepted', ballot: b(ballot), first: slot(1), count: 1 });

/** Each violation, with the node of its last evidence. */
const accusations = (script: LogScript, level?: TraceLevel): readonly (readonly [string, NodeId | null])[] =>
  verdictOf(script.told(level)).violations.map(({ property, evidence }) => [property, evidence[1].node]);

/** Who has voted for each value that the certificates take as chosen in slot 1. */
function certifiedVoters(script: LogScript): readonly (readonly NodeId[])[] {
  const certifier = new DecisionCertifier(null);
  for (const record of script.told()) certifier.fold(record);
  return certifier.certificatesFromVotes(slot(1)).map(({ votes }) => votes.map(({ acceptor }) => acceptor));
}

test.for<TraceLevel>(['steps', 'decisions'])('the second value of a ballot can be chosen, at level %s', (level) => {
  const script = scriptWithRequests();
  script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]));
  script.decides('1.0', 1, y);
  expect(accusations(script, level)).toEqual([['one-value-per-ballot', r0]]);
});

test('votes for two values of a ballot do not add up to a quorum', () => {
  const script = scriptWithRequests();
  script.hears(r0, script.acceptsLog(r1, script.proposesLog('1.0', 1, [x])));
  script.hears(r0, script.acceptsLog(r2, script.proposesLog('1.0', 1, [y])), script.applied(1, x));
  expect(accusations(script)).toEqual([
    ['one-value-per-ballot', r0],
    ['learned-means-chosen', r0],
  ]);
});

test('two values that are chosen in one ballot violate agreement', () => {
  const script = scriptWithRequests();
  const [first, second] = [script.proposesLog('1.0', 1, [x]), script.proposesLog('1.0', 1, [y])];
  for (const node of [r0, r1]) script.acceptsLog(node, first);
  for (const node of [r1, r2]) script.acceptsLog(node, second);
  expect(accusations(script).map(([property]) => property)).toEqual(['one-value-per-ballot', 'agreement']);
});

test('a vote that is only sent counts, and a promise may report it', () => {
  const script = scriptWithRequests();
  const proposed = script.proposesLog('1.0', 1, [x]);
  script.acceptsLog(r0, proposed);
  script.hears(r0, script.acceptsLog(r2, proposed, voteIn('1.0')), script.applied(1, x));
  const report = [{ slot: slot(1), proposal: { ballot: b('1.0'), value: x } }];
  const promises = [r0, r2].map((node) => [node, report] as const);
  script.leads('2.1', promises, 1);
  expect(accusations(script)).toEqual([['accept-respects-promise', r2]]);
  expect(certifiedVoters(script)).toEqual([[r0, r2]]);
});

test('a vote that is only sent counts for the value that it answers', () => {
  const script = scriptWithRequests();
  script.proposesLog('1.0', 1, [x]);
  const proposed = script.proposesLog('1.0', 1, [y]);
  script.acceptsLog(r0, proposed);
  script.hears(r0, script.acceptsLog(r2, proposed, voteIn('1.0')), script.applied(1, y));
  expect(accusations(script)).toEqual([
    ['one-value-per-ballot', r0],
    ['accept-respects-promise', r2],
  ]);
});

test('a vote that is only sent, below the promise, does not count', () => {
  const script = scriptWithRequests();
  const proposed = script.proposesLog('1.0', 1, [x]);
  script.acceptsLog(r0, proposed);
  script.acts(r2, persist({ type: 'log-promised', ballot: b('5.1') }));
  script.hears(r0, script.acceptsLog(r2, proposed, voteIn('1.0')), script.applied(1, x));
  expect(accusations(script)).toEqual([
    ['accept-respects-promise', r2],
    ['learned-means-chosen', r0],
  ]);
  expect(certifiedVoters(script)).toEqual([]);
});

test('a promise that is only sent binds its acceptor', () => {
  const script = scriptWithRequests();
  const asked = script.acts(r1, send([r2], { type: 'slot-prepare', ballot: b('5.1'), from: slot(1) }));
  script.promisesLog(r2, asked, '5.1', [], 1, []);
  script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]));
  expect(accusations(script)).toEqual([
    ['promise-monotone', r2],
    ['accept-respects-promise', r2],
  ]);
});

test('a vote that is only sent binds its acceptor as a promise', () => {
  const script = scriptWithRequests();
  const promises = [r0, r1].map((node) => [node, []] as const);
  const old = script.proposesLog('1.0', 2, [y]);
  script.leads('2.1', promises, 1);
  script.acceptsLog(r2, script.proposesLog('2.1', 1, [x]), voteIn('2.1'));
  script.acceptsLog(r2, old);
  expect(accusations(script)).toEqual([
    ['accept-respects-promise', r2],
    ['accept-respects-promise', r2],
  ]);
});

test('a quorum counts though it formed before the members of its slot were known', () => {
  const script = scriptWithRequests();
  const beyondWindow = 1 + log.window;
  const early = script.proposesLog('1.0', beyondWindow, [x]);
  for (const node of [r0, r1]) script.acceptsLog(node, early);
  script.decides('1.0', 1, x);
  const promises = [r1, r2].map((node) => [node, []] as const);
  script.leads('2.1', promises, 2);
  const late = script.proposesLog('2.1', beyondWindow, [y]);
  for (const node of [r1, r2]) script.acceptsLog(node, late);
  expect(accusations(script, 'decisions').map(([property]) => property)).toEqual(['safe-at', 'agreement']);
});
