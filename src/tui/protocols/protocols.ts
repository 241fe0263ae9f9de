/**
 * The table of protocols and their screens. All other code of the dashboard is the same for every protocol. A new
 * protocol needs an entry here, or the program does not compile.
 */
import type { Protocol } from '../../paxos/configuration.js';
import type { RunFacts } from '../state/facts.js';
import { broadcastScreen } from './broadcast.js';
import { courseScreen } from './course.js';
import { decreesScreen } from './decrees.js';
import { hostedScreen } from './hosted.js';
import { logScreen } from './log.js';
import type { ProtocolScreen } from './protocol-screen.js';

const protocolScreens: { readonly [Name in Protocol]: ProtocolScreen } = {
  decrees: decreesScreen,
  log: logScreen,
  broadcast: broadcastScreen,
  guests: hostedScreen,
  course: courseScreen,
};

export const protocolScreenOf = ({ cluster }: RunFacts): ProtocolScreen => protocolScreens[cluster.protocol];
