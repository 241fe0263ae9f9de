/**
 * Slow motion is for messages. While a run waits only for timers, its clock runs faster: timers and background messages
 * speed up together, so every node sees the same order of events as it would without the speed-up.
 */
import type { PaceName } from './pace.js';

/** How many times faster the clock runs in a silence. The faster paces have no silence that is long enough to matter. */
export const fastForwardSpeeds: { readonly [name in PaceName]: number } = { slow: 16, normal: 8, fast: 1, full: 1 };

const backgroundMessageTypes: ReadonlySet<string> = new Set([
  'heartbeat',
  'replica-status',
  'acceptor-probe',
  'acceptor-status',
]);

/** Whether nodes send this type of message periodically, whatever happens. Such a message does not end a silence. */
export const isBackgroundMessage = (type: string): boolean => backgroundMessageTypes.has(type);
