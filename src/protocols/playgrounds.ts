/** The registry of playgrounds, where a user delivers messages by hand. Other scenarios are shown as recordings. */
import type { Playground } from '../schema/playground.js';
import type { PlaygroundOptions } from '../sim/play/script.js';
import { createDecreePlayground } from './decrees/lab/playground.js';
import type { Protocol } from './layouts.js';

export const playgrounds: { readonly [Name in Protocol]?: (options: PlaygroundOptions) => Playground } = {
  decrees: createDecreePlayground,
};
