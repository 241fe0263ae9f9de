/** paxos-tui sim PRESET: simulates one seed and prints the run, or simulates many seeds on all cores. */
import { pushAll } from '../../collections/long-lists.js';
import { protocolPathOf } from '../basics/load-run.js';
import { once } from 'node:events';
import { undecidedReason } from '../../checker/expectation.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import type { DecisionUnit } from '../../paxos/layout.js';
import { labOf } from '../../protocols/labs.js';
import { watchCustomApp } from '../../protocols/log/core/apps/custom.js';
import { createMachine } from '../../protocols/machines.js';
import { appSettings } from '../../preset/app-settings.js';
import type { PresetResult } from '../../preset/check.js';
import { loadPreset, type PresetsLocation } from '../../preset/load.js';
import { type Preset, withoutNarration } from '../../schema/preset.js';
import { recordingLine } from '../../schema/released-names.js';
import type { TraceRecord } from '../../schema/trace.js';
import { withBugs } from '../../sim/gallery/broken-versions.js';
import { seedRunners, type SeedResult } from '../../sim/seeds/run-seed.js';
import { formatQuantity, formatThousands, shellQuoted } from '../../views/words/words.js';
import { parseBugNames, reportBugs } from '../basics/quirk-words.js';
import type { Installation } from '../basics/installation.js';
import { reportInterruption, watchForInterruption } from '../basics/interruption.js';
import { exitCodeWithRecording, writeRecording } from '../output/record-file.js';
import { whyNotWritable } from '../../system/writable.js';
import {
  appArguments,
  defaultSeed,
  isProtocolFile,
  type RunOptions,
  runModeOf,
  type SimOptions,
} from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { stepsProblem } from '../basics/steps-problem.js';
import { simulationSizeProblem } from '../../sim/seeds/size-limit.js';
import { missingPartProblem } from './missing-part.js';
import { simulateProtocolFile } from '../../protocols/own/commands/sim.js';
import { createTrafficFormatter } from './traffic-lines.js';
import { exitCodeOf, printResult } from '../output/verdict-lines.js';
import { captionCheckOf } from '../output/caption-check.js';
import { createProgressLine } from '../output/progress-line.js';
import { missingWorkloadOf, actingBugsOf } from '../../preset/kind.js';
import { idleFaultWarnings } from '../../views/trace/idle-faults.js';
import { plansRequests } from '../../schema/planned-requests.js';
import { replacedFaultsWarning, faultKeys, givenSettingsOf } from '../../preset/overrides.js';
import { ownCommand } from '../../system/own-command.js';
import { settingWarnings } from '../../preset/setting-warnings.js';
import { ignored } from '../../schema/setting-remark.js';
import { replacedSettingsOf } from '../../sim/seeds/replaced-settings.js';

/** Runs the command. Resolves to the exit code. */
export async function runSimCommand(
  nameOrPath: string | undefined,
  options: SimCommandOptions,
  installation: Installation,
): Promise<number> {
  if (options.merge !== undefined) return mergeReportFiles(nameOrPath, options.merge, options);
  if (nameOrPath === undefined)
    return exitWithUsageError(`give a preset, such as run2; run "${ownCommand} presets" for a list`);
  const problem = stepsProblem(nameOrPath, options) ?? optionsProblem(options, isProtocolFile(nameOrPath));
  if (problem !== null) return exitWithUsageError(problem);
  if (isProtocolFile(nameOrPath))
    return simulateProtocolFile(protocolPathOf(nameOrPath, installation), options, installation.copyPath);
  const loaded = await loadSimulatedPreset(nameOrPath, options, installation);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const quirks = parseBugNames(options.quirk ?? []);
  if (typeof quirks === 'string') return exitWithUsageError(quirks);
  const misfit = missingPartProblem(loaded.preset.name, labOf(loaded.preset.configuration), options, quirks);
  if (misfit !== null) return exitWithUsageError(misfit);
  const small = options.small === true ? labOf(loaded.preset.configuration).smallPresetOf?.(loaded.preset) : undefined;
  const preset = withBugs(small === undefined ? loaded.preset : withoutNarration(small), quirks);
  const tooLarge = options.seeds === undefined && runModeOf(options) === 'plain' ? simulationSizeProblem(preset) : null;
  if (tooLarge !== null) return exitWithUsageError(tooLarge);
  for (const warning of warningsBeforeRun(loaded.preset, preset, { ...options, set: loaded.set ?? options.set }))
    printNotice(warning);
  if (options.shrink === true) return shrinkOneSeed(preset, options);
  if (options.seeds === undefined) return simulateOneSeed(preset, options, installation);
  const [{ simulateMany }, { presetSweep }] = await Promise.all([import('./seeds.js'), import('./preset-sweep.js')]);
  return simulateMany(presetSweep(preset, options.seeds, options), options.seeds, options);
}

/** `preset` is what --small and --quirk have made of `written`. */
function warningsBeforeRun(written: Preset, preset: Preset, options: SimCommandOptions): readonly string[] {
  const { set, seeds, small } = options;
  const mode = runModeOf(seeds === undefined ? options : { ...options, swarm: true });
  const ofFaults: string[] = [];
  if (small === true && plansRequests(written))
    ofFaults.push("--small leaves out the preset's planned requests and faults. To run them, use --seed alone");
  const replaced = mode === 'plain' ? null : replacedFaultsWarning(preset, set);
  if (replaced !== null) ofFaults.push(`${replaced}. To run them, use --seed without --swarm or --strokes`);
  const untold = ofFaults.length === 0 ? faultKeys : [];
  const remarks = [...replacedSettingsOf(preset, mode)];
  if (mode !== 'plain') remarks.push(ignored(untold, 'random faults take its place'));
  if (small === true) {
    remarks.push(ignored([...untold, 'captions'], "--small leaves out the preset's faults and captions"));
    pushAll(remarks, labOf(written.configuration).loweredSettingsOf?.(written) ?? []);
  }
  const way = { isSimulated: true, hasDashboard: false, remarks };
  return [...ofFaults, ...settingWarnings(preset, givenSettingsOf(preset, set), way)];
}

async function mergeReportFiles(
  preset: string | undefined,
  files: readonly string[],
  options: SimCommandOptions,
): Promise<number> {
  if (preset !== undefined)
    return exitWithUsageError(`--merge takes only report files; leave out the preset ${preset}`);
  if (options.seeds !== undefined) return exitWithUsageError('give --merge or --seeds, not both');
  const problem = whyNotWritable('--report', options.report);
  if (problem !== null) return exitWithUsageError(problem);
  const { mergeSeeds } = await import('./seeds.js');
  return mergeSeeds(files, options);
}

/**
 * Loads the preset. Its random settings are drawn with a fixed seed, so --seed does not change them.
 *
 * Some log and broadcast presets expect a user to type input. A simulation has no user, so we add sample input. Random
 * runs need no sample input: they generate their own requests.
 *
 * `set` has the user's settings that the sample input leaves alone.
 */
async function loadSimulatedPreset(
  nameOrPath: string,
  { set, app, seeds, swarm, strokes }: SimCommandOptions,
  place: PresetsLocation,
): Promise<PresetResult & { readonly set?: readonly string[] }> {
  const overrides = [...appSettings(app), ...set];
  const loaded = await loadPreset(nameOrPath, { ...place, overrides, seed: defaultSeed, warn: printNotice });
  if (!loaded.ok || decisionUnitOf(loaded.preset.configuration) === 'decree' || seeds !== undefined || swarm === true)
    return loaded;
  const missing = missingWorkloadOf(loaded.preset);
  if (missing === null) return loaded;
  const { suggestedOverride, reason, advice } = missing;
  if (loaded.preset.clients.length === 0) {
    return { ok: false, reason: `the preset "${nameOrPath}" ${reason}, so there is nothing to test; ${advice}` };
  }
  if (suggestedOverride === null || strokes === true) return loaded;
  const keyOf = (override: string): string | undefined => override.split('=')[0];
  const isReplaced = (override: string): boolean => keyOf(override) === keyOf(suggestedOverride);
  const replaced = set.findLast(isReplaced);
  const cause = replaced === undefined ? `the preset "${nameOrPath}" gives its` : `--set ${replaced} gives the`;
  printNotice(
    `${cause} clients nothing to send, so this run adds sample input with ` +
      `--set ${shellQuoted([suggestedOverride])}. To change the input, give that option with your own values`,
  );
  const sampled = await loadPreset(nameOrPath, {
    ...place,
    overrides: [...overrides, suggestedOverride],
    seed: defaultSeed,
  });
  return { ...sampled, set: set.filter((override) => !isReplaced(override)) };
}

type SimCommandOptions = RunOptions & SimOptions;

/** With `isOwnProtocol`, a sweep shrinks its first failure, and can save it. */
function optionsProblem(options: SimCommandOptions, isOwnProtocol: boolean): string | null {
  const { seeds, seed, set, record, keepGoing, cores, repeatEvery, shrink, out, shard, report } = options;
  const [kind, otherKind] = (['swarm', 'strokes', 'turns'] as const).filter((each) => options[each] === true);
  if (otherKind !== undefined)
    return (
      `--${kind} and --${otherKind} are two different kinds of random test; ` +
      `give only one (see "${ownCommand} sim --help")`
    );
  if (kind === 'turns' && !isOwnProtocol)
    return '--turns works only for a protocol file, such as ./mine.mjs; to search a preset, use --seeds without it';
  if (set.some((override) => override.startsWith('seed='))) return 'in a simulation, use --seed instead of --set seed';
  if (out !== undefined && shrink === undefined && (!isOwnProtocol || seeds === undefined))
    return '--out needs --shrink';
  if (shrink === true && seeds !== undefined && !isOwnProtocol)
    return '--shrink shortens a single run: give one seed, as in --seed 7, instead of --seeds';
  if (shrink === true && record !== undefined && !isOwnProtocol) {
    return 'give --record or --shrink, not both';
  }
  if (seeds === undefined) {
    const [word] =
      Object.entries({ keepGoing, cores, repeatEvery, shard, report }).find(([, value]) => value !== undefined) ?? [];
    const option = word?.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (option !== undefined) return `--${option} needs --seeds`;
    return whyNotWritable('--record', record) ?? whyNotWritable('--out', out);
  }
  if (seed !== undefined) return 'give --seed or --seeds, not both';
  if (record !== undefined && !isOwnProtocol) return '--record needs one seed: use --seed instead of --seeds';
  if (shard !== undefined && shard.parts > seeds.last - seeds.first + 1) {
    return `--shard ${shard.part}/${shard.parts}: there are more parts than seeds; use fewer parts or more seeds`;
  }
  return whyNotWritable('--report', report) ?? whyNotWritable('--record', record) ?? whyNotWritable('--out', out);
}

async function shrinkOneSeed(preset: Preset, options: SimCommandOptions): Promise<number> {
  const { printShrunk } = await import('./shrink.js');
  const { out, json } = options;
  return printShrunk(preset, {
    seed: Number(options.seed ?? preset.seed),
    mode: runModeOf(options),
    ...(out === undefined ? {} : { out }),
    ...(json === undefined ? {} : { json }),
  });
}

async function simulateOneSeed(preset: Preset, options: SimCommandOptions, place: PresetsLocation): Promise<number> {
  const seed = Number(options.seed ?? preset.seed);
  const mode = runModeOf(options);
  const captions = mode === 'plain' ? await captionCheckOf(preset, place) : null;
  const recording: TraceRecord[] = [];
  const traffic = createTrafficFormatter();
  const lines: string[] = [];
  const progress = createProgressLine(process.stderr, () => performance.now(), 10_000);
  let records = 0;
  const onRecord = (record: TraceRecord): void => {
    records++;
    captions?.fold(record);
    progress.show(
      () => `${formatThousands(records)} records, at ${(record.atMs / 1000).toFixed(1)} s of simulated time`,
    );
    if (options.record !== undefined) recording.push(record);
    if (options.json === true) lines.push(recordingLine(record));
    else if (mode !== 'strokes') pushAll(lines, traffic.formatRecord(record));
  };
  // The simulation blocks the event loop, so a signal listener could not run during it. We install the listener only
  // afterwards. Until then, ctrl-c has its default effect and ends the program at once.
  const trial = watchCustomApp(seed, printNotice, () => seedRunners[mode]({ preset, seed, createMachine, onRecord }));
  progress.clear();
  const interruption = watchForInterruption();
  if (options.json !== true) pushAll(lines, trial.strokes ?? []);
  const recordingProblem = options.record === undefined ? null : writeRecording(options.record, recording);
  await Promise.race([printLines(lines), interruption.firstSignal]);
  const signal = interruption.receivedSignal();
  if (signal !== null) return reportInterruption(signal);
  const quirkWords = (options.quirk ?? []).map((name) => ` --quirk ${name}`).join('');
  const changes = shellQuoted([...appArguments(options), ...options.set.flatMap((each) => ['--set', each])]);
  reportBugs(actingBugsOf(preset));
  const reason = undecidedReason(preset, trial.outcome, trial.stuck);
  const result = { expectation: trial.outcome, ...reason, checks: trial.checks ?? [] };
  printResult(
    trial.verdict,
    result,
    `${seed} (repeat with --seed ` +
      `${seed}${options.small === true ? ' --small' : ''}${mode === 'plain' ? '' : ` --${mode}`}${quirkWords}` +
      `${changes === '' ? '' : ` ${changes}`})`,
    options,
  );
  for (const warning of idleFaultWarnings(trial.idleFaults ?? [])) printNotice(warning);
  const captionWarning = captions?.warning() ?? null;
  if (captionWarning !== null) printNotice(captionWarning);
  const missing = mode === 'plain' && trial.outcome.state === 'failed' ? missingWorkloadOf(preset) : null;
  if (missing !== null) printNotice(`the preset "${preset.name}" ${missing.reason}; ${missing.advice}`);
  printTraceSize(trial, decisionUnitOf(preset.configuration), options);
  const isAsInDashboard = mode === 'plain' && options.small !== true && quirkWords === '';
  if (isAsInDashboard && options.json !== true && process.stdout.isTTY) {
    const words = shellQuoted([preset.name, '--sim', '--pace', 'full', '--seed', String(seed)]);
    process.stdout.write(`${`see it in the dashboard: ${ownCommand} ${words} ${changes}`.trimEnd()}\n`);
  }
  return exitCodeWithRecording(recordingProblem, exitCodeOf(trial.verdict, result));
}

function printTraceSize(
  { events, records, decrees, hash }: SeedResult,
  place: DecisionUnit,
  { json }: RunOptions,
): void {
  const size =
    `${formatThousands(events)} events, ${formatThousands(records)} ` +
    `trace records, ${formatQuantity(decrees, place)}`;
  (json === true ? process.stderr : process.stdout).write(`${size}; trace hash ${hash} (equal for identical runs)\n`);
}

/** Prints the lines, and pauses whenever stdout signals backpressure. */
async function printLines(lines: readonly string[]): Promise<void> {
  const portion = 500;
  for (let from = 0; from < lines.length; from += portion) {
    const text = `${lines.slice(from, from + portion).join('\n')}\n`;
    if (!process.stdout.write(text)) await once(process.stdout, 'drain');
  }
}
