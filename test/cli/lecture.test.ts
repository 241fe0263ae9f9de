/** Lectures: the shipped ones play to their end, mistakes in a lecture are reported, and the files are written. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { installationAt } from '../../src/cli/on-computer.js';
import { shippedLectureNames } from '../../src/cli/basics/installation.js';
import { readLecture } from '../../src/cli/scenarios/lecture.js';
import { writeFigures, writeHandout } from '../../src/cli/play/lecture-files.js';
import { judgeEndedTrace } from '../../src/sim/scenario/verdict.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { runHere } from './run-here.js';

const installation = installationAt(pathToFileURL(path.join(import.meta.dirname, '../../src/main.tsx')).href);
const folder = mkdtempSync(path.join(tmpdir(), 'lecture-'));
afterAll(() => rmSync(folder, { recursive: true }));

const lectures = shippedLectureNames(installation);

/** For each lecture step, the events that its text discusses. The step's figure must show these events. */
const wordsByStep: { readonly [lecture: string]: { readonly [step: number]: RegExp } } = {
  duel: { 1: /request left.*request right/s, 3: />prepare 1.p1/, 4: />rejected 1.p0/ },
  disk: {
    3: /a3<.*?class="state"[^>]*>no promise<.*forgot that it promised ballot 1.p1/s,
    5: /VIOLATED agreement/,
    7: /finds on its disk its promise for ballot 1.p1/,
    8: />accept 1.p0.*>rejected 1.p0/s,
  },
  takeover: { 3: />killed/, 4: />pre-vote/, 5: />prepare 2.r2/, 6: />promise 2.r2/, 8: /no-op/, 13: /put a y/ },
  leader: {
    1: />leads with ballot 1.r0/,
    2: />gets ok/,
    3: />down<.*>killed/s,
    5: />promise 2.r2/,
    7: />redirect.*>client-request.*>client-reply ok/s,
    8: />answer to the heartbeat.*>client-reply Barbie/s,
  },
};

test.each(lectures)('%s plays to its end, and has a figure for each step', { tags: 'slow' }, async (name) => {
  const played = await readLecture(name, installation);
  if (!played.ok) expect.fail(played.reason);
  const { steps } = played.lecture;
  expect(steps.length).toBeGreaterThan(5);
  // The page of a run shows the verdict on all of it, also on what follows the last step.
  for (const records of new Set(steps.map((step) => step.records)))
    expect(judgeEndedTrace(records).unknown).toEqual([]);
  // The text of a step must fit into four rows of a terminal with 100 columns.
  expect(steps.filter(({ paragraphs }) => paragraphs.join(' ').length > 400)).toEqual([]);
  const slides = path.join(folder, name, 'slides');
  expect(await writeFigures(slides, played.lecture)).toBeNull();
  const figures = readdirSync(slides);
  expect(figures).toHaveLength(steps.length);
  const texts = figures.map((file) => readFileSync(path.join(slides, file), 'utf8'));
  for (const text of texts) {
    expect(text).toMatch(/^<svg xmlns="[^"]+" viewBox="0 0 1600 900"/);
    expect(text).not.toMatch(/…|left out/);
  }
  for (const [step, words] of Object.entries(wordsByStep[name] ?? {})) expect(texts[Number(step) - 1]).toMatch(words);
  const columns = texts.map((text) => text.match(/<line x1="[\d.]+" x2="[\d.]+" y1="142"/g)?.join());
  expect(new Set(columns).size).toBe(new Set(steps.map(({ records }) => records)).size);
  expect(JSON.stringify(steps.map(({ records }) => records[0]))).not.toContain('A scenario');
});

test.each([
  ['until 1.p0\nText.', 'x.txt:1: this "until" line needs a "run" line above it, such as "run duel"'],
  ['run nowhere\n\nuntil 1s\nText.', /^x.txt:1: .*nowhere/],
  ['run case-1\n\nuntil the moon rises\nText.', /^x.txt:3: "until the moon rises" matches nothing in the rest of/],
  ['run case-1\n\nThen this.', 'x.txt:3: expected a line such as "run duel" or "until 2.0s", found "Then this."'],
  ['run case-1', /has no steps/],
  ['run case-1\n\nuntil 1.Amy\nText.\n\nuntill 2s\nText.', /^x.txt:6: expected a line such as/],
  [
    'format 2\nrun case-1\n\nuntil Amy has a quorum\nText.',
    /^x.txt:4: "Amy has a quorum" is not a moment.* promises, /,
  ],
  ['format 2\nrun case-1\n\nuntil 1.Amy\nAmy waits\nuntil Ben answers.', /^x.txt:6: .* indent it$/],
  ['format 3\nrun case-1', /^x.txt:1: this file has format 3/],
  ['run simulation\n\nuntil 1s\nStep.\n\n'.repeat(200), /^x.txt:251: a lecture can have 50 runs, and this one has 200/],
  [`run run\n${'\nuntil event 9\n'.repeat(1_001)}`, /^x.txt:2003: a lecture can have 1,000 steps/],
])('refuses %j', async (text, reason) => {
  const file = path.join(folder, 'x.txt');
  writeFileSync(file, text);
  const played = await readLecture(file, installation);
  if (played.ok) expect.fail('expected a refusal');
  expect(played.reason.replace(file, 'x.txt')).toEqual(
    typeof reason === 'string' ? reason : expect.stringMatching(reason),
  );
});

test.each([
  ['its title', '# Café\nrun run3\nuntil chosen\nOne.', 1],
  ['a title that looks like a comment', '# #paxos café\nrun run3\nuntil chosen\nOne.', 1],
  ['a title below the text', 'run run3\nuntil chosen\n#1 rule.\n# Café', 4],
  ['text that begins with #1', '# Talk\nrun run3\nuntil chosen\n#1 is café', 4],
  ['comments', '# Talk\n#1 café\nrun run3\nuntil chosen\n# café\nOne.', null],
])('a lecture with Latin-1 in %s', async (_, text, line) => {
  const file = path.join(folder, 'latin.txt');
  writeFileSync(file, text, 'latin1');
  const result = line === null ? { ok: true } : { reason: expect.stringContaining(`txt:${line}: expected UTF-8`) };
  expect(await readLecture(file, installation)).toMatchObject(result);
});

async function lectureOf(text: string) {
  const file = path.join(folder, 'mine.txt');
  writeFileSync(file, text);
  const played = await readLecture(file, installation);
  if (!played.ok) expect.fail(played.reason);
  return played.lecture;
}

test.each([
  ['no blank line between steps', 'until 1.Amy\nOne.\nuntil learns\nTwo.', [['One.'], ['Two.']], 1],
  ['text that begins with #1', 'until 1.Amy\n#1 rule.\n# A comment.', [['#1 rule.']], 0],
  ['no-break spaces', 'until\u00a0 Amy\u00a0prepares\nOne\u00a0step.', [['One step.']], 0],
  ['two paragraphs', 'until 1.Amy\nOne.\n\nWho is next?', [['One.', 'Who is next?']], 0],
  [
    'text that wraps before "until"',
    'until 1.Amy\nAmy waits\nuntil everybody\nsays so.',
    [['Amy waits until everybody says so.']],
    1,
  ],
  ['indented text', 'until 1.Amy\nAmy waits\n until learns', [['Amy waits until learns']], 0],
  ['a setting that a scenario cannot take', 'seed: 3\n\nuntil 1.Amy\nOne.', [['One.']], 1],
])('nothing vanishes from a lecture with %s', async (_case, text, paragraphs, noteCount) => {
  const { steps, notes } = await lectureOf(`run case-1\n${text}`);
  expect(steps.map((step) => step.paragraphs)).toEqual(paragraphs);
  expect(notes).toHaveLength(noteCount);
});

test('a preset is found beside the lecture', async () => {
  const preset =
    'title: Own\nteaches: Mine.\nnodes: { proposers: 1, acceptors: 3, learners: 1 }\nclients: [{ value: 55 }]';
  writeFileSync(path.join(folder, 'own.yaml'), preset);
  const { steps } = await lectureOf('run ./own.yaml\n\nuntil 55 is CHOSEN\nChosen.');
  expect(steps[0]?.records[0]).toMatchObject({ preset: { title: 'Own' } });
});

test('the figures of a hundred steps sort in the order of the steps', async () => {
  const figures = path.join(folder, 'many');
  await writeFigures(figures, await lectureOf(`run case-1\n\n${'until event 2\nStep.\n\n'.repeat(100)}`));
  expect(readdirSync(figures).sort().slice(98)).toEqual(['step-099.svg', 'step-100.svg']);
});

test('a figure does not count a skipped slot as executed', async () => {
  const figures = path.join(folder, 'hole');
  await writeFigures(figures, await lectureOf('run applies-over-holes\n\nuntil event 84\nA hole.'));
  const [file = ''] = readdirSync(figures);
  const states = readFileSync(path.join(figures, file), 'utf8').match(/(?<=class="state"[^>]*>)[^<]*executed[^<]*/g);
  expect(states).toEqual(['slot 1 executed last', 'slot 1 executed last']);
});

test('a page of the handout has the text of every step', async () => {
  const pagePath = path.join(folder, 'page.html');
  writeFileSync(pagePath, '/*DATA*/');
  const lecture = await lectureOf('run case-1\n\nuntil event 30\nOne.\n\nrun case-2\n\nuntil event 40\nTwo.');
  await writeHandout(path.join(folder, 'pages'), lecture, { ...installation, pagePath });
  const packed = Buffer.from(readFileSync(path.join(folder, 'pages/run-2.html'), 'utf8'), 'base64');
  expect(JSON.parse(gunzipSync(packed).toString().split('\n')[0] ?? '').lecture).toEqual({
    page: 'run-2.html',
    steps: [
      { page: 'run-1.html', event: 30, paragraphs: ['One.'] },
      { page: 'run-2.html', event: 40, paragraphs: ['Two.'] },
    ],
  });
});

test('the run of a preset records the pace at which it was simulated', async () => {
  const played = await readLecture('leader', installation);
  if (!played.ok) expect.fail(played.reason);
  expect(played.lecture.steps[0]?.records[0]).toMatchObject({ preset: { pace: 'full' } });
});

test('without a name, the command lists the lectures', async () => {
  const { code, stdout } = await runHere('lecture');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^disk +A disk that forgets\nduel +Two proposers in a duel\nleader +A leader that dies\n/);
});

test('the step that starts a pre-vote says only once that the leader is silent', async () => {
  const played = await readLecture('leader', installation);
  const step = played.ok ? played.lecture.steps[3] : undefined;
  const log = createEventLog(1_000);
  for (const record of step?.records.slice(0, step.event) ?? []) log.fold(record);
  const lines = log.lines.filter(({ event, level }) => event === step?.event && level !== 'debug');
  expect(lines.map(({ text }) => text)).toEqual([expect.stringMatching(/^has not heard from a leader/)]);
});

test('in the lecture "disk", both proposers have a ballot from the second step on', async () => {
  const played = await readLecture('disk', installation);
  if (!played.ok) expect.fail(played.reason);
  for (const { records, event } of played.lecture.steps.slice(1)) {
    const cluster = createClusterView();
    for (const record of records.slice(0, event)) cluster.fold(record);
    const proposers = [...cluster.nodes.values()].filter(({ roles }) => roles.includes('proposer'));
    expect(proposers.map(({ ballot }) => ballot?.round)).toEqual([1, 1]);
  }
});

test('the error for an unknown name lists the existing lectures', async () => {
  expect(await readLecture('nobody', installation)).toMatchObject({
    reason: expect.stringMatching(/disk, duel, leader and takeover$/),
  });
});
