/**
 * The table of protocols and their pictures. It stands apart from their screens because a web page loads the pictures,
 * and needs none of the dashboard's tables, pages and prompts.
 */
import { coursePicture, hostedPicture } from '../guests/screen/cards.js';
import type { Picture } from '../tui/picture/model.js';
import { withViolation } from '../tui/picture/violation.js';
import type { RunFacts } from '../tui/state/facts.js';
import { broadcastPicture } from './broadcast/screen/cards.js';
import { decreePicture } from './decrees/screen/cards.js';
import type { Protocol } from './layouts.js';
import { logPicture } from './log/screen/cards.js';
import { ownPicture } from './own/screen/cards.js';

const pictures: { readonly [Name in Protocol]: (facts: RunFacts) => Picture } = {
  decrees: decreePicture,
  log: logPicture,
  broadcast: broadcastPicture,
  own: ownPicture,
  guests: hostedPicture,
  course: coursePicture,
};

/** The cards, cells and labels of the cluster, at the moment `facts.elapsedMs`. */
export const pictureOf = (facts: RunFacts): Picture => withViolation(pictures[facts.cluster.protocol](facts), facts);
