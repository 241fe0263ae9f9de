/** The registry of model checkers. It is apart from the labs, because only `explore` needs them. */
import type { Explorer } from '../sim/explore/explorer.js';
import { decreeExplorer } from './decrees/lab/explore/explorer.js';
import type { Protocol } from './layouts.js';
import { logExplorer } from './log/lab/explore/explorer.js';

export const explorers: readonly (Explorer & { readonly protocol: Protocol })[] = [
  { protocol: 'decrees', ...decreeExplorer },
  { protocol: 'log', ...logExplorer },
];
