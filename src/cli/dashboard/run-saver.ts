/**
 * Saves the dashboard's current run as a recording, scenario, preset, diagram or web page. Never replaces an existing
 * file.
 */
import { pushAll } from '../../collections/long-lists.js';
import path from 'node:path';
import { createMachine } from '../../protocols/machines.js';
import { chartSvgOf } from '../../recording/chart-svg.js';
import { periodCsvOf } from '../../views/charts/period-csv.js';
import {
  createCutOffRecord,
  createSavedRecord,
  type RecordedPart,
  type RunStartRecord,
  type TraceRecord,
} from '../../schema/trace.js';
import type { NewFile } from '../../system/save-place.js';
import { scenarioText } from '../../sim/shrink/script.js';
import type { HomeTarget } from '../../tui/state/menu.js';
import { finishFile, type RunSaver } from '../../tui/run-saver.js';
import type { SaveRequest } from '../../tui/state/state.js';
import { formatQuantity, formatSeconds, formatThousands } from '../../views/words/words.js';
import { savedDiagram } from './saved-diagram.js';
import type { Installation } from '../basics/installation.js';
import { pageRecordsMax, runPageText } from '../output/export-page.js';
import { recordingChunks } from '../output/record-file.js';
import { ownCommand } from '../../system/own-command.js';
import { recordedPartText } from '../../views/words/missed-records.js';
import { savePlayedPreset } from './played-preset.js';

const fileExtensions: { readonly [what in SaveRequest['what']]: string } = {
  recording: 'ndjson',
  scenario: 'txt',
  preset: 'yaml',
  text: 'txt',
  svg: 'svg',
  chart: 'svg',
  csv: 'csv',
  mermaid: 'mmd',
  shiviz: 'log',
  html: 'html',
};

const nothingToSave = { isSaved: false, text: 'There is nothing to save yet.' };

type ExportResult = { readonly text: string; readonly note: string } | { readonly problem: string };

/** Creates the function that saves a run. `runOverridesOf` returns the preset settings that the user changed. */
export function createRunSaver(
  installation: Installation,
  runOverridesOf: (to: HomeTarget) => readonly string[] = () => [],
): RunSaver {
  return async ({ what, file }, run) => {
    const [first] = run.records;
    if (first?.kind !== 'run') return nothingToSave;
    const name = path.basename(first.preset.name).replace(/[^\w.-]+/g, '-');
    const stamp = new Date().toISOString().slice(0, 19).replace(/[:.]/g, '-');
    const fileName = file ?? `${name}-${stamp}.${fileExtensions[what]}`;
    const createFile = (): NewFile => installation.savePlace(fileName);
    if (what === 'recording') return saveRecording(createFile, run.readAllRecords);
    if (what === 'html') return savePage(createFile, run.readAllRecords, installation);
    if (what === 'csv') {
      const csv = run.charts && periodCsvOf(run.charts.series, run.charts.atMs);
      if (!csv) return nothingToSave;
      return finishFile(createFile(), csv.text, ['the table', ...csv.warnings.map((each) => `(${each})`)].join(' '));
    }
    if (what === 'chart') {
      const svg = run.charts && chartSvgOf(run.charts.series, run.charts.atMs);
      return svg ? finishFile(createFile(), svg, 'the charts') : nothingToSave;
    }
    if (what === 'preset') {
      const changes = run.openedTarget === null ? [] : runOverridesOf(run.openedTarget);
      return savePlayedPreset(run, { installation, changes, fileName });
    }
    const made =
      what === 'scenario'
        ? await exportScenario(first, run.records)
        : savedDiagram(what, first, run.records, run.diagramPart);
    if ('problem' in made) return { isSaved: false, text: made.problem };
    return finishFile(createFile(), made.text, made.note);
  };
}

type RecordSource = Parameters<RunSaver>[1]['readAllRecords'];

/** `part` is set if the records stop at the end of a recording that the run has outlived. */
type ReadRecords = { readonly count: number; readonly part: RecordedPart | null };

/** Gives a run that still goes on an end record, which tells the saved file from one that was cut short. */
async function readWithEnd(
  readAllRecords: RecordSource,
  take: (records: readonly TraceRecord[]) => void,
  countMax?: number,
): Promise<ReadRecords> {
  let count = 0;
  let sequence = 0;
  let atMs = 0;
  let isOver = false;
  let recorded = null as RecordedPart | null;
  await readAllRecords((records) => {
    for (const record of records) {
      if (record.node === null) sequence = record.sequence + 1;
      atMs = Math.max(atMs, record.atMs);
      isOver ||= record.kind === 'end';
    }
    count += records.length;
    if (records[0]?.kind !== 'run') return take(records);
    const { recordedPart = null, ...run } = records[0];
    recorded = recordedPart;
    return take([run, ...records.slice(1)]);
  }, countMax);
  if (isOver || count === 0) return { count, part: null };
  const part = recorded?.records === count ? recorded : null;
  take([
    part === null ? createSavedRecord(sequence, atMs) : createCutOffRecord(recordedPartText(part), sequence, atMs),
  ]);
  return { count: count + 1, part };
}

/** Comes before the file's path, which may be too long for the screen. */
const partWords = (part: RecordedPart): string =>
  `only the first ${formatSeconds(part.untilMs)} s, where the recording ends,`;

const pastIsGone = {
  isSaved: false,
  text: 'Nothing was saved: the recording of this run is gone. To keep a run, start it with --record FILE.',
};

/** Writes a recording. Records are written as they are read, since a recording may be larger than the memory. */
async function saveRecording(createFile: () => NewFile, readAllRecords: RecordSource): ReturnType<RunSaver> {
  let file = null as NewFile | null;
  const { count, part } = await readWithEnd(readAllRecords, (records) => {
    file ??= createFile();
    for (const lines of recordingChunks(records)) file.append(lines);
  });
  if (file === null) return pastIsGone;
  return finishFile(file, '', part === null ? formatQuantity(count, 'record') : partWords(part));
}

/** Writes the whole run as a web page. */
async function savePage(
  createFile: () => NewFile,
  readAllRecords: RecordSource,
  installation: Installation,
): ReturnType<RunSaver> {
  const records: TraceRecord[] = [];
  const { count, part } = await readWithEnd(readAllRecords, (batch) => pushAll(records, batch), pageRecordsMax + 1);
  if (count === 0) return pastIsGone;
  const page = runPageText(records, { fromMs: 0, toMs: Number.POSITIVE_INFINITY }, installation);
  if (!page.ok) {
    return {
      isSaved: false,
      text:
        `This run is too long for a web page (over ${formatThousands(pageRecordsMax)} events). ` +
        `Save it with :record. To export the part that fits, run "${ownCommand} export" with ${page.fittingPart}.`,
    };
  }
  return finishFile(createFile(), page.text, `${part === null ? 'the run' : partWords(part)} as a web page`);
}

/**
 * Converts a run to a scenario: a script of commands that repeats the nodes' steps. This works only for single-decree
 * Paxos, not for a replicated log or a broadcast.
 */
async function exportScenario({ preset }: RunStartRecord, records: readonly TraceRecord[]): Promise<ExportResult> {
  const { labOf } = await import('../../protocols/labs.js');
  const script = labOf(preset.configuration).shrinker?.wholeScriptOf?.(records, preset);
  if (script === undefined) {
    return {
      problem: 'Only single-decree runs can become scenarios. Save this run with :record.',
    };
  }
  try {
    const comment = `The steps come from a run of the preset "${preset.name}" with seed ${preset.seed}.`;
    const text = scenarioText(script, [comment], createMachine);
    return { text, note: formatQuantity(script.commands.length, 'command') };
  } catch {
    // The commands could not be replayed. Real processes may fire their timers in an order that a scenario cannot
    // repeat.
    return {
      problem: 'This run cannot be saved as a scenario. Save it with :record.',
    };
  }
}
