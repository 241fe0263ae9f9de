/** How the trace of a random walk differs from that of other simulations. These texts are part of the format. */
import type { TraceRecord } from './trace.js';

/** The field `program` in the first record of a walk. */
export const walkProgram = 'random walk';

const secondClusterTag = 'second cluster; disks left over:';

/** The note that a second cluster is founded on wiped disks, while the nodes with these disks stay in the first. */
export const secondClusterNote = (disksLeftOver: readonly string[]) =>
  ({ kind: 'note', level: 'info', text: [secondClusterTag, ...disksLeftOver].join(' ') }) as const;

/** Returns the disks of a `secondClusterNote`, or null for any other record. */
export const disksLeftOverIn = (record: TraceRecord): readonly string[] | null =>
  record.kind === 'note' && record.text.startsWith(secondClusterTag)
    ? record.text.slice(secondClusterTag.length).split(' ').slice(1)
    : null;
