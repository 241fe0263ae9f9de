/** The program of a thread with a fresh copy of a protocol file: for the runs of a search, or for the dashboard. */
import type { CopySource } from '../../../library/protocol-copies.js';
import { lacksReturn } from '../../../system/object-state/function-text.js';
import { watchOutsideReadings } from '../../../system/outside-readings.js';
import { serve } from '../../../system/serving-thread.js';
import { watchedForReadings } from '../../../system/user-code.js';
import { importSameModule, isCalledByModule } from '../../../system/user-module.js';
import { readProtocol } from '../core/read-protocol.js';
import { type CopyWork, copyWorkOf } from '../lab/copy-work.js';
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';

serve(async (start: CopySource | ProtocolFileToOpen) =>
  'code' in start ? loadForRuns(start) : (await import('./served-run.js')).serveRun(start),
);

async function loadForRuns({ name, code }: CopySource): Promise<CopyWork> {
  let isLoading = true;
  // A loader such as tsx reads the clock too.
  const readings = watchOutsideReadings(() => !isLoading || isCalledByModule(code.digests));
  const protocol = readProtocol((await importSameModule(code.path, code.digests, 'Start the search again')).exports);
  isLoading = false;
  const whileLoading = readings.take() !== null;
  const { watchdog, hasRead } = watchedForReadings(readings);
  return copyWorkOf({ protocol, name, watchdog, lacksReturn }, { whileLoading, inRuns: hasRead });
}
