/**
 * Opens what the user chooses in the dashboard: a cluster, a simulation, a recording, a playground, or a deliberately
 * broken version of Paxos.
 */
import type { RuleMessageType } from '../../faults/settings.js';
import { loadRun, unnamedProgramText } from '../basics/load-run.js';
import { presetWarningOf } from '../../preset/kind.js';
import type { LoadedRun, RunToStart } from '../basics/run-to-start.js';
import { drawSeed } from '../../system/seed.js';
import type { HomeTarget } from '../../tui/state/menu.js';
import type { OpenRunResult, OpenTargetResult } from '../../tui/commands/content.js';
import type { Installation } from '../basics/installation.js';
import { type KeptRecording, reportRecording } from '../output/record-file.js';
import {
  appArguments,
  defaultOptions,
  defaultSeed,
  isProtocolFile,
  overridesOf,
  type RunOptions,
} from '../basics/run-options.js';
import { printNotice } from '../basics/say.js';
import type { SimulationStart } from './simulation.js';
import type { Session } from '../../schema/session.js';
import { needsComputerText } from '../../system/platform.js';
import { loadSettingWarnings } from '../basics/set-warnings.js';
import { customApp } from '../../protocols/log/core/apps/custom.js';
import { goneFileProblem, workingFolder } from '../../system/working-folder.js';

type PresetTarget = Extract<HomeTarget, { type: 'preset' }>;

export type DashboardTargetOpener = {
  open(to: HomeTarget): Promise<OpenTargetResult>;
  /**
   * Returns the `key=value` settings that the user changed for a preset, except pace and seed. Returns [] if `to` is
   * not a preset.
   */
  runOverridesOf(to: HomeTarget): readonly string[];
  /** Prints where recordings were saved. Returns `code`, or an error code if a recording is incomplete. */
  reportRecordings(code: number): number;
};

/**
 * Creates the object that opens the entries of the home screen.
 *
 * `named` is the preset given on the command line. Options such as --set apply only to that preset. If no preset was
 * given, they apply to all presets. `firstRun` is the first preset to be opened, if that is loaded already.
 */
export function createTargetOpener(
  named: string | null,
  options: RunOptions,
  installation: Installation,
  onRunStarted: (session: Session) => void = () => {},
  firstRun: LoadedRun | null = null,
): DashboardTargetOpener {
  let unopened = firstRun;
  const { computer } = installation;
  /** Oldest first. When a run starts, those that were loaded before it have ended, or were only looked at. */
  const loadedRuns: RunToStart[] = [];
  const keptPaths: string[] = [];
  const recordings: KeptRecording[] = [];

  const optionsFor = ({ name, isComplete }: PresetTarget): RunOptions =>
    isComplete !== true && (named === null || named === name) ? options : defaultOptions;

  const typedFor = (to: PresetTarget): readonly string[] => [...overridesOf(optionsFor(to)), ...(to.set ?? [])];

  const presetArgumentsOf = (to: PresetTarget): readonly string[] => [
    ...appArguments(optionsFor(to)),
    ...withoutPaceAndSeed([...optionsFor(to).set, ...(to.set ?? [])]).flatMap((each) => ['--set', each]),
  ];

  const openPreset = async (to: PresetTarget): Promise<OpenTargetResult> => {
    const { name } = to;
    const isSimulated = to.isSimulated || computer === null;
    const seed = isSimulated ? { seed: defaultSeed } : {};
    const steps = name === named ? optionsFor(to).steps : undefined;
    const fileWarnings: string[] = [];
    const warn = (sentences: string): void => void fileWarnings.push(sentences.replaceAll('\n', '; '));
    const loaded =
      unopened ??
      (await loadRun(name, { overrides: typedFor(to), isNamed: name === named, steps, warn, ...seed }, installation));
    unopened = null;
    if (!loaded.ok) return { ok: false, reason: loaded.reason.replaceAll('\n', '; ') };
    loadedRuns.push(loaded);
    // The workers load the state machine from where it was when the program began.
    const app = !isSimulated && loaded.preset.configuration.log?.app === 'custom' ? customApp()?.file : null;
    const gone = goneFileProblem(Object.keys(app?.digests ?? {}));
    if (gone !== null) return { ok: false, reason: `${gone}; put it back, or start paxos-tui again` };
    const unused = await loadSettingWarnings(loaded.preset, optionsFor(to).set, { isSimulated, hasDashboard: true });
    const warning = [presetWarningOf(loaded.preset) ?? fileWarnings, unused].flat().join('. ') || null;
    const start = async (): Promise<OpenRunResult> => {
      for (const earlier of loadedRuns.splice(0, loadedRuns.indexOf(loaded))) earlier.endThread?.();
      const opened = await startPreset(loaded, isSimulated, to.isPaused ?? options.paused === true);
      if (!('session' in opened)) return opened;
      return { ...opened, presetArguments: presetArgumentsOf(to), warning };
    };
    return { ok: true, start };
  };

  const startSimulated = async (
    { preset, userProtocol, takenSteps }: RunToStart,
    isPaused: boolean,
  ): Promise<OpenRunResult> => {
    const { startSimulation } = await import('./simulation.js');
    const simulate = (start: SimulationStart) => {
      const simulation = startSimulation(start, { record: options.record, paused: isPaused });
      recordings.push(simulation);
      const { session, keepTrace } = simulation;
      onRunStarted(session);
      return { session, onViolation: computer === null ? () => {} : () => void keptPaths.push(keepTrace()) };
    };
    if (takenSteps === undefined)
      return { ok: true, ...simulate({ preset, createUserCode: userProtocol?.createUserCode }) };
    const { openTakenSteps } = await import('./taken-steps.js');
    const onRecorded = (problem: string | null): void => void recordings.push({ recordingProblem: () => problem });
    return openTakenSteps(preset, takenSteps, { record: options.record, onRecorded, simulate });
  };

  const startPreset = async (run: RunToStart, isSimulated: boolean, isPaused: boolean): Promise<OpenRunResult> => {
    if (isSimulated || computer === null || run.takenSteps !== undefined) return startSimulated(run, isPaused);
    const started = await computer.startCluster(run, { isPaused, isKernelLossWanted: options.netem === 'kernel' });
    if (!started.ok) return started;
    const { cluster } = started;
    recordings.push(cluster);
    onRunStarted(cluster);
    if (options.record !== undefined) cluster.keepTrace(options.record);
    // The recording of a run that violated a property is kept.
    const onViolation = () => void keptPaths.push(options.record ?? cluster.keepTrace(null));
    return { ok: true, session: cluster, onViolation };
  };

  const openStep = async (name: string, film?: string): Promise<OpenTargetResult> => {
    if (name === 'practice') {
      const { createPractice } = await import('../play/practice.js');
      return { ok: true, practice: await createPractice(Number(options.seed ?? drawSeed()), installation) };
    }
    const [{ defaultFilm }, { findStep, tourNames }, { createTourPlayground }] = await Promise.all([
      import('../../tui/state/tour-steps.js'),
      import('../../tui/state/tour.js'),
      import('../scenarios/open-playground.js'),
    ]);
    const step = findStep(name);
    if (step === null)
      return { ok: false, reason: `the tour has no task "${name}"; choose from ${tourNames.join(', ')}` };
    const { setup } = step;
    if (setup.type === 'preset') return pausingAt(setup.pausesAt, await openPreset(setup));
    const { possibleBugs = [] } = setup;
    const riddle = possibleBugs[drawSeed() % possibleBugs.length] ?? null;
    const commands = setup.commands.map((command) => command.replaceAll(defaultFilm, film ?? defaultFilm));
    return { ok: true, playground: createTourPlayground(commands, riddle) };
  };

  return {
    async open(to) {
      workingFolder(); // The user's file is looked for under the folder's present name.
      switch (to.type) {
        case 'preset':
          return openPreset(options.sim === true && to.isComplete !== true ? { ...to, isSimulated: true } : to);
        case 'play':
          if (computer !== null && to.scenario !== null && isProtocolFile(to.scenario))
            return { ok: false, reason: unnamedProgramText(to.scenario) };
          return (await import('../scenarios/open-playground.js')).openPlayground(to.scenario, installation);
        case 'votes':
          return (await import('../scenarios/given-votes.js')).answerTypedVotes(to);
        case 'step':
          return openStep(to.name, to.film);
        case 'question':
          return (await import('../scenarios/open-playground.js')).openQuestion(to, installation);
        case 'lecture':
          return (await import('../scenarios/open-playground.js')).openLecture(to.file, to.step, installation);
        case 'exhibit':
          return (await import('../scenarios/open-playground.js')).openBrokenVersion(to.name, installation);
        case 'recording': {
          if (computer === null) return { ok: false, reason: needsComputerText('replaying a file') };
          const opened = await computer.openRecording(to.file);
          return opened.ok ? { ok: true, session: opened.session, onViolation: () => {} } : opened;
        }
        case 'cluster': {
          if (computer === null) return { ok: false, reason: needsComputerText('attaching to a cluster') };
          const attachment = await computer.attachSession(to.url);
          return attachment.ok ? { ...attachment, onViolation: () => {} } : attachment;
        }
      }
    },
    runOverridesOf: (to) => (to.type === 'preset' ? withoutPaceAndSeed(typedFor(to)) : []),
    reportRecordings(code) {
      for (const path of keptPaths) printNotice(`a property was violated; recording saved to ${path}`);
      return recordings.reduce((worst, each) => reportRecording(each, worst), code);
    },
  };
}

const withoutPaceAndSeed = (overrides: readonly string[]): readonly string[] =>
  overrides.filter((each) => !/^(?:pace|seed)=/.test(each));

/** Lets a run pause when its first message of this type is on the way. */
function pausingAt(type: RuleMessageType, found: OpenTargetResult): OpenTargetResult {
  if (!found.ok || !('start' in found)) return found;
  const start = async (): Promise<OpenRunResult> => {
    const opened = await found.start();
    if (opened.ok && 'session' in opened) await opened.session.request({ type: 'pause-at', types: [type] });
    return opened;
  };
  return { ok: true, start };
}
