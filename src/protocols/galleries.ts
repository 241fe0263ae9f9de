/** The registry of broken versions. It is apart from the labs, because the home screen lists these versions. */
import type { Gallery } from '../sim/gallery/gallery.js';
import { broadcastGallery } from './broadcast/lab/broken-versions.js';
import { decreesGallery } from './decrees/lab/broken-versions.js';
import type { Protocol } from './layouts.js';
import { logGallery } from './log/lab/broken-versions.js';

export const galleries: readonly (Gallery & { readonly protocol: Protocol })[] = [
  { protocol: 'decrees', ...decreesGallery },
  { protocol: 'log', ...logGallery },
  { protocol: 'broadcast', ...broadcastGallery },
];
