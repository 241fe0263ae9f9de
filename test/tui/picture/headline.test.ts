/**
 * The second row is true. Under random users, its state is compared with the checker's certificates, and the values in
 * its sentence with the records of the step, live and in the past.
 */
import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { decreeNumber, nodeId } from '../../../src/paxos/ballot.js';
import { storedAsText } from '../../../src/paxos/encoding/value-bytes.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import type { RecordFeed } from '../../../src/timeline/feed.js';
import { whyDecided } from '../../../src/timeline/why-decided.js';
import { paintHeadline } from '../../../src/tui/panes/header.js';
import { PastView } from '../../../src/tui/panes/past-view.js';
import { headlineOf, isStandstill } from '../../../src/tui/picture/headline.js';
import { type Span, span, valueSpan } from '../../../src/tui/picture/model.js';
import type { RunFacts } from '../../../src/tui/state/facts.js';
import { unicodeGlyphs } from '../../../src/tui/terminal/look.js';
import { widthOf } from '../../../src/tui/terminal/width.js';
import { newestStepOf } from '../../../src/views/sentences/news-phrases.js';
import { StepFinder } from '../../../src/views/trace/steps.js';
import { briefBatchWords } from '../../../src/views/words/log-words.js';
import { plainResult } from '../../../src/views/words/recorded-words.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { factsOf, feedOf, headline, stateAt, steppedTo } from '../scene.js';
import { recordsOf } from './runs.js';
import { headlineText } from './headline-text.js';

function factsAt(feed: RecordFeed, event: number): RunFacts {
  const shown = new PastView(feed).shownState(stateAt(80, 24, { atEvent: event }), false);
  return factsOf(feed, { ...shown, elapsedMs: shown.cluster.lastRecordAtMs });
}

const effectsOf = (records: readonly TraceRecord[]) =>
  records.flatMap((record) => (record.kind === 'step' ? record.effects : []));

type TrueState = { readonly word: string; readonly value: string; readonly place: string };

/** The state by the checker's certificates and the raw effects. */
function trueStateAt({ timeline }: RecordFeed, event: number, { cluster }: RunFacts): TrueState {
  const effects = effectsOf([...timeline.recordsUntil(event)]);
  if (cluster.protocol === 'broadcast') {
    const lines = effects.map((each) => (each.type === 'chat-log' ? each.from + each.lines.length : 0));
    return { word: `LEARNED ${lines.reduce((most, each) => Math.max(most, each), 0)} of`, value: '', place: '' };
  }
  const isLog = cluster.protocol === 'log';
  const newest = Math.max(0, ...effects.flatMap((each) => (each.type === 'propose' ? each.decree : [])));
  for (let at = isLog ? newest : cluster.decree; at >= (isLog ? 0 : cluster.decree); at--) {
    const value = whyDecided(timeline, event, decreeNumber(at)).certificates[0]?.proposal.value;
    if (value === undefined) continue;
    const isKnown = effects.some((each) => (each.type === 'decide' || each.type === 'chosen') && each.decree === at);
    return {
      word: isKnown ? 'DECIDED' : 'CHOSEN',
      value: isLog ? briefBatchWords(value, storedAsText, 'command') : value,
      place: isLog ? `slot ${at}` : '',
    };
  }
  return { word: 'OPEN', value: '', place: '' };
}

function showsState(row: string, { word, value, place }: TrueState): boolean {
  const [, chip = '', rest = ''] = /^ {2}(.*?)(?: {2}(.*)| )$/.exec(row) ?? [];
  if (!chip.startsWith(word) || (place !== '' && rest.split(' · ')[0] !== place)) return false;
  const pieces = chip.slice(word.length).trim().split('…');
  return value === '' || (pieces.length === 1 ? pieces[0] === value : pieces.every((each) => value.includes(each)));
}

/** Behind WAITING, BLOCKED or NO QUORUM, a row says that a value is chosen exactly if no node knows that yet. */
const keepsState = (row: string, { word }: TrueState): boolean =>
  /(?: | ·) chosen(?:: | · |$)/.test(row) === (word === 'CHOSEN');

/** The values that the records carry, in the forms in which a sentence may name them. */
function valuesIn(records: readonly TraceRecord[]): readonly string[] {
  const values: string[] = [];
  JSON.stringify(records, (key, each: unknown) => {
    if (key === 'values' && Array.isArray(each)) values.push(...each);
    if (['value', 'operation', 'result'].includes(key) && typeof each === 'string') values.push(each);
    return each;
  });
  return values.flatMap((each) => [
    each,
    plainResult(each),
    ...['command', 'value'].map((noun) => briefBatchWords(each, storedAsText, noun)),
  ]);
}

/** The named values that the step does not have. What a proposer wants, or a node has forgotten, came to it earlier. */
function foreignValues(sentence: readonly Span[], step: readonly TraceRecord[], earlier: readonly TraceRecord[]) {
  const ofActors = () => earlier.filter(({ node }) => step.some((each) => each.node === node));
  return sentence.filter(({ text, isValue }, index) => {
    if (isValue !== true) return false;
    const isEarlier = /(?:, not|wants|forgotten its vote for) $/.test(sentence[index - 1]?.text ?? '');
    const matches = (value: string): boolean =>
      text.endsWith('…') ? value.startsWith(text.slice(0, -1)) : value === text;
    return !valuesIn(isEarlier ? ofActors() : step).some(matches);
  });
}

function stepEndingAt(records: readonly TraceRecord[], event: number): readonly TraceRecord[] {
  const finder = new StepFinder();
  for (const record of records.slice(0, event)) finder.fold(record);
  return records.slice(finder.first - 1, event);
}

const sizes = [
  [80, 1],
  [100, 2],
  [160, 1],
] as const;

describe.each(['run', 'run2', 'run3', 'replicas', 'multicast'])('under a random user of %s', (preset) => {
  test('the state is that of the checker, and the values are those of the step', { tags: 'slow' }, async () => {
    const seen = { words: new Set<string>(), values: 0 };
    for (const seed of testSeeds([3])) {
      const untilMs = isFuzzing ? 40_000 : preset.startsWith('run') ? 14_000 : 28_000;
      const all = await recordsOf(preset, { seed, untilMs, requests: 'random' });
      const records = all.slice(0, isFuzzing ? 3_000 : 900);
      const past = feedOf(records);
      const live = feedOf([]);
      let [before, changes] = ['', 0];
      for (const [index, record] of records.entries()) {
        live.addRecords([record]);
        live.flushReorderBuffer();
        const facts = steppedTo(factsOf(live));
        const { state, sentence, place } = headlineOf(facts);
        const stateText = [state.word, ...state.values, place].join();
        const now = `${stateText} ${sentence.map(({ text }) => text).join('')}`;
        const isNewState = !before.startsWith(`${stateText} `);
        const isFirstValue = seen.values === 0 && sentence.some(({ isValue }) => isValue);
        const isSample = now !== before && (isFuzzing || isNewState || isFirstValue || ++changes % 6 === 0);
        before = now;
        if (!isSample) continue;
        const event = index + 1;
        const about = `seed ${seed}, event ${event}: ${now}`;
        const truth = trueStateAt(past, event, facts);
        seen.words.add(truth.word);
        for (const [columns, rows] of sizes) {
          const painted = paintHeadline(headlineOf(facts), columns, rows, unicodeGlyphs).map(stripVTControlCharacters);
          const shows = isStandstill(state) || state.kind === 'waiting' ? keepsState : showsState;
          expect(shows(painted[0] ?? '', truth), `${about}: ${painted[0]} is not ${truth.word}`).toBe(true);
          expect(Math.max(...painted.map(widthOf)), about).toBeLessThanOrEqual(columns);
        }
        expect(headlineText(factsAt(past, event), 160), about).toBe(headlineText(facts, 160));
        if (state.kind === 'waiting' && truth.word !== 'OPEN')
          expect(headlineText({ ...facts, viewedEvent: null }, truth.word === 'CHOSEN' ? 80 : 1_000), about).toContain(
            truth.word.toLowerCase(),
          );
        const explained = newestStepOf(facts).at(-1)?.event ?? event;
        expect(foreignValues(sentence, stepEndingAt(records, explained), records.slice(0, event)), about).toEqual([]);
        seen.values += sentence.filter(({ isValue }) => isValue).length;
      }
    }
    if (!isFuzzing) expect(seen.values).toBeGreaterThan(0);
    if (preset === 'run3' && !isFuzzing) expect([...seen.words].sort()).toEqual(['CHOSEN', 'DECIDED', 'OPEN']);
  });
});

describe('the comparison rejects', () => {
  const chosen = { word: 'CHOSEN', value: '99', place: 'slot 2' };
  test.each([
    ['another state', '  DECIDED 99  slot 2'],
    ['another value', '  CHOSEN 9  slot 2'],
    ['another slot', '  CHOSEN 99  slot 27'],
    ['a row that begins with something else', ' no quorum  CHOSEN 99  slot 2'],
  ])('%s', (_, row) => {
    expect(showsState('  CHOSEN 99  slot 2 · r0 leads', chosen)).toBe(true);
    expect(showsState(row, chosen)).toBe(false);
  });

  test('a badge that hides a chosen value', () => {
    expect(keepsState('  BLOCKED 99  chosen: 99 · no quorum', chosen)).toBe(true);
    expect(keepsState('  BLOCKED 99  no quorum', chosen)).toBe(false);
  });

  test('a value that was wanted earlier, but is not the one that the step votes for', async () => {
    const records = await recordsOf('run3', { untilMs: 5_000 });
    const event =
      1 +
      records.findIndex(
        (each) => each.kind === 'step' && each.input.type === 'message' && each.input.message.type === 'accept',
      );
    const foreign = ['55', '56', '57', '230'].filter(
      (value) =>
        foreignValues([span('a1 votes for '), valueSpan(value)], stepEndingAt(records, event), records).length > 0,
    );
    expect(foreign).toHaveLength(3);
  });
});

const kill = (node: number) => ({ type: 'kill', node: nodeId(node) }) as const;

function rowsOf(records: readonly TraceRecord[], width = 79): readonly string[] {
  const feed = feedOf([]);
  return records.map((record) => {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    return headline(steppedTo(factsOf(feed)), width);
  });
}

test('a value stays chosen when the quorum that chose it has died', async () => {
  const calm = await recordsOf('run3', { untilMs: 5_000 });
  const atMs = (calm[rowsOf(calm).findIndex((row) => row.startsWith('CHOSEN'))]?.atMs ?? 0) + 100;
  const requests = [1, 2].map((node) => [atMs, kill(node)] as const);
  const rowAfter = async (plan: Parameters<typeof recordsOf>[1]['requests'] = []) =>
    rowsOf(await recordsOf('run3', { untilMs: atMs + 1, requests: plan })).at(-1);
  expect(await rowAfter(requests)).toMatch(/^CHOSEN \d+ {2}no quorum: a1 and a2 are down/);
  const rules = [1, 2].map((node) => ({ ...noFault, from: nodeId(node), isHeld: true }));
  const hold = { type: 'faults', rules, groups: [] } as const;
  expect(await rowAfter([...requests, [atMs, hold]])).toMatch(
    /^BLOCKED \d+ {2}chosen: \d+ · no quorum: a1 and a2 are down/,
  );
});

function scenarioTrace(text: string): readonly TraceRecord[] {
  const replay = replayScenario(text, createMachine);
  return replay.ok ? replay.trace : expect.fail(replay.reason);
}

describe('an adoption', () => {
  const rowAfter = (first: string, second: string): string | undefined => {
    const commands = [
      'format 2\ncluster proposers=2 acceptors=3 learners=1 clients=2',
      `propose c6 value=${first} to=p0`,
      ...['c6->p0', 'p0->a2 prepare', 'p0->a3 prepare', 'all promise to=p0', 'p0->a3 accept'].map(
        (each) => `deliver ${each}`,
      ),
      `propose c7 value=${second} to=p1`,
      ...['c7->p1', 'p1->a3 prepare', 'p1->a4 prepare', 'all promise to=p1'].map((each) => `deliver ${each}`),
    ];
    return rowsOf(scenarioTrace(commands.map((each) => `${each}\n----\n`).join('\n'))).at(-1);
  };

  test('names both values and the voter', () => {
    expect(rowAfter('tea', 'milk')).toBe('OPEN  p1 must propose tea, not milk: a3 has voted for tea');
  });

  test('keeps its words, and what tells long values apart', () => {
    const row = rowAfter(`${'grüner-'.repeat(9)}茶`, `${'grüner-'.repeat(9)}乳`);
    expect(row).toMatch(/^OPEN {2}p1 must propose \S+茶, not \S+乳: a3 has voted for \S+茶$/);
  });
});

describe('with acceptors that do not store their promises', () => {
  const trace = scenarioTrace(readFileSync('gallery/forgets-promise.txt', 'utf8'));
  const feed = feedOf(trace);
  const rowAfter = (isSought: (record: TraceRecord) => boolean): string =>
    headline(factsAt(feed, trace.findIndex(isSought) + 1));

  test('the step that breaks the rule has the violation', () => {
    const row = rowAfter(
      (each) => each.kind === 'step' && each.input.type === 'message' && each.input.message.type === 'prepare',
    );
    expect(row).toMatch(/^VIOLATED {2}a2 promises ballot 1\.p0/);
  });

  test('a later restart says what is forgotten, also after the node is told its role', () => {
    const firstVote = trace.findIndex(
      (each) => each.kind === 'step' && each.input.type === 'message' && each.input.message.type === 'accept',
    );
    const restart = rowAfter((each) => each.kind === 'step' && each.input.type === 'boot' && each.incarnation > 1);
    expect(restart).toBe('VIOLATED  a3 restarted and forgot that it promised ballot 1.p1');
    const row = headline(factsAt(feed, firstVote));
    expect(row).toBe('VIOLATED  earlier · a3 restarts, and has forgotten its promise for 1.p1');
  });

  test('a step with several violations has the first', () => {
    const lastPromise = trace.findLastIndex(
      (each) => each.kind === 'step' && each.input.type === 'message' && each.input.message.type === 'prepare',
    );
    expect(headline(factsAt(feed, lastPromise + 1))).toMatch(/^VIOLATED {2}a3 promises ballot 1\.p1/);
  });

  test('a step has its own violation, though an earlier step is among its evidence', () => {
    const lowVote = trace.findIndex(
      (each) =>
        each.kind === 'step' &&
        each.node === 3 &&
        each.input.type === 'message' &&
        each.input.message.type === 'accept',
    );
    expect(headline(factsAt(feed, lowVote + 1))).toMatch(/^VIOLATED {2}a3 accepts x in ballot 1\.p0, although/);
  });

  test('the end names both values', () => {
    expect(headline(factsOf(feed))).toMatch(/^TWO VALUES x y /);
  });
});

test('a node that restarts with its disk has forgotten nothing', async () => {
  const restart = { type: 'restart', node: nodeId(1), wipe: false } as const;
  for (const preset of ['run3', 'replicas']) {
    const rows = rowsOf(await recordsOf(preset, { untilMs: 9_001, requests: [[9_000, restart]] }), 200);
    expect(rows.findLast((row) => row.includes('restarts'))).toMatch(/\d restarts(?: ·|$)/);
  }
});

test.each(['decisions', 'counters'])('at the trace level %s, nothing is called open or chosen', async (level) => {
  const rows = rowsOf(await recordsOf('replicas', { untilMs: 8_000, overrides: [`trace=${level}`] }));
  expect(rows.filter((row) => /^(?:OPEN|CHOSEN)/.test(row))).toEqual([]);
});

test('with a gap in the trace, a decree is not called open', async () => {
  const facts = factsOf(feedOf(await recordsOf('run3', { untilMs: 1_500 })));
  const verdict = { ...facts.verdict, unknown: ['records of a2 are missing'] };
  expect(headline(facts)).toMatch(/^OPEN /);
  expect(headline({ ...facts, verdict })).toBe('NO DECISION SEEN  unknown: records of a2 are missing');
});
