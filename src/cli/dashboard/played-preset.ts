/** `:save preset`: adds what the user has done to the run's own preset, as timed entries. */
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Document, isSeq, parseDocument } from 'yaml';
import { getOrAdd } from '../../collections/update.js';
import type { PaceName } from '../../faults/pace.js';
import { labelOf } from '../../paxos/configuration.js';
import { hasPresetExtension, recogniseFile } from '../../preset/foreign/file-kind.js';
import { loadPreset, presetForMissingScript, presetNames } from '../../preset/load.js';
import { applyOverrides } from '../../preset/overrides.js';
import { durationMaxMs } from '../../preset/shapes/quantities.js';
import { isPlannable, timedFaultsOf } from '../../preset/write-faults.js';
import { customApp } from '../../protocols/log/core/apps/custom.js';
import { protocolOf } from '../../protocols/layouts.js';
import { createMachine } from '../../protocols/machines.js';
import { loadEndsOf } from '../../schema/planned-requests.js';
import type { Preset } from '../../schema/preset.js';
import { runPreset } from '../../sim/seeds/run-seed.js';
import { ownCommand } from '../../system/own-command.js';
import type { NewFile } from '../../system/save-place.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { finishFile, type RunSaver, type UserRequest } from '../../tui/run-saver.js';
import { createPresetClock } from '../../views/trace/preset-clock.js';
import { RunningTime } from '../../views/trace/running-time.js';
import { formatList, formatQuantity, shellQuoted } from '../../views/words/words.js';
import type { Installation } from '../basics/installation.js';
import { isProtocolFile } from '../basics/run-options.js';
import { workingFolder } from '../../system/working-folder.js';

type PlayedRun = Parameters<RunSaver>[1];

/** `changes` are the settings that the user has overridden. */
type SaveOptions = {
  readonly installation: Installation;
  readonly changes: readonly string[];
  readonly fileName: string;
};

type PlayedEntries = {
  readonly entries: ReturnType<typeof timedFaultsOf>;
  readonly pace: PaceName;
  /** These two count the user's actions. A late one came after the latest time that a preset can name. */
  readonly keptCount: number;
  readonly lateCount: number;
};

const playedTitleSuffix = ', as played';
const playedLesson = 'This run repeats the faults and requests that were saved from the dashboard.';

const notSaved = (text: string): Awaited<ReturnType<RunSaver>> => ({ isSaved: false, text });

const notFromPreset = notSaved('Only a run that you opened from a preset can be saved as a preset.');

export async function savePlayedPreset(
  run: PlayedRun,
  { installation, changes, fileName }: SaveOptions,
): ReturnType<RunSaver> {
  const { openedTarget, userRequests } = run;
  const [first] = run.records;
  if (openedTarget?.type !== 'preset' || first?.kind !== 'run') return notFromPreset;
  const name = presetForMissingScript(openedTarget.name);
  if (isProtocolFile(name)) return notSaved('A preset cannot name a protocol file. Save this run with :record.');
  const { presetsFolder, putInAddress } = installation;
  const source = (await presetNames(presetsFolder)).includes(name) ? path.join(presetsFolder, `${name}.yaml`) : name;
  const read = readUserFile(source, fileBytesMax.scenario);
  if (!read.ok) return notSaved(`${source}: ${read.reason}.`);
  if (recogniseFile(source, read.text).kind !== 'yaml') return notFromPreset;
  // The file may have been edited since the run began.
  const loaded = await loadPreset(name, { presetsFolder, overrides: changes });
  if (!loaded.ok) return notSaved(`Correct the preset, and save again: ${loaded.reason.replaceAll('\n', '; ')}`);
  const { preset } = first;
  const played = playedEntriesOf(run, preset);
  const { entries, pace } = played;
  const leftOut = leftOutText(userRequests, preset, played);
  if (entries.length === 0 && played.lateCount > 0)
    return notSaved(`Nothing was saved.${leftOut} Save this run with :record.`);
  if (entries.length === 0)
    return notSaved(`There is nothing to save yet. Propose a value, kill a node or cut a link first.${leftOut}`);

  const document = parseDocument(read.text.toWellFormed());
  writeOverrides(document, changes);
  // These were written for the run without the user's actions.
  document.delete('captions');
  document.set('teaches', playedLesson);
  if (!document.has('faults')) document.set('faults', document.createNode([]));
  for (const entry of entries) document.addIn(['faults'], document.createNode(entry, { flow: true }));
  const faults = document.get('faults');
  if (isSeq(faults)) faults.flow = false;
  const { title } = loaded.preset;
  document.set('title', title.endsWith(playedTitleSuffix) ? title : `${title}${playedTitleSuffix}`);
  // At another pace, the entries would meet other messages.
  document.set('pace', pace);
  if (pace !== 'full' || document.has('headless')) document.set('headless', pace);
  document.set('seed', preset.seed);
  const settings = [
    ...changes.filter((each) => !/^\s*(?:faults|captions)\b/.test(each)),
    `faults=${JSON.stringify(faults)}`,
  ];
  if (preset.expect.outcome === 'undecided') {
    const planned = await loadPreset(name, { presetsFolder, overrides: settings });
    if (planned.ok && missesOutcome(planned.preset, preset.seed)) {
      const outcome = protocolOf(preset.configuration) === 'broadcast' ? 'learned' : 'decided';
      document.setIn(['expect', 'outcome'], outcome);
      settings.push(`expect.outcome=${outcome}`);
    }
  }

  const text = document.toString({ lineWidth: 0 });
  if (isProtocolFile(fileName) || recogniseFile(fileName, text).kind !== 'yaml')
    return notSaved(`"${fileName}" would not open as a preset. Choose a name that ends in .yaml.`);
  // The home screen finds presets by their extension.
  const file = installation.savePlace(hasPresetExtension(fileName) ? fileName : `${fileName}.yaml`);
  const copy = withMovedSchema(text, { source, target: putInAddress === undefined ? file.location : null });
  const count = formatQuantity(played.keptCount, 'action');
  const saved = finishFile(file, copy, count);
  if (!saved.isSaved) return saved;
  if (putInAddress === undefined) {
    const shellCommand = commandOf(file, preset, openedTarget.isSimulated);
    return { isSaved: true, text: `Saved ${count}.${leftOut} Run the file with:`, shellCommand };
  }
  const words = [name, '--seed', String(preset.seed), '--pace', pace, ...settings.flatMap((each) => ['--set', each])];
  const problem = putInAddress(words);
  const link =
    problem === null
      ? "This page's address is now a link that plays the run."
      : `${problem}; run the file in a terminal with "paxos-tui FILE --sim".`;
  return { isSaved: true, text: `${saved.text} ${link}${leftOut}` };
}

/** The screen waits for this simulation. */
const trialEventsMax = 50_000;

/** Simulates the preset, since the user may save a repair before it has had its effect. */
function missesOutcome(preset: Preset, seed: number): boolean {
  const { outcome } = runPreset({ preset, seed, createMachine, onRecord: () => {}, eventsMax: trialEventsMax });
  return outcome.state === 'failed';
}

/** Keeps a relative path to the editor's schema valid in a copy. A download has no known place, and loses that line. */
function withMovedSchema(
  text: string,
  { source, target }: { readonly source: string; readonly target: string | null },
): string {
  return text.replace(/^(# *yaml-language-server: *\$schema=)(.+)\n/m, (line, start: string, schema: string) => {
    if (path.isAbsolute(schema) || schema.includes('://')) return line;
    if (target === null) return '';
    return `${start}${path.relative(path.dirname(target), path.resolve(path.dirname(source), schema))}\n`;
  });
}

function playedEntriesOf(
  { records, userRequests, savedAtMs = 0, runningTime = new RunningTime() }: PlayedRun,
  preset: Preset,
): PlayedEntries {
  const clock = createPresetClock(records, preset, runningTime);
  const round = createRounding(preset);
  const plannable = userRequests.filter(({ request }) => isPlannable(request)).sort((a, b) => a.atMs - b.atMs);
  const deeds = plannable
    .map((deed) => ({ ...deed, atMs: round(clock.toPresetMs(deed.atMs)) }))
    .filter(({ atMs }) => atMs <= durationMaxMs);
  const events = deeds.flatMap(({ atMs, request }) => (request.type === 'load' ? { atMs, action: request } : []));
  const endMs = Math.min(round(clock.toPresetMs(savedAtMs)), durationMaxMs);
  const ends = loadEndsOf({ ...preset, events }, endMs).map(({ atMs, action }) => ({ atMs, request: action }));
  return {
    entries: timedFaultsOf([...deeds, ...ends], preset),
    pace: clock.paceAt(plannable[0]?.atMs ?? 0),
    keptCount: deeds.length,
    lateCount: plannable.length - deeds.length,
  };
}

/**
 * Turns rising times into whole milliseconds. An entry comes first in its millisecond, so every gap is made a little
 * longer: an action then follows all that the user had seen of the one before. It never passes a planned event.
 */
function createRounding({ events }: Preset): (exactMs: number) => number {
  let previousMs = 0;
  let roundedMs = 0;
  return (exactMs) => {
    if (exactMs <= previousMs) return roundedMs;
    const plannedMs = events.find(({ atMs }) => atMs > exactMs)?.atMs ?? Infinity;
    roundedMs = Math.min(roundedMs + Math.floor(exactMs - previousMs) + 1, Math.ceil(plannedMs) - 1);
    previousMs = exactMs;
    return roundedMs;
  };
}

const movedWords = { deliver: 'delivered', drop: 'dropped', duplicate: 'duplicated' } as const;

/** Returns a sentence with a space before it, or nothing. */
function leftOutText(
  requests: readonly UserRequest[],
  { configuration }: Preset,
  { pace, lateCount }: PlayedEntries,
): string {
  const receivers = new Map<string, string[]>();
  for (const { request } of requests)
    if (request.type === 'held')
      getOrAdd(receivers, movedWords[request.how], () => []).push(labelOf(configuration, request.node));
  const parts = [...receivers].map(([how, labels]) => {
    const named = [...new Set(labels)];
    const whom = named.length > 3 ? `${named.length} nodes` : formatList(named);
    return `${formatQuantity(labels.length, 'message')} to ${whom} ${how} by hand`;
  });
  if (requests.some(({ request }) => request.type === 'pace' && request.pace !== pace)) parts.push('changes of pace');
  if (lateCount > 0) parts.push(`${formatQuantity(lateCount, 'action')} after the first hour, where a preset ends`);
  return parts.length === 0 ? '' : ` Left out: ${parts.join('; ')}.`;
}

function commandOf({ location }: NewFile, { configuration }: Preset, isSimulated: boolean): string {
  const isHere = path.dirname(location) === workingFolder();
  const app = configuration.log?.app === 'custom' ? customApp()?.file?.path : undefined;
  const options = [...(app === undefined ? [] : ['--app', app]), ...(isSimulated ? ['--sim'] : [])];
  return `${ownCommand} ${shellQuoted([isHere ? `./${path.basename(location)}` : location, ...options])}`;
}

/** Writes the changed settings into the document. Everything else stays as it is, with its comments. */
function writeOverrides(document: Document, changes: readonly string[]): void {
  const before: unknown = document.toJS();
  const changed = applyOverrides({ data: before, locationOf: () => '' }, changes);
  if (!changed.ok) throw new Error(`cannot write this run's settings into the preset: ${changed.reason}`);
  for (const [key, value] of Object.entries(changed.uncheckedPreset.data as object)) {
    if (!isDeepStrictEqual(value, Reflect.get(before as object, key))) document.set(key, document.createNode(value));
  }
}
