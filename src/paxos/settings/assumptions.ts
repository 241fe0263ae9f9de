/** The faults that a user's protocol does not claim to survive. */

/** A link is the way from one node or client to another. A crash loses messages whatever is assumed of links. */
export type Assumptions = {
  readonly orderedLinks: boolean;
  readonly noLoss: boolean;
  readonly noDuplicates: boolean;
  /** Null if any number of nodes may be down. A paused node is only slow, and a client does not count. */
  readonly nodesDownMax: number | null;
  /** A node that crashes stays down. */
  readonly noRestarts: boolean;
};

export const noAssumptions: Assumptions = {
  orderedLinks: false,
  noLoss: false,
  noDuplicates: false,
  nodesDownMax: null,
  noRestarts: false,
};
