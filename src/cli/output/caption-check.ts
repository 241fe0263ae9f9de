/** Tells the author of a preset file which captions a run without a dashboard has not reached. */
import { presetNames, type PresetsLocation } from '../../preset/load.js';
import type { Preset } from '../../schema/preset.js';
import { isShutdown, type TraceRecord } from '../../schema/trace.js';
import { CaptionQueue } from '../../timeline/caption-queue.js';

/** Null if there is nothing for an author to check: the preset is one of ours, or does not run as written. */
export async function captionCheckOf(preset: Preset, { presetsFolder }: PresetsLocation): Promise<CaptionCheck | null> {
  const { captions = [], changedKeys = [] } = preset.narration ?? {};
  if (captions.length === 0 || changedKeys.length > 0) return null;
  return (await presetNames(presetsFolder)).includes(preset.name) ? null : new CaptionCheck(preset);
}

class CaptionCheck {
  readonly #queue: CaptionQueue;
  #isShuttingDown = false;

  constructor(preset: Preset) {
    this.#queue = new CaptionQueue(preset);
  }

  fold(record: TraceRecord): void {
    // The exits of a shutdown would match "crashes".
    this.#isShuttingDown ||= isShutdown(record);
    if (!this.#isShuttingDown) this.#queue.take(record);
  }

  /** It does not say "never": the dashboard runs on after the outcome, and at another pace. */
  warning(): string | null {
    const [first, ...later] = this.#queue.awaited;
    if (first === undefined) return null;
    const behind = later.length === 0 ? '' : `, nor had the ${later.length} after it`;
    return (
      `caption ${first.number} ("${first.when}") had not come when the run ended${behind}. ` +
      'Check its moment and the order of the captions; if it needs more time, plan a later request'
    );
  }
}
