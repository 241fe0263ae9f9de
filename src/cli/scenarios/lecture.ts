/**
 * Lectures. A lecture is a series of steps. Each step shows one moment of a simulated run, with a text about this
 * moment. The runs are deterministic and are simulated in advance, so the lecture is the same on every machine.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { createMachine } from '../../paxos/machine.js';
import { loadPreset } from '../../preset/load.js';
import type { TraceRecord } from '../../schema/trace.js';
import { seedRunners } from '../../sim/seeds/run-seed.js';
import { replayScenario } from '../../sim/scenario/replay.js';
import { endRecordOf } from '../../sim/scenario/verdict.js';
import { findMoment, momentExamples } from '../../views/diagram/moments.js';
import { formatList } from '../../views/words/words.js';
import { replayBrokenVersion } from './broken-version.js';
import type { Installation } from '../basics/installation.js';
import { findBug } from '../basics/quirk-words.js';
import { locateScenario, readScenarioText } from './shipped-scenarios.js';
import { defaultSeed } from '../basics/run-options.js';

export type Lecture = { readonly title: string; readonly steps: readonly LectureStep[] };

export type LectureStep = {
  readonly records: readonly TraceRecord[];
  /** Number of the last event that the step shows. */
  readonly event: number;
  readonly text: string;
};

export type LectureResult =
  { readonly ok: true; readonly lecture: Lecture } | { readonly ok: false; readonly reason: string };

/** Loads a lecture: a shipped one by its name, or a file. */
export async function readLecture(name: string, installation: Installation): Promise<LectureResult> {
  const shipped = path.join(installation.lecturesFolder, `${name}.txt`);
  const isShipped = /^[\w-]+$/.test(name) && existsSync(shipped);
  const read = await readScenarioText(isShipped ? shipped : name);
  if (read.ok) return playLecture(read.text, name, installation);
  const names = (await listShippedLectures(installation)).map((lecture) => lecture.name);
  const hint = read.isAbsent ? `; the built-in lectures are ${formatList(names)}` : '';
  return { ok: false, reason: `${name}: ${read.reason}${hint}` };
}

export async function listShippedLectures({
  lecturesFolder,
}: Installation): Promise<readonly { readonly name: string; readonly title: string }[]> {
  return Promise.all(
    (await readdir(lecturesFolder)).map(async (file) => ({
      name: path.basename(file, '.txt'),
      title: titleOf(await readFile(path.join(lecturesFolder, file), 'utf8'), file),
    })),
  );
}

/** The title is the first comment. A lecture without comments is named after its file. */
const titleOf = (text: string, file: string): string => /^#+ *(.*)$/m.exec(text)?.[1] ?? file;

type Paragraph = { readonly line: number; readonly lines: readonly string[] };

/** Parses a lecture and simulates its runs. `file` is the name for error messages. */
async function playLecture(text: string, file: string, installation: Installation): Promise<LectureResult> {
  const title = titleOf(text, file);
  const steps: LectureStep[] = [];
  let records: readonly TraceRecord[] | null = null;
  for (const { line, lines } of paragraphsOf(text)) {
    const refuse = (reason: string): LectureResult => ({ ok: false, reason: `${file}:${line}: ${reason}` });
    const [first = '', ...others] = lines;
    const [, run] = /^run +(.+)$/.exec(first) ?? [];
    if (run !== undefined) {
      const played = await playRun(run, others, title, installation);
      if (typeof played === 'string') return refuse(played);
      records = played;
      continue;
    }
    const [, moment] = /^until +(.+)$/.exec(first) ?? [];
    if (moment === undefined) return refuse(`expected a line such as "run duel" or "until 2.0s", found "${first}"`);
    if (records === null) return refuse('this "until" line needs a "run" line above it, such as "run duel"');
    const last = steps.at(-1);
    const event = findMoment(records, moment, last?.records === records ? last.event : 0);
    if (event === null || event > records.length) {
      return refuse(`"until ${moment}" matches nothing in the rest of the run. After "until", write ${momentExamples}`);
    }
    steps.push({ records, event, text: others.join(' ') });
  }
  if (steps.length === 0)
    return {
      ok: false,
      reason: `${file}: the lecture has no steps; a step begins with a line such as "until 2.0s"`,
    };
  return { ok: true, lecture: { title, steps } };
}

/** Splits the text into paragraphs. Lines with # are comments. */
function paragraphsOf(text: string): readonly Paragraph[] {
  const paragraphs: { readonly line: number; readonly lines: string[] }[] = [];
  let isOpen = false;
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.trim();
    if (line.startsWith('#')) continue;
    if (line !== '' && !isOpen) paragraphs.push({ line: index + 1, lines: [] });
    isOpen = line !== '';
    if (isOpen) paragraphs.at(-1)?.lines.push(line);
  }
  return paragraphs;
}

/** Simulates a preset, a scenario or a broken version of Paxos. Returns the records, or the reason for failing. */
async function playRun(
  name: string,
  settings: readonly string[],
  title: string,
  installation: Installation,
): Promise<readonly TraceRecord[] | string> {
  const bug = findBug(name);
  if (bug !== undefined) return (await replayBrokenVersion(bug, installation)).trace;
  const { file, isShipped } = await locateScenario(name, installation.scenariosFolder);
  if (isShipped || file.endsWith('.txt')) {
    const read = await readScenarioText(file);
    if (!read.ok) return `${file}: ${read.reason}`;
    const replay = replayScenario(read.text, createMachine, 'outdated');
    if (!replay.ok) return `${file}:${replay.line}: ${replay.reason}`;
    // Give the run the lecture's title, since a scenario's trace has no title of its own.
    return [...replay.trace, endRecordOf(replay.trace)].map((record) =>
      record.kind === 'run' ? { ...record, preset: { ...record.preset, name: 'lecture', title } } : record,
    );
  }
  const overrides = settings.map((line) => line.replace(/: */, '='));
  const loaded = await loadPreset(name, { ...installation, overrides, seed: defaultSeed });
  if (!loaded.ok) return loaded.reason;
  const { preset } = loaded;
  const records: TraceRecord[] = [];
  const untilMs = Math.max(0, ...preset.events.map(({ atMs }) => atMs)) + afterLastFaultMs;
  const onRecord = (record: TraceRecord): void => void records.push(record);
  seedRunners.plain({ preset, seed: preset.seed, createMachine, onRecord, untilMs });
  return records;
}

/** A lecture's simulation continues for this long after the last scheduled fault, so that the cluster can recover. */
const afterLastFaultMs = 5_000;
