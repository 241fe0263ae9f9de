/** Starts the dashboard on its home screen, on a preset, or on a session that is already open. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { listPresets } from '../../preset/list.js';
import { presetForMissingScript } from '../../preset/load.js';
import { loadRun } from '../basics/load-run.js';
import type { LoadedRun } from '../basics/run-to-start.js';
import type { Playground } from '../../schema/playground.js';
import type { Session } from '../../schema/session.js';
import type { HomeTarget } from '../../tui/state/menu.js';
import type { InitialContent } from '../../tui/commands/content.js';
import { isAsciiWanted, isColourWanted } from '../basics/output-mode.js';
import { loadAllEntries, builtInEntries } from './home-entries.js';
import type { Installation } from '../basics/installation.js';
import { createTargetOpener } from './dashboard-targets.js';
import { defaultSeed, isProtocolFile, overridesOf, type RunOptions } from '../basics/run-options.js';
import { printNotice, exitWithUsageError } from '../basics/say.js';
import { mainPresets } from '../basics/main-presets.js';
import { sketchPresets } from './preset-sketches.js';
import { IdleFaults, idleFaultWarnings } from '../../views/trace/idle-faults.js';
import { loadSettingWarnings } from '../basics/set-warnings.js';

/**
 * Opens a preset, or the home screen if `nameOrPath` is null. All exported functions of this file resolve to the exit
 * code.
 */
export async function openDashboard(
  nameOrPath: string | null,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  if (nameOrPath === null) return showHome('', options, installation);
  const seed = options.sim === true ? { seed: defaultSeed } : {};
  const loaded = await loadRun(
    nameOrPath,
    { overrides: overridesOf(options), isNamed: true, steps: options.steps, warn: printNotice, ...seed },
    installation,
  );
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const to = { type: 'preset', name: presetForMissingScript(nameOrPath), isSimulated: options.sim === true } as const;
  const way = { isSimulated: to.isSimulated, hasDashboard: true };
  for (const warning of await loadSettingWarnings(loaded.preset, options.set, way)) printNotice(warning);
  // To open a protocol file again would take a fresh copy.
  return startDashboard({ to }, to.name, options, installation, isProtocolFile(to.name) ? loaded : null);
}

/** Opens the home screen. Its list shows the entries that match `search`. */
export const showHome = (search: string, options: RunOptions, installation: Installation): Promise<number> =>
  startDashboard({ search }, null, options, installation);

/** Like `showHome`, but what the user types is a question. */
export const showQuestions = (search: string, options: RunOptions, installation: Installation): Promise<number> =>
  startDashboard({ search, asksQuestion: true }, null, options, installation);

/** Starts the dashboard directly on a playground, a lecture or the like, instead of on the home screen. */
export const showTarget = (to: HomeTarget, options: RunOptions, installation: Installation): Promise<number> =>
  startDashboard({ to }, null, options, installation);

/** Shows a session that the dashboard does not own: closing the dashboard leaves the session running. */
export const showSession = (
  session: Session,
  options: RunOptions,
  installation: Installation,
  extras: { readonly showsEvidence?: boolean; readonly onViolation?: () => void } = {},
): Promise<number> => startDashboard({ session, ...extras }, null, options, installation);

/** Shows a session that the dashboard owns: closing the dashboard ends the session. */
export const showOwnedSession = (
  session: Session,
  onViolation: () => void,
  options: RunOptions,
  installation: Installation,
): Promise<number> => startDashboard({ session, isOwned: true, onViolation }, null, options, installation);

export const showPlayground = (
  content: Extract<InitialContent, { readonly playground: Playground }>,
  options: RunOptions,
  installation: Installation,
): Promise<number> => startDashboard(content, null, options, installation);

const movedProgramText = "paxos-tui's own folder has been moved or deleted. Put it back, or start paxos-tui again.";

/** Starts the dashboard. `named` is the preset given on the command line, or null. */
async function startDashboard(
  initialContent: InitialContent,
  named: string | null,
  options: RunOptions,
  installation: Installation,
  firstRun: LoadedRun | null = null,
): Promise<number> {
  const guard = await installation.computer?.guardTerminal();
  const [{ showDashboard }, presets] = await Promise.all([
    import('../../tui/dashboard.js'),
    listPresets(installation.presetsFolder, installation.parsedPresetsFile),
  ]);
  // The first screen of the home shows only the main presets. The other sketches come with the other entries.
  const sketches = await sketchPresets('search' in initialContent ? mainPresets : [], installation);
  let idle = 'session' in initialContent && initialContent.isOwned ? watchFaults(initialContent.session) : null;
  const onRunStarted = (session: Session): void => {
    idle = watchFaults(session);
  };
  const targets = createTargetOpener(named, options, installation, onRunStarted, firstRun);
  const homeEntries = builtInEntries(presets, sketches);
  // The program loads its parts when they are needed, which fails once its own folder has been renamed.
  const isMoved = (): boolean => installation.computer !== null && !existsSync(path.dirname(installation.workerPath));
  const listRunningClusters = installation.computer?.listRunningClusters;
  const code = await showDashboard({
    initialContent,
    homeEntries,
    loadHomeEntries: async () => (isMoved() ? homeEntries : loadAllEntries(presets, installation)),
    listRunningClusters: listRunningClusters && (async () => (isMoved() ? [] : listRunningClusters())),
    openTarget: async (to) => (isMoved() ? { ok: false, reason: movedProgramText } : targets.open(to)),
    runSaver: async (wish, run) => {
      if (isMoved()) return { isSaved: false, text: movedProgramText };
      return (await import('./run-saver.js')).createRunSaver(installation, targets.runOverridesOf)(wish, run);
    },
    loadBugPage: async (bug) =>
      (await import('../scenarios/broken-version-page.js')).brokenVersionPage(bug, installation),
    asciiBorders: isAsciiWanted(options),
    hasColours: isColourWanted(options),
    savePlace: installation.savePlace,
    createLivePacking: installation.computer?.createLivePacking,
    copyText: installation.copyText,
    onLeave: installation.onLeave,
  });
  await guard?.dismiss();
  // The user chose when to end the run, so what was still to come needs no warning.
  const idleFaults = idle?.list().filter(({ cause }) => cause !== 'not due') ?? [];
  for (const warning of idleFaultWarnings(idleFaults)) printNotice(warning);
  return targets.reportRecordings(code);
}

function watchFaults(session: Session): IdleFaults {
  const idle = new IdleFaults({ watchesTyped: true });
  session.subscribe((records) => {
    for (const record of records) idle.fold(record);
  });
  return idle;
}
