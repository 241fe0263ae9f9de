/** The registry of the protocols that a preset file can describe. */
import type { ProtocolPresets } from '../preset/protocol-presets.js';
import { broadcastPresets } from './broadcast/preset/presets.js';
import { decreesPresets } from './decrees/preset/presets.js';
import type { Protocol } from './layouts.js';
import { logPresets } from './log/preset/presets.js';

/** The first entry that recognises a preset reads it. Single decrees take whatever is left, so they come last. */
export const protocolPresets = {
  broadcast: broadcastPresets,
  log: logPresets,
  decrees: decreesPresets,
} as const satisfies { readonly [Name in Protocol]?: ProtocolPresets };
