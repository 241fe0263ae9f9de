/**
 * What the commands are given by the place where the program runs: its own files, and all that needs processes or the
 * user's files. src/cli/on-computer.ts makes it for a terminal, and src/web/in-browser.ts for the web page.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PresetsLocation } from '../../preset/load.js';
import type { attachSession } from '../../cluster/attached-session.js';
import type { startCluster } from '../../cluster/live-session.js';
import type { OrphanGuard } from '../../cluster/run/guard.js';
import type { openRecording } from '../../recording/open.js';
import type { CopyText } from '../../system/clipboard-program.js';
import type { SavePlace } from '../../system/save-place.js';
import type { HomeEntry } from '../../tui/state/menu.js';
import type { RunOptions } from './run-options.js';
import type { LoadedRun, RunToStart } from './run-to-start.js';
import type { createLivePacking } from '../../tui/live-packing.js';

export type Installation = ShippedFiles & {
  readonly savePlace: SavePlace;
  readonly copyText: CopyText;
  /** In a browser: makes this command line the page's address, without running it. Returns why not, or null. */
  readonly putInAddress?: (words: readonly string[]) => string | null;
  /** In a browser: takes the run that the user has left out of the address. */
  readonly onLeave?: (isSameTarget: boolean) => void;
  /** Null in a browser, which can only simulate our own protocols. */
  readonly computer: Computer | null;
};

export type Computer = {
  startCluster(run: RunToStart, options: ClusterOptions): ReturnType<typeof startCluster>;
  attachSession(url: string): ReturnType<typeof attachSession>;
  openRecording(file: string): ReturnType<typeof openRecording>;
  openProtocolFile(file: ProtocolFileToOpen): Promise<LoadedRun>;
  /** Runs a preset without the dashboard. Resolves to the exit code. */
  runHeadless(name: string, options: RunOptions): Promise<number>;
  /** The home screen's entries for the user's files and running clusters. */
  listUserEntries(): Promise<readonly HomeEntry[]>;
  listRunningClusters(): Promise<readonly HomeEntry[]>;
  readonly createLivePacking: typeof createLivePacking;
  guardTerminal(): Promise<OrphanGuard>;
};

/** `name` is what the user typed, and `path` is where the file lies. `steps` is the path of a recording. */
export type ProtocolFileToOpen = {
  readonly name: string;
  readonly path: string;
  readonly overrides: readonly string[];
  readonly seed: number;
  readonly steps: string | undefined;
};

type ClusterOptions = { readonly isPaused: boolean; readonly isKernelLossWanted: boolean };

/** The paths of the program's own files, which lie beside its bundle. */
export type ShippedFiles = PresetsLocation & {
  readonly version: string;
  /** The scenarios that come with the program. */
  readonly scenariosFolder: string;
  /** The folder with one scenario for each deliberately broken version of Paxos. */
  readonly galleryFolder: string;
  /** Questions of students, with their answers. */
  readonly questionsFile: string;
  readonly lecturesFolder: string;
  /** Protocols of the kind that users write. */
  readonly examplesFolder: string;
  /** Scripts that start each Paxos role for the university assignment in docs/multicast.md. */
  readonly courseFolder: string;
  readonly workerPath: string;
  /** The program of a thread with a fresh copy of a protocol file. */
  readonly copyPath: string;
  /** The program that relays multicast datagrams between the processes of a student's Paxos implementation. */
  readonly relayPath: string;
  readonly guardPath: string;
  /** The HTML template for exporting a run as a web page. */
  readonly pagePath: string;
};

/** Locates the files that ship with paxos-tui. `codeUrl` is the URL of a file directly in src or in dist. */
export function shippedFilesAt(codeUrl: string): ShippedFiles {
  const pathOf = (relative: string) => fileURLToPath(new URL(relative, codeUrl));
  const manifest: { readonly version: string } = JSON.parse(readFileSync(pathOf('../package.json'), 'utf8'));
  return {
    version: manifest.version,
    presetsFolder: pathOf('../presets'),
    scenariosFolder: pathOf('../scenarios'),
    parsedPresetsFile: pathOf('./presets.json'),
    galleryFolder: pathOf('../gallery'),
    questionsFile: pathOf('../lectures/ask/questions.txt'),
    lecturesFolder: pathOf('../lectures'),
    examplesFolder: pathOf('../examples'),
    courseFolder: pathOf('../course'),
    workerPath: pathOf('./worker.cjs'),
    copyPath: pathOf('./protocol-copy.cjs'),
    relayPath: pathOf('./relay.cjs'),
    guardPath: pathOf('./guard.sh'),
    pagePath: pathOf('./page.html'),
  };
}

export const shippedLectureNames = ({ lecturesFolder }: Installation): readonly string[] =>
  readdirSync(lecturesFolder).flatMap((file) => (file.endsWith('.txt') ? [file.slice(0, -'.txt'.length)] : []));
