/** The registry of views: how the runs of each protocol are shown. */
import type { ClusterLayout } from '../paxos/layout.js';
import { type Protocol, protocolOf } from './layouts.js';
import type { ProtocolView } from '../views/protocol-view.js';
import { broadcastView } from './broadcast/view/view.js';
import { courseView } from '../guests/view/course.js';
import { decreesView } from './decrees/view/view.js';
import { hostedView } from '../guests/view/hosted.js';
import { replicatedLogView } from './log/view/view.js';
import { ownView } from './own/view/view.js';

export const protocolViews: { readonly [Name in Protocol]: ProtocolView } = {
  decrees: decreesView,
  log: replicatedLogView,
  broadcast: broadcastView,
  own: ownView,
  guests: hostedView,
  course: courseView,
};

export const protocolViewOf = (layout: ClusterLayout): ProtocolView => protocolViews[protocolOf(layout)];
