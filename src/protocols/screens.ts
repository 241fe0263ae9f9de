/**
 * The table of protocols and their screens. All other code of the dashboard is the same for every protocol. A new
 * protocol needs an entry here, or the program does not compile.
 */
import type { Protocol } from './layouts.js';
import type { RunFacts } from '../tui/state/facts.js';
import { broadcastScreen } from './broadcast/screen/screen.js';
import { courseScreen } from '../guests/screen/course.js';
import { decreesScreen } from './decrees/screen/screen.js';
import { hostedScreen } from '../guests/screen/hosted.js';
import { logScreen } from './log/screen/screen.js';
import { ownScreen } from './own/screen/screen.js';
import type { ProtocolScreen } from '../tui/parts/protocol-screen.js';

const protocolScreens: { readonly [Name in Protocol]: ProtocolScreen } = {
  decrees: decreesScreen,
  log: logScreen,
  broadcast: broadcastScreen,
  own: ownScreen,
  guests: hostedScreen,
  course: courseScreen,
};

export const protocolScreenOf = ({ cluster }: RunFacts): ProtocolScreen => protocolScreens[cluster.protocol];
