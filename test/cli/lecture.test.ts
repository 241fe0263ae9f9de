/** Lectures: the shipped ones play to their end, mistakes in a lecture are reported, and the files are written. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { installationAt } from '../../src/cli/basics/installation.js';
import { readLecture } from '../../src/cli/scenarios/lecture.js';
import { writeFigures } from '../../src/cli/play/lecture-files.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { runHere } from './run-here.js';

const installation = installationAt(pathToFileURL(path.join(import.meta.dirname, '../../src/main.tsx')).href);
const folder = mkdtempSync(path.join(tmpdir(), 'lecture-'));
afterAll(() => rmSync(folder, { recursive: true }));

const lectures = readdirSync(installation.lecturesFolder).map((file) => path.basename(file, '.txt'));

/** For each lecture step, the events that its text discusses. The step's figure must show these events. */
const wordsByStep: { readonly [lecture: string]: { readonly [step: number]: RegExp } } = {
  duel: { 1: /request left.*request right/s, 3: />prepare 1.p1/, 4: />rejected 1.p0/ },
  disk: {
    3: /restarts\. Its disk holds nothing/,
    5: /VIOLATED agreement/,
    7: /restarts\. Its disk holds its promise for ballot 1.p1/,
    8: />accept 1.p0.*>rejected 1.p0/s,
  },
  leader: {
    1: />leads with ballot 1.r0/,
    2: />gets ok/,
    3: />down<.*>killed/s,
    5: />promise 2.r2/,
    7: />redirect.*>client-request.*>client-reply ok/s,
    8: />answer to the heartbeat.*>client-reply Barbie/s,
  },
};

test.each(lectures)('%s plays to its end, and has a figure for each step', async (name) => {
  const played = await readLecture(name, installation);
  if (!played.ok) expect.fail(played.reason);
  const { steps } = played.lecture;
  expect(steps.length).toBeGreaterThan(5);
  // The text of a step must fit into four rows of a terminal with 100 columns.
  expect(steps.filter(({ text }) => text.length > 400)).toEqual([]);
  expect(await writeFigures(path.join(folder, name), played.lecture)).toBeNull();
  const figures = readdirSync(path.join(folder, name));
  expect(figures).toHaveLength(steps.length);
  const texts = figures.map((file) => readFileSync(path.join(folder, name, file), 'utf8'));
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
])('refuses %j', async (text, reason) => {
  const file = path.join(folder, 'x.txt');
  writeFileSync(file, text);
  const played = await readLecture(file, installation);
  if (played.ok) expect.fail('expected a refusal');
  expect(played.reason.replace(file, 'x.txt')).toEqual(
    typeof reason === 'string' ? reason : expect.stringMatching(reason),
  );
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
    reason: expect.stringMatching(/disk, duel and leader$/),
  });
});
