/** The faults that still stand in the way of a user's nodes when their work is left undone. */
import type { NodeId } from '../../../paxos/ballot.js';
import { formatList } from '../../../views/words/words.js';

export type Obstacle =
  | { readonly kind: 'down' | 'paused'; readonly node: NodeId }
  | { readonly kind: 'faulty-links' | 'partition' | 'long-timeouts' };

type NetworkFaults = { readonly rules: readonly unknown[]; readonly groups: readonly unknown[] };

export const networkObstacles = ({ rules, groups }: NetworkFaults): readonly Obstacle[] => [
  ...(rules.length > 0 ? [{ kind: 'faulty-links' } as const] : []),
  ...(groups.length > 0 ? [{ kind: 'partition' } as const] : []),
];

/** Returns null if there is no obstacle. */
export const hindranceText = (obstacles: readonly Obstacle[]): string | null =>
  obstacles.length === 0
    ? null
    : `${formatList(obstacles.map(obstacleText))}, and the protocol could not get around that`;

function obstacleText(obstacle: Obstacle): string {
  switch (obstacle.kind) {
    case 'down':
    case 'paused':
      return `n${obstacle.node} stayed ${obstacle.kind}`;
    case 'faulty-links':
      return 'messages kept being lost or delayed';
    case 'partition':
      return 'the network stayed split';
    case 'long-timeouts':
      return 'some timeouts took seconds';
  }
}
