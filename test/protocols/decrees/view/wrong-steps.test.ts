/** In a broken version, the log and the second row tell a node's conclusion as that node's, with the fact beside it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { createClusterView } from '../../../../src/views/cluster/cluster-view.js';
import { decreeOutcome } from '../../../../src/views/cluster/outcome.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { newestStepOf, newsPhrase } from '../../../../src/views/sentences/news-phrases.js';
import { textWithSubject } from '../../../../src/views/sentences/sentence.js';
import { Activity } from '../../../../src/views/trace/activity.js';
import { TurningPointFold } from '../../../../src/views/trace/turning-points.js';
import { playgroundOf } from '../../../sim/play/tables.js';

function traceOf(bug: string): readonly TraceRecord[] {
  const replay = replayScenario(readFileSync(`gallery/${bug}.txt`, 'utf8'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  return replay.trace;
}

function logOf(trace: readonly TraceRecord[]): string {
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of trace) log.fold(record);
  return log.lines.map(textWithSubject).join('\n');
}

/** The news after each record. */
function newsOf(trace: readonly TraceRecord[]): string {
  const run = { cluster: createClusterView(new Activity()) };
  const texts = trace.map((record) => {
    run.cluster.fold(record);
    return newsPhrase(newestStepOf(run), run)
      .map((part) => (typeof part === 'string' ? part : part.value))
      .join('');
  });
  return texts.join('\n');
}

test.each([
  [
    'adopts-lowest-report',
    'a4 reports a vote for y in ballot 1.p1, the highest that is reported, but p2 wrongly proposes x',
    'p2 proposes x, although a4 reports y in the highest ballot',
    'p2 must propose x',
  ],
  [
    'counts-across-ballots',
    'a4 reports a vote for y in ballot 1.p1, the highest that is reported, so p1 must propose y',
    'p1 must propose y: a4 reports y in the highest ballot',
    'the highest that is reported, so p0',
  ],
  ['wiped-disk-votes', 'so it must not vote or propose', 'a3 votes for y', 'no longer votes'],
  ['proposes-own-value', 'in ballot 1.p0, but p1 wrongly proposes y', 'p1 proposes y, although a3 reports x', 'must'],
  [
    'small-phase-1-quorum',
    'p0 proposes x in ballot 1.p0, with 1 of the 2 promises that it needs',
    'p0 proposes x, with 1 of the 2 promises that it needs',
    'quorum of promises',
  ],
  [
    'small-phase-2-quorum',
    'p0 takes x as chosen, with 1 of the 2 votes that it needs in ballot 1.p0',
    'p0 takes x as chosen, with 1 of the 2 votes that it needs',
    'p0 counts a quorum',
  ],
  [
    'votes-while-refusing',
    'a3 rejects x in ballot 1.p0, and yet replies "accepted"',
    'a3 rejects x, but the reply says "accepted"',
    'p0 sees that x is chosen',
  ],
  [
    'recomputes-value',
    'p1 proposes x in ballot 1.p1, although it has proposed y in that ballot',
    'p1 proposes x in the ballot in which it has proposed y',
    'p1 sees that',
  ],
  ['reuses-ballot', 'p0 prepares ballot 1.p0', 'the promises report two values in one ballot', 'p1 must propose'],
  [
    'answers-with-a-vote',
    'l5 tells c6 that x is decided, although it has learned no decision',
    'c6 takes x as chosen, but no quorum has voted for it',
    'c6 learns',
  ],
  [
    'reports-promised-ballot',
    'reports a vote for x in ballot 1.p2. In fact, it voted for x in ballot 1.p0',
    'a3 promises 2.p0',
    'its vote for x in ballot 1.p2',
  ],
])('%s: %s', (bug, line, news, absent) => {
  const trace = traceOf(bug);
  const [log, rows] = [logOf(trace), newsOf(trace)];
  expect(log).toContain(line);
  expect(rows).toContain(news);
  expect(log + rows).not.toContain(absent);
});

test('a node is not blamed for records that the trace of a correct run lacks', () => {
  const replay = replayScenario(
    readFileSync('scenarios/learners/a-decision-survives-a-crash.txt', 'utf8'),
    createMachine,
  );
  if (!replay.ok) expect.fail(replay.reason);
  expect(logOf(replay.trace)).toMatch(/learns that x is decided: /);
  const isVoteOrPromise = (record: TraceRecord): boolean =>
    record.kind === 'step' &&
    record.effects.length === 0 &&
    record.input.type === 'message' &&
    ['promise', 'accepted'].includes(record.input.message.type);
  const log = logOf(replay.trace.filter((record) => !isVoteOrPromise(record)));
  expect(log).toMatch(/ proposes x in ballot \S+$.* takes x as chosen$/ms);
  expect(log).not.toMatch(/that it needs|quorum/);
});

test.each([
  ['reuses-ballot', ['y by 3,4', 'x by 2,3']],
  ['forgets-accepted', ['x by 2,3', 'y by 3,4']],
  ['votes-while-refusing', ['y by 3,4']],
])('in %s, each value is chosen once, by the acceptors that voted for it', (bug, chosen) => {
  const turns = new TurningPointFold(100);
  for (const record of traceOf(bug)) turns.fold(record);
  expect(
    turns.turningPoints.flatMap(({ change }) =>
      change.type === 'chosen' ? `${change.proposal.value} by ${change.voters}` : [],
    ),
  ).toEqual(chosen);
});

test('a value that a broken version has chosen is not called final', () => {
  const cluster = createClusterView(new Activity());
  const notes = traceOf('forgets-promise').flatMap((record) => {
    cluster.fold(record);
    const { state, notes } = decreeOutcome({ cluster }, true);
    return state.kind === 'chosen' ? notes.map(({ text }) => text) : [];
  });
  expect(new Set(notes)).toEqual(new Set(['nobody knows yet']));
});

test('the move that chooses a second value names the forgotten promise as its cause', () => {
  const playground = playgroundOf('cluster friends=Amy,Ben,Cal quirk=forgets-promise');
  for (const command of [
    ...['propose Amy value=Alien', 'deliver Amy->Amy prepare', 'deliver Amy->Ben prepare', 'deliver all promise'],
    ...['propose Cal value=Barbie', 'deliver Cal->Cal prepare', 'deliver Cal->Ben prepare', 'deliver all promise'],
    ...['crash Ben', 'restart Ben', 'deliver Amy->Amy accept', 'deliver Amy->Ben accept'],
    ...['deliver Cal->Cal accept', 'deliver Cal->Ben accept'],
  ])
    expect(playground.playCommand(command)).toBeNull();
  const text = playground.state().playedCommands.at(-1)?.explanation.join(' ');
  expect(text).toContain('Alien has a quorum only because Ben forgot the promise for ballot 1.Cal.');
  expect(text).not.toContain('no harm');
});
