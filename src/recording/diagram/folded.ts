/**
 * Keeps a diagram narrow, as the dashboard does. If there are many clients, they share one lifeline. If there are many
 * learners, they share another.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { foldedColumns } from '../../views/diagram/drawing.js';
import type { Arrow, Diagram, Lifeline, Moment } from './diagram.js';
import type { Mark } from '../../views/diagram/event-marks.js';

/** When several nodes share one lifeline, events at most this many milliseconds apart may be drawn as one point. */
const momentMergeWindowMs = 5;

export function withSharedLifelines(diagram: Diagram, configuration: ClusterLayout): Diagram {
  const labels = new Map(diagram.lifelines.map(({ node, label }) => [node, label]));
  const columns = foldedColumns([...labels.keys()], configuration);
  if (columns.length === labels.size) return diagram;
  const lifelineOf = new Map<NodeId, Lifeline>();
  for (const { nodes } of columns) {
    const members = diagram.lifelines.filter(({ node }) => nodes.includes(node));
    const [first] = members;
    if (first === undefined) continue;
    const isShared = members.length > 1;
    const lifeline = isShared ? { ...first, isShared, label: `${first.label}..${members.at(-1)?.label}` } : first;
    for (const { node } of members) lifelineOf.set(node, lifeline);
  }
  const { moments, newIndexes } = mergeMoments(diagram, lifelineOf, labels);
  const placeOf = (moment: number | null): number | null => (moment === null ? null : (newIndexes[moment] ?? null));
  const lineOf = (node: NodeId): NodeId => lifelineOf.get(node)?.node ?? node;
  const arrows = diagram.arrows
    .map((arrow): Arrow => {
      const { from, to, sentMomentIndex, endMomentIndex } = arrow;
      const hasManyReceivers = arrow.hasManyReceivers || lifelineOf.get(from)?.isShared === true;
      return {
        ...arrow,
        from: lineOf(from),
        to: lineOf(to),
        sentMomentIndex: placeOf(sentMomentIndex),
        endMomentIndex: placeOf(endMomentIndex),
        hasManyReceivers,
      };
    })
    .filter(({ from, to }) => from !== to);
  return { ...diagram, lifelines: [...new Set(lifelineOf.values())], moments, arrows: withoutRepeatedArrows(arrows) };
}

/**
 * Several nodes may share one lifeline. This function merges their events that happen at nearly the same time. In the
 * result, `newIndexes` maps each old index in `moments` to its new index.
 */
function mergeMoments(
  { moments, arrows }: Diagram,
  lifelineOf: ReadonlyMap<NodeId, Lifeline>,
  labels: ReadonlyMap<NodeId, string>,
): { readonly moments: readonly Moment[]; readonly newIndexes: readonly number[] } {
  const sentBefore = new Map<number, number[]>();
  for (const { sentMomentIndex, endMomentIndex } of arrows) {
    if (sentMomentIndex !== null && endMomentIndex !== null)
      sentBefore.set(endMomentIndex, [...(sentBefore.get(endMomentIndex) ?? []), sentMomentIndex]);
  }
  const joined: { readonly first: Moment; readonly members: Moment[] }[] = [];
  const newIndexes: number[] = [];
  const newest = new Map<NodeId, number>();
  for (const [index, moment] of moments.entries()) {
    const line = lifelineOf.get(moment.node);
    const node = line?.node ?? moment.node;
    const place = newest.get(node);
    const earlier = place === undefined ? undefined : joined[place];
    const isJoined =
      line?.isShared === true &&
      place !== undefined &&
      earlier !== undefined &&
      moment.atMs - earlier.first.atMs <= momentMergeWindowMs &&
      // Arrows must point downward, so a message must arrive in a lower row than it was sent in.
      (sentBefore.get(index) ?? []).every((sent) => (newIndexes[sent] ?? 0) < place);
    if (isJoined) earlier.members.push(moment);
    else newest.set(node, joined.push({ first: { ...moment, node }, members: [moment] }) - 1);
    newIndexes.push(newest.get(node) ?? 0);
  }
  const isShared = new Set([...lifelineOf.values()].flatMap((line) => (line.isShared ? [line.node] : [])));
  return {
    newIndexes,
    moments: joined.map(({ first, members }) =>
      isShared.has(first.node)
        ? {
            ...first,
            marks: marksWithNodes(members, labels),
            clusterNotes: members.flatMap(({ clusterNotes }) => clusterNotes),
          }
        : first,
    ),
  };
}

/**
 * Merges identical marks (the texts on a lifeline) of several nodes into one that names the nodes, as in "wants 57
 * (c13, c14)".
 */
function marksWithNodes(moments: readonly Moment[], labels: ReadonlyMap<NodeId, string>): readonly Mark[] {
  const found = new Map<string, { readonly mark: Mark; readonly nodes: Set<string> }>();
  for (const { node, marks } of moments) {
    for (const mark of marks) {
      const key = `${mark.type} ${mark.text}`;
      const same = found.get(key) ?? { mark, nodes: new Set() };
      found.set(key, same);
      same.nodes.add(labels.get(node) ?? '');
    }
  }
  return [...found.values()].map(({ mark, nodes }) => {
    const inOrder = [...labels.values()].filter((label) => nodes.has(label));
    return { ...mark, text: `${mark.text} (${inOrder.join(', ')})` };
  });
}

/** Removes repeated arrows: if several receivers of a message share a lifeline, one arrow is enough. */
const withoutRepeatedArrows = (arrows: readonly Arrow[]): readonly Arrow[] => [
  ...new Map(arrows.map((arrow) => [JSON.stringify(arrow), arrow])).values(),
];
