/** Opens a protocol file for a run in the dashboard or on real processes. */
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import { loadProtocol } from './load-protocol.js';
import { runOfFile } from './protocol-run.js';
import { openInThread } from './reopened-run.js';

/** This thread loads only the first file. A later one may share files with it, or be the same file after an edit. */
export async function openProtocolFile(
  file: ProtocolFileToOpen,
  isFirst: boolean,
  copyPath: string,
): Promise<LoadedRun> {
  if (!isFirst) return openInThread(file, copyPath);
  const loaded = await loadProtocol(file.name, file.path);
  return loaded.ok ? runOfFile(file, loaded) : loaded;
}
