/** `:save preset`: adds what the user has done to the run's own preset, as timed entries. */
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Document, parseDocument } from 'yaml';
import { getOrAdd } from '../../collections/update.js';
import type { PaceName } from '../../faults/pace.js';
import { labelOf } from '../../paxos/configuration.js';
import { presetNames } from '../../preset/load.js';
import { applyOverrides } from '../../preset/overrides.js';
import { isPlannable, timedFaultsOf } from '../../preset/write-faults.js';
import { customApp } from '../../protocols/log/core/apps/custom.js';
import { loadEndsOf } from '../../schema/planned-requests.js';
import type { Preset } from '../../schema/preset.js';
import { ownCommand } from '../../system/own-command.js';
import type { NewFile } from '../../system/save-place.js';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { finishFile, type RunSaver, type UserRequest } from '../../tui/run-saver.js';
import { createPresetClock } from '../../views/trace/preset-clock.js';
import { RunningTime } from '../../views/trace/running-time.js';
import { formatList, formatQuantity, shellQuoted } from '../../views/words/words.js';
import type { Installation } from '../basics/installation.js';
import { isProtocolFile } from '../basics/run-options.js';

type PlayedRun = Parameters<RunSaver>[1];

/** `changes` are the settings that the user has overridden. */
type SaveOptions = { readonly installation: Installation; readonly changes: readonly string[]; createFile(): NewFile };

const playedTitleSuffix = ', as played';

const notSaved = (text: string): Awaited<ReturnType<RunSaver>> => ({ isSaved: false, text });

export async function savePlayedPreset(
  run: PlayedRun,
  { installation, changes, createFile }: SaveOptions,
): ReturnType<RunSaver> {
  const { openedTarget, userRequests } = run;
  const [first] = run.records;
  if (openedTarget?.type !== 'preset' || !/^[^/]+$|\.ya?ml$/i.test(openedTarget.name) || first?.kind !== 'run')
    return notSaved('Only a run that you opened from a preset can be saved as a preset.');
  const { name, isSimulated } = openedTarget;
  if (isProtocolFile(name)) return notSaved('A preset cannot name a protocol file. Save this run with :record.');
  const { presetsFolder, putInAddress } = installation;
  const source = (await presetNames(presetsFolder)).includes(name) ? path.join(presetsFolder, `${name}.yaml`) : name;
  const read = readUserFile(source, fileBytesMax.scenario);
  if (!read.ok) return notSaved(`${source}: ${read.reason}.`);
  const { preset } = first;
  const { entries, pace } = playedEntriesOf(run, preset);
  const leftOut = leftOutText(userRequests, preset, pace);
  if (entries.length === 0)
    return notSaved(`There is nothing to save yet. Propose a value, kill a node or cut a link first.${leftOut}`);

  const document = parseDocument(read.text);
  writeOverrides(document, changes);
  if (!document.has('faults')) document.set('faults', document.createNode([]));
  for (const entry of entries) document.addIn(['faults'], document.createNode(entry, { flow: true }));
  const title = String(document.get('title'));
  document.set('title', title.endsWith(playedTitleSuffix) ? title : `${title}${playedTitleSuffix}`);
  // At another pace, the entries would meet other messages.
  document.set('pace', pace);
  if (pace !== 'full' || document.has('headless')) document.set('headless', pace);
  document.set('seed', preset.seed);

  const file = createFile();
  const count = formatQuantity(userRequests.filter(({ request }) => isPlannable(request)).length, 'action');
  const saved = finishFile(file, document.toString({ lineWidth: 0 }), count);
  if (!saved.isSaved) return saved;
  if (putInAddress === undefined)
    return { isSaved: true, text: `Saved ${count}.${leftOut} Run them with: ${commandOf(file, preset, isSimulated)}` };
  const settings = [
    ...changes.filter((each) => !/^\s*faults\b/.test(each)),
    `faults=${JSON.stringify(document.get('faults'))}`,
  ];
  const words = [name, '--seed', String(preset.seed), '--pace', pace, ...settings.flatMap((each) => ['--set', each])];
  const problem = putInAddress(words);
  const link =
    problem === null
      ? "This page's address is now a link that plays them."
      : `${problem}; run the file in a terminal with "paxos-tui FILE --sim".`;
  return { isSaved: true, text: `${saved.text} ${link}${leftOut}` };
}

function playedEntriesOf(
  { records, userRequests, savedAtMs = 0, runningTime = new RunningTime() }: PlayedRun,
  preset: Preset,
): { readonly entries: ReturnType<typeof timedFaultsOf>; readonly pace: PaceName } {
  const clock = createPresetClock(records, preset, runningTime);
  // Rounded up, so that an entry never comes before what the user had seen.
  const presetMsOf = (atMs: number): number => Math.max(0, Math.ceil(clock.toPresetMs(atMs)));
  const kept = userRequests.filter(({ request }) => isPlannable(request)).sort((a, b) => a.atMs - b.atMs);
  const deeds = kept.map((deed) => ({ ...deed, atMs: presetMsOf(deed.atMs) }));
  const events = deeds.flatMap(({ atMs, request }) => (request.type === 'load' ? { atMs, action: request } : []));
  const endMs = Math.max(presetMsOf(savedAtMs), deeds.at(-1)?.atMs ?? 0);
  const ends = loadEndsOf({ ...preset, events }, endMs).map(({ atMs, action }) => ({ atMs, request: action }));
  return { entries: timedFaultsOf([...deeds, ...ends], preset), pace: clock.paceAt(kept[0]?.atMs ?? 0) };
}

const movedWords = { deliver: 'delivered', drop: 'dropped', duplicate: 'duplicated' } as const;

/** Returns a sentence with a space before it, or nothing. */
function leftOutText(requests: readonly UserRequest[], { configuration }: Preset, pace: PaceName): string {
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
  return parts.length === 0 ? '' : ` Left out: ${parts.join('; ')}.`;
}

function commandOf({ location }: NewFile, { configuration }: Preset, isSimulated: boolean): string {
  const isHere = path.dirname(location) === process.cwd();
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
