/** The entries of the home screen for the user's running clusters, saved files and recordings. */
import path from 'node:path';
import { findRunningClusters } from '../../cluster/run/run-folder.js';
import { readRunRecord } from '../../recording/read.js';
import type { HomeEntry } from '../../tui/state/menu.js';
import { listLocalFiles, listSavedRecordings } from './saved-files.js';
import { workingFolder } from '../../system/working-folder.js';

export async function listUserEntries(): Promise<readonly HomeEntry[]> {
  // A deleted folder has no path, and lists as empty.
  const folder = workingFolder();
  const [clusters, own, recordings] = await Promise.all([
    runningClusterEntries(),
    listLocalFiles(folder ?? '.'),
    listSavedRecordings(folder ?? '.'),
  ]);
  const now = new Date();
  return [
    ...clusters,
    ...own.map(({ name, savedAt, kind, description }) => ({
      section: 'Saved here' as const,
      group: 'Files in this folder',
      name: '',
      title: `${path.basename(name)}, ${timeText(savedAt, now)}`,
      teaches: [description, `This ${kind} file is in the current folder.`].filter((text) => text !== ''),
      target:
        kind === 'scenario'
          ? ({ type: 'play', scenario: name } as const)
          : ({ type: 'preset', name, isSimulated: false } as const),
    })),
    ...recordings.map(({ file, savedAt, run: { preset } }) => ({
      section: 'Recordings' as const,
      group: '',
      name: '',
      title: `${preset.name}, ${timeText(savedAt, now)}`,
      teaches: [preset.title, folder === null ? file : path.relative(folder, file)],
      target: { type: 'recording', file } as const,
    })),
  ];
}

/** Returns the running clusters that this user has started in other terminals. */
export async function runningClusterEntries(): Promise<readonly HomeEntry[]> {
  const heads = await Promise.all(
    (await findRunningClusters()).map(async ({ url, tracePath }) => ({ url, run: await readRunRecord(tracePath) })),
  );
  const now = new Date();
  return heads.flatMap(({ url, run }) => {
    if (run === null) return [];
    return {
      section: 'Running now' as const,
      group: 'Running now',
      name: '',
      title: `${run.preset.name}, since ${timeText(new Date(run.startedAt), now)}`,
      teaches: [
        run.preset.title,
        'This cluster runs in another terminal and keeps running when you leave. You can watch and control it.',
      ],
      target: { type: 'cluster', url } as const,
    };
  });
}

/** Formats a time, for example "today 14:02" or "18 Dec 14:02". */
function timeText(time: Date, now: Date): string {
  const clock = time.toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });
  if (time.toDateString() === now.toDateString()) return `today ${clock}`;
  return `${time.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`;
}
