/** The program of a thread with a fresh copy of a protocol file: for the runs of a search, or for the dashboard. */
import type { CopySource } from '../../../library/protocol-copies.js';
import { lacksReturn } from '../../../system/object-state/function-text.js';
import { watchOutsideReadings } from '../../../system/outside-readings.js';
import { serve } from '../../../system/serving-thread.js';
import { runUserCode } from '../../../system/user-code.js';
import { importSameModule } from '../../../system/user-module.js';
import type { RunUserCode } from '../core/guarded-machine.js';
import { readProtocol } from '../core/read-protocol.js';
import { type CopyWork, copyWorkOf } from '../lab/copy-work.js';
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';

serve(async (start: CopySource | ProtocolFileToOpen) =>
  'code' in start ? loadForRuns(start) : (await import('./served-run.js')).serveRun(start),
);

async function loadForRuns({ name, code }: CopySource): Promise<CopyWork> {
  const readings = watchOutsideReadings();
  const protocol = readProtocol((await importSameModule(code.path, code.digests, 'Start the search again')).exports);
  let hasRead = false;
  const watched = (step: () => boolean) => (): boolean => {
    // Between two steps, the watchdog itself reads the clock.
    readings.take();
    const goesOn = step();
    hasRead ||= readings.take() !== null;
    return goesOn;
  };
  const watchdog: RunUserCode = (step, limitMs, print) => runUserCode(watched(step), limitMs, print);
  return copyWorkOf({ protocol, name, watchdog, lacksReturn }, () => hasRead);
}
