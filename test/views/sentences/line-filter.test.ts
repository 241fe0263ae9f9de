/** What the log of one node shows, and what a filter for one value finds. */
import { describe, expect, test } from 'vitest';
import { isolationRules, withLossRatio } from '../../../src/faults/rules.js';
import { noFault } from '../../../src/faults/settings.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import { type Effect, send } from '../../../src/paxos/effect.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { protocolViews } from '../../../src/protocols/views.js';
import type { SessionRequest } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { findLectureMoment } from '../../../src/sim/lecture/lecture-text.js';
import { createSimulatedSession } from '../../../src/sim/simulated-session.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { lineMatcher } from '../../../src/views/sentences/line-filter.js';
import type { EventLogLine } from '../../../src/views/sentences/sentence.js';
import { plainWording } from '../../../src/paxos/configuration.js';
import { createHandClock } from '../../sim/hand-clock.js';
import { presetNamed } from '../../tui/scene.js';
import { LogScript, r0, r1, r2, r3 } from '../log-script.js';

/** Runs a preset, with half a second between the requests. */
async function run(name: string, ...requests: readonly SessionRequest[]): Promise<readonly TraceRecord[]> {
  const [wallClock, preset] = [createHandClock(), { ...(await presetNamed(name)), pace: 'full' } as const];
  const session = createSimulatedSession({ preset, seed: 1, createMachine, wallClock, isRunning: true });
  const records: TraceRecord[] = [];
  session.subscribe((more) => void records.push(...more));
  for (const request of [{ type: 'pace', pace: 'full' } as const, ...requests]) {
    expect(await session.request(request)).toMatchObject({ ok: true });
    wallClock.skip(500);
    wallClock.pass(0);
  }
  await session.close();
  return records;
}

function shown(records: readonly TraceRecord[], filter: string, node: NodeId | null = null): readonly EventLogLine[] {
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of records) log.fold(record);
  return log.lines.filter(lineMatcher({ filter, level: 'info', node }));
}

const textOf = ({ label, text }: EventLogLine): string => `${label} ${text}`.trim();

test.each([
  ['replicas', ['submits', 'proposes', 'accepts', "'s accept", 'decides', 'answers', 'gets an answer']],
  ['multicast', ['submits', 'proposes', 'accepts', "'s accept", 'decides', 'prints', 'learns that']],
])('in %s, the cut end of a value that is not ASCII finds its whole way', { tags: 'slow' }, async (name, stations) => {
  const deaf = (await presetNamed(name)).configuration.log?.members.at(-1) ?? null;
  const records = await run(
    name,
    { type: 'faults', rules: [{ ...noFault, to: deaf, types: ['slot-accept'], lossRatio: 1 }], groups: [] },
    { type: 'propose', value: `put k ${'x'.repeat(60)}Zürich東京`, proposer: null, client: null },
  );
  const texts = shown(records, 'ZÜRICH東').map(({ text }) => text);
  expect(
    stations.filter((station) => !texts.some((text) => text.replace(/^\w+(?='s)/, '').startsWith(station))),
  ).toEqual([]);
  expect(texts.join()).not.toContain('Zürich');
  expect(shown(records, 'Zürich京')).toEqual([]);
  expect(shown(records, '', deaf).filter(({ isLoss }) => isLoss)).not.toEqual([]);
});

test("a node's log has one marked line for each fault, and nothing else of other nodes", async () => {
  const records = await run(
    'replicas',
    { type: 'kill', node: r0 },
    { type: 'restart', node: r0, wipe: false },
    { type: 'pause', node: r2 },
    { type: 'faults', rules: [], groups: [[r0], [r2]] },
    { type: 'faults', rules: [], groups: [] },
  );
  expect(
    shown(records, '', r1)
      .filter(({ node, isResend }) => node !== r1 && !isResend)
      .map(textOf),
  ).toEqual([
    'r0 is killed (SIGKILL)',
    'r0 restarts',
    'r2 is paused: its incoming messages wait until it resumes',
    'the network loses all messages between r0 and r2',
    'all network faults have ended',
  ]);
  expect(shown(records, 'follows the leader r0 (ballot 1.r0)', r1)).toHaveLength(1);
  expect(shown(records, 'has ended')).toEqual([]);
});

test.each([
  [isolationRules(r2), 'the network loses all messages from and to r2'],
  [withLossRatio([], r2, 0.3), 'the network loses 30 % of all messages from and to r2'],
  [isolationRules(r2).slice(1), 'the network loses all messages to r2'],
])('what happens from and to a node is said once: %#', async (rules, text) => {
  const records = await run('replicas', { type: 'faults', rules, groups: [] });
  expect(shown(records, 'the network').map(textOf)).toEqual([text]);
});

describe('a second decree under loss', async () => {
  const records = await run(
    'run3',
    { type: 'loss', node: null, lossRatio: 0.3 },
    { type: 'next-decree' },
    { type: 'loss', node: null, lossRatio: 0 },
  );
  const lines = shown(records, '');
  const eventOf = (isIt: (line: EventLogLine) => boolean) => lines.find(isIt)?.event ?? expect.fail('no such line');
  const begin = eventOf(({ text }) => text.startsWith('decree 1 begins'));

  test('is named at the end of all its lines', () => {
    const later = lines.filter(({ event, node }) => event > begin && node !== null);
    expect(later.filter(({ isLoss }) => isLoss)).not.toEqual([]);
    expect(later.filter(({ text }) => !/ \(decree [01]\)$|^opens decree 1$/.test(text))).toEqual([]);
    expect(lines.filter(({ event, text }) => event < begin && text.includes('decree 0'))).toEqual([]);
  });

  test('a lecture that quotes the log stops at the first line with these words', () => {
    const log = createEventLog(Number.POSITIVE_INFINITY);
    for (const record of records) log.fold(record);
    const line = log.lines.find((each) => each.event > begin && each.isLoss) ?? expect.fail('no such line');
    expect(findLectureMoment(records, 'is lost', begin, false)).toBe(line.event);
  });
});

test('a line that stands below a newer one is marked as late', () => {
  const notes = [10, 30, 20, 25, 30].map(
    (atMs, sequence): TraceRecord => ({
      kind: 'note',
      node: null,
      incarnation: 1,
      sequence,
      atMs,
      level: 'info',
      text: '',
    }),
  );
  expect(
    shown(notes, '')
      .filter(({ isLate }) => isLate)
      .map(({ atMs }) => atMs),
  ).toEqual([20, 25]);
});

const json = (to: NodeId, body: object): Effect => send([to], { type: 'json', body: JSON.stringify(body) });

test.each([
  ['own', 'get a', ['asks "get a"', '| hello', 'answers "get a" from n3: 7']],
  ['guests', '{"type":"read"}', ['asks read', '| hello', 'answers n3: answer id 1, 7']],
] as const)('the protocol "%s" tells what is asked, printed and answered', async (protocol, operation, expected) => {
  const narrator = protocolViews[protocol].createNarrator?.(await presetNamed('replicas'));
  const script = new LogScript();
  const steps = [
    script.acts(
      r3,
      { type: 'invoke', session: 1, sequence: 1, operation },
      json(r0, { type: 'request', id: 1, request: operation }),
    ),
    script.acts(
      r0,
      { type: 'print', text: 'hello', isStray: false },
      json(r1, {}),
      json(r3, { type: 'answer', id: 1, answer: 7 }),
    ),
  ];
  const sentences = steps.flatMap(
    (step) => narrator?.describe(step, { ...plainWording, label: (node) => `n${node}` }) ?? [],
  );
  expect(sentences.filter(({ level, isOwnWork }) => level === 'info' || isOwnWork).map(({ text }) => text)).toEqual(
    expected,
  );
});
